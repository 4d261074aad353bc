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

@test "install.md" {
  use_whole_checkout
  not_run 'sudo *' 'needs root: package.bats installs the packages, install.bats the programs'
  not_run 'make deb' 'builds everything again: package.bats does it'
  not_run 'docker *' 'needs Docker: image.bats builds the image'
  not_run '*/opt/librdkafka*' 'needs another librdkafka: versions.bats runs the programs with two'
  replaces '$HOME' "$BATS_TEST_TMPDIR"
  prints ./start.sh 'it is configured'
  prints '*--version' "$(grep -o '^tracker [0-9.]* ' "$ROOT/docs/install.md")"
  follow docs/install.md
}

@test "install.md lists the packages that start.sh installs" {
  local use package
  while read -r use package _; do
    [[ $use != @(build|java|shop) ]] || grep -q "^|.*\`$package\`" "$ROOT/docs/install.md" || fail "lacks $package"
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
  prints '*--print-config*' 'sasl.password: "\*+".*ssl.key.password: "\$\{env:KEY_PASSWORD\}"'
  follow docs/security.md
  openssl x509 -in user.pem -noout
  openssl pkey -in user.pem -noout
}

@test "operations.md" {
  local port
  port=$(random_free_port)
  use_whole_checkout
  not_run 'sudo *' 'needs root and systemd: package.bats runs the commands of the units'
  not_run 'docker *' 'needs Docker: image.bats runs the first command, and checks the Compose file'
  not_run 'kubectl *' 'needs Kubernetes: image.bats checks the manifests'
  replaces 9464 "$port"
  replaces /var/lib/node_exporter "$BATS_TEST_TMPDIR"
  replaces '&& ./start.sh' '&& ./start.sh --no-producer' # so that the metrics stay at 100 orders
  prints '*orders.yaml*--print-config*' 'max_attempts: 8  # env RETRY_MAX_ATTEMPTS.*200  # orders.yaml:3.*full  # flag -s'
  prints '*--preflight' "ok +group $KAFKA_CONSUMER_GROUP: READ is allowed"
  keeps_running '*--listen*'
  has_counters() { curl -s "http://127.0.0.1:$port/metrics" | grep '^order_tracker_records_total' >/dev/null; }
  before 'curl *' 'wait_for has_counters'
  prints 'curl *' 'outcome="processed"\} 100'
  keeps_running '*--output*'
  before '*--porcelain*' 'wait_for grep -qs ^order_tracker_records_total "$BATS_TEST_TMPDIR/orders.prom"'
  prints '*--porcelain*' '^3$'
  follow docs/operations.md
}

@test "disk.md" {
  use_whole_checkout
  echo 'app: {env: moved}' >config.yaml
  gzip </dev/null >tracker.events.9.gz
  touch -d '100 days ago' tracker.events.9.gz
  ./start.sh
  replaces HOST:PORT "$KAFKA_BROKER"
  before 'tar -xzf*' 'rm tracker.* config.yaml; produce -n 10'
  follow docs/disk.md
  [ ! -e tracker.events.9.gz ]
  gzip -t tracker.events.2*.gz
  ./stop.sh
  drain
  # Neither the rotation nor the move has lost or repeated a line.
  ./bin/monitor --merge tracker.events >merged 2>problems
  [ ! -s problems ] || fail "$(cat problems)"
  diff <(journal_offsets merged) <(topic_offsets "$KAFKA_TOPIC")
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
  produce -n 100
  wait_for has_all_orders
}

@test "scaling.md" {
  make_topics 4
  keeps_running './bin/tracker *'
  before '*--events b.events*' send_to_both
  exits '*--check' 0 1 2 # on a busy machine the orders are slow
  prints '*--check' '^(OK|WARN|CRIT) .* lag='
  follow docs/scaling.md
  [ "$(line_count all.jsonl)" -eq 100 ]
}

@test "upgrading.md" {
  use_whole_checkout
  ./start.sh --no-producer
  not_run 'git pull' 'the copy has no remote: released.bats continues with the files of each release'
  prints '*--version' '^tracker [0-9]'
  prints ./start.sh 'as at the last start: --no-producer'
  follow docs/upgrading.md
}

@test "troubleshooting.md" {
  make_topics 1
  produce -n 3
  drain -s dlq.enabled=false -s simulate.permanent_rate=1
  produce -n 1
  start_tracker -s processor.kind=command -s processor.command=./handler.sh -s tracker.drain_timeout_ms=0
  wait_for has_logged processor.unavailable
  prints '*--preflight' 'ok +Kafka'
  prints '*--once' 'health: '
  prints 'jq *' 'processor.unavailable.command ended with exit status 127'
  follow docs/troubleshooting.md
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -C -e -q -f '%k\n' >keys
  diff <(head -n 3 keys) <(tail -n +5 keys) # the dropped orders have come again, in their order
}

# is_quoted OPTION...: the tracker exits with a message that troubleshooting.md shows, apart from its numbers. Of a long
# message, the guide shows the beginning and "...".
is_quoted() {
  local message quote
  message=$(drain "$@" 2>&1 | sed -n "s/$KAFKA_CONSUMER_GROUP/order-tracker-group/; s/[0-9]\+/N/g; 1p")
  while read -r quote; do
    [[ $message != "${quote%...}"* ]] || return 0
  done < <(sed -n 's/[0-9]\+/N/g; /^tracker: /p' "$ROOT/docs/troubleshooting.md")
  fail "troubleshooting.md lacks: $message"
}

@test "troubleshooting.md quotes the messages that the tracker prints" {
  local reason
  make_topics 1
  is_quoted -s retry.max_atempts=5
  echo '{}' | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P
  is_quoted
  produce -n 1
  start_tracker -s processor.kind=command -s "processor.command=jq -c --unbuffered '{id, result: \"ok\"}'"
  wait_for has_lines tracker.events 2
  is_quoted
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  is_quoted

  # The names of the reasons are the only texts of this form in their table.
  while read -r reason; do
    grep -q "^| \`$reason\` |" "$ROOT/docs/troubleshooting.md" || fail "troubleshooting.md lacks the reason $reason"
  done < <(grep -oE '"[a-z]+(_[a-z]+)+"' "$ROOT/src/kafka/kafka_reason.c" | tr -d '"' | sort -u)
}
