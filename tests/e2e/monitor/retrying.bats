#!/usr/bin/env bats
# Retrying orders on hand-made journals: --retrying, the commands of the inbox, and a dismissal that finds nothing.

bats_require_minimum_version 1.5.0
load ../../support/common

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  export PATH=$ROOT/bin:$PATH TZ=UTC MONITOR_NOW=1795345200000 # 2026-11-22 11:00
  PYTHONPATH=$ROOT/tests/support python3 - <<'END'
from journal_lines import append, deferred, record_line, stamp, with_end

START, MINUTE = 1795341600000, 60000

def line(offset, order, status, minute=0, **members):
    made = record_line(START, "order.processed", "orders", 0, offset, 9, kafka_key=order, order_id=order, order_status=status,
                       order_number="N" + order, attempts=1)
    return with_end(deferred(made, START + 360 * MINUTE) | {"timestamp": stamp(START + minute * MINUTE)} | members)

first = [line(0, "A", "paid", error="bad gateway"), line(1, "A", "cancelled"), line(2, "B", "paid", error="bad gateway"),
         line(3, "retrying", "paid", error="-it's no tax code X1 at all")]
append("masked.events", line(0, "A", "paid", error='answered 500: {"error":"Sunpay is down"}', error_summary="# is down"))
append("first.events", *first)
append("shop.events", *first,
       line(0, "A", "paid", 5, late=True, error="-it's no tax code X1", next_attempt=stamp(START + 270 * MINUTE)),
       line(2, "B", "paid", 6, late=True, error="-it's no tax code X2"), line(2, "B", "paid", 7, late=True))
END
}

teardown() {
  "$ROOT/tests/support/close_tmux.sh" -S terminal
}

screen_shows() { # PATTERN
  tmux -S terminal capture-pane -p | grep -qE -e "$1"
}

press() { # PATTERN KEY...: presses the keys, and waits until the screen has the pattern
  tmux -S terminal send-keys "${@:2}"
  wait_for screen_shows "$1"
}

ids() {
  "$@" --json | jq -r .id | paste -sd ,
}

