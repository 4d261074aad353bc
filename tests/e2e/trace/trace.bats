#!/usr/bin/env bats
# The tracker as a trace: it journals records, copies and where the groups are, and writes nothing to Kafka.
# TRACE_KILLS=50 plays the scene with crashes in full.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/trace

setup() {
  use_own_trace
}

teardown() {
  touch enough # for feed
  end_background
}

topic_tool() {
  "$ROOT/build/kafka-topic" "$@"
}

# bats test_tags=short
@test "a trace journals records, dead letters and groups as they come, and writes nothing to Kafka" {
  create_topic "$orders" 2
  create_topic "$payments" 1
  create_topic "$letters" 1
  cat >trace.yaml <<END
trace:
  topics:
    $orders: {id_path: id, status_path: state}
    $payments: {format: bytes, status: paid}
    $orders-later:
  dead_letter_topics:
    $letters: {source: $orders}
  ignore_groups: ["*-unwanted"]
END
  printf '%s\n' '{"id":"A-1","state":"created"}' 'no JSON' | send "$orders" -p 0
  echo 'A-1:59.90' | send "$payments" -K :
  admin commit "$group" "$orders" 0 1
  admin commit "$group-unwanted" "$orders" 0 1
  run -0 --separate-stderr "$ROOT/bin/tracker" --drain
  [[ $output == *"caught up: 3 new records, 1 consumer group"* ]]
  [[ $stderr == *"topic $orders-later: it does not exist"* ]]
  diff <(facts trace.record '[.order_id, .order_status, has("error")]' | sort) - <<END
["A-1","created",false]
["A-1","paid",false]
[null,"$orders",true]
END
  group_is "$group" '[.members, .topics[0].commits, .topics[0].end]' '[0,[1,null],[2,0]]'

  start_tracker
  wait_for has_logged tracker.metrics 2
  echo '{"id":"A-1","state":"created"}' | send "$letters" -H "__connect.errors.topic=$orders" \
    -H __connect.errors.partition=0 -H __connect.errors.offset=0 -H '__connect.errors.exception.message=no stock'
  start_in_background member.out kcat -b "$KAFKA_BROKER" -G "$group" -X auto.commit.interval.ms=100 "$orders"
  wait_for group_is "$group" '[.members, .topics[0].commits[0]]' '[1,2]'
  wait_for grep -q trace.copy "$journal"
  [ "$(facts trace.copy '[.order_id, .copy.role, .copy.offset, .copy.error]')" = '["A-1","dead_letter",0,"no stock"]' ]

  # A new file needs no older one.
  mv "$journal" "$journal.1"
  kill -HUP "$tracker"
  wait_for group_is "$group" .members 1
  problem_is "$orders-later" "it does not exist"
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ "$(last_event)" = tracker.stopped ]
  each_record_once "$orders" "$payments" "$letters"
  run ! grep unwanted "$journal" "$journal.1"
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/log.schema.json" <"$log"
  cat "$journal.1" "$journal" | /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/journal.schema.json"
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/state.schema.json" <"$journal.state"

  [ "$(admin groups | grep -c "^$KAFKA_TOPIC-")" -eq 2 ]
  [ "$(kcat -b "$KAFKA_BROKER" -L | grep -c "topic \"${KAFKA_TOPIC}[-\"]")" -eq 3 ]
}

@test "a running trace takes up new partitions, a missing topic and a new dead letter topic, and names other topics" {
  create_topic "$orders" 1
  trace_only "$orders" "$payments"
  echo "  ignore_topics: ['*-retry']" >>trace.yaml
  start_tracker
  wait_for has_logged trace.topic_unreadable
  topic_tool grow "$orders" 3
  for topic in "$payments" "$orders.DLT" "$orders-retry" "$orders-failed"; do
    create_topic "$topic" 1
    orders_from 1 2 | send "$topic"
  done
  orders_from 3 4 | send "$orders" -p 2
  wait_for each_record_once "$orders" "$payments" "$orders.DLT"
  [ "$(facts trace.copy '[.kafka_topic, .order_id, .copy.source]' | head -n 1)" = "[\"$orders.DLT\",\"1\",\"$orders\"]" ]
  problem_is "$payments" null
  wait_for grep -q "trace.topic_found.*$orders-failed" "$log"
  wait_for grep -q "new_topics.*$orders-failed" "$journal"
  run ! grep -e "$orders-retry" -e "\"$orders-failed\",\"role\"" "$journal"
}

