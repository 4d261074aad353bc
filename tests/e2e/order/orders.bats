#!/usr/bin/env bats
# Orders in other formats than the built-in one, from the first contact with their topic on, on a real Kafka.

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
export PROCESSOR_KIND=simulate

# fill TOPIC [OPTION]...: sends the lines of standard input, as another program would.
fill() {
  kcat -b "$KAFKA_BROKER" -t "$1" -P -X allow.auto.create.topics=true "${@:2}"
}

shapes() {
  /usr/bin/python3 "$ROOT/tests/support/shapes.py" "$@"
}

# The command keeps its requests in the file `handled`.
keep_requests() {
  cat >handler.py <<'END'
import json, sys
with open("handled", "a") as kept:
    for line in sys.stdin:
        kept.write(line)
        print(json.dumps({"id": json.loads(line)["id"], "result": "ok"}), flush=True)
END
  export PROCESSOR_KIND=command PROCESSOR_COMMAND="python3 handler.py"
}

@test "whatever shape orders have: --detect proposes settings, and with them each order is processed as it was" {
  local own=$KAFKA_TOPIC # other files have their topics on the same Kafka
  keep_requests
  for shape in $(shapes list); do
    mkdir "$shape"
    cd "$shape"
    cp ../handler.py .
    export KAFKA_TOPIC=$own-$shape KAFKA_CONSUMER_GROUP=$own-$shape TRACKER_EVENTS_FILE=tracker.events TRACKER_LOG_FILE=tracker.log
    shapes make "$shape" 100 | fill "$KAFKA_TOPIC"
    printf 'retry:\n  max_attempts: 3' >config.yaml # the last line has no end
    "$ROOT/bin/tracker" --detect >>config.yaml
    drain
    shapes judge "$shape" tracker.events handled
    cd ..
  done
  kcat -b "$KAFKA_BROKER" -L >topics
  run -1 grep "topic \"$own-.*-dlq\"" topics
  run ! has_records "$DLQ_TOPIC" 1
}

@test "--detect reads the newest records and changes nothing" {
  shapes make plugin 1500 >older
  shapes make flat 1000 >newer
  fill "$KAFKA_TOPIC" <older
  fill "$KAFKA_TOPIC" <newer
  run --separate-stderr "$ROOT/bin/tracker" --detect
  [ "$status" -eq 0 ]
  [ "${lines[0]}" = "# The newest 1000 records of the topic $KAFKA_TOPIC" ]
  [[ $output == *"id_path: orderId"$'\n'* ]]
  [ ! -e "$journal" ]
  [ ! -e "$log" ]
  has_records "$KAFKA_TOPIC" 2500
  run ! has_records "$KAFKA_TOPIC" 2501
  [ "$(kcat -b "$KAFKA_BROKER" -L -J | jq --arg t "$DLQ_TOPIC" '[.topics[] | select(.topic == $t)] | length')" -eq 0 ]
  # a file that has the section already
  "$ROOT/bin/tracker" --detect >config.yaml
  run --separate-stderr "$ROOT/bin/tracker" --detect
  [[ $stderr == *"config.yaml:4: it already has a section named order"* ]]
  cp config.yaml before
  run ! bash -c "\"$ROOT/bin/tracker\" --detect >>config.yaml"
  cmp before config.yaml
  echo "order: {registry_url: 'http://localhost'}" | tee before >config.yaml
  run ! bash -c "\"$ROOT/bin/tracker\" --detect >>config.yaml"
  cmp before config.yaml
}

@test "--detect without an id, without records, without the topic and without Kafka says so" {
  run "$ROOT/bin/tracker" --detect
  [ "$status" -eq 1 ]
  [[ $output == *"$KAFKA_TOPIC"*[Uu]"nknown topic"* ]]
  make_topics 3
  run "$ROOT/bin/tracker" --detect
  [ "$status" -eq 1 ]
  [[ $output == *"newest 0 records"* ]]
  printf '{"folio":"F-%s","state":"NEW"}\n' 1 2 3 | fill "$KAFKA_TOPIC"
  run --separate-stderr "$ROOT/bin/tracker" --detect
  [ "$status" -eq 1 ]
  [ "$stderr" = "tracker: topic $KAFKA_TOPIC: no id was recognized; set order.format to json and order.id_path to the path of the id, perhaps folio" ]
  run ! grep -v '^#' <<<"$output"
  KAFKA_BROKER=127.0.0.1:1 run "$ROOT/bin/tracker" --detect -s kafka.connect_timeout_ms=1000
  [ "$status" -eq 1 ]
  [[ $output == *"refused"* ]]
}

