# For each e2e file: `load ../../support/common`. Paths, waiting, and background processes.
#
# wait_for repeats its check several times a second, so a long limit costs time only when a test fails. This one is far
# above what a wait takes, also on a busy machine. Programs that run for minutes have their own limits.
WAIT_SECONDS=180

ROOT=$(cd "${BASH_SOURCE[0]%/*}/../.." && pwd -P)
export ROOT

# The user's settings must not affect the programs under test.
unset CDPATH NO_COLOR COLUMNS LINES
export LC_ALL=C.UTF-8
chosen_kafka=${KAFKA_VERSION-} # for local_kafka.sh
unset KAFKA_BROKER CONFIG_FILE START_KAFKA START_KAFKA_PORT LOG_LEVEL "${!KAFKA_@}" "${!PRODUCER_@}" \
  "${!TRACKER_@}" "${!RETRY_@}" "${!DLQ_@}" "${!SIMULATE_@}" "${!PROCESSOR_@}" "${!MONITOR_@}" "${!APP_@}"
[ -z "$chosen_kafka" ] || export KAFKA_VERSION=$chosen_kafka
# A monitor must not write its index into the user's cache.
export CACHE_DIRECTORY=${BATS_TEST_TMPDIR:-${BATS_RUN_TMPDIR:-$BATS_FILE_TMPDIR}}/cache
# Java lives only for a minute here; the optimizing compiler would take half of that time. Huge pages save page
# faults, which are slow in a virtual machine.
LIGHT_JAVA=(-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+UseTransparentHugePages)
export KAFKA_HEAP_OPTS="-Xms128m -Xmx1g ${LIGHT_JAVA[*]}"

. "$ROOT/scripts/lib/process.sh"
. "$ROOT/scripts/lib/net.sh"
. "$ROOT/tests/support/ports.bash"

# faketime ARGUMENT...: a killed program leaves a semaphore named after its pid, and the wrapper fails if it gets that pid.
faketime() {
  bash -c 'rm -f "/dev/shm/sem.faketime_sem_$$" "/dev/shm/faketime_shm_$$" && exec faketime "$@"' faketime "$@"
}

# be_patient: the default time limits of the programs are too short for a busy machine. A test that is about one of them
# sets it again.
be_patient() {
  export PROCESSOR_TIMEOUT_MS=60000 PROCESSOR_CONNECT_TIMEOUT_MS=30000 PRODUCER_FLUSH_TIMEOUT_MS=60000
}

fail() {
  printf '%s\n' "$*" >&2
  return 1
}

# untraced FUNCTION...: bats notes the call stack at each statement, which takes more than half of the time of a loop.
untraced() {
  local -
  set +T
  "$@"
}

# wait_for COMMAND...: repeats COMMAND until it succeeds. Fails the test after $WAIT_SECONDS. Also stops then if a
# failure does not end the test, as after `if` and before `||`.
wait_for() {
  untraced poll_until "$@"
}

poll_until() {
  local deadline=$((SECONDS + WAIT_SECONDS)) pause=0.1 checks=0
  until "$@"; do
    if [ "$SECONDS" -ge "$deadline" ]; then
      fail "not within $WAIT_SECONDS s: $*"
      return 1
    fi
    sleep "$pause"
    [ $((++checks)) -lt 20 ] || pause=0.3 # many tests wait at the same time, and a check may run several programs
  done
}

# Only root can mount, and not in each container or chroot.
can_mount() {
  unshare --mount --propagation private true 2>/dev/null
}

is_gone() { # PID
  ! is_alive "$1"
}

process_start_ticks() { # PID: in clock ticks since boot
  sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20
}

start_detached() { # LOG COMMAND...: sets $started_pid
  untraced become_detached "$@" &
  started_pid=$!
}

# kill_child PID: sends SIGKILL and waits until the process is gone, with its file locks.
kill_child() {
  kill -KILL "$1"
  wait "$1" || :
}

# start_in_background LOG COMMAND...: sets $started_pid. end_background stops the process at the latest. The
# process inherits none of bats' descriptors, so bats does not wait for it.
start_in_background() {
  start_detached "$@"
  echo "$started_pid $(process_start_ticks "$started_pid")" >>"$BATS_TEST_TMPDIR/background"
}

# end_background: for teardown. Does not touch a pid that another process has taken since.
end_background() {
  local pid ticks
  [ -f "$BATS_TEST_TMPDIR/background" ] || return 0
  while read -r pid ticks; do
    [ "$(process_start_ticks "$pid")" != "${ticks:-gone}" ] || untraced end_process "$pid" 10 || :
  done <"$BATS_TEST_TMPDIR/background"
}

line_count() { # FILE
  if [ -f "$1" ]; then wc -l <"$1"; else echo 0; fi
}

has_lines() { # FILE COUNT
  [ "$(line_count "$1")" -ge "$2" ]
}

# alarms TEXT: the monitor reports CRIT with this reason.
alarms() {
  local status=0
  "$ROOT/bin/monitor" --check >check.out || status=$?
  [ "$status" -eq 2 ] || return
  "$ROOT/bin/monitor" --once | grep '^ *X ' >>check.out # --check shortens a long reason
  grep -qF -- "$1" check.out
}
