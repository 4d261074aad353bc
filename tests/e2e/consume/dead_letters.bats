#!/usr/bin/env bats
# Records that cannot be processed, with a real Apache Kafka. The tests compare the bytes that kcat reads.

# bats runs each test in a subshell, and the helpers set variables.
# shellcheck disable=SC2030,SC2031,SC2034,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

teardown() {
  end_background
  stop_second_kafka
}

ask() { # WORD...: runs kafka_admin.py; NAME stands for the dead letter topic
  python3 -B "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" "${@/NAME/$DLQ_TOPIC}"
}

# letters: prints the dead letters with the partition and offset of their records: partition, offset, key, value.
letters() {
  records "$DLQ_TOPIC" |
    sed 's/^[0-9]* [0-9]* \([^ ]* [^ ]*\) .*__dlq.errors.partition=\([0-9]*\),__dlq.errors.offset=\([0-9]*\),.*/\2 \3 \1/' |
    sort -n -k 1,1 -k 2,2
}

# headers: prints the headers of the first dead letter, one per line. An error text may have commas, too.
headers() {
  records "$DLQ_TOPIC" | head -n 1 | cut -d ' ' -f 5- | sed 's/,\([a-z_][a-z_.-]*\)=/\n\1=/g'
}

# jq, which shares no code with the tracker, decides which orders are broken. jq 1.6 accepts some texts that are
# not JSON, so only the texts that it refuses are checked.
# bats test_tags=short
@test "every broken order has its line and its dead letter, byte for byte, and no other has one" {
  make_topics 3 2
  produce -n 5000 --invalid-rate 0.2 --seed 2
  drain
  journal_is_exact
  [ "$(line_count "$journal")" -eq 5000 ]
  jq -r 'select(.outcome != "processed") | "\(.kafka_partition) \(.kafka_offset)"' "$journal" |
    sort -n -k 1,1 -k 2,2 >broken
  count=$(line_count broken)
  # 20 % of 5000, within five standard deviations.
  [ "$count" -ge 859 ]
  [ "$count" -le 1141 ]
  [ "$(count_where '.outcome == "dead_lettered"')" -eq "$count" ]
  records "$KAFKA_TOPIC" | cut -d ' ' -f 1-4 >originals
  awk 'NR == FNR { broken[$1 " " $2]; next } ($1 " " $2) in broken' broken originals >expected
  letters | diff expected -
  # The journal names the right partition and offset of each dead letter.
  jq -r 'select(.dlq) | "\(.dlq.partition) \(.dlq.offset) \(.kafka_partition) \(.kafka_offset) \(.reason)"' "$journal" |
    sort -n -k 1,1 -k 2,2 >journaled
  records "$DLQ_TOPIC" |
    sed 's/^\([0-9]* [0-9]*\) .*__dlq.errors.partition=\([0-9]*\),__dlq.errors.offset=\([0-9]*\),.*dlq.reason=\([A-Z_]*\),.*/\1 \2 \3 \4/' |
    diff journaled -
  [ "$(awk '$1 != $3 % 2' journaled | wc -l)" -eq 0 ]
  # Each reason has its event type.
  [ "$(jq -r 'select(.reason) | "\(.reason) \(.event_type) \(.attempts) \(.deserialized)"' "$journal" | sort -u)" = \
    "DESERIALIZE message.received.deserialization_error 1 false
NULL_VALUE message.received.deserialization_error 1 false
VALIDATE message.received.validation_error 1 true" ]
  # Exactly the null values have the reason NULL_VALUE.
  awk '$4 == "-" { print $1, $2 }' originals >nulls
  [ -s nulls ]
  jq -r 'select(.reason == "NULL_VALUE") | "\(.kafka_partition) \(.kafka_offset)"' "$journal" |
    sort -n -k 1,1 -k 2,2 | diff nulls -
  # The tracker decodes nothing that jq cannot read.
  jq -r 'select(.deserialized) | .raw_message' "$journal" | jq -c . | wc -l >readable
  [ "$(cat readable)" -eq "$(count_where .deserialized)" ]
  # The journal has the same bytes, as text or in base64.
  jq -r 'select(.outcome != "processed") | "\(.kafka_partition) \(.kafka_offset) " +
    if .message_size == null then "-" elif .raw_encoding then .raw_message else .raw_message | @base64 end' "$journal" |
    perl -MMIME::Base64 -lane '$F[2] //= ""; print "$F[0] $F[1] ", $F[2] eq "-" ? "-" : "x" . unpack "H*", decode_base64 $F[2]' |
    sort -n -k 1,1 -k 2,2 >in_journal
  cut -d ' ' -f 1,2,4 expected | diff in_journal -
}

@test "the same seed breaks the same orders in the same way" {
  broken() { # NAME SEED
    KAFKA_TOPIC=$KAFKA_TOPIC-$1 DLQ_TOPIC=$DLQ_TOPIC-$1 TRACKER_EVENTS_FILE=$1.events
    make_topics 1
    produce -n 600 --invalid-rate 0.3 --seed "$2"
    drain
    jq -r '"\(.kafka_offset) \(.kafka_key) \(.reason) \(.error) \(.message_size)"' "$1.events" >"$1"
    [ "$(line_count "$1")" -eq 600 ]
  }
  (broken a 5)
  (broken b 5)
  (broken c 6)
  cmp a b
  run ! cmp -s a c
}

# ---- headers

# bats test_tags=short
@test "the headers of a dead letter, after the original ones" {
  export DLQ_WAIT_FOR_FIRST_ORDER=false
  make_topics 1
  printf 'k1\tno order\n' |
    kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -K '\t' -H first=1 -H error=old -H dlq.id=old -H twice=a -H twice=b -H attempts=77
  before=$(date +%s%3N)
  drain
  after=$(date +%s%3N)
  headers >found
  [ "$(sed 's/=.*//' found | tr '\n' ' ')" = "first twice twice __dlq.errors.topic __dlq.errors.partition __dlq.errors.offset __dlq.errors.group\
 __dlq.errors.delivery.count __dlq.errors.message dlq.id dlq.reason dlq.attempts dlq.first-failure-ms dlq.last-failure-ms\
 dlq.original-timestamp-ms original-topic error attempts dlq.first-id " ]
  value() { # NAME
    sed -n "s/^$1=//p" found
  }
  [ "$(value first)" = 1 ]
  [ "$(value twice | tr '\n' ' ')" = "a b " ]
  [ "$(value __dlq.errors.topic)" = "$KAFKA_TOPIC" ]
  [ "$(value original-topic)" = "$KAFKA_TOPIC" ]
  [ "$(value __dlq.errors.partition) $(value __dlq.errors.offset)" = "0 0" ]
  [ "$(value __dlq.errors.group)" = "$KAFKA_CONSUMER_GROUP" ]
  [ "$(value __dlq.errors.delivery.count) $(value dlq.attempts) $(value attempts)" = "1 1 1" ]
  [ "$(value dlq.id)" = "$KAFKA_TOPIC/0/0/$KAFKA_CONSUMER_GROUP" ]
  [ "$(value dlq.reason)" = DESERIALIZE ]
  [ "$(value error)" = "$(jq -r .error "$journal")" ]
  [ "$(value __dlq.errors.message)" = "$(jq -r .error "$journal")" ]
  [ "$(value dlq.original-timestamp-ms)" = "$(jq -r .kafka_timestamp_ms "$journal")" ]
  [ "$(value dlq.first-failure-ms)" -ge "$before" ]
  [ "$(value dlq.last-failure-ms)" -le "$after" ]
  # The dead letter has the time of its write, from which retention counts.
  stamp=$(kcat -b "$KAFKA_BROKER" -t "$DLQ_TOPIC" -C -e -q -o beginning -f '%T')
  [ "$stamp" -ge "$before" ]
  [ "$stamp" -le "$after" ]
}

@test "keys: null, empty and binary ones arrive as they were" {
  export DLQ_WAIT_FOR_FIRST_ORDER=false
  make_topics 1
  printf 'no key\n' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P
  printf '\tempty key\n\377\200x\tbinary key\n' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -K '\t'
  printf 'k\t\n' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -K '\t' -Z
  drain
  records "$KAFKA_TOPIC" | cut -d ' ' -f 1-4 >originals
  [ "$(cut -d ' ' -f 3 originals | tr '\n' ' ')" = "- x xff8078 x6b " ]
  letters | diff originals -
  [ "$(jq -c '[.kafka_key, .kafka_key_encoding]' "$journal" | sed -n 3p)" = '["/4B4","base64"]' ]
  [ "$(jq -c .kafka_key "$journal" | sed -n 1p)" = null ]
}

# ---- sizes

@test "tracker.max_message_bytes: larger ones are dead-lettered unread, with all their bytes" {
  make_topics 1
  produce -n 1
  size=$(kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -o beginning -f '%S')
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -o beginning -f '%s ' >longer
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P longer
  drain -s tracker.max_message_bytes="$size"
  [ "$(jq -c '[.outcome, .reason, .deserialized, .message_size, has("order_id")]' "$journal" | tr -d '\n')" = \
    "[\"processed\",null,true,$size,true][\"dead_lettered\",\"TOO_LARGE\",false,$((size + 1)),false]" ]
  records "$KAFKA_TOPIC" | sed -n 2p | cut -d ' ' -f 4 >original
  letters | cut -d ' ' -f 4 | cmp original -
}

# A record of the maximum size leaves no room for more headers. The dead letter then has a pointer to the record
# instead of its value.
@test "too large for the dead letter topic: a pointer to the record" {
  export DLQ_WAIT_FOR_FIRST_ORDER=false
  make_topics 1
  # Incompressible; the headers of a dead letter make it too large.
  (printf noise && head -c 1048295 /dev/urandom) >large
  size=$(wc -c <large)
  printf 'small\n' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -k key -X message.max.bytes=1200000 large
  drain
  [ "$(jq -c '[.outcome, .reason, .dlq.offset]' "$journal" | tr -d '\n')" = \
    '["dead_lettered","DESERIALIZE",0]["dead_lettered","DESERIALIZE",1]' ]
  records "$DLQ_TOPIC" | sed -n 2p >pointer
  [ "$(cut -d ' ' -f 3,4 pointer)" = "x6b6579 -" ]
  grep -q "__dlq.errors.offset=1,.*dlq.value-omitted=true,dlq.value-size=$size$" pointer
  [ "$(records "$DLQ_TOPIC" | grep -c value-omitted)" -eq 1 ]
  jq -r 'select(.kafka_offset == 1) | .raw_message' "$journal" | base64 -d | cmp large -
}

# noise BYTES: prints text that hardly compresses.
noise() {
  head -c "$1" /dev/urandom | base64 -w 0 | head -c "$1"
}

@test "too large without its value: without its headers, and then without its key" {
  export DLQ_WAIT_FOR_FIRST_ORDER=false
  local headers=() i
  make_topics 1
  ask config NAME max.message.bytes=20000
  for ((i = 0; i < 998; i++)); do headers+=(-H "h$i=$(printf '%x' $((RANDOM * 32768 + RANDOM)))$i"); done
  headers+=(-H null -H "large=$(noise 50000)")
  send() { # FILE [OPTION]...
    local file=$1
    shift
    kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -X message.max.bytes=2000000 "$@" <"$file"
  }
  echo 'no order' >small
  noise 100000 >large
  (noise 900000 && printf '\tno order\n') >large_key
  send small -k key -H a=b
  send large -k key -H a=b
  send small -k key "${headers[@]}"
  send large "${headers[@]}"
  send large_key -K '\t' "${headers[@]}"
  drain -s processor.ordering=partition # otherwise small records of other keys overtake large ones
  journal_is_exact
  [ "$(jq -r .outcome "$journal" | sort | uniq -c | tr -s ' ')" = " 5 dead_lettered" ]
  records "$DLQ_TOPIC" >letters
  omitted() { # LINE
    sed -n "$1p" letters | grep -o 'dlq\.[a-z]*-\(omitted\|size\|count\)=[a-z0-9]*' | sed 's/dlq\.//' | tr '\n' ' '
  }
  [ "$(cut -d ' ' -f 3 letters | tr '\n' ' ')" = "x6b6579 x6b6579 x6b6579 - - " ]
  [ "$(cut -d ' ' -f 4 letters | cut -c 1-10 | tr '\n' ' ')" = "x6e6f206f7 - - - - " ]
  [ "$(omitted 1)" = "" ]
  [ "$(omitted 2)" = "value-omitted=true value-size=100000 " ]
  [[ "$(omitted 3)" =~ ^"value-omitted=true value-size=8 headers-omitted=true headers-count=1000 headers-size="[0-9]+" "$ ]]
  [[ "$(omitted 4)" =~ ^"value-omitted=true value-size=100000 headers-omitted=true headers-count=1000 headers-size="[0-9]+" "$ ]]
  [[ "$(omitted 5)" == *"key-omitted=true key-size=900000 " ]]
  [ "$(grep -c ' a=b,' letters)" -eq 2 ]
  [ "$(jq -r 'select(.kafka_offset == 4) | .kafka_key | length' "$journal")" -eq 900000 ]
  # A dead letter without the whole record is never redriven.
  run --separate-stderr "$ROOT/bin/producer" --redrive --dry-run --send twin
  echo "$output"
  [[ $output =~ \ 1\ +DESERIALIZE\ +to\ send\ +$KAFKA_TOPIC ]]
  [[ $output =~ \ 4\ +DESERIALIZE\ +incomplete\ +$KAFKA_TOPIC ]]
}

@test "a dead letter topic that takes next to nothing: its partition waits and names the limit, then the whole goes" {
  export DLQ_WAIT_FOR_FIRST_ORDER=false
  make_topics 1
  ask config NAME max.message.bytes=100
  echo 'no order' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -k key -H a=b
  start_tracker
  wait_for has_logged dead_letter.refused
  logged dead_letter.refused | head -n 1 | jq -r .error >error
  grep -q "raise max.message.bytes of the topic $DLQ_TOPIC" error
  ask config NAME max.message.bytes=
  wait_for has_lines "$journal" 1
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ "$(letters)" = "0 0 x6b6579 x6e6f206f72646572" ]
}

