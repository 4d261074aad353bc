#!/bin/bash
# Lets the programs of a released checkout write the files that e2e/journal/released.bats opens, into the folder
# VERSION-COMMIT next to this script. It needs an empty Kafka of scripts/local_kafka.sh, whose data it damages, and
# build/kafka-fill of this checkout:
#
#   KAFKA_BROKER=HOST:PORT KAFKA_DIR=FOLDER record.sh CHECKOUT COMMIT
#
#   stopped   a clean stop, after a rewind of the offsets and a redrive of one reason
#   crashed   kill -9 after a rotation, with lines that the state file does not cover, the last of them torn
#   handler   the requests that a command and an endpoint got
#   inbox     a tracker's refusals in each state, with dismissals, actions and a compressed journal file
#   trace     the same for a trace, with the settings that discovery wrote and the progress of a redrive
#   deferred  retry.keep_trying: deferred and late lines, and a state file and a commit with deferred offsets
#   on_call   a retry, a pause and a resume by hand, and a give-up that the stopped tracker has not read
#   hold_*    a running tracker, whose log has this reason why orders wait
#   watcher   tracker.actions_topic: a watcher with closings, a give-up, a dismissal and a pause
#   member    the tracker of that group
#   refunds   --refund: rules with bounds and their dead letters, an --unclose, and a rule without bounds
#   refunds_watcher, refunds_member   the same, typed at a watcher
#   repeats   repeated refunds, given-up errors, and what a redrive by cause has left of these
#   amended   a second refund by --new-since, and a given-up ending in the inbox
#   interrupted, interrupted_member   a watcher and its tracker, whose orders may be booked because a command has crashed
#   pending   kill -9 with an open request, which the journal and the commit list as pending, and an order of --refund
#   in_doubt  orders that may be booked: dead letters after a 2xx that confirms nothing, and one that got no response
#   unserved  a running tracker, whose log says that a partition waits at a damaged batch
#   gap       a trace that has passed over that batch
#   rotated   tracker.keep_mb: the files from before that setting, and those that it has rotated
#   deleted   the same, after it has deleted a journal file with an open refusal, and the store that has counted it
#
# Only 0.13.0 has the scene `damaged`, which this script does not record. A:paid and C:paid are retrying, B is refunded,
# D is refused, E is processed, and A:shipped waits in Kafka for the stopped tracker. The refund of A has then read freed
# memory, so its rule and its closing have "topic":null. The files actions_with_* are other results of the same command.
#
# Then add COMMIT to RELEASES in released.bats, and the lines of names.sh to names/. Replace
# outputs.jsonl by what outputs.py prints for CHECKOUT, and empty `corrections`. Before that, give the new folder
# its SCENES in outputs.py. Write COMMIT into the file `last`, which the tests, the benchmarks and CI read.

# shellcheck disable=SC2030,SC2031 # a scene has a subshell so that its variables end with it
set -euo pipefail

here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
bin=$(realpath "$1")/bin
name=$2
folder=$here/$(sed -n 's/.*SUITE_VERSION "\(.*\)"/\1/p' "$1/include/base/version.h")-$name
work=$(mktemp -d)
trap 'stop_children; rm -rf "$work"' EXIT
export RETRY_INITIAL_DELAY_MS=1 RETRY_MAX_DELAY_MS=2 TRACKER_METRICS_INTERVAL_SECONDS=1

stop_children() {
  jobs -pr | xargs -r kill
  wait
}

admin() {
  /usr/bin/python3 -B "$here/../support/kafka_admin.py" "$KAFKA_BROKER" "$@"
}

await() { # COMMAND...
  local deadline=$((SECONDS + 180))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || { echo "record.sh: not within 180 s: $*" >&2 && exit 1; }
    sleep 0.2
  done
}

has_lines() { # FILE COUNT
  [ -f "$1" ] && [ "$(wc -l <"$1")" -ge "$2" ]
}

print_commits() { # [GROUP TOPIC]
  admin commits "${1:-$KAFKA_CONSUMER_GROUP}" "${2:-$KAFKA_TOPIC}"
}

has_committed() { # COUNT
  [ "$(print_commits | awk '{ n += $4 } END { print n + 0 }')" -eq "$1" ]
}

