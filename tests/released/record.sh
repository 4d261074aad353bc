#!/bin/bash
# Lets the programs of a released checkout write the files that e2e/journal/released.bats opens, into the folder NAME next to
# this script. It needs an empty Kafka, and build/kafka-fill of this checkout:
#
#   KAFKA_BROKER=HOST:PORT record.sh CHECKOUT NAME
#
#   stopped   a clean stop, after a rewind of the offsets and a redrive of one reason
#   crashed   kill -9 after a rotation, with lines that the state file does not cover, the last of them torn
#   handler   the requests that a command and an endpoint got
#
# Then add NAME to RELEASES in released.bats, and the lines of names.sh and answers.py to names/ and answers.
set -euo pipefail

here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
bin=$(realpath "$1")/bin
name=$2
work=$(mktemp -d)
child=''
trap '[ -z "$child" ] || kill "$child"; rm -rf "$work"' EXIT
export RETRY_INITIAL_DELAY_MS=1 RETRY_MAX_DELAY_MS=2 TRACKER_METRICS_INTERVAL_SECONDS=1

admin() {
  /usr/bin/python3 -B "$here/../support/kafka_admin.py" "$KAFKA_BROKER" "$@"
}

await() { # COMMAND...
  local deadline=$((SECONDS + 60))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || { echo "record.sh: not within 60 s: $*" >&2 && exit 1; }
    sleep 0.05
  done
}

has_lines() { # FILE COUNT
  [ -f "$1" ] && [ "$(wc -l <"$1")" -ge "$2" ]
}

print_commits() { # [GROUP TOPIC]
  admin commits "${1:-$KAFKA_CONSUMER_GROUP}" "${2:-$KAFKA_TOPIC}"
}

has_committed() { # COUNT
  [ "$(print_commits | awk '{ n += $4 } END { print n + 0 }')" -eq "$1" ]
}

# begin SCENE PARTITIONS: every release gets the same records.
begin() {
  scene=$1
  export KAFKA_TOPIC=$name-$1 DLQ_TOPIC=$name-$1-dlq KAFKA_CONSUMER_GROUP=$name-$1-group
  mkdir "$work/$1"
  cd "$work/$1"
  cp "$here/f785677a/$1/topic.jsonl" .
  KAFKA_PARTITIONS=$2 "$bin/producer" --init --quiet
}

fill() {
  "$here/../../build/kafka-fill" "$KAFKA_TOPIC"
}

keep() { # FILE...
  mkdir -p "$here/$name/$scene"
  cp topic.jsonl "$@" "$here/$name/$scene"
}

record_stopped() {
  begin stopped 2
  fill <topic.jsonl
  SIMULATE_TRANSIENT_RATE=0.3 SIMULATE_PERMANENT_RATE=0.3 "$bin/tracker" -q --drain
  admin commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" 0 5
  SIMULATE_TRANSIENT_RATE=0.3 SIMULATE_PERMANENT_RATE=0.3 "$bin/tracker" -q --drain
  kcat -b "$KAFKA_BROKER" -t "$DLQ_TOPIC" -C -e -q -J | jq -c '{partition, offset, ts, headers, key, payload}' >dead_letters.jsonl
  "$bin/producer" --redrive --quiet --reason PROCESS
  print_commits >commits
  print_commits "$KAFKA_CONSUMER_GROUP-redrive" "$DLQ_TOPIC" >>commits
  sleep 2 # the monitor counts whole seconds
  "$bin/monitor" --json | jq '{state, received_total, ok_total, failed_total, dlq_total, retried_total, gaps_total,
    dups_total, partitions: [.partitions[] | {topic, p, offset, high, received_total, failed_total, gaps, dups}]}' >monitor.json
  keep commits dead_letters.jsonl monitor.json tracker.*
}

record_crashed() {
  begin crashed 2
  jq -c 'select(.offset < 6)' topic.jsonl | fill
  TRACKER_FSYNC_INTERVAL_MS=10000 "$bin/tracker" -q &
  child=$!
  await has_committed 12
  mv tracker.events tracker.events.1
  kill -HUP "$child"
  await grep -q files.reopened tracker.log
  jq -c 'select(.offset >= 6)' topic.jsonl | fill
  await has_lines tracker.events 12
  kill -KILL "$child"
  wait "$child" || child=''
  has_committed 12
  truncate -s -100 tracker.events
  print_commits >commits
  keep commits tracker.*
}

record_handler() {
  begin handler 1
  fill <topic.jsonl
  echo '{id, result: (if .attempt == 1 and .key == "retry" then "retry" else "ok" end)}' >handler.jq
  PROCESSOR_KIND=command PROCESSOR_COMMAND="tee -a requests | jq --unbuffered -c -f handler.jq" "$bin/tracker" -q --drain
  rm tracker.events*
  echo '[{"offset": 3, "attempt": 1, "status": 503}]' >rules
  /usr/bin/python3 -B "$here/../support/http_endpoint.py" 0 rules posted &
  child=$!
  await test -f posted.port
  KAFKA_CONSUMER_GROUP=$name-http PROCESSOR_KIND=http PROCESSOR_URL=http://127.0.0.1:$(<posted.port)/orders \
    "$bin/tracker" -q --drain
  jq -r -f "$here/posted_parts.jq" posted | LC_ALL=C sort >posts
  keep requests posts
}

record_stopped
record_crashed
record_handler
