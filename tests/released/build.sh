#!/bin/bash
# Builds a program of a released commit, and prints its path:
#
#   build.sh COMMIT PROGRAM
#
# The tests share one folder for each commit, so that its library is compiled only once.
set -euo pipefail

root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
folder=$root/build/released/$1

mkdir -p "$folder"
exec 9>"$folder.lock"
flock 9
if [ ! -f "$folder/unpacked" ]; then
  git -C "$root" archive "$1" | tar -x -C "$folder"
  touch "$folder/unpacked"
fi
# Other tests run meanwhile, and a single job would get so little time that its test ends long after all others.
MAKEFLAGS='' make -s -j "$((2 * $(nproc)))" -C "$folder" SAN= CFLAGS=-O0 "bin/$2" >&2
echo "$folder/bin/$2"
