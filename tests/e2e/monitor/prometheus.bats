#!/usr/bin/env bats
# A real Prometheus scrapes monitor --listen. The alerts of deploy/ fire if something is wrong, and only then. Each
# query of the dashboard returns data.

# bats and the helpers set the variables that shellcheck reports as unset; jq uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

ALERTS=$ROOT/deploy/prometheus/alerts.yml
DASHBOARD=$ROOT/deploy/grafana/order-tracker.json

# start_prometheus: scrapes the monitor once a second. Removes `for` from the alerts; promtool tests these delays.
start_prometheus() {
  port=$(reserve_port)
  web=$(reserve_port)
  start_in_background monitor.out "$ROOT/bin/monitor" --listen "$port"
  monitor=$started_pid
  sed '/^ *for: /d' "$ALERTS" >alerts.yml
  cat >prometheus.yml <<END
global: { scrape_interval: 1s, evaluation_interval: 1s }
rule_files: [alerts.yml]
scrape_configs:
  - job_name: order-tracker
    static_configs: [{ targets: ["127.0.0.1:$port"] }]
END
  start_in_background prometheus.out prometheus --config.file=prometheus.yml --storage.tsdb.path=data \
    --web.listen-address="127.0.0.1:$web" --log.level=warn
}

# ask QUERY: prints the result of an instant query as JSON.
ask() {
  curl -sS --max-time 30 "http://127.0.0.1:$web/api/v1/query" --data-urlencode "query=$1" |
    jq -ce 'select(.status == "success") | .data.result'
}

fires() { # ALERT
  ask "ALERTS{alertname=\"$1\", alertstate=\"firing\"}" 2>/dev/null | jq -e 'length > 0' >/dev/null
}

is_calm() { # no alert fires
  [ "$(ask 'ALERTS{alertstate="firing"}')" = '[]' ]
}

has_data() { # QUERY
  ask "$1" 2>/dev/null | jq -e 'length > 0' >/dev/null
}

# queries: prints those of the dashboard, one per line, as Grafana would send them.
queries() {
  jq -r '.panels[].targets[].expr' "$DASHBOARD" | sed 's/\$__rate_interval/30s/g; s/\$instance/.*/g'
}

@test "promtool takes the alerts, and each fires for its error, after its time and not before" {
  promtool check rules "$ALERTS"
  promtool test rules "$ROOT/tests/e2e/monitor/alerts_test.yml"
  sed -n 's/^ *- alert: //p' "$ALERTS" | while read -r alert; do
    grep -q "alertname=\"$alert\"" "$ROOT/tests/e2e/monitor/alerts_test.yml" || fail "$alert has no test"
  done
}

@test "alerts and dashboard name only metrics and labels that the monitor has" {
  make_topics 1
  produce -n 10
  drain -s tracker.metrics_interval_seconds=1
  "$ROOT/bin/monitor" --metrics | sed -n 's/^# HELP \([a-z_]*\) .*/\1/p' | sed 's/_total$//' | sort >families
  { queries && cat "$ALERTS" && jq -r '.templating.list[].definition // empty' "$DASHBOARD"; } |
    grep -o 'order_tracker_[a-z_]*' | sed 's/_\(total\|bucket\|sum\|count\)$//' | sort -u >used
  [ "$(wc -l <used)" -ge 12 ]
  echo '{"timestamp":"2026-11-22T10:00:00.000Z","event_type":"trace.topics","topics":[]}' >trace.events
  "$ROOT/bin/monitor" --metrics trace.events | sed -n 's/^# HELP \([a-z_]*\) .*/\1/p' | sort -u - families >known
  [ -z "$(comm -13 known used)" ] || fail "unknown: $(comm -13 known used)"
  [ "$(comm -23 families used)" = "" ] || fail "on no panel and in no alert: $(comm -23 families used)"
  [ "$(queries | wc -l)" -ge 20 ]
}

@test "the dashboard counts an order once beside a watcher, and shows a watcher that is alone" {
  local lag
  lag=$(queries | grep '^sum(order_tracker_partition_lag_records')
  jq -n --arg lag "$lag" '
    def host($name; $watching; $lag): [
      {series: "order_tracker_watching{instance=\"\($name)\"}", values: $watching},
      {series: "order_tracker_partition_lag_records{instance=\"\($name)\"}", values: $lag}];
    def shows($value): [{expr: $lag, eval_time: "0m", exp_samples: [{labels: "{}", value: $value}]}];
    {tests: [
      {interval: "1m", input_series: (host("a"; "0"; "3") + host("b"; "0"; "4") + host("w"; "1"; "8")), promql_expr_test: shows(7)},
      {interval: "1m", input_series: host("w"; "1"; "8"), promql_expr_test: shows(8)}]}' >dashboard.yml
  promtool test rules dashboard.yml
}

