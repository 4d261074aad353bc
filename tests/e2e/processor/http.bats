#!/usr/bin/env bats
# An HTTP endpoint processes the orders, with a real Apache Kafka.

# bats and the helpers set the variables that shellcheck reports as unset; jq and Python use those in single
# quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/http_endpoint
load ../../support/secure_kafka

matches_schema() { # NAME <LINES
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/$1.schema.json"
}

unavailable_because() { # TEXT
  jq -s -e --arg why "$1" 'any(.[]; .event == "processor.unavailable" and (.error | contains($why)))' "$log" >/dev/null
}

no_dead_letters() {
  [ "$(count_where '.outcome and .outcome != "processed"')" -eq 0 ] || fail "$(jq -c 'select(.reason)' "$journal" | head -n 3)"
  [ "$(count_records "$DLQ_TOPIC")" -eq 0 ]
}

# bats test_tags=short
@test "each order is posted once, with its bytes and its headers, and the receipt is journaled" {
  make_topics 2
  produce -n 500 --seed 3
  start_endpoint 0
  use_endpoint
  drain -s tracker.metrics_interval_seconds=3600 # the last line has only the times since the line before
  journal_is_exact
  [ "$(count_where '.outcome == "processed" and .attempts == 1 and .processor.kind == "http" and .processor.status == 200 and .processor.ms >= 0
    and (. as $l | .processor.receipt | startswith("receipt of \($l.kafka_topic)/\($l.kafka_partition)/\($l.kafka_offset)/"))')" -eq 500 ]
  jq -c '[(.id | split("/")[:3] | join("/")), .body]' requests | sort >posted
  jq -c '["\(.kafka_topic)/\(.kafka_partition)/\(.kafka_offset)", .raw_message]' "$journal" | sort >journaled
  cmp posted journaled
  [ "$(jq -c --arg topic "$KAFKA_TOPIC" 'select(.path == "/orders" and .attempt == 1) | .id as $id |
    .body as $order | (.body | fromjson | .metadata.correlation_id | gsub("-"; "")) as $trace | .headers |
    select(.["content-type"] == "application/json" and .["idempotency-key"] == $id and .["ce-id"] == $id and
      .["order-event-id"] == ($order | fromjson | .order_id) and
      .["ce-specversion"] == "1.0" and .["ce-source"] == "producer-service" and .["ce-type"] == "order.created" and
      (.["ce-time"] | test("^20..-..-..T..:..:..[.]...Z$")) and (.traceparent | startswith("00-\($trace)-")) and
      has("expect") == false and has("authorization") == false)' requests | wc -l)" -eq 500 ]
  matches_schema journal <"$journal"
  matches_schema log <"$log"
  tail -n 1 "$log" | jq -e '.metadata.processor_ms.p99 >= 0 and .metadata.processor_in_flight == 0 and .metadata.drained'
}

# The endpoint may have done the work although its answer was lost or came too late.
@test "a redriven order has the id of its first time, however often it is redriven" {
  local round
  make_topics 2
  produce -n 20
  start_endpoint 0
  use_endpoint
  answer_with '[{"status": 500}]'
  for round in 1 2 3; do
    [ "$round" -lt 3 ] || answer_with '[]'
    run "-$((round < 3))" drain -s retry.max_attempts=1 -s retry.keep_trying=off
    "$ROOT/bin/producer" --redrive --quiet
  done
  [ "$(jq -r .id requests | wc -l)" -ge 60 ]
  [ "$(jq -r .id requests | sort -u | wc -l)" -eq 20 ]
  [ "$(count_where '.outcome == "processed"')" -eq 20 ]
}

@test "a short id says where the record is, also where an order was redriven" {
  make_topics 2
  produce -n 20
  start_endpoint 0
  use_endpoint
  export PROCESSOR_SHORT_ID=true PROCESSOR_STATUSES='422: reject'
  answer_with '[{"status": 422}]'
  drain
  answer_with '[]'
  "$ROOT/bin/producer" --redrive --quiet
  drain
  [ "$(count_where '.outcome == "processed"')" -eq 20 ]
  diff <(jq -r .id requests | sort -u) <(topic_offsets "$KAFKA_TOPIC" | sed "s|^|$KAFKA_TOPIC/|; s| |/|" | sort)
}

@test "the endpoint, its token and its headers may come from files and variables" {
  make_topics 1
  produce -n 5
  start_endpoint 0
  printf 'of-the-file\n' >token
  printf 'me:too' >login
  export ENDPOINT=127.0.0.1:$where PROCESSOR_KIND=http PROCESSOR_URL='http://${file:login}@${env:ENDPOINT}/orders'
  PROCESSOR_HEADERS='x-api-key: ${file:token}, x-tenant: berlin' drain -s 'processor.token_file=${env:PWD}/token'
  [ "$(count_where '.outcome == "processed"')" -eq 5 ]
  jq -s -e 'all(.[]; .path == "/orders" and .headers.authorization == "Bearer of-the-file")' requests
  jq -s -e 'all(.[].headers; .["x-api-key"] == "of-the-file" and .["x-tenant"] == "berlin")' requests
  "$ROOT/bin/tracker" --print-config | grep -F '"http://${file:login}@${env:ENDPOINT}/orders"'
}

# each_answer: prints for each offset the status and result of the answer, then the outcome and the number of
# attempts, of which two are allowed.
each_answer() {
  cat <<'END'
200 - processed -
201 - processed -
204 - processed -
500 ok processed -
200 retry PROCESS 2
200 reject PROCESS 1
200 fine PROCESS 2
401 reject PROCESS 1
303 - PROCESS 2
404 - PROCESS 2
405 - PROCESS 2
408 - PROCESS 2
409 - PROCESS 2
423 - PROCESS 2
425 - PROCESS 2
429 - deferred -
500 - PROCESS 2
502 - PROCESS 2
503 - deferred -
504 - PROCESS 2
400 - PROCESS 1
410 - PROCESS 2
413 - PROCESS 1
422 - PROCESS 1
501 - PROCESS 2
505 - PROCESS 2
close - PROCESS 2
END
}

# The tracker ignores the proxies of the environment, follows no redirect, and reads no more of a body than
# allowed.
@test "each answer has its effect" {
  local n=0 status result expected attempts
  make_topics 1
  produce -n "$(each_answer | wc -l)"
  each_answer | jq -R -s '[split("\n")[:-1] | to_entries[] | .key as $n | .value | split(" ") | {offset: $n,
    body: (if .[0] == "410" then "x" * 100000 else "be\n\tcause" end),
    headers: (if .[1] == "-" then {location: "/elsewhere"} else {"order-result": .[1]} end)} +
    if .[0] == "close" then {close: true} else {status: (.[0] | tonumber)} end]' >rules
  start_endpoint 0
  use_endpoint
  http_proxy=http://127.0.0.1:1 all_proxy=http://127.0.0.1:1 drain -s retry.max_attempts=2 -s retry.initial_delay_ms=1 \
    -s retry.keep_trying=off -s processor.max_answer_bytes=1000
  while read -r status result expected attempts; do
    if [ "$expected" = processed ]; then
      expected='.outcome == "processed"'
    elif [ "$expected" = deferred ]; then
      expected='.cause == "deferred"'
    elif [ "$status" = close ]; then
      expected='.reason == "PROCESS" and .attempts == 2 and (.processor | has("status") | not)'
    else
      expected=".outcome == \"dead_lettered\" and .reason == \"$expected\" and .attempts == $attempts and
        .processor.status == $status and (.error | startswith(\"answered $status\"))"
    fi
    jq -s -e "any(.[]; .kafka_offset == $n and $expected)" "$journal" >/dev/null ||
      fail "$status $result: $(sed -n $((n + 1))p "$journal")"
    n=$((n + 1))
  done < <(each_answer)
  [ "$(count_where .outcome)" -eq $((n - 2)) ]
  [ "$(count_where '.error == "answered 422: be cause"')" -eq 1 ]
  [ "$(count_where '.error == "answered 401 (header order-result: reject): be cause"')" -eq 1 ]
  [ "$(count_where '.error == "answered 410: " + "x" * 256')" -eq 1 ]
  [ "$(jq -c 'select(.path != "/orders")' requests | wc -l)" -eq 0 ]
  matches_schema journal <"$journal"
}

@test "retry-after is the minimum delay, and --drain does not wait for a long one" {
  make_topics 1
  produce -n 3
  answer_with '[{"offset": 0, "attempt": 1, "status": 503, "headers": {"retry-after": "1"}},
    {"offset": 1, "attempt": 1, "status": 429, "headers": {"retry-after": "3600"}},
    {"offset": 2, "attempt": 1, "status": 500, "headers": {"retry-after": "Fri, 31 Dec 2100 23:59:59 GMT"}}]'
  start_endpoint 0
  use_endpoint
  drain -s retry.initial_delay_ms=1 -s retry.max_delay_ms=120
  logged record.retried | jq -e -s '.[0].metadata | .offset == 0 and .delay_ms == 1000'
  [ "$(places_where '.outcome == "processed" and .attempts == 2')" = '0 0' ]
  [ "$(jq .attempt requests | sort | xargs)" = '1 1 1 2' ]
}

@test "a slow answer is a timeout of its order" {
  make_topics 1
  produce -n 2
  answer_with '[{"offset": 0, "sleep": 600}]'
  start_endpoint 0
  use_endpoint
  drain -s retry.max_attempts=2 -s retry.keep_trying=off -s retry.initial_delay_ms=1 -s processor.timeout_ms=1000
  journal_is_exact
  [ "$(count_where '.kafka_offset == 0 and .reason == "TIMEOUT" and .attempts == 2 and (.error | startswith("no answer in 1000 ms; an earlier attempt had no answer")) and .processor.ms >= 1000')" -eq 1 ] ||
    fail "$(head -n 1 "$journal")"
  matches_schema journal <"$journal"
}

# Python's own servers let five connections wait. Further ones time out.
@test "an endpoint with a small backlog is not unavailable" {
  make_topics 2
  produce -n 1000
  answer_with '[{"modulo": [100, 66], "attempt": 1, "sleep": 3}, {"sleep": 0.02}]'
  BACKLOG=5 start_endpoint 0
  use_endpoint
  drain -s processor.timeout_ms=1000
  journal_is_exact
  no_dead_letters
  [ -z "$(logged processor.unavailable)" ]
}

@test "if the address is wrong, the orders wait, and the log names the new one" {
  make_topics 1
  produce -n 200
  answer_with '[{"status": 307, "headers": {"location": "/orders/"}}]'
  start_endpoint 0
  use_endpoint
  start_tracker -s retry.initial_delay_ms=10
  wait_for has_logged circuit_breaker.opened
  wait_for alarms 'the address is /orders/'
  answer_with '[{"body": "<!doctype html><input type=\"password\">"}]'
  wait_for alarms 'answered 200: <!doctype html>'
  answer_with '[]'
  wait_for has_outcome_count 200
  wait_for has_logged circuit_breaker.closed
  kill "$tracker"
  ends_with 0 "$tracker"
  no_dead_letters
}

@test "with retry.keep_trying off, no failing order waits" {
  make_topics 1
  produce -n 30
  answer_with '[{"status": 307}]'
  start_endpoint 0
  use_endpoint
  start_tracker -s retry.initial_delay_ms=10 -s retry.keep_trying=off
  wait_for has_outcome_count 30
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 30 ]
}

