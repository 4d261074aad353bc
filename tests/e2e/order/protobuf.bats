#!/usr/bin/env bats
# Orders in Protobuf, with a real Kafka. Google's library and Confluent's serializer write them.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
export PROCESSOR_KIND=simulate

LIBRARIES=('confluent-kafka[protobuf]==2.17.0' 'protobuf==7.37.1')

# messages VERB ARGUMENT...: runs tests/e2e/order/protobuf/messages.py, whose libraries are fetched once.
messages() {
  local folder=$ROOT/build/protobuf-python
  [ -d "$folder" ] || { python3 -m pip install -q --target "$folder.new" "${LIBRARIES[@]}" 2>pip.log && mv "$folder.new" "$folder"; } ||
    fail "$(cat pip.log)"
  PYTHONPATH=$folder python3 -B "$ROOT/tests/e2e/order/protobuf/messages.py" "$@"
}

# send COUNT [URL [header]]: writes orders.desc, sends orders, and appends Google's JSON of them to `expected`.
send() {
  protoc -I "$ROOT/tests/e2e/order/protobuf" --include_imports -o orders.desc order.proto
  messages send orders.desc "$1" "$KAFKA_BROKER" "$KAFKA_TOPIC" "${@:2}" >>expected
}

start_registry() {
  start_in_background registry.out python3 "$ROOT/tests/e2e/order/protobuf/registry.py" registry.port
  wait_for test -f registry.port
  registry_url=http://127.0.0.1:$(<registry.port)
}

@test "with a descriptor file, 1,000 random messages give the JSON of Google's library" {
  make_topics 1
  send 1000
  run "$ROOT/bin/tracker" --detect
  [[ $output == *"probably Protobuf"*"protoc --include_imports -o"* ]]
  export ORDER_FORMAT=protobuf ORDER_DESCRIPTOR_FILE=$ROOT/tests/e2e/order/protobuf/order.proto
  run -2 "$ROOT/bin/tracker" --detect
  [[ $output == *"it is no Protobuf descriptor; generate one from your .proto file"* ]]
  export ORDER_DESCRIPTOR_FILE=orders.desc
  run -2 "$ROOT/bin/tracker" --drain
  [[ $output == *"message type of the records (shop.Numbers, shop.Order)"* ]]
  ORDER_MESSAGE_TYPE=Ordre run -2 "$ROOT/bin/tracker" --drain
  [[ $output == *"exactly one message named Ordre (it has shop.Numbers, shop.Order)"* ]]
  ORDER_MESSAGE_TYPE=Order "$ROOT/bin/tracker" --detect >config.yaml
  unset ORDER_FORMAT ORDER_DESCRIPTOR_FILE
  drain
  messages compare expected "$journal"
  [ "$(count_where '.outcome == "processed" and .order_id == .kafka_key and .order_status')" -eq 1000 ]
  [ "$(count_where '.order_status == "CREATED"')" -gt 0 ]
}

@test "records of Confluent's serializer are read by the registry's schema, also in a trace" {
  make_topics 1
  start_registry
  send 50 "$registry_url"
  send 50 "$registry_url" header
  ORDER_FORMAT=protobuf ORDER_REGISTRY_URL=${registry_url/\/\////me:hunter2@} \
    script -qec "'$ROOT/bin/tracker' --detect" /dev/null </dev/null >terminal
  grep -F 'http://********@127.0.0.1' terminal
  ORDER_FORMAT=protobuf ORDER_REGISTRY_URL=$registry_url "$ROOT/bin/tracker" --detect >config.yaml
  grep -q 'format: protobuf' config.yaml
  drain
  messages compare expected "$journal"

  rm config.yaml
  # Other topics of the cluster may name schemas that this registry lacks.
  for topic in "a-$KAFKA_TOPIC" "z-$KAFKA_TOPIC"; do
    create_topic "$topic" 1
    printf '\0\0\1\2\3other' | kcat -b "$KAFKA_BROKER" -P -t "$topic"
  done
  env -u DLQ_TOPIC -u KAFKA_CONSUMER_GROUP ORDER_REGISTRY_URL="$registry_url" "$ROOT/bin/tracker" --discover >trace.yaml
  grep -q 'format: protobuf' trace.yaml
  drain -c trace.yaml -s tracker.events_file=trace.events -s tracker.log_file=trace.log
  jq -c --arg topic "$KAFKA_TOPIC" 'select(.event_type == "trace.record" and .kafka_topic == $topic)' trace.events >records
  messages compare expected records
}

@test "if the registry gives no descriptors, the orders wait, and the log names the descriptor file" {
  make_topics 1
  start_registry
  send 20 "$registry_url"
  touch text-only
  export ORDER_FORMAT=protobuf ORDER_REGISTRY_URL=$registry_url ORDER_ID_PATH=orderId
  start_tracker
  wait_for has_logged registry.unavailable
  [[ $(logged registry.unavailable) == *"name it in order.descriptor_file"* ]]
  kill "$tracker"
  wait "$tracker" || true
  [ "$(line_count "$journal")" -eq 0 ]
  drain -s order.descriptor_file=orders.desc
  messages compare expected "$journal"
}

@test "a type that the descriptor file lacks stops the tracker, and makes no dead letter" {
  make_topics 1
  printf '\n\003A-1' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -D '|'
  protoc -I "$ROOT/tests/e2e/order/protobuf" -o without-imports.desc order.proto
  echo 'order: {format: protobuf, descriptor_file: without-imports.desc, message_type: Order, id_path: orderId}' >config.yaml
  drain
  printf '\n\003A-2\142\000' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -D '|' # with an empty address
  run -2 "$ROOT/bin/tracker" --drain
  [[ $output == *"offset 1: the Protobuf schema lacks the type "*"Address; "*"--include_imports"* ]]
  protoc -I "$ROOT/tests/e2e/order/protobuf" --include_imports -o orders.desc order.proto
  drain -s order.descriptor_file=orders.desc
  [ "$(jq -r '.order_id + " " + .outcome' "$journal" | xargs)" = "A-1 processed A-2 processed" ]
}

@test "a message that the descriptor file lacks is a dead letter that names the setting, once an order has fitted" {
  make_topics 1
  echo 'syntax = "proto3"; message Order { string id = 1; }' >order.proto
  protoc -o orders.desc order.proto
  echo 'order: {format: protobuf, descriptor_file: orders.desc, id_path: id}' >config.yaml
  printf '\0\0\0\0\001\002\012\n\001x' >foreign # the sixth message of its schema
  printf '\0\0\0\0\001\0\n\001A' >order
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P foreign
  run -2 "$ROOT/bin/tracker" --drain
  [[ $output == *"none of 1 records fits"*order.descriptor_file* ]]
  run ! has_records "$DLQ_TOPIC" 1
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P order foreign order
  drain
  [ "$(count_where '.outcome == "processed"')" -eq 2 ]
  [ "$(count_where '.outcome == "dead_lettered" and (.error | contains("order.descriptor_file"))')" -eq 2 ]
}
