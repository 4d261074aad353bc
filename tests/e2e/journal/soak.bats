#!/usr/bin/env bats
# The shortest possible soak, with both assignors; the oracle checks the result. For a long run:
# `make soak MINUTES=30 SEED=1`.

# bats sets the variables that shellcheck reports as unset, and sees those that a test changes.
# shellcheck disable=SC2030,SC2031,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

@test "the oracle takes a good journal and objects by name to each kind of bad one" {
  run timeout 300 python3 "$ROOT/tests/stress/soak/test_oracle.py"
  [ "$status" -eq 0 ] || fail "$output"
}

# Three brokers cause nearly all errors that one broker causes, and also lose leaders one by one. Sometimes the soak
# kills all three, so that there is no Kafka at all. Each start of a tracker takes one of the two processors. The faults
# are the same each time, so that a failure comes from the last change; other seeds are for `make soak`.
@test "a minute of kills, freezes, rebalances and full disks, with a wild command, a wild endpoint and the default retries: nothing lost, doubled or disordered" {
  run timeout --signal=TERM --kill-after=60 1500 python3 "$ROOT/tests/stress/soak/soak.py" --minutes 1 --seed 1 \
    --processor command,http
  [ "$status" -eq 0 ] || fail "$output"
}

@test "kills, freezes, rebalances and full disks with retry.keep_trying off: nothing lost, doubled or disordered" {
  run timeout --signal=TERM --kill-after=60 1500 python3 "$ROOT/tests/stress/soak/soak.py" --minutes 0.2 --seed 1 --light \
    --brokers 1 --keep-trying off
  [ "$status" -eq 0 ] || fail "$output"
}

# The fault injection has the other assignor, power failures and dlq.enabled: false. The run goes on until a kill, a
# freeze and a full disk have each met deferred records.
@test "kills, freezes, cooperative rebalances and full disks while orders are deferred: each gets one outcome, none too early" {
  run timeout --signal=TERM --kill-after=60 1500 python3 "$ROOT/tests/stress/soak/soak.py" --minutes 0.2 --seed 1 --light \
    --brokers 1 --assignor cooperative-sticky --keep-trying 3s
  [ "$status" -eq 0 ] || fail "$output"
}
