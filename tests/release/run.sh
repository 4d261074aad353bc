#!/usr/bin/env bash
# Runs what a release needs in addition to .ci/run, one part after the other.
#
#   [SEED=N] tests/release/run.sh [PART]...
#
# The part `e2e` has the end-to-end files of the tier `release`. Each other part is a bats file in this folder. The model and
# the days begin with SEED. A part fails if all of its tests are skipped. The last line is 'N passed, N failed'.
# Exit status: 0 all passed, 1 otherwise.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 1

# shellcheck source=tests/support/compiler_cache.bash
. tests/support/compiler_cache.bash
use_compiler_cache || echo "the compiler cache cannot be used, so everything is compiled"

export SEED=${SEED:-100}
LOGS=build/release

run_part() { # PART
  if [ "$1" = e2e ]; then
    T='' tests/run.sh --tier=release e2e
  else
    T=$1 tests/run.sh release
  fi
}

parts=("$@")
[ $# -gt 0 ] || mapfile -t parts < <(echo e2e && basename -s .bats tests/release/*.bats)
rm -rf "$LOGS"
mkdir -p "$LOGS"
passed=0 failed=0
echo "SEED=$SEED"
for part in "${parts[@]}"; do
  began=$SECONDS status=0 log=$LOGS/${part//\//-}.log
  echo "==== $part"
  run_part "$part" 2>&1 | tee "$log" || status=$?
  read -r good bad < <(awk '/^[0-9]+ passed, [0-9]+ failed/ { good = $1; bad = $3 } END { print good + 0, bad + 0 }' "$log")
  [ "$status" -eq 0 ] || [ "$bad" -gt 0 ] || bad=1
  passed=$((passed + good)) failed=$((failed + bad))
  {
    printf '%-8s %5d s  %s\n' "$part" $((SECONDS - began)) "$(tail -n 1 "$log")"
    sed -nE 's/^(skipped|FAILED) /    &/p' "$log"
  } >>"$LOGS/summary"
done
echo
cat "$LOGS/summary"
[ "$failed" -eq 0 ] || echo "to run a part again: make test-release T=PART SEED=$SEED"
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]