@test "a tracker that is started on a foreign topic leaves it as it is, and says why" {
  # Whoever has tried the demonstration has a journal already.
  KAFKA_TOPIC=$KAFKA_TOPIC-demo "$ROOT/bin/producer" --quiet --count 1 --invalid-rate 0 -s order.format=builtin
  KAFKA_TOPIC=$KAFKA_TOPIC-demo drain
  shapes make flat 5000 | fill "$KAFKA_TOPIC"
  run --separate-stderr timeout "$WAIT_SECONDS" "$ROOT/bin/tracker"
  [ "$status" -eq 2 ]
  [[ $stderr == *"settings file is not empty"*"tracker --detect"*"dlq.wait_for_first_order=false"* ]]
  [ "$(line_count "$journal")" -eq 1 ]
  run ! has_records "$DLQ_TOPIC" 1
  [[ $(tail -n 1 "$log" | jq -r .error) == *"tracker --detect"* ]]
  run "$ROOT/bin/monitor" --check
  [ "$status" -eq 2 ]
  run "$ROOT/bin/monitor" --once
  [[ $output == *"CRIT"*"tracker --detect"* ]]
  # with the right settings it begins at the first order
  "$ROOT/bin/tracker" --detect >config.yaml
  drain
  [ "$(count_where '.outcome == "processed"')" -eq 5001 ]
}

@test "with an empty settings file, no record becomes a dead letter and nothing is committed, unless that is asked for" {
  make_topics 3
  printf '%s\n' 'k|order 7 is new' $'k|\x12\x03abc' 'k|' 'k|{"order_id":"7","sequence":1}' 'k|{"customer_info":{}}' |
    fill "$KAFKA_TOPIC" -K '|' -Z
  : >empty.yaml
  for _ in 1 2; do
    run -2 drain -c empty.yaml
    [[ $output == *"none of 5 records fits"*"settings file is not empty"* ]]
  done
  run ! has_records "$DLQ_TOPIC" 1
  /usr/bin/python3 - <<'END'
import os
from confluent_kafka import Consumer, TopicPartition
group = Consumer({"bootstrap.servers": os.environ["KAFKA_BROKER"], "group.id": os.environ["KAFKA_CONSUMER_GROUP"]})
commits = group.committed([TopicPartition(os.environ["KAFKA_TOPIC"], p) for p in range(3)], 60)
assert all(c.offset < 0 for c in commits), commits
END
  [ "$(after_the_commits -s dlq.wait_for_first_order=false)" -eq 5 ]
  fill "$KAFKA_TOPIC" <<<'order 8 is new'
  drain -s dlq.wait_for_first_order=false
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 1 ]
}

@test "an empty settings file makes no dead letter after orders of another format have fitted" {
  make_topics 1
  echo 'order: {format: json, id_path: id}' >json.yaml
  : >empty.yaml
  echo '{"id":1}' | fill "$KAFKA_TOPIC"
  drain -c json.yaml
  printf '{"id":%s}\n' 2 3 | fill "$KAFKA_TOPIC"
  for _ in 1 2; do
    run -2 drain -c empty.yaml
    [[ $output == *"none of 2 records fits"*"settings file is not empty"* ]]
  done
  run ! has_records "$DLQ_TOPIC" 1
  drain -c json.yaml
  [ "$(count_where '.outcome == "processed"')" -eq 3 ]

  # The state file of an earlier version names no format, and still counts as proof.
  sed -i 's/"format":"json",//' "$journal.state"
  echo '{"name":"no order"}' | fill "$KAFKA_TOPIC"
  drain -c json.yaml
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 1 ]

  # A new format needs its proof only once.
  "$ROOT/bin/producer" --quiet --count 1 --invalid-rate 0 -s order.format=builtin
  drain -c empty.yaml
  echo '{"id":4}' | fill "$KAFKA_TOPIC"
  drain -c empty.yaml
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 2 ]
}

@test "producers change the format: the monitor names the settings that fit, and a redrive brings the orders back" {
  export ORDER_FORMAT=json ORDER_ID_PATH=id TRACKER_EVENTS_FILE=tracker.events TRACKER_LOG_FILE=tracker.log
  journal=$TRACKER_EVENTS_FILE
  seq 100 | jq -c '{id: .}' | fill "$KAFKA_TOPIC"
  drain
  start_tracker
  seq 101 5100 | jq -c '{number: .}' | fill "$KAFKA_TOPIC"
  wait_for has_lines "$journal" 5100
  wait_for alarms 'CRIT dlq ' # the monitor counts whole seconds
  run "$ROOT/bin/monitor" --once
  [[ $output == *"tracker --detect"*"producer --events tracker.events --redrive"* ]] || fail "$output"
  kill "$tracker"
  ends_with 0 "$tracker"
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 5000 ]
  "$ROOT/bin/producer" --redrive --quiet
  drain -s order.id_path=number
  [ "$(count_where '.outcome == "processed"')" -eq 5100 ]
}