# Dead letters of 24 partitions wait for the same batch. The topic accepts each of them, but not the batch.
@test "a batch of dead letters that is too large for the topic: each goes with its value" {
  export DLQ_WAIT_FOR_FIRST_ORDER=false
  make_topics 24 1
  ask config NAME max.message.bytes=16000
  for ((i = 0; i < 240; i++)); do
    noise 8000
    echo
  done >orders
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P <orders
  drain -X linger.ms=200
  journal_is_exact
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 240 ]
  records "$DLQ_TOPIC" >letters
  [ "$(line_count letters)" -eq 240 ]
  [ "$(grep -c omitted letters)" -eq 0 ]
  cut -d ' ' -f 4 letters | sort >values
  records "$KAFKA_TOPIC" | cut -d ' ' -f 4 | sort | cmp values -
  has_logged kafka.batch_refused
}

# ---- without dead letters

# bats test_tags=short
@test "dlq.enabled=false, skip: dropped, and the journal has the bytes" {
  make_topics 1
  printf 'caf\351\nno order\n{"order_id":"1"}\n' >bad
  produce -n 2
  produce_no_orders bad
  produce -n 1 -s order.format=builtin
  drain -s dlq.enabled=false
  journal_is_exact
  [ "$(jq -r '"\(.outcome) \(.reason)"' "$journal" | tr '\n' ,)" = "processed null,processed null,dropped \
DESERIALIZE,dropped DESERIALIZE,dropped VALIDATE,processed null," ]
  [ "$(count_where 'has("dlq")')" -eq 0 ]
  jq -r 'select(.outcome == "dropped") | if .raw_encoding then .raw_message else .raw_message | @base64 end' "$journal" |
    while read -r line; do
      base64 -d <<<"$line"
      echo
    done | cmp bad -
  [ "$(tail -n 1 "$log" | jq -c '.metadata | [.messages_dropped, .messages_dead_lettered, .drained]')" = '[3,0,true]' ]
  [ "$(count_records "$DLQ_TOPIC")" -eq 0 ]
}

