#!/usr/bin/env bats
# `monitor failures` with a real tracker and an endpoint.

# flow.bash sets these variables; jq uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

KEY=0123456789abcdef

monitor() {
  timeout "$WAIT_SECONDS" "$ROOT/bin/monitor" "$@"
}

# fail_with RULE...: each is "STATUS:ERROR:OFFSET,OFFSET". An empty error means no body.
fail_with() {
  jq -n '[$ARGS.positional[] | split(":") as [$status, $error, $offsets] | $offsets | split(",")[] |
    {offset: tonumber, status: ($status | tonumber), body: (if $error == "" then "" else {error: $error} | tojson end)}]' \
    --args "$@" >rules.new
  mv rules.new rules
}

# rows [OPTION]...: prints each cause with its events: all, healed, retrying, processed, dismissed and open.
rows() {
  monitor failures --json "$@" |
    jq -r 'select(.outage_ms == null) | "\(.cause): \(.events) \(.healed) \(.retrying) \(.processed) \(.dismissed) \(.open)"' | sort
}

rows_are() { # ROW...
  [ "$(rows --since 1h)" = "$(printf '%s\n' "$@" | sort)" ]
}

# run_printed CAUSE MEMBER: runs the command that this row has.
run_printed() {
  PATH=$ROOT/bin:$PATH bash -c "$(monitor failures --json | jq -r "select(.cause == \"$1\").$2")" </dev/null
}

# bats test_tags=short
@test "each event counts once, under its cause and its fate, and the printed commands take just their row" {
  begin_deferring
  fail_with '500:the ledger is locked:0,1,2,3' '422:no postcode:4,5,6' '422::7' '400::8'
  jq '. + [{offset: 9, attempt: 1, status: 500}]' rules >rules.new
  mv rules.new rules
  send {A,B,C,D,E,F,G,H,I,J,K}:paid
  start_tracker
  wait_for rows_are 'the ledger is locked: 4 0 4 0 0 0' 'no postcode: 3 0 0 0 0 3' 'answered 422: 1 0 0 0 0 1' \
    'answered 400: 1 0 0 0 0 1' 'null: 1 1 0 0 0 0'
  [ "$(monitor failures --json | jq -s 'map(select(.last == null and .events > 0)) | length')" -eq 1 ]
  [[ $(run_printed 'the ledger is locked' list) == *'4 events are retrying'* ]]
  monitor retrying --by-cause --json | jq -se 'map([.cause, .events]) == [["the ledger is locked", 4]]'
  [[ $(monitor retrying --by-cause --cause postcode) == 'No event is retrying in this selection'* ]]

  monitor --give-up --order A
  monitor --refund B
  monitor --dismiss --order E
  answer
  monitor --retry-now
  wait_for rows_are 'the ledger is locked: 4 2 0 0 1 1' 'no postcode: 3 0 0 0 1 2' 'answered 422: 1 0 0 0 0 1' \
    'answered 400: 1 0 0 0 0 1' 'null: 1 1 0 0 0 0'

  run_printed 'the ledger is locked' redrive
  run_printed 'no postcode' redrive
  run_printed 'answered 422' dismiss
  wait_for rows_are 'the ledger is locked: 4 2 0 1 1 0' 'no postcode: 3 0 0 2 1 0' 'answered 422: 1 0 0 0 1 0' \
    'answered 400: 1 0 0 0 0 1' 'null: 1 1 0 0 0 0'
  run -0 monitor failures
  [ "$(grep -m 1 '^[0-9]' <<<"$output")" = '1 event: answered 400' ]
  [[ ${lines[-1]} == '10 events have failed: 3 healed by a retry, 3 sent again and processed, 3 dismissed or given up, 1 open' ]]
  [ "$(rows --order C)" = 'the ledger is locked: 1 1 0 0 0 0' ]
  [[ $(monitor failures --csv --cause ledger) == *$'\n''"the ledger is locked",,'*',4,2,0,1,1,0,'* ]]

  port=$(reserve_port)
  MONITOR_PAGE_KEY=$KEY start_in_background monitor.out "$ROOT/bin/monitor" --listen "$port"
  wait_for route_agrees
}

