#!/usr/bin/env bats
# The monitor as a user runs it. The tests write the journals, compare its reports with jq, and show its screen in
# tmux.

# bats and the helpers set the variables; the shell in the terminal uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/lines

setup() {
  cd "$BATS_TEST_TMPDIR" || exit
  export LC_ALL=C.UTF-8 TZ=UTC
  unset NO_COLOR
  ln -s "$ROOT/bin/monitor" monitor
  monitor=./monitor # a path without quotes and non-ASCII letters, which some tests search for
  terminal="monitor-$BATS_TEST_NUMBER-$$"
}

teardown() {
  "$ROOT/tests/support/close_tmux.sh" -L "$terminal"
  end_background
}

open_terminal() { # WIDTH HEIGHT
  tmux -L "$terminal" -f /dev/null new-session -d -x "$1" -y "$2" "env PS1='prompt> ' bash --norc"
  wait_for screen_shows 'prompt>'
}

keys() {
  tmux -L "$terminal" send-keys "$@"
}

screen() {
  tmux -L "$terminal" capture-pane -p
}

screen_shows() { # TEXT
  screen | grep -qF -e "$1"
}

# bats test_tags=short
@test "totals are those that jq counts" {
  journal 2000 3 >tracker.events
  metrics_line 37 >tracker.log
  run -0 --separate-stderr "$monitor" --json
  [ "$(jq .received_total <<<"$output")" -eq "$(jq -s length tracker.events)" ]
  [ "$(jq .failed_total <<<"$output")" -eq "$(jq -s 'map(select(.outcome != "processed")) | length' tracker.events)" ]
  [ "$(jq .dlq_60s <<<"$output")" -eq 200 ]
  [ "$(jq .success_60s <<<"$output")" = 0.900000 ] || [ "$(jq .success_60s <<<"$output")" = 0.9 ]
  [ "$(jq .latency_ms.p50 <<<"$output")" -eq 12 ]
  [ "$(jq .lag.messages <<<"$output")" -eq 37 ]
  [ "$(jq '.partitions | length' <<<"$output")" -eq 3 ]
  [ "$(jq -r .health <<<"$output")" = crit ]
  [ "$(jq -r '.errors_60s[0].cause' <<<"$output")" = "quantity -# is below #" ]
}

@test "what is not known is null, and no file is no error" {
  run -0 --separate-stderr "$monitor" --json
  [ "$(jq -r .health <<<"$output")" = unknown ]
  jq -e '.rate_10s == null and .received_total == null and .lag.messages == null and .success_60s == null' <<<"$output"
  run -0 --separate-stderr "$monitor" --once
  [[ $output == *"health:"*UNKNOWN* ]]
  [[ $output == *"tracker.events, not found"* ]]
}

# bats test_tags=short
@test "--check answers as a Nagios plug-in" {
  run -3 "$monitor" --check
  [[ $output == "UNKNOWN freshness tracker.events not found. See "*"docs/reference/alarms.md#freshness |"* ]]
  journal 2000 3 >tracker.events
  metrics_line 0 >tracker.log
  run -2 "$monitor" --check
  [[ $output == "CRIT dlq 200 orders "*": "*" | rate="*";;;0 success=90.00%;95:;80:;0;100 lag=0;;;0 dlq=200;;;0 p99=12ms;1000;10000;0" ]]
  grep -v dead_lettered tracker.events >ok.events
  run -1 "$monitor" --check --events ok.events
  [[ $output == "WARN integrity "* ]]
  journal 9 1 >ok.events
  run -0 "$monitor" --check --events ok.events
  run -3 "$monitor" --check --no-such-option
  run -2 "$monitor" --check --warn-success 99 --crit-success 98 --events tracker.events
  [[ $output == *"success=90.00%;99:;98:;0;100"* ]]
}

