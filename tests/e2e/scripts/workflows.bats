#!/usr/bin/env bats
# The workflows in .github. Only GitHub can run them, so this checks how they are connected.

load ../../support/common

@test "each push and pull request runs make test with the manual's Kafkas, make lint and the sanitizers, and a release needs them" {
  /usr/bin/python3 - "$ROOT" <<'END'
import pathlib, re, sys, yaml
root = pathlib.Path(sys.argv[1])
release = yaml.safe_load((root / ".github/workflows/release.yml").read_text())["jobs"]
needed = release[release["archive"]["needs"][0]]["uses"]
test = yaml.load((root / needed).read_text(), yaml.BaseLoader)  # the other loaders read "on" as true
assert test["on"] == {"push": "", "pull_request": "", "workflow_call": ""}
job = test["jobs"]["check"]
rows = job["strategy"]["matrix"]["include"]
assert {row.get("runner", "ubuntu-latest") for row in rows} == set(release["archive"]["strategy"]["matrix"]["runner"])
assert job["continue-on-error"] == "${{ matrix.image == 'debian:sid' }}"
commands = [row["command"] for row in rows if not row.keys() & {"runner", "image"}]
oldest, newest = re.search(r"also runs with Kafka\s(3\S+)\sand\s(4\S+\d)", (root / "docs/guides/production.md").read_text()).groups()
assert commands == ["make test", f"KAFKA_VERSION={oldest} make test", f"KAFKA_VERSION={newest} make test", "make lint",
                    "make SAN=address,undefined test-unit"]
assert job["steps"][-1] == {"run": "${{ matrix.command }}"}
END
}

@test "each night runs .ci/run and make test-release with a new seed, and a release needs both" {
  /usr/bin/python3 - "$ROOT" <<'END'
import pathlib, sys, yaml
root = pathlib.Path(sys.argv[1])
release = yaml.safe_load((root / ".github/workflows/release.yml").read_text())["jobs"]
thorough = yaml.load((root / release[release["archive"]["needs"][1]]["uses"]).read_text(), yaml.BaseLoader)
assert thorough["on"].keys() == {"schedule", "workflow_call"}
job = thorough["jobs"]["check"]
assert job["strategy"]["matrix"] == {"command": [".ci/run", "make test-release"]} and "continue-on-error" not in job
assert [step["if"] for step in job["steps"] if "SEED=" in step.get("run", "")] == ["github.event_name == 'schedule'"]
assert job["steps"][-1] == {"run": "${{ matrix.command }}"}
END
}
