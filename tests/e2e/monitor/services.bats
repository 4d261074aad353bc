#!/usr/bin/env bats
# What the monitor makes of a trace: the state of each order at each service, in reports, on the screen and on the page.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/trace

KEY=0123456789abcdef
HOSTILE='<img src=x onerror="document.title=1">'

setup() {
  use_own_trace
  monitor=$ROOT/bin/monitor
}

# refuse OFFSET ID ERROR: writes the dead letter of a payment, as a hand-written service does.
refuse() {
  echo "{\"id\":\"$2\"}" | send "$letters" -H "original-topic=$payments" -H original-partition=0 \
    -H "original-offset=$1" -H "error=$3"
}

# Three orders are paid. Mail has got only the first, and shipping has refused the second.
shop() {
  local topic
  for topic in "$orders" "$payments" "$letters"; do
    create_topic "$topic" 1
  done
  cat >trace.yaml <<END
trace:
  topics:
    $orders: {id_path: id, status: created}
    $payments: {id_path: id, status: paid}
  dead_letter_topics:
    $letters: {source: $payments}
END
  orders_from 1 3 | send "$orders"
  orders_from 1 3 | send "$payments"
  admin commit "$group-payment" "$orders" 0 3
  admin commit "$group-mail" "$orders" 0 1
  admin commit "$group-shipping" "$payments" 0 3
  refuse 1 2 "$1"
}

listen() {
  port=$(reserve_port)
  MONITOR_PAGE_KEY=$KEY start_in_background out "$monitor" --listen "127.0.0.1:$port"
  wait_for connects "127.0.0.1:$port"
}

