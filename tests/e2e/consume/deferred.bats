#!/usr/bin/env bats
# What a user sees of retry.keep_trying. The schedule and the position have unit tests, processor/web_shop.bats has whole
# outages, and journal/released.bats lets the last release take deferred orders over.

# flow.bash sets these variables; jq uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

matches() { # SCHEMA FILE
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/$1.schema.json" <"$2"
}

# requests_are EVENT...: the endpoint has got these since forget_requests, in this sequence. An immediate repeat counts once.
requests_are() {
  requested | uniq | diff <(printf '%s\n' "$@") -
}

set_topic() { # NAME=VALUE
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" config "$KAFKA_TOPIC" "$1"
}

# preflight_finds NAME: prints the finding with this name, and fails if there is none.
preflight_finds() {
  { "$ROOT/bin/tracker" --preflight --porcelain || :; } | grep -F "$1"
}

# bats test_tags=short
@test "a failing order waits with its later events while others go on, a restart repeats nothing, and a repair heals it" {
  begin_deferring
  answer 1 500
  send A:created A:paid B:created A:shipped B:paid
  start_tracker
  wait_for has_outcomes A:created B:created B:paid
  wait_for has_deferred A:paid A:shipped
  kill "$tracker"
  ends_with 0 "$tracker"
  [ "$(committed)" -eq 1 ]
  matches state "$journal.state"
  jq -e '.partitions[0] | .next == 5 and has("deferred")' "$journal.state"
  [ "$(requested | grep -c A:shipped)" -eq 0 ]

  forget_requests
  start_tracker
  wait_for has_lines requests 1
  answer
  wait_for has_outcomes A:created B:created B:paid A:paid A:shipped
  kill "$tracker"
  ends_with 0 "$tracker"
  requests_are A:paid A:shipped
  [ "$(committed)" -eq 5 ]
  [ "$(count_where '.outcome == "processed" and .late')" -eq 2 ]
  [ "$(count_records "$DLQ_TOPIC")" -eq 0 ]
  has_logged record.deferred
  matches journal "$journal"
  matches log "$log"
}

@test "--drain tries a deferred order once, and says what stays open" {
  begin_deferring
  answer 0 500
  send A:paid A:shipped B:paid
  run -0 "$ROOT/bin/tracker" --drain
  [[ $output == *'2 records are still retrying; the next run tries them again'* ]] || fail "$output"
  has_outcomes B:paid

  forget_requests
  run -0 "$ROOT/bin/tracker" --drain
  [[ $output == *'2 records are still retrying'* ]] || fail "$output"
  [ "$(requested)" = A:paid ]

  answer
  run -0 "$ROOT/bin/tracker" --drain
  [[ $output != *'still retrying'* ]] || fail "$output"
  has_outcomes B:paid A:paid A:shipped
  [ "$(committed)" -eq 3 ]
}

# is_noted TEXT: --preflight and the start both say this about the topic, and the tracker processes its orders.
is_noted() {
  wait_for preflight_finds "$1" # the broker takes a moment to apply a topic's setting
  run -0 "$ROOT/bin/tracker" --preflight
  grep -E "^note +retry.keep_trying: .*$1" <<<"$output" || fail "$output"
  drain
  logged topic.short_lived | grep "$1"
  has_outcomes A:paid
}

@test "a compacted topic gets a warning, and prevents no start" {
  begin_deferring
  echo '{"id":"A","status":"paid"}' | kcat -P -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -k A
  set_topic cleanup.policy=compact
  is_noted "the topic $KAFKA_TOPIC is compacted"
}

@test "a failing order is retried for at most half of the topic's retention" {
  begin_deferring
  send A:paid
  set_topic retention.ms=3600000
  is_noted 'retried for only 30m'
  answer 1 500
  send B:paid
  drain
  jq -s -e 'def seconds: .[:19] + "Z" | fromdate;
    map(select(.cause == "deferred") | (.until | seconds) - (.since | seconds)) | unique == [1800]' "$journal"
  set_topic retention.ms=-1
  has_no_note() { ! preflight_finds retry.topic; }
  wait_for has_no_note
}

@test "--preflight names what to raise if a stop is too short for processor.timeout_ms" {
  begin_deferring
  PROCESSOR_TIMEOUT_MS=25000 run -1 preflight_finds handler.stop
  PROCESSOR_TIMEOUT_MS=60000 preflight_finds handler.stop | grep 'set it to 62000, .* 72 s to stop: TimeoutStopSec'
  PROCESSOR_TIMEOUT_MS=60000 TRACKER_DRAIN_TIMEOUT_MS=62000 run -1 preflight_finds handler.stop
}

@test "--preflight has a note if a handler's failing order would be given up within a minute" {
  begin_deferring
  run -1 preflight_finds retry.short
  RETRY_KEEP_TRYING=30s preflight_finds retry.short | grep -F 'after about 30.0 s'
  unset RETRY_INITIAL_DELAY_MS
  export RETRY_KEEP_TRYING=off
  run -0 "$ROOT/bin/tracker" --preflight
  grep -E '^note +retry.keep_trying: .* after about 0.3 s; .* set retry.keep_trying' <<<"$output" || fail "$output"
  RETRY_MAX_ATTEMPTS=8 RETRY_INITIAL_DELAY_MS=1000 RETRY_MAX_DELAY_MS=30000 run -1 preflight_finds retry.short
  unset PROCESSOR_URL
  PROCESSOR_KIND=simulate run -1 preflight_finds retry.short
}

