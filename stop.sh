#!/usr/bin/env bash
# Stops everything that start.sh has started: first the producer, then the tracker, then the example shop and the
# trace. It stops Kafka last, and only if start.sh started Kafka and no other service of docker-compose.yaml runs.
# Each program gets SIGTERM, and SIGKILL if it is still running 15 seconds later. The tracker keeps processing the
# orders in the topic for up to tracker.drain_timeout_ms, which is 10 seconds unless processor.timeout_ms needs more.
# So the tracker gets that time and 10 seconds more.
#
#   ./stop.sh [-h|--help]
#
# It is safe to run stop.sh at any time, even twice. It finds the programs even without their pid files, and stops none
# that you have started by hand, unless a pid file names it.
# It lists programs that belong to another user, but does not stop them. If you have deleted .kafka, it cannot know
# who has started a Kafka in Docker: stop that one with `docker compose down`.
#
# Exit status: 0 everything is stopped, 1 something could not be stopped, 2 an argument is wrong.

# Also for "sh stop.sh", where sh is another shell, or bash in its POSIX mode.
[ "${BASH_VERSION-}" ] || exec bash "$0" "$@"
set +o posix

ROOT=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
# shellcheck source=scripts/lib/shell.sh
. "$ROOT/scripts/lib/shell.sh"
# shellcheck source=scripts/lib/process.sh
. "$ROOT/scripts/lib/process.sh"
# shellcheck source=scripts/lib/flow.sh
. "$ROOT/scripts/lib/flow.sh"

case $#${1-} in
0) ;;
1-h | 1--help) manual "${BASH_SOURCE[0]}" && exit ;;
*) echo "stop.sh: takes no arguments but --help: '$*'" >&2 && exit 2 ;;
esac

cd "$ROOT" || exit 1
lock_flow
echo "Stopping"
all_stopped=yes
for program in producer tracker shop trace; do
  stop_program "$program" || all_stopped=''
done
if [ "$all_stopped" ]; then
  stop_kafka
else
  note "Kafka: not stopped, since what is named above may still use it"
  exit 1
fi
