#!/usr/bin/env bats
# Some orders fail while the others go on. partial.py has the scene.

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka

@test "with a 500, a hang and a 422, the terminal, the screen and the web UI have the endpoint's figures" {
  command -v chromium-headless-shell >/dev/null || skip "chromium-headless-shell is not installed"
  make_topics 3
  "$BATS_TEST_DIRNAME/partial.py" 3>&-
}
