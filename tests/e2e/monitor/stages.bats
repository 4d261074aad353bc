#!/usr/bin/env bats
# monitor --orders and --overdue, and the same on the screen: which orders are open, and since when. Without Kafka.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  export TZ=UTC LC_ALL=C.UTF-8 MONITOR_NOW=1798027200000 # 2026-12-23 12:00:00
  monitor="$ROOT/bin/monitor"
  terminal="stages-$BATS_TEST_NUMBER-$$"
}

teardown() {
  "$ROOT/tests/support/close_tmux.sh" -L "$terminal"
}

# screen_shows TEXT: one blank stands for any number, since columns spread with the width.
screen_shows() {
  tmux -L "$terminal" capture-pane -p | tr -s ' ' | grep -qF -e "$1"
}

# event TIME OFFSET ID STATUS [TOTAL [CUSTOMER]]: prints a journal line of 23 December.
event() {
  printf '{"timestamp":"2026-12-23T%s:00.000Z","event_type":"message.received","kafka_topic":"shop","kafka_partition":0,"kafka_offset":%d,"deserialized":true,"kafka_key":"%s","outcome":"processed","attempts":1,"latency_ms":0,"order_id":"%s","order_status":"%s","order_customer":"%s","order_total":%s,"order_currency":"EUR","end":"0/%d"}\n' \
    "$1" "$2" "$3" "$3" "$4" "${6-C1}" "${5-10}" "$2"
}

# Order a is paid since 08:00, b is created since 11:50, c is delivered.
shop() {
  mkdir -p eu us
  {
    event 07:00 0 a ORDER_CREATED
    event 07:30 1 c ORDER_CREATED 5
  } | gzip >eu/tracker.events.2.gz
  event 08:00 2 a PAYMENT_RECEIVED 12.5 C7 >eu/tracker.events.1
  event 11:50 4 b ORDER_CREATED 7 >eu/tracker.events
  event 09:00 3 c ORDER_DELIVERED 5 >us/tracker.events
}

@test "orders count once, from several journals, rotated and compressed files" {
  shop
  run -0 --separate-stderr "$monitor" --orders eu/tracker.events us/tracker.events
  diff - <(echo "$output") <<'END'
status                 open         value  usual wait       oldest  overdue
created                   1      7.00 EUR  1 h 15 min       10 min        0
payment received          1     12.50 EUR           -    4 h 0 min        0
open                      2     19.50 EUR           -    4 h 0 min        0
today 1 delivered
finished in all: 1 done
most orders never left these statuses: payment received; if orders end there, set order.final_statuses to: payment received, delivered, completed, complete, closed, done, finished, fulfilled, cancelled, canceled, refunded, rejected, declined, expired, abandoned, voided, archived
END
  "$monitor" --orders --json 'us/*' eu/tracker.events >table
  jq -e '[.orders, .open, .done, .since] == [3, 2, 1, "2026-12-23T07:00:00.000Z"]' table
  jq -e '.steps == [{from: "ORDER_CREATED", to: "PAYMENT_RECEIVED", count: 1},
                    {from: "ORDER_CREATED", to: "ORDER_DELIVERED", count: 1}]' table
  "$monitor" --json us/tracker.events eu/tracker.events | jq .orders | diff - <(jq . table)
  "$monitor" --json eu/tracker.events | jq -e '.received_total == 1 and .orders.orders == 3'
}

# log_line EVENT PARTITIONS: prints a log line of a tracker that has so many of two partitions.
log_line() {
  jq -nc --arg event "$1" --argjson count "$2" '{timestamp: "2026-12-23T11:59:00.000Z", level: "INFO", event: $event,
    message: "", service: "order-tracker", metadata: {lag: 0, topic_partitions: 2,
    partitions: [range($count) | {partition: ., offset: 1, high_watermark: 1, lag: 0}]}}'
}

@test "today begins at midnight, also on the days on which the clocks change" {
  event 00:00 0 a DELIVERED >tracker.events
  event 00:00 1 b DELIVERED >>tracker.events
  sed -i '1s/12-23T00:00/03-28T22:30/; 2s/12-23T00:00/03-28T23:30/' tracker.events
  TZ=Europe/Berlin MONITOR_NOW=1774789200000 run -0 "$monitor" --orders --json # 29 March, 15:00
  jq -e '.statuses[0].today == 1' <<<"$output"
}

@test "long statuses that begin alike differ on the screen" {
  event 11:00 0 a 'warten auf Zahlungseingang' >tracker.events
  event 11:00 1 b 'warten auf Zahlungsbestätigung' >>tracker.events
  run -0 "$monitor" --once --size 120x32
  [[ $output == *"│ warten auf zahlungsbestät"*"│ warten auf zahlungseingan"* ]]
}

