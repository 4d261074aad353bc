#!/usr/bin/env bats
# Finding an order by monitor.fields, and the index as users meet it. Without Kafka.
# tests/unit/monitor/index/test_index.c compares the answers with and without an index in more cases.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

KEY=0123456789abcdef
export MONITOR_FIELDS='E-mail=customer.email, Parcel=shipment.code'

# Five days of the benchmark's shop, with the orders SO-100000 to SO-101499.
setup_file() {
  mkdir "$BATS_FILE_TMPDIR/shop"
  (cd "$ROOT/tests/bench" && python3 -B -c 'import sys, month_shop as m; m.Shop(m.Path(sys.argv[1]), 300, 5).write()' "$BATS_FILE_TMPDIR/shop")
}

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  cp -r "$BATS_FILE_TMPDIR/shop" shop
  export MONITOR_EVENTS_FILE=shop/tracker.events
  port=$(random_free_port)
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

answers() {
  local id
  for id in SO-100000 SO-100777 SO-101499 SO-10077 C7 c7@shop.example nobody; do
    "$ROOT/bin/monitor" --order "$id" 2>&1 || echo "status $?"
  done
  "$ROOT/bin/monitor" --refused
}

indexes() {
  find "$CACHE_DIRECTORY" -name '*.db' | wc -l
}

@test "an order shows the fields of monitor.fields and is found by them; without the setting neither" {
  local email
  email=$("$ROOT/bin/monitor" --order SO-100777 --json | jq -rs '.[0].order_full.customer.email')
  run -0 "$ROOT/bin/monitor" --order SO-100777
  [ "${lines[1]}" = "E-mail $email" ]
  run -0 "$ROOT/bin/monitor" --order "${email^^}"
  [ "${lines[0]}" = "E-mail ${email^^}" ]
  [[ $output == *" SO-100777  delivered "* ]]
  listen
  ask SO-100777
  jq -e --arg email "$email" '.fields == [{name: "E-mail", value: $email}]' answer
  ask "$email"
  jq -e '.field == "E-mail" and any(.events[]; .id == "SO-100777")' answer
  MONITOR_FIELDS='' run -0 "$ROOT/bin/monitor" --order SO-100777
  [[ $output != *shop.example* ]]
  MONITOR_FIELDS='' run -1 "$ROOT/bin/monitor" --order "$email"
  MONITOR_FIELDS=customer.email run -2 "$ROOT/bin/monitor" --order SO-100777
  [[ $output == *NAME=PATH* ]]
}

@test "the page builds the index in the cache, and builds it again after garbage; the answers stay the same" {
  answers >expected
  [ ! -e "$CACHE_DIRECTORY" ]
  listen
  wait_for grep -q 'the index is complete' out
  [ "$(indexes)" -eq 5 ]
  diff -r shop "$BATS_FILE_TMPDIR/shop"
  answers | diff expected -
  end_background
  find "$CACHE_DIRECTORY" -type f -exec shred -n 1 {} +
  answers | diff expected -
  run -0 "$ROOT/bin/monitor" --index
  [[ $output == "monitor: indexing the journals in $CACHE_DIRECTORY/index"*"the index is complete" ]]
  run -0 "$ROOT/bin/monitor" --index
  [ -z "$output" ]
  answers | diff expected -
}

@test "orders have the lines of a plain scan after kills, after a full disk, and after garbage" {
  "$ROOT/tests/soak/index_soak.py" --folder . --ids 10 --kills 5
}

@test "a traced order is shown without the history if that cannot change its story, and is the same as with it" {
  local id
  rm shop/*
  (cd "$ROOT/tests/bench" && python3 -B -c 'import sys, month_shop as m; m.Shop(m.Path(sys.argv[1]), 200, 5, True).write()' "$OLDPWD/shop")
  sed -i '/"order_id":"SO-100700","order_status":"delivered"/d' shop/tracker.events.1
  export MONITOR_NOW=$(($(date +%s) * 1000))
  for id in SO-100000 SO-100400 SO-100700; do
    "$ROOT/bin/monitor" --order "$id" >"$id.txt"
  done
  grep 'but refused by mail' SO-100000.txt
  grep 'Done: delivered' SO-100400.txt
  grep 'delivered usually follows within' SO-100700.txt
  "$ROOT/bin/monitor" --index
  for id in SO-100000 SO-100400 SO-100700; do
    "$ROOT/bin/monitor" --order "$id" | diff "$id.txt" -
  done
  bytes_read() { # ID
    bash -c '"$0" --order "$1" >/dev/null; sed -n "s/^rchar: //p" /proc/$$/io' "$ROOT/bin/monitor" "$1"
  }
  [ $(($(bytes_read SO-100700) - $(bytes_read SO-100400))) -gt 1000000 ]
}

@test "with --since the page and /health answer while a long history is read" {
  zcat shop/tracker.events.4.gz | head -n 1 >line
  yes "$(cat line)" | head -n 5000 | gzip >member
  for _ in {1..300}; do cat member; done >shop/tracker.events.4.gz # 3 GB
  MONITOR_PAGE_KEY=$KEY start_in_background out "$ROOT/bin/monitor" --listen "$port" --since 30d
  wait_for connects "127.0.0.1:$port"
  run -0 curl -sS -w '%{http_code}' "http://127.0.0.1:$port/health"
  [[ $output == "UNKNOWN reading history, "*" % done"?503 ]]
  run -0 curl -sS -w '%{http_code}' "http://127.0.0.1:$port/overdue?key=$KEY"
  [[ $output == '{"percent":'*202 ]]
  curl -fsS "http://127.0.0.1:$port/json?key=$KEY" | jq -e '.health == "unknown" and any(.notes[]; .note == "progress")'
  end_background
  rm shop/tracker.events.4.gz
  MONITOR_PAGE_KEY=$KEY start_in_background out "$ROOT/bin/monitor" --listen "$port" --since 30d
  wait_for curl -fsS "http://127.0.0.1:$port/metrics"
}

@test "a limit on the size of files is an error of the index, and does not end the monitor" {
  answers >expected
  run -1 prlimit --fsize=10000 "$ROOT/bin/monitor" --index
  [[ $output == *"the index cannot be written: $CACHE_DIRECTORY/index/"* ]]
  [ "$(indexes)" -eq 0 ]
  answers | diff expected -
}

@test "without a folder that can be written, the page says so and answers" {
  touch file
  MONITOR_INDEX_FOLDER=file/index listen
  wait_for grep -q 'the index cannot be written, so searches take longer: ./file/index: Not a directory' out
  ask SO-100777
  jq -e '.events | length == 5' answer
  MONITOR_INDEX_FOLDER=file/index run -1 "$ROOT/bin/monitor" --index
  MONITOR_INDEX_FOLDER=- run -2 "$ROOT/bin/monitor" --index
  [ ! -e "$CACHE_DIRECTORY" ]
}
