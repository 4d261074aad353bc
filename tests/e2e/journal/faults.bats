#!/usr/bin/env bats
# Failing calls, crashes at each step of a record's path, full disks, and logrotate. After each of them the oracle
# of tests/stress/soak checks the journal. These tests use a random selection of calls; `make test-faults` tests every
# call.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka

ORACLE=$ROOT/tests/stress/soak/oracle.py
CONF=$ROOT/deploy/logrotate.conf
export PRODUCER_FLUSH_TIMEOUT_MS=60000 # Kafka may be busy

setup_file() {
  start_kafka
  create_topic orders 2
  "$ROOT/bin/producer" --quiet --count 60 --interval-ms 0 --seed 7 --invalid-rate 0.3
  dump orders "$BATS_FILE_TMPDIR/orders.dump"
  create_topic keyed 2
  keyed_orders 40 5 | KAFKA_TOPIC=keyed "$ROOT/bin/producer" --quiet --input - --interval-ms 0 -s kafka.create_topics=true
  KAFKA_TOPIC=keyed "$ROOT/bin/producer" --quiet --count 8 --interval-ms 0 --seed 7 --invalid-rate 0.5 -s order.format=builtin
  dump keyed "$BATS_FILE_TMPDIR/keyed.dump"
}

keyed_orders() { # COUNT KEYS
  awk -v n="$1" -v keys="$2" 'BEGIN {
    for (i = 1; i <= n; i++)
      printf "{\"order_id\":\"key-%d\",\"sequence\":%d,\"status\":\"pending\",\"customer_info\":{\"customer_id\":\"C-1\",\"name\":\"N\"}," \
        "\"items\":[{\"item_id\":\"I-1\",\"item_name\":\"Pen\",\"quantity\":1,\"unit_price\":1.0,\"total_price\":1.0}],\"subtotal\":1.0,\"total\":1.0}\n", i % keys, i
  }'
}

teardown_file() {
  stop_kafka
}

setup() {
  files=$BATS_TEST_TMPDIR/trackers/tracker
  log=$BATS_TEST_TMPDIR/tracker.log
  mkdir -p "$files"
  cd "$BATS_TEST_TMPDIR" || return
  # Each test has its own topic, group and dead letter topic.
  export KAFKA_TOPIC=orders-$BATS_TEST_NUMBER KAFKA_CONSUMER_GROUP=group-$BATS_TEST_NUMBER \
    KAFKA_PARTITIONS=2 DLQ_TOPIC=dlq-$BATS_TEST_NUMBER
}

teardown() {
  end_background
  ! mountpoint -q "$files" || umount -l "$files"
}

# dump TOPIC FILE: writes all records to FILE, in the oracle's format.
dump() {
  local format
  format=$(cd "$(dirname "$ORACLE")" && python3 -B -c 'import oracle; print(oracle.DUMP_FORMAT)')
  kcat -b "$KAFKA_BROKER" -C -t "$1" -e -q -o beginning -f "$format" >"$2" 2>/dev/null
}

# judge: runs the oracle on this test's folder. Its output is in $output.
judge() {
  dump "$KAFKA_TOPIC" orders.dump
  dump "$DLQ_TOPIC" orders-dlq.dump
  dump __consumer_offsets offsets.dump
  run python3 -B "$ORACLE" --topic "$KAFKA_TOPIC" --group "$KAFKA_CONSUMER_GROUP" --dlq-topic "$DLQ_TOPIC" .
}

judge_strictly() {
  judge
  [ "$status" -eq 0 ] || fail "$output"
}

# one_fault_each GROUP...: runs tests/stress/faults/run.py. `make test-faults` shows its counts, even if all is well. Otherwise
# they would stand below the failure of the test before.
one_fault_each() {
  local seed=${FAULTS_SEED-1} # make test-faults sets it; empty: at random
  run timeout 3000 python3 -B "$ROOT/tests/stress/faults/run.py" ${FAULTS_ALL:+--all} ${seed:+--seed "$seed"} \
    --broker "$KAFKA_BROKER" --work "$BATS_FILE_TMPDIR" "$@"
  [ -z "${FAULTS_ALL-}" ] || printf '# %s\n' "${lines[@]}" >&3
  [ "$status" -eq 0 ] || fail "$output"
}

