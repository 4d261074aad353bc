#!/usr/bin/env bats
# processor.kind: watch. A tracker that processes nothing journals what another consumer group does with the orders.

# bats and the helpers set the variables that shellcheck reports as unset, and each test has its own environment.
# shellcheck disable=SC2154,SC2030,SC2031

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

# start_watcher: its files are in the folder desk. Sets $watcher to its pid.
start_watcher() {
  mkdir -p desk
  TRACKER_EVENTS_FILE=$PWD/desk/tracker.events TRACKER_LOG_FILE=$PWD/desk/tracker.log \
    start_in_background desk/out "$ROOT/bin/tracker" -q -s processor.kind=watch -s tracker.events_payload=none
  watcher=$started_pid
}

# start_host NAME: a tracker of the watched group, with files of its own. Sets $started_pid.
start_host() {
  mkdir -p "$1"
  TRACKER_EVENTS_FILE=$PWD/$1/tracker.events TRACKER_LOG_FILE=$PWD/$1/tracker.log \
    start_in_background "$1/out" "$ROOT/bin/tracker" -q -s simulate.permanent_rate=0.05
}

letter() { # OFFSET: Kafka Connect gives up a record of partition 0
  echo x | kcat -b "$KAFKA_BROKER" -P -t "$DLQ_TOPIC" -H "__connect.errors.topic=$KAFKA_TOPIC" \
    -H __connect.errors.partition=0 -H "__connect.errors.offset=$1" -H "__connect.errors.exception.message=no stock"
}

says_why() { # TEXT: why the group is an alarm
  logged processor.unavailable | grep -qF "$1"
}

outcomes() { # JOURNAL...: one line for each record
  cat "$@" | jq -c 'select(.outcome) | [.kafka_partition, .kafka_offset, .outcome, .reason, .error, .order_id, .dlq]' | sort
}

# The first tracker that records an order as refused may be killed before its commit: then there are two dead letters.
places() {
  jq -c 'del(.[6].partition, .[6].offset)' | sort -u
}

# bats test_tags=short
@test "one journal has what all trackers of a group did, each record once, also if they and it are killed" {
  local refused
  make_topics 4 2
  start_host a
  local a=$started_pid
  start_host b
  start_watcher
  produce -n 300 --invalid-rate 0.1
  wait_for has_lines desk/tracker.events 100
  kill_child "$watcher"
  kill_child "$a"
  produce -n 300 --invalid-rate 0.1
  start_watcher
  wait_for has_lines desk/tracker.events 600
  journal=desk/tracker.events journal_is_exact
  outcomes desk/tracker.events | places >seen
  outcomes a/tracker.events b/tracker.events | places >expected
  cmp seen expected
  run ! grep -qE 'raw_message|order_full' desk/tracker.events
  # It has written no dead letter itself.
  refused=$(jq -c 'select(.outcome == "dead_lettered") | .dlq' desk/tracker.events | sort -u | wc -l)
  [ "$refused" -gt 30 ]
  [ "$(records "$DLQ_TOPIC" | grep -c "errors.group=$KAFKA_CONSUMER_GROUP,")" -eq "$(count_records "$DLQ_TOPIC")" ]
  [ "$(jq -r .group desk/tracker.events.state)" = "$KAFKA_CONSUMER_GROUP-watch" ]
  kill -TERM "$watcher"
  WAIT_SECONDS=20 ends_with 0 "$watcher"
}

story_of() { # OFFSET: the lines of the watcher about that record
  jq -r "select(.kafka_offset == $1) | .outcome // .cause" desk/tracker.events | uniq | xargs
}

story_is() { # OFFSET TEXT
  [ "$(story_of "$1")" = "$2" ]
}

# Runs a command with the settings of trace.yaml, and without those of the tracker.
TRACED=(env -u TRACKER_EVENTS_FILE -u TRACKER_LOG_FILE -u ORDER_FORMAT -u ORDER_ID_PATH CONFIG_FILE=trace.yaml)

