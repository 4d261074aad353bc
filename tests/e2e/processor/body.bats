#!/usr/bin/env bats
# processor.body and processor.result, with the jq or gojq of this machine and a real Apache Kafka.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/http_endpoint
load ../../support/registry

# send ID...: the order A-2 has a street where the others have a number.
send() {
  printf '%s\n' "$@" | jq -Rc '{id: ., status: "paid", mail: "ann@example.com", house: (if . == "A-2" then "Longmeadow Lane" else "7" end)}' |
    produce --input -
}

use_filter() { # FILTER
  export ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status PROCESSOR_BODY=$1
  make_topics 1
  start_endpoint 0
  use_endpoint
}

# bats test_tags=short
@test "a filter keeps an id of 18 digits, and one that loops or eats memory costs only its own order" {
  assert_filter_works timeout "$WAIT_SECONDS" "$ROOT/bin/tracker"
  [ "$(head -n 1 "$journal" | jq -r .raw_message)" = '{"id": 820982911946154508}' ]
  [[ $(logged processor.filter) == *'jq"'* ]]
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/journal.schema.json" <"$journal"
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/log.schema.json" <"$log"
}

@test "a filter gets the JSON of an Avro record, with all digits of a long" {
  use_filter '{number: .id}'
  start_registry
  schema=$(register orders-value <<<'{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}')
  printf '00%08x%s' "$schema" 9888bb93fae6dbe416 | perl -ne 'print pack "H*", $_' >value
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P value
  drain -s order.format=avro -s "order.registry_url=$registry_url"
  [ "$(jq -r .body requests)" = '{"number":820982911946154508}' ]
}

@test "jq's error is in the journal, but neither in the log nor in an alarm, while the order is retrying or refused" {
  use_filter '{house: (.house | tonumber)}'
  send A-2
  start_tracker -s retry.keep_trying=1h -s tracker.metrics_interval_seconds=1
  wait_for grep -q Longmea "$journal"
  wait_for grep -q '"deferred":.*the filter fails' "$log"
  "$ROOT/bin/monitor" check >shown || :
  send A-1
  wait_for grep -q dead_lettered "$journal"
  "$ROOT/bin/monitor" check >>shown || :
  grep -q 'the filter fails for this order' "$log"
  run -1 grep Longmea "$log" shown
  grep -q 'the filter fails' shown
  "$ROOT/bin/monitor" order A-2 | grep Longmea
  # A watcher takes the text of its alarms from this header.
  kcat -b "$KAFKA_BROKER" -t "$DLQ_TOPIC" -C -e -q -f '%h' | grep 'dlq.summary=processor.body: the filter fails'
}

@test "--preflight shows a body without the customer, the failures, and what is always null" {
  use_filter '{house: (.house | tonumber), id, mail, state: .staus}'
  send A-1 A-2
  run -0 "$ROOT/bin/tracker" --preflight
  [[ $output == *'jq runs the filter'*'{"house":7,"id":"A-1","mail":"#","state":null}'*'1 of 2 recent orders'*'recent bodies: .state'* ]]
  [[ $output != *Longmea* ]]
  run -0 "$ROOT/bin/tracker" --preflight -s 'processor.body=@uri "to=\(.mail)&state=\(.staus)"'
  [[ $output == *'sent as to=#&state=null'*'recent bodies: state'*'not JSON'* ]]
  run -0 "$ROOT/bin/tracker" --preflight -s 'processor.body={by: {(.mail): {state: .staus}}}'
  [[ $output == *'recent bodies: .by.#.state'* && $output != *ann@* ]]
  run -0 "$ROOT/bin/tracker" --preflight -s processor.body=.id -s 'processor.headers=Content-Type: text/plain'
  [[ $output != *'not JSON'* ]]
  run -0 "$ROOT/bin/tracker" --preflight -s processor.body= -s processor.path=/sales
  [[ $output == *'the whole record is sent'* ]]
  [ ! -s requests ]
}

@test "the start refuses a filter that cannot run, and needs no jq without one" {
  use_filter '{id}'
  run -2 drain -s 'processor.body={id'
  [[ $output == 'tracker: processor.body: '*'jq: '* ]]
  run -2 drain -s order.format=bytes -s order.id_path= -s order.status_path=
  [[ $output == *'processor.body: a filter needs JSON'* ]]
  for filter in '{a: .b}' '.after | {a: .b}' '@uri "id=\(.id)"'; do
    printf 'processor:\n  body: %s\n' "$filter" >unquoted.yaml
    run -2 drain -c unquoted.yaml
    [[ $output == *'write it as a block'* ]]
  done
  run -2 env PATH="$PWD" "$ROOT/bin/tracker" --drain
  [[ $output == *'apt-get install gojq'* ]]
  env PATH="$PWD" PROCESSOR_BODY= "$ROOT/bin/tracker" --drain
}

@test "--print-config hides neither a filter nor the content type" {
  run -0 "$ROOT/bin/tracker" --print-config -s 'processor.body={a:.b|@uri}' -s 'processor.headers=content-type: text/xml, idempotency-key:'
  [[ $output == *'{a:.b|@uri}'*'"content-type: text/xml, idempotency-key:"'* ]]
}

@test "while jq cannot be started, the orders wait" {
  use_filter '{id}'
  ln -s "$(command -v gojq)" .
  start_in_background tracker.out env PATH="$PWD" "$ROOT/bin/tracker" -q
  wait_for has_logged processor.filter
  mv gojq away
  send A-1
  wait_for has_logged processor.unavailable
  mv away gojq
  wait_for has_lines "$journal" 1
  [ "$(count_where '.outcome == "processed" and .attempts == 1')" -eq 1 ]
}

# filter_of_guide WORD: prints the filter of processor.result in the guide that has this word.
filter_of_guide() {
  perl -0ne 'print grep { /'"$1"'/ } /^  result: \|\n(.*?)^```/gms' "$ROOT/docs/guides/existing-api.md"
}

@test "the guide's filter of results retries what Shopify has throttled, and leaves its other errors to the tracker" {
  use_filter ''
  answer_with "$(jq -n '[
    {offset: 0, attempt: 1, status: 200, body: ({errors: [{message: "Throttled", extensions: {code: "THROTTLED"}}]} | tojson)},
    {offset: 1, status: 200, body: ({errors: [{message: "no such order"}]} | tojson)},
    {offset: 2, status: 200, body: "a text"},
    {status: 200, body: ({data: {}} | tojson)}]')"
  send A-1 A-2 A-3
  drain -s "processor.result=$(filter_of_guide THROTTLED)"
  [ "$(count_where '.outcome == "processed"')" -eq 2 ]
  [ "$(count_where '.outcome == "dead_lettered" and (.error | test("no such order"))')" -eq 1 ]
  [ "$(wc -l <requests)" -eq 4 ]
}

@test "the guide's filter of results takes the redirect of Apps Script for a success, but none to a login" {
  use_filter ''
  answer_with '[{"offset": 0, "status": 302, "headers": {"Location": "https://script.googleusercontent.com/macros/echo"}},
    {"status": 302, "headers": {"Location": "https://login.example/"}}]'
  send A-1 A-2
  drain -s "processor.result=$(filter_of_guide 302)" -s retry.keep_trying=off
  [ "$(count_where '.outcome == "processed" and .kafka_offset == 0')" -eq 1 ]
  [ "$(count_where '.outcome == "dead_lettered" and .kafka_offset == 1')" -eq 1 ]
  run -2 "$ROOT/bin/tracker" --preflight -s 'processor.result=if .status'
  [[ $output == *processor.result:* ]]
}