produce() { # COUNT [INTERVAL_MS]
  "$ROOT/bin/producer" --quiet --count "$1" --interval-ms "${2:-0}" --invalid-rate 0.05
}

# start_tracker OPTIONS...: starts a tracker in the background; its pid is in tracker.pid.
start_tracker() {
  start_in_background tracker.out "$ROOT/bin/tracker" --quiet -s "tracker.events_file=$files/tracker.events" \
    -s "tracker.log_file=$log" -X group.instance.id=one -X session.timeout.ms=6000 "$@"
  echo "$started_pid" >tracker.pid
}

stop_tracker() {
  local pid
  pid=$(cat tracker.pid)
  kill -TERM "$pid"
  wait_for is_gone "$pid"
  tail -n 1 "$log" | grep -q '"event":"tracker.stopped"' || fail "$(cat tracker.out "$log")"
}

drain() {
  "$ROOT/bin/tracker" --quiet --drain -s "tracker.events_file=$files/tracker.events" -s "tracker.log_file=$log" \
    -X group.instance.id=one -X session.timeout.ms=6000
}

logged() { # EVENT: how often it was logged
  grep -c "\"event\":\"$1\"" "$log"
}

was_logged() {
  grep -q "\"event\":\"$1\"" "$log" 2>/dev/null
}

journal_lines() { # COUNT: all files of the journal, compressed or not, have that many lines
  [ "$(cat "$files"/tracker.events "$files"/tracker.events.[0-9]* 2>/dev/null | zcat -f | wc -l)" -ge "$1" ]
}

# mount_small_disk MEGABYTES: mounts it at $files.
mount_small_disk() {
  [ "$(id -u)" -eq 0 ] || skip "a small disk can only be mounted by root"
  mount -t tmpfs -o "size=$1m" tmpfs "$files" || skip "a tmpfs cannot be mounted here"
}

# rotate [SED-EXPRESSION]...: runs logrotate with the example file, changed to the paths of this test, which may
# have blanks.
rotate() {
  sed -e 's:/\(var\|run\)/[^ )]*:"&":g' -e "s:/var/lib/order-tracker:$files:g; s:/var/log/order-tracker:$BATS_TEST_TMPDIR:g" \
    -e "s:/run/order-tracker:$BATS_TEST_TMPDIR:g" "$@" "$CONF" >logrotate.conf
  logrotate --force --state "$BATS_TEST_TMPDIR/logrotate.state" logrotate.conf
}

# order_rotated_files: numbers them from the oldest on, as the oracle expects.
order_rotated_files() {
  local n=0 file
  gunzip -f "$files"/tracker.events.*.gz 2>/dev/null || :
  while read -r file; do
    mv "$file" "$files/tracker.events.0$((++n))0"
  done < <(printf '%s\n' "$files"/tracker.events.[1-9]* | sort -t . -k 3 -V -r)
}

@test "a call on the journal that fails costs no line, at any call" {
  one_fault_each journal
}

@test "a call on state file, log, torn line or Kafka that fails costs no line, at any call" {
  one_fault_each others
}

# bats test_tags=short
@test "a kill before or after any step of a record's way, or a loss of power there, costs no line" {
  if [ "${FAULTS_ALL-}" ]; then one_fault_each kills power; else one_fault_each either; fi
}

@test "a kill or a failing call while the tracker renames or deletes its files costs no line" {
  one_fault_each limits
}

@test "a kill of tracker or command at any step, or a call that fails, with orders in a command: each outcome is its answer" {
  one_fault_each command
}

@test "a kill of the tracker at any step, or a call that fails, with orders in an endpoint: each outcome is its answer" {
  one_fault_each http
}

@test "a kill, a loss of power or a full disk while orders are deferred or taken over: each gets one outcome, none too early" {
  one_fault_each deferred
}

