#!/usr/bin/env bats
# The tests with the address and undefined behaviour sanitizers, for which .ci/run has no time.

load ../support/common

sanitized() { # STAGE
  PATH=${PATH#"$BATS_LIBEXEC":} SAN=address,undefined "$ROOT/tests/run.sh" "$1" 3>&-
}

@test "all unit tests pass with sanitizers" {
  T='' sanitized unit
}

@test "the monitor and a watcher use no freed memory while the store has another writer" {
  T='other_writer watch' OTHER_WRITER=1 sanitized e2e
}
