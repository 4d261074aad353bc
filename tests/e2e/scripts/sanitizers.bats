#!/usr/bin/env bats
# With SAN, tests/run.sh fails for a report that no test has noticed. It gets a small checkout with one faulty program.

bats_require_minimum_version 1.5.0
load ../../support/common

setup() {
  cd "$BATS_TEST_TMPDIR" || return
  mkdir -p tests/e2e/any scripts
  cp -r "$ROOT/scripts/lib" scripts
  cp -r "$ROOT"/tests/{run.sh,support} tests
  echo 'any/any gate 1 1' >tests/e2e/tiers
  cat >faulty.c <<'END'
#include <limits.h>
#include <stdlib.h>

int main(int argc, char **argv)
{
    char *freed = malloc(1);

    free(freed);
    return *argv[1] == 'f' ? *freed : *argv[1] == 'o' ? INT_MAX - 1 + argc : 0;
}
END
  cat >Makefile <<'END'
BIN = bin
.PHONY: build
build: ; mkdir -p $(BIN) && $(CC) $(SAN:%=-fsanitize=%) -o $(BIN)/faulty faulty.c $(LDFLAGS) -lsqlite3
.DEFAULT: ; true
END
}

run_tests_with() { # FAULT
  printf '%s\n' '# bats test_tags=short' '@test "notices nothing" {' "env -i bin/faulty $1 2>/dev/null & wait" '}' >tests/e2e/any/any.bats
  env -i PATH="${PATH#"$BATS_LIBEXEC":}" CC="$(. scripts/lib/packages.sh && compiler)" NO_INSTALL=1 SAN=address,undefined tests/run.sh --short e2e 3>&-
}

@test "a report fails the run, also from a process in the background without environment and output" {
  run -0 run_tests_with none
  run -1 run_tests_with freed
  [[ $output == *heap-use-after-free*'1 passed, 1 failed' ]]
  run -1 run_tests_with overflow
  [[ $output == *'signed integer overflow'*'1 passed, 1 failed' ]]
}
