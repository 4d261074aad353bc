#!/usr/bin/env bats
# The commands of the guides for operators, typed as a reader does. security.bats has the recipes for TLS and logins,
# and formats.bats the tables and examples of formats.md.

# bats and the helpers set and read the variables. What is in single quotes is evaluated when a command is typed.
# shellcheck disable=SC2016,SC2034,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/flow
load ../../support/checkout
load ../../support/manual

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

# Most guides need only the programs.
setup() {
  use_own_flow
  unset TRACKER_EVENTS_FILE TRACKER_LOG_FILE
  journal=tracker.events log=tracker.log
  export PRODUCER_INTERVAL_MS=50 PRODUCER_FLUSH_TIMEOUT_MS=60000
  checkout=$BATS_TEST_TMPDIR/checkout
  mkdir "$checkout"
  cd "$checkout" || return
  ln -s "$ROOT/bin" bin
}

use_whole_checkout() {
  rm bin
  copy_checkout "$checkout"
  make_topics 1 # start.sh takes longer without them
}

@test "deployment.md: installing" {
  use_whole_checkout
  not_run 'sudo *' 'needs root and systemd: package.bats installs the packages, and runs the commands of the units'
  not_run 'docker *' 'needs Docker: image.bats builds the image and runs it, and make test-containers types these commands'
  not_run '*librdkafka*' 'needs another librdkafka: versions.bats runs the programs with two'
  not_run '@(tar *|*trace.yaml*)' 'needs the archive: archive.bats types these commands'
  replaces '$HOME' "$BATS_TEST_TMPDIR"
  follow docs/reference/deployment.md 'Install with make' 'systemd' 'Containers' 'The archive' 'A newer librdkafka'
  "$BATS_TEST_TMPDIR/.local/bin/tracker" --version
}

@test "options.md lists the packages that start.sh installs" {
  local use package
  while read -r use package _; do
    [[ $use != @(build|java|shop) ]] || grep -q "^|.*\`$package\`" "$ROOT/docs/reference/options.md" || fail "lacks $package"
  done < <(. "$ROOT/scripts/lib/packages.sh" && echo "$PACKAGES")
}

@test "security.md" {
  make_topics 1
  echo "bootstrap.servers=$KAFKA_BROKER" >client.properties
  JAVA_TOOL_OPTIONS=${LIGHT_JAVA[*]}
  export JAVA_TOOL_OPTIONS
  keytool -genkeypair -keystore user.jks -storetype JKS -keyalg EC -dname CN=tracker -storepass secret -keypass secret
  not_run 'kafka-acls *' "Kafka's scripts are not installed: security.bats grants these permissions"
  replaces './bin/tracker -F' 'env -u KAFKA_BROKER ./bin/tracker -F'
  replaces -importkeystore '-importkeystore -srcstorepass secret -deststorepass secret'
  replaces 'openssl pkcs12' 'openssl pkcs12 -passin pass:secret'
  prints '*--preflight' "ok +Kafka: $KAFKA_BROKER answers"
  follow docs/reference/security.md
  openssl x509 -in user.pem -noout
  openssl pkey -in user.pem -noout
}

@test "production.md" {
  make_topics 1
  not_run '@(sudo *|make deb)' 'needs root, and builds everything again: package.bats does it'
  prints '*--print-config*' 'max_attempts: 8  # env RETRY_MAX_ATTEMPTS.*100  # default'
  prints '*--preflight' "ok +group $KAFKA_CONSUMER_GROUP: READ is allowed"
  follow docs/guides/production.md
}

