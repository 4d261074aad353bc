#!/usr/bin/env bats
# The programs with newer versions of librdkafka than that of Debian 12. They are built once and load another one.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/librdkafka
load ../../support/trace

VERSIONS=(2.8.0 2.17.0)
BROKER_SETTINGS=(group.consumer.max.session.timeout.ms=900000 group.consumer.session.timeout.ms=600000)
export PRODUCER_FLUSH_TIMEOUT_MS=60000

setup() {
  local version
  for version in "${VERSIONS[@]}"; do
    have_librdkafka "$version" || skip "no package with librdkafka $version"
  done
  use_own_flow
}

# From 2.4 on, librdkafka has an error of its own for the good records of a batch with invalid ones.
@test "two invalid records of a hundred: all others are sent" {
  for version in "${VERSIONS[@]}"; do
    export KAFKA_TOPIC=invalid-$version
    create_topic "$KAFKA_TOPIC" 1
    # A compacted topic refuses records without a key, and only orders with an id have one.
    python3 -B "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" config "$KAFKA_TOPIC" cleanup.policy=compact
    for i in {1..100}; do
      if [ $((i % 50)) -eq 0 ]; then echo '{}'; else echo "{\"order_id\":\"$i\"}"; fi
    done >lines
    status=0
    with_librdkafka "$version" produce --input lines -X linger.ms=200 2>out || status=$?
    cat out
    [ "$status" -eq 1 ]
    [ "$(count_records "$KAFKA_TOPIC")" -eq 98 ]
  done
}

# share_the_group FIRST SECOND: each tracker has partitions; FIRST and SECOND are commands that load a librdkafka.
share_the_group() {
  make_topics 4
  start_producer -q --interval-ms 2 -X linger.ms=50
  # shellcheck disable=SC2086
  $1 start_tracker
  first=$tracker
  wait_for has_lines "$journal" 100
  TRACKER_EVENTS_FILE=other.events TRACKER_LOG_FILE=other.log $2 start_tracker
  second=$tracker
  wait_for has_lines other.events 500
}

# The archive has a librdkafka with another assignor than Debian.
@test "trackers of a group are upgraded one after the other: none is idle, and nothing is lost" {
  local new="with_librdkafka 2.17.0"
  has_librdkafka_before 2.10.0 || skip "the installed librdkafka uses the same assignor"
  share_the_group "" "$new"
  grep -qF '"assignor":"range"' other.log
  run -1 grep kafka.assignor_unsafe other.log
  wait_for has_lines "$journal" $(($(line_count "$journal") + 500))
  kill -TERM "$first"
  ends_with 0 "$first"
  $new start_tracker
  first=$tracker
  wait_for has_lines "$journal" $(($(line_count "$journal") + 500))
  kill -TERM "$producer"
  ends_with 0 "$producer"
  kill -TERM "$first" "$second"
  ends_with 0 "$first"
  ends_with 0 "$second"
  cat other.events "$journal" | jq -r '"\(.kafka_partition) \(.kafka_offset)"' | sort -u | sort -n -k 1,1 -k 2,2 >journaled
  topic_offsets "$KAFKA_TOPIC" | sort -n -k 1,1 -k 2,2 | cmp - journaled
}

@test "a tracker with an older librdkafka joins a group of newer ones, and warns once" {
  has_librdkafka_before 2.10.0 || skip "the installed librdkafka uses the same assignor"
  share_the_group "with_librdkafka 2.17.0" ""
  grep -qF '"assignor":"cooperative-sticky"' other.log
  wait_for has_lines "$journal" $(($(line_count "$journal") + 500))
  kill -TERM "$first"
  ends_with 0 "$first"
  wait_for has_lines other.events $(($(line_count other.events) + 500))
  [ "$(grep -c '"event":"kafka.assignor_unsafe"' other.log)" -eq 1 ]
}

has_metrics() { # COUNT
  [ "$(grep -c '"event":"tracker.metrics"' other.log)" -ge "$1" ]
}

