#!/usr/bin/env bats
# What holds for the manual as a whole. The files manual_*.bats type the commands of its pages.

# shellcheck disable=SC2154,SC2016 # set by the helpers; the backquotes are Markdown's

bats_require_minimum_version 1.5.0
load ../../support/common
load ../../support/manual

teardown() { :; } # no page is followed here

# skeleton README: prints what a translation must have in common: levels of headings, commands without comments,
# links and numbers.
skeleton() {
  sed -nE '/^```./,/^```$/{s/ +# .*//; p; d}; s/^(#+) .*/\1/p' "$1"
  grep -oE '\]\([^)]*\)' "$1" | grep -v -e README -e "(#" # a section of the page itself has a translated name
  sed '/^```./,/^```$/d' "$1" | grep -oE '[0-9][0-9 ,.]*[0-9]' | tr -d ' ,.'
}

# bats test_tags=short
@test "the French README has the headings, commands, links and figures of the English one" {
  diff <(skeleton "$ROOT/README.md") <(skeleton "$ROOT/README.fr.md")
}

# sections FILE: prints the anchors of its headings, as GitHub makes them, and those that it writes out.
sections() {
  sed -n '/^ *```/,/^ *```$/d; s/^##* //p' "$1" | tr '[:upper:]' '[:lower:]' | sed 's/[^[:alnum:] _-]//g; s/ /-/g'
  grep -oE '<a id="[^"]+' "$1" | cut -d '"' -f 2 || :
}

# check_links: reads lines "FILE[#SECTION] WHERE", sorted, and fails with all that lead nowhere.
check_links() {
  local link where file='' anchors broken=()
  while read -r link where; do
    if [ "${link%%#*}" != "$file" ]; then
      file=${link%%#*}
      anchors=$'\n'$([[ $file != *.md ]] || sections "$file" 2>/dev/null)$'\n'
    fi
    [[ -e $file && ($link != *#* || $anchors == *$'\n'"${link#*#}"$'\n'*) ]] || broken+=("$where: $link")
  done
  [ "$file" ] || fail "no link was found"
  [ ${#broken[@]} -eq 0 ] || fail "$(printf '%s\n' "${broken[@]}")"
}

links_of() { # PAGE
  paste -s -d ' ' "$1" | grep -oE '\]\([^)]+' | grep -v '^](https://' | cut -c 3- |
    awk -v page="$1" -v folder="$(dirname "$1")" '{ print (/^#/ ? page : folder "/") $0, page }'
}

# bats test_tags=short
@test "each link of the manual leads to a file, and to a section that it has" {
  cd "$ROOT"
  check_links < <(for page in *.md docs/*.md docs/*/*.md tests/README.md; do links_of "$page"; done | sort)
}

# bats test_tags=short
@test "each page that a message, a comment or a script names exists, with the section" {
  cd "$ROOT"
  check_links < <(grep -roE 'docs/([a-z]+/)?[a-z-]+\.md(#[a-z0-9_-]+)?' cmd src include scripts deploy examples docs/man docs/*.json \
    tests/{e2e,integration,support,unit,stress} bench ./*.sh Makefile config.yaml.example --binary-files=without-match \
    --exclude-dir=node_modules |
    awk -F : '{ print $2, $1 }' | sort -u)
}

@test "no message advises a tool that looks at the machine, since the container image has none" {
  local tools='pgrep|pkill|pwdx|pidof|lsof|fuser|netstat|systemctl|journalctl|sudo|xargs|grep|awk|(ps|ss|df|du|ls|kill) -'
  cd "$ROOT"
  run -1 grep -rnE --include='*.[ch]' "^[^\"]*\"([^\"]*[ (])?(($tools)\\b|[$][(])" cmd src include
}

@test "each row of a table is one line" {
  cd "$ROOT"
  run -1 grep -nE '^\|.*[^|]$' README*.md docs/*.md docs/*/*.md
}

@test "the front page of the manual gives each page a line" {
  cd "$ROOT/docs"
  for page in *.md ./*/*.md; do
    page=${page#./}
    [ "$page" = README.md ] || grep -q "^- \[.*\]($page): " README.md || fail "$page"
  done
}

@test "the words that Kafka's users search for are on the front page, and where it leads" {
  local word page
  cd "$ROOT/docs"
  while IFS='|' read -r word page; do
    grep -i "$word" README.md | grep -qF "]($page" || fail "README.md: $word"
    grep -qi "$word" "$page" || fail "$page: $word"
  done <<'END'
throughput|guides/handlers.md
concurrency|guides/handlers.md
exactly-once|guides/guarantee.md
backpressure|reference/offsets.md
rebalance|reference/offsets.md
runbook|guides/on-call.md
poison pill|guides/on-call.md
daily check|guides/monitor.md
refund|guides/refunds.md
END
}

@test "each page with commands has a test that types them, and no command hides in another kind of block" {
  cd "$ROOT"
  for page in README.md docs/*.md docs/*/*.md; do
    while read -r heading; do
      grep -qE "follow $page(\$| .*'$heading')" tests/e2e/manual/*.bats || fail "no test follows $page: $heading"
    done < <(awk '/^## / { heading = substr($0, 4) } $1 == "```sh" { print heading }' "$page" | uniq)
    ! grep -E '^ *```(bash|shell|console)' "$page" || fail "$page: mark commands as sh"
  done
}

# A section may work by itself, and still fail after those above it.
@test "each guide has a test that follows it from top to bottom" {
  cd "$ROOT"
  for page in docs/guides/*.md; do
    [ -z "$(blocks sh "$page")" ] || grep -q "follow $page\$" "$BATS_TEST_DIRNAME"/*.bats || fail "$page"
  done
}

@test "the programs accept each example of a settings file" {
  local page line count=0
  cd "$BATS_TEST_TMPDIR"
  for page in "$ROOT"/README.md "$ROOT"/docs/*.md "$ROOT"/docs/*/*.md; do
    while IFS= read -r line; do
      [ "$line" != '```' ] && echo "$line" >>example.yaml && continue
      "$ROOT/bin/tracker" -c example.yaml --print-config >/dev/null || fail "$page: $(cat example.yaml)"
      rm example.yaml
      count=$((count + 1))
    done < <(blocks yaml "$page")
  done
  [ "$count" -gt 0 ]
}
