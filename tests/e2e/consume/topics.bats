#!/usr/bin/env bats
# The topic changes while the tracker reads it: it is recreated, or retention deletes records. The journal has a
# line for each offset, or a line that says it is missing.

# use_own_flow and start_tracker set these variables, resume_kafka reads KAFKA_DIR.
# shellcheck disable=SC2154,SC2034

load ../../support/flow_on_kafka
load ../../support/librdkafka

lines_of() { # EVENT-TYPE: of the journal
  jq -c --arg type "$1" 'select(.event_type == $type)' "$journal"
}

has_lines_of() { # EVENT-TYPE COUNT
  [ "$(grep -cF "\"event_type\":\"$1\"" "$journal")" -ge "$2" ]
}

is_committed() { # OFFSET: the tracker must log at debug level
  jq -e --argjson o "$1" -n 'any(inputs; .event == "offsets.committed" and .metadata.offset == $o)' "$log" >/dev/null
}

# journals_the_new_topic: the old topic had 500 orders, the new one has 50.
journals_the_new_topic() {
  wait_for has_lines_of journal.replay 1
  wait_for has_lines_of message.received 550
  diff <(seq 0 49) <(jq 'select(.event_type == "message.received") | .kafka_offset' "$journal" | tail -n 50)
  [ "$(lines_of journal.replay | jq -c '[.from, .to]')" = "[0,500]" ]
  grep -q '"topic.recreated"' "$log"
  wait_for is_committed 50
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  # The committed offset belongs to the new topic, and a restart continues from it.
  [ "$(after_the_commits)" -eq 0 ]
  produce -n 5
  drain
  [ "$(lines_of message.received | wc -l)" -eq 555 ]
  [ "$(lines_of journal.replay | wc -l)" -eq 1 ]
}

@test "a topic that is recreated after its partitions were revoked is journaled from its new beginning" {
  make_topics 1
  produce -n 500
  start_tracker -s app.log_level=debug -X topic.metadata.refresh.interval.ms=500 \
    -X topic.metadata.propagation.max.ms=500
  wait_for has_lines_of message.received 500
  "$ROOT/build/kafka-topic" delete "$KAFKA_TOPIC"
  wait_for grep -qE '"partition.(revoked|lost)"' "$log" # by the version of librdkafka
  wait_for create_topic "$KAFKA_TOPIC" 1
  produce -n 50
  journals_the_new_topic
}

@test "orders that wait for their next attempt when the topic is deleted get their lines" {
  make_topics 1
  produce -n 5
  echo retry >result
  start_tracker -X topic.metadata.refresh.interval.ms=500 -X topic.metadata.propagation.max.ms=500 \
    -s processor.kind=command -s retry.max_attempts=100 -s retry.max_delay_ms=1000 \
    -s "processor.command=while read -r line; do echo \"\$line\" | jq -c --arg result \"\$(cat result)\" '{id, \$result}'; done"
  wait_for has_logged record.retried
  "$ROOT/build/kafka-topic" delete "$KAFKA_TOPIC"
  wait_for grep -qE '"partition.(revoked|lost)"' "$log"
  echo ok >result # their last attempt may come before this or after it
  wait_for has_outcome_count 5
}

# recreated_at_once TIMESTAMP [COMMAND]: a topic is deleted, created again and filled within a moment, while the tracker reads
# it. All records have the timestamp, unless it is 0. The tracker pauses meanwhile, so that it sees no error. COMMAND
# loads a librdkafka.
recreated_at_once() {
  make_topics 1
  create_topic "$KAFKA_TOPIC-other" 1
  produce -n 3500 -s kafka.topic="$KAFKA_TOPIC-other"
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC-other" -C -e -q -o beginning >orders.jsonl
  head -n 500 orders.jsonl | "$ROOT/build/kafka-topic" send "$KAFKA_TOPIC" "$1"
  # shellcheck disable=SC2086
  ${2-} start_tracker -s app.log_level=debug
  wait_for is_committed 500
  kill -STOP "$tracker"
  tail -n 3000 orders.jsonl | "$ROOT/build/kafka-topic" recreate "$KAFKA_TOPIC" "$1"
  kill -CONT "$tracker"
  wait_for is_committed 3000
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  diff <(jq -r .order_id orders.jsonl) <(lines_of message.received | jq -r .order_id)
  [ "$(lines_of journal.replay | jq -c '[.from, .to, .recreated]')" = "[0,500,true]" ]
}