memory_kb() { # PID
  awk '/^RssAnon/ { print $2 }' "/proc/$1/status"
}

# With such frequent statistics, a queue that nobody empties grows by over a megabyte a second.
@test "the client that a switch of the assignor leaves behind takes no more and more memory" {
  has_librdkafka_before 2.3.0 || skip "the installed librdkafka can destroy that client"
  [ -z "${SAN-}" ] || skip "a sanitizer keeps freed memory"
  make_topics 4
  with_librdkafka 2.17.0 start_tracker
  wait_for grep -qs partition.assigned "$log"
  export TRACKER_EVENTS_FILE=other.events TRACKER_LOG_FILE=other.log TRACKER_METRICS_INTERVAL_SECONDS=1
  start_tracker -X statistics.interval.ms=5
  wait_for grep -qs partition.assigned other.log
  grep -q kafka.assignor_switched other.log
  logged=$(grep -c '"event":"tracker.metrics"' other.log) || :
  wait_for has_metrics $((logged + 4))
  before=$(memory_kb "$tracker")
  wait_for has_metrics $((logged + 14))
  [ "$(memory_kb "$tracker")" -lt $((before + 3000)) ] || fail "from $before kB to $(memory_kb "$tracker") kB"
}

# With debug=conf, librdkafka logs the properties that were set, and leaves out its own defaults.
@test "the group's protocol does not depend on the default of librdkafka" {
  make_topics 1
  LOG_LEVEL=debug with_librdkafka 2.17.0 start_tracker -X debug=conf
  wait_for grep -q 'group.protocol = classic' "$log"
}

@test "with group.protocol=consumer the partitions are free after a clean stop" {
  make_topics 1
  export KAFKA_PROPERTIES_GROUP_PROTOCOL=CONSUMER
  produce -n 10
  with_librdkafka 2.17.0 start_tracker
  wait_for has_lines "$journal" 10
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  produce -n 10
  export PROTOCOL=consumer
  with_librdkafka 2.17.0 start_tracker -s tracker.events_file=other.events -X 'group.protocol=${env:PROTOCOL}'
  wait_for has_lines other.events 10 # a session lasts ten minutes
}

@test "with group.protocol=consumer a tracker reads the partitions of one that leaves" {
  export KAFKA_PROPERTIES_GROUP_PROTOCOL=consumer
  share_the_group "with_librdkafka 2.8.0" "with_librdkafka 2.8.0"
  kill -TERM "$second"
  ends_with 0 "$second"
  kill -TERM "$producer"
  ends_with 0 "$producer"
  all_journaled() {
    [ "$(cat other.events "$journal" | jq -r '"\(.kafka_partition) \(.kafka_offset)"' | sort -u | wc -l)" -eq "$(count_records "$KAFKA_TOPIC")" ]
  }
  wait_for all_journaled
}

@test "a trace follows a group and a recreated topic with each version" {
  for version in "${VERSIONS[@]}"; do
    mkdir "$BATS_TEST_TMPDIR/$version"
    BATS_TEST_TMPDIR=$BATS_TEST_TMPDIR/$version BATS_TEST_NUMBER=$BATS_TEST_NUMBER-$version use_own_trace
    create_topic "$orders" 1
    trace_only "$orders"
    orders_from 1 5 | send "$orders"
    admin commit "$group" "$orders" 0 2
    with_librdkafka "$version" start_tracker
    wait_for group_is "$group" '.topics[0].commits' '[2]'
    wait_for has_traced 5
    orders_from 11 13 | "$ROOT/build/kafka-topic" recreate "$orders" 0
    admin commit "$group" "$orders" 0 1
    wait_for group_is "$group" '.topics[0] | [.commits, .epochs]' '[[1],[1]]'
    wait_for each_record_once "$orders"
    kill -TERM "$tracker"
    ends_with 0 "$tracker"
  done
}
