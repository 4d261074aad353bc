# shellcheck shell=bash
# Chooses the Kafka for start.sh, starts it, and waits until it answers. Sourced, not run, after steps.sh and
# settings.sh.
#
# `--kafka auto` climbs down a ladder and takes the first rung that holds:
#
#   configured   kafka.broker is set, and that Kafka answers          rung "given"
#   running      a Kafka answers on the usual port                    rung "given"
#   docker       an engine answers, and can create the container      rung "docker"
#   java         Java 17 is here                                      rung "java"
#   embedded     always                                               rung "embedded"
#
# The scripts neither start nor stop a Kafka of the rung "given". While a flow runs, it keeps its Kafka.

# The arguments of start.sh: $kafka, $port, $trace, $watch, $no_producer, $as_asked, $may_install and $repeats_kafka.
# shellcheck disable=SC2154

rung='' address='' why='' # the choice
ladder='configured running docker java embedded' # the rungs that are still to be tried

# answers HOST:PORT: with the configured login. Otherwise $last has the reason.
answers() {
  logged ask.log env KAFKA_BROKER="$1" KAFKA_CREATE_TOPICS=false bin/producer --init --timeout-ms 5000
}

# Each try_ function fails if its Kafka is not available, with the reason in $why_not. Otherwise it sets $rung, $address
# and $why, and has downloaded or built what start_kafka needs.

no() { # WHY
  why_not=$1
  return 1
}

try_configured() {
  local broker origin own
  broker=$(setting kafka.broker)
  origin=$(setting_origin kafka.broker)
  why_not=''
  ! is_default kafka.broker || return 1
  if answers "$broker"; then
    rung=given address=$broker why="it is configured ($origin) and answers"
    return
  fi
  # Where something refuses us, another Kafka would get the orders.
  ! connects "$broker" ||
    die "$broker ($origin): ${last#*: }" "correct these settings, or name another Kafka with --kafka"
  # Only demonstration orders are also on a Kafka of our own, unless that is the configured one.
  own="localhost:$port 127.0.0.1:$port $(cat .kafka/local/address 2>/dev/null)"
  [ -z "$no_producer" ] || [[ " $own " == *" $broker "* ]] ||
    die "$broker ($origin) does not answer" "start that Kafka, or correct the address, then run ./start.sh again"
  no "$broker ($origin) does not answer"
}

try_running() {
  why_not=''
  ! use_local || return 0
  connects "localhost:$port" && answers "localhost:$port" || return 1
  rung=given address=localhost:$port why="a Kafka already answers there"
}

# use_local: the Kafka in .kafka/local, if it runs. Who has started it by hand stops it by hand.
use_local() {
  scripts/local_kafka.sh status .kafka/local 2>/dev/null || return 1
  rung=given address=$(scripts/local_kafka.sh address .kafka/local) why="it runs already, with its data in .kafka/local"
}

# pull_image: shows the progress, as bars on a terminal. Without --foreground, Ctrl+C would not reach the download.
pull_image() {
  local pull=(timeout --foreground 600 "${COMPOSE[@]}" pull kafka)
  if [ -t 1 ]; then
    last='see above'
    "${pull[@]}" 8>&-
  elif ! "${pull[@]}" 2>&1 8>&- | tee .kafka/run/docker.log; then
    last=$(tail -n 1 .kafka/run/docker.log)
    return 1
  fi
}

try_docker() {
  local image
  find_compose || no "$compose_missing" || return
  [ "$port" = 9092 ] || no "docker-compose.yaml uses port 9092, not $port" || return
  port_is_free 9092 || no "port 9092, which docker-compose.yaml uses, is taken already" || return
  image=$(sed -n '/^ *image: */{s///p;q}' docker-compose.yaml) # Kafka's is the first
  if ! docker image inspect "$image" >/dev/null 2>&1; then
    note "docker: getting the image $image"
    pull_image || no "the image $image cannot be downloaded: $last" || return
  fi
  if ! logged docker.log "${COMPOSE[@]}" up --no-start kafka; then
    ! grep -q 'Conflict' .kafka/run/docker.log || last="another project has a container called kafka"
    no "the container cannot be created: $last" || return
  fi
  rung=docker address=127.0.0.1:9092 why="a Docker engine answers and has the image"
}

try_java() {
  ! use_local || return 0
  have_java 17 || no "no Java 17 or newer here" || return
  if ! scripts/local_kafka.sh cached; then
    have_command mvn || need_packages .kafka/run/packages.log "$may_install" java || no "$install_error" || return
    note "java: getting Apache Kafka (43 MB, only the first time)"
    logged fetch.log scripts/local_kafka.sh fetch || no "$last" || return
  fi
  choose_port
  rung=java why="it runs with Java"
}

try_embedded() {
  make_here build/embedded-broker || no "build/embedded-broker does not build" || return
  choose_port
  rung=embedded why="the mock cluster of librdkafka"
}

choose_port() {
  local chosen
  chosen=$(next_free_port "$port")
  [ "$chosen" = "$port" ] || note "port $port is taken; using $chosen"
  address=127.0.0.1:$chosen
}

climb() { # RUNG...: takes the first one that holds
  local candidate
  for candidate; do
    [ -z "$watch" ] || [ "$candidate" != docker ] || break
    "try_$candidate" && return
    [ -z "$why_not" ] || note "not ${candidate/configured/the configured broker}: $why_not"
  done
  return 1
}

