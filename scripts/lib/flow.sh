# shellcheck shell=bash
# What start.sh and stop.sh share. Sourced, not run, after process.sh, in the folder of the checkout.
#
#   tracker.pid, producer.pid   the two programs
#   trace.pid, shop.pid         the tracker of a trace, and the example shop
#   .kafka/state                which Kafka is used: "rung docker|java|embedded|given", "address HOST:PORT", "watch GROUP"
#   .kafka/given                the variables of the last start that processed orders
#   .kafka/arguments            the arguments of the last start
#   .kafka/config_file          the CONFIG_FILE of the last start; empty if it had none
#   .kafka/drain_timeout_ms     that setting of the running tracker
#   .kafka/demonstrated         the topics of other Kafkas that were accepted for made-up orders
#   .kafka/run/                 output of the programs and of the steps
#   .kafka/local/               rung java: Kafka's data, which is kept between starts

OWN_KAFKA=START_OWNS=kafka # in the environment of a Java that start.sh has started

# lock_flow: waits until no other start.sh or stop.sh runs here. Programs do not inherit the lock.
lock_flow() {
  # shellcheck disable=SC2015 # one error for both
  mkdir -p .kafka/run .kafka/embedded && { exec 8>>.kafka/lock; } || {
    echo "${0##*/}: $PWD/.kafka cannot be written, see above; call this as the user whom it belongs to" >&2
    [ ! -O . ] || echo "After a start with sudo, this gives you the files back: sudo chown -R $(id -un) $(printf %q "$PWD")" >&2
    exit 1
  }
  flock -n 8 && return
  echo "another start.sh or stop.sh is at work here; waiting for it"
  flock 8
}

note() {
  printf '     %s\n' "$*" 2>/dev/null || :
}

state() { # KEY
  sed -n "s/^$1 //p" .kafka/state 2>/dev/null
}

pid_file() { # PROGRAM
  case $1 in embedded-broker) echo .kafka/embedded/embedded.pid ;; *) echo "$1.pid" ;; esac
}

process_name() { # PROGRAM
  case $1 in trace) echo tracker ;; shop) echo shop.py ;; *) echo "$1" ;; esac
}

# find_program PROGRAM: sets $pid. Returns 1 if it does not run, and then removes a stale pid file; 2 if it is not ours.
find_program() {
  local file status=0
  file=$(pid_file "$1")
  pid=$(running "$file" "$(process_name "$1")" .) || status=$?
  if [ "$status" -eq 2 ]; then
    note "$1: pid $pid belongs to $(stat -c %U "/proc/$pid"); left alone"
  elif [ "$status" -eq 1 ] && [ -e "$file" ]; then
    note "$file is stale: it names no running $1; removed"
    rm -f "$file"
  fi
  return "$status"
}

# stop_seconds PROGRAM: prints how long it may take to stop. After its last order, a tracker syncs, commits and leaves
# its group: see include/config/stop_time.h.
stop_seconds() {
  local drain_ms='' seconds
  [ "$1" != tracker ] || drain_ms=$(cat .kafka/drain_timeout_ms 2>/dev/null)
  [[ $drain_ms =~ ^[0-9]+$ ]] || drain_ms=0
  seconds=$(((10#$drain_ms + 999) / 1000 + 10))
  echo $((seconds > 15 ? seconds : 15))
}

# stop_process NAME PID SECONDS: says how it has ended. Fails if it still runs.
stop_process() {
  local status=0 how=stopped
  end_process "$2" "$3" || status=$?
  [ "$status" -ne 1 ] || how="did not stop within $3 s, killed"
  [ "$status" -ne 2 ] || how="does not end, not even by SIGKILL; the kernel holds it"
  note "$1 (pid $2): $how"
  [ "$status" -ne 2 ]
}

# stop_program PROGRAM: fails if it still runs.
stop_program() {
  local pid status=0
  find_program "$1" || status=$?
  if [ "$status" -eq 1 ]; then
    case $1 in tracker | producer) note "$1: not running" ;; esac
    return 0
  fi
  [ "$status" -eq 0 ] || return 1
  stop_process "$1" "$pid" "$(stop_seconds "$1")" && rm -f "$(pid_file "$1")"
}

# suite_runs: Compose runs other services beside Kafka, which start.sh never starts.
suite_runs() {
  find_compose || return 1
  COMPOSE_PROFILES=suite "${COMPOSE[@]}" ps --services --filter status=running 2>/dev/null | grep -vx -e kafka -e '' >/dev/null
}

# stop_kafka: stops it if start.sh has started it.
stop_kafka() {
  if [ "$(state rung)" = docker ]; then
    if suite_runs; then
      note "Kafka (docker): still running, since other containers use it; to stop all: ${COMPOSE[*]} --profile suite down"
      return 0
    fi
    if ! find_compose || ! "${COMPOSE[@]}" down >.kafka/run/docker.log 2>&1; then
      note "Kafka (docker): could not be stopped${compose_missing:+, $compose_missing}; see .kafka/run/docker.log"
      return 1
    fi
    note "Kafka (docker): stopped; its data stays in the volume"
  fi
  if [ "$(state rung)" = java ]; then
    scripts/local_kafka.sh stop .kafka/local || return 1
    note "Kafka (java): stopped; its data stays in .kafka/local"
  fi
  stop_program embedded-broker || return 1
  stop_forgotten_kafka || return 1
  [ "$(state rung)" != given ] || note "Kafka at $(state address) was not started by start.sh and is still running"
  rm -f .kafka/state
}

# stop_forgotten_kafka: after `rm -r .kafka`, no file names the Kafka of the rung java. But its working folder, which was
# .kafka/local, still leads up to this checkout.
stop_forgotten_kafka() {
  local pid
  for pid in $(pids_named java); do
    [ "/proc/$pid/cwd/../.." -ef . ] || continue
    grep -qszxF "$OWN_KAFKA" "/proc/$pid/environ" || continue
    stop_process Kafka "$pid" 30 || return 1
    rm -f .kafka/state # a later start has taken this Kafka for somebody else's
  done
}

# find_compose: sets COMPOSE to the command. Fails with the reason in $compose_missing.
find_compose() {
  compose_missing=''
  if ! timeout 10 docker info >/dev/null 2>&1; then
    compose_missing="no Docker engine answers"
  elif docker compose version >/dev/null 2>&1; then
    COMPOSE=(docker compose)
  elif docker-compose version >/dev/null 2>&1; then
    COMPOSE=(docker-compose)
  else
    compose_missing="docker has no compose plugin, and there is no docker-compose"
  fi
  [ -z "$compose_missing" ]
}
