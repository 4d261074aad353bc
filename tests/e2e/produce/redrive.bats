#!/usr/bin/env bats
# Dead letters and their redrive, with the real programs and a real Kafka.

# bats and the helpers set the variables.
# shellcheck disable=SC2030,SC2031,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

# Each test has its own topics, group and files, which are in the working directory.
setup() {
  cd "$BATS_TEST_TMPDIR" || exit
  export LC_ALL=C TRACKER_LOG_FILE=tracker.log TRACKER_EVENTS_FILE=tracker.events
  export KAFKA_TOPIC=redrive-$BATS_TEST_NUMBER DLQ_TOPIC=redrive-$BATS_TEST_NUMBER-dlq
  export KAFKA_CONSUMER_GROUP=redrive-$BATS_TEST_NUMBER-group PRODUCER_FLUSH_TIMEOUT_MS=60000
  producer=$ROOT/bin/producer
}

teardown() {
  end_background
}

topics() { # PARTITIONS
  KAFKA_PARTITIONS=$1 "$producer" --init --timeout-ms 30000
}

# fail_all: makes all orders on the topic fail for good; invalid ones fail for their own reason.
fail_all() {
  PROCESSOR_KIND=simulate SIMULATE_PERMANENT_RATE=1 "$ROOT/bin/tracker" --drain --quiet
}

# dump TOPIC FORMAT [KCAT-OPTION]...
dump() {
  local topic=$1 format=$2
  shift 2
  kcat -b "$KAFKA_BROKER" -t "$topic" -C -e -q -o beginning -f "$format" "$@" 2>/dev/null
}

count() { # TOPIC
  dump "$1" '%o\n' | wc -l
}

# redriven_ids: prints the id of each redriven dead letter, as often as it was sent.
redriven_ids() {
  dump "$KAFKA_TOPIC" '%h\n' | sed -n 's/.*dlq\.id=\([^,]*\),.*/\1/p' | sort
}

# dead_ids [REASON]
dead_ids() {
  dump "$DLQ_TOPIC" '%h\n' | grep "dlq\.reason=${1:-}" | sed -n 's/.*dlq\.id=\([^,]*\),.*/\1/p' | sort
}

admin() { # VERB [ARGUMENT]...
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" "$@"
}

# no_such_topic TOPIC: asks for all topics, since the broker would create a topic that kcat names.
no_such_topic() {
  ! kcat -b "$KAFKA_BROKER" -L | grep -qF "topic \"$1\""
}

# letters ORIGINAL-TOPIC REASON ID...: writes dead letters of such records, with their ids as values.
letters() {
  local topic=$1 reason=$2 id
  shift 2
  for id in "$@"; do
    echo "$id" | kcat -b "$KAFKA_BROKER" -t "$DLQ_TOPIC" -p 0 -P -H "__dlq.errors.topic=$topic" -H "dlq.id=$id" \
      -H "dlq.reason=$reason"
  done
}

# redrive STATUS SUMMARY [OPTION]...: runs a redrive, which must end with this status and summary, a pattern.
redrive() {
  local expected=$1 summary=$2
  shift 2
  run --separate-stderr "$producer" --redrive "$@"
  echo "$output / $stderr"
  # shellcheck disable=SC2053
  [ "$status" -eq "$expected" ] && [[ $output == $summary ]]
}

# unchecked STATUS SUMMARY [OPTION]...: likewise for dead letters that are in no journal.
unchecked() {
  redrive "$@" --send unchecked
}

# kcat_record TOPIC KCAT-OPTION...: writes standard input as one record.
kcat_record() {
  local topic=$1
  shift
  cat >record
  kcat -b "$KAFKA_BROKER" -t "$topic" -P "$@" record
}

# null_record TOPIC KEY KCAT-OPTION...: writes a record with a null value.
null_record() {
  local topic=$1 key=$2
  shift 2
  echo "$key:" | kcat -b "$KAFKA_BROKER" -t "$topic" -P -K : -Z "$@"
}

# ends: prints the number of records in the three partitions, from their end offsets. kcat cannot read to the end
# while new records arrive.
ends() {
  kcat -b "$KAFKA_BROKER" -Q -t "$KAFKA_TOPIC:0:-1" -t "$KAFKA_TOPIC:1:-1" -t "$KAFKA_TOPIC:2:-1" |
    awk '{ n += $NF } END { print n }'
}

has_records_in() { # TOPIC COUNT: in partition 0
  [ "$(kcat -b "$KAFKA_BROKER" -Q -t "$1:0:-1" | awk '{ print $NF }')" -ge "$2" ]
}

ends_behind() { # COUNT
  [ "$(ends)" -ge "$1" ]
}

@test "without a time to flush, all dead letters are still sent" {
  topics 1
  letters "$KAFKA_TOPIC" REJECTED a b c
  PRODUCER_FLUSH_TIMEOUT_MS=0 run --separate-stderr "$producer" --redrive --send unchecked
  [[ $output == "sent 3, "* ]] || fail "$output / $stderr"
}

