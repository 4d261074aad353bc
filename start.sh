#!/usr/bin/env bash
# Starts the whole order flow: Kafka, its topics, the build, the tracker, the producer.
#
#   ./start.sh [--kafka auto|docker|java|embedded|HOST:PORT] [--no-producer] [--no-install]
#   ./start.sh --watch GROUP [--kafka HOST:PORT] [KAFKA_TOPIC=NAME] [DLQ_TOPIC=NAME]
#
#   --kafka auto       (default) the first of these that works: the broker named by $KAFKA_BROKER or the
#                      configuration file; a Kafka that already answers on localhost:9092; docker; java;
#                      embedded. The script prints its choice and why it skipped the others
#           docker     docker-compose.yaml
#           java       Apache Kafka with this machine's Java (17 or newer); Maven downloads Kafka's jars,
#                      the data is kept in .kafka/local
#           embedded   librdkafka's mock cluster: in memory, for a first look only
#           HOST:PORT  a Kafka that runs already; the scripts neither start nor stop it
#   --no-producer      start no producer: the topic gets its orders from elsewhere
#   --watch GROUP      process nothing, but show what the consumers of this group do with the orders, on a Kafka that
#                      runs already. Nothing is written to its topics; the files begin with watch-GROUP
#   --no-install       list missing Debian packages; without this, apt-get installs them (root or sudo)
#   -h, --help
#
# Without arguments, start.sh takes those of the last start; --kafka auto forgets them. The Kafka of the settings or of
# $START_KAFKA comes before the one of the last start.
#
# $START_KAFKA is the default for --kafka. $START_KAFKA_PORT (9092) is the port for java and embedded; if
# another program uses it, they take the next free port. Everything else is set as for the programs:
# config.yaml (or $CONFIG_FILE) and the environment.
#
# If the topic has other messages than the settings say, nothing is started or created: start.sh proposes settings
# that fit. The producer makes demonstration orders, so it starts only if order.format is builtin.
#
# What runs already keeps running, with its old settings; start.sh starts the rest. ./stop.sh stops it all.
# If a step fails, start.sh says what to do, and stops what it has started.
# Exit status: 0 the flow runs, 1 a step failed, 2 wrong usage.

# Also for "sh start.sh", where sh is another shell, or bash in its POSIX mode.
[ "${BASH_VERSION-}" ] || exec bash "$0" "$@"
set +o posix

ROOT=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
# shellcheck source=scripts/lib/shell.sh
. "$ROOT/scripts/lib/shell.sh"
# A caller that ignores SIGPIPE, as Python does, would hide that nobody reads our output any more.
if [[ $(trap -p PIPE) && -z ${START_PIPE-} ]] && env --default-signal=PIPE true 2>/dev/null; then
  START_PIPE=default exec env --default-signal=PIPE bash "$ROOT/start.sh" "$@"
fi
set -uo pipefail
# shellcheck source=scripts/lib/process.sh
. "$ROOT/scripts/lib/process.sh"
# shellcheck source=scripts/lib/net.sh
. "$ROOT/scripts/lib/net.sh"
# shellcheck source=scripts/lib/packages.sh
. "$ROOT/scripts/lib/packages.sh"
# shellcheck source=scripts/lib/flow.sh
. "$ROOT/scripts/lib/flow.sh"

kafka=${START_KAFKA:-auto}
port=${START_KAFKA_PORT:-9092}
may_install=yes
no_producer='' # why the producer is left out
as_asked="as asked by --no-producer"
watch=''         # the group to watch
watching=()      # the arguments that watch it, with the topics of the environment
repeats_kafka='' # $kafka is that of the last start
rung='' address=''
callers=''       # the settings in the caller's folder
started=() # what to stop if a step fails
log=''     # the tracker's
step=preparation failure=interrupted remedy=''

usage() {
  echo "start.sh: $1; see ./start.sh --help" >&2
  exit 2
}

