#!/usr/bin/env bats
# Each benchmark runs to its end at a tiny size, and prints its figures. The benchmarks check the answers of the programs
# themselves. No goal has to be reached. The name of a test begins with its part of bench.py, or with its program.

load ../support/common

SHOP=(--days 2 --orders-a-day 100)

setup_file() {
  make -s -C "$ROOT" build/durable.so build/kafka-fill
  # Our tracker stands in for the other ones, so that their rows run, too.
  export PEER_TRACKER=$ROOT/bin/tracker RELEASED=$ROOT ROWS='' PYTHONDONTWRITEBYTECODE=1
  # Some benchmarks always write to these files, which may have the figures of a real run.
  find "$ROOT/build" -maxdepth 1 -name 'bench-*.json' -exec cp -p -t "$BATS_FILE_TMPDIR" {} +
}

teardown_file() {
  find "$BATS_FILE_TMPDIR" -name 'bench-*.json' -exec cp -p -t "$ROOT/build" {} +
}

setup() {
  cd "$BATS_TEST_TMPDIR" || return
}

program() { # NAME ARGUMENT...: its output goes to the file out, too
  timeout 1800 "$ROOT/bench/$1" "${@:2}" 2>&1 3>&- | tee out
  return "${PIPESTATUS[0]}"
}

part() { # NAME OPTION...
  program bench.py --rounds 1 --orders 100 --json run.json "$@"
}

# has_figures ROW...: for each pattern, a row of a table begins with it and has a number. If a rival or its tool was
# missing, the test then counts as skipped.
has_figures() {
  local row missing
  for row; do
    grep -qE "^\| $row.*\| +[0-9][0-9,.]* \|" out || fail "no figure for: $row"
  done
  missing=$(
    grep ': not installed$' out
    [ ! -f run.json ] || jq -r '[.results[] | select(.is_missing).problem] | unique[]' run.json
  )
  [ -z "$missing" ] || skip "the other rows ran, but: ${missing//$'\n'/; }"
}

need_history() {
  git -C "$ROOT" cat-file -e "$(<"$ROOT/tests/released/last")" || skip 'git does not have the releases'
}

@test "each benchmark has a test" {
  cd "$ROOT/bench"
  parts=$(python3 -c 'import bench; print(*bench.BENCHES)')
  # pace.py only feeds the part latency.
  programs=$(grep -lE -d skip '^#!|__main__' -- * | grep -vxE '(bench|test_bench|pace)\.py')
  for name in $parts $programs; do
    grep -q "^@test \"${name%.*}: " "$BATS_TEST_FILENAME" || fail "$name has no test"
  done
}

@test "tracker: all readers are measured, also with Avro and Protobuf" {
  part tracker
  has_figures 'tracker  ' 'tracker, order.format: '{json,avro,protobuf} kcat dd PEER_TRACKER
}

@test "producer: all senders are measured" {
  part producer
  has_figures 'producer  ' 'producer, uncompressed' kcat
}

@test "processing: all handlers are measured" {
  ROWS='^tracker, instant' part processing # it includes endpoints
  has_figures simulate 'command, '{C,Python,jq} 'Python handler, from a file'
}

@test "endpoints: all endpoints are measured" {
  (cd "$ROOT/bench/go" && go mod download) || skip 'needs Go, and its client of Kafka'
  (cd "$ROOT/bench/go" && go build -buildvcs=false ./...) # the benchmark would only call a broken program missing
  part endpoints --orders 10
  has_figures {tracker,'released tracker','Go consumer'}', 0.3 to 3 s' 'processor.max_rate of 5/s'
}

@test "latency: both rates are measured" {
  part latency --orders 1000
  has_figures '1,000 a second' 'half of'
}

@test "startup: the time to the first line is measured" {
  part startup --orders 10000
  has_figures tracker PEER_TRACKER
}

@test "recovery: all kinds of restart are measured" {
  part recovery
  has_figures 'default settings' 'a dynamic member' 'a static member'
}

@test "memory: a long run is measured" {
  part memory --orders 5000
  has_figures 'tracker, 50,000 orders'
}

@test "idle: tracker and producer are measured" {
  part idle
  has_figures 'tracker, nothing comes' {tracker,producer}', an order'
}

@test "trace: catching up, following and discovery are measured" {
  part trace --trace-percent 10
  has_figures 'trace, three topics' 'monitor of that trace' 'trace, longest time from a '{record,commit} 'idle trace' discovery
}

@test "store: the three costs are measured beside the last release" {
  need_history
  RELEASED='' part store
  ! grep 'lines are from the last minute' out || fail 'the lines are not recent'
  has_figures {'first --once','--check after it',serving}', '{'this version','last release'} \
    'monitor, '{'first --once','--check after it',serving}', times the '{'(CPU|bytes)',peak}
}

@test "monitor: the screen and its keys are measured" {
  MONITOR="--seconds 1 --rate 100 --size 1000000 ${SHOP[*]}" part monitor
  ! grep -E ': (idle|follow|open): ' out || fail 'another viewer could not be measured'
  has_figures idle 'lines followed' 'big journal' 'the month: a '{key,list,search}
}

@test "month: the questions are measured, also with groups and growth" {
  need_history
  MONTH="${SHOP[*]} --groups --growth" part month
  has_figures --incidents 'page under searches' --overdue '--index, lines of' 'orders a day' 'a search for'
  command -v chromium-headless-shell || skip 'the other rows ran, but the idle page needs chromium-headless-shell'
  has_figures 'an open page'
}

@test "month_fields: the searches are measured" {
  need_history
  program month_fields.py "${SHOP[@]}"
  has_figures 'a search for a name that nobody has' 'building the store with four fields'
}

@test "redrive: all three cases are measured" {
  need_history
  REDRIVE='--refusals 10 --records 100 --large 20' part redrive
  has_figures '--redrive, '{among,'of our tracker'} 'the preview' 'peak MB'
}

@test "large_cluster: discovery finds the same flow as an old release" {
  need_history
  # Only a large cluster can reach the goal, which is checked last.
  LARGE_CLUSTER='--topics 24 --partitions 2 --kilobytes 16 --groups 10 --idle-seconds 1' part large_cluster ||
    grep -q 'discovery reads more than a tenth of the bytes' out
  grep -q '^Discovery finds the same flow' out
  has_figures 'this version'
}

@test "isolation: the good partitions are measured beside one that fails" {
  program isolation.sh 1 20000
  grep -qE '^ +1( +[1-9][0-9]*){2} +[0-9.]+$' out
}

@test "compare: the file of a real run is understood" {
  ROWS='^$' part tracker --rounds 2
  program compare.py run.json run.json
  grep -qE '^\| tracker .* msg/s .* 1\.00 \| +noise \|' out
}
