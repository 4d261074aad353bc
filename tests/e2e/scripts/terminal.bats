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
