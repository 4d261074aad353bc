#!/usr/bin/env bats
# The manifests in deploy/kubernetes are safe as they are. A tracker runs as a process with the settings, the variables
# and the probe of its pod. image.bats checks the manifests against the schemas of Kubernetes.

# bats and the helpers set the variables that shellcheck reports as unset; jq uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

# manifest NAME: prints each object of that file as JSON.
manifest() {
  /usr/bin/python3 -c 'import json, sys, yaml
for document in yaml.safe_load_all(sys.stdin):
    print(json.dumps(document))' <"$ROOT/deploy/kubernetes/$1.yaml"
}

# each_container_has CONDITION: the condition is for jq. It sees the container, $variables and the $pod.
each_container_has() {
  local name
  for name in order-tracker watch trace; do
    manifest "$name" | jq -es '.[-1].spec.template.spec as $pod | $pod.containers |
      all((.env | from_entries) as $variables | '"$1)" || fail "not in $name.yaml: $1"
  done
}

# enter_pod: makes the test's folder that of a tracker's pod. Sets the arrays `command` and `probe`.
enter_pod() {
  local variables
  manifest order-tracker | sed -E "s:/(etc|var/lib)/order-tracker:$PWD:g" >objects
  jq -r '.data // empty | .["order-tracker.yaml"]' objects >order-tracker.yaml
  jq '.spec.template.spec.containers[0] // empty' objects >container
  mapfile -t command < <(jq -r '.command[]' container)
  mapfile -t probe < <(jq -r '.readinessProbe.exec.command[]' container)
  mapfile -t variables < <(jq -r '.env[] | "\(.name)=\(.value)"' container)
  export "${variables[@]}" PATH="$ROOT/bin:$PATH"
}

@test "orders wait until the user has named an endpoint, and the pod's probe and log say so" {
  enter_pod
  grep -qE '^  url: http://[a-z-]+\.invalid/' order-tracker.yaml
  sed -i "s|url: .*|url: unix:$PWD/nobody.sock|" order-tracker.yaml # a test asks no name server
  make_topics 1
  produce -n 20
  start_in_background pod.log "${command[@]}"
  wait_for grep -q '"event":"processor.unavailable"' pod.log
  is_unready() { ! "${probe[@]}" >probed && grep -q '^CRIT' probed; }
  wait_for is_unready
  kill -TERM "$started_pid"
  ends_with 0 "$started_pid"

  echo '[]' >rules
  start_in_background endpoint.out /usr/bin/python3 "$ROOT/tests/support/http_endpoint.py" 0 rules requests
  wait_for test -s requests.port
  sed -i "s|url: .*|url: http://127.0.0.1:$(<requests.port)/orders|" order-tracker.yaml
  start_in_background pod.log "${command[@]}"
  wait_for has_lines requests 20
  grep -q '"event":"tracker.started".*"keep_trying":"1d"' "$log"
}

@test "a command of kubectl exec has the settings of its container, and can write temporary files" {
  each_container_has '$variables.CONFIG_FILE == (.command | .[index("--config") + 1])'
  each_container_has '[$pod.volumes[] | select(.emptyDir).name] as $empty |
    ["/tmp", "/var/tmp"] - [.volumeMounts[] | select((.name | IN($empty[])) and (.readOnly | not)).mountPath] == []'
}

@test "each tracker copies its log, and leaves a fifth of its volume free" {
  local name gibibytes megabytes
  each_container_has '.name != "tracker" or $variables.TRACKER_LOG_TO_STDERR == "true"'
  for name in order-tracker watch trace; do
    gibibytes=$(manifest "$name" | jq -r '.. | .storage? // empty | rtrimstr("Gi")')
    megabytes=$(manifest "$name" | jq -rs '.[-1].spec.template.spec.containers[0].env | from_entries.TRACKER_KEEP_MB')
    [ "$megabytes" -gt 0 ]
    [ "$megabytes" -le $((gibibytes * 1024 * 4 / 5)) ]
  done
}

@test "the ConfigMap has no setting that version 0.11.0 would refuse after a rollback" {
  enter_pod
  run -1 grep -E '^ *(keep_mb|keep_days|log_to_stderr|actions_topic):' order-tracker.yaml
}

@test "a rolling update watches each pod for two minutes, also where Kubernetes ignores minReadySeconds" {
  manifest order-tracker | jq -es '.[-1].spec | .minReadySeconds == 120 and
    (.template.spec.containers[0].readinessProbe | (.successThreshold - 1) * .periodSeconds >= 120)'
}

@test "the PodMonitor selects the pods of each manifest, and their port" {
  local name
  for name in order-tracker watch trace; do
    manifest "$name" | jq -es --argjson monitor "$(manifest monitoring/pod-monitor)" '
      $monitor.spec.selector.matchExpressions[0] as $wanted | .[-1].spec.template |
      (.metadata.labels[$wanted.key] | IN($wanted.values[])) and
      (.spec.containers[1].ports[0].name | IN($monitor.spec.podMetricsEndpoints[].port))'
  done
}

@test "without a kustomization, no pod needs a topic of actions" {
  each_container_has '$variables | has("TRACKER_ACTIONS_TOPIC") | not'
}

@test "kubectl exec reaches the tracker, and the replicas prefer different nodes" {
  local name
  for name in order-tracker watch trace; do
    manifest "$name" | jq -es '.[-1].spec.template | .metadata.annotations["kubectl.kubernetes.io/default-container"] ==
      (.spec.containers[] | select(.command[0] == "tracker").name)'
  done
  manifest order-tracker | jq -es '.[-1].spec.template |
    .spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm ==
      {topologyKey: "kubernetes.io/hostname", labelSelector: {matchLabels: .metadata.labels}}'
}

@test "the commands in each container have the store and the time zone of the pod's page" {
  each_container_has '[$variables.TZ, $variables.MONITOR_INDEX_MAX_MB] ==
    ($pod.containers[1].env | from_entries | [.TZ // "none", .MONITOR_INDEX_MAX_MB // "none"])'
  each_container_has 'any(.volumeMounts[]; . == {name: "index", mountPath: "/var/cache/order-tracker"})'
}

@test "a new topic has a partition for each pod, and an existing topic keeps its own" {
  partitions() { kcat -b "$KAFKA_BROKER" -L -J | jq --arg name "$1" '.topics[] | select(.topic == $name).partitions | length'; }
  has_partitions() { [ "$(partitions "$1")" -ge "$2" ]; }
  enter_pod
  make_topics 1
  producer --init
  [ "$(partitions "$KAFKA_TOPIC")" -eq 1 ]
  KAFKA_TOPIC+=-new-$$
  producer --init
  wait_for has_partitions "$KAFKA_TOPIC" "$(jq '.spec.replicas // empty' objects)"
}

@test "the store has room for a journal at its limit, and its volume has room for the store" {
  for name in order-tracker watch trace; do
    manifest "$name" | jq -es '.[-1].spec.template.spec | ([.containers[].env[]] | from_entries) as $given |
      ($given.MONITOR_INDEX_MAX_MB | tonumber) as $store | $store >= 1.7 * ($given.TRACKER_KEEP_MB | tonumber) and
      (.volumes[] | select(.name == "index").emptyDir.sizeLimit | rtrimstr("Gi") | tonumber) * 1024 > $store'
  done
}
