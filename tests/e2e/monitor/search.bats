#!/usr/bin/env bats
# Finding an order by monitor.fields, and the store as users meet it. Without Kafka.
# model_store.bats checks that no fault of the store changes an answer.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

KEY=0123456789abcdef
export MONITOR_FIELDS='E-mail=customer.email, Parcel=shipment.code'

# Five days of the benchmark's shop, with the orders SO-0-0 to SO-4-299.
setup_file() {
  "$ROOT/tests/support/month_shop.py" --orders-a-day 300 --days 5 --values "$BATS_FILE_TMPDIR/shop"
}

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  cp -r "$BATS_FILE_TMPDIR/shop" shop
  export MONITOR_EVENTS_FILE=shop/trace.events
  port=$(reserve_port)
}

teardown() {
  end_background
}

listen() {
  MONITOR_PAGE_KEY=$KEY start_in_background out "$ROOT/bin/monitor" --listen "$port"
  wait_for connects "127.0.0.1:$port"
}

ask() { # ID: writes the answer to the file `answer`
  is_answered() {
    [ "$(curl -sS -G -H 'Accept: application/json' -d "key=$KEY" --data-urlencode "id=$1" -o answer -w '%{http_code}' \
      "http://127.0.0.1:$port/order")" != 202 ]
  }
  wait_for is_answered "$1"
}

@test "an order shows the fields of monitor.fields and is found by them; without the setting neither" {
  local email
  email=$("$ROOT/bin/monitor" --order SO-2-77 --json | jq -rs '.[0].order_full.customer.email')
  run -0 "$ROOT/bin/monitor" --order SO-2-77
  [ "${lines[1]}" = "E-mail $email" ]
  run -0 "$ROOT/bin/monitor" --order "${email^^}"
  [ "${lines[0]}" = "E-mail ${email^^}" ]
  [[ $output =~ " SO-2-77 "\ +delivered ]]
  listen
  ask SO-2-77
  jq -e --arg email "$email" '.fields == [{name: "E-mail", value: $email}]' answer
  ask "$email"
  jq -e '.field == "E-mail" and any(.events[]; .id == "SO-2-77")' answer
  MONITOR_FIELDS='' run -0 "$ROOT/bin/monitor" --order SO-2-77
  [[ $output != *shop.example* ]]
  MONITOR_FIELDS='' run -1 "$ROOT/bin/monitor" --order "$email"
  MONITOR_FIELDS=customer.email run -2 "$ROOT/bin/monitor" --order SO-2-77
  [[ $output == *NAME=PATH* ]]
}

@test "the page builds the store in the cache, for its owner alone, and writes nothing beside the journals" {
  listen
  ask SO-2-77
  jq -e '.events | length == 5' answer
  [ "$(find "$CACHE_DIRECTORY" -name '*.db' | wc -l)" -eq 1 ]
  [ -z "$(find "$CACHE_DIRECTORY" -perm /077)" ]
  diff -r shop "$BATS_FILE_TMPDIR/shop"
  run -0 "$ROOT/bin/monitor" --index
  [ -z "$output" ]
}

@test "with --since the page and /health answer while a long history is read" {
  zcat shop/trace.events.4.gz | grep -m 1 trace.record >line
  yes "$(cat line)" | head -n 5000 | gzip >member
  for _ in {1..300}; do cat member; done >shop/trace.events.4.gz # 1.5 million lines
  MONITOR_PAGE_KEY=$KEY start_in_background out "$ROOT/bin/monitor" --listen "$port" --since 30d
  wait_for connects "127.0.0.1:$port"
  run -0 curl -sS -w '%{http_code}' "http://127.0.0.1:$port/health"
  [[ $output == "UNKNOWN reading history, "*" %"?503 ]]
  run -0 curl -sS -w '%{http_code}' "http://127.0.0.1:$port/overdue?key=$KEY"
  [[ $output == '{"percent":'*202 ]]
  curl -fsS "http://127.0.0.1:$port/json?key=$KEY" | jq -e '.health == "unknown" and any(.notes[]; .note == "progress")'
  end_background
  rm shop/trace.events.4.gz
  MONITOR_PAGE_KEY=$KEY start_in_background out "$ROOT/bin/monitor" --listen "$port" --since 30d
  wait_for curl -fsS "http://127.0.0.1:$port/metrics"
}

@test "without a folder that can be written, the page says so and answers" {
  touch file
  MONITOR_INDEX_FOLDER=file/index listen
  wait_for grep -q 'the store cannot be written, so a temporary one is used: ./file/index/.*: Not a directory' out
  ask SO-2-77
  jq -e '.events | length == 5' answer
  MONITOR_INDEX_FOLDER=file/index run -1 "$ROOT/bin/monitor" --index
  MONITOR_INDEX_FOLDER=- run -2 "$ROOT/bin/monitor" --index
  [ ! -e "$CACHE_DIRECTORY" ]
}
