# For the tests whose scenes are functions of a Python file in tests/e2e/consume/machines/.

play_scene() { # FILE NAME [ARGUMENT]
  cd "$BATS_TEST_TMPDIR" || return
  run /usr/bin/python3 -B "$ROOT/tests/e2e/consume/machines/$1" "${@:2}"
  # shellcheck disable=SC2154 # set by run
  [ "$status" -eq 0 ] || fail "$(tail -n 40 <<<"$output" | tac)" # a report shows the first lines
}
