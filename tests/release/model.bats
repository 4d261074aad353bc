#!/usr/bin/env bats
# More random histories than e2e/monitor/model*.bats have.

load ../support/common
load ../support/model

@test "the monitor has the oracle's answers on six more histories, with each property" {
  check --first-seed "$SEED" --seeds 6
}