traced_as() { # ORDER STATE
  "${TRACED[@]}" "$ROOT/bin/monitor" order "$1" | grep -E " $KAFKA_CONSUMER_GROUP:? +$2"
}

watched_as() { # ORDER OUTCOME
  env -C desk -u TRACKER_EVENTS_FILE -u TRACKER_LOG_FILE "$ROOT/bin/monitor" order "$1" | grep -E " $2 +$KAFKA_TOPIC/0 "
}

@test "a watcher and a trace go on behind a deferred order, and see how it ends, also after a restart of the watcher" {
  make_topics 1 1
  printf '%s\n' '{"id":"repaired"}' '{"id":"rejected"}' '{"id":"healthy"}' | kcat -b "$KAFKA_BROKER" -P -t "$KAFKA_TOPIC"
  printf 'trace:\n  topics:\n    %s: {id_path: id}\n  dead_letter_topics: {%s: {}}\n' "$KAFKA_TOPIC" "$DLQ_TOPIC" >trace.yaml
  cat >handler <<'END'
#!/bin/sh
while read -r line; do
  echo "$line" | jq -c --slurpfile results results '{id, result: ($results[0][.order.id] // "ok")}'
done
END
  chmod +x handler
  echo '{"repaired": "retry", "rejected": "retry"}' >results
  export ORDER_FORMAT=json ORDER_ID_PATH=id
  start_tracker -s processor.kind=command -s processor.command=./handler -s retry.keep_trying=1h -s retry.max_attempts=1
  start_watcher
  wait_for has_lines desk/tracker.events 3
  start_in_background trace.out "${TRACED[@]}" "$ROOT/bin/tracker" -q
  wait_for traced_as healthy taken
  traced_as repaired retrying
  [ "$(story_of 0), $(story_of 1), $(story_of 2)" = "deferred, deferred, processed" ]
  kill -TERM "$watcher"
  ends_with 0 "$watcher"
  start_watcher
  echo '{"rejected": "reject"}' >results.new
  mv results.new results
  wait_for story_is 0 "deferred processed"
  wait_for story_is 1 "deferred dead_lettered"
  wait_for traced_as repaired taken
  wait_for traced_as rejected refused
  [ "$(grep -c '"outcome"' desk/tracker.events)" -eq 3 ]
  log=desk/tracker.log
  run ! has_logged dead_letter.late
  cat desk/tracker.events trace.events | /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/journal.schema.json"
}

@test "neither calls an order retrying while its first request is open" {
  make_topics 1 1
  printf '{"id":"%s"}\n' slow healthy | kcat -b "$KAFKA_BROKER" -P -t "$KAFKA_TOPIC"
  printf 'trace:\n  topics:\n    %s: {id_path: id}\n' "$KAFKA_TOPIC" >trace.yaml
  cat >handler <<'END'
#!/bin/sh
while read -r line; do
  case $line in
  *'"slow"'*) (until [ -e fail ] || ! kill -0 $$; do sleep 0.1; done && echo "$line" | jq -c '{id, result: "retry"}') & ;;
  *) echo "$line" | jq -c '{id, result: "ok"}' ;;
  esac
done
END
  chmod +x handler
  export ORDER_FORMAT=json ORDER_ID_PATH=id
  start_tracker -s processor.kind=command -s processor.command=./handler -s processor.ordering=none \
    -s retry.keep_trying=1h -s processor.timeout_ms=600000
  start_watcher
  wait_for story_is 1 processed
  start_in_background trace.out "${TRACED[@]}" "$ROOT/bin/tracker" -q
  wait_for traced_as slow waiting
  watched_as slow pending
  touch fail
  wait_for traced_as slow retrying
  wait_for watched_as slow retrying
  cat desk/tracker.events trace.events | /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/journal.schema.json"
}