@test "after a request without an answer, the journal says what is only assumed and what may be booked" {
  make_topics 1
  produce -n 3
  answer_with '[{"attempt": 1, "status": 504},
    {"offset": 0, "status": 409},
    {"offset": 1, "attempt": 2, "status": 409, "headers": {"content-type": "application/problem+json"}},
    {"offset": 1, "attempt": 3, "status": 409, "headers": {"retry-after": "1"}},
    {"status": 422, "body": "duplicate"}]'
  start_endpoint 0
  use_endpoint
  drain -s processor.timeout_ms=2000 -s processor.ordering=none -s processor.assume_success=bare_409 -s retry.keep_trying=off
  matches_schema journal <"$journal"
  [ "$(count_where '.kafka_offset == 0 and .outcome == "processed" and (.assumed | contains("409"))')" -eq 1 ]
  [ "$(count_where '.outcome == "dead_lettered" and (.error | endswith("may be booked"))')" -eq 2 ]
  [ "$(jq -s 'map(select(.outcome) | .attempts_total) | add' "$journal")" -eq "$(wc -l <requests)" ]
}

@test "the lists say that a retrying order may be booked if one of its requests had no answer" {
  make_topics 1
  produce -n 2
  answer_with '[{"offset": 0, "attempt": 1, "status": 504}, {"status": 500}]'
  start_endpoint 0
  use_endpoint
  drain
  matches_schema journal <"$journal"
  [ "$("$ROOT/bin/monitor" --retrying | grep -c 'may be booked')" -eq 1 ]
  [ "$("$ROOT/bin/monitor" orders --open | grep -c 'retrying, may be booked')" -eq 1 ]
  [ "$("$ROOT/bin/monitor" --retrying --json | grep -c '"may_be_booked":true')" -eq 1 ]
  "$ROOT/bin/monitor" --json | jq -ce 'select(.retrying_orders.may_be_booked == 1)' >report
  matches_schema monitor <report
}

