#!/usr/bin/env bats
# A monitor that is left running: beside logrotate, on a small disk, and with a long history. Without Kafka.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  monitor=$ROOT/bin/monitor
  export MONITOR_INDEX_FOLDER=cache MONITOR_NOW=1780000000000
}

teardown() {
  end_background
}

busy_journal() { # LINES SECONDS
  PYTHONPATH=$ROOT/tests/support python3 -B -c "
from busy_journal import *
write_journal(Path('.'), $1, $2, $MONITOR_NOW)"
}

@test "for 40 days with logrotate and kills, a healthy shop is OK, a stopped service is noticed, and the cache is bounded" {
  [ -z "${SANITIZER_REPORTS-}" ] || skip "with libfaketime, a sanitizer hangs before the program begins"
  TMPDIR=$BATS_TEST_TMPDIR "$ROOT/tests/stress/soak/forty_days.py"
}

@test "reports count the lines that the store has read without reading them again" {
  busy_journal 20000 3000
  sed -i -e 500d -e 600p -e '700s/$/\nno JSON/' tracker.events
  # With --since, health parses each line itself.
  "$monitor" --json --since 1d | jq 'del(.since, .orders, .refusals, .trackers[].disk_free_bytes)' >parsed
  jq -e '.received_total == 20000 and .gaps_total == 1 and .dups_total == 1 and .failed_total == 2' parsed
  "$monitor" --index
  cp -p tracker.events was
  sed '2,9000s/}$/x/' was >tracker.events
  touch -r was tracker.events
  "$monitor" --json | jq 'del(.since, .orders, .refusals, .trackers[].disk_free_bytes)' | diff parsed -
}

@test "with --no-history, a store that is not ready gives way to the orders of the current journal" {
  busy_journal 300 60
  "$monitor" --index
  mv tracker.events tracker.events.1
  grep '"created"' tracker.events.1 | tail -n 40 | sed s/SO-/NEW-/g >tracker.events
  start_in_background out python3 -u -c 'import fcntl, sqlite3, sys, time
in_use = open(sys.argv[1] + "-lock")
fcntl.flock(in_use, fcntl.LOCK_SH)
store = sqlite3.connect(sys.argv[1])
store.execute("BEGIN IMMEDIATE")
print("writing")
time.sleep(120)' cache/*/*.db
  wait_for grep -q writing out
  "$monitor" --json --no-history | jq -e '.orders.open == 40 and .orders.orders == 40 and any(.notes[]; .note == "no_history")'
  run -0 "$monitor" --metrics --no-history
  grep '^order_tracker_open_orders{.* 40$' <<<"$output"
  grep '^order_tracker_overdue_orders{' <<<"$output"
  [[ $output != *$'\n'order_tracker_open_refusals* ]]
}

@test "a damaged file silences the alarm only for the orders that it may have finished" {
  busy_journal 30 86400
  mv tracker.events all
  head -n 14 all | gzip | head -c -4 >tracker.events.1.gz
  tail -n 15 all >tracker.events
  "$monitor" --metrics -s order.overdue_after=1h | grep 'health{rule="overdue"} 3'
  sed -i '$d' tracker.events
  "$monitor" --metrics -s order.overdue_after=1h | grep 'health{rule="overdue"} 1'
}

@test "a question that uses a temporary store still erases a deleted file from the kept one" {
  busy_journal 30 600
  sed s/SO-/GONE-/g tracker.events >tracker.events.1
  "$monitor" --index
  grep -rqa GONE- cache
  rm tracker.events.1
  "$monitor" --orders --since 1d
  run -1 grep -rqa GONE- cache
}

