#!/usr/bin/env bash
# Builds the Debian packages, and tests them under systemd in a virtual machine. Called by `make test-vm`.
#
#   tests/vm/run.sh [WORD]    only the tests whose names contain WORD
#
# Needs root on Debian for x86-64, but no KVM. All files stay in build/vm.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

FOLDER=build/vm

fail() {
  echo "test-vm: $*" >&2
  exit 1
}

# Prints the names of the packages that ours depend on. Of alternatives, it takes the first.
dependencies() {
  local package
  for package in "$FOLDER"/deb/*.deb; do
    dpkg-deb --field "$package" Depends
  done | tr , '\n' | awk '{ print $1 }' | sort -u
}

[ "$(id -u)" -eq 0 ] || fail "only root can install the guest's system"
[ "$(uname -m)" = x86_64 ] || fail "the packages must be built for x86-64"
grep -qx ID=debian /etc/os-release || fail "the packages must be built on Debian"
mkdir -p "$FOLDER"
need_packages "$FOLDER/packages.log" "$([ "${NO_INSTALL-}" ] && echo no || echo yes)" build java vm || fail "$install_error"

echo "building the packages"
rm -rf "$FOLDER/deb"
DEB_BUILD_OPTIONS="noautodbgsym ${DEB_BUILD_OPTIONS-}" make deb DEB="$FOLDER/deb" >"$FOLDER/deb.log" 2>&1 ||
  fail "see $FOLDER/deb.log"

released=$FOLDER/released/$(<tests/released/last)
if [ ! -f "$released/built" ]; then
  echo "building the packages of the last release"
  mkdir -p "$released"
  git archive "${released##*/}" | tar -x -C "$released"
  DEB_BUILD_OPTIONS='noautodbgsym noopt' make -C "$released" deb DEB=deb >"$released.log" 2>&1 || fail "see $released.log"
  touch "$released/built"
fi

echo "installing the guest's system"
mapfile -t needed < <(dependencies)
tests/vm/make_system.sh "$FOLDER/system" "${needed[@]}" >"$FOLDER/system.log" 2>&1 || fail "see $FOLDER/system.log"

PYTHONPATH=tests/support exec /usr/bin/python3 -B tests/vm/test_vm.py --verbose -k "${1:-test_}"
