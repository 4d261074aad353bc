#!/usr/bin/env bats
# What the releases before this one have stored is opened whole: tests/released/VERSION-COMMIT has files that their own
# programs wrote, with the records that they are about. tests/released/record.sh makes such a folder.

# flow.bash sets these variables; jq uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

RELEASES=(493f350 bc34e8d f785677a 44da7ca1 8d879cdd 08bcd211 e6a4ea6c 0a5d9fd4 0f41cf98 2b0cef2c a5b1a20a 3277edf4 ce4bf109
  08a98817 0547eedc 73da625f 6b0c6788 3cdee0bd ce8a31e3d 8d6c99145)

# use_files COMMIT SCENE: copies the files of a released tracker into a folder and goes there.
use_files() {
  mkdir -p "$BATS_TEST_TMPDIR/$1-$2"
  cd "$BATS_TEST_TMPDIR/$1-$2" || return
  cp "$ROOT/tests/released/"*"-$1/$2/"* .
  [ ! -f topic.jsonl.gz ] || gunzip topic.jsonl.gz
  journal=$PWD/tracker.events log=$PWD/tracker.log
  export TRACKER_EVENTS_FILE=$journal TRACKER_LOG_FILE=$log
  export KAFKA_TOPIC=$1-$2 DLQ_TOPIC=$1-$2-dlq KAFKA_CONSUMER_GROUP=$1-$2-group
}

restore_commits() {
  local group topic partition offset metadata
  while read -r group topic partition offset metadata; do
    "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" commit "$group" "$topic" "$partition" "$offset" "$metadata"
  done <commits
}

# The records have their old times, so Kafka would delete them at its next look for expired ones.
fill_topic() { # TOPIC
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" config "$1" retention.ms=-1 </dev/null
  "$ROOT/build/kafka-fill" "$1"
}

cluster_id() {
  sed -n 's/^cluster.id=//p' "$running_kafka/data/meta.properties"
}

# The state file names its cluster, its journal and the machine's boot by numbers, which are others here.
adopt_state_file() {
  jq -c --arg cluster "$(cluster_id)" --arg path "$journal" --arg device "$(stat -c %d tracker.events)" \
    --arg inode "$(stat -c %i tracker.events)" --arg boot "$(</proc/sys/kernel/random/boot_id)" '
    .cluster_id = $cluster | .device = $device | .inode = $inode |
    if .path then .path = $path else . end | if .boot_id then .boot_id = $boot else . end' tracker.events.state >state
  mv state tracker.events.state
}

# restore_flow COMMIT SCENE: as use_files, and Kafka has its topics and commits as they were.
restore_flow() {
  use_files "$1" "$2"
  make_topics 2 2
  fill_topic "$KAFKA_TOPIC" <topic.jsonl
  [ ! -f dead_letters.jsonl ] || fill_topic "$DLQ_TOPIC" <dead_letters.jsonl
  restore_commits
  adopt_state_file
}

@test "the monitor says of their files what their own monitor said" {
  local release
  for release in "${RELEASES[@]}"; do
    use_files "$release" stopped
    "$ROOT/bin/monitor" --json | jq '{state, received_total, ok_total, failed_total, dlq_total, retried_total, gaps_total,
      dups_total, partitions: [.partitions[] | {topic, p, offset, high, received_total, failed_total, gaps, dups}]}' >now.json
    diff monitor.json now.json
  done
}

# bats test_tags=short
@test "the monitor's output for programs is that of the latest release, except where that was wrong" {
  "$ROOT/tests/released/outputs.py" check "$ROOT"
}

# The tracker keeps running when only the monitor is replaced.
@test "the monitor sees an outage in the log of a running tracker of 493f350" {
  use_files 493f350 away
  run /usr/bin/python3 - "$ROOT/bin/monitor" <<'END'
import datetime, fcntl, re, struct, subprocess, sys
F_OFD_SETLK = 37
now, form = datetime.datetime.utcnow(), "%Y-%m-%dT%H:%M:%S.%f"
def shifted(path, past):
    text = open(path).read()
    return re.sub(r'"timestamp":"([^"]*)Z"', lambda m: '"timestamp":"%sZ"' %
                  (datetime.datetime.strptime(m[1], form) + past).strftime(form)[:-3], text)
last = re.findall(r'"timestamp":"([^"]*)Z"', open("tracker.log").read())[-1]
past = now - datetime.datetime.strptime(last, form)
for path in "tracker.log", "tracker.events":
    text = shifted(path, past)
    open(path, "w").write(text)
journal = open("tracker.events", "r+")  # a running tracker holds its lock
fcntl.fcntl(journal, F_OFD_SETLK, struct.pack("hhqqi4x", fcntl.F_WRLCK, 0, 0, 0, 0))
sys.exit(subprocess.run([sys.argv[1], "--check"]).returncode)
END
  [ "$status" -eq 2 ] || fail "$status: $output"
  [[ $output == *"Kafka is unavailable"* ]] || fail "$output"
}

