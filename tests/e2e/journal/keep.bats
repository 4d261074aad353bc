#!/usr/bin/env bats
# tracker.keep_mb and tracker.keep_days with a real tracker. tests/unit/journal/test_keeper.c has the rules for the
# files, and faults.bats has failing calls and kills.

# flow.bash sets these variables; jq uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

monitor() {
  timeout "$WAIT_SECONDS" "$ROOT/bin/monitor" "$@"
}

# send_large COUNT: each order has a journal line of 20 kB.
send_large() {
  jq -nc --argjson n "$1" 'range($n) | {id: "large-\(now)-\(.)", status: "delivered", text: ("x" * 10000)}' | produce --input -
}

limited_bytes() {
  cat "$journal" "$journal".*Z.* | wc -c
}

is_within_limit() {
  [ "$(limited_bytes)" -le 1000000 ]
}

has_line_of() { # OFFSET
  grep -qs "\"kafka_offset\":$1," "$journal" "$journal".*Z.*
}

any_log_has() { # TEXT
  grep -qs "$1" "$log" "$log".*
}

# use_volume SIZE: the journal gets a disk of its own.
use_volume() {
  mkdir volume
  mount -t tmpfs -o "size=$1" tmpfs volume || skip 'a small disk cannot be mounted here'
  echo "$PWD/volume" >>"$BATS_FILE_TMPDIR/volumes"
  journal=$PWD/volume/tracker.events
  export TRACKER_EVENTS_FILE=$journal MONITOR_LOG_FILE=$log
}

teardown_file() {
  [ ! -f "$BATS_FILE_TMPDIR/volumes" ] || xargs -d '\n' umount -l <"$BATS_FILE_TMPDIR/volumes"
  stop_kafka
}

# defer_a_payment: A:paid fails from now on.
defer_a_payment() {
  begin_deferring
  answer 0 500
  send A:paid
  start_tracker -s tracker.keep_mb=1
  wait_for has_deferred A:paid
}

# bats test_tags=short
@test "the files stay within the limit, an earlier journal stays whole, and the deleted part raises no alarm" {
  begin_deferring
  send A:delivered B:delivered
  drain
  cp "$journal" earlier
  send_large 15
  TRACKER_KEEP_MB=1 drain
  monitor order A
  send_large 135
  TRACKER_KEEP_MB=1 drain
  send_large 10
  start_tracker -s tracker.keep_mb=1
  wait_for has_line_of 161
  wait_for is_within_limit
  cmp earlier "$journal".*-*
  any_log_has "files.earlier.*$(basename "$journal".*-*)"
  any_log_has files.deleted
  monitor --json | jq -e '.gaps_total == 0 and all(.reasons[]; .rule != "integrity")'
  [[ $(monitor refused --order A) == *'refusals may be missing'* ]]
  run -0 monitor sql "SELECT id FROM orders WHERE id = 'A'" --json # a hole would make it fail
  [ -z "$output" ]
  monitor order A --events "$journal".*-*
}

@test "a running monitor counts no gap for files that were deleted before it could read them" {
  has_reported() { # OFFSET
    tail -n 1 reports | jq -es --argjson offset "$1" '.[0].partitions[0].offset == $offset'
  }
  export TRACKER_KEEP_MB=1
  begin_deferring
  send A:delivered
  drain
  start_in_background reports "$ROOT/bin/monitor" --json --watch 1
  wait_for has_reported 0
  kill -STOP "$started_pid"
  send_large 100
  drain
  kill -CONT "$started_pid"
  wait_for has_reported 100
  [ "$(grep '^{.*}$' reports | jq -s 'map(.gaps_total) | max')" -eq 0 ]
}

@test "with keep_days, yesterday's files are rotated, and older ones are deleted" {
  begin_deferring
  send A:delivered
  drain
  touch -d '1 day ago' "$journal" "$log"
  touch -d '4 days ago' "$journal".{1,2.gz,bak} "$log.1" "${log%.log}.2.log"
  TRACKER_KEEP_DAYS=3 drain
  [ ! -s "$journal" ]
  grep -q '"order_id":"A"' "$journal".*-*
  [ "$(jq -r 'select(.event == "files.deleted") | .metadata.file | sub(".*/"; "")' "$log" "$log".*-* | sort | xargs)" = \
    'tracker.events.1 tracker.events.2.gz tracker.log.1' ]
}

