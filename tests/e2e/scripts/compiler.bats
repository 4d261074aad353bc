#!/usr/bin/env bats
# Which compiler make and start.sh take, and what they say if none is new enough.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/checkout
. "$ROOT/scripts/lib/packages.sh"

compile_a_file() {
  run env -u MAKEFLAGS make -C "$checkout" OUT=other other/src/base/err.o
}

# has_old_compilers NAME...: each says that it is GCC 15.
has_old_compilers() {
  local name
  unset CC
  PATH+=:/usr/local/bin # or make would look there by itself
  for name; do
    fake "$name" 'exec /usr/bin/clang-22 -U__GNUC__ -D__GNUC__=15 -U__clang_major__ "$@"'
  done
}

@test "if GCC is old, a plain make takes clang-22, and start.sh misses no package" {
  has_old_compilers cc gcc gcc-16
  compile_a_file
  succeeded
  says 'clang-22 -std=c23'
  [ -z "$(missing_packages build)" ]
}

@test "make refuses an old compiler in one line that names the way on, and start.sh asks for clang-22" {
  has_old_compilers cc gcc gcc-16 clang clang-22
  run -2 env -u MAKEFLAGS make --no-print-directory -C "$checkout" -j 2 OUT=other BIN=other
  [ "${#lines[@]}" -eq 1 ] || fail "$output"
  says "need GCC 16 or clang 22, and cc is older or missing. Install Debian's clang-22"
  [ ! -e "$checkout/other" ]
  make -C "$checkout" help
  start --no-install
  failed_with 1
  says 'missing: clang-22; run: apt-get install clang-22'
}

@test "with cron's PATH, make still finds the GCC in /usr/local/bin, and builds nothing again" {
  is_new_compiler /usr/local/bin/cc || skip 'needs GCC 16 in /usr/local/bin'
  unset CC
  PATH=/usr/local/bin:/usr/bin:/bin compile_a_file
  succeeded
  PATH=/usr/bin:/bin compile_a_file
  succeeded
  says 'is up to date'
}

@test "a compiler that the user has named is never replaced" {
  has_old_compilers mine
  CC=mine compile_a_file
  failed_with 2
  says 'and mine is older or missing. Unset CC'
  CC=absent start --no-install
  failed_with 1
  says 'and absent is older or missing. Unset CC'
}

@test "an empty CC names no compiler" {
  CC='' compile_a_file
  succeeded
}