# bats test_tags=short
@test "dead letters go back once each, by reason and then the rest, byte for byte" {
  topics 1
  "$producer" -n 200 --interval-ms 0 --invalid-rate 0.4 --seed 7 --quiet
  printf '{"odd": \001\377}' | kcat_record "$KAFKA_TOPIC" -k 'odd,key' -H a=1 -H a=2 -H 'empty=' -H nothing
  null_record "$KAFKA_TOPIC" tombstone -H b=1
  total=$(count "$KAFKA_TOPIC")
  fail_all
  [ "$(count "$DLQ_TOPIC")" -eq "$total" ]

  run --separate-stderr "$producer" --redrive --dry-run
  echo "$output"
  [ "$status" -eq 0 ]
  [[ $output != *warning* ]]
  table=$output
  [[ ${lines[-1]} == "$total would be sent" ]]
  validate=$(dead_ids VALIDATE | wc -l)
  [[ $output =~ \ $validate\ +VALIDATE\ +to\ send\ +$KAFKA_TOPIC ]]
  run --separate-stderr "$producer" --redrive --dry-run
  [ "$output" = "$table" ]
  script -qec "'$producer' --redrive --dry-run" /dev/null >shown </dev/null # sends nothing, so it prints no progress
  grep -q "^$total would be sent" shown
  ! grep -q acknowledged shown || fail "$(cat shown)"
  [ "$(count "$KAFKA_TOPIC")" -eq "$total" ]

  run --separate-stderr "$producer" --redrive --reason VALIDATE
  [ "$status" -eq 0 ]
  [ "$output" = "sent $validate, acknowledged $validate, over --max-replays 0, cannot be sent 0, failed 0" ]
  diff <(redriven_ids) <(dead_ids VALIDATE)

  rest=$((total - validate))
  run --separate-stderr "$producer" --redrive
  [ "$output" = "sent $rest, acknowledged $rest, over --max-replays 0, cannot be sent 0, failed 0" ]
  diff <(redriven_ids) <(dead_ids)
  run --separate-stderr "$producer" --redrive
  [ "$output" = "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 0" ]
  run --separate-stderr "$producer" --redrive --dry-run
  [[ ${lines[-1]} == "0 would be sent" ]]

  # Compares keys and values with their lengths (-1: null), then headers, in any order but byte for byte.
  dump "$KAFKA_TOPIC" '%K %k %S %s\n' -c "$total" | LC_ALL=C sort >before
  dump "$KAFKA_TOPIC" '%K %k %S %s\n' -o "$total" | LC_ALL=C sort >after
  [ "$(wc -l <before)" -ge "$total" ]
  cmp before after
  dump "$KAFKA_TOPIC" '%k %h\n' -c "$total" | sort >before
  dump "$KAFKA_TOPIC" '%k %h\n' -o "$total" | sed 's/,\?dlq\.id=[^,]*,dlq\.first-id=[^,]*,dlq\.first-failure-ms=[0-9]*,dlq\.replay-count=1$//' | sort >after
  diff before after
}

# codecs TOPIC [KCAT-OPTION]...: prints the kinds of compression that a consumer has to read.
codecs() {
  kcat -b "$KAFKA_BROKER" -t "$1" -C -e -o beginning -f '' -d fetch "${@:2}" 2>&1 |
    sed -n 's/.*Enqueue [1-9][0-9]* message.* aborted msgsets, \([a-z0-9]*\)).*/\1/p' | sort -u | paste -sd ' '
}

@test "a file, dead letters and a redrive are compressed only on request, or with gzip if a record is too large" {
  topics 1
  export ORDER_FORMAT=bytes
  printf '{"id":"%0999d"}\n' 1 2 3 >file
  "$producer" --input file --interval-ms 0 --quiet
  fail_all
  redrive 0 "sent 3, acknowledged 3, *"
  [ "$(codecs "$KAFKA_TOPIC") $(codecs "$DLQ_TOPIC")" = "uncompressed uncompressed" ]
  fail_all
  redrive 0 "sent 3, acknowledged 3, *" -X compression.codec=lz4
  [ "$(codecs "$KAFKA_TOPIC" -o 6)" = lz4 ]
  fail_all
  printf '{"id":"%03000000d"}\n' 4 >file
  "$producer" --input file --quiet
  TRACKER_MAX_MESSAGE_BYTES=4000000 fail_all
  [ "$(codecs "$KAFKA_TOPIC" -o 9) $(codecs "$DLQ_TOPIC" -o 9)" = "gzip gzip" ]
  [ "$(dump "$DLQ_TOPIC" '%S' -o 9)" -eq 3000009 ]
}

@test "a run over the topics of a trace names other readers and lost headers, and ends with one total" {
  topics 1
  create_topic "$DLQ_TOPIC-idle" 1
  printf '%s\n' 'trace:' "  topics: {$KAFKA_TOPIC: {id_path: id}}" '  dead_letter_topics:' \
    "    $DLQ_TOPIC: {source: $KAFKA_TOPIC}" "    $DLQ_TOPIC-idle: {source: $KAFKA_TOPIC}" >trace.yaml
  echo '{"id":"A"}' | kcat_record "$DLQ_TOPIC" -k A -H "__dlq.errors.topic=$KAFKA_TOPIC" -H __dlq.errors.group=stock
  admin commit "$KAFKA_CONSUMER_GROUP-mail" "$KAFKA_TOPIC" 0 0
  redrive 1 "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 1, failed 0" -c trace.yaml --skip-outdated
  [[ $stderr == *"cannot tell whether 1 event is outdated: "*"1 dead letter is held back"* ]]
  redrive 0 "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 0" -c trace.yaml --service ''
  unchecked 1 "sent 0, *" -c trace.yaml
  [[ $stderr == *"that they have not refused: $KAFKA_CONSUMER_GROUP-mail"* ]]
  unchecked 0 "$DLQ_TOPIC:
1 sent again
sent 1, acknowledged 1, over --max-replays 0, cannot be sent 0, failed 0" -c trace.yaml --send readers
  [[ $stderr == *"1 dead letter has no headers of the original; "* ]]
  echo '{"id":"B"}' | kcat_record "$DLQ_TOPIC" -k B -H "__dlq.errors.topic=$KAFKA_TOPIC"
  run -0 "$producer" --redrive -c trace.yaml --service '' --send readers,unchecked
  [[ $output == *"sent 1, acknowledged 1, "* ]] || fail "$output"
}

