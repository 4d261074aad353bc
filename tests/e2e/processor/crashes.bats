#!/usr/bin/env bats
# What the monitor says about a real command that crashes on orders, or cannot start.

# shellcheck disable=SC2154 # flow.bash sets these variables

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

# The handler crashes on the status "bad". While the file `broken` exists, it ends with the status in that file.
start_handler() {
  make_topics 1
  cat >handler.py <<'END'
import json, os, sys
if os.path.exists("broken"):
    print("ImportError: no module for a@mail.test", file=sys.stderr)
    sys.exit(int(open("broken").read()))
for line in sys.stdin:
    request = json.loads(line)
    assert request["order"]["status"] != "bad"
    result = "retry" if request["order"]["status"] == "unsent" else "ok"
    print(json.dumps({"id": request["id"], "result": result, "error": "no delivery\n12 Main Street"}), flush=True)
END
  export ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status RETRY_KEEP_TRYING=6h
  export PROCESSOR_KIND=command PROCESSOR_COMMAND='/usr/bin/python3 -S handler.py' TRACKER_METRICS_INTERVAL_SECONDS=1
  start_tracker
}

processor_is() { # LEVEL
  [ "$("$ROOT/bin/monitor" --json | jq -r '[.reasons[] | select(.rule == "processor").level][0] // "ok"')" = "$1" ]
}

has_ended() { # COUNT
  [ "$(grep -c '"processor.stderr"' "$log")" -ge "$1" ]
}

@test "orders behind a crash are no outage, but crashes on five different orders are" {
  start_handler
  send 0:paid
  wait_for has_outcomes 0:paid
  send A:bad {1..20}:paid B:bad {21..40}:paid
  wait_for has_outcomes {0..40}:paid
  run -1 grep -F -e processor.unavailable -e '"reason":"unreachable"' "$log"
  send {C..L}:bad
  wait_for processor_is crit
}

@test "a command that cannot start is WARN until it stays running, and CRIT while an order waits" {
  echo 1 >broken
  start_handler
  wait_for processor_is warn
  "$ROOT/bin/monitor" --json | jq -e '.reasons[] | select(.rule == "processor").cause | test("^ImportError: no module for # ")'
  "$ROOT/bin/monitor" --metrics | grep -E '^order_tracker_processor_unavailable_seconds.* 0$'
  rm broken
  wait_for processor_is ok
  send A:paid
  wait_for has_outcomes A:paid
  send X:bad
  wait_for has_deferred X:bad
  run -1 grep '"down":true' "$log" # the failed starts are forgotten
  echo 1 >broken
  send B:bad
  wait_for processor_is crit
}

@test "a command that exits with 0 while no order comes raises no alarm" {
  echo 0 >broken
  start_handler
  wait_for has_ended 6
  wait_for processor_is ok
  run -1 grep '"reason":"unreachable"' "$log"
}

@test "a command that ends when no order comes, and then works, raises no alarm" {
  make_topics 1
  cat >handler.sh <<'END'
while IFS= read -r -t 2 line || exit; do
  jq -c '{id, result: "ok"}' <<<"$line"
done
END
  export ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status
  export PROCESSOR_KIND=command PROCESSOR_COMMAND='exec bash handler.sh'
  start_tracker
  has_ended_often() {
    [ "$(jq -n '[0, (inputs | select(.event == "processor.ended") | .metadata.repeated // 1)] | add' "$log")" -ge 4 ]
  }
  wait_for has_ended_often
  run -1 grep '"reason":"unreachable"' "$log"
  send A:paid
  wait_for has_outcomes A:paid
}

@test "the alarm of an outage quotes only the first line of the error" {
  start_handler
  send {1..30}:unsent
  wait_for grep -q circuit_breaker.opened "$log"
  wait_for processor_is crit
  run "$ROOT/bin/monitor" --check
  [[ $output == *'no delivery; repair the handler'* && $output != *Street* ]]
}

@test "each request that a crashed command has read may be booked, wherever its refusal is read" {
  /usr/bin/python3 -B "$BATS_TEST_DIRNAME/interrupted.py"
}
