#!/usr/bin/env bats
# The caches of .ci/run and of the linter serve every checkout, and hide no failure. Each test has a tiny checkout.

# shellcheck disable=SC2154 # set by bats

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/compiler_cache

setup() {
  export XDG_CACHE_HOME=$BATS_TEST_TMPDIR/cache
  unset LINT_SINCE TIDY_STEPS MAKEFLAGS
  mkdir -p "$BATS_TEST_TMPDIR"/{fakes,first/{scripts/lib,src,include,library}}
  cd "$BATS_TEST_TMPDIR/first" || return
  git init -q .
  cp "$ROOT/scripts/lint.sh" scripts
  cp "$ROOT/scripts/lib/"{shell,packages}.sh scripts/lib
  echo "Checks: '-*,clang-analyzer-core.*,misc-redundant-expression'" >.clang-tidy
  echo '#define LAST 1' >include/last.h
  echo '#define DIVISOR 1' >library/divisor.h
  export C_INCLUDE_PATH=library # as a folder of the system
  cat >src/choose.c <<'END'
#include <divisor.h>

#include "last.h"

int choose(int number, int unused)
{
    int numbers[2] = {0};

    switch (number) {
    case 1:
        number++;
        /* fall through */
    default:
        number++;
    }
    return (numbers[LAST] + number) / DIVISOR / (2 - LAST);
}
END
}

enter_second_checkout() {
  cp -a ../first ../second
  cd ../second || return
}

# ---- compiled objects

begin_compiling() {
  command -v ccache >/dev/null || skip 'needs ccache'
  use_compiler_cache
  compile
}

compile() { # [OPTION]...
  cc -Iinclude -O2 -g1 -Wall -Wimplicit-fallthrough -Werror -MMD "$@" -c src/choose.c
}

hits() {
  ccache --print-stats | awk '/^(direct|preprocessed)_cache_hit/ { sum += $2 } END { print sum }'
}

@test "the cache takes the compiler that comes first in PATH" {
  printf '#!/bin/sh\necho "another compiler"\n' >../fakes/cc
  chmod +x ../fakes/cc
  PATH=$BATS_TEST_TMPDIR/fakes:$PATH
  use_compiler_cache || skip 'needs ccache'
  [ "$(cc --version)" = 'another compiler' ]
}

@test "an object that was compiled in one checkout comes from the cache in another" {
  begin_compiling
  [ "$(hits)" -eq 0 ]
  enter_second_checkout
  compile
  [ "$(hits)" -eq 1 ]
}

@test "the compiler cache hides no warning that a flag, a header, a library or a comment has caused" {
  begin_compiling
  compile -Wextra -Wno-error
  run -1 compile -Wextra
  echo '#define LAST 2' >include/last.h
  run -1 compile
  echo '#define LAST 1' >include/last.h
  echo '#define DIVISOR 0' >library/divisor.h
  run -1 compile
  echo '#define DIVISOR 1' >library/divisor.h
  compile
  sed -i 's/fall through/goes further/' src/choose.c
  run -1 compile
}

@test "without a folder for the cache, the compiler is called as usual" {
  local path=$PATH
  touch "$XDG_CACHE_HOME"
  ! use_compiler_cache || fail 'uses the cache'
  [ "$PATH" = "$path" ]
}

# ---- the linter

@test "the check of warnings hears both compilers, with all options of the Makefile, and a wrong option" {
  [[ $(. scripts/lib/packages.sh && $(compiler) --version) != *clang* ]] || skip 'needs GCC 16'
  cp "$ROOT/Makefile" .
  echo 'int same(int n) { n = n; return n; }' >src/only_clang.c
  echo 'int always(unsigned n) { return n >= 0; }' >src/only_gcc.c
  run -1 scripts/lint.sh warnings
  [[ $output == *'src/only_clang.c:1: '*'src/only_gcc.c:1: '* ]]
  rm src/choose.c src/only_gcc.c
  sed -i 's/-Wshadow/-Wsuch-thing/' Makefile
  run -1 scripts/lint.sh warnings
  [[ $output == *'Makefile:1: '*'cc: error: '* ]]
}