@test "with no_answer: reject, an order without an answer is sent once, and is a dead letter that may be booked" {
  make_topics 1
  produce -n 5
  answer_with '[{"offset": 0, "status": 504}, {"offset": 2, "close": true}, {"offset": 3, "status": 524},
    {"offset": 4, "attempt": 1, "status": 503}]'
  start_endpoint 0
  use_endpoint
  run -0 "$ROOT/bin/tracker" --preflight -s processor.headers=idempotency-key:
  [[ $output == *'note '*'set no_answer: reject'* ]]
  export PROCESSOR_STATUSES='no_answer: reject'
  run -0 "$ROOT/bin/tracker" --preflight
  [[ $output == *'note '*'set it to 45000'* ]]
  run -0 "$ROOT/bin/tracker" --preflight -X session.timeout.ms=45000
  [[ $output != *session.timeout.ms* ]]
  drain -s processor.ordering=partition -s retry.keep_trying=1d
  [ "$(wc -l <requests)" -eq 6 ]
  [ "$(count_where '.outcome == "dead_lettered" and (.error | endswith("; the order may be booked"))')" -eq 3 ]
  matches_schema journal <"$journal"
}

@test "a token server gets the client certificate only if it is the endpoint's server" {
  need_certificates
  make_topics 1
  start_endpoint 0 "$CERTIFICATES/server.crt" "$CERTIFICATES/server.key" "$CERTIFICATES/ca.pem"
  use_endpoint "https://127.0.0.1:$where/orders"
  export PROCESSOR_CA_FILE=$CERTIFICATES/ca.pem PROCESSOR_CERT_FILE=$CERTIFICATES/client.crt PROCESSOR_KEY_FILE=$CERTIFICATES/client.key
  export PROCESSOR_OAUTH_TOKEN_URL=https://127.0.0.1:$where/token PROCESSOR_OAUTH_CLIENT_ID=tracker PROCESSOR_OAUTH_CLIENT_SECRET=phrase
  run -0 "$ROOT/bin/tracker" --preflight -s processor.connect_timeout_ms=60000
  run -1 "$ROOT/bin/tracker" --preflight -s "processor.url=http://127.0.0.1:$where/orders"
  [[ $output == *'the token server gave no answer'* ]]
}

