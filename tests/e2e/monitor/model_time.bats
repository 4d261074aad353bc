#!/usr/bin/env bats
# As model.bats, while time passes and the files change.

load ../../support/common
load ../../support/model

@test "reading while files grow, rotate and vanish gives the same answers as reading them at once" {
  check --first-seed 4 --seeds 8 steps
}

@test "a new monitor and a running one have the same alarms around rotations" {
  TMPDIR=$BATS_TEST_TMPDIR "$ROOT/tests/stress/model/rotations.py"
}

@test "with two kinds of orders, weekends and rotation, the stuck orders are overdue and the healthy ones are not" {
  TMPDIR=$BATS_TEST_TMPDIR "$ROOT/tests/stress/model/waits.py"
}
