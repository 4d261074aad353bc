#!/usr/bin/env bats
# Nothing leaves the inbox without proof or a person. The scenes are in machines/books.py.

load ../../support/common
load ../../support/kafka
load ../../support/scenes

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

scene() { # NAME
  play_scene books.py "$@"
}

@test "a plain redrive sends what is beyond doubt, and names the case of all else" {
  scene doubts
}

@test "another team's group is a reader, in the web UI too, and our own simulation is none" {
  scene readers
}

@test "a second payment leaves the first one open, and the verdict warns until a person decides" {
  scene second_payment
}

@test "an error with the status 200 is a dead letter that only a person sends again" {
  scene error_with_200
}

@test "without a dead letter topic, such an order warns until a person has looked" {
  scene without_letters
}

@test "the endings that refunds have given up are decided one by one, and that can be undone" {
  scene withheld_endings
}

@test "a deleted journal file keeps the warning, and makes a redrive unchecked" {
  scene deleted_file
}

@test "a closing fails while an event is retrying, and the check of a refund changes nothing" {
  scene refund_check
}

@test "the web UI says that a restart has interrupted its redrive" {
  scene interrupted
}

@test "an edit waits for the doubts, chooses the editor, and survives Ctrl+C in it" {
  scene editor
}
