#!/usr/bin/env bats
# Drawn days. DAYS may have other arguments for machines/days.py, and DAYS_FOLDER a folder in which a failed day stays.

load ../../support/common
load ../../support/kafka

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

# With 0.13.0, the first seed finds a refund that misses the second topic, and a double payment. The second has a command,
# and the third a group and a trace. Each finds a rule without bounds.
@test "the five rules of the guarantee hold on drawn days" {
  cd "${DAYS_FOLDER:-$BATS_TEST_TMPDIR}" || return
  # shellcheck disable=SC2086 # several arguments
  /usr/bin/python3 -B "$BATS_TEST_DIRNAME/machines/days.py" ${DAYS:-15915 34864 36996} >counts || fail "$(<counts)"

  grep -qE '[1-9][0-9]* +fates' counts # the judge reads them from a text, which may change
}
