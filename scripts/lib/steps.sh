# shellcheck shell=bash
# The steps of start.sh: how one is announced, runs a command, starts a program, and fails. Sourced, not run, after
# flow.sh.
#
# A step that fails calls `die`. The shell then exits through `on_exit`, which says what failed and what to do, and
# stops what this start has started, in the reverse order.

# flow.sh and process.sh set $pid and $started_pid; the callers of `logged` read $last.
# shellcheck disable=SC2034,SC2154

step=preparation failure=interrupted remedy=''
started=() # what to stop if a step fails: programs, and "kafka"
builder='' # the pid of a make that runs in the background
log=''     # the tracker's log file, once it is known

step() {
  step=$1
  echo "$1" 2>/dev/null # nobody may read it any more: PIPE ends the start
}

# die WHY [WHAT TO DO]
die() {
  failure=$1 remedy=${2-}
  exit 1
}

# stop_and_advise WHY WHAT TO DO: as die, where nothing has gone wrong and the user has to decide.
stop_and_advise() {
  ending="nothing is started yet"
  die "$@"
}

ending=
on_exit() {
  local status=$? i
  trap '' HUP INT PIPE TERM
  [ "$status" -ne 0 ] || return 0
  [ -z "$builder" ] || { kill "$builder" 2>/dev/null; wait "$builder"; }
  {
    echo
    echo "start.sh: ${ending:-$step failed}: $failure"
    [ -z "$remedy" ] || echo "What to do: $remedy"
    for ((i = ${#started[@]} - 1; i >= 0; i--)); do
      if [ "${started[i]}" = kafka ]; then stop_kafka; else stop_program "${started[i]}"; fi
    done
  } >&2
  flow_runs || rm -f .kafka/state
}

# conclude COMMAND: prints the closing text. Everything runs by now, so the start has succeeded even if nobody reads it.
conclude() {
  trap '' PIPE
  "$@" 2>/dev/null || :
}

show() { # FILE [LINES]: the last lines, indented
  tail -n "${2:-10}" "$1" 2>/dev/null | sed 's/^/       | /'
}

# logged LOG COMMAND...: what it prints goes to .kafka/run/LOG, of which $last is the last line.
logged() {
  local log=.kafka/run/$1 status=0
  shift
  "$@" >"$log" 2>&1 8>&- || status=$?
  last=$(tail -n 1 "$log")
  return "$status"
}

# await_line SECONDS FILE SIZE TEXT PROGRAM...: until the file has the text after its first SIZE bytes. Fails after
# SECONDS, and ends the start if one of the programs ends.
await_line() {
  local deadline=$((SECONDS + $1)) file=$2 from=$(($3 + 1)) text=$4 program
  shift 4
  until tail -c "+$from" "$file" 2>/dev/null | grep -F "$text" >/dev/null; do
    for program; do
      running "$(pid_file "$program")" "$(process_name "$program")" . >/dev/null && continue
      show ".kafka/run/$program.out" 5
      die "the $program ended" "see .kafka/run/$program.out${log:+ and $log}"
    done
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.2
  done
}

size_of() { # FILE
  stat -c %s "$1" 2>/dev/null || echo 0
}

# begin_make TARGET...: in the background, and even if start.sh is called by another make or with SAN exported.
begin_make() {
  env -u MAKEFLAGS -u MFLAGS -u GNUMAKEFLAGS -u MAKEFILES -u MAKELEVEL make -j "$(nproc)" SAN= "$@" \
    >.kafka/run/build.log 2>&1 8>&- &
  builder=$!
}

await_make() {
  local status=0
  wait "$builder" || status=$?
  builder=''
  [ "$status" -eq 0 ] || show .kafka/run/build.log 15
  return "$status"
}

make_here() { # TARGET...
  begin_make "$@"
  await_make
}

# build_monitor STEP: it comes last, since no other step needs it.
build_monitor() {
  step "$1  Build the monitor"
  make_here build-monitor || die "the program does not build" "fix the errors above and run ./start.sh again, or $USE_DOCKER"
}

# start_program PROGRAM COMMAND...: its output goes to .kafka/run/PROGRAM.out. Returns 1 if it runs already.
start_program() {
  local program=$1 file status=0
  file=$(pid_file "$1")
  shift
  find_program "$program" || status=$?
  [ "$status" -ne 2 ] || die "the $program runs already, for another user" "only that user, or root, can stop it: ./stop.sh"
  if [ "$status" -eq 0 ]; then
    grep -qsx "$pid" "$file" || echo "$pid" >"$file" # somebody has removed it
    note "$program: already running, pid $pid; for new settings ./stop.sh first"
    return 1
  fi
  started+=("$program")
  start_recorded "$file" ".kafka/run/$program.out" "$@"
  await_program "$file" "$(process_name "$program")" . || [ -s "$file" ] ||
    die "$file cannot be written, so the $program was not started" "see the line above"
  note "$program: pid $started_pid"
}