@test "the command that the monitor prints under a cause sends that cause alone, whatever its text" {
  topics 1
  export PATH=$ROOT/bin:$PATH ORDER_FORMAT=json ORDER_ID_PATH=id PROCESSOR_KIND=command
  export PROCESSOR_COMMAND="jq -c --unbuffered '{id, result: \"reject\", error: .order.why}'"
  jq -nc '["timeout", "timeout after charging", "two\nlines", "-it\u0027s $HOME & 100%", "no 7" + " word" * 200] |
    to_entries[] | {id: .key, why: .value}' | "$producer" --input - --interval-ms 0 --quiet
  tracker --drain --quiet
  monitor --refused --by-cause --json | jq -r .redrive >commands
  [ "$(wc -l <commands)" -eq 5 ]
  while read -r command; do
    run -0 --separate-stderr bash -c "$command" </dev/null
    [[ $output == "sent 1, acknowledged 1, "* ]] || fail "$command: $output"
  done <commands
  diff <(redriven_ids) <(dead_ids)
}

@test "an interrupted run loses nothing and repeats nothing" {
  topics 3
  "$producer" -n 300 --interval-ms 0 --quiet
  fail_all
  for _ in 1 2; do
    before=$(ends)
    start_in_background run.log "$producer" --redrive --rate 10
    pid=$started_pid
    wait_for ends_behind $((before + 20))
    kill -INT "$pid"
    wait_for is_gone "$pid"
    cat run.log
    grep -q 'stopped before the end' run.log
    diff <(redriven_ids) <(redriven_ids | uniq)
  done
  [ "$(redriven_ids | wc -l)" -lt 300 ]
  "$producer" --redrive --reason PROCESS --max 10
  "$producer" --redrive
  diff <(redriven_ids) <(dead_ids)
}

@test "a killed run loses nothing" {
  topics 3
  "$producer" -n 300 --interval-ms 0 --invalid-rate 0.3 --quiet
  fail_all
  for _ in 1 2 3; do
    before=$(ends)
    start_in_background run.log "$producer" --redrive --rate 20
    pid=$started_pid
    wait_for ends_behind $((before + 20))
    kill_child "$pid"
  done
  "$producer" --redrive --send unchecked # a record that a killed run has not recorded waits in Kafka
  diff <(redriven_ids | uniq) <(dead_ids)
  # Only records sent in about the last second before each kill may be sent again.
  [ "$(redriven_ids | wc -l)" -lt $((300 + 3 * 60)) ]
  run --separate-stderr "$producer" --redrive
  [ "$output" = "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 0" ]
}

@test "a broker that becomes unavailable in the middle only delays it" {
  own_kafka
  topics 3
  "$producer" -n 200 --interval-ms 0 --quiet
  fail_all
  start_in_background run.log "$producer" --redrive --rate 20
  pid=$started_pid
  wait_for ends_behind 220
  kill_kafka
  wait_for grep -q 'Kafka is unavailable' run.log
  kill -0 "$pid"
  resume_kafka
  wait_for is_gone "$pid"
  cat run.log
  grep -q 'sent 200, acknowledged 200, over --max-replays 0, cannot be sent 0, failed 0' run.log
  diff <(redriven_ids | uniq) <(dead_ids)
}

# marks PID: prints a number for each record that this redrive has handed to Kafka's client, and that may yet arrive. These
# are its locks from byte 2^31 - 1 on, see src/journal/redrive_lock.c.
marks() {
  cat "/proc/$1/fdinfo/"* 2>/dev/null | awk '$1 == "lock:" && $(NF - 1) >= 2147483647 { print $(NF - 1) }' | sort
}

marks_differ_from() { # PID MARKS
  [ "$(marks "$1")" != "$2" ]
}

has_no_mark() { # PID
  [ -z "$(marks "$1")" ]
}

has_mark_or_is_gone() { # PID
  ! has_no_mark "$1" || is_gone "$1"
}