@test "only committed records are journaled, and an open transaction is named until it ends" {
  create_topic "$orders" 1
  create_topic "$letters" 1
  trace_only "$orders"
  echo "  dead_letter_topics: {$letters: {}}" >>trace.yaml
  orders_from 1 2 | topic_tool abort "$orders" 0
  orders_from 3 4 | topic_tool commit "$orders" 0
  orders_from 5 5 >open
  # shellcheck disable=SC2016 # for the inner shell
  start_in_background open.out sh -c 'exec "$0" open "$1" 0 <open' "$ROOT/build/kafka-topic" "$letters"
  wait_for grep -qx open open.out
  orders_from 3 3 | send "$letters"
  run -0 drain
  [[ $output == *"topic $letters: an open transaction holds back its newest records"* ]]
  [ "$(facts trace.record .order_id | xargs)" = "3 4" ]
  problem_is "$letters" "an open transaction holds back its newest records"
  orders_from 6 6 | topic_tool abort "$letters" 0 # it ends the open one too
  drain
  [ "$(facts trace.copy .order_id)" = 3 ]
  problem_is "$letters" null
}

@test "dead letters that Kafka deleted before the trace began are a note, and later ones are not" {
  local note="Kafka had deleted the oldest dead letters in $letters"
  create_topic "$orders" 1
  create_topic "$letters" 1
  trace_only "$orders"
  echo "  dead_letter_topics: {$letters: {}}" >>trace.yaml
  orders_from 1 2 | send "$orders"
  orders_from 1 1 | send "$letters"
  drain
  topic_tool cut "$letters" 0 1
  drain
  run "$ROOT/bin/monitor" --json
  [[ $output != *"$note"* ]]
  rm "$journal" "$journal.state"
  drain
  run "$ROOT/bin/monitor" --json
  [[ $output == *"$note"* ]]
}

@test "records that Kafka deleted leave a gap, and a topic that is created again is read from its start" {
  create_topic "$orders" 1
  trace_only "$orders"
  orders_from 1 5 | send "$orders"
  admin commit "$group" "$orders" 0 4
  drain
  orders_from 6 10 | send "$orders"
  topic_tool cut "$orders" 0 8
  drain
  [ "$(facts journal.gap '[.from, .to]')" = '[5,8]' ]
  group_is "$group" '.topics[0].first' '[8]'

  # Kafka would hand out the new topic's records from the old offset on, whether the trace runs or not.
  orders_from 101 130 | topic_tool recreate "$orders" 0
  admin commit "$group" "$orders" 0 20
  drain
  group_is "$group" '.topics[0] | [.commits, .epochs]' '[[20],[1]]'
  each_record_once "$orders"
  start_tracker
  wait_for has_logged tracker.metrics 4
  kill -STOP "$tracker"
  orders_from 201 260 | topic_tool recreate "$orders" 0
  sleep 1.1 # a shorter pause of the process is not noticed
  kill -CONT "$tracker"
  wait_for each_record_once "$orders"
  orders_from 301 302 | topic_tool recreate "$orders" 0
  admin commit "$group" "$orders" 0 1
  wait_for each_record_once "$orders"
  [ "$(facts trace.record '.epoch // 0' | uniq -c | xargs)" = "7 0 30 1 60 2 2 3" ]
  wait_for group_is "$group" '.topics[0] | [.commits, .epochs]' '[[1],[3]]'
}

