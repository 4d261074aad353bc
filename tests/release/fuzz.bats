#!/usr/bin/env bats
# An input that fails stays in build/fuzz/found.

load ../support/common

@test "each fuzz target survives ten seconds" {
  make -C "$ROOT" --silent --keep-going --output-sync -j "$(nproc)" fuzz FUZZ_SECONDS=10
}
