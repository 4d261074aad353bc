#!/usr/bin/env bats
# Client certificates are renewed, on a real Kafka. A test cannot wait for an expiry at any speed of the machine. So each
# certificate has a CA of its own, and the broker restarts with only the newest CA.

# shellcheck disable=SC2154 # flow.bash sets these variables

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/secure_kafka
load ../../support/flow
load ../../support/deferring

setup() {
  use_own_flow
  rm -rf "$KAFKA_DIR" "$CERTIFICATES"
  start_secure_kafka
  export KAFKA_BROKER=127.0.0.1:$PORT_PLAIN PROCESSOR_STATUSES='no_answer: reject'
  begin_deferring
  cp "$CERTIFICATES"/{ca.pem,client.crt,client.key} .
  printf '%s\n' security.protocol=ssl "ssl.ca.location=$PWD/ca.pem" "ssl.certificate.location=$PWD/client.crt" \
    "ssl.key.location=$PWD/client.key" >tls.properties
  with_tls=(-F "$PWD/tls.properties" -s "kafka.broker=127.0.0.1:$PORT_MUTUAL")
}

teardown() {
  end_background
  stop_second_kafka
  stop_kafka
}

# renew SECONDS: the key is written so long after the certificate.
renew() {
  local new
  new=$(mktemp -d -p .)
  (cd "$new" && make_ca ca && make_certificate client ca DNS:client 20490101000000Z) >openssl.log 2>&1
  cp "$new/client.crt" .
  sleep "$1"
  cp "$new/client.key" .
  cp "$new/ca.pem" "$CERTIFICATES"
}

restart_broker() {
  stop_kafka
  launch_secure_kafka rotating-secret
}

start_other() { # NAME OPTION...
  start_in_background "$1.out" "$ROOT/bin/tracker" -q "${with_tls[@]}" -s "tracker.events_file=$1.events" \
    -s "tracker.log_file=$1.log" "${@:2}"
}

knows_orders() { # JOURNAL COUNT
  [ "$(jq -r '.order_id // empty' "$1" | sort -u | wc -l)" -ge "$2" ]
}

all_know_orders() { # COUNT
  knows_orders "$journal" "$1" && knows_orders watcher.events "$1" && knows_orders trace.events "$1"
}

count_restarts() {
  grep -hc tracker.reconnecting "$log" watcher.log trace.log | xargs
}

alarm_has() { # TEXT
  "$ROOT/bin/monitor" --json | jq -e --arg text "$1" '.health == "crit" and any(.reasons[]; .text | contains($text))' >/dev/null
}

@test "a busy tracker, its watcher and a trace pass a plain outage and two renewals, and send each order once" {
  export TRACKER_ACTIONS_TOPIC=$KAFKA_TOPIC-actions PROCESSOR_MAX_RATE=10/s
  # A request that is open when the session ends is sent again, as the guarantee says. Here, the restarts must repeat none.
  echo session.timeout.ms=240000 >>tls.properties
  echo "trace: {topics: {$KAFKA_TOPIC: {id_path: id}}}" >trace.yaml
  start_tracker "${with_tls[@]}"
  start_other watcher -s processor.kind=watch
  TRACKER_ACTIONS_TOPIC='' PROCESSOR_KIND='' PROCESSOR_URL='' PROCESSOR_STATUSES='' start_other trace -c trace.yaml
  send 1:paid
  wait_for all_know_orders 1
  restart_broker
  send {2..300}:paid
  wait_for all_know_orders 2
  [ "$(count_restarts)" = '0 0 0' ]

  renew 0
  restart_broker
  send {301..700}:paid
  wait_for all_know_orders 301
  renew 10
  restart_broker
  send 701:paid
  wait_for all_know_orders 701
  wait_for has_outcome_count 701
  [ "$(count_restarts)" = '2 2 2' ]
  diff <(requested | sort -n) <(printf '%s\n' {1..701}:paid) || fail "$(grep -v -e tracker.metrics -e '"INFO"' "$log")"
}

