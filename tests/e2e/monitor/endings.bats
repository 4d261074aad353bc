#!/usr/bin/env bats
# How orders end: monitor --routes, --ending and --confirm, and what they do to the settings file. Without Kafka.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

# lines TYPE: reads "ID TOPIC:STATUS ..." for each order, and prints the lines of a journal.
lines() {
  awk -v type="$1" '{
    for (i = 2; i <= NF; i++) {
      split($i, step, ":")
      printf "{\"timestamp\":\"2026-12-23T08:%02d:00.000Z\",\"event_type\":\"%s\",\"kafka_topic\":\"%s\",", n++, type, step[1]
      printf "\"kafka_partition\":0,\"kafka_offset\":%d,\"deserialized\":true,", offset[step[1]]++
      printf "%s\"order_id\":\"%s\",\"order_status\":\"%s\"}\n", type ~ /trace/ ? "" : "\"outcome\":\"processed\",", $1, step[2]
    }
  }'
}

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  export TZ=UTC MONITOR_NOW=1798027200000 PATH=$ROOT/bin:$PATH # 2026-12-23 12:00:00
  lines trace.record >trace.events <<'END'
1 orders:created stock:reserved orders:approved
2 orders:created stock:reserved orders:approved
3 orders:created stock:reserved orders:approved
4 orders:created stock:depleted
5 orders:created stock:depleted
a=b orders:created stock:reserved
END
  cat >trace.yaml <<'END'
# Café 😀
trace:
  endings: guessed  # until somebody has looked
  topics:
    orders: {done: [approved]}
    stock:
      done: [depleted]  # 2 of 2 orders stop here

# Left out, because they are empty: returns
END
  cp trace.yaml before
  sed 's/done: \[depleted\]\(.*\)/done: []\1\n      failed: [depleted]/' before >after
}

# confirmed FILE: prints what --confirm makes of these settings.
confirmed() {
  sed '/endings/d; /^$/i\  confirmed_statuses:\n    orders: [approved, created]\n    stock: [depleted, reserved]' "$1"
}

ask() {
  monitor -c trace.yaml "$@"
}

@test "the owner sees the routes, corrects one, and confirms them" {
  diff - <(ask --routes) <<'END'
orders  ending  examples  route
     3  done    1 2 3     created > reserved > approved
     2  done    4 5       created > depleted
     1  open    'a=b'     created > reserved

These endings are guesses. Check in your shop how the example orders really ended.
If a row is wrong:  monitor -c trace.yaml --ending ORDER=done, =failed or =open
If all are right:   monitor -c trace.yaml --confirm
END
  run -0 ask --ending 5=failed --ending a=b=open
  [[ $output == *'failed: [depleted]'*'2 orders have changed their ending'*Restart* ]]
  cmp trace.yaml after
  ask --routes --json | jq -e '(.is_confirmed | not) and (.routes[1] | [.orders, .ending, .examples, .steps[1].topic]) ==
    [2, "failed", ["4", "5"], "stock"]'
  ask --orders --json | jq -e '[.done, .endings.done, .endings.failed, .endings.open] == [3, 3, 2, 1]'
  ask --orders --csv | grep '^"4",.*,"failed",'
  ask --sql "SELECT ending FROM orders WHERE id = '4'" | grep -x failed
  ask --metrics | grep -Fx 'order_tracker_finished_orders{ending="failed"} 2'
  ask --ending 4=failed | grep already
  ask --confirm | grep -E '2  failed +4 5 +created > depleted'
  confirmed after | cmp - trace.yaml
  ask --confirm | grep already
}

@test "a status that comes after the confirmation waits for the owner" {
  endings() { ask --orders --json | jq -c '.endings | [.open, .done, .failed]'; }
  notes() { ask --json | jq -r '.notes[] | select(.note == "shop_changed") | .text'; }
  ask --confirm
  printf '%s\n' '6 stock:COMPLETED' '7 stock:Cancelled' '8 stock:FINISHED' | lines trace.record |
    sed 's/offset":/&10/' >>trace.events
  [ "$(endings)" = '[3,5,1]' ]
  notes | grep '"COMPLETED" is new on stock.*2 more'
  run -0 ask --routes
  [[ $output == *'COMPLETED on stock, as in the open order 6'*--confirm* ]]
  ask --routes --json | jq -e '.is_confirmed and .has_new_statuses and ([.routes[].steps[] | select(.is_new)] | length) == 3'
  ask --ending 8=done | grep -e --confirm
  notes | grep '1 more'
  ask --confirm | grep 'COMPLETED on stock leaves its orders open'
  [ "$(endings)" = '[2,6,1]' ]
  [ -z "$(notes)" ]
  grep -F 'stock: [depleted, reserved, COMPLETED, Cancelled, FINISHED]' trace.yaml
  ask --print-config | grep -A1 confirmed_statuses | grep -F 'orders: [approved, created]'
}

@test "--confirm lists no statuses that come from a wrong path" {
  seq 100 200 | sed 's/.*/& stock:id&/' | lines trace.record | sed 's/T08:[0-9]*/T09:00/; s/offset":/&10/' >>trace.events
  ask --ending 4=failed --confirm | grep 'stock has more than 100 statuses'
  grep -E "stock: \[.\*.\]" trace.yaml
  ask --confirm | grep already
}

@test "settings without guesses get their statuses if they can be written, and are confirmed anyway" {
  sed -i /endings/d trace.yaml
  run -0 monitor -c <(cat trace.yaml) --confirm
  [[ $output == *'could not be saved'*'orders: [approved, created]'* && $output == *'not a regular file'* ]]
  ask --confirm
  confirmed before | cmp - trace.yaml
}