# begin SCENE PARTITIONS: every release gets the same records.
begin() {
  scene=$1
  export KAFKA_TOPIC=$name-$1 DLQ_TOPIC=$name-$1-dlq KAFKA_CONSUMER_GROUP=$name-$1-group
  mkdir "$work/$1"
  cd "$work/$1"
  cp "$here/0.2.0-f785677a/$1/topic.jsonl" .
  KAFKA_PARTITIONS=$2 "$bin/producer" --init --quiet
}

fill() {
  "$here/../../build/kafka-fill" "$KAFKA_TOPIC"
}

keep() { # FILE...
  mkdir -p "$folder/$scene"
  cp topic.jsonl* "$@" "$folder/$scene"
}

dump() { # TOPIC
  kcat -b "$KAFKA_BROKER" -t "$1" -C -e -q -J | jq -c '{partition, offset, ts, headers, key, payload}'
}

# It answers as the file `rules` says, and logs the requests in `posted`.
start_endpoint() {
  /usr/bin/python3 -B "$here/../support/http_endpoint.py" 0 rules posted &
  await test -f posted.port
}

send() { # ORDER:STATUS...
  jq -nc '$ARGS.positional[] | split(":") | {id: .[0], status: .[1]}' --args "$@" |
    "$bin/producer" -q --interval-ms 0 --input -
}

# refund ORDER [OPTION]...: the exit status 3 is a success at which a person should look.
refund() {
  "$bin/monitor" --refund "$1" --note refunded "${@:2}" || [ $? -eq 3 ]
}

# refund_unconfirmed ORDER: it is recorded, but no tracker runs to confirm it.
refund_unconfirmed() {
  "$bin/monitor" --refund "$1" --note refunded || [ $? -eq 1 ]
}

record_stopped() {
  begin stopped 2
  fill <topic.jsonl
  SIMULATE_TRANSIENT_RATE=0.3 SIMULATE_PERMANENT_RATE=0.3 "$bin/tracker" -q --drain
  admin commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" 0 5
  SIMULATE_TRANSIENT_RATE=0.3 SIMULATE_PERMANENT_RATE=0.3 "$bin/tracker" -q --drain
  dump "$DLQ_TOPIC" >dead_letters.jsonl
  "$bin/producer" --redrive --quiet --reason PROCESS
  print_commits >commits
  print_commits "$KAFKA_CONSUMER_GROUP-redrive" "$DLQ_TOPIC" >>commits
  sleep 2 # the monitor counts whole seconds
  "$bin/monitor" --json | jq '{state, received_total, ok_total, failed_total, dlq_total, retried_total, gaps_total,
    dups_total, partitions: [.partitions[] | {topic, p, offset, high, received_total, failed_total, gaps, dups}]}' >monitor.json
  keep commits dead_letters.jsonl monitor.json tracker.*
}

record_crashed() {
  begin crashed 2
  jq -c 'select(.offset < 6)' topic.jsonl | fill
  TRACKER_FSYNC_INTERVAL_MS=10000 "$bin/tracker" -q &
  child=$!
  await has_committed 12
  mv tracker.events tracker.events.1
  kill -HUP "$child"
  await grep -q files.reopened tracker.log
  jq -c 'select(.offset >= 6)' topic.jsonl | fill
  await has_lines tracker.events 12
  kill -KILL "$child"
  wait "$child" || :
  has_committed 12
  truncate -s -100 tracker.events
  print_commits >commits
  keep commits tracker.*
}

record_handler() {
  begin handler 1
  fill <topic.jsonl
  echo '{id, result: (if .attempt == 1 and .key == "retry" then "retry" else "ok" end)}' >handler.jq
  PROCESSOR_KIND=command PROCESSOR_COMMAND="tee -a requests | jq --unbuffered -c -f handler.jq" "$bin/tracker" -q --drain
  rm tracker.events*
  echo '[{"offset": 3, "attempt": 1, "status": 503}]' >rules
  start_endpoint
  KAFKA_CONSUMER_GROUP=$name-http PROCESSOR_KIND=http PROCESSOR_URL=http://127.0.0.1:$(<posted.port)/orders \
    "$bin/tracker" -q --drain
  jq -r -f "$here/posted_parts.jq" posted | LC_ALL=C sort >posts
  keep requests posts
  stop_children
}

