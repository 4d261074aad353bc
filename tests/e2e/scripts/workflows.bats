#!/usr/bin/env bats
# The workflows in .github. Only GitHub can run them, so this checks how they are connected.

load ../../support/common

@test "each push and pull request runs make test and make lint, and a release needs both" {
  /usr/bin/python3 - "$ROOT" <<'END'
import pathlib, sys, yaml
root = pathlib.Path(sys.argv[1])
release = yaml.safe_load((root / ".github/workflows/release.yml").read_text())["jobs"]
needed = release[release["archive"]["needs"]]["uses"]
test = yaml.load((root / needed).read_text(), yaml.BaseLoader)  # the other loaders read "on" as true
assert test["on"] == {"push": "", "pull_request": "", "workflow_call": ""}
job = test["jobs"]["check"]
assert [row["command"] for row in job["strategy"]["matrix"]["include"]] == ["make test", "make lint"]
assert job["steps"][-1] == {"run": "${{ matrix.command }}"}
END
}
