#!/usr/bin/env bats
# monitor --merge: merges journals and their rotated files. Without Kafka.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  second=0
}

# lines PARTITION FROM TO [MEMBERS]: prints journal lines, each a second later than the one before.
lines() {
  local i
  for ((i = $2; i <= $3; i++)); do
    printf '{"timestamp":"2026-11-28T%02d:%02d:%02d.000Z","event_type":"message.received","kafka_topic":"orders","kafka_partition":%d,"kafka_offset":%d%s}\n' \
      $((second / 3600)) $((second / 60 % 60)) $((second % 60)) "$1" "$i" "${4-}"
    second=$((second + 1))
  done
}

other() { # EVENT_TYPE PARTITION FROM TO [MEMBERS]
  printf '{"timestamp":"2026-11-28T%02d:%02d:%02d.000Z","event_type":"%s","kafka_topic":"orders","kafka_partition":%d,"from":%d,"to":%d%s}\n' \
    $((second / 3600)) $((second / 60 % 60)) $((second % 60)) "$1" "$2" "$3" "$4" "${5-}"
  second=$((second + 1))
}

merge() { # [OPTION]...
  "$ROOT/bin/monitor" --merge "$@" >merged 2>errors
}

# offsets: prints "PARTITION OFFSET ..." for each merged line.
offsets() {
  jq -r '"\(.kafka_partition)@\(.kafka_offset // .event_type)"' merged | tr '\n' ' '
}

@test "each offset once and in order, from all journals and what they were rotated to" {
  mkdir eu us
  { lines 0 0 3; lines 1 0 1; } >eu/tracker.events.2
  lines 0 4 5 >eu/tracker.events.1
  lines 1 2 4 >us/tracker.events
  { lines 0 6 7; lines 2 0 0; } >eu/tracker.events
  echo '{}' >eu/tracker.events.state
  echo 'no journal' >eu/tracker.events.torn-20261128
  merge eu/tracker.events us/tracker.events
  [ "$(offsets)" = "0@0 0@1 0@2 0@3 0@4 0@5 0@6 0@7 1@0 1@1 1@2 1@3 1@4 2@0 " ]
  [ ! -s errors ]
  sort merged >a
  sort eu/tracker.events.[12] ??/tracker.events >b
  cmp a b
  mv merged first
  merge --events '*/tracker.events'
  cmp first merged
}

@test "of an offset with several lines the newest is taken; duplicates and gaps go to standard error" {
  lines 0 0 9 >a.events
  lines 0 4 6 ',"outcome":"dropped"' >b.events
  { lines 0 12 12; lines 0 20 20 ',"offsets_skipped":7'; other journal.gap 0 21 25; lines 0 25 25; lines 0 30 30; } >>b.events
  merge a.events b.events
  [ "$(offsets)" = "0@0 0@1 0@2 0@3 0@4 0@5 0@6 0@7 0@8 0@9 0@12 0@20 0@journal.gap 0@25 0@30 " ]
  [ "$(jq -r 'select(.outcome == "dropped") | .kafka_offset' merged | tr '\n' ' ')" = "4 5 6 " ]
  cat >expected <<'END'
duplicates: topic orders partition 0 offsets 4 to 6
gap: topic orders partition 0 offsets 10 to 11
gap: topic orders partition 0 offsets 26 to 29
END
  diff expected errors
}

@test "offsets of a recreated topic come after those of the old one" {
  { lines 0 0 2; other journal.replay 0 3 0 ',"recreated":true'; lines 0 0 1; } >tracker.events
  merge
  [ "$(offsets)" = "0@0 0@1 0@2 0@0 0@1 " ]
  [ ! -s errors ]
}

