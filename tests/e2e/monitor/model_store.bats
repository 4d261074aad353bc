#!/usr/bin/env bats
# As model.bats: no fault of the store changes an answer.

load ../../support/common
load ../../support/model

@test "strange lines, and a store of other settings, give the answers of a new store" {
  check --first-seed 1 --seeds 2 mess settings
}

@test "a store that is deleted, damaged or turned off gives the same answers" {
  check --seeds 3 damage
}

@test "monitors that are killed, or that run at the same time, give the same answers" {
  check --first-seed 2 --seeds 1 --orders 2000 kills together
}

@test "a full disk gives a clear message and no wrong answer" {
  check --first-seed 2 --seeds 1 --orders 1000 full_disk
}

@test "a reopening reaches a dead letter that is not in the order which the line names" {
  check --first-seed 52035 --seeds 1 mess
}