@test "deployment.md: metrics" {
  local port
  port=$(reserve_port)
  make_topics 1
  produce -n 100
  drain
  replaces 9464 "$port"
  replaces /var/lib/node_exporter "$BATS_TEST_TMPDIR"
  keeps_running '*--listen*'
  has_counters() { curl -s "http://127.0.0.1:$port/metrics" | grep '^order_tracker_records_total' >/dev/null; }
  before 'curl *' 'wait_for has_counters'
  prints 'curl *' '^order_tracker_up 0$' # the drain has ended
  replaces ' --watch 15' ''
  follow docs/reference/deployment.md 'Prometheus and Grafana'
  grep -q ^order_tracker_records_total "$BATS_TEST_TMPDIR/orders.prom"
}

# process_more: the offsets 5 to 9 arrive while the tracker is stopped.
process_more() {
  produce -n 3
  produce -n 2
  drain -X auto.offset.reset=latest
  [ "$(jq 'select(.outcome) | .kafka_offset' "$journal" | xargs)" = '5 6 7 8 9' ]
}

time_of() { # OFFSET
  local ms
  ms=$(jq "select(.kafka_offset == $1) | .kafka_timestamp_ms" "$journal")
  date -u -d "@${ms%???}.${ms: -3}" +%FT%T.%3N
}

@test "offsets.md: a new group skips only the old orders, and a replay has the same ids" {
  export PROCESSOR_KIND=command PROCESSOR_COMMAND='tee -a requests | jq --unbuffered -c "{id, result: \"ok\"}"'
  make_topics 1
  produce -n 5
  not_run '*[ =]shop*' 'needs a consumer to replace, which the next test has'
  replaces './bin/tracker -X' './bin/tracker --drain -X'
  before 'kafka-consumer-groups *' process_more
  replaces 2026-12-26T14:00:00.000 '$(time_of 8)'
  replaces HOST:PORT "$KAFKA_BROKER"
  replaces 'order-tracker-group --topic orders' "$KAFKA_CONSUMER_GROUP --topic $KAFKA_TOPIC"
  follow docs/reference/offsets.md
  [ "$(jq 'select(.outcome and .replay) | .kafka_offset' "$journal" | xargs)" = '8 9' ]
  [ "$(jq .id requests | sort | uniq -d | wc -l)" -eq 2 ]
}

# own_consumer [OPTION]...: becomes a consumer that prints the partition and the offset of each order that it processes.
own_consumer() {
  exec kcat -m 60 -b "$KAFKA_BROKER" -quE -X auto.offset.reset=earliest -f '%p %o\n' "$@" -G "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC"
}

sell_in_both_partitions() { # COUNT in each
  local partition
  for partition in 0 1; do
    seq -f "{\"id\":\"$partition-$RANDOM-%g\"}" "$1" | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -p "$partition"
  done
}

@test "offsets.md: a tracker replaces a consumer, and each order is processed once" {
  cat >config.yaml <<'END'
order: {format: json, id_path: id}
processor: {kind: command, command: 'tee -a requests | jq --unbuffered -c "{id, result: \"ok\"}"'}
END
  make_topics 2
  sell_in_both_partitions 3
  export -f own_consumer
  start_in_background consumer.out bash -c 'own_consumer >processed'
  consumer=$started_pid
  wait_for has_lines processed 6
  stop_consumer() {
    [ "$(line_count trial/tracker.events)" -eq 6 ]
    [ ! -e requests ]
    sell_in_both_partitions 1
    wait_for has_lines processed 8
    kill "$consumer"
    ends_with 0 "$consumer"
    sell_in_both_partitions 2
  }
  before 'kafka-consumer-groups *' stop_consumer
  prints 'kafka-consumer-groups *' 'has no active members'
  prints 'kafka-consumer-groups *' "$KAFKA_TOPIC +1 +4 +6 +2"
  replaces shop "$KAFKA_CONSUMER_GROUP"
  replaces HOST:PORT "$KAFKA_BROKER"
  replaces './bin/tracker -s' './bin/tracker --drain -s'
  follow docs/reference/offsets.md 'Replace your own consumer'
  [ "$(line_count requests)" -eq 4 ]
  diff <(journal_offsets "$journal" | sort - processed) <(topic_offsets "$KAFKA_TOPIC" | sort)
  run -1 grep -E '"event":"(group.simulated|offsets.skipped)"' "$log"
}