# German numbers have a decimal comma, and in Turkish the small letter of I has no dot.
@test "numbers and names are the same in every language" {
  local language way
  without_disk() { # other programs use it, too
    sed -E 's/"disk_free_bytes":[0-9]+//; s/[0-9.,]+ [kMGT]?B free//' <<<"$1"
  }
  journal 2000 3 >tracker.events
  metrics_line 37 >tracker.log
  export MONITOR_NOW LOCPATH=$PWD/locales
  MONITOR_NOW=$(now_ms)
  mkdir locales
  for language in de_DE tr_TR; do
    localedef -i "$language" -f UTF-8 "locales/$language.UTF-8"
    [ "$(LC_ALL=$language.UTF-8 locale decimal_point)" = , ]
    for way in --json --check --once "--once --size 120x40" "--print-config -s monitor.success_warn=97.5"; do
      # shellcheck disable=SC2086 # split into words
      run "$monitor" $way
      expected=$output
      # shellcheck disable=SC2086
      LC_ALL=$language.UTF-8 run "$monitor" $way
      diff <(without_disk "$expected") <(without_disk "$output")
    done
    for program in producer tracker; do
      diff <("$ROOT/bin/$program" --print-config -s producer.invalid_rate=0.25) \
        <(LC_ALL=$language.UTF-8 "$ROOT/bin/$program" --print-config -s producer.invalid_rate=0.25)
    done
  done
}

@test "wrong usage is one clear line and exit 2" {
  run -2 --separate-stderr "$monitor" --size 80x24
  [ "$stderr" = "monitor: --size needs monitor report" ]
  run -2 --separate-stderr "$monitor" --once --size 80
  [[ $stderr == "monitor: --size 80: expected WIDTHxHEIGHT"* ]]
  for size in +80x24 " 80x24" 80x-24 80x024x 0x5; do
    run -2 --separate-stderr "$monitor" --once --size "$size"
    [[ $stderr == "monitor: --size $size: expected WIDTHxHEIGHT"* ]]
  done
  run -2 --separate-stderr "$monitor" --once --events .
  [ "$stderr" = "monitor: .: is a directory, a file is needed" ]
  mkfifo pipe
  for odd in pipe /dev/zero; do
    run -2 --separate-stderr "$monitor" --once --log "$odd"
    [ "$stderr" = "monitor: $odd: is not a regular file" ]
  done
  run -2 --separate-stderr "$monitor" --once --events ''
  [ "$stderr" = "monitor: --events: FILE must not be empty" ]
  run -2 --separate-stderr "$monitor" --once shop.yaml
  [ "$stderr" = "monitor: shop.yaml: has the extension of a settings file; write -c shop.yaml" ]
  run -2 --separate-stderr "$monitor" --once --metrics
  [ "$stderr" = "monitor: --once and --metrics: only one of them at a time" ]
  run -3 --separate-stderr "$monitor" --check --events .
  [[ $output == "UNKNOWN monitor: "*"is a directory"* ]] # Nagios reads no standard error
  run -2 --separate-stderr "$monitor" --color sometimes
  [ "${#stderr_lines[@]}" -eq 1 ]
  run -2 --separate-stderr "$monitor" --event x
  [[ $stderr == *events* ]]
}

@test "without a terminal it prints one report and says why" {
  journal 10 1 >tracker.events
  run -0 --separate-stderr "$monitor"
  [[ $stderr == "monitor: standard output is not a terminal: printing one report" ]]
  [[ $output == *"received:"*10* ]]
}

# bats test_tags=short
@test "it follows both files live, is resized, and leaves the terminal as it was" {
  journal 2000 3 >tracker.events
  metrics_line 41 >tracker.log
  open_terminal 80 24
  keys "stty -g >before; '$monitor'; echo status=\$?; stty -g >after" Enter
  wait_for screen_shows "waiting (lag)  41"
  wait_for screen_shows " 2 000 events"
  screen_shows "following"
  journal 50 3 >>tracker.events
  wait_for screen_shows " 2 050 events"
  metrics_line 77 >>tracker.log
  wait_for screen_shows "waiting (lag)  77"
  tmux -L "$terminal" resize-window -x 130 -y 40
  wait_for screen_shows "CAUSE"
  tmux -L "$terminal" resize-window -x 20 -y 3
  wait_for screen_shows "X CRIT"
  tmux -L "$terminal" resize-window -x 80 -y 24
  wait_for screen_shows "Flow"
  keys l
  wait_for screen_shows "[Log]"
  wait_for screen_shows "periodic metrics"
  keys q
  wait_for screen_shows "status=0"
  wait_for test -s after
  cmp before after
}

