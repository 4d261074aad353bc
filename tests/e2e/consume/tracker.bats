#!/usr/bin/env bats
# The tracker with a real Apache Kafka: what it writes, and how it stops, continues and waits.

# bats runs each test in a subshell, and the helpers set variables.
# shellcheck disable=SC2030,SC2031,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

# ---- the whole path

# kcat, sed and awk count and add up the records; jq does the same with the journal.
@test "twenty thousand orders have a line each, and the sums agree" {
  produce -n 20000 --seed 1
  drain
  jq -r '[.kafka_partition, .kafka_offset, .message_size, (.order_full.total * 100 | round), .outcome, .attempts]
    | @tsv' "$journal" >journaled
  [ "$(line_count journaled)" -eq 20000 ]
  [ "$(line_count "$journal")" -eq 20000 ]
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -o beginning -f '%p\t%o\t%S\t%s\n' |
    LC_ALL=C sed 's/{.*"total":\([0-9]*\)\.\([0-9][0-9]\).*}$/\1\2/' |
    awk -F '\t' -v OFS='\t' '{ print $1, $2, $3, $4 + 0, "processed", 1 }' >there
  cmp there journaled
  awk -F '\t' '{ n++; bytes += $3; cents += $4 } END { printf "%d %d %d\n", n, bytes, cents }' there >sums
  read -r count bytes cents <sums
  [ "$count" -eq 20000 ]
  [ "$bytes" -gt 10000000 ]
  [ "$cents" -gt 20000000 ]
  [ "$(tail -n 1 "$log" | jq -c '[.event, .metadata.messages_processed, .metadata.lag, .metadata.drained]')" = \
    '["tracker.stopped",20000,0,true]' ]
  [ "$(after_the_commits)" -eq 0 ]
}

# bats test_tags=short
@test "several partitions: each record once, in order" {
  make_topics 6
  produce -n 20000 --seed 3
  drain
  journal_is_exact
  [ "$(line_count "$journal")" -eq 20000 ]
  [ "$(jq .kafka_partition "$journal" | sort -u | wc -l)" -eq 6 ]
}

@test "a second drain finds nothing to do and changes nothing" {
  produce -n 50
  drain
  cp "$journal" first
  drain
  cmp first "$journal"
}

@test "a new consumer group processes all records again, in the same journal" {
  make_topics 2
  produce -n 400
  drain
  drain -s kafka.consumer_group="$KAFKA_CONSUMER_GROUP-new"
  [ "$(count_where '.event_type == "message.received"')" -eq 800 ]
  [ "$(count_where '.replay')" -eq 400 ]
  has_logged journal.other_group 2
  "$ROOT/bin/monitor" --once | grep 'or the group is new'
  [ -z "$(logged offsets.commit_missing)" ]
  # Each group continues where it was.
  produce -n 100
  drain -s kafka.consumer_group="$KAFKA_CONSUMER_GROUP-new"
  drain
  [ "$(count_where '.event_type == "message.received"')" -eq 1000 ]
  "$ROOT/bin/monitor" --json | jq -e '.gaps_total == 0 and ([.partitions[].dups] | add == 0)'
}

@test "auto.offset.reset=latest applies once: what comes while the tracker is stopped is processed" {
  make_topics 1
  produce -n 10
  drain -X auto.offset.reset=latest
  [ ! -s "$journal" ]
  produce -n 100
  drain -X auto.offset.reset=latest
  [ "$(count_where '.event_type == "message.received"')" -eq 100 ]
}

# reset_to OFFSET: what kafka-consumer-groups --reset-offsets does.
reset_to() {
  wait_for python3 "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" 0 "$1"
}

# bats test_tags=short
@test "a reset of the group's offsets is obeyed without the .state file, and when it falls into the second before a kill -9" {
  make_topics 1
  produce -n 100
  drain
  rm "$journal.state"
  reset_to 0
  drain
  [ "$(count_where '.replay')" -eq 100 ]
  produce -n 100
  start_tracker -X auto.commit.interval.ms=600000 -X session.timeout.ms=6000
  wait_for has_lines "$journal" 301
  kill_child "$tracker"
  reset_to 150
  drain
  [ "$(count_where '.replay')" -eq 150 ]
  [ "$(count_where '.event_type == "message.received"')" -eq 350 ]
  # It is obeyed once.
  drain
  [ "$(count_where '.event_type == "message.received"')" -eq 350 ]
}

