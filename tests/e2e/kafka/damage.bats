#!/usr/bin/env bats
# A bit flips on the disk of a real Kafka. In partition 0, the id of each order is its offset.

# shellcheck disable=SC2154 # flow.bash sets these variables

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring
load ../../support/librdkafka

setup_file() {
  start_kafka
}

setup() {
  use_own_flow
  export TRACKER_METRICS_INTERVAL_SECONDS=1 ORDER_FORMAT=json ORDER_ID_PATH=id PROCESSOR_KIND=simulate
}

teardown() {
  end_background
  stop_second_kafka
}

# batch FIRST LAST [OPTION]...: writes these orders as one batch. The options are those of kcat.
batch() {
  seq -f '{"id":"%.0f","status":"paid","note":"so that it is worth compressing","total":1007}' "$1" "$2" |
    kcat -b "$KAFKA_BROKER" -P -t "$KAFKA_TOPIC" -p 0 -X linger.ms=60000 -X "batch.num.messages=$(($2 - $1 + 1))" "${@:3}"
}

three_batches() {
  batch 0 4
  batch 5 9
  batch 10 14
}

flip() { # TOPIC OFFSET [PLACE]
  "$ROOT/tests/support/flip_bit.py" "$KAFKA_DIR/data/$1-0" "${@:2}"
}

commit() { # GROUP TOPIC PARTITION OFFSET
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" commit "$@"
}

# follow TEXT: does what the command in the text does, without starting Java.
follow() {
  [[ $1 =~ --group\ ([^ ]+)\ --topic\ ([^:]+):([0-9]+)\ --reset-offsets\ --to-offset\ ([0-9]+) ]] || fail "no command: $1" || return
  commit "${BASH_REMATCH[@]:1}"
}

stop_tracker() {
  kill "$tracker"
  ends_with 0 "$tracker"
}

booked_are() { # ID...
  [ "$(requested | sort -n | xargs)" = "$(printf '%s:paid\n' "$@" | xargs)" ]
}

# journal_is WORD...: has the offset of each record, and CAUSE:FROM-TO for a line about offsets.
journal_is() {
  [ "$(jq -r 'select(.kafka_partition == 0) | if .to then "\(.cause):\(.from)-\(.to)" else .kafka_offset end' "$journal" | xargs)" = "$*" ]
}

reports() { # JQ_CONDITION: about the last metrics
  [ "$(logged tracker.metrics | tail -n 1 | jq ".metadata | $1")" = true ]
}

use_trace() { # [SETTING]: a further one, in YAML
  echo "trace: {topics: {$KAFKA_TOPIC: {id_path: id}}${1:+, $1}}" >trace.yaml
  export CONFIG_FILE=$PWD/trace.yaml
}

waits_and_heals() {
  make_topics 2
  begin_deferring
  three_batches
  flip "$KAFKA_TOPIC" 7
  start_tracker
  wait_for reports '.unserved | .cause == "damaged_batch" and .partitions == [{partition: 0, offset: 5, to: 10}]'
  wait_for alarms "--topic $KAFKA_TOPIC:0 --reset-offsets --to-offset 10 --execute"
  batch 100 101 -p 1
  wait_for booked_are {0..4} 100 101
  flip "$KAFKA_TOPIC" 7
  wait_for booked_are {0..14} 100 101
  wait_for reports .served
  [ "$(jq -r '.body | fromjson | .total' requests | sort -u)" = 1007 ]
  [ "$(logged partition.assigned | wc -l)" -eq 2 ]
}

@test "a partition waits at a damaged batch with a CRIT while the other goes on, and continues after a repair" {
  waits_and_heals
}

@test "so it does with a new librdkafka" {
  have_librdkafka 2.17.0 || skip "no package with librdkafka 2.17.0"
  with_librdkafka 2.17.0 waits_and_heals
}

# Damaged are the first batch, two neighbours of which one is compressed, a single record, and the last batch.
damage_many() {
  three_batches
  batch 15 314 -z zstd
  batch 315 315
  batch 316 316
  batch 317 317
  batch 318 319
  flip "$KAFKA_TOPIC" 0 record_length
  flip "$KAFKA_TOPIC" 10 last_offset
  flip "$KAFKA_TOPIC" 15
  flip "$KAFKA_TOPIC" 316 format
  flip "$KAFKA_TOPIC" 318 checksum
}

AROUND_MANY='damaged:0-5 5 6 7 8 9 damaged:10-315 315 damaged:316-317 317 damaged:318-320'