@test "troubleshooting.md: a consumer gets back the orders that a simulation has taken from its group" {
  export PROCESSOR_KIND=simulate
  export ORDER_FORMAT=json ORDER_ID_PATH=id
  make_topics 1
  sell() { seq -f '{"id":"%g"}' "$@" | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P; }
  sell 1 3
  (own_consumer -e) >processed
  sell 4 5
  drain
  logged group.unknown | grep -F troubleshooting.md#simulated-orders
  prints 'jq *' '^[{]"0":3[}]$'
  replaces HOST:PORT "$KAFKA_BROKER"
  replaces 'shop --topic orders:3' "$KAFKA_CONSUMER_GROUP --topic $KAFKA_TOPIC:0"
  replaces 1700 3
  follow docs/reference/troubleshooting.md 'Simulated orders'
  (own_consumer -e) >>processed
  diff processed <(topic_offsets "$KAFKA_TOPIC")
}

@test "options.md" {
  prints '*--porcelain*' '^3$'
  follow docs/reference/options.md
}

@test "files.md: a rotation loses and repeats no line" {
  use_whole_checkout
  ./start.sh
  follow docs/reference/files.md
  gzip -t tracker.events.2*.gz
  ./stop.sh
  drain
  ./bin/monitor --merge tracker.events >merged 2>problems
  [ ! -s problems ] || fail "$(cat problems)"
  diff <(journal_offsets merged) <(topic_offsets "$KAFKA_TOPIC")
}