@test "a full disk: partitions wait and are kept, it continues by itself when there is room" {
  mount_small_disk 1
  produce 2000
  start_tracker -X session.timeout.ms=10000 -X heartbeat.interval.ms=300 -X max.poll.interval.ms=10000
  wait_for was_logged journal.blocked
  sleep 12 # longer than max.poll.interval.ms
  [ "$(logged journal.blocked)" -eq 1 ]
  [ "$(tail -c 1 "$files/tracker.events" | od -An -tx1)" = ' 0a' ]
  run ! was_logged journal.unblocked
  mount -o remount,size=64m "$files"
  wait_for journal_lines 2000
  stop_tracker
  [ "$(logged journal.unblocked)" -eq 1 ]
  [ "$(logged partition.assigned)" -eq 2 ]
  run ! was_logged partition.lost
  judge_strictly
}

@test "a full disk that has the log, too: the monitor counts the orders that arrive, also beyond those fetched ahead" {
  lag_is() { # COMPARISON
    "$ROOT/bin/monitor" --json --events "$files/tracker.events" | jq -e ".lag.messages $1"
  }
  mount_small_disk 2
  log=$files/tracker.log
  produce 1
  start_tracker -s tracker.metrics_interval_seconds=1 -X queued.min.messages=100
  wait_for journal_lines 1
  head -c 3000000 /dev/zero >"$files/filler" || :
  produce 20
  wait_for was_logged journal.blocked
  produce 40
  wait_for lag_is '>= 40' # some of the 20 may wait, too
  produce 1000
  wait_for lag_is '>= 100' # the queue of librdkafka is full now
  produce 1000
  wait_for lag_is '>= 2040'
  lag_is '<= 2060'
}

@test "a stop while the disk is full leaves whole lines, and the next start journals the rest" {
  mount_small_disk 1
  produce 2000
  start_tracker
  wait_for was_logged journal.blocked
  stop_tracker
  [ "$(tail -c 1 "$files/tracker.events" | od -An -tx1)" = ' 0a' ]
  mount -o remount,size=64m "$files"
  drain
  judge_strictly
}

# Moving the renamed files away makes room only after the tracker has closed them.
@test "a full disk: a rename and SIGHUP make room, again and again" {
  mount_small_disk 1
  mkdir -p trackers/moved
  produce 1500
  start_tracker
  for n in 1 2 3; do
    wait_for has_no_room
    mv "$files/tracker.events" "$files/tracker.events.$n"
    kill -HUP "$(cat tracker.pid)"
    wait_for test -e "$files/tracker.events"
    mv "$files/tracker.events.$n" trackers/moved/
  done
  mount -o remount,size=64m "$files"
  wait_for was_logged journal.unblocked
  mv trackers/moved/* "$files/"
  wait_for journal_lines 1500
  stop_tracker
  rename_moved_files
  judge_strictly
}

has_no_room() {
  [ "$(df --output=avail "$files" | tail -n 1)" -eq 0 ]
}

rename_moved_files() { # numbers them from the oldest on, as the oracle expects
  for n in 1 2 3; do mv "$files/tracker.events.$n" "$files/tracker.events.0${n}0"; done
}

@test "a journal that is edited in place under load gets the lines that it lacks, nothing doubled or torn" {
  produce 3000 5 3>&- &
  producer=$!
  wait_for topic_has_records
  start_tracker -s tracker.fsync_interval_ms=20
  for n in 1 2 3 4; do
    wait_for has_lines "$files/tracker.events" $((n * 400))
    sed -i 's/nothing that is there/&/' "$files/tracker.events"
    wait_for is_logged_times "$n" journal.replaced
  done
  wait "$producer"
  wait_for journal_lines 3000
  stop_tracker
  judge_strictly
}

is_logged_times() { # COUNT EVENT
  [ "$(logged "$2")" -eq "$1" ]
}

@test "a journal that is deleted under load: what is written from then on is in a new file" {
  produce 2000 2 3>&- &
  producer=$!
  wait_for topic_has_records
  start_tracker -s tracker.fsync_interval_ms=20
  wait_for has_lines "$files/tracker.events" 400
  exec 7<"$files/tracker.events"
  rm "$files/tracker.events"
  kept=$(wc -l </proc/self/fd/7)
  exec 7<&-
  wait_for was_logged journal.replaced
  kill -KILL "$(cat tracker.pid)"
  wait_for is_gone "$(cat tracker.pid)"
  start_tracker
  wait "$producer"
  wait_for has_lines "$files/tracker.events" $((2000 - kept))
  stop_tracker
  # No offset is missing in the new file.
  for p in 0 1; do
    jq "select(.kafka_partition == $p).kafka_offset" "$files/tracker.events" >offsets
    diff <(seq "$(head -n 1 offsets)" "$(tail -n 1 offsets)") offsets
  done
}

@test "logrotate with the example file, in a folder that its group may write to" {
  [ "$(id -u)" -eq 0 ] || skip "only root can give files away"
  echo line >"$files/tracker.events"
  chown -R nobody:nogroup "$files"
  chmod 775 "$files"
  chmod 755 "$BATS_RUN_TMPDIR" "$BATS_FILE_TMPDIR" "$BATS_TEST_TMPDIR" "$(dirname "$BATS_TEST_TMPDIR")" "${files%/*}"
  run rotate
  [[ $status -ne 0 && $output == *'Set "su" directive'* ]] || fail "$output"
  rotate -e 's/# su .*/su nobody nogroup/'
  [ "$(cat "$files/tracker.events.1")" = line ]
}

