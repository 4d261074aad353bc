#!/usr/bin/env bats
# A tracker with a real handler in a real terminal. unit/tracker/view/test_view.c owns the wording.

# shellcheck disable=SC2154 # flow.bash sets these variables

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

teardown() {
  "$ROOT/tests/support/close_tmux.sh" -S "$BATS_TEST_TMPDIR/tmux"
  end_background
}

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

# start_picky REDIRECTION: the handler crashes on the status "bad", until the file `repaired` exists.
start_picky() {
  make_topics 1
  cat >handler.py <<'END'
import json, os, sys
for line in sys.stdin:
    request = json.loads(line)
    print("got", request["order"]["id"], file=sys.stderr)
    assert request["order"]["status"] != "bad" or os.path.exists("repaired"), "no such status"
    print(json.dumps({"id": request["id"], "result": "ok"}), flush=True)
END
  export ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status RETRY_KEEP_TRYING=6h
  export PROCESSOR_KIND=command PROCESSOR_COMMAND='/usr/bin/python3 -S handler.py'
  send A:paid B:bad
  terminal new-session -d -x 80 -y 24 "timeout --foreground 600 '$ROOT/bin/tracker' $1"
  wait_for has_deferred B:bad
}

@test "while one order crashes the handler, the success of others is no repair" {
  start_picky ''
  send C:paid D:paid
  wait_for has_outcomes {A,C,D}:paid
  wait_for shows '\| got D'
  run -1 shows 'works again'
  touch repaired
  wait_for shows 'works again'
  close_terminal
}

@test "through a pipe, a new kind of failure gets one line on standard error, without the command's words" {
  start_picky '2>&1 | tee -i output'
  wait_for grep -q "^tracker: an order has failed.*ended without an answer; see the log .*offset=1)" output
  touch repaired
  wait_for has_outcomes A:paid B:bad
  [ "$(grep -c 'an order has failed' output)" -eq 1 ]
  run -1 grep 'an order has failed.*no such status' output
  grep -q 'no such status' "$log"
  close_terminal
}

@test "a terminal that is only standard error gets the command's words" {
  start_picky '>/dev/null'
  wait_for shows 'an order has failed.*AssertionError'
  touch repaired
  close_terminal
}