@test "--retrying lists each failing event once, with its latest error and what waits behind it" {
  run -0 --separate-stderr monitor --retrying shop.events --order A
  [ "$output" = "A  paid  orders/0 @0: -it's no tax code X1
    since 2026-11-22 10:00, gives up at 2026-11-22 16:00, next attempt at 14:30
    behind it: A cancelled
1 event is retrying, and 1 waits behind it" ]
  [ "$(ids monitor --retrying shop.events)" = A,B,retrying ]
  [ "$(ids monitor --retrying shop.events --cause gateway)" = "" ]
  monitor --retrying shop.events --order A --json |
    jq -e '.next_attempt == "2026-11-22T14:30:00.000Z" and .behind == [{id: "A", status: "cancelled", record: "orders/0 @1"}]'
  run -0 --separate-stderr monitor --retrying shop.events --csv
  [ "${#lines[@]}" = 4 ]
  [[ ${lines[1]} == '"A","paid",2026-11-22 10:00:00,2026-11-22 16:00:00,2026-11-22 14:30:00,'*',1,"A cancelled"'* ]]
  run -0 monitor --retrying shop.events --status cancelled
  [[ $output == *"1 event waits without an error: A cancelled waits for A paid"* ]]
  run -0 monitor orders --status paid shop.events
  [[ $output == *"retrying, next attempt at 14:30"* ]]
  MONITOR_NOW=$((MONITOR_NOW + 4 * 3600000)) run -0 monitor --retrying shop.events
  [[ $output != *"next attempt"* ]]
}

@test "the lists say how often an order is tried now, and have an example for a #" {
  local start
  start=$(date -d '2026-11-22 10:00' +%s000)
  MONITOR_NOW=$((start + 4 * 60000)) monitor --retrying masked.events | grep ', tried about every 2 min, gives up at'
  monitor refused --by-cause masked.events | grep 'tried  *about every 5 min$'
  monitor report --json masked.events >report.json
  jq -e '.retrying_orders.causes[0] | .cause == "# is down" and .example_text == "Sunpay is down"' report.json
  python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/monitor.schema.json" <report.json
}

@test "--retrying takes what its actions take, and the bare word is the same question" {
  run -2 monitor --retrying shop.events --reason PROCESS
  run -2 monitor --retrying shop.events --refusal 'orders/0 @0'
  run -0 monitor --retrying shop.events --order NA
  [[ $output == *"order NA has no failing event that matches"* ]]
  [ "$(ids monitor retrying shop.events)" = A,B,retrying ]
  run -0 monitor order retrying shop.events
  [[ $output == *"orders/0 @3"* && $output != *"orders/0 @0"* ]]
}

@test "the inbox prints commands that select exactly their cause" {
  local list
  monitor refused --by-cause shop.events >inbox
  list=$(sed -n 's/^    list  *//p' inbox | head -n 1)
  [ "$(eval "ids $list")" = A,B ]
  grep -F -- "${list/--retrying/--retry-now}" inbox
  grep -F -- "${list/--retrying/--give-up}" inbox
  monitor report --json shop.events >report.json
  jq -e --arg list "$list" '.retrying_orders.causes[0] | .list == $list and .postponed == 1' report.json
  python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/monitor.schema.json" <report.json
}

@test "the example of a cause does not repeat its title" {
  monitor refused --by-cause first.events | grep -x ' *example  *A paid'
  monitor refused --by-cause masked.events | grep -x ' *example  *A paid: Sunpay is down'
}

@test "repeated deferred lines change no count" {
  local counts='[.received_total, .retrying_orders.orders, .retrying_orders.records, .orders.statuses]'
  [ "$(monitor report --json shop.events | jq -c "$counts")" = "$(monitor report --json first.events | jq -c "$counts")" ]
  monitor sql 'SELECT count(*) AS n FROM events' --json shop.events | jq -e '.n == 4'
}

@test "a dismissal that finds nothing says that the order is retrying" {
  run -1 monitor --dismiss --order A shop.events
  [[ ${#lines[@]} -eq 1 && $output == *"order A is retrying"*"monitor --events shop.events --retrying "* ]]
  run -1 monitor --dismiss --order A --order B --order Z shop.events
  [[ ${#lines[@]} -eq 2 && $output == *"orders A, B are retrying"*"order Z has no open refusal"* ]]
  run -1 monitor --dismiss --cause X2 shop.events
  [[ $output == *"order B is retrying"* && $output != *"order A"* ]]
  run -1 monitor --dismiss --order Z shop.events
  [[ $output != *retrying* ]]
}

@test "a single order shows the values of its error, but its cause and the output for programs keep the mask" {
  monitor --retrying masked.events | grep -F '@0: Sunpay is down'
  monitor report --size 120x40 masked.events | grep ' A  *retrying: Sunpay is down'
  run -0 monitor order A masked.events
  [[ $output == *'@0: Sunpay is down'* && $output != *'# is down'* ]]
  run -0 monitor refused --by-cause masked.events
  [[ $output == *'1 retrying: # is down'*'A paid: Sunpay is down'*"--summary '# is down'"* ]]
  monitor --retrying masked.events --json | jq -e '.summary == "# is down"'
  monitor --retrying masked.events --csv | grep -F ',"# is down",'
  monitor orders masked.events --csv | grep -F ',"# is down"'
}

@test "the screen has a row for each HTTP status, whose list and give-up have no other status" {
  command -v tmux >/dev/null || skip "tmux is not installed"
  unset MONITOR_NOW
  PYTHONPATH=$ROOT/tests/support python3 - <<'END'
import time, shop
from retrying_shop import RetryingShop

journal, tracker = shop.Journal(), RetryingShop(first_offset=3)
for n, status in enumerate((422, 500, 500)):
    journal.event(time.time(), {"id": f"SO-{n}", "status": "paid"}, f"answered {status}")
for n, status in enumerate((502, 503, 503)):
    tracker.defer(f"TO-{n}", "paid", f"answered {status}")
END
  tmux -u -S terminal -f /dev/null new-session -d -x 100 -y 30 monitor --act
  wait_for screen_shows 'q Quit'
  press '1 +answered 422' x
  press 'retrying: answered 503 .* 2 orders' G Enter
  screen_shows 'TO-1 .* paid is retrying'
  press '1 +answered 422' Escape
  press '2 failing events' X
  press 'X Give up' Escape
  press 'answered 422 .* 1 refusal' g Enter
}

@test "the screen does not call retrying orders refused" {
  run -0 monitor report --size 120x40 shop.events
  [[ $output == *'x Retrying'* && $output != *'x Refused'* ]]
}

@test "the screen does not say that there are no orders if they have no totals" {
  jq -nc '{timestamp: "2026-11-22T10:59:50.000Z", event_type: "message.received", kafka_topic: "orders", kafka_partition: 0,
    kafka_offset: 0, deserialized: true, outcome: "processed", order_id: "A", order_full: {id: "A"}, end: "0/0"}' >done.events
  monitor report --size 120x40 done.events | grep 'last 60 s  1 event '
}

@test "the screen counts retries next to the success rate, and not next to the refusals" {
  jq -nc '{timestamp: "2026-11-22T10:59:50.000Z", event_type: "message.received", kafka_topic: "orders", kafka_partition: 0,
    kafka_offset: 0, deserialized: true, outcome: "processed", attempts: 3, end: "0/0"}' >done.events
  monitor report --size 120x40 done.events >screen
  grep 'success rate .*, 2 retries in 15 min' screen
  grep 'refused (DLQ)  0 in 15 min  ' screen
}
