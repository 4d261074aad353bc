#!/usr/bin/env bats
# The Debian packages: built, checked, installed below a folder, started like their units do, and purged.

# bats and the helpers set the variables that shellcheck reports as unset.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/http_endpoint

# No test here is short: the packages take a second build of everything.
has_tools() {
  command -v dh >/dev/null && command -v dpkg-buildpackage >/dev/null
}

setup_file() {
  has_tools || return 0
  use_kafka
  # Not optimized, and hardly compressed, to save time.
  DEB_BUILD_OPTIONS='noopt noautodbgsym parallel=2' DPKG_DEB_COMPRESSOR_LEVEL=1 \
    make -C "$ROOT" -s deb DEB="$BATS_FILE_TMPDIR/deb" >"$BATS_FILE_TMPDIR/deb.log" 2>&1 ||
    fail "$(tail -n 40 "$BATS_FILE_TMPDIR/deb.log")"
}

setup() {
  has_tools || skip "install debhelper and dpkg-dev for it"
  use_own_flow
  packages=$BATS_FILE_TMPDIR/deb
  unit=$ROOT/deploy/systemd/order-tracker@.service
  exporter=$ROOT/deploy/systemd/order-monitor.service
  operator=$ROOT/deploy/systemd/order-operator@.service
}

teardown() {
  [ -z "${tracker-}" ] || kill -KILL "$tracker" 2>/dev/null || :
  end_background
}

# in_root OPTION...: runs dpkg for a separate system below ./root, which has no other packages.
in_root() {
  mkdir -p root/var/lib/dpkg root/etc
  touch root/var/lib/dpkg/status
  dpkg --root="$PWD/root" --force-depends --force-script-chrootless "$@" >dpkg.log 2>&1 || fail "$(cat dpkg.log)"
}

# of_unit NAME [UNIT]: prints the values of this line of the unit for the instance `orders`, with paths below
# ./root.
of_unit() {
  sed -n "s/^$1=//p" "${2-$unit}" | sed "s:%i:orders:g; s:/\(usr\|etc\|var\)/:$PWD/root/\1/:g"
}

# exports_as_its_unit_does: runs order-monitor.service on a free port, with its own user, whose rights are those of
# the tracker's group.
exports_as_its_unit_does() {
  local port command
  port=$(reserve_port)
  [ "$(of_unit Environment "$exporter")" = "ORDER_MONITOR_LISTEN=127.0.0.1:9464" ]
  read -r -a command < <(of_unit ExecStart "$exporter" | sed "s/\${ORDER_MONITOR_LISTEN}/127.0.0.1:$port/")
  start_in_background exporter.out env -i setpriv --reuid "$(id_in root/etc/passwd order-monitor)" \
    --regid "$(id_in root/etc/group order-monitor)" --groups "$(id_in root/etc/group order-tracker)" \
    --no-new-privs --bounding-set -all "${command[@]}"
  is_exported() { curl -sS "http://127.0.0.1:$port/metrics" | grep -q '^order_tracker_records_total{outcome="processed"} 100$'; }
  wait_for is_exported
  curl -sS "http://127.0.0.1:$port/metrics" | grep -q '^order_tracker_up 1$'
  grep -q '^order-tracker:.*[:,]order-monitor$' root/etc/group
}