parse_arguments() {
  while [ $# -gt 0 ]; do
    case $1 in
    --kafka)
      [ $# -ge 2 ] || usage "--kafka needs a value"
      kafka=$2
      shift
      ;;
    --kafka=*) kafka=${1#*=} ;;
    --no-producer) no_producer=$as_asked ;;
    --watch)
      [ "${2-}" ] || usage "--watch needs the name of a consumer group"
      watch=$2
      shift
      ;;
    --watch=?*) watch=${1#*=} ;;
    KAFKA_TOPIC=?* | DLQ_TOPIC=?*) export "${1?}" ;;
    --no-install) may_install=no ;;
    -h | --help) manual "$ROOT/start.sh" && exit ;;
    *) usage "unknown argument '$1'" ;;
    esac
    shift
  done
  case $kafka in
  auto | docker | java | embedded) ;;
  *) is_address "$kafka" || usage "--kafka $kafka: unknown value (allowed: auto, docker, java, embedded, HOST:PORT)" ;;
  esac
  [ -z "$watch" ] || watch_group
  is_address "localhost:$port" || usage "\$START_KAFKA_PORT is no port: '$port'"
}

watch_group() {
  local files=watch-${watch//[^[:alnum:]._-]/_}
  case $kafka in docker | java | embedded) usage "--watch needs a Kafka that runs already: --kafka HOST:PORT" ;; esac
  no_producer="since it only watches"
  watching=(--watch "$watch" --kafka "$kafka" ${KAFKA_TOPIC:+"KAFKA_TOPIC=$KAFKA_TOPIC"} ${DLQ_TOPIC:+"DLQ_TOPIC=$DLQ_TOPIC"})
  [ "$may_install" = yes ] || watching+=(--no-install)
  export PROCESSOR_KIND=watch KAFKA_CONSUMER_GROUP=$watch KAFKA_CREATE_TOPICS=false
  export TRACKER_EVENTS_FILE=$files.events TRACKER_LOG_FILE=$files.log
}