@test "a trace and a tracker that processes orders refuse each other's journal" {
  create_topic "$orders" 1
  trace_only "$orders"
  drain
  CONFIG_FILE=/dev/null run -2 drain -s tracker.events_file=trace.events
  [[ $output == *"trace.events is the journal of a trace"* ]]
  CONFIG_FILE=/dev/null KAFKA_TOPIC=$orders drain
  run -2 drain -s tracker.events_file=tracker.events
  [[ $output == *"tracker.events is the journal of a tracker that processes orders"* ]]
}

@test "while Kafka is unavailable the trace says that the commits are out of date, and then continues" {
  own_kafka
  create_topic "$orders" 1
  trace_only "$orders"
  orders_from 1 5 | send "$orders"
  admin commit "$group" "$orders" 0 2
  start_tracker
  wait_for has_logged tracker.metrics
  kill_kafka
  wait_for has_logged trace.groups_unavailable # by now a question about the group has got no answer in time
  has_logged kafka.unavailable
  resume_kafka
  wait_for admin commit "$group" "$orders" 0 4
  orders_from 6 7 | send "$orders"
  wait_for group_is "$group" '.topics[0].commits' '[4]'
  wait_for has_logged trace.groups_available
  wait_for each_record_once "$orders"
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
}

# feed: until the file `enough` exists, sends orders and copies that all differ.
feed() {
  local n=0
  until [ -f enough ] || [ ! -f trace.yaml ]; do
    orders_from $((n + 1)) $((n + 300)) | send "$orders" -X sticky.partitioning.linger.ms=0 || :
    orders_from $((n + 1)) $((n + 100)) | send "$payments" -X allow.auto.create.topics=false -X message.timeout.ms=2000 || :
    orders_from $((n + 1)) $((n + 3)) | send "$letters" -H "error=no stock" || :
    n=$((n + 300))
  done
}

states() {
  "$ROOT/bin/monitor" --services --json | jq -c '.services | sort_by(.name)[] | [.name, .waiting, .retrying, .refused]'
}

@test "killed again and again while records flow, with rotation, a recreated topic and a broker's restart: each record once" {
  local kills=${TRACE_KILLS:-6} i rotated=100 feeder member
  own_kafka
  create_topic "$orders" 3
  create_topic "$payments" 1
  create_topic "$letters" 1
  trace_only "$orders" "$payments"
  echo "  dead_letter_topics: {$letters: {source: $orders, service: $group}}" >>trace.yaml
  admin commit "$group-slow" "$payments" 0 0
  feed >feed.out 2>&1 3>&- &
  feeder=$!
  start_in_background member.out kcat -b "$KAFKA_BROKER" -E -G "$group" -f '' -X auto.offset.reset=earliest \
    -X auto.commit.interval.ms=200 "$orders"
  member=$started_pid
  for ((i = 1; i <= kills; i++)); do
    start_tracker
    wait_for has_logged tracker.started "$i"
    if ((i % 3 == 0)); then
      mv "$journal" "$journal.$((--rotated))"
      ((i % 2)) || kill -HUP "$tracker" # the others are killed before they know of it
    fi
    ((i != kills / 3)) || orders_from 9000001 9000002 | topic_tool recreate "$payments" 0
    if ((i == kills * 2 / 3)); then
      kill_kafka
      resume_kafka
    fi
    sleep "$((RANDOM % 2)).$((RANDOM % 10))" # the moment of the crash
    kill_child "$tracker" 2>/dev/null
  done
  kill -TERM "$member"
  wait "$member" || :
  orders_from 8000001 8000010 | send "$orders" -p 0 # these wait
  touch enough
  wait "$feeder"
  admin commit "$group-slow" "$payments" 0 50
  drain
  each_record_once "$orders" "$payments" "$letters"
  mkdir fresh
  (cd fresh && drain && states) >fresh/states
  states | tee /dev/stderr | diff - fresh/states
  [ "$(jq -s 'map(select(.[1] > 0)) | length' fresh/states)" -eq 2 ]
}

