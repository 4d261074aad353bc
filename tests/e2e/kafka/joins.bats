#!/usr/bin/env bats
# A second tracker joins and leaves under traffic. With each librdkafka that the manual lists, no order comes twice.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/http_endpoint
load ../../support/librdkafka

setup() {
  use_own_flow
  make_topics 4
  start_endpoint 0
  use_endpoint
  export RETRY_KEEP_TRYING=6h
  # A rebalance lasts until the next heartbeat, so that a commit meets it. A busy machine must cost no tracker its session.
  export KAFKA_PROPERTIES_HEARTBEAT_INTERVAL_MS=3000 KAFKA_PROPERTIES_SESSION_TIMEOUT_MS=60000
}

has_all_requests() {
  [ "$(jq -r '.id' requests | sort -u | wc -l)" -eq "$(count_records "$KAFKA_TOPIC")" ]
}

stop() { # PID
  kill -TERM "$1"
  ends_with 0 "$1"
}

# repeats_nothing [COMMAND...]: the command loads a librdkafka.
repeats_nothing() {
  local first round
  "$@" start_tracker
  first=$tracker
  start_producer -q --interval-ms 20
  for round in 1 2 3; do
    wait_for has_lines requests $(($(line_count requests) + 50))
    TRACKER_EVENTS_FILE=$round.events TRACKER_LOG_FILE=$round.log "$@" start_tracker
    wait_for has_lines "$round.events" 25
    stop "$tracker"
  done
  stop "$producer"
  wait_for has_all_requests
  stop "$first"
  [ "$(line_count requests)" -eq "$(count_records "$KAFKA_TOPIC")" ] ||
    fail "$(line_count requests) requests for $(count_records "$KAFKA_TOPIC") orders"
  run -1 grep partition.lost "$log"
}

@test "joins and leaves repeat no order with the installed librdkafka" {
  repeats_nothing
}

@test "nor with 2.8.0, which loses the partitions of a cooperative member that commits in a rebalance" {
  have_librdkafka 2.8.0 || skip "no package with librdkafka 2.8.0"
  repeats_nothing with_librdkafka 2.8.0
}

@test "nor with 2.0.2" {
  have_librdkafka 2.0.2 || skip "no package with librdkafka 2.0.2"
  repeats_nothing with_librdkafka 2.0.2
}

@test "nor with 2.17.0" {
  have_librdkafka 2.17.0 || skip "no package with librdkafka 2.17.0"
  repeats_nothing with_librdkafka 2.17.0
}
