#!/usr/bin/env bats
# The shop's own fields in the search, the lists and SQL. Without Kafka; selection.bats has --field in a redrive.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

export MONITOR_FIELDS='Name=name, Provider=provider, Reason=reason'

# Of 80 orders, every fourth is paid with Sunpay. These are refused up to SO-1040, and cancelled after it.
setup() {
  cd "$BATS_TEST_TMPDIR" || return
  PYTHONPATH=$ROOT/tests/support python3 -B - <<'END'
import shop, time
old, new, at = shop.Journal("tracker.events.1"), shop.Journal(), time.time() - 1000
new.ends = old.ends
old.traced(at, "orders", {"id": "SO-1004", "status": "created", "name": "Zoë Quärnström"})
for n in range(1001, 1081):
    order = {"id": f"SO-{n}", "status": "paid", "name": f"Inês {n % 3}", "provider": "Northpay" if n % 4 else "Sunpay"}
    new.traced(at + n - 1000, "orders", order, "billing", "timeout" if n % 4 == 0 and n <= 1040 else "")
    if n % 4 == 0 and n > 1040:
        new.traced(at + n - 1000, "orders", order | {"status": "cancelled", "reason": "no answer"})
END
}

monitor() {
  "$ROOT/bin/monitor" "$@"
}

@test "a near match is a suggestion, and no command acts on it" {
  run -1 --separate-stderr monitor --order quarnstrom
  [ -z "$output" ]
  [[ $stderr == *"SO-1004  paid "*"Name Zoë Quärnström"* ]]
  run -1 --separate-stderr monitor --order 004 --json
  [ -z "$output" ]
  run -1 monitor --close --order quarnstrom --note refunded
  run ! monitor --dismiss --order 004
  [ "$(monitor --sql 'SELECT count(*) AS n FROM actions' --json | jq .n)" -eq 0 ]
}

@test "a list takes thousands of values of a field" {
  run -0 --separate-stderr monitor --orders --field=Provider=pay{1..3000} --field=provider=SUNPAY --field='Name=Inês 0'
  [ "${#lines[@]}" -eq 7 ]
}

@test "the list of fields may have pasted blanks, and the name of a member may have one" {
  MONITOR_FIELDS=$'Name=name,\xc2\xa0Provider\xc2\xa0=\xc2\xa0provider\xe2\x80\x8b' run -0 --separate-stderr \
    monitor --orders --field Provider=Sunpay
  [ "${#lines[@]}" -eq 20 ]
  sed -i $'s/"provider"/"\xef\xbb\xbfprovider"/g' tracker.events
  MONITOR_FIELDS=$'Provider=\xef\xbb\xbfprovider' run -0 --separate-stderr monitor --orders --field Provider=Sunpay
  [ "${#lines[@]}" -eq 20 ]
}

@test "the story has the reason, and the lists say what their orders have in common" {
  run -0 monitor --order SO-1044
  [[ $output == *" cancelled "*"reason: no answer"* ]]
  run -0 monitor --refused --by-cause
  [[ $output == *"in common   Provider is Sunpay in 10 of 10, and in "* ]]
  monitor --refused --by-cause --json | jq -e '.common[0] | .field == "Provider" and .count == 10'
  run -0 --separate-stderr monitor --orders --status cancelled
  [ "${#lines[@]}" -eq 10 ]
  [[ $stderr == *"In common: Provider is Sunpay"* ]]
}

@test "--field selects refusals and orders, and SQL has each value" {
  [ "$(monitor --refused --json --field 'name=Inês 0' --field 'Name=Inês 1' --field provider=sunpay | wc -l)" -eq 6 ]
  [ "$(monitor --refused --json --field 'Name=Inês 0' --field Provider=Northpay | wc -l)" -eq 0 ]
  [ "$(monitor --orders --status cancelled --field 'Name=Inês 0' --field 'Name=Inês 1' --field provider=sunpay | wc -l)" -eq 7 ]
  monitor --dismiss --field 'Name=Zoë Quärnström'
  [ "$(monitor --refused --json | jq -r 'select(.open | not) | .id')" = SO-1004 ]
  monitor --json --sql "SELECT value, is_latest FROM fields WHERE order_id = 'SO-1004' AND name = 'Name' ORDER BY 1" |
    jq -es '. == [{value: "Inês 2", is_latest: 1}, {value: "Zoë Quärnström", is_latest: 0}]'
}

@test "a filter that can select nothing is an error" {
  run -2 monitor --refused --field Land=FR
  [[ $output == *"monitor.fields has Name, Provider, Reason"* ]]
  run -2 monitor --dismiss --field Name=
  run -2 monitor --refused --field "Name=$(printf %0256d 1)"
  [[ $output == *"255 bytes"* ]]
  MONITOR_FIELDS=Country=country run -1 monitor --refused --field Country=FR
  [[ $output == *"Country cannot be searched"*tracker.events_payload* ]]
}

@test "the values of a deleted journal file leave all stores, also in their folded form" {
  MONITOR_FIELDS=Name=name monitor --index
  monitor --index
  [ "$(grep -rl quarnstrom "$CACHE_DIRECTORY" | wc -l)" -ge 2 ]
  rm tracker.events.1
  run -1 monitor --order quarnstrom
  [[ $output != *SO-1004* ]]
  run -1 grep -rl rnstr "$CACHE_DIRECTORY"
}

@test "the fields on the page, in a browser" {
  command -v chromium-headless-shell >/dev/null || skip "chromium-headless-shell is not installed"
  command -v npm >/dev/null || skip "npm is not installed"
  "$ROOT/tests/support/npm_install.sh" "$ROOT/tests/e2e/monitor/page"
  PYTHONDONTWRITEBYTECODE=1 WAIT_SECONDS=$WAIT_SECONDS "$ROOT/tests/e2e/monitor/page/test_fields.py" --failfast
}