# redriven_is_the_rest: the dead letters that their last redrive, with --reason PROCESS, left were sent once. A record
# that has two dead letters after a crash is one refusal, and is sent once, too.
redriven_is_the_rest() {
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -o beginning -f '%h\n' 2>/dev/null |
    sed -n 's/.*dlq\.id=\([^,]*\),.*/\1/p' | sort >sent
  jq -r '.headers | [range(0; length; 2) as $i | {(.[$i]): .[$i + 1]}] | add |
    select(.["dlq.reason"] != "PROCESS")["dlq.id"]' dead_letters.jsonl | sort -u | diff - sent && [ -s sent ]
}

@test "a tracker continues after their last line, a redrive with what theirs has not sent" {
  local release before
  for release in "${RELEASES[@]}"; do
    restore_flow "$release" stopped
    before=$(line_count "$journal")
    produce -n 20 -s order.format=builtin
    drain
    tail -n "+$((before + 1))" "$journal" | journal_offsets /dev/stdin >added
    topic_offsets "$KAFKA_TOPIC" | sort >all
    jq -r '"\(.partition) \(.offset)"' topic.jsonl | sort | comm -13 - all | sort -n | diff - added
    [ "$(line_count added)" -eq 20 ]
    jq -se 'map(select(.event == "journal.opened")) | last.metadata | .scanned_lines == 0 and .after_clean_stop' "$log"
    "$ROOT/bin/producer" --redrive --quiet
    "$ROOT/bin/producer" --redrive --quiet
    redriven_is_the_rest
  done
}

