#!/usr/bin/env bats
# Why an endpoint has refused an order: in the inbox, in the alarms and for one order, on a real Kafka.

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
export KAFKA_CREATE_TOPICS=true

monitor() {
  "$ROOT/bin/monitor" "$@"
}

# The endpoint repeats the order, and names the fault only behind the 256 bytes that an error has. Without a complaint, it
# only repeats the order. It ends when it has had no request for a minute.
write_endpoint() {
  cat >endpoint.py <<'END'
import http.server, json, os

class Orders(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["content-length"])))
        faults = [None, {"loc": ["body", "postcode"], "msg": "Field required"}, {"msg": order["iban"] + " is blocked"}, {}]
        fault = faults[order["fault"]]
        body = json.dumps({"name": order["name"], "about": "x" * 300, "detail": [fault], "input": order}).encode()
        self.send_response(200 if fault is None else 422)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

server = http.server.HTTPServer(("127.0.0.1", 0), Orders)
server.timeout = 60
server.handle_timeout = lambda: os._exit(0)
print(server.server_port, flush=True)
while True:
    server.handle_request()
END
}

# refuse NAME:FAULT...: the orders A-1, A-2 and so on.
refuse() {
  local pid
  write_endpoint
  python3 endpoint.py >port 2>/dev/null 3>&- &
  pid=$!
  wait_for test -s port
  export ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status PROCESSOR_KIND=http PROCESSOR_ORDERING=partition
  export RETRY_KEEP_TRYING=off
  export KAFKA_PARTITIONS=1 PROCESSOR_URL PATH=$ROOT/bin:$PATH
  PROCESSOR_URL=http://127.0.0.1:$(<port)/
  printf '%s\n' "$@" | jq -Rc 'split(":") |
    {id: "A-\(input_line_number)", status: "paid", name: .[0], iban: "DE00123456", fault: (.[1] | tonumber)}' | produce --input -
  drain
  kill "$pid"
}

printed() { # NAME: prints the command with this name from standard input
  sed -n "s/^    $1  *//p"
}

@test "the inbox groups by the summary, and each printed command takes just its entry" {
  refuse Alder:0 Alder:1 Birch:1 Cedar:1 Alder:2 Alder:3
  monitor refused --by-cause | tee inbox
  grep '^3 open.*: postcode: Field required$' inbox
  grep '^1 open.*: DE00123456 is blocked$' inbox
  grep '^1 open.*: answered 422: {"name": "Alder".*…$' inbox
  [ "$(monitor refused --by-cause --json | jq -sc 'map(.open) | sort')" = '[1,1,3]' ]
  [ "$(monitor refused --by-cause --json | jq -r 'select(.open == 3).key')" = 'postcode: Field required' ]
  [ "$(monitor refused --cause Alder --json | wc -l)" -eq 3 ]
  [ "$(monitor refused --cause postcode --json | wc -l)" -eq 0 ]
  for command in 'monitor refused' 'monitor refused --csv' 'monitor --dismiss' 'producer --redrive'; do
    $command --cause 'postcode: Field required' 2>&1 >/dev/null | grep "use --summary 'postcode: Field required'$"
  done
  printed 'send again' <inbox | while read -r command; do
    bash -c "$command" </dev/null | grep -o '^sent [0-9]*'
  done | sort | paste -s -d , >sent
  [ "$(<sent)" = 'sent 1,sent 1,sent 3' ] || fail "$(<sent)"
}

@test "without the journal, a redrive selects by the summary in the header, and remembers what it has left" {
  refuse Alder:0 Alder:1 Birch:2 Cedar:1
  rm "$journal"*
  "$ROOT/bin/producer" --redrive --dry-run --cause 'DE00123456 is blocked' 2>&1 | grep "use --summary '# is blocked'$"
  "$ROOT/bin/producer" --redrive --send unchecked --summary 'postcode: Field required' | grep '^sent 2,'
  script -qec 'producer --redrive --send unchecked' /dev/null </dev/null | grep -E $'(^|\\[K)sent 1, acknowledged 1\r$'
}