@test "h shows what happened to the order of a row, from compressed journals too" {
  journal 5 1 >tracker.events
  order=$(tail -n 1 tracker.events | jq -r .order_id)
  sed -n 's/pending/NEW/; s/:4,/:77,/; $p' tracker.events | gzip >tracker.events.1.gz
  sed -n 's/"order_id":"[^"]*"/"order_id":"OLD-1"/; s/:4,/:78,/; $p' tracker.events | gzip >tracker.events.2.gz
  open_terminal 110 30
  keys "'$monitor'; echo status=\$?" Enter
  wait_for screen_shows "6 open"
  keys j h
  wait_for screen_shows "─ Order ─"
  wait_for screen_shows "order $order   5.50 EUR"
  wait_for screen_shows "simulated  orders/0 @77"
  screen_shows "simulated  orders/0 @4"
  run ! screen_shows searching
  keys n # the next row, which is older
  wait_for screen_shows "order 00000003-"
  keys Escape / OLD-1 Enter
  wait_for screen_shows 'Search: OLD-1'
  keys h
  wait_for screen_shows "orders/0 @78"
  keys Escape Escape
  wait_for screen_shows "6 open"
  keys l h
  wait_for screen_shows "this list is empty"
  keys q
  wait_for screen_shows "status=0"
}

@test "the screen can be written while partitions appear" {
  journal 400 400 >all.events
  head -n 10 all.events >tracker.events
  open_terminal 120 40
  keys "'$monitor'; echo status=\$?" Enter
  wait_for screen_shows " 10 events"
  for ((line = 11; line <= 400; line += 5)); do
    sed -n "$line,$((line + 4))p" all.events >>tracker.events
    keys w
    keys w
  done
  keys q
  wait_for screen_shows "status=0"
}