@test "a request that is repeated because its connection closed counts, and its order may be booked" {
  make_topics 1
  produce -n 2
  answer_with '[{"offset": 1, "close": true}]'
  start_endpoint 0
  use_endpoint
  drain -s processor.ordering=partition -s retry.max_attempts=1 -s retry.keep_trying=off
  [ "$(wc -l <requests)" -eq 3 ]
  [ "$(count_where '.attempts == 1 and .attempts_total == 2 and (.error | endswith("may be booked"))')" -eq 1 ]
}

# The outage is over for the monitor, too.
is_over() {
  "$ROOT/bin/monitor" --check >check.out || ! grep -qF processor check.out
}

# seconds_to_alarm EVENT TEXT: prints how long it takes until the tracker has logged the outage with this event, and
# the monitor reports CRIT with this reason. Usually that is 5 s; the test allows ten times as much.
seconds_to_alarm() {
  local began took
  began=$(date +%s%3N)
  wait_for has_logged "$1"
  wait_for alarms 'CRIT processor '
  wait_for alarms "$2"
  took=$(($(date +%s%3N) - began))
  echo "# CRIT '$2' after $took ms" >&3
  [ "$took" -le 50000 ]
}

# For a long outage: OUTAGE_SECONDS=60 bats -f 'then gone' tests/e2e/processor/http.bats
@test "an endpoint that refuses credentials, is then gone, and returns costs no order, with kill -9 of the tracker in between" {
  local seconds=${OUTAGE_SECONDS:-0} port outcomes
  # A static member gets its partitions back immediately; otherwise the session of the killed one must end first.
  local member=(-X group.instance.id=one -X session.timeout.ms=6000)
  make_topics 2
  produce -n 2000 --seed 9
  answer_with '[{"sleep": 0.02}]'
  start_endpoint 0
  port=$where
  use_endpoint
  start_tracker "${member[@]}"
  wait_for has_outcome_count 300
  answer_with '[{"status": 401, "body": "who are you"}]'
  produce -n 500 --seed 10 # the others may be finished already
  seconds_to_alarm circuit_breaker.opened 'answered 401: who are you'
  sleep "$seconds"
  stop_endpoint
  kill_child "$tracker"
  outcomes=$(count_where .outcome)
  start_tracker "${member[@]}"
  seconds_to_alarm processor.unavailable "Failed to connect to 127.0.0.1 port $port"
  sleep "$seconds"
  alarms "Failed to connect to 127.0.0.1 port $port"
  [ "$(count_where .outcome)" -eq "$outcomes" ]
  # Single orders are refused before all is well.
  answer_with '[{"modulo": [2, 1], "status": 407, "attempt": 2}, {"modulo": [2, 1], "status": 503, "attempt": 1}]'
  start_endpoint "$port"
  wait_for has_logged record.retried
  answer_with '[]'
  wait_for has_outcome_count 2500
  wait_for has_logged processor.available
  wait_for is_over
  kill "$tracker"
  ends_with 0 "$tracker"
  journal_is_exact
  no_dead_letters
}

