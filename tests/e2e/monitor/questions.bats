#!/usr/bin/env bats
# The user's own questions: monitor --status and --sql, and the choice of refusals by --exact-cause. Without Kafka.

# bats and the helpers set the variables that shellcheck reports as unset; another shell uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/lines

# event TIME OFFSET ID STATUS TOTAL CUSTOMER [ERROR]: prints a journal line of 23 December. With an error, it is a refusal.
event() {
  jq -nc --arg at "2026-12-23T$1:00.000Z" --argjson offset "$2" --arg id "$3" --arg status "$4" --argjson total "$5" \
    --arg customer "$6" --arg error "${7-}" '
    {timestamp: $at, event_type: "message.received", kafka_topic: "shop", kafka_partition: 0, kafka_offset: $offset,
     deserialized: true, kafka_key: $id, outcome: "processed", attempts: 1, latency_ms: 0, order_id: $id,
     order_status: $status, order_customer: $customer, order_total: $total, order_currency: "EUR"} +
    if $error == "" then {} else {outcome: "dead_lettered", reason: "PROCESS", error: $error,
      dlq: {topic: "shop-dlq", partition: 0, offset: $offset}} end + {end: "0/\($offset)"}'
}

# Orders a and b are paid, and c is delivered. The payments of d and e were refused.
setup() {
  cd "$BATS_TEST_TMPDIR" || return
  export TZ=UTC MONITOR_NOW=1798027200000 PATH=$ROOT/bin:$PATH # 2026-12-23 12:00:00
  {
    event 07:00 0 b created 7 C2
    event 07:10 1 a created 12.5 C1
    event 07:20 2 c paid 5 C1
    event 08:00 3 a paid 12.5 C1
  } | gzip >tracker.events.1.gz
  {
    event 09:00 4 b paid 7 C2
    event 09:10 5 c delivered 5 C1
    event 10:00 6 d created 1 '=1+1'
    event 10:10 7 e created 2 'Smith, "J"'
    event 11:00 8 d paid 1 '=1+1' timeout
    event 11:10 9 e paid 2 'Smith, "J"' 'timeout after charging the card'
  } >tracker.events
}

open_refusals() {
  monitor --refused --json | jq -r 'select(.open).id' | sort | paste -sd ' '
}

@test "--status lists the orders that are in a status now, the oldest first" {
  run -0 --separate-stderr monitor --orders --status paid
  diff - <(echo "$output") <<'END'
a  paid  since 2026-12-23 08:00 (4 h 0 min, usual over 1 h 50 min)   12.50 EUR   C1
b  paid  since 2026-12-23 09:00 (3 h 0 min, usual over 1 h 50 min)   7.00 EUR   C2
END
  [ "$(monitor --orders --status PAID --json | jq -sc 'map([.id, .total + 0])')" = '[["a",12.5],["b",7]]' ]
  [ "$(monitor --orders --status delivered --json | jq -r .id)" = c ]
}

@test "a status that is empty now gives an empty list, and one that never was gives an error" {
  event 11:20 10 a shipped 12.5 C1 >>tracker.events
  event 11:30 11 a delivered 12.5 C1 >>tracker.events
  run -0 monitor --orders --status shipped --json
  [ -z "$output" ]
  run -1 --separate-stderr monitor --orders --status payed
  [ -z "$output" ]
  [[ $stderr == "monitor: no order has had the status payed; the statuses are: "*paid* ]]
  run -2 monitor --status paid
}

@test "--sql prints a table, JSON or CSV" {
  local query='SELECT id, customer, total FROM orders WHERE is_refused ORDER BY id'
  run -0 monitor --sql 'SELECT status, count(*) AS n, sum(total) AS value FROM orders WHERE is_open GROUP BY 1'
  diff - <(echo "$output") <<'END'
status   n  value
created  2    3.0
paid     2   19.5
END
  monitor --sql "$query" --json | jq -se '. == [{id: "d", customer: "=1+1", total: 1}, {id: "e", customer: "Smith, \"J\"", total: 2}]'
  # A spreadsheet must not take a customer's name for a formula.
  monitor --sql "$query" --csv | python3 -c '
import csv
rows = list(csv.reader(open(0, encoding="utf-8-sig", newline="")))
assert rows == [["id", "customer", "total"], ["d", "\x27=1+1", "1.0"], ["e", "Smith, \"J\"", "2.0"]], rows'
  [ "$(monitor --sql 'SELECT NULL AS nothing_known' --json)" = '{"nothing_known":null}' ]
  [ -z "$(monitor --sql 'SELECT * FROM services' --json)" ]
  run -2 monitor --sql "$query" --csv --json
  run -2 monitor --csv
  run -2 monitor --sql "$query" --orders
}

