#!/usr/bin/env bats
# A trace of a real Spring consumer with @RetryableTopic: tests/e2e/trace/spring/stock/Stock.java.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/trace

setup() {
  use_own_trace
}

# fetch_spring: prints the folder of Spring's jars, which Maven fetches once into the folder of Kafka's.
fetch_spring() (
  local cache folder
  cache=$(dirname "$("$ROOT/scripts/local_kafka.sh" jars)")
  folder=$cache/spring-$(cksum <"$ROOT/tests/e2e/trace/spring/pom.xml" | cut -d ' ' -f 1)
  exec 9>"$cache/spring.lock"
  flock 9
  if [ ! -d "$folder" ]; then
    timeout 900 mvn -q -B -f "$ROOT/tests/e2e/trace/spring/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:copy-dependencies \
      -DoutputDirectory="$folder.new" 9>&- >&2 && mv "$folder.new" "$folder" || return 1
  fi
  echo "$folder"
)

start_stock() {
  local jars
  jars=$(fetch_spring)
  javac "${LIGHT_JAVA[@]/#/-J}" -cp "$jars/*" -d classes "$ROOT/tests/e2e/trace/spring/stock/Stock.java"
  start_in_background stock.out java "${LIGHT_JAVA[@]}" -Xmx256m -cp "$jars/*:classes" stock.Stock \
    "--spring.kafka.bootstrap-servers=$KAFKA_BROKER" --spring.kafka.consumer.auto-offset-reset=earliest \
    --logging.level.org.apache.kafka=WARN "--topic=$orders" "--group=$group"
}

order() { # DIGIT...: the ids are unlike those of other tests on this Kafka
  local n
  for n; do
    echo "stock-$n:{\"orderId\":\"stock-$n\",\"status\":\"created\"}"
  done | send "$orders" -K :
}

counts_are() { # JSON: waiting, retrying and refused of the one service
  [ "$("$ROOT/bin/monitor" --services --json | jq -c '.services[] | [.waiting, .retrying, .refused]')" = "$1" ]
}

@test "orders that Spring retries, refuses and gets again have these states in a discovered trace" {
  create_topic "$orders" 1
  order 1 2 3 7
  start_stock
  wait_for grep -qs 'reserved stock-7' stock.out
  wait_for grep -q 'Received message in dlt listener' stock.out
  KAFKA_TOPIC=$orders "$ROOT/bin/tracker" --discover >discovered.yaml
  # Discovery also proposes empty topics of other tests on this Kafka, if their names point to no owner.
  sed '/# This topic is empty, so its role is guessed/,+1d' discovered.yaml >trace.yaml
  grep -q '^# 1 topic with orders, 1 service, ' trace.yaml
  [ "$(grep -cE "^    $orders-(retry-[0-9]+|dlt):" trace.yaml)" = 3 ]

  start_tracker
  wait_for counts_are '[0,0,1]'
  run -0 "$ROOT/bin/monitor" --refused --json
  [ "$(jq -r '"\(.id), \(.service), \(.cause)"' <<<"$output")" = \
    "stock-3, $group, IllegalStateException: the article of order # is out of stock" ]

  order 9
  wait_for counts_are '[0,1,1]'
  touch continue
  wait_for counts_are '[0,0,1]'

  touch restocked
  order 3
  wait_for grep -q 'reserved stock-3' stock.out
  wait_for counts_are '[0,0,0]'
}

reserved_is() { # COUNT: of different orders
  [ "$(grep '^reserved' stock.out | sort -u | wc -l)" -eq "$1" ]
}

open_is() { # COUNT
  [ "$("$ROOT/bin/monitor" --json | jq .refusals.open)" -eq "$1" ]
}

@test "Spring's dead letters are sent again and processed once; a redrive that is killed loses none" {
  create_topic "$orders" 1
  # shellcheck disable=SC2046 # one word for each
  order 1 $(seq -f '%.0f3' 1 12)
  start_stock
  wait_for grep -qs 'Received message in dlt listener' stock.out
  admin commit "$group-mail" "$orders" 0 1
  printf 'trace:\n  topics:\n    %s: {id_path: orderId}\n' "$orders" >trace.yaml # it takes up Spring's topics by itself
  start_tracker
  wait_for open_is 12
  touch restocked

  run -0 "$ROOT/bin/producer" --redrive --service "$group" --cause 'out of stock' --dry-run
  [[ $output == *"12 records would reach"*"not refused: $group-mail"$'\n'* ]]
  run -0 "$ROOT/bin/producer" --redrive --send readers --max 3
  wait_for open_is 9
  reserved_is 4

  start_in_background redrive.out "$ROOT/bin/producer" --redrive --send readers --rate 1
  wait_for grep -q 'reserved stock-53' stock.out
  kill -KILL "$started_pid"
  wait_for is_gone "$started_pid"
  wait_for has_traced "$(count_records "$orders")"
  run ! reserved_is 13
  run -0 bash -c "PATH=$ROOT/bin:\$PATH; $("$ROOT/bin/monitor" --refused --by-cause --json | jq -r .redrive) --send readers"
  wait_for open_is 0
  reserved_is 13
  [ "$(grep -c '^reserved' stock.out)" -eq 13 ] # the trace has told which were sent after the last commit
  [ "$("$ROOT/bin/monitor" --refused --json | jq -r 'select(.resent).id' | wc -l)" -eq 12 ]
  [ -z "$(kcat -b "$KAFKA_BROKER" -t "$orders" -C -e -q -f '%h')" ]
}
