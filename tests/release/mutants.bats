#!/usr/bin/env bats

load ../support/common

@test "a test fails for each rule that the table of mutants breaks" {
  "$ROOT/tests/stress/mutants/run.sh"
}
