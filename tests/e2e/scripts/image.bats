#!/usr/bin/env bats
# Tests the container image. The commands of deploy/Dockerfile build its file tree from the files that the Dockerfile
# copies. The programs run as in a container: read-only, as the image's user, without capabilities. Where a container
# engine can be started, it builds the rest of the Dockerfile and runs the image. Also checks the compose file and the
# manifests against their schemas.

# bats and the helpers set the variables that shellcheck reports as unset; another shell uses those in single
# quotes.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/http_endpoint

DOCKERFILE=$ROOT/deploy/Dockerfile
IMAGE=$BATS_FILE_TMPDIR/image

# copied: prints what the Dockerfile copies from the source tree.
copied() {
  sed -n '/^FROM scratch/q; s/^COPY \([^ -][^ ]*\) .*/\1/p' "$DOCKERFILE"
}

build_image() {
  local context=$BATS_FILE_TMPDIR/context
  mkdir "$context"
  (cd "$ROOT" && copied | xargs cp -a --parents -t "$context")
  cd "$context"
  # The objects save a second build. make still notices a source or a header that the Dockerfile does not copy.
  mkdir build
  cp -a "$ROOT"/build/{src,cmd,flags} build
  make -s -j2 build
  deploy/image/tree.sh bin "$IMAGE"
  mkdir -p "$IMAGE/var/lib/order-tracker"
}

setup_file() {
  use_kafka
  (set -e && build_image) >"$BATS_FILE_TMPDIR/image.log" 2>&1
  [ -e "$IMAGE/var/lib/order-tracker" ] || fail "$(tail -n 20 "$BATS_FILE_TMPDIR/image.log")"
}

in_image=$ROOT/tests/support/in_image.sh

# make_volume: makes the folder `volume`, in which the image's user can write.
make_volume() {
  mkdir volume
  chown 10001:10001 volume
  chmod 755 "$BATS_RUN_TMPDIR" "$BATS_FILE_TMPDIR" . "$(dirname "$BATS_TEST_TMPDIR")"
}

teardown() {
  end_background
  umount engine-run/netns/default engine 2>/dev/null || : # the engine leaves them, the second when it cannot start
}

# start_engine: starts a container engine of its own, without a network. Fails if that is not possible here.
start_engine() {
  [ "$(id -u)" -eq 0 ] && [ -x /usr/sbin/dockerd ] || return 1
  export DOCKER_HOST=unix://$PWD/engine.sock DOCKER_BUILDKIT=0
  start_in_background engine.log /usr/sbin/dockerd --data-root "$PWD/engine" --exec-root "$PWD/engine-run" \
    -H "$DOCKER_HOST" -p "$PWD/engine.pid" --bridge=none --iptables=false --ip6tables=false --ip-forward=false
  engine=$started_pid
  until /usr/bin/docker info >/dev/null 2>&1; do
    ! is_gone "$engine" || return 1
    sleep 0.1
  done
}

@test "built and run by a container engine as documented: journal in the volume, exporter in a second container" {
  local run settings port
  start_engine || skip "no container engine can be started here: $(tail -n 1 engine.log 2>/dev/null)"
  make_topics 1
  mkdir context context/volumes context/volumes/order-tracker
  cp -r "$IMAGE" context/image
  rmdir context/image/var/lib/order-tracker
  # The build stage of the Dockerfile has made these two folders.
  { printf 'FROM scratch AS build\nCOPY . /\n' && sed -n '/^FROM scratch$/,$p' "$DOCKERFILE"; } >context/Dockerfile
  /usr/bin/docker build -q -t order-tracker context
  settings=(-e "KAFKA_BROKER=$KAFKA_BROKER" -e "KAFKA_TOPIC=$KAFKA_TOPIC" -e "DLQ_TOPIC=$DLQ_TOPIC")
  run=$(sed -n ':a; /\\$/{N; s/ *\\\n */ /; ba}; s/^docker run --rm \(.*\) -e KAFKA_BROKER=.*/\1/p' "$ROOT/docs/reference/deployment.md")
  [[ $run == *"-v orders:/var/lib/order-tracker "* ]]
  # shellcheck disable=SC2086
  /usr/bin/docker run -d --name tracker --network host $run "${settings[@]}" order-tracker
  /usr/bin/docker run --rm --network host --read-only --cap-drop ALL "${settings[@]}" order-tracker \
    producer -q -n 100 --interval-ms 0
  port=$(reserve_port)
  /usr/bin/docker run -d --name exporter --network host --read-only --cap-drop ALL -v orders:/var/lib/order-tracker:ro \
    order-tracker monitor --listen "$port"
  is_exported() { curl -sS "http://127.0.0.1:$port/metrics" | grep -q '^order_tracker_records_total{outcome="processed"} 100$'; }
  wait_for is_exported
  # shellcheck disable=SC2086
  /usr/bin/docker run --rm --network none $run "${settings[@]}" order-tracker monitor report >report 2>warnings || :
  [ -s report ]
  diff /dev/null warnings
  /usr/bin/docker stop -t 60 tracker exporter
  [ "$(/usr/bin/docker inspect -f '{{.State.ExitCode}}' tracker)" -eq 0 ]
  [ "$(/usr/bin/docker logs tracker 2>&1 | tail -n 1 | jq -r .event)" = tracker.stopped ]
  [ "$(/usr/bin/docker volume ls -q | sort | xargs)" = 'index orders' ] # a producer leaves none
  /usr/bin/docker rm tracker exporter
}

