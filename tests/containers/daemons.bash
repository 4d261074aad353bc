# What with_engine.sh and with_node.sh share. Their daemons end with the box.

# Outside a box, the clients would reach the machine's own engine, and delete its containers and volumes.
[ "${BOX_CGROUPS-}" ] || { echo "${0##*/}: runs only in box.sh" >&2 && exit 2; }

HERE=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
declare -A daemons=()

start() { # NAME COMMAND...
  "${@:2}" >"$RUN/$1.log" 2>&1 </dev/null &
  daemons[$1]=$!
}

# give_up LOG: skips the tests if the machine has refused something, and fails otherwise.
give_up() {
  local reason
  if reason=$(tail -n 5 "$1" | grep -iE -m 1 'not permitted|permission denied|not supported|read-only file system'); then
    echo "skipped: this machine refuses: $reason" >&2
    exit 77
  fi
  tail -n 20 "$1" >&2
  echo "test-containers: see $1" >&2
  exit 1
}

# await COMMAND...: repeats the command until it succeeds, as long as all daemons run.
await() {
  local name deadline=$((SECONDS + 300))
  until "$@" >"$RUN/await.log" 2>&1; do
    for name in "${!daemons[@]}"; do
      kill -0 "${daemons[$name]}" 2>/dev/null || give_up "$RUN/$name.log"
    done
    [ $SECONDS -lt $deadline ] || give_up "$RUN/await.log"
    sleep 0.5
  done
}
