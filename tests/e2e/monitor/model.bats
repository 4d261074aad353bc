#!/usr/bin/env bats
# The monitor's answers on random histories, against the oracle in tests/stress/model. Without Kafka. The seeds are the same
# each time, so that a failure comes from the last change. For other seeds: tests/stress/model/check.py --help.

load ../../support/common
load ../../support/model

# bats test_tags=short
@test "with trackers, a watcher and a trace, all views have the oracle's answers, also after reading in steps" {
  check --first-seed 2 --seeds 1 --orders 120 views steps
}

@test "each filter selects the same on the command line, in routes, CSV and previews, also with --since" {
  check --seeds 1 --orders 100 filters since
}

@test "so it does with trackers and a watcher" {
  check --first-seed 1 --seeds 3 --orders 100 filters since
}

@test "each command, link and button of a cause selects exactly its refusals" {
  check --seeds 2 --orders 300 causes
}

@test "all views have the oracle's answers on many histories" {
  check --first-seed 4 --seeds 8 --orders 150 views
}
