#!/usr/bin/env bats
# start.sh after an earlier start: what it repeats, and what it does about programs that still run or have crashed.

# The variables in single quotes belong to the fakes; bats and the helpers set or read the others.
# shellcheck disable=SC2016,SC2034,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/checkout

@test "a restart has the kind of Kafka that the last start named, and leaves the producer out again" {
  start --kafka embedded --no-producer
  succeeded
  stop
  printf 'kafka:\n  broker: localhost:%s\n  topic: shop\n' "$START_KAFKA_PORT" >"$checkout/config.yaml"
  start
  succeeded
  says "embedded, at 127.0.0.1:$START_KAFKA_PORT"
  stop
  KAFKA_TOPIC=orders START_KAFKA=embedded start
  succeeded
  says "the variable KAFKA_TOPIC overrides config.yaml:3"
  says "left out, as asked by --no-producer"
}

@test "a restart without the settings file of the last start says so" {
  no_java
  printf 'tracker:\n  events_file: mine.events\n' >"$checkout/mine.yaml"
  CONFIG_FILE=$checkout/mine.yaml start
  succeeded
  says "./bin/monitor -c mine.yaml --listen"
  stop
  start
  succeeded
  says "the last start had CONFIG_FILE=$checkout/mine.yaml, but this one has not"
  says "tail -f tracker.events"
  start
  says_not mine.yaml
}

@test "a start with other settings than those of the running tracker ends with a warning" {
  start --kafka embedded --no-producer
  succeeded
  printf 'tracker:\n  events_file: other.events\n' >"$checkout/other.yaml"
  CONFIG_FILE=$checkout/other.yaml start
  succeeded
  [[ ${lines[-2]} == "Warning: the tracker was already running"* ]] || fail "$output"
  says_not other.events
  MONITOR_STALE_SECONDS=99 start
  succeeded
  says_not Warning
  says "tail -f tracker.events"
}

@test "a command that differs only in a masked value counts as another setting" {
  export KAFKA_CONSUMER_GROUP=shop PROCESSOR_KIND=command PROCESSOR_COMMAND='SHOP=one sh examples/handler.sh'
  start --kafka embedded --no-producer
  succeeded
  start
  says_not Warning
  PROCESSOR_COMMAND=${PROCESSOR_COMMAND/one/two} start
  says "Warning: the tracker was already running"
}

@test "the producer can be left out" {
  start --kafka embedded --no-producer
  succeeded
  says "left out, as asked by --no-producer"
  [ ! -e "$checkout/producer.pid" ]
  start --kafka embedded --no-producer
  succeeded
  says "already running"
  start --watch shop
  failed_with 1
  says "the tracker that runs here processes orders"
  stop
  succeeded
  nothing_is_left
}

@test "the embedded broker is for a first look, and says so" {
  start --kafka embedded
  succeeded
  says "for a first look only"
  says "its offsets start at 0 after each start"
  flow_runs
  stop
  succeeded
  nothing_is_left
}

# ---- started twice, partly running, stale pid files ----

@test "start.sh twice starts nothing twice, stop.sh twice finds nothing to do" {
  start --kafka embedded
  succeeded
  before="$(pid_of tracker) $(pid_of producer)"
  start
  succeeded
  says "already running"
  [ "$(pid_of tracker) $(pid_of producer)" = "$before" ]
  [ "$(processes_under "$checkout" | wc -l)" -eq 3 ]

  start --kafka java
  failed_with 1
  says "./stop.sh first"

  stop
  succeeded
  nothing_is_left
  stop
  succeeded
  says "producer: not running"
}

@test "start.sh starts only what is missing" {
  start --kafka embedded
  succeeded
  tracker=$(pid_of tracker)
  kill -KILL "$(pid_of producer)"
  start
  succeeded
  says "producer.pid is stale"
  says "already running, pid $tracker"
  [ "$(pid_of tracker)" = "$tracker" ]
  flow_runs
}