# events PREFIX STATUS MINUTES_AGO MORE NUMBER...: prints an event of each order for kafka-fill. MORE is a JSON object
# with further members of the value.
events() {
  jq -nc --arg prefix "$1" --arg status "$2" --argjson ago "$3" --argjson more "$4" --argjson now "$began" '
    $ARGS.positional[] | tonumber as $n | "\($prefix)-\($n)" as $id |
    {partition: 0, ts: (($now - $ago * 60 + $n) * 1000), key: $id,
     payload: ({orderId: $id, $status, customerId: "C-\($n % 5)", total: ($n * 10 + 0.5), currency: "EUR"} + $more | tojson)}' \
    --args "${@:5}"
}

# A-1 stays refused, A-2 is sent again, A-3 is dismissed, A-4 is corrected, A-5 is cancelled, and A-6 is reopened.
# A-9 has no refusal, and is closed.
record_inbox() {
  local -x CONFIG_FILE=config.yaml
  scene=inbox
  unset KAFKA_TOPIC DLQ_TOPIC KAFKA_CONSUMER_GROUP
  mkdir "$work/$scene"
  cd "$work/$scene"
  cat >config.yaml <<END
kafka: {topic: $name-inbox, consumer_group: $name-inbox-group, partitions: 1}
dlq: {topic: $name-inbox-dlq}
order: {format: json, id_path: orderId, status_path: status, customer_path: customerId, total_path: total,
  currency_path: currency, overdue_after: paid 20m}
processor: {kind: command, command: jq --unbuffered -c -f handler.jq}
END
  echo '{id} + if .order.bad then {result: "reject", error: .order.bad} else {result: "ok"} end' >handler.jq
  "$bin/producer" --init --quiet
  {
    events A created 50 '{}' {1..9}
    events A paid 40 '{"bad": "the address has no postcode"}' 1 3 4 5 6
    events A paid 39 '{"bad": "unknown product LAMP-9"}' 2
    events A paid 38 '{}' 7 8
  } | "$here/../../build/kafka-fill" "$name-inbox"
  "$bin/tracker" -q --drain
  mv tracker.events tracker.events.1
  gzip -n tracker.events.1
  { events A paid 30 '{}' 4 && events A cancelled 20 '{}' 5 && events A delivered 10 '{}' 7; } |
    "$here/../../build/kafka-fill" "$name-inbox"
  "$bin/producer" --redrive --quiet --cause LAMP-9 --note 'added the lamp'
  echo '{id, result: "ok"}' >handler.jq
  "$bin/tracker" -q --drain
  "$bin/monitor" --dismiss --order A-3 --note 'a test order'
  "$bin/monitor" --dismiss --order A-6
  "$bin/monitor" --reopen --order A-6
  "$bin/monitor" --close --order A-9 --note 'paid at the counter'
  dump "$name-inbox" >topic.jsonl
  keep config.yaml tracker.*
}

# The first run defers the offsets 1 to 6, of which 3 and 4 only wait for an earlier event of their key. In the second
# run, B is processed and C is rejected. The offsets 2, 4 and 6 stay deferred.
record_deferred() {
  local -x KAFKA_TOPIC=$name-deferred DLQ_TOPIC=$name-deferred-dlq KAFKA_CONSUMER_GROUP=$name-deferred-group
  local -x ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status
  scene=deferred
  mkdir "$work/$scene"
  cd "$work/$scene"
  KAFKA_PARTITIONS=1 "$bin/producer" --init --quiet
  send A:created B:paid A:paid B:shipped A:shipped C:paid D:paid E:created
  jq -n '[{offset: (1, 2, 5, 6), status: 500}]' >rules
  start_endpoint
  local -x RETRY_KEEP_TRYING=6h PROCESSOR_KIND=http PROCESSOR_URL
  PROCESSOR_URL=http://127.0.0.1:$(<posted.port)/orders
  "$bin/tracker" -q --drain
  jq -n '[{offset: (2, 6), status: 500}, {offset: 5, status: 422}]' >rules
  "$bin/tracker" -q --drain
  stop_children
  dump "$KAFKA_TOPIC" >topic.jsonl
  print_commits >commits
  keep commits tracker.*
}