@test "Ctrl+C quits from within the filter, SIGTERM and SIGHUP end it with their status" {
  journal 10 1 >tracker.events
  open_terminal 80 24
  for way in C-c TERM:143 HUP:129; do
    keys "clear; stty -g >before; '$monitor'; echo status=\$?; stty -g >after" Enter
    wait_for screen_shows "following"
    if [ "$way" = C-c ]; then
      keys / abc
      wait_for screen_shows "/abc_"
      keys C-c
    else
      kill -s "${way%:*}" "$(pgrep -P "$(tmux -L "$terminal" display -p '#{pane_pid}')" -x monitor)"
    fi
    [ "$way" = C-c ] && expected=0 || expected=${way#*:}
    wait_for screen_shows "status=$expected"
    wait_for test -s after
    cmp before after
    rm before after
  done
}

@test "a crash restores the terminal" {
  journal 10 1 >tracker.events
  open_terminal 80 24
  keys "clear; stty -g >before; '$monitor'; echo status=\$?; stty -g >after" Enter
  wait_for screen_shows "following"
  kill -s SEGV "$(pgrep -P "$(tmux -L "$terminal" display -p '#{pane_pid}')" -x monitor)"
  wait_for screen_shows "status=139"
  wait_for test -s after
  cmp before after
  [ "$(tmux -L "$terminal" display -p '#{alternate_on}#{cursor_flag}')" = 01 ]
}

@test "a screen as text counts the waiting time from its own start" {
  run -0 --separate-stderr "$monitor" --once --size 120x40
  [[ $output =~ " for "[0-9.]+" s " ]]
}

@test "hostile text reaches the terminal as plain cells only" {
  printf '{"timestamp":"%s","event_type":"message.received","kafka_topic":"orders","kafka_partition":0,"kafka_offset":1,"deserialized":false,"error":"\\u001b]0;pwned\\u0007 \\u009b31m \\u202eevil \\u200b","outcome":"dropped"}\n' \
    "$(stamp "$(now_ms 3)")" >tracker.events
  run -0 --separate-stderr "$monitor" --once --size 120x40
  [[ $output == *"]0;pwned"* ]]
  run ! grep -qP '[\x00-\x08\x0b-\x1f\x7f]' <<<"$output"
  run ! grep -qP '\x{9b}|\x{202e}|\x{200b}' <<<"$output"
  open_terminal 100 30
  keys "'$monitor' --frames 2 | cat; script -qec \"'$monitor' --frames 2\" raw >/dev/null; echo finish''ed" Enter
  wait_for screen_shows finished
  grep -q 'pwned' raw
  LC_ALL=C run ! grep -qaP '\x1b\]|\xc2\x9b|\xe2\x80\xae|\xe2\x80\x8b' raw
}

@test "a big journal is entered near its end, and its history adds up behind" {
  journal 30000 3 | sed 's/"timestamp":"[^"]*"/"timestamp":"2020-01-01T00:00:00.000Z"/' >tracker.events
  journal 30600 3 | tail -n 600 >>tracker.events
  run -0 --separate-stderr "$monitor" --json --no-history
  jq -e '.totals_complete == false and .received_total >= 600 and .received_total < 5000 and .received_60s == 600' <<<"$output"
  run -0 --separate-stderr "$monitor" --json
  jq -e '.totals_complete and .received_total == 30600 and .gaps_total == 0 and .dups_total == 0' <<<"$output"
  open_terminal 80 24
  keys "'$monitor'" Enter
  wait_for screen_shows " 30 600 events"
  run ! screen_shows "missing"
}

@test "after a burst, only a report that shows the sums of the last minute reads those lines again" {
  journal 100000 3 | sed "s/\"latency_ms\"/\"note\":\"$(printf %0300d 0)\",&/" >tracker.events
  export MONITOR_NOW
  MONITOR_NOW=$(($(date -d "$(head -n 1 tracker.events | jq -r .timestamp)" +%s%3N) + 3000))
  $monitor --index
  for question in check report metrics; do
    bytes=$(bash -c '"$@" >answer; sed -n "s/^rchar: //p" /proc/$$/io' - $monitor "$question")
    ((bytes < $(stat -c %s tracker.events))) || fail "$question has read $bytes bytes"
  done
  grep -qx 'order_tracker_records_total{outcome="processed"} 90000' answer
  $monitor --json | jq -e '.orders_60s.n == 90000'
  $monitor --once --size 160x50 | grep -q '495 000'
}

@test "--json has the members that its schema names, no more and no fewer" {
  journal 2000 3 | sed '1~2s/pending/paid/' >tracker.events
  journal 2000 3 | sed 's/"kafka_offset":/&1/; s/pending/paid/' >>tracker.events
  journal 1 1 | jq -c 'del(.outcome) + {event_type: "journal.skip", cause: "deferred", kafka_partition: 7,
    from: .kafka_offset, to: (.kafka_offset + 1), since: .timestamp, until: .timestamp, error: "down"}' >>tracker.events
  metrics_line 37 | jq -c '.metadata.hold = {reason: "busy", since: .timestamp}' >tracker.log
  run -0 --separate-stderr "$monitor" --json
  diff <(jq -S 'paths(type != "object" and type != "array") | map(if type == "number" then "*" else . end) | join(".") | select(test("retrying_orders.*value") | not) | sub("value[.].*"; "value")' <<<"$output" | sort -u) \
    <(jq -S 'def names: if .properties then .properties | to_entries[] | .key as $k | .value | names | [$k] + .
        elif .items then .items | names | ["*"] + . else [] end;
      (.properties, .properties.trackers.items.properties).hold = ."$defs".hold | names | join(".")' "$ROOT/docs/monitor.schema.json" |
      grep -vE '(causes|retrying_orders).*value|retrying_orders.*(common|title|example_text|schedule|tried)' | sort -u) # these depend on what the orders have
}

