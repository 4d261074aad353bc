#!/usr/bin/env bats
# start.sh when a port is taken or a step fails, and the other kinds of Kafka that it then tries.

# The variables in single quotes belong to the fakes; bats and the helpers set or read the others.
# shellcheck disable=SC2016,SC2034,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/checkout

# listen PORT: accepts connections and never answers.
listen() {
  start_in_background /dev/null perl -MIO::Socket::INET -e '
    my $s = IO::Socket::INET->new(LocalAddr => "127.0.0.1", LocalPort => $ARGV[0], Listen => 5, ReuseAddr => 1)
      or die; my @open; while (my $c = $s->accept) { push @open, $c }' "$1"
  wait_for is_taken "$1"
}

is_taken() { # PORT
  ! port_is_free "$1"
}

# ---- ports ----

@test "a port taken by something that is not Kafka is noticed, and the next free one used" {
  no_java
  listen "$START_KAFKA_PORT"
  start
  succeeded
  says "port $START_KAFKA_PORT is taken; using "
  says "export KAFKA_BROKER=127.0.0.1:"
  flow_runs
  START_KAFKA_PORT=1 start
  succeeded
  says "already running"
}

@test "a given Kafka that is silent or absent is a clear error, and leaves nothing" {
  listen "$START_KAFKA_PORT"
  start --kafka "localhost:$START_KAFKA_PORT"
  failed_with 1
  says "failed: localhost:$START_KAFKA_PORT within "
  says "it accepts the connection but does not answer"
  says "check that this is the port of a Kafka broker"
  nothing_is_left
}

@test "a Kafka of another checkout that has just taken the port is not taken for our own" {
  other="$checkout/build/embedded-broker"
  real=$(command -v java)
  fake java 'case "$*" in *kafka.Kafka*) "'"$other"'" "'"$START_KAFKA_PORT"'" orders & other=$!
    trap "kill $other; wait $other; exit 1" TERM; sleep 5; kill $other; wait $other; exit 1 ;; esac
    exec "'"$real"'" "$@"'
  start --kafka java
  failed_with 1
  says "Apache Kafka does not answer at 127.0.0.1:$START_KAFKA_PORT"
  nothing_is_left
}

# ---- failing steps ----

@test "the orders flow before the monitor is built, and all is stopped again if that build fails" {
  echo '#error "broken on purpose"' >>"$checkout/src/monitor/monitor.c"
  start --kafka embedded
  failed_with 1
  says "6/6  Build the monitor failed"
  more_orders_than 0
  says "broken on purpose"
  nothing_is_left
}

# first_build THEN: the build lasts until Kafka takes clients, and goes on with the shell code THEN.
first_build() {
  rm "$checkout/bin/tracker"
  fake make 'for _ in {1..1800}; do grep -qs "Kafka Server started" .kafka/local/kafka.log && { '"$1"'; }; sleep 0.1; done; exit 1'
}

@test "Kafka starts while the programs are built for the first time" {
  first_build "exec $(command -v make) \"\$@\""
  start
  succeeded
  says "Kafka at 127.0.0.1:$START_KAFKA_PORT: it runs with Java"
  says_not "given at"
  flow_runs
  stop
  nothing_is_left
  rm "$checkout/bin/tracker" "$checkout/.kafka/local/kafka.log"
  start --shop
  succeeded
  stop
  nothing_is_left
}

@test "when the first build fails, the Kafka that has started meanwhile is stopped again" {
  first_build 'echo broken on purpose; exit 1'
  start
  failed_with 1
  says "broken on purpose"
  says "Kafka (java): stopped"
  nothing_is_left
}

