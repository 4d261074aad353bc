#!/usr/bin/env bats
# The settings, journal, log and secrets of an installed instance belong together. The programs see ./root in the place
# of /etc, /var/lib and /var/log. `make test-vm` has the real packages under systemd.

# The inner shells and jq use the variables in single quotes.
# shellcheck disable=SC2016

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

ETC=/etc/order-tracker
LIB=/var/lib/order-tracker
LOG=/var/log/order-tracker

setup() {
  can_mount || skip "nothing can be mounted here"
  cd "$BATS_TEST_TMPDIR" || return 1
  be_patient
  flow=instance-$BATS_TEST_NUMBER
  mkdir -p "root$ETC/secrets" "root$LIB" "root$LOG"
  cp /etc/{passwd,group,hosts} root/etc
  echo a >"root$ETC/secrets/rack"
  on_machine=(env -u KAFKA_BROKER -u CREDENTIALS_DIRECTORY "PATH=$ROOT/bin:$PATH" unshare --mount --propagation private
    bash -ec 'for folder in /etc /var/lib /var/log; do mount --bind "root$folder" "$folder"; done; eval "$1"' _)
}

typed() { # LINE
  timeout "$WAIT_SECONDS" "${on_machine[@]}" "$1" </dev/null
}

# has_setting COMMAND NAME VALUE
has_setting() {
  local value
  value=$(typed "$1 --print-config --porcelain" | awk -F '\t' -v name="$2" '$1 == name { print $5 }')
  [ "$value" = "$3" ] || fail "$1: $2 is '$value' instead of '$3'"
}

# reads COMMAND NAME: the monitor reads the journal and the log of just this instance, as idle_instance has made them.
reads() {
  typed "$1 --json" >report.json
  jq -e --arg log "$LOG/$2.log" '.received_total == 1 and .trackers[0].log_file == $log' report.json || fail "$1: $(cat report.json)"
}

# idle_instance NAME [LINE]...: its files, with one order in the journal, and with these lines in its settings.
idle_instance() {
  mkdir "root$LIB/$1"
  printf '%s\n' "kafka.topic: of-$1" "${@:2}" >"root$ETC/$1.yaml"
  PYTHONPATH=$ROOT/tests/support /usr/bin/python3 -Bc 'import sys, journal_lines as j
j.append(sys.argv[1], j.with_end(j.record_line(10**12, "message.received", sys.argv[2], 0, 0, 1, outcome="processed")))' \
    "root$LIB/$1/tracker.events" "of-$1"
  touch "root$LOG/$1.log"
}

start_rejecting_endpoint() {
  echo '[{"status": 422, "body": "unknown product"}]' >rules
  start_in_background endpoint.out /usr/bin/python3 "$ROOT/tests/support/http_endpoint.py" 0 rules requests
  wait_for test -s requests.port
}

# as_unit NAME: prints the line with which the shipped unit starts the tracker.
as_unit() {
  echo "export CREDENTIALS_DIRECTORY=$ETC/secrets"
  sed -n "s/%i/$1/g; s/^WorkingDirectory=/cd /p; s/^Environment=/export /p; s:^ExecStart=/usr/bin/:exec :p" \
    "$ROOT/deploy/systemd/order-tracker@.service"
}

# refusing_instance NAME GROUP [TOPIC]: its handler has rejected the order NAME. Kafka's client needs a credential.
refusing_instance() {
  local topic=$flow-${3:-$1}
  mkdir "root$LIB/$1"
  cat >"root$ETC/$1.yaml" <<EOF
kafka: {broker: "$KAFKA_BROKER", topic: $topic, partitions: 1, consumer_group: $flow-$2, properties: {client.rack: "\${credential:rack}"}}
dlq: {topic: $topic-dlq}
order: {format: json, id_path: id}
processor: {kind: http, url: "http://127.0.0.1:$(<requests.port)/"}
retry: {keep_trying: 6h}
EOF
  jq -nc --arg id "$1" '{$id}' >order.json
  typed "producer -c $ETC/$1.yaml -q --init"
  typed "producer -c $ETC/$1.yaml -q --input order.json"
  typed "$(as_unit "$1") --drain"
}

