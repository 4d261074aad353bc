#!/usr/bin/env bats
# What people do about orders: closing and noting on the command line, and acting from the page and the screen.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/flow

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  export WAIT_SECONDS PYTHONDONTWRITEBYTECODE=1 MONITOR_INDEX_FOLDER=$PWD/index
}

teardown() {
  [ "${has_kafka-}" ] || return 0
  stop_kafka
  rm -rf "$KAFKA_DIR" # the next test needs the same topics without their records
}

event() { # HOURS_AGO ID STATUS [ERROR]
  PYTHONPATH=$ROOT/tests/support python3 - "$@" <<'END'
import sys, time, shop
journal = shop.Journal()
journal.ends["shop"] = len(open("tracker.events").readlines())
journal.event(time.time() - int(sys.argv[1]) * shop.HOUR, {"id": sys.argv[2], "status": sys.argv[3]}, *sys.argv[4:])
END
}

rows() { # QUERY
  "$ROOT/bin/monitor" --json --sql "$1" | jq -r 'map(tostring) | join(" ")' | paste -sd ,
}

@test "a closed order is neither open nor overdue nor on a route, until it is unclosed or has a newer event" {
  local orders='SELECT id, is_open, is_overdue, is_refused, ending FROM orders ORDER BY id'
  export ORDER_OVERDUE_AFTER=1h SUDO_USER=anna
  event 5 A created
  event 4 A paid 'no stock'
  event 5 B created
  [ "$(rows "$orders")" = 'A 1 1 1 open,B 1 1 0 open' ]
  run -0 "$ROOT/bin/monitor" --close --order A --order B --note refunded
  [[ $output == *'order A closed, 1 refusal dismissed'* ]]
  [ "$(rows "$orders")" = 'A 0 0 0 closed,B 0 0 0 closed' ]
  [ "$(MONITOR_INDEX_FOLDER=- rows "$orders")" = 'A 0 0 0 closed,B 0 0 0 closed' ]
  run -0 "$ROOT/bin/monitor" --routes
  [[ $output != *created* ]]
  run -1 "$ROOT/bin/monitor" --reopen --order A
  [[ $output == *--unclose* ]]
  "$ROOT/bin/monitor" --unclose --order A
  event 0 B paid
  [ "$(rows "$orders")" = 'A 1 1 1 open,B 1 0 0 open' ]
  "$ROOT/bin/monitor" --order A --note '-5 % promised'
  run -0 "$ROOT/bin/monitor" --order A
  [[ $output == *'closed by anna'*'> refunded'*'unclosed by anna'*'noted by anna'*'> -5 % promised'* ]]
  [ "$(rows "SELECT action, person FROM actions WHERE order_id = 'A' ORDER BY time, action")" = \
    'closed anna,dismissed anna,reopened anna,unclosed anna,noted anna' ]
}

@test "a closing outlasts the deletion of an old journal file, but not that of its own line" {
  event 9 OLD created
  mv tracker.events tracker.events.1
  event 5 A created
  "$ROOT/bin/monitor" --close --order A --note 'a mistake'
  "$ROOT/bin/monitor" --index
  rm tracker.events.1
  [ "$(rows 'SELECT ending FROM orders')" = closed ]
  : >tracker.events.actions
  [ "$(rows 'SELECT ending FROM orders')" = open ]
}

@test "a closing without a reason, with an unknown order, or on a full disk records nothing" {
  event 5 A created
  run -2 "$ROOT/bin/monitor" --close --order A
  run -2 "$ROOT/bin/monitor" --close --note why
  run -2 "$ROOT/bin/monitor" --close --order A --cause stock --note why
  run -2 "$ROOT/bin/monitor" --order A --note "$(printf '%2001s' x)"
  [[ $output == *'at most 2000'* ]]
  run -1 "$ROOT/bin/monitor" --close --order A --order X --note why
  [[ $output == *'no journal has an order X'* ]]
  [ ! -s tracker.events.actions ]
  ln -sf /dev/full tracker.events.actions
  run -1 "$ROOT/bin/monitor" --close --order A --note why
  [[ $output == *tracker.events.actions* ]]
}

@test "only a POST with the operator's key acts, on what was previewed, and within the limits" {
  "$ROOT/tests/e2e/monitor/page/test_acting_routes.py"
}

@test "in a browser, with the example shop: three of ten refusals are sent, each once" {
  command -v chromium-headless-shell >/dev/null || skip "chromium-headless-shell is not installed"
  command -v npm >/dev/null || skip "npm is not installed"
  "$ROOT/tests/support/npm_install.sh" "$ROOT/tests/e2e/monitor/page"
  has_kafka=yes
  start_kafka # the shop's topics have fixed names
  be_patient
  "$ROOT/tests/e2e/monitor/page/test_acting_shop.py"
}

@test "in a terminal, with the example shop: a caller is found, and only three confirmed refusals are sent" {
  command -v tmux >/dev/null || skip "tmux is not installed"
  has_kafka=yes
  start_kafka
  be_patient
  LC_ALL=C.UTF-8 "$BATS_TEST_DIRNAME/screen_shop.py"
}

@test "a provider fails: one message names it, its link opens those orders, and a second one reports the end" {
  command -v chromium-headless-shell >/dev/null || skip "chromium-headless-shell is not installed"
  has_kafka=yes
  start_kafka
  be_patient
  "$ROOT/tests/e2e/monitor/page/test_chat_shop.py"
}
