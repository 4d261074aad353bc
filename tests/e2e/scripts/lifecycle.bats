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

# ---- the whole flow ----

# bats test_tags=short
@test "start.sh goes through its six steps to a flow on a real Kafka, stop.sh ends it all, and data is kept" {
  start --kafka java
  succeeded
  for step in 1/6 2/6 3/6 4/6 5/6 6/6; do
    says "$step  "
  done
  says "./bin/monitor"
  says "./stop.sh"
  flow_runs
  stop
  succeeded
  nothing_is_left
  jq -e . "$checkout/tracker.log" >/dev/null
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

# bats test_tags=short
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
  says "start.sh: nothing is started yet: the topic shop has other messages"
  nothing_is_left
  topics=$(kcat -b "$given" -L -J | jq -c '[.topics[].topic | select(startswith("__") | not)]')
  [ "$topics" = '["shop"]' ] || fail "$topics"

  advised_commands >"$BATS_TEST_TMPDIR/advice"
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
  says "given, at $given"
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
  succeeded
  says "did you mean shop?"
  stop
  KAFKA_BROKER=$given stop_kafka
}

handle_orders() {
  cat >"$checkout/handler.py" <<'END'
import json, sys
for line in sys.stdin:
    open("handled", "a").write(line)
    print(json.dumps({"id": json.loads(line)["id"], "result": "ok"}), flush=True)
END
  export PROCESSOR_KIND=command PROCESSOR_COMMAND="python3 handler.py"
}

# What the handler got is what the journal calls processed.
each_processed_order_was_handled() {
  jq -r 'select(.outcome == "processed") | .kafka_offset' "$checkout/tracker.events" | sort -n |
    diff <(jq .offset "$checkout/handled" | sort -nu) -
}

