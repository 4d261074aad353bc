#!/usr/bin/env bats
# The user's own program processes the orders, with a real Apache Kafka.

# bats and the helpers set the variables that shellcheck reports as unset; jq, Python and the handlers use those in
# single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

matches_schema() { # NAME <LINES
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/$1.schema.json"
}

# processes_all COMMAND: it processes 500 orders of four partitions.
processes_all() {
  make_topics 4
  produce -n 500 --seed 3
  PROCESSOR_KIND=command PROCESSOR_COMMAND=$1 drain -s processor.timeout_ms=60000 \
    -s tracker.metrics_interval_seconds=3600 # the last line has only the times since the line before
  journal_is_exact
  [ "$(count_where '.outcome == "processed" and .attempts == 1 and .processor.kind == "command" and .processor.ms >= 0')" -eq 500 ]
  matches_schema journal <"$journal"
  matches_schema log <"$log"
  tail -n 1 "$log" | jq -e '.metadata.processor_ms.p99 >= 0 and .metadata.processor_in_flight == 0 and
    .metadata.drained'
}

# bats test_tags=short
@test "the Python example processes orders" {
  processes_all "/usr/bin/python3 '$ROOT/examples/handler.py'"
  [ "$(count_where '.processor.receipt == "handled " + .order_id')" -eq 500 ]
}

@test "the jq example processes orders" {
  processes_all "jq --unbuffered -c -f '$ROOT/examples/handler.jq'"
  [ "$(count_where '.processor.receipt == "handled " + .order_id')" -eq 500 ]
}

@test "the sh example processes orders" {
  processes_all "sh '$ROOT/examples/handler.sh'"
  [ "$(count_where '(. as $l | .processor.receipt | startswith("handled \($l.kafka_topic)/\($l.kafka_partition)/\($l.kafka_offset)/"))')" -eq 500 ]
}

@test "the C example processes orders, with several copies of it" {
  ${CC:-cc} -O2 -Wall -Wextra -Werror -o handler "$ROOT/examples/handler.c"
  PROCESSOR_WORKERS=3 processes_all ./handler
}

@test "the example commands accept a tombstone" {
  ${CC:-cc} -o handler "$ROOT/examples/handler.c"
  cp "$ROOT"/examples/handler.* .
  for command in ./handler 'python3 handler.py' 'sh handler.sh' 'jq -c -f handler.jq'; do
    [ "$(echo '{"id":"orders/0/1","key":"A-1","order":null}' | $command | jq -r .result)" = ok ] || fail "$command"
  done
}

