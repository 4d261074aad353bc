#!/usr/bin/env bats
# Each output shows the incidents of a shop, and leads to their orders. Without Kafka; test_incident.c has the rules.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/lines

KEY=0123456789abcdef0123

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  monitor=$ROOT/bin/monitor
  terminal="incidents-$BATS_TEST_NUMBER-$$"
  export LC_ALL=C.UTF-8 MONITOR_INDEX_FOLDER=cache MONITOR_FIELDS=Provider=provider
}

teardown() {
  "$ROOT/tests/support/close_tmux.sh" -L "$terminal"
  end_background
}

write_shop() { # tracker|trace
  rm -rf tracker.events* cache
  "$ROOT/tests/support/troubled_shop.py" "$1"
  metrics_line 0 >tracker.log
}

# Walletto declines its last nine orders. In the rotated journal, the field has too many values for groups.
write_provider_shop() {
  PYTHONPATH=$ROOT/tests/support python3 -B - <<'END'
import os, time
from shop import HOUR, Journal
began, journal = time.time() - 40 * HOUR, Journal()
for n in range(600):
    if n == 100:
        os.rename("tracker.events", "tracker.events.1")
        journal.file = Journal().file
    order = {"id": f"SO-{n}", "provider": f"Gonepay-{n}" if n < 40 else "Walletto" if n % 8 == 0 else "Northpay"}
    journal.event(began + 240 * n, order | {"status": "created"})
    journal.event(began + 240 * n + 5, order | {"status": "declined" if n > 520 and n % 8 == 0 else "delivered"})
END
  metrics_line 0 >tracker.log
}

found() {
  "$monitor" incidents --json | jq -r '"\(.kind) \(.status) \(.state)"' | paste -sd ,
}

id_of() { # KIND
  "$monitor" incidents --json | jq -r --arg kind "$1" 'select(.kind == $kind).id'
}

ask_page() { # ROUTE
  curl -fsS -b "order-monitor-$port=$KEY" "http://127.0.0.1:$port$1"
}

page_has_incidents() {
  [ "$(ask_page /incidents | jq -r .id)" = "$("$monitor" incidents --json | jq -r .id)" ]
}

screen_shows() { # TEXT
  tmux -L "$terminal" capture-pane -p | grep -qF "$1"
}

# bats test_tags=short
@test "a tracker and a trace show the same incidents, and the printed commands list their orders" {
  local writer
  for writer in tracker trace; do
    write_shop "$writer"
    [ "$(found)" = 'silence delivered ongoing,failures declined over' ]
    run -0 "$monitor" incidents
    [[ $output == *'18 orders, worth 180.00 EUR; 0 recovered'*'Provider is Sunpay in 18 of 18'* ]]
    [[ $output == *"monitor orders --incident $(id_of silence)"* ]]
    "$monitor" orders --incident "$(id_of failures)" --json | jq -r .id | sort | diff - declined
    "$monitor" orders --incident "$(id_of silence)" --json | jq -r .id | sort | diff - waiting
  done
}

@test "the page and the screen show them, too" {
  write_shop trace
  port=$(reserve_port)
  MONITOR_PAGE_KEY=$KEY start_in_background out "$monitor" --listen "127.0.0.1:$port"
  wait_for page_has_incidents
  ask_page "/list?incident=$(id_of failures)" | jq -r '.rows[].id' | sort | diff - declined
  ask_page "/list.csv?incident=$(id_of silence)" | grep -o 'SO-[0-9]*' | sort | diff - waiting
  run -22 ask_page '/list?incident=20200101-0000-abcdef'

  tmux -L "$terminal" -f /dev/null new-session -d -x 100 -y 24 "$monitor"
  wait_for screen_shows 'No order was delivered'
  tmux -L "$terminal" send-keys i
  wait_for screen_shows 'BEGAN'
  tmux -L "$terminal" send-keys j Enter
  wait_for screen_shows 'SO-'
  screen_shows '18 orders, '
  screen_shows 'In common: Provider is Sunpay in 18 of 18'
}

@test "at 80 columns, the row of an incident has its group and what happened, and an id says why --since hides it" {
  write_provider_shop
  rm tracker.events.1
  tmux -L "$terminal" -f /dev/null new-session -d -x 80 -y 24 "$monitor"
  wait_for screen_shows 'Provider Walletto'
  tmux -L "$terminal" send-keys i
  wait_for screen_shows 'Provider Walletto: declined'
  run -1 "$monitor" orders --incident "$(id_of failures)" --since 6h
  [[ $output == *'try without --since'* ]]
  run -0 --separate-stderr "$monitor" incidents
  [[ $stderr == *'Stalled orders cannot be detected yet'* ]]
}

@test "a journal file that is missing is no silence of the shop" {
  write_shop trace
  rm tracker.events.1
  [[ $(found) != *'silence null'* ]]
  rm -r cache
  [[ $(found) != *'silence null'* ]]
  [[ $(found) == *'silence delivered ongoing'* ]]
}

@test "the incidents stay when logrotate has just moved the journal and the log away" {
  write_shop trace
  mv tracker.events tracker.events.0
  : >tracker.events
  : >tracker.log
  [ "$(found)" = 'silence delivered ongoing,failures declined over' ]
}

@test "a field gets groups when the journal with its many values is deleted, as in a new store, and no value stays" {
  write_provider_shop
  [ -z "$(found)" ]
  rm tracker.events.1
  "$monitor" incidents --json >kept
  [ "$(jq -c '[.group.value, .group.count, .orders]' kept)" = '["Walletto",9,9]' ]
  run -1 grep -rlia gonepay cache
  rm -r cache
  "$monitor" incidents --json | diff - kept
}