# acts_as_its_unit_does: runs order-operator@.service with the folder of the journal read-only, as in its sandbox, and
# notes an order.
# shellcheck disable=SC2016 # for the inner shell
acts_as_its_unit_does() {
  local port prepare command environment key=the-key-of-operators
  port=$(reserve_port)
  [ "$(find root -name order-operator@.service)" ]
  mkdir keys
  echo the-key-of-all-readers >keys/page-key
  echo "$key" >keys/operator-key
  read -r -a prepare < <(of_unit ExecStartPre "$operator" | sed "/^-/d; s/^+//; s/id order-tracker/id $user/g")
  "${prepare[@]}"
  mapfile -t environment < <(of_unit Environment "$operator")
  read -r -a command < <(of_unit ExecStart "$operator" | sed "s/\${ORDER_OPERATOR_LISTEN}/$port/")
  start_in_background operator.out unshare --mount --propagation private bash -euc 'mount --bind "$1" "$1"
    for file in $2; do mount --bind "${file#-}" "${file#-}"; done
    mount -o remount,bind,ro "$1"
    exec "${@:3}"' _ "$(of_unit WorkingDirectory "$operator")" "$(of_unit ReadWritePaths "$operator")" \
    setpriv --reuid "$user" --regid "$user" --clear-groups --no-new-privs \
    env -i "CREDENTIALS_DIRECTORY=$PWD/keys" "${environment[@]}" "${command[@]}"
  post() { curl -fsS -H "X-Operator-Key: $key" -d "$2" -o answer "http://127.0.0.1:$port/acting/$1"; }
  wait_for post preview "$(jq -sc '{action: "note", order: (.[0] | .order_id // .kafka_key)}' "$journal")"
  post confirm "$(jq -c '{token, name: "anna", note: "called"}' answer)"
  [ "$(jq -r .note "$journal.actions")" = called ]
}

id_in() { # FILE NAME
  awk -F : -v name="$2" '$1 == name { print $3 }' "$1"
}

@test "lintian finds no error, and the version is that of the programs" {
  local version
  lintian --allow-root --fail-on error "$packages"/*.changes >found 2>&1 || fail "$(cat found)"
  version=$("$ROOT/bin/tracker" -V | cut -d ' ' -f 2)
  [ "$(dpkg-parsechangelog -l "$ROOT/deploy/debian/changelog" -S Version)" = "$version" ]
  [ "$(grep -ho 'order-tracker:[0-9.]*$' "$ROOT"/deploy/kubernetes/*.yaml | uniq)" = "order-tracker:$version" ]
}

@test "the units' sandboxes are as tight as systemd can measure" {
  cp "$unit" order-tracker@orders.service
  cp "$exporter" .
  cp "$operator" order-operator@orders.service
  for name in order-tracker@orders order-operator@orders order-monitor; do
    systemd-analyze security --offline=true --threshold=15 "$name.service" >found || fail "$(tail -n 1 found)"
  done
}

@test "a handler that is killed for lack of memory does not take the tracker with it" {
  [ "$(of_unit OOMPolicy)" = continue ] # `make test-vm` has the real kill
}

# filtered UNIT COMMAND...: runs a command under the system call filter of a unit, as systemd would.
filtered() {
  /usr/bin/python3 - "$@" <<'END'
import errno, os, re, seccomp, subprocess, sys
unit = open(sys.argv[1]).read()
number = re.search(r"^SystemCallErrorNumber=(\w+)$", unit, re.M)
action = seccomp.ERRNO(getattr(errno, number[1])) if number else seccomp.KILL_PROCESS
calls = seccomp.SyscallFilter(seccomp.ALLOW)
def deny(group):
    listed = subprocess.run(["systemd-analyze", "syscall-filter", group], capture_output=True, text=True, check=True)
    for name in re.findall(r"^    ([@\w]+)$", listed.stdout, re.M):
        if name.startswith("@"):
            deny(name)
        else:
            try:
                calls.add_rule(action, name)
            except RuntimeError:
                pass  # not on this machine
for group in re.search(r"^SystemCallFilter=~(.*)$", unit, re.M)[1].split():
    deny(group)
calls.load()
os.execvp(sys.argv[2], sys.argv[2:])
END
}

@test "the sandbox of the tracker ends none of the usual programs of a processor.command" {
  echo one >file
  filtered "$unit" sed -i s/one/two/ file
  [ "$(cat file)" = two ]
  filtered "$unit" gzip file
  [ "$(filtered "$unit" nice -n 5 zcat file.gz)" = two ]
}

@test "a filter and its limits work with the system calls that the tracker's unit allows" {
  assert_filter_works filtered "$unit" timeout "$WAIT_SECONDS" "$ROOT/bin/tracker"
}

# runs_script PACKAGE SCRIPT ARGUMENT...: runs a maintainer script as dpkg does on a machine with systemd. The commands
# that it calls are only recorded, in `calls`; the folders that it changes are empty ones, which live as long as it.
# Each unit runs, with the instances `orders` and `refused`. The check of the second one fails.
runs_script() {
  local package=$1 script=$2 command
  shift 2
  [ -d "$package" ] || dpkg-deb --control "$packages/$package"_*.deb "$package"
  dpkg-deb --extract "$packages/$package"_*.deb files
  mkdir -p fakes
  for command in systemctl deb-systemd-invoke deb-systemd-helper systemd-sysusers; do
    printf '#!/bin/sh\necho "%s $*" >>"%s/calls"\n' "$command" "$PWD" >"fakes/$command"
    chmod +x "fakes/$command"
  done
  cat >>fakes/systemctl <<'END'
case $* in
list-units*) shift 4 && printf '%s\n' "$@" | sed '/\*/ { h; s/\*\(.*\)/refused\1 loaded/p; g; s/\*/orders/; }; s/$/ loaded active/' ;;
*start\ check-*@refused.service)
  echo 'the line to change' >"$(sed -n 's/^StandardOutput=file://p' "/run/systemd/system/$3")"
  exit 1 ;;