@test "a topic that is deleted and created again in one step is journaled from its new beginning" {
  recreated_at_once 0
}

@test "so is one whose records all have the same timestamp" {
  recreated_at_once "$(date -d "$(date +%F)" +%s)000"
}

# From 2.5 to 2.9, librdkafka crashes after that, or never reads the topic again. Debian 13 has 2.8.0.
@test "the tracker starts again where librdkafka cannot continue" {
  have_librdkafka 2.8.0 || skip "no package with librdkafka 2.8.0"
  recreated_at_once 0 "with_librdkafka 2.8.0"
  [ "$(grep -c '"tracker.restarting"' "$log")" -eq 1 ]
}

# cannot_restart TEXT OPTION...: the text comes through the file `pipe`.
cannot_restart() {
  have_librdkafka 2.8.0 || skip "no package with librdkafka 2.8.0"
  make_topics 1
  produce -n 50
  mkfifo pipe
  echo "$1" >pipe &
  with_librdkafka 2.8.0 start_tracker "${@:2}"
  wait_for is_committed 50
  recreate_unseen
  ends_with 1 "$tracker"
  grep "start the tracker again" tracker.out
}

@test "it ends with a message where its settings cannot be read again" {
  cannot_restart 'app: {log_level: debug}' --config pipe
}

@test "so it does where a secret came through a pipe" {
  echo '[]' >rules
  start_in_background endpoint.out /usr/bin/python3 "$ROOT/tests/support/http_endpoint.py" 0 rules requests
  wait_for test -f requests.port
  cannot_restart 1234 -s app.log_level=debug -s processor.kind=http -s "processor.url=http://127.0.0.1:$(<requests.port)/orders" \
    -s "processor.headers=X-Key: \${file:pipe}"
  grep "a secret came through a pipe" tracker.out
}

recreate_unseen() {
  kill -STOP "$tracker"
  echo '{}' | "$ROOT/build/kafka-topic" recreate "$KAFKA_TOPIC" 0
  kill -CONT "$tracker"
}

@test "it keeps its name after a rebuild, and restarts while nobody reads its output" {
  have_librdkafka 2.8.0 || skip "no package with librdkafka 2.8.0"
  make_topics 1
  produce -n 50
  cp "$ROOT/bin/tracker" shop-tracker-15
  with_librdkafka 2.8.0 start_in_background tracker.out /usr/bin/python3 "$ROOT/tests/support/stalled.py" pipe same \
    ./shop-tracker-15 -s app.log_level=debug
  tracker=$started_pid
  wait_for is_committed 50
  rm shop-tracker-15
  recreate_unseen
  wait_for has_logged tracker.started 2
  [ "$(<"/proc/$tracker/comm")" = shop-tracker-15 ]
}

@test "it ends with an alarm where a secret cannot be read again" {
  have_librdkafka 2.8.0 || skip "no package with librdkafka 2.8.0"
  make_topics 1
  produce -n 50
  echo rack >deleted-secret
  with_librdkafka 2.8.0 start_tracker -s app.log_level=debug -X "client.rack=\${file:deleted-secret}"
  wait_for is_committed 50
  rm deleted-secret
  recreate_unseen
  ends_with 1 "$tracker"
  alarms deleted-secret
}

# recreate_with PARTITIONS RECORDS LINES: recreates the topic, writes the records, and waits until the journal has
# LINES lines.
recreate_with() {
  "$ROOT/build/kafka-topic" delete "$KAFKA_TOPIC"
  wait_for create_topic "$KAFKA_TOPIC" "$1"
  produce -n "$2"
  wait_for has_lines_of message.received "$3"
}

# last_lines_are_the_topic COUNT: the last lines of the journal have each record of the topic once.
last_lines_are_the_topic() {
  diff <(topic_offsets "$KAFKA_TOPIC") <(lines_of message.received | tail -n "$1" |
    jq -r '"\(.kafka_partition) \(.kafka_offset)"' | sort -n)
}

@test "a topic is recreated with fewer partitions, then with more: every record of each is journaled" {
  make_topics 4
  produce -n 800
  start_tracker
  wait_for has_lines_of message.received 800
  # Each new partition is shorter than the old one. If it were longer, a tracker that missed the change could not
  # notice it.
  recreate_with 2 100 900
  last_lines_are_the_topic 100
  recreate_with 6 60 960
  last_lines_are_the_topic 60
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  # Each partition that was there before begins again once, though they are found out one after the other.
  diff <(printf '%s\n' 0 0 1 1 2 3) <(lines_of journal.replay | jq .kafka_partition | sort -n)
  [ "$(after_the_commits)" -eq 0 ]
}