answers() { # PATH FILTER VALUE: with the prefix of the groups left out
  curl -sS --max-time 60 -b "order-monitor-$port=$KEY" "http://127.0.0.1:$port$1" >answer
  [ "$(jq -c "$2" answer 2>/dev/null | sed "s/$group-//g")" = "$3" ]
}

STATES='[.events[].services[] | "\(.name) \(.state)"]'

# bats test_tags=short
@test "the reports say which service has refused an order, and what waits for each, also from rotated files" {
  shop "address has no postcode"
  "$ROOT/bin/tracker" -q --drain
  run -0 "$monitor" --refused --service shiping --service "$group-mail"
  [[ $output == *"--service shiping: no service has this name"* && $output != *"-mail: no service"* ]]
  run -0 --separate-stderr "$monitor" --services --json
  [ "$(jq -c '[.services[] | [.waiting, .refused, .knows_refusals]]' <<<"$output")" = '[[2,0,false],[0,0,false],[0,1,true]]' ]
  [[ $stderr == "monitor: the tracker of the trace does not run, and has seen nothing since "* ]]
  run -0 --separate-stderr "$monitor" --order 2
  [[ $stderr == *"the trace does not run"* ]]
  [[ ${lines[1]} == "Refused by $group-shipping "*" ago: address has no postcode" ]]
  [[ $output == *"$group-mail "*" waiting for "*" the service has no members"* ]]
  run -0 --separate-stderr "$monitor" --refused --json
  [ "$(jq -c '[.id, .service, .cause, .resent]' <<<"$output")" = "[\"2\",\"$group-shipping\",\"address has no postcode\",null]" ]
  "$monitor" --json | python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/monitor.schema.json"
  "$monitor" --metrics | grep -Fx "order_tracker_service_waiting_records{service=\"$group-mail\"} 2"

  mv "$journal" "$journal.1"
  gzip "$journal.1"
  orders_from 2 2 | send "$payments"
  "$ROOT/bin/tracker" -q --drain
  run -0 --separate-stderr env -u CONFIG_FILE "$monitor" "$journal" --refused
  [ "${lines[-1]}" = "1 refusal, 1 of them sent again" ]
  echo "  ignore_groups: [\"*-mail\"]" >>trace.yaml
  run -0 --separate-stderr "$monitor" --services --json
  [ "$(jq -c '[.services[] | [.waiting, .refused, .sent_again]]' <<<"$output")" = '[[0,0,0],[1,1,1]]' ]
}

@test "--services names the reason if there is no trace" {
  run -1 --separate-stderr "$monitor" --services missing.events
  [[ $stderr == *"missing.events not found"* ]]
  run -1 --separate-stderr "$monitor" --services "$ROOT/tests/released/0.1.0-bc34e8d/stopped/tracker.events"
  [[ $stderr == *"no lines written by a trace"* ]]
}

@test "in a folder with only a trace, each report names the option for it" {
  local report
  unset CONFIG_FILE TRACKER_EVENTS_FILE
  mkdir folder
  cd folder
  touch shop.yaml
  for report in --order=1 --refused --orders --check --services; do
    run ! --separate-stderr "$monitor" "$report"
    [[ $stderr == *"for its trace, add -c shop.yaml"* && $stderr != *"-c trace.yaml"* && $stderr != *"-c FILE"* ]]
  done
  touch tracker.events
  run "$monitor" --orders
  [[ $output != *shop.yaml* ]]
}

@test "a report on an old journal names the trace that runs in the folder" {
  local report plain=(env -u CONFIG_FILE "$monitor")
  shop "address has no postcode"
  cp "$ROOT/tests/released/0.1.0-bc34e8d/stopped/tracker.events" .
  run -0 --separate-stderr "${plain[@]}" --refused
  [[ $stderr != *"add -c"* ]]
  start_tracker
  wait_for has_traced 6
  run -0 --separate-stderr "${plain[@]}" --refused
  [[ $stderr == *"no tracker is writing tracker.events"*"add -c trace.yaml"* && $output != *"add -c"* ]]
  run -1 --separate-stderr "${plain[@]}" --services
  [[ $stderr == *"add -c trace.yaml"* && $stderr != *--discover* ]]
  for report in --check --json --metrics; do
    run "${plain[@]}" "$report"
    [[ $output != *"add -c"* ]]
  done
}

@test "a running monitor follows commits and dead letters, and a service that stays behind becomes an alarm" {
  shop "address has no postcode"
  start_tracker
  listen
  wait_for answers '/order?id=3' "$STATES" '["mail waiting","payment taken","shipping taken"]'
  [ "$(curl -sS -o /dev/null -w '%{http_code}' "http://127.0.0.1:$port/services")" = 401 ]
  run -0 "$monitor" --services
  [[ $output != *"does not run"* ]]
  refuse 2 3 "parcel 3 is too heavy"
  wait_for answers '/order?id=3' "[.holdup, .service, .events[1].services[0].error]" '["refused","shipping","parcel 3 is too heavy"]'
  run -1 "$monitor" --check
  [[ $output == "WARN dlq 2 orders "*"(at $group-"* ]]

  run -2 env MONITOR_NOW=$(($(date +%s%3N) + 20 * 60000)) "$monitor" --check -s monitor.stale_seconds=3600
  [[ $output == "CRIT services The service $group-mail has been stuck since "*", 2 orders wait for it: it has no members"* ]]
  admin commit "$group-mail" "$orders" 0 3
  wait_for answers /services '[.services[].waiting]' '[0,0,0]'
}

@test "the screen leads from a service to the order that it holds up" {
  command -v tmux >/dev/null || skip "tmux is not installed"
  shop "address has no postcode"
  "$ROOT/bin/tracker" -q --drain
  terminal() { tmux -S "$BATS_TEST_TMPDIR/tmux" "$@"; }
  shows() { terminal capture-pane -p | grep -qF -- "$1"; }
  terminal -f /dev/null new-session -d -x 160 -y 40 "$monitor --frames 600"
  wait_for shows "address has no postcode (1)"
  terminal send-keys s j j j d
  wait_for shows "$payments/0: commit 3 since"
  terminal send-keys h
  wait_for shows "Refused by $group-shipping "
  "$ROOT/tests/support/close_tmux.sh" -S "$BATS_TEST_TMPDIR/tmux"
}

@test "the page's lists have the orders that wait for a service, and those that it has refused" {
  shop "$HOSTILE"
  "$ROOT/bin/tracker" -q --drain
  listen
  wait_for answers "/list?waits_for=$group-mail&sort=id" '[.rows[] | .id, .refusal.refused_by]' '["2","shipping","3",null]'
  answers "/list?refused&service=$group-shipping" '[.rows[].refusal.error]' "$(jq -nc --arg e "$HOSTILE" '[$e]')"
  answers /overview "[.statuses[].topic] == [\"$orders\", \"$payments\"]" true
}

@test "--retrying lists what a share group retries, and no other command contradicts it" {
  PYTHONPATH=$ROOT/tests/support python3 -B - <<'END'
import shop, time
journal, now, order = shop.Journal(), time.time(), {"id": "SO-1", "status": "created"}
journal.topics(now - 9, {"orders": []})
journal.traced(now - 8, "orders", order)
journal.record(now - 7, "trace.copy", "retries", order,
               copy={"role": "retry", "topic": "orders", "partition": 0, "offset": 0, "group": "billing"})
journal.traced(now - 6, "orders", order | {"id": "SO-2"}, "mail", "rejected")
journal.file.close()
END
  : >trace.yaml
  run -0 "$monitor" --events tracker.events --retrying --json
  [ "$(jq -c '[.id, .service]' <<<"$(grep '^{' <<<"$output")")" = '["SO-1","billing"]' ]
  run -0 "$monitor" --events tracker.events --retrying --csv
  [[ $output == *SO-1*billing* ]]
  run ! "$monitor" --events tracker.events --give-up --order SO-1
  [[ $output == *"a trace cannot act"* ]]
  run -0 "$monitor" --events tracker.events orders --waits-for mail
  [[ $output == *"other orders may wait for mail"* && $output != *"no service has"* ]]
  run -0 "$monitor" --events tracker.events order SO-1
  [[ $output =~ mail\ +unknown ]]
  run "$monitor" --events tracker.events --once --size 120x36
  [[ $output == *"2 with unknown lag"* && $output != *"none stuck"* ]]
}

@test "with a trace and a tracker, --give-up blames the trace only for an event that a service retries" {
  PYTHONPATH=$ROOT/tests/support python3 -B - <<'END'
import os, shop, time
from journal_lines import append, deferred, record_line, with_end
journal, now = shop.Journal(), time.time()
order, ms = {"id": "SO-1", "status": "created"}, shop.in_ms(now)
journal.topics(now - 9, {"orders": []})
journal.traced(now - 8, "orders", order)
journal.record(now - 7, "trace.copy", "retries", order,
               copy={"role": "retry", "topic": "orders", "partition": 0, "offset": 0, "group": "billing"})
journal.file.close()
os.rename("tracker.events", "trace.events")
line = record_line(ms, "message.received", "shop", 0, 0, 9, order_id="SO-2", outcome="processed", attempts=1)
append("calm.events", with_end(line))
append("failing.events", with_end(deferred(line | {"error": "locked"}, ms + 3600000)))
END
  : >trace.yaml
  for tracker in calm failing; do
    run ! "$monitor" --events trace.events --events "$tracker.events" --give-up --order SO-1
    [[ $output == *"a trace cannot act"* ]]
  done
  run ! "$monitor" --events trace.events --events calm.events --give-up --order SO-2
  [[ $output == *"no failing event matches"* && $output != *"a trace cannot act"* ]]
}
