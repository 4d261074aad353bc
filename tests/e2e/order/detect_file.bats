#!/usr/bin/env bats
# `tracker --detect --input` proposes settings from a file, without Kafka.

bats_require_minimum_version 1.5.0
load ../../support/common

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  export KAFKA_BROKER=127.0.0.1:1
  jq -nc 'range(4) as $n | ("created", "paid") | {orderId: "A-\($n)", status: ., total: 9.5, name: "Zoë"}' >orders.jsonl
}

detect() {
  "$ROOT/bin/tracker" --detect --input "$@"
}

@test "each form of a file gives the same settings, whatever the old settings say" {
  detect orders.jsonl >config.yaml
  grep -x '# The first 8 records of the file orders.jsonl' config.yaml
  grep '^  id_path: orderId$' config.yaml
  grep '^  status_path: status$' config.yaml
  "$ROOT/bin/tracker" --print-config >/dev/null
  tail -n +2 config.yaml >wanted
  jq -s . orders.jsonl >array.json
  jq . orders.jsonl >indented.json
  sed 's/$/\r/' array.json | iconv -f UTF-8 -t UTF-16 >windows.json
  for file in array.json indented.json windows.json orders.jsonl; do
    detect "$file" -s order.format=bytes | tail -n +2 | diff wanted -
    detect - < <(cat "$file") | tail -n +2 | diff wanted -
  done
  cp config.yaml before
  run ! bash -c "\"$ROOT/bin/tracker\" --detect --input orders.jsonl >>config.yaml"
  cmp before config.yaml
}

@test "a file that the producer refuses is refused with the same words, and no advice sends it" {
  local producer_says
  printf 'orderId,status\nA-1,paid\n' >table.csv
  jq -s . orders.jsonl | head -n -3 >cut.json
  iconv -f UTF-8 -t LATIN1 orders.jsonl >latin.jsonl
  jq -s '{orders: .}' orders.jsonl >list.json
  jq -s '{count: 8, orders: .}' orders.jsonl >export.json
  jq -sc '[{count: 8, data: {orders: .}}]' orders.jsonl >pages.json
  for file in table.csv cut.json latin.jsonl list.json export.json pages.json missing.json; do
    run ! "$ROOT/bin/producer" --input "$file" -s order.format=json -s order.id_path=orderId
    producer_says=${output#producer: }
    producer_says=${producer_says/| producer --input/| tracker --detect --input}
    run ! detect "$file"
    [ "$output" = "tracker: $producer_says" ] || fail "$output, but $producer_says"
  done
}

@test "lines that are no orders are named, and never lead to the format bytes" {
  echo '{oops' >>orders.jsonl
  run -0 --separate-stderr detect orders.jsonl
  [[ $stderr == 'tracker: 1 of 9 lines are not orders, the first is line 9: '* ]]
  [[ $output == *'format: json'* ]]
  seq 20 >>orders.jsonl
  : >empty.json
  for file in orders.jsonl empty.json; do
    run -1 --separate-stderr detect "$file"
    [[ -z $output && $stderr == "tracker: $file: "* ]]
  done
}

@test "a single object gets a warning, and an endless pipe is read up to the size of the sample" {
  jq -s '{id: "export-1", rows: .}' orders.jsonl >export.json
  run -0 --separate-stderr detect export.json
  [[ $stderr == *'only one object'* ]]
  run -0 detect - < <(yes '{"orderId": "A-1"}' 3>&-)
  [ "${lines[0]}" = '# The first 1000 records of standard input' ]
}

@test "--input needs --detect" {
  run -2 "$ROOT/bin/tracker" --input orders.jsonl
  [[ $output == *'needs --detect'* ]]
  run -2 detect orders.jsonl --discover
}

# export_rows ITEMS: 40 orders as in Shopify's export. ITEMS is a jq expression for the number of items of order `.`.
export_rows() {
  jq -nc "range(40) as \$n | range(\$n | $1) as \$item"' |
    {Name: "#\(1001 + $n)", Email: "c\($n / 2 | floor)@example.com"} +
    ({"Financial Status": (if $n % 8 == 0 then "refunded" else "paid" end), Currency: "EUR", Total: (if $n == 5 then "" else "\($n).50" end), Id: "50\($n)"} |
      if $item > 0 then map_values("") else . end) +
    {"Lineitem quantity": "1", "Lineitem price": "5.25", "Lineitem fulfillment status": "pending"}' >rows.jsonl
}

@test "an export with a row for each item gets the columns of its orders, whether few or most have several items" {
  local items
  for items in '1 + . % 4:100' 'if . == 7 then 3 else 1 end:42'; do
    export_rows "${items%:*}"
    run -0 "$ROOT/bin/tracker" --detect --input rows.jsonl
    [[ $output == *"These ${items##*:} rows make 40 orders"* ]]
    [[ $output == *'id_path: Name'*'status_path: Financial Status'*'total_path: Total'*'currency_path: Currency'* ]]
  done
}

@test "events that follow each other are not taken for the rows of items" {
  jq -nc 'range(30) as $n | ("created", "paid", "shipped") |
    {id: $n, status: ., product_id: 7} + if . == "created" then {total: 5} else {} end' >rows.jsonl
  run -0 "$ROOT/bin/tracker" --detect --input rows.jsonl
  [[ $output == *'total_path: total'* && $output != *rows\ make* ]]
}

@test "an id that the settings have is kept if the records have it" {
  printf '{"folio": "F-%s", "beleg": "R-%s", "status": "paid"}\n' 1 1 2 2 3 3 >rows.jsonl
  run -1 "$ROOT/bin/tracker" --detect --input rows.jsonl -s order.id_path=missing
  run -0 "$ROOT/bin/tracker" --detect --input rows.jsonl -s 'order.id_path=$.beleg'
  [[ $output == *$'\n  id_path: beleg\n'* && $output != *rows\ make* ]]
}