@test "a token that is replaced is used at once" {
  make_topics 1
  produce -n 200
  printf 'old\n' >token
  answer_with '[{"token": "new", "status": 401}]'
  start_endpoint 0
  use_endpoint
  start_tracker -s processor.token_file=token
  wait_for has_logged circuit_breaker.opened
  printf 'new\n' >token
  wait_for has_outcome_count 200
  rm token
  produce -n 1
  wait_for unavailable_because 'processor.token_file: token: No such file or directory'
  printf 'new' >token.tmp
  mv token.tmp token
  wait_for has_outcome_count 201
  kill "$tracker"
  ends_with 0 "$tracker"
  journal_is_exact
  no_dead_letters
}

@test "over a socket" {
  make_topics 1
  produce -n 200
  start_endpoint "$PWD/socket"
  use_endpoint "unix:$PWD/socket:/orders?a=b"
  drain
  journal_is_exact
  no_dead_letters
  [ "$(jq -c 'select(.path == "/orders?a=b" and .headers.host == "localhost")' requests | wc -l)" -eq 200 ]
}

need_certificates() {
  [ -f "$CERTIFICATES/client.crt" ] || make_certificates
}

# refuses_certificate ALERT: the tracker names the endpoint's alert, or the likely cause: libcurl does not read the
# alert if the connection closes before the request is written.
refuses_certificate() {
  unavailable_because "alert $1" || unavailable_because 'it may require another client certificate'
}

@test "over TLS with a CA and a client certificate of one's own, and never without" {
  need_certificates
  make_topics 1
  produce -n 200
  start_endpoint 0 "$CERTIFICATES/server.crt" "$CERTIFICATES/server.key" "$CERTIFICATES/ca.pem"
  use_endpoint "https://127.0.0.1:$where/orders"
  start_tracker
  wait_for unavailable_because '; processor.ca_file names the CA to trust'
  kill_child "$tracker"
  export PROCESSOR_CA_FILE=$CERTIFICATES/ca.pem
  rm "$log"
  start_tracker
  wait_for refuses_certificate 'certificate required'
  kill_child "$tracker"
  [ -z "$(logged record.retried)" ]
  rm "$log"
  start_tracker -s "processor.cert_file=$CERTIFICATES/imposter.pem"
  wait_for refuses_certificate 'unknown ca'
  kill_child "$tracker"
  [ -z "$(logged record.retried)" ]
  [ ! -s requests ]
  drain -s "processor.cert_file=$CERTIFICATES/client.crt" -s "processor.key_file=$CERTIFICATES/client.key"
  journal_is_exact
  no_dead_letters
}

@test "a renewed client certificate is presented at once, despite open connections and TLS tickets" {
  need_certificates
  make_topics 1
  start_endpoint 0 "$CERTIFICATES/server.crt" "$CERTIFICATES/server.key" "$CERTIFICATES/ca.pem"
  use_endpoint "https://127.0.0.1:$where/orders"
  cp "$CERTIFICATES/client.pem" present.pem
  start_tracker -s "processor.ca_file=$CERTIFICATES/ca.pem" -s processor.cert_file=present.pem
  produce -n 1
  wait_for grep -q '"outcome"' "$journal"
  cp "$CERTIFICATES/imposter.pem" present.pem
  produce -n 1
  wait_for refuses_certificate 'unknown ca'
}

@test "a client key with a pass phrase is named at the start and after a renewal, and nobody is asked for it" {
  need_certificates
  make_topics 1
  start_endpoint 0 "$CERTIFICATES/server.crt" "$CERTIFICATES/server.key" "$CERTIFICATES/ca.pem"
  use_endpoint "https://127.0.0.1:$where/orders"
  export PROCESSOR_CA_FILE=$CERTIFICATES/ca.pem PROCESSOR_CERT_FILE=$CERTIFICATES/client.crt
  cp "$CERTIFICATES/client.key" key
  start_tracker -s processor.key_file=key
  wait_for grep -q partition.assigned "$log"
  lock_client_key key
  produce -n 3
  wait_for unavailable_because 'processor.key_file: the key has a pass phrase'
  run -1 grep 'Enter PEM' "$BATS_TEST_TMPDIR/tracker.out"
  kill_child "$tracker"
  run -2 "$ROOT/bin/tracker" -s processor.key_file=key
  [[ $output == *'processor.key_file: the key has a pass phrase'* ]]
  lock_client_key both -traditional
  cat "$CERTIFICATES/client.crt" >>both
  run -2 "$ROOT/bin/tracker" -s processor.cert_file=both
  [[ $output == *'processor.cert_file: the key has a pass phrase'* ]]
}

