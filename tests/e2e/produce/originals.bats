#!/usr/bin/env bats
# A redrive sends the original record, to its partition, in its sequence. The tests are in originals.py.

load ../../support/common
load ../../support/kafka

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

check() { # CLASS...
  TMPDIR=$BATS_TEST_TMPDIR python3 -B "$BATS_TEST_DIRNAME/originals.py" "$@"
}

@test "on random histories of a trace, bytes, key, headers, partition and sequence are those of the originals" {
  check Traced Recreated
}

@test "on a random history of our tracker, they are, too" {
  check Tracked
}

@test "a dead letter that differs from its original is sent only if nothing better is left" {
  check Copies
}
