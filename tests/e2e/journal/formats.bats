#!/usr/bin/env bats
# The output of the programs, and the examples in formats.md and internals.md, match the schemas in docs/.

# bats and the helpers set the variables that shellcheck reports as unset; jq uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka

# One run for all tests: all kinds of orders and keys, retries, and all three outcomes.
setup_file() {
  use_kafka
  cd "$BATS_FILE_TMPDIR" || return
  export KAFKA_TOPIC=formats DLQ_TOPIC=formats-dlq KAFKA_CONSUMER_GROUP=formats
  create_topic formats 3
  "$ROOT/bin/producer" -q -n 1500 --interval-ms 0 --invalid-rate 0.4 --seed 11 -s producer.flush_timeout_ms=60000
  printf '\xff\xfe\t{}\n' | kcat -b "$KAFKA_BROKER" -t formats -P -K '\t'
  echo '{"order_id": "without a key"}' | kcat -b "$KAFKA_BROKER" -t formats -P
  export RETRY_INITIAL_DELAY_MS=1 RETRY_MAX_DELAY_MS=5 SIMULATE_TRANSIENT_RATE=0.2
  SIMULATE_PERMANENT_RATE=0.05 TRACKER_METRICS_INTERVAL_SECONDS=1 "$ROOT/bin/tracker" -q --drain
  KAFKA_CONSUMER_GROUP=formats-dropping DLQ_ENABLED=false TRACKER_EVENTS_PAYLOAD=failures TRACKER_MAX_MESSAGE_BYTES=1300 \
    TRACKER_EVENTS_FILE=dropped.events TRACKER_LOG_FILE=dropped.log "$ROOT/bin/tracker" -q --drain
  KAFKA_CONSUMER_GROUP=formats-raw DLQ_ENABLED=false TRACKER_EVENTS_PAYLOAD=raw \
    TRACKER_EVENTS_FILE=raw.events TRACKER_LOG_FILE=raw.log "$ROOT/bin/tracker" -q --drain
}

teardown_file() {
  stop_kafka
}

setup() {
  cd "$BATS_FILE_TMPDIR" || return
}

# matches SCHEMA: checks each line of standard input.
matches() {
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/$1.schema.json"
}

# bad_lines SCHEMA: counts the lines of standard input that do not match.
bad_lines() {
  matches "$1" | grep -c '^line '
}