# record.sh says what has happened to each order.
continues_trace() { # RELEASE
  local file
  use_files "$1" trace
  unset TRACKER_EVENTS_FILE TRACKER_LOG_FILE KAFKA_TOPIC DLQ_TOPIC
  export CONFIG_FILE=trace.yaml KAFKA_CONSUMER_GROUP=$1-trace-group
  for file in *.jsonl; do
    DLQ_TOPIC=none CONFIG_FILE='' create_topic "${file%.jsonl}" 1
    fill_topic "${file%.jsonl}" <"$file"
  done
  restore_commits
  # The state of a trace names its cluster since 0.8.0.
  jq -c --arg device "$(stat -c %d trace.events)" --arg inode "$(stat -c %i trace.events)" --arg cluster "$(cluster_id)" '
    .device = $device | .inode = $inode |
    if (.cluster_id // "") != "" then .cluster_id = $cluster else . end' trace.events.state >state
  mv state trace.events.state
  "$ROOT/bin/monitor" --dismiss --order SO-5
  "$ROOT/bin/producer" --redrive --quiet --service "$1-shipping" --skip-outdated
  drain
  tail -n "+$(($(line_count "$ROOT/tests/released/"*"-$1/trace/trace.events") + 1))" trace.events |
    jq -r 'select(.kafka_topic) | "\(.kafka_topic) \(.kafka_offset) \(.order_id)"' >added
  printf '%s\n' "$1-payments "{'13 SO-1','14 SO-8'} | diff - added
}

@test "a trace continues with their settings and files, a redrive with their progress and their dismissals" {
  local release
  for release in "${RELEASES[@]:5}"; do # the earlier ones had no trace
    continues_trace "$release"
  done
}

had_short_ids() { # RELEASE
  [[ $1 == 493f350 || $1 == bc34e8d ]]
}

# keeps_ids RELEASE: the order that was in progress at the crash, those that follow, and all of them after a reset of the
# group have the id of their first time: up to 0.1.0 a short one.
keeps_ids() {
  local partition offset count
  produce -n 20 --seed 3 -s order.format=builtin # the stored orders were written by hand
  drain
  for partition in 0 1; do
    "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" "$partition" 0
  done
  drain
  jq -r '"\(.partition) \(.offset) \(.id | split("/") | length)"' requests | sort -u >parts
  jq -r '"\(.partition) \(.offset)"' topic.jsonl | sort >theirs
  [ "$(line_count parts)" -gt 20 ]
  while read -r partition offset count; do
    if had_short_ids "$1" && grep -qx "$partition $offset" theirs; then
      [ "$count" -eq 3 ]
    else
      [ "$count" -eq 5 ]
    fi || fail "$1: the id of $partition/$offset has $count parts"
  done <parts
}

@test "a tracker continues after a crash of theirs: each record has one line, in the rotated journal or in the new one" {
  local release
  for release in "${RELEASES[@]}"; do
    restore_flow "$release" crashed
    export PROCESSOR_KIND=command PROCESSOR_COMMAND="tee -a $PWD/requests | jq -c --unbuffered '{id, result: \"ok\"}'"
    drain
    cat tracker.events.1 tracker.events >both
    journal_offsets both | diff <(topic_offsets "$KAFKA_TOPIC") -
    has_logged journal.torn_line
    keeps_ids "$release"
  done
}

# `requests` and `posts` are what a program and an endpoint got of its tracker for the records in topic.jsonl. If a
# later version adds a member to the requests of a program, take it out here before the comparison.
@test "programs and endpoints that were written for the last release get the same, byte for byte, but for new headers" {
  local lost
  unset PROCESSOR_TIMEOUT_MS # the requests contain its default
  use_files "${RELEASES[-1]}" handler
  make_topics 1
  fill_topic "$KAFKA_TOPIC" <topic.jsonl
  echo '{id, result: (if .attempt == 1 and .key == "retry" then "retry" else "ok" end)}' >handler.jq
  PROCESSOR_KIND=command PROCESSOR_COMMAND="tee -a read | jq --unbuffered -c -f handler.jq" drain
  diff <(sort requests) <(sort read)

  rm tracker.events*
  echo '[{"offset": 3, "attempt": 1, "status": 503}]' >rules
  start_in_background endpoint.out /usr/bin/python3 "$ROOT/tests/support/http_endpoint.py" 0 rules posted
  wait_for test -f posted.port
  KAFKA_CONSUMER_GROUP=${RELEASES[-1]}-http PROCESSOR_KIND=http \
    PROCESSOR_URL=http://127.0.0.1:$(<posted.port)/orders drain
  lost=$(jq -r -f "$ROOT/tests/released/posted_parts.jq" posted | LC_ALL=C sort | LC_ALL=C comm -13 - posts)
  [ -z "$lost" ] || fail "$lost"
}

@test "no name that programs and scripts rely on has disappeared" {
  local list missing
  mkdir names
  cd names
  "$ROOT/tests/released/names.sh" "$ROOT"
  for list in "$ROOT"/tests/released/names/*; do
    missing=$(LC_ALL=C comm -23 "$list" "${list##*/}")
    [ -z "$missing" ] || fail "${list##*/}: these are missing: $missing"
  done
}

@test "an order whose id f785677a took from a JSON key is found by the id in it, and as it was journaled" {
  local id
  use_files f785677a json_keys
  for id in A-1 '"A-1"'; do
    [ "$("$ROOT/bin/monitor" --order "$id" --json | wc -l)" -eq 3 ]
  done
}

# ---- their deferred orders

# restore_deferred RELEASE [SCENE]: in the default scene, A:paid, A:shipped and D:paid are deferred at the offsets 2, 4
# and 6. The other five records are finished, three of them by late lines. The commit is not restored yet.
restore_deferred() {
  use_files "$1" "${2:-deferred}"
  begin_deferring
  fill_topic "$KAFKA_TOPIC" <topic.jsonl
  sed -i "s/$(jq -r .cluster_id tracker.events.state)/$(cluster_id)/" commits
  adopt_state_file
}

# finishes_only_the_deferred: a new event of A follows the two that are deferred, and nothing finished is repeated. The
# recorded orders must not fail again, because their time is over on any later day.
finishes_only_the_deferred() {
  local offset
  send A:delivered
  drain
  offset=$(committed)
  # The files contain these names, so the next test needs them, too.
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" delete-group "$KAFKA_CONSUMER_GROUP"
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" delete "$KAFKA_TOPIC"
  [ "$(requested | sort -s -t : -k 1,1 | xargs)" = 'A:paid A:shipped A:delivered D:paid' ] ||
    fail "it has posted: $(requested | xargs)"
  [ "$offset" = 9 ] || fail "the commit is at \"$offset\": $(tail -n 12 tracker.log)"
  [ "$(count_records "$DLQ_TOPIC")" -eq 0 ]
}

