#!/usr/bin/env bats
# Which tracker has which partitions after trackers are killed or stopped, and after the topic grows. Most sessions
# are longer than any wait here, so that no test passes because a session ends.

# use_own_flow and start_tracker set these variables.
# shellcheck disable=SC2154

load ../../support/flow_on_kafka
load ../../support/librdkafka

long=(-X session.timeout.ms=300000)

has_lines() { # COUNT [JOURNAL]
  [ "$(line_count "${2:-$journal}")" -ge "$1" ]
}

# start_second NAME [OPTION]...: starts a tracker with its own files.
start_second() {
  local name=$1
  shift
  TRACKER_EVENTS_FILE=$PWD/$name.events TRACKER_LOG_FILE=$PWD/$name.log start_tracker "$@"
}

@test "a tracker that was killed has its partitions back while its session lasts" {
  make_topics 2
  produce -n 100
  start_tracker "${long[@]}"
  wait_for has_lines 100
  wait_for jq -e .instance_id "$journal.state"
  kill_child "$tracker"
  produce -n 100
  start_tracker "${long[@]}"
  wait_for has_lines 200
  journal_is_exact
}

@test "a tracker that is stopped leaves its partitions to the others" {
  make_topics 2
  start_second other "${long[@]}"
  start_tracker "${long[@]}"
  wait_for has_logged partition.assigned
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  produce -n 100
  wait_for has_lines 100 other.events
}

@test "a static member whose name another one takes comes back when it can" {
  make_topics 2
  start_tracker -X group.instance.id=named
  wait_for has_logged partition.assigned
  first=$tracker
  start_second other -X group.instance.id=named
  wait_for has_logged kafka.consumer_replaced
  kill_child "$tracker"
  produce -n 100
  wait_for has_lines 100
  kill -TERM "$first"
  ends_with 0 "$first"
}

@test "a copy of a tracker's files is another tracker, also on another machine: both share the partitions" {
  local elsewhere=(unshare --uts sh -c 'hostname elsewhere && exec "$@"' -)
  "${elsewhere[@]}" true || elsewhere=() # only root may
  make_topics 2
  produce -n 100
  start_tracker
  wait_for has_lines 100
  wait_for jq -e .instance_id "$journal.state"
  mkdir copy
  cp "$journal" copy/tracker.events
  cp "$journal.state" copy/tracker.events.state
  TRACKER_EVENTS_FILE=$PWD/copy/tracker.events TRACKER_LOG_FILE=$PWD/copy/tracker.log \
    start_in_background copy.out "${elsewhere[@]}" "$ROOT/bin/tracker" -q
  wait_for has_logged kafka.instance_renewed
  both_have_one() { # the first one has joined again
    [ "$(sed '1,/"kafka.instance_renewed"/d' "$log" | grep -c '"partition.assigned"')" -eq 1 ]
  }
  wait_for both_have_one
  produce -n 100
  all_are_journaled() {
    [ "$(cat "$journal" copy/tracker.events | jq -r '"\(.kafka_partition) \(.kafka_offset)"' | sort -u | wc -l)" -eq 200 ]
  }
  wait_for all_are_journaled
  has_lines 110
  has_lines 110 copy/tracker.events
  # They have different names from now on.
  [ "$(cat "$log" copy/tracker.log | grep -c '"kafka.consumer_replaced"')" -eq 1 ]
  name_is_saved() {
    [ "$(jq -r .instance_id "$journal.state")" != "$(jq -r .instance_id copy/tracker.events.state)" ]
  }
  wait_for name_is_saved
}

# A static member can leave the group only after the group has sent it an id. Otherwise the other members wait for
# the end of its session.
@test "a tracker that is stopped while it joins leaves too" {
  make_topics 2
  start_second other "${long[@]}" -X heartbeat.interval.ms=300
  wait_for grep -qs '"partition.assigned"' other.log
  # Only records after a rebalance prove something. There is none if the tracker is stopped before it asks to join.
  for starts in {1..20}; do
    start_tracker "${long[@]}"
    wait_for has_logged tracker.started "$starts"
    kill -TERM "$tracker"
    ends_with 0 "$tracker"
    ! WAIT_SECONDS=5 wait_for grep -q '"partition.revoked"' other.log || break
  done
  grep -q '"partition.revoked"' other.log
  produce -n 100
  wait_for has_lines 100 other.events
}

@test "a static member keeps its partitions over a stop" {
  make_topics 2
  start_second other "${long[@]}"
  wait_for grep -qs '"partition.assigned"' other.log
  start_tracker "${long[@]}" -X group.instance.id=named
  wait_for has_logged partition.assigned
  grep -c '"partition.revoked"' other.log >before
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  produce -n 100
  start_tracker "${long[@]}" -X group.instance.id=named
  all_are_journaled() {
    [ "$(cat "$journal" other.events | wc -l)" -ge 100 ]
  }
  wait_for all_are_journaled
  has_lines 1
  grep -c '"partition.revoked"' other.log | cmp - before
}