# repeat_arguments [ARGUMENT]...: keeps them for the next start, or takes those of the last one. "Run ./start.sh again"
# would otherwise choose another Kafka, or send demonstration orders to a topic that was to get none.
repeat_arguments() {
  local arguments
  if [ $# -gt 0 ]; then
    [ -z "$watch" ] || set -- "${watching[@]}"
    running tracker.pid tracker . >/dev/null || printf '%s\n' "$@" >.kafka/arguments # what runs keeps its own
  elif [ -s .kafka/arguments ]; then
    mapfile -t arguments <.kafka/arguments
    [ "${arguments[*]}" = '--kafka auto' ] || note "as at the last start: ${arguments[*]} (--kafka auto forgets that)"
    parse_arguments "${arguments[@]}" ${START_KAFKA:+--kafka "$START_KAFKA"} \
      ${KAFKA_TOPIC:+"KAFKA_TOPIC=$KAFKA_TOPIC"} ${DLQ_TOPIC:+"DLQ_TOPIC=$DLQ_TOPIC"}
    [ "${START_KAFKA-}" ] || repeats_kafka=yes
  fi
}

# ---- steps, and what happens if one fails

step() {
  step=$1
  echo "$1" 2>/dev/null # nobody may read it any more: PIPE ends the start
}

# die WHY [WHAT TO DO]
die() {
  failure=$1 remedy=${2-}
  exit 1
}

on_exit() {
  local status=$? i
  trap '' HUP INT PIPE TERM
  [ "$status" -ne 0 ] || return 0
  {
    echo
    echo "start.sh: $step failed: $failure"
    [ -z "$remedy" ] || echo "What to do: $remedy"
    for ((i = ${#started[@]} - 1; i >= 0; i--)); do
      if [ "${started[i]}" = kafka ]; then stop_kafka; else stop_program "${started[i]}"; fi
    done
  } >&2
  flow_runs || rm -f .kafka/state
}

show() { # FILE [LINES]: the last lines, indented
  tail -n "${2:-10}" "$1" 2>/dev/null | sed 's/^/       | /'
}

# logged LOG COMMAND...: what it prints goes to .kafka/run/LOG, of which $last is the last line.
logged() {
  local log=.kafka/run/$1 status=0
  shift
  "$@" >"$log" 2>&1 8>&- || status=$?
  last=$(tail -n 1 "$log")
  return "$status"
}

# await_line SECONDS FILE SIZE TEXT PROGRAM...: until the file has the text after its first SIZE bytes. Fails after
# SECONDS, and ends the start if one of the programs ends.
await_line() {
  local deadline=$((SECONDS + $1)) file=$2 from=$(($3 + 1)) text=$4 program
  shift 4
  until tail -c "+$from" "$file" 2>/dev/null | grep -F "$text" >/dev/null; do
    for program; do
      running "$(pid_file "$program")" "$program" . >/dev/null && continue
      show ".kafka/run/$program.out" 5
      die "the $program ended" "see .kafka/run/$program.out${log:+ and $log}"
    done
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.2
  done
}

size_of() { # FILE
  stat -c %s "$1" 2>/dev/null || echo 0
}

# ---- preparation: packages, programs, settings

# make_here TARGET...: even if start.sh is called by another make or with SAN exported.
make_here() {
  logged build.log env -u MAKEFLAGS -u MFLAGS -u GNUMAKEFLAGS -u MAKEFILES -u MAKELEVEL make -j "$(nproc)" SAN= "$@" ||
    { show .kafka/run/build.log 15 && return 1; }
}

check_files() {
  local file
  file=$(find .kafka ! -writable -print -quit 2>/dev/null)
  [ -z "$file" ] || die "$ROOT/$file belongs to $(stat -c %U "$file"), as after a start with sudo" \
    "sudo chown -R $(id -un) $(printf %q "$ROOT")"
  for file in config.yml config.yaml.txt; do # Notepad adds .txt
    [ ! -e "$file" ] || [ -e "${CONFIG_FILE:-config.yaml}" ] || die "nothing reads $file" "mv $file config.yaml"
  done
  # Without them, the orders may only be simulated, which looks like success.
  [ -z "$callers" ] || [ "$callers" -ef config.yaml ] ||
    note "nothing reads $callers: to use it, set CONFIG_FILE=$(printf %q "$callers")"
}

# prepare [ARGUMENT]...: the producer and the tracker are built first. They read the settings, and connect to a Kafka that
# needs TLS or a login.
prepare() {
  local watched
  echo "Preparing"
  check_files
  repeat_arguments "$@"
  echo >.kafka/run/build.log || die "$ROOT/.kafka/run cannot be written" "see the line above"
  need_packages .kafka/run/packages.log "$may_install" build || die "$install_error"
  [ -z "$installed_packages" ] || note "installed: $installed_packages"
  [ -x bin/tracker ] || note "the first build takes up to a minute"
  make_here build-producer build-tracker ||
    die "the programs do not build" "fix the errors above, then run ./start.sh again"
  rm -f .kafka/run/settings
  [ -x bin/producer ] || die "bin/producer: Permission denied" "$ROOT is mounted with noexec: use a checkout elsewhere"
  (umask 077 && bin/producer --print-config >.kafka/run/settings 2>.kafka/run/settings.err) ||
    die "$(tail -n 1 .kafka/run/settings.err)" "correct this setting"
  [ "$no_producer" ] || [ "$(setting order.format)" = builtin ] ||
    no_producer="since order.format is $(setting order.format): it only makes demonstration orders"
  if running tracker.pid tracker . >/dev/null; then
    watched=$(state watch)
    [ "$watch" = "$watched" ] ||
      die "the tracker that runs here ${watched:+only watches }${watched:-processes orders}" "./stop.sh first, or use another checkout"
  elif [ -z "$watch" ]; then
    note_missing
  fi
  [ "$watch" ] || note_overriding
}

# given_now: prints what this start has only from variables, as "processor:command: PROCESSOR_COMMAND".
given_now() {
  awk -v rung="$rung" '/^[^ ]/ { section = $1 }
    / # env [A-Z0-9_]+$/ && (rung == "given" || $1 != "broker:") { print section $1, $NF }' .kafka/run/settings
}

# note_missing: names what the last start was given, and this one has from nowhere. With another Kafka, topic or group,
# somebody's own code would get the wrong orders, or all of them once more.
note_missing() {
  local missing
  [ -s .kafka/given ] || return 0
  missing=$(awk 'FNR == NR { name[$1] = $2; next } /^[^ ]/ { section = $1 } !/ # default$/ { delete name[section $1] }
    END { for (key in name) printf " %s", name[key] }' .kafka/given .kafka/run/settings)
  [ "$kafka" = auto ] || missing=${missing/ KAFKA_BROKER/}
  if [[ $missing =~ KAFKA_(BROKER|TOPIC|CONSUMER_GROUP) ]] &&
    [[ $(setting processor.kind) != simulate || $missing == *PROCESSOR_KIND* ]]; then
    die "given at the last start, and not now:$missing" \
      "enter these settings in config.yaml, or set the variables again; to start without them, rm .kafka/given"
  fi
  [ -z "$missing" ] || note "given at the last start, and not now:$missing. Variables that are to stay belong in config.yaml"
}

# note_overriding: names variables that hide another value in the settings file. One in ~/.bashrc is soon forgotten.
note_overriding() {
  local variables found
  mapfile -t variables < <(sed -n 's/.*  # env /--unset=/p' .kafka/run/settings)
  [ "${#variables[@]}" -gt 0 ] || return 0
  env "${variables[@]}" bin/producer --print-config 2>/dev/null | awk -F '  # ' '
    /^[^ ]/ { section = $1 }
    { split($1, word, " "); key = section word[1] }
    FNR == NR { value[key] = $1; place[key] = $2; next }
    $2 ~ /^env / && place[key] ~ /:[0-9]+$/ && value[key] != $1 { print "the variable", substr($2, 5), "overrides", place[key] }
  ' - .kafka/run/settings | while read -r found; do note "$found"; done
}

# setting SECTION.KEY [origin]: prints the effective value, or where it comes from.
setting() {
  local value='\1' origin='.*' text='s/^"\(.*\)"$/\1/;s/\\\(["\\]\)/\1/g'
  [ -z "${2-}" ] || { value='\2' && text=''; }
  sed -n "/^${1%%.*}:/,/^[a-z]/s/^  ${1#*.}: \(.*\)  # \($origin\)/$value/p" .kafka/run/settings | sed "$text"
}

# ---- which Kafka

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
  origin=$(setting kafka.broker origin)
  why_not=''
  [ "$origin" != default ] || return 1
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

try_docker() {
  local image
  find_compose || no "$compose_missing" || return
  [ "$port" = 9092 ] || no "docker-compose.yaml uses port 9092, not $port" || return
  port_is_free 9092 || no "port 9092, which docker-compose.yaml uses, is taken already" || return
  image=$(sed -n '/^ *image: */{s///p;q}' docker-compose.yaml) # Kafka's is the first
  if ! docker image inspect "$image" >/dev/null 2>&1; then
    note "docker: getting the image $image"
    logged docker.log timeout 600 "${COMPOSE[@]}" pull kafka ||
      no "the image $image cannot be downloaded: $last" || return
  fi
  rung=docker address=localhost:9092 why="a Docker engine answers and has the image"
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
  rung=java why="Java is here"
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

choose_kafka() {
  local candidate candidates='configured running docker java embedded'
  if [ "$repeats_kafka" ] && [ "$(setting kafka.broker origin)" != default ]; then
    case $kafka in docker | java | embedded) candidates="configured $kafka" ;; esac
    kafka=auto
  fi
  case $kafka in
  auto)
    for candidate in $candidates; do
      [ -z "$watch" ] || [ "$candidate" != docker ] || break
      "try_$candidate" && return
      [ -z "$why_not" ] || note "not $candidate: $why_not"
    done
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
  rung=$(state rung) address=$(state address) why="it is the one this flow already uses"
  case $kafka in
  auto | "$rung" | "$address") ;;
  java) use_local || die "the flow already runs on the Kafka at $address ($rung)" "./stop.sh first" ;;
  *) die "the flow already runs on the Kafka at $address ($rung)" "./stop.sh first" ;;
  esac
  # The topic is somebody's own, and this call may only be to see whether all runs.
  [ "$rung" != given ] || [ "$(state no_producer)" != "$as_asked" ] || no_producer=$as_asked
}

# ---- the six steps

start_kafka() {
  step "1/6  Start Kafka"
  choose_as_before || choose_kafka
  note "$rung, at $address: $why"
  export KAFKA_BROKER=$address
  kafka_runs || case $rung in
    given) ;;
    *) started+=(kafka) ;;
  esac
  printf 'rung %s\naddress %s\nno_producer %s\nwatch %s\n' "$rung" "$address" "$no_producer" "$watch" >.kafka/state ||
    die "$ROOT/.kafka/state cannot be written" "see the line above"
  case $rung in
  docker)
    find_compose || die "$compose_missing" "start the Docker engine, or ./stop.sh and ./start.sh --kafka java"
    logged docker.log "${COMPOSE[@]}" up -d kafka ||
      die "docker compose up failed: $last" "see .kafka/run/docker.log, or use ./start.sh --kafka java"
    ;;
  java)
    logged start-kafka.log scripts/local_kafka.sh start .kafka/local "${address##*:}" ||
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