has_one_outcome_each() {
  has_outcomes A:{created,paid,shipped,delivered} B:{paid,shipped} C:paid D:paid E:created
}

@test "a tracker finishes the deferred orders of 0.10.0 with its files and its commit" {
  restore_deferred 3277edf4
  restore_commits
  finishes_only_the_deferred
  has_one_outcome_each
}

@test "a tracker finishes the deferred orders of 0.10.0 with only its files" {
  restore_deferred 3277edf4
  finishes_only_the_deferred
  has_one_outcome_each
}

@test "a tracker finishes the deferred orders of 0.10.0 with only its journal" {
  restore_deferred 3277edf4
  rm tracker.events.state
  finishes_only_the_deferred
  has_one_outcome_each
}

@test "a tracker finishes the deferred orders of 0.10.0 with only its commit" {
  restore_deferred 3277edf4
  restore_commits
  rm tracker.*
  finishes_only_the_deferred
  has_outcomes A:{paid,shipped,delivered} D:paid
}

@test "a tracker finishes the deferred orders of 0.11.0 and later" {
  local release
  for release in "${RELEASES[@]:12}"; do
    restore_deferred "$release"
    restore_commits
    finishes_only_the_deferred
    has_one_outcome_each
  done
}

@test "a tracker carries out the give-up that 0.11.0 or later has recorded for the next start" {
  local release
  for release in "${RELEASES[@]:12}"; do
    restore_deferred "$release" on_call
    restore_commits
    drain
    [ "$(requested)" = C:paid ]
    has_outcomes A:{paid,cancelled} B:paid C:paid
    lines_are '.outcome == "dead_lettered"' A:paid B:paid
  done
}

# ---- their holds, their watcher, their refunds and their limited files. record.sh says what has happened to each order.

@test "the monitor takes the reason of each hold from the log of 0.12.0 and later" {
  local release reason now
  for release in "${RELEASES[@]:13}"; do
    for reason in paused rate quota failing unreachable; do
      use_files "$release" "hold_$reason"
      now=$(date -d "$(tail -n 1 "$log" | jq -r .timestamp)" +%s%3N)
      MONITOR_NOW=$now "$ROOT/bin/monitor" --json >report
      [ "$(jq -r '.hold | "\(.reason) \(.is_guessed)"' report)" = "$reason false" ] || fail "$release, $reason: $(jq -c .hold report)"
    done
  done
}

@test "a tracker finishes the orders that 0.12.0 or later held for a quota when it was killed" {
  local release
  for release in "${RELEASES[@]:13}"; do
    restore_deferred "$release" hold_quota
    restore_commits
    drain
    [ "$(requested | sort | xargs)" = "$(echo {B..Y}:paid)" ]
    has_outcomes {A..Y}:paid
  done
}

# answers_sql QUERY VALUE...: the monitor has just these rows, each of one column.
answers_sql() {
  "$ROOT/bin/monitor" --json --sql "$1" | jq -r '.[]' | sort | diff <(printf '%s\n' "${@:2}" | sort) -
}

# in_folder FOLDER COMMAND...: runs the command with the tracker's files in that folder.
in_folder() (
  cd "$1" || return
  journal=$PWD/tracker.events log=$PWD/tracker.log
  TRACKER_EVENTS_FILE=$journal TRACKER_LOG_FILE=$log "${@:2}"
)

# restore_group RELEASE SCENE MEMBER_SCENE: the watcher's files are in the current folder, and its tracker's in `member`.
restore_group() {
  restore_deferred "$1" "$2"
  restore_commits
  fill_topic "$DLQ_TOPIC" <dead_letters.jsonl
  DLQ_TOPIC=none create_topic "$KAFKA_TOPIC-actions" 1
  export TRACKER_ACTIONS_TOPIC=$KAFKA_TOPIC-actions
  fill_topic "$TRACKER_ACTIONS_TOPIC" <actions.jsonl
  cp -r "$ROOT/tests/released/"*"-$1/$3" member
  in_folder member adopt_state_file
  sed -i "s/$(jq -r .cluster tracker.events.relay)/$(cluster_id)/" {.,member}/tracker.events.relay
}

