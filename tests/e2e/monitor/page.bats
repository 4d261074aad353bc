#!/usr/bin/env bats
# The page of monitor --listen: who may see it, and what its routes answer. Without Kafka.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/lines

KEY=0123456789abcdef+/=
HOSTILE='<img src=x onerror="document.title=1">'

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  port=$(reserve_port)
  seq=0
}

teardown() {
  end_background
}

# event MINUTES_AGO ID STATUS [ERROR]: a journal line of partition 0.
event() {
  jq -nc --argjson ago "$1" --arg id "$2" --arg status "$3" --arg error "${4-}" --argjson offset "$((seq++))" '
    (now - 60 * $ago) as $t
    | ($t | strftime("%Y-%m-%dT%H:%M:%S.000Z")) as $at
    | {timestamp: $at, event_type: "message.received", kafka_topic: "shop", kafka_partition: 0, kafka_offset: $offset,
       message_size: 9, deserialized: true, kafka_timestamp_ms: ($t * 1000 | floor), kafka_key: $id}
    + if $error == "" then {outcome: "processed"} else {error: $error, outcome: "dead_lettered", reason: "PROCESS"} end
    + {attempts: 1, latency_ms: 0, order_id: $id, order_status: $status, order_customer: "C7", order_total: 12.5,
       order_currency: "EUR", raw_message: "secret-xy", end: "0/\($offset)"}' >>tracker.events
}

shop() {
  for id in 1 2 3; do
    event 90 "SO-$id" created
  done
  event 80 SO-1 paid
  event 70 SO-2 paid "no VAT number"
  event 60 SO-1 delivered
  event 50 "$HOSTILE" created
  event 40 "$HOSTILE" "$(printf '\u202e')evil\"'"
  event 30 SO-long "$(head -c 10000 /dev/zero | tr '\0' x)"
}

listen() {
  MONITOR_PAGE_KEY=$KEY start_in_background out "$ROOT/bin/monitor" --listen "127.0.0.1:$port" "$@"
  listener=$started_pid
  wait_for connects "127.0.0.1:$port"
  wait_for test -s out
}

get() { # PATH [OPTION]...
  curl -sS --max-time 60 "http://127.0.0.1:$port$1" "${@:2}"
}

status_of() { # PATH [OPTION]...
  get "$1" -o /dev/null -w '%{http_code}\n' "${@:2}"
}

story_of() { # ID: asks until the search has ended
  found() {
    [ "$(get /order -G -d "id=$1" -b "order-monitor-$port=$KEY" -o story -w '%{http_code}')" = 200 ]
  }
  wait_for found "$1"
}

# bats test_tags=short
@test "data needs the key, whatever the address; the page itself, /metrics and /health need none" {
  local path
  shop
  listen
  for path in /json /overdue /refused /overview /list /list.csv '/order?id=SO-1'; do
    [ "$(status_of "$path")" = 401 ]
    [ "$(status_of "$path" -b "order-monitor-$port=0123456789abcdef")" = 401 ]
    [ "$(status_of "$path" -b "order-monitor-$port=$KEY" -X POST -d x)" = 405 ]
    [[ $(status_of "$path" -b "order-monitor-$port=$KEY") = 20[02] ]]
    ! get "$path" | grep SO- || fail "$path shows an order without the key"
  done
  for path in / /page.css /page.js /metrics /health; do
    [[ $(status_of "$path") != 40? ]]
    ! get "$path" | grep SO-1 || fail "$path names an order"
  done
  [ "$(status_of '/?key=wrong')" = 401 ]
  get "/?key=0123456789abcdef%2B/%3D&order=SO%2F1%26x" -D headers -o body
  grep -q $'^Location: ./?order=SO%2F1%26x\r$' headers
  grep -q "^Set-Cookie: order-monitor-[0-9a-f]\{16\}=$KEY; Path=/; HttpOnly; SameSite=Strict" headers
  grep -q "^Content-Security-Policy: default-src 'none'" headers
  grep -q '^X-Content-Type-Options: nosniff' headers
  grep -q '^Referrer-Policy: no-referrer' headers
  get "/?key=0123456789abcdef%2B/%3D&refused" -D headers -o body
  grep -q $'^Location: ./?refused\r$' headers
}

