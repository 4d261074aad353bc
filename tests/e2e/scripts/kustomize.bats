#!/usr/bin/env bats
# What the real kustomize makes of the kustomization, and of the overlay in the manual. No cluster is needed.

# bats and the helpers set the variables that shellcheck reports as unset; jq uses those in single quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common

setup_file() {
  KUSTOMIZE=$("$ROOT/tests/support/kustomize.sh")
  export KUSTOMIZE
}

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  cp -r "$ROOT/deploy" .
  mkdir shop
  sed -n '/^# shop\/kustomization.yaml/,/^```/{/^```/!p}' "$ROOT/docs/reference/deployment.md" >shop/kustomization.yaml
  echo 'processor: {kind: http, url: "http://your-endpoint.invalid/orders"}' >shop/order-tracker.yaml
}

# build FOLDER: checks the objects against the schemas of Kubernetes, and prints them as JSON, by their kinds.
build() {
  "$KUSTOMIZE" build "$1" >built.yaml || return
  /usr/bin/python3 -c 'import json, jsonschema, sys, yaml
validator = jsonschema.Draft202012Validator(json.load(open(sys.argv[1])))
objects = list(yaml.safe_load_all(open("built.yaml")))
for each in objects:
    validator.validate(each)
print(json.dumps({each["kind"]: each for each in objects}))' "$BATS_TEST_DIRNAME/kubernetes_schema.json"
}

@test "new settings give the trackers and the watcher a new pod template, also under an overlay" {
  local folder
  mkdir plain
  echo '{namePrefix: eu-, resources: [../deploy/kubernetes]}' >plain/kustomization.yaml
  for folder in deploy/kubernetes plain shop; do
    build "$folder" >before
    sed -i 's|invalid/|invalid/new/|' deploy/kubernetes/order-tracker.yaml shop/order-tracker.yaml
    build "$folder" >after
    jq -es 'map([.ConfigMap.metadata.name, (.StatefulSet, .Deployment | .spec.template.spec.volumes[].configMap.name // empty)]) |
      all(length == 3 and (unique | length) == 1) and .[0] != .[1]' before after
  done
}

@test "the trackers and the watcher share actions" {
  build deploy/kubernetes >objects
  jq -e '[.StatefulSet, .Deployment | .spec.template.spec.containers[] | select(.name == "tracker").env |
    from_entries.TRACKER_ACTIONS_TOPIC] == ["order-tracker-actions", "order-tracker-actions"]' objects
}

@test "an overlay and the kustomization can let the page act" {
  build shop >acting
  sed -i 's/# - path:/- path:/' deploy/kubernetes/Kustomization
  build deploy/kubernetes >>acting
  jq -es 'map(.Deployment.spec.template.spec.containers[] | select(.env | from_entries.MONITOR_OPERATOR_KEY).name) ==
    ["page", "page"]' acting
}

@test "with the manual's overlay, only the watcher's page writes to the chat" {
  build shop >objects
  jq -e '[.StatefulSet, .Deployment | .spec.template.spec.containers[] |
    select(.env | from_entries.MONITOR_NOTIFY_URL).name] == ["page"]' objects
}

@test "kubectl apply -f finds no kustomization among the files that it reads" {
  run -1 grep -l 'kustomize.config' deploy/kubernetes/*.yaml
}