@test "broken orders of ours become dead letters, however many, and --drain says how many unless it is quiet" {
  produce -n 500 --seed 5 --invalid-rate 1
  "$ROOT/bin/tracker" --drain 2>said
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 500 ]
  grep "^tracker: 500 orders became dead letters in $DLQ_TOPIC;" said
  produce -n 1 --seed 5 --invalid-rate 1
  "$ROOT/bin/tracker" --drain -s dlq.enabled=false 2>said
  grep '^tracker: 1 order was dropped;' said
  produce -n 1 --seed 5 --invalid-rate 1
  drain 2>said
  [ ! -s said ]
}

@test "preflight tells how many of the newest records fit" {
  produce -n 10 --seed 1
  run "$ROOT/bin/tracker" --preflight
  [[ $output == *"ok       orders: 10 of the newest 10 records fit"* ]]
  shapes make flat 1000 | fill "$KAFKA_TOPIC"
  run "$ROOT/bin/tracker" --preflight
  [ "$status" -eq 1 ]
  [[ $output == *"wrong    orders: 0 of the newest 1000 records fit"*"tracker --detect"* ]]
  export KAFKA_TOPIC=$KAFKA_TOPIC-text
  echo 'order 7 is new' | kcat -b "$KAFKA_BROKER" -P -t "$KAFKA_TOPIC"
  run "$ROOT/bin/tracker" --preflight
  [[ $output == *"ok       orders: none among the newest 1 records; tracker --detect says what they are"* ]]
}

@test "preflight notes each path that matches no record, with the nearest one, and still succeeds" {
  seq 5 | jq -c '{id: ., status: "paid", at: "2026-05-04 12:00", buyer: {id: "c"}, data: {total: 3}}' |
    fill "$KAFKA_TOPIC" -H currency=EUR
  echo '{"id": 6, "rarely": "x"}' | fill "$KAFKA_TOPIC"
  export ORDER_FORMAT=json ORDER_ID_PATH=id
  run -0 "$ROOT/bin/tracker" --preflight -s order.status_path=stauts -s 'order.time_path=$.at' \
    -s order.customer_path=buyer -s order.total_path=/total -s order.currency_path=header:curency
  diff - <(sed -n 's/^note  *order\.\(.*\): none of the newest 6 records has/\1/p' <<<"$output") <<'END'
time_path a time in a known format with a zone at $.at; the value there has another type or format
status_path a status at stauts; the most similar path in them is status
customer_path a customer at buyer; the most similar path in them is buyer.id
total_path a plain number at /total; the most similar path in them is data.total
currency_path a currency at header:curency; the most similar path in them is header:currency
END
  run -0 "$ROOT/bin/tracker" --preflight -s order.status_path=rarely
  [[ $output != *"note     order."* ]]
}

@test "preflight notes an order.id_path that gives all records one id" {
  seq 30 | jq -c '{shop: "berlin", id: .}' | fill "$KAFKA_TOPIC"
  export ORDER_FORMAT=json
  run -0 "$ROOT/bin/tracker" --preflight -s order.id_path=shop
  [[ $output == *"note     order.id_path: all of the newest 30 records have the same id at shop"* ]]
  run -0 "$ROOT/bin/tracker" --preflight -s order.id_path=id
  [[ $output != *"note     order."* ]]
}

@test "preflight names a topic with nearly the name of one that is missing or empty" {
  local right=$KAFKA_TOPIC-of-the-shop
  KAFKA_TOPIC=$right produce -n 1
  export KAFKA_TOPIC=$KAFKA_TOPIC-of-teh-shop
  run -0 "$ROOT/bin/tracker" --preflight
  [[ $output == *"note     topic $KAFKA_TOPIC: "*"did you mean $right?"* ]]
  "$ROOT/bin/producer" --init
  run -0 "$ROOT/bin/tracker" --preflight --porcelain
  [[ $output == *$'\nnote\ttopic.similar\t'*"did you mean $right?"* ]]
  produce -n 1
  run -0 "$ROOT/bin/tracker" --preflight
  [[ $output != *"did you mean $right"* ]]
}