@test "--drain fails at each damaged batch, and its command skips only that batch" {
  begin_deferring
  damage_many
  commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" 0 2
  for _ in 1 2 3 4; do
    run -1 drain
    follow "${lines[-1]}"
  done
  batch 320 320
  drain
  booked_are {5..9} 315 317 320
}

@test "no command is given while it would skip an unfinished order, and a stop does not wait for the batch" {
  begin_deferring
  three_batches
  flip "$KAFKA_TOPIC" 5
  answer 4 503
  start_tracker -s tracker.drain_timeout_ms=600000
  wait_for reports '.unserved | .partitions[0].to == 10 and .command == null'
  answer
  wait_for reports '.unserved.command != null'
  stop_tracker
}

@test "damage to the last processed record does not look like a replaced log, also when the commit has expired" {
  begin_deferring
  batch 0 4
  drain
  flip "$KAFKA_TOPIC" 4
  batch 5 9 -z zstd
  drain
  flip "$KAFKA_TOPIC" 9
  batch 10 14
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" delete-group "$KAFKA_CONSUMER_GROUP"
  drain
  booked_are {0..14}
  journal_is {0..14}
}

@test "on its way to retrying records, a tracker passes finished damage, and gives up a retrying record only after a reset" {
  begin_deferring
  three_batches
  batch 15 16
  answer 1 500 11 500
  drain
  has_deferred 1:paid 11:paid
  flip "$KAFKA_TOPIC" 5
  drain
  flip "$KAFKA_TOPIC" 5
  flip "$KAFKA_TOPIC" 10
  batch 17 17
  answer
  forget_requests
  run -1 drain
  follow "${lines[-1]}"
  drain
  booked_are 1 17
  [ "$(jq 'select(.outcome == "dropped") | .kafka_offset' "$journal")" = 11 ]
}

# With these lengths of the topic's name and the record, librdkafka 2.0.2 aborts when it fetches the batch.
@test "a tracker does not touch a batch past which its group was moved" {
  KAFKA_TOPIC=orders
  make_topics 1
  printf '{"id":"%053d"}\n' 0 | kcat -b "$KAFKA_BROKER" -P -t orders
  batch 1 2
  flip orders 0
  commit "$KAFKA_CONSUMER_GROUP" orders 0 1
  drain
  journal_is 1 2
}

# The tracker reads its last processed record again, so no reset leads past such a batch.
@test "a tracker starts again once Kafka has deleted such a batch with its last processed record" {
  KAFKA_TOPIC=events
  make_topics 1
  printf '{"id":"%053d"}\n' 0 | kcat -b "$KAFKA_BROKER" -P -t events
  drain
  batch 1 2
  flip events 0
  "$ROOT/build/kafka-topic" cut events 0 1
  drain
  journal_is 0 1 2
}

@test "check.crcs=false turns the check off" {
  make_topics 1
  batch 0 4
  flip "$KAFKA_TOPIC" 0
  drain -X check.crcs=false
  journal_is {0..4}
}

records_gaps() {
  make_topics 1
  damage_many
  commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" 0 320
  start_tracker
  wait_for journal_is "$AROUND_MANY"
  stop_tracker
  "$ROOT/bin/monitor" --json | grep -q 'damaged in Kafka'
  drain
  flip "$KAFKA_TOPIC" 318 checksum
  batch 320 320
  commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" 0 321
  drain
  journal_is "$AROUND_MANY" 320
  [ "$(logged offsets.damaged | wc -l)" -eq 4 ]
}

@test "a watcher records each gap once, and a later repair changes nothing" {
  PROCESSOR_KIND=watch records_gaps
}

@test "a trace records each gap once, and a later repair changes nothing" {
  use_trace
  records_gaps
}

refuse_three() { # each dead letter gets a batch of its own
  begin_deferring
  answer 0 422 1 422 2 422
  for n in 0 1 2; do
    batch "$n" "$n"
    drain
  done
  answer
  forget_requests
}

@test "a watcher calls no order processed whose dead letter may be damaged" {
  refuse_three
  flip "$DLQ_TOPIC" 0 record_length
  journal=watcher.events log=watcher.log
  start_tracker -s processor.kind=watch -s tracker.events_file=$journal -s tracker.log_file=$log
  wait_for journal_is 0 1 2
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 2 ]
  [ "$(count_where .processor.taken)" -eq 1 ]
  has_logged offsets.damaged
  is_sure_again() {
    batch 3 3 && drain && [ "$(count_where '.outcome == "processed" and (.processor.taken | not)')" -gt 0 ]
  }
  wait_for is_sure_again
}

