#!/usr/bin/env bats
# Logins, permissions and secrets, with a real Kafka that has TLS, client certificates, logins and ACLs.

# use_own_flow, start_secure_kafka and checkout.bash set or use the variables that shellcheck complains about.
# shellcheck disable=SC2154,SC2034,SC2030,SC2031

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/secure_kafka
load ../../support/flow
load ../../support/checkout
load ../../support/librdkafka
load ../../support/trace

setup_file() {
  start_secure_kafka
}

teardown_file() {
  stop_kafka
}

setup() {
  use_own_flow
  printf 'guest-secret\n' >password
  cat >guest.properties <<END
# as a provider's console shows it
security.protocol=SASL_SSL
ssl.ca.location=$CERTIFICATES/ca.pem
sasl.mechanisms=PLAIN
sasl.username=guest
sasl.password=\${file:$PWD/password}
END
}

teardown() {
  [ ! -d "$BATS_TEST_TMPDIR/older" ] || "$ROOT/scripts/local_kafka.sh" kill "$BATS_TEST_TMPDIR/older"
  [ ! -d "${checkout-}" ] || "$checkout/stop.sh" >/dev/null 2>&1 || :
  end_background
}

grant() { # KIND NAME OPERATION: to guest
  "$ROOT/tests/support/kafka_admin.py" "127.0.0.1:$PORT_PLAIN" grant guest "$@"
}