esac
END
  : >calls
  [ -f "$package/$script" ] || return 0
  env -u DPKG_ROOT PATH="$PWD/fakes:$PATH" unshare --mount --propagation private bash -euc '
    for folder in /run /var/log /var/lib /etc/systemd; do mount -t tmpfs none "$folder"; done
    mount -t overlay -o "lowerdir=$PWD/files/usr/share:/usr/share" none /usr/share
    mkdir -p /run/systemd/system /etc/systemd/system/multi-user.target.wants
    link=/etc/systemd/system/multi-user.target.wants/order-tracker@orders.service
    ln -s /nowhere "$link"
    "$@"
    [ -L "$link" ] || echo "link removed" >>calls' _ "./$package/$script" "$@"
}

called() { # TEXT
  grep -qF -- "$1" calls || fail "no call '$1': $(cat calls)"
}

called_not() { # TEXT
  ! grep -F -- "$1" calls || fail "called '$1'"
}

@test "an upgrade restarts what passes its check, a removal stops it, a new installation starts it, a purge removes the links" {
  can_mount || skip "nothing can be mounted here"
  local tracker_unit='order-tracker@*.service'
  runs_script order-tracker postinst configure ''
  called_not order-tracker@
  runs_script order-tracker prerm upgrade 9
  called_not stop
  runs_script order-tracker preinst upgrade 0.1.0
  runs_script order-tracker postinst configure 0.1.0 2>said
  called "deb-systemd-invoke try-restart order-tracker@orders.service"
  called_not "restart order-tracker@refused"
  grep -q 'the line to change' said
  grep -q 'systemctl restart order-tracker@refused.service$' said
  called_not "invoke start"
  runs_script order-tracker prerm remove
  called "deb-systemd-invoke stop $tracker_unit"
  runs_script order-tracker postrm remove
  called_not "link removed"
  printf '%s\n' '#!/bin/sh -e' 'order-tracker/preinst install 0.1.0' 'order-tracker/postinst configure 0.1.0' \
    >order-tracker/again
  chmod +x order-tracker/again
  runs_script order-tracker again
  called "deb-systemd-invoke start order-tracker@orders.service"
  runs_script order-tracker postrm purge
  called "link removed"

  runs_script order-monitor preinst upgrade 0.1.0
  called_not stop
  runs_script order-monitor prerm upgrade 9
  called_not stop
  runs_script order-monitor postinst configure 0.1.0
  called "deb-systemd-invoke try-restart order-monitor.service"
  called "deb-systemd-invoke try-restart order-operator@orders.service"
  called_not "invoke restart"
  called_not "restart order-operator@refused"
  runs_script order-monitor prerm remove
  called "deb-systemd-invoke stop order-monitor.service"
  called "deb-systemd-invoke stop order-operator@*.service"
  runs_script order-monitor postrm purge
  called "deb-systemd-helper purge order-monitor.service"
}

