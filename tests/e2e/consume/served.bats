#!/usr/bin/env bats
# Unserved partitions on a real Kafka. SERVED_SCENES may name some of the scenes in machines/served.py.
# unit/monitor/health/test_served.c has many more on a fake clock.

load ../../support/common
load ../../support/kafka

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

@test "a stranger, a lost permission and a refused join page with their cause, and their healthy twins do not" {
  cd "$BATS_TEST_TMPDIR" || return
  # shellcheck disable=SC2086 # several arguments
  /usr/bin/python3 -B "$BATS_TEST_DIRNAME/machines/served.py" ${SERVED_SCENES-}

  cat ./*/*/*/tracker.log | /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/log.schema.json"
}