@test "the image names its system and packages, for scanners" {
  grep -q '^ID=' "$IMAGE/etc/os-release"
  grep -q '^Version: ' "$IMAGE"/var/lib/dpkg/status.d/librdkafka1
  [ "$(cat "$IMAGE"/var/lib/dpkg/status.d/* | grep -c '^Package: ')" -gt 20 ]
}

@test "the Dockerfile runs the commands of this test" {
  grep -q '^RUN make -s -j"$(nproc)" build; \\$' "$DOCKERFILE"
  grep -q '^    deploy/image/tree.sh bin /image; \\$' "$DOCKERFILE"
}

is_ignored() { # PATH
  local pattern
  # shellcheck disable=SC2053 # patterns
  while read -r pattern; do
    [[ ${1%%/*} != $pattern && /$1 != $pattern ]] || return 0
  done <"$ROOT/.dockerignore"
  return 1
}

@test ".dockerignore hides journals, keys and builds, but neither the sources nor a handler in the checkout" {
  local path
  for path in $(copied) handler.py handlers/main.go requirements.txt; do
    ! is_ignored "$path" || fail "$path is ignored"
  done
  for path in .git .kafka/local build/src tracker.events handler.events.state tracker.log.1 page.key \
    config.yaml trace.yaml watch-shop.yaml .env app.env tls/user.{key,pem,p12,jks} admin.properties monitor-1.txt \
    trial/tracker.{events,log} tutorial/receiver.db; do
    is_ignored "$path" || fail "$path is sent to the engine"
  done
}

@test "the image knows the time zones" {
  cmp "$IMAGE/usr/share/zoneinfo/Europe/Berlin" /usr/share/zoneinfo/Europe/Berlin
}

@test "the image finds a CA of the system by its hash, as it must beside processor.ca_file" {
  openssl x509 -in "$IMAGE/etc/ssl/certs/ca-certificates.crt" -out first.pem
  openssl verify -no_check_time -no-CAfile -no-CAstore -CApath "$IMAGE/etc/ssl/certs" first.pem
  [ -z "$(find "$IMAGE/etc/ssl/certs" -type l)" ] # a link would lead out of the image
}

@test "the recipe for an image with a shell copies each folder that the programs write to" {
  local folder
  for folder in /var/{lib,cache}/order-tracker/; do
    grep -qxF "#   COPY --from=order-tracker --chown=10001:10001 $folder $folder" "$DOCKERFILE"
  done
}

@test "a command in the image is told that there is no shell, and its orders wait" {
  can_mount || skip "nothing can be mounted here"
  local command=(-s processor.kind=command -s processor.command=handler)
  make_topics 1
  produce -n 1
  make_volume
  run -1 "$in_image" "$IMAGE" volume tracker --preflight "${command[@]}"
  [[ $output == *wrong*"there is no shell"* ]]
  start_in_background log "$in_image" "$IMAGE" volume tracker "${command[@]}"
  wait_for grep -q '"processor.unavailable".*there is no shell' log
  kill_child "$started_pid"
  run ! grep '"outcome"' volume/tracker.events
  start_in_background login "$in_image" "$IMAGE" volume tracker -s kafka.oauth_token_command=token \
    -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=OAUTHBEARER
  wait_for grep -q 'oauth_token_command.*there is no shell' login
}

@test "a filter works in the image" {
  can_mount || skip "nothing can be mounted here"
  make_volume
  assert_filter_works timeout "$WAIT_SECONDS" "$in_image" "$IMAGE" volume tracker
}

@test "the image has at most 37 MB, and all three programs with all features" {
  [ "$(du -sb "$IMAGE" | cut -f 1)" -le 37000000 ]
  for program in tracker producer monitor; do
    [ "$(chroot --userspec=10001:10001 "$IMAGE" "/usr/bin/$program" -V)" = "$("$ROOT/bin/$program" -V)" ]
  done
  [ -z "$(find "$IMAGE" -perm /6000)" ]
}

@test "read-only, as its user and without rights: orders are journaled, metrics served, and a stop takes a second" {
  can_mount || skip "nothing can be mounted here"
  local port
  make_topics 1
  make_volume
  start_in_background out bash -c 'exec "$@" 2>err' _ "$in_image" "$IMAGE" volume tracker
  tracker=$started_pid
  timeout "$WAIT_SECONDS" "$in_image" "$IMAGE" volume producer -q -n 100 --interval-ms 0 -s producer.flush_timeout_ms=60000
  wait_for has_lines volume/tracker.events 100
  grep -q '"event":"tracker.started"' err
  grep -q '^CapEff:[[:space:]]*0*$' "/proc/$tracker/status"
  grep -q '^NoNewPrivs:[[:space:]]*1$' "/proc/$tracker/status"
  [ "$(stat -c %u volume/tracker.events)" = 10001 ]
  port=$(reserve_port)
  start_in_background exporter.out "$in_image" "$IMAGE" volume monitor --listen "$port"
  is_exported() { curl -sS "http://127.0.0.1:$port/metrics" | grep -q '^order_tracker_records_total{outcome="processed"} 100$'; }
  wait_for is_exported
  curl -sS "http://127.0.0.1:$port/metrics" | grep -q '^order_tracker_up 1$'
  kill -TERM "$tracker"
  WAIT_SECONDS=20 ends_with 0 "$tracker"
  [ "$(tail -n 1 err | jq -r .event)" = tracker.stopped ]
}

# in_service SERVICE [COMMAND]...: becomes that command, or the service's own, in the image. Its variables are those of
# the Compose files in the README's command.
in_service() {
  exec /usr/bin/python3 -c 'import os, re, sys, yaml
root, image, name, *command = sys.argv[1:]
settings = {"TERM": "xterm"}
for file in re.findall(r"-f (\S+\.yaml)", re.search("docker compose -f.*", open(f"{root}/README.md").read())[0]):
    service = yaml.safe_load(open(f"{root}/{file}"))["services"].get(name, {})
    settings |= service.get("environment", {})
    command = command or service["command"]
del settings["KAFKA_BROKER"]
os.environ["IMAGE_SETTINGS"] = "\n".join(f"{key}={value}" for key, value in settings.items())
os.execv(f"{root}/tests/support/in_image.sh", ["in_image.sh", image, "volume", *command])' "$ROOT" "$IMAGE" "$@"
}

@test "the README's commands for Docker show retries in the log, and the screen" {
  can_mount || skip "nothing can be mounted here"
  local screen follow
  screen=$(sed -n 's/^docker compose exec \(tracker [^#]*\).*/\1/p' "$ROOT/README.md")
  follow=$(sed -n 's/^docker compose exec -T \([^|]*\).*/\1/p' "$ROOT/README.md")
  export -f in_service
  export ROOT IMAGE
  make_volume
  (in_service topics)
  start_in_background tracker.out bash -c 'in_service tracker'
  wait_for test -s volume/tracker.log
  start_in_background followed bash -c "in_service $follow"
  wait_for test -s followed
  (in_service producer producer --quiet -n 300 --interval-ms 0)
  wait_for jq -se 'any(.event == "record.retried")' followed
  start_in_background screen /usr/bin/python3 -c 'import pty, sys; pty.spawn(sys.argv[1:])' \
    bash -c "stty cols 120 rows 40; in_service $screen"
  wait_for grep -q EUR screen
}

@test "docker compose up starts only Kafka; the profile suite has the programs, read-only and without rights" {
  /usr/bin/python3 - "$ROOT/docker-compose.yaml" <<'END'
import sys, yaml
services = yaml.safe_load(open(sys.argv[1]))["services"]
assert [n for n, s in services.items() if not s.get("profiles")] == ["kafka"], services
suite = {n: s for n, s in services.items() if s.get("profiles") == ["suite"]}
assert {s["command"][0] for s in suite.values()} == {"producer", "tracker", "monitor"}
# Several services that build one image at the same time disturb each other.
assert [n for n, s in suite.items() if "build" in s] == ["topics"], suite
for name, s in suite.items():
    assert s["read_only"] and s["cap_drop"] == ["ALL"], name
    assert all(p.startswith("127.0.0.1:") for p in s.get("ports", [])), name
END
}

@test "the profile suite overrules no setting of a shop, and a second file adds those of the demonstration" {
  /usr/bin/python3 - "$ROOT" <<'END'
import pathlib, re, sys, yaml
root = pathlib.Path(sys.argv[1])
services = yaml.safe_load((root / "docker-compose.yaml").read_text())["services"]
added = yaml.safe_load((root / "examples/demonstration.compose.yaml").read_text())["services"]
of_start = dict(re.findall(r"\b((?:SIMULATE|RETRY|PRODUCER)_\w+)=(\S+)", (root / "start.sh").read_text()))
of_page = yaml.safe_load((root / "examples/demonstration.yaml").read_text())["monitor"]
for name in "tracker", "exporter":
    assert set(services[name]["environment"]) - {"TRACKER_LOG_TO_STDERR"} == {"KAFKA_BROKER", "TRACKER_LOG_FILE"}, name
    assert added[name]["environment"]["MONITOR_FIELDS"] == of_page["fields"]
assert len(of_start) == 4 and of_start.items() <= (services["producer"]["environment"] | added["tracker"]["environment"]).items()
assert services["exporter"]["tty"]
assert services["tracker"]["environment"]["TRACKER_LOG_TO_STDERR"] == "true"
END
}

# `make test-containers` types these commands.
@test "the manual's way from the demonstration to one's own orders keeps made-up orders away, and deletes nothing" {
  /usr/bin/python3 - "$ROOT" <<'END'
import pathlib, re, sys, yaml
root = pathlib.Path(sys.argv[1])
manual = (root / "docs/reference/deployment.md").read_text()
override, rest = re.search(r"### Docker Compose.*?```yml\n(.*?)```(.*?)\n##", manual, re.S).groups()
override = yaml.safe_load(override)
stop, start, own_kafka = (command.split() for command in re.findall(r"`(docker compose [^`]*)`", rest))
assert override["name"] and "name" not in yaml.safe_load((root / "docker-compose.yaml").read_text())
assert stop[-3:] == ["--profile", "suite", "down"] and "-f" in stop, "without -f, it would stop the override's project"
assert override["services"]["producer"]["deploy"]["replicas"] == 0
assert start[-2:] == own_kafka[-2:] == ["tracker", "exporter"]
assert {"--no-deps", "--force-recreate"} <= set(own_kafka)
tracker, exporter = (override["services"][name] for name in start[-2:])
assert tracker["extra_hosts"] == ["host.docker.internal:host-gateway"]
assert tracker["environment"]["TZ"] == exporter["environment"]["TZ"]
for page in *root.glob("README*.md"), *root.glob("docs/**/*.md"):
    assert not re.search(r"compose.* down.* (-v|--volumes)\b", page.read_text()), page
END
}

@test "the health check of docker-compose.yaml tells whether Kafka listens" {
  local check
  check=$(/usr/bin/python3 -c 'import sys, yaml
test = yaml.safe_load(open(sys.argv[1]))["services"]["kafka"]["healthcheck"]["test"]
assert test[:3] == ["CMD", "bash", "-c"]
print(test[3])' "$ROOT/docker-compose.yaml")
  bash -c "${check/9092/${KAFKA_BROKER##*:}}"
  run ! bash -c "${check/9092/$(reserve_port)}"
}

@test "the manifests are what Kubernetes takes; each tracker has its journal, the exporter only reads it" {
  /usr/bin/python3 - "$ROOT" <<'END'
import json, sys, yaml
from jsonschema import Draft202012Validator
root = sys.argv[1]
schema = json.load(open(root + "/tests/e2e/scripts/kubernetes_schema.json"))
manifests = list(yaml.safe_load_all(open(root + "/deploy/kubernetes/order-tracker.yaml")))
watch = list(yaml.safe_load_all(open(root + "/deploy/kubernetes/watch.yaml")))
trace = list(yaml.safe_load_all(open(root + "/deploy/kubernetes/trace.yaml")))
def merge(old, new):  # as kubectl patch does
    if isinstance(old, dict):
        return old | {name: merge(old.get(name), value) for name, value in new.items()}
    if isinstance(old, list):
        return list(merge(*({e.get("mountPath", e["name"]): e for e in side} for side in (old, new))).values())
    return new
acting = merge(trace[-1], yaml.safe_load(open(root + "/deploy/kubernetes/patches/trace-operator.yaml")))
acting_watch = merge(watch[-1], yaml.safe_load(open(root + "/deploy/kubernetes/patches/watch-operator.yaml")))
for deployment, writable in ((trace[-1], []), (acting, ["trace.events.actions", "trace.events.dismissed"]),
                             (watch[-1], []), (acting_watch, ["tracker.events.actions", "tracker.events.dismissed"])):
    mounts = deployment["spec"]["template"]["spec"]["containers"][1]["volumeMounts"]
    assert [m.get("subPath") for m in mounts if m["name"] == "journal" and not m.get("readOnly")] == writable
for m in manifests + watch + trace + [acting, acting_watch]:
    errors = [e.message for e in Draft202012Validator(schema).iter_errors(m)]
    assert not errors, (m["kind"], errors)
bad = json.loads(json.dumps(manifests[-1]))
bad["spec"]["template"]["spec"]["containers"][0]["redinessProbe"] = {}
assert not Draft202012Validator(schema).is_valid(bad)
kinds = {m["kind"]: m for m in manifests}
spec = kinds["StatefulSet"]["spec"]
pod = spec["template"]["spec"]
labels = spec["template"]["metadata"]["labels"]
for selector in (spec["selector"]["matchLabels"], kinds["Service"]["spec"]["selector"],
                 kinds["PodDisruptionBudget"]["spec"]["selector"]["matchLabels"]):
    assert selector.items() <= labels.items()
for alone in watch, trace:
    spec = alone[-1]["spec"]
    assert spec["template"]["metadata"]["labels"] == spec["selector"]["matchLabels"] == alone[1]["spec"]["selector"]
    assert spec["replicas"] == 1 and spec["strategy"] == {"type": "Recreate"}
    for c in spec["template"]["spec"]["containers"]:
        assert {m["name"] for m in c["volumeMounts"]} <= {v["name"] for v in spec["template"]["spec"]["volumes"]}
def variables(workload, container):
    return {v["name"]: v["value"] for v in workload["spec"]["template"]["spec"]["containers"][container]["env"]}
for workload in watch[-1], trace[-1]:  # with none, the page could not search by the shop's fields
    assert variables(workload, 0)["TRACKER_EVENTS_PAYLOAD"] == "fields"
for workload in watch[-1], trace[-1], kinds["StatefulSet"]:
    assert "TZ" in variables(workload, 1)
spec = kinds["StatefulSet"]["spec"]
assert pod["securityContext"]["runAsNonRoot"] and pod["terminationGracePeriodSeconds"] > 10
volumes = {v["name"] for v in pod["volumes"]} | {v["metadata"]["name"] for v in spec["volumeClaimTemplates"]}
tracker, exporter = pod["containers"]
for c in tracker, exporter:
    assert c["securityContext"] == {"allowPrivilegeEscalation": False, "readOnlyRootFilesystem": True,
                                    "capabilities": {"drop": ["ALL"]}}
    assert {m["name"] for m in c["volumeMounts"]} <= volumes
assert all(m.get("readOnly") for m in exporter["volumeMounts"] if m["name"] not in ("index", "temporary"))
assert kinds["Service"]["spec"]["publishNotReadyAddresses"]
assert kinds["Service"]["spec"]["ports"][0]["targetPort"] == exporter["ports"][0]["name"]
open("settings.yaml", "w").write(kinds["ConfigMap"]["data"]["order-tracker.yaml"])
END
  "$ROOT/bin/tracker" --config settings.yaml --print-config >/dev/null
  "$ROOT/bin/monitor" --config settings.yaml --print-config >/dev/null
}
