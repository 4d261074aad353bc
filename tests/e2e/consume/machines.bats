#!/usr/bin/env bats
# Trackers in separate folders, with tracker.actions_topic and a watcher. The scenes are in machines/scenes.py.

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/kafka
load ../../support/scenes

setup_file() {
  use_kafka
}

teardown_file() {
  stop_kafka
}

scene() { # NAME [ARGUMENT]
  play_scene scenes.py "$@"
}

# bats test_tags=short
@test "the watcher acts for the whole group, and a tracker refers to it" {
  scene on_call
}

@test "a give-up keeps the real error for filters, and no log, alarm or action quotes it" {
  cd "$BATS_TEST_TMPDIR"
  /usr/bin/python3 -B "$BATS_TEST_DIRNAME/machines/given_up_error.py"
}

@test "a refund at the watcher reaches the events that wait in Kafka, also at a new tracker" {
  scene refund_at_watcher
}

@test "--refund at the watcher waits for the whole group, and a repeat spares the shop's refunded" {
  scene one_step_refund
}

@test "a refund at a single tracker holds after a kill and a reset, and spares earlier and later events" {
  scene refund_alone
}

@test "--refund takes an order that no journal has, and fails until each tracker has confirmed" {
  scene unconfirmed_refund
}

@test "without the setting, a watcher's give-up and a tracker's redrive say what they lack" {
  scene without_setting
}

@test "a pause of two groups fails if the watcher of one is stopped" {
  scene second_watcher_stopped
}

@test "the watcher reports a failing handler, a pause, and a group that has died in the pause" {
  scene verdicts
}

@test "a rollout ends no outage, and a rollback in a pause leaves all trackers ready" {
  scene rollout
}

@test "the watcher names a tracker that was killed, until it is back" {
  scene killed
}

@test "the watcher says if only one tracker has an outage, and which" {
  scene cut_off
}

@test "without permissions a new tracker waits, a running one goes on, and actions take effect later" {
  scene permissions
}

@test "a topic of actions that is missing, short-lived or compacted is named" {
  scene unfit_topic
}

@test "a tracker that cannot save its positions warns, and processes orders" {
  scene unwritable_file
}

@test "a recreated topic is read from its beginning, with a warning, and costs no order" {
  scene recreated
}

@test "the trackers act while the watcher is down, and a new watcher gets the actions back" {
  scene watcher_down
}

@test "the actions on a volume of another group or cluster are not sent" {
  scene foreign_volume
}

@test "a pause holds when the setting goes, until it is back" {
  scene setting_goes
}
