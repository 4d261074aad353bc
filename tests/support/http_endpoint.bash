# An endpoint for the tracker: http_endpoint.py in the test's folder. Load common before it.

# The tests and their other helpers set these variables.
# shellcheck disable=SC2154

# start_endpoint LISTEN [CERT KEY CLIENT_CA]: starts an endpoint that answers according to the file `rules`. Sets
# $endpoint to its pid and $where to its port or socket.
start_endpoint() {
  [ -f rules ] || echo '[]' >rules
  rm -f requests.port
  start_in_background endpoint.out /usr/bin/python3 "$ROOT/tests/support/http_endpoint.py" "$1" rules requests "${@:2}"
  endpoint=$started_pid
  wait_for test -f requests.port
  where=$(<requests.port)
}

stop_endpoint() {
  kill_child "$endpoint"
}

# use_endpoint [URL]: sets the endpoint of the tracker; default: the one that start_endpoint started. It may take a
# minute to answer, since a late answer counts as a failed attempt.
use_endpoint() {
  export PROCESSOR_KIND=http PROCESSOR_URL=${1:-http://127.0.0.1:$where/orders} PROCESSOR_TIMEOUT_MS=60000
}

# answer_with RULES: applies to all later requests.
answer_with() {
  echo "$1" >rules.new
  mv rules.new rules
}

# assert_filter_works TRACKER...: this command, with further options, must keep an id of 18 digits and survive a filter that
# loops or eats memory.
assert_filter_works() {
  make_topics 1
  start_endpoint 0
  printf '{"id": %s}\n' 820982911946154508 1 2 820982911946154509 | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P
  "$@" --drain -q -s order.format=json -s order.id_path=id -s processor.ordering=partition -s retry.keep_trying=off -s processor.kind=http \
    -s "processor.url=http://127.0.0.1:$where/" -s processor.timeout_ms=60000 -s 'processor.body=
      if .id == 1 then until(false; .)
      elif .id == 2 then [range(60) | "x" * 1000 * (10000 + .)] | [length]
      else {number: .id} end'
  [ "$(jq -j .body requests)" = '{"number":820982911946154508}{"number":820982911946154509}' ]
  [ "$(count_records "$DLQ_TOPIC")" -eq 2 ]
}
