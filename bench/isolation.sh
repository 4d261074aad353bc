#!/usr/bin/env bash
# Measures whether a partition that always fails slows down the others. The topic has four partitions with equally many
# orders. In run A all orders succeed; in run B those of partition 0 are always retried. Prints the orders per second of
# partitions 1 to 3, from their first journal line to their last, and the ratio of B to A.
#
#   bench/isolation.sh [ROUNDS] [ORDERS]        default 5 rounds, 400000 orders
#
# Exit status: 0 done, 1 failed.
set -euo pipefail

ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
ROUNDS=${1:-5}
ORDERS=${2:-400000}
WORK=$(mktemp -d)
TRACKER=

cleanup() {
  [ -z "$TRACKER" ] || kill -KILL "$TRACKER" 2>/dev/null || :
  "$ROOT/scripts/local_kafka.sh" stop "$WORK/kafka" >/dev/null 2>&1 || :
  rm -rf "$WORK"
}
trap cleanup EXIT

# others FILE: prints the number of lines of partitions 1 to 3, and the seconds from the first to the last.
others() {
  awk -F '[:,"]+' '
    match($0, /"kafka_partition":[0-9]+/) && substr($0, RSTART + 18, 1) != "0" {
      # "timestamp":"2026-11-22T17:04:31.402Z". A run is short, so the time of day suffices.
      t = substr($0, 26, 2) * 3600 + substr($0, 29, 2) * 60 + substr($0, 32, 6)
      if (!n++) first = t
      last = t
    }
    END { print n + 0, (last - first + 86400) % 86400 }' "$1"
}

# run NAME SETTING...: starts a tracker with its own journal and group, waits until the other partitions are
# journaled, and sets $rate to theirs. In a subshell, it would hide the tracker from cleanup.
run() {
  local name=$1 deadline=$((SECONDS + 300)) lines=0 seconds
  shift
  (cd "$WORK" && exec env KAFKA_CONSUMER_GROUP="$name" TRACKER_EVENTS_FILE="$name.events" TRACKER_LOG_FILE="$name.log" \
    RETRY_MAX_ATTEMPTS=100 RETRY_MAX_DELAY_MS=60000 "$@" "$ROOT/bin/tracker" -q) &
  TRACKER=$!
  until [ "$lines" -ge "$expected" ]; do
    sleep 1
    kill -0 "$TRACKER"
    [ ! -f "$WORK/$name.events" ] || lines=$(others "$WORK/$name.events" | cut -d ' ' -f 1)
    [ "$SECONDS" -lt "$deadline" ] || {
      echo "isolation: $name journaled only $lines of $expected orders" >&2
      exit 1
    }
  done
  kill -INT "$TRACKER"
  sleep 0.5 # signals within a quarter of a second are one request
  kill -INT "$TRACKER" 2>/dev/null || :
  wait "$TRACKER" || :
  TRACKER=
  seconds=$(others "$WORK/$name.events" | cut -d ' ' -f 2)
  rm -f "$WORK/$name".events*
  rate=$(awk -v n="$lines" -v s="$seconds" 'BEGIN { printf "%.0f", n / s }')
}

"$ROOT/scripts/local_kafka.sh" start "$WORK/kafka" 0 group.initial.rebalance.delay.ms=0 >/dev/null
"$ROOT/scripts/local_kafka.sh" wait "$WORK/kafka" >/dev/null
KAFKA_BROKER=$("$ROOT/scripts/local_kafka.sh" address "$WORK/kafka")
export KAFKA_BROKER KAFKA_TOPIC=isolation DLQ_TOPIC=isolation-dlq KAFKA_PARTITIONS=4
"$ROOT/bin/producer" -n "$ORDERS" --interval-ms 0 --seed 1
expected=$(kcat -b "$KAFKA_BROKER" -Q -t isolation:1:-1 -t isolation:2:-1 -t isolation:3:-1 |
  awk '{ sum += $NF } END { print sum }')

printf '%5s %14s %14s %7s\n' round 'A good /s' 'B one fails /s' B/A
for ((i = 1; i <= ROUNDS; i++)); do
  run "good-$i"
  a=$rate
  run "stuck-$i" SIMULATE_TRANSIENT_RATE=1 SIMULATE_ONLY_PARTITION=0
  awk -v i="$i" -v a="$a" -v b="$rate" 'BEGIN { printf "%5d %14d %14d %7.3f\n", i, a, b, b / a }'
done
