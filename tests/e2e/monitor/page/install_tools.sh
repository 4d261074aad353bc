#!/usr/bin/env bash
# Installs eslint, tsc and axe-core into node_modules here, in the versions of package-lock.json, unless they are
# there. The linter and the tests may call it at the same time.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
exec 9<package-lock.json
flock 9
! cmp -s package-lock.json node_modules/.installed || exit 0
npm ci --loglevel=error >&2
cp package-lock.json node_modules/.installed
