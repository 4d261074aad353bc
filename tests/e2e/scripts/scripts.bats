#!/usr/bin/env bats
# start.sh, stop.sh and local_kafka.sh in unusual environments: processes of another user, damaged pid files, a
# caller whose exports change the shell, a clone with CRLF, read-only folders.

# The variables in single quotes belong to the fakes and callers; bats and the helpers set the others.
# shellcheck disable=SC2016,SC2154

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/checkout

# ---- another user

need_root() {
  [ "$(id -u)" -eq 0 ] || skip "only root can be two users"
}

# let_others_read: the checkout, and the folders above it, which bats creates for one user only.
let_others_read() {
  local folder=$checkout
  chmod -R a+rX "$checkout"
  while [ "$folder" != / ]; do
    chmod a+x "$folder"
    folder=$(dirname "$folder")
  done
}

as_nobody() { # COMMAND...
  run timeout "$WAIT_SECONDS" setpriv --reuid=nobody --regid=nogroup --clear-groups env HOME=/nonexistent "$@"
}

@test "what root has started, another user's stop.sh and start.sh leave alone" {
  need_root
  let_others_read
  start --kafka java
  succeeded
  before="$(pid_of tracker) $(pid_of producer)"

  for script in stop start; do
    as_nobody "$checkout/$script.sh"
    failed_with 1
    says "call this as the user whom it belongs to"
  done
  as_nobody "$checkout/scripts/local_kafka.sh" status "$checkout/.kafka/local"
  failed_with 3
  for verb in stop kill "start 0"; do
    # shellcheck disable=SC2086 # "start 0" is two words
    set -- $verb
    as_nobody "$checkout/scripts/local_kafka.sh" "$1" "$checkout/.kafka/local" "${@:2}"
    failed_with 1
    says "belongs to root; left alone"
  done
  # Everything still runs.
  [ "$(pid_of tracker) $(pid_of producer)" = "$before" ]
  flow_runs
  stop
  succeeded
  says "Kafka (java): stopped"
  nothing_is_left
}

@test "a program that root has started in another user's checkout is named and left alone" {
  need_root
  let_others_read
  start --kafka embedded
  succeeded
  # The tracker's temporary files come and go.
  find "$checkout" -ignore_readdir_race ! -name '*.tmp' -exec chown -h nobody {} +
  as_nobody "$checkout/stop.sh"
  failed_with 1
  says "producer: pid $(pid_of producer) belongs to root; left alone"
  says "tracker: pid $(pid_of tracker) belongs to root; left alone"
  says "Kafka: not stopped"
  flow_runs
  stop
  nothing_is_left
}

@test "after a start with sudo, the user learns how to get the files back" {
  need_root
  let_others_read
  chown -R nobody "$checkout"
  mkdir "$checkout/.kafka"
  as_nobody "$checkout/start.sh"
  failed_with 1
  says "sudo chown -R nobody "
  mkdir -p "$checkout/.kafka/run" "$checkout/.kafka/local/data/orders-0"
  chown nobody "$checkout/.kafka" "$checkout/.kafka/run"
  as_nobody "$checkout/start.sh" --kafka java
  failed_with 1
  says "belongs to root, as after a start with sudo"
  says "sudo chown -R nobody "
}

# ---- pid files

@test "a pid file that holds no pid of ours is said to be stale, whatever it holds" {
  mkdir -p "$checkout/.kafka/run"
  for content in '' garbage 0 -1 -5 99999999999999999999 4194305 '12 34' $'\x01\x02' 2; do
    printf '%s' "$content" >"$checkout/tracker.pid"
    stop
    succeeded
    says "tracker.pid is stale: "
    [ ! -e "$checkout/tracker.pid" ]
  done
  ln -s /no/such/file "$checkout/tracker.pid"
  stop
  succeeded
  says "tracker: not running"
}

