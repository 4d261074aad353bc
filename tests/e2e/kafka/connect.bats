#!/usr/bin/env bats
# Each reason why Kafka cannot be used is reported with a remedy, in the log, on standard error and by the monitor.
# Runs a real Kafka with TLS, client certificates and logins.

# use_own_flow and start_secure_kafka set or use the variables that shellcheck complains about.
# shellcheck disable=SC2154,SC2034

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/secure_kafka
load ../../support/flow
load ../../support/librdkafka

UNAVAILABLE=kafka.unavailable

setup_file() {
  start_secure_kafka
}

teardown_file() {
  stop_kafka
}

setup() {
  use_own_flow
  TLS=(-X security.protocol=ssl -X "ssl.ca.location=$CERTIFICATES/ca.pem")
  LOGIN=(-X security.protocol=sasl_plaintext -X sasl.mechanism=PLAIN -X sasl.username=admin)
  TLS_LOGIN=(-X security.protocol=sasl_ssl -X "ssl.ca.location=$CERTIFICATES/ca.pem" -X sasl.mechanism=PLAIN
    -X sasl.username=admin -X sasl.password=admin-secret)
}

teardown() {
  end_background
}

# start_servers [ARGUMENT]...: starts no_kafka.py; sets $http and $silent to its ports.
start_servers() {
  rm -f servers
  start_in_background servers.out "$ROOT/tests/support/no_kafka.py" servers "$@"
  wait_for test -f servers
  http=$(sed -n 's/^http //p' servers)
  silent=$(sed -n 's/^silent //p' servers)
}

# begin_case REASON NAME ADDRESS [OPTION]...: starts a tracker and a producer --init in the folder NAME.
begin_case() {
  local reason=$1 name=$2 address=$3
  shift 3
  mkdir "$name"
  echo "$reason" >"$name/expected"
  export KAFKA_BROKER=$address TRACKER_LOG_FILE=$PWD/$name/tracker.log TRACKER_EVENTS_FILE=$PWD/$name/tracker.events
  start_in_background "$name/tracker.out" "$ROOT/bin/tracker" -q "$@"
  echo "$started_pid" >"$name/tracker.pid"
  start_in_background "$name/init.out" "$ROOT/bin/producer" --init --timeout-ms 300000 "$@"
  echo "$started_pid" >"$name/init.pid"
}

has_reason() { # FILE REASON
  grep -q "Kafka is unavailable.*reason=$2, remedy=[a-z]" "$1" 2>/dev/null
}

is_logged_with() { # FOLDER REASON
  [ -f "$1/tracker.log" ] && jq -e --arg event "$UNAVAILABLE" --arg reason "$2" -s '
    any(.[]; .event == $event and .metadata.reason == $reason and (.metadata.remedy | length > 0) and
             (.error | length > 0))' "$1/tracker.log" >/dev/null
}

verdict_names_it() { # FOLDER: the monitor's verdict has the error of the log
  local error
  error=$(jq -r --arg event "$UNAVAILABLE" 'select(.event == $event) | .error' "$1/tracker.log" | tail -n 1)
  # On a busy machine this test takes longer than monitor.stale_seconds.
  "$ROOT/bin/monitor" --check --crit-stale 3600 --events "$1/tracker.events" --log "$1/tracker.log" >"$1/check.out" || :
  grep -qF "CRIT progress" "$1/check.out" &&
    "$ROOT/bin/monitor" --once --crit-stale 3600 --events "$1/tracker.events" --log "$1/tracker.log" >"$1/check.out" &&
    grep -qF "$error" "$1/check.out"
}

scram_reason() { # what this version of librdkafka reports when Kafka 4 refuses a SCRAM login
  if has_librdkafka_before 2.6.1; then echo scram_needs_newer_librdkafka; else echo wrong_password; fi
}

@test "every way to fail has its reason and remedy: at the terminal, in the log and in the monitor's verdict" {
  fail_in_every_way
}

# The reasons come from librdkafka's texts, which change. LIBRDKAFKA_VERSIONS='2.8.0 2.11.1' tries other versions.
@test "every way to fail has the same reason with a newer librdkafka" {
  local version
  for version in ${LIBRDKAFKA_VERSIONS:-2.17.0}; do
    have_librdkafka "$version" || skip "no package with librdkafka $version"
    mkdir "$BATS_TEST_TMPDIR/$version"
    cd "$BATS_TEST_TMPDIR/$version"
    with_librdkafka "$version" fail_in_every_way
  done
}