@test "logrotate deletes a torn end with the journal file of its time, by the example file and by the package's" {
  local kept=(tracker.events.torn-later other.events.torn-early tracker.events.actions) file
  echo line >"$files/tracker.events"
  echo line | gzip >"$files/tracker.events.30.gz"
  touch -d '31 days ago' "$files/tracker.events.30.gz"
  (cd "$files" && touch -d '32 days ago' tracker.events.torn-early tracker.events.1.torn-early "${kept[@]}")
  touch -d '30 days ago' "$files/tracker.events.torn-later"
  rotate
  [ ! -e "$files/tracker.events.torn-early" ]
  [ ! -e "$files/tracker.events.1.torn-early" ]
  for file in "${kept[@]}"; do
    [ -e "$files/$file" ]
  done
  diff <(sed -n '/^ *preremove/,/endscript/p' "$CONF") \
    <(sed -n '/^ *preremove/,/endscript/p' "$ROOT/deploy/debian/order-tracker.logrotate")
}

@test "logrotate with the example file, under load and with a crash in between: nothing lost, doubled or torn" {
  produce 4000 5 3>&- &
  producer=$!
  wait_for topic_has_records
  start_tracker -s tracker.fsync_interval_ms=20
  for _ in 1 2 3 4 5; do
    wait_for has_lines "$files/tracker.events" 100
    rotate
  done
  # Kills the tracker after the rename, before it opens the new file.
  wait_for has_lines "$files/tracker.events" 100
  rotate -e 's:kill -HUP:kill -KILL:'
  wait_for is_gone "$(cat tracker.pid)"
  start_tracker
  wait "$producer"
  wait_for journal_lines 4000
  stop_tracker
  drain
  [ "$(zcat -f "$BATS_TEST_TMPDIR"/tracker.log* | grep -c '"files.reopened"')" -eq 5 ]
  order_rotated_files
  judge_strictly
  [[ $output =~ "journal files "\ +7 ]] || fail "$output"
}

# Asks kcat for the offset, since the first record may be a broken order without a value.
topic_has_records() {
  [ -n "$(kcat -b "$KAFKA_BROKER" -C -t "$KAFKA_TOPIC" -e -q -o beginning -c 1 -f '%o' 2>/dev/null)" ]
}

# Lines written between the copy and the truncation are lost. Therefore the example file does not use copytruncate.
@test "copytruncate under load tears and doubles nothing, and the tracker continues" {
  produce 3000 2 3>&- &
  producer=$!
  wait_for topic_has_records
  start_tracker -s tracker.fsync_interval_ms=20
  for _ in 1 2 3 4; do
    wait_for has_lines "$files/tracker.events" 100
    rotate -e 's:create 0640:copytruncate:; /sharedscripts/,/endscript/d'
  done
  wait "$producer"
  stop_tracker
  drain
  order_rotated_files
  judge
  [[ $output =~ "journal files "\ +5 ]] || fail "$output"
  ! grep -E '^[a-z_]+: ' <<<"$output" | grep -vE '^(lost|dlq_unexplained): ' || fail "$output"
  echo "# copytruncate: $(sed -n 's/^ *lost  *//p' <<<"$output") of 3000 lines lost between copy and cut" >&3
}
