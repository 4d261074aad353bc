#!/usr/bin/env bats
# The monitor's command line as people type it: questions as words, journals, options without effect, and the help.
# Without Kafka.

# bats and the helpers set the variables that shellcheck reports as unset; the monitor prints the backticks.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

# event OFFSET ID NAME [ERROR]: prints a journal line. With an error, it is a refusal.
event() {
  jq -nc --argjson offset "$1" --arg id "$2" --arg name "$3" --arg error "${4-}" '
    {timestamp: "2026-12-23T11:00:00.000Z", event_type: "message.received", kafka_topic: "shop", kafka_partition: 0,
     kafka_offset: $offset, deserialized: true, kafka_key: $id, outcome: "processed", attempts: 1, latency_ms: 0,
     order_id: $id, order_status: "paid", order_customer: $name} +
    if $error == "" then {} else {outcome: "dead_lettered", reason: "PROCESS", error: $error,
      dlq: {topic: "shop-dlq", partition: 0, offset: $offset}} end + {end: "0/\($offset)"}'
}

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  export TZ=UTC MONITOR_NOW=1798027200000 PATH=$ROOT/bin:$PATH # 2026-12-23 12:00:00
  {
    event 0 1007 "Zoe Muller"
    event 1 2026/17 zoe@shop.example
    event 2 1009 muller "no stock"
  } >tracker.events
}

# Other programs change the free space of the disk between two reports.
without_free_space() {
  sed -E 's/[0-9.]+ [kMGT]?B free/some free/'
}

answer_to() { # COMMAND_LINE
  { eval "monitor $1" 2>&1 || echo "status $?"; } | without_free_space
}

# same WORDS OPTIONS: both command lines print the same, and end with the same status. They run one after the other,
# since a check waits only briefly for another monitor that holds the store.
same() {
  answer_to "$1" >first.out
  answer_to "$2" | diff first.out -
}

journals_of() { # ARGUMENT...
  monitor "$@" 2>/dev/null | sed -n 's/^journal: *\([^,]*\),.*/\1/p' | xargs
}

# bats test_tags=short
@test "a question can be a word, and any other word is searched for" {
  run -0 monitor 1007
  [[ $output == "order 1007 "* ]]
  same 1007 "--order 1007"
  same "order 1007 --json" "--order 1007 --json"
  same "order 2026/17" "--order 2026/17"
  same muller "--order muller"
  same "Zoe Muller" "--order 'Zoe Muller'"
  same zoe@shop.example "--order zoe@shop.example"
  same "tracker.events 1007 --since 2h" "--order 1007 --since 2h"
  same "--json refused" "--refused --json"
  same "refused --order 1009 --by-cause" "--refused --by-cause --order 1009"
  same "orders --status paid" "--orders --status paid"
  same "sql 'SELECT id FROM orders' --csv" "--csv --sql 'SELECT id FROM orders'"
  for name in orders overdue refused services routes check; do
    same "$name" "--$name"
  done
  same report --once
}

# bats test_tags=short
@test "a word is a journal if that file exists, if it looks like one, or if an option has chosen the question" {
  touch refused new.state
  [ "$(journals_of refused)" = refused ]
  monitor --json refused | jq -e .health
  for word in new logs/new new.events new.events.1.gz new.jsonl; do
    [ "$(journals_of "$word")" = "$word" ]
  done
  [ "$(journals_of --once 1007 orders)" = "1007 orders" ]
  [ "$(journals_of 1007 --log 1007.log)" = 1007 ]
  [ "$(journals_of 1007 --ascii)" = 1007 ]
  [ "$(journals_of 1007 -s tracker.events_file=1007)" = 1007 ]
  run -3 monitor --check orders
  [[ $output == *"orders not found"* ]]
  run -3 monitor --check check
  [[ $output == *"check not found"* ]]
  [ "$(journals_of report --once)" = report ]
  run -0 --separate-stderr monitor 1008 --json
  jq -e .health <<<"$output"
  [[ $stderr == *'"1008" is treated as a journal file; `monitor order ID`'* ]]
  mkdir orders
  same orders --orders
}

