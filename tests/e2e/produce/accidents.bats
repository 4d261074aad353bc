#!/usr/bin/env bats
# Whatever has happened to a shop, a redrive sends only what it can prove. The tests are in accidents.py.

load ../../support/common
load ../../support/kafka

setup_file() {
  use_kafka
  local own=$KAFKA_DIR
  KAFKA_DIR=$BATS_FILE_TMPDIR/other
  run_kafka "$(reserve_port)"
  OTHER_BROKER=$("$ROOT/scripts/local_kafka.sh" address "$KAFKA_DIR")
  export OTHER_BROKER
  KAFKA_DIR=$own
}

teardown_file() {
  "$ROOT/scripts/local_kafka.sh" stop "$BATS_FILE_TMPDIR/other"
  stop_kafka
}

check() { # CLASS
  TMPDIR=$BATS_TEST_TMPDIR python3 -B "$BATS_TEST_DIRNAME/accidents.py" "$@"
}

@test "after accidents in a traced shop, each refusal is processed once or is open with a reason" {
  check Traced
}

@test "after accidents around our tracker, that holds, too" {
  check Tracked
}

@test "a redrive with --ask holds back what a person has not agreed to" {
  TMPDIR=$BATS_TEST_TMPDIR python3 -B "$BATS_TEST_DIRNAME/asking.py"
}