@test "the alarm asks for a restart that would repeat an order or apply an edited file" {
  echo '[{"offset": 1, "sleep": 600}]' >rules
  start_tracker "${with_tls[@]}" -s processor.timeout_ms=5000
  send A:paid
  wait_for has_outcomes A:paid
  send B:paid
  wait_for bash -c "[ \$(wc -l <requests) -eq 2 ]"
  "$ROOT/scripts/local_kafka.sh" kill "$KAFKA_DIR"
  renew 0 # only now, because the old broker would refuse the client that a rebalance creates
  launch_secure_kafka rotating-secret
  wait_for alarm_has 'order B'
  echo client.id=edited >>tls.properties
  wait_for alarm_has 'settings file'
  kill -STOP "$tracker" # a stall is no recovery
  sleep 4
  kill -CONT "$tracker"
  stop_kafka
  wait_for bash -c "grep -q 'a new client fails, too' '$log'"
  run -1 grep -e tracker.reconnecting -e kafka.available "$log"
  [ "$(requested | xargs)" = 'A:paid B:paid' ]
}

@test "before a restart, an order that may be sent only once gets no last attempt" {
  echo session.timeout.ms=120000 >>tls.properties # so that the tracker still has its partition at the restart
  answer 1 503
  RETRY_INITIAL_DELAY_MS=3600000 RETRY_MAX_DELAY_MS=3600000 start_tracker "${with_tls[@]}"
  send A:paid B:paid
  wait_for has_outcomes A:paid
  wait_for bash -c "[ \$(wc -l <requests) -eq 2 ]"
  renew 0
  echo '[{"offset": 1, "close": true}]' >rules
  restart_broker
  wait_for has_outcomes A:paid B:paid
  grep -q tracker.reconnecting "$log"
  [ "$(requested | sort | xargs)" = 'A:paid B:paid B:paid' ]
}

@test "a restart waits until each secret can be read, and the alarm names the missing one" {
  echo 1234 >api-key
  start_tracker "${with_tls[@]}" -s "processor.headers=X-Key: \${file:api-key}"
  send A:paid
  wait_for has_outcomes A:paid
  stop_kafka
  renew 0
  mkdir away
  mv api-key client.key away
  launch_secure_kafka rotating-secret
  send B:paid
  wait_for alarm_has ssl.key.location
  mv away/client.key .
  wait_for alarm_has api-key
  run ! has_logged tracker.reconnecting
  mv away/api-key .
  wait_for has_outcomes A:paid B:paid
}

# launch_side_broker CA: starts a second broker, which accepts only the certificates of that CA.
launch_side_broker() {
  local dir=$BATS_TEST_TMPDIR/second settings listeners
  if [ ! -d "$dir" ]; then
    mkdir -p "$dir/data"
    side_port=$(reserve_port)
    side_tls_port=$(reserve_port)
    sed 's/^node.id=.*/node.id=2/; /^directory.id=/d' "$KAFKA_DIR/data/meta.properties" >"$dir/data/meta.properties"
  fi
  listeners=PLAIN://127.0.0.1:$side_port,MUTUAL://127.0.0.1:$side_tls_port
  mapfile -t settings < <(grep -E '^(controller.quorum|inter.broker|listener.security|listener.name.mutual)' "$KAFKA_DIR/server.properties")
  "$ROOT/scripts/local_kafka.sh" start "$dir" "$side_port" "${settings[@]}" process.roles=broker node.id=2 "listeners=$listeners" \
    "advertised.listeners=$listeners" "listener.name.mutual.ssl.truststore.location=$PWD/$1" 3>&-
  "$ROOT/scripts/local_kafka.sh" wait "$dir" 180
}

at_watcher() { # OPTION...
  TRACKER_EVENTS_FILE=watcher.events TRACKER_LOG_FILE=watcher.log PROCESSOR_KIND=watch "$ROOT/bin/monitor" "$@"
}

@test "after a renewal, actions and a watcher survive the restart of a broker that only they need" {
  mkdir new
  (cd new && make_ca next && make_certificate client next DNS:client 20490101000000Z) >openssl.log 2>&1
  cat new/next.pem >>"$CERTIFICATES/ca.pem"
  restart_broker
  drain # so that the first broker is the coordinator
  launch_side_broker ca.pem
  export TRACKER_ACTIONS_TOPIC=$KAFKA_TOPIC-actions DLQ_TOPIC=$DLQ_TOPIC-far
  wait_for kafka_admin_call create "$DLQ_TOPIC" '[[2]]'
  kafka_admin_call create "$TRACKER_ACTIONS_TOPIC" '[[2]]'
  start_tracker "${with_tls[@]}"
  start_other watcher -s processor.kind=watch
  send 1:paid
  wait_for knows_orders watcher.events 1

  cp new/client.{crt,key} .
  stop_second_kafka
  launch_side_broker new/next.pem
  send 2:paid
  wait_for knows_orders watcher.events 2
  wait_for at_watcher --pause 5m
  run -1 grep tracker.reconnecting "$log" watcher.log
}
