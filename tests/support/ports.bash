# shellcheck shell=bash
# Gives each test ports of its own. Sourced after scripts/lib/net.sh.
#
# A port that is free now is not enough, since another test could choose it before the server has started, or while it
# is stopped. So all tests of a user take turns with one counter. Its range ends where that of local_kafka.sh begins.

PORT_COUNTER=/tmp/order-tracker-test-ports-$UID

# reserve_port: prints a free port that no other test gets for the next 5,000 calls. The port after it is not handed out
# either, because start.sh moves there if the port is taken.
reserve_port() (
  exec 9<>"$PORT_COUNTER" && flock 9 || exit
  read -r turn <&9 || turn=$RANDOM
  until port=$((10000 + ++turn % 5000 * 2)) && port_is_free "$port"; do :; done
  echo "$turn" >"$PORT_COUNTER" && echo "$port"
)