# end_cases NAME...: their programs report the reason, and are ended.
end_cases() {
  local name reason
  for name; do
    reason=$(cat "$name/expected")
    wait_for has_reason "$name/tracker.out" "$reason"
    wait_for has_reason "$name/init.out" "$reason"
    is_logged_with "$name" "$reason" || fail "$name: $(cat "$name/tracker.log")"
    wait_for verdict_names_it "$name"
    kill -TERM "$(cat "$name/tracker.pid")" "$(cat "$name/init.pid")"
    ends_with 1 "$(cat "$name/init.pid")"
    grep -q "stopped: no answer from Kafka: .*; [a-z]" "$name/init.out" || fail "$(cat "$name/init.out")"
  done
}

# try_case REASON NAME ADDRESS [OPTION]...
try_case() {
  begin_case "$@"
  end_cases "$2"
}

# One at a time, since each TLS handshake that is tried again takes Kafka's time, and a late answer gives another reason.
# Only those that never get an answer run meanwhile.
fail_in_every_way() {
  start_servers
  begin_case no_answer silent "127.0.0.1:$silent"
  begin_case no_answer silent-tls "127.0.0.1:$silent" "${TLS[@]}"
  begin_case address_unresolved no-name no-such-host.invalid:9092
  try_case sasl_required no-login "127.0.0.1:$PORT_LOGIN"
  try_case wrong_password password "127.0.0.1:$PORT_LOGIN" "${LOGIN[@]}" -X sasl.password=wrong
  try_case tls_required plain-on-tls "127.0.0.1:$PORT_TLS"
  try_case tls_required login-on-tls "127.0.0.1:$PORT_TLS_LOGIN" "${LOGIN[@]}" -X sasl.password=admin-secret
  try_case tls_not_offered tls-on-plain "127.0.0.1:$PORT_PLAIN" "${TLS[@]}"
  try_case tls_not_offered tls-on-login "127.0.0.1:$PORT_LOGIN" "${TLS_LOGIN[@]}"
  try_case certificate_untrusted untrusted "localhost:$PORT_TLS" -X security.protocol=ssl \
    -X "ssl.ca.location=$CERTIFICATES/stranger.pem"
  try_case certificate_other_name name "localhost:$PORT_OTHER_NAME" "${TLS[@]}"
  try_case certificate_other_name address "127.0.0.1:$PORT_OTHER_NAME" "${TLS[@]}"
  try_case certificate_expired expired "localhost:$PORT_EXPIRED" "${TLS[@]}"
  try_case client_certificate_required no-certificate "localhost:$PORT_MUTUAL" "${TLS[@]}"
  try_case client_certificate_rejected imposter "localhost:$PORT_MUTUAL" "${TLS[@]}" \
    -X "ssl.certificate.location=$CERTIFICATES/imposter.crt" -X "ssl.key.location=$CERTIFICATES/imposter.key"
  try_case mechanism_not_offered mechanism "127.0.0.1:$PORT_SCRAM" "${LOGIN[@]}" -X sasl.password=admin-secret
  try_case "$(scram_reason)" scram "127.0.0.1:$PORT_SCRAM" "${LOGIN[@]}" -X sasl.mechanism=SCRAM-SHA-256 \
    -X sasl.password=admin-secret
  try_case sasl_not_offered login-on-plain "127.0.0.1:$PORT_PLAIN" "${LOGIN[@]}" -X sasl.password=admin-secret
  try_case not_kafka http "127.0.0.1:$http"
  try_case connection_refused refused "127.0.0.1:$PORT_NOBODY"
  end_cases silent silent-tls no-name
}

@test "a reason that is over is replaced, also by a guess: a port that was closed speaks TLS" {
  local port
  port=$(reserve_port)
  begin_case tls_required late "127.0.0.1:$port"
  wait_for has_reason late/tracker.out connection_refused
  start_servers "closes=$port"
  wait_for has_reason late/tracker.out tls_required
  wait_for has_reason late/init.out tls_required
  wait_for verdict_names_it late
}

@test "with the right settings each of these ways leads to Kafka" {
  create() { # ADDRESS [OPTION]...
    KAFKA_BROKER=$1 timeout "$WAIT_SECONDS" "$ROOT/bin/producer" --init "${@:2}"
  }
  create "localhost:$PORT_TLS" "${TLS[@]}"
  create "localhost:$PORT_MUTUAL" "${TLS[@]}" -X "ssl.certificate.location=$CERTIFICATES/client.crt" \
    -X "ssl.key.location=$CERTIFICATES/client.key"
  create "127.0.0.1:$PORT_LOGIN" "${LOGIN[@]}" -X sasl.password=admin-secret
  create "localhost:$PORT_TLS_LOGIN" "${TLS_LOGIN[@]}"
}

