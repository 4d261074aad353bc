#!/usr/bin/env bash
# A system that has only glibc, a shell and the descriptions of terminals, of a newer Debian than this one. Needs root.
#
#   bare_system.sh make TREE
#   bare_system.sh run TREE FOLDER COMMAND    runs a line of the shell in FOLDER, as a user without privileges
#
# The command gets the variables TERM and KAFKA_*.
set -euo pipefail

make_tree() {
  local suite=testing ours package apt
  ours=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  [ "$ours" != bookworm ] || suite=trixie
  mkdir -p "$tree.apt/lists/partial" "$tree"/{dev,etc,home/user,proc,tmp,usr/{bin,lib,lib64},var/tmp}
  cd "$tree.apt"
  # shellcheck disable=SC2016 # a field of apt
  apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $ours" 'Component: main' |
    sed -n "1s|.*|deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] & $suite main|p" >sources.list
  apt=(apt-get -qq -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=/dev/null -o Dir::Cache="$PWD"
    -o Dir::State::Lists="$PWD/lists" -o Dir::State::Status=/dev/null -o Acquire::Languages=none)
  "${apt[@]}" update
  "${apt[@]}" download libc6 libc-bin dash ncurses-base
  for package in ./*.deb; do
    dpkg-deb -x "$package" "$tree"
  done
  ln -s usr/{bin,lib,lib64} "$tree"
  touch "$tree"/dev/{null,urandom}
  echo '127.0.0.1 localhost' >"$tree/etc/hosts"
  chmod 1777 "$tree"/{,var/}tmp
  chown 4711 "$tree/home/user"
}

run_inside() { # FOLDER COMMAND
  local name variables=(HOME=/home/user LANG=C.UTF-8 "TERM=${TERM-}")
  mount -t proc none "$tree/proc"
  mount --bind /dev/null "$tree/dev/null"
  mount --bind /dev/urandom "$tree/dev/urandom"
  for name in "${!KAFKA_@}"; do
    variables+=("$name=${!name}")
  done
  exec env -i "${variables[@]}" "$(command -v unshare)" --root "$tree" --wd "$1" --setuid 4711 --setgid 4711 /bin/sh -ec "$2"
}

tree=$2
case $1 in
make) make_tree ;;
run) exec unshare --mount --propagation private "$0" inside "${@:2}" ;;
inside) run_inside "$3" "$4" ;;
*) exit 2 ;;
esac