@test "the views agree with the reports, and follow the journal and the dismissals" {
  [ "$(monitor --sql "SELECT time FROM events WHERE order_id = 'a' ORDER BY 1" --json | jq -r .time)" = \
    "$(monitor --order a --json | jq -r .timestamp)" ]
  [ "$(monitor --sql 'SELECT count(*) AS n FROM orders WHERE is_open' --json | jq .n)" = "$(monitor --orders --json | jq .open)" ]
  states() { monitor --sql 'SELECT * FROM refusals ORDER BY order_id' --json | jq -sc 'map([.order_id, .state, .dead_letter])'; }
  [ "$(states)" = '[["d","refused","shop-dlq/0 @8"],["e","refused","shop-dlq/0 @9"]]' ]
  monitor --dismiss --order d
  event 11:20 10 e paid 2 C3 >>tracker.events
  [ "$(states)" = '[["d","dismissed","shop-dlq/0 @8"],["e","refused","shop-dlq/0 @9"]]' ]
  monitor --dismiss --perhaps-corrected
  [ -z "$(open_refusals)" ]
}

@test "a wrong query is a usage error that names the mistake" {
  run -2 --separate-stderr monitor --sql 'SELECT colour FROM orders'
  [ -z "$output" ]
  [[ $stderr == "monitor: --sql: no such column: colour; the views are orders, events, refusals, services, actions and fields" ]]
  run -2 monitor --sql 'SELEKT 1'
  [[ $output == *'"SELEKT": syntax error'* ]]
  run -2 monitor --sql ''
  # This one fails only at its second row.
  run -2 --separate-stderr monitor --sql 'SELECT 1 UNION ALL SELECT abs(-9223372036854775807 - 1)'
  [ -z "$output" ]
}

@test "a query changes neither the store nor another file" {
  local query before
  before=$(monitor --sql 'SELECT * FROM orders' --json)
  for query in 'DELETE FROM orders' 'DELETE FROM order_rows' 'DROP TABLE lines' 'CREATE TABLE mine (a)' \
    'SELECT 1; DELETE FROM order_rows' 'WITH x AS (SELECT 1) DELETE FROM order_rows RETURNING id' \
    'PRAGMA user_version = 0' 'COMMIT' "ATTACH 'other.db' AS other" "VACUUM INTO 'other.db'"; do
    run -2 --separate-stderr monitor --sql "$query"
    [[ -z $output && $stderr == "monitor: --sql: "* ]]
  done
  [ ! -e other.db ]
  [ "$(monitor --sql 'SELECT * FROM orders' --json)" = "$before" ]
}

@test "--exact-cause selects one cause, and --cause each that contains the text" {
  run -1 monitor --dismiss --exact-cause time
  run -0 bash -c "$(monitor --refused --by-cause --json | jq -r 'select(.cause == "timeout").dismiss')"
  [ "$(open_refusals)" = e ]
  run -0 monitor --dismiss --cause time
  [ -z "$(open_refusals)" ]
  run -0 monitor --reopen --exact-cause timeout
  [ "$(open_refusals)" = d ]
  run -2 monitor --exact-cause timeout
  [[ $output == *"--exact-cause needs monitor failures, monitor refused, monitor retrying, --dismiss, --reopen, --give-up or --retry-now" ]]
}

@test "a dismissal takes only ids, and names each id and position that matches nothing" {
  event 11:20 10 f paid 3 C3 timeout | jq -c '{order_number: "N7"} + .' >>tracker.events
  [ "$(monitor --refused --order N7 --json | jq -r .id)" = f ]
  run -0 --separate-stderr monitor --dismiss --order d --order N7 --order a
  [ "$stderr" = "monitor: order N7 has no open refusal that matches
monitor: order a has no open refusal that matches" ]
  run -0 --separate-stderr monitor --reopen --refusal 'shop-dlq/0 @8' --refusal 'shop-dlq/0 @9'
  [ "$stderr" = "monitor: position shop-dlq/0 @9 has no dismissed refusal that matches" ]
  run -2 monitor --dismiss --open
  run -0 monitor --dismiss --customer 'Smith, "J"' --max-total 2
  [ "$(monitor --refused --open --json | jq -r .id | xargs)" = "f d" ]
}

@test "an empty --service selects the refusals whose service is not known" {
  run -1 monitor --dismiss --cause time --service billing
  run -0 monitor --dismiss --cause time --service ''
  [ -z "$(open_refusals)" ]
}

# read_only COMMAND...: runs it as in a read-only container. Only the folder "cache" can be written.
read_only() {
  mkdir -p cache
  env -u TMPDIR unshare --mount --propagation private bash -ec '
    mount --bind cache cache
    for folder in "$PWD" /var/tmp /tmp; do
      mount --rbind "$folder" "$folder"
      mount -o remount,bind,ro "$folder"
    done
    cd "$PWD"
    "$@"' _ "$@"
}

# SQLite needs a file only for what does not fit into its cache, so the journal is large.
@test "a read-only container needs no temporary folder, with or without a volume for the store" {
  can_mount || skip "nothing can be mounted here"
  local folder
  rm tracker.events.1.gz
  journal 130000 3 >tracker.events
  for folder in cache nowhere; do
    run -0 --separate-stderr read_only env MONITOR_INDEX_FOLDER="$folder" monitor --sql 'SELECT count(*) AS n FROM events' --json
    [ "$output" = '{"n":117000}' ] # each tenth record has no id
  done
}