@test "dlq.enabled=false, halt: exit 1 that names the record, nothing is journaled or committed from it on" {
  make_topics 1
  printf 'no order\n' >bad
  produce -n 5
  produce_no_orders bad
  produce -n 5
  run --separate-stderr timeout "$WAIT_SECONDS" "$ROOT/bin/tracker" -q -s dlq.enabled=false -s dlq.on_disabled=halt
  [ "$status" -eq 1 ]
  [ "${#stderr_lines[@]}" -eq 1 ] || fail "$stderr"
  [[ $stderr == *"$KAFKA_TOPIC/0 offset 5: "* ]]
  [ "$(line_count "$journal")" -eq 5 ]
  [ "$(jq -s -c 'last | [.level, .event, (.error | contains("offset 5"))]' "$log")" = '["ERROR","tracker.stopped",true]' ]
  # The next run stops at the same record.
  run --separate-stderr timeout "$WAIT_SECONDS" "$ROOT/bin/tracker" -q --drain -s dlq.enabled=false -s dlq.on_disabled=halt
  [ "$status" -eq 1 ]
  [ "$(line_count "$journal")" -eq 5 ]
  # The five records before it are committed; it is not.
  [ "$(after_the_commits)" -eq 6 ]
  [ "$(jq .kafka_offset after.events | head -n 1)" -eq 5 ]
}