printed_redrive() { # COMMAND
  typed "$1" | sed -n 's/^ *send again  //p'
}

is_sent_again() { # NAME
  [ "$(count_records "$flow-$1")" -eq 2 ]
}

@test "the settings file or the folder leads to the other files of an instance" {
  idle_instance eu 'tracker.events_file: overridden-by-the-unit.events'
  idle_instance us
  reads "monitor -c $ETC/eu.yaml" eu
  reads "CONFIG_FILE=$ETC/us.yaml monitor" us
  reads "cd $ETC; monitor -c us.yaml" us
  reads "cd $LIB/eu; monitor" eu
  reads "cd $LIB/eu; monitor -c $ETC/us.yaml" us
  reads "cd $LIB/eu; monitor --events '*.events'" eu
  reads "monitor $LIB/us/tracker.events" us
  has_setting "cd $LIB/us; monitor" kafka.topic of-us
  has_setting "cd $LIB/us; monitor" monitor.events_file tracker.events
  has_setting "producer -c $ETC/us.yaml" monitor.events_file "$LIB/us/tracker.events"
}

@test "the monitor adopts the settings of the only instance, and shows several without any" {
  idle_instance eu
  touch "root$ETC/never-started.yaml"
  has_setting "monitor" kafka.topic of-eu
  has_setting "monitor 1007 --json" kafka.topic of-eu
  reads monitor eu
  start_in_background reports "${on_machine[@]}" 'exec monitor --json --watch 1'
  wait_for has_lines reports 1
  idle_instance us
  has_setting monitor kafka.topic orders
  typed 'monitor --json' | jq -e '.received_total == 2'
  wait_for grep -q '"received_total":2' reports
}

@test "on a terminal, the settings of one instance name the others" {
  on_terminal() { typed "script -qec '$1' /dev/null"; }
  idle_instance eu
  [[ $(on_terminal "monitor -c $ETC/eu.yaml orders") != *'leave out'* ]]
  idle_instance us
  idle_instance asia
  [[ $(on_terminal "monitor -c $ETC/eu.yaml orders") == *'leave out other instances: asia, us;'* ]]
  [[ $(on_terminal "monitor orders") != *'leave out'* ]]
  [[ $(typed "monitor -c $ETC/eu.yaml orders" 2>&1) != *'leave out'* ]]
}

@test "what the user names wins, and so does a journal or a config.yaml in the current folder" {
  idle_instance eu
  has_setting "KAFKA_TOPIC=mine monitor" kafka.topic mine
  has_setting "monitor -c $ETC/eu.yaml -s tracker.events_file=my.events" monitor.events_file my.events
  has_setting "TRACKER_LOG_FILE=my.log monitor -c $ETC/eu.yaml" monitor.log_file my.log
  has_setting "cd $LIB/eu; monitor --log -" monitor.log_file -
  reads "monitor -c $ETC/eu.yaml -s tracker.events_file=$LIB/eu/tracker.events -s tracker.log_file=$LOG/eu.log" eu
  run -2 typed "CREDENTIALS_DIRECTORY=/mine producer -c $ETC/eu.yaml -b $KAFKA_BROKER -X client.rack='\${credential:rack}' --init"
  [[ $output == */mine/rack* ]]
  touch config.yaml
  has_setting monitor kafka.topic orders
  mv config.yaml tracker.events
  has_setting monitor kafka.topic orders
  has_setting "monitor -c $ETC/eu.yaml" monitor.events_file tracker.events
  mv "root$LOG/eu.log" "root$LIB/eu/tracker.log"
  has_setting "cd $LIB/eu; monitor" monitor.log_file tracker.log
}

@test "a page, a monitor with a journal, a producer and a tracker adopt nothing, and found settings send nothing" {
  local command hook=http://127.0.0.1:1/
  idle_instance eu "monitor: {notify_url: '$hook', producer_settings: redrive.yaml}"
  for command in 'monitor --listen 9464' 'monitor --events tracker.events' 'monitor check tracker.events' producer tracker; do
    has_setting "cd $LIB/eu; $command" kafka.topic orders
  done
  has_setting "tracker -c $ETC/eu.yaml" tracker.events_file tracker.events
  has_setting "cd $LIB/eu; tracker -c $ETC/eu.yaml" tracker.log_file tracker.log
  has_setting monitor kafka.topic of-eu
  has_setting monitor monitor.producer_settings ''
  has_setting monitor monitor.notify_url ''
  has_setting "monitor -c $ETC/eu.yaml" monitor.notify_url '********'
}

