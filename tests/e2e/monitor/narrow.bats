#!/usr/bin/env bats
# The monitor's answers in a narrow terminal, and in a pipe. Without Kafka.

bats_require_minimum_version 1.5.0
load ../../support/common

ERROR='the delivery address has no postcode, so the carrier cannot print a label for this parcel'

# event OFFSET ID STATUS [ERROR]: prints a journal line. With an error, it is a refusal.
event() {
  jq -nc --argjson offset "$1" --arg id "$2" --arg status "$3" --arg error "${4-}" '
    {timestamp: "2026-12-23T11:00:0\($offset).000Z", event_type: "message.received", kafka_topic: "shop", kafka_partition: 0,
     kafka_offset: $offset, deserialized: true, kafka_key: $id, outcome: "processed", attempts: 1, latency_ms: 0,
     order_id: $id, order_status: $status, order_full: {id: $id, status: $status, name: "Zoe Muller", email: "zoe.muller@shop.example"}} +
    if $error == "" then {} else {outcome: "dead_lettered", reason: "PROCESS", error: $error,
      dlq: {topic: "shop-dlq", partition: 0, offset: $offset}} end + {end: "0/\($offset)"}'
}

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  export TZ=UTC MONITOR_NOW=1798027200000 MONITOR_FIELDS=Name=name PATH=$ROOT/bin:$PATH # 2026-12-23 12:00:00
  {
    event 0 A placed "$ERROR"
    event 1 A paid "$ERROR"
    event 2 B placed "$ERROR"
    event 3 C placed
  } >tracker.events
}

in_terminal() { # COLUMNS COMMAND_LINE
  script -qec "stty cols $1; monitor $2" /dev/null </dev/null >typescript || echo "status $?" >>typescript
  tr -d '\r' <typescript
}

# fits COLUMNS COMMAND_LINE: only commands are wider, although a pipe gets other such lines.
fits() {
  local command='(monitor|producer) .*-[-c]'
  eval "monitor $2" 2>&1 | grep -vE "$command" | grep -qE "^.{$1}." || fail "$2 is not too wide" || return
  run in_terminal "$@"
  [[ ! $output =~ status\ ([0-9]+)$ || ${BASH_REMATCH[1]} == [13] ]] || fail "$2: $output" || return
  ! grep -vE "$command" <<<"$output" | grep -E "^.{$1}." || fail "$2 is too wide"
}

# bats test_tags=short
@test "each answer fits the terminal" {
  local question
  for question in A nobody refused 'refused --by-cause' 'orders --open' report "sql 'SELECT * FROM refusals'"; do
    fits 60 "$question"
  done
  cp "$ROOT"/tests/released/0.16.0-*/trace/trace.* .
  for question in services routes refused SO-5; do
    fits 80 "-c trace.yaml $question"
  done
  run in_terminal 80 '-c trace.yaml services'
  [[ ${lines[0]} == service*refused ]]
}

@test "what programs read is the same in a terminal" {
  local question
  for question in 'refused --json' 'refused --csv' 'order A --json' 'report --size 100x30'; do
    diff <(in_terminal 40 "$question 2>/dev/null" | grep -v free) <(eval "monitor $question" 2>/dev/null | tr -d '\r' | grep -v free)
  done
  [ "$(in_terminal 40 check | grep -vc '^status')" -eq 1 ]
  [ "$(in_terminal 40 metrics | wc -l)" -eq "$(monitor metrics | wc -l)" ]
}

@test "several refusals of an order share their commands, which stay in one piece" {
  run in_terminal 60 A
  grep -x '    send again  producer --redrive --order A --with-earlier' <<<"$output"
  grep -x '    correct     producer --redrive --order A --edit' <<<"$output"
  [ "$(grep -e --dismiss <<<"$output")" = '    dismiss     monitor --dismiss --order A' ]
  in_terminal 60 B | grep -e '--dismiss --refusal'
  [ "$(monitor A | grep -c -e '--dismiss --refusal')" -eq 2 ]
}

@test "a search that finds orders by a name ends with the next step, and keeps its exit status" {
  run in_terminal 80 mull
  [[ $output == '3 orders match:'*'run monitor order ID'*'status 1' && $output != *'no order has the id'* ]]
}
