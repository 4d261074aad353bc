#!/usr/bin/env bats
# The archive of `make dist`, unpacked in a bare system of another release. That system keeps its certificates where
# RHEL does. Unless a test says otherwise, the programs log in to Kafka 4 with SCRAM over TLS.

# The helpers set the variables; the bare system's shell uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/secure_kafka
load ../../support/manual

SYSTEM=$BATS_FILE_TMPDIR/system
FOLDER='/home/user/my tools'
BARE=("$ROOT/tests/support/bare_system.sh" run "$SYSTEM" "$FOLDER")

setup_file() {
  can_mount || return 0
  make -C "$ROOT" -s dist DIST="$BATS_FILE_TMPDIR/dist" >"$BATS_FILE_TMPDIR/dist.log"
  "$ROOT/tests/support/bare_system.sh" make "$SYSTEM"
  start_secure_kafka auto.create.topics.enable=true listener.name.tls_login.sasl.enabled.mechanisms=SCRAM-SHA-512 \
    "listener.name.tls_login.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;"
  "$ROOT/tests/support/kafka_admin.py" "127.0.0.1:$PORT_PLAIN" scram admin s3cret
}

teardown_file() {
  stop_kafka
}

setup() {
  can_mount || skip "only root can enter another system"
  install -D -m 644 "$CERTIFICATES/ca.pem" "$SYSTEM/etc/pki/tls/certs/ca-bundle.crt"
  rm -rf "$SYSTEM$FOLDER"
  install -d -o 4711 "$SYSTEM$FOLDER"
  cd "$SYSTEM$FOLDER" || return
  tar -xf "$BATS_FILE_TMPDIR"/dist/*.tar.gz --strip-components 1
  plain=127.0.0.1:$PORT_PLAIN
  export KAFKA_BROKER=localhost:$PORT_TLS_LOGIN KAFKA_PROPERTIES_SECURITY_PROTOCOL=sasl_ssl \
    KAFKA_PROPERTIES_SASL_MECHANISM=SCRAM-SHA-512 KAFKA_PROPERTIES_SASL_USERNAME=admin KAFKA_PROPERTIES_SASL_PASSWORD=s3cret
}

teardown() {
  "$ROOT/tests/support/close_tmux.sh" -S "$BATS_TEST_TMPDIR/tmux"
  end_background
}

bare() { # COMMAND
  timeout "$WAIT_SECONDS" "${BARE[@]}" "$1"
}

@test "the programs need nothing but glibc, also through a link, and each library has its licence" {
  local program library licences=share/licenses/order-tracker
  (cd "$BATS_FILE_TMPDIR/dist" && sha256sum -c ./*.sha256)
  for program in tracker producer monitor; do
    ldd "bin/$program" | grep -vF "$FOLDER/" >outside
    run -1 grep -vE 'linux-vdso|ld-linux|lib(c|m|dl|rt|pthread|resolv)\.so' outside
    ln -sf "$FOLDER/bin/$program" ..
    bare "../$program --version"
    [ -s "share/man/man1/$program.1" ]
  done
  for library in lib/order-tracker/*; do
    grep -qi copyright "$licences/$(sed -n "s/^${library##*/}: licence \([^,]*\),.*/\1/p" "$licences/SOURCES")"
  done
  bare 'bin/tracker -c share/order-tracker/config.yaml.example --print-config'
}

@test "built on Debian 12, it needs no newer glibc than that of RHEL 9" {
  grep -q CODENAME=bookworm /etc/os-release || skip "releases are built on Debian 12"
  [ "$(objdump -T bin/* lib/*/* | grep -oE 'GLIBC_[0-9.]+' | sort -V | tail -n 1)" = GLIBC_2.34 ]
  grep -q 'needs glibc 2.34 or newer' "$BATS_FILE_TMPDIR/dist.log"
}

has_records_of_1007() { # TOPIC COUNT
  [ "$(kcat -b "$plain" -t "$1" -C -e -q -f '%k\n' | grep -cx 1007)" -eq "$2" ]
}