@test "a word that makes no sense is refused, and a near question is suggested" {
  run -2 monitor order
  [ "$output" = "monitor: order: needs a value (ID)" ]
  run -2 monitor refused today
  [ "$output" = 'monitor: "today": unexpected argument; see monitor help refused' ]
  run -1 monitor refusd
  [[ $output == *'did you mean the question `refused`?'* ]]
  run -1 monitor --refused 1009
  [[ $output == *'"1009" is treated as a journal file; `monitor order ID`'* ]]
  run -1 monitor dismiss --order 1009
  [[ $output == *'"dismiss" is treated as a journal file; see `monitor help dismiss`'* ]]
  run -1 monitor refused --overdue
  [[ $output == *'"refused" is treated as a journal file; see `monitor help refused`'* ]]
  run -1 monitor nobody
  [[ $output != *"did you mean"* ]]
  run -3 --separate-stderr monitor check -c missing.yaml
  [[ $output == "UNKNOWN monitor: missing.yaml"* ]]
}

@test "a word of other programs leads to the question, unless an order has that id" {
  for pair in status:report Health:report dlq:refused 'dead letters:refused' retries:retrying errors:failures ls:orders; do
    # shellcheck disable=SC2086 # two words
    run -1 --separate-stderr monitor ${pair%:*}
    [[ $stderr == *"question \`${pair#*:}\`"*'monitor help'* ]]
  done
  event 3 status muller >>tracker.events
  run -0 monitor status
  [[ $output != *"did you mean"* ]]
}

@test "an action with a shortened id names the similar ids, does nothing, and prints no command with them" {
  event 3 8f3a0b12-77c1 muller "no stock" >>tracker.events
  for action in --dismiss --reopen --give-up --retry-now '--close --note x' '--note x'; do
    for typed in 8f3a…c1 8f3a; do
      # shellcheck disable=SC2086 # several words
      run -1 monitor $action --order "$typed"
      [[ $output == *'similar: 8f3a0b12-77c1'* && $output != *'--order 8f3a0b12'* ]] || fail "$action: $output"
    done
  done
  [[ ! -s tracker.events.actions && ! -s tracker.events.dismissed ]]
}

@test "an action without dashes, a value without quotes and a day for --since each say what to type" {
  run -1 monitor dismiss 1009
  [ "$output" = "monitor: an action needs its dashes: --dismiss; see monitor help dismiss" ]
  run -2 monitor close 1009 --note refunded
  [[ $output == *"needs its dashes: --close;"* ]]
  run -1 monitor --dismiss --cause no stock
  [[ $output == *'"stock" is treated as a journal file; a value with spaces needs quotes'* ]]
  monitor refused | grep 1009
  run -2 monitor refused --cause no stock
  [ "$output" = 'monitor: "stock": unexpected argument after --cause; a value with spaces needs quotes' ]
  run -2 monitor refused --since 2h stock
  [[ $output != *quotes* ]]
  run -2 monitor orders --since today
  [[ $output == *"--after takes a day or a time" ]]
  run -2 monitor report --since today
  [[ $output != *--after* ]]
}

# bats test_tags=short
@test "an option without effect says so, and changes neither the answer nor the status" {
  local question option
  while IFS='|' read -r question option; do
    # shellcheck disable=SC2086 # several words
    run -0 --separate-stderr timeout 20 monitor $question $option
    [[ $stderr == *"monitor: ${option% *} has no effect on "* ]] || fail "$question $option: $stderr"
    # shellcheck disable=SC2086
    [ "$(without_free_space <<<"$output")" = "$(monitor $question | without_free_space)" ]
  done <<'END'
--orders --json|--watch 1
--order 1007 --json|--watch 1
--refused|--no-history
--orders --status paid|--no-history
--overdue|--color always
--routes|--warn-success 99
--once|--frames 1
--once|--ascii
--index|--since 1h
--merge|--log tracker.log
END
  run -0 --separate-stderr monitor --orders --no-history --since 2h --log -
  [[ $stderr != *"no effect"* ]]
}

@test "an option of another question is refused, with the questions that take it" {
  local message options
  while IFS='|' read -r message options; do
    # shellcheck disable=SC2086 # several words
    run -2 monitor $options
    [ "$output" = "monitor: $message" ] || fail "$options: $output"
  done <<'END'
--csv needs monitor orders, monitor overdue, monitor failures, monitor refused, monitor retrying or monitor sql|services --csv
--act is for the terminal; to allow actions in the web UI, set monitor.operator_key, and run --listen PORT without --act|--listen --act
--watch needs monitor report or monitor metrics|--orders --watch 1
--cause needs monitor failures, monitor refused, monitor retrying, --dismiss, --reopen, --give-up or --retry-now|services --cause stock
--by-cause needs monitor refused or monitor retrying|--by-cause
--force needs --ending|--confirm --force
--act opens the screen, so it takes an ID or filters, but no question|--act refused
"muller": a search takes no --status; filter with --order, --customer or --field|--act muller --status paid
--dismiss and --reopen: only one of them at a time|--dismiss --order 1009 --reopen
--close needs --order ID|--close --note settled
--note needs --dismiss or --reopen, or --order ID|--note settled
END
  [ ! -e tracker.events.dismissed ]
  [ ! -e tracker.events.actions ]
}