# retention_takes ASSIGNOR: retention deletes records of one of two partitions while the tracker is stopped by
# SIGSTOP.
retention_takes() {
  make_topics 2
  produce -n 100
  start_tracker -X partition.assignment.strategy="$1"
  wait_for has_lines_of message.received 100
  kill -STOP "$tracker"
  produce -n 15000
  "$ROOT/build/kafka-topic" cut "$KAFKA_TOPIC" 0 7000
  topic_offsets "$KAFKA_TOPIC" >remaining
  kill -CONT "$tracker"
  wait_for has_lines_of journal.gap 1
  wait_for all_is_journaled
  # Records that Kafka had sent before the deletion have lines, the others are in the gap. None is missing or
  # duplicated.
  [ "$(lines_of journal.gap | jq -c '[.kafka_partition, .to]')" = "[0,7000]" ]
  diff <(awk '{ if ($2 > last[$1]) last[$1] = $2 }
    END { for (p in last) for (o = 0; o <= last[p]; o++) print p, o }' remaining |
    sort -n -k 1,1 -k 2,2) <(journaled | sort -n -k 1,1 -k 2,2)
  grep -q '"offsets.expired"' "$log"
}

# journaled: prints "PARTITION OFFSET" for each line, and for each offset in a gap.
journaled() {
  jq -r '"\(.kafka_partition) \(if .event_type == "journal.gap" then range(.from; .to) else .kafka_offset end)"' "$journal"
}

all_is_journaled() {
  [ "$(journaled | wc -l)" -ge 15100 ]
}

@test "what retention deletes before the tracker has read it is a gap in its journal" {
  retention_takes range
}

@test "also when partitions are assigned one by one" {
  retention_takes cooperative-sticky
}

# deletion_of_all ASSIGNOR: retention deletes each record of an idle topic, and its last line names none of Kafka's.
deletion_of_all() {
  make_topics 1
  produce -n 50
  drain -X partition.assignment.strategy="$1"
  "$ROOT/build/kafka-topic" cut "$KAFKA_TOPIC" 0 50
  start_tracker -X partition.assignment.strategy="$1"
  wait_for grep -q '"partition.assigned"' "$log"
  produce -n 5
  wait_for has_lines_of message.received 55
  "$ROOT/build/kafka-topic" cut "$KAFKA_TOPIC" 0 55 # also while it runs
  produce -n 5
  wait_for has_lines_of message.received 60
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ "$(wc -l <"$journal")" -eq 60 ]
}

@test "an idle topic whose records have all expired is read on when new ones come" {
  deletion_of_all range
}

@test "also by a cooperative group" {
  deletion_of_all cooperative-sticky
}

# open_transaction COUNT: writes that many orders in a transaction that stays open until the next one.
open_transaction() {
  local line
  : >open.out
  sed -n "1,$1p" orders.jsonl >open.jsonl
  start_in_background "$PWD/open.out" bash -c 'exec "$0" open "$1" 0 <open.jsonl' "$ROOT/build/kafka-topic" "$KAFKA_TOPIC"
  wait_for grep -q open open.out
}

stopped_with() { # KEY: of the last stop
  logged tracker.stopped | tail -n 1 | jq -c ".metadata.$1"
}

@test "an open transaction is not taken for a lost end, and no stop waits for it" {
  make_topics 1
  produce -n 100 --seed 3
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -o beginning >orders.jsonl
  open_transaction 50
  # Reads, journals and commits records after the last stable offset.
  drain -X isolation.level=read_uncommitted
  has_lines "$journal" 150
  start_tracker -s tracker.drain_timeout_ms=100000 -s app.log_level=debug
  wait_for has_logged partition.assigned 2
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ "$(stopped_with drained) $(stopped_with remaining)" = "true 0" ]
  # A group without committed offsets does not wait for the transaction, either.
  rm "$journal"*
  start_tracker -s tracker.drain_timeout_ms=100000 -s app.log_level=debug -s kafka.consumer_group=other
  wait_for has_lines "$journal" 100
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ "$(stopped_with drained) $(stopped_with remaining)" = "true 0" ]
  has_lines "$journal" 100
  start_tracker -s app.log_level=debug -s kafka.consumer_group=other
  transactions commit 1
  transactions abort 1
  wait_for has_lines "$journal" 101
  # 100 orders, 50 aborted ones and a marker, one order and a marker, one aborted order and a marker.
  wait_for is_committed 155
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ "$(lines_of journal.replay | wc -l)" -eq 0 ]
  [ "$(lines_of journal.gap | wc -l)" -eq 0 ]
  ! grep -q "do not match the journal" "$log"
}

