#!/usr/bin/env bats
# The producers of released versions, built from git, take turns with this one in a redrive.

# flow.bash sets these variables; jq uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

build_released() { # COMMIT: sets $released
  git -C "$ROOT" cat-file -e "$1" || skip 'needs the history of git'
  released=$("$ROOT/tests/released/build.sh" "$1" producer)
}

# take_turns COMMIT TEST: runs that test of selection.py, which chooses its own topics and files.
take_turns() {
  build_released "$1"
  env -i PATH="$PATH" LC_ALL="$LC_ALL" KAFKA_BROKER="$KAFKA_BROKER" CACHE_DIRECTORY="$CACHE_DIRECTORY" TMPDIR="$BATS_TEST_TMPDIR" \
    RELEASED_PRODUCER="$released" python3 -B "$BATS_TEST_DIRNAME/selection.py" "Progress.$2"
}

@test "the producer of the last release and this one take turns, and send each record once" {
  take_turns "$(<"$ROOT/tests/released/last")" test_the_last_release_and_this_one_take_turns_and_send_each_record_once
}

@test "the producer of 0.6.0 and this one take turns, and send each record once" {
  take_turns 0a5d9fd4 test_so_does_a_release_that_only_warns
}

@test "the producer of 0.5.0 and this one take turns, and send each record once" {
  take_turns e6a4ea6c test_a_release_that_cannot_read_the_file_of_actions_repeats_nothing
}

resent() {
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -o 600 -f '%k\n' | sort -n
}

# Only with so many scattered dead letters does a redrive store its condition, instead of their offsets.
@test "give-ups that a redrive of 0.14.0 has left for their cause are sent once" {
  local cause='answered 500: the card'
  build_released 73da625f
  begin_deferring
  jq -n '["the card is blocked", "no stock", "no ledger"] | to_entries |
    map({modulo: [3, .key], status: 500, headers: {"Retry-After": "1800"}, body: ({error: .value} | tojson)})' >rules
  send {1000..1599}:paid
  start_tracker
  wait_for are_failing 600
  timeout "$WAIT_SECONDS" "$ROOT/bin/monitor" --give-up --cause answered
  wait_for has_outcomes {1000..1599}:paid
  kill "$tracker"
  ends_with 0 "$tracker"

  "$released" --redrive --quiet --cause stock --cause "$cause"
  [ "$(resent)" = "$(seq 1001 3 1599)" ]
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" commits "$KAFKA_CONSUMER_GROUP-redrive" "$DLQ_TOPIC" | grep not-text
  "$ROOT/bin/producer" --redrive --quiet --cause 'the card' --response 500
  [ "$(resent | wc -l)" -eq 400 ]
  "$ROOT/bin/producer" --redrive --quiet --events elsewhere.events --send unchecked
  "$released" --redrive --quiet
  [ "$(resent)" = "$(seq 1000 1599)" ]
}
