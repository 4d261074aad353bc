#!/usr/bin/env bats
# tracker --discover and start.sh --trace, on a Kafka of their own: discovery looks at all topics. Each test adds to
# what the tests before it have left there.

# The helpers set and read variables, and each test exports its own.
# shellcheck disable=SC2154,SC2034,SC2030,SC2031

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/checkout
load ../../support/registry
load ../../support/trace

setup_file() {
  export BATS_NO_PARALLELIZE_WITHIN_FILE=true
  start_kafka
}

teardown_file() {
  stop_kafka
}

# The setup of checkout.bash forgets the broker, as a reader's shell has none.
kafka_address() {
  cat "$KAFKA_DIR/address"
}

in_own_folder() {
  cd "$BATS_TEST_TMPDIR" || return
  KAFKA_BROKER=$(kafka_address)
  export KAFKA_BROKER
}

# sell PREFIX: ten orders in PREFIX.orders, and their payments. The group PREFIX-billing has taken six.
sell() {
  local n
  for n in $(seq 10); do
    echo "{\"orderId\":\"$1-$n\",\"status\":\"created\",\"total\":$n}"
  done | send "$1.orders" -p 0
  seq -f "{\"result\":\"paid\",\"for\":\"$1-%.0f\"}" 5 | send "$1.payments"
  admin commit "$1-billing" "$1.orders" 0 6
}

# send_earlier SECONDS TOPIC: a limit is proposed only if the history is much longer than the waits.
send_earlier() {
  jq -Rc --argjson ts "$(((EPOCHSECONDS - $1) * 1000))" '{partition: 0, ts: $ts, key: null, payload: .}' |
    "$ROOT/build/kafka-fill" "$2"
}

# services_are FILE TEXT: name, waiting and refused of each service.
services_are() {
  [ "$("$ROOT/bin/monitor" -c "$1" --services --json | jq -r '[.services[] | "\(.name) \(.waiting) \(.refused)"] | join(", ")')" = "$2" ]
}

@test "without orders, discovery says what it saw, and start.sh leaves nothing behind" {
  in_own_folder
  echo '{"level":"INFO","text":"up"}' | send logs
  run -1 --separate-stderr "$ROOT/bin/tracker" --discover
  [[ $stderr == *"logs: 1 record read, with level, text"*"name it with KAFKA_TOPIC=NAME"* ]]
  [ -z "$output" ]
  run -2 --separate-stderr "$ROOT/bin/tracker" --wrong --discover
  [ -z "$output" ]
  : >my-trace.yaml
  run -2 "$ROOT/bin/tracker" -c my-trace.yaml --drain
  says "run tracker --discover >my-trace.yaml again"
  run -2 "$ROOT/bin/tracker" -c my-trace.yaml --preflight
  says "run tracker --discover >my-trace.yaml again"
  echo "trace: {topics: {logs: {id_path: id, final: [$(seq -s , -f 'a-long-final-status-%g' 120)]}}}" >long.yaml
  run -0 "$ROOT/bin/tracker" -c long.yaml --print-config
  says "topic logs: the list of statuses in \`final\` is too long, and the monitor ignores all but its first 1999 bytes"
  run -1 "$ROOT/bin/tracker" --discover -s kafka.topic=nowhere
  says "nowhere (kafka.topic): it does not exist"

  start --trace --kafka "$KAFKA_BROKER"
  failed_with 1
  says "found no topic with orders"
  [ ! -e "$checkout/trace.yaml" ]
  nothing_is_left
  [ "$(kcat -b "$KAFKA_BROKER" -L -J | jq -c '[.topics[].topic | select(startswith("__") | not)]')" = '["logs"]' ]
}

@test "other empty settings files simulate, and an empty trace.yaml serves a handler" {
  in_own_folder
  export KAFKA_TOPIC=nothing KAFKA_CONSUMER_GROUP=nothing DLQ_ENABLED=false
  mkdir trace
  touch trace/config.yaml trace.yaml
  echo '# the default settings' >commented-trace.yaml
  run -0 "$ROOT/bin/tracker" -c trace/config.yaml --drain
  says SIMULATED
  run -0 "$ROOT/bin/tracker" -c commented-trace.yaml --drain
  run -0 "$ROOT/bin/tracker" -c trace.yaml --drain -s processor.kind=command -s processor.command=cat
}

@test "start.sh --trace finds the flow, keeps the user's changes, and stays a trace" {
  in_own_folder
  sell web
  unset KAFKA_BROKER
  start --trace --kafka "$(kafka_address)"
  succeeded
  says "2 topics with orders, 1 service, 0 dead letter topics"
  says "created > paid"
  says "These endings are guesses."
  [ "$(grep -cE 'orders +ending' <<<"$output")" -eq 1 ] || fail "$output"
  says "Done: paid"
  says "./bin/monitor -c trace.yaml services"
  cd "$checkout"
  wait_for services_are trace.yaml "web-billing 4 0"
  [ "$(stat -c %a trace.yaml)" = 600 ]
  [ ! -e tracker.events ]
  stop
  says "trace (pid"
  nothing_is_left

  echo '# mine' >>trace.yaml
  start
  succeeded
  says "the settings are those of trace.yaml"
  [ "$(tail -n 1 trace.yaml)" = '# mine' ]
  [ ! -e producer.pid ]
  start
  says "trace: already running"

  cp .kafka/arguments remembered
  start --trace --kafka "127.0.0.1:$START_KAFKA_PORT"
  failed_with 1
  says "the trace already runs on the Kafka at $(kafka_address), not at 127.0.0.1:$START_KAFKA_PORT"
  cmp .kafka/arguments remembered
  KAFKA_BROKER=127.0.0.1:$START_KAFKA_PORT start --trace
  succeeded
  says "The trace runs on the Kafka at $(kafka_address)."
}

