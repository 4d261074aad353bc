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

@test "handlers.md: the idempotent handler stores a repeated order once" {
  example python docs/guides/handlers.md >booking.py
  printf '{"id":"%s","order":{"total":5}}\n' a b a | python3 booking.py >answers
  [ "$(grep -c '"ok"' answers)" -eq 3 ]
  [ "$(python3 -c 'import sqlite3; print(*sqlite3.connect("tutorial.db").execute("select sum(total) from sales"))')" = '(10.0,)' ]
}

@test "handlers.md: the idempotent handler survives an order that fails, and exits when its database fails" {
  example python docs/guides/handlers.md >booking.py
  printf '{"id":"a","order":%s}\n' '{}' '{"total":5}' | python3 booking.py >answers
  [ "$(jq -r .result answers | paste -s -d ' ')" = 'retry ok' ]
  # SQLite has no connection to lose, but raises the same exception for a missing table.
  python3 -c 'import sqlite3; sqlite3.connect("tutorial.db").execute("create trigger t after insert on handled begin delete from gone; end")'
  run -1 python3 booking.py <<<'{"id":"b","order":{"total":5}}'
  [[ $output == 'database error: '* ]]
}

@test "handlers.md: the other examples take the orders of the guide, too" {
  order=$(grep -m 1 '^{"id"' "$ROOT/docs/guides/handlers.md")
  for handler in 'python3 examples/handler.py' 'jq -c -f examples/handler.jq'; do
    $handler <<<"{\"id\":\"a\",\"order\":$order}" | jq -e '.result == "ok" and .receipt == "handled 1001"' | grep true
  done
  port=$(reserve_port)
  start_in_background server.out python3 examples/server.py "$port"
  wait_for connects "127.0.0.1:$port"
  curl -si -d "$order" "http://127.0.0.1:$port/orders" | grep 'handled 1001'
}