choose_kafka() {
  if [ "$repeats_kafka" ] && ! is_default kafka.broker; then
    case $kafka in docker | java | embedded) ladder="configured $kafka" ;; esac
    kafka=auto
  fi
  case $kafka in
  auto)
    # shellcheck disable=SC2086 # several words
    climb $ladder && return
    die "no Kafka available" "see the reasons above, or name a Kafka: ./start.sh --kafka HOST:PORT"
    ;;
  java) have_java 17 || need_packages .kafka/run/packages.log "$may_install" java || die "$install_error" ;;
  *:*)
    rung=given address=$kafka why="named by --kafka"
    return
    ;;
  esac
  "try_$kafka" || die "$why_not" "fix that, or name another Kafka with --kafka"
}

kafka_runs() { # the one that start.sh has started
  case $(state rung) in
  java) scripts/local_kafka.sh status .kafka/local ;;
  embedded) find_program embedded-broker ;;
  docker) connects "$(state address)" ;;
  *) return 1 ;;
  esac >/dev/null 2>&1
}

flow_runs() {
  kafka_runs || running tracker.pid tracker . >/dev/null || running producer.pid producer . >/dev/null
}

# What runs already keeps its Kafka, and the others get the same.
choose_as_before() {
  [ "$(state rung)" ] && flow_runs || return 1
  rung=$(state rung) address=$(state address) why="it is the one that the programs here already use"
  case $kafka in
  auto | "$rung" | "$address") ;;
  java) use_local || die "the programs already run on the Kafka at $address" "./stop.sh first" ;;
  *) die "the programs already run on the Kafka at $address" "./stop.sh first" ;;
  esac
  # The topic is somebody's own, and this call may only be to see whether all runs.
  [ "$rung" != given ] || [ "$(state no_producer)" != "$as_asked" ] || no_producer=$as_asked
}

note_kafka() {
  case $rung in
  java | given) note "Kafka at $address: $why" ;;
  *) note "$rung, at $address: $why" ;;
  esac
}

# launch_kafka: starts the chosen Kafka, unless it runs already or is somebody else's.
launch_kafka() {
  export KAFKA_BROKER=$address
  [ "$rung" = given ] || kafka_runs || [[ " ${started[*]} " == *" kafka "* ]] || started+=(kafka)
  printf 'rung %s\naddress %s\nno_producer %s\nwatch %s\n' "$rung" "$address" "$no_producer" "$watch" >.kafka/state ||
    die "$ROOT/.kafka/state cannot be written" "see the line above"
  case $rung in
  docker)
    find_compose || die "$compose_missing" "start the Docker engine, or ./stop.sh and ./start.sh --kafka java"
    logged docker.log "${COMPOSE[@]}" up -d kafka ||
      die "docker compose up failed: $last" "see .kafka/run/docker.log, or use ./start.sh --kafka java"
    ;;
  java)
    logged start-kafka.log env "$OWN_KAFKA" scripts/local_kafka.sh start .kafka/local "${address##*:}" ||
      die "Apache Kafka does not start: $last" "see .kafka/local/kafka.log; if its data is damaged, remove .kafka/local"
    ;;
  embedded)
    start_program embedded-broker build/embedded-broker "${address##*:}" \
      "$(setting kafka.topic):$(setting kafka.partitions)" "$(setting dlq.topic):$(setting kafka.partitions)" || return 0
    # Before that, the answer could come from another checkout that chose the same port at the same time.
    await_line 15 .kafka/run/embedded-broker.out 0 listening embedded-broker ||
      die "the embedded broker does not answer at $address"
    note "for a first look only: it keeps orders in memory, and its offsets start at 0 after each start"
    note "for a real Kafka: ./stop.sh, then ./start.sh --kafka java, which installs Java"
    ;;
  esac
}

# launch_kafka_early: downloads and starts Kafka while the programs are built for the first time. Only they can read
# settings and talk to a Kafka, so this does nothing where a setting or a Kafka that runs could change the choice.
launch_kafka_early() {
  local KAFKA_BROKER=${KAFKA_BROKER-} # launch_kafka sets it, and the settings are still to be read
  [ -z "$watch$KAFKA_BROKER${CONFIG_FILE-}" ] && [ "$trace" != trace ] || return 0
  [ ! -e config.yaml ] || cmp -s config.yaml config.yaml.example || return 0
  ! flow_runs && ! connects "localhost:$port" && ! scripts/local_kafka.sh status .kafka/local 2>/dev/null || return 0
  case $kafka in
  auto) climb docker java || ladder=embedded ;;
  docker | java) "try_$kafka" ;;
  esac
  [ -z "$rung" ] || launch_kafka
}

await_kafka() {
  local ms=20000
  case $rung in
  java)
    logged wait.log scripts/local_kafka.sh wait .kafka/local 120 || {
      show .kafka/local/kafka.log
      die "Apache Kafka does not answer at $address" "see .kafka/local/kafka.log"
    }
    ;;
  docker) ms=120000 ;;
  esac
  logged ask.log env KAFKA_CREATE_TOPICS=false bin/producer --init --timeout-ms "$ms" ||
    die "${last#producer: }" "follow the line above, then run ./start.sh again"
}