@test "an empty trace.yaml is searched for again, and one without topics starts nothing" {
  KAFKA_DIR=$BATS_TEST_TMPDIR/kafka
  start_kafka
  seq -f '{"orderId":"A-%.0f","status":"created","total":5}' 10 | kcat -b "$KAFKA_BROKER" -t orders -P
  for text in '\n' '# nothing\n' 'trace:\n' 'trace:\n  topics:\n'; do
    printf %b "$text" >"$checkout/trace.yaml"
    start --trace
    failed_with 1
    says trace.yaml
    nothing_is_left
  done
  : >"$checkout/trace.yaml"
  start --trace
  succeeded
  grep -q '^trace:' "$checkout/trace.yaml"
  stop
  [ "$(kcat -b "$KAFKA_BROKER" -L -J | jq -c '[.topics[].topic | select(startswith("__") | not)]')" = '["orders"]' ]
  stop_kafka
}

@test "when the tracker cannot start, it is said why, and all is stopped again" {
  TRACKER_EVENTS_FILE=/no/such/folder/events start --kafka embedded
  failed_with 1
  says "4/6  Start the tracker failed"
  says "/no/such/folder/events"
  nothing_is_left
}

@test "when the user's command cannot run, the start fails with the tracker's reason" {
  KAFKA_CONSUMER_GROUP=handler PROCESSOR_KIND=command PROCESSOR_COMMAND=no-such-handler start --kafka embedded
  failed_with 1
  says "no order was processed: your handler does not start"
  says "127"
  nothing_is_left
}

@test "a wrong setting is found before anything is started" {
  printf 'kafka:\n  brokr: x\n' >"$checkout/config.yaml"
  start
  failed_with 1
  says "failed: config.yaml:2: kafka.brokr"
  says_not "1/6"
  printf 'kafka:\n  brokr: x\n  topc: y\n' >"$checkout/config.yaml"
  start
  says "| config.yaml:2: kafka.brokr"
  says "| config.yaml:3: kafka.topc"
  says "failed: the settings have 2 mistakes"
  printf 'trace:\n  topics:\n    orders:\n      idpath: id\n' >"$checkout/trace.yaml"
  start --trace
  failed_with 1
  says "failed: trace.yaml:4: "
  nothing_is_left
}

@test "a settings file with another ending is not passed over" {
  printf 'kafka:\n  topic: shop\n' >"$checkout/config.yaml.txt"
  start
  failed_with 1
  says "nothing reads config.yaml.txt"
  says_not "1/6"
}

@test "a relative CONFIG_FILE is relative to the folder of the user" {
  cd "$BATS_TEST_TMPDIR"
  printf 'kafka:\n  brokr: x\n' >mine.yaml
  CONFIG_FILE=mine.yaml start
  failed_with 1
  says "brokr"
}

@test "settings in the folder of the user that are not read are named" {
  cd "$BATS_TEST_TMPDIR"
  printf 'processor:\n  kind: command\n' >config.yaml
  printf 'kafka:\n  brokr: x\n' >"$checkout/config.yaml"
  start
  failed_with 1
  says "nothing reads $PWD/config.yaml"
}

@test "a reader of the output that goes away ends the start" {
  "$checkout/start.sh" --kafka embedded 2>"$BATS_TEST_TMPDIR/errors" | head -n 2
  grep -q "failed: nobody reads what it prints" "$BATS_TEST_TMPDIR/errors"
  [ "$(grep -c "write error" "$BATS_TEST_TMPDIR/errors")" -eq 0 ]
  nothing_is_left
}

@test "a reader of the output that goes away after the last step leaves everything running" {
  "$checkout/start.sh" --kafka embedded 2>"$BATS_TEST_TMPDIR/errors" | sed '/Build the monitor/q'
  [ "${PIPESTATUS[0]}" -eq 0 ]
  [ ! -s "$BATS_TEST_TMPDIR/errors" ]
  flow_runs
}

@test "SIGTERM in the middle leaves nothing" {
  start_in_background "$BATS_TEST_TMPDIR/start.out" "$checkout/start.sh" --kafka java
  wait_for grep -qs 2/6 "$BATS_TEST_TMPDIR/start.out"
  kill -TERM "$started_pid"
  wait_for is_gone "$started_pid"
  grep -q "failed: interrupted" "$BATS_TEST_TMPDIR/start.out"
  nothing_is_left
}