banner_has() { # TEXT
  curl -s "127.0.0.1:$port/overview?key=$KEY" | jq -e --arg text "$1" 'any(.concerns[]; .cause // .text // "" | contains($text))'
}

has_example() { # TEXT
  monitor failures --json | jq -e -s --arg text "$1" 'any(.example_text == $text)'
}

@test "a cause that hides a value of the order has a real example, while it is retrying and afterwards" {
  begin_deferring
  fail_with '500:kard does not answer:0' '422:kard says no:1'
  send {A,B,C}:paid
  start_tracker -s tracker.metrics_interval_seconds=1
  wait_for rows_are '# does not answer: 1 0 1 0 0 0' '# says no: 1 0 0 0 0 1'
  [[ $(monitor failures) == *$'1 event: # says no\n    example     kard says no\n'* ]]
  [[ $(monitor retrying --by-cause) == *'example     kard does not answer'* ]]
  [[ $(monitor failures --csv) == *',"kard does not answer"'* ]]
  port=$(reserve_port)
  MONITOR_PAGE_KEY=$KEY start_in_background monitor.out "$ROOT/bin/monitor" --listen "$port"
  wait_for banner_has '; example: kard says no'
  wait_for banner_has '; example: kard does not answer'
  answer
  monitor --retry-now
  wait_for rows_are '# does not answer: 1 1 0 0 0 0' '# says no: 1 0 0 0 0 1'
  has_example 'kard does not answer'
  run -1 grep kard "$log"
}

route_agrees() {
  [ "$(curl -s "127.0.0.1:$port/failures?key=$KEY")" = "$(monitor failures --json)" ]
}

outage_is() { # JQ_CONDITION
  monitor failures --since 1h --json | jq -e -s "length == 1 and (.[0] | .outage_ms > 0 and .events == 0 and $1)"
}

@test "a handler that cannot start is an outage, also when it is over and the log is rotated" {
  begin_deferring
  export PROCESSOR_KIND=command
  export PROCESSOR_COMMAND="[ -e repaired ] || { echo no database >&2; exit 1; }; exec jq --unbuffered -c '{id, result: \"ok\"}'"
  start_tracker
  wait_for has_logged processor.ended
  send A:paid
  wait_for outage_is '.last == null and (.cause | test("^outage of the handler.*no database"))'
  touch repaired
  wait_for has_outcomes A:paid
  wait_for outage_is '.last > .first'
  outage_is ".last <= $(jq -s 'map(select(.event == "processor.available"))[-1].timestamp' "$log")"
  kill "$tracker"
  ends_with 0 "$tracker"
  mv "$log" "$log.1"
  : >"$log"
  [[ $(faketime '+5 hours' "$ROOT/bin/monitor" failures --since 12h) == 'outage of the handler'*'it is over'* ]]
  [[ $(faketime '+5 hours' "$ROOT/bin/monitor" failures --after 12h) == 'outage of the handler'* ]]
  [[ $(faketime '+5 hours' "$ROOT/bin/monitor" failures --before 12h) == 'No failure is known'* ]]
  [[ $(faketime '+5 hours' "$ROOT/bin/monitor" failures --since 1h) == 'No failure is known'* ]]
}

@test "a later look leaves old failures out, but counts what is still retrying and names what is still open" {
  begin_deferring
  fail_with '500:the ledger is locked:0' '422:no postcode:1'
  send {A,B,C}:paid
  start_tracker
  wait_for rows_are 'the ledger is locked: 1 0 1 0 0 0' 'no postcode: 1 0 0 0 0 1'
  run -0 faketime '+3 hours' "$ROOT/bin/monitor" failures --since 1h
  [[ $output == *'1 event: the ledger is locked'*'1 other refusal is open'* ]]
  [[ $output != *postcode* ]]
}