@test "a zombie is gone, and the same program of another checkout is another program" {
  start_in_background /dev/null perl -e 'my $pid = fork // die; exit unless $pid; $| = 1;
    open my $f, ">", $ARGV[0]; print $f "$pid\n"; close $f; sleep 1000' "$checkout/tracker.pid"
  wait_for test -s "$checkout/tracker.pid"
  wait_for grep -q '^State:.Z' "/proc/$(cat "$checkout/tracker.pid")/status"
  stop
  succeeded
  says "tracker.pid is stale"

  other=$BATS_TEST_TMPDIR/other
  copy_checkout "$other"
  start_in_background /dev/null "$other/build/embedded-broker" "$START_KAFKA_PORT" orders:1
  mkdir -p "$checkout/.kafka/embedded"
  echo "$started_pid" >"$checkout/.kafka/embedded/embedded.pid"
  stop
  succeeded
  kill -0 "$started_pid"
}

@test "a process whose first thread has ended is not gone while another runs" {
  start_in_background /dev/null /usr/bin/python3 -c 'import ctypes, threading, time
threading.Thread(target=time.sleep, args=(1000,)).start()
ctypes.CDLL(None).pthread_exit(None)'
  wait_for grep -q '^State:.Z' "/proc/$started_pid/status"
  run ! is_gone "$started_pid"
  run ! wait_for_exit "$started_pid" 1
  kill_child "$started_pid"
  is_gone "$started_pid"
}

@test "what runs in a folder that is renamed is stopped under the new name" {
  start --kafka embedded
  succeeded
  mv "$checkout" "$checkout again"
  checkout="$checkout again"
  stop
  succeeded
  says "tracker (pid"
  nothing_is_left
}

@test "what does not end even by SIGKILL keeps its pid file" {
  start_in_background /dev/null sleep 1000
  run timeout "$WAIT_SECONDS" bash -c '
    cd "$1"
    . scripts/lib/process.sh; . scripts/lib/flow.sh
    kill() { :; }
    wait_for_exit() { ! is_alive "$1"; } # without its 20 seconds
    running() { cat tracker.pid; }
    echo "$2" >tracker.pid
    stop_program tracker' _ "$checkout" "$started_pid"
  failed_with 1
  says "does not end, not even by SIGKILL"
  [ "$(pid_of tracker)" = "$started_pid" ]
}

@test "nothing is started whose pid file cannot be written" {
  : >"$BATS_TEST_TMPDIR/file"
  start_recorded "$BATS_TEST_TMPDIR/file/x.pid" /dev/null touch "$BATS_TEST_TMPDIR/started" || :
  wait "$started_pid" || status=$?
  [ "$status" -eq 1 ]
  [ ! -e "$BATS_TEST_TMPDIR/started" ]
}

@test "a test ends what it started, and no process that has its pid now" {
  start_in_background /dev/null sleep 1000
  ours=$started_pid
  start_detached /dev/null sleep 1000
  stranger=$started_pid
  echo "$stranger 1" >>"$BATS_TEST_TMPDIR/background"
  end_background
  is_gone "$ours"
  kill "$stranger"
}

# ---- the caller's shell