@test "an order that succeeds after its dead letter is processed at the watcher, and a redrive sends only the refused one" {
  make_topics 1 3
  printf '{"id":"%s"}\n' waiting repaired rejected | kcat -b "$KAFKA_BROKER" -P -t "$KAFKA_TOPIC"
  cat >handler <<'END'
#!/bin/sh
while read -r line; do
  echo "$line" | jq -c --slurpfile results results '{id, result: ($results[0][.order.id] // "ok")}'
done
END
  chmod +x handler
  export ORDER_FORMAT=json ORDER_ID_PATH=id
  local handler=(-s processor.kind=command -s processor.command=./handler -s processor.ordering=none -s retry.max_attempts=100)
  # The first run is killed before it commits, and its journal is lost.
  echo '{"waiting": "retry", "repaired": "reject", "rejected": "reject"}' >results
  start_tracker "${handler[@]}" -X auto.commit.interval.ms=600000 -X session.timeout.ms=6000 -s tracker.events_file=lost.events
  wait_for has_records "$DLQ_TOPIC" 2
  kill_child "$tracker"
  echo '{"rejected": "reject"}' >results
  drain "${handler[@]}"
  # The watcher sees only the commit of a third run.
  echo '{"id":"later"}' | kcat -b "$KAFKA_BROKER" -P -t "$KAFKA_TOPIC"
  drain "${handler[@]}"
  start_watcher
  wait_for has_lines desk/tracker.events 4
  [ "$(jq -r 'select(.outcome) | "\(.outcome):\(.processor.repeated)"' desk/tracker.events | xargs)" = \
    "processed:null processed:true dead_lettered:null processed:null" ]
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/journal.schema.json" <desk/tracker.events
  TRACKER_EVENTS_FILE=$PWD/desk/tracker.events TRACKER_LOG_FILE=$PWD/desk/tracker.log PROCESSOR_KIND=watch \
    "$ROOT/bin/producer" --redrive
  [ "$(kcat -b "$KAFKA_BROKER" -C -t "$KAFKA_TOPIC" -o 4 -e -q | jq -r .id | xargs)" = rejected ]
}

@test "a consumer of somebody else's: its orders are taken, its dead letters refused; without members it is an alarm" {
  make_topics 1 1
  produce -n 20
  letter 7
  start_watcher
  log=desk/tracker.log
  wait_for says_why "the group does not exist (consumer group $KAFKA_CONSUMER_GROUP)"
  start_in_background consumer.out kcat -b "$KAFKA_BROKER" -X auto.offset.reset=earliest -G "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC"
  local consumer=$started_pid
  wait_for has_lines desk/tracker.events 20
  wait_for has_logged processor.available
  logged group.members | jq -r .metadata.others | grep -qx 'rdkafka on 127.0.0.1'
  run ! has_logged dead_letter.unknown
  [ "$(jq -c 'select(.processor == {"kind":"watch","taken":true}) | .outcome' desk/tracker.events | sort | uniq -c | tr -s ' ')" = ' 19 "processed"' ]
  [ "$(jq -r 'select(.outcome == "dead_lettered") | "\(.kafka_offset) \(.reason) \(.error) \(.dlq.offset)"' desk/tracker.events)" = "7 PROCESS no stock 0" ]
  # --redrive cannot send dead letters of others.
  run "$ROOT/bin/monitor" --once --events desk/tracker.events --log desk/tracker.log
  [[ $output == *": no stock; "*"monitor --events desk/tracker.events "*"refused lists them"* ]]
  kill -TERM "$consumer"
  wait_for is_gone "$consumer"
  echo x | kcat -b "$KAFKA_BROKER" -P -t "$DLQ_TOPIC" -H error='no stock' # of any record
  produce -n 5
  wait_for has_logged dead_letter.unknown
  wait_for says_why "the group has no members (consumer group $KAFKA_CONSUMER_GROUP)"
}

@test "a watcher whose settings find no id in the records says so, and names --detect" {
  make_topics 1 1
  printf '{"orderId":"A%s"}\n' 1 2 | kcat -b "$KAFKA_BROKER" -P -t "$KAFKA_TOPIC"
  kcat -b "$KAFKA_BROKER" -X auto.offset.reset=earliest -G "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" -c 2 >/dev/null
  PROCESSOR_KIND=watch drain 2>said
  grep 'no order id.*tracker --detect' said
  has_logged record.without_id
  PROCESSOR_KIND=watch TRACKER_EVENTS_FILE=fitting.events drain -s order.format=json -s order.id_path=orderId 2>said
  has_lines fitting.events 2
  run ! grep 'no order id' said
}

