#!/usr/bin/env bats
# The log on standard error, as in a container. With tracker.log_file: "-", the monitor uses the journal alone. With
# tracker.log_to_stderr, it still has the file.

# bats and the helpers set the variables that shellcheck reports as unset; another bash uses those in single
# quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

# start_logging_tracker [OPTION]...: without -q; standard output goes to `out`, standard error to `err`.
start_logging_tracker() {
  start_in_background /dev/null bash -c 'exec "$@" >out 2>err' _ "$ROOT/bin/tracker" "$@"
  tracker=$started_pid
}

is_a_log() { # FILE
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/log.schema.json" <"$1"
}

@test "standard error has the log as JSON Lines and nothing else, standard output nothing; no file is written" {
  export TRACKER_LOG_FILE=-
  make_topics 1
  produce -n 50
  start_logging_tracker -s tracker.metrics_interval_seconds=1
  wait_for has_lines "$journal" 50
  kill -HUP "$tracker"
  wait_for grep -q '"event":"files.reopened"' err
  # A second tracker cannot use the same journal. It reports this as a log line.
  status=0
  "$ROOT/bin/tracker" >out.second 2>err.second || status=$?
  [ "$status" -ne 0 ]
  is_a_log err.second
  grep -q '"level":"ERROR"' err.second
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  is_a_log err
  [ "$(tail -n 1 err | jq -r .event)" = tracker.stopped ]
  [ ! -s out ]
  [ ! -s out.second ]
  [ ! -e - ]
}

@test "the monitor works from the journal alone: idle is no alarm while the tracker is there, its end is" {
  export TRACKER_LOG_FILE=-
  export MONITOR_LATENCY_WARN_MS=600000 MONITOR_LATENCY_CRIT_MS=600000 # a slow machine must not alarm
  make_topics 1
  produce -n 200
  start_logging_tracker
  wait_for has_lines "$journal" 200
  "$ROOT/bin/monitor" --check
  "$ROOT/bin/monitor" --once >report
  grep -q '^log: *-, goes to standard error' report
  "$ROOT/bin/monitor" --json >json
  jq -e '.received_total == 200 and .lag.messages == null and .log_age_ms == null and .log_errors_60s == null' json
  # Ten minutes later; then with --log instead of the setting, also for a pattern.
  MONITOR_NOW=$(($(date +%s%3N) + 600000)) "$ROOT/bin/monitor" --check
  unset TRACKER_LOG_FILE
  MONITOR_NOW=$(($(date +%s%3N) + 600000)) "$ROOT/bin/monitor" --check --events "$PWD/*.events" --log -
  "$ROOT/bin/monitor" --metrics --log - >metrics
  grep -q '^order_tracker_up 1$' metrics
  ! grep '^order_tracker_kafka_unavailable_seconds' metrics || fail "nobody said so"
  start_in_background watch "$ROOT/bin/monitor" --json --watch 1 --log -
  wait_for test -s watch
  kill -KILL "$tracker"
  is_reported() {
    jq -e 'select(.health == "crit") | .reasons[] | select(.rule == "freshness") | .text |
      test("killed or has crashed")' watch
  }
  wait_for is_reported
}

@test "with log_to_stderr, standard error has the lines of the file and nothing else" {
  export TRACKER_LOG_TO_STDERR=true
  make_topics 1
  produce -n 20
  start_logging_tracker
  wait_for has_lines "$journal" 20
  # A second tracker must not write to the log of the first one, but it must say why it ends.
  run ! "$ROOT/bin/tracker"
  [[ $output == *"tracker: "*"$journal"* ]]
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  cmp err "$TRACKER_LOG_FILE"
  [ "$(tail -n 1 err | jq -r .event)" = tracker.stopped ]
  [ ! -s out ]
}

@test "a reader of the copy who stalls stops neither an order nor the tracker's end" {
  local reader
  make_topics 1
  produce -n 50 --seed 1 -s producer.invalid_rate=0.3
  mkfifo err
  exec {reader}<>err
  run ! dd if=/dev/zero of=err bs=4096 oflag=nonblock # fails when the pipe is full
  start_logging_tracker --drain -s tracker.log_to_stderr=true
  ends_with 0 "$tracker"
  exec {reader}<&-
  journal_is_exact
  [ "$(tail -n 1 "$TRACKER_LOG_FILE" | jq -r .event)" = tracker.stopped ]
}

@test "a start repairs a log that a power failure has torn, and the monitor reads the line after the damage" {
  local line
  make_topics 1
  line=$(jq -nc '{timestamp: (now | todate | sub("Z"; ".000Z")), level: "ERROR", event: "log.reopen_failed",
    message: "whole", service: "order-tracker", metadata: {env: "test"}}')
  printf '{"time\0\0\0%s\n{"time\0\0\0' "$line" >"$TRACKER_LOG_FILE"
  start_logging_tracker --drain
  ends_with 0 "$tracker"
  is_a_log "$TRACKER_LOG_FILE"
  [ "$(logged log.torn_end | jq .metadata.bytes)" = 18 ]
  MONITOR_NOW=$(date -d "$(jq -r .timestamp <<<"$line") + 30 seconds" +%s%3N) "$ROOT/bin/monitor" --json |
    jq -e '.log_errors_60s == 1'
}