@test "a key with a pass phrase works with its password, and otherwise the error names the cause" {
  local key program certificate=ssl.certificate.location=$CERTIFICATES/client.crt
  export KAFKA_BROKER=localhost:$PORT_MUTUAL
  lock_client_key new.key
  lock_client_key old.key -traditional
  for key in location=new.key location=old.key "pem=$(<new.key)"; do
    produce -n 1 "${TLS[@]}" -X "$certificate" -X "ssl.key.$key" -X ssl.key.password=made-up
    for program in tracker producer; do
      run -2 "$ROOT/bin/$program" "${TLS[@]}" -X "$certificate" -X "ssl.key.$key"
      [[ $output == *'has a pass phrase, and ssl.key.password is missing or wrong'* ]]
      run -2 "$ROOT/bin/$program" "${TLS[@]}" -X "$certificate" -X "ssl.key.$key" -X ssl.key.password=another
      [[ $output == *'has a pass phrase, and ssl.key.password is missing or wrong'* ]]
    done
    run -2 "$ROOT/bin/producer" "${TLS[@]}" -X "${certificate%/*}/imposter.crt" -X "ssl.key.$key" -X ssl.key.password=made-up
    [[ $output != *'pass phrase'* ]]
  done
  openssl pkcs12 -export -in "$CERTIFICATES/client.pem" -passout pass:made-up -out store.p12
  run -2 "$ROOT/bin/producer" "${TLS[@]}" -X ssl.keystore.location=store.p12 -X ssl.keystore.password=another
  [[ $output == *'ssl.keystore.password is wrong'* ]]
}

@test "nobody is asked for the pass phrase of the key that signs an OIDC assertion" {
  have_librdkafka 2.17.0 || skip "no package with librdkafka 2.17.0"
  lock_client_key key
  start_servers
  with_librdkafka 2.17.0 start_tracker -X security.protocol=sasl_plaintext -X sasl.mechanism=OAUTHBEARER \
    -Xsasl.oauthbearer.{method=oidc,client.id=a,"token.endpoint.url=http://127.0.0.1:$http/"} \
    -Xsasl.oauthbearer.grant.type=urn:ietf:params:oauth:grant-type:jwt-bearer \
    -Xsasl.oauthbearer.assertion.{claim.{sub,iss,aud}=a,private.key.file=key}
  wait_for grep -q 'passphrase is missing or wrong' "$log"
  run -1 grep 'Enter PEM' "$BATS_TEST_TMPDIR/tracker.out"
}

@test "a password in a file or a variable is used, and never shown, whatever is wrong with its name" {
  local program
  export KAFKA_BROKER=127.0.0.1:$PORT_LOGIN SECRET=admin-secret
  printf 'admin-secret\n' >password
  produce -n 3 "${LOGIN[@]}" -X "sasl.password=\${file:$PWD/password}"
  drain "${LOGIN[@]}" -X 'sasl.password=${env:SECRET}'
  [ "$(line_count "$journal")" -eq 3 ]
  unset SECRET
  for program in "producer --init" "tracker --drain"; do
    refused() { # TEXT OPTION...
      run timeout "$WAIT_SECONDS" "$ROOT/bin/"$program "${LOGIN[@]}" "${@:2}"
      [ "$status" -eq 2 ] || fail "$status: $output"
      [ "${#lines[@]}" -eq 1 ] || fail "$output"
      [[ $output == *"$1"* ]] || fail "$output"
      ! grep -q hunter2 <<<"$output$(cat "$log" 2>/dev/null)" || fail "shown: $output"
    }
    refused 'flag -X: sasl.pasword: no such librdkafka property (did you mean sasl.password?)' -X sasl.pasword=hunter2
    refused 'flag -X: librdkafka property sasl.password: environment variable SECRET: not set' \
      -X 'sasl.password=${env:SECRET}'
    refused 'sasl.password: none: No such file or directory' -X 'sasl.password=${file:none}'
    refused 'librdkafka property socket.timeout.ms: ' -X socket.timeout.ms=hunter2
    refused 'librdkafka property security.protocol: ' -X security.protocol=hunter2
    refused 'Unsupported SASL mechanism: *' -X sasl.mechanism=hunter2
    [ "$program" != "tracker --drain" ] || # applies to its producer for dead letters
      refused 'librdkafka property acks: must stay "all"' -X sasl.password=admin-secret -X acks=1
    refused 'librdkafka property group.id: cannot be set here, set kafka.consumer_group instead' -X group.id=hunter2
  done
  run "$ROOT/bin/producer" -X sasl.pasword=hunter2 -X 'sasl.password=${file:password}' --print-config
  [[ $output == *'sasl.password: "${file:password}"'* && $output != *hunter2* ]] || fail "$output"
}

