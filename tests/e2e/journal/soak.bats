#!/usr/bin/env bats
# The shortest possible soaks, and the loss of one broker; the oracle checks the result. For a long run:
# `make soak MINUTES=30 SEED=1`.

# bats sets the variables that shellcheck reports as unset, and sees those that a test changes.
# shellcheck disable=SC2030,SC2031,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/scenes

@test "the oracle takes a good journal and objects by name to each kind of bad one" {
  run timeout 300 python3 "$ROOT/tests/stress/soak/test_oracle.py"
  [ "$status" -eq 0 ] || fail "$output"
}

@test "a broker of three is killed and comes back: each record has one line, in order" {
  play_brokers one_killed
}

# The next test has the other assignor, and the fault injection has power failures and dlq.enabled: false. The run goes on
# until a kill, a freeze and a full disk have each met deferred records.
@test "kills, freezes, cooperative rebalances and full disks while orders are deferred: each gets one outcome, none too early" {
  run timeout --signal=TERM --kill-after=60 1500 python3 "$ROOT/tests/stress/soak/soak.py" --minutes 0.2 --seed 1 --light \
    --brokers 1 --assignor cooperative-sticky --keep-trying 3s
  [ "$status" -eq 0 ] || fail "$output"
}

@test "kills, freezes, rebalances and full disks with retry.keep_trying off: nothing lost, doubled or disordered" {
  run timeout --signal=TERM --kill-after=60 1500 python3 "$ROOT/tests/stress/soak/soak.py" --minutes 0.2 --seed 1 --light \
    --brokers 1 --keep-trying off
  [ "$status" -eq 0 ] || fail "$output"
}