@test "an empty topic is drained at once" {
  drain
  [ "$(line_count "$journal")" -eq 0 ]
  [ "$(tail -n 1 "$log" | jq -c '[.event, .metadata.drained]')" = '["tracker.stopped",true]' ]
}

@test "a drain that no waiting helps ends with the reason" {
  produce -n 1
  run --separate-stderr drain -X auto.offset.reset=error
  [ "$status" -eq 1 ]
  [[ ${stderr_lines[-1]} == "tracker: $KAFKA_TOPIC/0: the group has no committed offset, and auto.offset.reset is set to error" ]]
  run --separate-stderr drain -X session.timeout.ms=500
  [ "$status" -eq 1 ]
  [[ ${stderr_lines[-1]} == "tracker: Kafka consumer: "*"Invalid session timeout" ]]
  tail -n 1 "$log" | jq -e '.event == "tracker.stopped" and (.error | test("Invalid session timeout"))'
}

@test "a drain ends at the ends as they were, while orders still come" {
  produce -n 1000
  start_producer -q --interval-ms 1
  wait_for has_records "$KAFKA_TOPIC" 1100
  drain
  kill -0 "$producer"
  [ "$(line_count "$journal")" -ge 1100 ]
}

# two_share STRATEGY: a second tracker joins and leaves while orders arrive. No record is missing or duplicated.
two_share() {
  local options=(-X "partition.assignment.strategy=$1")
  make_topics 4
  produce -n 2000
  start_in_background other.out "$ROOT/bin/tracker" -q -s tracker.events_file="$PWD/other.events" \
    -s tracker.log_file="$PWD/other.log" "${options[@]}"
  other=$started_pid
  start_tracker "${options[@]}"
  wait_for has_logged partition.assigned
  wait_for grep -qs '"partition.assigned"' other.log
  produce -n 2000
  all_are_journaled() {
    [ "$(cat "$journal" other.events | wc -l)" -ge "$1" ]
  }
  wait_for all_are_journaled 4000
  kill -TERM "$other"
  ends_with 0 "$other"
  produce -n 500
  wait_for all_are_journaled 4500
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ -s "$journal" ]
  [ -s other.events ]
  cat other.events >>"$journal"
  jq -r '"\(.kafka_partition) \(.kafka_offset)"' "$journal" | sort -n -k 1,1 -k 2,2 >journaled
  topic_offsets "$KAFKA_TOPIC" | sort -n -k 1,1 -k 2,2 | cmp - journaled
}

# bats test_tags=short
@test "two trackers of one group share the partitions: range" {
  two_share range
}

@test "two trackers of one group share the partitions: cooperative-sticky" {
  two_share cooperative-sticky
}

@test "a second tracker on the same journal refuses to start" {
  start_tracker
  wait_for has_logged tracker.started
  for log_file in "$TRACKER_LOG_FILE" -; do
    run --separate-stderr timeout "$WAIT_SECONDS" "$ROOT/bin/tracker" -q -s tracker.log_file="$log_file"
    [ "$status" -eq 1 ]
    [[ $stderr == *"$journal: another tracker writes to it (pid $tracker)"* ]]
  done
  kill -0 "$tracker"
  # The running tracker does not log a stop.
  run ! has_logged tracker.stopped
}

# ---- what a line holds

# bats test_tags=short
@test "a line has the documented keys in their order" {
  printf '%s\n' '{"order_id":"1"}' >bad
  produce -n 1
  produce --input bad
  drain
  [ "$(sed -n 1p "$journal" | jq -c keys_unsorted)" = '["timestamp","event_type","kafka_topic",'\
'"kafka_partition","kafka_offset","message_size","deserialized","kafka_timestamp_ms","kafka_key","outcome",'\
'"attempts","latency_ms","order_id","order_status","order_customer","order_total","order_currency",'\
'"raw_message","order_full"]' ]
  [ "$(sed -n 2p "$journal" | jq -c keys_unsorted)" = '["timestamp","event_type","kafka_topic",'\
'"kafka_partition","kafka_offset","message_size","deserialized","error","kafka_timestamp_ms","kafka_key",'\
'"outcome","reason","attempts","latency_ms","order_id","dlq","raw_message","order_full"]' ]
  [ "$(sed -n 2p "$journal" | jq -c '.dlq | keys_unsorted')" = '["topic","partition","offset"]' ]
}