@test "the manual's commands trace a shop, and then a user asks for an order, opens the page and sends a refusal again" {
  local commands port key=a-key-for-this-test-only
  start_in_background shop.out "$ROOT/examples/shop/shop.py" "$plain" --force
  wait_for grep -q 'the shop is open' shop.out
  wait_for has_records_of_1007 shop.payments-dlq 1
  commands=$(blocks sh <(part_of docs/reference/deployment.md 'The archive') | grep '^\./bin/' | sed 's/ *#.*//')
  diff - <(sed -n 's/^    //p' README) <<<"$commands"
  run -0 bare "unset KAFKA_BROKER; ${commands//HOST:PORT/$KAFKA_BROKER}"
  [[ $output =~ shipping\ +shop.payments ]] || fail "$output"
  run -0 bare 'bin/monitor -c trace.yaml --order 1007'
  [[ $output == *"Refused by shipping"* ]] || fail "$output"

  port=$(reserve_port)
  start_in_background page.out "${BARE[@]}" "exec bin/monitor -c trace.yaml --listen $port -s monitor.page_key=$key"
  serves() { [[ $(curl -sfL -b cookies -c cookies "http://127.0.0.1:$port$1") == *"$2"* ]]; }
  wait_for serves "/?key=$key" page.js
  wait_for serves '/order?id=1007' 'has no postcode'
  tmux -S "$BATS_TEST_TMPDIR/tmux" -f /dev/null new-session -d -x 120 -y 40 "${BARE[@]}" 'exec bin/monitor -c trace.yaml' 3>&-
  shows() { [[ $(tmux -S "$BATS_TEST_TMPDIR/tmux" capture-pane -p) == *"$1"* ]]; }
  wait_for shows shipping

  bare 'bin/producer -c trace.yaml --redrive --service shipping --order 1007'
  has_records_of_1007 shop.payments 2
}

@test "each codec is written and read, and a token is as good as a password" {
  local codec
  export KAFKA_TOPIC=codecs
  for codec in gzip snappy lz4 zstd; do
    bare "bin/producer -q -n 5 --interval-ms 0 -s producer.flush_timeout_ms=60000 -X compression.type=$codec"
  done
  make_token admin 3600 >token
  KAFKA_BROKER=localhost:$PORT_OAUTH KAFKA_PROPERTIES_SASL_MECHANISM=OAUTHBEARER \
    KAFKA_OAUTH_TOKEN_COMMAND='read -r token <token; echo "$token"' bare 'bin/tracker -q --drain'
  [ "$(grep -c '"outcome":"processed"' tracker.events)" -eq 20 ]
}

@test "Avro is read with a registry whose certificate the system trusts, and Protobuf with a descriptor" {
  sed -n 1p "$ROOT/tests/unit/order/formats/golden/avro.txt" >schema
  sed -n 2p "$ROOT/tests/unit/order/formats/golden/avro.txt" | perl -ne 'chomp; print pack "H*", $_' >value
  kcat -b "$plain" -t avro -P -H $'__value_schema_id=\x01UUUUUUUUUUUUUUUU' value
  start_in_background registry.out /usr/bin/python3 "$ROOT/tests/support/guid_registry.py" port \
    55555555-5555-5555-5555-555555555555 schema "$CERTIFICATES/server.pem"
  wait_for test -s port
  run -0 bare "KAFKA_TOPIC=avro ORDER_FORMAT=avro ORDER_REGISTRY_URL=https://localhost:$(<port) bin/tracker --detect"
  [[ $output == *'status_path: status'* ]] || fail "$output"

  echo 'syntax = "proto3"; message Order { string id = 1; }' >order.proto
  protoc -o order.desc order.proto
  echo 'id: "P-1"' | protoc --encode Order order.proto >value
  kcat -b "$plain" -t protobuf -P value
  bare 'PROCESSOR_KIND=simulate KAFKA_TOPIC=protobuf ORDER_FORMAT=protobuf ORDER_DESCRIPTOR_FILE=order.desc ORDER_ID_PATH=id bin/tracker -q --drain'
  [ "$(jq -r .order_id tracker.events)" = P-1 ]
}

@test "a broker whose certificate the system does not trust is refused" {
  cp "$CERTIFICATES/stranger.pem" "$SYSTEM/etc/pki/tls/certs/ca-bundle.crt"
  run -1 bare 'bin/tracker --preflight'
  [[ $output == *'its certificate is not trusted'* ]] || fail "$output"
}
