#!/usr/bin/env bats
# start.sh --shop: the example of the README, with a Kafka that the script starts.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../support/common
load ../support/checkout

shows() { # PATTERN OPTION...: the monitor of the shop prints that
  # shellcheck disable=SC2053 # a pattern
  [[ $(./bin/monitor -c shop.yaml "${@:2}") == $1 ]]
}

# bats test_tags=short
@test "one command starts the shop and its trace, which shows a stuck order and its cause" {
  start --shop
  succeeded
  says "3 topics with orders, 3 services, 1 retry topic, 1 dead letter topic"
  cd "$checkout"
  shows '*Refused by shipping*has no postcode*' --order 1007
  shows '*mail*payment*shipping*has no postcode*' --services
  stop
  succeeded
  nothing_is_left
  # The demonstration and a trace of the real thing begin as if nothing had happened.
  [ ! -e trace.yaml ]
  [ ! -e trace.events ]
  [ ! -e tracker.events ]
  [ ! -s .kafka/arguments ]
}