@test "the table keeps its frame in the narrow window of a phone" {
  shop
  tmux -L "$terminal" -f /dev/null new-session -d -x 45 -y 20 "$monitor" eu/tracker.events us/tracker.events
  wait_for screen_shows 'q Quit'
  tmux -L "$terminal" send-keys v
  wait_for screen_shows '[Orders]'
  tmux -L "$terminal" capture-pane -p | grep -E '^│ STATUS +OPEN +OVERDUE .* │$'
}

@test "the partitions of a tracker that has stopped are no longer seen here, unless nobody runs" {
  shop
  log_line tracker.stopped 1 >us/tracker.log
  log_line tracker.metrics 1 >eu/tracker.log
  "$monitor" --orders eu/tracker.events us/tracker.events | grep "lacks 1 of 2 partitions"
  log_line tracker.stopped 1 >eu/tracker.log
  "$monitor" --orders eu/tracker.events us/tracker.events | grep -x "today 1 delivered"
}

@test "a journal that is not there is an error, not an empty list" {
  for list in --orders --overdue; do
    run -1 --separate-stderr "$monitor" "$list" nowhere.events
    [[ $stderr == "monitor: nowhere.events not found; "* ]]
  done
}

@test "what waits longer than order.overdue_after is listed and makes --check warn" {
  shop
  export MONITOR_NOW=1798026630000 # 11:50:30
  [ -z "$("$monitor" --overdue --json eu/tracker.events)" ]
  run -0 "$monitor" --check eu/tracker.events
  export ORDER_OVERDUE_AFTER='paid 1h, payment received 2h'
  run -0 --separate-stderr "$monitor" --overdue eu/tracker.events
  [ "$output" = "a  payment received  since 2026-12-23 08:00 (3 h 51 min, limit 2 h 0 min)   12.50 EUR   C7" ]
  [[ $stderr == *"monitor: not judged: "*" (oldest "*"): order.overdue_after has no limit for it"* ]] || fail "$stderr"
  "$monitor" --overdue --json eu/tracker.events |
    jq -e '[.id, .status, .waits_ms, .limit_ms, .usual_ms, .customer, .total, .currency] ==
           ["a", "PAYMENT_RECEIVED", 13830000, 7200000, null, "C7", 12.5, "EUR"]'
  run -1 "$monitor" --check eu/tracker.events
  [[ $output == "WARN overdue 1 order is overdue: a, payment received 3 h 51 min ago. See "*"docs/reference/alarms.md#overdue |"* ]]
}

@test "the screen shows the statuses, their orders and the story of one" {
  shop
  tmux -L "$terminal" -f /dev/null new-session -d -x 80 -y 24 "$monitor eu/tracker.events us/tracker.events"
  wait_for screen_shows 'payment received 1 '
  tmux -L "$terminal" send-keys v
  wait_for screen_shows 'USUAL WAIT'
  tmux -L "$terminal" send-keys j j Enter
  wait_for screen_shows '4 h 0 min 08:00:00 12.50 EUR C7'
  tmux -L "$terminal" send-keys h
  wait_for screen_shows 'order a'
  tmux -L "$terminal" send-keys q
}

@test "a filter opens its list on the screen, which says how to act" {
  shop
  run -2 "$monitor" --waits-for mail --cause stock
  [[ $output == *'select only orders'* ]]
  tmux -L "$terminal" -f /dev/null new-session -d -x 80 -y 24 "$monitor --customer C7 eu/tracker.events us/tracker.events"
  wait_for screen_shows '12.50 EUR C7'
  screen_shows 'Orders: --customer'
  tmux -L "$terminal" send-keys Enter S
  wait_for screen_shows 'start the monitor with --act --order '
  for group in eu us; do
    jq -c --arg group $group '.group = $group' "$ROOT"/tests/released/0.9.0-*/inbox/tracker.events.state >$group/tracker.events.state
  done
  tmux -L "$terminal" send-keys S
  wait_for screen_shows 'read-only: a monitor acts for only one consumer group'
  run -2 "$monitor" --act eu/tracker.events us/tracker.events
  [[ $output == *'--act: a monitor acts for only one consumer group, but eu/tracker.events belongs to eu,'* ]]
}

@test "with --act, an id or overdue opens its orders on the screen" {
  shop
  tmux -L "$terminal" -f /dev/null new-session -d -x 80 -y 24 \
    "$monitor --act C7 --color never --events eu/tracker.events; $monitor --act overdue eu/tracker.events"
  wait_for screen_shows 'Search: C7'
  tmux -L "$terminal" send-keys q
  wait_for screen_shows 'Orders: --overdue'
}
