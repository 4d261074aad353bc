#!/usr/bin/env bats
# --give-up, --retry-now, --pause and --resume with a real tracker. The rules for several journals, and for trackers that
# do not answer, have unit tests in tests/unit/actions.

# flow.bash sets these variables; jq uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

monitor() {
  timeout "$WAIT_SECONDS" "$ROOT/bin/monitor" "$@"
}

says() { # TEXT
  [[ $output == *"$1"* ]] || fail "does not say '$1': $output"
}

# fail_for_long ERROR OFFSET...: the endpoint fails these records, and asks for half an hour.
fail_for_long() {
  jq -n --arg error "$1" '[$ARGS.positional[] |
    {offset: ., status: 500, headers: {"Retry-After": "1800"}, body: ({error: $error} | tojson)}]' --jsonargs "${@:2}" >rules.new
  mv rules.new rules
}

# defer_payments [OPTION]...: `paid` of A and B fails, and `cancelled` of A waits behind it.
defer_payments() {
  begin_deferring
  fail_for_long 'the method kard is unknown' 0 1
  send A:paid B:paid A:cancelled
  start_tracker "$@"
  wait_for has_deferred A:paid B:paid A:cancelled
  wait_for are_failing 2
  forget_requests
}

stop_tracker() {
  kill "$tracker"
  ends_with 0 "$tracker"
}

actions() {
  monitor sql 'SELECT action, order_id, note FROM actions' --json | jq -r '"\(.action):\(.order_id // ""):\(.note // "")"' | paste -sd ,
}

# bats test_tags=short
@test "a given-up order lets its next event through, can be sent again, and a retry ends a long wait" {
  defer_payments
  run -2 monitor --give-up
  run -2 monitor --give-up --order A --reason PROCESS
  run -1 monitor --give-up --cause 'another error'
  run -1 monitor --give-up --cause 'the method # is unknown'
  says "use --summary 'the method # is unknown'"
  run -0 monitor --give-up --order A --note 'the card is blocked'
  says '1 event given up'
  says 'next for the handler: cancelled of order A'
  says 'until you send or dismiss the refusal'
  says "--dismiss --cause 'given up by hand' --order A"
  wait_for has_outcomes A:paid A:cancelled
  [ "$(requested)" = A:cancelled ]
  run -1 grep kard "$journal.actions" "$log"
  run -0 monitor refused --by-cause --cause kard
  says 'A paid: given up by hand: answered 500: the method kard is unknown'
  run -1 grep kard <(monitor --json | jq .reasons)
  run -0 monitor order A
  says 'given up by hand'
  says '> the card is blocked'

  run -0 monitor --retry-now B
  says '1 event failed again'
  answer
  run -0 monitor --retry-now
  says '1 event processed'
  [ "$(actions)" = 'given up:A:the card is blocked,retried:B:,retried::' ]

  "$ROOT/bin/producer" --redrive --order A --send outdated
  wait_for has_outcomes A:paid A:cancelled B:paid A:paid
  [ "$(count_where '.order_id == "A" and .outcome == "processed"')" -eq 2 ]
}

# refund_a [OPTION]...: prints the fate of each event.
refund_a() {
  monitor --refund A --json "$@" >result 2>warnings || [ $? -eq 3 ] || return
  jq -r '[.events[] | "\(.status):\(.fate)"] | join(",")' result
}

# alarm_in MINUTES: prints what the rule `dlq` says at that time.
alarm_in() {
  faketime "+$1 minutes" "$ROOT/bin/monitor" --json | jq -r '.reasons[] | select(.rule == "dlq") | .text'
}

@test "an ending that a refund has given up stays in the alarm, and the printed command sends only that event" {
  defer_payments
  stop_tracker
  send A:noted
  run -1 faketime -f '+0 x60' "$ROOT/bin/monitor" --refund A
  [[ $output =~ paid\ +give-up\ requested.*cancelled\ +give-up\ requested ]]
  start_tracker
  wait_for has_outcomes A:{paid,cancelled,noted}
  wait_for refund_a
  [[ $(alarm_in 0) == *'a refund has given this event up'* ]]
  PATH=$ROOT/bin:$PATH bash -c "$(grep '^  .*--send closed' warnings)" </dev/null
  wait_for has_outcomes A:{paid,cancelled,noted,cancelled}
  [ "$(requested | grep ^A)" = A:cancelled ]
  [ "$(refund_a)" = 'paid:given up,cancelled:processed,noted:given up' ]
}

