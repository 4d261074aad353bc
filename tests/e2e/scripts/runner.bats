#!/usr/bin/env bats
# What tests/run.sh and tests/release/run.sh select, keep and report. They get a small checkout whose programs are scripts.

bats_require_minimum_version 1.5.0
load ../../support/common

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  mkdir -p {build/,}tests/unit/room tests/{fuzz,release,e2e/any} scripts docs
  cp -r "$ROOT/scripts/lib" scripts
  echo 'need_packages() { :; }' >>scripts/lib/packages.sh
  cp -r "$ROOT"/tests/{run.sh,support} tests
  cp "$ROOT/tests/release/run.sh" tests/release
  touch docs/any.json config.yaml.example
  echo '.DEFAULT: ; true' >Makefile
  write_unit one 0
  write_unit two 0
}

write_unit() { # NAME STATUS
  echo 'getenv("SEEDS")' >"tests/unit/room/test_$1.c"
  printf '%s\n' '#!/bin/sh' "echo $1 >>ran; echo 1..1; echo ok 1; exit $2" >"build/tests/unit/room/test_$1"
  chmod +x "build/tests/unit/room/test_$1"
}

print_test() { # NAME [TAG]
  printf '%s\n' "${2:+# bats test_tags=$2}" "@test \"$1\" {" "echo $1 >>ran" '}'
}

# runs STATUS 'NAME...' COMMAND...: the command runs exactly these tests.
runs() {
  : >ran
  run "-$1" env -i PATH="${PATH#"$BATS_LIBEXEC":}" "${@:3}" 3>&-
  [ "$(sort ran | xargs)" = "$2" ] || fail "it ran: $(xargs <ran)"
}

@test "T selects a program or a folder, and a mistyped name fails" {
  runs 0 one T=one tests/run.sh unit
  runs 0 'one two' T=unit/room tests/run.sh unit
  runs 1 one T='one tow' tests/run.sh unit
  [[ $output == *'no test has the name tow'* ]]
}

@test "only a program that has passed and is unchanged keeps its result, and only if that is asked for" {
  runs 0 'one two' tests/run.sh --changed unit
  runs 0 '' tests/run.sh --changed unit
  [[ $output == *'kept the results of 2 of 2'*'2 passed, 0 failed' ]]
  write_unit two 1
  runs 1 two tests/run.sh --changed unit
  runs 1 two tests/run.sh --changed unit
  touch tests/unit/room/golden
  runs 1 'one two' tests/run.sh --changed unit
  runs 1 'one two' SEEDS=9 tests/run.sh --changed unit
  runs 1 'one two' SEEDS=9 tests/run.sh unit
}

@test "each end-to-end test belongs to exactly one of make test, the rest of CI, and make test-release" {
  { print_test a short && print_test b; } >tests/e2e/any/any.bats
  echo 'any/any gate 1 1' >tests/e2e/tiers
  runs 0 a tests/run.sh --short e2e
  runs 0 b tests/run.sh --tier=gate e2e
  runs 1 '' tests/release/run.sh e2e
  echo 'any/any release 1 1' >tests/e2e/tiers
  runs 0 a tests/run.sh --short e2e
  runs 1 '' tests/run.sh --tier=gate e2e
  runs 0 b tests/release/run.sh e2e
  runs 0 'a b' tests/run.sh e2e
}

@test "a file without exactly one proper row fails make test, and so does a row without a file, but T finds a new file" {
  local rows
  print_test a short >tests/e2e/any/any.bats
  for rows in '' 'any/any gates 1 1' 'any/any gate' $'any/any gate 1 1\nany/any release 1 1' $'any/any gate 1 1\nany/gone gate 1 1'; do
    echo "$rows" >tests/e2e/tiers
    runs 1 a tests/run.sh --short e2e
    [[ $output == *'tests/e2e/tiers needs one row'*'see any/'* ]] || fail "$rows: $output"
  done
  : >tests/e2e/tiers
  runs 0 a T=any tests/run.sh e2e
}

@test "make test-release names a skipped test, and fails for a part that is unknown or wholly skipped" {
  print_test a | sed 's/^echo/skip/' >tests/release/part.bats
  runs 1 '' tests/release/run.sh part
  print_test b >>tests/release/part.bats
  runs 0 b tests/release/run.sh part
  [[ $output == *'    skipped part: a'*'1 passed, 0 failed' ]]
  runs 1 b tests/release/run.sh part prat
}

@test "the report of a failed fuzzer begins with its target, its message and its input" {
  mkdir -p build/fuzz
  cp "$ROOT/tests/fuzz/run.sh" tests/fuzz
  cp "$ROOT/tests/release/fuzz.bats" tests/release
  echo 'fuzz: ; tests/fuzz/run.sh good 1; tests/fuzz/run.sh bad 1' >>Makefile
  printf '%s\n' '#!/bin/sh' 'seq 100' >build/fuzz/good
  printf '%s\n' '#!/bin/sh' 'seq 100; echo "bad.c:7: expected no secret"; echo "==1== ERROR: libFuzzer: deadly signal"' \
    'echo "Test unit written to found/bad-crash"; seq 100; exit 77' >build/fuzz/bad
  chmod +x build/fuzz/*
  runs 1 '' T=fuzz tests/run.sh release
  [[ $output == *'target bad failed with status 77: bad.c:7: expected no secret'*'input: found/bad-crash'* ]] || fail "$output"
}

@test "tests that run at the same time get different ports, although nothing listens on them" {
  # With its own counter, this test leaves the ports of the other tests alone.
  # shellcheck disable=SC2034 # reserve_port reads it
  PORT_COUNTER=$PWD/counter
  reserve_200() { for _ in {1..200}; do reserve_port; done; }
  untraced reserve_200 >first &
  untraced reserve_200 >second
  wait $!
  [ "$(sort -u first second | grep -cx '1[0-9]\{4\}')" -eq 400 ]
}