# A:paid is given up, and A:cancelled follows. B:paid and C:paid stay deferred, and B is given up after the stop.
record_on_call() {
  local -x KAFKA_TOPIC=$name-on_call DLQ_TOPIC=$name-on_call-dlq KAFKA_CONSUMER_GROUP=$name-on_call-group
  local -x ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status RETRY_KEEP_TRYING=6h
  local -x PROCESSOR_KIND=command PROCESSOR_COMMAND='jq --unbuffered -c -f handler.jq'
  scene=on_call
  mkdir "$work/$scene"
  cd "$work/$scene"
  KAFKA_PARTITIONS=1 "$bin/producer" --init --quiet
  send A:paid B:paid A:cancelled C:paid
  echo '{id} + if .order.status == "paid" then {result: "retry", error: "the ledger is locked"} else {result: "ok"} end' >handler.jq
  "$bin/tracker" -q &
  child=$!
  await has_lines tracker.events 4
  "$bin/monitor" --retry-now --order C
  "$bin/monitor" --pause 10m --note 'a new database'
  "$bin/monitor" --resume
  "$bin/monitor" --give-up --order A --note 'the card is blocked'
  await grep -q '"outcome":"processed"' tracker.events
  kill "$child"
  wait "$child"
  refund_unconfirmed B
  dump "$KAFKA_TOPIC" >topic.jsonl
  print_commits >commits
  keep commits tracker.*
}

# begin_with_endpoint SCENE: call it in a subshell, whose end stops the programs. The topic has one partition.
begin_with_endpoint() {
  scene=$1
  trap stop_children EXIT
  export KAFKA_TOPIC=$name-$1 DLQ_TOPIC=$name-$1-dlq KAFKA_CONSUMER_GROUP=$name-$1-group
  export ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status RETRY_KEEP_TRYING=6h
  export TRACKER_METRICS_INTERVAL_SECONDS=20 # The tests ask 30 seconds after the last line, which must not be late then.
  mkdir "$work/$scene"
  cd "$work/$scene"
  KAFKA_PARTITIONS=1 "$bin/producer" --init --quiet
  echo '[]' >rules
  start_endpoint
  PROCESSOR_URL=http://127.0.0.1:$(<posted.port)/orders
  export PROCESSOR_URL PROCESSOR_KIND=http
}

has_reported_hold() { # REASON COUNT
  [ "$(grep '"periodic metrics"' tracker.log | grep -c "\"hold\":{\"reason\":\"$1\"")" -ge "$2" ]
}

# record_hold REASON: A is processed, and 24 more orders then meet the trouble for about a minute.
record_hold() (
  begin_with_endpoint "hold_$1"
  unset RETRY_INITIAL_DELAY_MS RETRY_MAX_DELAY_MS
  local endpoint=$!
  [ "$1" != rate ] || export PROCESSOR_MAX_RATE=6/m
  send A:paid
  "$bin/tracker" -q &
  child=$!
  await has_lines tracker.events 1
  case $1 in
  paused) "$bin/monitor" --pause 30m --note 'a new database' ;;
  quota) echo '[{"status": 429, "headers": {"Retry-After": "30"}}]' >rules ;;
  failing) echo '[{"status": 500}]' >rules ;;
  unreachable) kill "$endpoint" ;;
  esac
  send {B..Y}:paid
  await has_reported_hold "$1" 4
  kill -KILL "$child" # A clean stop would end the hold.
  wait "$child" || :
  dump "$KAFKA_TOPIC" >topic.jsonl
  print_commits >commits
  keep commits tracker.*
)

# The holds mostly wait, so they are recorded side by side.
record_holds() {
  local reason pid pids=()
  for reason in paused rate quota failing unreachable; do
    record_hold "$reason" &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do
    wait "$pid"
  done
}

