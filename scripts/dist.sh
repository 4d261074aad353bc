#!/usr/bin/env bash
# Adds the libraries and their licences to an installed tree, and packs it. `make dist` calls it.
#
#   [GLIBC_MAX=2.34] scripts/dist.sh TREE
#
# It writes TREE.tar.gz and TREE.tar.gz.sha256, and removes TREE. The programs in TREE/bin look for their libraries in
# TREE/lib/order-tracker. librdkafka is Confluent's build, which pip downloads once. All other libraries are those of
# this Debian, so the archive needs the glibc that they need. With GLIBC_MAX, a need for a newer one is an error.
# Exit status: 0 done, 1 failed.

ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
# shellcheck source=scripts/lib/shell.sh
. "$ROOT/scripts/lib/shell.sh"
set -euo pipefail
export LC_ALL=C
unset LD_LIBRARY_PATH LD_PRELOAD

PINNED=$ROOT/deploy/archive/librdkafka.txt
WHEEL_VERSION=$(sed -n 's/^confluent-kafka==\([0-9.]*\).*/\1/p' "$PINNED")
WHEEL=${XDG_CACHE_HOME:-~/.cache}/order-tracker/confluent-kafka-$WHEEL_VERSION-$(uname -m)

tree=$(realpath "${1:?which tree?}")
libraries=$tree/lib/order-tracker
licences=$tree/share/licenses/order-tracker

fail() {
  echo "make dist: $*" >&2
  exit 1
}

fetch_librdkafka() {
  [ ! -d "$WHEEL" ] || return 0
  rm -rf "$WHEEL.new"
  python3 -m pip download -q --disable-pip-version-check --no-deps --only-binary=:all: --python-version 3.11 \
    --require-hashes -r "$PINNED" -d "$WHEEL.new" ||
    fail "pip (the package python3-pip) could not download confluent-kafka $WHEEL_VERSION, which has librdkafka"
  python3 -m zipfile -e "$WHEEL.new"/*.whl "$WHEEL.new"
  mv -T "$WHEEL.new" "$WHEEL"
}

# package_of FILE: dpkg may know a library by its path with or without /usr.
package_of() {
  local file
  file=$(realpath "$1")
  { dpkg-query -S "$file" || dpkg-query -S "${file#/usr}"; } 2>/dev/null | sed -n '$s/: .*//p'
}

# The wheel lacks the licences of some parts of librdkafka, which Debian's package has. The OpenSSL, curl, zlib and
# zstd in it have the licences of Debian's, which are added anyway.
add_librdkafka() {
  install -m 644 "$WHEEL"/confluent_kafka.libs/librdkafka-*.so.1 "$libraries/librdkafka.so.1"
  cat "$WHEEL"/*.dist-info/licenses/LICENSE /usr/share/doc/librdkafka1/copyright >"$licences/librdkafka"
  echo "librdkafka.so.1: licence librdkafka, from the Python package confluent-kafka $WHEEL_VERSION" >>"$licences/SOURCES"
}

# ldd prints "libz.so.1 => /lib/.../libz.so.1 (0x...)", also for what the libraries need in turn.
add_other_libraries() {
  local file package
  ldd "$tree"/bin/* | sed -n '/librdkafka/d; s/.* => \(\/.*\) (.*/\1/p' | sort -u | while read -r file; do
    package=$(package_of "$file") || fail "$file is in no Debian package, so its licence is unknown"
    [ "${package%:*}" != libc6 ] || continue
    install -m 644 "$file" "$libraries"
    cp "/usr/share/doc/${package%:*}/copyright" "$licences/${package%:*}"
    dpkg-query -W -f "${file##*/}: licence \${Package}, from the source package \${source:Package} \${source:Version}\n" \
      "$package" >>"$licences/SOURCES"
  done
  cp -r /usr/share/common-licenses "$licences" # the texts above refer to them
}

needed_glibc() {
  readelf -V "$tree"/bin/* "$libraries"/* | sed -n 's/.*Name: GLIBC_\([0-9][0-9.]*\) .*/\1/p' | sort -V | tail -n 1
}

pack() {
  local name=${tree##*/}
  cd "${tree%/*}"
  tar --sort=name --owner=0 --group=0 --numeric-owner --mode=u+w,go-w,a+rX -czf "$name.tar.gz" "$name"
  sha256sum "$name.tar.gz" >"$name.tar.gz.sha256"
  rm -r "$name"
}

command -v dpkg-query >/dev/null || fail "the archive is made of Debian's libraries, so build it on Debian"
fetch_librdkafka
mkdir -p "$libraries" "$licences"
cp "$ROOT/deploy/debian/copyright" "$licences/order-tracker"
cp "$ROOT/deploy/archive/README" "$tree"
add_librdkafka
add_other_libraries
glibc=$(needed_glibc)
printf '%s\n' "$glibc" "${GLIBC_MAX:-$glibc}" | sort -CV ||
  fail "the archive would need glibc $glibc, which is newer than $GLIBC_MAX; build it on Debian 12"
pack
echo "$1.tar.gz needs glibc $glibc or newer"
