#!/usr/bin/env bats
# Each output passes on that a journal file is missing. Without Kafka.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/lines

KEY=0123456789abcdef0123

# Three files of an hour each. The middle one has a refusal that is open for too long.
setup() {
  cd "$BATS_TEST_TMPDIR" || return
  monitor=$ROOT/bin/monitor
  MONITOR_NOW=$(now_ms)
  export MONITOR_NOW MONITOR_INDEX_FOLDER=cache MONITOR_REFUSED_WARN_AFTER=30m
  journal 12 1 >all
  lines 1,8 7200 >tracker.events.2
  lines 9,10 3600 >tracker.events.1
  lines 11,12 1 >tracker.events
}

lines() { # RANGE SECONDS_AGO
  sed -n "$1p" all | jq -c --arg at "$(stamp $((MONITOR_NOW - $2 * 1000)))" '.timestamp = $at'
}

teardown() {
  end_background
}

@test "the command line names a file that is missing in the middle, also with a new store" {
  run -1 "$monitor" --check
  rm tracker.events.1
  run -3 "$monitor" --check
  [[ $output == 'UNKNOWN reader a part of the journal is missing'* ]]
  "$monitor" --json | jq -e '.coverage.level == "hole" and .coverage.lost_refusals == 1 and (.refusals.is_complete | not)'
  run -0 "$monitor" --metrics
  [[ $output == *'health{rule="reader"} 3'* && $output != *$'\norder_tracker_open_refusals '* ]]
  run -0 --separate-stderr "$monitor" --orders --json
  [[ $output == *'"is_complete":false'* && $stderr == *'1 open refusal is no longer shown'* ]]
  rm -r cache
  run -1 --separate-stderr "$monitor" --sql 'SELECT count(*) FROM refusals' --csv
  [[ $stderr == *'orders/0 @8 to @9 are missing'* && $stderr != *'no longer shown'* ]]
  rm tracker.events.2
  run -0 "$monitor" --check
}

@test "a text answer says on standard output that a part of the journal is missing" {
  local closing='This covers only the history that could be read.' question
  local questions=(refused 'refused --by-cause' orders overdue 'orders --customer nobody')
  for question in "${questions[@]}"; do
    # shellcheck disable=SC2086 # several words
    run -0 --separate-stderr "$monitor" $question
    [[ $output != *"$closing"* ]]
  done
  rm tracker.events.1
  for question in "${questions[@]}"; do
    # shellcheck disable=SC2086
    run --separate-stderr "$monitor" $question
    [ "${output##*$'\n'}" = "$closing" ] || fail "$question: $output"
    # shellcheck disable=SC2086
    run --separate-stderr "$monitor" $question --json
    [[ $output != *"$closing"* ]]
  done
}

@test "a running monitor sends no recovery when the file of an alarm cannot be read, and marks its answers" {
  chat=$(reserve_port)
  start_in_background chat.out python3 "$ROOT/tests/support/chat_server.py" "$chat"
  wait_for connects "127.0.0.1:$chat"
  port=$(reserve_port)
  MONITOR_NOTIFY_URL=http://127.0.0.1:$chat/hook MONITOR_NOTIFY_AFTER_SECONDS=0 MONITOR_PAGE_KEY=$KEY \
    start_in_background out "$monitor" --listen "127.0.0.1:$port"
  wait_for has_lines messages 1
  mv tracker.events.1 tracker.events.1.xz
  wait_for has_lines messages 2
  jq -rs '.[1].text' messages | grep -F 'a part of the journal cannot be read'
  run -1 grep -F tracker.events messages
  curl -sS -D headers -o /dev/null -b "order-monitor-$port=$KEY" "http://127.0.0.1:$port/list.csv?refused"
  grep -i '^History-Coverage: hole' headers
  grep -F 'filename=refused-incomplete.csv' headers
  mv tracker.events.1.xz tracker.events.1
  wait_for has_lines messages 3
  [ "$(jq -r .verdict messages | xargs)" = 'WARN UNKNOWN WARN' ]
}

started() { # GROUP SECONDS_AGO
  jq -nc --arg at "$(stamp $((MONITOR_NOW - $2 * 1000)))" --arg group "$1" \
    '{timestamp: $at, level: "INFO", event: "tracker.started", message: "tracker started", metadata: {group: $group}}'
}

coverage() {
  "$monitor" --json | jq -r .coverage.level
}