@test "--since reads what rotation has moved out of the journal, compressed files too" {
  lines() { # MINUTES_AGO FIRST_OFFSET COUNT
    local i
    for ((i = $2; i < $2 + $3; i++)); do
      printf '{"timestamp":"%s","event_type":"message.received","kafka_topic":"orders","kafka_partition":0,"kafka_offset":%d,"deserialized":true,"outcome":"processed"}\n' \
        "$(stamp "$(now_ms $(($1 * 60)))")" "$i"
    done
  }
  { lines 300 0 5 && lines 100 5 5; } | gzip >tracker.events.3.gz
  lines 80 10 10 >tracker.events.2
  lines 40 20 10 >tracker.events.1
  lines 1 30 10 >tracker.events
  cp tracker.events.2 tracker.events.old # a copy does not count
  head -n 3 tracker.events >tracker.events.bak
  run -0 --separate-stderr "$monitor" --json --since 2h
  [ -z "$stderr" ]
  jq -e '.received_total == 35 and .gaps_15m == 0 and .reader.malformed == 0' <<<"$output"
  run -0 --separate-stderr "$monitor" --json --since 1h
  jq -e '.received_total == 20' <<<"$output"
  run -0 --separate-stderr "$monitor" --json
  jq -e '.received_total == 10' <<<"$output"
    head -c 60 tracker.events.3.gz >tracker.events.4.gz
  touch tracker.events.5.xz
  run -0 --separate-stderr "$monitor" --json --since 2h
  jq -e '.received_total == 35' <<<"$output"
  diff - <(sort <<<"$stderr") <<'END'
monitor: tracker.events.4.gz: the compressed file is cut off
monitor: tracker.events.5.xz: is compressed and left out; unpack it first
END
}

@test "--since counts only what is not older" {
  journal 500 3 | sed 's/"timestamp":"[^"]*"/"timestamp":"2020-01-01T00:00:00.000Z"/' >tracker.events
  journal 300 3 >>tracker.events
  run -0 --separate-stderr "$monitor" --json --since 1h30m
  jq -e '.received_total == 300 and .totals_complete and (.since | test("^20"))' <<<"$output"
  run -0 --separate-stderr "$monitor" --json
  jq -e '.received_total == 800 and .since == null' <<<"$output"
  run -2 --separate-stderr "$monitor" --once --since 90
  [[ $stderr == "monitor: --since 90: expected a duration"* ]]
}

@test "several trackers: journals by pattern, merged, the worst one named" {
  mkdir eu us
  journal 600 3 | grep -v dead_lettered >eu/tracker.events
  metrics_line 5 >eu/tracker.log
  journal 400 3 | sed 's/kafka_partition":/&1/' >us/tracker.events
  metrics_line 7 >us/tracker.log
  run -2 --separate-stderr "$monitor" --check --events '*/tracker.events'
  [[ $output == "CRIT dlq us: 40 orders "* ]]
  for way in "--events */tracker.events" "--events eu/tracker.events --events us/tracker.events" \
    "--events */tracker.events --log */tracker.log" \
    "--events eu/tracker.events --log eu/tracker.log --events us/tracker.events --log us/tracker.log"; do
    set -f
    # shellcheck disable=SC2086 # split into words, but without expanding patterns
    run -0 --separate-stderr "$monitor" --json $way
    set +f
    jq -e '.received_total == 940 and .lag.messages == 12 and .failed_total == 40 and (.partitions | length) == 6' <<<"$output"
    jq -e '[.trackers[] | .name, .log_file, .received_total, .lag] == ["eu", "eu/tracker.log", 540, 5, "us", "us/tracker.log", 400, 7]' <<<"$output"
    jq -e '.reasons[] | select(.rule == "dlq") | .tracker == "us"' <<<"$output"
  done
  run -2 --separate-stderr "$monitor" --events eu/tracker.events --events us/tracker.events --log eu/tracker.log
  [[ $stderr == "monitor: --events is given 2 times and --log 1 time: "* ]]
  run -2 --separate-stderr "$monitor" --events '*/tracker.events' --log eu/tracker.log
  [[ $stderr == "monitor: --log eu/tracker.log: needs the same wildcards"* ]]
}

@test "where only a watching tracker has its files, they are shown" {
  journal 20 1 >watch-billing.events
  metrics_line 5 >watch-billing.log
  run -0 --separate-stderr "$monitor" --json
  [ "$(jq -c '[.received_total, .lag.messages]' <<<"$output")" = '[20,5]' ]
  cp watch-billing.events watch-other.events # which one?
  run -3 "$monitor" --check
  [[ $output == "UNKNOWN freshness tracker.events not found. See "*"docs/reference/alarms.md#freshness |"* ]]
}

