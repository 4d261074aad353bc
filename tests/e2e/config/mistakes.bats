#!/usr/bin/env bats
# Settings that an upgrade has made wrong: one error lists every line to change. No test reaches a broker.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

ADVICE='after an upgrade, see docs/upgrading.md'
HANDLER=(-s processor.kind=command -s processor.command=cat -s kafka.consumer_group=shop)

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  KAFKA_BROKER=127.0.0.1:$(reserve_port)
  export KAFKA_BROKER KAFKA_CONNECT_TIMEOUT_MS=100
}

teardown() {
  end_background
}

run_program() { # NAME ARGUMENT...
  run --separate-stderr timeout "$WAIT_SECONDS" "$ROOT/bin/$1" "${@:2}"
}

# has_listed PATTERN...: the program has exited with 2, and each of its lines begins like one pattern, after the name.
has_listed() {
  local i=0 pattern
  [ "$status" -eq 2 ] && [ "${#stderr_lines[@]}" -eq $# ] || fail "status $status: $stderr"
  for pattern; do
    [[ ${stderr_lines[i++]#*: } == $pattern* ]] || fail "no '$pattern' in: $stderr"
  done
}

# bats test_tags=short
@test "each program lists all removed keys, and suggests no other key for them" {
  local keys=(breaker_{enabled,consecutive,share,window,pause_ms,max_ms} max_in_a_row) program key line expected
  { echo dlq: && printf '  %s: 1\n' "${keys[@]}"; } >config.yaml
  for program in tracker monitor producer; do
    line=1 expected=''
    for key in "${keys[@]}"; do
      expected+="$program: config.yaml:$((++line)): dlq.$key: unknown key"$'\n'
    done
    run_program "$program"
    [ "$status" -eq 2 ]
    [ "$stderr" = "$expected$program: the settings have 7 mistakes; $ADVICE" ] || fail "$stderr"
  done
}

@test "one error has the mistakes of files, variables and options, the broken rules and the tracker's own refusal" {
  printf '%s\n' 'dlq.max_in_a_row: 5' 'retry:' '  max_attempts: 1' '  initial_delay_ms: 9000' '  jitter: much' >config.yaml
  printf '%s\n' 'hush' 'acks=all' 'hush' >client.properties
  DLQ_ENABLED=perhaps KAFKA_PARTITIONS=0 PROCESSOR_HEADERS='hush' run_program tracker "${HANDLER[@]}" -F client.properties \
    -s dlq.breaker_share=1 -s processor.workers=none -s order.format=avro -s processor.key_file=key
  [[ $stderr != *hush* ]]
  has_listed 'config.yaml:1: dlq.max_in_a_row' 'config.yaml:5: retry.jitter' client.properties:{1,3} \
    'environment variable '{KAFKA_PARTITIONS,DLQ_ENABLED,PROCESSOR_HEADERS} '-s: '{dlq.breaker_share,processor.workers} \
    'retry.initial_delay_ms*config.yaml:4' processor.key_file order.format \
    'with retry.max_attempts below 3 (from config.yaml:3)' "the settings have 13 mistakes; $ADVICE"
}

@test "a single line that an upgrade may have made wrong points to the manual, too" {
  run_program monitor -s dlq.breaker_enabled=true
  has_listed "-s: dlq.breaker_enabled: unknown key; $ADVICE"
  run_program tracker "${HANDLER[@]}" -s retry.max_attempts=1
  has_listed "with retry.max_attempts*; $ADVICE"
}

@test "an error that only follows from another one is not listed" {
  local mistake
  for mistake in 'retry.keep_tryin: 1d' 'retry.keep_trying: long' 'retries: {keep_trying: 1d}' 'retry: [keep_trying'; do
    echo "$mistake" >config.yaml
    run_program tracker "${HANDLER[@]}" -s processor.ordering=partition
    has_listed config.yaml:
  done
  echo 'processor: {kind: htp, url: "http://127.0.0.1/"}' >config.yaml
  run_program tracker
  has_listed 'config.yaml:1: processor.kind'
  printf '%s\n' 'trace:' '  topic:' '    orders:' >config.yaml
  run_program tracker
  has_listed 'config.yaml:2: trace.topic: unknown key'
}

@test "the list continues after a key that is no text, and in the topics of a trace" {
  printf '%s\n' '[a]: 1' 'trace:' '  topics:' '    a: {colour: red}' '    b: {colour: red}' >config.yaml
  run_program tracker
  has_listed config.yaml:{1,4,5} 'the settings have 3'
}

@test "a long list has whole lines, and counts the rest" {
  { echo dlq: && printf '  nonsense_number_%s: 1\n' {1..130}; } >config.yaml
  run_program tracker
  [ "${stderr_lines[99]}" = 'tracker: config.yaml:101: dlq.nonsense_number_100: unknown key' ]
  [ "${stderr_lines[100]}" = 'tracker: and 30 more' ]
  { printf '%s\n' trace: '  topics:' '    first: &wrong' && printf '      k%s: 1\n' {1..4000} &&
    printf '    t%s: *wrong\n' {1..4000}; } >config.yaml
  run_program tracker
  [ "${stderr_lines[100]}" = 'tracker: and at least 900 more' ]
}

@test "what only a consuming tracker refuses stops no other job, and --preflight reports it" {
  printf '%s\n' 'processor: {kind: command, command: cat}' 'retry.max_attempts: 1' 'kafka.consumer_group: shop' >config.yaml
  echo '{"id": "A-1", "status": "paid"}' >orders.jsonl
  touch tracker.events
  "$ROOT/bin/tracker" --print-config
  "$ROOT/bin/tracker" --detect --input orders.jsonl
  "$ROOT/bin/monitor" orders
  run_program producer --init
  [ "$status" -ne 2 ] || fail "$stderr"
  run_program tracker --preflight --porcelain
  [ "$status" -eq 1 ]
  [[ $output == $'wrong\tsettings\tsettings\twith retry.max_attempts below 3 (from config.yaml:2)'* ]]
  run_program tracker --preflight -s dlq.max_in_a_row=1
  has_listed '-s: dlq.max_in_a_row' 'with retry.max_attempts' 'the settings have 2'
}

# shellcheck disable=SC2016 # references for the tracker
@test "a starting tracker warns of unknown variables without their values, unless the settings use them" {
  local warning='unknown environment variables are ignored: DLQ_BREAKER_ENABLED, RETRY_OLD, PROCESSOR_TO'
  start_in_background out env DLQ_BREAKER_ENABLED=hush RETRY_OLD=hush PROCESSOR_TO=hush PROCESSOR_TOKEN=hush RETRY_RACK=hush \
    DLQ_EMPTY= DLQ_TOPIC=letters RETRYING=hush KAFKA_OPTS=hush "$ROOT/bin/tracker" -q -X 'client.rack=${env:RETRY_RACK}' \
    -s kafka.consumer_group=shop -s processor.kind=http -s "processor.url=http://$KAFKA_BROKER/" \
    -s 'processor.headers=x-key: ${env:PROCESSOR_TOKEN}'
  wait_for grep -qF "$warning (remedy=" out
  [ "$(jq -r 'select(.event == "settings.doubtful") | .error' tracker.log)" = "$warning" ]
  run ! grep hush out tracker.log
}

@test "--preflight names unknown variables, too, and an empty keep_trying is the default" {
  printf 'retry:\n  keep_trying:\n' >config.yaml
  DLQ_BREAKER_ENABLED=false run_program tracker "${HANDLER[@]}" --preflight
  [[ $output == *'unknown environment variables are ignored: DLQ_BREAKER_ENABLED'* ]]
}

# shellcheck disable=SC2016 # a reference for the tracker
@test "the check of an upgrade refuses what a start would, without Kafka, and writes no file" {
  mkdir empty
  cd empty
  export ORDER_TRACKER_CHECK_ONLY=1 XDG_CACHE_HOME=$PWD
  KAFKA_PROPERTIES_NONSENSE=1 run_program tracker "${HANDLER[@]}"
  [ "$status" -eq 0 ]
  run_program monitor --listen "127.0.0.1:$(reserve_port)"
  [ "$status" -eq 0 ]
  [ -z "$(ls -A)" ]
  run_program tracker "${HANDLER[@]}" -s retry.max_attempts=1
  has_listed 'with retry.max_attempts'
  run_program tracker -X 'client.rack=${file:missing}'
  has_listed '*client.rack: missing'
  run_program tracker -X nonsense=1
  has_listed '*nonsense: no such librdkafka property'
  echo 'dlq.max_in_a_row: 1' >redrive.yaml
  run_program monitor -s monitor.operator_key=the-key-of-operators -s monitor.producer_settings=redrive.yaml
  has_listed 'redrive.yaml:1: dlq.max_in_a_row'
}