@test "neither the log nor an alarm quotes the order" {
  for fault in 1 2 3; do
    rm -f port
    refuse Alder:0 "Alder:$fault"
    monitor --json | jq -r '.reasons[] | select(.rule == "dlq").text' | grep ': ' >>alarms
  done
  run ! grep -e Alder -e DE00123456 alarms "$log"
  [ "$(count_where '.error // "" | contains("Alder")')" -eq 3 ]
}

@test "an order has the record, the whole error, the detail and commands that work" {
  refuse Alder:0 Birch:1 Cedar:1
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/journal.schema.json" <"$journal"
  monitor order A-2 | tee story
  [ "$(printed record <story | jq -r .name)" = Birch ]
  [ "$(printed detail <story | jq -r .input.id)" = A-2 ]
  [ "$(printed error <story)" = "$(jq -r 'select(.order_id == "A-2").error' "$journal")" ]
  [ "$(printed error <story)" = "$(monitor refused --order A-2 --json | jq -r .error)" ]
  VISUAL='sed -i s/Birch/Beech/' bash -c "$(printed correct <story)" </dev/null | grep '^sent 1,'
  bash -c "$(monitor order "$KAFKA_TOPIC/0 @2" | printed dismiss)" | grep '^1 refusal dismissed'
}

@test "a journal without values has the summary, but no detail" {
  TRACKER_EVENTS_PAYLOAD=none refuse Alder:0 Birch:1
  [ "$(count_where '.error_summary and (.error_detail | not)')" -eq 1 ]
  monitor order A-2 | grep 'not in the journal; see tracker.events_payload'
}

@test "a trace keeps the last cause of a stack trace, and shows a repeat at its own time" {
  local stack
  stack=$(echo 'Listener failed' && seq -f '  at frame%g' 500 && echo 'Caused by: wrong password' && seq -f '  at frame%g' 500)
  "$ROOT/bin/producer" --init --quiet
  echo '{"id":"A-1","status":"paid"}' | kcat -b "$KAFKA_BROKER" -P -t "$KAFKA_TOPIC" -p 0
  echo '{"id":"A-1","status":"paid"}' | kcat -b "$KAFKA_BROKER" -P -t "$DLQ_TOPIC" -H "error=no connection" -H "stacktrace=$stack"
  echo '{"id":"A-1","status":"packed"}' | kcat -b "$KAFKA_BROKER" -P -t "$KAFKA_TOPIC" -p 0
  echo "trace: {topics: {$KAFKA_TOPIC: {format: json, id_path: id, status_path: status}},
    dead_letter_topics: {$DLQ_TOPIC: {source: $KAFKA_TOPIC}}}" >config.yaml
  drain
  monitor order A-1 | grep -F '| Caused by: wrong password'
  "$ROOT/bin/producer" --redrive
  drain
  monitor order A-1 | tee story
  [ "$(grep "^[0-9].*$KAFKA_TOPIC/" story | grep -o 'paid\|packed' | paste -s -d ' ')" = 'paid packed paid' ]
}

@test "a series of refusals has one summary, although the errors of others begin alike" {
  refuse Alder:0 Alder:{1,2,1,2,1,2,1,1}
  [ "$(monitor incidents --json | jq -sc '[.. | objects | select(.kind? == "refusals").cause]')" = '["postcode: Field required"]' ] ||
    fail "$(monitor incidents --json)"
}

@test "a redrive by a key sends only that cause, and leaves the others for a later one" {
  local masked='given up by hand: # is down' provider offset=0
  make_topics 1
  for provider in Sunpay Pay24 Sunpay Pay24 Sunpay; do
    offset=$((offset + 1))
    echo '{}' | kcat -b "$KAFKA_BROKER" -P -t "$DLQ_TOPIC" -H "__dlq.errors.topic=$KAFKA_TOPIC" -H __dlq.errors.partition=0 \
      -H "__dlq.errors.offset=$offset" -H "__dlq.errors.message=given up by hand: $provider is down" \
      -H "dlq.id=$offset" -H dlq.reason=PROCESS -H "dlq.summary=$masked"
  done
  "$ROOT/bin/producer" --redrive --send unchecked --exact-cause "$masked" --dry-run | grep '^2 would be sent'
  "$ROOT/bin/producer" --redrive --send unchecked --exact-cause "$masked" | grep '^sent 2'
  "$ROOT/bin/producer" --redrive --send unchecked --summary "$masked" | grep '^sent 3'
}
