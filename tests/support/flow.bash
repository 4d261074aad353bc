# Producer and tracker with their own topics, group and files for each test. `load ../../support/flow` after common
# and kafka, and call use_own_flow in setup.

# use_own_flow: all programs started after it use the topics, the group and the files of this test.
use_own_flow() {
  local name=${BATS_TEST_FILENAME##*/}
  name=${name%.bats}-$BATS_TEST_NUMBER
  KAFKA_TOPIC=$name
  DLQ_TOPIC=$name-dlq
  KAFKA_CONSUMER_GROUP=$name-group
  TRACKER_EVENTS_FILE=$BATS_TEST_TMPDIR/tracker.events
  TRACKER_LOG_FILE=$BATS_TEST_TMPDIR/tracker.log
  export KAFKA_TOPIC DLQ_TOPIC KAFKA_CONSUMER_GROUP TRACKER_EVENTS_FILE TRACKER_LOG_FILE
  be_patient
  journal=$TRACKER_EVENTS_FILE
  log=$TRACKER_LOG_FILE
  cd "$BATS_TEST_TMPDIR" || return 1
}

# make_topics PARTITIONS [DLQ_PARTITIONS]
make_topics() {
  local letters=$DLQ_TOPIC
  DLQ_TOPIC=none create_topic "$letters" "${2:-1}" >/dev/null
  create_topic "$KAFKA_TOPIC" "$1" >/dev/null
}

produce() { # [OPTION]...: without pauses
  timeout "$WAIT_SECONDS" "$ROOT/bin/producer" -q --interval-ms 0 -s producer.flush_timeout_ms=60000 "$@"
}

# produce_no_orders FILE: sends the lines of FILE, of which some are not orders. The producer must report that.
produce_no_orders() {
  local status=0
  produce --input "$1" 2>no_orders || status=$?
  cat no_orders
  [ "$status" -eq 1 ] && [ "$(grep -c 'lines are not orders' no_orders)" -eq 1 ] && grep -q 'sent, too' no_orders
}

drain() { # [OPTION]...
  timeout "$WAIT_SECONDS" "$ROOT/bin/tracker" -q --drain "$@"
}

# start_tracker [OPTION]...: starts it in the background. Sets $tracker to its pid; its output goes to tracker.out.
start_tracker() {
  start_in_background "$BATS_TEST_TMPDIR/tracker.out" "$ROOT/bin/tracker" -q "$@"
  tracker=$started_pid
}

# start_producer [OPTION]...: the same for a producer; $producer and producer.out.
start_producer() {
  start_in_background "$BATS_TEST_TMPDIR/producer.out" "$ROOT/bin/producer" "$@"
  producer=$started_pid
}

# ends_with STATUS PID: waits until the background process PID ends, which must have this exit status. A test of how
# fast it ends sets WAIT_SECONDS for the call.
ends_with() {
  local status=0
  untraced wait_for_exit "$2" "$WAIT_SECONDS" || {
    fail "pid $2 does not end"
    return 1
  }
  wait "$2" || status=$?
  [ "$status" -eq "$1" ] || fail "exit status $status instead of $1: $(tail -n 5 ./*.out)"
}

# after_the_commits: drains into a new journal, so that only the committed offsets decide where the tracker starts.
# Prints how many records remained.
after_the_commits() {
  drain -s tracker.events_file="$PWD/after.events" -s tracker.log_file="$PWD/after.log" "$@"
  line_count after.events
}

# ---- records on a topic

# records TOPIC: prints a line for each record: partition, offset, key and value in hex (- for null), headers.
records() {
  kcat -b "$KAFKA_BROKER" -t "$1" -C -e -q -o beginning -f '%p %o %K %S %h\n%k%s' 2>/dev/null |
    perl -e '
      binmode STDIN;
      sub bytes { my $n = shift; return "-" if $n < 0; read(STDIN, my $b, $n) == $n or die "cut off"; "x" . unpack "H*", $b }
      while (<STDIN>) {
        /^(\d+) (\d+) (-?\d+) (-?\d+) (.*)$/ or die "not understood: $_";
        my ($p, $o, $kn, $vn, $h) = ($1, $2, $3, $4, $5);
        my $k = bytes($kn);
        print join(" ", $p, $o, $k, bytes($vn), $h), "\n";
      }' | sort -n -k 1,1 -k 2,2
}

count_records() { # TOPIC
  topic_offsets "$1" | wc -l
}

# has_records TOPIC COUNT: uses the end offsets, since a reader never reaches the end while records are written.
has_records() {
  local partitions p ends=()
  partitions=$(kcat -b "$KAFKA_BROKER" -L -J -t "$1" | jq ".topics[0].partitions | length") || return 1
  for ((p = 0; p < partitions; p++)); do
    ends+=(-t "$1:$p:-1")
  done
  kcat -b "$KAFKA_BROKER" -Q "${ends[@]}" | awk -v wanted="$2" '{ n += $NF } END { exit n < wanted }'
}

# ---- journal and log

# journal_is_exact: each line is valid JSON, and each record of the topic has exactly one line, in offset order
# within its partition. If that line says that the record is deferred, exactly one late line has its outcome.
journal_is_exact() {
  jq -r 'select(.late | not) | "\(.kafka_partition) \(.kafka_offset)"' "$journal" >journaled || {
    fail "the journal is not JSON"
    return 1
  }
  sort -s -n -k 1,1 journaled >journaled.sorted
  topic_offsets "$KAFKA_TOPIC" | sort -n -k 1,1 -k 2,2 >there
  cmp there journaled.sorted || fail "not each record once and in order: $(diff there journaled.sorted | head -n 10)" || return
  diff <(places_where '.cause == "deferred" and (.late | not)') <(places_where '.late and .outcome')
}

places_where() { # JQ_CONDITION
  jq -r "select($1)"' | "\(.kafka_partition) \(.kafka_offset)"' "$journal" | sort
}

# has_outcome_count COUNT: at least so many records have their outcome.
has_outcome_count() {
  [ -f "$journal" ] && [ "$(grep -c '"outcome":' "$journal")" -ge "$1" ]
}

count_where() { # JQ_CONDITION: counts the journal lines that match
  jq -c "select($1)" "$journal" | wc -l
}

# logged EVENT: prints the log lines with this event.
logged() {
  [ ! -f "$log" ] || grep -F "\"event\":\"$1\"" "$log" || :
}

has_logged() { # EVENT [COUNT]
  [ "$(logged "$1" | wc -l)" -ge "${2:-1}" ]
}

# names_each_reason_once FILE: the lines of a log or console about an unavailable Kafka all have different reasons, and
# none was repeated. There may be several: a starting broker first refuses connections, then accepts them, for long
# without an answer.
names_each_reason_once() {
  local lines
  lines=$(grep 'Kafka is unavailable' "$1") || return 1
  [[ $lines != *similar_lines_omitted* ]] &&
    [ -z "$(sed -E 's/.*reason[=":]+([a-z_]+).*/\1/; t; s/.*/none/' <<<"$lines" | sort | uniq -d)" ]
}

last_event() {
  tail -n 1 "$log" | jq -r .event
}