start_posting_over_tls() {
  need_certificates
  make_topics 1
  produce -n 20
  start_endpoint 0 "$CERTIFICATES/server.crt" "$CERTIFICATES/server.key" "$CERTIFICATES/ca.pem"
  use_endpoint "https://127.0.0.1:$where/orders"
  export PROCESSOR_CERT_FILE=$CERTIFICATES/client.pem PROCESSOR_STATUSES='no_answer: reject' PROCESSOR_CONNECT_TIMEOUT_MS=60000
}

# Only newer libraries notice the missing close_notify. The tag makes this run on a fresh Debian 13, too.
# bats test_tags=short
@test "over TLS, only a response without a length or chunks ends with its connection" {
  start_posting_over_tls
  answer_with '[{"offset": 10, "raw": "HTTP/1.0 201 Created\r\n\r\n{}"},
    {"offset": 11, "raw": "HTTP/1.1 201 Created\r\n\r\n"},
    {"offset": 12, "raw": "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 201 Created\r\n\r\n{}"},
    {"offset": 13, "raw": "HTTP/1.1 201 Created\r\nContent-Length: 9\r\n\r\n{}"},
    {"offset": 14, "raw": "HTTP/1.1 201 Created\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n"},
    {"offset": 15, "raw": "HTTP/1.1 100 Continue\r\n\r\n"},
    {"offset": 16, "raw": "HTTP/1.1 20"}]'
  drain -s "processor.ca_file=$CERTIFICATES/ca.pem" -s "processor.oauth_token_url=https://127.0.0.1:$where/token" \
    -s processor.oauth_client_id=tracker -s processor.oauth_client_secret=secret
  [ "$(jq 'select(.outcome != "processed") | .kafka_offset' "$journal" | xargs)" = '13 14 15 16' ]
  [ "$(wc -l <requests)" -eq 20 ]
}

# bats test_tags=short
@test "with a connection for each order, concurrent requests resume their TLS sessions" {
  export HANDSHAKE_SECONDS=0.001 # in threads, so that they overlap
  start_posting_over_tls
  produce -n 280
  answer_with '[{"sleep": 0.02}]'
  drain -s "processor.ca_file=$CERTIFICATES/ca.pem" -s processor.max_in_flight=8
  no_dead_letters
  run -0 grep -c '"resumed": false' requests
  [ "$output" -le 16 ] || fail "$output full handshakes"
}

@test "a CA counts in the system's file, and that file is not read for each order" {
  unshare -rm mount --bind . /etc/ssl/certs 2>/dev/null || skip "no mount namespace can be created here"
  start_posting_over_tls
  mkdir system
  { cat "$CERTIFICATES/ca.pem" && seq 150000; } >system/ca-certificates.crt # with a megabyte of comments
  start_in_background tracker.out unshare -rm sh -c 'mount --bind system /etc/ssl/certs && exec "$0" -q' "$ROOT/bin/tracker"
  produce -n 20
  wait_for has_outcome_count 40
  [ "$(awk '/^rchar/ { print $2 }' "/proc/$started_pid/io")" -lt 10000000 ]
  [ "$(count_where '.outcome == "processed" and .attempts == 1')" -eq 40 ]
  [ "$(wc -l <requests)" -eq 40 ]
  [ -z "$(logged processor.unavailable)" ]
}

@test "a replaced ca_file counts from the next connection on" {
  start_posting_over_tls
  cp "$CERTIFICATES/ca.pem" trusted.pem
  start_tracker -s processor.ca_file=trusted.pem
  wait_for has_outcome_count 20
  cp "$CERTIFICATES/stranger.pem" trusted.pem
  stop_endpoint # or it would resume the TLS sessions, without a certificate
  start_endpoint "$where" "$CERTIFICATES/server.crt" "$CERTIFICATES/server.key" "$CERTIFICATES/ca.pem"
  produce -n 1
  wait_for unavailable_because 'names the CA to trust'
  cp "$CERTIFICATES/ca.pem" trusted.pem
  wait_for has_outcome_count 21
  no_dead_letters
}

# 64 handshakes at once would take longer than processor.connect_timeout_ms.
@test "an endpoint that is slow to accept TLS connections is not unavailable" {
  need_certificates
  make_topics 1
  produce -n 400
  export HANDSHAKE_SECONDS=0.1 PROCESSOR_CONNECT_TIMEOUT_MS=5000
  start_endpoint 0 "$CERTIFICATES/server.crt" "$CERTIFICATES/server.key" "$CERTIFICATES/ca.pem"
  use_endpoint "https://127.0.0.1:$where/orders"
  drain -s "processor.ca_file=$CERTIFICATES/ca.pem" \
    -s "processor.cert_file=$CERTIFICATES/client.crt" -s "processor.key_file=$CERTIFICATES/client.key"
  journal_is_exact
  no_dead_letters
  [ -z "$(logged processor.unavailable)" ]
}

