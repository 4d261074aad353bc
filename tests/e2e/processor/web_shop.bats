#!/usr/bin/env bats
# A bad day in a shop with a real web application. web_shop/scenes.py says what happens, and what a person must then see.

load ../../support/common
load ../../support/kafka

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

@test "a bad day costs no order, and the monitor is right all day, in quiet and busy shops, by default and with retry.keep_trying off" {
  TMPDIR=$BATS_TEST_TMPDIR python3 -B "$BATS_TEST_DIRNAME/web_shop/run.py"
}