@test "the settings repeat the login, but a password only from a file into a private file" {
  in_own_folder
  sell login
  export KAFKA_TOPIC=login.orders KAFKA_PROPERTIES_SASL_USERNAME=ann
  printf 'kafka:\n  properties:\n    sasl.password: "s3cret: #"\n' >config.yaml
  (umask 022 && "$ROOT/bin/tracker" --discover >public.yaml)
  (umask 077 && "$ROOT/bin/tracker" --discover >private.yaml)
  run -1 grep s3cret public.yaml
  grep -q '^    # sasl.password is left out .* config.yaml:3' public.yaml
  grep -q '^    sasl.username: ann' public.yaml
  grep -qF '    sasl.password: "s3cret: #"' private.yaml
  "$ROOT/bin/tracker" -c public.yaml --print-config >/dev/null
}

@test "the limits that discovery offers load without their #, and --preflight checks every path" {
  in_own_folder
  seq -f '{"orderId":"hint-%.0f","status":"created","total":1.5}' 20 | send_earlier 3600 hint.orders
  seq -f '{"orderId":"hint-%.0f","authorized":true}' 20 | send_earlier 3540 hint.payments
  KAFKA_TOPIC=hint.orders "$ROOT/bin/tracker" --discover >trace.yaml
  sed -i 's/^# order\./order./; s/flag://; s/total_path: total/total_path: totl/' trace.yaml
  run -0 "$ROOT/bin/tracker" -c trace.yaml --print-config
  says "created 5m"
  run -0 "$ROOT/bin/tracker" -c trace.yaml --preflight
  says "at totl; the most similar path in them is total"
  says "so write the path as flag:authorized"
}

@test "with the payload fields, a trace and a tracker keep only what finds an order" {
  in_own_folder
  for n in $(seq 10); do
    echo "{\"orderId\":\"desk-$n\",\"status\":\"created\",\"email\":\"c$n@shop.example\",\"iban\":\"XX00\"}"
  done | send desk.orders -H phone=555-0100
  export KAFKA_TOPIC=desk.orders
  TRACKER_EVENTS_PAYLOAD=fields "$ROOT/bin/tracker" --discover >trace.yaml
  { sed '/^trace:/,$d' trace.yaml && printf '%s\n' 'order: {format: json, id_path: orderId}' 'processor.kind: simulate'; } >tracker.yaml
  for name in trace tracker; do
    "$ROOT/bin/tracker" -c "$name.yaml" --drain
    run -1 grep XX00 "$name.events"
    run "$ROOT/bin/monitor" -c "$name.yaml" --order c7@shop.example
    says desk-7
    run -0 "$ROOT/bin/monitor" -c "$name.yaml" --order desk-7
    says 555-0100
  done
  run -2 "$ROOT/bin/tracker" -c tracker.yaml -s dlq.enabled=false
  says "dlq.enabled: true"
}

@test "a topic that may not be read is named and left out" {
  in_own_folder
  sell secret
  admin grant ANONYMOUS topic secret.payments describe
  names_it() {
    KAFKA_TOPIC=secret.orders "$ROOT/bin/tracker" --discover | grep 'Left out: secret.payments: this user may not READ it'
  }
  wait_for names_it
}

@test "with a registry, a topic of Avro is found beside one of JSON" {
  in_own_folder
  start_registry
  schema=$(echo '{"type":"record","name":"Paid","fields":[{"name":"sale","type":"string"},{"name":"state","type":"string"}]}' |
    register paid-value)
  sell avro
  for n in 1 2 3 4; do
    printf '%b' "\\0\\0\\0\\0\\x$(printf %02x "$schema")\\x0cavro-$n\\x0cbooked" >value
    send avro.ledger value
  done
  export KAFKA_TOPIC=avro.orders
  "$ROOT/bin/tracker" --discover >trace.yaml
  grep -q 'Left out: avro.ledger: its records need a schema registry' trace.yaml
  ORDER_REGISTRY_URL=$registry_url "$ROOT/bin/tracker" --discover >trace.yaml
  "$ROOT/bin/tracker" -c trace.yaml --drain
  journal=trace.events
  [ "$(facts trace.record 'select(.order_id == "avro-3").order_status' | sort | paste -s)" = $'booked\tcreated\tpaid' ]
}

@test "--read-again applies a corrected path to old records, and keeps the dismissals" {
  in_own_folder
  sell again
  echo '{"orderId":"again-2","status":"created","total":2}' | send again.orders-dlq -H error=broken
  KAFKA_TOPIC=again.orders "$ROOT/bin/tracker" --discover | grep -v total_path >trace.yaml
  export CONFIG_FILE=trace.yaml journal=trace.events
  "$ROOT/bin/tracker" --drain
  "$ROOT/bin/monitor" --dismiss --order again-2
  mv trace.events trace.events.1
  sed -i 's/^    again.orders:$/&\n      total_path: total/' trace.yaml
  run -0 "$ROOT/bin/tracker" --read-again
  grep -q again-7 old-trace-*/trace.events.1
  [ ! -e trace.events.1 ]
  [ "$(facts trace.record 'select(.order_id == "again-7").order_total')" = 7 ]
  [ "$("$ROOT/bin/monitor" --refused --json | jq -c '[.id, .open]')" = '["again-2",false]' ]

  start_in_background trace.out "$ROOT/bin/tracker"
  wait_for grep -q 'caught up' trace.out
  run -1 "$ROOT/bin/tracker" --read-again
  says "--read-again: trace.events"
  [ -s trace.events ]
  end_background
  run -2 "$ROOT/bin/tracker" -c /dev/null --read-again
}
