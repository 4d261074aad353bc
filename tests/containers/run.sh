#!/usr/bin/env bash
# Types the manual's commands on a real Docker engine and a real Kubernetes node. Called by `make test-containers`.
#
#   tests/containers/run.sh [WORD]    only the tests with WORD in their class or name
#
# Needs root on Debian, and micromamba for the node. All files stay in build/containers, and those of the last run in
# its folder run.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=scripts/lib/packages.sh
. scripts/lib/packages.sh

HERE=tests/containers
WORD=${1:-test_}
export BOXES=$PWD/build/containers
export RUN=$BOXES/run PYTHONPATH=$PWD/tests/support PATH=$PATH:/usr/sbin
result=passed

fail() {
  echo "test-containers: $*" >&2
  exit 1
}

skip() {
  echo "test-containers: skipped: $*"
  exit 0
}

is_chosen() { # FILE
  grep -oE '^class \w+\(unittest|def test_\w+' "$HERE/$1" | grep -qF -- "$WORD"
}

note_skipped() {
  [ "$result" = FAILED ] || result='skipped in part or in whole, for the reason above'
}

# in_box COMMAND...: fails if the command has not passed, and notes why in $result.
in_box() {
  local status=0
  "$HERE/box.sh" "$@" || status=$?
  case $status in
  0) ;;
  77) note_skipped ;;
  *) result=FAILED ;;
  esac
  return $status
}

is_chosen test_docker.py || is_chosen test_kubernetes.py || fail "no test has '$WORD' in its class or name"
[ "$(id -u)" -eq 0 ] || skip "only root can start an engine"
have_command apt-get || skip "the engine comes from Debian's packages, and this system has no apt-get"
mkdir -p "$BOXES"
exec 9>"$BOXES/lock"
flock --nonblock 9 || fail "it runs already in this checkout"
need_packages "$BOXES/packages.log" "$([ "${NO_INSTALL-}" ] && echo no || echo yes)" build java containers || fail "$install_error"
refusal=$("$HERE/box.sh" true 2>&1) || skip "${refusal/skipped: /}"

echo "preparing the engine, the node and the programs"
"$HERE/prepare.sh" "$BOXES" >"$BOXES/prepare.log" 2>&1 || fail "see $BOXES/prepare.log"
make -s build # for ./start.sh and tracker --discover
JARS=$(scripts/local_kafka.sh jars)
export JARS
rm -rf --one-file-system "$RUN"
mkdir "$RUN"

if is_chosen test_docker.py; then
  echo "Docker; a new image takes some minutes to build"
  in_box "$HERE/with_engine.sh" /usr/bin/python3 -B "$HERE/test_docker.py" --verbose -k "$WORD" || :
fi
if is_chosen test_kubernetes.py; then
  echo "Kubernetes"
  if [ ! -f "$BOXES/kubernetes.recipe" ]; then
    echo "skipped: Kubernetes comes from conda-forge, and micromamba is not installed"
    note_skipped
  elif in_box "$HERE/with_engine.sh" "$HERE/save_images.sh"; then
    in_box "$HERE/with_node.sh" /usr/bin/python3 -B "$HERE/test_kubernetes.py" --verbose -k "$WORD" || :
  fi
fi

echo "test-containers: $result, in $SECONDS s"
[ "$result" != FAILED ]