# bats test_tags=short
@test "the help fits on one screen, and leads to a help for each question, whose examples work" {
  local name example
  echo 'no: settings' >config.yaml
  run -0 monitor --help
  [ "$(wc -l <<<"$output")" -le 24 ]
  [ "$(wc -L <<<"$output")" -le 80 ]
  same help --help
  same "help all" "--help all"
  for words in "refused --help" "--refused -h" "--help refused" "help --refused"; do
    same "$words" "help refused"
  done
  for name in act retry-now give-up pause refund; do
    monitor --help | grep -e "^  --$name "
  done
  monitor --help | grep 'Actions are always options'
  monitor help act | paste -s -d ' ' | grep -F 'asks for a confirmation'
  same "--act --help" "help act"
  run -2 monitor help refusd
  [ "$output" = 'monitor: help "refusd": unknown question (did you mean refused?)' ]
  run -2 monitor help redrive
  [[ $output == *'see producer --redrive --help' ]]
  run -2 monitor help preflight
  [[ $output == *'see tracker --preflight --help' ]]
  run -2 monitor help keep_trying
  [[ $output == *'monitor --help all lists the questions and the settings' ]]
  rm config.yaml
  for name in $(monitor --help | sed -n 's/^  \([a-z]\+\) .*/\1/p') --act \
    $(monitor --help all | sed -n '/^Choose what/,/^$/s/^ \{2,6\}\(--[a-z-]*\).*/\1/p'); do
    monitor help "$name" >help.txt
    [ "$(wc -L <help.txt)" -le 80 ]
    sed -n 's/^  \(monitor [^>]*\).*/\1/p' help.txt | sed 's/  .*//' | grep . >>examples.txt
  done
  [ "$(wc -l <examples.txt)" -gt 25 ]
  while read -r example; do
    example=${example/-c trace.yaml/}
    [[ $example != *--listen* && $example != *--test-message* && $example != *--act* ]] || continue
    run env MONITOR_FIELDS=Country=country bash -c "${example/ --watch [0-9]*/}"
    [ "$status" -ne 2 ] || [[ $output == CRIT* || $output == *settings* ]] || fail "$example: $output"
  done < <(awk '!seen[$0]++' examples.txt)
}

@test "the help of an action says what each option does in that action" {
  local name
  for name in close unclose note pause resume give-up retry-now; do
    monitor help "$name" | grep -e '^      --' >options.txt
    run -1 grep -E 'Print|refusals|inbox|dead letters' options.txt
  done
  monitor help close | grep -e '--order ID  *Close the order'
  monitor help refund | paste -s -d ' ' | grep 'moves no money.*not for a partial refund'
  monitor help pause | grep -e '--service NAME  *Pause only'
}

@test "of a repeated --status only the last one counts, and the monitor says so" {
  run -0 --separate-stderr monitor refused --status paid --status sent --json
  [ -z "$output" ]
  [[ $stderr == *'monitor: --status "paid" has no effect, because only the last one counts'* ]]
  run -1 monitor orders --status paid --status sent
  run -1 monitor --dismiss --status paid --status sent
}

@test "a list of refusals names each id and position that matches nothing" {
  printf '%s\n' 'shop-dlq/0 @2' 'shop-dlq/0 @77' >chosen
  run -0 --separate-stderr monitor refused --refusals chosen
  [ "$stderr" = 'monitor: position shop-dlq/0 @77 has no refusal that matches' ]
  run -0 --separate-stderr monitor refused --csv --refusals chosen
  [ "${#lines[@]}" -eq 2 ]
  [ "$stderr" = 'monitor: position shop-dlq/0 @77 has no refusal that matches' ]
  printf '%s\n' "$output" "${lines[1]/1009/1007}" >table.csv
  run -0 --separate-stderr monitor refused --csv --refusals table.csv
  [[ $stderr == *'has no refusal that matches (line 3 of table.csv'* && $stderr != *1009* ]]
  run -0 --separate-stderr monitor refused --by-cause --order 1009 --order 1007
  [ "$stderr" = 'monitor: order 1007 has no refusal that matches' ]
}

