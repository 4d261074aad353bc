# For tests of start.sh and stop.sh. Each test has a built copy of this checkout, so that it touches neither the
# files nor the processes of the developer. Load common before it.

# copy_checkout DIR: copies the sources, including new and changed ones, and the build with its timestamps, so that
# make has nothing to do. Leaves out the other files of .gitignore. Does not ask git, which refuses a checkout of
# another user.
copy_checkout() {
  mkdir -p "$1"
  tar -C "$ROOT" --anchored --exclude=./.git --exclude=./.kafka --exclude='./tracker.*' --exclude='./*.pid' \
    --exclude='./watch-*' --exclude='./trace.*' --exclude='./shop.*' --exclude='./handler.*' \
    --exclude=./producer.log --exclude=./config.yaml --exclude='./build/san-*' --exclude=./build/tests \
    --exclude=./build/test-logs --exclude=./build/fuzz --exclude=./build/librdkafka --exclude=./build/lint \
    --exclude=./build/ci --exclude=./build/dist --exclude=./build/protobuf-python --exclude=./build/released \
    --exclude=./build/compare --exclude=./build/containers --exclude=./build/vm --exclude='*/node_modules' \
    --exclude='./build/faults.????????' --exclude=./build/days \
    --ignore-failed-read -cf - . | tar -C "$1" -xf -
}

# processes_under DIR: prints pid and command line of each process that runs from DIR or names it. grep must not find
# its own command line.
processes_under() {
  local pid command
  {
    find /proc/[0-9]*/exe -maxdepth 0 -printf '%p %l\n' | grep -F -f <(printf '%s' "$1")
    grep -l -F -f <(printf '%s' "$1") /proc/[0-9]*/cmdline
  } 2>/dev/null | cut -d / -f 3 | sort -u | while read -r pid; do
    command=$(tr '\0' ' ' <"/proc/$pid/cmdline") || continue
    [ -z "$command" ] || echo "$pid $command"
  done 2>/dev/null
}

setup() {
  unset KAFKA_BROKER
  checkout="$BATS_TEST_TMPDIR/l'été, order tracker"
  copy_checkout "$checkout"
  fakes=$BATS_TEST_TMPDIR/fakes
  mkdir "$fakes"
  PATH=$fakes:$PATH
  fake docker 'exit 1'
  fake docker-compose 'exit 1'
  START_KAFKA_PORT=$(reserve_port)
  PRODUCER_INTERVAL_MS=50
  export START_KAFKA_PORT PRODUCER_INTERVAL_MS
  be_patient
  cd /
}

teardown() {
  "$checkout/stop.sh" >/dev/null 2>&1 || :
  end_background
}

fake() { # NAME BODY: creates a command that hides the real one
  printf '#!/bin/bash\n%s\n' "$2" >"$fakes/$1"
  chmod +x "$fakes/$1"
}

no_java() {
  fake java 'echo "openjdk version \"11.0.2\" 2019-01-15" >&2'
}

start() {
  run timeout 300 "$checkout/start.sh" "$@"
}

stop() {
  run timeout "$WAIT_SECONDS" "$checkout/stop.sh" "$@"
}

succeeded() {
  [ "$status" -eq 0 ] || fail "exit status $status: $output"
}

failed_with() { # STATUS
  [ "$status" -eq "$1" ] || fail "exit status $status instead of $1: $output"
}

says() { # TEXT
  [[ $output == *"$1"* ]] || fail "does not say '$1': $output"
}

says_not() { # TEXT
  [[ $output != *"$1"* ]] || fail "says '$1': $output"
}

pid_of() { # NAME
  cat "$checkout/$1.pid"
}

orders() {
  line_count "$checkout/tracker.events"
}

more_orders_than() {
  [ "$(orders)" -gt "$1" ]
}

flow_runs() {
  kill -0 "$(pid_of tracker)" "$(pid_of producer)" || fail "not running: $output"
  wait_for more_orders_than "$(orders)"
}

# Each failure returns at once: after "nothing_is_left ||" only the last command would count.
nothing_is_left() {
  local left
  left=$(processes_under "$checkout")
  [ -z "$left" ] || {
    fail "still running: $left"
    return 1
  }
  for left in tracker.pid producer.pid trace.pid shop.pid .kafka/state .kafka/local/kafka.pid .kafka/embedded/embedded.pid; do
    [ ! -e "$checkout/$left" ] || {
      fail "$left is left"
      return 1
    }
  done
}