@test "a journal elsewhere does not get the log that is here" {
  metrics_line 37 >tracker.log
  mkdir eu
  journal 9 1 >eu/tracker.events
  run -0 --separate-stderr "$monitor" --json --events eu/tracker.events
  jq -e '.trackers[0].log_file == "eu/tracker.log" and .lag.messages == null' <<<"$output"
  cp "$ROOT/config.yaml.example" config.yaml
  run -0 --separate-stderr "$monitor" --json eu/tracker.events
  jq -e '.trackers[0].log_file == "eu/tracker.log"' <<<"$output"
  MONITOR_LOG_FILE=tracker.log run -0 --separate-stderr "$monitor" --json --events eu/tracker.events
  jq -e '.trackers[0].log_file == "tracker.log" and .lag.messages == 37' <<<"$output"
}

@test "more journals than can be followed are reported" {
  for i in {1..66}; do
    journal 1 1 >"t-$i.events"
  done
  run -0 --separate-stderr "$monitor" --json --events 't-*.events'
  [ "$stderr" = "monitor: 2 journals beyond the first 64 are left out" ]
  jq -e '.received_total == 64 and (.trackers | length) == 64' <<<"$output"
}

@test "a file next to a journal is no tracker of its own, whatever the pattern" {
  journal 30 3 | grep -v dead_lettered >tracker.events
  metrics_line 5 >tracker.log
  for other in .state .state.tmp .torn-2026-11-27T10:00:00.123Z .1 -20261127 .old .fifo; do
    cp tracker.events "tracker.events$other"
  done
  gzip -c tracker.events >tracker.events.2.gz
  ln -sf nowhere tracker.events.gone
  ln -s tracker.events tracker.events.current
  rm tracker.events.fifo
  mkfifo tracker.events.fifo
  mkdir tracker.events.d
  journal 3 1 | sed 's/kafka_partition":/&1/' >tracker.events-eu # a journal with this name
  for pattern in 'tracker.events*' './tracker.*' "$PWD/t*"; do
    run -0 --separate-stderr "$monitor" --json --events "$pattern"
    jq -e '.received_total == 30 and (.trackers | length) == 2 and .reader.malformed == 0' <<<"$output"
    [ "$stderr" = '' ]
  done
  # A file with its own state file is a tracker's journal, even if its name ends with a date.
  touch tracker.events-20261127.state
  run -0 --separate-stderr "$monitor" --json --events 'tracker.events*'
  jq -e '.trackers | length == 3' <<<"$output"
  # Between rename and creation there are only the rotated file and the state file.
  rm -r tracker.events tracker.events.* tracker.events-*
  journal 3 1 >tracker.events.1
  touch tracker.events.state
  run -0 --separate-stderr "$monitor" --json --events 'tracker.events*'
  jq -e '.received_total == null and .trackers[0].events_file == "tracker.events*"' <<<"$output"
}

# without_rights COMMAND...: runs it so that file permissions apply to root, too.
without_rights() {
  [ "$(id -u)" -ne 0 ] || set -- setpriv --bounding-set=-dac_override,-dac_read_search "$@"
  "$@"
}

@test "what --check may not read is UNKNOWN, with the reason, and no CRIT" {
  without_rights true || skip "root cannot give up its rights here"
  journal 9 1 >tracker.events
  metrics_line 5 >tracker.log
  chmod 000 tracker.events
  run -3 without_rights "$monitor" --check
  [[ $output == "UNKNOWN reader cannot read tracker.events: Permission denied. See "*"docs/reference/alarms.md#reader |"* ]]
  chmod 600 tracker.events
  chmod 000 tracker.log
  run -3 without_rights "$monitor" --check
  [[ $output == "UNKNOWN reader cannot read tracker.log: Permission denied. See "*"docs/reference/alarms.md#reader |"* ]]
  chmod 600 tracker.log
  mkdir eu us
  mv tracker.* eu
  cp eu/* us
  chmod 000 us
  for way in us/tracker.events 'us/*.events' '*/tracker.events'; do
    run -3 without_rights "$monitor" --check --events "$way"
    [[ $output == "UNKNOWN reader "*"cannot read us/"*": Permission denied. See "*"docs/reference/alarms.md#reader |"* ]]
  done
  chmod 700 us
  ln -s loop loop
  run -3 "$monitor" --check --events loop
  [[ $output == "UNKNOWN reader cannot read loop: "* ]]
  ln -s nowhere dangling
  run -3 "$monitor" --check --events dangling
  [[ $output == "UNKNOWN freshness dangling not found. See "*"docs/reference/alarms.md#freshness |"* ]]
  mkfifo pipe
  for odd in pipe eu; do
    run -3 --separate-stderr "$monitor" --check --events "$odd"
    [[ $stderr == "monitor: $odd: is "* ]]
  done
}