@test "the dashboard has retrying orders on top, counts no watcher as a tracker, and lets no UNKNOWN hide an alarm" {
  jq '
    def series($name; $labels; $values): ["a", "b", "w"] | to_entries[] |
      {series: "order_tracker_\($name){instance=\"\(.value)\"\($labels)}", values: "\($values[.key])"};
    def shows($title; $target; $samples): [.panels[] | select(.title == $title)][0].targets[$target].expr |
      {expr: gsub("\\$instance"; ".*"), exp_samples: [$samples | to_entries[] | {labels: "{\(.key)}", value}]};
    {tests: [{interval: "1m",
      input_series: [series("watching"; ""; [0, 0, 1]), series("up"; ""; [1, 0, 1]),
        series("retrying_orders"; ""; [400, 51, 451]), series("hold"; ", reason=\"failing\""; [1, 1, 1]),
        series("health"; ", rule=\"dlq\""; [3, 2, 1]), series("health"; ", rule=\"disk\""; [3, 1, 0]),
        series("health"; ", rule=\"reader\""; [3, 0, 0])],
      promql_expr_test: [(.panels |= map(select(.gridPos.y == 0)) | shows("Retrying"; 0; {"": 451})),
        shows("Trackers running"; 0; {"": 1}), shows("Trackers running"; 1; {"": 2}),
        shows("Why orders are held"; 0; {"reason=\"failing\"": 2}),
        shows("Health"; 0; {"rule=\"dlq\"": 2, "rule=\"disk\"": 1, "rule=\"reader\"": 3})]}]}' "$DASHBOARD" >dashboard.yml
  promtool test rules dashboard.yml
}

@test "with the route of the manual, a real Alertmanager makes one page of a group's outage" {
  local address
  address=127.0.0.1:$(reserve_port)
  sed -n '/^route:/,/^```/p' "$ROOT/docs/reference/deployment.md" | sed '$d' >alertmanager.yml
  amtool check-config alertmanager.yml
  start_in_background alertmanager.out prometheus-alertmanager --config.file=alertmanager.yml --storage.path=data \
    --web.listen-address="$address" --cluster.listen-address=
  raise() { amtool --alertmanager.url="http://$address" alert add "$@"; }
  has_groups() {
    [ "$(curl -sS "http://$address/api/v2/alerts/groups" | jq -c 'map([.receiver.name, (.alerts | length)]) | sort')" = "$1" ]
  }
  wait_for raise OrderTrackerProcessorUnavailable severity=page job=order-tracker instance=a
  raise OrderTrackerDown severity=page job=order-tracker instance=b
  raise OrderTrackerProcessorUnavailable severity=page job=order-watch instance=w
  raise OrderServiceStuck severity=page job=order-trace instance=t
  raise OrderTrackerOrdersRetrying severity=ticket job=order-tracker instance=a
  raise OrderTrackerOrdersRetrying severity=ticket job=order-watch instance=w
  wait_for has_groups '[["pager",1],["pager",3],["tickets",2]]'
}

@test "each panel about services has data for the services of a trace" {
  python3 "$ROOT/tests/support/shop.py" trace 1 200
  "$ROOT/bin/monitor" --metrics | grep '^order_tracker_service_' >samples
  queries | grep order_tracker_service_ >asked
  [ "$(wc -l <asked)" -ge 5 ]
  jq -n --rawfile samples samples --rawfile asked asked '
    def lines: split("\n")[:-1][];
    {tests: [{interval: "1m",
      input_series: [$samples | lines | split(" ") | {series: .[0], values: .[1]}],
      promql_expr_test: [$asked | lines | {expr: "group(count by (service) (\(.)) unless on (service) vector(0))",
        eval_time: "0m", exp_samples: [{labels: "{}", value: 1}]}]}]}' >dashboard.yml
  promtool test rules dashboard.yml
}

@test "a real Prometheus: every query has data; alerts fire for failing orders, a stopped Kafka, a killed tracker" {
  own_kafka
  export MONITOR_LATENCY_WARN_MS=600000 MONITOR_LATENCY_CRIT_MS=600000 # a slow machine must not alarm
  make_topics 2
  start_prometheus
  start_tracker -s tracker.metrics_interval_seconds=1
  produce -n 200
  wait_for has_lines "$journal" 200
  wait_for has_data 'order_tracker_partition_lag_records == 0'
  wait_for has_data 'order_tracker_up == 1'
  wait_for is_calm || fail "$(ask ALERTS)"
  produce -n 200 --invalid-rate 0.5
  wait_for fires OrderTrackerOrdersFail
  while read -r query; do
    wait_for has_data "$query"
  done < <(queries | grep -v order_tracker_service_)
  wait_for fires OrderTrackerUnhealthy
  kill_kafka
  wait_for fires OrderTrackerKafkaUnavailable
  ! fires OrderTrackerDown || fail "$(ask ALERTS)"
  kill -KILL "$tracker"
  wait_for fires OrderTrackerDown
  curl -sS "http://127.0.0.1:$web/api/v1/alerts" >alerts
  jq -e '.data.alerts | length >= 3' alerts
  ! grep 'error expanding' alerts || fail "a text has an error"
  kill -TERM "$monitor"
  wait_for fires OrderMonitorDown
}
