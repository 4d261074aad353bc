#!/usr/bin/env bats
# The pace and the verdicts, judged on a table of model endpoints. It needs no Kafka, and its clock is a fake.

load ../../support/common

@test "each model endpoint gets the requests and the verdicts that the two tables have" {
  "$ROOT/build/pace-table" --write "$BATS_TEST_TMPDIR"
  for table in figures verdicts; do
    diff -U 4 "$ROOT/tests/stress/pace/$table" "$BATS_TEST_TMPDIR/$table" ||
      fail "if the new $table are better, keep them: build/pace-table --write tests/stress/pace"
  done
}