@test "partitions that were added while a killed tracker was gone are read" {
  make_topics 1
  produce -n 50
  start_tracker -X session.timeout.ms=6000
  wait_for has_lines 50
  kill_child "$tracker"
  "$ROOT/build/kafka-topic" grow "$KAFKA_TOPIC" 3
  produce -n 300
  start_tracker -X session.timeout.ms=6000
  wait_for has_lines 350
  journal_is_exact
}

@test "so are those that are added while it runs" {
  make_topics 1
  produce -n 50
  start_tracker "${long[@]}" -X topic.metadata.refresh.interval.ms=1000
  wait_for has_lines 50
  "$ROOT/build/kafka-topic" grow "$KAFKA_TOPIC" 3
  partition_is_read() {
    logged partition.assigned | jq -e -n 'any(inputs; .metadata.partition == 2)' >/dev/null
  }
  wait_for partition_is_read
  produce -n 300
  wait_for has_lines 350
  journal_is_exact
}

# lead_with_old_metadata GROUP: starts a member that leads the group and knows two of four partitions when the first
# tracker joins.
lead_with_old_metadata() {
  start_in_background "$PWD/$1.out" python3 -B "$ROOT/tests/support/group_leader.py" \
    "$KAFKA_BROKER" "$1" "$KAFKA_TOPIC" 2 4
  wait_for grep -qs '^0 ' "$1.out"
}

# With a name that the user has set, a member usually stays in the group when it closes.
@test "partitions that the group's leader did not know are read soon, and the leader is named" {
  make_topics 4
  lead_with_old_metadata "$KAFKA_CONSUMER_GROUP"
  lead_with_old_metadata named
  start_tracker "${long[@]}"
  KAFKA_CONSUMER_GROUP=named start_second other "${long[@]}" -X group.instance.id=named
  produce -n 300
  wait_for has_lines 300
  wait_for has_lines 300 other.events
  journal_is_exact
  [ "$(logged partition.unassigned | jq -c '[.metadata.partitions, .metadata.assigned]')" = '[4,2]' ]
  [ "$(cut -d ' ' -f 2 named.out | tail -n 1)" -eq 4 ]
  [ "$(logged group.members | head -n 1 | jq -r .metadata.others)" = 'test on 127.0.0.1' ]
}

# If the topic grows now, librdkafka does not wait for the release of the partitions, but joins and assigns again.
# A full disk delays the release.
grows_while_released() { # ASSIGNOR
  local options=("${long[@]}" -X topic.metadata.refresh.interval.ms=200 -X "partition.assignment.strategy=$1")
  make_topics 4
  produce -n 50
  ln -s "$ROOT/build/faults.so" faults.so # a path in LD_PRELOAD must not have blanks
  LD_PRELOAD=./faults.so FAULTS_DIR=$PWD FAULTS_LOG=$PWD/faults.log FAULTS='write@tracker.events:3+40:ENOSPC' \
    start_tracker "${options[@]}"
  wait_for has_lines 50
  disk_is_full() {
    produce -n 10
    grep -qs '^hit write' faults.log
  }
  wait_for disk_is_full
  start_second other "${options[@]}"
  wait_for has_logged partition.revoked
  "$ROOT/build/kafka-topic" grow "$KAFKA_TOPIC" 5
  all_are_assigned() {
    [ "$(cat "$log" other.log | jq 'select(.event == "partition.assigned") | .metadata.partition' | sort -u | wc -l)" -eq 5 ]
  }
  wait_for all_are_assigned
  produce -n 300
  topic_is_journaled() {
    [ "$(cat "$journal" other.events | jq -r '"\(.kafka_partition) \(.kafka_offset)"' | sort -u | wc -l)" -eq "$(count_records "$KAFKA_TOPIC")" ]
  }
  wait_for topic_is_journaled
  [ -z "$(cat "$log" other.log | jq 'select(.event == "partition.assign_failed")')" ]
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  produce -n 300
  wait_for topic_is_journaled
}

@test "the topic grows while partitions are released to a second tracker: each is read by one of them" {
  grows_while_released range
}

@test "also when the partitions move one by one" {
  have_librdkafka 2.8.0 || skip "no package with librdkafka 2.8.0"
  with_librdkafka 2.8.0 grows_while_released cooperative-sticky
}

# In Kubernetes, and with order-monitor.service, a monitor sees the journal of its own tracker only.
@test "what another tracker processed in between is no gap of this journal" {
  make_topics 1
  produce -n 10
  drain
  produce -n 2000
  drain -s tracker.events_file=other.events -s tracker.log_file=other.log
  produce -n 10
  drain
  [ "$(line_count "$journal")" -eq 20 ]
  [ "$("$ROOT/bin/monitor" --json | jq -c '[.gaps_total, .gaps_15m]')" = '[0,0]' ]
  [ "$("$ROOT/bin/monitor" --json --events other.events --events "$journal" | jq .gaps_total)" -eq 0 ]
}