knows_what_is_settled() {
  has_outcomes A:{paid,shipped} B:paid C:created D:paid E:paid
  answers_sql "SELECT DISTINCT order_id || ' ' || state FROM refusals" 'A dismissed' 'B dismissed' 'D refused'
  answers_sql "SELECT order_id FROM actions WHERE action = 'closed'" A C
}

# continues_group RELEASE EVENT...: the endpoint gets these events.
continues_group() {
  restore_group "$1" watcher member
  in_folder member drain
  grep -q tracker.resumed member/tracker.events.actions
  [ "$(requested | sort | xargs)" = "${*:2}" ]

  export PROCESSOR_KIND=watch
  drain
  knows_what_is_settled
  kcat -b "$KAFKA_BROKER" -t "$TRACKER_ACTIONS_TOPIC" -C -e -q -o "$(line_count actions.jsonl)" >sent
  [ -z "$(jq -c 'select(.by)' sent)" ] || fail "actions were sent again: $(<sent)"

  mkdir new
  in_folder new drain
  in_folder new knows_what_is_settled

  "$ROOT/bin/producer" --redrive --quiet
  [ "$(kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -o 6 -f '%k')" = D ]
}

@test "a group of 0.12.0 continues with its actions, and a new watcher gets them from their topic" {
  # Their give-up names only the record of A:paid, and keeps that meaning.
  continues_group 08a98817 A:shipped E:paid
}

@test "a group of 0.13.0 continues with its actions, and a new watcher gets them from their topic" {
  continues_group 0547eedc E:paid
}

@test "so does a group of 0.14.0" {
  continues_group 73da625f E:paid
}

@test "so does a group of 0.15.0" {
  continues_group 6b0c6788 E:paid
}

@test "so does a group of 0.16.0" {
  continues_group 3cdee0bd E:paid
}

@test "so does a group of 0.17.0" {
  continues_group ce8a31e3d E:paid
}

@test "so does a group of 0.18.0" {
  continues_group 8d6c99145 E:paid
}

# has_kept_refunds: the rules have given up C:paid and E:paid, and only the unclosed order B has an open refusal.
has_kept_refunds() {
  [ "$(requested | sort | xargs)" = 'C:refunded D:paid' ] || fail "it has posted: $(requested | xargs)"
  lines_are '.outcome == "dead_lettered"' A:{paid,shipped} {B,C,E}:paid
  answers_sql "SELECT order_id || ' ' || state FROM refusals" {A,A,C,E}' dismissed' 'B refused'
  "$ROOT/bin/producer" --redrive --quiet
  [ "$(kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -o "$(line_count topic.jsonl)" -f '%k')" = B ]
}

continues_refunds() { # RELEASE
  restore_deferred "$1" refunds
  restore_commits
  fill_topic "$DLQ_TOPIC" <dead_letters.jsonl
  drain
  has_kept_refunds
}

continues_refunds_at_watcher() { # RELEASE
  restore_group "$1" refunds_watcher refunds_member
  in_folder member drain
  export PROCESSOR_KIND=watch
  drain
  has_kept_refunds
}

@test "a tracker gives up the waiting events of the orders that 0.13.0 has refunded, and no others" {
  continues_refunds 0547eedc
}

@test "a tracker gives up the waiting events of the orders that 0.14.0 has refunded, and no others" {
  continues_refunds 73da625f
}

@test "a tracker gives up the waiting events of the orders that 0.15.0 has refunded, and no others" {
  continues_refunds 6b0c6788
}

@test "a tracker gives up the waiting events of the orders that 0.16.0 has refunded, and no others" {
  continues_refunds 3cdee0bd
}

@test "a tracker gives up the waiting events of the orders that 0.17.0 has refunded, and no others" {
  continues_refunds ce8a31e3d
}

@test "a tracker gives up the waiting events of the orders that 0.18.0 has refunded, and no others" {
  continues_refunds 8d6c99145
}

@test "a group gives up the waiting events of the orders that were refunded at a watcher of 0.13.0, and no others" {
  continues_refunds_at_watcher 0547eedc
}

@test "a group gives up the waiting events of the orders that were refunded at a watcher of 0.14.0, and no others" {
  continues_refunds_at_watcher 73da625f
}

@test "a group gives up the waiting events of the orders that were refunded at a watcher of 0.15.0, and no others" {
  continues_refunds_at_watcher 6b0c6788
}

