#!/usr/bin/env bash
# close_tmux.sh OPTION...: ends the tmux server that the options name, if it runs, and waits for the programs in its panes.
#
# kill-server only sends them SIGHUP. A tracker or a monitor then still writes its files, and if bats removes the test's
# folder at that moment, it exits with 1 although each test has passed.
set -u

panes=$(tmux "$@" list-panes -a -F '#{pane_pid}' 2>/dev/null | paste -s -d ,)
[ "$panes" ] || exit 0
tmux "$@" kill-server
# The first program of a pane leads a session.
while pgrep --session "$panes" --runstates D,R,S,T >/dev/null; do
  [ "$SECONDS" -lt 30 ] || pkill -KILL --session "$panes"
  sleep 0.1
done