@test "a line describes its record" {
  produce -n 1
  drain
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -o beginning -f '%k\t%T\t%S\t%s' >record
  jq -j '"\(.kafka_key)\t\(.kafka_timestamp_ms)\t\(.message_size)\t\(.raw_message)"' "$journal" | cmp record
  jq -e '.event_type == "message.received" and .deserialized and .outcome == "processed" and .attempts == 1 and
    .kafka_topic == env.KAFKA_TOPIC and .order_id == .kafka_key and (.raw_message | fromjson) == .order_full and
    (.timestamp | test("^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{3}Z$")) and
    .latency_ms >= 0 and .latency_ms < 600000' "$journal"
}

# A record of another producer: no key, no headers, times in whole seconds, amounts as doubles, unknown fields,
# members in another order, white space between them.
@test "an order as the reference implementation writes it is processed" {
  cat >order <<'END'
{"metadata": {"source": "producer-service", "timestamp": "2026-01-31T12:00:00Z", "version": "1.0.0", "event_type": "order.created", "correlation_id": "7b0e9a52-0d5e-4d0b-9a5c-8b0d8f6d4a11", "trace": {"deep": [1, null, {"x": "\u00e9"}]}}, "order_id": "0e5a5f7c-1c7a-4c7e-9d55-0b3f3f0f7a10", "sequence": 1, "status": "pending", "items": [{"item_id": "item-espresso", "item_name": "espresso", "quantity": 3, "unit_price": 3.2, "total_price": 9.600000000000001}], "customer_info": {"customer_id": "client01", "name": "client01", "email": "client01@example.com", "phone": "+33 6 00 00 00 00", "address": "1 rue de la Paix, Paris", "loyalty_level": "silver"}, "inventory_status": [{"item_id": "item-espresso", "item_name": "espresso", "available_qty": 97, "reserved_qty": 3, "unit_price": 3.2, "in_stock": true, "warehouse": "PARIS-01"}], "sub_total": 9.600000000000001, "subtotal": 9.600000000000001, "tax": 1.9200000000000004, "shipping_fee": 2.5, "total": 14.020000000000001, "currency": "EUR", "payment_method": "credit_card", "delivery_notes": "", "priority": 7}
END
  make_topics 1
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -l order
  drain
  jq -e '.outcome == "processed" and .kafka_key == null and .order_id == "0e5a5f7c-1c7a-4c7e-9d55-0b3f3f0f7a10" and
    .order_full.items[0].total_price == 9.600000000000001 and .order_full.priority == 7' "$journal"
  jq -j .raw_message "$journal" | cmp - <(head -c -1 order)
  grep -q '"total_price":9.600000000000001,\?}' "$journal"
}

@test "events_payload: both, raw, failures" {
  printf '%s\n' '{"order_id":"1"}' 'no order' >bad
  produce -n 1
  produce_no_orders bad
  payloads() { # MODE
    drain -s tracker.events_payload="$1" -s kafka.consumer_group="$KAFKA_CONSUMER_GROUP-$1" \
      -s tracker.events_file="$1.events"
    jq -c '[has("raw_message"), has("order_full")]' "$1.events" | tr -d '\n'
  }
  [ "$(payloads both)" = '[true,true][true,true][true,false]' ]
  [ "$(payloads raw)" = '[true,false][true,false][true,false]' ]
  [ "$(payloads failures)" = '[false,false][true,true][true,false]' ]
}

@test "dropped records keep their bytes whatever events_payload says" {
  printf 'caf\351\n' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P
  drain -s dlq.enabled=false -s tracker.events_payload=failures -s dlq.wait_for_first_order=false
  jq -e '.outcome == "dropped" and .raw_encoding == "base64"' "$journal"
  jq -r .raw_message "$journal" | base64 -d | cmp - <(printf 'caf\351')
}

# ---- the log

@test "every line of the log is JSON with the same keys" {
  produce -n 500 --invalid-rate 0.2
  drain -s app.log_level=debug -s app.env=here
  [ "$(jq -c 'keys_unsorted - ["error"]' "$log" | sort -u)" = \
    '["timestamp","level","event","message","service","metadata"]' ]
  [ "$(jq -r .service "$log" | sort -u)" = order-tracker ]
  [ "$(jq -r .metadata.env "$log" | sort -u)" = here ]
  jq -e -s 'all(.[]; (.level | IN("DEBUG", "INFO", "WARN", "ERROR")) and (.metadata | type == "object") and
    (.timestamp | test("^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{3}Z$")))' "$log"
  [ "$(last_event)" = "tracker.stopped" ]
}

@test "app.log_level chooses what is logged" {
  produce -n 1
  drain -s app.log_level=error
  [ "$(line_count "$log")" -eq 0 ]
}

