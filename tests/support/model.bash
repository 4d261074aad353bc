# For the files model*.bats. They are several, because each test computes for minutes, and files run side by side.

check() { # ARGUMENT...
  TMPDIR=$BATS_TEST_TMPDIR "$ROOT/tests/stress/model/check.py" "$@"
}
