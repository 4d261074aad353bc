#!/usr/bin/env bats
# kafka.broker begins to lead to another cluster, while the running clients are stuck.

# shellcheck disable=SC2154 # flow.bash sets these variables

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

put() { # FILE TEXT
  echo "$2" >"$1.new"
  mv "$1.new" "$1"
}

both_have_orders() { # COUNT
  local file
  for file in "$journal" trace.events; do
    [ "$(jq -r '.kafka_offset // empty' "$file" | sort -u | wc -l)" -eq "$1" ] || return
  done
}

was_asked_after() { # TIME
  [[ $(<asked) -gt $1 ]]
}

@test "a tracker and a trace restart only into the cluster on which they last worked" {
  local through
  make_topics 1
  drain -s tracker.events_file=first.events -s kafka.consumer_group="$KAFKA_TOPIC-first"
  put cluster A
  put admitted old
  start_in_background proxy.out "$ROOT/tests/support/moving_cluster.py" "$KAFKA_BROKER" \
    "$(logged tracker.started | jq -r .metadata.cluster)"
  wait_for test -s port
  through=(-s "kafka.broker=127.0.0.1:$(<port)" -X "client.id=\${file:admitted}" -X topic.metadata.refresh.interval.ms=500)
  echo "trace: {topics: {$KAFKA_TOPIC: {id_path: order_id}}}" >trace.yaml
  start_tracker "${through[@]}"
  start_in_background trace.out "$ROOT/bin/tracker" "${through[@]}" -c trace.yaml -s tracker.events_file=trace.events \
    -s tracker.log_file=trace.log
  produce -n 1
  wait_for both_have_orders 1

  put cluster B # the running clients follow by themselves
  wait_for has_logged journal.other_cluster
  produce -n 20 --interval-ms 500
  wait_for both_have_orders 21

  put admitted new
  wait_for has_logged kafka.unavailable
  put cluster A
  produce -n 1
  wait_for has_logged journal.other_cluster 2
  wait_for was_asked_after $((EPOCHSECONDS + 50)) # twice as long as a restart waits
  run -1 grep tracker.reconnecting "$log" trace.log

  put cluster B
  wait_for both_have_orders 22
}