@test "periodic metrics have their keys, and the counts are true" {
  make_topics 2
  produce -n 400 --seed 2 --invalid-rate 0.2
  start_tracker -s tracker.metrics_interval_seconds=1 -s simulate.transient_rate=0.1 -s retry.initial_delay_ms=1
  wait_for has_lines "$journal" 400
  wait_for has_logged tracker.metrics 2
  seen=$(logged tracker.metrics | wc -l)
  wait_for has_logged tracker.metrics $((seen + 1))
  logged tracker.metrics | tail -n 1 >metrics
  [ "$(jq -c '.metadata | keys_unsorted - ["env"]' metrics)" = '["uptime_seconds","messages_received",'\
'"messages_processed","messages_failed","messages_retried","messages_dead_lettered","messages_dropped",'\
'"partitions","topic","topic_partitions","latency_ms","fsync_ms_max","lanes_waiting",'\
'"lanes_blocked","dlq_pending","processor_in_flight","processor_ms","processor_unavailable",'\
'"processor_answers_ignored","handler_ms","processor_waiting","processor_workers","processor_workers_busy",'\
'"head_of_line_ms","head_of_line_partition","head_of_line_offset","head_of_line_order","served","has_colleague",'\
'"last_success","evidence","gives_up_orders","messages_per_second","success_rate_percent","lag"]' ]
  [ "$(jq -c '.metadata.latency_ms | keys_unsorted' metrics)" = '["p50","p95","p99"]' ]
  jq -c '.metadata.partitions | sort_by(.partition) | .[] | [.partition, .offset, .high_watermark, .lag]' metrics >partitions
  topic_offsets "$KAFKA_TOPIC" | awk '$2 >= end[$1] { end[$1] = $2 + 1 } END { for (p in end) printf "[%d,%d,%d,0]\n", p, end[p], end[p] }' |
    sort >there
  diff there partitions
  bad=$(count_where '.outcome == "dead_lettered"')
  retries=$(jq -s "map(.attempts - 1) | add" "$journal")
  jq -e --argjson bad "$bad" --argjson retries "$retries" '.metadata | .messages_received == 400 and
    .messages_failed == $bad and .messages_dead_lettered == $bad and .messages_processed == 400 - $bad and
    .messages_dropped == 0 and .messages_retried == $retries and .lag == 0 and .lanes_waiting == 0 and
    .lanes_blocked == 0 and .dlq_pending == 0 and
    .success_rate_percent == ((400 - $bad) * 10000 / 400 | floor / 100)' metrics
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
}

# ---- stopping

@test "SIGTERM under load: an orderly stop, and the next one continues where it ended" {
  make_topics 3
  for round in 1 2 3; do
    produce -n 10000
    before=$(line_count "$journal")
    start_producer -q --interval-ms 0 -n 5000 -s producer.flush_timeout_ms=60000
    start_tracker
    wait_for has_lines "$journal" $((before + 1))
    kill -TERM "$tracker"
    ends_with 0 "$tracker"
    [ "$(last_event)" = "tracker.stopped" ]
    ends_with 0 "$producer"
  done
  drain
  journal_is_exact
  [ "$(line_count "$journal")" -eq 45000 ]
}

# bats test_tags=short
@test "SIGTERM: what lies before the ends is still handled" {
  make_topics 2
  produce -n 200
  start_tracker -s simulate.latency_ms=10 -s processor.ordering=partition -s tracker.drain_timeout_ms=120000
  wait_for has_lines "$journal" 10
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  journal_is_exact
  [ "$(tail -n 1 "$log" | jq -c '[.event, .metadata.drained, .metadata.remaining]')" = '["tracker.stopped",true,0]' ]
}

@test "SIGTERM: after drain_timeout_ms the rest is left for the next one" {
  produce -n 2000
  start_tracker -s simulate.latency_ms=20 -s processor.ordering=partition -s tracker.drain_timeout_ms=100
  wait_for has_lines "$journal" 5
  kill -TERM "$tracker"
  WAIT_SECONDS=20 ends_with 0 "$tracker"
  jq -s -e 'last | .event == "tracker.stopped" and .metadata.drained == false' "$log"
  [ "$(($(line_count "$journal") + $(tail -n 1 "$log" | jq .metadata.remaining)))" -eq 2000 ]
  drain
  journal_is_exact
}

