# shellcheck shell=bash
# start.sh --trace and --shop. Sourced, not run, after the other parts of start.sh.
#
# A trace has files of its own, so it can run beside the demonstration: trace.yaml, trace.events, trace.log and
# trace.pid. With --shop, the first three begin with "shop", and do not get in the way of a trace of the real thing.

# start.sh sets $trace (trace or shop), $kafka, $repeats_kafka, $force and $may_install;
# the other parts read what is set here.
# shellcheck disable=SC2034,SC2154

trace_file=''     # the settings
traced_address='' # the Kafka of the trace that runs already

trace_runs() {
  running trace.pid tracker . >/dev/null
}

is_trace_file() { # FILE
  grep -qs '^trace:' "$1"
}

# use_trace_file: the settings of an earlier start, or those that the caller names, stay as they are.
use_trace_file() {
  trace_file=$trace.yaml
  if [ "$trace" = shop ]; then
    export CONFIG_FILE=/dev/null # the login in config.yaml is that of another Kafka
  elif is_trace_file "${CONFIG_FILE-}"; then
    trace_file=$CONFIG_FILE
  fi
  [ ! -s "$trace_file" ] || is_trace_file "$trace_file" ||
    die "$trace_file has no trace section" "correct it, or remove it: the next start then writes a new one"
  [ ! -s "$trace_file" ] || export CONFIG_FILE=$trace_file
  read_settings
}

# A trace that runs keeps its settings and its Kafka, so a start that asks for others fails.
check_running_trace() {
  trace_runs || return 0
  [ "$(cat .kafka/run/trace.settings)" = "$trace_file" ] ||
    die "the trace of $(cat .kafka/run/trace.settings) runs here" "./stop.sh first, or use another checkout"
  traced_address=$(cat .kafka/run/trace.address)
  [ "$repeats_kafka" ] || [[ $kafka != *:* ]] || [ "$kafka" = "$traced_address" ] ||
    die "the trace already runs on the Kafka at $traced_address, not at $kafka" "./stop.sh first, or use another checkout"
}

choose_traced_kafka() {
  address=$(setting kafka.broker)
  [ -z "$repeats_kafka" ] || is_default kafka.broker || kafka=auto # the user may have changed it in the file
  if [ "$traced_address" ]; then
    address=$traced_address
  elif [ "$kafka" != auto ]; then
    [ ! -s "$trace_file" ] || [ "$address" = "$kafka" ] ||
      note "$trace_file was written for $address; if $kafka is another cluster, move $trace.* away and start again"
    address=$kafka
  elif is_default kafka.broker && flow_runs; then
    address=$(state address)
  fi
  rung=given
  export KAFKA_BROKER=$address
  note "the Kafka at $address; nothing is written to it"
}

# The shop creates topics, so it takes no Kafka that merely answers. The embedded broker lists no groups.
choose_shop_kafka() {
  if [[ $kafka == *:* ]]; then
    rung=given address=$kafka
  elif [ -z "$rung" ] && flow_runs; then
    if ! kafka_runs || [ "$(state rung)" = embedded ]; then
      die "the shop needs a real Kafka of its own, and none runs here" "./stop.sh first"
    fi
    rung=$(state rung) address=$(state address)
  else
    [ "$rung" ] || [ "$kafka" != auto ] || try_docker || kafka=java
    [ "$rung" ] || choose_kafka
    note_kafka
    launch_kafka
    await_kafka
  fi
  export KAFKA_BROKER=$address
}

start_shop() {
  need_packages .kafka/run/packages.log "$may_install" shop || die "$install_error"
  choose_shop_kafka
  [ "$rung" = given ] || force=yes
  start_program shop examples/shop/shop.py "$address" ${force:+--force} || return 0
  await_line 60 .kafka/run/shop.out 0 'the shop is open' shop || die "the example shop does not start" "see .kafka/run/shop.out"
}

# discover_flow: the new file is private, since it repeats the login. It appears only when it is complete.
discover_flow() {
  local new=.kafka/run/discovered.yaml
  if [ -s "$trace_file" ]; then
    note "the settings are those of $trace_file; remove it to search again"
    return 0
  fi
  rm -f "$new"
  [ "$trace" != shop ] || local -x KAFKA_TOPIC=shop.orders
  (umask 077 && exec bin/tracker --discover 2>&1 >"$new" 8>&-) | tee .kafka/run/discover.log | sed -u 's/^tracker: //; s/^/     /' ||
    die "$(tail -n 1 .kafka/run/discover.log | sed 's/^tracker: //')" "follow the lines above, then run ./start.sh again"
  [ "$trace" != shop ] || printf 'tracker:\n  events_file: shop.events\n  log_file: shop.log\nmonitor:\n  show_message: true\n' >>"$new"
  mv "$new" "$trace_file" || die "$trace_file cannot be written" "see the line above"
  note "see $trace_file, and correct it if a guess is wrong"
  export CONFIG_FILE=$trace_file
}

# What the trace may not read, it names and leaves out. So only a tracker that ends makes the start fail.
start_trace() {
  local seconds=15
  read_settings
  log=$(setting tracker.log_file)
  [ "$log" != - ] || log=.kafka/run/trace.out
  if ! trace_runs; then
    run_preflight || show .kafka/run/preflight.log
    show_findings 'wrong|unknown'
    ! found wrong connection || die "the Kafka at $address does not answer" "follow the line above, then run ./start.sh again"
  fi
  log_begin=$(size_of "$log")
  [ "$log" != .kafka/run/trace.out ] || log_begin=0
  start_program trace bin/tracker --quiet || return 0
  echo "$trace_file" >.kafka/run/trace.settings
  echo "$address" >.kafka/run/trace.address
  case $(setting app.log_level) in warn | error) seconds=2 ;; esac
  await_line "$seconds" "$log" "$log_begin" '"caught_up":true' trace ||
    note "it may still be reading old records; until it has caught up, the monitor shows only a part"
}

tell_how_to_trace() {
  local monitor id=ID
  printf -v monitor './bin/monitor -c %q' "$trace_file"
  [ "$trace" != shop ] || id=1007
  echo
  echo "The trace runs on the Kafka at ${traced_address:-$address}."
  printf '  look    cd %q\n' "$ROOT"
  printf '          %-48s # %s\n' \
    "$monitor" "the live screen; ? lists the keys, q quits" \
    "$monitor --act" "the same, with keys that send orders again" \
    "$monitor services" "who holds orders up?" \
    "$monitor refused" "which orders were refused, and why?" \
    "$monitor routes" "how do orders end?" \
    "$monitor order $id" "where is this order?" \
    "$monitor --listen 9464" "the same in a browser"
  echo "  stop    ./stop.sh"
}

run_trace() {
  use_trace_file
  check_running_trace
  if [ "$trace" = shop ]; then
    step "1/4  Start Kafka and the shop"
    start_shop
  else
    step "1/4  Choose Kafka"
    choose_traced_kafka
  fi
  step "2/4  Find the topics with orders"
  discover_flow
  step "3/4  Start the trace"
  start_trace
  build_monitor 4/4
}