@test "an ending that was refused days before a refund raises the alarm until a person dismisses it" {
  begin_deferring
  answer 1 422
  send A:paid A:refunded
  drain
  run -1 faketime -f '+5000m x60' "$ROOT/bin/monitor" --refund A
  [[ $(alarm_in 9000) == *'a refund has given this event up'* ]]
  faketime '+9000 minutes' "$ROOT/bin/monitor" --dismiss --order A
  [[ $(alarm_in 9001) != *'a refund has given this event up'* ]]
}

@test "a refund that no tracker has confirmed yet does not promise that waiting events are processed" {
  defer_payments
  stop_tracker
  run -1 faketime -f '+0 x60' "$ROOT/bin/monitor" --refund A
  says 'A tracker that has read the give-up gives them up, even a refund.'
}

@test "the command that a repeat prints for a new refund gives up the newer event, and repeats itself after that" {
  local again
  begin_deferring
  fail_for_long locked 1 2
  send A:paid
  start_tracker
  wait_for has_outcomes A:paid
  wait_for refund_a
  send A:shipped
  wait_for has_deferred A:shipped
  [ "$(refund_a)" = 'paid:processed,shipped:still tried' ]
  again=$(sed -n "s/.*--new-since '\([^']*\)'.*/\1/p" warnings)
  run -2 monitor --refund A --new-since 2h
  [ "$(refund_a --new-since "$again")" = 'paid:processed,shipped:given up' ]
  send A:refunded
  wait_for has_deferred A:shipped A:refunded
  [ "$(refund_a --new-since "$again")" = 'paid:processed,shipped:given up,refunded:still tried' ]
  run -1 grep 'is newer than the give-up' warnings
}

@test "a closing fails while the order is still tried, and after a refund none of its events is ever sent" {
  defer_payments
  run -1 monitor --close --order A --note refunded
  says 'has a retrying event'
  [ "$(refund_a)" = 'paid:given up,cancelled:given up' ]
  [ "$(count_records "$DLQ_TOPIC")" -eq 2 ]
  [ -z "$(requested)" ]
  [ "$(monitor refused --open --json | jq -r .status)" = cancelled ]

  stop_tracker
  run -1 monitor --retry-now
  says 'no tracker runs'
  run -1 monitor --pause 5m tracker.events traker.events
  says 'traker.events: No such file'
  run -0 monitor --give-up --cause unknown
  says 'no tracker of these journals runs; the give-up of 1 event is recorded for the next start'
  start_tracker
  wait_for has_outcomes A:paid A:cancelled B:paid
  [ -z "$(requested)" ]
}

@test "a pause needs neither the store nor an undamaged file, and the other actions refuse that file" {
  defer_payments
  run -2 monitor --pause 25h
  run -2 monitor --pause 10m --service other
  echo 'this is no action' >"$journal.actions"
  run -1 monitor --give-up --order A
  says 'nothing was recorded'
  MONITOR_INDEX_FOLDER=$PWD/store run -0 monitor --pause 10m --note 'new database'
  says 'the tracker is paused until'
  [ ! -e store ]

  sed -i 1d "$journal.actions"
  answer
  run -0 monitor --retry-now --order B
  says '1 event will be tried after the pause'
  [ -z "$(requested)" ]
  run -0 monitor --resume
  says 'the tracker is no longer paused'
  wait_for has_outcomes B:paid
  [ "$(actions)" = 'paused::new database,retried:B:,resumed::' ]
}

@test "without a dead letter topic, an event that is given up is dropped, and its order goes on" {
  defer_payments -s dlq.enabled=false -s tracker.metrics_interval_seconds=1
  wait_for grep -q '"drops":true' "$log"
  run -0 monitor --give-up --order A
  [[ $output == *'a given-up event is dropped'* ]]
  wait_for lines_are '.outcome == "dropped"' A:paid
  wait_for lines_are '.outcome == "processed" and .late' A:cancelled
  run -0 monitor --refund B
  wait_for lines_are '.outcome == "dropped"' A:paid B:paid
}
