#!/usr/bin/env bats
# The soak that takes too long for each run of CI. soak.bats has two light ones, and the tests of the oracle.

# bats sets the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

load ../../support/common

# Three brokers cause nearly all errors that one broker causes, and also lose leaders one by one. Sometimes the soak
# kills all three, so that there is no Kafka at all. Each start of a tracker takes one of the two processors. The faults
# are the same each time, so that a failure comes from the last change; other seeds are for `make soak`. The run goes on
# until each kind of fault has met retrying orders, which can take ten minutes.
@test "kills, freezes, rebalances and full disks, with a wild command, a wild endpoint and the default retries: nothing lost, doubled or disordered" {
  run timeout --signal=TERM --kill-after=60 1500 python3 "$ROOT/tests/stress/soak/soak.py" --minutes 1 --seed 1 \
    --processor command,http
  [ "$status" -eq 0 ] || fail "$output"
}
