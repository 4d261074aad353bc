#!/usr/bin/env bash
# In a box, starts a Docker engine that has the stand-in images, and then runs a command. The engine keeps its images and
# its build cache from the last run, but no container and no volume.
#
#   with_engine.sh COMMAND...
set -euo pipefail
# shellcheck source=tests/containers/daemons.bash
. "$(dirname "${BASH_SOURCE[0]}")/daemons.bash"

# The client is that of the engine, and knows none of the caller's settings.
unset "${!DOCKER_@}" "${!COMPOSE_@}" "${!BUILDX_@}"
export DOCKER_CONFIG=/run/client PATH=/run/client:$PATH
mkdir /run/client
ln -s "$BOXES/system/usr/bin/docker" "$BOXES/system/usr/libexec/docker/cli-plugins" /run/client

start dockerd "$HERE/in_system.sh" "$BOXES/engine" dockerd
await docker info
docker ps --all --quiet | xargs --no-run-if-empty docker rm --force >/dev/null
docker volume prune --all --force >/dev/null
docker network prune --force >/dev/null
docker image prune --force >/dev/null
docker builder prune --force --keep-storage 2GB >/dev/null

# Their names come from the files under test.
base=$(sed -n 's/^FROM \(debian:[^ ]*\).*/\1/p' deploy/Dockerfile)
kafka=$(sed -n '/^ *image: */{s///p;q}' docker-compose.yaml)
if ! docker image inspect "$base" >/dev/null 2>&1; then
  tar -C "$BOXES/base" -c . | docker import --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin' - "$base" >/dev/null
fi
docker run --rm "$base" true >"$RUN/container.log" 2>&1 || give_up "$RUN/container.log"
docker build --tag "$kafka" --build-arg "BASE=$base" --build-context "jars=$JARS" "$HERE/kafka" >"$RUN/kafka-image.log" 2>&1 ||
  give_up "$RUN/kafka-image.log"

"$@"
