#!/usr/bin/env bats
# start.sh and stop.sh as a user runs them: in a copy of the checkout whose path has blanks, from another folder,
# with real signals. The tests use free ports, and a fake hides the real docker.

# The variables in single quotes belong to the fakes; bats and the helpers set or read the others.
# shellcheck disable=SC2016,SC2034,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/checkout

each_order_once() {
  journal_offsets "$checkout/tracker.events" >"$BATS_TEST_TMPDIR/offsets"
  [ -s "$BATS_TEST_TMPDIR/offsets" ]
  [ -z "$(uniq -d "$BATS_TEST_TMPDIR/offsets")" ] || fail "twice: $(uniq -d "$BATS_TEST_TMPDIR/offsets" | head)"
}

# bats test_tags=short
@test "start.sh goes through its six steps to a flow on a real Kafka, stop.sh ends it all, and data is kept" {
  start --kafka java
  succeeded
  for step in 1/6 2/6 3/6 4/6 5/6 6/6; do
    says "$step  "
  done
  says "./bin/monitor"
  says "./stop.sh"
  says_not --dismiss # the variables of be_patient are settings of the user, so nothing fails on purpose
  says "for retries, set simulate.transient_rate"
  flow_runs
  stop
  succeeded
  nothing_is_left
  jq -e . "$checkout/tracker.log" >/dev/null
  run -1 grep record.retried "$checkout/tracker.log"
  each_order_once
  before=$(orders)

  start --kafka java
  succeeded
  wait_for more_orders_than "$before"
  stop
  succeeded
  nothing_is_left
  each_order_once
  [ "$(jq -s 'map(.kafka_offset) | max' "$checkout/tracker.events")" -eq $(($(orders) - 1)) ]
}

has_logged_order() { # EVENT
  jq -se --arg event "$1" 'any(.event == $event and .level == "WARN" and .metadata.order_id)' tracker.log >/dev/null
}

@test "the demonstration retries and stays OK, and its last lines make and dismiss a dead letter" {
  local commands
  cd "$checkout"
  unset PROCESSOR_TIMEOUT_MS PROCESSOR_CONNECT_TIMEOUT_MS # they would be settings of the user
  PRODUCER_INTERVAL_MS=5 start --kafka embedded
  succeeded
  mapfile -t commands < <(sed -n 's/^  try  *//p; /--dismiss/p' <<<"$output")
  wait_for has_logged_order record.retried
  wait_for more_orders_than 200
  run -1 grep dead_lettered tracker.events
  ./bin/monitor check --warn-latency 60000 --crit-latency 60000 --warn-silence 600
  eval "${commands[0]}"
  wait_for has_logged_order record.dead_lettered
  wait_for grep -q dead_lettered tracker.events
  eval "${commands[1]}"
  [ "$(line_count tracker.events.dismissed)" -eq 1 ]
}