@test "a group gives up the waiting events of the orders that were refunded at a watcher of 0.16.0, and no others" {
  continues_refunds_at_watcher 3cdee0bd
}

@test "a group gives up the waiting events of the orders that were refunded at a watcher of 0.17.0, and no others" {
  continues_refunds_at_watcher ce8a31e3d
}

@test "a group gives up the waiting events of the orders that were refunded at a watcher of 0.18.0, and no others" {
  continues_refunds_at_watcher 8d6c99145
}

continues_repeats() { # RELEASE
  restore_deferred "$1" repeats
  restore_commits
  fill_topic "$DLQ_TOPIC" <dead_letters.jsonl
  "$ROOT/bin/producer" --redrive --quiet
  "$ROOT/bin/producer" --redrive --quiet
  drain
  [ "$(requested | sort | xargs)" = 'A:shipped B:paid C:paid D:paid' ] || fail "it has posted: $(requested | xargs)"
}

@test "a refund that 0.14.0 has repeated spares the newer event, and what its redrives have left is sent once" {
  continues_repeats 73da625f
}

@test "a refund that 0.15.0 has repeated spares the newer event, and what its redrives have sent is not sent again" {
  continues_repeats 6b0c6788
}

@test "a refund that 0.16.0 has repeated spares the newer event, and what its redrives have sent is not sent again" {
  continues_repeats 3cdee0bd
}

@test "a refund that 0.17.0 has repeated spares the newer event, and what its redrives have sent is not sent again" {
  continues_repeats ce8a31e3d
}

@test "a refund that 0.18.0 has repeated spares the newer event, and what its redrives have sent is not sent again" {
  continues_repeats 8d6c99145
}

continues_amended() { # RELEASE
  restore_deferred "$1" amended
  restore_commits
  fill_topic "$DLQ_TOPIC" <dead_letters.jsonl
  answers_sql 'SELECT id FROM orders WHERE is_open' A
  drain
  "$ROOT/bin/producer" --redrive --quiet
  drain
  [ "$(requested | sort | xargs)" = 'A:refunded B:refunded' ] || fail "it has posted: $(requested | xargs)"
  lines_are '.outcome == "dead_lettered"' A:{paid,refunded} B:{paid,shipped}
}

@test "a second refund of 0.15.0 gives up the waiting event, and an ending that it has reopened is sent" {
  continues_amended 6b0c6788
}

@test "so it is with 0.16.0" {
  continues_amended 3cdee0bd
}

@test "so it is with 0.17.0" {
  continues_amended ce8a31e3d
}

@test "a second refund of 0.18.0 gives up the waiting event, and an ending in its inbox is sent only if a person agrees" {
  restore_deferred 8d6c99145 amended
  restore_commits
  fill_topic "$DLQ_TOPIC" <dead_letters.jsonl
  drain
  lines_are '.outcome == "dead_lettered"' A:{paid,refunded} B:{paid,shipped}
  run -1 "$ROOT/bin/producer" --redrive --quiet
  drain
  [ "$(requested)" = B:refunded ] || fail "it has posted: $(requested | xargs)"
  "$ROOT/bin/producer" --redrive --quiet --refusal "$KAFKA_TOPIC/0 @1" --send closed
  drain
  [ "$(requested | xargs)" = 'B:refunded A:refunded' ] || fail "it has posted: $(requested | xargs)"
}

@test "what may be booked in 0.18.0 stays so: no plain redrive sends it, and a rejection does not end the doubt" {
  restore_deferred 8d6c99145 in_doubt
  restore_commits
  fill_topic "$DLQ_TOPIC" <dead_letters.jsonl
  run -1 "$ROOT/bin/producer" --redrive --quiet
  [ "$(count_records "$KAFKA_TOPIC")" -eq 5 ]
  answer 3 422
  drain
  lines_are '.outcome == "dead_lettered" and .may_be_booked' {A..C}:paid
}

@test "the orders that a crash has interrupted in 0.16.0 may be booked, also at a new watcher" {
  restore_group 3cdee0bd interrupted interrupted_member
  mkdir new
  PROCESSOR_KIND=watch in_folder new drain
  in_folder new lines_are .may_be_booked {A..C}:shipped
  in_folder member drain
  [ "$(requested)" = C:shipped ]
}

@test "a tracker continues where 0.16.0 has waited at a damaged batch, once that is repaired" {
  restore_deferred 3cdee0bd unserved
  restore_commits
  drain
  [ "$(requested | sort | xargs)" = 'B:paid C:paid' ]
  has_outcomes {A..C}:paid
}

