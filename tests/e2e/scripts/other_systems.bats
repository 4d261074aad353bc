#!/usr/bin/env bats
# Other systems: old libraries, another C library, and no Linux at all.

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/checkout
. "$ROOT/scripts/lib/packages.sh"

has_version() { # MODULE VERSION: for pkg-config
  printf 'Name: old\nDescription: old\nVersion: %s\n' "$2" >"$fakes/$1.pc"
  export PKG_CONFIG_PATH=$fakes
}

compile_a_file() {
  run make -C "$checkout" OUT=other other/src/base/err.o
}

says_docker_commands() {
  diff <(sed -n '/^## With Docker/,/^## /{s/ *#.*//; /^docker /p}' "$ROOT/README.md") <(grep -o 'docker compose .*' <<<"$output")
}

@test "without apt-get, start.sh names the missing libraries and the README's commands for Docker" {
  mkdir "$fakes/system"
  ln -s /usr/bin/* "$fakes/system"
  rm "$fakes/system/apt-get"
  PATH=$fakes:$fakes/system PKG_CONFIG_LIBDIR=$fakes start --no-install
  failed_with 1
  says 'missing: librdkafka-dev'
  says_not 'apt-get install'
  says_docker_commands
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
    grep -qxF "$command" "$ROOT/docs/reference/deployment.md" || fail "the manual lacks: $command"
  done < <(sed -n '/git clone/,/export/p' <<<"$output")
  says_docker_commands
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
    says_docker_commands
    env OSTYPE=darwin24 "$checkout/$script" --help | diff <("$checkout/$script" --help) -
  done
  fake uname 'echo Darwin'
  compile_a_file
  failed_with 2
  says 'The programs need Linux'
}

# A large program is split into parts. The option "max" does that to this small one.
@test "the page links with link-time optimization, which other distributions use for packages" {
  cd "$checkout"
  printf '%s\n' '#include "monitor/web/page_files.h"' 'int main(int n, char **words) { return !page_file_find(words[1]); }' >main.c
  [[ $($(compiler) --version) != *clang* ]] || skip 'needs GCC 16'
  CCACHE_DISABLE=1 $(compiler) -std=c23 -O2 -flto -flto-partition=max -Iinclude src/monitor/web/page_files.c main.c
  ./a.out /page.css
}

# Debian has our libraries only for glibc, so nothing is linked.
@test "the sources compile with musl" {
  cd "$checkout"
  mkdir libraries
  ln -s /usr/include/{librdkafka,cjson,*/curl,unistring,{uni{case,ctype,norm,str,types,width},yaml,zlib,zconf,sqlite3,microhttpd,curses,ncurses,ncurses_dll,unctrl,term}.h} libraries
  # Before musl 1.2.5, string.h has `char *basename();`. In C23, that conflicts with musl's own libgen.h.
  if grep -q 'basename();' "/usr/include/$(uname -m)-linux-musl/string.h"; then
    echo 'char *dirname(char *);' >libraries/libgen.h
  fi
  # With one file in a call and only relative paths, ccache can answer.
  find src cmd scripts -name '*.c' -print0 | xargs -0 -n 1 clang-22 -std=c23 -D_GNU_SOURCE -DHAVE_MICROHTTPD -Iinclude \
    -nostdlibinc -isystem libraries -isystem "/usr/include/$(uname -m)-linux-musl" -Wall -Werror -fsyntax-only
  run -1 grep -rE '\bbasename\(' src cmd # musl 1.2.5 has only the one that changes its argument
}
