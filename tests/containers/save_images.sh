#!/usr/bin/env bash
# With an engine, builds the image of deploy/Dockerfile, and saves the images for the node in $RUN/images.tar. busybox
# stands in for the image that holds the namespaces of a pod.
set -euo pipefail

ours=$(sed -n '/^ *image: */{s///p;q}' deploy/kubernetes/order-tracker.yaml)

docker build --tag "$ours" --file deploy/Dockerfile . >"$RUN/image.log" 2>&1 || { tail -n 20 "$RUN/image.log" && exit 1; }
docker build --quiet --tag pause:stand-in --file - "$BOXES/system/usr/bin" >/dev/null <<'END'
FROM scratch
COPY busybox /bin/
RUN ["/bin/busybox", "--install", "-s", "/bin"]
CMD ["sh", "-c", "trap exit TERM; sleep 999999 & wait"]
END
docker save --output "$RUN/images.tar" "$ours" pause:stand-in
