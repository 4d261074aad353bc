#!/usr/bin/env bats
# The pace, judged on a table of model endpoints. It needs no Kafka, and its clock is a fake.

load ../../support/common

@test "each model endpoint gets the orders, repeats and refused requests that the file of figures has" {
  "$ROOT/build/pace-table" >"$BATS_TEST_TMPDIR/figures"
  diff "$ROOT/tests/stress/pace/figures" "$BATS_TEST_TMPDIR/figures" ||
    fail "if the new figures are better, keep them: build/pace-table >tests/stress/pace/figures"
}
