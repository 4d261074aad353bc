# A tracker with an endpoint whose answers the test chooses. `load ../../support/deferring` after
# flow_on_kafka. An event is written ORDER:STATUS, as in A:paid. The topic has one partition, so the first event has the offset 0.

# flow.bash sets $journal.
# shellcheck disable=SC2154

begin_deferring() {
  make_topics 1
  answer
  start_in_background endpoint.out /usr/bin/python3 "$ROOT/tests/support/http_endpoint.py" 0 rules requests
  wait_for test -f requests.port
  PROCESSOR_URL=http://127.0.0.1:$(<requests.port)/orders
  export PROCESSOR_URL PROCESSOR_KIND=http RETRY_INITIAL_DELAY_MS=1
  export ORDER_FORMAT=json ORDER_ID_PATH=id ORDER_STATUS_PATH=status
}

# answer [OFFSET STATUS]...: from now on, the endpoint answers so, and with 200 for all other offsets.
# shellcheck disable=SC2120 # the tests pass the arguments
answer() {
  jq -n '[$ARGS.positional | range(0; length; 2) as $i | {offset: .[$i], status: .[$i + 1]}]' --jsonargs "$@" >rules.new
  mv rules.new rules
}

send() { # EVENT...
  jq -nc '$ARGS.positional[] | split(":") | {id: .[0], status: .[1], method: "kard"}' --args "$@" | produce --input -
}

# requested: prints the event of each request to the endpoint.
requested() {
  jq -r '.body | fromjson | "\(.id):\(.status)"' requests
}

forget_requests() {
  : >requests
}

# lines_are JQ_CONDITION EVENT...: the journal lines that match are about just these events, in any sequence.
lines_are() {
  [ "$(jq -r "select($1)"' | "\(.order_id):\(.order_status)"' "$journal" | sort)" = "$(printf '%s\n' "${@:2}" | sort)" ]
}

has_outcomes() { # EVENT...
  lines_are .outcome "$@"
}

has_deferred() { # EVENT...
  lines_are '.cause == "deferred" and (.late | not)' "$@"
}

are_failing() { # COUNT
  [ "$(jq -r 'select(.cause == "deferred" and .error) | .order_id' "$journal" | sort -u | wc -l)" -eq "$1" ]
}

# committed: prints the group's offset.
committed() {
  "$ROOT/tests/support/kafka_admin.py" "$KAFKA_BROKER" commits "$KAFKA_CONSUMER_GROUP" "$KAFKA_TOPIC" | cut -d ' ' -f 4
}