# transactions commit|abort COUNT: writes that many orders, each in a transaction of its own.
transactions() {
  sed -n "1,$2p" orders.jsonl | "$ROOT/build/kafka-topic" "$1" "$KAFKA_TOPIC" 0
}

has_messages() { # COUNT
  [ "$(lines_of message.received | wc -l)" -eq "$1" ]
}

missing() { # JOURNAL...
  local events=()
  while [ $# -gt 0 ]; do
    events+=(--events "$1")
    shift
  done
  "$ROOT/bin/monitor" --json "${events[@]}" | jq .gaps_total
}

@test "markers and aborted records are not missing, also between trackers and over a kill -9; a line that goes is" {
  make_topics 1
  produce -n 20 --seed 3
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -o beginning >orders.jsonl
  transactions commit 5
  transactions abort 3
  transactions commit 5
  drain
  transactions abort 3
  transactions commit 5
  drain -s tracker.events_file="$PWD/other.events" -s tracker.log_file="$PWD/other.log"
  transactions commit 5
  start_tracker
  wait_for has_messages 35
  wait_for grep -q '"journal.skip".*"from":71,"to":72}' "$journal"
  kill_child "$tracker"
  transactions abort 3
  transactions commit 5
  drain
  has_messages 40
  jq -se '[.[].offsets_skipped // 0] | add > 20' "$journal"
  [ "$(missing "$journal" other.events)" -eq 0 ]
  # The committed offset is the end of the partition, so no tool reports a lag.
  [ "$(after_the_commits)" -eq 0 ]
  jq -se 'map(select(.event == "partition.assigned").metadata) | last | .committed_offset == .high_watermark' after.log
  sed -i 10d "$journal"
  [ "$(missing "$journal" other.events)" -eq 1 ]
}

# send_for_one_key COUNT: sends records that all have the same key.
send_for_one_key() {
  seq "$1" | sed 's/.*/key:{"n":&}/' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -K:
}

# is_compacted OFFSET: no record up to this one is left. Kafka removes those before the newest segment.
is_compacted() {
  send_for_one_key 1
  [ "$(kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -q -o beginning -c 1 -f '%o')" -gt "$1" ]
}

@test "a compacted topic is read on, though all records that were read are removed" {
  KAFKA_DIR=$BATS_TEST_TMPDIR/kafka
  start_kafka log.cleanup.policy=compact log.roll.ms=100 log.cleaner.backoff.ms=100 log.cleaner.min.cleanable.ratio=0.01
  export ORDER_FORMAT=json PROCESSOR_KIND=simulate
  make_topics 1
  send_for_one_key 20
  drain
  wait_for is_compacted 19
  start_tracker -X topic.metadata.refresh.interval.ms=500
  wait_for has_lines_of message.received 21
  send_for_one_key 5
  last=$(($(topic_offsets "$KAFKA_TOPIC" | tail -n 1 | cut -d' ' -f2)))
  wait_for eval 'lines_of message.received | tail -n 1 | jq -e ".kafka_offset == $last"'
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  stop_kafka
  [ -z "$(lines_of journal.replay)" ]
}

# This test must be the last, since it stops the Kafka of this file.
@test "another cluster at the same address is journaled from its beginning" {
  own_kafka
  make_topics 1
  produce -n 500
  start_tracker -X session.timeout.ms=1500
  wait_for has_lines_of message.received 500
  kill_kafka
  KAFKA_DIR=$BATS_TEST_TMPDIR/kafka
  wait_for resume_kafka
  make_topics 1
  produce -n 800
  wait_for has_lines_of message.received 1300
  stop_kafka
  diff <(seq 0 799) <(lines_of message.received | tail -n 800 | jq .kafka_offset)
  grep -q '"journal.other_cluster"' "$log"
  # Offsets that start again are neither gaps nor duplicates.
  "$ROOT/bin/monitor" --json --log "$log" --events "$journal" |
    jq -e '[.partitions[] | .gaps + .dups] | add == 0' >/dev/null
}
