#!/usr/bin/env bats
# The commands of README.md, README.fr.md and docs/how-do-i.md, read from these documents and typed in their order, in a
# copy of the checkout and on a real Kafka. Endless ones run until the end of their block.

# bats and the helpers set the variables.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../support/common
load ../support/kafka
load ../support/checkout

setup_file() {
  use_kafka
}

setup() {
  copy_checkout "$BATS_TEST_TMPDIR/checkout"
  cd "$BATS_TEST_TMPDIR/checkout" || return
  export KAFKA_TOPIC=documents DLQ_TOPIC=documents-dlq KAFKA_CONSUMER_GROUP=documents-group
  export PRODUCER_LIFE_CYCLE=true PRODUCER_INTERVAL_MS=20 PRODUCER_INVALID_RATE=0.1
  mkdir "$BATS_TEST_TMPDIR/bin"
  printf '#!/bin/sh\n{ echo "$*"; cat; } >"%s/mail"\n' "$BATS_TEST_TMPDIR" >"$BATS_TEST_TMPDIR/bin/mail"
  chmod +x "$BATS_TEST_TMPDIR/bin/mail"
  PATH=$BATS_TEST_TMPDIR/bin:$PATH
  endless=()
}

teardown() {
  kill -KILL "${endless[@]/#/-}" 2>/dev/null || :
  ./stop.sh >/dev/null || :
}

teardown_file() {
  stop_kafka
}

# commands FILE: prints its indented lines, with an empty line after each block.
commands() {
  awk '/^    / { print substr($0, 5); is_block = 1; next } /./ && is_block { print ""; is_block = 0 } END { print "" }' "$1"
}

# refused_order: prints the id of an order of which one event was refused, and not for its id.
refused_order() {
  ./bin/monitor --merge tracker.events | jq -rs 'map(select(.reason)) | group_by(.kafka_key)[] | select(length == 1) | .[0] |
    select(.reason == "VALIDATE" and .order_full.order_id == .order_id).order_id' | tail -n 1
}

# a_customer: from all files of the journal, since the newest may still be empty.
a_customer() {
  ./bin/monitor --merge tracker.events | jq -r '.order_customer // empty' | tail -n 1
}

is_group() { # PID
  kill -0 -- "-$1" 2>/dev/null
}

# type_command COMMAND: as a reader does who has replaced what the document names in capital letters.
type_command() {
  local command=$1 log=$BATS_TEST_TMPDIR/output.${#endless[@]}
  command=${command//HOST:PORT/$KAFKA_BROKER}
  command=${command//KAFKA_TOPIC=NAME/KAFKA_TOPIC=$KAFKA_TOPIC}
  command=${command//9464/$free_port}
  command=${command//yesterday +/today +}
  [[ $command != *ORDER_ID* ]] || command=${command//ORDER_ID/$(refused_order)}
  [[ $command != *CUSTOMER_ID* ]] || command=${command//CUSTOMER_ID/$(a_customer)}
  case ${command%%  *} in # without its comment
  sudo* | *'&& sudo '* | docker* | 'make test' | 'make deb') ;; # package.bats, install.bats and image.bats have these
  *--shop | *--trace* | *' -c shop.yaml'* | *' -c trace.yaml'*) ;;                 # shop.bats and discover.bats have these
  *'tail -f '* | *' --listen '* | *bin/tracker | *bin/producer)
    rm -f "$log" # of the block before
    start_detached "$log" stdbuf -oL bash -c "$command"
    endless+=("$started_pid")
    wait_for is_group "$started_pid"
    # The producer only prints at its end.
    [[ ${command%%  *} == *bin/producer ]] || wait_for test -s "$log" || fail "prints nothing: $command"
    ;;
  *) eval "$command" </dev/null || fail "exit status $?: $command" ;;
  esac
}

# end_block: stops what still runs. It must not have ended with an error of its own.
end_block() {
  local pid status
  for pid in "${endless[@]}"; do
    status=0
    kill -TERM -- "-$pid" || :
    wait "$pid" || status=$?
    [ "$status" -eq 0 ] || [ "$status" -eq 143 ] || fail "exit status $status: $(tail -n 5 "$BATS_TEST_TMPDIR"/output.*)"
  done
  endless=()
}

# follow FILE: types each command as soon as it is complete.
follow() {
  local line lines command=
  mapfile -t lines < <(commands "$1")
  for line in "${lines[@]}"; do
    command+=${command:+$'\n'}$line
    [ -z "$(bash -n <<<"$command" 2>&1)" ] || continue
    echo "\$ $command"
    if [ "$line" ]; then type_command "$command"; else end_block; fi
    command=
  done
}

@test "each command of the READMEs and of how-do-i.md works, in this order" {
  free_port=$(random_free_port)
  diff <(commands README.md | sed 's/ *# .*//') <(commands README.fr.md | sed 's/ *# .*//')
  follow README.md

  ./start.sh
  follow docs/how-do-i.md
  grep -q '^-s Orders: [A-Z]* you@example.com$' "$BATS_TEST_TMPDIR/mail"
  grep -q '^health: ' "$BATS_TEST_TMPDIR/mail"
  grep -q '^[0-9]*,".* [0-9]*:00","processed"$' yesterday.csv
  jq -e .order_id order.json
  ./bin/monitor --merge tracker.events 2>problems >/dev/null
  [ ! -s problems ] || fail "$(cat problems)" # none was lost or repeated by the compression and the move
}

@test "the recipe for trying a handler gives each event of an order an id of its own" {
  echo 'import sys; open("requests", "w").write(sys.stdin.read())' >handler.py
  jq -nc 'range(3) | {kafka_topic: "t", kafka_partition: 0, kafka_offset: ., order_id: "A", order_full: {}}' >tracker.events
  eval "$(commands <(sed -n '/^## .* try a new handler/,/^## /p' docs/how-do-i.md))"
  [ "$(jq -r .id requests | sort -u | wc -l)" -eq 3 ]
}