# ---- errors of the system, not of the record

# A simulation would wait for the dead letter.
use_handler() {
  export PROCESSOR_KIND=command PROCESSOR_COMMAND="jq -c --unbuffered '{id, result: \"ok\"}'"
}

@test "a dead letter topic that is not there: the record waits, nothing is lost, and its letter is written when it comes" {
  use_handler
  create_topic "$KAFKA_TOPIC" 1 >/dev/null
  printf 'no order\n' >bad
  produce -n 3
  produce_no_orders bad
  produce -n 3
  start_tracker -s dlq.topic="late-$DLQ_TOPIC" -s kafka.create_topics=false -s tracker.metrics_interval_seconds=1 \
    -X allow.auto.create.topics=false -X topic.metadata.propagation.max.ms=500
  wait_for has_logged dead_letter.refused
  wait_for has_outcome_count 6
  [ "$(places_where '.waits_for == "dead_letter"')" = '0 3' ]
  create_topic "late-$DLQ_TOPIC" 1 >/dev/null
  wait_for has_outcome_count 7
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  journal_is_exact
  [ "$(count_records "late-$DLQ_TOPIC")" -eq 1 ]
  [ "$(count_where '.kafka_offset == 3 and .outcome == "dead_lettered" and .attempts == 1')" -eq 1 ]
}

