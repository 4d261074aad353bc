#!/usr/bin/env bats
# Settings on the command line, in files and in the environment of each program. No test reaches a broker: invalid
# settings end a program before that, and --print-config, --help and --version only print.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

setup() {
  local main
  PROGRAMS=()
  for main in "$ROOT"/cmd/*/main.c; do
    PROGRAMS+=("$(basename "$(dirname "$main")")")
  done
  cd "$BATS_TEST_TMPDIR" || return
}

# run_program NAME ARGUMENTS...: like `run`, with separate standard error.
run_program() {
  run --separate-stderr timeout "$WAIT_SECONDS" "$ROOT/bin/$1" "${@:2}"
}

# refuses LINE ARGUMENTS...: each program exits with status 2, prints only its name and LINE on standard error, and
# nothing on standard output.
refuses() {
  local line=$1 program
  shift
  for program in "${PROGRAMS[@]}"; do
    run_program "$program" "$@"
    [ "$status" -eq 2 ] || fail "$program $*: status $status"
    [ "$stderr" = "$program: $line" ] || fail "$program $*: $stderr"
    [ -z "$output" ] || fail "$program $*: on stdout: $output"
  done
}

# without_comments: removes the sources from the output of --print-config.
without_comments() {
  sed 's/  # .*//'
}

# bats test_tags=short
@test "a wrong key is named with file, line and the nearest known key" {
  printf 'app:\n  env: test\nretry:\n  max_atempts: 3\n' >config.yaml
  refuses 'config.yaml:4: retry.max_atempts: unknown key (did you mean retry.max_attempts?)'
  mv config.yaml 'my settings.yaml'
  refuses 'my settings.yaml:4: retry.max_atempts: unknown key (did you mean retry.max_attempts?)' \
    -c 'my settings.yaml'
  CONFIG_FILE='my settings.yaml' \
    refuses 'my settings.yaml:4: retry.max_atempts: unknown key (did you mean retry.max_attempts?)'
  refuses '-s: kafka.brokr: unknown key (did you mean kafka.broker?)' -s kafka.brokr=a
}

@test "a wrong type is named with file, line, key and value" {
  printf 'retry:\n  max_attempts: many\n' >config.yaml
  refuses 'config.yaml:2: retry.max_attempts: "many" is not a whole number (allowed: 1 to 100)'
}

@test "a value out of range is named with what is allowed" {
  printf 'simulate:\n  transient_rate: 1.5\n' >config.yaml
  refuses 'config.yaml:2: simulate.transient_rate: "1.5" is out of range (allowed: 0 to 1)'
}

@test "a wrong environment variable is named" {
  TRACKER_FSYNC=often refuses 'environment variable TRACKER_FSYNC: tracker.fsync: "often" is not a known choice (allowed: group, always, never)'
}

@test "settings that contradict each other are named with where they came from" {
  printf 'kafka:\n  topic: same\n' >config.yaml
  DLQ_TOPIC=same refuses 'dlq.topic: same (from env DLQ_TOPIC) must differ from kafka.topic: same (from config.yaml:2)'
}

@test "a file that cannot be read is named with the reason" {
  refuses 'missing.yaml: No such file or directory' -c missing.yaml
  mkdir config.yaml
  refuses 'config.yaml: Is a directory'
}

@test "a file that is no YAML is named with the line" {
  printf 'retry:\n\tmax_attempts: 3\n' >config.yaml
  refuses 'config.yaml:2: a tab indents this line, YAML wants spaces'
}

@test "tracker and producer take the brokers as kcat and Kafka's tools do" {
  local program option
  for program in tracker producer; do
    for option in -b --bootstrap-server; do
      KAFKA_BROKER=other:1 run_program "$program" "$option" a:1,b:2 --print-config
      [[ $output == *'broker: "a:1,b:2"'*"flag $option"* ]] || fail "$output"
    done
  done
}