@test "a command that logs each order keeps all its tracebacks" {
  cat >chatty.py <<'END'
import json, sys
for number, line in enumerate(sys.stdin):
    print("booking", number, "\nKeyError: postcode" * (number % 50 == 0), file=sys.stderr, flush=True)
    print(json.dumps({"id": json.loads(line)["id"], "result": "ok"}), flush=True)
END
  processes_all 'python3 chatty.py'
  [ "$(grep -c '"booking ' "$log")" -eq 500 ]
  [ "$(grep -c KeyError "$log")" -eq 10 ]
}

# refuses_to_simulate: with default settings, and without a journal line.
refuses_to_simulate() {
  local status=0 before
  touch "$journal"
  before=$(line_count "$journal")
  drain 2>refusal || status=$?
  [ "$status" -eq 2 ] || fail "exit status $status: $(cat refusal)"
  [ "$(grep -c '^To process them, set processor.kind: command\|^To simulate, set another kafka.consumer_group' refusal)" -eq 2 ]
  [ "$(line_count "$journal")" -eq "$before" ]
}

# bats test_tags=short
@test "a group whose orders code has processed is not simulated: not after a restart, a reset or from another folder" {
  make_topics 2
  produce -n 20
  drain # a demonstration, which may be repeated
  drain
  PROCESSOR_KIND=command PROCESSOR_COMMAND="sh '$ROOT/examples/handler.sh'" drain 2>noted
  grep 'orders=20' noted
  produce -n 20
  PROCESSOR_KIND=command PROCESSOR_COMMAND="sh '$ROOT/examples/handler.sh'" drain
  produce -n 20
  refuses_to_simulate
  run "$ROOT/bin/tracker" --preflight
  [ "$status" -eq 1 ]
  [[ $output == *"To simulate, set another kafka.consumer_group"* ]]
  (
    mkdir other && cd other
    export TRACKER_EVENTS_FILE=$PWD/tracker.events TRACKER_LOG_FILE=$PWD/tracker.log journal=$PWD/tracker.events
    refuses_to_simulate
  )
  for partition in 0 1; do
    "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" "$partition" 0
  done
  refuses_to_simulate
  drain -s kafka.consumer_group="$KAFKA_CONSUMER_GROUP-2"
  [ "$(count_where '.outcome == "processed" and (.processor | not)')" -eq 80 ]
}

@test "the monitor says how many orders of the user's format were only simulated, until they are processed" {
  export PROCESSOR_KIND=simulate
  make_topics 1
  local plain=$KAFKA_CONSUMER_GROUP
  export ORDER_FORMAT=json ORDER_ID_PATH=id KAFKA_CONSUMER_GROUP="$plain's"
  seq 7 | jq -c '{id: .}' | produce --input -
  drain
  export PROCESSOR_KIND=command PROCESSOR_COMMAND="sh '$ROOT/examples/handler.sh'"
  drain 2>noted
  grep orders=7 noted | grep -F -e "--group '$plain'\\''s' --topic $KAFKA_TOPIC --reset-offsets --to-earliest"
  echo '{"id":8}' | produce --input -
  drain
  drain
  run "$ROOT/bin/monitor" --once
  [[ $output == *"7 orders were only simulated"* ]] || fail "$output"
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" commit "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" 0 0
  drain
  [ "$(count_where '.processor')" -eq 9 ]
  run "$ROOT/bin/monitor" --once
  [[ $output != *"only simulated"* ]] || fail "$output"
}

# A process whose parent has ended belongs to process 1, which in a container is the tracker.
@test "as process 1 the tracker leaves no zombies, and still obeys signals" {
  unshare --pid --fork --mount-proc true 2>/dev/null || skip "no PID namespace can be created here"
  make_topics 1
  produce -n 100
  sed 's/^while .*/&\n  (sleep 0.01 \&)\n  (setsid sleep 0.01 \&)/' "$ROOT/examples/handler.sh" >leaver.sh
  PROCESSOR_KIND=command PROCESSOR_COMMAND="sh '$PWD/leaver.sh'" start_in_background tracker.out \
    unshare --pid --fork --mount-proc --kill-child "$ROOT/bin/tracker" -q
  wait_for has_lines "$journal" 100
  first=$(pgrep -P "$started_pid")
  [ "$(grep '^NSpid:' "/proc/$first/status" | cut -f 3)" = 1 ]
  no_zombies() { ! ps -o stat= --ppid "$first" | grep -q Z; }
  wait_for no_zombies
  second=$(pgrep -P "$first" -x tracker)
  kill -HUP "$first"
  wait_for has_logged files.reopened
  kill -TERM "$first"
  ends_with 0 "$started_pid"
  is_gone "$second"
  [ "$(last_event)" = tracker.stopped ]
}

# write_wild_handler: writes a handler that chooses what to do by the offset of the order. It crashes, exits or
# hangs only once per order, and seldom: after each end the tracker waits twice as long. It logs each request.
write_wild_handler() {
  cat >wild.py <<'END'
import json, os, sys, time

requests = open("requests", "a", buffering=1)

def once(what, id):
    path = "%s-%s" % (what, id.replace("/", "-"))
    if os.path.exists(path):
        return False
    open(path, "w").close()
    return True

def say(id, result, **more):
    print(json.dumps(dict(id=id, result=result, **more)), flush=True)

for line in sys.stdin:
    r = json.loads(line)
    id, n = r["id"], r["offset"]
    requests.write("%s %d %s\n" % (id, r["attempt"], r["key"]))
    if n == 5 and once("died", id):
        os.kill(os.getpid(), 9)
    if n == 1006 and once("left", id):
        say(id, "ok")
        sys.exit(3)
    if n == 7 and once("hung", id):
        time.sleep(100000)
    if n % 50 == 8:
        print("babble, not JSON", flush=True)
    if n % 50 == 9:
        say("orders/0/999999999", "ok")
    if n % 50 == 10 and r["attempt"] == 1:
        say(id, "retry", error="not yet", retry_after_ms=1)
        continue
    if n % 50 == 11:
        say(id, "reject", error="never")
        continue
    say(id, "ok", receipt=id)
    if n % 50 == 12:
        say(id, "reject")
END
}

# Each outcome matches the handler's answer, and the records of a key were processed in order. An order that was the next
# one at two ends of the handler has used up an attempt that it never saw.
outcomes_are_right() {
  jq -c 'select(.outcome and (.kafka_offset % 50 == 11) != (.outcome == "dead_lettered"))' "$journal" >wrong
  [ ! -s wrong ] || fail "wrong outcome: $(head -n 3 wrong)"
  [ "$(count_where '.outcome == "dead_lettered" and (.reason != "PROCESS" or .attempts > 2 or .error != "never")')" -eq 0 ]
  [ "$(count_where '.outcome == "processed" and .kafka_offset % 50 == 10 and .attempts < 2')" -eq 0 ]
  /usr/bin/python3 - "$journal" <<'END'
import json, sys
asked, last = set(), {}
for line in open("requests"):
    id, attempt, key = line.split(" ", 2)
    partition, offset = (int(x) for x in id.split("/")[1:3])
    asked.add((partition, offset))
    first = (partition, offset) not in last.setdefault((partition, key), set())
    if first and last[partition, key]:
        assert offset > max(o for _, o in last[partition, key]), "key %s: %d came late" % (key, offset)
    last[partition, key].add((partition, offset))
for line in open(sys.argv[1]):
    r = json.loads(line)
    assert (r["kafka_partition"], r["kafka_offset"]) in asked, "never asked: %s" % line
END
}

@test "a handler that dies, hangs, babbles, answers twice, retries and rejects loses nothing" {
  write_wild_handler
  make_topics 2
  produce -n 6000 --seed 5
  PROCESSOR_KIND=command PROCESSOR_COMMAND='exec /usr/bin/python3 wild.py' drain -s processor.timeout_ms=8000 \
    -s retry.max_attempts=5 -s retry.initial_delay_ms=1
  journal_is_exact
  outcomes_are_right
  [ -n "$(find . -name 'died-*')" ]
  [ -n "$(find . -name 'left-*')" ]
  [ -n "$(find . -name 'hung-*')" ]
  [ "$(count_records "$DLQ_TOPIC")" -eq "$(count_where '.outcome == "dead_lettered"')" ]
  matches_schema journal <"$journal"
  matches_schema log <"$log"
  for event in processor.ended processor.answer_ignored; do
    has_logged "$event" || fail "no $event in the log"
  done
  tail -n 1 "$log" | jq -e '.metadata.processor_answers_ignored > 0'
}

# bats test_tags=short
@test "a tracker that is killed with orders in its handler journals each once" {
  write_wild_handler
  make_topics 2
  produce -n 3000 --seed 6
  export PROCESSOR_KIND=command PROCESSOR_COMMAND='exec /usr/bin/python3 wild.py'
  for lines in 300 900 1500; do
    start_tracker -s processor.timeout_ms=8000 -s retry.max_attempts=5 -s retry.initial_delay_ms=1
    wait_for has_lines "$journal" "$lines"
    kill_child "$tracker"
  done
  drain -s processor.timeout_ms=8000 -s retry.max_attempts=5 -s retry.initial_delay_ms=1
  journal_is_exact
  jq -c 'select(.outcome and (.kafka_offset % 50 == 11) != (.outcome == "dead_lettered"))' "$journal" >wrong
  [ ! -s wrong ] || fail "wrong outcome: $(head -n 3 wrong)"
}

@test "at a stop the handler ends in order, and a command that is not there costs no order" {
  make_topics 1
  produce -n 100
  start_tracker -s processor.kind=command -s processor.command='exec ./not-there' -s tracker.drain_timeout_ms=1000
  wait_for has_logged processor.unavailable
  # Whoever starts the tracker sees why it processes no orders.
  wait_for grep -q '^tracker: the handler is unavailable.*remedy=correct the processor' tracker.out
  kill "$tracker"
  ends_with 0 "$tracker"
  [ ! -s "$journal" ]
  cat >handler.sh <<'END'
sed -u 's/^{"id":\("[^"]*"\).*/{"id":\1,"result":"ok"}/'
echo end >ended
END
  start_tracker -s processor.kind=command -s processor.command='sh handler.sh'
  wait_for has_lines "$journal" 100
  kill "$tracker"
  ends_with 0 "$tracker"
  [ -s ended ]
  journal_is_exact
  [ "$(count_records "$DLQ_TOPIC")" -eq 0 ]
}

# Java 17 and others would read the orders as ASCII.
@test "a command has a UTF-8 locale, unless the environment names another one that exists" {
  local lang=([1]="" [2]=xx_YY.UTF-8 [3]=C) i
  make_topics 1
  cat >charmap.sh <<'END'
while IFS= read -r line; do
  id=${line#*'"id":"'}
  echo "{\"id\":\"${id%%\"*}\",\"result\":\"ok\",\"receipt\":\"$(locale charmap)\"}"
done
END
  unset LC_ALL LC_CTYPE LANGUAGE
  for i in 1 2 3; do
    produce -n 1
    LANG=${lang[i]} PROCESSOR_KIND=command PROCESSOR_COMMAND="sh charmap.sh" drain
  done
  [ "$(jq -r .processor.receipt "$journal" | xargs)" = "UTF-8 UTF-8 ANSI_X3.4-1968" ]
}

@test "a kind without its command is refused" {
  run -2 "$ROOT/bin/tracker" -s processor.kind=command
  [[ $output == *'processor.kind: "command" (from flag -s) needs processor.command, which is not set'* ]] || fail "$output"
}

@test "a second stop waits for no handler" {
  make_topics 1
  produce -n 5
  start_tracker -s processor.kind=command -s 'processor.command=read -r order; touch there; exec sleep 1000' -s tracker.drain_timeout_ms=600000 \
    -s processor.timeout_ms=600000
  wait_for test -e there
  kill "$tracker"
  sleep 1 # the first stop waits for the order
  kill -INT "$tracker" # two equal signals may become one
  WAIT_SECONDS=30 ends_with 0 "$tracker"
}
