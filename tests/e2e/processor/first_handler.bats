#!/usr/bin/env bats
# What the tracker's terminal says about the mistakes of a first handler.

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/deferring

drain_in_terminal() { # [OPTION]...
  TERM=dumb script -qc "$(printf '%q ' "$ROOT/bin/tracker" --drain "$@")" /dev/null </dev/null | tr -d '\r'
}

@test "a terminal shows the error of a retrying order once and in local time, but a pipe and -q do not" {
  export TZ=XXX5
  begin_deferring
  echo '[{"offset": 0, "status": 500, "body": "kard is unknown"}]' >rules
  send A:paid B:paid
  drain_in_terminal | tee shown
  [ "$(grep -c 'order A (paid) .*answered 500: kard is unknown' shown)" -eq 1 ]
  grep "^$(date -d "$(jq -r 'select(.order_id == "B").timestamp' "$journal")" +%T.%3N) .* processed" shown
  send C:paid
  "$ROOT/bin/tracker" --drain | tee others
  grep "^$(jq -r 'select(.order_id == "C").timestamp[11:23]' "$journal") .* processed" others
  drain_in_terminal -q >>others
  run -1 grep 'answered 500' others
  "$ROOT/bin/monitor" --retrying | grep 'not tried while its tracker is stopped'
}

@test "on a terminal, a redrive ends with the command that shows what became of its orders" {
  begin_deferring
  echo '[{"status": 422, "body": "no postcode"}]' >rules
  send {A..F}-1001:paid
  "$ROOT/bin/tracker" --drain -q
  run -0 "$ROOT/bin/producer" --redrive --order A-10
  [[ $output == *'similar: A-1001'* ]]
  run -0 "$ROOT/bin/producer" --redrive --order A-1001
  [[ $output != *monitor* ]]
  PATH=$ROOT/bin:$PATH
  one=$(script -qc 'producer --redrive --order B-1001' /dev/null </dev/null | tr -d '\r' | tail -n 1)
  others=$(script -qc 'producer --redrive --cause postcode' /dev/null </dev/null | tr -d '\r' | tail -n 1)
  echo '[{"offset": 5, "status": 422, "body": "no stock"}]' >rules
  tracker --drain -q
  eval "$one" | grep '^1 order refused, 1 of them processed'
  eval "$others" | grep '^F-1001 .*no stock.*STILL REFUSED'
}

@test "a terminal says why a command's only order has no answer" {
  begin_deferring
  send A:paid
  unset PROCESSOR_URL
  export PROCESSOR_KIND=command PROCESSOR_TIMEOUT_MS=500
  PROCESSOR_COMMAND='cat >/dev/null' drain_in_terminal | grep 'flush each answer'
}

# drain_with_handler SHELL_CODE: the command confirms order A, and runs the code for each other one, with its `id`.
drain_with_handler() {
  begin_deferring
  cat >handler.sh <<END
answer() { echo '{"id": "'"\$id"'", "result": "ok"}'; }
while read -r line; do
  id=\${line#*\"id\":\"} id=\${id%%\"*}
  case \$line in *'"id":"'[AC]'"'*) answer ;; *) $1 ;; esac
done
END
  unset PROCESSOR_URL
  export PROCESSOR_KIND=command PROCESSOR_COMMAND='sh handler.sh' PROCESSOR_TIMEOUT_MS=1500
  send A:paid B:paid C:paid
  drain_in_terminal | tr -s '\n ' ' ' | tee shown
}

@test "a command that prints text before its answer hears that, and not of a longer timeout" {
  drain_with_handler "printf 'sending mail... '; answer"
  grep -q 'other text on the line of its answer.*no valid answer' shown
  run -1 grep timeout_ms shown
}

@test "a command whose answer has a raw tab hears what the reader of answers says" {
  drain_with_handler "printf '{\"id\": \"%s\", \"result\": \"reject\", \"error\": \"no\\tstock\"}\\n' \"\$id\""
  grep -q "order B (paid) failed: the handler's answer is not JSON: control character in a string" shown
  run -1 grep -E 'timeout_ms|lacks' shown
}

@test "a command that skips a request is not called slow" {
  drain_with_handler continue
  grep -q 'must answer every request within' shown
}

@test "a command that exits at one request is not told to read in a loop" {
  drain_with_handler 'exit 0'
  grep -q 'It has answered other requests' shown
  run -1 grep loop shown
}