# count_calls TOOL: each of its checks adds a line to ../calls. The tool has the version in ../version.
count_calls() {
  local tool
  tool=$(command -v "$1") || skip "needs $1"
  echo 1 >../version
  cat >"../fakes/$1" <<END
#!/bin/bash
[ "\$1" != --version ] || exec cat ../version
echo >>../calls
[ ! -e ../crashes ] || kill -KILL \$\$
exec "$tool" "\$@"
END
  chmod +x "../fakes/$1"
  PATH=$BATS_TEST_TMPDIR/fakes:$PATH
}

lint() { # CHECK STATUS CALLS
  : >../calls
  run "-$2" scripts/lint.sh "$1"
  [ "$(line_count ../calls)" -eq "$3" ] || fail "$(line_count ../calls) calls instead of $3: $output"
}

@test "clang-tidy skips a clean file in each checkout, until a header or the tool changes" {
  count_calls clang-tidy-22
  touch ../crashes
  lint tidy 1 1
  rm ../crashes
  lint tidy 0 1
  enter_second_checkout
  lint tidy 0 0
  echo 2 >../version
  lint tidy 0 1
  echo '#define LAST 2' >include/last.h
  lint tidy 1 1
  lint tidy 1 1
  [[ $output == 'src/choose.c:16: '* ]]
}

@test "only what has changed since the last mechanical commit is formatted or analyzed, also through a header" {
  echo '#define LAST 2' >include/last.h
  git add .
  git -c user.name=test -c user.email=test@example.invalid commit -q -m 'old files'
  run -1 scripts/lint.sh format
  git rev-parse HEAD >.git-blame-ignore-revs
  run -0 scripts/lint.sh format tidy
  echo '/* changed */' >>include/last.h
  run -0 scripts/lint.sh format
  run -1 scripts/lint.sh tidy
  echo 'int  ugly;' >src/new.c
  run -1 scripts/lint.sh format
  [[ $output == 'src/new.c:1: '*'1 findings' ]]
}

@test "a changed header must compile alone, and --fmt leaves the old files as they are" {
  echo 'size_t  old;' >include/old.h
  git add .
  git -c user.name=test -c user.email=test@example.invalid commit -q -m 'old files'
  git rev-parse HEAD >.git-blame-ignore-revs
  echo 'size_t  new;' >include/new.h
  run -1 scripts/lint.sh headers
  [[ $output == 'include/new.h:1: does not compile alone'*'1 findings' ]]
  scripts/lint.sh --fmt
  [ "$(cat include/{old,new}.h)" = $'size_t  old;\nsize_t new;' ]
}

@test "clang-tidy checks a clean file again with more steps, another library or other checks" {
  count_calls clang-tidy-22
  TIDY_STEPS=10 lint tidy 0 1
  lint tidy 0 1
  echo '#define DIVISOR 0' >library/divisor.h
  lint tidy 1 1
  echo '#define DIVISOR 1' >library/divisor.h
  lint tidy 0 0
  echo "Checks: '-*,misc-unused-parameters'" >.clang-tidy
  lint tidy 1 1
}

@test "without a folder for the cache, the linter checks each time" {
  count_calls clang-tidy-22
  touch "$XDG_CACHE_HOME"
  lint tidy 0 1
  lint tidy 0 1
}

@test "the linter's cache drops the results that were unused for longest" {
  local results=$XDG_CACHE_HOME/order-tracker/lint
  count_calls clang-tidy-22
  mkdir -p "$results"
  (cd "$results" && seq 20000 | xargs touch -d yesterday)
  lint tidy 0 1
  [ "$(find "$results" -type f | wc -l)" -eq 20000 ]
  lint tidy 0 0
}