# start_program PROGRAM COMMAND...: its output goes to .kafka/run/PROGRAM.out. Returns 1 if it runs already.
start_program() {
  local program=$1 file status=0
  file=$(pid_file "$1")
  shift
  find_program "$program" || status=$?
  [ "$status" -ne 2 ] || die "the $program runs already, for another user" "only that user, or root, can stop it: ./stop.sh"
  if [ "$status" -eq 0 ]; then
    note "$program: already running, pid $pid; for new settings ./stop.sh first"
    return 1
  fi
  started+=("$program")
  start_recorded "$file" ".kafka/run/$program.out" "$@"
  await_program "$file" "$program" . || [ -s "$file" ] ||
    die "$file cannot be written, so the $program was not started" "see the line above"
  note "$program: pid $started_pid"
}

wait_for_kafka() {
  local ms=20000
  step "2/6  Wait until Kafka answers"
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

create_topics() {
  local found
  step "3/6  $([ "$watch" ] && echo Look at the topic || echo Create missing topics): $(setting kafka.topic) and $(setting dlq.topic)"
  # First of all: a topic with other messages than the settings say is somebody else's.
  if [ "$rung" != embedded ]; then
    logged preflight.log bin/tracker --preflight
    found=$(sed -n 's/^wrong  *orders: //p' .kafka/run/preflight.log)
    [ -z "$found" ] || propose_settings "${found%%;*}"
  fi
  [ -z "$watch" ] || return 0
  logged topics.log bin/producer --init --timeout-ms 30000 ||
    die "${last#producer: }" "follow the line above, then run ./start.sh again"
  sed 's/^producer: //;s/^/     /' .kafka/run/topics.log
}

# propose_settings FOUND: shows the settings that fit, and ends with the commands that use them.
propose_settings() {
  local file=${CONFIG_FILE:-config.yaml} old=/dev/null new=.kafka/run/config.yaml again=./start.sh stay failed
  failed="the topic $(setting kafka.topic) has other messages than the settings say: $1"
  bin/tracker --detect >.kafka/run/order.yaml 2>.kafka/run/detect.log 8>&- || die "$(tail -n 1 .kafka/run/detect.log)"
  sed 's/^/       | /' .kafka/run/order.yaml
  [ ! -e "$file" ] || old=$file
  if ! (umask 077 && { cat .kafka/run/order.yaml && given_settings; } >.kafka/run/new.yaml &&
    awk -f scripts/merge_settings.awk .kafka/run/new.yaml "$old" >"$new" &&
    CONFIG_FILE=$new bin/producer --print-config >/dev/null 2>&1); then
    die "$failed" "enter the lines above in $file, then run ./start.sh again"
  fi
  if [ "$watch" ] && [ "$(setting order.format origin)$(setting order.id_path origin)" = defaultdefault ]; then
    cp "$new" "$file" || die "$file cannot be written" "see the line above"
    note "these settings fit the orders; they are in $file now"
    return
  fi
  [ "$rung" = given ] || again+=" --kafka $rung" # a Kafka of our own is stopped again
  [ -z "$watch" ] || printf -v again './start.sh%s' "$(printf ' %q' "${watching[@]}")"
  [ -z "${CONFIG_FILE-}" ] || printf -v again 'CONFIG_FILE=%q %s' "$CONFIG_FILE" "$again"
  stay=$(sed -n 's/^    .*# env //p;s/.*"\*\*\*.*# env //p' .kafka/run/settings | sort -u | tr '\n' ' ')
  printf -v remedy 'the lines above are settings that fit; nothing was changed in this Kafka. To use them, run%s
  cd %q
  cp %s %q    # your settings, completed
  %s' "${stay:+, with the variables ${stay% } as now,}" "$ROOT" "$new" "$file" "$again"
  die "$failed" "$remedy"
}

# given_settings: prints this Kafka and what variables have set, but for secrets and properties, as YAML.
given_settings() {
  [ "$watch" ] && return
  [ "$rung" != given ] || printf 'kafka:\n  broker: "%s"\n' "$address"
  awk '/^[^ ]/ { section = $0 }
    /^  [^ ].*  # env / && !/\*\*\*|# env KAFKA_BROKER$/ && section != "order:" {
      print section
      sub(/  # env [A-Z0-9_]+$/, "")
      print
    }' .kafka/run/settings
}

build_programs() {
  step "4/6  Build bin/"
  make_here build || die "the build failed" "fix the errors above, then run ./start.sh again"
}

# Checks permissions and files; the embedded broker has no permissions. An error of the dead letter topic alone does
# not stop the start, since the tracker runs until the first order fails for good.
check_needs() {
  local advice="follow the lines above, then run ./start.sh again; bin/tracker --preflight checks it alone"
  [ "$rung" != embedded ] && ! logged preflight.log bin/tracker --preflight || return 0
  # Who watches creates no topic.
  grep -v '^ok' .kafka/run/preflight.log | sed "${watch:+s/, and kafka.create_topics is false;.*//;}s/^/       | /"
  if grep -v '^ok\|^unknown' .kafka/run/preflight.log | grep -vF "wrong    topic $(setting dlq.topic): " >/dev/null; then
    [ -z "$watch" ] || ! grep -qF "wrong    topic $(setting kafka.topic): does not exist" .kafka/run/preflight.log ||
      advice="name the topic that the group reads: ./start.sh --watch $(printf %q "$watch") --kafka $address KAFKA_TOPIC=NAME"
    die "the tracker lacks something that it needs" "$advice"
  fi
  if [ "$watch" ]; then
    note "without it, refused orders count as taken; if the group has dead letters, name their topic: DLQ_TOPIC=NAME"
  else
    note "the tracker runs without it until a dead letter has to be written"
  fi
}

start_tracker() {
  local size seconds=15
  step "5/6  Start the tracker"
  log=$(setting tracker.log_file)
  [ "$log" != - ] || log=.kafka/run/tracker.out
  running tracker.pid tracker . >/dev/null || check_needs
  size=$(size_of "$log")
  [ "$log" != .kafka/run/tracker.out ] || size=0
  start_program tracker bin/tracker --quiet || return 0
  [ "$watch" ] || given_now >.kafka/given
  # At these log levels the tracker does not log its start, so start.sh only checks that it does not exit.
  case $(setting app.log_level) in warn | error) seconds=2 ;; esac
  await_line "$seconds" "$log" "$size" '"event":"tracker.started"' tracker || :
  sed -n "${watch:+/^tracker: a topic does not exist/d;}s/^tracker: /     tracker: /p" .kafka/run/tracker.out
}