conflict_notes() {
  local report
  report=$("$ROOT/bin/monitor" --once --json) || return
  jq -c '[.. | objects | select(.note? == "conflict")]' <<<"$report"
}

has_conflict_note() {
  conflict_notes | jq -e '.[]'
}

has_no_conflict_note() {
  [ "$(conflict_notes)" = '[]' ]
}

# lose_response [TRACKER_OPTION]...: the endpoint reads A:paid from a reused connection and closes that. Each repeat gets 409.
lose_response() {
  begin_deferring
  echo '[{"offset": 1, "reused": true, "attempt": 1, "close": true}, {"offset": 1, "status": 409}]' >rules
  export RETRY_INITIAL_DELAY_MS=100 TRACKER_METRICS_INTERVAL_SECONDS=1
  send A:created A:paid A:shipped
  start_tracker "$@"
  wait_for has_deferred A:paid A:shipped
  [ "$(jq -c 'select(.attempt == 1) | .body | fromjson | .status' requests | grep -c paid)" -eq 2 ]
  wait_for has_conflict_note
}

# The endpoint may have closed the connection before it read the request, and the 409 may mean "not yet".
@test "a 409 after a dropped reused connection is no success, and a person can give the event up and dismiss it" {
  lose_response -s processor.assume_success=any_409
  wait_for grep -q '"attempt": 4' requests # for an assumed success, the tracker would wait, and try only once more
  has_outcomes A:created
  has_conflict_note | grep -F 'give it up and dismiss it'
  "$ROOT/bin/monitor" --give-up --order A
  wait_for has_outcomes A:created A:paid A:shipped
  lines_are '.outcome == "dead_lettered"' A:paid
  "$ROOT/bin/monitor" --dismiss --order A
  has_no_conflict_note
}

@test "409: ok ends the retries after a dropped reused connection, and the order is unconfirmed" {
  lose_response
  has_conflict_note | grep -F 'assume_success: bare_409'
  kill "$tracker"
  ends_with 0 "$tracker"
  start_tracker -s 'processor.statuses=409: ok'
  wait_for lines_are '.outcome == "processed"' A:created A:paid A:shipped
  lines_are .assumed A:paid
  has_no_conflict_note
}

@test "--preflight has a note if many orders share a key that is not empty" {
  begin_deferring
  send A:step{1..25}
  printf '|{"id":"E%s","status":"created"}\n' {1..20} | kcat -P -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -K '|'
  run -1 preflight_finds orders.shared_key
  printf '{"id":"B%s","status":"created"}\n' {1..20} | kcat -P -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -k created
  preflight_finds orders.shared_key | grep -F '20 recent orders'
  run -0 "$ROOT/bin/tracker" --preflight
  PROCESSOR_ORDERING=none run -1 preflight_finds orders.shared_key
}

@test "a simulation ignores the setting, also on a compacted topic" {
  make_topics 1
  set_topic cleanup.policy=compact
  produce -n 5 --invalid-rate 0
  RETRY_KEEP_TRYING=6h RETRY_INITIAL_DELAY_MS=1 SIMULATE_TRANSIENT_RATE=1 drain
  journal_is_exact
  [ "$(count_where '.outcome == "dead_lettered" and .attempts == 3')" -eq 5 ]
  jq -e '.group == env.KAFKA_CONSUMER_GROUP' "$journal.state"
}

# refuse_payment: the endpoint rejects `paid`, and `shipped` is then deferred, as if it failed for want of the payment.
refuse_payment() {
  begin_deferring
  answer 0 422 1 500
  send A:paid A:shipped
  drain
  has_outcomes A:paid
  has_deferred A:shipped
  forget_requests
}

correct_payment() {
  EDITOR='sed -i s/kard/card/' "$ROOT/bin/producer" --redrive --quiet --edit --order A
}

is_marked_as_repair() { # OFFSET
  records "$KAFKA_TOPIC" | grep -E "^0 $1 .*[ ,]dlq\.repair="
}

# payment_overtakes: `paid` was sent again, and is processed although `shipped` still fails.
payment_overtakes() {
  is_marked_as_repair 2
  drain
  [ "$(count_where '.kafka_offset == 2 and .outcome == "processed"')" -eq 1 ]
  has_outcomes A:paid A:paid
  answer
  drain
  has_outcomes A:paid A:paid A:shipped
}

@test "a record that --edit has corrected overtakes a deferred later event of its order" {
  refuse_payment
  correct_payment
  payment_overtakes
}

@test "a record that --from-journal has sent overtakes a deferred later event of its order" {
  export DLQ_ENABLED=false
  refuse_payment
  "$ROOT/bin/producer" --redrive --quiet --from-journal
  payment_overtakes
}

@test "a redrive that finds nothing says that the order is retrying" {
  begin_deferring
  answer 0 500
  send A:paid
  drain
  run -0 "$ROOT/bin/producer" --redrive --order A
  [[ $output == *"producer: order A is retrying"* ]]
  run -0 "$ROOT/bin/producer" --redrive --order B
  [[ $output != *retrying* ]]
}
