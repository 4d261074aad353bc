#!/usr/bin/env bash
# Checks that the tests notice broken code. Each row of tests/stress/mutants/table breaks one rule of docs/reference/internals.md in a
# copy of the tree. The test program named in the row must then fail. Prints the first test that failed.
#
#   tests/stress/mutants/run.sh [PATTERN]      only the rows whose first column contains PATTERN
#   tests/stress/mutants/run.sh --check        only checks that each row fits one line of the code, without a build
#
# Exit status: 0 the tests noticed every change, 1 they missed one, or a row does not fit the code.
set -uo pipefail

ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
TABLE=$ROOT/tests/stress/mutants/table
cd "$ROOT" || exit 1
mapfile -t SOURCES < <(git ls-files --cached --others --exclude-standard 'src/*.[ch]' 'cmd/*.[ch]' 'include/*.[ch]' |
  while read -r file; do [ ! -f "$file" ] || echo "$file"; done)

# find_line EXPRESSION PROGRAM: sets $file to the one that the sed expression changes. Fails with the reason in $misfit.
find_line() {
  local places count
  places=$(sed -s -n -e "$1" -e 't changed' -e b -e ':changed' -e 'F;=' "${SOURCES[@]}" 2>&1 | paste -d : - -)
  file=${places%%:*}
  count=$(grep -c . <<<"$places")
  if [ ! -f "tests/$2.c" ]; then
    misfit="no test program tests/$2.c"
  elif [[ $2 != @(unit|integration)/* ]]; then
    misfit="not in make test: $2"
  elif [[ $places == sed:* ]]; then
    misfit=$places
  elif [ "$count" -ne 1 ]; then
    misfit="fits $count lines, not one: ${places//$'\n'/ }"
  else
    return 0
  fi
  return 1
}

if [ "${1-}" = --check ]; then
  misfits=$(grep -n '^[^#]' "$TABLE" | while IFS=$'\t' read -r what expression program; do
    find_line "$expression" "$program" || echo "tests/stress/mutants/table:${what%%:*}: $misfit"
  done)
  [ -z "$misfits" ] || echo "$misfits"
  [ -z "$misfits" ]
  exit
fi

WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT
unnoticed=0
# The code is compiled far more often than it runs, and a mutant may leave a variable unused.
export CFLAGS=-O0 WERROR='' TMPDIR=$WORK

# objection PROGRAM: prints the first test that failed, or how the program ended.
objection() {
  local output pid first
  exec {output}< <(CMOCKA_MESSAGE_OUTPUT=tap exec timeout -k 5 300 stdbuf -oL "build/tests/$1" 2>&1 </dev/null)
  pid=$!
  first=$(sed -n '/# SKIP/d; s/^not ok [0-9]* *-* *//; T; p; q' <&"$output")
  if [ "$first" ]; then
    kill "$pid" 2>/dev/null # some changes make test after test wait in vain
    echo "$first"
  elif wait "$pid"; then
    return 1
  else
    echo "(ended with status $?)"
  fi
}

git ls-files --cached --others --exclude-standard -z | xargs -0 cp --parents -t "$WORK"
cd "$WORK" || exit 1
rows=$(grep '^[^#]' "$TABLE" | awk -F '\t' -v pattern="${1-}" 'index($1, pattern)')
mapfile -t programs < <(cut -f 3 <<<"$rows" | sort -u)
make -j "$(nproc)" "${programs[@]/#/build/tests/}" >build.log 2>&1 || {
  tail -n 20 build.log >&2
  echo "mutants: the tree does not build" >&2
  exit 1
}

while IFS=$'\t' read -r what expression program; do
  if ! find_line "$expression" "$program"; then
    printf '%-58s %s\n' "$what" "$misfit"
    unnoticed=$((unnoticed + 1))
    continue
  fi
  cp "$file" original
  sed -i "$expression" "$file"
  if ! make -j "$(nproc)" "build/tests/$program" >build.log 2>&1; then
    verdict='DOES NOT BUILD'
    unnoticed=$((unnoticed + 1))
  elif ! verdict=$(objection "$program"); then
    verdict='NOT NOTICED'
    unnoticed=$((unnoticed + 1))
  fi
  printf '%-58s %s: %s\n' "$what" "${program#*/}" "$verdict"
  cp original "$file"
  touch "$file"
done <<<"$rows"
[ "$unnoticed" -eq 0 ]
