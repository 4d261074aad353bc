#!/usr/bin/env bats
# Under default settings, no customer and no secret reaches a place that others read.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/http_endpoint

KEY=0123456789abcdef
PRIVATE='Surname|M.ller|u00fcller|Example Street|10115|buyer@'

# send_orders ID...: each has a customer of its own. Further options of kcat are in $headers.
send_orders() {
  make_topics 1
  export ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status ORDER_CUSTOMER_PATH=email
  jq -nc '$ARGS.positional[] | {id: ., status: "paid", name: "Surname\(.) Müller", email: "buyer@\(.).example",
    street: "Example Street 7\n10115 Town"}' --args "$@" | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P "${headers[@]}"
}

# The id says how the command fails.
use_command() {
  cat >handler.py <<'END'
import json, sys
for line in sys.stdin:
    request = json.loads(line)
    order = request["order"]
    error = "cannot deliver {id} to {name}, {street}".format(**order)
    print("working on", order, file=sys.stderr, flush=True)
    print(order["street"], file=sys.stderr, flush=True)
    print(json.dumps(order), flush=True)
    if order["id"] == "crash":
        raise ValueError(f"no address for {order['name']}")
    print(json.dumps({"id": request["id"], "result": order["id"], "error": error}), flush=True)
END
  export PROCESSOR_KIND=command PROCESSOR_COMMAND='exec python3 handler.py' RETRY_INITIAL_DELAY_MS=1
}

health() { # [QUERY]
  curl -s "127.0.0.1:$port/health${1-}"
}

has_alarm() { # TEXT
  health "?key=$KEY" | grep -qF -- "$1"
}

# bats test_tags=short
@test "a command's errors are masked in the log and in alarms, and /health has them only with the key" {
  send_orders ok reject retry crash
  use_command
  start_tracker
  port=$(reserve_port)
  MONITOR_PAGE_KEY=$KEY start_in_background monitor.out "$ROOT/bin/monitor" --listen "$port"
  wait_for has_alarm 'cannot deliver reject to #, #'
  wait_for grep -q '"event":"record.retried".*cannot deliver retry to #' "$log"
  wait_for grep -q '"event":"processor.ended".*no address for #' "$log"
  has_logged processor.stderr
  has_logged processor.answer_ignored
  { cat "$log" tracker.out && health "?key=$KEY" && curl -s "127.0.0.1:$port/metrics"; } >shown
  run -1 grep -E "$PRIVATE" shown

  for query in '' "?key=wrong$KEY"; do
    [[ $(health "$query") =~ ^(WARN|CRIT)\ .*Open\ refusals:\ 1\..*\|\ rate= ]]
    [[ $(health "$query") != *deliver* ]]
  done
  [[ $(jq -r 'select(.outcome == "dead_lettered") | .error' "$journal") == *"to Surnamereject Müller"* ]]
}

@test "the cause of a crash is masked, although its order was answered long before" {
  send_orders {1..60}
  cat >handler.py <<'END'
import json, sys
requests = [json.loads(sys.stdin.readline()) for _ in range(60)]
print("Error: no address for", requests[2]["order"]["name"], file=sys.stderr, flush=True)
for request in requests:
    print(json.dumps({"id": request["id"], "result": "ok"}), flush=True)
sys.exit(1)
END
  PROCESSOR_KIND=command PROCESSOR_COMMAND='exec python3 handler.py' PROCESSOR_MAX_IN_FLIGHT=100 start_tracker
  wait_for grep -q '"event":"processor.ended".*no address for #' "$log"
  run -1 grep -E "$PRIVATE" "$log"
}

