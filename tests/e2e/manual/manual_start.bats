#!/usr/bin/env bats
# The commands of README.md and of the tutorial. manual.bats checks that README.fr.md has the same ones.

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
  replaces 9464 "$(random_free_port)"
  not_run 'make test *' 'it would run this test; tests/fresh_machine.sh types it'
  not_run '*trace.yaml*' 'it searches all topics, so it needs a Kafka of its own; the test of docs/trace.md types it'
  before './bin/monitor --orders*' 'wait_for has_status paid'
  prints './bin/monitor --orders*' 'usual wait.*paid'
  endless '*--listen*'
  prints '*--listen*' '127\.0\.0\.1'
  endless 'tail -f *'
  prints 'tail -f tracker.events*' '"outcome":"processed".*"kind":"command"'
  prints 'tail -f tracker.log*' '"event": '
  follow README.md
}

@test "docs/tutorial.md" {
  cd "$checkout"
  use_demonstration "demonstration-$$"
  replaces ': tutorial-' ": tutorial-$$-"
  before 'mkdir tutorial' 'redrives=0'

  before './bin/monitor --orders' 'wait_for has_status paid'
  prints './bin/monitor --orders' 'usual wait.*paid'
  prints 'tail -n 1 *' '"outcome": "processed"'
  before 'export CONFIG_FILE=*' 'unset KAFKA_TOPIC DLQ_TOPIC KAFKA_CONSUMER_GROUP'

  before './bin/monitor --order 1001' 'has_outcomes 2'
  prints './bin/monitor --order 1001' '49\.90 EUR.*created .*processed.*paid .*processed'
  before 'touch tutorial/closed' 'has_outcomes 3'
  prints './bin/monitor --order 1003' 'refused .*3 attempts .*the warehouse is closed'
  before './bin/monitor --order 1003' 'has_outcomes $((4 + redrives))'
  prints './bin/producer --redrive*' 'sent 1,'
  before './bin/producer --redrive*' 'redrives=$((redrives + 1))'
  before './bin/monitor --refused --by-cause' 'has_outcomes $((4 + redrives))'
  prints './bin/monitor --refused --by-cause' '2 refusals are open, with 2 causes|No refusal is open'

  before './bin/monitor --check' 'wait_for alarms "The tracker was killed"'
  exits './bin/monitor --check' 2
  before 'jq -r *' 'has_outcomes 7'
  prints 'jq -r *' $'^0\t1001\tcreated\tprocessed\n1\t1001\tpaid\tprocessed\n2\t1002\tcreated\tdead_lettered\n'
  prints 'jq -r *' $'\n3\t1003\tcreated\tdead_lettered\n4\t1003\tcreated\tprocessed\n5\t1002\tcreated\tprocessed\n'
  prints 'jq -r *' $'\n6\t1001\tshipped\tprocessed$'

  not_run 'docker *' 'it needs Docker; lifecycle.bats checks the names in docker-compose.yaml'
  not_run 'scripts/local_kafka.sh *' 'it needs port 9092; the Kafka of this test was started with this script'
  before make "use_demonstration demonstration-$$ && unset PRODUCER_LIFE_CYCLE"
  endless '*./bin/tracker *'
  endless './bin/producer  *'
  before './bin/monitor  *' 'wait_for has_status pending'
  endless 'tail -f *'
  follow docs/tutorial.md
}
