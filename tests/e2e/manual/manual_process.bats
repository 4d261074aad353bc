#!/usr/bin/env bats
# The guides about handlers and dead letters: their commands, typed in the order of each guide.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/checkout
load ../../support/manual

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

# These guides need no start.sh, so the programs and the examples are enough of a checkout.
setup() {
  checkout=$BATS_TEST_TMPDIR/checkout
  mkdir "$checkout"
  cd "$checkout" || return
  ln -s "$ROOT/bin" "$ROOT/examples" .
  export KAFKA_TOPIC=manual-process-$BATS_TEST_NUMBER-$$
  export DLQ_TOPIC=$KAFKA_TOPIC-dlq KAFKA_CONSUMER_GROUP=$KAFKA_TOPIC-group
  export PRODUCER_FLUSH_TIMEOUT_MS=60000 PROCESSOR_TIMEOUT_MS=60000
}

drain() {
  timeout "$WAIT_SECONDS" ./bin/tracker -q --drain "$@"
}

@test "handlers.md: the idempotent handler books a repeated order once" {
  blocks python "$ROOT/docs/handlers.md" | grep -v '^```' >booking.py
  printf '{"id":"%s","order":{"total":5}}\n' a b a | python3 booking.py >answers
  [ "$(grep -c '"ok"' answers)" -eq 3 ]
  [ "$(python3 -c 'import sqlite3; print(*sqlite3.connect("shop.db").execute("select sum(total) from bookings"))')" = '(10.0,)' ]
}

@test "handlers.md: the idempotent handler survives an order that fails, and exits when its database fails" {
  blocks python "$ROOT/docs/handlers.md" | grep -v '^```' >booking.py
  printf '{"id":"a","order":%s}\n' '{}' '{"total":5}' | python3 booking.py >answers
  [ "$(jq -r .result answers | paste -s -d ' ')" = 'retry ok' ]
  # SQLite has no connection to lose, but raises the same exception for a missing table.
  python3 -c 'import sqlite3; sqlite3.connect("shop.db").execute("create trigger t after insert on done begin delete from gone; end")'
  run -1 python3 booking.py <<<'{"id":"b","order":{"total":5}}'
  [[ $output == 'database error: '* ]]
}

@test "the recipe for trying a handler gives each event of an order an id of its own" {
  echo 'import sys; open("requests", "w").write(sys.stdin.read())' >handler.py
  jq -nc 'range(3) | {kafka_topic: "t", kafka_partition: 0, kafka_offset: ., outcome: "processed", order_id: "A", order_full: {}}' >tracker.events
  follow docs/handlers.md 'Try a new handler on old orders'
  [ "$(jq -r .id requests | sort -u | wc -l)" -eq 3 ]
}

