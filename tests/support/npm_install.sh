#!/usr/bin/env bash
# npm_install.sh FOLDER: installs the packages of its package-lock.json into its node_modules, unless they are there.
# The linter and the tests may call it at the same time.
set -euo pipefail
cd "$1"
exec 9<package-lock.json
flock 9
! cmp -s package-lock.json node_modules/.installed || exit 0
npm ci --engine-strict --loglevel=error >&2
cp package-lock.json node_modules/.installed
