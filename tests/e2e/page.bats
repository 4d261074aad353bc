#!/usr/bin/env bats
# The page of monitor --listen: who may see it, and what a browser shows. Without Kafka.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../support/common
load ../support/lines

KEY=0123456789abcdef+/=
HOSTILE='<img src=x onerror="document.title=1">'

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  port=$(random_free_port)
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

# Puts the browser where it is about noon, since the page adds the date to yesterday's times. This is never the time of
# Kolkata. Sets `at` to the time of the last event there.
read_at_noon() {
  TZ=$(printf 'Etc/GMT%+d' $(($(date -u +%-H) - 12)))
  export TZ
  at=$(date -d "$(tail -n 1 tracker.events | jq -r .timestamp)" +%H:%M)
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

@test "data needs the key, whatever the address; the page itself, /metrics and /health need none" {
  local path
  shop
  listen
  for path in /json /overdue /refused '/order?id=SO-1'; do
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
  grep -q $'^Location: ./?order=%53%4F%2F%31%26%78\r$' headers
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
  port=$(random_free_port)
  MONITOR_PAGE_KEY=short run -2 "$ROOT/bin/monitor" --listen "127.0.0.1:$port"
  [[ $output == *"monitor.page_key: needs 16 to 200 letters"* ]]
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
  outside=$(random_free_port)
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

# show ADDRESS: the page as the browser has it after its script has run.
show() {
  local options=(--headless --disable-gpu --disable-quic --no-first-run --disable-background-networking
    --disable-component-update --disable-sync --user-data-dir="$PWD/browser" --virtual-time-budget=4000)
  [ "$(id -u)" -ne 0 ] || options+=(--no-sandbox)
  timeout "$WAIT_SECONDS" chromium "${options[@]}" --dump-dom "http://127.0.0.1:$port$1" 2>browser.err
}

@test "a browser shows the counts of --json and the story of an order; hostile texts are texts" {
  command -v chromium >/dev/null || skip "chromium is not installed"
  shop
  listen
  show "/?key=0123456789abcdef%2B/%3D" >page.html
  get /json -b "order-monitor-$port=$KEY" >figures
  open=$(jq .orders.open figures)
  grep -q "$open orders open" page.html || fail "$(cat page.html browser.err)"
  grep -q '<a href="?order=SO-2">1 h 30 min' page.html || fail "which one waits longest: $(cat page.html)"
  show "/?key=0123456789abcdef%2B/%3D&order=SO-2" >page.html
  grep -q 'Refused: no VAT number' page.html || fail "$(cat page.html)"
  grep -q 'created since' page.html || fail "a refused event changes no status: $(cat page.html)"
  show "/?key=0123456789abcdef%2B/%3D&order=C7" >page.html
  grep -q 'Customer C7: 5 orders' page.html || fail "the orders of a customer: $(cat page.html)"
  grep -q 'SO-1</a></td><td>delivered</td><td>[^<]*</td><td class="number"></td>' page.html || fail "$(cat page.html)"
  sed -i p tracker.events # as if each record had been reprocessed
  show "/?key=0123456789abcdef%2B/%3D&order=SO-1" >page.html
  [ "$(grep -o '<strong>created' page.html | wc -l)" -eq 1 ] || fail "$(cat page.html)"
  show "/?key=0123456789abcdef%2B/%3D&order=$(jq -rn --arg id "$HOSTILE" '$id | @uri')" >page.html
  grep -qF '<h2>Order &lt;img src=x onerror="document.title=1"&gt;</h2>' page.html || fail "$(cat page.html)"
  run ! grep -q "<img" page.html
  rm -r browser
  show "/?order=SO-2" >page.html
  grep -q 'The key for this page' page.html
  run ! grep -q "no VAT" page.html
  show "/?refused" >page.html
  grep -q '<input id="login-next" type="hidden" name="refused"' page.html || fail "$(cat page.html)"
}

@test "a browser shows how old an answer is, what a short id may mean, and a repaired step once" {
  command -v chromium >/dev/null || skip "chromium is not installed"
  has() { # ADDRESS TEXT...
    show "/?key=0123456789abcdef%2B/%3D&order=$1" >page.html
    for text in "${@:2}"; do
      grep -qF "$text" page.html || fail "$1 lacks $text: $(cat page.html browser.err)"
    done
  }
  : >tracker.events
  TZ=Asia/Kolkata MONITOR_CONTACT='Ada, 4711' listen # the browser has another time
  has SO-2 'No order is done yet'
  shop
  event 5 SO-2 packed "no VAT number"
  read_at_noon
  has SO-2 'Not up to date since' 'Refused at ' ': no VAT number. Last accepted step: created since' "1 order was refused at $at: no VAT number. <" \
    'Who helps: Ada, 4711'
  event 4 SO-3 packed "no stock"
  show "/?key=0123456789abcdef%2B/%3D&refused" >page.html
  grep -qF '2 orders, 2 still refused' page.html || fail "$(cat page.html)"
  grep -q 'SO-2</a></td><td>paid, packed</td>.*SO-3</a></td><td>packed</td>' page.html ||
    fail "a row for each order, the newest last: $(cat page.html)"
  has SO-99 'Not up to date since' 'No order and no customer SO-99 is known'
  has so '4 orders begin with so' '<a href="?order=SO-1">SO-1</a></td><td>delivered</td>'
  has anna 'No order anna is known' 'Customers are found by their number, as C7, not by name'
  has 7 'No order 7 is known. This is the only similar id' 'Customer C7: 5 orders'
  has %23so-3 'No order #so-3 is known' 'Order SO-3'
  event 0 SO-2 paid
  has SO-2 'processed in the end'
  [ "$(grep -o '<strong>paid' page.html | wc -l)" -eq 1 ] || fail "a step is shown twice: $(cat page.html)"
  run ! grep -q 'Not up to date' page.html
  event 0 C7 created # shops count orders and customers from 1
  has C7 'There is both an order C7 and a customer C7' 'Order C7' 'Customer C7: 6 orders'
  event 0 G created
  tail -n 1 tracker.events | jq -c 'range(1; 300) as $i | .order_id += "\($i)" | .kafka_offset += $i' >>tracker.events
  has C7 'Customer C7: 306 orders, the newest 200' '>G299<'
  [ "$(grep -o '<a href="?order=G' page.html | wc -l)" -eq 200 ]
  event 0 R paid "no stock"
  tail -n 1 tracker.events | jq -c 'range(1; 300) as $i | .order_id += "\($i)" | .kafka_offset += $i' >>tracker.events
  show "/?key=0123456789abcdef%2B/%3D&refused" >page.html
  grep -qF '302 orders, 302 still refused, the newest 200<' page.html || fail "$(grep -o 'Refused in[^<]*' page.html)"
  [ "$(grep -o '<a href="?order=R' page.html | wc -l)" -eq 200 ]
}

@test "times are those of the reader, also behind the name of one of several trackers" {
  command -v chromium >/dev/null || skip "chromium is not installed"
  mkdir other
  event 1 SO-8 paid
  mv tracker.events other
  event 5 SO-9 paid "no stock"
  TZ=Asia/Kolkata listen --events tracker.events --events other/tracker.events
  read_at_noon
  show "/?key=0123456789abcdef%2B/%3D" >page.html
  grep -q ": 1 order was refused at $at: no stock" page.html || fail "$(cat page.html)"
}

@test "while the monitor does not answer, the page keeps its answer and says so; an answer can be closed" {
  command -v chromium >/dev/null || skip "chromium is not installed"
  shop
  listen
  until_true() { # CONDITION
    echo "for (;;) { if ($1) return true; await new Promise((done) => setTimeout(done, 50)); }" | tr '\n' ' '
    echo
  }
  steps() {
    until_true "document.querySelector('#story ol')"
    echo "document.querySelector('#order').focus(); await new Promise((done) => setTimeout(done, 50)); return getSelection().toString()"
    wait_for test -s stopped
    echo "document.querySelector('#order').value = 'SO-2'; document.querySelector('#search button').click()"
    until_true "document.querySelector('#answer .stale').innerText.startsWith('The monitor does not answer')"
    echo "return document.querySelector('#story h2').innerText"
    echo "document.querySelector('#close').click(); return document.querySelector('#answer').hidden"
  }
  steps | timeout "$WAIT_SECONDS" "$ROOT/tests/support/browser.py" \
    "http://127.0.0.1:$port/?key=0123456789abcdef%2B/%3D&order=SO-1" | while read -r line; do
    echo "$line" | tee -a shown
    [ "$(wc -l <shown)" -ne 2 ] || { kill "$listener" && echo >stopped; }
  done
  [ "$(sed -n '2p;5,$p' shown | tr '\n' ' ')" = '"SO-1" "Order SO-1" true ' ] || fail "$(cat shown)"
}

@test "an open page follows its order, and keeps the focus and marked text while rows come and go" {
  command -v chromium >/dev/null || skip "chromium is not installed"
  local steps
  for id in 1 2 3 4; do
    event "$((300 - id))" "SO-$id" paid
  done
  export ORDER_OVERDUE_AFTER=1m
  listen
  # until CONDITION: a step that waits for it. Each step begins with the page as the last one left it.
  until_true() {
    echo "for (;;) { try { if ($1) return true; } catch {} await new Promise((done) => setTimeout(done, 50)); }"
  }
  steps() {
    until_true "document.querySelector('#overdue a[href\$=\"SO-3\"]') &&
      document.querySelector('#story').innerText.includes('Late: paid since')" | tr '\n' ' '
    echo
    echo "document.querySelector('#overdue a[href\$=\"SO-3\"]').focus();
      getSelection().selectAllChildren(document.querySelector('#overdue tr[data-key=\"SO-4\"]')); return true" | tr '\n' ' '
    echo
    wait_for test -s marked
    event 0 SO-1 shipped
    until_true "document.querySelector('#story').innerText.includes('shipped') &&
      !document.querySelector('#overdue a[href\$=\"SO-1\"]')" | tr '\n' ' '
    echo
    echo "return [document.activeElement.textContent, getSelection().toString().split('\\t')[0]]"
  }
  steps | timeout "$WAIT_SECONDS" "$ROOT/tests/support/browser.py" \
    "http://127.0.0.1:$port/?key=0123456789abcdef%2B/%3D&order=SO-1" | while read -r line; do
    echo "$line" | tee -a shown
    [ "$(wc -l <shown)" -lt 2 ] || echo >marked
  done
  [ "$(tail -n 1 shown)" = '["SO-3", "SO-4"]' ] || fail "$(cat shown)"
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
  repaired() {
    listed && jq -e '.processed' refused
  }
  wait_for repaired
  run -0 "$ROOT/bin/monitor" --refused
  [[ $output == *"SO-2  paid  refused "*": no VAT number  processed in the end "*"1 order refused, 1 of them processed"* ]]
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
  again '.kafka_offset = 9'         # another record of the order
  again '.kafka_timestamp_ms += 1' # a record of a recreated topic
  run -0 "$ROOT/bin/monitor" --refused
  [[ $output == *"1 order refused"*"SO-1  paid  shop/0 @0  UNCONFIRMED "*": status 409 <b>"*"1 unconfirmed"* ]]
  [ "$("$ROOT/bin/monitor" --refused --json | jq -r .id)" = SO-2 ]
  run -0 "$ROOT/bin/monitor" --order SO-1
  [[ ${lines[0]} == *UNCONFIRMED && $output == *"  assumed  "*"the success is assumed: status 409 <b>"* ]]
  "$ROOT/bin/monitor" --json | jq -e 'any(.notes[]; .note == "assumed")'
  listen
  if command -v chromium >/dev/null; then
    show "/?key=0123456789abcdef%2B/%3D&order=SO-1" >page.html
    grep -q 'Unconfirmed: check.*The success is only assumed: status 409 &lt;b&gt;' page.html || fail "$(cat page.html)"
  fi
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

@test "a search for an order from before --since ends, and says why it shows nothing" {
  shop
  event 0 SO-9 created
  listen --since 10m
  wait_for is_unknown SO-1
  grep -q 'All events of SO-1 are from before .*, and --since leaves them out' story
  story_of SO-9
  run -1 "$ROOT/bin/monitor" --order SO-1 --since 10m
  [[ $output == *"All events of SO-1 are from before"* ]]
}

@test "the page does not say that all is well on a topic without records, and says that processing is simulated" {
  command -v chromium >/dev/null || skip "chromium is not installed"
  log_with_end() { # OFFSET
    jq -nc --arg at "$(stamp "$(now_ms 2)")" --argjson high "$1" '{timestamp: $at, level: "INFO", message: "m"}
      | . + {event: "tracker.started", metadata: {topic: "shop-ordres", processor: "simulate"}},
        . + {event: "tracker.metrics", metadata: {lag: 0, topic_partitions: 1,
             partitions: [{partition: 0, offset: $high, high_watermark: $high, lag: 0}]}}' >>tracker.log
  }
  : >tracker.events
  log_with_end 0
  listen
  show "/?key=0123456789abcdef%2B/%3D" >page.html
  grep -q 'The topic shop-ordres has never had a record' page.html || fail "$(cat page.html)"
  run ! grep -q 'All is well' page.html
  [ "$(status_of /health)" = 200 ]
  run -0 "$ROOT/bin/monitor" --check
  [[ $output == "OK "*"Note: The topic shop-ordres has never had a record"* ]]
  log_with_end 5
  show "/?key=0123456789abcdef%2B/%3D" >page.html
  grep -q 'All is well.*Processing is simulated' page.html || fail "$(cat page.html)"
}

@test "lines that cannot be read are reported with the orders, and a search finds a last line without a newline" {
  local option
  shop
  head -c -1 tracker.events >cut.events
  jq -s . tracker.events >array.events
  for option in --orders --overdue; do
    run -0 --separate-stderr "$ROOT/bin/monitor" "$option" --json --events cut.events
    [[ $stderr == *"The last line of cut.events has no newline"* ]]
  done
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
