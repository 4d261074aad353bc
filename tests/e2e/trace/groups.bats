#!/usr/bin/env bats
# Services come and go: groups that are no services any more, topics that a group has left, and internal topics.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/trace

setup() {
  use_own_trace
  create_topic "$orders" 1
  trace_only "$orders"
  orders_from 1 3 | send "$orders"
}

teardown() {
  end_background
}

member() { # GROUP TOPIC
  start_in_background "$1.out" kcat -b "$KAFKA_BROKER" -G "$1" -X auto.commit.interval.ms=100 "$2"
}

is_waiting_only_for() { # GROUP
  env -u CONFIG_FILE "$ROOT/bin/monitor" "$journal" --services --json >services
  [ "$(jq -r '.services[] | select(.waiting > 0) | .name' services)" = "$1" ]
}

@test "a trace tells deleted, replaced and ignored groups, and a topic that was left, from a service that has died" {
  local old=$group-3f4e8a1b9c2d new=$group-9c2d3f4e8a1b name
  for name in "$old" "$new" "$group"-{dead,deleted,ignored,moved}; do
    admin commit "$name" "$orders" 0 1
  done
  "$ROOT/bin/tracker" --drain
  run ! grep retired "$journal"

  create_topic "$payments" 1
  member "$new" "$orders"
  member "$group-moved" "$payments"
  admin delete-group "$group-deleted"
  echo '  ignore_groups: ["*-ignored"]' >>trace.yaml
  start_tracker
  wait_for group_is "$old" '[.retired, .replaced_by]' "[\"replaced\",\"$new\"]"
  wait_for group_is "$group-moved" '.topics[0].left' true
  group_is "$group-deleted" .retired deleted
  group_is "$group-ignored" .retired ignored
  group_is "$group-dead" '[.retired, .topics[0].left]' '[null,null]'

  # As the shipped unit does, the monitor reads no settings.
  wait_for is_waiting_only_for "$group-dead"
  [ "$(jq -c '[.former_services[].reason]' services)" = '["replaced","deleted","left"]' ]
  env -u CONFIG_FILE "$ROOT/bin/monitor" "$journal" --json | /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/monitor.schema.json"
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/journal.schema.json" <"$journal"
}

@test "what waits on the repartition topic of a service is counted" {
  local inner=$group-by-customer-repartition
  create_topic "$inner" 1
  orders_from 1 3 | send "$inner"
  admin commit "$group" "$orders" 0 3
  admin commit "$group" "$inner" 0 0
  "$ROOT/bin/tracker" --drain
  group_is "$group" '[.internal.waiting, .internal.topic]' "[3,\"$inner\"]"
  is_waiting_only_for "$group"
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/journal.schema.json" <"$journal"
}

@test "a trace finds the services on a broker that is too old to list the commits of a group" {
  local port
  admin commit "$group" "$orders" 0 1
  port=$(reserve_port)
  start_in_background proxy.out "$ROOT/tests/support/old_broker.py" "$port" "$KAFKA_BROKER"
  wait_for connects "127.0.0.1:$port"
  KAFKA_BROKER=127.0.0.1:$port "$ROOT/bin/tracker" --drain
  group_is "$group" '.topics[0].commits' '[1]'
}