# keep_group FOLDER: keeps the scene of a watcher, and the files of its tracker in a folder of this name.
keep_group() {
  local group
  dump "$KAFKA_TOPIC" >topic.jsonl
  dump "$DLQ_TOPIC" >dead_letters.jsonl
  dump "$TRACKER_ACTIONS_TOPIC" >actions.jsonl
  for group in $(admin groups | grep "^$KAFKA_CONSUMER_GROUP"); do
    print_commits "$group"
  done >commits
  keep commits dead_letters.jsonl actions.jsonl tracker.*
  cp -r member "$folder/$1"
}

# A is closed and given up during a pause, while A:paid is retrying and the watcher has not yet seen A:shipped. B is
# dismissed, C is closed, D stays refused, and E stays retrying. All actions are typed at the watcher, and the stopped
# tracker has not read the last one, which is the resume.
record_watcher() (
  local member
  export TRACKER_ACTIONS_TOPIC=$name-watcher-actions
  begin_with_endpoint watcher
  jq -n '[{offset: (0, 4), status: 500}, {offset: (1, 3), status: 422}]' >rules
  send A:paid B:paid C:created D:paid E:paid
  mkdir member
  env -C member "$bin/tracker" -q &
  member=$!
  await has_lines member/tracker.events 5
  export PROCESSOR_KIND=watch
  "$bin/tracker" -q &
  await has_lines tracker.events 5
  "$bin/monitor" --dismiss --order B --note 'a test order'
  "$bin/monitor" --close --order C --note 'paid at the counter'
  "$bin/monitor" --pause 10m --note 'a new database'
  send A:shipped
  refund A
  await grep -q 'given up by hand' tracker.events
  kill "$member"
  wait "$member"
  "$bin/monitor" --resume
  stop_children
  keep_group member
)

has_outcomes() { # COUNT
  [ "$(grep -c '"outcome":' tracker.events)" -eq "$1" ]
}

# play_refunds TRACKER_PID: each order has an unfinished event when it is refunded.
#
#   A   A:paid is retrying. It is given up with A:shipped, and the later A:refunded is processed.
#   B   B:paid is given up, and --unclose returns its dead letter to the inbox.
#   C   The tracker stops before it reaches C:paid, which is within the bounds, and C:refunded, which is not.
#   D   The same for D:paid, but --unclose has ended the rule.
#   E   The same for E:paid, but E is refunded after the stop. So its rule has bounds only at a watcher.
play_refunds() {
  echo '[{"offset": 0, "status": 500}]' >rules
  send A:paid {B..E}:created
  await has_lines tracker.events 5
  "$bin/monitor" --pause 10m
  send A:shipped B:paid
  refund A
  refund B
  send A:refunded
  "$bin/monitor" --resume
  await has_outcomes 8
  "$bin/monitor" --unclose --order B
  "$bin/monitor" --pause 10m
  send E:paid C:paid D:paid
  refund C
  refund D
  "$bin/monitor" --unclose --order D
  send C:refunded
  kill "$1"
  wait "$1"
  "$bin/monitor" --resume
  refund_unconfirmed E
}

record_refunds() (
  begin_with_endpoint refunds
  "$bin/tracker" -q &
  play_refunds $!
  dump "$KAFKA_TOPIC" >topic.jsonl
  dump "$DLQ_TOPIC" >dead_letters.jsonl
  print_commits >commits
  keep commits dead_letters.jsonl tracker.*
)

record_refunds_at_watcher() (
  local member
  export TRACKER_ACTIONS_TOPIC=$name-refunds_watcher-actions
  begin_with_endpoint refunds_watcher
  mkdir member
  env -C member "$bin/tracker" -q &
  member=$!
  await grep -qs partition.assigned member/tracker.log
  export PROCESSOR_KIND=watch
  "$bin/tracker" -q &
  play_refunds "$member"
  stop_children
  keep_group refunds_member
)

