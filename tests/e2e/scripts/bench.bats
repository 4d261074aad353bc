#!/usr/bin/env bats
# Tests of the benchmark programs that need neither Kafka nor much time.

load ../../support/common

@test "the bench's arithmetic holds" {
  run timeout 300 python3 "$ROOT/bench/test_bench.py"
  echo "$output"
  [ "$status" -eq 0 ]
  [[ $output == *OK* ]]
}