@test "a record that waits for Kafka is not sent once it is dismissed or its order is closed" {
  own_kafka
  topics 3
  export PATH=$ROOT/bin:$PATH ORDER_FORMAT=json ORDER_ID_PATH=id
  seq -f '{"id":"%.0f"}' 10 69 | producer --input - --interval-ms 0 --quiet
  fail_all
  start_in_background run.log "$producer" --redrive --rate 10
  pid=$started_pid
  wait_for ends_behind 61
  kill_kafka
  killed_ms=$(date +%s%3N)
  wait_for grep -q 'Kafka is unavailable' run.log
  wait_for has_mark_or_is_gone "$pid"
  waiting=$(marks "$pid")
  monitor --dismiss --order={1..6}{0..3} >answers 2>&1
  monitor --close --note refunded --order={1..6}{4..7} >>answers 2>&1
  if grep -q 'may still arrive' answers; then
    wait_for marks_differ_from "$pid" "$waiting" # the redrive takes the record back from Kafka's client
  fi
  resume_kafka
  wait "$pid" || fail "$(cat run.log)"
  dump "$KAFKA_TOPIC" '%T %k\n' | awk -v since="$killed_ms" '$1 > since && $2 % 10 < 8' | diff /dev/null -
  diff <(dump "$KAFKA_TOPIC" '%k\n' | grep '[89]$' | sort) <(printf '%s\n' {1..6}{8,8,9,9})
}

@test "while Kafka does not answer, a dismissal holds its record back, or says that it is too late" {
  local broker order
  own_kafka
  topics 1
  export PATH=$ROOT/bin:$PATH ORDER_FORMAT=json ORDER_ID_PATH=id
  seq -f '{"id":"%.0f"}' 10 29 | producer --input - --interval-ms 0 --quiet
  fail_all
  start_in_background run.log "$producer" --redrive --rate 10
  pid=$started_pid
  wait_for has_records_in "$KAFKA_TOPIC" 21
  read -r broker _ <"$KAFKA_DIR/kafka.pid"
  kill -STOP "$broker"
  wait_for has_mark_or_is_gone "$pid"
  for order in {10..29}; do
    monitor --dismiss --order "$order" || echo "exit status $?"
  done >answers 2>&1
  kill -CONT "$broker"
  wait "$pid" || fail "$(cat run.log)"
  ! grep 'exit status' answers || return
  for order in $(dump "$KAFKA_TOPIC" '%k\n' -o 20); do
    grep -q "too late for $order" answers || fail "$order: $(cat answers)"
  done
}

@test "each round counts, the first failure is remembered, the fourth time it stays" {
  topics 1
  "$producer" -n 5 --interval-ms 0 --quiet
  fail_all
  first=$(dump "$DLQ_TOPIC" '%h\n' -c 5 | grep -o 'dlq.first-failure-ms=[0-9]*' | sort)
  for round in 1 2 3; do
    run --separate-stderr "$producer" --redrive
    [ "$output" = "sent 5, acknowledged 5, over --max-replays 0, cannot be sent 0, failed 0" ]
    [ "$(dump "$KAFKA_TOPIC" '%h\n' | grep -c "dlq.replay-count=$round")" -eq 5 ]
    fail_all
    [ "$(dump "$DLQ_TOPIC" '%h\n' -o $((5 * round)) | grep -o 'dlq.first-failure-ms=[0-9]*' | sort)" = "$first" ]
  done
  run --separate-stderr "$producer" --redrive --dry-run
  echo "$output"
  [[ $output =~ \ 5\ +PROCESS\ +over\ --max-replays\ +$KAFKA_TOPIC ]]
  run --separate-stderr "$producer" --redrive --max-replays 4 --dry-run
  [[ ${lines[-1]} == "5 would be sent" ]]
  run --separate-stderr "$producer" --redrive
  [ "$status" -eq 0 ]
  [ "$output" = "sent 0, acknowledged 0, over --max-replays 5, cannot be sent 0, failed 0" ]
  [ "$(count "$KAFKA_TOPIC")" -eq 20 ]
}

# bats test_tags=short
@test "a tracker that is well again processes what was redriven" {
  topics 3
  "$producer" -n 50 --interval-ms 0 --quiet
  fail_all
  "$producer" --redrive
  "$ROOT/bin/tracker" --drain --quiet
  [ "$(jq -r .outcome tracker.events | sort | uniq -c | tr -s ' ' | tr '\n' ';')" = " 50 dead_lettered; 50 processed;" ]
  [ "$(jq -r 'select(.outcome == "processed") | .order_id' tracker.events | sort -u | wc -l)" -eq 50 ]
}

@test "what is no dead letter of ours, or has lost its value, is left where it is" {
  topics 1
  printf x | kcat_record "$DLQ_TOPIC"
  echo x | kcat_record "$DLQ_TOPIC" -H "__dlq.errors.topic=$DLQ_TOPIC" -H dlq.id=1 -H dlq.reason=PROCESS
  null_record "$DLQ_TOPIC" k -H "__dlq.errors.topic=$KAFKA_TOPIC" -H dlq.id=2 -H dlq.reason=TOO_LARGE -H dlq.value-omitted=true
  null_record "$DLQ_TOPIC" k -H "__dlq.errors.topic=$KAFKA_TOPIC" -H dlq.id=3 -H dlq.reason=NULL_VALUE
  echo y | kcat_record "$DLQ_TOPIC" -H "__dlq.errors.topic=$KAFKA_TOPIC" -H dlq.id=4 -H dlq.reason=SUNSPOTS
  run --separate-stderr "$producer" --redrive --send unchecked --dry-run
  echo "$output"
  [[ $output =~ \ 1\ +TOO_LARGE\ +incomplete\ +$KAFKA_TOPIC ]]
  [[ $output =~ \ 1\ +PROCESS\ +not\ a\ dead\ letter\ +- ]]
  [[ $output =~ \ 1\ +OTHER\ +not\ a\ dead\ letter\ +- ]]
  [[ $output =~ \ 1\ +OTHER\ +to\ send\ +$KAFKA_TOPIC ]]
  run --separate-stderr "$producer" --redrive --send unchecked
  [ "$status" -eq 0 ]
  [ "$output" = "sent 2, acknowledged 2, over --max-replays 0, cannot be sent 3, failed 0" ]
  [ "${stderr_lines[-1]}" = "producer: dead letters that cannot be sent, because the value, headers or key were too large for $DLQ_TOPIC: 1, the first is partition 0 offset 2; --from-journal sends the journal's copies" ]
  [ "$(dump "$KAFKA_TOPIC" '%S\n' | sort | tr '\n' ' ')" = "-1 2 " ]
}

