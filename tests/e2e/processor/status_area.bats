#!/usr/bin/env bats
# The tracker's status area in a real terminal, below a real shell. unit/tracker/view/test_view_status.c owns the wording.

# shellcheck disable=SC2154 # flow.bash sets these variables

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

teardown() {
  "$ROOT/tests/support/close_tmux.sh" -S "$BATS_TEST_TMPDIR/tmux"
  end_background
}

terminal() {
  tmux -u -S "$BATS_TEST_TMPDIR/tmux" "$@" 3>&-
}

# Prints all that the terminal has, also what has scrolled away.
rows() {
  terminal capture-pane -pJ -S - | sed 's/ *$//' | grep .
}

shows() { # PATTERN
  rows | grep -qE -- "$1"
}

ends_with() { # ROW...
  [ "$(rows | tail -n $#)" = "$(printf '%s\n' "$@")" ]
}

has_areas() { # NUMBER
  [ "$(rows | grep -cE ' retrying [0-9]+ ')" -eq "$1" ] && [ "$(rows | grep -cE '^(retrying|refused): ')" -eq "$1" ]
}

type_in() { # COMMAND
  terminal send-keys "$1" Enter
}

# start_shop [VARIABLE]...: two events fail, one waits behind them, and so many succeed that the failures scroll away.
start_shop() {
  begin_deferring
  echo '[{"offset": 0, "status": 422, "body": "no postcode"}, {"offset": 1, "status": 409, "body": "known"},
    {"offset": 2, "status": 500, "body": "住所 is down"}, {"offset": 3, "status": 500, "body": "住所 is down"}]' >rules
  send R:paid U:paid A:paid B:paid A:shipped {1..20}:paid
  terminal new-session -d -x 80 -y 12 "exec env PS1='shell>' HISTFILE= bash --norc"
  # The tracker must be the job itself. Ctrl+Z stops a parent such as `timeout` at once, and the shell then takes the terminal.
  type_in "$* PROCESSOR_STATUSES='409: ok' setpriv --pdeathsig KILL '$ROOT/bin/tracker'"
  wait_for has_outcomes {R,U,{1..20}}:paid
}

NUMBERS='processed 20  retrying 2  waiting 1  refused 1  unconfirmed 1'
CAUSE='retrying: answered 500: 住所 is down'

stop_shop() {
  terminal send-keys C-c
  wait_for shows '^stopped: '
  wait_for ends_with 'shell>'
  has_areas 0
}

# bats test_tags=short
@test "the status area counts each event once, and its cause changes when the orders are repaired" {
  start_shop
  wait_for ends_with "$NUMBERS" "$CAUSE"
  answer
  wait_for ends_with 'processed 23  retrying 0  refused 1  unconfirmed 1' 'unconfirmed: answered 409: known'
  send U:paid
  wait_for ends_with 'processed 24  retrying 0  refused 1  unconfirmed 1' 'refused: answered 422: no postcode'
  "$ROOT/bin/producer" --redrive
  wait_for ends_with 'processed 25  retrying 0  refused 1  unconfirmed 1'
  stop_shop
}

@test "a resize, Ctrl+Z, the background and a second Ctrl+C leave no rest of the status area" {
  start_shop
  wait_for ends_with "$NUMBERS" "$CAUSE"
  terminal resize-window -x 26 -y 8
  wait_for ends_with 'processed 20  retrying 2 …' 'retrying: answered 500: …'
  terminal resize-window -x 80 -y 12
  wait_for ends_with "$NUMBERS" "$CAUSE"
  has_areas 1

  terminal send-keys C-z
  wait_for ends_with 'shell>'
  has_areas 0
  type_in bg
  send 21:paid
  wait_for has_outcomes {R,U,{1..21}}:paid # right after a busy second, an order gets no row
  has_areas 0
  type_in fg
  wait_for ends_with "${NUMBERS/20/21}" "$CAUSE"
  has_areas 1
  terminal send-keys C-c
  stop_shop
}

@test "a dumb terminal has no status area, and still learns of each failure" {
  start_shop TERM=dumb
  wait_for shows 'order B .* failed'
  wait_for shows 'order R .* refused'
  wait_for shows 'order U .* unconfirmed'
  has_areas 0
  stop_shop
}
