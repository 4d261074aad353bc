#!/usr/bin/env bats
# Nobody reads standard output or standard error.

# shellcheck disable=SC2154 # the helpers set these variables

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

declare -gA pids

start_stalled() { # OUTPUT ERROR COMMAND...
  start_in_background stalled.out /usr/bin/python3 "$ROOT/tests/support/stalled.py" "$@"
}

# stall NAME OUTPUT ERROR [OPTION]...: a tracker with its own group and files.
stall() {
  KAFKA_CONSUMER_GROUP=$KAFKA_TOPIC-$1 TRACKER_EVENTS_FILE=$1.events TRACKER_LOG_FILE=$1.log \
    start_stalled "$2" "$3" "$ROOT/bin/tracker" "${@:4}"
  pids[$1]=$started_pid
}

has_orders() { # NAME COUNT
  [ -f "$1.events" ] && [ "$(grep -c "\"kafka_topic\":\"$KAFKA_TOPIC\",.*\"kafka_offset\"" "$1.events")" -eq "$2" ]
}

all_have_orders() { # COUNT
  local name
  for name in "${!pids[@]}"; do
    wait_for has_orders "$name" "$1"
  done
}

has_counted() { # NAME EVENT
  jq -se --arg event "$2" 'any(.event == $event and .metadata.lines > 0) and last.event == "tracker.stopped"' "$1.log"
}

works_while_stalled() { # KIND
  local pid deadline
  make_topics 2
  echo "trace: {topics: {$KAFKA_TOPIC: {id_path: order_id}}}" >trace.yaml
  stall one "$1" same
  stall two "$1" "$1"
  KAFKA_BROKR=warns stall quiet "$1" same --quiet
  stall copy "$1" "$1" -s tracker.log_to_stderr=true -s app.log_level=debug
  stall log "$1" same -s tracker.log_file=- -s app.log_level=debug
  stall watcher "$1" same -s processor.kind=watch -s "kafka.consumer_group=$KAFKA_TOPIC-one"
  stall trace "$1" same -c trace.yaml
  produce -n 1
  all_have_orders 1
  produce -n 24 --interval-ms 250 # so slowly that each order is printed
  produce -n 975 --seed 1 -s producer.invalid_rate=0.02
  all_have_orders 1000
  kill -TERM "${pids[@]}"
  deadline=$((SECONDS + 40)) # for all of them together, on a busy machine
  for pid in "${pids[@]}"; do
    WAIT_SECONDS=$((deadline > SECONDS ? deadline - SECONDS : 1)) ends_with 0 "$pid"
  done
  has_counted one log.output_incomplete
  has_counted copy log.copy_incomplete
}

@test "with a stalled terminal, trackers process all orders, and SIGTERM ends them" {
  works_while_stalled terminal
}

@test "so they do with a stalled pipe" {
  works_while_stalled pipe
}

@test "so they do with a stalled socket" {
  works_while_stalled socket
}

@test "a full standard error holds up neither standard output nor the end after a warning or an error" {
  make_topics 1
  produce -n 50 --seed 1 -s producer.invalid_rate=0.3
  stall warns kept pipe --drain
  ends_with 0 "$started_pid"
  grep -q '^stopped: processed' stalled.out
  stall fails kept pipe --quiet -s tracker.events_file=/dev/null/journal
  ends_with 1 "$started_pid"
}

@test "one pipe for both streams has the lines in their sequence" {
  make_topics 1
  produce -n 50 --seed 1 -s producer.invalid_rate=0.3
  run -0 "$ROOT/bin/tracker" --drain
  [[ ${lines[0]} == 'tracker: topic '* && ${lines[-2]} == *'dead letters'* && ${lines[-1]} == 'stopped: '* ]]
}

@test "the producer sends all orders and prints its result while its terminal is stalled" {
  make_topics 1
  start_stalled kept terminal /usr/bin/python3 -c \
    'import os, sys, termios; termios.tcflow(2, termios.TCOOFF); os.execv(sys.argv[1], sys.argv[1:])' \
    "$ROOT/bin/producer" -n 20 --interval-ms 50
  ends_with 0 "$started_pid"
  grep -q '^sent 20, acknowledged 20' stalled.out
}

@test "a redrive goes on after its wait for another one while its standard error is full" {
  make_topics 1
  produce -n 1
  drain
  # A lock on the journal's folder looks like another redrive.
  start_in_background lock.out /usr/bin/python3 -c \
    'import fcntl, os, time; fcntl.lockf(os.open(".", 0), fcntl.LOCK_SH); open("locked", "w"); time.sleep(5)'
  wait_for test -e locked
  start_stalled kept pipe "$ROOT/bin/producer" --redrive
  ends_with 0 "$started_pid"
}

@test "the monitor serves while its standard error is full" {
  local port
  port=$(reserve_port)
  touch "$journal"
  start_stalled pipe same "$ROOT/bin/monitor" --listen "127.0.0.1:$port"
  wait_for curl -fs --noproxy '*' -m 5 -o /dev/null "http://127.0.0.1:$port/metrics"
  kill -TERM "$started_pid"
  WAIT_SECONDS=20 ends_with 0 "$started_pid"
}