@test "until they are confirmed, the endings are called guesses, without an alarm" {
  views() { ask --orders && ask --overdue && ask --once --size 120x42; }
  [ "$(views 2>&1 | grep -c 'are guesses')" = 3 ]
  verdict=$(ask --check || :)
  ask --confirm
  [ "$(views 2>&1 | grep -c guess)" = 0 ]
  [ "$(ask --check)" = "$verdict" ]
}

@test "a correction that is refused says why, and changes nothing" {
  run -1 ask --ending a=b=done --confirm
  [[ $output == *'3 of its 4 orders go on'*'done: [depleted, reserved]'*'1 order would change'*"1  done    'a=b'"*--force* ]]
  run -1 ask --ending 4=done --ending 5=failed --force
  [[ $output == *'done    4  created > depleted'*'failed  5  created > depleted'*'they are empty: returns'* ]]
  run -1 ask --ending 4=failed --ending 44=failed
  [[ $output == *'44: No order has this id'* ]]
  for wrong in '--ending 4' '--ending =done' '--ending 4=closed' --force '--routes --confirm' '--ending 4=open --since 1h'; do
    # shellcheck disable=SC2086
    run -2 ask $wrong
  done
  run -2 monitor trace.events --ending 4=failed
  cmp trace.yaml before
  ask --ending a=b=done --force | grep '1 order has changed'
}

@test "a slip in --ending is named" {
  run -2 ask --ending 1=done 4=open
  [[ $output == *'4=open: each order needs its own --ending'* ]]
  run -2 ask --ending 1=done,4=failed
  [[ $output == *'its own --ending'* ]]
  run -2 ask --ending 1=done --ending 1=failed
  [[ $output == *'only one ending'* ]]
  echo '8216858f returns:asked' | lines trace.record >>trace.events
  run -1 ask --ending 8216858=done
  [[ $output == *'Similar to 8216858: 8216858f'* ]]
}

@test "without orders, there is nothing to show or to confirm" {
  : >trace.events
  run -1 ask --confirm
  [[ $output == *'nothing to confirm'* ]]
  rm trace.events
  for option in --routes --confirm --ending=1=done; do
    run -1 ask "$option"
    [[ $output == *'trace.events not found'*'start the tracker'* ]]
  done
  cmp trace.yaml before
}

@test "a listed status that no record has had gets a warning" {
  sed -i 's/approved/APPROVED, aproved, delivered, reserved/' trace.yaml
  ORDER_FAILED='lots, depleted' run -0 --separate-stderr ask --routes --json
  [[ $stderr == *'orders.done lists aproved'*'lists reserved'*'order.failed lists lots'* ]]
  [ "$(grep -c spelling <<<"$stderr")" = 3 ]
}

@test "an order that was closed by hand is on no route" {
  ask --close --order a=b --note 'picked up'
  ask --routes | grep -E '^ +1  closed +\(by hand'
  run -1 ask --ending a=b=done --force
  [[ $output == *--unclose* ]]
}

@test "the settings become UTF-8, and keep their line ends, mode, owner and link" {
  as_on_windows() { sed 's/$/\r/' "$1"; }
  mkdir etc && ln -sf etc/real.yaml trace.yaml
  for encoding in UTF-8 UTF-16LE UTF-16BE; do
    as_on_windows before | sed '1s/^/\xef\xbb\xbf/' | iconv -f UTF-8 -t "$encoding" >etc/real.yaml
    chmod 640 etc/real.yaml
    [ "$UID" != 0 ] || chown 1:2 etc/real.yaml
    rights=$(stat -c %a:%u:%g etc/real.yaml)
    ask --ending 4=failed
    as_on_windows after | cmp - etc/real.yaml
    ask --confirm
    as_on_windows <(confirmed after) | cmp - etc/real.yaml
    [ "$(stat -c %a:%u:%g etc/*)" = "$rights" ]
  done
}

@test "if the settings cannot be written, the lines are printed, and no password with them" {
  echo '{kafka: {properties: {sasl.password: hush}}, trace: {topics: {orders: &same {done: [approved]}, stock: *same}}}' >alias.yaml
  run -1 monitor -c alias.yaml --ending 4=failed
  [[ $output == *$'    stock:\n      failed: [depleted]\n'*'alias.yaml was not changed: an alias'* && $output != *hush* ]]
  run -1 monitor -c <(cat before) --ending 4=failed
  [[ $output == *'failed: [depleted]'*'not a regular file'* ]]
  run -1 bash -c 'trap "" XFSZ; ulimit -f 0; monitor -c trace.yaml --confirm'
  [[ $output == *yourself*'too large'* ]]
  cat trace.yaml* | cmp - before
}

@test "two corrections at once both stay in the file" {
  ask --ending 4=failed &
  ask --ending 1=failed
  wait $!
  ask --orders --json | jq -e '.endings.failed == 5'
}

@test "a tracker's endings go into the section order" {
  printf '%s\n' '1 s:new s:shipped' '2 s:new s:completed' '3 s:new s:cancelled' | lines message.received >tracker.events
  run -1 monitor --ending 1=done
  [[ $output == *$'order:\n  done: [shipped]'*'no settings file'* ]]
  cp "$ROOT/config.yaml.example" config.yaml
  ORDER_DONE=sent run -1 monitor --ending 1=done
  [[ $output == *ORDER_DONE* ]]
  monitor --ending 1=done --ending 2=open
  monitor --routes --json | jq -e '.is_confirmed and [.routes[].ending] == ["done", "open", "failed"]'
}