@test "a watcher and a trace mask the error of a dead letter" {
  send_orders reject ok
  use_command
  drain
  unset TRACKER_EVENTS_FILE TRACKER_LOG_FILE PROCESSOR_KIND PROCESSOR_COMMAND
  mkdir watcher trace
  echo 'processor: {kind: watch}' >watcher/config.yaml
  echo "trace: {topics: {$KAFKA_TOPIC: {id_path: id}}, dead_letter_topics: {$DLQ_TOPIC: {source: $KAFKA_TOPIC}}}" >trace/config.yaml
  alarms_masked() { "$ROOT/bin/monitor" --once | grep -E '^ *[!X] ' | grep -qF 'cannot deliver reject to #, #'; }
  for folder in watcher trace; do
    cd "$BATS_TEST_TMPDIR/$folder"
    [ "$folder" = watcher ] || unset "${!ORDER_@}"
    start_tracker
    wait_for alarms_masked
    run -1 grep -E "$PRIVATE" ./*.log
  done
}

@test "an endpoint gets no login of a record, and the log says so once" {
  headers=(-H 'Authorization=Bearer hunter2' -H proxy_authorization=hunter2 -H cookie=hunter2 -H tenant=shop)
  send_orders A B
  start_endpoint 0
  use_endpoint
  drain
  run -1 grep hunter2 requests "$log"
  [ "$(grep -ci 'order-header-tenant' requests)" -eq 2 ]
  [ "$(logged record.login_withheld | wc -l)" -eq 1 ]
}

@test "a key in processor.path is in no output, although the endpoint repeats it" {
  send_orders A B
  start_endpoint 0
  use_endpoint
  answer_with '[{"offset": 1, "status": 422, "body": "x7Kq92LmZ and hunter22 are not for this order"}]'
  export PROCESSOR_PATH='/x7Kq92LmZ/{order_id}?key=hunter22'
  "$ROOT/bin/tracker" --preflight >shown
  grep -qF '/orders/********/B?key=********' shown
  "$ROOT/bin/tracker" --print-config >>shown
  drain >>shown
  grep -qF '/orders/x7Kq92LmZ/B?key=hunter22' requests
  run -1 grep -E 'x7Kq92LmZ|hunter22' shown "$log" "$journal"
}

@test "no mistake in a setting shows its secret" {
  local setting
  for setting in processor.url=https:/h/x7Kq92LmZ processor.url=https://h/x7Kq92LmZ processor.url=$'https://h/x7Kq92LmZ\r' \
    order.registry_url=http//me:x7Kq92LmZ@h order.registry_url=http://me:x7Kq92LmZ/@h kafka.broker=me:x7Kq92LmZ@h:9092 \
    processor.proxy=h:3128:me:x7Kq92LmZ processor.oauth_token_url=https:/h/x7Kq92LmZ 'processor.command=A=x7Kq92LmZ h' \
    processor.command=$'A=x7Kq92LmZ h\r' 'kafka.oauth_token_command=t --secret=x7Kq92LmZ' processor.path=$'?a=x7Kq92LmZ\r'; do
    run "$ROOT/bin/tracker" --print-config -s "$setting"
    [[ $output == *"${setting%%[.]*}"* && $output != *x7Kq92LmZ* ]] || fail "$setting: $output"
  done
}

@test "settings that were saved with their masks are refused" {
  "$ROOT/bin/tracker" --print-config -s processor.kind=command -s 'processor.command=A=pw h' >saved.yaml
  run -2 drain -c saved.yaml
  [[ $output == *'processor.command (from saved.yaml:'*'contains ********'* ]]
  run -2 produce -X 'sasl.password=********'
  [[ $output == *'sasl.password (from flag -X) contains ********'* ]]
}

@test "only a terminal gets examples from the orders" {
  send_orders A1 A2 A3 A4 A5 A6
  unset "${!ORDER_@}"
  "$ROOT/bin/tracker" --detect >shown
  "$ROOT/bin/tracker" --discover --topics "$KAFKA_TOPIC" >>shown 2>summary
  run -1 grep -E "$PRIVATE" summary
  [ "$(grep -c 'customer_path: email$' shown)" -eq 2 ]
  run -1 grep -E "$PRIVATE|A1" shown
  script -qec "'$ROOT/bin/tracker' --detect" /dev/null </dev/null | grep -q 'for example buyer@A1'
}