@test "a record that is refused is named and holds nothing up; the next run sends it alone" {
  topics 1
  echo a | kcat_record "$DLQ_TOPIC" -H "__dlq.errors.topic=$KAFKA_TOPIC" -H dlq.id=1 -H dlq.reason=PROCESS
  head -c 800000 /dev/zero | tr '\0' x | kcat_record "$DLQ_TOPIC" -H "__dlq.errors.topic=$KAFKA_TOPIC" -H dlq.id=2 -H dlq.reason=PROCESS
  echo b | kcat_record "$DLQ_TOPIC" -H "__dlq.errors.topic=$KAFKA_TOPIC" -H dlq.id=3 -H dlq.reason=PROCESS
  for _ in 1 2; do
    before=$(count "$KAFKA_TOPIC")
    run --separate-stderr "$producer" --redrive --send unchecked -X message.max.bytes=100000
    echo "$output / $stderr"
    [ "$status" -eq 1 ]
    [[ $output == "sent $((2 - before)), acknowledged $((2 - before)), over --max-replays 0, cannot be sent 0, failed 1" ]]
    grep -qx "producer: 1 dead letter was not acknowledged: $DLQ_TOPIC partition 0 offset 1: topic $KAFKA_TOPIC: Broker: Message size too large" <<<"$stderr"
  done
  unchecked 0 "sent 1, acknowledged 1, over --max-replays 0, cannot be sent 0, failed 0"
  [ "$(redriven_ids | tr '\n' ' ')" = "1 2 3 " ]
}

@test "what the original topic finds too large holds nothing up either, not even what is in one batch with it" {
  topics 1
  admin config "$KAFKA_TOPIC" max.message.bytes=20000
  letters "$KAFKA_TOPIC" PROCESS 1 2
  head -c 60000 /dev/urandom | base64 -w 0 | kcat_record "$DLQ_TOPIC" -p 0 -H "__dlq.errors.topic=$KAFKA_TOPIC" -H dlq.id=3 -H dlq.reason=PROCESS
  for id in 4 5 6 7; do # together too large for one batch
    head -c 6000 /dev/urandom | base64 -w 0 | kcat_record "$DLQ_TOPIC" -p 0 -H "__dlq.errors.topic=$KAFKA_TOPIC" -H "dlq.id=$id" -H dlq.reason=PROCESS
  done
  unchecked 1 "sent 7, acknowledged 6, over --max-replays 0, cannot be sent 0, failed 1"
  [[ $stderr == *"1 dead letter was not acknowledged: $DLQ_TOPIC partition 0 offset 2: topic $KAFKA_TOPIC: "*"too large"* ]]
  unchecked 1 "sent 1, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 1"
  admin config "$KAFKA_TOPIC" max.message.bytes=
  unchecked 0 "sent 1, acknowledged 1, over --max-replays 0, cannot be sent 0, failed 0"
  [ "$(redriven_ids | tr '\n' ' ')" = "1 2 3 4 5 6 7 " ]
}

@test "dead letters of a deleted topic are named and hold nothing up; when it is there again they go" {
  topics 1
  letters "$KAFKA_TOPIC-old" PROCESS o1
  letters "$KAFKA_TOPIC" PROCESS a b
  letters "$KAFKA_TOPIC-old" VALIDATE o2
  letters "$KAFKA_TOPIC" VALIDATE c
  run --separate-stderr "$producer" --redrive --send unchecked --dry-run
  echo "$output"
  [ "$status" -eq 0 ]
  [[ $output =~ \ 1\ +PROCESS\ +undeliverable\ +$KAFKA_TOPIC-old ]]
  [ "${lines[-2]}" = "topic $KAFKA_TOPIC-old: Broker: Unknown topic or partition" ]
  [ "${lines[-1]}" = "3 would be sent" ]

  unchecked 1 "sent 3, acknowledged 3, over --max-replays 0, cannot be sent 0, failed 2"
  [ "${stderr_lines[-1]}" = "producer: 2 dead letters were not acknowledged: $DLQ_TOPIC partition 0 offset 0: topic $KAFKA_TOPIC-old: Broker: Unknown topic or partition" ]
  unchecked 1 "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 2"
  unchecked 1 "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 1" --reason VALIDATE
  no_such_topic "$KAFKA_TOPIC-old" # and the redrive did not create it
  letters "$KAFKA_TOPIC" TIMEOUT d
  unchecked 1 "sent 1, acknowledged 1, over --max-replays 0, cannot be sent 0, failed 2"
  DLQ_TOPIC=none-$BATS_TEST_NUMBER create_topic "$KAFKA_TOPIC-old" 1
  unchecked 0 "sent 1, acknowledged 1, over --max-replays 0, cannot be sent 0, failed 0" --reason VALIDATE
  unchecked 0 "sent 1, acknowledged 1, over --max-replays 0, cannot be sent 0, failed 0"
  unchecked 0 "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 0"
  [ "$(redriven_ids | tr '\n' ' ')" = "a b c d " ]
  [ "$(dump "$KAFKA_TOPIC-old" '%s\n' | tr '\n' ' ')" = "o2 o1 " ]
}