# bats test_tags=short
@test "a restart that forgets the handler is refused, and one with a Kafka that was started by hand leaves it running" {
  "$checkout/scripts/local_kafka.sh" start "$checkout/.kafka/local" 0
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
  says "given, at $given"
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

@test "a restart has the kind of Kafka that the last start named, and leaves the producer out again" {
  start --kafka embedded --no-producer
  succeeded
  stop
  printf 'kafka:\n  broker: localhost:%s\n  topic: shop\n' "$START_KAFKA_PORT" >"$checkout/config.yaml"
  start
  succeeded
  says "embedded, at 127.0.0.1:$START_KAFKA_PORT"
  stop
  KAFKA_TOPIC=orders START_KAFKA=embedded start
  succeeded
  says "the variable KAFKA_TOPIC overrides config.yaml:3"
  says "left out, as asked by --no-producer"
}

@test "a restart without the settings file of the last start says so" {
  no_java
  printf 'order:\n  format: json\ntracker:\n  events_file: mine.events\n' >"$checkout/mine.yaml"
  CONFIG_FILE=$checkout/mine.yaml start
  succeeded
  says "./bin/monitor -c mine.yaml --listen"
  stop
  start
  succeeded
  says "the last start had CONFIG_FILE=$checkout/mine.yaml, but this one has not"
  says "tail -f tracker.events"
  start
  says_not mine.yaml
}

@test "a start with other settings than those of the running tracker ends with a warning" {
  start --kafka embedded --no-producer
  succeeded
  printf 'tracker:\n  events_file: other.events\n' >"$checkout/other.yaml"
  CONFIG_FILE=$checkout/other.yaml start
  succeeded
  [[ ${lines[-2]} == "Warning: the tracker was already running"* ]] || fail "$output"
  says_not other.events
  MONITOR_STALE_SECONDS=99 start
  succeeded
  says_not Warning
  says "tail -f tracker.events"
}

@test "after a version that kept no arguments, a producer starts only if the last start had one" {
  export START_KAFKA=embedded
  start --kafka embedded
  stop
  rm "$checkout/.kafka/arguments"
  start
  succeeded
  flow_runs
  stop
  start --no-producer
  stop
  rm "$checkout/.kafka/arguments"
  for _ in 1 2; do
    start
    succeeded
    says "left out, as asked by --no-producer"
    stop
  done
}

@test "the producer can be left out" {
  start --kafka embedded --no-producer
  succeeded
  says "left out, as asked by --no-producer"
  [ ! -e "$checkout/producer.pid" ]
  start --kafka embedded --no-producer
  succeeded
  says "already running"
  start --watch shop
  failed_with 1
  says "the tracker that runs here processes orders"
  stop
  succeeded
  nothing_is_left
}

@test "the embedded broker is for a first look, and says so" {
  start --kafka embedded
  succeeded
  says "for a first look only"
  says "its offsets start at 0 after each start"
  flow_runs
  stop
  succeeded
  nothing_is_left
}

# ---- started twice, partly running, stale pid files ----

@test "start.sh twice starts nothing twice, stop.sh twice finds nothing to do" {
  start --kafka embedded
  succeeded
  before="$(pid_of tracker) $(pid_of producer)"
  start
  succeeded
  says "already running"
  [ "$(pid_of tracker) $(pid_of producer)" = "$before" ]
  [ "$(processes_under "$checkout" | wc -l)" -eq 3 ]

  start --kafka java
  failed_with 1
  says "./stop.sh first"

  stop
  succeeded
  nothing_is_left
  stop
  succeeded
  says "producer: not running"
}

@test "start.sh starts only what is missing" {
  start --kafka embedded
  succeeded
  tracker=$(pid_of tracker)
  kill -KILL "$(pid_of producer)"
  start
  succeeded
  says "producer.pid is stale"
  says "already running, pid $tracker"
  [ "$(pid_of tracker)" = "$tracker" ]
  flow_runs
}

@test "pid files that a crash left are noticed, and a pid that now is another program's is left alone" {
  start --kafka embedded
  succeeded
  while read -r pid _; do
    kill -KILL "$pid"
  done < <(processes_under "$checkout")
  start_in_background /dev/null sleep 1000
  stranger=$started_pid
  echo "$stranger" >"$checkout/producer.pid"

  start --kafka embedded
  succeeded
  says "tracker.pid is stale"
  says "producer.pid is stale"
  flow_runs
  kill -KILL "$(pid_of producer)"
  echo "$stranger" >"$checkout/producer.pid"
  stop
  succeeded
  says "producer.pid is stale"
  kill -0 "$stranger"
  nothing_is_left
}

@test "a program that does not stop is killed after its time" {
  start --kafka embedded
  succeeded
  kill -STOP "$(pid_of producer)"
  stop
  succeeded
  says "did not stop within 15 s, killed"
  nothing_is_left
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

@test "when the build fails, Kafka is stopped again" {
  echo '#error "broken on purpose"' >>"$checkout/cmd/monitor/main.c"
  start --kafka embedded
  failed_with 1
  says "4/6  Build bin/ failed"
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
  says "java, at 127.0.0.1:$START_KAFKA_PORT: Java is here"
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
  says "5/6  Start the tracker failed"
  says "/no/such/folder/events"
  nothing_is_left
}

@test "when the user's command cannot run, the start fails with the tracker's reason" {
  PROCESSOR_KIND=command PROCESSOR_COMMAND=no-such-handler start --kafka embedded
  failed_with 1
  says "failed: the processor is unavailable"
  says "127"
  nothing_is_left
}

@test "a wrong setting is found before anything is started" {
  printf 'kafka:\n  brokr: x\n' >"$checkout/config.yaml"
  start
  failed_with 1
  says "failed: config.yaml:2: kafka.brokr"
  says_not "1/6"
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
  "$checkout/start.sh" --kafka embedded 2>"$BATS_TEST_TMPDIR/errors" | sed '/producer: pid/q'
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
  says "not configured: localhost:1"
  says "embedded, at "
}

listens_at() { # PORT
  (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}

@test "a configured broker whose certificate is refused is named with the reason, and no other Kafka is used" {
  local port
  port=$(random_free_port)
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
  says "not docker: the image confluentinc/cp-kafka:8.1.0 cannot be downloaded: no such host"
  says "embedded, at "
}

# fake_engine: a fake docker whose container is the embedded broker.
fake_engine() {
  broker="$checkout/build/embedded-broker"
  compose='case "$*" in
    version) ;;
    "up -d kafka") setsid "'$broker'" 9092 orders orders-dlq <&- >&- 2>&- & echo $! >"'$fakes/container'" ;;
    down) kill "$(cat "'$fakes/container'")"; echo down >"'$fakes/went'"
      while [ -e "/proc/$(cat "'$fakes/container'")/exe" ]; do sleep 0.1; done ;;
    *) exit 1 ;;
  esac'
  docker='case "$*" in info | "image inspect "*) ;; *) exit 1 ;; esac'
}

@test "docker compose is used where an engine has the image, and taken down again" {
  need_usual_port
  fake_engine
  fake docker '[ "$1" != compose ] || { shift; '"$compose"'; exit; }; '"$docker"
  start
  succeeded
  says "docker, at localhost:9092"
  flow_runs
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
  for line in '  kafka:' '    image: confluentinc/cp-kafka:8.1.0' '    container_name: kafka' \
    '      - "127.0.0.1:9092:9092"' '      - kafka-data:/var/lib/kafka/data' '    healthcheck:' '  kafka-data:'; do
    grep -qxF -- "$line" "$file" || fail "no line '$line'"
  done
  grep -qF 'HOST://localhost:9092,INTERNAL://kafka:29092' "$file"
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
