#!/usr/bin/env bats
# Refusals by cause, until they are sent again or dismissed: tracker, monitor and producer on a real Kafka.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/trace

# shop: a handler that refuses orders without a postal code, and lamps, until files say that this is repaired.
shop() {
  cat >handler.py <<'END'
import json, os, sys
for line in sys.stdin:
    request = json.loads(line)
    order, answer = request["order"], {"id": request["id"], "result": "ok"}
    if order["status"] == "paid" and order["flaw"] and not os.path.exists(order["flaw"]):
        why = {"address": "address of %s has no postal code", "lamp": "%s: unknown product LAMP-9"}[order["flaw"]]
        answer.update(result="reject", error=why % order["id"])
    else:
        print(order["id"], order["status"], file=open("handled", "a"), flush=True)
    print(json.dumps(answer), flush=True)
END
  export PATH=$ROOT/bin:$PATH PROCESSOR_KIND=command PROCESSOR_COMMAND='python3 handler.py' ORDER_FORMAT=json \
    ORDER_ID_PATH=id ORDER_STATUS_PATH=status ORDER_TOTAL_PATH=total ORDER_CURRENCY_PATH=currency
  make_topics 2
}

events() { # FIRST LAST STATUS [FLAW]
  local n
  for n in $(seq "$1" "$2"); do
    echo "SO-$n|{\"id\":\"SO-$n\",\"status\":\"$3\",\"flaw\":\"${4:-}\",\"total\":10,\"currency\":\"EUR\"}"
  done | send "$KAFKA_TOPIC" -K '|' -X partitioner=murmur2_random
}

causes() {
  monitor --refused --by-cause --json | jq -r '"\(.open) \(.cause)"' | sed 's/^\([0-9]*\) .*\(JSON\|byte\).*/\1 junk/' | sort -n | paste -sd ,
}

later() { # MINUTES COMMAND...: the monitor's clock is so far ahead
  MONITOR_NOW=$(($(date +%s) * 1000 + $1 * 60000)) "${@:2}"
}

# bats test_tags=short
@test "two causes and junk: each is counted, sent again or dismissed alone, and the inbox is empty" {
  shop
  events 101 117 paid address
  events 1 5 paid
  printf 'junk\n%.0s' 1 2 3 4 5 6 | send "$KAFKA_TOPIC"
  drain
  events 201 208 paid lamp
  events 208 208 cancelled
  drain
  [ "$(causes)" = "6 junk,8 #: unknown product LAMP-9,17 address of # has no postal code" ]
  monitor --refused --by-cause --json >causes.json
  head -n 1 causes.json | jq -e '.service == env.KAFKA_CONSUMER_GROUP and .value == [{currency: "EUR", total: 80}]'
  run monitor --once
  [[ $output == *"dlq        31 orders "*" of # has no postal code "*"+2 causes); "* ]]
  monitor --json | jq -e '.reasons[] | select(.rule == "dlq") | .total_count == 31 and .count < 31'

  # They stay open, also when the journal is rotated. The setting postpones that alarm.
  mv "$journal" "$journal.1"
  drain
  monitor --metrics | grep -x 'order_tracker_open_refusals 31'
  run later 60 monitor --once
  [[ $output == *"! dlq "*" are still open"* ]]
  run later 60 monitor --once -s monitor.refused_warn_after=2h
  [[ $output == *"note: "*" 31 refusals are open"* && $output != *"! dlq"* ]]
  run later 60 monitor --once -s monitor.refused_warn_after=30m
  [[ $output == *"! dlq "*" open for more than 30 min"* ]]

  touch lamp
  run -0 producer --redrive --cause LAMP-9 --dry-run
  [[ $output == *"1 record would be outdated"*"SO-208  paid"*"7 would be sent" ]]
  run -1 bash -c "$(head -n 1 causes.json | jq -r .redrive)"
  [[ $output == *"SO-208  paid"*"--send outdated"* && $output == *"sent 7, acknowledged 7"* ]]
  drain
  [ "$(grep -c '^SO-20. paid' handled)" -eq 7 ]
  [ "$(causes)" = "1 SO-208: unknown product LAMP-9,6 junk,17 address of # has no postal code" ]

  run -0 producer --redrive --skip-outdated
  [[ $output == *"sent 23, "* ]]
  events 6 6 paid # without a success, only ten rejections would be final
  drain
  [ "$(causes)" = "1 SO-208: unknown product LAMP-9,6 junk,17 address of # has no postal code" ]

  cksum "$journal" >before
  run -0 bash -c "$(jq -r 'select(.open == 6).dismiss' causes.json) --note 'a load test'"
  run -0 monitor --dismiss --order SO-208
  run -1 monitor --dismiss --order SO-208
  cksum "$journal" | cmp - before
  [ "$(jq -r 'select(.note == "a load test").by' "$journal.dismissed" | grep -c .)" -eq 6 ]
  touch address
  run -0 producer --redrive
  [[ $output == *"7 dismissed dead letters left out"*"sent 17, "* ]]
  drain
  [ "$(monitor --refused --by-cause)" = "No refusal is open; 7 dismissed" ]
  [ -z "$(sort handled | uniq -d)" ]

  run -0 monitor --reopen --order SO-208
  [ "$(causes)" = "1 SO-208: unknown product LAMP-9" ]
  run -0 producer --redrive --send outdated
  [[ $output == *"1 outdated event sent"*"sent 1, "* ]]
}