# bats test_tags=short
@test "any bytes are processed, and null values too" {
  keep_requests
  printf 'k1\t<order/>\nk2\tcaf\351\nk3\t\n' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -K '	' -Z
  ORDER_FORMAT=bytes drain
  [ "$(jq -c '[.order_id, .outcome, .deserialized, .raw_message, has("order_full")]' "$journal")" = \
    '["k1","processed",true,"<order/>",false]
["k2","processed",true,"Y2Fm6Q==",false]
["k3","processed",true,null,false]' ]
  [ "$(jq -c '[.key, .value, .value_base64, has("order")]' handled)" = '["k1","<order/>",null,false]
["k2",null,"Y2Fm6Q==",false]
["k3",null,null,false]' ]
}

@test "JSON behind the five bytes of a schema registry is processed, and so are tombstones" {
  keep_requests
  printf 'k1\t\0\0\0\0\7{"id": 1, "total": "5.25"}\nk2\t\n' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -K '	' -Z
  drain -s order.format=json -s order.id_path=id -s order.total_path=total
  [ "$(jq -c '[.order_id, .outcome, .order_total, .order_full]' "$journal")" = '["1","processed",5.25,{"id":1,"total":"5.25"}]
["k2","processed",null,null]' ]
  [ "$(jq -c '[.key, .order]' handled)" = '["k1",{"id":1,"total":"5.25"}]
["k2",null]' ]
}

# Three orders, and events of which only customer.updated has nothing to do with them.
fill_with_other_events() {
  {
    for id in A-1 A-2 A-3; do
      printf '%s|{"type":"order.%s","data":{"orderId":"%s"}}\n' "$id" created "$id" "$id" paid "$id" "$id" packed "$id"
    done
    echo 'C-1|{"type":"customer.updated","data":{"name":"A-10"}}'
    echo 'C-2|{"type":"customer.updated","data":{}}'
    echo 'X-1|{"type":"Preorder.opened","data":{}}'
    echo 'A-1|{"type":"mail.sent","data":{}}'
    echo 'X-2|{"type":"payment.made","data":{"text":"for A-2"}}'
    echo 'A-3|'
  } | fill "$KAFKA_TOPIC" -K '|' -Z
}

@test "--detect and --preflight name only the events that have nothing to do with orders" {
  fill_with_other_events
  "$ROOT/bin/tracker" --detect | tee proposal
  grep -F '  skip_statuses: [customer.updated] ' proposal
  grep -v skip_statuses proposal >config.yaml
  run "$ROOT/bin/tracker" --preflight
  [[ $output == *"add customer.updated"* ]] || fail "$output"
  run "$ROOT/bin/tracker" --preflight -s 'order.skip_statuses=*.created'
  [[ $output == *"3 of the skipped records have an order id"* ]] || fail "$output"
  run "$ROOT/bin/tracker" --preflight -c proposal
  [[ $output == *"2 of the newest 15 records are skipped: customer.updated"* ]] || fail "$output"
}

@test "a skipped record reaches no handler, is no order and no success, and a skipped tombstone deletes its order" {
  keep_requests
  fill_with_other_events
  echo 'order: {format: json, id_path: data.orderId, status_path: type}' >config.yaml
  ORDER_SKIP_STATUSES='customer.*, ?reorder.*, mail.sent, payment.made, order.packed, (tombstone)' drain
  [ "$(line_count handled)" -eq 6 ]
  [ "$(count_where '.skipped')" -eq 9 ]
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/journal.schema.json" <"$journal"
  [ "$(jq 'select(.event == "tracker.stopped").metadata.messages_processed' "$log")" -eq 6 ]
  for _ in journal store; do
    [ "$("$ROOT/bin/monitor" --json | jq -c '[.ok_total, .failed_total, .gaps_total]')" = '[6,0,0]' ]
  done
  run "$ROOT/bin/monitor" --sql "SELECT id || ' ' || status FROM orders ORDER BY id" --csv
  [ "$(tr -d '\r"' <<<"$output" | tail -n +2 | paste -s -d ,)" = 'A-1 order.paid,A-2 order.paid' ] || fail "$output"
}

@test "a wildcard skips no tombstone, and a skipped record is not the first valid order" {
  keep_requests
  echo 'order: {format: json, id_path: id, status_path: type, skip_statuses: "*"}' >config.yaml
  printf '%s\n' 'C-1|{"type":"customer.updated","id":1}' 'C-1|' | fill "$KAFKA_TOPIC" -K '|' -Z
  drain
  [ "$(jq -c .order handled)" = null ]
  echo '{"number":1}' | fill "$KAFKA_TOPIC"
  run drain
  [ "$status" -eq 2 ] || fail "$output"
}

@test "a dead letter that is skipped after its redrive is closed" {
  keep_requests
  fill_with_other_events
  echo 'order: {format: json, id_path: data.orderId, status_path: type}' >config.yaml
  drain
  "$ROOT/bin/producer" --redrive
  ORDER_SKIP_STATUSES='*' drain
  run "$ROOT/bin/monitor" refused --json
  [ "$(jq -sc '[length, (map(.state) | unique)]' <<<"$output")" = '[5,["processed"]]' ] || fail "$output"
}
