#!/usr/bin/env bash
# Runs a fuzz target that `make fuzz` has built. Its whole output stays in build/fuzz/TARGET.log.
#
#   tests/fuzz/run.sh TARGET SECONDS
#
# Prints nothing if the target survives, and otherwise the target, its message, its input, and the end of its output.
# Exit status: that of the target.
set -uo pipefail

target=$1 seconds=$2
log=build/fuzz/$target.log
found=build/fuzz/found/$target

mkdir -p "$found"
"build/fuzz/$target" -max_total_time="$seconds" -timeout=10 -dict="tests/fuzz/$target.dict" \
  -artifact_prefix="$found-" "$found" "tests/fuzz/corpus/$target" >"$log" 2>&1 && exit 0
status=$?

# A line of progress begins with #, and may quote any word of an input.
message=$(grep -aE -m 1 '^[^#"].*(: expected |: runtime error: |: Assertion |ERROR: )' "$log" || tail -n 1 "$log")
input=$(sed -n 's/.*Test unit written to //p' "$log")
echo "the fuzz target $target failed with status $status: $message"
echo "input: ${input:-none was saved}; whole output: $log"
grep -av '^#' "$log" | tail -n 60
exit "$status"
