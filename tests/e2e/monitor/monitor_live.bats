#!/usr/bin/env bats
# The monitor during a live flow: valid and broken orders, a tracker that is killed and restarted, a rotation, a
# broker that stops and returns, and a stop. The tests check the screen after each change, print how long it took,
# and compare the counts with the files.

# bats and the helpers set the variables that shellcheck reports as unset; the shell in the terminal uses those in
# single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

setup() {
  use_own_flow
  changed=0
  export LC_ALL=C.UTF-8 TZ=UTC
  export TRACKER_METRICS_INTERVAL_SECONDS=1
  export MONITOR_LATENCY_WARN_MS=600000 MONITOR_LATENCY_CRIT_MS=600000 # a slow machine must not alarm
  export MONITOR_EVENTS_FILE=$journal MONITOR_LOG_FILE=$log
  terminal="monitor-live-$$"
  ln -s "$ROOT/bin/monitor" monitor # a path that needs no quotes in the terminal's shell
}

teardown() {
  screen || : # bats prints it if the test has failed
  "$ROOT/tests/support/close_tmux.sh" -L "$terminal"
  end_background
}

screen() {
  tmux -L "$terminal" capture-pane -p
}

# shows REGEX...: all of them match somewhere on the screen.
shows() {
  local now
  now=$(screen)
  while [ $# -gt 0 ]; do
    grep -qE -e "$1" <<<"$now" || return 1
    shift
  done
}

# change COMMAND...: runs it and starts the clock for `soon`.
change() {
  changed=$(date +%s%3N)
  "$@"
}

# soon WHAT REGEX...: waits until the screen shows them, and prints the time since the last change.
soon() {
  local what=$1
  shift
  wait_for shows "$@"
  echo "# $what: $(($(date +%s%3N) - changed)) ms" >&3
}

# start_orders OPTION...: starts two producers, which together send 2,000 orders per second; sets $producers. Few
# large requests leave Kafka's share of the CPU to other tests.
start_orders() {
  start_producer -q --interval-ms 1 -X linger.ms=50 "$@"
  producers=("$producer")
  start_producer -q --interval-ms 1 -X linger.ms=50 "$@"
  producers+=("$producer")
}

# has_flowed SECONDS: at least so many of the last ten seconds have journal lines.
has_flowed() {
  tail -n 40000 "$journal" | cut -c 15-33 | awk -v since="$(date -u -d '-10 seconds' +%FT%T)" '$0 > since' |
    sort -u | awk -v least="$1" 'END { exit NR < least }'
}

reported() { # NAME: prints a figure of the report on all journal files together
  cat "$journal".1 "$journal" >all.events
  "$ROOT/bin/monitor" --json --events all.events | jq "$1"
}

# The tracker logs metrics only once a minute. In between, only its lock shows that it runs.
# bats test_tags=short
@test "orders that just end are no error, a tracker that goes then is reported" {
  make_topics 1
  tmux -L "$terminal" -f /dev/null new-session -d -x 200 -y 60 "exec ./monitor 2>monitor.err"
  start_tracker -s tracker.metrics_interval_seconds=60
  start_orders -n 5000
  wait_for_exit "${producers[0]}" "$WAIT_SECONDS"
  change wait_for_exit "${producers[1]}" "$WAIT_SECONDS"
  soon "orders end" '\+ OK\] +LIVE' '\+ freshness +last event ([6-9]|[1-5][0-9])(\.[0-9])? s ago'

  change kill -KILL "$tracker"
  soon "tracker killed" '\[X CRIT\] +GONE' 'X The tracker was killed or has crashed'

  change start_tracker -s tracker.metrics_interval_seconds=60
  soon "tracker started again" '\+ OK\] +LIVE'
}

@test "in a live flow the verdict and its reasons follow each change, and the counts are those of the files" {
  own_kafka
  make_topics 2
  change tmux -L "$terminal" -f /dev/null new-session -d -x 200 -y 60 "exec ./monitor 2>monitor.err"
  soon "nothing there" '\? UNKNOWN' 'Waiting for files'

  start_tracker -X session.timeout.ms=2000 -X heartbeat.interval.ms=500
  change start_orders -n 10000
  soon "orders flow" '\+ OK\] +LIVE' '11 of 11 rules passed'
  wait_for_exit "${producers[0]}" "$WAIT_SECONDS"
  wait_for_exit "${producers[1]}" "$WAIT_SECONDS"

  change start_orders --invalid-rate 0.05
  soon "5 % of them broken" '\[X CRIT\]' 'X [0-9 ]+ orders (\([0-9 ]+ events\) )?(have been )?refused since '

  wait_for has_flowed 6
  change kill -KILL "$tracker"
  soon "tracker killed" '\[X CRIT\] +GONE' 'X The tracker was killed or has crashed'

  change start_tracker -X session.timeout.ms=2000 -X heartbeat.interval.ms=500
  soon "tracker started again" '\[X CRIT\] +LIVE ' '\+ freshness +last event'

  mv "$journal" "$journal.1"
  change kill -HUP "$tracker"
  soon "journal rotated" 'rotated; the old file was read to its end'
  wait_for test -s "$journal"

  change kill_kafka
  soon "broker killed" '\[X CRIT\]' 'X progress +Kafka is unavailable'
  resume_kafka
  change wait_for has_logged kafka.available
  soon "broker back" '\+ progress|! progress' '\+ freshness +last event 0\.'

  kill -TERM "${producers[@]}"
  change kill -TERM "$tracker"
  ends_with 0 "$tracker"
  soon "tracker stopped" '\[- STOPPED\]' '- The tracker was stopped and has not run since'

  total=$(cat "$journal".1 "$journal" | grep -c '"outcome":')
  failed=$(cat "$journal".1 "$journal" | jq -c 'select(.outcome and .outcome != "processed") | 1' | wc -l)
  shows "in all +$(sed -E ':a; s/^([0-9]+)([0-9]{3})/\1 \2/; ta' <<<"$total") events" || fail "not $total: $(screen)"
  [ "$(reported .received_total)" -eq "$total" ]
  [ "$(reported .failed_total)" -eq "$failed" ]
  [ "$(reported '.gaps_total + .dups_total + .reader.malformed')" -eq 0 ]
}
