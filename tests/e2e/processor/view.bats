#!/usr/bin/env bats
# A tracker with a real handler in a real terminal. unit/tracker/view/test_view.c owns the wording.

# shellcheck disable=SC2154 # flow.bash sets these variables

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

terminal() {
  tmux -S "$BATS_TEST_TMPDIR/tmux" "$@" 3>&-
}

shows() { # PATTERN
  terminal capture-pane -pe -S -200 | grep -qE -- "$1"
}

# start_broken VARIABLES REDIRECTION: the handler has a syntax error.
start_broken() {
  make_topics 1
  printf 'import sys\n\nfor secret in sys.stdin\n' >handler.py
  export ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status RETRY_KEEP_TRYING=6h
  export PROCESSOR_KIND=command PROCESSOR_COMMAND='python3 handler.py'
  send A:paid
  terminal new-session -d -x 80 -y 24 "exec env -u NO_COLOR $1 timeout --foreground 600 '$ROOT/bin/tracker' $2"
  wait_for shows SyntaxError
}

repair() {
  printf '%s\n' 'import json, sys' 'for line in sys.stdin:' \
    '    print(json.dumps({"id": json.loads(line)["id"], "result": "ok"}), flush=True)' >handler.py
}

close_terminal() {
  terminal send-keys C-c
  wait_for grep -q tracker.stopped "$log"
}

# bats test_tags=short
@test "a terminal shows the lines of a crash in color, no alarm has them, and the repair is announced" {
  start_broken '' ''
  shows '\| +for secret in'
  shows $'\e\\[31mERROR'
  wait_for grep -q processor.unavailable "$log"
  run -1 grep secret <("$ROOT/bin/monitor" check)
  repair
  wait_for shows 'works again'
  run -1 shows 'remedy='
  close_terminal
}

@test "NO_COLOR has no color, and orders flow while Ctrl+S freezes the terminal" {
  start_broken NO_COLOR=1 ''
  run -1 shows $'\e'
  terminal send-keys C-s
  repair
  send {1..200}:paid
  wait_for has_outcomes {A,{1..200}}:paid
  close_terminal
}

@test "with standard error in a file, both streams keep their released lines" {
  start_broken '' '2>errors'
  wait_for grep -q '^tracker: .*remedy=' errors
  run -1 shows ERROR
  repair
  wait_for has_outcomes A:paid
  close_terminal
}