@test "the checks and the discovery name a damaged batch, and use the other records" {
  make_topics 1
  three_batches
  flip "$KAFKA_TOPIC" 5
  run -0 "$ROOT/bin/tracker" --preflight --porcelain
  [[ $output == *topic.damaged*'offsets 5 to 9'*'10 of the newest 10'* ]]
  run -0 "$ROOT/bin/tracker" --detect
  [[ $output == *'offsets 5 to 9'* ]]
  run -0 "$ROOT/bin/tracker" --discover --topics "$KAFKA_TOPIC"
  [[ $output == *'offsets 5 to 9'* ]]
  use_trace
  run -0 "$ROOT/bin/tracker" --preflight --porcelain
  [[ $output == *topic.damaged*'offsets 5 to 9'* ]]
}

@test "the reader of actions logs a damaged batch once, and the tracker starts" {
  export TRACKER_ACTIONS_TOPIC=$KAFKA_TOPIC-actions
  make_topics 1
  batch 0 4 -t "$TRACKER_ACTIONS_TOPIC"
  flip "$TRACKER_ACTIONS_TOPIC" 0 record_length # so that the broker cannot search it by time
  for n in 0 1; do
    batch "$n" "$n"
    drain
  done
  journal_is 0 1
  [ "$(logged relay.skipped | jq .metadata.records)" = 5 ]
  run -1 has_logged relay.recreated
}

redrive() {
  timeout "$WAIT_SECONDS" "$ROOT/bin/producer" --redrive "$@"
}

@test "a redrive fails at a damaged dead letter, and sends the rest after a repair" {
  refuse_three
  flip "$DLQ_TOPIC" 1
  run -1 redrive
  drain
  booked_are 0
  flip "$DLQ_TOPIC" 1
  redrive
  drain
  booked_are 0 1 2
}

@test "a redrive passes a damaged dead letter that was already sent" {
  refuse_three
  redrive --order 1
  flip "$DLQ_TOPIC" 1
  redrive
  drain
  booked_are 0 1 2
}

@test "a redrive's way past a damaged dead letter sends each order once" {
  refuse_three
  flip "$DLQ_TOPIC" 1
  run -1 redrive
  redrive --from-journal
  follow "$output"
  redrive
  drain
  booked_are 0 1 2
}

@test "a redrive sends no damaged original, and the dead letter instead only with --as-is" {
  make_topics 1
  use_trace "dead_letter_topics: {$DLQ_TOPIC: {source: $KAFKA_TOPIC}}"
  three_batches
  for n in 2 9 12; do
    echo "{\"id\":\"$n\",\"status\":\"paid\",\"total\":1}" | kcat -b "$KAFKA_BROKER" -P -t "$DLQ_TOPIC" \
      -H "__connect.errors.topic=$KAFKA_TOPIC" -H __connect.errors.partition=0 -H "__connect.errors.offset=$n"
  done
  drain -s tracker.events_payload=none
  flip "$KAFKA_TOPIC" 5
  run -1 redrive
  [[ $output == *'damaged batch'*--as-is* ]]
  redrive --as-is
  [ "$(kcat -b "$KAFKA_BROKER" -C -e -q -t "$KAFKA_TOPIC" -o 15 | jq -r '"\(.id):\(.total)"' | xargs)" = '2:1007 12:1007 9:1' ]
}

@test "Kafka's own tool runs the commands of the alarm and of the redrive" {
  refuse_three
  batch 3 7
  flip "$KAFKA_TOPIC" 3
  flip "$DLQ_TOPIC" 1
  start_tracker
  wait_for alarms --execute
  stop_tracker
  eval "$(grep -o 'kafka-consumer-groups.*--execute' check.out | tail -n 1)"
  drain
  run -1 redrive
  eval "$(grep -o 'kafka-consumer-groups.*--execute' <<<"$output")"
  redrive
  drain
  booked_are 0 2
}

@test "a tracker loses nothing if the intact replica becomes the leader" {
  own_kafka
  make_topics 1
  drain # so that the first broker is the coordinator
  start_second_kafka
  KAFKA_TOPIC=$KAFKA_TOPIC-replicated
  kafka_admin_call create "$KAFKA_TOPIC" '[[1, 2]], {"min.insync.replicas": 2}'
  begin_deferring
  three_batches
  flip "$KAFKA_TOPIC" 5
  start_tracker
  wait_for reports '.unserved.cause == "damaged_batch"'
  kafka_admin_call reassign "$KAFKA_TOPIC" '{0: [2, 1]}'
  kafka_admin_call elect "$KAFKA_TOPIC" '[0]'
  wait_for booked_are {0..14}
  wait_for reports .served
}
