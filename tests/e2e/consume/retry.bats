#!/usr/bin/env bats
# Retries with a real Apache Kafka: how many attempts, which delays, and that other partitions do not wait.

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

# is_share COUNT TOTAL P: within five standard deviations of a binomial distribution. A correct program fails this
# once in 1.7 million runs.
is_share() {
  awk -v k="$1" -v n="$2" -v p="$3" 'BEGIN {
    off = k - n * p; if (off < 0) off = -off
    exit !(off <= 5 * sqrt(n * p * (1 - p)))
  }' || fail "$1 of $2 is not a share of $3"
}

# delays JITTER: runs one order that always fails, with 9 attempts. Writes "ATTEMPT DELAY_MS" for each logged delay
# into the file JITTER.
delays() {
  drain -s kafka.consumer_group="$KAFKA_CONSUMER_GROUP-$1" -s tracker.events_file="$PWD/$1.events" \
    -s tracker.log_file="$PWD/$1.log" -s simulate.transient_rate=1 -s retry.max_attempts=9 \
    -s retry.initial_delay_ms=10 -s retry.max_delay_ms=700 -s retry.jitter="$1"
  jq -e '.outcome == "dead_lettered" and .attempts == 9 and .reason == "PROCESS"' "$1.events" >/dev/null
  jq -r 'select(.event == "record.retried") | "\(.metadata.attempt) \(.metadata.delay_ms)"' "$1.log" >"$1"
  [ "$(cut -d ' ' -f 1 "$1" | tr '\n' ' ')" = "1 2 3 4 5 6 7 8 " ] || fail "$(cat "$1")"
}

# within LOW HIGH FILE: each delay is between LOW and HIGH times 10 * 2^(attempt - 1), limited to 700 ms. Allows 1 ms
# for rounding.
within() {
  awk -v low="$1" -v high="$2" '{
    full = 10 * 2 ^ ($1 - 1); least = full * low; most = full * high
    if (least > 700) least = 700
    if (most > 700) most = 700
    if ($2 < least - 1 || $2 > most + 1) { print "out of bounds: " $0; bad = 1 }
  } END { exit bad }' "$3" >&2
}

# bats test_tags=short
@test "backoff: doubling, within the bounds of each jitter, cut at max_delay_ms" {
  make_topics 1
  produce -n 1
  delays none
  [ "$(cut -d ' ' -f 2 none | tr '\n' ' ')" = "10 20 40 80 160 320 640 700 " ]
  within 1 1 none
  delays equal
  within 0.5 1 equal
  delays full
  within 0 1 full
  delays proportional
  within 0.75 1.25 proportional
  [ "$(cut -d ' ' -f 2 none equal full proportional | sort -u | wc -l)" -gt 15 ]
}

# Dead letters have the time of their first and last failure. In between are two delays, 20 to 40 and 40 to 80 ms
# with this jitter, and the tracker's own time. Allows 1 ms for each rounding.
@test "backoff times are waited for" {
  make_topics 8
  produce -n 240
  drain -s simulate.transient_rate=0.9 -s retry.initial_delay_ms=40
  records "$DLQ_TOPIC" | sed 's/.*dlq.first-failure-ms=\([0-9]*\),dlq.last-failure-ms=\([0-9]*\),.*/\1 \2/' |
    awk '{ print $2 - $1 }' | sort -n >waited
  count=$(line_count waited)
  is_share "$count" 240 0.729
  middle=$(sed -n "$((count / 2))p" waited)
  echo "$(head -n 1 waited) to $(tail -n 1 waited), half of them by $middle"
  [ "$(head -n 1 waited)" -ge 57 ]
  [ "$middle" -ge 75 ]
}

# The same records fail in each run, so a first run without delays shows which. In the second run, each delay is ten minutes.
# bats test_tags=short
@test "an order that waits for its next attempt holds up no other" {
  make_topics 6
  produce -n 180 --seed 4
  drain -s kafka.consumer_group="$KAFKA_CONSUMER_GROUP-first" -s tracker.events_file=first.events \
    -s simulate.transient_rate=0.02 -s retry.initial_delay_ms=0
  journal=first.events places_where '.outcome and .attempts > 1' >failing
  [ -s failing ]
  start_tracker -s simulate.transient_rate=0.02 -s retry.initial_delay_ms=600000 -s retry.max_delay_ms=600000
  wait_for has_outcome_count $((180 - $(line_count failing)))
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  places_where '.cause == "deferred" and .error and (has("until") | not)' | uniq | diff failing -
  drain
  journal_is_exact
  [ "$(count_where '.outcome == "processed"')" -eq 180 ]
}

@test "retry.max_elapsed_ms ends the attempts, whatever their number" {
  make_topics 1
  produce -n 1
  drain -s simulate.transient_rate=1 -s retry.max_attempts=100 -s retry.jitter=none -s retry.initial_delay_ms=20 \
    -s retry.max_elapsed_ms=150
  # At the third failure 20 + 40 = 60 ms have passed, or more on a slow machine. The next delay of 80 ms ends in time
  # only if the machine needed less than 10 ms; the one after it, of 160 ms, never does.
  jq -e '.outcome == "dead_lettered" and .attempts >= 2 and .attempts <= 4' "$journal"
}

@test "attempts that take their time are waited for, and the order of a partition stays" {
  make_topics 3
  produce -n 60
  drain -s simulate.latency_ms=5 -s simulate.transient_rate=0.2 -s retry.initial_delay_ms=1
  journal_is_exact
  for partition in 0 1 2; do
    jq --argjson p $partition 'select(.kafka_partition == $p) | .kafka_offset' "$journal" >offsets
    sort -n offsets | cmp offsets -
  done
}
