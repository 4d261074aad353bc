# tracker, producer and monitor in one image without a shell:
#
#   docker build -t order-tracker -f deploy/Dockerfile .
#
# docs/reference/deployment.md#containers says how to run it. processor.kind: command needs a shell and your program, so it needs an
# image of its own. For handler.py in this checkout, and the command python3 /handler.py, its Dockerfile is:
#
#   FROM debian:trixie-slim
#   RUN apt-get -q update && apt-get -q -y --no-install-recommends install python3
#   COPY --from=order-tracker /usr/ /usr/
#   COPY --from=order-tracker /etc/ssl/ /etc/ssl/
#   COPY --from=order-tracker --chown=10001:10001 /var/lib/order-tracker/ /var/lib/order-tracker/
#   COPY --from=order-tracker --chown=10001:10001 /var/cache/order-tracker/ /var/cache/order-tracker/
#   COPY handler.py /
#
# and then the lines of this file from ENV on.

FROM debian:trixie-slim AS build
SHELL ["/bin/bash", "-euo", "pipefail", "-c"]
WORKDIR /src
COPY scripts/lib/packages.sh scripts/lib/
RUN apt-get -q update; \
    . scripts/lib/packages.sh; \
    apt-get -q -y --no-install-recommends install ca-certificates jq tzdata $(missing_packages build)
COPY Makefile ./
COPY include/ include/
COPY src/ src/
COPY cmd/ cmd/
COPY deploy/image/ deploy/image/
RUN make -s -j"$(nproc)" build; \
    deploy/image/tree.sh bin /image; \
    mkdir -p /volumes/order-tracker

FROM scratch
COPY --from=build /image/ /
# A new volume takes its owner from these folders. COPY does not change the owner of one that is there already.
COPY --from=build --chown=10001:10001 /volumes/ /var/lib/
COPY --from=build --chown=10001:10001 /volumes/ /var/cache/
ENV PATH=/usr/local/bin:/usr/bin \
    LC_ALL=C.UTF-8 \
    CACHE_DIRECTORY=/var/cache/order-tracker \
    SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt \
    TRACKER_EVENTS_FILE=/var/lib/order-tracker/tracker.events \
    TRACKER_LOG_FILE=-
USER 10001:10001
WORKDIR /var/lib/order-tracker
CMD ["tracker"]