@test "a redrive finds an order by each spelling of its id that the monitor accepts" {
  local uuid=0B6F8C1E-1111-4222-8333-ABCDEF123456 id
  create_topic "$orders" 1
  create_topic "$letters" 1
  cat >trace.yaml <<END
trace:
  topics:
    $orders: {id_path: id, ignore_leading_zeros: true}
  dead_letter_topics:
    $letters: {source: $orders}
END
  printf '{"id":"%s"}\n' 0001007 "$uuid" SO-1 | tee orders.jsonl | send "$orders"
  send "$letters" -H "x-original-topic=$orders" -H x-error=broken <orders.jsonl
  "$ROOT/bin/tracker" --drain
  for id in 1007 0001007 "$uuid" "${uuid,,}"; do
    "$ROOT/bin/monitor" --order "$id"
    run -0 "$ROOT/bin/producer" --redrive --dry-run --order "$id"
    [[ $output == *"1 would be sent"* ]] || fail "$id: $output"
  done
  run -0 "$ROOT/bin/producer" --redrive --dry-run --order so-1
  [[ $output == *"order so-1 has no dead letter"* ]]
}

# traced_order: a trace whose journal has one order.
traced_order() {
  create_topic "$orders" 1
  trace_only "$orders"
  orders_from 1 1 | send "$orders"
  "$ROOT/bin/tracker" --drain
}

@test "--read-again leaves the journal if the topics cannot be read, or if it may not be a trace's" {
  traced_order
  run -2 "$ROOT/bin/tracker" --read-again -X security.protocol=ssl -X ssl.ca.location=nowhere.pem
  KAFKA_BROKER=127.0.0.1:1 run -1 timeout "$WAIT_SECONDS" "$ROOT/bin/tracker" --read-again
  [[ $output == *"--read-again: a check has failed, so the journal stays as it is" ]]
  sed -i 's/"(trace)"/"shipping"/' trace.events.state
  run -2 "$ROOT/bin/tracker" --read-again
  [[ $output == *"trace.events is not the journal of a trace" ]]
  echo broken >trace.events.state
  run -2 "$ROOT/bin/tracker" --read-again
  rm trace.events.state
  run -2 "$ROOT/bin/tracker" --read-again
  [[ $output == *"trace.events.state is missing or damaged"* ]]
  run ! compgen -G 'old-trace-*'
  has_traced 1
}

@test "--read-again accepts a topic whose records have only the id of a part, unless it has an id_path" {
  traced_order
  create_topic "$payments" 1
  echo "    $payments: {part_path: key}" >>trace.yaml
  echo 'P-1:{"result":"OK"}' | send "$payments" -K :
  run -0 "$ROOT/bin/tracker" --read-again
  [ "$(facts trace.record '.order_part // empty')" = P-1 ]
  sed -i 's/{part_path/{id_path: mistyped, part_path/' trace.yaml
  run -1 "$ROOT/bin/tracker" --read-again
  [[ $output == *"0 of 1 recent records have an order's id"* ]]
}

@test "with the settings of a trace, the producer makes up no orders, and --read-again waits for its end" {
  traced_order
  run -2 env -u KAFKA_TOPIC "$ROOT/bin/producer" -n 1
  [[ $output == *"nothing was sent, because these settings are for a trace"* ]]
  start_tracker
  orders_from 2 2 | send "$orders"
  wait_for has_traced 2
  run ! "$ROOT/bin/tracker" --read-again
  [[ $output == *"a tracker still writes to it; stop that first"* ]]
}

@test "--read-again moves the journal only once, although the tracker starts itself again" {
  traced_order
  # librdkafka logs the client's id, and these words make the tracker take that line for a recreated topic.
  start_in_background trace.out "$ROOT/bin/tracker" --read-again -X debug=generic -X 'client.id=x changed id from y'
  has_restarted_twice() {
    [ "$(grep -c '"tracker.restarting"' "$log")" -ge 2 ]
  }
  wait_for has_restarted_twice
  [ "$(compgen -G 'old-trace-*' | wc -l)" -eq 1 ]
}