@test "an idle tracker's last file expires, and a new store says from when on it knows" {
  begin_deferring
  send A:delivered
  drain
  monitor --json | jq -e 'all(.notes[]; .note != "history_cut")'
  touch -d '32 days ago' "$journal"
  start_tracker -s tracker.keep_days=3
  wait_for any_log_has files.deleted
  run -1 grep '"order_id":"A"' "$journal"*
  export MONITOR_INDEX_FOLDER=-
  monitor --json | jq -e '.coverage.level == "whole" and any(.notes[]; .note == "history_cut" and .is_doubt == false)'
  run -0 --separate-stderr monitor refused --by-cause
  [[ $output == 'The history begins at 20'*'refusals may be missing.'?'No open refusal is known' ]]
  [ -z "$stderr" ]
  run -1 monitor order A
  [[ $output == *'The oldest files of the journal were deleted.'* ]]
  send B:delivered
  wait_for has_line_of 1
  monitor --json | jq -e '.gaps_total == 0 and .coverage.level == "whole"'
}

@test "the files of a retrying order stay until it is given up" {
  use_volume 20m
  defer_a_payment
  send_large 150
  wait_for has_line_of 150
  [ "$(limited_bytes)" -gt 3000000 ]
  run -0 monitor --refund A --json
  [[ $output == *'"fate":"given up"'* ]]
  wait_for is_within_limit
}

@test "a refund says that its list may be incomplete, once files are deleted" {
  begin_deferring
  send A:paid B:paid
  start_tracker -s tracker.keep_mb=1
  wait_for has_line_of 1
  run -0 monitor --refund B
  [[ $output != *'files were deleted'* ]]
  send_large 100
  send A:shipped
  wait_for has_line_of 102
  wait_for is_within_limit
  run -0 monitor --refund A
  [[ $output == *'shipped  processed'*'Older journal files were deleted'* && $output != *paid* ]]
}

@test "on a full disk they go, and a give-up fails until a restart has recorded the order again" {
  use_volume 3m
  defer_a_payment
  send_large 200
  send A:cancelled
  wait_for has_line_of 201
  any_log_has files.retrying_deleted
  [[ $(monitor --json) == *'The lists may lack some retrying orders'* ]]
  run -1 monitor --give-up --order A
  [[ $output == *'has deleted journal files with retrying events'* ]]

  kill "$tracker"
  ends_with 0 "$tracker"
  start_tracker -s tracker.keep_mb=1
  wait_for has_line_of 0
  wait_for jq -e '.deleted_to_ms == null' "$journal.state"
  run -3 monitor --refund A
  [[ $output == *'your handler will not get "cancelled"'* ]]
  [ "$(count_records "$DLQ_TOPIC")" -eq 2 ]
}

@test "a closing gives up a retrying event whose lines are gone" {
  use_volume 3m
  defer_a_payment
  send_large 200
  send A:cancelled
  wait_for has_line_of 201
  any_log_has files.retrying_deleted
  run -3 monitor --refund A
  [[ $output == *'your handler will not get "cancelled"'* ]]
  wait_for has_line_of 0
  [ "$(count_records "$DLQ_TOPIC")" -eq 2 ]
}

@test "orders go on if an earlier journal leaves less room than the limit" {
  use_volume 5m
  begin_deferring
  head -c 3000000 /dev/zero >"$journal.1"
  send_large 200
  TRACKER_KEEP_MB=4 drain
  [ "$(committed)" -eq 200 ]
  [ -s "$journal.1" ]
}

@test "a disk with room for the limit, but not for a second journal file, raises no alarm" {
  disk_alarms() {
    monitor --json | jq '[.reasons[] | select(.rule == "disk")] | length'
  }
  use_volume 9400k
  begin_deferring
  head -c 8100000 /dev/zero | tr '\0' ' ' >"$journal.20200101T000000.000Z.1"
  send_large 42
  TRACKER_KEEP_MB=10 drain
  [ "$(disk_alarms)" -eq 0 ]
  drain
  [ "$(disk_alarms)" -eq 1 ]
}

@test "a tracker that is killed again and again on a small volume gives each record one outcome" {
  use_volume 40m
  python3 -B "$ROOT/tests/stress/soak/small_volume.py" --broker "$KAFKA_BROKER" --keep-mb 16 --journal-mb 50 volume
}