@test "an unknown flag is named, with a known one only if that is near" {
  refuses '--pirnt-config: unknown option (did you mean --print-config?); after an upgrade, see docs/upgrading.md' --pirnt-config
  refuses '--dlq: unknown option, see --help; after an upgrade, see docs/upgrading.md' --dlq
  local PROGRAMS=(producer tracker) # the monitor accepts operands
  refuses '"orders": unexpected argument; this program takes only options, see --help' orders
}

# bats test_tags=short
@test "a flag beats the environment, which beats the file, which beats the default" {
  local program
  printf 'retry:\n  max_attempts: 4\n  initial_delay_ms: 5\n  multiplier: 3\n' >config.yaml
  export RETRY_INITIAL_DELAY_MS=6 RETRY_MULTIPLIER=4
  for program in "${PROGRAMS[@]}"; do
    run_program "$program" -s retry.multiplier=5 --print-config
    [ "$status" -eq 0 ]
    grep -qx '  max_attempts: 4  # config.yaml:2' <<<"$output"
    grep -qx '  initial_delay_ms: 6  # env RETRY_INITIAL_DELAY_MS' <<<"$output"
    grep -qx '  multiplier: 5  # flag -s' <<<"$output"
    grep -qx '  max_delay_ms: 5000  # default' <<<"$output"
  done
}

@test "properties come from a file as kcat has it, and from variables, each in its place" {
  local program
  printf 'kafka:\n  broker: yaml:1\n  properties:\n    sasl.username: yaml\n    client.id: yaml\n' >config.yaml
  printf '# kcat\nbootstrap.servers=file:2\nsasl.username=file\nsasl.password=hunter2\n' >client.properties
  export KAFKA_PROPERTIES_SASL_MECHANISM=PLAIN KAFKA_PROPERTIES_SECURITY_PROTOCOL=ssl
  for program in "${PROGRAMS[@]}"; do
    run_program "$program" --print-config -F client.properties -X security.protocol=sasl_ssl
    [ "$status" -eq 0 ] || fail "$stderr"
    grep -qx '  broker: file:2  # client.properties:2' <<<"$output"
    grep -qx '    client.id: yaml  # config.yaml:5' <<<"$output"
    grep -qx '    sasl.username: file  # client.properties:3' <<<"$output"
    grep -qx '    sasl.password: "\*\*\*\*\*\*\*\*"  # client.properties:4' <<<"$output"
    grep -qx '    sasl.mechanism: PLAIN  # env KAFKA_PROPERTIES_SASL_MECHANISM' <<<"$output"
    grep -qx '    security.protocol: sasl_ssl  # flag -X' <<<"$output"
  done
  printf 'client.id=a\nhunter2\n' >client.properties
  refuses 'client.properties:2: expected name=value' --properties client.properties
  refuses 'missing.properties: No such file or directory' -F missing.properties
}

@test "a misspelt property is named with its place and the nearest known, its value never" {
  local program
  printf '\nsasl.pasword=hunter2\n' >client.properties
  chmod 640 client.properties
  for program in "producer -n 1" "tracker --drain"; do
    # shellcheck disable=SC2086 # with its option
    run_program $program -F client.properties
    [ "$status" -eq 2 ]
    [ "$stderr" = "${program%% *}: client.properties:2: sasl.pasword: no such librdkafka property (did you mean sasl.password?)" ] ||
      fail "$stderr"
  done
  printf 'sasl.jaas.config=ScramLoginModule required username="shop" password="hunter2";\n' >client.properties
  run_program tracker --drain -F client.properties
  [ "$stderr" = "tracker: client.properties:1: librdkafka property sasl.jaas.config: is for Java only, set sasl.username and sasl.password instead" ] ||
    fail "$stderr"
}

