#!/usr/bin/env bats
# On a Kafka that start.sh has not started, made-up orders go only to topics that nobody else uses.

# shellcheck disable=SC2034,SC2154 # the helpers set and read variables

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/flow
load ../../support/checkout
load ../../support/trace

setup_file() {
  use_kafka
  export GIVEN=$KAFKA_BROKER
}

teardown_file() {
  stop_kafka
}

use_given_kafka() {
  use_own_flow
  unset TRACKER_EVENTS_FILE TRACKER_LOG_FILE
  export KAFKA_BROKER=$GIVEN
}

# use_is CHECK [TEXT]: the finding by which start.sh decides.
use_is() {
  run "$ROOT/bin/tracker" --preflight --porcelain
  [[ $output == *$'\tuse.'"$1"$'\t'*"${2-}"* ]] || fail "$output"
}

send_real_orders() { # COUNT: in the built-in format
  KAFKA_TOPIC=$KAFKA_TOPIC-model produce -n "$1" --seed 1
  kcat -b "$GIVEN" -t "$KAFKA_TOPIC-model" -C -e -q | jq -c '.metadata.source = "checkout"' >real.jsonl
  produce --input real.jsonl
}

expire() { # the records of the topic
  "$ROOT/build/kafka-topic" cut "$KAFKA_TOPIC" 0 "$(end_offset)"
}

end_offset() {
  kcat -b "$GIVEN" -Q -t "$KAFKA_TOPIC:0:-1" | awk '{ print $NF }'
}

# bats test_tags=short
@test "a topic that retention has emptied and that another group reads gets made-up orders only with --force" {
  use_given_kafka
  make_topics 1
  orders_from 1 3 | send "$KAFKA_TOPIC"
  admin commit "$KAFKA_TOPIC-billing" "$KAFKA_TOPIC" 0 3
  expire
  start
  failed_with 1
  says "the group $KAFKA_TOPIC-billing reads it"
  says "./start.sh --trace --kafka $GIVEN"
  says "./start.sh --kafka $GIVEN --force"
  nothing_is_left
  [ "$(end_offset)" -eq 3 ]

  start --kafka "$GIVEN" --force
  succeeded
  flow_runs
  stop
  KAFKA_TOPIC=$KAFKA_TOPIC-other
  orders_from 1 3 | send "$KAFKA_TOPIC" -p 0
  expire
  start # repeats the arguments, but not --force
  failed_with 1
  says "it has held records, which are deleted now"
}

@test "a demonstration starts again when its records have expired, and in another checkout" {
  use_given_kafka
  start
  succeeded
  flow_runs
  stop
  admin commit "$KAFKA_TOPIC-curious" "$KAFKA_TOPIC" 0 1
  mv "$checkout/.kafka/demonstrated" remembered
  start
  succeeded
  stop
  expire
  start
  succeeded
  flow_runs
  stop

  # The same address may lead to another cluster.
  expire
  sed 's/^[^ ]*/another-cluster/' remembered >"$checkout/.kafka/demonstrated"
  start
  failed_with 1
  start --no-producer
  succeeded
}

@test "real orders in the built-in format are somebody else's, also where a demonstration has run" {
  use_given_kafka
  start
  succeeded
  stop
  expire
  send_real_orders 5
  start
  failed_with 1
  says "it holds records that are not made up"
  nothing_is_left
}

@test "topics are free while they are missing, unused, or only simulated" {
  use_given_kafka
  use_is demonstration
  make_topics 1
  use_is demonstration
  produce -n 5 --seed 1
  use_is demonstration
  echo junk | send "$KAFKA_TOPIC"
  drain
  use_is demonstration
  expire
  use_is demonstration
}

@test "a topic is not free if a consumer waits for its first record, or uses the tracker's group" {
  use_given_kafka
  make_topics 1
  start_in_background waiting.out kcat -b "$GIVEN" -G "$KAFKA_TOPIC-waiting" "$KAFKA_TOPIC"
  wait_for grep -q assigned: waiting.out
  use_is doubtful "the group $KAFKA_TOPIC-waiting reads it"
  end_background
  admin commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" 0 0
  use_is doubtful "a consumer other than the demonstration"
}

@test "the dead letter topic of somebody else is not free" {
  use_given_kafka
  orders_from 1 3 | send "$DLQ_TOPIC" -H original-topic=theirs
  use_is foreign "topic $DLQ_TOPIC"
  DLQ_ENABLED=false use_is demonstration
}

@test "the example shop does not open where one of its topics belongs to somebody else" {
  use_given_kafka
  own_kafka
  orders_from 1 3 | send shop.orders
  start --shop --kafka "$KAFKA_BROKER"
  failed_with 1
  says "it already has shop.orders"
  says --force
  [ "$(count_records shop.orders)" -eq 3 ]
  nothing_is_left
}

@test "the history of the example shop is written once, also if starts are interrupted" {
  "$BATS_TEST_DIRNAME/shop_history.py"
}