start_producer() {
  local events size reason
  step "6/6  Start the producer"
  if [ "$no_producer" ]; then
    note "left out, $no_producer"
    ! grep -q 'orders: the topic has none' .kafka/run/preflight.log 2>/dev/null ||
      note "the topic $(setting kafka.topic) is empty; if your orders are in another one, correct kafka.topic"
    [ "$(setting processor.kind)" != simulate ] ||
      note "the orders are only simulated: name your code in config.yaml, as README.md shows, then ./stop.sh && ./start.sh"
    return 0
  fi
  events=$(setting tracker.events_file)
  size=$(size_of "$events")
  [ "$rung" = given ] || [ "$(setting producer.life_cycle origin)" != default ] || export PRODUCER_LIFE_CYCLE=true
  start_program producer bin/producer --quiet
  await_line 30 "$events" "$size" '"outcome":"processed"' tracker producer && return
  reason=$(sed -n 's/^tracker: \(processor is unavailable.*\) (partitions=.*/\1/p' .kafka/run/tracker.out | tail -n 1)
  [ -z "$reason" ] ||
    die "$reason" "correct the processor.* settings, or repair the command or endpoint, then run ./start.sh again"
  note "no order was processed in 30 s; see $log"
}

tell_how_to_watch() {
  local events files=''
  events=$(setting tracker.events_file)
  [ "$(setting tracker.events_file origin)$(setting tracker.log_file origin)" = defaultdefault ] ||
    printf -v files ' --events %q --log %q' "$events" "$(setting tracker.log_file)"
  echo
  echo "The $([ "$no_producer" ] && echo tracker || echo order flow) runs on the Kafka at $address."
  printf '  watch   cd %q\n' "$ROOT"
  echo "          ./bin/monitor$files"
  echo "          ./bin/monitor$files --listen 9464    # where is my order? In a browser"
  printf '          tail -f %q\n' "$events"
  printf '          tail -f %q | jq%s\n' "$log" "$(have_command jq || echo '     # apt-get install jq')"
  [ "$rung" = given ] || [ "${address##*:}" = 9092 ] ||
    echo "  by hand export KAFKA_BROKER=$address   # it is not on the usual port"
  echo "  stop    ./stop.sh"
}

main() {
  parse_arguments "$@"
  # A relative path is relative to the caller's folder.
  [ -z "${CONFIG_FILE-}" ] || CONFIG_FILE=$(realpath -m "$CONFIG_FILE")
  [ "${CONFIG_FILE-}" ] || ! grep -Eqs '^(kafka|processor):' config.yaml || callers=$(realpath config.yaml)
  cd "$ROOT" || exit 1
  lock_flow
  trap on_exit EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'failure="nobody reads what it prints"; exit 141' PIPE
  trap 'exit 143' TERM
  prepare "$@"
  start_kafka
  wait_for_kafka
  create_topics
  build_programs
  start_tracker
  start_producer
  tell_how_to_watch
  return 0 # even if that could not be printed
}

main "$@"
