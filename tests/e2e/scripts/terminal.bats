#!/usr/bin/env bats
# Programs started at a terminal, and what they do when it is closed. There is no Kafka: the tracker waits for it,
# the producer tries to send.

bats_require_minimum_version 1.5.0
load ../../support/common

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  ln -s "$ROOT/bin" bin # a path without characters that need quotes
  export KAFKA_BROKER=127.0.0.1:1 PRODUCER_FLUSH_TIMEOUT_MS=500
  terminal="terminal-$BATS_TEST_NUMBER-$$"
}

teardown() {
  tmux -L "$terminal" kill-server 2>/dev/null || :
  [ ! -s pid ] || kill -KILL "$(cat pid)" 2>/dev/null || :
}

# at_terminal COMMAND: types it into a shell. The command must write its pid to the file `pid`; $pid is set to it.
at_terminal() {
  rm -f pid
  tmux -L "$terminal" -f /dev/null new-session -d "bash --norc"
  tmux -L "$terminal" send-keys "$1" Enter
  wait_for test -s pid
  pid=$(cat pid)
}

close_terminal() {
  tmux -L "$terminal" kill-server
}

# run_as COMMAND...: prints a command line that writes its pid to the file `pid` and then runs COMMAND.
run_as() {
  printf "bash -c 'echo \$\$ >pid; exec %s'" "$*"
}

has_logged() { # EVENT
  grep -qF "\"event\":\"$1\"" tracker.log
}

# catches_stops: it has a handler for SIGTERM, which ends a program immediately during its start.
catches_stops() {
  local caught
  caught=$(sed -n 's/^SigCgt:\t//p' "/proc/$pid/status") && [ $((0x$caught & 1 << 14)) -ne 0 ]
}

@test "a closed terminal stops the tracker in good order, in the foreground and in the background" {
  local background
  for background in '' ' &'; do
    rm -f tracker.*
    at_terminal "$(run_as "bin/tracker")$background"
    wait_for has_logged kafka.unavailable
    close_terminal
    wait_for is_gone "$pid"
    has_logged tracker.stopped
    run ! grep -q '"level":"ERROR"' tracker.log
  done
}

@test "a closed terminal stops the producer, whatever it sends" {
  local what
  for what in '' '--input -' '--init --timeout-ms 600000'; do
    at_terminal "$(run_as "bin/producer $what")"
    wait_for catches_stops
    close_terminal
    wait_for is_gone "$pid"
  done
}

@test "while its terminal is there, SIGHUP makes a tracker reopen its files, and stops no producer" {
  at_terminal "$(run_as "bin/tracker")"
  wait_for has_logged kafka.unavailable
  mv tracker.log tracker.log.1
  kill -HUP "$pid"
  wait_for has_logged files.reopened
  close_terminal
  wait_for is_gone "$pid"
  has_logged tracker.stopped
  at_terminal "$(run_as "bin/producer")"
  wait_for catches_stops
  kill -HUP "$pid"
  sleep 1
  run ! is_gone "$pid"
}

@test "without a terminal as its input, or with SIGHUP ignored, a tracker runs on and reopens its files" {
  local command
  for command in "$(run_as "nohup bin/tracker")" "trap \"\" HUP; $(run_as "bin/tracker")" \
    "$(run_as "bin/tracker </dev/null")" "$(run_as "bin/tracker <&-")"; do
    rm -f tracker.*
    at_terminal "$command"
    wait_for has_logged kafka.unavailable
    close_terminal
    mv tracker.log tracker.log.1
    kill -HUP "$pid"
    wait_for test -e tracker.log
    kill -TERM "$pid"
    wait_for is_gone "$pid"
    has_logged tracker.stopped
  done
}

@test "without a terminal as its input, or with SIGHUP ignored, a producer runs on" {
  local command
  for command in "$(run_as "nohup bin/producer -q")" "trap \"\" HUP; $(run_as "bin/producer -q")" \
    "$(run_as "bin/producer -q </dev/null")"; do
    at_terminal "$command"
    wait_for catches_stops
    close_terminal
    kill -HUP "$pid"
    sleep 1
    run ! is_gone "$pid"
    kill -TERM "$pid"
    wait_for is_gone "$pid"
  done
}

# The output goes to a file, since the screen ends with its terminal in any case.
@test "a monitor that reports ends with its terminal, unless SIGHUP was ignored" {
  at_terminal "$(run_as "bin/monitor --json --watch 1 >report")"
  wait_for test -s report
  close_terminal
  wait_for is_gone "$pid"
  rm report
  at_terminal "$(run_as "nohup bin/monitor --json --watch 1 >report")"
  wait_for test -s report
  close_terminal
  wait_for has_lines report 3
  run ! is_gone "$pid"
}

# shown COMMAND...: prints what a terminal gets from the command.
shown() {
  python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' "$@" </dev/null
}

has_no_control() { # FILE
  ! LC_ALL=C grep -aqP '[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]|\xc2[\x80-\x9f]|\xe2\x80\xae|\r[^\r]' "$1" || fail "$(cat -v "$1")"
}

@test "control characters are escaped on a terminal, also in errors, but a pipe gets the bytes of a CSV file" {
  local evil=$'a\e]0;x\a\r\xc2\x9b\xe2\x80\xaeb' query="SELECT 'é' || char(155, 127) AS a"
  echo '{"timestamp":"2026-12-23T11:00:00.000Z","event_type":"message.received","kafka_partition":0,"kafka_offset":0}' >tracker.events
  {
    shown bin/monitor --since "$evil"
    shown bin/monitor --check --fail-on "$evil"
    shown bin/monitor sql "SELECT \`$evil\`"
    shown bin/producer --input "$evil"
    shown bin/producer --redrive --refusals "$evil"
    shown bin/tracker -q -s $'tracker.events_file=/dev/null/a\xc2\x9bb'
    NO_COLOR=1 shown bin/tracker -s $'tracker.events_file=/dev/null/a\xc2\x9bb'
  } >errors
  has_no_control errors
  [ "$(grep -cF '\u009b' errors)" -ge 7 ] || fail "$(cat errors)"
  shown bin/monitor sql "$query" --csv >table
  has_no_control table
  grep -qF '"é\u009b\u007f"' table
  bin/monitor sql "$query" --csv | cmp - <(printf '\xef\xbb\xbf"a"\r\n"é\xc2\x9b\x7f"\r\n')
}

@test "a long answer on a terminal keeps each character and each line end" {
  local query="WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 300) SELECT printf('%.*c', i * 13, '€') FROM n"
  echo '{"timestamp":"2026-12-23T11:00:00.000Z","event_type":"message.received","kafka_partition":0,"kafka_offset":0}' >tracker.events
  shown bin/monitor sql "$query" --csv | tr -d '\r' | cmp - <(bin/monitor sql "$query" --csv | tr -d '\r')
}