@test "after the dead letter topic was deleted and created again, its dead letters count as before" {
  make_topics 1 1
  produce -n 4
  letter 0
  letter 1
  letter 2
  start_watcher
  kcat -b "$KAFKA_BROKER" -X auto.offset.reset=earliest -G "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" -c 4 >/dev/null
  wait_for has_lines desk/tracker.events 4
  "$ROOT/build/kafka-topic" delete "$DLQ_TOPIC"
  letters=$DLQ_TOPIC
  DLQ_TOPIC=none wait_for create_topic "$letters" 1
  produce -n 1
  letter 4
  kcat -b "$KAFKA_BROKER" -G "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" -c 1 >/dev/null
  wait_for has_lines desk/tracker.events 5
  [ "$(jq -r 'select(.outcome == "dead_lettered") | .kafka_offset' desk/tracker.events | tr '\n' ' ')" = "0 1 2 4 " ]
}

@test "orders that Kafka deleted before the group took them are not taken" {
  make_topics 1 1
  produce -n 10
  start_in_background consumer.out kcat -b "$KAFKA_BROKER" -X auto.offset.reset=earliest -G "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC"
  local consumer=$started_pid
  start_watcher
  log=desk/tracker.log
  wait_for has_lines desk/tracker.events 10
  kill -TERM "$consumer"
  wait_for is_gone "$consumer"
  produce -n 10
  wait_for says_why 'the group has no members'
  "$ROOT/build/kafka-topic" cut "$KAFKA_TOPIC" 0 17
  wait_for has_logged offsets.expired
  start_in_background consumer.out kcat -b "$KAFKA_BROKER" -X auto.offset.reset=earliest -G "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC"
  wait_for has_lines desk/tracker.events 20
  [ "$(jq -c 'select(.outcome == "dropped") | [.kafka_offset, .error]' desk/tracker.events)" = \
    "$(for i in {10..16}; do echo "[$i,\"Kafka deleted it before the group took it\"]"; done)" ]
  run "$ROOT/bin/monitor" --once --events desk/tracker.events --log desk/tracker.log
  [[ $output == *"Records have been lost or left out since "*" (7 of them)"* ]]

  # The same offsets of another topic are not lost.
  kill -TERM "$started_pid"
  wait_for is_gone "$started_pid"
  "$ROOT/build/kafka-topic" delete "$KAFKA_TOPIC"
  wait_for create_topic "$KAFKA_TOPIC" 1
  produce -n 25
  kcat -b "$KAFKA_BROKER" -X auto.offset.reset=earliest -G "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" -c 25 >/dev/null
  journal=desk/tracker.events
  wait_for has_lines "$journal" 46 # one is about the new topic
  [ "$(count_where '.outcome == "dropped"')" -eq 7 ]
}

admin() { # ARGUMENT...: see kafka_admin.py
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" "$@"
}

commit() { # OFFSET [GROUP]: a program without members commits partition 0
  admin commit "${2:-$KAFKA_CONSUMER_GROUP}" "$KAFKA_TOPIC" 0 "$1"
}

desk() { # OPTION...: the monitor on the watcher's files
  "$ROOT/bin/monitor" --events desk/tracker.events --log desk/tracker.log "$@"
}

verdict_is() { # PATTERN
  # shellcheck disable=SC2053 # it is a pattern
  [[ $(desk --check) == $1 ]]
}

lag_is() { # COUNT
  desk --metrics | grep -q "^order_tracker_partition_lag_records{.*} $1$"
}

@test "a commit beyond the end takes nothing; the lag is the group's; a dead letter after the commit is a warning" {
  make_topics 1 1
  commit 5000
  TRACKER_METRICS_INTERVAL_SECONDS=1 start_watcher
  produce -n 20
  wait_for verdict_is 'CRIT *the commit 5000 is beyond the end of partition 0*'
  wait_for lag_is 20
  [ ! -s desk/tracker.events ]
  commit 20
  wait_for has_lines desk/tracker.events 20
  wait_for verdict_is 'OK *'
  commit 5
  wait_for lag_is 15
  letter 3
  wait_for verdict_is 'WARN dlq 1 dead letter has come after the commit*--trace*'
  desk --metrics | grep -qx 'order_tracker_watching 1'
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/log.schema.json" <desk/tracker.log
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/journal.schema.json" <desk/tracker.events
}

@test "a dead letter behind an open transaction is waited for, and deleted dead letters are named" {
  make_topics 1 1
  log=desk/tracker.log
  produce -n 5
  letter 1
  "$ROOT/build/kafka-topic" cut "$DLQ_TOPIC" 0 1
  commit 5
  start_watcher
  wait_for has_lines desk/tracker.events 5
  wait_for has_logged dead_letter.hidden
  logged dead_letter.hidden | grep -q "Kafka has deleted the dead letters in $DLQ_TOPIC from before"
  echo x >open
  # shellcheck disable=SC2016 # for the inner shell
  start_in_background open.out sh -c 'exec "$0" open "$1" 0 <open' "$ROOT/build/kafka-topic" "$DLQ_TOPIC"
  wait_for grep -qx open open.out
  # Another test may abort a transaction on its own topic. Our transaction must stay open.
  create_topic "$KAFKA_TOPIC-other" 1
  echo z | "$ROOT/build/kafka-topic" abort "$KAFKA_TOPIC-other" 0
  produce -n 5
  letter 7
  commit 10
  wait_for grep -q "an open transaction in $DLQ_TOPIC" "$log"
  [ "$(wc -l <desk/tracker.events)" -eq 5 ]
  echo y | "$ROOT/build/kafka-topic" abort "$DLQ_TOPIC" 0 # it ends the open one too
  wait_for has_lines desk/tracker.events 10
  [ "$(jq 'select(.outcome == "dead_lettered") | .kafka_offset' desk/tracker.events)" = 7 ]
}

@test "preflight proposes the dead letter topic beside the topic, and a group with a similar name" {
  make_topics 1 1
  create_topic "$KAFKA_TOPIC.DLT" 1
  produce -n 1
  commit 1
  export PROCESSOR_KIND=watch
  DLQ_TOPIC=missing-dlq KAFKA_CONSUMER_GROUP=${KAFKA_CONSUMER_GROUP}s run -1 "$ROOT/bin/tracker" --preflight
  [[ $output == *"did you mean $KAFKA_CONSUMER_GROUP?"* ]]
  [[ $output == *"DLQ_TOPIC=$KAFKA_TOPIC"?[Dd][Ll][TtQq]* ]]
  DLQ_TOPIC=$KAFKA_TOPIC.DLT run -0 "$ROOT/bin/tracker" --preflight
  [[ $output != *note* ]]
}

@test "an order that one group has refused stays refused when another group takes it" {
  make_topics 1 1
  produce -n 1
  letter 0
  commit 1
  commit 1 "$KAFKA_CONSUMER_GROUP-mail"
  export PROCESSOR_KIND=watch
  TRACKER_EVENTS_FILE=a.events TRACKER_LOG_FILE=a.log drain
  KAFKA_CONSUMER_GROUP+=-mail DLQ_TOPIC=missing-dlq TRACKER_EVENTS_FILE=b.events TRACKER_LOG_FILE=b.log drain
  unset TRACKER_EVENTS_FILE TRACKER_LOG_FILE
  run "$ROOT/bin/monitor" --events '*.events' --refused
  [[ $output == *"$KAFKA_CONSUMER_GROUP"*"no stock"* ]]
  "$ROOT/bin/monitor" --events '*.events' --refused --json | jq -e '.processed == null'
  run "$ROOT/bin/monitor" --events '*.events' --order "$(jq -r .order_id a.events)"
  [[ $output == *"refused"*"group $KAFKA_CONSUMER_GROUP "* ]]
  [[ $output == *"taken"*"group $KAFKA_CONSUMER_GROUP-mail"* ]]
}
