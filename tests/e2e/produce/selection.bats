#!/usr/bin/env bats
# What is selected is what is sent. The tests are in selection.py.

load ../../support/common
load ../../support/kafka

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

check() { # CLASS
  TMPDIR=$BATS_TEST_TMPDIR python3 -B "$BATS_TEST_DIRNAME/selection.py" "$1"
}

check_with_release() { # COMMIT TEST
  local producer
  git -C "$ROOT" cat-file -e "$1" || skip 'needs the history of git'
  producer=$("$ROOT/tests/released/build.sh" "$1" producer)
  RELEASED_PRODUCER=$producer check "$2"
}

@test "on random histories, list, preview, printed commands, page and Kafka have the same refusals" {
  check Property
}

@test "a redrive records who has sent what, and sends nothing of a closed order" {
  check Recording
}

@test "a second redrive repeats nothing, and a failed send loses nothing" {
  check Mishaps
}

@test "what happens during a redrive counts, and a missing topic that it does not need does not" {
  check Meanwhile
}

@test "a send with --to counts only for those whom it can reach" {
  check Diverted
}

@test "--edit, --from-journal and --input send the right record to the right topic, once" {
  check Correcting
}

@test "the producer of the last release and this one take turns, and send each record once" {
  check_with_release "$(<"$ROOT/tests/released/last")" Progress.test_the_last_release_and_this_one_take_turns_and_send_each_record_once
}

# bats test_tags=costly
@test "the producer of 0.6.0 and this one take turns, and send each record once" {
  check_with_release 0a5d9fd4 Progress.test_the_last_release_and_this_one_take_turns_and_send_each_record_once
}

# bats test_tags=costly
@test "the producer of 0.5.0 and this one take turns, and send each record once" {
  check_with_release e6a4ea6c Progress.test_a_release_that_cannot_read_the_file_of_actions_repeats_nothing
}

@test "--edit corrects all refused events of an order at once, or none" {
  TMPDIR=$BATS_TEST_TMPDIR python3 -B "$BATS_TEST_DIRNAME/correcting.py"
}