@test "existing-api.md: each recipe stores its order in a real API" {
  "$ROOT/tests/support/npm_install.sh" "$ROOT/tests/e2e/processor/api"
  port=$(reserve_port)
  unset KAFKA_TOPIC DLQ_TOPIC KAFKA_CONSUMER_GROUP
  replaces 3000 "$port"
  api=$ROOT/tests/e2e/processor/api/node_modules/.bin/json-server
  replaces 'npx --yes json-server@0.17.4' "$api"
  keeps_running 'npx *'
  before '*--preflight' "wait_for curl -so /dev/null http://127.0.0.1:$port/orders"
  prints '*erp.yaml --preflight' "a recent order would go to PATCH http://127.0.0.1:$port/orders/100"
  has_status() { [ "$(curl -sS "http://127.0.0.1:$port/orders/1001" | jq -c .)" = "{\"id\":\"1001\",\"status\":\"$1\"}" ]; }
  before 'cat >changes.yaml*' 'has_status paid'
  before 'cat >sales.yaml*' 'has_status packed'
  prints '*sales.yaml --preflight' '"article":"#","quantity":2'
  prints 'curl */sales' '"number": "820982911946154508"'
  prints 'curl */sales' '"article": "LAMP-9"'
  prints '*refused' '1002.*answered 404'
  follow docs/guides/existing-api.md

  start_in_background api.out "$api" --host 127.0.0.1 --port "$port" erp.json
  wait_for curl -so /dev/null "http://127.0.0.1:$port/orders"
  replaces 3000 "$port"
  prints 'curl */payments' '"cents": "1999",.*"email": "buyer[+]7@example.com"'
  follow tests/e2e/manual/recipes.md
  has_status shipped
}

# refuse_orders: fills the inbox that the guide shows. Afterwards, the handler knows the product LAMP-9.
refuse_orders() {
  cat >handler.jq <<'END'
{id} + (.order |
  if .status != "paid" then {result: "ok"}
  elif .provider == "Sunpay" then {result: "retry", error: "Sunpay does not answer"}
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
  drain -s retry.keep_trying=off # otherwise only ten rejections would be final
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

send_events() { # JQ_FILTER
  jq -nc "{total: 80, currency: \"EUR\", status: \"paid\"} + ($1)" | ./bin/producer -q --input - --interval-ms 0
}

monitor_says() { # TEXT ARGUMENT...
  [[ $(./bin/monitor "${@:2}") == *"$1"* ]]
}

# fail_at_sunpay: the tracker keeps running from here on.
fail_at_sunpay() {
  send_events '{id: "SO-30\(1, 2, 3)", provider: "Sunpay"}, {id: "SO-301", status: "cancelled"}'
  start_in_background tracker.out ./bin/tracker -q
  tracker=$started_pid
  wait_for monitor_says '3 events are retrying' --retrying
}

# drop_orders: three orders get no dead letter.
drop_orders() {
  kill -TERM "$tracker"
  wait "$tracker"
  send_events '{id: "SO-40\(1, 2, 3)"}'
  start_in_background tracker.out ./bin/tracker -q -s dlq.enabled=false
  wait_for grep -q 'SO-403 has no postcode' tracker.events
  kill -TERM "$started_pid"
  wait "$started_pid"
}

@test "on-call.md and refunds.md" {
  refuse_orders
  fail_at_sunpay
  prints '* retrying *' 'SO-301 .*Sunpay does not answer'
  prints '* --retry-now' '3 events failed again'
  prints '* --order SO-301 *' '^1 event given up.*next for the handler: cancelled of order SO-301'
  prints '* --pause *' 'the tracker is paused until'
  prints '* --resume' 'no longer paused'
  follow docs/guides/on-call.md

  exits '* --refund *' 0 3 # a retry may be in flight
  prints '* --refund SO-302 --note *' '^SO-302 is closed.*paid +given up'
  prints '* --refund SO-302' 'already given up at .*has confirmed'
  follow docs/guides/refunds.md
}

@test "redrive.md" {
  trace_a_service
  replaces '--service shipping' "--service $KAFKA_TOPIC-shop-shipping"
  replaces shipping-retry "$KAFKA_TOPIC-shop-retry"
  prints "* 'no postcode' --dry-run" 'would also get records .*billing.*0 would be sent'
  prints '* --to *' 'sent 1, acknowledged 1'
  follow docs/reference/redrive.md
}

@test "dead-letters.md" {
  refuse_orders
  prints './bin/monitor refused --by-cause' "^8 open at [^ ]*: unknown product LAMP-9
.*send again  \./bin/producer --redrive --(exact-)?cause 'unknown product (#|LAMP-9)' --with-earlier
 *outdated    1, which this command holds back; --send outdated sends that one too
 *dismiss     \./bin/monitor --dismiss .*17 open at .*28 refusals are open, with 3 causes"
  before '* --skip-outdated --with-earlier --dry-run' fail_at_sunpay
  prints '* --skip-outdated --with-earlier --dry-run' '7 records of 7 orders \(360.50 EUR\).*SO-208  paid.*7 would be sent'
  prints '* --skip-outdated --with-earlier --note *' 'sent 7, acknowledged 7'
  before '* refused --cause *' "wait_for monitor_says '7 of them processed' refused"
  prints '* refused --cause *' '8 orders refused, 7 of them processed in the end'
  prints '* order SO-201' 'sent again.*added the lamp'
  export EDITOR="sed -i 's/}/,\"postcode\":\"10115\"}/'"
  prints "* --cause 'order.id_path' *" '3 refusals dismissed, 17 open'
  before "* --cause 'order.id_path' *" "wait_for monitor_says '1 of them processed' refused --order SO-101"
  before '* --from-journal --dry-run' drop_orders
  follow docs/guides/dead-letters.md

  ./bin/monitor --refused | grep '^SO-101 .* processed in the end'
  [ "$(kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -f '%k\n' | grep SO-4 | xargs)" = "$(echo SO-40{1,2,3,1,2,3})" ]
}
