#!/usr/bin/env bats
# Systems other than Debian: old libraries, another C library, and no Linux at all.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/checkout

has_version() { # MODULE VERSION: for pkg-config
  printf 'Name: old\nDescription: old\nVersion: %s\n' "$2" >"$fakes/$1.pc"
  export PKG_CONFIG_PATH=$fakes
}

compile_a_file() {
  run make -C "$checkout" OUT=other other/src/base/err.o
}

@test "make and start.sh name an old librdkafka before they compile, with the manual's commands for a newer one" {
  local command
  has_version rdkafka 1.8.0
  compile_a_file
  failed_with 2
  says 'has librdkafka 1.8.0, but the programs need 2.0.0 or newer; use the archive'
  [ ! -e "$checkout/other/src" ]
  start --kafka embedded
  failed_with 1
  says 'preparation failed: this system has librdkafka 1.8.0'
  says 'git clone'
  while read -r command; do
    grep -qxF "$command" "$ROOT/docs/operations.md" || fail "the manual lacks: $command"
  done < <(sed -n '/git clone/,$p' <<<"$output")
  nothing_is_left
}

@test "an optional library that is too old can be left out" {
  has_version libcurl 7.76.1
  compile_a_file
  failed_with 2
  says 'or build without libcurl: export WITH_CURL='
  WITH_CURL='' compile_a_file
  succeeded
}

@test "on macOS, the scripts and make name the container, and --help works" {
  local script
  for script in start.sh stop.sh; do
    run -1 env OSTYPE=darwin24 "$checkout/$script"
    says 'the programs need Linux'
    says 'docker compose'
    env OSTYPE=darwin24 "$checkout/$script" --help | diff <("$checkout/$script" --help) -
  done
  fake uname 'echo Darwin'
  compile_a_file
  failed_with 2
  says 'The programs need Linux'
}

# Debian has our libraries only for glibc, so nothing is linked.
@test "the sources compile with musl" {
  cd "$checkout"
  mkdir libraries
  ln -s /usr/include/{librdkafka,cjson,*/curl,{yaml,zlib,zconf,sqlite3,microhttpd,curses,ncurses,ncurses_dll,unctrl,term}.h} libraries
  # With one file in a call and only relative paths, ccache can answer.
  find src cmd scripts -name '*.c' -print0 | xargs -0 -n 1 musl-gcc -std=c11 -D_GNU_SOURCE -DHAVE_MICROHTTPD -Iinclude \
    -isystem libraries -Wall -Werror -fsyntax-only
  run -1 grep -rE '\bbasename\(' src cmd # musl 1.2.5 has only the one that changes its argument
}
