#!/usr/bin/env bats
# tracker.log_file: "-", as in a container. Standard error has only log lines, and the monitor uses the journal
# alone.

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