@test "what other programs on the host send along is no obstacle" {
  local long
  shop
  listen
  # Debian 13 has a libmicrohttpd that reads no cookie after such a one.
  [ "$(status_of /json -H "Cookie: prefs={\"theme\":\"dark\"}; a b; order-monitor-$port=$KEY")" = 200 ]
  printf -v long '%08000d' 0
  [ "$(status_of /json -H "Cookie: sso=$long; order-monitor-$port=$KEY" -H "authorization: $long" -H "x-a: $long" -H "x-b: $long")" = 200 ]
}

@test "the story of an order has its events and no payload, and is there for all who ask" {
  shop
  listen
  story_of SO-2
  jq -e '.id == "SO-2" and .customer == "C7" and (.events | length) == 2 and .events[1].error == "no VAT number"' story
  run ! grep secret-xy story
  get /order -G -d 'id=none' -b "order-monitor-$port=$KEY" -o /dev/null
  missing() {
    [ "$(status_of '/order?id=none' -b "order-monitor-$port=$KEY")" = 404 ]
  }
  wait_for missing
}

@test "who asks again and again for the story of an order sees its new events" {
  shop
  listen
  story_of SO-1
  event 0 SO-1 returned
  returned() {
    story_of SO-1
    jq -e '.events[-1].status == "returned"' story
  }
  wait_for returned
}

@test "no page without a key; a short one is refused, and a secret is not printed" {
  start_in_background out "$ROOT/bin/monitor" --listen "127.0.0.1:$port"
  wait_for connects "127.0.0.1:$port"
  [ "$(status_of /)" = 404 ]
  [ "$(status_of /json)" = 404 ]
  port=$(reserve_port)
  MONITOR_PAGE_KEY=short run -2 "$ROOT/bin/monitor" --listen "127.0.0.1:$port"
  [[ $output == *"monitor.page_key: needs 16 to 200 ASCII letters"* ]]
  [[ $(MONITOR_PAGE_KEY=$KEY "$ROOT/bin/monitor" --print-config) != *"$KEY"* ]]
  echo "$KEY" >key
  [[ $(MONITOR_PAGE_KEY="\${file:$PWD/key}" "$ROOT/bin/monitor" --print-config) == *"$PWD/key"* ]]
}

@test "on a terminal it makes a key for this run, and prints the address with it" {
  shop
  start_in_background typescript script -qfc "stty cols 200; exec '$ROOT/bin/monitor' --listen 127.0.0.1:$port" /dev/null
  printed() {
    address=$(grep -o "http://127.0.0.1:$port/?key=[0-9a-f]*" typescript)
  }
  wait_for printed
  curl -sS -L -c cookies -b cookies "$address" -o page
  get /json -b cookies | jq -e '.received_total == 9'
}

@test "behind a proxy that passes everything on, no order is shown without the key" {
  command -v /usr/sbin/nginx >/dev/null || skip "nginx is not installed"
  local outside
  shop
  listen
  outside=$(reserve_port)
  cat >nginx.conf <<END
daemon off; error_log stderr; pid nginx.pid; events {}
http { access_log off; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
  server { listen 127.0.0.1:$outside; location / { proxy_pass http://127.0.0.1:$port; } } }
END
  start_in_background nginx.out /usr/sbin/nginx -p "$PWD" -c nginx.conf
  wait_for connects "127.0.0.1:$outside"
  port=$outside
  [ "$(status_of /metrics)" = 200 ]
  [ "$(status_of /)" = 200 ]
  [ "$(status_of /json)" = 401 ]
  [ "$(status_of '/order?id=SO-1')" = 401 ]
}

@test "in a browser: people's questions are answered, hostile texts are texts, and axe-core finds nothing" {
  command -v chromium-headless-shell >/dev/null || skip "chromium-headless-shell is not installed"
  command -v npm >/dev/null || skip "npm is not installed"
  "$ROOT/tests/support/npm_install.sh" "$ROOT/tests/e2e/monitor/page"
  PYTHONDONTWRITEBYTECODE=1 WAIT_SECONDS=$WAIT_SECONDS MONITOR=$ROOT/bin/monitor "$ROOT/tests/e2e/monitor/page/test_page.py" --failfast
}

@test "a list comes as JSON or as a file for spreadsheets, and an argument that makes no sense is named" {
  local argument
  shop
  listen
  story_of SO-1 # the history has been read
  get '/list?status=CREATED&status=order.delivered&sort=-id&rows=2' -b "order-monitor-$port=$KEY" |
    jq -e '.count == 3 and [.rows[] | .id, .refusal.error] == ["SO-3", null, "SO-2", "no VAT number"]'
  get '/list?status=none' -b "order-monitor-$port=$KEY" | jq -e '.count == 0'
  get '/list.csv?refused&decimal_comma&utc_offset=-210' -b "order-monitor-$port=$KEY" -D headers -o list.csv
  grep -q '^Content-Disposition: attachment; filename=refused.csv' headers
  grep -q $'^\xef\xbb\xbf"Order";"Status";"Refused (UTC-03:30)";' list.csv
  grep -q $'^"SO-2";"paid";[-0-9 :]*;"C7";"12,50";"EUR";"refused";;"no VAT number"\r$' list.csv
  get '/list?refused&summary_key=x' -b "order-monitor-$port=$KEY" | jq -e '.ignored == "summary_key"'
  for argument in min=x max=inf from=tomorrow sort=x page=0 page=99999999999999999999 rows=51 utc_offset=1.5 utc_before=120; do
    [[ $(get "/list?$argument" -b "order-monitor-$port=$KEY" -w '%{http_code}') == "${argument%=*}"[!a-z_]*400 ]]
  done
}

@test "the refused orders, and what became of them" {
  shop
  head -n 3 tracker.events | gzip >tracker.events.2.gz
  sed -i 1,3d tracker.events
  touch tracker.events.3.xz
  listen
  listed() {
    [ "$(get /refused -b "order-monitor-$port=$KEY" -o refused -w '%{http_code}')" = 200 ]
  }
  wait_for listed
  jq -e '.id == "SO-2" and .error == "no VAT number" and .processed == null' refused
  [ "$(grep -c 'tracker.events.3.xz: is compressed and left out' out)" -eq 1 ] || fail "$(cat out)"
  rm tracker.events.3.xz
  event 0 SO-2 paid
  is_perhaps_corrected() {
    listed && jq -e '.open and .perhaps_corrected_by' refused
  }
  wait_for is_perhaps_corrected
  run -0 "$ROOT/bin/monitor" --refused
  [[ $output == *"SO-2  paid  refused "*"  no VAT number  STILL REFUSED, perhaps corrected by shop/0 @"*"1 order refused, 0 of"* ]]
}

@test "a trace without a dead letter topic does not claim that no refusal is open" {
  PYTHONDONTWRITEBYTECODE=1 "$ROOT/tests/support/shop.py" trace 1 20
  sed -i '/"trace.copy"/d; s/,{"name":"dead-letters","role":"dead_letter"}//' tracker.events
  run -0 --separate-stderr "$ROOT/bin/monitor" --refused --by-cause
  [ "$output" = "Refusals are unknown without a dead letter topic" ]
  listen
  get /json -b "order-monitor-$port=$KEY" -o report
  jq -e '.refusals.is_known == false' report
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/monitor.schema.json" <report
}

@test "--check names an unconfirmed order of any age until it is confirmed" {
  event 7200 SO-1 paid
  sed -i 's/"attempts":1/&,"processor":{"kind":"http"},"assumed":"status 409"/' tracker.events
  mv tracker.events tracker.events.1
  event 1 SO-2 paid
  run -0 "$ROOT/bin/monitor" --check
  [[ $output == OK*"1 order is unconfirmed: the success was only assumed; see monitor refused"* ]]
  sed 's/,"assumed":"status 409"//' tracker.events.1 >tracker.events.2
  run -0 "$ROOT/bin/monitor" --check
  [[ $output != *unconfirmed* ]]
}

@test "a new unconfirmed order is a WARN until a dismissal names it by its id alone" {
  local both=(--events tracker.events --events other.events)
  alarm() {
    "$ROOT/bin/monitor" --json "${both[@]}" | jq -r '.reasons[] | select(.rule == "assumed") | .level + " " + .what'
  }
  event 5 SO-1 paid
  event 4 SO-2 paid
  sed 's/"attempts":1/&,"processor":{"kind":"http"},"assumed":"status 409"/; s/"kafka_partition":0/"kafka_partition":1/
    s/SO-/TO-/g' tracker.events >other.events
  [ "$(alarm)" = "warn 2 orders are unconfirmed" ]
  run -1 "$ROOT/bin/monitor" "${both[@]}" --dismiss --order TO-1 --status paid
  [[ $output == *"use --order ID without other filters"* ]]
  run -1 "$ROOT/bin/monitor" "${both[@]}" --reopen --order TO-1
  run -0 "$ROOT/bin/monitor" "${both[@]}" --dismiss --order TO-1 --order TO-2 --note 'both are booked'
  [[ $output == "2 unconfirmed events dismissed, none open;"* ]]
  [ -z "$(alarm)" ]
  [[ -s other.events.actions && ! -e other.events.dismissed && ! -e tracker.events.actions ]]
  run -0 "$ROOT/bin/monitor" "${both[@]}" --order TO-1
  [[ $output != *UNCONFIRMED* && $output == *"dismissed by "*"both are booked"* ]]
  run -1 "$ROOT/bin/monitor" "${both[@]}" --dismiss --order TO-1
  run -0 "$ROOT/bin/monitor" "${both[@]}" --reopen --order TO-1
  [ "$(alarm)" = "warn 1 order is unconfirmed" ]
  run -0 "$ROOT/bin/monitor" "${both[@]}" --refused
  [[ $output == *"TO-1 "*UNCONFIRMED* && $output != *TO-2* ]]
  run -0 "$ROOT/bin/monitor" "${both[@]}" --refused --order TO-1
  [[ $output != *"that matches"* ]]
}

@test "an order whose success is only assumed is unconfirmed until the handler confirms the same record" {
  local journal
  again() { # FILTER: the first record has one more line
    head -n 1 tracker.events | jq -c --arg at "$(stamp "$(now_ms)")" ".timestamp = \$at | del(.assumed) | $1" >line
    cat line >>tracker.events
  }
  event 5 SO-1 paid
  sed -i 's/"attempts":1/&,"processor":{"kind":"http"},"assumed":"status 409 <b>"/' tracker.events
  event 4 SO-2 paid "no stock"
  again 'del(.processor)'           # a simulation
  again '.kafka_offset = 9 | .order_status = "packed"'
  again '.kafka_timestamp_ms += 1 | .order_status = "shipped"' # a record of a recreated topic
  run -0 "$ROOT/bin/monitor" --refused
  [[ $output == *"1 order refused"*"SO-1  paid  shop/0 @0  UNCONFIRMED "*": status 409 <b>"*"1 unconfirmed"* ]]
  [ "$("$ROOT/bin/monitor" --refused --json | jq -r .id)" = SO-2 ]
  run -0 "$ROOT/bin/monitor" --order SO-1
  [[ ${lines[0]} == *UNCONFIRMED && $output == *"  assumed  "*"the success is assumed: status 409 <b>"* ]]
  "$ROOT/bin/monitor" --json | jq -e 'any(.notes[]; .note == "assumed")'
  listen
  again .
  tac tracker.events >reversed.events # of several journals, any may be read first
  for journal in tracker.events reversed.events; do
    [[ $("$ROOT/bin/monitor" --refused --events "$journal") != *UNCONFIRMED* ]]
    [[ $("$ROOT/bin/monitor" --order SO-1 --events "$journal") != *UNCONFIRMED* ]]
  done
  is_confirmed() {
    story_of SO-1 && jq -e 'all(.events[]; .assumed == null)' story
  }
  wait_for is_confirmed
}

is_unknown() { # ID
  [ "$(get /order -G -d "id=$1" -b "order-monitor-$port=$KEY" -o story -w '%{http_code}')" = 404 ]
}

@test "a script may ask for one order after the other, however many" {
  local n
  shop
  for n in $(seq 100 170); do
    event 0 "SO-$n" created
  done
  listen
  for n in $(seq 100 170); do
    [ "$(status_of "/order?id=SO-$n" -b "order-monitor-$port=$KEY")" != 503 ]
  done
}

@test "the store becomes complete while somebody searches without a pause" {
  local searchers=() n
  event 90 SO-0 created
  awk -v FS='SO-0|"kafka_offset":0' '{ for (n = 1; n <= 100000; n++) print $1 "\"kafka_offset\":" n $2 "SO-" n $3 "SO-" n $4 }' \
    tracker.events >tracker.events.1
  listen
  for n in 1 2 3; do # each asks for other orders, over one connection
    start_in_background "answers.$n" curl -sS -b "order-monitor-$port=$KEY" "http://127.0.0.1:$port/order?id=SO-[$n-100000000:3]"
    searchers+=("$started_pid")
  done
  wait_for grep -q '"events"' answers.1
  for n in "${searchers[@]}"; do
    is_alive "$n"
  done
  get /json -b "order-monitor-$port=$KEY" | jq -e '.refusals.is_complete and .orders.orders == 100001'
}

@test "a search for an order from before --since ends, and says why it shows nothing" {
  shop
  event 0 SO-9 created
  listen --since 10m
  wait_for is_unknown SO-1
  grep -q '"SO-1" is known since .*, and --since leaves out older events' story
  story_of SO-9
  run -1 "$ROOT/bin/monitor" --order SO-1 --since 10m
  [[ $output == *"All events of SO-1 are from before"* ]]
}

@test "a topic without records is a note, which changes neither /health nor the status of --check" {
  log_with_end() { # OFFSET
    jq -nc --arg at "$(stamp "$(now_ms 2)")" --argjson high "$1" '{timestamp: $at, level: "INFO", message: "m"}
      | . + {event: "tracker.started", metadata: {topic: "shop-ordres", processor: "simulate"}},
        . + {event: "tracker.metrics", metadata: {lag: 0, topic_partitions: 1,
             partitions: [{partition: 0, offset: $high, high_watermark: $high, lag: 0}]}}' >>tracker.log
  }
  : >tracker.events
  log_with_end 0
  listen
  [ "$(status_of /health)" = 200 ]
  run -0 "$ROOT/bin/monitor" --check
  [[ $output == "OK "*"Note: The topic shop-ordres has never had a record"* ]]
}

@test "lines that cannot be read are reported with the orders, and a last line without a newline counts" {
  local option
  shop
  head -c -1 tracker.events >cut.events
  jq -s . tracker.events >array.events
  "$ROOT/bin/monitor" --orders --json --events cut.events | jq -e '.orders == 5'
  run -0 "$ROOT/bin/monitor" --order SO-long --events cut.events
  for option in --orders --overdue --refused --order=SO-1; do
    run --separate-stderr "$ROOT/bin/monitor" "$option" --json --events array.events
    [[ $stderr == *" cannot be read, so orders may be missing"* ]] || fail "$option: $stderr"
  done
  mv array.events tracker.events.1
  run -0 --separate-stderr "$ROOT/bin/monitor" --orders
  [[ $stderr == *" cannot be read, so orders may be missing"* ]]
}

@test "/order finds exact ids only, and names those that may be meant" {
  local id
  shop
  listen
  for id in '%23so-2' SO-l; do
    wait_for is_unknown "$id"
    grep -q 'similar: SO-' story
  done
  wait_for is_unknown SO
  grep -q 'similar: SO-1, SO-2, SO-3' story
  run -1 "$ROOT/bin/monitor" --order so-1
  [[ $output == *"similar: SO-1"* ]]
}

@test "200 requests at once and a browser that stops reading leave the figures live" {
  local pids=() fd
  shop
  listen
  exec {fd}<>"/dev/tcp/127.0.0.1/$port"
  printf 'GET /json HTTP/1.1\r\nHost: x\r\nCookie: order-monitor-%s=%s\r\n\r\n' "$port" "$KEY" >&"$fd" # and never reads
  for ((i = 0; i < 200; i++)); do
    get "/order?id=SO-$i" -b "order-monitor-$port=$KEY" -o /dev/null &
    pids+=($!)
  done
  wait "${pids[@]}"
  event 0 SO-9 created
  counted() {
    get /json -b "order-monitor-$port=$KEY" | jq -e '.received_total == 10'
  }
  wait_for counted
  exec {fd}>&-
}
