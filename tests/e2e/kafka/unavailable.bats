#!/usr/bin/env bats
# Kafka is unavailable for long, because it is killed or hangs. The tests check what the tracker logs, and what
# it journals afterwards. Both cases run at the same time, each with a Kafka of its own, since they mostly wait.
# UNAVAILABLE_SECONDS=180 for a longer run.

# use_own_flow and start_tracker set these variables, and use those that seem unused.
# shellcheck disable=SC2154,SC2034

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/flow

UNAVAILABLE_SECONDS=${UNAVAILABLE_SECONDS-15}

teardown() {
  end_background
  for KAFKA_DIR in "$BATS_TEST_TMPDIR"/*/kafka; do
    stop_kafka
  done
}

hang() {
  kill -STOP "$(cat "$KAFKA_DIR/kafka.pid")"
}

continue_kafka() {
  kill -CONT "$(cat "$KAFKA_DIR/kafka.pid")"
}

# outage BEGIN END: runs the commands BEGIN and, after the outage, END. Orders are journaled before it, and each
# once after it. The log is BEGIN/tracker.log.
outage() {
  mkdir "$1"
  cd "$1" || return
  KAFKA_DIR=$PWD/kafka
  TRACKER_EVENTS_FILE=$PWD/tracker.events TRACKER_LOG_FILE=$PWD/tracker.log
  journal=$TRACKER_EVENTS_FILE
  start_kafka
  make_topics 2
  start_producer -q --interval-ms 20 -s producer.flush_timeout_ms=100000
  # The session and each request end within the outage.
  start_tracker -s simulate.transient_rate=0.1 -s retry.max_attempts=50 -X session.timeout.ms=6000 -X socket.timeout.ms=5000
  wait_for has_lines "$journal" 200
  "$1"
  sleep "$UNAVAILABLE_SECONDS"
  kill -0 "$tracker"
  before=$(line_count "$journal")
  "$2"
  wait_for has_lines "$journal" $((before + 200))
  kill -TERM "$producer"
  ends_with 0 "$producer"
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  drain
  journal_is_exact
  [ "$(count_where '.outcome != "processed"')" -eq 0 ]
  [ "$(count_records "$DLQ_TOPIC")" -eq 0 ]
}

# what_was_said FOLDER: prints the events of all warnings and errors, and kafka.available. Leaves out those that also
# occur during an outage, or when Kafka has just returned and still loads its groups.
what_was_said() {
  jq -r 'select(.level == "WARN" or .level == "ERROR" or .event == "kafka.available") | .event |
    select(IN("record.retried", "partition.lost", "kafka.consumer_replaced", "tracker.group_not_left",
      "offsets.commit_failed") | not)' "$1/tracker.log"
}

@test "Kafka is gone, or hangs, for long: one log line for each reason and one when it is available, no dead letter, every order once" {
  local pids=() pid
  use_own_flow
  (outage kill_kafka resume_kafka) 3>&- &
  pids+=($!)
  (outage hang continue_kafka) 3>&- &
  pids+=($!)
  for pid in "${pids[@]}"; do
    wait "$pid"
  done
  for folder in kill_kafka hang; do
    [[ $(what_was_said "$folder" | tr '\n' ' ') =~ ^('kafka.unavailable ')+'kafka.available '$ ]] ||
      fail "$folder: $(what_was_said "$folder" | xargs): $(cat "$folder/tracker.log")"
    names_each_reason_once "$folder/tracker.log"
  done
}