#   A      A:paid is given up by a refund. A:shipped comes before that refund is repeated, and stays retrying.
#   B, C   They are given up alone. The redrives name their masked summary, which selects nothing in 0.14.0.
#   D      It is rejected, and sent again.
#   E      It is refunded twice during a pause, while no journal has it.
record_repeats() (
  begin_with_endpoint repeats
  jq -n '[{offset: (0, 1, 2, 4), status: 500, body: ({error: "the card is blocked"} | tojson)},
          {offset: 3, status: 422, body: "no postcode"}]' >rules
  send {A..D}:paid
  "$bin/tracker" -q &
  await has_lines tracker.events 4
  "$bin/monitor" --give-up --order B --order C
  refund A
  send A:shipped
  await grep -q '"kafka_offset":4' tracker.events
  refund A
  "$bin/monitor" --pause 10m
  send E:paid
  refund E
  refund E
  "$bin/monitor" --resume
  await has_outcomes 5
  stop_children
  "$bin/producer" --redrive --quiet --exact-cause 'given up by hand: answered #: the card is blocked'
  "$bin/producer" --redrive --quiet --cause 'answered 500: the card'
  "$bin/producer" --redrive --quiet --cause postcode
  dump "$KAFKA_TOPIC" >topic.jsonl
  dump "$DLQ_TOPIC" >dead_letters.jsonl
  print_commits >commits
  print_commits "$KAFKA_CONSUMER_GROUP-redrive" "$DLQ_TOPIC" >>commits
  keep commits dead_letters.jsonl tracker.*
)

#   A   A:paid and A:refunded are given up by a refund, and A:refunded stays in the inbox.
#   B   B:paid is given up by a refund, and the closed order is refunded again. The tracker stops before it reaches
#       B:shipped, which is within the bounds of only the second refund, and B:refunded, which is not.
record_amended() (
  begin_with_endpoint amended
  jq -n '[{offset: (0, 2), status: 500}]' >rules
  send A:paid A:refunded B:paid
  "$bin/tracker" -q &
  await has_lines tracker.events 3
  refund A
  refund B
  await has_outcomes 3
  "$bin/monitor" --pause 10m
  send B:shipped
  sleep 1 # the time has whole seconds, and must be after the first refund
  refund B --new-since "$(date -u +%FT%TZ)"
  send B:refunded
  stop_children
  "$bin/monitor" --resume
  dump "$KAFKA_TOPIC" >topic.jsonl
  dump "$DLQ_TOPIC" >dead_letters.jsonl
  print_commits >commits
  keep commits dead_letters.jsonl tracker.*
)

# The shipments of A, B and C are deferred behind the payments, and the command crashes when it has read all three. Its
# next process rejects A:shipped and B:shipped, and never answers C:shipped. Only the error of A mentions the crash.
record_interrupted() (
  local member
  export TRACKER_ACTIONS_TOPIC=$name-interrupted-actions
  begin_with_endpoint interrupted
  unset PROCESSOR_URL
  export PROCESSOR_KIND=command PROCESSOR_COMMAND='exec /usr/bin/python3 handler.py'
  mkdir member
  cat >member/handler.py <<'END'
import json, os, sys
shipments = 0
for request in map(json.loads, sys.stdin):
    if request["order"]["status"] != "shipped":
        is_due = os.path.exists("unlocked") and (request["order"]["id"] == "A" or shipments > 0)
        is_locked = request["order"]["status"] == "paid" and not is_due
        answer = {"result": "retry", "error": "the ledger is locked"} if is_locked else {"result": "ok"}
    elif not os.path.exists("crashed"):
        if (shipments := shipments + 1) == 3:
            open("crashed", "w")
            sys.exit(1)
        continue
    elif request["order"]["id"] == "C":
        continue
    else:
        answer = {"result": "reject", "error": "no stock"}
    print(json.dumps({"id": request["id"], **answer}), flush=True)
END
  send D:created {A..C}:paid {A..C}:shipped
  PROCESSOR_MAX_IN_FLIGHT=10 PROCESSOR_TIMEOUT_MS=600000 env -C member "$bin/tracker" -q &
  member=$!
  await has_lines member/tracker.events 7
  PROCESSOR_KIND=watch "$bin/tracker" -q &
  await has_lines tracker.events 7
  touch member/unlocked
  await has_outcomes 6
  await grep -q '"kafka_offset":6,.*"may_be_booked":true' tracker.events
  kill -KILL "$member" # A stop would wait for C:shipped.
  wait "$member" || :
  stop_children
  rm member/{handler.py,unlocked,crashed}
  keep_group interrupted_member
)