@test "the store leaves the reserve of its disk free, removes what it gives up, and the answer is still right" {
  busy_journal 60000 600
  mkdir cache
  unshare --mount mount -t tmpfs tmpfs cache || skip "a small disk needs root"
  # shellcheck disable=SC2016 # the inner shell expands them
  run -0 --separate-stderr unshare --mount sh -ec 'mount -t tmpfs -o size=100m tmpfs cache
    fallocate -l 70m cache/other
    "$0" --orders --json
    du -sk --exclude=other cache | cut -f 1 >left' "$monitor"
  [[ $stderr == *"its disk is nearly full"* ]]
  jq -e '.orders == 20000' <<<"$output"
  [ "$(cat left)" -lt 100 ]
}

@test "a store that would pass monitor.index_max_mb is given up, and the report says so" {
  busy_journal 20000 600
  "$monitor" --json -s monitor.index_max_mb=1 | jq -e '.notes[] | select(.note == "no_store") | .text | test("index_max_mb")'
  "$monitor" --json -s monitor.index_max_mb=1 | jq -e 'any(.reasons[]; .rule == "reader" and .level == "unknown")'
  run -1 "$monitor" orders -s monitor.index_max_mb=1
  [[ $output == *'; raise monitor.index_max_mb'* ]]
  [ -z "$(find cache -name '*.db' -o -name '*-wal')" ]
}

@test "the store works with the locks of NFS, and names a file system without locks" {
  cc -shared -fPIC -xc -o locks.so - <<'END'
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/file.h>
int flock(int fd, int how)
{
    errno = ENOLCK;
    return getenv("NO_LOCKS") ? -1 : fcntl(fd, F_OFD_SETLK, &(struct flock){.l_type = how & LOCK_SH ? F_RDLCK : F_WRLCK});
}
END
  busy_journal 30 60
  LD_PRELOAD=$PWD/locks.so "$monitor" --index
  run -1 env NO_LOCKS=1 "LD_PRELOAD=$PWD/locks.so" "$monitor" --index
  [[ $output == *"its file system cannot lock files"* ]]
}

@test "a pattern for a whole folder matches only its journal" {
  busy_journal 30 60
  touch tracker.events.{relay,relay.tmp,actions~,state.bak,dismissed.old,1.actions} nohup.out tracker.log.1
  echo 'kafka.topic: orders' >shop.yaml
  echo '{"timestamp":"2026-11-22T17:00:00.000Z","level":"INFO","event":"tracker.started"}' >service.log.1
  echo '{"timestamp":"2026-11-22T17:00:00.000Z","event_type":"order.noted","id":"A","note":"x"}' >actions.copy
  "$monitor" --json --events './*' |
    jq -e '[.trackers[].events_file] == ["./tracker.events"] and .received_total == 30 and .coverage.level == "whole"'
}

# page_through ARGUMENT...: starts a monitor whose reader, at the descriptor $pager, has taken one byte from a small pipe.
page_through() {
  rm -f pipe
  mkfifo pipe
  start_in_background errors python3 -c 'import fcntl, os, sys
os.dup2(os.open("pipe", os.O_WRONLY), 1)
fcntl.fcntl(1, fcntl.F_SETPIPE_SZ, 4096)
os.execv(sys.argv[1], sys.argv[1:])' "$monitor" "$@"
  exec {pager}<pipe
  read -r -N 1 -u "$pager"
}

holds_no() { # PATTERN
  kill -0 "$started_pid" && [ -z "$(find "/proc/$started_pid/fd" -lname "$1")" ]
}

@test "a monitor that waits for a pager holds no file, and a merge is whole after a deletion" {
  busy_journal 3000 60
  page_through sql 'SELECT * FROM events' --json
  holds_no '*/tracker.*'
  page_through --merge
  rm tracker.events
  wait_for holds_no '*/tracker.*'
  [ "$(wc -l <&"$pager")" -eq 3000 ]
}

@test "a repeated report that waits for a pager lets rotated files go" {
  busy_journal 300 60
  page_through --json --watch 1
  mv tracker.events tracker.events.2
  tail -n 1 tracker.events.2 >tracker.events.1
  touch tracker.events
  rm tracker.events.2
  wait_for holds_no '*/tracker.events.*'
}
