#!/usr/bin/env bats
# Whose commit is it? Other programs, earlier copies of the tracker's files and earlier topics leave offsets in the group.

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

# read_as_guest COUNT: kcat reads COUNT records with the tracker's group, and leaves it.
read_as_guest() {
  start_in_background seen kcat -b "$KAFKA_BROKER" -X session.timeout.ms=6000 -G "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC"
  wait_for has_lines seen "$1"
  kill -INT "$started_pid"
  wait "$started_pid" || :
}

has_lines() { # FILE COUNT
  [ -f "$1" ] && [ "$(line_count "$1")" -ge "$2" ]
}

commit() { # PARTITION OFFSET: what kafka-consumer-groups --reset-offsets does
  wait_for python3 "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" "$1" "$2"
}

skipped() { # [CAUSE]: how many offsets the journal reports as skipped
  jq -s "map(select(.event_type == \"journal.gap\" and .cause == \"${1-foreign_commit}\") | .to - .from) | add // 0" "$journal"
}

@test "orders that a guest has read are reported, and come back with the command in the log" {
  make_topics 3
  produce -n 60
  drain
  produce -n 100
  read_as_guest 100
  produce -n 10
  drain
  [ "$(skipped)" -eq 100 ]
  [ "$(count_where '.event_type == "message.received"')" -eq 70 ]
  "$ROOT/bin/monitor" --json | jq -e '.gaps_total == 100'
  logged offsets.skipped | jq -r .metadata.remedy | sed -n 's/.*--topic [^ ]*:\([0-9]*\) .*--to-offset \([0-9]*\) .*/\1 \2/p' >remedies
  [ "$(line_count remedies)" -eq "$(count_where '.event_type == "journal.gap"')" ]
  while read -r partition offset; do
    commit "$partition" "$offset"
  done <remedies
  drain
  [ "$(jq -r 'select(.event_type == "message.received") | "\(.kafka_partition) \(.kafka_offset)"' "$journal" | sort -u | wc -l)" -eq 170 ]
}

@test "a guest that comes and goes while the tracker runs takes no order in silence" {
  make_topics 1
  # Each version of librdkafka prefers another assignor, but a group has one.
  start_tracker -X session.timeout.ms=6000 -X partition.assignment.strategy=range
  wait_for has_logged partition.assigned
  start_in_background seen kcat -b "$KAFKA_BROKER" -X session.timeout.ms=6000 -X partition.assignment.strategy=range \
    -G "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC"
  guest=$started_pid
  wait_for grep -q rebalanced seen "$BATS_TEST_TMPDIR"/*.out
  produce -n 50
  kill -INT "$guest"
  wait "$guest" || :
  all_are_known() {
    [ $(($(skipped) + $(count_where '.event_type == "message.received"'))) -eq 50 ]
  }
  wait_for all_are_known
}

@test "a journal that was set back twice says what it lacks" {
  make_topics 1
  produce -n 100
  drain
  mkdir copy
  cp "$journal" "$journal.state" copy
  produce -n 100
  drain
  for lacking in 100 110; do
    cp copy/* .
    produce -n 10
    drain
    [ "$(skipped journal_set_back)" -eq "$lacking" ]
    [ "$(count_where '.event_type == "message.received"')" -eq 110 ]
  done
  has_logged journal.set_back 2
  # The handler had them: to reset the offsets is no advice without a condition.
  logged journal.set_back | jq -e '.metadata.remedy | startswith("if your handler has not received these records, ")'
}

@test "a member with a name of its own that returns with another topic reads that topic" {
  make_topics 1
  create_topic "$KAFKA_TOPIC-new" 2
  start_tracker -X group.instance.id=named
  wait_for has_logged partition.assigned
  kill_child "$tracker"
  KAFKA_TOPIC=$KAFKA_TOPIC-new
  produce -n 100
  drain -X group.instance.id=named
  journal_is_exact
  [ "$(line_count "$journal")" -eq 100 ]
}

@test "auto.offset.reset=latest: a partition that is added later is read from its first order on" {
  make_topics 1
  produce -n 10
  drain -X auto.offset.reset=latest
  "$ROOT/build/kafka-topic" grow "$KAFKA_TOPIC" 3
  produce -n 100
  drain -X auto.offset.reset=latest
  [ "$(line_count "$journal")" -eq 100 ]
}

@test "a short max.poll.interval.ms keeps no helping consumer from starting" {
  make_topics 1
  for _ in first second; do
    produce -n 5
    drain -X max.poll.interval.ms=30000
  done
  [ "$(count_where '.event_type == "message.received"')" -eq 10 ]
  "$ROOT/bin/producer" --redrive -X max.poll.interval.ms=30000
  run -1 grep max.poll.interval.ms "$log"
}
