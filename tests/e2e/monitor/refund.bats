#!/usr/bin/env bats
# --refund with a real tracker: its waiting, and each of its exit statuses.

# flow.bash sets these variables.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

monitor() {
  timeout "$WAIT_SECONDS" "$ROOT/bin/monitor" "$@"
}

says() { # TEXT
  [[ $output == *"$1"* ]] || fail "does not say '$1': $output"
}

# fail_for_long OFFSET...: the endpoint fails these records, and asks for half an hour.
fail_for_long() {
  jq -n '[$ARGS.positional[] | {offset: ., status: 500, headers: {"Retry-After": "1800"}}]' --jsonargs "$@" >rules.new
  mv rules.new rules
}

is_failing() { # EVENT
  jq -r 'select(.cause == "deferred" and .error) | "\(.order_id):\(.order_status)"' "$journal" | grep -qx "$1"
}

has_lag() { # COUNT
  [ "$(jq -s 'map(select(.event == "tracker.metrics")) | last.metadata.lag' "$log")" = "$1" ]
}

# defer_payment: `created` of A is processed, and its `paid` fails, as do the next two records.
defer_payment() {
  export TRACKER_METRICS_INTERVAL_SECONDS=1
  begin_deferring
  fail_for_long 1 2 3
  send A:created A:paid
  start_tracker
  wait_for is_failing A:paid
}

stop_tracker() {
  kill "$tracker"
  ends_with 0 "$tracker"
}

# begin_refund [OPTION]...: refunds A in the background, and returns when the command waits for the trackers.
begin_refund() {
  start_in_background refund.out "$ROOT/bin/monitor" --refund A "$@"
  refund=$started_pid
  wait_for grep -q 'waiting up to a minute' refund.out
}

closings() {
  jq -r 'select(.event_type == "order.closed") | "\(.id):\(.note)"' "$journal.actions" | paste -sd ,
}

# bats test_tags=short
@test "a refund exits with 0, and a repeat spares the shop's refunded, but asks for a look while that is unfinished" {
  defer_payment
  run -0 monitor --refund A
  [[ $output =~ 'A is closed, and the tracker has confirmed it.'.*created\ +processed.*paid\ +given\ up ]]
  [ "$(closings)" = A:refunded ]
  wait_for has_lag 0
  run -0 monitor --refund A
  says 'A was already given up'

  send A:refunded
  wait_for is_failing A:refunded
  run -3 monitor --refund A
  says 'look at order A: this only repeats an earlier give-up'
  answer
  monitor --retry-now
  wait_for lines_are '.outcome == "processed"' A:created A:refunded
  wait_for has_lag 0
  run -0 monitor --refund A
  [[ $output != *--new-since* ]]
}

@test "a repeat asks for a look while records wait in Kafka, and prints the command for a second refund" {
  defer_payment
  run -0 monitor --refund A
  monitor --pause 30m
  send A:shipped
  wait_for has_lag 1
  run -3 monitor --refund A --note 'by phone'
  says 'may wait unread in Kafka'
  PATH=$ROOT/bin:$PATH run -0 bash -c "$(grep '^  monitor .*--new-since .*--refund A' <<<"$output")"
  [ "$(closings)" = 'A:refunded,A:by phone' ]
  monitor --resume
  wait_for has_outcomes A:created A:paid A:shipped
  [ "$(requested | grep -c shipped)" -eq 0 ]
}

@test "a refund asks for a look at an unknown id, at an event that may be booked, and at a final status that it gave up" {
  defer_payment
  jq '. + [{offset: 4, close: true}]' rules >rules.new
  mv rules.new rules
  send B:paid B:refunded C:paid
  wait_for is_failing C:paid
  wait_for grep -q '"order_status":"refunded"' "$journal"
  run -3 monitor --refund A --refund Z
  says 'look at order Z: no journal has this id; if it is wrong, --unclose takes the refund back'
  [[ $output != *'look at order A'* ]]
  run -3 monitor --refund B
  says 'look at order B: an event with a final status is given up'
  run -3 --separate-stderr monitor --refund C --json
  [ "$(jq -c '[.id, .is_confirmed, .may_be_booked]' <<<"$output")" = '["C",true,true]' ]
  [[ $stderr == *'look at order C: an event may be booked'* ]]
}

@test "a refund waits for a tracker that starts, and reads as one action" {
  defer_payment
  stop_tracker
  begin_refund --json
  start_tracker
  ends_with 0 "$refund"
  [ "$(grep '^{' refund.out | jq -c '[.is_repeat, .is_confirmed, .events[-1].fate]')" = '[false,true,"given up"]' ]
  [ "$(closings)" = A:refunded ]
}

@test "a refund that somebody undoes while it waits is not made again" {
  defer_payment
  stop_tracker
  begin_refund
  monitor --unclose A
  start_tracker
  ends_with 1 "$refund"
  grep 'the refund of order A was undone meanwhile' refund.out
  [ "$(closings)" = A:refunded ]
}

@test "a refund that no tracker confirms exits with 1 after a minute, and a signal ends its waiting" {
  defer_payment
  stop_tracker
  run -1 faketime -f '+0 x20' "$ROOT/bin/monitor" --refund A
  says 'no tracker runs'
  says ' --refund A --note refunded'
  [ "$(grep -c retry.order_given_up "$journal.actions")" -eq 1 ]
  begin_refund
  kill "$refund"
  ends_with 143 "$refund"
  grep 'the refund is recorded, but not confirmed' refund.out
}

@test "a wrong refund records nothing" {
  begin_deferring
  send A:created
  drain
  run -2 monitor --refund
  run -2 monitor --refund --json
  run -2 monitor --refund A --order B
  run -2 monitor --refund A --close
  run -2 monitor --refund A --new-since 2h
  run -2 monitor --refund A --service other
  run -1 monitor --refund A B
  [ ! -s "$journal.actions" ]
}

@test "--close with --give-up records nothing and names --refund, whatever else the command has" {
  local more
  defer_payment
  for more in '--note refunded' '--note refunded --ensure' '--ensure --json --new-since 2026-01-01T00:00:00Z'; do
    # shellcheck disable=SC2086
    run -2 monitor $more --close --order A --give-up
    says 'run --refund ID instead'
  done
  [ ! -s "$journal.actions" ]
}
