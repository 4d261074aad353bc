#!/usr/bin/env bats
# .ci/run leaves the longest unit tests out of its run with sanitizers.

load ../support/common

@test "all unit tests pass with sanitizers" {
  PATH=${PATH#"$BATS_LIBEXEC":} T='' SAN=address,undefined "$ROOT/tests/run.sh" unit 3>&-
}