@test "a topic deleted during a run: what it acknowledged is not sent again" {
  topics 1
  DLQ_TOPIC=none-$BATS_TEST_NUMBER create_topic "$KAFKA_TOPIC-old" 1
  mapfile -t ids < <(seq 25)
  for id in "${ids[@]}"; do
    letters "$KAFKA_TOPIC-old" PROCESS "o$id"
    letters "$KAFKA_TOPIC" PROCESS "$id"
  done
  start_in_background run.log "$producer" --redrive --send unchecked --rate 4 -X topic.metadata.propagation.max.ms=500 \
    -X topic.metadata.refresh.interval.ms=200
  pid=$started_pid
  wait_for has_records_in "$KAFKA_TOPIC-old" 3
  admin delete "$KAFKA_TOPIC-old"
  wait_for is_gone "$pid"
  cat run.log
  grep -q "dead letters were not acknowledged: $DLQ_TOPIC partition 0 offset .*: topic $KAFKA_TOPIC-old: " run.log
  diff <(redriven_ids) <(printf '%s\n' "${ids[@]}" | sort)
  failed=$(sed -n 's/^sent .*, failed \([0-9]*\)$/\1/p' run.log)
  [ "$failed" -lt 25 ]
  no_such_topic "$KAFKA_TOPIC-old"
  unchecked 1 "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed $failed"
}

@test "no right to write to the original topic: named, nothing else is held up, and later they go" {
  topics 1
  DLQ_TOPIC=none-$BATS_TEST_NUMBER create_topic "$KAFKA_TOPIC-closed" 1
  admin deny "$KAFKA_TOPIC-closed"
  letters "$KAFKA_TOPIC-closed" PROCESS c1 c2 c3
  letters "$KAFKA_TOPIC" PROCESS a b
  letters "$KAFKA_TOPIC-closed" PROCESS c4
  # No more are sent once the refusal is known.
  unchecked 1 "sent [3-6], acknowledged 2, over --max-replays 0, cannot be sent 0, failed 4"
  [[ ${stderr_lines[-1]} == "producer: 4 dead letters were not acknowledged: $DLQ_TOPIC partition 0 offset 0: topic $KAFKA_TOPIC-closed: no WRITE permission; allow "* ]]
  unchecked 1 "sent [1-4], acknowledged 0, over --max-replays 0, cannot be sent 0, failed 4"
  [ "${stderr_lines[-1]}" = "producer: nothing was sent; the dead letters stay open" ]
  admin allow "$KAFKA_TOPIC-closed"
  unchecked 0 "sent 4, acknowledged 4, over --max-replays 0, cannot be sent 0, failed 0"
  [ "$(redriven_ids | tr '\n' ' ')" = "a b " ]
  [ "$(count "$KAFKA_TOPIC-closed")" -eq 4 ]
}

@test "a topic that has fewer partitions than before takes its records back" {
  topics 1
  letters "$KAFKA_TOPIC" PROCESS a
  echo b | kcat_record "$DLQ_TOPIC" -H "__dlq.errors.topic=$KAFKA_TOPIC" -H __dlq.errors.partition=7 -H dlq.id=b -H dlq.reason=PROCESS
  unchecked 0 "sent 2, acknowledged 2, over --max-replays 0, cannot be sent 0, failed 0"
  [ "$(redriven_ids | tr '\n' ' ')" = "a b " ]
}

@test "each reason, --max and --max-replays leave to the next run what they leave out, in one group" {
  topics 1
  for id in 1 2 3 4 5; do
    letters "$KAFKA_TOPIC" PROCESS "p$id"
    letters "$KAFKA_TOPIC" TIMEOUT "t$id"
    letters "$KAFKA_TOPIC" VALIDATE "v$id"
  done
  echo w | kcat_record "$DLQ_TOPIC" -H "__dlq.errors.topic=$KAFKA_TOPIC" -H dlq.id=w -H dlq.reason=PROCESS -H dlq.replay-count=3
  unchecked 0 "sent 5, acknowledged 5, over --max-replays 1, cannot be sent 0, failed 0" --reason PROCESS
  unchecked 0 "sent 2, acknowledged 2, over --max-replays 0, cannot be sent 0, failed 0" --reason TIMEOUT --max 2
  unchecked 0 "sent 0, acknowledged 0, over --max-replays 1, cannot be sent 0, failed 0" --reason PROCESS
  [[ $stderr == *"producer: 1 dead letter was already sent again 3 times; add --max-replays 4 to send it"* ]]
  unchecked 0 "sent 8, acknowledged 8, over --max-replays 1, cannot be sent 0, failed 0"
  unchecked 0 "sent 1, acknowledged 1, over --max-replays 0, cannot be sent 0, failed 0" --max-replays 4
  unchecked 0 "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 0"
  [ "$(redriven_ids | uniq | wc -l)" -eq 16 ]
  [ "$(redriven_ids | wc -l)" -eq 16 ]
  [ "$(admin groups | grep "^$KAFKA_CONSUMER_GROUP-")" = "$KAFKA_CONSUMER_GROUP-redrive" ]
}

