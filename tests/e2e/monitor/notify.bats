#!/usr/bin/env bats
# monitor.notify_url, with a webhook on 127.0.0.1. Without Kafka.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/lines

setup() {
  export MONITOR_PAGE_KEY=0123456789abcdef
  cd "$BATS_TEST_TMPDIR" || return
  chat=$(reserve_port)
  start_in_background chat.out python3 "$ROOT/tests/support/chat_server.py" "$chat"
  wait_for connects "127.0.0.1:$chat"
  port=$(reserve_port)
  terminal=$BATS_TEST_TMPDIR/tmux
  export MONITOR_NOTIFY_URL=http://127.0.0.1:$chat/hooks/sesame MONITOR_NOTIFY_AFTER_SECONDS=1
  journal 9 1 >tracker.events
  export MONITOR_NOW # the lines stay fresh
  MONITOR_NOW=$(now_ms)
}

teardown() {
  "$ROOT/tests/support/close_tmux.sh" -S "$terminal"
  end_background
}

listen() {
  start_in_background out "$ROOT/bin/monitor" --listen "127.0.0.1:$port" "$@"
  listener=$started_pid
  wait_for grep -q serving out
}

health() {
  curl -sS --max-time 5 "http://127.0.0.1:$port/health?key=$MONITOR_PAGE_KEY"
}

health_has() { # TEXT
  health | grep -qF "$1"
}

screen_has() { # TEXT
  tmux -S "$terminal" capture-pane -p | grep -qF "$1"
}

log() { # LEVEL EVENT MESSAGE
  jq -nc --arg at "$(stamp "$((MONITOR_NOW - 1000))")" --arg level "$1" --arg event "$2" --arg message "$3" \
    '{timestamp: $at, level: $level, event: $event, message: $message, service: "order-tracker", metadata: {}}' >>tracker.log
}

stop_tracker() {
  log INFO tracker.stopped stopped
}

start_tracker() {
  log INFO tracker.started started
}

# bats test_tags=short
@test "an alarm and its end each send one message, and a renewed secret needs no restart" {
  echo "$MONITOR_NOTIFY_URL" >secret
  # shellcheck disable=SC2016 # a reference
  MONITOR_NOTIFY_URL='${file:secret}' listen -s monitor.contact='the night shift'
  stop_tracker
  wait_for has_lines messages 1
  echo "http://127.0.0.1:$chat/hooks/renewed" >secret
  start_tracker
  wait_for has_lines messages 2
  [ "$(jq -r '"\(.previous_verdict) \(.verdict)"' messages)" = $'OK CRIT\nCRIT OK' ]
  [ "$(cat requests)" = $'/hooks/sesame application/json\n/hooks/renewed application/json' ]
  [[ $(jq -rs '.[0].text' messages) == '🔴 `The tracker was stopped '*' UTC'*'` (CRIT)'*'Who helps: the night shift'*' `orders on '*'` is CRIT.' ]]
  [[ $(jq -rs '.[1].text' messages) == '🟢 `The tracker runs again` (OK)'*'` is OK after '*' of CRIT.' ]]
}

@test "no format has a word of an order's error, not even in its link, whereas --check has it" {
  local format count=0
  journal 200 1 | jq -c 'if .error then .error = "answered 422: the card of Mrs Doe is declined" else . end' >tracker.events
  MONITOR_NOW=$(now_ms)
  for format in slack teams google_chat discord; do
    start_in_background out "$ROOT/bin/monitor" --json --watch 60 -s "monitor.notify_format=$format" -s monitor.page_url=http://shop.example
    count=$((count + 1))
    wait_for has_lines messages "$count"
    kill_child "$started_pid"
  done
  [ "$(grep -c 'HTTP status 422.*shop.example/?refused.*response=422' messages)" -eq 4 ]
  run -1 grep -i -e doe -e declined messages
  [[ $("$ROOT/bin/monitor" --check) == *'Mrs Doe is declined'* ]]
}