@test "missing packages are only named with --no-install, else installed" {
  real=$(command -v pkg-config)
  fake pkg-config '[ "${*: -1}" = rdkafka ] && [ ! -e '"'$fakes/installed'"' ] && exit 1; exec '"$real"' "$@"'
  fake apt-get '[[ $* != *install*librdkafka-dev ]] || touch '"'$fakes/installed'"
  start --kafka embedded --no-install
  failed_with 1
  says "apt-get install librdkafka-dev"
  [ ! -e "$fakes/installed" ]
  fake sudo '[ "$1" != -n ] || shift; exec "$@"'
  start --kafka embedded
  succeeded
  says "installed: librdkafka-dev"
}

@test "a program for processor.body is a missing package only if that setting is used" {
  fake jq 'echo 820982911946154500'
  fake gojq 'exit 127'
  PROCESSOR_KIND=http PROCESSOR_URL=http://127.0.0.1:$(reserve_port) PROCESSOR_BODY=. start --kafka embedded --no-install
  failed_with 1
  says "missing: gojq"
  start --kafka embedded --no-install
  succeeded
}

# bats test_tags=short
@test "wrong usage is one line and exit status 2" {
  for arguments in --bogus "--kafka" "--kafka nonsense" "--kafka host:99999" extra; do
    # shellcheck disable=SC2086
    start $arguments
    failed_with 2
    [ "${#lines[@]}" -eq 1 ]
  done
  START_KAFKA_PORT=abc start
  failed_with 2
  START_KAFKA=nonsense start
  failed_with 2
  stop now
  failed_with 2
  start --help
  succeeded
  says "--kafka auto|docker|java|embedded|HOST:PORT"
  stop --help
  succeeded
}

# ---- fallbacks: docker, java, embedded ----

@test "without a Docker engine and without Java 17 the embedded broker is left" {
  no_java
  start
  succeeded
  says "not docker: no Docker engine answers"
  says "not java: no Java 17 or newer here"
  says "embedded, at 127.0.0.1:$START_KAFKA_PORT"
  flow_runs
}

@test "a configured broker that does not answer is passed over; the log may go to standard error" {
  no_java
  KAFKA_BROKER=localhost:1 TRACKER_LOG_FILE=- start
  succeeded
  says "not the configured broker: localhost:1"
  says "embedded, at "
}

listens_at() { # PORT
  (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}

@test "a configured broker whose certificate is refused is named with the reason, and no other Kafka is used" {
  local port
  port=$(reserve_port)
  cd "$BATS_TEST_TMPDIR"
  openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=localhost -days 1 2>/dev/null
  start_in_background server.log openssl s_server -accept "127.0.0.1:$port" -key key.pem -cert cert.pem -quiet
  wait_for listens_at "$port"
  KAFKA_BROKER=localhost:$port KAFKA_PROPERTIES_SECURITY_PROTOCOL=SSL start
  failed_with 1
  says "localhost:$port (env KAFKA_BROKER): "
  says "certificate"
  nothing_is_left
}

@test "a docker without compose is passed over" {
  no_java
  fake docker '[ "$1" = info ]'
  start
  succeeded
  says "not docker: docker has no compose plugin, and there is no docker-compose"
}

@test "docker that has been asked for and is not there is a clear error" {
  start --kafka docker
  failed_with 1
  says "no Docker engine answers"
  says "What to do: "
  nothing_is_left
}

# need_usual_port: docker-compose.yaml always uses port 9092.
need_usual_port() {
  port_is_free 9092 || skip "port 9092 is in use here"
  START_KAFKA_PORT=9092
}

@test "an image that is not available is passed over" {
  need_usual_port
  no_java
  fake docker 'case "$*" in info | "compose version") ;; *pull*) echo "no such host" >&2; exit 1 ;; *) exit 1 ;; esac'
  start
  succeeded
  says "not docker: the image confluentinc/cp-kafka:8.4.1 cannot be downloaded: no such host"
  says "embedded, at "
}

@test "another project's container called kafka is left alone" {
  need_usual_port
  no_java
  fake docker 'case "$*" in *" up "*) echo "Conflict. The name is in use" >&2; exit 1 ;; *down* | rm*) touch "'"$fakes"'/went" ;; esac'
  cp "$ROOT/config.yaml.example" "$checkout/config.yaml" # an unchanged copy changes nothing
  unset PROCESSOR_TIMEOUT_MS PROCESSOR_CONNECT_TIMEOUT_MS
  start
  succeeded
  says "another project has a container called kafka"
  says "one attempt in ten fails on purpose"
  stop
  [ ! -e "$fakes/went" ]
}

@test "the download of the image shows its progress, in the process group that gets Ctrl+C" {
  need_usual_port
  fake docker 'group=$(cut -d " " -f 5 /proc/$$/stat)
    case "$*" in
      image*) echo "$group" >"'"$fakes"'/group"; exit 1 ;;
      *pull*) echo "half done in group $group"; echo "no more"; exit 1 ;;
    esac'
  start --kafka docker
  failed_with 1
  says "half done in group $(<"$fakes/group")"
}

