#!/usr/bin/env bats
# The settings for production in production.md, on a Kafka with TLS and a login, with an HTTPS endpoint and a chat.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/secure_kafka
load ../../support/flow
load ../../support/http_endpoint
load ../../support/manual

setup_file() {
  start_secure_kafka
}

teardown_file() {
  stop_kafka
}

teardown() {
  end_background
}

# Only the addresses, the user and the folder of the secrets change. The first of the two brokers is down.
save_settings() {
  echo admin-secret >kafka-password
  echo token-of-the-shop >shop-token
  echo key-of-the-web-ui-1234 >page-key
  example yaml docs/guides/production.md 'Settings for production' |
    sed -e "s|kafka-1.example.com:9093|127.0.0.1:$(reserve_port)|" -e "s|kafka-2.example.com:9093|127.0.0.1:$PORT_TLS_LOGIN|" \
      -e "s|shop.example.com|127.0.0.1:$where|" -e 's|username: tracker|username: admin|' \
      -e "s|/etc/order-tracker/secrets|$PWD|" >config.yaml
  run -1 grep example.com config.yaml
  # Addresses, logins, the fields of the orders, and the size of the disk: all else must be safe by default.
  "$ROOT/bin/tracker" --print-config --porcelain | awk '$2 == "file" { print $1 }' >settings
  run -1 grep -vxE 'kafka.(broker|topic|consumer_group|properties.*)|dlq.topic|order.(format|.*_path)|processor.(kind|url|token_file)|tracker.keep_mb|monitor.page_key' settings
  export KAFKA_PROPERTIES_SSL_CA_LOCATION=$CERTIFICATES/ca.pem
  export PROCESSOR_CA_FILE=$CERTIFICATES/ca.pem PROCESSOR_CERT_FILE=$CERTIFICATES/client.pem
}

has_outcomes() { # JOURNAL OUTCOMES
  [ "$(jq -r 'select(.outcome) | "\(.kafka_offset):\(.outcome)"' "$1" | sort | xargs)" = "$2" ]
}

@test "production.md: with the settings for production, no order is lost in an outage, a refusal and a restart, and a watcher can be added" {
  local chat all='0:processed 1:processed 2:processed 3:dead_lettered 4:processed'
  cd "$BATS_TEST_TMPDIR"
  unset KAFKA_BROKER
  be_patient
  "$ROOT/bin/producer" --init -b "127.0.0.1:$PORT_PLAIN" --timeout-ms 60000
  start_endpoint 0 "$CERTIFICATES"/{server.crt,server.key,ca.pem}
  chat=$(reserve_port)
  mkdir chat watcher
  start_in_background chat.out env -C chat python3 "$ROOT/tests/support/chat_server.py" "$chat"
  save_settings

  printf '{"id": "%s", "status": "%s", "total": 5}\n' A paid A shipped B paid C paid | produce --input -
  "$ROOT/bin/tracker" --preflight
  answer_with '[{"token": "token-of-the-shop", "status": 401}, {"offset": 0, "status": 500}, {"offset": 3, "status": 422}]'
  start_tracker
  MONITOR_NOTIFY_URL=http://127.0.0.1:$chat/hook MONITOR_NOTIFY_AFTER_SECONDS=0 \
    start_in_background monitor.out "$ROOT/bin/monitor" --listen "$(reserve_port)"
  wait_for has_outcomes tracker.events '2:processed 3:dead_lettered'
  wait_for grep -qs refused chat/messages

  stop_endpoint
  echo '{"id": "D", "status": "paid", "total": 5}' | produce --input -
  wait_for grep -q processor.unavailable tracker.log
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  start_tracker
  : >requests
  answer_with '[]'
  start_endpoint "$where" "$CERTIFICATES"/{server.crt,server.key,ca.pem}
  wait_for has_outcomes tracker.events "$all"
  [ "$(jq -rs 'map(.body | fromjson) | sort_by(.id)[] | .id + ":" + .status' requests | xargs)" = 'A:paid A:shipped D:paid' ]

  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  sed -i 's/# actions_topic/actions_topic/' config.yaml
  sed 's/kind: http/kind: watch/' config.yaml >watcher/config.yaml
  start_tracker
  cd watcher
  start_in_background watcher.out "$ROOT/bin/tracker" -q
  wait_for has_outcomes tracker.events "$all"
  wait_for "$ROOT/bin/monitor" --pause 5m
  grep -q pause ../tracker.events.actions
}