@test "what only looks like a setting ends no program and is named once, its value never" {
  local program texts=(KAFKA_PROPERTIES_FILE KAFKA_PROPERTIES_sasl_password 'set kafka.consumer_group instead'
    'is not a known reference')
  export KAFKA_PROPERTIES_FILE=/etc/hunter2 KAFKA_PROPERTIES_sasl_password=hunter2 KAFKA_PROPERTIES_GROUP_ID=hunter2
  for program in "producer -n 1" "tracker -q"; do
    # shellcheck disable=SC2086 # with its option
    start_in_background said "$ROOT/bin/"$program -s kafka.broker=127.0.0.1:1 -X 'ssl.key.password=hunter2${cd' \
      -X enable.auto.commit=true -s tracker.log_file=- -s producer.flush_timeout_ms=600000
    for text in "${texts[@]}"; do
      wait_for grep -q "$text" said
    done
    sleep 1
    kill -KILL "$started_pid"
    status=0
    wait "$started_pid" || status=$?
    [ "$status" -eq 137 ] || fail "$program ended by itself: $status: $(<said)"
    stderr=$(<said)
    [[ $stderr != *hunter2* ]] || fail "$stderr"
    for text in "${texts[@]}"; do
      [ "$(grep -c "$text" <<<"$stderr")" -eq 1 ] || fail "$program: $text: $stderr"
    done
  done
  [[ $stderr == *'offsets are committed when the journal has their records'* ]] || fail "$stderr"
}

@test "a property that the delivery guarantee fixes is refused at once, without a broker" {
  local property option
  for property in acks=1 enable.auto.offset.store=true; do
    for option in --quiet --preflight; do
      run_program tracker "$option" -X "$property"
      [ "$status" -eq 2 ]
      [[ $stderr == "tracker: flag -X: librdkafka property ${property%=*}: must stay "* ]] || fail "$stderr"
    done
  done
}

@test "a login without a mechanism is named as one by Kerberos" {
  run_program producer -n 1 -X security.protocol=sasl_ssl
  [ "$status" -eq 2 ]
  [[ $stderr == *"; sasl.mechanism is GSSAPI (Kerberos) unless you set it" ]]
}

@test "a login that librdkafka refuses ends discovery, a trace and its preflight with a message" {
  local command login
  echo 'trace: {topics: {orders: {id_path: id}}}' >trace.yaml
  for command in --discover "-c trace.yaml" "-c trace.yaml --preflight"; do
    for login in sasl_plaintext "sasl_plaintext -X sasl.mechanism=PLAIN" "ssl -X ssl.ca.location=nowhere.pem"; do
      # shellcheck disable=SC2086 # with their options
      run_program tracker $command -s kafka.broker=127.0.0.1:1 -X security.protocol=$login
      [[ $status -eq 2 && $stderr == *"tracker: Kafka consumer: "* ]] || fail "$command, $login: $status: $stderr"
    done
  done
}

@test "a file with a secret that every user may read is named once" {
  local program file
  printf 'kafka:\n  properties:\n    sasl.password: hunter2\n' >config.yaml
  printf 'sasl.password=hunter2\nno.such=property\n' >client.properties
  for program in "producer -n 1" "tracker --drain"; do
    warns() { # TIMES OPTION...
      # shellcheck disable=SC2086 # with its option
      run_program $program -X no.such=property "${@:2}"
      [ "$(grep -c "a settings file contains a secret and is readable by all users.*file=$file, remedy=chmod o-r" <<<"$stderr")" -eq "$1" ] ||
        fail "$program: $stderr"
    }
    chmod 644 config.yaml client.properties
    file=config.yaml
    warns 1
    chmod 640 config.yaml
    warns 0
    file=client.properties
    warns 1 -F client.properties
    chmod 640 client.properties
    warns 0 -F client.properties
  done
}

# bats test_tags=short
@test "secrets are masked in what is printed" {
  local program
  printf 'kafka:\n  properties:\n    ssl.key.password: hunter2\n    sasl.username: me\n' >config.yaml
  for program in "${PROGRAMS[@]}"; do
    run_program "$program" -X sasl.password=hunter2 --print-config
    [ "$status" -eq 0 ]
    [[ $output != *hunter2* ]]
    grep -qx '    ssl.key.password: "\*\*\*\*\*\*\*\*"  # config.yaml:3' <<<"$output"
    grep -qx '    sasl.password: "\*\*\*\*\*\*\*\*"  # flag -X' <<<"$output"
    grep -qx '    sasl.username: me  # config.yaml:4' <<<"$output"
  done
}