@test "a token that this librdkafka would crash with is refused" {
  has_librdkafka_before 2.2.0 || skip "this librdkafka renews it"
  run timeout "$WAIT_SECONDS" "$ROOT/bin/producer" --init -X security.protocol=sasl_plaintext -X sasl.mechanism=OAUTHBEARER \
    -X enable.sasl.oauthbearer.unsecure.jwt=true -X 'sasl.oauthbearer.config=principal=me'
  [ "$status" -eq 2 ]
  [ "${#lines[@]}" -eq 1 ]
  [[ $output == *"crashes when it renews such a token (allowed: librdkafka 2.2.0 or newer"* ]] || fail "$output"
}

# names_it FILE TEXT...: the last line of FILE with a remedy has every TEXT.
names_it() {
  local line text
  line=$(grep 'remedy=' "$1" | tail -n 1)
  for text in "${@:2}"; do
    [[ $line == *"$text"* ]] || return 1
  done
}

@test "a broker that advertises an address where nobody is reached is named with it, by all programs" {
  local port address pids=()
  make_topics 1
  for port in "$PORT_CLOSED_THERE" "$PORT_NO_NAME"; do
    address=127.0.0.1:$PORT_NOBODY why="the connection is refused"
    [ "$port" != "$PORT_NO_NAME" ] || address=no-such-host.invalid:9092 why="the name cannot be resolved"
    mkdir "$port"
    export KAFKA_BROKER=127.0.0.1:$port TRACKER_LOG_FILE=$PWD/$port/tracker.log \
      TRACKER_EVENTS_FILE=$PWD/$port/tracker.events
    start_in_background "$port/tracker.out" "$ROOT/bin/tracker" -q --drain
    start_in_background "$port/producer.out" "$ROOT/bin/producer" -n 2 -s kafka.connect_timeout_ms=300000
    pids+=("$started_pid")
    start_in_background "$port/init.out" "$ROOT/bin/producer" --init --timeout-ms 300000
    pids+=("$started_pid")
    for program in tracker producer init; do
      wait_for names_it "$port/$program.out" "advertised as $address: $why" "advertised.listeners"
    done
    wait_for verdict_names_it "$port"
    ! grep -q 'Kafka is available again' "$port"/*.out "$port/tracker.log" || fail "it is not"
  done
  kill -TERM "${pids[@]}"
  for pid in "${pids[@]}"; do
    ends_with 1 "$pid"
  done
}

@test "--preflight waits for a busy broker as long as kafka.connect_timeout_ms says" {
  local file pid pids=() broker
  broker=$(<"$KAFKA_DIR/kafka.pid")
  make_topics 1
  printf 'trace:\n  topics:\n    %s: {id_path: id}\n' "$KAFKA_TOPIC" >trace.yaml
  kill -STOP "$broker"
  for file in /dev/null trace.yaml; do
    start_in_background "${#pids[@]}.out" "$ROOT/bin/tracker" -c "$file" --preflight -s kafka.connect_timeout_ms=300000
    pids+=("$started_pid")
  done
  run "$ROOT/bin/tracker" --preflight -s kafka.connect_timeout_ms=8000
  kill -CONT "$broker"
  [[ $status -eq 1 && $output == *"no answer from Kafka"* ]] || fail "$output"
  for pid in "${pids[@]}"; do
    wait_for is_gone "$pid"
  done
  grep '^ok  *Kafka: ' 0.out
  grep '^ok  *Kafka: ' 1.out
}

is_connecting() { # PID of a tracker
  [ "/proc/$1/exe" -ef "$ROOT/bin/tracker" ] && [ -n "$(find "/proc/$1/fd" -lname 'socket:*')" ]
}

@test "--preflight does not blame a silent broker when it is stopped" {
  local file
  start_servers
  export KAFKA_BROKER=127.0.0.1:$silent
  printf 'trace:\n  topics:\n    orders: {id_path: id}\n' >trace.yaml
  for file in /dev/null trace.yaml; do
    start_in_background "${file##*/}.out" "$ROOT/bin/tracker" -c "$file" --preflight -s kafka.connect_timeout_ms=300000
    wait_for is_connecting "$started_pid"
    kill -TERM "$started_pid"
    ends_with 1 "$started_pid"
    grep '^wrong  *Kafka: stopped before it answered' "${file##*/}.out"
  done
}