@test "what a message quotes stays text: no mention, link or markup" {
  jq -nc --arg at "$(stamp "$((MONITOR_NOW - 1000))")" '{timestamp: $at, level: "ERROR", event: "log.reopen_failed", message: "failed",
    service: "order-tracker", error: "``` <!channel> @all <https://x.example|pay> [a](https://x.example) *b*\n# c", metadata: {}}' >tracker.log
  start_in_background out "$ROOT/bin/monitor" --json --watch 60
  wait_for has_lines messages 1
  python3 - <<'END'
import json
message = json.loads(open("messages").readline())
headline, code, rest = message["text"].split("```")
assert "!channel" in code and "[a](https://x.example)" in code and "channel" not in headline + rest, message
assert "<" not in message["text"] and "`" not in code and "\n# c" not in code, message
assert [block["text"]["type"] for block in message["blocks"]] == ["plain_text"] * 3, message
assert message["blocks"][1]["text"]["text"] == code.strip(), message
END
}

@test "a failure is shown without the secret, and tried again; one message then has all news" {
  echo 404 >answer
  stop_tracker
  listen
  wait_for has_lines requests 2
  start_tracker
  wait_for health_has 'Messages to monitor.notify_url are not delivered: the server answers 404'
  health >>out
  wait_for has_lines requests 4
  rm answer
  wait_for grep -q 'the message is delivered' out
  [ "$(jq -r .verdict messages)" = OK ]
  grep -q 'The tracker runs again.*1 earlier message could not be delivered' messages
  [ "$(grep -c 'answers 404.*; trying again' out)" = 1 ]
  run -1 health_has notify_url
  "$ROOT/bin/monitor" --print-config >>out
  grep -qF 'notify_url: "********"' out
  run -1 grep sesame out
}

@test "a webhook that hangs holds up neither the server nor its end" {
  echo hang >answer
  stop_tracker
  listen
  wait_for has_lines requests 1
  start_tracker
  wait_for health_has 'OK '
  run -1 grep 'trying again' out # the request is still on its way
  kill "$listener"
  wait "$listener"
}

@test "the screen sends messages too, and shows a failure next to the alarm" {
  echo 500 >answer
  stop_tracker
  tmux -S "$terminal" -f /dev/null new-session -d -x 100 -y 30 "exec '$ROOT/bin/monitor'"
  wait_for screen_has 'not delivered: the server answers 500'
  rm answer
  wait_for has_lines messages 1
}

@test "a wrong URL stops a server at its start, without being shown; a single report ignores the setting" {
  export MONITOR_NOTIFY_URL=127.0.0.1/hooks/sesame
  run -2 "$ROOT/bin/monitor" --listen "127.0.0.1:$port"
  [ "$output" = 'monitor: monitor.notify_url: not a URL (allowed: https://host/path, http://host/path)' ]
  run -2 "$ROOT/bin/monitor" --metrics --watch 1
  run -0 "$ROOT/bin/monitor" --check
}

@test "--test-message prints the chat's answer without the secret, and fails if the chat refuses" {
  run -0 "$ROOT/bin/monitor" --test-message -s monitor.notify_format=discord -s monitor.page_url=http://shop.example
  [ "$output" = 'The chat answers 200: /hooks/********?wait=********' ]
  [[ $(jq -r .content messages) == *'This is a test message'*'(http://shop.example/)'* ]]
  echo 404 >answer
  run -1 --separate-stderr "$ROOT/bin/monitor" --test-message
  [ "$output" = 'The chat answers 404: /hooks/********' ]
  [[ $stderr == 'monitor: monitor.notify_url: the server answers 404; '* ]]
  MONITOR_NOTIFY_URL='' run -2 "$ROOT/bin/monitor" --test-message
  [[ $output == *'set monitor.notify_url'* ]]
}

@test "the page's address is refused with a key or a login, which the error does not repeat" {
  for url in 'http://shop.example/?key=sesame' http://anna:sesame@shop.example/ 'http://shop.example/|sesame>'; do
    run -2 "$ROOT/bin/monitor" --test-message -s "monitor.page_url=$url"
    [[ $output == *'is not a valid URL for the web UI'* && $output != *sesame* ]] || fail "$output"
  done
  [ ! -e requests ]
}
