#!/usr/bin/env bats
# A user sets only what is unavoidable, and perhaps mistypes it. No order may be lost, shared or made up by that.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/http_endpoint

OWN_ORDERS=(-s order.format=json -s order.id_path=id)

topic_exists() { # NAME
  kcat -b "$KAFKA_BROKER" -L -J | jq -e --arg name "$1" 'any(.topics[]; .topic == $name)' >/dev/null
}

setting_of() { # TOPIC NAME
  wait_for kafka_admin_call print_config "$1" "'$2'" 2>/dev/null
}

real_orders() { # COUNT
  seq -f '{"id": "A-%g", "status": "paid"}' "$1" | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P
}

# only_consuming_is_refused TEXT OPTION...
only_consuming_is_refused() {
  run -2 drain "${@:2}"
  [[ $output == *"$1"* ]]
  [ ! -e "$journal" ]
  run -1 "$ROOT/bin/tracker" --preflight "${@:2}"
  [[ $output == *"wrong    settings: "*"$1"* ]]
  "$ROOT/bin/tracker" --print-config "${@:2}" >/dev/null
  "$ROOT/bin/tracker" --detect "${@:2}" >/dev/null
  "$ROOT/bin/producer" --init "${@:2}"
  run "$ROOT/bin/monitor" --check "${@:2}"
  [[ $output != *"$1"* ]]
}

# bats test_tags=short
@test "a simulation takes orders of another format only on purpose" {
  make_topics 1
  real_orders 3
  only_consuming_is_refused '`kind: simulate`' "${OWN_ORDERS[@]}"
  drain "${OWN_ORDERS[@]}" -s processor.kind=simulate
  has_outcome_count 3
}

@test "a handler needs a named group, and the line of the error continues an installation" {
  local handler=("${OWN_ORDERS[@]}" -s processor.kind=command -s "processor.command=sh $ROOT/examples/handler.sh")
  unset KAFKA_CONSUMER_GROUP
  make_topics 1
  real_orders 3
  only_consuming_is_refused 'add the line `consumer_group: order-tracker-group`' "${handler[@]}"
  run -2 drain -s processor.kind=http -s processor.url=http://127.0.0.1:9/
  [[ $output == *"kafka.consumer_group is not set"* ]]
}

@test "nobody creates a mistyped order topic, and the tracker starts once it exists" {
  start_endpoint 0
  use_endpoint
  export ORDER_FORMAT=json ORDER_ID_PATH=id TRACKER_METRICS_INTERVAL_SECONDS=1
  echo '{"id": 1}' >order
  for create in auto false; do
    run -1 produce --input order -s kafka.create_topics=$create
    [[ $output == *"nothing was sent: topic $KAFKA_TOPIC does not exist"* ]]
  done
  run -1 topic_exists "$DLQ_TOPIC"
  run -1 drain
  [[ $output == *"topic $KAFKA_TOPIC does not exist"* ]]
  run -1 "$ROOT/bin/tracker" --preflight
  start_tracker
  warns() { "$ROOT/bin/monitor" --check | grep -q "^WARN.*$KAFKA_TOPIC"; }
  wait_for warns
  run -1 topic_exists "$KAFKA_TOPIC"
  topic_exists "$DLQ_TOPIC"

  "$ROOT/bin/producer" --init
  produce --input order
  wait_for has_outcome_count 1
}

@test "the demonstration and create_topics: true create the order topic" {
  drain
  topic_exists "$KAFKA_TOPIC"
  [ "$(logged topic.created | jq -c '.metadata | [.partitions, .replicas]' | xargs)" = '[1,1] [1,1]' ]
  KAFKA_TOPIC=$KAFKA_TOPIC-made-up produce -n 1
  echo '{"id": 1}' | KAFKA_TOPIC=$KAFKA_TOPIC-wanted produce --input - "${OWN_ORDERS[@]}" -s kafka.create_topics=yes
}

use_late_broker() { # start|topics
  local port
  port=$(reserve_port)
  start_in_background proxy.out "$ROOT/tests/support/late_broker.py" "$port" "$KAFKA_BROKER" "$1"
  KAFKA_BROKER=127.0.0.1:$port
  wait_for connects "$KAFKA_BROKER"
}

@test "--init returns only when the broker lists the new topics" {
  use_late_broker topics
  "$ROOT/bin/producer" --init
  echo '{"id": 1}' | produce --input - "${OWN_ORDERS[@]}"
  "$ROOT/bin/producer" --init -s tracker.actions_topic="$KAFKA_TOPIC-actions"
  topic_exists "$KAFKA_TOPIC-actions"
}

@test "--init succeeds for a user who may create the topics but not see them" {
  for topic in "$KAFKA_TOPIC" "$DLQ_TOPIC"; do
    "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" grant ANONYMOUS topic "$topic" create
    is_hidden() { kcat -b "$KAFKA_BROKER" -L -t "$topic" -X allow.auto.create.topics=false | grep -qi 'authorization failed'; }
    wait_for is_hidden
  done
  run -0 "$ROOT/bin/producer" --init
  [ "$(grep -c ': created' <<<"$output")" -eq 2 ]
}

@test "--init asks again if a new Kafka lists no broker yet" {
  use_late_broker start
  "$ROOT/bin/producer" --init
  topic_exists "$KAFKA_TOPIC"
}

@test "a created dead letter topic keeps its records for 30 days, and an existing one stays as it is" {
  "$ROOT/bin/producer" --init
  [ "$(setting_of "$DLQ_TOPIC" retention.ms)" -eq $((30 * 86400000)) ]
  [ "$(setting_of "$KAFKA_TOPIC" retention.ms)" -eq $((7 * 86400000)) ]
  drain -s "dlq.topic=$KAFKA_TOPIC" -s "kafka.topic=$KAFKA_TOPIC-next"
  [ "$(setting_of "$KAFKA_TOPIC" retention.ms)" -eq $((7 * 86400000)) ]
}

@test "made-up orders stay out of a topic with real ones, unless the format is set" {
  make_topics 2
  real_orders 20
  run -1 produce -n 2
  [[ $output == *"holds records that are not made up"* ]]
  [ "$(count_records "$KAFKA_TOPIC")" -eq 20 ]
  produce -n 20 -s order.format=builtin
  run -1 produce -n 1
  produce -n 1 -s order.format=builtin
  produce -n 1
}

@test "broken made-up orders, and those of the Go original, count as made up" {
  for seed in {1..24}; do
    produce -n 1 --invalid-rate 1 --seed "$seed"
  done
  yes '{"order_id":"1","metadata":{"timestamp":"2025-01-01T00:00:00Z","source":"producer-service"}}' | head -n 200 |
    kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P
  produce -n 1
}

# This test comes last, because it leaves the file with a Kafka of its own.
@test "a longer default of the broker is kept, and a default of compaction is not" {
  stop_kafka # without a shared Kafka, setup_file has started a Kafka in the same folder
  rm -rf "$KAFKA_DIR"
  start_kafka log.retention.hours=2160 log.cleanup.policy=compact
  kafka_admin_call create "$KAFKA_TOPIC" '[[1]], {"retention.ms": "3600000"}'
  drain
  [ "$(setting_of "$DLQ_TOPIC" retention.ms)" -eq $((90 * 86400000)) ]
  [ "$(setting_of "$DLQ_TOPIC" cleanup.policy)" = delete ]
}