@test "files that gzip has compressed are read, also one that gzip is still writing" {
  lines 0 0 1 | gzip >tracker.events-20261127.gz
  { lines 0 2 3 | gzip && lines 0 4 4 | gzip; } >tracker.events.3.gz
  lines 0 5 6 >tracker.events.2
  gzip -c tracker.events.2 | head -c 30 >tracker.events.2.gz
  lines 0 7 8 >tracker.events
  mkdir unpacked
  TMPDIR=$PWD/unpacked merge
  [ "$(offsets)" = "0@0 0@1 0@2 0@3 0@4 0@5 0@6 0@7 0@8 " ]
  [ ! -s errors ]
  [ -z "$(ls unpacked)" ]
  merge tracker.events.3.gz
  [ "$(offsets)" = "0@2 0@3 0@4 " ]
  rm tracker.events.2
  run -1 merge
  [ "$(cat errors)" = 'monitor: tracker.events.2.gz: the compressed file is cut off' ]
  rm tracker.events.2.gz
  TMPDIR=nowhere run -1 merge
  [[ $(cat errors) == *": no temporary file: nowhere/order-tracker."*": No such file or directory" ]]
}

@test "right after a rotation the journal is missing, and its rotated file is read; --since leaves older lines out" {
  lines 0 0 1 >tracker.events.1
  lines 0 2 3 | sed "s/2026-11-28T00/$(date -u +%FT%H)/" >>tracker.events.1
  touch tracker.events.state
  merge tracker.events
  [ "$(offsets)" = "0@0 0@1 0@2 0@3 " ]
  merge --since 2h tracker.events
  [ "$(offsets)" = "0@2 0@3 " ]
}

@test "a whole last line without a newline is merged, and gets one" {
  lines 0 0 1 | head -c -1 >tracker.events.1
  lines 0 2 3 >tracker.events
  merge tracker.events
  [ "$(offsets)" = "0@0 0@1 0@2 0@3 " ]
}

@test "files that it cannot unpack and lines that are none are named; a line that is being written is not taken" {
  { lines 0 0 1; echo nonsense; printf '{"timestamp":'; } >tracker.events
  echo packed >tracker.events.3.xz
  run -1 merge
  [ "$(offsets)" = "0@0 0@1 " ]
  grep -q '^monitor: tracker.events.3.xz: is compressed and left out' errors
  grep -q '^monitor: tracker.events: 1 lines are not journal lines' errors
  run -1 merge nothing.events
  [ "$(cat errors)" = "monitor: nothing.events: No such file or directory" ]
  run -1 merge '*/none.events'
  [ "$(cat errors)" = "monitor: */none.events: no journal matches" ]
}

@test "a reader that has seen enough ends it without a word" {
  lines 0 0 999 >a.events
  run timeout "$WAIT_SECONDS" bash -c "'$ROOT/bin/monitor' --merge a.events 2>said | head -n 1 >line; echo \${PIPESTATUS[0]}"
  [ "$output" = 141 ]
  [ ! -s said ]
  [ "$(jq .kafka_offset line)" -eq 0 ]
}

@test "a JOURNAL is the same as --events" {
  lines 0 0 1 >a.events
  lines 0 2 2 >b.events
  merge a.events --events b.events
  [ "$(offsets)" = "0@0 0@1 0@2 " ]
  "$ROOT/bin/monitor" --json a.events | jq -e '.received_total == 2'
  "$ROOT/bin/monitor" --json --events b.events a.events | jq -e '.received_total == 3'
}

@test "a deferred record keeps one deferred line and its outcome, and late lines neither make a gap nor fill one" {
  local deferred=',"cause":"deferred"' late=',"late":true'
  { lines 0 10 10; other journal.skip 0 11 13 "$deferred"; lines 0 13 13; } >a.events
  { other journal.skip 0 12 13 "$deferred$late"; lines 0 12 12 "$late"; lines 0 2 2 "$late"; } >b.events
  { lines 0 14 14 "$late"; lines 0 15 15; } >>b.events
  merge a.events b.events
  [ "$(offsets)" = "0@2 0@10 0@journal.skip 0@12 0@13 0@14 0@15 " ]
  [ "$(jq 'select(.cause) | .from' merged)" = 11 ]
  [ "$(cat errors)" = "gap: topic orders partition 0 offsets 14 to 14" ]
}