has_partitions() { # COUNT: of the topic, by the latest metrics
  [ "$(logged tracker.metrics | tail -n 1 | jq .metadata.topic_partitions)" = "$1" ]
}

@test "a tracker that starts before its topic learns how many partitions it has" {
  export KAFKA_TOPIC=$KAFKA_TOPIC-later
  start_tracker -s kafka.create_topics=false -s tracker.metrics_interval_seconds=1
  wait_for has_logged tracker.metrics
  make_topics 4
  wait_for has_partitions 4
}

@test "a second signal stops at once and loses nothing" {
  produce -n 2000
  start_tracker -s simulate.latency_ms=100 -s processor.ordering=partition -s tracker.drain_timeout_ms=600000
  wait_for has_lines "$journal" 3
  kill -INT "$tracker"
  before=$(line_count "$journal")
  wait_for has_lines "$journal" $((before + 2))
  sleep 0.3 # signals within a quarter of a second are one request
  kill -0 "$tracker"
  kill -INT "$tracker"
  WAIT_SECONDS=30 ends_with 0 "$tracker"
  [ "$(last_event)" = "tracker.stopped" ]
  [ "$(line_count "$journal")" -lt 1900 ]
  drain
  journal_is_exact
}

@test "a reader that has gone does not stop the tracker" {
  produce -n 10
  timeout "$WAIT_SECONDS" "$ROOT/bin/tracker" --drain | head -n 1 >first
  [ -s first ]
  journal_is_exact
  [ "$(last_event)" = "tracker.stopped" ]
}

# ---- the files

# bats test_tags=short
@test "SIGHUP after the files were moved away: new ones are written, nothing is missing" {
  make_topics 2
  produce -n 100
  start_producer -q --interval-ms 1 -s producer.flush_timeout_ms=60000
  start_tracker
  for round in 1 2 3; do
    wait_for has_lines "$journal" 100
    mv "$journal" "$journal.$round"
    mv "$log" "$log.$round"
    kill -HUP "$tracker"
    wait_for test -s "$log"
  done
  wait_for test -s "$journal"
  kill -TERM "$producer"
  ends_with 0 "$producer"
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ "$(last_event)" = "tracker.stopped" ]
  jq -e . "$log" "$log".? >/dev/null
  for file in "$journal" "$journal".?; do
    [ "$(tail -c 1 "$file" | od -An -tx1)" = ' 0a' ]
  done
  drain
  cat "$journal.1" "$journal.2" "$journal.3" "$journal" >all
  mv all "$journal"
  journal_is_exact
}

# ---- Kafka comes and goes

# `cp -r` gives each file the time of its copy, so the times say nothing about the order of the journals.
@test "the files of a killed tracker are copied after rotations: the copy continues, no record has two lines" {
  make_topics 1
  start_tracker
  for i in {1..6}; do
    produce -n 200
    wait_for has_lines "$journal" 200
    mv "$journal" "$journal.$i"
    kill -HUP "$tracker"
    wait_for test -e "$journal"
  done
  produce -n 50
  wait_for has_lines "$journal" 20
  kill_child "$tracker"
  mkdir moved
  for file in "$journal".state "$journal".{6..1} "$journal"; do
    cp "$file" moved
    sleep 0.02
  done
  mkdir old && mv "$journal"* old
  cd moved
  TRACKER_EVENTS_FILE=$PWD/tracker.events drain
  diff <(seq 0 1249) <(cat tracker.events* | jq 'select(.event_type == "message.received") | .kafka_offset' | sort -n)
}

@test "without Kafka at the start it waits, says so once, and stops when asked to" {
  KAFKA_BROKER=127.0.0.1:$(reserve_port)
  start_in_background tracker.out "$ROOT/bin/tracker"
  tracker=$started_pid
  wait_for has_logged kafka.unavailable
  wait_for grep -q "waiting for Kafka at $KAFKA_BROKER" tracker.out
  is_older_than() { # SECONDS
    local stat
    stat=$(process_start_ticks "$tracker")
    [ "$(awk -v began="$stat" '{ print int($1 - began / 100) }' /proc/uptime)" -ge "$1" ]
  }
  wait_for is_older_than 4
  kill -TERM "$tracker"
  WAIT_SECONDS=20 ends_with 0 "$tracker"
  [ "$(jq -r 'select(.level != "INFO") | .event' "$log")" = kafka.unavailable ]
  [ "$(last_event)" = "tracker.stopped" ]
  [ "$(grep -c waiting tracker.out)" -eq 1 ]
}