@test "a monitor that keeps running with the settings of one instance still watches all" {
  idle_instance eu
  idle_instance us
  typed "monitor -c $ETC/eu.yaml --json --watch 1 | head -n 1" | jq -es '.[0].trackers | length == 2'
}

@test "the screen gives its producer only settings that the user has named" {
  idle_instance eu
  cp "$ROOT/bin/monitor" .
  printf '#!/bin/sh\necho "$@" >>calls\n' >producer
  chmod +x producer
  run -2 typed './monitor --act' # it checks the producer, and then lacks a terminal
  run -2 typed "./monitor -c $ETC/eu.yaml --act"
  printf '%s--print-config --porcelain\n' '' "-c $ETC/eu.yaml " | diff - calls
}

@test "found settings that are invalid or unreadable are ignored with a note" {
  local without_privileges='setpriv --bounding-set -all --inh-caps -all'
  idle_instance eu 'retry.max_attempts: many'
  has_setting monitor kafka.topic orders
  reads "cd $LIB/eu; monitor" eu 2>note
  grep "are ignored: $ETC/eu.yaml:2" note
  run -2 typed "monitor -c $ETC/eu.yaml report"
  chmod 0 "root$ETC/eu.yaml"
  reads "$without_privileges monitor" eu 2>note
  grep 'are ignored: .*Permission denied' note
}

@test "the printed commands of the only instance run in any folder, and find its secrets" {
  start_rejecting_endpoint
  refusing_instance eu shop
  typed "tracker -c $ETC/eu.yaml --detect"
  typed 'monitor refused --by-cause' | grep "dismiss  *monitor -c $ETC/eu.yaml --dismiss"
  typed "$(printed_redrive "cd $LIB/eu; monitor refused --by-cause")"
  is_sent_again eu
  typed 'monitor refused --json' | jq -e '.state == "sent again"'
}

@test "a redrive by a user who may not write next to the journal still succeeds, as with 0.11.0" {
  start_rejecting_endpoint
  for mode in 750 700; do
    refusing_instance "eu$mode" "shop$mode"
    chown -R 12345 "root$LIB/eu$mode"
    chmod "$mode" "root$LIB/eu$mode"
    typed "setpriv --bounding-set -all --inh-caps -all producer -c $ETC/eu$mode.yaml --redrive --send unchecked"
    is_sent_again "eu$mode"
  done
}

@test "with two instances, each printed command has the right one" {
  start_rejecting_endpoint
  refusing_instance us us
  typed "monitor --events '$LIB/*/tracker.events' refused" # the store then has the journals in another sequence
  refusing_instance eu eu
  typed "$(printed_redrive 'monitor order eu')"
  is_sent_again eu
  typed "$(printed_redrive "monitor refused --by-cause --service $flow-us")"
  is_sent_again us

  start_in_background tracker.out "${on_machine[@]}" "$(as_unit us)"
  log=root$LOG/us.log
  wait_for has_logged tracker.started 2
  typed "cd $LIB/us; monitor --pause 30m"
  prints_resume() { typed 'monitor report' | grep -oP -m 1 'monitor --.*(?= ends the pause)' >resume; }
  wait_for prints_resume
  typed "$(<resume)"
  wait_for has_logged tracker.resumed
}

@test "a cause that several instances share gets one redrive for each dead letter topic" {
  start_rejecting_endpoint
  refusing_instance eu shop
  refusing_instance us shop
  refusing_instance us2 shop us
  printed_redrive 'monitor refused --by-cause' >redrives
  [ "$(grep -o -e --with-earlier redrives | wc -l)" -eq 2 ]
  typed "$(<redrives)"
  is_sent_again eu
  [ "$(count_records "$flow-us")" -eq 4 ]
}