# called_by WHAT CODE: runs start.sh and stop.sh, by a relative path, from a shell that has run CODE first.
called_by() {
  output=''
  status=0
  (cd "$checkout/.." && timeout 300 bash -c "$2"'
    "$0/start.sh" --kafka embedded && "$0/stop.sh"' "${checkout##*/}") >"$BATS_TEST_TMPDIR/said" 2>&1 || status=$?
  output=$(cat "$BATS_TEST_TMPDIR/said")
  [ "$status" -eq 0 ] || fail "$1: exit status $status: $output"
  [ -s "$checkout/tracker.events" ] || fail "$1: no orders"
  nothing_is_left || fail "$1"
  rm -f "$checkout"/tracker.*
}

@test "what the caller exports or closes changes nothing: the flow starts and stops" {
  echo 'echo from BASH_ENV; cat() { echo mine; }; export -f cat' >"$BATS_TEST_TMPDIR/noisy"
  export NOISY=$BATS_TEST_TMPDIR/noisy
  called_by "CDPATH, BASH_ENV and functions" 'export CDPATH=.:/tmp BASH_ENV=$NOISY ENV=$NOISY
    cd() { builtin cd "$@" && echo "now in $PWD"; }; grep() { command grep --color=always "$@"; }
    kill() { echo no; }; export -f cd grep kill'
  called_by "shell options" 'set -o noclobber -o noglob -o errexit; shopt -s nullglob failglob nocasematch xpg_echo
    export SHELLOPTS BASHOPTS POSIXLY_CORRECT=1 GREP_OPTIONS=--color=always'
  called_by "what cron sets and what it does not" 'unset HOME LANG; export TMPDIR=/no/such/folder LC_ALL=C; umask 077
    PATH=/usr/bin:/bin'
  called_by "settings of other tools" 'export MAKEFLAGS="n --jobserver-auth=3,4" MAKELEVEL=1 SAN=address T=x
    export KAFKA_OPTS=-Dx=y KAFKA_HEAP_OPTS=nonsense KAFKA_LOG4J_OPTS=z COMPOSE_FILE=/no/such
    export GIT_DIR=/no/such GIT_WORK_TREE=/ failure=f remedy=r'
  called_by "closed standard files" 'exec <&- >&- 2>&-'
  called_by "an output that takes nothing" 'exec >/dev/full 2>&1'
}

@test "flags of a distribution, exported, build it" {
  CFLAGS='-O2 -Wp,-D_FORTIFY_SOURCE=3' make -C "$checkout" OUT=elsewhere elsewhere/src/base/err.o
  CFLAGS='-O0' make -C "$checkout" OUT=other other/src/base/err.o
}

@test "start.sh and stop.sh run with bash, whatever shell they are given to" {
  for script in start stop; do
    for shell in dash "bash --posix"; do
      $shell "$ROOT/$script.sh" --help | diff <("$ROOT/$script.sh" --help) -
      run -2 $shell "$ROOT/$script.sh" "two words"
      [[ $output == *"two words"* ]]
    done
  done
}

@test "who may not install packages learns which command does it" {
  . "$ROOT/scripts/lib/packages.sh"
  fake id 'echo 1000'
  fake sudo 'echo "sudo: a password is required" >&2; exit 1'
  ! install_packages /dev/null jq </dev/null || fail "installed"
  [ "$install_error" = "sudo asks for a password; run: sudo apt-get install jq" ] || fail "$install_error"
}

@test "objects are built again for other flags and for a library that is installed later" {
  made() { make -C "$checkout" -q OUT=other "$@"; }
  make -C "$checkout" OUT=other CFLAGS=-O0 WITH_MICROHTTPD= other/src/monitor/web/httpd.o other/src/base/err.o
  made CFLAGS=-O0 WITH_MICROHTTPD= other/src/monitor/web/httpd.o other/src/base/err.o
  made CFLAGS=-O0 WITH_MICROHTTPD=yes other/src/base/err.o
  run -1 made CFLAGS=-O0 WITH_MICROHTTPD=yes other/src/monitor/web/httpd.o
  run -1 made CFLAGS=-O1 WITH_MICROHTTPD= other/src/base/err.o
}

@test "the build of another version below the build folder makes no object out of date" {
  make -C "$checkout" OUT=other CFLAGS=-O0 other/src/base/err.o
  mkdir -p "$checkout/other/released/old"
  printf 'other/src/base/err.o: include/gone.h\ninclude/gone.h:\n' >"$checkout/other/released/old/err.d"
  make -C "$checkout" -q OUT=other CFLAGS=-O0 other/src/base/err.o
}

@test "a build without a library names its package" {
  fake pkg-config '[[ $* != *zlib* ]] && PATH=${PATH#*:} exec pkg-config "$@"'
  run -2 make -C "$checkout" OUT=without CFLAGS=-includezlib.missing without/src/history/files/line_file.o
  [[ $output == *'Missing packages: zlib1g-dev'* ]]
}

@test "start.sh and stop.sh are found by a symbolic link, and from a folder that is gone" {
  mkdir "$BATS_TEST_TMPDIR/links" "$BATS_TEST_TMPDIR/gone"
  ln -s "$checkout/start.sh" "$BATS_TEST_TMPDIR/links/begin"
  ln -s "$checkout/stop.sh" "$BATS_TEST_TMPDIR/links/end"
  cd "$BATS_TEST_TMPDIR/gone"
  rmdir "$BATS_TEST_TMPDIR/gone"
  run timeout 300 "$BATS_TEST_TMPDIR/links/begin" --kafka embedded
  succeeded
  flow_runs
  run timeout 300 "$BATS_TEST_TMPDIR/links/end"
  succeeded
  nothing_is_left
}

@test "Java is recognised and Kafka keeps its data in its folder, whatever the locale, Java's variables and the path" {
  export JAVA_TOOL_OPTIONS=-Dx=y JDK_JAVA_OPTIONS=-Dx=y CLASSPATH=/no/such KAFKA_OPTS=-Dx=y LC_ALL=C
  start --kafka java
  succeeded
  [ -f "$checkout/.kafka/local/data/meta.properties" ]
  id=$(grep '^cluster.id=' "$checkout/.kafka/local/data/meta.properties")
  stop
  succeeded

  # Without its data it is a new cluster.
  rm -r "$checkout/.kafka/local"
  start --kafka java
  succeeded
  [ "$(grep '^cluster.id=' "$checkout/.kafka/local/data/meta.properties")" != "$id" ]
  stop
  # The data path was neither cut at its comma nor decoded wrongly.
  run ! compgen -G "$BATS_TEST_TMPDIR/*Ã*"
  [ ! -e "${checkout%%,*}" ]
}

@test "local_kafka.sh needs no HOME" {
  run env -u HOME -u XDG_CACHE_HOME "$checkout/scripts/local_kafka.sh" --help
  succeeded
}

@test "apt-get finds the commands of sbin that dpkg needs" {
  need_root
  fake apt-get 'echo "$PATH"'
  . "$ROOT/scripts/lib/packages.sh"
  PATH=$fakes:/usr/bin:/bin install_packages "$BATS_TEST_TMPDIR/log" some-package
  tail -n 1 "$BATS_TEST_TMPDIR/log" | grep -q ':/usr/sbin:'
}

@test "a start that is cut off, by a reader that leaves or a terminal that closes, leaves nothing" {
  timeout 300 "$checkout/start.sh" --kafka embedded 2>/dev/null | head -n 3
  wait_for eval '[ -z "$(processes_under "$checkout")" ]'
  nothing_is_left
  start_in_background "$BATS_TEST_TMPDIR/start.out" env --default-signal=HUP "$checkout/start.sh" --kafka java
  wait_for grep -qs 2/6 "$BATS_TEST_TMPDIR/start.out"
  kill -HUP "$started_pid"
  wait_for is_gone "$started_pid"
  nothing_is_left
}

# ---- the path of the checkout

@test "a folder that cannot be written or where programs may not run is a clear error" {
  need_root
  let_others_read
  as_nobody "$checkout/start.sh" --kafka embedded
  failed_with 1
  says "Permission denied"
  says_not "1/6"
  mkdir "$BATS_TEST_TMPDIR/disk"
  mount -t tmpfs -o noexec tmpfs "$BATS_TEST_TMPDIR/disk" || skip "a tmpfs cannot be mounted here"
  cp -a "$checkout" "$BATS_TEST_TMPDIR/disk/there"
  run bash "$BATS_TEST_TMPDIR/disk/there/start.sh" --kafka embedded
  umount -l "$BATS_TEST_TMPDIR/disk"
  failed_with 1
  says "bin/producer: Permission denied"
  says noexec
}

@test "a full disk: start.sh says so and leaves nothing running" {
  need_root
  mkdir "$BATS_TEST_TMPDIR/disk"
  mount -t tmpfs -o size=1g tmpfs "$BATS_TEST_TMPDIR/disk" || skip "a tmpfs cannot be mounted here"
  cp -a "$checkout" "$BATS_TEST_TMPDIR/disk/there"
  here=$checkout
  checkout=$BATS_TEST_TMPDIR/disk/there
  mkdir -p "$checkout/.kafka/run" "$checkout/.kafka/embedded"
  dd if=/dev/zero of="$BATS_TEST_TMPDIR/disk/filler" bs=1M 2>/dev/null || :
  start --kafka embedded
  full=$status
  left=$(processes_under "$checkout")
  umount -l "$BATS_TEST_TMPDIR/disk"
  checkout=$here
  [ "$full" -eq 1 ] || fail "exit status $full: $output"
  [ -z "$left" ] || fail "still running: $left"
  says "No space left on device"
}

@test "a clone made with core.autocrlf has no CRLF: its scripts run, its tests read, its corpora are unchanged" {
  git -C "$ROOT" rev-parse HEAD >/dev/null 2>&1 || skip "not a clone of git's"
  clone=$BATS_TEST_TMPDIR/clone
  git clone -q -c core.autocrlf=true "$ROOT" "$clone"
  cd "$clone"
  [ -z "$(git status --porcelain)" ]
  run git ls-files --eol
  ! grep -v '/corpus/' <<<"$output" | grep 'w/[a-z]*crlf' || fail "CRLF in the clone"
  git ls-files tests/fuzz/corpus | while read -r file; do
    git show "HEAD:$file" | cmp - "$file"
  done
  run ./start.sh --help
  succeeded
  run bats --count --recursive tests/e2e
  succeeded
  make -n build >/dev/null
}

# ---- docker-compose.yaml

# in_container: runs the service's command in a folder instead of a container, with fakes of Kafka's commands.
in_container() {
  sed -n '/^      - |$/,/^    [a-z]/s/^        //p' "$ROOT/docker-compose.yaml" |
    sed "s:\\\$\\\$:\$:g; s:/var/lib/kafka/data:data:; s:/etc/confluent/docker/run:./run:" >script
  PATH=$PWD/commands:$PATH run bash -c "$(cat script)"
}

@test "docker-compose.yaml gives each volume a cluster id of its own, and the volume keeps it" {
  mkdir -p "$BATS_TEST_TMPDIR/container/data" "$BATS_TEST_TMPDIR/container/commands"
  cd "$BATS_TEST_TMPDIR/container"
  # Like the image's script: formats an empty volume with $CLUSTER_ID, and refuses one with another id.
  cat >run <<'END'
#!/bin/bash
[ -f data/meta.properties ] || printf '#\nversion=1\ncluster.id=%s\nnode.id=1\n' "$CLUSTER_ID" >data/meta.properties
grep -qx "cluster.id=$CLUSTER_ID" data/meta.properties && echo "id $CLUSTER_ID"
END
  fakes=$PWD/commands fake kafka-storage '[ "$1" = random-uuid ] && echo "-_id$RANDOM$RANDOM"'
  chmod +x run
  in_container
  succeeded
  first=$output
  [[ $first == "id -_id"[0-9]* ]]
  in_container
  [ "$output" = "$first" ]
  rm data/meta.properties
  in_container
  succeeded
  [ "$output" != "$first" ]
  rm data/meta.properties
  fakes=$PWD/commands fake kafka-storage 'exit 3'
  in_container
  failed_with 3
}
