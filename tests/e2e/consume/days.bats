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

# The first seed refunds payments that hang on a second topic. The second has a command, the third a group and a trace, and the
# fourth both kinds of loss.
@test "the five rules of the guarantee hold on drawn days" {
  cd "${DAYS_FOLDER:-$BATS_TEST_TMPDIR}" || return
  # shellcheck disable=SC2086 # several arguments
  /usr/bin/python3 -B "$BATS_TEST_DIRNAME/machines/days.py" ${DAYS:-1031 300 117 266} >counts || fail "$(<counts)"

  grep -qE '[1-9][0-9]* +fates' counts # without any, the rule about them would always hold
}
