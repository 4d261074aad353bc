#!/usr/bin/env bats
# The commands of README.md and of handlers.md. manual.bats checks that README.fr.md has the same ones.

# shellcheck disable=SC2154,SC2016 # set by the helpers; code for later

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/checkout
load ../../support/manual

setup_file() {
  use_kafka
  export MANUAL_BROKER=$KAFKA_BROKER
}

teardown_file() {
  stop_kafka
}

# use_demonstration NAME: on a Kafka that it has not started, start.sh makes no life cycle by itself.
use_demonstration() {
  export KAFKA_BROKER=$MANUAL_BROKER PRODUCER_LIFE_CYCLE=true
  export KAFKA_TOPIC=$1 DLQ_TOPIC=$1-dlq KAFKA_CONSUMER_GROUP=$1-group
}

has_outcomes() { # COUNT
  wait_for has_lines tutorial/tracker.events "$1"
}

has_status() { # STATUS
  grep -q "\"order_status\":\"$1\"" tracker.events
}

@test "README.md" {
  cd "$checkout"
  use_demonstration "readme-$$"
  not_run 'make test *' 'it would run this test; tests/fresh_machine.sh types it'
  not_run 'docker *' 'it needs Docker; make test-containers types it, and image.bats runs what it would in the containers'
  not_run 'scripts/local_kafka.sh *' 'it needs port 9092; the Kafka of this test was started with this script'
  before './stop.sh  *' 'wait_for has_status paid && wait_for grep -q "items is missing" tracker.events'
  endless '* ./bin/tracker *'
  endless 'PRODUCER_* ./bin/producer *'
  before 'make build' 'of_start_sh=$(line_count tracker.events)'
  before 'tail -f tracker.events *' 'wait_for has_lines tracker.events $((of_start_sh + 1))'
  endless 'tail -f *'
  prints 'tail -f tracker.events *' '"outcome":'
  prints 'tail -f tracker.log *' '"event": '
  says_filter() { grep -F "$(grep -o "tail -f tracker.log | jq '.*'" README.md)" "$BATS_TEST_TMPDIR"/output.*; }
  before './stop.sh  *' says_filter
  dismisses() { eval "$(grep -o './bin/monitor --dismiss [^`]*' README.md)" | grep '^1 refusal'; }
  before './stop.sh  *' dismisses
  follow README.md
}

# runs_and_stops JOURNAL: start.sh gets new orders processed, and none for the second time.
runs_and_stops() {
  ./start.sh
  wait_for has_lines "$1" $(($(line_count "$1") + 1))
  ./stop.sh
  run -1 grep '"replay":true' "$1"
}

# Variables would override the names in the README's file, and the default names need a Kafka that no other test uses.
use_default_names() {
  own_kafka
  KAFKA_BROKER=$(<"$KAFKA_DIR/address")
  export KAFKA_BROKER
}

@test "README.md: the handler runs after the demonstration, and the demonstration after the handler" {
  local section='Process orders with your own code'
  cd "$checkout"
  use_default_names
  runs_and_stops tracker.events
  example python README.md "$section" >handler.py
  example yaml README.md "$section" >config.yaml
  runs_and_stops handler.events
  jq -se 'any(.outcome == "processed" and .processor.kind == "command")' handler.events
  rm config.yaml
  runs_and_stops tracker.events
}

replace_processor() { # PORT
  sed -i '/^processor:/,/^  command:/d' tutorial/settings.yaml
  example yaml docs/guides/handlers.md | sed "s/8080/$1/" >>tutorial/settings.yaml
}

@test "handlers.md" {
  port=$(reserve_port)
  cd "$checkout"
  export KAFKA_BROKER=$MANUAL_BROKER
  replaces ': tutorial-' ": tutorial-$$-"
  before './bin/monitor order 1001' 'has_outcomes 3'
  prints './bin/monitor order 1001' '49\.90.*created .*processed.*paid .*processed'
  prints '* --by-cause' '1 open at .*: unknown product LAMP-9'
  prints '* --by-cause' "send again .* --redrive --exact-cause 'unknown product #' --with-earlier"
  prints '* --redrive *' 'sent 1,'
  before './bin/monitor order 1002' 'has_outcomes 4'
  prints './bin/monitor order 1002' 'refused .*unknown product LAMP-9.*processed'

  before 'tail -n 1000 *' 'example python docs/guides/handlers.md >tutorial/idempotent.py'
  prints 'tail -n 1000 *' '^ *4 ok$'
  has_an_id_for_each_event() {
    python3 -c 'import sqlite3; assert len(sqlite3.connect("tutorial.db").execute("select * from sales").fetchall()) == 4'
  }
  before '*/receiver.py *' has_an_id_for_each_event

  replaces ' 8080' " $port"
  keeps_running '*/receiver.py *'
  before './stop.sh && *' "replace_processor $port; wait_for connects 127.0.0.1:$port"
  before '* order 1003' 'has_outcomes 5; grep "booked 1003" tutorial/tracker.events'
  prints '* order 1003' 'created .*processed'
  follow docs/guides/handlers.md
  [ -z "$(compgen -G 'tutorial*')" ]
}