# After a crash, too, and then everything is journaled.
@test "a dead letter topic that may not be written to: the record waits and is tried again, the others continue" {
  start_other() {
    start_tracker -s tracker.metrics_interval_seconds=1 -X session.timeout.ms=3000 -X heartbeat.interval.ms=500
  }
  tried_again() { # COUNT
    jq -s -e --arg m dead_letter.refused \
      '[.[] | select(.event == $m) | .metadata.similar_lines_omitted // 1] | add >= '"$1" "$log" >/dev/null
  }
  use_handler
  make_topics 2
  produce -n 20
  there=$(topic_offsets "$KAFKA_TOPIC" | grep -c '^0')
  echo 'no order' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -p 0
  produce -n 20
  ask deny NAME
  start_other
  wait_for tried_again 3
  [ "$(logged dead_letter.refused | head -n 1 | jq -r .error)" = "Broker: Topic authorization failed" ]
  produce -n 20
  wait_for has_outcome_count 60
  # After a crash the tracker waits at the same record.
  kill_child "$tracker"
  rm "$log"
  start_other
  wait_for tried_again 1
  run ! has_outcome_count 61
  [ "$(count_records "$DLQ_TOPIC")" -eq 0 ]
  ask allow NAME
  wait_for has_outcome_count 61
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  journal_is_exact
  [ "$(count_records "$DLQ_TOPIC")" -eq 1 ]
  [ "$(count_where ".kafka_partition == 0 and .kafka_offset == $there and .outcome == \"dead_lettered\" and .attempts == 1")" -eq 1 ]
  [ "$(grep -c "^tracker: not authorized to write dead letters to $DLQ_TOPIC: .*; grant this user WRITE on it$" tracker.out)" -eq 1 ]
}

# The broker's error is temporary, so librdkafka retries without a report.
@test "a dead letter topic with too few replicas in sync: the record waits, the others continue" {
  is_pending() {
    [ "$(logged tracker.metrics | tail -n 1 | jq .metadata.dlq_pending)" -eq 1 ]
  }
  own_kafka
  use_handler
  letters=$DLQ_TOPIC
  DLQ_TOPIC=none create_topic "$KAFKA_TOPIC" 2
  drain -s kafka.create_topics=false # creates the offsets topic on the first broker
  start_second_kafka
  DLQ_TOPIC=none KAFKA_REPLICATION_FACTOR=2 create_topic "$letters" 1
  ask config NAME min.insync.replicas=2
  start_tracker -s tracker.metrics_interval_seconds=1
  produce -n 20
  wait_for has_lines "$journal" 20
  there=$(topic_offsets "$KAFKA_TOPIC" | grep -c '^0')
  kill_second_kafka
  echo 'no order' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -p 0
  produce -n 20
  wait_for has_outcome_count 40
  wait_for is_pending
  wait_for has_logged dead_letter.delayed
  run ! has_outcome_count 41
  start_second_kafka
  wait_for has_outcome_count 41
  wait_for has_logged dead_letter.not_delayed
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  journal_is_exact
  [ "$(count_records "$DLQ_TOPIC")" -eq 1 ]
  [ "$(count_where ".kafka_partition == 0 and .kafka_offset == $there and .outcome == \"dead_lettered\" and .attempts == 1")" -eq 1 ]
}
