#!/usr/bin/env bats
# More drawn days than e2e/consume/days.bats has. A failed day stays in build/days.

load ../support/common
load ../support/kafka

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

@test "the five rules of the guarantee hold on twelve more days" {
  mkdir -p "$ROOT/build/days"
  cd "$ROOT/build/days" || return
  seq "$SEED" $((SEED + 11)) | xargs /usr/bin/python3 -B "$ROOT/tests/e2e/consume/machines/days.py" --long --jobs 6 >"$BATS_TEST_TMPDIR/counts" ||
    fail "$(<"$BATS_TEST_TMPDIR/counts")"
  grep -qE '[1-9][0-9]* +outages that lasted' "$BATS_TEST_TMPDIR/counts" # or the judge would no longer recognize their alarms
}