@test "the page's table selects its refusals without their seconds, unless a row then fits several" {
  printf '%s\r\n' 'Refusals;;;;' 'Order;Status;Refused (UTC+01:00);Refused by;Cause' '1009;paid;23.12.2026 12:00;;no stock' >saved.csv
  [ "$(monitor refused --json --refusals saved.csv | jq -r .id)" = 1009 ]
  event 3 1009 muller "no stock" | sed 's/11:00:00/11:00:30/' >>tracker.events
  run -2 monitor --dismiss --refusals saved.csv
  [[ $output == *"saved.csv: line 3: this row fits several refusals"* ]]
  run -2 producer --redrive --dry-run --refusals saved.csv
  [[ $output == *"saved.csv: line 3: this row fits several refusals"* ]]
}

@test "a command in the wrong form names the right one, and keeps its exit status" {
  local expected typed form
  while IFS='|' read -r expected typed form; do
    # shellcheck disable=SC2086 # several words
    run "-$expected" --separate-stderr $typed
    [[ $stderr == *"$form"* ]] || fail "$typed: $stderr"
  done <<'END'
2|monitor retrying 1007|see monitor help retrying
1|monitor retry|`retrying`
1|monitor listen 9464|--listen
1|monitor pause 30m|--pause
1|monitor --retrying 1007|`monitor order ID`
2|monitor --redrive --order 1009|`producer --redrive`
1|monitor redrive|`producer --redrive`
2|tracker --pause 30m|`monitor --pause`
2|producer --preflight|`tracker --preflight`
2|monitor --unpause|--resume
2|monitor --unrefund 1007|--unclose
2|monitor --undismiss --order 1007|--reopen
2|producer redrive|`producer --redrive`
2|tracker preflight|`tracker --preflight`
2|tracker -s processor.no_answer=reject|processor.statuses
2|tracker -s processor.content_type=text/xml|processor.headers
2|tracker -s handler.kind=http|processor.kind
END
  [ ! -e tracker.events.actions ]
  event 3 retrying redrive >>tracker.events
  for typed in retrying redrive; do
    run -0 monitor "$typed"
    [[ $output != *"--$typed"* ]]
  done
}

@test "without the default journal, the monitor names the pattern for the others" {
  cp tracker.events a.events
  run --separate-stderr monitor check
  [[ $stderr != *--events* ]]
  mv tracker.events b.events
  run -3 --separate-stderr monitor check
  [[ $stderr == *"add --events '*.events'" ]]
  run -3 --separate-stderr monitor check c.events
  [[ $stderr != *--events* ]]
  mkdir a
  mv a.events a/tracker.events
  rm b.events
  run -1 monitor refused
  [[ $output == *"add --events '*/tracker.events'"* ]]
}

@test "a slip gets advice that fits it" {
  run -2 monitor 1007 --note called
  [ "$output" = 'monitor: --note needs --order before "1007": an ID alone only searches' ]
  same "help ID" "help order"
  run -1 monitor nobody
  [[ $output == *'set monitor.fields' ]]
  run -1 monitor nobody -s monitor.fields=Name=name
  [[ $output != *'set monitor.fields' ]]
  start_in_background out monitor refused --listen "127.0.0.1:$(reserve_port)"
  wait_for grep -q serving out
  grep -F '"refused" is treated as a journal file; see `monitor help refused`' out
}

@test "a route takes the last customer, and names the filters that it ignores in a header" {
  local port key=0123456789abcdef0123
  port=$(reserve_port)
  get() { curl -sS -D headers -b "order-monitor-$port=$key" "http://127.0.0.1:$port$1"; }
  ignored() { get "$1" >/dev/null && sed -n 's/^Ignored-Arguments: \(.*\)\r/\1/p' headers; }
  is_ready() { [ "$(get /list | jq .count)" = 3 ]; }
  MONITOR_PAGE_KEY=$key start_in_background out monitor --listen "127.0.0.1:$port"
  wait_for is_ready
  [ "$(get '/list?customer=muller&customer=Zoe%20Muller' | jq -r '.rows[].id')" = 1007 ]
  for route in /list /list.csv /overdue; do
    [ "$(ignored "$route?service=a&status=paid&like=b&service=c&unknown")" = 'service, like, unknown' ]
  done
  for route in '/refused?' '/refused?by=cause&' '/causes?' '/list.csv?refused&'; do
    [ "$(ignored "${route}service=a&overdue")" = overdue ]
  done
  for route in /services /routes /json /metrics; do
    [ "$(ignored "$route?status=paid")" = status ]
  done
  [ -z "$(ignored '/order?id=1007')" ]
}