@test "a journal that is rotated to one that may not be read is not OK" {
  without_rights true || skip "root cannot give up its rights here"
  journal 9 1 >tracker.events
  metrics_line 0 >tracker.log
  open_terminal 100 30
  keys "setpriv --bounding-set=-dac_override,-dac_read_search '$monitor' || '$monitor'" Enter
  wait_for screen_shows "following"
  install -m 000 /dev/null fresh
  mv tracker.events tracker.events.1
  mv fresh tracker.events
  wait_for screen_shows "UNKNOWN"
  screen_shows "cannot read tracker.events: Permission denied"
}

@test "a journal that matches the pattern later appears by itself" {
  open_terminal 80 24
  keys "'$monitor' --events '*/tracker.events'" Enter
  wait_for screen_shows "no file matches yet"
  mkdir eu us
  journal 100 3 >eu/tracker.events
  wait_for screen_shows " 100 events"
  run ! screen_shows "trackers"
  journal 50 3 | sed 's/kafka_partition":/&1/' >us/tracker.events
  wait_for screen_shows "2 trackers"
  wait_for screen_shows " 150 events"
  keys t
  wait_for screen_shows "[Trackers]"
  keys j j Enter
  wait_for screen_shows "tracker: us"
  keys q
  wait_for screen_shows "prompt>"
}

@test "a reader that has seen enough ends --watch without a word" {
  journal 10 1 >tracker.events
  run timeout "$WAIT_SECONDS" bash -c "'$monitor' --json --watch 1 2>said | head -n 1 >line; echo \${PIPESTATUS[0]}"
  [ "$output" = 141 ]
  [ ! -s said ]
  jq -e '.received_total == 10' line
}

@test "--watch reports again and again until it is stopped" {
  journal 10 1 >tracker.events
  start_in_background watch.json "$monitor" --json --watch 1
  wait_for has_lines watch.json 2
  journal 5 1 >>tracker.events
  wait_for grep -q '"received_total":15' watch.json
  jq -es 'all(.schema == 1)' watch.json
}

@test "when its terminal is closed it is gone, even where SIGHUP is ignored" {
  journal 10 1 >tracker.events
  open_terminal 80 24
  keys "trap '' HUP; '$monitor'" Enter
  wait_for screen_shows "following"
  pid=$(pgrep -P "$(tmux -L "$terminal" display -p '#{pane_pid}')" -x monitor)
  tmux -L "$terminal" kill-server
  wait_for is_gone "$pid"
}

@test "Ctrl+Z restores the terminal and fg takes it again" {
  journal 10 1 >tracker.events
  open_terminal 80 24
  keys "'$monitor'" Enter
  wait_for screen_shows "following"
  keys C-z
  wait_for screen_shows "Stopped"
  [ "$(tmux -L "$terminal" display -p '#{alternate_on}#{cursor_flag}')" = 01 ]
  keys fg Enter
  wait_for screen_shows "following"
  keys M-q l # Alt+q is not q
  wait_for screen_shows "[Log]"
  tmux -L "$terminal" set-buffer quinn \; paste-buffer -p
  wait_for screen_shows "pasted text is not treated as keys"
  keys q
  wait_for screen_shows "prompt> fg"
}