# examples LANGUAGE: prints the blocks of the two pages that begin with ```LANGUAGE.
examples() {
  sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{/^\`\`\`/d;p}" "$ROOT/docs/reference/formats.md" "$ROOT/docs/reference/internals.md"
}

# names_in HEADING [MARK]: prints the names in the first column of that table of formats.md, or of its rows with the mark.
names_in() {
  sed -n "/^#* $1\$/,/^#/p" "$ROOT/docs/reference/formats.md" | grep "^| ${2-}" | cut -d '|' -f 2 | grep -o '`[^`]*`' | tr -d '`'
}

@test "every line of a journal matches its schema" {
  has_lines tracker.events 1502
  matches journal <tracker.events
  matches journal <dropped.events
  matches journal <raw.events
  for outcome in processed dead_lettered; do
    grep -q "\"outcome\":\"$outcome\"" tracker.events
  done
  grep -q '"outcome":"dropped"' dropped.events
  grep -q '"reason":"TOO_LARGE"' dropped.events
  grep -q '"kafka_key_encoding":"base64"' tracker.events
  grep -q '"kafka_key":null' tracker.events
  grep -q '"raw_encoding":"base64"' tracker.events
}

@test "the keys of a journal line come in the order of the table" {
  local table
  table=$(names_in 'Members of a line' | jq -Rn '[inputs]')
  [ "$(jq length <<<"$table")" -eq 49 ]
  cat ./*.events | jq -e -s --argjson table "$table" 'all(.[]; keys_unsorted as $k | $k == ($table | map(select(IN($k[])))))' >/dev/null
}

@test "the keys that the table marks are those that every line has" {
  diff <(names_in 'Members of a line' '[*][*]' | sort) \
    <(cat ./*.events | jq -rs 'map(keys) | reduce .[] as $k (.[0]; . - (. - $k)) | .[]' | sort)
}

@test "the payloads that a line carries follow tracker.events_payload" {
  jq -e -s 'all(.[]; (.message_size == null or has("raw_message")) and .deserialized == has("order_full"))' tracker.events
  jq -e -s 'all(.[]; (.message_size == null or has("raw_message")) and (has("order_full") | not))' raw.events
  jq -e -s 'all(.[]; if .outcome == "processed" then (has("raw_message") or has("order_full")) | not
    else (.message_size == null or has("raw_message")) and .deserialized == has("order_full") end)' dropped.events
}

@test "the schema of an order takes what was processed and refuses what was not valid" {
  jq -c 'select(.reason != "VALIDATE" and .order_full).order_full' tracker.events | matches order
  # A schema cannot check sums.
  jq -c 'select(.reason == "VALIDATE" and (.error | contains("does not equal") | not)).order_full' tracker.events >not_valid
  has_lines not_valid 50
  [ "$(bad_lines order <not_valid)" -eq "$(line_count not_valid)" ]
}

@test "the schema of an order refuses fields of the wrong type" {
  # A schema cannot detect duplicate members (like total and \u0074otal) or a fraction that a double cannot hold.
  jq -r 'select(.reason == "DESERIALIZE" and (.error | test("^field |^expected an object")) and
    (.error | contains("given twice") | not) and
    (.raw_message | test("u0074otal|0[.]9999999999") | not)).raw_message' tracker.events >wrong_types
  has_lines wrong_types 50
  [ "$(bad_lines order <wrong_types)" -eq "$(line_count wrong_types)" ]
}

@test "every line of a log matches its schema, and the counts agree with the journal" {
  matches log <tracker.log
  matches log <dropped.log
  jq -e -s --slurpfile log tracker.log '
    ($log[-1].metadata) as $m | $log[-1].event == "tracker.stopped" and $m.drained and $m.remaining == 0 and
    $m.messages_received == length and
    $m.messages_processed == (map(select(.outcome == "processed")) | length) and
    $m.messages_dead_lettered == (map(select(.outcome == "dead_lettered")) | length) and
    $m.messages_failed == $m.messages_dead_lettered + $m.messages_dropped and
    $m.messages_retried == (map(.attempts - 1) | add)' tracker.events
  grep -q '"event":"tracker.metrics"' tracker.log
}

@test "the state of the journal matches its schema and its file" {
  matches state <tracker.events.state
  jq -e --argjson size "$(stat -c %s tracker.events)" --arg inode "$(stat -c %i tracker.events)" \
    '.clean and .length == $size and .inode == $inode and all(.partitions[]; .next == .committed)' tracker.events.state
}

@test "the commit metadata has as many fields as its table and its example" {
  local rows
  rows=$(sed -n '/^### Commit metadata$/,/^With .deferred records/p' "$ROOT/docs/reference/internals.md" | grep -c '^| [0-9]')
  [ "$(grep '^order-tracker [0-9]' "$ROOT/docs/reference/internals.md" | wc -w)" -eq "$rows" ]
  kcat -b "$KAFKA_BROKER" -t __consumer_offsets -C -e -q -o beginning >commits
  grep -aoE "order-tracker [0-9][ -~]* $(jq -r .instance_id tracker.events.state)[ -~]*" commits | tail -n 1 >text
  [ "$(wc -w <text)" -eq "$rows" ] || fail "$(cat text)"
}

@test "a dead letter has the headers of the table, in its order" {
  local names
  names=$(names_in 'Dead letters')
  names=$(grep -vx -e dlq.summary -e dlq.may-be-booked -e dlq.unconfirmed <<<"$names") # a simulation has none
  names=$(grep -vxE 'dlq\.repair(-of)?' <<<"$names") # these are for a record that a person has edited
  names=$(grep -vxE 'dlq\.(order-id|closed-ms)' <<<"$names") # an invalid record may have no order
  [ "$(wc -l <<<"$names")" -eq 16 ]
  # -J prints one JSON object per record, so each header name may occur only once.
  kcat -b "$KAFKA_BROKER" -t formats-dlq -C -e -q -o beginning -c 20 -J |
    jq -e -s --argjson names "$(jq -Rn '[inputs]' <<<"$names")" '
      length == 20 and all(.[]; [.headers | _nwise(2)[0]] - ["dlq.order-id"] | .[-16:] == $names and (unique | length) == length)'
}

@test "a generated order has the headers of the text" {
  kcat -b "$KAFKA_BROKER" -t formats -C -e -q -o beginning -c 20 -J | jq -e -s '
    length == 20 and all(.[]; [.headers | _nwise(2)] | map({(.[0]): .[1]}) | add |
      keys_unsorted - ["broken-on-purpose"] == ["content-type", "ce_specversion", "ce_id", "ce_source", "ce_type", "ce_time", "traceparent"] and
      .["content-type"] == "application/json" and .ce_specversion == "1.0" and .ce_source == "producer-service" and
      .ce_type == "order.created" and (.traceparent | test("^00-[0-9a-f]{32}-[0-9a-f]{16}-01$")))'
}

@test "the examples of formats.md and internals.md match the schemas" {
  examples 'json journal' | matches journal
  examples 'json log' | matches log
  examples 'json state' | matches state
  examples 'json order' | jq -c . | matches order
}