@test "a route takes all its arguments, and refuses a value that makes no sense" {
  local port key=0123456789abcdef0123 address
  port=$(reserve_port)
  get() { curl -sS -b "order-monitor-$port=$key" "http://127.0.0.1:$port$1" "${@:2}"; }
  is_ready() { [ "$(get /list | jq .count)" = 3 ]; }
  ORDER_OVERDUE_AFTER=1m MONITOR_PAGE_KEY=$key start_in_background out monitor --listen "127.0.0.1:$port"
  wait_for is_ready
  [ "$(get "/list?$(printf 'id=%d&' {1..1500})" | jq .count)" = 2 ]
  for address in /{overdue,incidents,routes}?first={abc,,5x,1.5,-2,nan} /refused?by=service /list?id=1007%00x \
    /list?{open,overdue,refused}=false /list.csv?decimal_comma=0 /refused?open=no; do
    [ "$(get "$address" -o /dev/null -w '%{http_code}')" = 400 ] || fail "$address"
  done
  [[ $(get /overdue?first=abc) == *'or -1 for all'* ]]
  [ "$(get /overdue?first=1.0 | wc -l)" = 1 ]
  for address in /overdue?{first=-1,first=99999999999999999999999,open=true,by=service}; do
    [ "$(get "$address")" = "$(get /overdue)" ] || fail "$address"
  done
}

@test "without -c, the screen names the trace in its folder at once" {
  shows() { tmux -S tmux capture-pane -p | grep -q -e "$1"; }
  rm tracker.events
  touch trace.yaml
  tmux -S tmux -f /dev/null new-session -d -x 80 -y 24 "$ROOT/bin/monitor" 3>&-
  wait_for shows 'monitor -c trace.yaml'
}

teardown() {
  end_background
  "$ROOT/tests/support/close_tmux.sh" -S tmux
}

@test "an id with --json is the order, unless a file has that name" {
  same "1007 --json" "order 1007 --json"
  mv tracker.events other.events
  same "--json 1007 other.events" "order 1007 --json other.events"
  touch 1007
  monitor 1007 other.events --json | jq -e .health
}

@test "the words right after an action are its orders" {
  run -2 monitor --dismiss --note about 1009
  monitor --dismiss 1009 | grep '^1 refusal dismissed'
  monitor --reopen 1009 | grep '^1 refusal reopened'
  [ "$(monitor --close 1007 2026/17 --note refunded | grep -c ' closed')" -eq 2 ]
}

@test "the lists come as CSV, from the beginning of a local day" {
  monitor orders --csv >orders.csv
  [[ $(head -n 1 orders.csv) == *'"Order","Status","Since (UTC+00:00)"'* ]]
  [ "$(grep -c 'Zoe Muller\|zoe@shop' orders.csv)" -eq 2 ]
  ORDER_OVERDUE_AFTER=1m monitor overdue --csv | grep 'Zoe Muller.*"overdue"'
  [ "$(monitor overdue --csv | wc -l)" -eq 1 ]
  export TZ=UTC-12:30 # the events were yesterday at 23:30
  [ "$(monitor refused --csv --after today | wc -l)" -eq 1 ]
  monitor refused --csv --after yesterday >refused.csv
  monitor --dismiss --refusals refused.csv | grep '^1 refusal dismissed'
}

@test "an id as the screen has shortened it leads to its order" {
  event 3 8f3a0b12-77c1 muller >>tracker.events
  for typed in 8f3a…c1 8F3A...c1 8f3a.c1 …12-77c1; do
    run -1 monitor order "$typed"
    [[ $output == *8f3a0b12-77c1* ]]
  done
}

@test "a file that is not read is named, and the program still runs" {
  touch config.yml
  for program in monitor tracker producer; do
    run -0 --separate-stderr "$program" --print-config
    [ "$stderr" = "$program: config.yml is not read; rename it to config.yaml, or add -c config.yml" ]
  done
  run -0 --separate-stderr producer -c config.yml --input a --input b --print-config
  [[ $stderr == 'producer: --input "a" has no effect, '*' once for each file' ]]
}

@test "a printed command names the journal that a variable has set, and only one for people asks" {
  mv tracker.events outlet.events
  export TRACKER_EVENTS_FILE=outlet.events
  monitor refused --by-cause | grep -e 'producer --events outlet.events --redrive .* --with-earlier$'
  monitor refused --by-cause --json | jq -e '.redrive | endswith("--with-earlier")'
}