@test "what is printed reads back as the same settings" {
  local program first
  for program in "${PROGRAMS[@]}"; do
    run_program "$program" -s 'app.env=a "b" # c: d' -s kafka.broker='[::1]:9092,b' -s dlq.enabled=no \
      -s tracker.events_file='/x y/e' -X socket.timeout.ms=5000 --print-config
    [ "$status" -eq 0 ]
    printf '%s\n' "$output" >printed.yaml
    first=$(without_comments <printed.yaml | grep -v '^  env:')
    run_program "$program" -c printed.yaml --print-config
    [ "$status" -eq 0 ] || fail "$stderr"
    [ "$(without_comments <<<"$output" | grep -v '^  env:')" = "$first" ]
    grep -qF '  env: "a \"b\" # c: d"  # printed.yaml:2' <<<"$output"
  done
}

# bats test_tags=short
@test "the example file is read and changes nothing" {
  local program defaults
  for program in "${PROGRAMS[@]}"; do
    run_program "$program" --print-config
    defaults=$(without_comments <<<"$output")
    run_program "$program" -c "$ROOT/config.yaml.example" --print-config
    [ "$status" -eq 0 ]
    [ "$(without_comments <<<"$output")" = "$defaults" ]
  done
}

@test "the example file fits on two screens, and its login works beside its other settings" {
  [ "$(wc -l <"$ROOT/config.yaml.example")" -le 70 ]
  sed -E 's/^(  )?#([a-z]|  )/\1\2/' "$ROOT/config.yaml.example" >config.yaml
  run -0 "$ROOT/bin/tracker" --print-config
  grep '^  broker: localhost:9092  # config.yaml:' <<<"$output"
  grep '^    security.protocol: sasl_ssl  # config.yaml:' <<<"$output"
}

@test "start.sh writes settings into the sections that a file has" {
  printf 'order:\n  format: json\n  id_path: no  # for example 7\nkafka:\n  topic: "shop"\n' >new.yaml
  merge() { awk -f "$ROOT/scripts/merge_settings.awk" new.yaml "$1"; }
  cat >old.yaml <<'END'
kafka:
    # mine
    topic: orders
    properties:
        topic: of a property
order:
  id_path: id
  status_path: state

retry: {max_attempts: 4}
END
  merge old.yaml | diff - <(cat <<'END'
kafka:
    # mine
    topic: "shop"
    properties:
        topic: of a property
order:
  format: json
  id_path: no  # for example 7

retry: {max_attempts: 4}
END
  )
  merge /dev/null | diff new.yaml -
  printf '\357\273\277kafka:\r\n  topic: orders\r\n' >notepad.yaml
  merge notepad.yaml | head -n 2 | diff - <(printf 'kafka:\n  topic: "shop"\n')
  merge "$ROOT/config.yaml.example" >config.yaml
  [ "$("$ROOT/bin/tracker" --print-config | grep -c '# config.yaml:')" -eq 3 ]
  # A copy of the example with a section appended: the second section kafka has the settings.
  { cat "$ROOT/config.yaml.example" && printf 'kafka:\n  broker: a:1\n  topic: orders\n'; } >copy.yaml
  merge copy.yaml >config.yaml
  "$ROOT/bin/tracker" --print-config | grep '^  broker: a:1  # config.yaml:'
  "$ROOT/bin/tracker" --print-config | grep '^  topic: shop  # config.yaml:'
}

@test "help all names the common options and every setting with its variable" {
  local program key
  { "$ROOT/bin/tracker" --print-config --porcelain | cut -f 1 && echo kafka.properties; } >keys
  [ "$(wc -l <keys)" -gt 100 ]
  for program in "${PROGRAMS[@]}"; do
    run_program "$program" --help all
    [ "$status" -eq 0 ]
    [ -z "$stderr" ]
    for key in "Usage: $program " '-c, ' '-s, ' '-X, ' --print-config '-h, ' '-V, ' 'Exit status'; do
      [[ $output == *"$key"* ]] || fail "$program --help all: no $key"
    done
    while read -r key; do
      grep -q "^  ${key//./\\.} = " <<<"$output" || fail "$program --help all: no $key"
      [ "$key" = kafka.properties ] || [[ $output == *"$(tr a-z. A-Z_ <<<"$key")"* ]] ||
        fail "$program --help all: no variable for $key"
    done <keys
  done
}