@test "the recipes of the manual work for a trace, too" {
  local port
  port=$(reserve_port)
  make_topics 1
  produce -n 5
  echo "trace: {topics: {$KAFKA_TOPIC: {id_path: order_id}}}" >trace.yaml
  export CONFIG_FILE=trace.yaml
  drain
  mkdir backup
  cp trace.events* backup
  CONFIG_FILE='' produce -n 5
  drain
  cp backup/* .
  start_tracker
  echo "$tracker" >trace.pid
  has_traced_all() { [ "$(grep -c '"trace.record"' trace.events)" -eq 10 ]; }
  wait_for has_traced_all

  replaces 9464 "$port"
  replaces /var/lib/node_exporter "$BATS_TEST_TMPDIR"
  replaces ' --watch 15' ''
  keeps_running '*--listen*'
  is_up() { curl -s "http://127.0.0.1:$port/metrics" | grep '^order_tracker_up 1' >/dev/null; }
  before 'curl *' 'wait_for is_up'
  follow docs/reference/deployment.md 'Prometheus and Grafana'
  replaces name=tracker name=trace
  follow docs/reference/files.md
  follow docs/guides/production.md 'Check before you start'
  replaces tracker.log trace.log
  follow docs/reference/troubleshooting.md 'Two commands'
  prints '*--csv*' ',(10|[1-9])'
  follow docs/guides/monitor.md 'Ask your own questions'
}

has_partitions() { # LOG
  grep -qs '"event":"partition.assigned"' "$1"
}

has_all_orders() {
  [ "$(cat a.events b.events | jq -r '"\(.kafka_partition) \(.kafka_offset)"' | sort -u | wc -l)" -eq 100 ]
}

send_to_both() {
  wait_for has_partitions a.log
  wait_for has_partitions b.log
  produce -n 100 --invalid-rate 0.2 --seed 1
  wait_for has_all_orders
}

# send_all_from_page: one monitor sends the refusals of all journals again.
send_all_from_page() {
  PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$ROOT/tests/e2e/monitor/page python3 - <<'END'
import os
from test_acting_routes import KEYS, READER, Routes, free_port, wait_for
page = Routes()
page.port, page.broker, page.settings = free_port(), "kafka.broker=" + os.environ["KAFKA_BROKER"], os.environ | KEYS
try:
    page.listen("?.events")
    page.assertEqual(page.post("confirm", **page.preview("send"))[0], 200)
    wait_for(lambda: page.redrive()["state"] != "running")
    page.assertEqual(page.redrive()["state"], "done", page.redrive())
finally:
    page.doCleanups()
END
}

@test "machines.md: several trackers, and a watcher that has the orders of both" {
  rm bin
  copy_checkout "$checkout"
  make_topics 4
  keeps_running './bin/tracker *'
  before '*--check' send_to_both
  exits '*--check' 0 1 2 # some orders are refused, and on a busy machine the others are slow
  prints '*--check' '^(OK|WARN|CRIT) .* lag='
  replaces HOST:PORT "$KAFKA_BROKER"
  replaces order-tracker-group "$KAFKA_CONSUMER_GROUP"
  before '* refused' 'wait_for has_lines "watch-$KAFKA_CONSUMER_GROUP.events" 100'
  prints '* refused' "refused .* by $KAFKA_CONSUMER_GROUP .* orders refused"
  follow docs/guides/machines.md
  outcomes() { jq -c 'select(.outcome) | [.kafka_partition, .kafka_offset, .outcome]' "$@" | sort; }
  diff <(outcomes all.jsonl) <(outcomes watch-*.events)
  send_all_from_page
  [ "$(cat ./*.events.actions | wc -l)" -eq "$(grep -c '"outcome":"dead_lettered"' all.jsonl)" ]
}

@test "upgrading.md" {
  use_whole_checkout
  ./start.sh --no-producer
  not_run 'git pull' 'the copy has no remote: released.bats continues with the files of each release'
  prints '*--version' '^tracker [0-9]'
  prints ./start.sh 'as at the last start: --no-producer'
  follow docs/upgrading.md
}

@test "troubleshooting.md: the two commands that find most problems" {
  make_topics 1
  produce -n 1
  start_tracker -s processor.kind=command -s processor.command=./handler.sh -s tracker.drain_timeout_ms=0
  wait_for has_logged processor.unavailable
  prints '*--preflight' 'ok +Kafka'
  prints 'jq *' 'processor.unavailable.command ended with exit status 127'
  follow docs/reference/troubleshooting.md 'Two commands'
}

# is_quoted: the tracker exits with a message of which troubleshooting.md quotes a part.
is_quoted() {
  local message quote
  message=$(drain 2>&1 | sed -n 1p)
  while read -r quote; do
    [[ $message != *"$quote"* ]] || return 0
  done < <(sed -n '/^## The tracker exits/,/^#/s/^| `\([^`]*\)` |.*/\1/p' "$ROOT/docs/reference/troubleshooting.md")
  fail "troubleshooting.md lacks: $message"
}

@test "troubleshooting.md quotes the messages of the tracker that do not explain themselves" {
  local reason
  make_topics 1
  run -2 drain -s retry.max_atempts=5
  [[ $output == *'unknown key (did you mean retry.max_attempts?)'* ]]
  echo '{}' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P
  is_quoted
  produce -n 1 -s order.format=builtin
  start_tracker -s processor.kind=command -s "processor.command=jq -c --unbuffered '{id, result: \"ok\"}'"
  wait_for has_lines tracker.events 2
  is_quoted
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  run -2 drain
  [[ $output == *'has processed the orders of the group'*'set processor.kind: command'*'another kafka.consumer_group'* ]]

  # The names of the reasons are the only texts of this form in their table.
  while read -r reason; do
    grep -qE "^\| ([^|]*, )?\`$reason\`[^|]* \|" "$ROOT/docs/reference/troubleshooting.md" || fail "troubleshooting.md lacks the reason $reason"
  done < <(grep -oE '"[a-z]+(_[a-z]+)+"' "$ROOT/src/kafka/client/kafka_reason.c" | tr -d '"' | sort -u)
}
