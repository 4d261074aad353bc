#!/usr/bin/env bats
# The judge of the drawn days, which days.bats plays. This file needs no Kafka.

load ../../support/common

@test "the judge objects to each broken rule in a made-up diary, and excuses only the named cases" {
  run /usr/bin/python3 -B "$BATS_TEST_DIRNAME/machines/test_judge.py"
  [ "$status" -eq 0 ] || fail "$output"
}