@test "the dead letters of one order are sent, and the next run leaves them out" {
  topics 1
  printf '{"order":{"no":"%s"}}\n' A-1 A-2 A-1 A-3 >orders
  ORDER_FORMAT=bytes "$producer" --input orders --interval-ms 0 --quiet
  export ORDER_FORMAT=json ORDER_ID_PATH=order.no
  fail_all
  redrive 0 "sent 2, acknowledged 2, over --max-replays 0, cannot be sent 0, failed 0" --order A-1 --send twin
  [ "$(dump "$KAFKA_TOPIC" '%s\n' -o 4 | jq -r .order.no | tr '\n' ' ')" = "A-1 A-1 " ]
  redrive 0 "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 0" --order A-1
  [ "$stderr" = "producer: order A-1 has no dead letter, or it was sent again already
producer: searched topic $DLQ_TOPIC for consumer group $KAFKA_CONSUMER_GROUP; -c FILE selects other settings" ]
  redrive 0 "sent 2, acknowledged 2, over --max-replays 0, cannot be sent 0, failed 0"
  [ "$(dump "$KAFKA_TOPIC" '%s\n' -o 6 | jq -r .order.no | tr '\n' ' ')" = "A-2 A-3 " ]
}

@test "what an earlier version committed in a group for each reason is not sent again" {
  topics 1
  letters "$KAFKA_TOPIC" PROCESS p1 p2
  letters "$KAFKA_TOPIC" VALIDATE v1
  letters "$KAFKA_TOPIC" PROCESS p3
  letters "$KAFKA_TOPIC" VALIDATE v2
  letters "$KAFKA_TOPIC" TIMEOUT t1
  admin commit "$KAFKA_CONSUMER_GROUP-redrive-PROCESS" "$DLQ_TOPIC" 0 2
  admin commit "$KAFKA_CONSUMER_GROUP-redrive-VALIDATE" "$DLQ_TOPIC" 0 6
  unchecked 0 "sent 1, acknowledged 1, over --max-replays 0, cannot be sent 0, failed 0" --reason TIMEOUT
  unchecked 0 "sent 1, acknowledged 1, over --max-replays 0, cannot be sent 0, failed 0"
  [ "$(redriven_ids | tr '\n' ' ')" = "p3 t1 " ]
}

@test "two groups with one dead letter topic: each redrives its own, or all if asked" {
  local ours=$KAFKA_CONSUMER_GROUP
  topics 2
  "$producer" -n 10 --interval-ms 0 --invalid-rate 1 --seed 4 --quiet
  "$ROOT/bin/tracker" --drain --quiet
  export KAFKA_CONSUMER_GROUP=$ours-other TRACKER_EVENTS_FILE=other.events
  "$ROOT/bin/tracker" --drain --quiet
  [ "$(count "$DLQ_TOPIC")" -eq 20 ]
  redrive 0 "sent 10, acknowledged 10, over --max-replays 0, cannot be sent 0, failed 0"
  [ "${stderr_lines[-1]}" = "producer: 10 dead letters are from consumer groups other than $ours-other; --all-groups sends them too" ]
  [ "$(redriven_ids | grep -vc "/$ours-other$")" -eq 0 ]
  redrive 0 "" --quiet
  [[ $stderr == "producer: 10 dead letters are from consumer groups other than $ours-other; "* ]]
  unchecked 0 "sent 10, acknowledged 10, over --max-replays 0, cannot be sent 0, failed 0" --all-groups
  redrive 0 "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 0"
  [ -z "$stderr" ]
}

@test "offsets that Kafka's tools reset are obeyed" {
  topics 1
  letters "$KAFKA_TOPIC" PROCESS a b c
  unchecked 0 "sent 3, acknowledged 3, over --max-replays 0, cannot be sent 0, failed 0"
  admin commit "$KAFKA_CONSUMER_GROUP-redrive" "$DLQ_TOPIC" 0 1
  unchecked 0 "sent 2, acknowledged 2, over --max-replays 0, cannot be sent 0, failed 0"
}

@test "of two runs on different machines one stops and says so, and nothing is left out" {
  topics 3
  "$producer" -n 200 --interval-ms 0 --quiet
  fail_all
  start_in_background first.log "$producer" --redrive --send unchecked --rate 10
  first=$started_pid
  wait_for ends_behind 220
  start_in_background second.log "$producer" --redrive --rate 10 --events on-another-machine.events --send unchecked
  second=$started_pid
  wait_for is_gone "$first"
  wait_for is_gone "$second"
  cat first.log second.log
  [ "$(cat first.log second.log | grep -c "another program changes the offsets of the group $KAFKA_CONSUMER_GROUP-redrive")" -eq 1 ]
  "$producer" --redrive --send unchecked
  diff <(redriven_ids | uniq) <(dead_ids)
  # Only the records that one of them sent before it noticed the other may be sent twice.
  [ "$(redriven_ids | wc -l)" -lt 300 ]
  redrive 0 "sent 0, acknowledged 0, over --max-replays 0, cannot be sent 0, failed 0"
}

@test "wrong use is one line that says what is allowed" {
  run --separate-stderr "$producer" --redrive --reason proces
  [ "$status" -eq 2 ]
  [ "$stderr" = "producer: --reason \"proces\": unknown reason; allowed: DESERIALIZE, VALIDATE, NULL_VALUE, TOO_LARGE, PROCESS, TIMEOUT, OTHER" ]
  for option in '-n 0' '--input -' '--seed 1' --init '--interval-ms 1' '--invalid-rate 0'; do
    # shellcheck disable=SC2086 # option and value
    run --separate-stderr "$producer" --redrive $option
    [ "$status" -eq 2 ]
    [[ $stderr == "producer: --"*" and --redrive cannot be combined" ]]
  done
  for option in --dry-run '--reason PROCESS' '--order 1' '--max 1' '--rate 1' '--max-replays 1'; do
    # shellcheck disable=SC2086
    run --separate-stderr "$producer" -n 1 $option
    [ "$status" -eq 2 ]
    [[ $stderr == "producer: ${option% *} needs --redrive" ]]
  done
}

@test "no dead letter topic, or no Kafka: one line, exit 1" {
  run --separate-stderr "$producer" --redrive
  [ "$status" -eq 1 ]
  echo "$stderr"
  [[ $stderr == *"producer: topic $DLQ_TOPIC: "* ]]
  run --separate-stderr env KAFKA_BROKER=127.0.0.1:1 "$producer" --redrive --timeout-ms 1500
  [ "$status" -eq 1 ]
  echo "$stderr"
  [[ $stderr == *"producer: no answer from Kafka within 1500 ms"* ]]
}

@test "a result that cannot be written is an error" {
  topics 1
  "$producer" -n 3 --interval-ms 0 --quiet
  fail_all
  fails() { # PROGRAM OPTION...
    run bash -c '"$@" 2>&1 >/dev/full' - "$ROOT/bin/$1" "${@:2}"
    [[ $status -eq 1 && $output == *"$1: standard output: No space left on device" ]] || fail "$*: $status: $output"
  }
  fails producer --redrive --dry-run
  fails tracker --preflight
  fails tracker --detect
}

@test "a redrive whose group has a member sends nothing, and ends after --timeout-ms" {
  topics 1
  "$producer" -n 3 --interval-ms 0 --quiet
  fail_all
  start_in_background member.out "$(type -P kcat)" -b "$KAFKA_BROKER" -G "$KAFKA_CONSUMER_GROUP-redrive" "$KAFKA_TOPIC"
  wait_for grep -q assigned member.out
  run -1 timeout 50 "$producer" --redrive --timeout-ms 10000
  [[ $output == *"nothing was sent"*"group $KAFKA_CONSUMER_GROUP-redrive within 10000 ms: a consumer is a member"* ]]
  [ "$(count "$KAFKA_TOPIC")" -eq 3 ]
}

@test "an edited order is a new record for the handler, and closes its refusal" {
  topics 1
  export PATH=$ROOT/bin:$PATH ORDER_FORMAT=json ORDER_ID_PATH=id PROCESSOR_KIND=command
  export PROCESSOR_COMMAND="jq -c --unbuffered '{id, result: .order.result, receipt: .id}'"
  printf '{"id":"A","result":"reject"}' | kcat_record "$KAFKA_TOPIC" -k a -H tenant=7
  printf '{"id":"B","result":reject}' | kcat_record "$KAFKA_TOPIC"
  tracker --drain --quiet
  [ "$(monitor --refused --reason PROCESS --json | jq -r .id)" = A ]
  EDITOR='sed -i s/reject/ok/' redrive 0 '*sent 1, acknowledged 1, *' --edit --order A
  EDITOR='sed -i s/reject/\"ok\"/' redrive 0 '*sent 1, acknowledged 1, *' --edit --order "$KAFKA_TOPIC/0 @1"
  [[ $(dump "$KAFKA_TOPIC" '%k %h %s' -o 2 -c 1) == 'a tenant=7,dlq.repair='????????',dlq.repair-of=0/0 {"id":"A","result":"ok"}' ]]
  tracker --drain --quiet
  jq -r .processor.receipt tracker.events | grep "^$KAFKA_TOPIC/0/2/"
  [ "$(monitor --refused --json | jq .open | paste -sd ' ')" = 'false false' ]
  redrive 0 'sent 0, *' --events elsewhere.events
}

# librdkafka's mock, which start.sh runs without Java and Docker, lists no groups.
@test "a redrive that cannot ask for other readers sends nothing, and names the way on" {
  local port
  port=$(reserve_port)
  start_in_background broker.out "$ROOT/build/embedded-broker" "$port" "$KAFKA_TOPIC:1" "$DLQ_TOPIC:1"
  wait_for test -s broker.out
  export KAFKA_BROKER=127.0.0.1:$port
  "$producer" --quiet --count 1 --invalid-rate 0
  fail_all
  run -1 "$producer" --redrive
  [[ $output == *'nothing was sent'*'--send readers'* ]] || fail "$output"
  "$producer" --redrive --send readers
  [ "$(count "$KAFKA_TOPIC")" -eq 2 ]
}