has_committed_lists() {
  [ "$(print_commits | wc -w)" -eq 23 ]
}

# A:paid has an open request, and A:shipped waits behind it. B is processed, and C is rejected and then refunded.
record_pending() (
  begin_with_endpoint pending
  jq -n '[{offset: 0, sleep: 600}, {offset: 3, status: 422}]' >rules
  send A:paid A:shipped B:paid C:paid
  PROCESSOR_TIMEOUT_MS=600000 "$bin/tracker" -q &
  child=$!
  await has_outcomes 2
  await has_committed_lists
  refund C
  kill -KILL "$child" # A stop would wait for A:paid.
  wait "$child" || :
  dump "$KAFKA_TOPIC" >topic.jsonl
  dump "$DLQ_TOPIC" >dead_letters.jsonl
  print_commits >commits
  keep commits dead_letters.jsonl tracker.*
)

# A gets a web page, and B an error with the status 200. C:paid gets no response, and C:shipped waits behind it.
record_in_doubt() (
  begin_with_endpoint in_doubt
  jq -n '[{offset: 1, headers: {"Content-Type": "text/html"}, body: "<html><body>Please log in</body></html>"},
          {offset: 2, body: ({success: false, error: "the card is blocked"} | tojson)}, {offset: 3, close: true}]' >rules
  send D:paid {A..C}:paid C:shipped
  "$bin/tracker" -q --drain
  dump "$KAFKA_TOPIC" >topic.jsonl
  dump "$DLQ_TOPIC" >dead_letters.jsonl
  print_commits >commits
  keep commits dead_letters.jsonl tracker.*
)

# Each order is a batch, and that of B is damaged. topic.jsonl has it as it was.
record_damaged_batch() (
  begin_with_endpoint unserved
  send A:paid
  send B:paid
  send C:paid
  dump "$KAFKA_TOPIC" >topic.jsonl
  "$here/../support/flip_bit.py" "$KAFKA_DIR/data/$KAFKA_TOPIC-0" 1
  "$bin/tracker" -q &
  child=$!
  await grep -qs '"periodic metrics".*"command":' tracker.log
  await has_committed 1
  kill -KILL "$child" # A clean stop would end the alarm.
  wait "$child" || :
  print_commits >commits
  keep commits tracker.*

  scene=gap
  cat >trace.yaml <<END
kafka: {consumer_group: $name-gap-group}
tracker: {events_file: trace.events, log_file: trace.log}
trace: {topics: {$KAFKA_TOPIC: {id_path: id, status_path: status}}}
END
  env -i KAFKA_BROKER="$KAFKA_BROKER" "$bin/tracker" -q --drain -c trace.yaml
  keep trace.*
)

# send_large COUNT: each of these events takes a little more than 30 kB of the journal.
send_large() {
  jq -nc --argjson count "$1" 'range($count) | {id: "L", status: "created", padding: ("x" * 15000)}' |
    "$bin/producer" -q --interval-ms 0 --input -
}