# fake_engine: a fake docker whose container is the embedded broker.
fake_engine() {
  broker="$checkout/build/embedded-broker"
  : >"$fakes/suite"
  compose='case "$*" in
    version | "up --no-start kafka") ;;
    "up -d kafka") setsid "'$broker'" 9092 orders orders-dlq <&- >&- 2>&- & echo $! >"'$fakes/container'" ;;
    "ps --services --filter status=running") echo kafka; cat "'$fakes/suite'" ;;
    down) kill "$(cat "'$fakes/container'")"; echo down >"'$fakes/went'"
      while [ -e "/proc/$(cat "'$fakes/container'")/exe" ]; do sleep 0.1; done ;;
    *) exit 1 ;;
  esac'
  docker='case "$*" in info | "image inspect "*) ;; *) exit 1 ;; esac'
}

@test "docker compose is used where an engine has the image, and taken down when no other service needs it" {
  need_usual_port
  fake_engine
  fake docker '[ "$1" != compose ] || { shift; '"$compose"'; exit; }; '"$docker"
  start
  succeeded
  says "docker, at 127.0.0.1:9092"
  flow_runs
  echo tracker >"$fakes/suite"
  stop
  succeeded
  says "to stop all: docker compose --profile suite down"
  [ ! -e "$fakes/went" ]
  : >"$fakes/suite"
  stop
  succeeded
  says "Kafka (docker): stopped"
  [ -e "$fakes/went" ]
  nothing_is_left
}

@test "the older docker-compose serves as well" {
  need_usual_port
  fake_engine
  fake docker "$docker"
  fake docker-compose "$compose"
  start --kafka docker
  succeeded
  stop
  succeeded
  [ -e "$fakes/went" ]
  nothing_is_left
}

@test "docker-compose.yaml is what the tutorial's commands need" {
  file=$ROOT/docker-compose.yaml
  run ! grep -q '^version:' "$file"
  for line in '  kafka:' '    image: confluentinc/cp-kafka:8.4.1' '    container_name: kafka' \
    '      - "127.0.0.1:9092:9092"' '      - kafka-data:/var/lib/kafka/data' '    healthcheck:' '  kafka-data:'; do
    grep -qxF -- "$line" "$file" || fail "no line '$line'"
  done
  grep -qF 'HOST://127.0.0.1:9092,INTERNAL://kafka:29092' "$file"
  grep -qF 'KAFKA_PROCESS_ROLES: broker,controller' "$file"
}

# ---- the local Kafka ----

@test "the local Kafka keeps its data through kill -9" {
  start_kafka
  echo kept | kcat -b "$KAFKA_BROKER" -t kept -P
  kill_kafka
  run ! kcat -b "$KAFKA_BROKER" -L -m 1
  resume_kafka
  [ "$(kcat -b "$KAFKA_BROKER" -t kept -C -e -q)" = kept ]
  stop_kafka
}