@test "SIGHUP while it waits for Kafka: the files are opened again at once, or it says why not" {
  KAFKA_BROKER=127.0.0.1:$(reserve_port)
  start_in_background tracker.out "$ROOT/bin/tracker"
  tracker=$started_pid
  wait_for has_logged kafka.unavailable
  mv "$journal" "$journal.1"
  mv "$log" "$log.1"
  kill -HUP "$tracker"
  wait_for has_logged files.reopened
  [ -f "$journal" ]
  mv "$journal" "$journal.2"
  mkdir "$journal"
  kill -HUP "$tracker"
  wait_for has_logged journal.warning
  kill -TERM "$tracker"
  WAIT_SECONDS=20 ends_with 0 "$tracker"
  [ "$(jq -r .event "$log" | grep -c reopened)" -eq 1 ]
}

@test "Kafka killed and started again: the tracker continues by itself" {
  own_kafka
  make_topics 2
  produce -n 1000
  start_tracker
  wait_for has_lines "$journal" 1000
  kill_kafka
  wait_for has_logged kafka.unavailable
  kill -0 "$tracker"
  resume_kafka
  produce -n 1000
  wait_for has_lines "$journal" 2000
  wait_for has_logged kafka.available
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  journal_is_exact
  names_each_reason_once "$log"
}

# A hanging broker is worse than a stopped one: connections stay open, but nothing is answered.
@test "Kafka hangs: a stop ends all the same" {
  own_kafka
  produce -n 100
  start_tracker
  wait_for has_lines "$journal" 100
  kill -STOP "$(cat "$KAFKA_DIR/kafka.pid")"
  kill -TERM "$tracker"
  status=0
  WAIT_SECONDS=40 ends_with 0 "$tracker" || status=$?
  kill -CONT "$(cat "$KAFKA_DIR/kafka.pid")"
  [ "$status" -eq 0 ]
  [ "$(last_event)" = "tracker.stopped" ]
  drain
  journal_is_exact
}

@test "Kafka unavailable: a stop needs no Kafka" {
  own_kafka
  produce -n 100
  start_tracker
  wait_for has_lines "$journal" 100
  kill_kafka
  wait_for has_logged kafka.unavailable
  kill -TERM "$tracker"
  WAIT_SECONDS=30 ends_with 0 "$tracker"
  [ "$(last_event)" = "tracker.stopped" ]
  resume_kafka
}

@test "a placeholder in the name of the group is refused, unless that group has commits or the journal has worked with it" {
  produce -n 3
  drain
  cp "$journal.state" before
  export KAFKA_CONSUMER_GROUP="$KAFKA_TOPIC-\${env:GROUP}"
  run -2 "$ROOT/bin/tracker" --drain
  [[ $output == *"is not expanded"* ]]
  cmp before "$journal.state"
  kcat -b "$KAFKA_BROKER" -G "$KAFKA_CONSUMER_GROUP" -X auto.offset.reset=earliest -e -q "$KAFKA_TOPIC"
  produce -n 1
  drain
  sed -i 's/env:GROUP/env:EXPIRED/' "$journal.state" # as if Kafka had forgotten the commits
  export KAFKA_CONSUMER_GROUP="$KAFKA_TOPIC-\${env:EXPIRED}"
  run "$ROOT/bin/tracker" --preflight
  [[ $output != *"is not expanded"* ]]
  drain
}

@test "a Kafka behind dead brokers is found" {
  local dead
  produce -n 1
  dead=$(for _ in 1 2 3 4 5 6 7 8; do printf '127.0.0.1:%s,' "$(reserve_port)"; done)
  for _ in 1 2; do
    "$ROOT/bin/tracker" --detect -b "$dead$KAFKA_BROKER"
  done
}

@test "a terminal and a pipe show the status of each event" {
  local expected
  make_topics 1
  produce -n 1
  script -qec "$(printf %q "$ROOT/bin/tracker") --drain" /dev/null >shown </dev/null
  expected=$(jq -r '.order_full | " #\(.sequence)  \(.status)  \(.customer_info.name) <"' "$journal")
  # If the status area was drawn first, the row begins with the sequence that erases it.
  sed 's/.*\x1b\[J//' shown | grep '^  order ' | grep -F "${expected:?}"
  produce -n 1
  "$ROOT/bin/tracker" --drain >piped
  expected=$(jq -rs 'last.order_full | " #\(.sequence)  \(.status)  \(.customer_info.name) <"' "$journal")
  grep '^  order .*>$' piped | grep -F "${expected:?}"
}
