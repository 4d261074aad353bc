#!/usr/bin/env bash
# Stops what start.sh started: the producer, then the tracker, which first processes what is in the topic,
# then the example shop and the trace, and at last Kafka if start.sh started it.
# Each program gets SIGTERM and 15 seconds, then SIGKILL.
#
#   ./stop.sh [-h|--help]
#
# Can be called at any time, also twice. It stops only the processes in its pid files, and only if they
# still are our programs. It lists the programs of another user and leaves them running.
# Exit status: 0 everything is stopped, 1 something could not be stopped, 2 wrong usage.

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