@test "offsets that a change of the group has left out are no hole, if the log shows that change between the files" {
  rm tracker.events.1
  { started old 9000 && started old 1800; } >tracker.log
  [ "$(coverage)" = hole ]
  { started old 9000 && started new 8000 && started new 1800; } >tracker.log
  [ "$(coverage)" = hole ]
  { lines 11 1000 && lines 12 1; } >tracker.events
  { started old 9000 && started new 500; } >tracker.log
  [ "$(coverage)" = hole ]
  started old 90000 | gzip >tracker.log.2.gz
  touch -d yesterday tracker.log.2.gz
  started new 1800 >tracker.log
  [ "$(coverage)" = whole ]
  run -0 "$monitor" --sql 'SELECT 1'
  rm tracker.log.2.gz
  [ "$(coverage)" = hole ]
  started new 1800 | jq -c '.event = "journal.opened" | .metadata = {previous_group: "old"}' >tracker.log
  [ "$(coverage)" = whole ]
}

gaps_of() { # a report on standard input
  jq -r '[.reasons[] | select(.rule == "integrity") | .level] | first // "ok"'
}

@test "a running monitor and a new one agree on offsets that are lost at a rotation" {
  local case ago level
  running() { curl -sS -b "order-monitor-$port=$KEY" "http://127.0.0.1:$port/json"; }
  has_read() { [ "$(running | jq '.partitions[0].offset')" = "$1" ]; }
  for case in '60 warn' '3600 ok'; do
    read -r ago level <<<"$case"
    rm tracker.events*
    lines 1,8 "$ago" >tracker.events
    port=$(reserve_port)
    MONITOR_INDEX_FOLDER=cache$ago MONITOR_PAGE_KEY=$KEY start_in_background out "$monitor" --listen "127.0.0.1:$port"
    wait_for has_read 7
    mv tracker.events tracker.events.1
    lines 11,12 1 >tracker.events
    wait_for has_read 11
    [ "$(running | gaps_of)" = "$level" ]
    [ "$("$monitor" --json | gaps_of)" = "$level" ]
  done
}

@test "a file that is missing by its number is a hole and no gap, however short its time was" {
  lines 1,8 60 >tracker.events.2
  rm tracker.events.1
  [ "$("$monitor" --json | gaps_of)" = ok ]
  [ "$(coverage)" = hole ]
}

@test "the rules get only the end of a large rotated file, also if it is compressed" {
  rm tracker.events.2
  lines 1 7200 | jq -c '.kafka_partition = 5' >tracker.events.1
  lines 10 3600 | jq -c '.padding = "x" * 10000 | . as $line | range(500) | $line' >>tracker.events.1
  [ "$("$monitor" --json | jq -c '[.partitions[].p]')" = '[0]' ]
  gzip -1 tracker.events.1
  [ "$("$monitor" --json | jq -c '[.partitions[].p]')" = '[0]' ]
}

@test "the oldest file changes no verdict if it cannot be read, also with a new time, and hides no other hole" {
  local how
  lines 11,12 1 | jq -c 'del(.dlq)' >tracker.events
  export MONITOR_REFUSED_WARN_AFTER=5h
  mv tracker.events.2 plain
  for how in 'cp plain tracker.events.2.xz' 'gzip <plain | head -c 12 >tracker.events.2.gz' 'ln -s nowhere tracker.events.2'; do
    eval "$how"
    "$monitor" --json | jq -e '.health != "unknown" and any(.notes[]; .note == "unread_file") and (.refusals.is_complete | not)' ||
      fail "$how: $("$monitor" --check)"
    rm tracker.events.2*
  done
  mv plain tracker.events.2
  mv tracker.events.1 tracker.events.3.xz
  run -3 "$monitor" --check
}

@test "without a journal no question gives an empty list as a success, even if the log is there" {
  local question
  rm tracker.events*
  started orders 5 >tracker.log
  for question in orders overdue refused 'refused --by-cause' incidents routes services 'orders --status paid --json'; do
    # shellcheck disable=SC2086
    run -1 "$monitor" $question
  done
}

@test "a late line neither makes a hole nor hides one, also when it is read from the store" {
  local deferred='del(.outcome) + {event_type: "journal.skip", cause: "deferred", from: .kafka_offset, to: (.kafka_offset + 1)}'
  { lines 1 7200 | jq -c "$deferred"; lines 2,8 7200; } >tracker.events.2
  { lines 1 1 | jq -c '. + {late: true}'; lines 11,12 1; } >tracker.events
  for _ in new kept; do
    "$monitor" --json | jq -e '.coverage.level == "whole" and .retrying_orders.orders == 0 and .partitions[0].gaps == 0'
  done
  rm tracker.events.1
  "$monitor" --json | jq -e '.coverage.level == "hole"'
  rm tracker.events.2
  "$monitor" --json | jq -e '.coverage.level == "whole"'
}