# The sources say what a program reads: cfg->retry.max_attempts.
@test "help all says which program uses each setting that the program reads" {
  local program key count
  for program in "${PROGRAMS[@]}"; do
    run_program "$program" --help all
    count=0
    while read -r key; do
      sed -n "/^  ${key//./\\.} = /,/Used by:/p" <<<"$output" | grep -q "Used by:.*$program" || fail "$program does not use $key"
      count=$((count + 1))
    done < <(grep -rohE 'cfg->[a-z]+\.[a-z_]+' "$ROOT"/{cmd,src}/"$program" |
      sed 's/cfg->//; s/order.paths/order.id_path/; s/property_count/properties/; s/far_connect/connect_timeout/
        s/topic_count/topics/; s/has_guessed_//; s/confirmed$/&_statuses/' | sort -u)
    [ "$count" -gt 10 ] || fail "$program reads only $count settings?"
  done
}

@test "the tracker's help begins with the plain command, and says that it only simulates" {
  run_program tracker --help
  [[ $output == *$'Examples:\n  tracker   '* ]]
  [[ ${output//$'\n'/ } == *'Without a handler, it only simulates'* ]]
}

@test "help fits two screens, with five examples and every option" {
  local program option
  for program in producer tracker; do # the monitor has a help for each question
    run_program "$program" --help
    [ "$(wc -l <<<"$output")" -le 80 ]
    [ "$(wc -L <<<"$output")" -le 80 ]
    [ "$(grep -c "^  $program\b" <<<"$output")" -eq 5 ]
    [ "$program" != producer ] || output+=$("$ROOT/bin/producer" --redrive --help)
    while read -r option; do
      grep -qwe "$option" <<<"$output" || fail "$program --help: no $option"
    done < <("$ROOT/bin/$program" --help all | sed -n '/^Settings /q; s/^ \{2,6\}\(-., \)\{0,1\}\(--[a-z-]*\).*/\2/p')
  done
}

@test "the options of a redrive have a help of their own" {
  local words
  "$ROOT/bin/producer" --redrive --help >redrive.txt
  [ "$(wc -L <redrive.txt)" -le 80 ]
  grep -e '--as-is  ' redrive.txt
  grep -e --bootstrap-server redrive.txt
  run -1 grep -e --seed redrive.txt
  for words in '--help --redrive' '--help redrive' '--redrive --order 7 -h'; do
    # shellcheck disable=SC2086 # several words
    "$ROOT/bin/producer" $words | diff redrive.txt -
  done
  run_program producer --input redrive --help
  [[ $output == *--seed*'producer --redrive --help'* && $output != *--skip-outdated* ]] || fail "$output"
  "$ROOT/bin/producer" --redrive --help all | grep -e --seed
}

@test "version names the program and librdkafka" {
  local program
  for program in "${PROGRAMS[@]}"; do
    run_program "$program" --version
    [ "$status" -eq 0 ]
    [[ $output =~ ^$program\ [0-9]+\.[0-9]+\.[0-9]+\ \(librdkafka\ [0-9]+\.[0-9]+ ]] || fail "$output"
  done
}

@test "an answer that cannot be written is an error" {
  local program option
  for program in "${PROGRAMS[@]}"; do
    for option in --help --version --print-config; do
      run bash -c '"$1" "$2" 2>&1 >/dev/full' - "$ROOT/bin/$program" "$option"
      [ "$status" -eq 1 ]
      [ "$output" = "$program: standard output: No space left on device" ] || fail "$output"
    done
  done
}

@test "a log that is written to the journal or to what belongs to it is refused, by whatever name" {
  local log
  ln -s events link
  ln -s events.state state-link
  mkdir sub
  for log in ./events "$PWD/events" sub/../events link events.state state-link events.state.tmp events.torn-log; do
    rm -f events.state
    run_program tracker -s tracker.events_file=events -s "tracker.log_file=$log" -s kafka.broker=127.0.0.1:1
    [ "$status" -eq 2 ] || fail "$log: status $status: $stderr"
    [ "$stderr" = "tracker: tracker.log_file: $log is the journal (tracker.events_file: events) or one of its files; choose another path" ] ||
      fail "$stderr"
    [ ! -s events ] || fail "$log: $(cat events)"
  done
  : >other
  ln -f other events
  run_program tracker -s tracker.events_file=events -s tracker.log_file=other
  [ "$status" -eq 2 ]
}

# waits_for_settings PID: the process has a handler for SIGHUP (the monitor: for SIGTERM) and sleeps, which it does
# only to wait for its settings.
waits_for_settings() {
  grep -qE '^SigCgt:.*([13579bdf]|[4-7c-f]...)$' "/proc/$1/status" && grep -q '^State:.S' "/proc/$1/status"
}

@test "settings from a pipe are waited for: SIGTERM ends that, SIGHUP does not" {
  local program
  mkfifo pipe
  for program in "${PROGRAMS[@]}"; do
    start_in_background out "$ROOT/bin/$program" -c pipe --print-config
    wait_for waits_for_settings "$started_pid"
    kill -TERM "$started_pid"
    wait_for is_gone "$started_pid"
  done
  for program in producer tracker; do
    start_in_background "$program.out" "$ROOT/bin/$program" -c pipe --print-config
    wait_for waits_for_settings "$started_pid"
    kill -HUP "$started_pid"
    timeout "$WAIT_SECONDS" bash -c 'printf "app:\n  env: piped\n" >pipe'
    wait_for is_gone "$started_pid"
    grep -qx '  env: piped  # pipe:2' "$program.out" || fail "$(cat "$program.out")"
  done
}

@test "a program in the background ignores SIGHUP until it catches it, so that a rotation while it starts is no end" {
  start_in_background out sleep 600
  wait_for grep -q '^Name:.sleep$' "/proc/$started_pid/status"
  grep -q '^SigIgn:.*[13579bdf]$' "/proc/$started_pid/status"
}

@test "options of the producer that would have no effect together with others are refused" {
  local line arguments
  : >orders
  while IFS='|' read -r line arguments; do
    # shellcheck disable=SC2086
    run_program producer $arguments
    [ "$status" -eq 2 ] || fail "$arguments: status $status"
    [ "$stderr" = "producer: $line" ] || fail "$arguments: $stderr"
  done <<'EOF'
--seed and --input cannot be combined|--input orders --seed 1
--invalid-rate and --input cannot be combined|--invalid-rate 0.5 --input orders
--count and --init cannot be combined|--init -n 5
--input and --init cannot be combined|--init --input orders
--seed and --init cannot be combined|--seed 0 --init
--interval-ms and --init cannot be combined|--init --interval-ms 0
--invalid-rate and --init cannot be combined|--init --invalid-rate 0
--init and --redrive cannot be combined|--redrive --init
--input and --redrive cannot be combined|--redrive --input orders
--timeout-ms needs --init or --redrive|-n 1 --timeout-ms 5
--dry-run needs --redrive|--dry-run --init
--note: needs a value (TEXT)|--redrive --note --dry-run
--by: needs a value (NAME)|--redrive --by --order=7
--max needs --redrive|--input orders --max 1
EOF
}

# into_a_closed_pipe COMMAND...: nobody reads its output.
into_a_closed_pipe() {
  perl -e 'pipe R, W; close R; open STDOUT, ">&W"; close W; exec @ARGV' "$@"
}

@test "a reader that has seen enough of an answer is no error" {
  local program option
  for program in "${PROGRAMS[@]}"; do
    for option in --help --version --print-config; do
      run --separate-stderr into_a_closed_pipe "$ROOT/bin/$program" "$option"
      [ "$status:$stderr" = 0: ] || fail "$program $option: $status $stderr"
    done
  done
}
