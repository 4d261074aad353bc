# For the tests whose scenes are written in Python.

expect_scene_passed() {
  # shellcheck disable=SC2154 # set by run
  [ "$status" -eq 0 ] || fail "$(tail -n 40 <<<"$output" | tac)" # the cause comes last, and a report shows the first lines
}

# A function of a file in tests/e2e/consume/machines/.
play_scene() { # FILE NAME [ARGUMENT]
  cd "$BATS_TEST_TMPDIR" || return
  run /usr/bin/python3 -B "$ROOT/tests/e2e/consume/machines/$1" "${@:2}"
  expect_scene_passed
}

# A test of tests/e2e/kafka/brokers.py, which starts a Kafka of its own.
play_brokers() { # NAME
  run timeout --signal=TERM --kill-after=30 1200 python3 -B "$ROOT/tests/e2e/kafka/brokers.py" "Brokers.test_$1"
  expect_scene_passed
}