# misses LINE...: preflight reports exactly these lines as wrong.
misses() {
  local status=0 expected=1
  [ $# -gt 0 ] || expected=0
  timeout 30 "$ROOT/bin/tracker" --preflight -F guest.properties >preflight.out || status=$?
  [ "$status" -eq "$expected" ] &&
    diff <(sed -n 's/^wrong *\([^;]*\).*/\1/p' preflight.out) <([ $# -eq 0 ] || printf '%s\n' "$@")
}

# missing LINE...: waits until that is so, since Kafka applies a new permission a little later.
missing() {
  wait_for misses "$@" || fail "$(cat preflight.out)"
}

@test "preflight names each missing permission until all are granted, and changes nothing" {
  local need too_few='Unable to replicate the partition 3 time(s): The target replication factor of 3 cannot be reached'
  too_few+=' because only 1 broker(s) are registered or some brokers have all their log directories cordoned.'
  export KAFKA_BROKER=localhost:$PORT_TLS_LOGIN
  missing "topic $KAFKA_TOPIC: no DESCRIBE permission" "group $KAFKA_CONSUMER_GROUP: no READ permission" \
    "topic $DLQ_TOPIC: no DESCRIBE permission" "topic $DLQ_TOPIC: no WRITE permission"
  grant group "$KAFKA_CONSUMER_GROUP" describe
  grant topic "$KAFKA_TOPIC" describe
  missing "topic $KAFKA_TOPIC: no CREATE permission" "group $KAFKA_CONSUMER_GROUP: no READ permission" \
    "topic $DLQ_TOPIC: no DESCRIBE permission" "topic $DLQ_TOPIC: no WRITE permission"
  grant topic "$KAFKA_TOPIC" create
  grant group "$KAFKA_CONSUMER_GROUP" read
  missing "topic $KAFKA_TOPIC: no READ permission" "topic $DLQ_TOPIC: no DESCRIBE permission" \
    "topic $DLQ_TOPIC: no WRITE permission"
  grant topic "$KAFKA_TOPIC" read
  missing "topic $DLQ_TOPIC: no DESCRIBE permission" "topic $DLQ_TOPIC: no WRITE permission"
  grant topic "$DLQ_TOPIC" describe
  missing "topic $DLQ_TOPIC: no CREATE permission" "topic $DLQ_TOPIC: no WRITE permission"
  grant topic "$DLQ_TOPIC" create
  missing "topic $DLQ_TOPIC: no WRITE permission"
  KAFKA_CREATE_TOPICS=false missing "topic $KAFKA_TOPIC: does not exist" \
    "topic $DLQ_TOPIC: does not exist" "topic $DLQ_TOPIC: no WRITE permission"
  KAFKA_REPLICATION_FACTOR=3 missing \
    "topic $KAFKA_TOPIC: does not exist, and cannot be created: $too_few" \
    "topic $DLQ_TOPIC: does not exist, and cannot be created: $too_few" \
    "topic $DLQ_TOPIC: no WRITE permission"
  grant topic "$DLQ_TOPIC" write
  missing
  for need in "topic $KAFKA_TOPIC: does not exist, CREATE is allowed" "topic $KAFKA_TOPIC: READ is allowed" \
    "group $KAFKA_CONSUMER_GROUP: READ is allowed" "topic $DLQ_TOPIC: does not exist, CREATE is allowed"; do
    grep -qx "ok       $need" preflight.out || fail "$(cat preflight.out)"
  done
  # Older versions of librdkafka cannot ask for this permission: it is reported as unknown.
  grep -qE "^(ok|unknown) +topic $DLQ_TOPIC: WRITE " preflight.out || fail "$(cat preflight.out)"
  [ ! -e "$log" ]
  [ ! -e "$journal" ]
  run -0 "$ROOT/tests/support/kafka_admin.py" "127.0.0.1:$PORT_PLAIN" groups
  [[ $output != *"$KAFKA_CONSUMER_GROUP"* ]] || fail "$output"
  run -0 kcat -b "127.0.0.1:$PORT_PLAIN" -L
  [[ $output != *"$KAFKA_TOPIC"* ]] || fail "$output"
}

@test "a redrive sends nothing that it cannot record, and names each permission that it lacks" {
  local plain=127.0.0.1:$PORT_PLAIN group=$KAFKA_CONSUMER_GROUP-redrive
  redrives() { # STATUS PATTERN [OPTION]...: what it prints, until Kafka applies a new permission
    run "$ROOT/bin/producer" --redrive -F guest.properties "${@:3}"
    # shellcheck disable=SC2053
    [[ $status -eq $1 && $output == $2 ]]
  }
  KAFKA_BROKER=$plain make_topics 1
  KAFKA_BROKER=$plain produce -n 6 --invalid-rate 1 --seed 4
  KAFKA_BROKER=$plain drain
  export KAFKA_BROKER=localhost:$PORT_TLS_LOGIN
  grant topic "$DLQ_TOPIC" read
  grant topic "$KAFKA_TOPIC" read
  wait_for redrives 1 "*group $group: no READ permission; allow*nothing was sent*" || fail "$output"
  grant group "$group" describe
  wait_for redrives 0 "*group $group: no READ permission; allow*6 would be sent" --dry-run || fail "$output"
  grant topic "$KAFKA_TOPIC" write
  redrives 1 "*group $group: no READ permission; allow*nothing was sent*" || fail "$output"
  [ "$(KAFKA_BROKER=$plain count_records "$KAFKA_TOPIC")" -eq 6 ]
  grant group "$group" read
  wait_for redrives 0 "*sent 6, acknowledged 6*" || fail "$output"
}

@test "a login that may not read the original topic still redrives the dead letters of a service, and soon" {
  local plain=127.0.0.1:$PORT_PLAIN began
  redrives() { # STATUS PATTERN [OPTION]...
    run "$ROOT/bin/producer" --redrive -F guest.properties --timeout-ms 60000 "${@:3}"
    # shellcheck disable=SC2053
    [[ $status -eq $1 && $output == $2 && $output != *"group $group-redrive: no READ"* ]]
  }
  use_own_trace
  export KAFKA_BROKER=$plain
  CONFIG_FILE='' create_topic "$orders" 1
  CONFIG_FILE='' create_topic "$letters" 1
  trace_only "$orders"
  printf '  dead_letter_topics:\n    %s: {source: %s}\n' "$letters" "$orders" >>trace.yaml
  orders_from 1 3 | send "$orders"
  orders_from 1 3 | send "$letters" -H error=outage
  drain
  grant topic "$orders" write
  grant topic "$letters" read
  grant group "$group-redrive" read
  KAFKA_BROKER=localhost:$PORT_TLS_LOGIN wait_for redrives 0 '*3 would be sent*' --dry-run --send unchecked || fail "$output"
  orders_from 4 4 | send "$orders" # the redrive may not read this one
  began=$SECONDS
  KAFKA_BROKER=localhost:$PORT_TLS_LOGIN redrives 1 '*wait in Kafka*no READ*could be checked*sent 0,*' || fail "$output"
  KAFKA_BROKER=localhost:$PORT_TLS_LOGIN redrives 0 '*sent 3, acknowledged 3,*' --send unchecked || fail "$output"
  [ $((SECONDS - began)) -lt 30 ]
  diff <(kcat -b "$plain" -t "$orders" -C -e -q -o 4 | sort) <(orders_from 1 3)
}

# The programs are built with one version of librdkafka and run with another.
@test "preflight asks for the permission to write as soon as librdkafka can" {
  have_librdkafka 2.8.0 || skip "no package with librdkafka 2.8.0"
  KAFKA_BROKER=127.0.0.1:$PORT_PLAIN create_topic "$KAFKA_TOPIC" 1
  export KAFKA_BROKER=localhost:$PORT_TLS_LOGIN
  grant topic "$DLQ_TOPIC" describe
  grant topic another write
  writes() { # ANSWER
    with_librdkafka 2.8.0 timeout 30 "$ROOT/bin/tracker" --preflight -F guest.properties >preflight.out || :
    grep -q "topic $DLQ_TOPIC: $1" preflight.out
  }
  wait_for writes "no WRITE permission" || fail "$(cat preflight.out)"
  grant topic "$DLQ_TOPIC" write
  wait_for writes "WRITE is allowed" || fail "$(cat preflight.out)"
}

@test "preflight says that it cannot check the retention for retry.keep_trying until DESCRIBE_CONFIGS is granted" {
  KAFKA_BROKER=127.0.0.1:$PORT_PLAIN create_topic "$KAFKA_TOPIC" 1
  export KAFKA_BROKER=localhost:$PORT_TLS_LOGIN DLQ_ENABLED=false
  export PROCESSOR_KIND=command PROCESSOR_COMMAND=cat RETRY_KEEP_TRYING=6d
  grant topic "$KAFKA_TOPIC" read
  grant group "$KAFKA_CONSUMER_GROUP" read
  wait_for misses || fail "$(cat preflight.out)"
  grep -E '^unknown +retry.keep_trying: the retention .* DESCRIBE_CONFIGS' preflight.out || fail "$(cat preflight.out)"
  grant topic "$KAFKA_TOPIC" describe_configs
  notes_retention() {
    timeout 30 "$ROOT/bin/tracker" --preflight -F guest.properties >preflight.out || :
    grep -q '^note  *retry.keep_trying: .* raise retention.ms' preflight.out
  }
  wait_for notes_retention || fail "$(cat preflight.out)"
}

@test "preflight says why Kafka or a file cannot be used, and refuses wrong settings" {
  export KAFKA_BROKER=127.0.0.1:$PORT_NOBODY
  run timeout "$WAIT_SECONDS" "$ROOT/bin/tracker" --preflight -s tracker.events_file=/none/tracker.events
  [ "$status" -eq 1 ]
  [[ $output == *"wrong    tracker.events_file: /none/tracker.events cannot be written: No such file or directory"* ]] ||
    fail "$output"
  [[ $output == *"wrong    Kafka: no answer from Kafka: $KAFKA_BROKER: the connection is refused; check "* ]] || fail "$output"
  # Without a log file there is nothing to check.
  run timeout "$WAIT_SECONDS" "$ROOT/bin/tracker" --preflight -s tracker.log_file=-
  [[ $status -eq 1 && $output == *"tracker.events_file: "* && $output != *tracker.log_file* ]] || fail "$output"
  run timeout "$WAIT_SECONDS" "$ROOT/bin/tracker" --preflight -X sasl.pasword=hunter2
  [ "$status" -eq 2 ]
  [[ $output == *"tracker: flag -X: sasl.pasword: no such librdkafka property"* && $output != *hunter2* ]] || fail "$output"
}

@test "start.sh says what is missing, and once the tracker has what it needs runs the flow with secrets from files" {
  local operation
  checkout="$BATS_TEST_TMPDIR/l'été, order tracker"
  copy_checkout "$checkout"
  unset KAFKA_TOPIC DLQ_TOPIC KAFKA_CONSUMER_GROUP TRACKER_EVENTS_FILE TRACKER_LOG_FILE
  export PRODUCER_INTERVAL_MS=50
  cat >"$checkout/config.yaml" <<END
kafka:
  topic: secured
  consumer_group: secured-group
  properties:
    security.protocol: sasl_ssl
    ssl.ca.location: $CERTIFICATES/ca.pem
    sasl.mechanism: PLAIN
    sasl.username: guest
    sasl.password: \${file:$PWD/password}
dlq:
  topic: secured-dlq
END
  for operation in create describe write; do
    grant topic secured "$operation"
  done
  start --kafka "localhost:$PORT_TLS_LOGIN"
  [ "$status" -eq 1 ]
  [[ $output == *"wrong    group secured-group: no READ permission; allow this user READ on group secured-group"* ]] || fail "$output"
  [[ $output == *"Start the tracker failed: the tracker lacks something that it needs"* ]] || fail "$output"
  [ ! -e "$checkout/tracker.pid" ]
  grant topic secured read
  grant group secured-group read
  start --kafka "localhost:$PORT_TLS_LOGIN"
  [ "$status" -eq 0 ] || fail "$output"
  [[ $output == *"wrong    topic secured-dlq: no DESCRIBE permission"* ]] || fail "$output"
  [[ $output == *"the tracker runs without it until a dead letter has to be written"* ]] || fail "$output"
  wait_for has_lines "$checkout/tracker.events" 20
  run ! grep -rq guest-secret "$checkout/tracker.log" "$checkout/.kafka"
  run timeout "$WAIT_SECONDS" "$checkout/stop.sh"
  [ "$status" -eq 0 ] || fail "$output"
}

# use_login PASSWORD: writes the properties for the user `rotating` without TLS, and the password into the file
# `password`.
use_login() {
  printf '%s\n' "$1" >password
  printf '%s\n' security.protocol=sasl_plaintext sasl.mechanism=PLAIN sasl.username=rotating \
    "sasl.password=\${file:$PWD/password}" >rotating.properties
  export KAFKA_BROKER=127.0.0.1:$PORT_LOGIN
}

renews() { # EVENT COUNT: the tracker logs it after SIGHUP, and never a password
  kill -HUP "$tracker"
  wait_for logged_times "$1" "$2"
  ! grep -q -e '-secret' -e newer "$log" || fail "$(cat "$log")"
}

logged_times() { # EVENT COUNT
  [ -f "$log" ] && [ "$(grep -c "\"event\":\"$1\"" "$log")" -ge "$2" ]
}

@test "SIGHUP reads a password again: before Kafka lets the tracker in, and while orders flow" {
  use_login wrong
  start_tracker -F rotating.properties
  wait_for grep -q 'wrong user or password' tracker.out
  printf 'rotating-secret\n' >password
  renews secrets.renewed 1
  wait_for logged_times tracker.started 1
  kill -HUP "$tracker"
  wait_for logged_times files.reopened 2
  ! logged_times secrets.renewed 2 || fail "nothing was new"
  KAFKA_BROKER=127.0.0.1:$PORT_PLAIN produce -n 3
  wait_for has_lines "$journal" 3

  mv password moved
  renews secrets.kept 1
  grep -q "rotating.properties:4: librdkafka property sasl.password: $PWD/password: No such file" "$log" || fail "$(cat "$log")"
  printf 'newer\n' >password
  renews secrets.renewed 2
  stop_kafka
  launch_secure_kafka newer
  KAFKA_BROKER=127.0.0.1:$PORT_PLAIN produce -n 3 --invalid-rate 1 --seed 4
  wait_for has_lines "$journal" 6
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 3 ]
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
}

@test "a trace needs only READ on its topics and DESCRIBE on the groups, and names what it lacks" {
  local grant_read="no READ permission for this user" grant_describe="no DESCRIBE permission for this user"
  use_own_trace
  export KAFKA_BROKER=127.0.0.1:$PORT_PLAIN
  for topic in "$orders" "$payments"; do
    create_topic "$topic" 1
    orders_from 1 3 | send "$topic"
  done
  admin commit "$group" "$orders" 0 1
  admin commit "$group-hidden" "$orders" 0 2
  trace_only "$orders" "$payments"
  echo "  groups: [$group]" >>trace.yaml
  KAFKA_BROKER=localhost:$PORT_TLS_LOGIN
  grant topic "$payments" describe
  missing "topic $orders: $grant_read" "topic $payments: $grant_read" "group $group: $grant_describe"
  run -1 drain -F guest.properties
  [[ $output == *"no topic with orders can be read"* ]]
  grant topic "$orders" read
  grant group "$group" describe
  missing "topic $payments: $grant_read"
  grep -q '^note .*Kafka hides the groups without DESCRIBE permission' preflight.out
  run -0 drain -F guest.properties
  [[ $output == *"topic $payments: this user has no READ permission on it"* ]]
  [ "$(facts trace.record .kafka_topic | uniq)" = "$orders" ]
  [ "$(facts trace.group .group.name | uniq)" = "$group" ]
  grant topic "$payments" read
  missing
  make_token guest 3600 >token
  KAFKA_BROKER=localhost:$PORT_OAUTH drain -X security.protocol=sasl_ssl -X "ssl.ca.location=$CERTIFICATES/ca.pem" \
    -X sasl.mechanism=OAUTHBEARER -s kafka.oauth_token_file=token
  KAFKA_BROKER=127.0.0.1:$PORT_PLAIN each_record_once "$orders" "$payments"
  group_is "$group" '.topics[0].commits' '[1]'
}

@test "a watcher names the permissions that it lacks, and journals without the dead letter topic" {
  export KAFKA_BROKER=127.0.0.1:$PORT_PLAIN
  make_topics 1 1
  produce -n 3
  admin commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" 0 3
  export PROCESSOR_KIND=watch KAFKA_BROKER=localhost:$PORT_TLS_LOGIN
  grant topic "$KAFKA_TOPIC" read
  grant group "$KAFKA_CONSUMER_GROUP-watch" read
  missing "topic $DLQ_TOPIC: no READ permission" "topic $DLQ_TOPIC: no DESCRIBE permission" \
    "group $KAFKA_CONSUMER_GROUP: no DESCRIBE permission"
  grant group "$KAFKA_CONSUMER_GROUP" describe
  missing "topic $DLQ_TOPIC: no READ permission" "topic $DLQ_TOPIC: no DESCRIBE permission"
  start_tracker -F guest.properties
  wait_for test -s "$journal.state" # the name of its own group ends with that of the instance
  grant group "$KAFKA_CONSUMER_GROUP-watch-$(jq -r .instance_id "$journal.state")" read
  wait_for has_lines "$journal" 3
  logged dead_letter.hidden | grep -q "may not read the dead letter topic $DLQ_TOPIC"
}

@test "an OAuth token comes from a command or a file, and is renewed before it expires" {
  local oauth=(-X security.protocol=sasl_ssl -X "ssl.ca.location=$CERTIFICATES/ca.pem" -X sasl.mechanism=OAUTHBEARER)
  export KAFKA_BROKER=localhost:$PORT_OAUTH
  # Each token is valid for 4 s. The tracker runs longer and gets new ones.
  { declare -f make_token base64_url && printf 'echo >>%q\nmake_token admin 4\n' "$PWD/runs"; } >signer
  KAFKA_OAUTH_TOKEN_COMMAND="bash '$PWD/signer'" start_tracker "${oauth[@]}"
  wait_for logged_times tracker.started 1
  make_token admin 3600 >token
  produce -n 3 --invalid-rate 1 --seed 4 "${oauth[@]}" -s kafka.oauth_token_file=token
  wait_for has_lines "$journal" 3
  wait_for has_lines runs 8
  produce -n 3 "${oauth[@]}" -s kafka.oauth_token_file=token
  wait_for has_lines "$journal" 6
  [ "$(count_where '.outcome == "dead_lettered"')" -eq 3 ]
  # If there is no new token, the tracker logs why. The old token is still valid for a moment.
  echo 'exit 3' >signer
  wait_for grep -q '"event":"kafka\.\(token_failed\|unavailable\)".*"error":"no OAuth token: kafka.oauth_token_command: it ends with exit status 3"' "$log"
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
}

@test "a token that is not available, or that Kafka refuses, is the reason why Kafka cannot be used" {
  local oauth=(-X security.protocol=sasl_ssl -X "ssl.ca.location=$CERTIFICATES/ca.pem" -X sasl.mechanism=OAUTHBEARER) init
  export KAFKA_BROKER=localhost:$PORT_OAUTH
  names() { # REASON TEXT OPTION...
    start_in_background init.out "$ROOT/bin/producer" --init --timeout-ms 300000 "${oauth[@]}" "${@:3}"
    init=$started_pid
    wait_for grep -q "Kafka is .*$2.*reason=$1, remedy=[a-z]" init.out
    kill -TERM "$init"
    ends_with 1 "$init"
  }
  names token_unavailable 'no OAuth token: kafka.oauth_token_command: it ends with exit status 7' \
    -s 'kafka.oauth_token_command=exit 7'
  names token_unavailable 'no OAuth token: kafka.oauth_token_file: none: No such file or directory' \
    -s kafka.oauth_token_file=none
  make_token admin -5 >token
  names token_unavailable 'no OAuth token: kafka.oauth_token_file: the token has expired' -s kafka.oauth_token_file=token
  printf 'eyJhbGciOiJIUzI1NiJ9.%s.c2ln' "$(make_token admin 60 | cut -d . -f 2)" >token
  names token_refused 'the OAuth token is refused' -s kafka.oauth_token_file=token
  run timeout "$WAIT_SECONDS" "$ROOT/bin/producer" --init -s kafka.oauth_token_file=token
  [ "$status" -eq 2 ]
  [ "$output" = "producer: kafka.oauth_token_file: needs the librdkafka property sasl.mechanism: OAUTHBEARER" ] || fail "$output"
}

# all_say_what_preflight_says OPTION...: and none of them gives another reason after it has waited for a while.
all_say_what_preflight_says() {
  local reason command i pids=() ending=(
    'tracker --discover -s kafka.connect_timeout_ms=9000' 'tracker --detect' 'tracker -c ../trace.yaml --preflight'
    'producer --init --timeout-ms 9000' 'producer --redrive --timeout-ms 9000'
  )
  cd "$(mktemp -d "$BATS_TEST_TMPDIR/XXXX")" || return
  trace_only orders
  reason=$("$ROOT/bin/tracker" --preflight "$@" | sed -n 's/^wrong *Kafka: no answer from Kafka: //p')
  [[ $reason == *@(password|token)* ]] || fail "$reason"
  for command in "${ending[@]}" tracker 'tracker -c ../trace.yaml' 'producer -n 1'; do
    mkdir "${#pids[@]}"
    # shellcheck disable=SC2086 # a program and its options
    start_in_background "${#pids[@]}.out" env -C "${#pids[@]}" "$ROOT"/bin/$command "$@"
    pids+=("$started_pid")
  done
  for i in "${!pids[@]}"; do
    wait_for grep -qF "${reason%%;*}" "$i.out"
    if [ "$i" -lt ${#ending[@]} ]; then
      ends_with 1 "${pids[i]}"
      [[ $(tail -n 1 "$i.out") == *"$reason" ]] || fail "${ending[i]}: $(<"$i.out")"
    else
      kill_child "${pids[i]}"
    fi
    ! grep 'does not answer' "$i.out" || return
  done
}

@test "each command reports a failed login in the words of preflight" {
  unset TRACKER_EVENTS_FILE TRACKER_LOG_FILE
  make_token admin -5 >token
  use_login wrong
  all_say_what_preflight_says -F "$PWD/rotating.properties"
  KAFKA_BROKER=localhost:$PORT_OAUTH all_say_what_preflight_says -X security.protocol=sasl_ssl \
    -X sasl.mechanism=OAUTHBEARER -s kafka.oauth_token_file="$BATS_TEST_TMPDIR/token"
}

@test "Java's properties for a login without a password get advice that fits that login" {
  local property advice
  export KAFKA_BROKER=127.0.0.1:$PORT_NOBODY
  while read -r advice property; do
    run -2 "$ROOT/bin/tracker" --discover -X security.protocol=sasl_ssl -X "$property"
    [[ $output == *"$advice"* && $output != *password* ]] || fail "$output"
  done <<'END'
OAUTHBEARER sasl.mechanism=AWS_MSK_IAM
OAUTHBEARER sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required;
OAUTHBEARER sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler
oauth_token sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
kerberos.keytab sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required;
END
}

# recipe_of TITLE: prints the settings that docs/reference/security.md gives below the heading TITLE, or else in the row TITLE of
# its table of logins.
recipe_of() {
  local page=$ROOT/docs/reference/security.md
  if grep -qxF -e "## $1" -e "### $1" "$page"; then
    awk -v title="$1" '$0 == "## " title || $0 == "### " title { inside = 1; next } began && /^```/ { exit }
      began { print } inside && /^```yaml/ { began = 1 }' "$page"
  else
    sed 's/<a [^>]*><.a>//' "$page" | awk -F ' *[|] *' -v title="$1" '$2 == title {
      gsub(/`/, "", $3); gsub(/<br>/, "\n    ", $3); print "kafka:\n  broker: HOST\n  properties:\n    " $3 }'
  fi
}

# follows_recipe TITLE ADDRESS PASSWORD [OPTION]...: orders are processed with the settings of that recipe.
follows_recipe() {
  printf '%s\n' "$3" >password
  recipe_of "$1" |
    sed -e "s|^  broker: .*|  broker: $2|" -e "s|/run/secrets/kafka|$PWD/password|" \
      -e "s|user\.pem|$CERTIFICATES/client.crt|" -e "s|user\.key|$CERTIFICATES/client.key|" \
      -e "s|/usr/local/bin/msk-token .*|bash $PWD/signer|" >recipe.yaml
  grep -q '^kafka:' recipe.yaml || fail "no recipe: $1"
  rm -f "$journal"* "$log"
  produce -n 3 -c recipe.yaml "${@:4}"
  drain -c recipe.yaml "${@:4}"
  [ "$(line_count "$journal")" -eq 3 ] || fail "$1: $(cat "$log")"
}

# bats test_tags=short
@test "each recipe of docs/reference/security.md leads orders through Kafka" {
  { declare -f make_token base64_url && echo make_token admin 3600; } >signer
  unset KAFKA_BROKER
  follows_recipe "TLS" "localhost:$PORT_TLS" '' -X "ssl.ca.location=$CERTIFICATES/ca.pem"
  follows_recipe "Client certificate (mTLS)" "localhost:$PORT_MUTUAL" '' -X "ssl.ca.location=$CERTIFICATES/ca.pem"
  follows_recipe "TLS and logins" "localhost:$PORT_TLS_LOGIN" admin-secret \
    -X "ssl.ca.location=$CERTIFICATES/ca.pem" -X sasl.username=admin
  follows_recipe "Azure Event Hubs" "localhost:$PORT_TLS_LOGIN" admin-secret \
    -X "ssl.ca.location=$CERTIFICATES/ca.pem" -X sasl.username=admin
  follows_recipe "OAUTHBEARER over TLS (Amazon MSK with IAM)" "localhost:$PORT_OAUTH" '' \
    -X "ssl.ca.location=$CERTIFICATES/ca.pem"
}

# The SCRAM of Debian 12's librdkafka works only with Kafka 3.
@test "the recipe for SCRAM leads orders through Kafka 3.9" {
  local plain scram controller dir=$BATS_TEST_TMPDIR/older
  export KAFKA_VERSION=3.9.1
  "$ROOT/scripts/local_kafka.sh" fetch || skip "Apache Kafka $KAFKA_VERSION is not available here"
  plain=$(reserve_port)
  scram=$(reserve_port)
  controller=$(reserve_port)
  mapfile -t settings < <(certificate_of scram server)
  "$ROOT/scripts/local_kafka.sh" start "$dir" "$plain" "controller.quorum.voters=1@127.0.0.1:$controller" \
    "listeners=PLAIN://127.0.0.1:$plain,SCRAM://127.0.0.1:$scram,CONTROLLER://127.0.0.1:$controller" \
    "advertised.listeners=PLAIN://127.0.0.1:$plain,SCRAM://127.0.0.1:$scram" inter.broker.listener.name=PLAIN \
    listener.security.protocol.map=PLAIN:PLAINTEXT,SCRAM:SASL_SSL,CONTROLLER:PLAINTEXT \
    listener.name.scram.sasl.enabled.mechanisms=SCRAM-SHA-512 \
    "listener.name.scram.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;" \
    "${settings[@]}" 3>&-
  "$ROOT/scripts/local_kafka.sh" wait "$dir" 180
  "$ROOT/tests/support/kafka_admin.py" "127.0.0.1:$plain" scram tracker s3cret
  unset KAFKA_BROKER
  follows_recipe "SASL/SCRAM (Strimzi)" "localhost:$scram" s3cret -X "ssl.ca.location=$CERTIFICATES/ca.pem"
}