@test "pid files that a crash left are noticed, and a pid that now is another program's is left alone" {
  start --kafka embedded
  succeeded
  while read -r pid _; do
    kill -KILL "$pid"
  done < <(processes_under "$checkout")
  start_in_background /dev/null sleep 1000
  stranger=$started_pid
  echo "$stranger" >"$checkout/producer.pid"

  start --kafka embedded
  succeeded
  says "tracker.pid is stale"
  says "producer.pid is stale"
  flow_runs
  kill -KILL "$(pid_of producer)"
  echo "$stranger" >"$checkout/producer.pid"
  stop
  succeeded
  says "producer.pid is stale"
  kill -0 "$stranger"
  nothing_is_left
}

@test "without pid files, start.sh starts nothing twice, and stop.sh ends only what start.sh has started" {
  start --kafka embedded
  succeeded
  cd "$checkout"
  tracker=$(pid_of tracker)
  rm tracker.* producer.pid .kafka/embedded/embedded.pid
  start
  succeeded
  says "tracker: already running, pid $tracker"
  says "producer: already running"
  [ "$(pid_of tracker)" = "$tracker" ]

  # It even has the mark of that tracker, as a child of its handler would.
  START_MARK=tracker.pid:$tracker KAFKA_BROKER=127.0.0.1:$START_KAFKA_PORT KAFKA_CONSUMER_GROUP=own \
    TRACKER_EVENTS_FILE=own.events TRACKER_LOG_FILE=own.log start_detached own.out bin/tracker --quiet
  wait_for test -s own.log
  rm tracker.* .kafka/embedded/embedded.pid
  echo garbage >producer.pid
  stop
  succeeded
  says "tracker (pid $tracker): stopped"
  says_not "trace (pid"
  stop
  says "tracker: not running"
  is_alive "$started_pid"
  kill_child "$started_pid"
  nothing_is_left
}

@test "after rm -r .kafka, stop.sh ends the Kafka that start.sh has started here, and no other" {
  local kafka other by_hand
  start --kafka java --no-producer
  succeeded
  kafka=$(pid_of .kafka/local/kafka)

  # Real ones would take long to start. All that stop.sh looks at is the same.
  cp "$(command -v sleep)" "$BATS_TEST_TMPDIR/java"
  mkdir -p "$BATS_TEST_TMPDIR/other/.kafka/local"
  start_in_background /dev/null env -C "$BATS_TEST_TMPDIR/other/.kafka/local" START_OWNS=kafka "$BATS_TEST_TMPDIR/java" 1000
  other=$started_pid
  start_in_background /dev/null env -C "$checkout/.kafka/local" "$BATS_TEST_TMPDIR/java" 1000
  by_hand=$started_pid
  wait_for grep -qx java "/proc/$other/comm"
  wait_for grep -qx java "/proc/$by_hand/comm"

  wait_for rm -r "$checkout/.kafka" # Kafka may be adding a file
  stop
  succeeded
  is_gone "$kafka"
  is_alive "$other"
  is_alive "$by_hand"
  nothing_is_left
}

@test "a tracker gets the time that its tracker.drain_timeout_ms needs, which follows processor.timeout_ms" {
  PROCESSOR_TIMEOUT_MS=8500 start --kafka embedded
  succeeded
  kill -STOP "$(pid_of tracker)"
  stop
  succeeded
  says "did not stop within 21 s, killed"
  nothing_is_left
}

@test "stop.sh waits for the order of a slow handler, which needs only processor.timeout_ms" {
  export KAFKA_CONSUMER_GROUP=handler PROCESSOR_KIND=command PROCESSOR_TIMEOUT_MS=25000 PROCESSOR_MAX_IN_FLIGHT=1
  export PROCESSOR_COMMAND='while read -r order; do echo >>begun; sleep 18; echo "$order" | jq -c "{id, result: \"ok\"}"; done'
  start --kafka embedded
  succeeded
  wait_for test -s "$checkout/begun"
  stop
  succeeded
  [ "$(grep -c '"outcome":"processed"' "$checkout/tracker.events")" -eq "$(wc -l <"$checkout/begun")" ]
  nothing_is_left
}

@test "a program that does not stop is killed after its time" {
  start --kafka embedded
  succeeded
  kill -STOP "$(pid_of producer)"
  stop
  succeeded
  says "did not stop within 15 s, killed"
  nothing_is_left
}