continues_pending() { # RELEASE
  restore_deferred "$1" pending
  restore_commits
  drain
  [ "$(requested | xargs)" = 'A:paid A:shipped' ]
  has_outcomes A:{paid,shipped} {B,C}:paid
  answers_sql "SELECT order_id || ' ' || state FROM refusals" 'C dismissed'
}

@test "the records that a killed tracker of 0.17.0 has listed as pending are processed in their sequence" {
  continues_pending ce8a31e3d
}

@test "so are those of 0.18.0" {
  continues_pending 8d6c99145
}

@test "a refund that 0.13.0 has damaged blocks nothing, and the printed command repairs it" {
  local actions repair
  restore_deferred 0547eedc damaged
  restore_commits
  fill_topic "$DLQ_TOPIC" <dead_letters.jsonl
  cp tracker.events.actions actions_with_null
  for actions in actions_with_{garbled_topic,empty_topic,null}; do
    cp "$actions" tracker.events.actions
    "$ROOT/bin/monitor" --json | jq -e '.notes[] | select(.note == "damaged_give_up") | .is_doubt'
    run -1 faketime -f '+0 x60' "$ROOT/bin/monitor" --refund C
    [[ $output == *'order A may be booked'* ]]
  done
  run -0 "$ROOT/bin/producer" --redrive --note recorded
  repair=$(sed -n 's/^  monitor //p' <<<"$output")
  "$ROOT/bin/monitor" --pause 1h
  start_tracker
  wait_for bash -c "\"\$0\" $repair | grep 'paid  *given up'" "$ROOT/bin/monitor"
  run -3 bash -c "\"\$0\" $repair" "$ROOT/bin/monitor" # a person should look whether the order is booked
  run -0 "$ROOT/bin/monitor" refused
  [[ $output != *'recorded without a topic'* ]]
  stop_with TERM
  "$ROOT/bin/monitor" --resume
  drain
  [ "$(requested)" = D:paid ] || fail "it has posted: $(requested | xargs)"
}

# continues_limited RELEASE SCENE: a new event is large enough for a rotation, and that file gets the next number.
continues_limited() {
  restore_deferred "$1" "$2"
  restore_commits
  sha256sum tracker.{events,log}.2* >rotated.sums
  jq -nc '{id: "D", status: "paid", padding: ("x" * 100000)}' | produce --input -
  start_tracker -s tracker.keep_mb=1
  wait_for compgen -G 'tracker.events.*Z.3'
  stop_with TERM
  [ "$(requested)" = D:paid ] || fail "it has posted: $(requested | xargs)"
  grep -q '"order_id":"D"' tracker.events.*Z.3
  sha256sum --check --quiet rotated.sums
}

@test "a tracker continues the files that 0.12.0 or later has rotated, and the monitor reads them all" {
  local release
  for release in "${RELEASES[@]:13}"; do
    continues_limited "$release" rotated
    answers_sql 'SELECT id FROM orders' A B C D L
    answers_sql 'SELECT order_id FROM refusals' B C
  done
}

@test "a tracker continues after 0.12.0 or later has deleted a file, and the monitor's history begins after that file" {
  local release
  for release in "${RELEASES[@]:13}"; do
    continues_limited "$release" deleted
    answers_sql 'SELECT id FROM orders' B C D L
    answers_sql 'SELECT order_id FROM refusals' C
  done
}

@test "a new store inherits the refusal of a deleted file that the store of 0.18.0 has counted" {
  local new
  use_files 8d6c99145 deleted
  "$ROOT/bin/monitor" --index
  new=$(echo "$CACHE_DIRECTORY"/index/*/*.db)
  rm "$new"*
  # A store's name begins with a hash of its version, and it knows its journal by the path.
  gunzip <store.db.gz >"${new%/*}/0000000000000000.${new#*/index/*/*.}"
  python3 -c 'import sqlite3, sys; sqlite3.connect(sys.argv[1], isolation_level=None).execute("UPDATE journals SET path = ?", sys.argv[2:])' \
    "${new%/*}"/*.db "$journal"
  "$ROOT/bin/monitor" --json | jq -e '.coverage.lost_refusals == 1'
}

stop_with() { # SIGNAL
  [ "$1" != KILL ] || { kill_child "$tracker" && return; }
  kill "$tracker"
  ends_with 0 "$tracker"
}
