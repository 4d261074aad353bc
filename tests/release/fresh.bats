#!/usr/bin/env bats
# The README's two commands on a Debian right after its installation, where they install clang-22. It needs root.

# shellcheck disable=SC2154 # set by bats

load ../support/common

on_fresh() { # SUITE
  run "$ROOT/tests/fresh_machine.sh" "$1"
  [ "$status" -eq 0 ] || fail "$(tail -n 60 <<<"$output")"
  [[ ${lines[-1]} == 'passed on '* ]] || skip "${lines[-1]}"
}

@test "start.sh and make test pass on a fresh Debian 12" {
  on_fresh bookworm
}

@test "start.sh and make test pass on a fresh Debian 13" {
  on_fresh trixie
}