# record_limited SCENE COUNT: A is from before the limit, the refusal of B is in the first file under the limit, that of
# C in the second, and B:cancelled in the present one. The first file also has COUNT large events. If they exceed the
# limit, it is deleted, and little remains to be stored here.
record_limited() (
  begin_with_endpoint "$1"
  jq -n --argjson count "$2" '[{offset: (1, 2 + $count), status: 422}]' >rules
  send A:paid
  "$bin/tracker" -q --drain
  send B:paid
  send_large "$2"
  TRACKER_KEEP_MB=100 "$bin/tracker" -q --drain
  export TRACKER_KEEP_MB=1 CACHE_DIRECTORY=$PWD/cache
  "$bin/monitor" --index
  "$bin/tracker" -q --drain
  send C:paid
  send_large 3
  "$bin/tracker" -q --drain
  send B:cancelled
  "$bin/tracker" -q --drain
  "$bin/tracker" -q --drain # The log is now large enough to be rotated, too.
  "$bin/monitor" --index
  gzip -n <cache/index/*/*.db >store.db.gz
  dump "$KAFKA_TOPIC" | gzip -n >topic.jsonl.gz
  dump "$DLQ_TOPIC" >dead_letters.jsonl
  print_commits >commits
  keep commits dead_letters.jsonl tracker.*
  [ "$scene" != deleted ] || keep store.db.gz
)

# copies ERROR NUMBER...: prints what the service shipping writes about the payments of these orders.
copies() {
  dump "$name-payments" | jq -c --arg topic "$name-payments" --arg group "$name-shipping" --arg error "$1" '
    .key as $id | select($id | ltrimstr("SO-") | IN($ARGS.positional[])) | .ts += 2000 |
    .headers = ["original-topic", $topic, "original-partition", "0", "original-offset", "\(.offset)",
      "consumer-group", $group, "error", ($error | sub("ID"; $id))]' --args "${@:2}"
}

# The same for SO-1 to SO-5. SO-6 is sent again and still waits, SO-7 waits for a retry, and the dead letter of SO-8
# has no headers. SO-10 is sent to the retry topic.
record_trace() {
  local topic group kafka_fill=$here/../../build/kafka-fill topics=("$name"-{orders,payments,payments-retry,payments-dlt})
  unset KAFKA_TOPIC DLQ_TOPIC KAFKA_CONSUMER_GROUP
  mkdir "$work/trace"
  cd "$work/trace"
  for topic in "${topics[@]}"; do
    KAFKA_TOPIC=$topic DLQ_ENABLED=false KAFKA_PARTITIONS=1 "$bin/producer" --init --quiet
  done
  events SO created 50 '{}' {1..12} | "$kafka_fill" "$name-orders"
  events SO paid 40 '{}' {1..10} | "$kafka_fill" "$name-payments"
  copies 'the bank did not answer' 7 | "$kafka_fill" "$name-payments-retry"
  {
    copies 'the address of ID has no postcode' 1 3 4 5
    copies 'the carrier did not answer' 2
    copies 'ID is too heavy' 6
    copies '' 8 | jq -c 'del(.headers)'
    copies 'the printer has no labels' 10
  } | "$kafka_fill" "$name-payments-dlt"
  admin commit "$name-payment" "$name-orders" 0 12
  admin commit "$name-mail" "$name-orders" 0 9
  admin commit "$name-shipping" "$name-payments" 0 10
  KAFKA_TOPIC=$name-orders "$bin/tracker" --discover >trace.yaml

  local -x CONFIG_FILE=trace.yaml KAFKA_CONSUMER_GROUP=$name-trace-group
  "$bin/tracker" -q --drain
  mv trace.events trace.events.1
  events SO paid 30 '{"postcode": "10115"}' 4 | "$kafka_fill" "$name-payments"
  { events SO cancelled 20 '{}' 5 && events SO delivered 10 '{}' 9; } | "$kafka_fill" "$name-orders"
  "$bin/producer" --redrive --quiet --service "$name-shipping" --cause carrier
  "$bin/producer" --redrive --quiet --service "$name-shipping" --cause heavy
  "$bin/producer" --redrive --quiet --service "$name-shipping" --cause labels --to "$name-payments-retry"
  admin commit "$name-payment" "$name-orders" 0 14
  admin commit "$name-shipping" "$name-payments" 0 12
  "$bin/tracker" -q --drain
  "$bin/monitor" --dismiss --order SO-3 --note 'a test order'
  for topic in "${topics[@]}"; do
    dump "$topic" >"$topic.jsonl"
    for group in $(admin groups | grep -E "^$name-(payment|mail|shipping|trace-group)"); do
      print_commits "$group" "$topic"
    done
  done >commits
  mkdir -p "$folder/trace"
  cp commits ./*.jsonl trace.* "$folder/trace"
}

began=$(date +%s)
record_trace # first, so that discovery sees no other topics
record_stopped
record_crashed
record_handler
record_inbox
record_deferred
record_on_call
record_holds
record_watcher
record_refunds
record_refunds_at_watcher
record_repeats
record_amended
record_interrupted
record_pending
record_in_doubt
record_damaged_batch
record_limited rotated 3
record_limited deleted 30
# The id of the boot would name the machine that has recorded the files.
sed -i "s/$(</proc/sys/kernel/random/boot_id)/00000000-0000-4000-8000-000000000000/" "$folder"/*/*.state
