#!/usr/bin/env bash
# For an installed copy of the manual: turns each link to a file that is not installed, such as a test or a manifest,
# into plain text.
#
#   drop_dead_links.sh FOLDER...

set -euo pipefail

while read -r page; do
  while read -r target; do
    [ -e "${page%/*}/$target" ] || sed -i -zE "s|\[([^]]*)\]\(${target//./\\.}(#[^)]*)?\)|\1|g" "$page"
  done < <(grep -oE '\]\([[:alnum:]_./-]+[#)]' "$page" | sed 's/^..//; s/.$//' | sort -u)
done < <(find "$@" -name '*.md')
