#!/usr/bin/env bats
# The commands of monitor.md, alarms.md and http.md, on the journal of a made-up shop. The monitor needs no Kafka.

# bats and the helpers set the variables, and `replaces` evaluates what is in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/checkout
load ../../support/manual

setup() {
  checkout=$BATS_TEST_TMPDIR/shop
  mkdir -p "$checkout/fakes"
  cd "$checkout" || return
  ln -s "$ROOT/bin" "$ROOT/docs" .
  fakes=$checkout/fakes
  PATH=$fakes:$PATH
  python3 "$ROOT/tests/support/shop.py" tracker 3 400
  # The page needs an order that was refused, and one that has been paid for hours.
  PYTHONPATH=$ROOT/tests/support python3 -B - <<'END'
import time, shop
journal = shop.Journal()
journal.ends["shop"] = len(open("tracker.events").readlines())
order = {"id": "SO-13297", "customer": "C-1", "email": "one@shop.example", "total": 5, "currency": "EUR"}
journal.event(time.time() - 5 * shop.HOUR, order | {"status": "paid"})
journal.event(time.time(), order | {"status": "packed"}, "address has no postcode")
END
  port=$(reserve_port)
}

@test "monitor.md" {
  local chat
  prints '* failures *' 'address has no postcode'
  prints '*order SO-13297' '^order SO-13297 .* paid since .* packed .* refused .*address has no postcode'
  prints '*orders' '^status +open +value +usual wait +oldest +overdue'
  before './bin/monitor overdue' "example yaml docs/guides/monitor.md 'Find out why an order is stuck' >config.yaml"
  prints './bin/monitor overdue' 'SO-13297  paid  since .*, limit 4 h 0 min\) .*refused'
  prints '*--note ?asked*' '^order SO-13297 has your note'
  prints '*--close*' '^order SO-13297 closed, 1 refusal dismissed'

  prints '*FROM refusals*' 'day +cause +refusals.*address has no postcode +[1-9]'
  prints '*WHERE is_overdue*' 'customer +total +currency.*C-[0-9]+ +[0-9.]+ +EUR'
  prints '*--csv*' 'hour.?,.?events.*:00.?,[1-9]'
  prints './bin/monitor incidents' 'needs 8 days of history'

  chat=$(reserve_port)
  start_in_background chat.out python3 "$ROOT/tests/support/chat_server.py" "$chat"
  wait_for connects "127.0.0.1:$chat"
  echo "http://127.0.0.1:$chat/hook" >webhook.url
  export MONITOR_NOTIFY_AFTER_SECONDS=0 MONITOR_STALE_SECONDS=3600
  replaces 9464 "$port"
  prints ./bin/monitor 'health: +WARN' # without a terminal; terminal.bats has the screen
  endless '*--listen*'
  prints '*--listen 9464' 'serving /metrics and /health'
  prints '*page_key*' 'serving /, /metrics and /health'
  prints '*--test-message*' 'The chat answers 200'
  prints '*page_url*' 'serving'
  exits './bin/monitor --check' 1
  prints './bin/monitor --check' '^WARN .* See docs/reference/alarms.md#[a-z]+ \| rate='
  follow docs/guides/monitor.md
}

@test "alarms.md: the script for cron reports a refusal once, and why the monitor cannot run" {
  export MONITOR_STALE_SECONDS=3600
  fake mail '{ echo "$*"; cat; } >mailed'
  touch check report # the names of these questions would now mean journals
  follow docs/reference/alarms.md 'Alarms by e-mail'
  grep -qx -- '-s Orders: WARN you@example.com' mailed
  grep -q '^health: ' mailed
  rm mailed
  sh alarm.sh
  [ ! -e mailed ]
  echo 'monitr: {}' >config.yaml
  sh alarm.sh
  grep -q 'Orders: UNKNOWN' mailed
  grep -q monitr mailed
}

@test "paths.md: an export with local amounts and times" {
  printf '\357\273\277' >export.csv
  printf '%s\r\n' 'Order No;Status;Total;Updated' '00101;paid;1.214,50;08.01.2027 09:01' '00102;new;1.214;08.07.2026 09:01' \
    ';;;' >>export.csv
  prints '*--detect*' 'time_path: Updated.*total_path: Total'
  follow docs/reference/paths.md 'Local amounts and times'
  run -0 jq -r '[."Order No", .Total, (.Updated | todate)] | join(" ")' orders.jsonl
  [ "$output" = $'00101 1214.50 2027-01-08T08:01:00Z\n00102 1214 2026-07-08T07:01:00Z' ]
  for row in '59.90;08.01.2027 09:01' '1,214.50;08.01.2027 09:01' '5,00;' '5,00;01/08/2027'; do
    printf '%s\n' 'Total;Updated' "$row" >export.csv
    run -1 sh -c "$(example sh docs/reference/paths.md 'Local amounts and times')"
    [[ $output == *'assertion failed at NR=1'* ]]
  done
}

@test "http.md" {
  replaces 9464 "$port"
  keeps_running '*--listen*'
  prints '*--listen*' serving
  before 'curl *' 'wait_for lists_paid_orders'
  prints 'curl *' '"count": [1-9].*"status": "paid"'
  follow docs/reference/http.md
}

lists_paid_orders() {
  curl -s "http://127.0.0.1:$port/list?status=paid&key=$MONITOR_PAGE_KEY" | jq -e '.count > 0' >/dev/null
}

@test "alarms.md has each alert of Prometheus, and each runbook leads to a heading" {
  local name alerts=$ROOT/deploy/prometheus/alerts.yml
  diff <(sed -n 's/^ *- alert: //p' "$alerts") <(sed -n 's/^| `\(Order[A-Za-z]*\)`.*/\1/p' docs/reference/alarms.md)
  [ "$(grep -c '^ *- alert: ' "$alerts")" -eq "$(grep -c '^ *runbook: .*/alarms.md#' "$alerts")" ]
  while read -r name; do
    grep -qix "## ${name//-/ }" docs/reference/alarms.md || fail "no heading for $name"
  done < <(sed -n 's/^ *runbook: .*#\([a-z-]*\)"$/\1/p' "$alerts")
}
