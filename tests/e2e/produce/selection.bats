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

@test "--edit corrects all refused events of an order at once, or none" {
  TMPDIR=$BATS_TEST_TMPDIR python3 -B "$BATS_TEST_DIRNAME/correcting.py"
}
