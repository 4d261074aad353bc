#!/usr/bin/env bats
# The log goes into a pipe whose reader is slower than the tracker. The handler logs one line for each order.

# shellcheck disable=SC2154 # the helpers set these variables

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

# read_pipe LINES: takes that many lines five times a second,
# and all the rest once the file `read_all` exists.
read_pipe() {
  local line i
  until [ -e read_all ]; do
    for ((i = 0; i < $1; i++)); do
      IFS= read -r line || return 0
      printf '%s\n' "$line"
    done
    sleep 0.2
  done
  cat
}

# begin ORDERS LINES LOG_FILE [OPTION]...: both streams of the tracker go into the pipe. LINES is for read_pipe.
begin() {
  make_topics 1
  export ORDER_FORMAT=json ORDER_ID_PATH=id PROCESSOR_KIND=command
  export PROCESSOR_COMMAND="jq -c --unbuffered '.order.id |= debug | {id, result: \"ok\"}'"
  seq -f '{"id":"%.0f"}' "$1" | produce --input -
  mkfifo pipe
  touch "$log"
  start_in_background reader.out bash -c "$(declare -f read_pipe); read_pipe $2 <pipe >>'$log'"
  reader=$started_pid
  TRACKER_LOG_FILE=$3 start_in_background tracker.out bash -c 'exec "$@" >pipe 2>&1' - "$ROOT/bin/tracker" -q "${@:4}"
  tracker=$started_pid
}

has_lines() { # FILE COUNT
  [ -f "$1" ] && [ "$(line_count "$1")" -ge "$2" ]
}

# The reader needs four seconds for them, which is twice the wait of a tracker that is no job.
let_twenty_lines_pass() {
  wait_for has_lines "$log" $(($(line_count "$log") + 20))
}

read_the_rest() {
  touch read_all
  ends_with 0 "$reader"
  [ "$(last_event)" = tracker.stopped ]
}

gets_each_line() { # ORDERS
  read_the_rest
  ends_with 0 "$tracker"
  [ "$(logged processor.stderr | wc -l)" -eq "$1" ]
  [ -z "$(logged log.lines_lost)" ]
}

learns_of_the_loss() {
  WAIT_SECONDS=30 ends_with 0 "$tracker"
  read_the_rest
  [ "$(logged log.lines_lost | jq .metadata.lost)" -ge $(($(line_count "$journal") - $(logged processor.stderr | wc -l))) ]
}

waits_at_its_end() { # LOG_FILE
  begin 800 1 "$1" --drain
  wait_for has_lines "$journal" 800
  let_twenty_lines_pass
  gets_each_line 800
}

@test "at its end, --drain waits for a slow reader of standard error" {
  waits_at_its_end -
}

@test "so it does if the log is a named pipe" {
  waits_at_its_end pipe
}

@test "--drain reads no new orders while the reader is behind, so it loses no line of a long log" {
  begin 20000 1 /dev/stdout --drain
  wait_for has_lines "$journal" 1000
  let_twenty_lines_pass
  [ "$(line_count "$journal")" -lt 10000 ]
  gets_each_line 20000
}

@test "SIGTERM ends the wait at the end, and the reader learns how many lines it has lost" {
  begin 800 1 - --drain
  wait_for has_lines "$journal" 800
  let_twenty_lines_pass
  kill "$tracker"
  learns_of_the_loss
}

@test "a stop keeps its time limit while the reader is behind, and leaves the other orders in Kafka" {
  begin 20000 1 - --drain -s tracker.drain_timeout_ms=3000
  wait_for has_lines "$journal" 1000
  let_twenty_lines_pass
  kill "$tracker"
  learns_of_the_loss
  [ "$(line_count "$journal")" -lt 10000 ]
}

@test "--drain finishes without a reader who has stopped, and the pipe keeps the last lines" {
  begin 5000 0 - --drain
  wait_for has_lines "$journal" 5000
  learns_of_the_loss
}

@test "a tracker without --drain does not wait for a slow reader" {
  begin 20000 1 -
  wait_for has_lines "$journal" 20000
  kill "$tracker"
  learns_of_the_loss
}
