#!/usr/bin/env bash
# Runs the README's ./start.sh, ./start.sh --shop and make test on a Debian right after its installation:
#
#   SECONDS_MAX=1800 tests/fresh_machine.sh trixie|bookworm
#
# debootstrap installs that Debian into a folder, which is removed at the end. The processes have namespaces of their
# own, so that they and their mounts end with this script. A machine that does not allow this, or reaches no mirror,
# leaves the test out.
# Exit status: 0 passed or left out (the last line says which), 1 failed.

ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
SECONDS_MAX=${SECONDS_MAX:-1800}
suite=${1:?which Debian, trixie or bookworm?}
set -uo pipefail
# shellcheck source=scripts/lib/net.sh
. "$ROOT/scripts/lib/net.sh"
# shellcheck source=tests/support/ports.bash
. "$ROOT/tests/support/ports.bash"

leave_out() {
  echo "left out on $suite: $1"
  exit 0
}

[ "$(id -u)" -eq 0 ] || leave_out "only root can do this"
command -v debootstrap >/dev/null || leave_out "debootstrap is missing"
isolated=(timeout -k 10 "$SECONDS_MAX" unshare --mount --propagation private --pid --fork --kill-child)
"${isolated[@]}" true || leave_out "no namespaces here"

tree=$(mktemp -d /var/tmp/fresh-machine.XXXXXX)
trap 'rm -rf --one-file-system "$tree" "$tree.log"' EXIT
trap 'exit 1' HUP INT TERM
chmod 755 "$tree"
"${isolated[@]}" debootstrap --variant=minbase "$suite" "$tree" >"$tree.log" 2>&1 ||
  leave_out "debootstrap: $(tail -n 1 "$tree.log")"
echo "installed $suite, after $SECONDS s"
# The installer and Debian's images have the security updates, too. Only these have clang-22 for Debian 12.
sed -n "s|^deb \(.*\)/debian .*|deb \1/debian-security $suite-security main|p" "$tree/etc/apt/sources.list" \
  >"$tree/etc/apt/sources.list.d/security.list"
# This system lives for minutes, so dpkg need not sync each file.
echo force-unsafe-io >"$tree/etc/dpkg/dpkg.cfg.d/no-sync"
git -c safe.directory="$ROOT" clone -q "$ROOT" "$tree/root/order-tracker" || exit 1
# How this machine reaches others: names, and the CAs that it trusts besides Debian's.
cp /etc/{hosts,resolv.conf} "$tree/etc"
cp -r /usr/local/share/ca-certificates "$tree/usr/local/share"

# shellcheck disable=SC2016 # for the inner shell
# A port that is free, since other tests may run a Kafka on the usual one.
"${isolated[@]}" bash -c '
  mount -t proc none "$1/proc"
  mount -t devpts -o newinstance,ptmxmode=0666 none "$1/dev/pts" # for terminals
  exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root WERROR=1 START_KAFKA_PORT="$2" chroot "$1" bash -c "
    cd ~/order-tracker &&
    time ./start.sh &&
    for i in {1..300}; do grep -q outcome.:.processed tracker.events && break; sleep 1; done &&
    grep -q outcome.:.processed tracker.events &&
    ./stop.sh &&
    time ./start.sh --shop &&
    ./bin/monitor -c shop.yaml --services &&
    ./stop.sh &&
    make test"' _ "$tree" "$(reserve_port)"
status=$?
if [ "$status" -ne 0 ]; then
  echo "exit status $status after $SECONDS s; the limit is $SECONDS_MAX s"
  ! grep -qs 'Failed to fetch' "$tree"/root/order-tracker/{.kafka/run,build/test-logs}/packages.log ||
    leave_out "the mirror lacks packages"
  exit 1
fi
echo "passed on $suite, in $SECONDS s"
