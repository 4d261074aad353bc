#!/usr/bin/env bats
# Orders in Avro, with a real Kafka and a real schema registry. The values are those of another writer.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/registry
export PROCESSOR_KIND=simulate

# avro_value ID HEX: prints a value in the wire format.
avro_value() {
  printf '00%08x%s' "$1" "$2" | perl -ne 'print pack "H*", $_'
}

# send ID KEY: sends both sample values with this schema.
send() {
  local n
  for n in 2 4; do
    avro_value "$1" "$(sed -n "${n}p" "$samples")" >value
    kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -k "$2" -X allow.auto.create.topics=true value
  done
}

# start_guid_registry: sets $registry_url. The registry has the schema in the file `schema`, and ca.pem is its CA.
start_guid_registry() {
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 \
    -keyout key.pem -out ca.pem 2>/dev/null
  cat ca.pem key.pem >server.pem
  start_in_background registry.out /usr/bin/python3 "$ROOT/tests/support/guid_registry.py" port \
    6f1c1f3e-8a55-4c11-9d0a-0a1b2c3d4e5f schema server.pem
  wait_for test -s port
  registry_url=https://127.0.0.1:$(cat port)
}

# send_with_guid LINE [OPTION]...: sends the sample value of this line. The options are for kcat.
send_with_guid() {
  sed -n "$1p" "$samples" | perl -ne 'chomp; print pack "H*", $_' >value
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -X allow.auto.create.topics=true "${@:2}" \
    -H $'__value_schema_id=\x01\x6f\x1c\x1f\x3e\x8a\x55\x4c\x11\x9d\x0a\x0a\x1b\x2c\x3d\x4e\x5f' value
}

@test "Avro is detected, read as JSON, and waits while the registry does not answer; unknown schemas make dead letters" {
  samples=$ROOT/tests/unit/order/formats/golden/avro.txt
  start_registry
  first=$(sed -n 1p "$samples" | register orders-value)
  # The same fields under another name: another id.
  second=$(sed -n '1s/"Order"/"Order2"/p' "$samples" | register orders2-value)
  [ "$first" -ne "$second" ]
  send "$first" a
  run --separate-stderr "$ROOT/bin/tracker" --detect
  [[ $output == *"Avro or Protobuf"*"-s order.registry_url=URL"* ]]
  export ORDER_FORMAT=avro ORDER_REGISTRY_URL=$registry_url
  "$ROOT/bin/tracker" --detect >config.yaml
  grep -q 'id_path: id$' config.yaml
  unset ORDER_FORMAT ORDER_REGISTRY_URL
  run "$ROOT/bin/tracker" --preflight
  [[ $output == *"ok       schema registry: answers"*"ok       orders: 2 of the newest 2 records fit"* ]]

  # A trace has Avro and JSON side by side.
  echo '{"number":"J-1"}' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC-json" -P -X allow.auto.create.topics=true
  printf '%s\n' "order: {registry_url: '$registry_url'}" "trace: {topics: {" \
    "  $KAFKA_TOPIC: {format: avro, status_path: status}, $KAFKA_TOPIC-json: {id_path: number, status: sent}}}" >trace.yaml
  drain -c trace.yaml -s tracker.events_file=trace.events -s tracker.log_file=trace.log
  [ "$(jq -r 'select(.order_id) | "\(.order_id) \(.order_status)"' trace.events | sort | xargs)" = "J-1 sent a NEW a PAID" ]

  start_tracker
  wait_for has_lines "$journal" 2
  kill -STOP "$registry"
  send "$second" b
  send "$first" c
  wait_for has_logged registry.unavailable
  alarms "schema registry does not answer"
  [ "$(line_count "$journal")" -eq 2 ]
  kill -CONT "$registry"
  wait_for has_lines "$journal" 6
  has_logged registry.available

  # Killed, and started again with the same schemas and a further one. It keeps them in memory only, so the tracker
  # must not ask before they are there.
  kill -KILL "$registry"
  send "$((second + 1))" d
  wait_for has_logged registry.unavailable 2
  [ "$(line_count "$journal")" -eq 6 ]
  kill -STOP "$tracker"
  port=${registry_url#*:*:}
  start_registry "${port%%/*}"
  [ "$(sed -n 1p "$samples" | register orders-value)" -eq "$first" ]
  [ "$(sed -n '1s/"Order"/"Order2"/p' "$samples" | register orders2-value)" -eq "$second" ]
  [ "$(sed -n '1s/"Order"/"Order3"/p' "$samples" | register orders3-value)" -eq "$((second + 1))" ]
  kill -CONT "$tracker"
  wait_for has_lines "$journal" 8
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  journal_is_exact
  [ "$(count_where '.outcome == "processed"')" -eq 8 ]
  sed -n '3p;5p' "$samples" >expected
  jq -c 'select(.kafka_key == "b").order_full' "$journal" | diff <(jq -c . expected) -
  [ "$(jq -rs 'map(.order_status) | join(" ")' "$journal")" = "PAID NEW PAID NEW PAID NEW PAID NEW" ]

  # One that is registered a moment after its first orders, or known to another replica, is waited for.
  send "$((second + 2))" e
  assigned=$(logged partition.assigned | wc -l) # twice if the tracker was stopped for longer than its session
  start_tracker
  wait_for has_logged partition.assigned $((assigned + 1))
  sleep 1 # the registry is asked ten times, once a second
  kill -STOP "$tracker"
  [ "$(sed -n '1s/"Order"/"Order4"/p' "$samples" | register orders4-value)" -eq "$((second + 2))" ]
  kill -CONT "$tracker"
  wait_for has_lines "$journal" 10
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ "$(count_where '.outcome == "processed"')" -eq 10 ]

  # A schema that the registry does not know makes dead letters.
  send 77 a
  drain
  [ "$(jq -rs '.[10:] | map(.reason + " " + .error) | unique | .[]' "$journal")" = \
    "DESERIALIZE schema 77: the schema registry answers 404 to /schemas/ids/77" ]
}

