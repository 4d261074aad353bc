#!/usr/bin/env bats
# The monitor's answers on random histories, against the oracle in tests/stress/model. Without Kafka. The seeds are the same
# each time, so that a failure comes from the last change. For other seeds: tests/stress/model/check.py --help.

load ../../support/common

check() { # ARGUMENT...
  TMPDIR=$BATS_TEST_TMPDIR "$ROOT/tests/stress/model/check.py" "$@"
}

# bats test_tags=short
@test "with trackers, a watcher and a trace, all views have the oracle's answers, also after reading in steps" {
  check --first-seed 2 --seeds 1 --orders 120 views steps
}

# bats test_tags=short
@test "each filter selects the same on the command line, in routes, CSV and previews, also with --since" {
  check --seeds 1 --orders 100 filters since
}

@test "so it does with trackers and a watcher" {
  check --first-seed 1 --seeds 3 --orders 100 filters since
}

@test "all views have the oracle's answers on many histories" {
  check --first-seed 4 --seeds 8 --orders 150 views
}

@test "reading while files grow, rotate and vanish gives the same answers as reading them at once" {
  check --first-seed 4 --seeds 8 steps
}

@test "a new monitor and a running one have the same alarms around rotations" {
  TMPDIR=$BATS_TEST_TMPDIR "$ROOT/tests/stress/model/rotations.py"
}

@test "strange lines, and a store of other settings, give the answers of a new store" {
  check --first-seed 1 --seeds 2 mess settings
}

@test "a store that is deleted, damaged or turned off gives the same answers" {
  check --seeds 3 damage
}

@test "monitors that are killed, or that run at the same time, give the same answers" {
  check --first-seed 2 --seeds 1 --orders 2000 kills together
}

@test "a full disk gives a clear message and no wrong answer" {
  check --first-seed 2 --seeds 1 --orders 1000 full_disk
}

@test "with two kinds of orders, weekends and rotation, the stuck orders are overdue and the healthy ones are not" {
  TMPDIR=$BATS_TEST_TMPDIR "$ROOT/tests/stress/model/waits.py"
}