@test "handlers.md: the example endpoint gets orders with the settings of the guide" {
  port=$(random_free_port)
  blocks yaml <(part_of docs/handlers.md 'Use an HTTP endpoint') | sed "/^\`/d; s/8080/$port/" >config.yaml
  replaces 8080 "$port"
  replaces python3 'start_in_background receiver.out python3'
  follow docs/handlers.md 'Use an HTTP endpoint'
  ./bin/producer -q --count 3 --interval-ms 0
  drain
  [ "$(grep -c '"receipt":"booked ' tracker.events)" -eq 3 ]
}

@test "existing-api.md: each recipe stores its order in a real API" {
  "$ROOT/tests/support/npm_install.sh" "$ROOT/tests/e2e/processor/api"
  port=$(random_free_port)
  unset KAFKA_TOPIC DLQ_TOPIC KAFKA_CONSUMER_GROUP
  replaces 3000 "$port"
  replaces 'npx --yes json-server@0.17.4' "$ROOT/tests/e2e/processor/api/node_modules/.bin/json-server"
  keeps_running 'npx *'
  before '*--preflight' "wait_for curl -so /dev/null http://127.0.0.1:$port/orders"
  prints '*erp.yaml --preflight' "a recent order would go to PATCH http://127.0.0.1:$port/orders/100"
  has_status() { [ "$(curl -sS "http://127.0.0.1:$port/orders/1001" | jq -c .)" = "{\"id\":\"1001\",\"status\":\"$1\"}" ]; }
  before 'cat >changes.yaml*' 'has_status paid'
  before 'cat >cloud.yaml*' 'has_status packed'
  before 'cat >sales.yaml*' 'has_status shipped'
  prints '*sales.yaml --preflight' '"article":"#","quantity":2'
  prints 'curl */sales' '"number": "820982911946154508"'
  prints 'curl */sales' '"article": "LAMP-9"'
  prints 'curl */payments' '"cents": "1999",.*"email": "buyer[+]7@example.com"'
  prints '*refused' '1002.*answered 404'
  follow docs/existing-api.md
}

# refuse_orders: fills the inbox that the guide shows. Afterwards, the handler knows the product LAMP-9.
refuse_orders() {
  cat >handler.jq <<'END'
{id} + (.order |
  if .status != "paid" then {result: "ok"}
  elif .postcode == null then {result: "reject", error: "address of \(.id) has no postcode"}
  elif .product == env.UNKNOWN then {result: "reject", error: "unknown product \(.product)"}
  else {result: "ok"} end)
END
  cat >config.yaml <<'END'
order: {format: json, id_path: id, status_path: status, total_path: total, currency_path: currency}
processor: {kind: command, command: jq --unbuffered -c -f handler.jq}
END
  ./bin/producer --init -q
  {
    jq -nrc 'def event: {total: 49.5, currency: "EUR", status: "paid", product: "DESK-1"} + . | "\(.id)|\(.)";
      (range(101; 118) | {id: "SO-\(.)"} | event)'
    printf '|{"test":%s}\n' 1 2 3
  } | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -K '|' -Z
  drain
  jq -nc '{total: 51.5, currency: "EUR", product: "LAMP-9", postcode: "10115"} +
    ((range(201; 209) | {id: "SO-\(.)", status: "paid"}), {id: "SO-208", status: "cancelled"})' |
    ./bin/producer -q --input - --interval-ms 0
  UNKNOWN=LAMP-9 drain
}

# trace_a_service: the service shipping has refused an order that billing has taken, and a trace has seen that.
trace_a_service() {
  local orders=$KAFKA_TOPIC-shop
  DLQ_TOPIC=$orders-dlt create_topic "$orders" 1
  create_topic "$orders-retry" 1
  /usr/bin/python3 - "$orders" <<'END'
import os, struct, sys
from confluent_kafka import Consumer, Producer, TopicPartition
topic, kafka = sys.argv[1], {"bootstrap.servers": os.environ["KAFKA_BROKER"]}
p = Producer(kafka)
p.produce(topic, '{"id":"1007"}', "1007")
p.produce(topic + "-dlt", '{"id":"1007"}', "1007", headers=[
    ("kafka_dlt-original-topic", topic), ("kafka_dlt-original-partition", struct.pack(">i", 0)),
    ("kafka_dlt-original-offset", struct.pack(">q", 0)), ("kafka_dlt-original-consumer-group", topic + "-shipping"),
    ("kafka_dlt-exception-message", "the address has no postcode")])
assert p.flush(60) == 0
for service in ("-shipping", "-billing"):
    c = Consumer({**kafka, "group.id": topic + service})
    c.commit(offsets=[TopicPartition(topic, 0, 1)], asynchronous=False)
    c.close()
END
  cat >trace.yaml <<END
tracker: {events_file: trace.events, log_file: trace.log}
trace:
  topics:
    $orders: {format: json, id_path: id}
  dead_letter_topics:
    $orders-dlt: {source: $orders}
END
  drain -c trace.yaml
}

@test "dead-letters.md" {
  refuse_orders
  prints './bin/monitor refused --by-cause' "^8 open at [^ ]*: unknown product LAMP-9
.*send again  \./bin/producer --redrive --(exact-)?cause 'unknown product (#|LAMP-9)' --skip-outdated --with-earlier --ask
 *outdated    1, which this command leaves out; without --skip-outdated, it sends that one too
 *dismiss     \./bin/monitor --dismiss .*17 open at .*28 refusals are open, with 3 causes"
  prints '* --skip-outdated --with-earlier --dry-run' '7 records of 7 orders \(360.50 EUR\).*SO-208  paid.*7 would be sent'
  prints '* --skip-outdated --with-earlier --ask --note *' 'sent 7, acknowledged 7'
  before '* refused --cause *' drain
  prints '* refused --cause *' '8 orders refused, 7 of them processed in the end'
  prints '* order SO-201' 'sent again.*added the lamp'
  export EDITOR="sed -i 's/}/,\"postcode\":\"10115\"}/'"
  prints "* --cause 'order.id_path' *" '3 refusals dismissed, 18 open'

  replaces '--service shipping' "--service $KAFKA_TOPIC-shop-shipping"
  replaces shipping-retry "$KAFKA_TOPIC-shop-retry"
  before "* 'no postcode' --dry-run" trace_a_service
  prints "* 'no postcode' --dry-run" 'would also get records .*billing.*1 would be sent'
  prints '* --to *' 'sent 1, acknowledged 1'
  follow docs/dead-letters.md 'The inbox' 'Send orders again' 'Dismiss a refusal' 'Correct an order and send it' 'Dead letters of your services'

  drain
  ./bin/monitor --refused | grep '^SO-101 .* processed in the end'
}