@test "Apicurio 3 is a registry, too, and a list of registries needs one that answers" {
  samples=$ROOT/tests/unit/order/formats/golden/avro.txt
  REGISTRY_VERSION=$NEW_REGISTRY_VERSION start_registry
  send "$(sed -n 1p "$samples" | register orders-value)" a
  export ORDER_FORMAT=avro ORDER_ID_PATH=id ORDER_REGISTRY_URL=http://127.0.0.1:1,$registry_url
  drain
  [ "$(count_where '.outcome == "processed"')" -eq 2 ]
  send 77 b # an id that it does not know
  drain
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 2 ]
}

@test "the schema may be named by a GUID in a header, and the registry's certificate by a CA of its own" {
  samples=$ROOT/tests/unit/order/formats/golden/avro.txt
  start_guid_registry
  send_with_guid 2
  export ORDER_FORMAT=avro ORDER_ID_PATH=id ORDER_REGISTRY_URL=$registry_url
  start_tracker
  wait_for has_logged registry.unavailable
  [[ $(logged registry.unavailable | jq -r .error) == *"; order.registry_ca_file can name the CA of its certificate" ]]
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ "$(line_count "$journal")" -eq 0 ]
  ORDER_REGISTRY_CA_FILE=none.pem run -2 "$ROOT/bin/tracker"
  [ "$output" = "tracker: order.registry_ca_file: none.pem: No such file or directory" ]
  export ORDER_REGISTRY_CA_FILE=ca.pem
  # It has just started: that it does not know a schema means nothing yet.
  start_tracker
  wait_for has_logged registry.unavailable 2
  [[ $(logged registry.unavailable | tail -n 1 | jq -r .error) == *"has not loaded them yet"* ]]
  sed -n 1p "$samples" >schema.new
  mv schema.new schema
  wait_for has_lines "$journal" 1
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  run "$ROOT/bin/tracker" --preflight
  [[ $output == *"ok       schema registry: answers"*"ok       orders: 1 of the newest 1 records fit"* ]]
  [ "$(jq -c .order_full "$journal")" = "$(sed -n 3p "$samples" | jq -c .)" ]

  # Orders in JSON need no registry: the tracker accepts what is proposed.
  export KAFKA_TOPIC=$KAFKA_TOPIC-json
  echo '{"id":"J1"}' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -X allow.auto.create.topics=true
  "$ROOT/bin/tracker" --detect >config.yaml
  unset ORDER_FORMAT ORDER_ID_PATH ORDER_REGISTRY_URL ORDER_REGISTRY_CA_FILE
  drain
  [ "$(tail -n 1 "$journal" | jq -r .order_id)" = J1 ]
}

# The schema's GUID is in a header, so the copy of a deferred record has to keep the headers, too.
@test "deferred orders in Avro are decoded for each attempt, and a restart waits for their schema" {
  samples=$ROOT/tests/unit/order/formats/golden/avro.txt
  start_guid_registry
  sed -n 1p "$samples" >schema
  make_topics 1
  send_with_guid 2 -k a
  send_with_guid 2 -k a
  send_with_guid 4 -k b
  cat >handler <<'END'
while read -r line; do
  result=ok
  [ -e repaired ] || [ "$(printf '%s\n' "$line" | jq -r .key)" = b ] || result=retry
  [ $result = retry ] || printf '%s\n' "$line" >>booked
  printf '%s\n' "$line" | jq -c --arg result $result '{id, $result}'
done
END
  export ORDER_FORMAT=avro ORDER_ID_PATH=id ORDER_REGISTRY_URL=$registry_url ORDER_REGISTRY_CA_FILE=ca.pem \
    PROCESSOR_KIND=command PROCESSOR_COMMAND='sh handler' RETRY_KEEP_TRYING=1h RETRY_MAX_ATTEMPTS=1
  drain
  [ "$(jq -r '"\(.kafka_offset) \(.outcome // .cause)"' "$journal" | xargs)" = "0 deferred 1 deferred 2 processed" ]

  rm schema
  start_tracker
  wait_for has_logged registry.unavailable
  [ "$(line_count "$journal")" -eq 3 ]
  sed -n 1p "$samples" >schema.new
  mv schema.new schema
  wait_for has_logged record.deferred 2 # it has failed in this run, too
  touch repaired
  wait_for has_lines booked 3
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  [ "$(jq -r 'select(.outcome) | "\(.kafka_offset) \(.outcome) \(.late)"' "$journal" | xargs)" = \
    "2 processed null 0 processed true 1 processed true" ]
  sed -n '3p;3p' "$samples" | jq -c . >expected
  jq -c 'select(.key == "a").order' booked | diff expected -
  jq -c 'select(.outcome and .late).order_full' "$journal" | diff expected -
}