@test "each package has the whole manual with its pictures, and each link in it leads to a file" {
  local file link
  dpkg-deb --extract "$packages"/order-tracker_*.deb .
  dpkg-deb --extract "$packages"/order-monitor_*.deb .
  for file in "$ROOT"/docs/*.* "$ROOT"/docs/*/*.md; do
    file=${file#"$ROOT"/docs/}
    ls "usr/share/doc/order-tracker/docs/$file" "usr/share/doc/order-monitor/$file" >/dev/null
  done
  grep -qF '](docs/reference/security.md' usr/share/doc/order-tracker/README.md
  grep -qF '](security.md#' usr/share/doc/order-monitor/reference/deployment.md
  while read -r file; do
    while read -r link; do
      [ -e "${file%/*}/$link" ] || fail "$file: $link is missing"
    done < <(grep -oE '\]\([^):#]+[)#]' "$file" | sed 's/^..//; s/.$//')
  done < <(find usr/share/doc -name '*.md')
}

@test "installed, started as the unit does, under its own user: orders are journaled; purged, journals stay" {
  can_mount || skip "nothing can be mounted here"
  make_topics 1
  in_root -i "$packages"/order-tracker_*.deb "$packages"/order-monitor_*.deb
  [ "$(root/usr/bin/tracker -V)" = "$("$ROOT/bin/tracker" -V)" ] # all features
  user=$(awk -F : '$1 == "order-tracker" { print $3 }' root/etc/passwd)
  # Does the work of systemd: creates the unit's folders, the only ones that the user may write to.
  chmod 755 "$BATS_RUN_TMPDIR" "$BATS_FILE_TMPDIR" . "$(dirname "$BATS_TEST_TMPDIR")"
  mkdir -p root/var/lib/order-tracker/orders root/var/log/order-tracker
  chown -R "$user:$user" root/var/lib/order-tracker root/var/log/order-tracker
  chmod 750 root/var/lib/order-tracker root/var/lib/order-tracker/orders root/var/log/order-tracker
  sed -i "s/localhost:9092/$KAFKA_BROKER/; s/: orders$/: $KAFKA_TOPIC/" root/etc/order-tracker/orders.yaml
  mapfile -t environment < <(of_unit Environment)
  read -r -a command < <(of_unit ExecStart)
  (
    cd root/var/lib/order-tracker/orders
    umask "$(of_unit UMask)"
    exec setpriv --reuid "$user" --regid "$user" --clear-groups --no-new-privs --bounding-set -all \
      env -i "DLQ_TOPIC=$DLQ_TOPIC" "${environment[@]}" "${command[@]}" >"$BATS_TEST_TMPDIR/out" 2>&1 3>&-
  ) &
  tracker=$!
  produce -n 100
  journal=root/var/lib/order-tracker/orders/tracker.events
  log=root/var/log/order-tracker/orders.log
  wait_for has_lines "$journal" 100
  [ "$(stat -c '%a %u' "$journal" "$log" | sort -u)" = "640 $user" ]
  root/usr/bin/monitor --events "$journal" --log "$log" --check --fail-on crit --crit-latency 600000
  exports_as_its_unit_does
  acts_as_its_unit_does
  # Anywhere else, a monitor without options finds the journals of the service.
  (cd / && env -i unshare --mount --propagation private bash -euc 'mount --bind "$1/var/lib" /var/lib
    mount --bind "$1/var/log" /var/log
    "$1/usr/bin/monitor" --json' _ "$OLDPWD/root") | jq -e '.received_total == 100'
  # After the package's rotation the new files belong to the user, too.
  sed "s:^\(/[^ ]*\) \(/[^ ]*\) {:$PWD/root\1 $PWD/root\2 {:; /su order-tracker order-tracker/d" \
    root/etc/logrotate.d/order-tracker | sed "s/.*systemctl.*/kill -HUP $tracker/" >rotation
  chmod 644 rotation
  logrotate --force --state "$PWD/state" rotation
  wait_for has_logged files.reopened
  produce -n 50
  wait_for has_lines "$journal" 50
  [ "$(line_count "$journal.1")" -eq 100 ]
  kill -TERM "$tracker"
  ends_with 0 "$tracker"
  in_root --purge order-tracker order-monitor
  [ ! -e root/etc/order-tracker ]
  [ ! -e root/usr/bin/tracker ]
  [ ! -e root/usr/share/order-monitor ]
  [ ! -e root/var/log/order-tracker ]
  [ "$(line_count "$journal")" -eq 50 ]
}
