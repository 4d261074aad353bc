#!/usr/bin/env bats
# Follows the guides about tracing and connecting a topic.

# The helpers set the variables, and the code of `before` is expanded when it runs.
# shellcheck disable=SC2154,SC2016,SC2030,SC2031

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/checkout
load ../../support/manual

OWN_KAFKA=$BATS_FILE_TMPDIR/own

setup_file() {
  use_kafka
  export BROKER=$KAFKA_BROKER # the setup of each test forgets KAFKA_BROKER, as a reader's shell has none
}

teardown_file() {
  stop_kafka
  KAFKA_DIR=$OWN_KAFKA stop_kafka
}

send() { # TOPIC [OPTION]... [FILE]...: each file, or each line of standard input, is a record
  kcat -b "$BROKER" -P -X allow.auto.create.topics=true -t "$@"
}

# ---- docs/guides/trace.md

# The example shop plays the reader's services. Discovery reads all topics, so the shared Kafka would not do.
start_own_kafka() {
  KAFKA_DIR=$OWN_KAFKA run_kafka "$(reserve_port)"
  address=$(scripts/local_kafka.sh address "$OWN_KAFKA")
  start_in_background "$BATS_TEST_TMPDIR/shop.out" examples/shop/shop.py "$address"
  wait_for grep -q 'the shop is open' "$BATS_TEST_TMPDIR/shop.out"
  kill -TERM "$started_pid"
  wait "$started_pid"
}

shop_has_left_nothing() {
  nothing_is_left
  sha256sum --check own-trace.sums
  [ ! -e tracker.events ] && [ ! -s .kafka/arguments ]
}

has_caught_up() { # start.sh waits only 15 s for that
  grep -q '"caught_up":true' "$1"
}

@test "trace.md" {
  cd "$checkout"
  start_own_kafka
  replaces ORDER_ID 1007
  not_run 'kafka-acls *' "Kafka's tools are not installed; security.bats grants exactly these permissions"
  prints '* --discover *' '4 topics with orders, 3 services.*orders +ending'
  prints '* --preflight' 'ok +topic shop.orders: can be read.*ok +groups: '
  prints '* order ORDER_ID' 'shipping.*has no postcode'
  prints '* services' 'members +waiting +orders +longest +retrying +refused.*mail.*payment.*shipping.*has no postcode'
  prints '* --by-cause' 'open at shipping: .*has no postcode'

  replaces 7302 '$(./bin/monitor -c trace.yaml --routes | awk "/ done /{ print \$3; exit }")'
  replaces ORDER_TOPIC shop.payments
  replaces HOST:PORT "$address" # last, since a port may contain 7302
  prints '* routes' 'done .* created > .*delivered'
  prints '* --ending *' 'failed: .delivered.*changed (its|their) ending'
  before '*/tracker -c trace.yaml' 'grep -A 1 "The search began here" trace.yaml | grep -q "^    shop.payments:"'
  endless '*/tracker -c trace.yaml'
  prints '*/tracker -c trace.yaml' 'caught up'

  before './start.sh --shop' 'sha256sum trace.yaml trace.events >own-trace.sums'
  replaces '--listen 9464' "--listen $(reserve_port)"
  prints './start.sh --shop' '4 topics with orders, 3 services, 1 retry topic, 1 dead letter topic'
  prints './start.sh --shop' '[0-9]{4} +done +H-2000'
  before '* order 1007' 'wait_for has_caught_up shop.log'
  prints '* order 1007' 'shipping.*has no postcode.*created +shop.orders/0 @[0-9]{4} .*refused.*shop.payments-dlq/0 @0'
  endless '* --listen *'
  follow docs/guides/trace.md
  shop_has_left_nothing

  # The row "in a checkout" of the last table.
  mv trace.yaml trace.events* "$(mktemp -d -p .)"
  run -0 ./start.sh --trace --kafka "$address"
  [[ $output =~ 4\ topics\ with\ orders.*orders\ +ending.*see\ trace.yaml.*trace.yaml\ refused.*trace.yaml\ routes.*stop.sh ]]
  ./stop.sh
  run -0 ./start.sh
  [[ $output == *'the settings are those of trace.yaml'* ]]
  ./stop.sh
  KAFKA_DIR=$OWN_KAFKA stop_kafka
}

# ---- docs/guides/orders.md

# shop_events: ten orders like the guide's first example. Four of them are paid, too.
shop_events() {
  example json docs/guides/orders.md | jq -c '
    range(10) as $n | .payload.orderId = "A-\(1001 + $n)" | .payload.userId = "u\(7 + $n)" |
    (.timestamp = (now - 60 | todate)), (select($n < 4) | .eventType = "order.paid" | .timestamp = (now | todate))'
}

# A registry that only has to answer for schemas by their ids can be a folder.
start_registry() {
  registry_url=http://127.0.0.1:$(reserve_port)
  mkdir -p registry/schemas/ids
  echo '[]' >registry/subjects
  jq -n '{type: "record", name: "Order", fields: [{name: ("orderId", "status"), type: "string"}]} | {schema: tojson}' \
    >registry/schemas/ids/1
  start_in_background registry.out python3 -m http.server -b 127.0.0.1 -d registry "${registry_url##*:}"
  wait_for curl -sf "$registry_url/subjects"
}

# begin_with TOPIC VALUE: the first step of orders.md, for a topic with one record. printf expands the value.
begin_with() {
  printf '%b' "$2" >value
  send "$1" value
  printf 'kafka:\n  broker: %s\n  topic: %s\nprocessor: {kind: simulate}\n' "$BROKER" "$1" >config.yaml
}

has_settings_for() { # FORMAT
  grep -q "^  format: $1" config.yaml && grep -q '^  id_path: orderId$' config.yaml &&
    bin/tracker --preflight | grep '1 of the newest 1 records fit'
}

@test "orders.md" {
  cd "$checkout"
  shop_events | send guide-json
  replaces HOST:PORT "$BROKER"
  replaces shop-orders guide-json
  replaces order-tracker-trial guide-json-trial
  prints '* --preflight' '14 of the newest 14 records fit'
  before '* orders' 'wait_for has_lines tracker.events 14'
  prints '* orders' 'created +6 .*paid +4 '

  # Each way to a schema replaces step 2, so it begins with step 1 again.
  echo 'syntax = "proto3"; package shop; message Order { string order_id = 1; string status = 2; }' >orders.proto
  start_registry
  order='\n\x06A-1001\x12\x04paid'
  replaces REGISTRY_URL "$registry_url"
  before '*format=avro*' "mv config.yaml json.yaml; begin_with guide-avro '\0\0\0\0\x01\x0cA-1001\x08paid'"
  before 'protoc *' "has_settings_for avro; begin_with guide-descriptor '$order'"

  before 'cat >orders.jsonl*' 'has_settings_for protobuf; mv json.yaml config.yaml'
  prints '*producer --input *' 'sent 2, acknowledged 2, failed 0'
  before '* --detect --input *' "cp config.yaml json.yaml; sed -i '/^order:/,\$d' config.yaml"
  follow docs/guides/orders.md
  grep '^  id_path: payload.orderId$' config.yaml
  mv json.yaml config.yaml
  bin/tracker --preflight | grep '16 of the newest 16 records fit'
  diff <(blocks yaml "$ROOT/docs/guides/orders.md" | sed '/^```/,$d; s/ *#.*//') <(sed '/^order:/,$!d; /^ *#/d; s/ *#.*//' config.yaml | head -n 8)
}