@test "settings that cannot work are refused, each in one line" {
  local line arguments
  export NOT_A_URL=secret
  while IFS='|' read -r line arguments; do
    # shellcheck disable=SC2086
    run -2 --separate-stderr "$ROOT/bin/tracker" -s processor.kind=http $arguments
    [ "$stderr" = "tracker: $line" ] || fail "$arguments: $stderr"
  done <<'END'
processor.kind: "http" (from flag -s) needs processor.url, which is not set|
-s: processor.url: is not a URL (allowed: http://host/path, https://host/path, unix:/path/to/socket:/url/path)|-s processor.url=localhost:80
-s: processor.url: is not a URL (allowed: http://host/path, https://host/path, unix:/path/to/socket:/url/path)|-s processor.url=htp://me:secret@a/
processor.url: the value of its ${...} reference is not a valid URL|-s processor.url=${env:NOT_A_URL}
processor.url: environment variable UNSET: not set|-s processor.url=http://a:${env:UNSET}@b/
processor.url: not a URL: Port number was not a decimal number between 0 and 65535|-s processor.url=http://a:99999
processor.token_file: none: No such file or directory|-s processor.url=http://a -s processor.token_file=none
-s: processor.headers: ce-id: belongs to the protocol, and cannot be set|-s processor.url=http://a/ -s processor.headers=ce-id:secret
-s: expected processor.headers=value|-s processor.headers:x-api-key:secret
unexpected argument after -s processor.headers; a value with spaces needs quotes|-s processor.headers=x-api-key: secret
processor.headers: a: environment variable UNSET: not set|-s processor.url=http://a -s processor.headers=a:${env:UNSET}
processor.headers (from flag -s) and processor.token_file (from flag -s): only one of them can set the header authorization|-s processor.url=http://a/ -s processor.token_file=t -s processor.headers=Authorization:secret
processor.ca_file: none: No such file or directory|-s processor.url=http://a -s processor.ca_file=none
processor.key_file: "k" (from flag -s) needs processor.cert_file, which is not set|-s processor.url=http://a -s processor.key_file=k
END
}

@test "a build without libcurl says so" {
  local out=$PWD/build
  mkdir build
  cp -a "$ROOT"/build/{src,cmd,flags} build
  make -C "$ROOT" -s WITH_CURL= OUT="$out" BIN="$out/bin" build-tracker build-monitor 2>errors || fail "$(cat errors)"
  [[ $("$ROOT/bin/tracker" -V) == *'features: http'* ]] || skip "this one too"
  [[ $(build/bin/tracker -V) != *http* ]]
  readelf -d build/bin/tracker >needed # not ldd: librdkafka may need libcurl
  grep -q 'NEEDED.*librdkafka' needed
  run -1 grep libcurl needed
  run -2 --separate-stderr build/bin/tracker -s processor.kind=http -s processor.url=http://localhost
  [ "$stderr" = 'tracker: processor.kind: http is not part of this build, which was made without libcurl (allowed: simulate, command)' ] ||
    fail "$stderr"
  run -2 --separate-stderr build/bin/tracker -s processor.kind=simulate -s order.format=avro -s order.registry_url=http://localhost
  [ "$stderr" = 'tracker: order.format: avro is not part of this build, which was made without libcurl (allowed: builtin, json, bytes)' ] ||
    fail "$stderr"
  run -2 --separate-stderr build/bin/monitor --json --watch 1 -s monitor.notify_url=http://127.0.0.1
  [ "$stderr" = 'monitor: monitor.notify_url: this build was made without libcurl, and cannot send messages' ] || fail "$stderr"
}

# ---- examples

# processes_all [OPTION]...: the endpoint processes 1,000 orders.
processes_all() {
  make_topics 4
  produce -n 1000 --seed 3
  drain "$@"
  journal_is_exact
  no_dead_letters
}

@test "the Python example processes orders" {
  where=$(reserve_port)
  start_in_background server.out /usr/bin/python3 "$ROOT/examples/server.py" "$where"
  use_endpoint
  processes_all
  [ "$(count_where '.processor.status == 201 and .processor.receipt == "handled " + .order_id')" -eq 1000 ]
}

@test "the receiver that stores ids does each order once, whatever is posted twice" {
  local lines cents
  where=$(reserve_port)
  start_in_background receiver.out /usr/bin/python3 "$ROOT/examples/receiver.py" done.sqlite "$where"
  use_endpoint
  make_topics 4
  produce -n 3000 --seed 3
  for lines in 300 1000; do
    start_tracker
    wait_for has_outcome_count "$lines"
    kill_child "$tracker"
  done
  drain
  journal_is_exact
  no_dead_letters
  cents=$(jq -s '[.[].order_full.total * 100 | round] | add' "$journal")
  [ "$(count_where '.processor.receipt == "booked " + .order_id')" -eq 3000 ]
  [ "$(/usr/bin/python3 -c 'import sqlite3; print(*sqlite3.connect("done.sqlite").execute("select count(*), (select sum(cents) from revenue) from done").fetchone())')" = "3000 $cents" ]
}

@test "nginx processes orders by the example of its configuration" {
  command -v /usr/sbin/nginx >/dev/null || skip "nginx is not installed"
  where=$(reserve_port)
  sed "s/127.0.0.1:8080/127.0.0.1:$where/" "$ROOT/examples/nginx.conf" >nginx.conf
  start_in_background nginx.out /usr/sbin/nginx -p "$PWD" -c nginx.conf
  use_endpoint
  processes_all
  [ "$(count_where '.processor.status == 204 and (. as $l | .processor.receipt | startswith("\($l.kafka_topic)/\($l.kafka_partition)/\($l.kafka_offset)/"))')" -eq 1000 ]
}

# nginx answers before it has read the whole request. libcurl 7.88 takes that for an HTTP/2 error.
@test "an early answer over HTTP/2 costs no attempt" {
  command -v /usr/sbin/nginx >/dev/null || skip "nginx is not installed"
  need_certificates
  where=$(reserve_port)
  sed "s|127.0.0.1:8080;|127.0.0.1:$where ssl http2; ssl_certificate $CERTIFICATES/server.crt; ssl_certificate_key $CERTIFICATES/server.key;|
    s|access_log off;|log_format protocol '\$server_protocol'; access_log $PWD/access protocol;|" "$ROOT/examples/nginx.conf" >nginx.conf
  start_in_background nginx.out /usr/sbin/nginx -p "$PWD" -c nginx.conf
  use_endpoint "https://127.0.0.1:$where/orders"
  processes_all -s "processor.ca_file=$CERTIFICATES/ca.pem"
  grep -qx HTTP/2.0 access
  # On a busy machine, a slow request also gets a pending line, which has no outcome.
  [ "$(count_where '.outcome and .attempts == 1')" -eq 1000 ]
}

# HTTP/2 forbids the header `upgrade`, which a proxy may pass on from Apache.
@test "the log names each request that is repeated after an HTTP/2 error" {
  command -v /usr/sbin/nginx >/dev/null || skip "nginx is not installed"
  need_certificates
  where=$(reserve_port)
  sed "s|127.0.0.1:8080;|127.0.0.1:$where ssl http2; ssl_certificate $CERTIFICATES/server.crt; ssl_certificate_key $CERTIFICATES/server.key;|
    s|access_log off;|log_format protocol '\$server_protocol'; access_log $PWD/access protocol;|
    s|return 204;|add_header upgrade h2; &|" "$ROOT/examples/nginx.conf" >nginx.conf
  start_in_background nginx.out /usr/sbin/nginx -p "$PWD" -c nginx.conf
  use_endpoint "https://127.0.0.1:$where/orders"
  make_topics 1
  produce -n 3
  drain -s "processor.ca_file=$CERTIFICATES/ca.pem" -s processor.ordering=partition -s retry.keep_trying=1d
  wait_for has_lines access 4
  diff <(printf 'HTTP/%s\n' 2.0 1.1 1.1 1.1) access
  [ "$(logged processor.downgraded | jq -c '[.metadata.offset, (.error | contains("HTTP/2"))]')" = '[0,true]' ]
  matches_schema log <"$log"
}

# drains_with_limit OPTION: for ulimit, which allows fewer open files than the slow endpoint would get connections.
drains_with_limit() {
  make_topics 4
  answer_with '[{"sleep": 0.3}]'
  start_endpoint 0
  use_endpoint
  produce -n 1500
  (ulimit "$1" 200 && drain -s processor.max_in_flight=500)
  [ "$(count_where '.outcome == "processed" and .attempts == 1')" -eq 1500 ]
  run -1 grep -F -e journal.blocked -e processor.unavailable "$log"
}

@test "the tracker raises its soft limit of open files for an endpoint" {
  drains_with_limit -Sn
  run ! has_logged processor.limit_lowered
}

@test "under a low hard limit, the connections leave room for the journal, with a warning" {
  drains_with_limit -n
  logged processor.limit_lowered | jq -se '.[0].metadata | .from == 500 and .to < 150 and .open_files == 200'
}
