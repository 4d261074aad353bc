# A trace with its own topics, groups and files for each test. `load ../../support/trace` after flow, and call
# use_own_trace in setup.

# shellcheck disable=SC2034 # for the tests

# use_own_trace: sets $orders, $payments and $letters to the names of topics, and $group to that of a group.
use_own_trace() {
  use_own_flow
  orders=$KAFKA_TOPIC-orders
  payments=$KAFKA_TOPIC-payments
  letters=$KAFKA_TOPIC-refused
  group=$KAFKA_CONSUMER_GROUP
  unset TRACKER_EVENTS_FILE TRACKER_LOG_FILE
  : >trace.yaml
  export CONFIG_FILE=$PWD/trace.yaml DLQ_ENABLED=false
  journal=trace.events
  log=trace.log
}

# trace_only TOPIC...: settings for topics whose records have their id at `id`. Tests append more.
trace_only() {
  printf 'trace:\n  topics:\n' >trace.yaml
  printf '    %s: {id_path: id}\n' "$@" >>trace.yaml
}

admin() { # ARGUMENT...: see kafka_admin.py
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" "$@"
}

# orders_from FIRST LAST: prints an order for each id.
orders_from() {
  seq -f '{"id":"%.0f"}' "$1" "$2"
}

send() { # TOPIC [OPTION]...: the lines of standard input
  kcat -b "$KAFKA_BROKER" -P -t "$@"
}

# facts TYPE FILTER: applies a filter of jq to the journal's lines of that event_type.
facts() {
  [ ! -f "$journal" ] || jq -Rrc "fromjson? | select(.event_type == \"$1\") | $2" "$journal"
}

has_traced() { # COUNT: of records
  [ "$(facts trace.record . | wc -l)" -ge "$1" ]
}

# group_is NAME FILTER VALUE: the filter gives that value for the newest line of the group.
group_is() {
  [ "$(facts trace.group ".group | select(.name == \"$1\") | $2" | tail -n 1)" = "$3" ]
}

# problem_is TOPIC TEXT: by the newest line about the topics; null for none.
problem_is() {
  [ "$(facts trace.topics ".topics[] | select(.name == \"$1\") | .problem" | tail -n 1)" = "$2" ]
}

# each_record_once TOPIC...: each record that Kafka has got exactly one line in the journal and its rotated files, and
# no record that is gone got two. The values must all differ.
each_record_once() {
  local topic
  cat "$journal" "$journal".[0-9]* 2>/dev/null | jq -r 'select(.event_type == "trace.record" or .event_type == "trace.copy") |
    "\(.kafka_topic) \(.kafka_partition) \(.kafka_offset) \(.raw_message)"' | sort >journaled
  for topic; do
    kcat -b "$KAFKA_BROKER" -t "$topic" -C -e -q -o beginning -f '%t %p %o %s\n'
  done | sort >there
  [ -s there ] || fail "Kafka has no records" || return
  [ -z "$(uniq -d journaled)" ] || fail "twice: $(uniq -d journaled | head)" || return
  [ -z "$(comm -23 there journaled)" ] || fail "without a line: $(comm -23 there journaled | head)"
}
