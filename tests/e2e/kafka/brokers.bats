#!/usr/bin/env bats
# What a single broker cannot show. Each test runs a scene of brokers.py with a Kafka of its own; the oracle of
# tests/stress/soak checks the result.

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/scenes

@test "brokers come and go behind slow connections, the tracker is killed at times: each record has one line" {
  play_brokers coming_and_going
}

@test "partitions that get a leader late, on a slow broker, are read from their beginning" {
  play_brokers late_leader
}

@test "a leader that its controller does not know any more is not believed: nothing again, nothing lost" {
  play_brokers stale_leader
}

@test "a log that was restored from a backup, and has grown since, is read from where the backup ends" {
  play_brokers restored_disk
}

@test "our topics get three replicas, and a takeover, a pause and a refund need no broker of kafka.broker" {
  play_brokers one_stopped
}

@test "created topics have three replicas, also while a broker restarts, unless the settings say otherwise" {
  play_brokers created_replicas
}