@test "a missing permission is named with what it is for" {
  local admin=("$ROOT/tests/support/kafka_admin.py" "127.0.0.1:$PORT_PLAIN") guest
  export KAFKA_BROKER=127.0.0.1:$PORT_LOGIN
  guest=(-X security.protocol=sasl_plaintext -X sasl.mechanism=PLAIN -X sasl.username=guest
    -X sasl.password=guest-secret)
  run timeout "$WAIT_SECONDS" "$ROOT/bin/producer" --init "${guest[@]}"
  [ "$status" -eq 1 ]
  [[ $output == *"topic $KAFKA_TOPIC was not created: no CREATE permission on it"* ]] || fail "$output"
  # The tracker runs without a dead letter topic, so its absence must not stop the tracker here.
  KAFKA_BROKER=127.0.0.1:$PORT_PLAIN create_topic "$KAFKA_TOPIC" 1 -s dlq.enabled=false >/dev/null
  "${admin[@]}" grant guest topic "$KAFKA_TOPIC" read
  KAFKA_BROKER=127.0.0.1:$PORT_PLAIN DLQ_TOPIC=$DLQ_TOPIC-2 produce -n 3
  run timeout "$WAIT_SECONDS" "$ROOT/bin/producer" --init "${guest[@]}"
  [ "$status" -eq 0 ] || fail "$output"
  [[ $output == *"continuing without the dead letter topic: topic $DLQ_TOPIC was not created: no CREATE permission on it"* ]] || fail "$output"
  start_tracker "${guest[@]}" -s dlq.enabled=false
  wait_for names_it tracker.out "no partition was assigned: no READ permission on group $KAFKA_CONSUMER_GROUP"
  "$ROOT/bin/monitor" --once --events "$journal" --log "$log" >check.out
  grep -q "X progress  *Kafka does not allow the tracker to read.*: no READ permission on group $KAFKA_CONSUMER_GROUP; allow this user READ on group" \
    check.out || fail "$(cat check.out)"
  "${admin[@]}" grant guest group "$KAFKA_CONSUMER_GROUP" read
  wait_for has_lines "$journal" 3
  "$ROOT/bin/monitor" --check --events "$journal" --log "$log" >check.out || :
  ! grep -q CRIT check.out || fail "$(cat check.out)"
}

@test "a misspelt topic is named as the cause" {
  export KAFKA_BROKER=127.0.0.1:$PORT_PLAIN
  run timeout "$WAIT_SECONDS" "$ROOT/bin/producer" -n 2 -s kafka.create_topics=false -s producer.flush_timeout_ms=5000
  [ "$status" -eq 1 ]
  [[ $output == *"nothing was sent: topic $KAFKA_TOPIC does not exist"* ]] || fail "$output"
}

# With TLS and a login a connection takes more than two seconds.
@test "at a round trip of 400 ms everything works, from the topics to the first order and its redrive" {
  start_servers "far=400:$PORT_FAR:$PORT_FAR_HERE"
  # The broker is advertised as 127.0.0.1, so the name localhost causes a second connection.
  export KAFKA_BROKER=localhost:$PORT_FAR_HERE
  timeout "$WAIT_SECONDS" "$ROOT/bin/producer" --init "${TLS_LOGIN[@]}"
  produce -n 5 --invalid-rate 1 --seed 4 "${TLS_LOGIN[@]}"
  drain "${TLS_LOGIN[@]}"
  [ "$(line_count "$journal")" -eq 5 ]
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 5 ]
  run timeout "$WAIT_SECONDS" "$ROOT/bin/producer" --redrive "${TLS_LOGIN[@]}"
  [ "$status" -eq 0 ] || fail "$output"
  [[ $output == *"acknowledged 5"* ]] || fail "$output"
  run ! has_logged "$UNAVAILABLE"
  [ "$(last_event)" = "tracker.stopped" ]
  tail -n 1 "$log" | jq -e '.metadata.drained' || fail "$(cat "$log")"
}