@test "a given Kafka is used, every order on it is recorded once, and it stays up" {
  start_kafka
  given=$KAFKA_BROKER
  unset KAFKA_BROKER
  start --kafka "$given"
  succeeded
  flow_runs
  stop
  succeeded
  says "is still running"
  nothing_is_left
  [[ $output == *"producer (pid "*"tracker (pid "* ]] || fail "$output"
  tail -n 1 "$checkout/tracker.log" | jq -e '.event == "tracker.stopped" and .metadata.drained'
  # The tracker may have been stopped before it knew of the last orders.
  (cd "$checkout" && KAFKA_BROKER=$given timeout "$WAIT_SECONDS" bin/tracker -q --drain)
  KAFKA_BROKER=$given topic_offsets orders >"$BATS_TEST_TMPDIR/sent"
  journal_offsets "$checkout/tracker.events" | diff "$BATS_TEST_TMPDIR/sent" -

  # Also with an address in the configuration file, and with a Kafka that already runs on the usual port.
  echo "kafka: {broker: '$given'}" >"$checkout/config.yaml"
  start
  succeeded
  says "it is configured"
  flow_runs
  stop
  rm "$checkout/config.yaml"
  START_KAFKA_PORT=${given##*:} start --no-producer
  succeeded
  says "a Kafka already answers there"
  start # sends no orders to a topic that was to get none
  succeeded
  says "already running"
  [ ! -e "$checkout/producer.pid" ]
  stop
  kcat -b "$given" -L >/dev/null
  KAFKA_BROKER=$given stop_kafka
}

# advised_commands: prints the commands that a failed start.sh advises.
advised_commands() {
  sed -n '/^What to do:/,$s/^  //p' <<<"$output"
}

@test "a topic with other orders: nothing is changed, and the advice leads to orders in the monitor" {
  KAFKA_DIR=$BATS_TEST_TMPDIR/kafka # without the topics of the test before
  start_kafka
  given=$KAFKA_BROKER
  unset KAFKA_BROKER
  export KAFKA_TOPIC=shop KAFKA_CONSUMER_GROUP='the shop' KAFKA_PROPERTIES_SSL_KEY_PASSWORD=secret
  /usr/bin/python3 "$ROOT/tests/support/shapes.py" make cloud_event 200 | kcat -b "$given" -t shop -P -X allow.auto.create.topics=true
  start --kafka "$given"
  failed_with 1
  says "id_path: data.orderNumber"
  says "start.sh: nothing is started yet: the topic shop has records that do not fit"
  nothing_is_left
  topics=$(kcat -b "$given" -L -J | jq -c '[.topics[].topic | select(startswith("__") | not)]')
  [ "$topics" = '["shop"]' ] || fail "$topics"

  says "Before ./start.sh, set processor.kind in config.yaml"
  advised_commands | sed '/^cp /a sed -i "/^processor:/a\\  kind: simulate" config.yaml' >"$BATS_TEST_TMPDIR/advice"
  [ -z "$(grep secret "$BATS_TEST_TMPDIR/advice")" ]
  unset KAFKA_TOPIC KAFKA_CONSUMER_GROUP KAFKA_PROPERTIES_SSL_KEY_PASSWORD
  run bash -e "$BATS_TEST_TMPDIR/advice"
  succeeded
  says "left out, since order.format is json"
  wait_for has_lines "$checkout/tracker.events" 200
  (cd "$checkout" && bin/monitor --json) | jq -e '.received_total == 200 and .ok_total == 200'
  run bash "$BATS_TEST_TMPDIR/advice" # once more
  succeeded
  says "already running"
  stop
  succeeded
  start # all that it needs is in config.yaml
  succeeded
  says "Kafka at $given"
  says_not "given at the last start"
  (cd "$checkout" && bin/tracker --print-config) | grep "consumer_group: the shop  # config.yaml"
  stop
  [ "$(kcat -b "$given" -t orders-dlq -C -e -q | wc -l)" -eq 0 ]
  [ "$(kcat -b "$given" -t shop -C -e -q | wc -l)" -eq 200 ]
  KAFKA_BROKER=$given stop_kafka
}

@test "--watch keeps the settings that fit in a file of its own, and reads a config.yaml that it wrote earlier" {
  KAFKA_DIR=$BATS_TEST_TMPDIR/kafka
  start_kafka
  given=$KAFKA_BROKER
  unset KAFKA_BROKER
  /usr/bin/python3 "$ROOT/tests/support/shapes.py" make cloud_event 20 | kcat -b "$given" -t shop -P -X allow.auto.create.topics=true
  kcat -b "$given" -G theirs -X auto.offset.reset=earliest -e -q shop >/dev/null
  start --watch theirs --kafka "$given" KAFKA_TOPIC=shop
  succeeded
  says "they are in watch-theirs.yaml now"
  [ ! -e "$checkout/config.yaml" ]
  wait_for has_lines "$checkout/watch-theirs.events" 20
  jq -se 'all(.order_id)' "$checkout/watch-theirs.events"
  stop
  start
  succeeded
  says "the settings are those of watch-theirs.yaml"
  says_not "id_path"
  stop
  start --kafka embedded # the demonstration
  succeeded
  flow_runs
  stop
  mv "$checkout/watch-theirs.yaml" "$checkout/config.yaml"
  start --watch theirs --kafka "$given" KAFKA_TOPIC=shop
  succeeded
  says_not "id_path"
  [ ! -e "$checkout/watch-theirs.yaml" ]
  stop
  start --kafka "$given" KAFKA_TOPIC=shpo
  failed_with 1
  says "did you mean shop?"
  KAFKA_BROKER=$given stop_kafka
}

handle_orders() {
  cat >"$checkout/handler.py" <<'END'
import json, sys
for line in sys.stdin:
    open("handled", "a").write(line)
    print(json.dumps({"id": json.loads(line)["id"], "result": "ok"}), flush=True)
END
  export KAFKA_CONSUMER_GROUP=handler PROCESSOR_KIND=command PROCESSOR_COMMAND="python3 handler.py"
}

# What the handler got is what the journal calls processed.
each_processed_order_was_handled() {
  jq -r 'select(.outcome == "processed") | .kafka_offset' "$checkout/tracker.events" | sort -n |
    diff <(jq .offset "$checkout/handled" | sort -nu) -
}

@test "a restart that forgets the handler is refused, and one with a Kafka that was started by hand leaves it running" {
  "$checkout/scripts/local_kafka.sh" start "$checkout/.kafka/local" "$(reserve_port)"
  "$checkout/scripts/local_kafka.sh" wait "$checkout/.kafka/local"
  handle_orders
  start --kafka java
  succeeded
  says "it runs already"
  stop
  succeeded
  unset PROCESSOR_KIND PROCESSOR_COMMAND
  start
  failed_with 1
  says "given at the last start, and not now: PROCESSOR_KIND PROCESSOR_COMMAND"
  says "To process them, set processor.kind: command"
  printf 'processor:\n  kind: command\n  command: python3 handler.py\n' >"$checkout/config.yaml"
  start
  succeeded
  says_not "given at the last start"
  stop
  each_processed_order_was_handled
  "$checkout/scripts/local_kafka.sh" status "$checkout/.kafka/local"
  "$checkout/scripts/local_kafka.sh" stop "$checkout/.kafka/local"
}

@test "a start without arguments is as the last one; what it would need from variables and lacks is an error" {
  KAFKA_DIR=$BATS_TEST_TMPDIR/kafka
  start_kafka
  given=$KAFKA_BROKER
  unset KAFKA_BROKER
  KAFKA_CONSUMER_GROUP=shop start --kafka "$given" --no-producer
  succeeded
  says "the topic orders is empty; if your orders are in another one, correct kafka.topic"
  says "the orders are only simulated; to process them, set processor.kind and a new kafka.consumer_group"
  stop
  printf 'processor:\n  kind: command\n  command: cat\n' >"$checkout/config.yaml"
  start # as another group, the code would get all orders once more
  failed_with 1
  says "given at the last start, and not now: KAFKA_CONSUMER_GROUP"
  DLQ_TOPIC=letters start --watch other --kafka "$given" KAFKA_TOPIC=orders --no-install
  succeeded
  stop
  start
  succeeded
  says " --no-install (--kafka auto forgets that)"
  says "Look at the topic: orders and letters"
  says "left out, since it only watches"
  stop
  start --kafka "$given" --no-producer # nor is the group forgotten after that
  failed_with 1
  says "given at the last start, and not now: KAFKA_CONSUMER_GROUP"
  printf 'kafka:\n  consumer_group: shop\n' >"$checkout/config.yaml"
  start
  succeeded
  says "Kafka at $given"
  says "left out, as asked by --no-producer"
  stop
  printf 'kafka:\n  consumer_group: shop\n  broker: localhost:1\n' >"$checkout/config.yaml"
  start # on another Kafka, it would wait for orders that never come
  failed_with 1
  says "localhost:1 (config.yaml:3) does not answer"
  nothing_is_left
  no_java
  sed -i "s/localhost:1/localhost:$START_KAFKA_PORT/" "$checkout/config.yaml"
  start # the configured Kafka is the one that start.sh starts
  succeeded
  says "embedded, at 127.0.0.1:$START_KAFKA_PORT"
  KAFKA_BROKER=$given stop_kafka
}