@test "a running monitor follows refusals and dismissals, and the producer says when it lacks the journal" {
  shop
  events 1 1 paid
  events 2 3 paid lamp
  drain
  start_in_background watch.out monitor --json --watch 1
  open_is() {
    [ "$(tail -n 1 watch.out | jq .refusals.open)" = "$1" ]
  }
  wait_for open_is 2
  monitor --dismiss --order SO-2
  wait_for open_is 1
  run -0 producer --redrive --skip-outdated --dry-run --events elsewhere.events
  [[ $output == *"cannot tell whether 2 events are outdated: elsewhere.events: No such file"* ]]
  printf '\x28\xb5\x2f\xfd' >"$journal.1.zst"
  run -1 producer --redrive --skip-outdated
  [[ $output == *"a file of the journal cannot be read"*"1 dead letter is held back"* ]]
  echo 'not a line' >>"$journal.dismissed"
  run -1 producer --redrive
  [[ $output == *"tracker.events.dismissed: 1 line is no dismissal"* ]]
}

# spring_letters COUNT: Spring's dead letters of three causes in turn, all in one partition.
spring_letters() {
  /usr/bin/python3 - "$1" <<'END'
import os, struct, sys
from confluent_kafka import Producer
p = Producer({"bootstrap.servers": os.environ["KAFKA_BROKER"]})
for n in range(int(sys.argv[1])):
    why = ["no postcode in order %d" % n, "unknown product LAMP-9", "unknown product SOFA-2"][n % 3]
    p.produce(os.environ["DLQ_TOPIC"], '{"id":"%d"}' % n, str(n), headers=[
        ("trace-id", "t%d" % n), ("kafka_dlt-original-topic", os.environ["KAFKA_TOPIC"]),
        ("kafka_dlt-original-partition", struct.pack(">i", 0)), ("kafka_dlt-original-offset", struct.pack(">q", n)),
        ("kafka_dlt-original-consumer-group", "stock"), ("kafka_dlt-exception-message", "Listener failed; " + why)])
assert p.flush(60) == 0
END
}

@test "30,000 interleaved dead letters of another program are sent cause by cause, each once" {
  make_topics 1
  spring_letters 30000
  run -0 "$ROOT/bin/producer" --redrive
  [[ $output == *"30000 dead letters are from other programs"*"sent 0, "* ]]
  run -1 "$ROOT/bin/producer" --redrive --all-groups
  run -0 "$ROOT/bin/producer" --redrive --service mail
  [[ $output == *"sent 0, "* ]]
  for cause in LAMP-9 'no postcode in order #'; do
    run -0 "$ROOT/bin/producer" --redrive --send unchecked --service stock --cause "$cause"
    [[ $output == *"sent 10000, acknowledged 10000"* ]]
  done
  run -0 "$ROOT/bin/producer" --redrive --send unchecked --service stock
  [[ $output == *"sent 10000, acknowledged 10000"* ]]
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -f '%k %s %h\n' | sort -n >sent
  seq 0 29999 | sed 's/.*/& {"id":"&"} trace-id=t&/' | cmp - sent
}

@test "without the original, a wrapper is restored if the trace knows the same bytes, and is otherwise named and left" {
  use_own_trace
  create_topic "$orders" 1
  create_topic "$letters" 1
  create_topic "$payments" 1
  trace_only "$orders"
  printf '  dead_letter_topics:\n    %s: {source: %s, service: stock}\n' "$letters" "$orders" >>trace.yaml
  printf '%s\n' '1|{"id":"1"}' '2|{"id":"2", "n": 1.50}' '3|{"id":"3"}' | send "$orders" -K '|'
  printf '%s\n' '{"error":"no stock","payload":"{\"id\":\"1\"}"}' '{"error":"no stock","payload":{"id":"2","n":1.5}}' \
    '{"id":"3"}' | send "$letters"
  TRACKER_EVENTS_PAYLOAD=failures drain
  "$ROOT/build/kafka-topic" cut "$orders" 0 3
  run -1 "$ROOT/bin/producer" --redrive --to "$payments"
  [[ $output == *"1 dead letter is different from the original"*"$letters/0 @1  2"*"sent 2, "* ]]
  [ "$(kcat -b "$KAFKA_BROKER" -t "$payments" -C -e -q -f '%k %s,')" = '1 {"id":"1"},3 {"id":"3"},' ]
}