@test "old terminals show it too" {
  journal 10 1 >tracker.events
  open_terminal 80 24
  for name in xterm screen linux vt100 vt220 tmux-256color; do
    keys "clear; TERM=$name '$monitor' --frames 3; echo TERM=$name status=\$?" Enter
    wait_for screen_shows "TERM=$name status=0" # not that of the terminal before
    run ! screen_shows "printing one report"
  done
}

@test "NO_COLOR sends no colour, LC_ALL=C only ASCII" {
  journal 100 1 >tracker.events
  open_terminal 80 24
  keys "NO_COLOR=1 script -qec \"'$monitor' --frames 2\" plain >/dev/null; script -qec \"'$monitor' --frames 2\" colour >/dev/null; LC_ALL=C script -qec \"'$monitor' --frames 2\" ascii >/dev/null; echo finish''ed" Enter
  wait_for screen_shows finished
  grep -qaP '\x1b\[[0-9;]*3[0-7]m' colour
  run ! grep -qaP '\x1b\[([0-9;]*;)?[34][0-7]m' plain
  LC_ALL=C run ! grep -qaP '[\x80-\xff]' ascii
  grep -qa 'Flow' ascii
}

@test "green, yellow and cyan, which vanish on white, are only used with black, and a warning keeps a colour" {
  journal 100 1 >tracker.events
  echo '{"timestamp":"'"$(date -u +%FT%T.000Z)"'","level":"WARN","message":"take care"}' >tracker.log
  open_terminal 120 40
  for name in xterm xterm-256color; do
    keys "clear; TERM=$name '$monitor'; echo $name end''ed" Enter
    wait_for screen_shows 'take care'
    tmux -L "$terminal" capture-pane -ep >colours
    run -1 grep -P '\x1b\[3[236]m(?!\x1b\[40m)' colours
    grep -qP '\x1b\[(35|38;5;130)m(\x1b\[49m)?WARN' colours
    keys q
    wait_for screen_shows "$name ended"
  done
}

@test "exported COLUMNS and LINES do not hold the size, unless the terminal has none" {
  journal 10 1 >tracker.events
  open_terminal 80 24
  keys "COLUMNS=50 LINES=10 '$monitor'" Enter
  wait_for screen_shows "Flow"
  tmux -L "$terminal" resize-window -x 130 -y 40
  wait_for screen_shows "CAUSE"
  keys q
  wait_for screen_shows "prompt>"
  keys "clear; stty cols 0 rows 0; COLUMNS=50 LINES=10 '$monitor'" Enter
  wait_for screen_shows "success rate "
  run ! screen_shows "Flow"
}

# For instance because the terminal is newer than the system.
@test "a terminal whose name the system does not know has its screen all the same" {
  journal 10 1 >tracker.events
  open_terminal 80 24
  keys "TERM=xterm-kitty TERMINFO=/nonexistent '$monitor'; echo status=\$?" Enter
  wait_for screen_shows "following"
  run ! screen_shows xterm
  keys q
  wait_for screen_shows "status=0"
}

@test "a terminal that is dumb, unknown or unset gets a report" {
  journal 10 1 >tracker.events
  open_terminal 100 50
  for name in dumb unknown ''; do
    keys "clear; TERM=$name '$monitor'; echo TERM=$name status=\$?" Enter
    wait_for screen_shows "TERM=$name status=0" # not that of the terminal before
    screen_shows "printing one report"
    screen_shows "dead letter topic:"
  done
}

@test "journals that logrotate rotates in both ways under 5,000 lines a second are counted line by line" {
  run timeout 900 python3 "$ROOT/tests/stress/soak/monitor_soak.py" --rotations 2
  [ "$status" -eq 0 ] || fail "$output"
}

# tmux ignores what programs send to the clipboard, unless it is set up otherwise.
@test "y copies the chosen line, also in tmux" {
  journal 20 1 >tracker.events
  metrics_line 0 >tracker.log
  open_terminal 120 40
  keys "./monitor" Enter
  wait_for screen_shows '[Events]'
  keys Home y
  wait_for screen_shows 'copied to tmux'
  tmux -L "$terminal" show-buffer >copied
  grep -qxFf copied tracker.events || fail "$(cat copied)"
}
