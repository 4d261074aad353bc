# Follows a page of the manual as a reader would: each command of each ```sh block is typed, in the order of the page,
# in a copy of the checkout. Load common and checkout before it.
#
# A test first says what is special about some commands, and then calls `follow PAGE`, or `follow PAGE HEADING...` for
# some sections of a reference. GLOB is matched against a whole command as the page has it. `follow` fails if a GLOB has
# matched no command, so these lists cannot become outdated.
#
#   replaces TEXT VALUE       the reader would type something else, such as an address for HOST:PORT
#   not_run GLOB REASON       the command cannot run here
#   before GLOB CODE          runs first, usually to wait for what the reader would wait for
#   endless GLOB              runs in "another terminal" until its block ends
#   keeps_running GLOB        runs in "another terminal" until the page ends
#   exits GLOB STATUS...      ends with one of these instead of 0
#   prints GLOB REGEX         its output must match

# The tests and their other helpers set these variables.
# shellcheck disable=SC2154

rule_kinds=() rule_globs=() rule_values=() rule_is_used=()
block_pids=() page_pids=()

add_rule() {
  rule_kinds+=("$1") rule_globs+=("$2") rule_values+=("${3-}") rule_is_used+=('')
}

replaces() { add_rule replaces "$1" "$2"; }
not_run() { add_rule not_run "$1" "${2:?the reason is missing}"; }
before() { add_rule before "$1" "$2"; }
endless() { add_rule endless "$1"; }
keeps_running() { add_rule keeps_running "$1"; }
exits() { add_rule exits "$1" "${*:2}"; }
prints() { add_rule prints "$1" "$2"; }

# rules_for KIND COMMAND: puts the values of the matching rules into the array `values`. False if there is none.
rules_for() {
  local i
  values=()
  for i in "${!rule_kinds[@]}"; do
    # shellcheck disable=SC2053 # a pattern
    [[ ${rule_kinds[i]} == "$1" && $2 == ${rule_globs[i]} ]] || continue
    rule_is_used[i]=yes
    values+=("${rule_values[i]}")
  done
  [ ${#values[@]} -gt 0 ]
}

# replace_placeholders COMMAND: sets `typed`. A VALUE of the form $(...) is evaluated when it is needed.
replace_placeholders() {
  local i value
  typed=$1
  for i in "${!rule_kinds[@]}"; do
    [[ ${rule_kinds[i]} == replaces && $typed == *"${rule_globs[i]}"* ]] || continue
    rule_is_used[i]=yes
    value=${rule_values[i]}
    [[ $value != \$\(* ]] || eval "value=$value"
    typed=${typed//"${rule_globs[i]}"/"$value"}
  done
}

# blocks LANGUAGE FILE: prints the lines of the fenced blocks, with the line ``` after each block. A block may be
# indented, as in a list.
blocks() {
  awk -v fence='```'"$1" '
    is_open && $1 == "```" { print "```"; is_open = 0 }
    is_open { print substr($0, column) }
    $1 == fence { is_open = 1; column = index($0, "`") }' "$2"
}

# example LANGUAGE PAGE [HEADING]: prints the first such block, which the reader saves with an editor.
example() {
  blocks "$1" <(part_of "${@:2}") | sed '/^```/,$d'
}

is_group() { # PID
  kill -0 -- "-$1" 2>/dev/null
}

output_matches() { # FILE REGEX
  [[ $(<"$1") =~ $2 ]]
}

# start_in_terminal COMMAND OUTPUT: sets started_pid.
start_in_terminal() {
  local regex
  start_detached "$2" stdbuf -oL bash -c "$typed"
  wait_for is_group "$started_pid"
  untraced rules_for prints "$1" || return 0
  for regex in "${values[@]}"; do
    wait_for output_matches "$2" "$regex" || fail "does not print /$regex/: $typed: $(<"$2")"
  done
}

# run_to_end COMMAND OUTPUT: in this shell, so that `cd` and variables last, as they do for the reader.
run_to_end() {
  local status=0 regex
  eval "$typed" </dev/null >"$2" 2>&1 3>&- || status=$?
  tail -n 40 "$2"
  untraced rules_for exits "$1" || values=(0)
  [[ " ${values[*]} " == *" $status "* ]] || fail "exit status $status: $typed"
  untraced rules_for prints "$1" || return 0
  for regex in "${values[@]}"; do
    output_matches "$2" "$regex" || fail "does not print /$regex/: $typed"
  done
}

type_command() {
  local values typed code log
  ! untraced rules_for not_run "$1" || return 0
  echo "\$ $1"
  log=$(mktemp "$BATS_TEST_TMPDIR/output.XXXX")
  if untraced rules_for before "$1"; then
    for code in "${values[@]}"; do
      eval "$code"
    done
  fi
  untraced replace_placeholders "$1"
  if untraced rules_for endless "$1"; then
    start_in_terminal "$1" "$log"
    block_pids+=("$started_pid")
  elif untraced rules_for keeps_running "$1"; then
    start_in_terminal "$1" "$log"
    page_pids+=("$started_pid")
  else
    run_to_end "$1" "$log"
  fi
}

# close_terminals PID...: stops what still runs. It must not have ended with an error of its own.
close_terminals() {
  local pid status
  for pid; do
    status=0
    kill -TERM -- "-$pid" 2>/dev/null || :
    wait "$pid" || status=$?
    [ "$status" -eq 0 ] || [ "$status" -eq 143 ] || fail "exit status $status: $(tail -n 5 "$BATS_TEST_TMPDIR"/output.*)"
  done
}

is_complete() { # COMMAND
  [[ $1 != *\\ ]] && [ -z "$(bash -n <<<"$1" 2>&1)" ]
}

# part_of PAGE [HEADING]...: prints the sections with these headings of the second level, or the whole page.
part_of() {
  awk -v wanted="|$(IFS='|' && echo "${*:2}")|" '
    /^## / { is_wanted = index(wanted, "|" substr($0, 4) "|") }
    is_wanted || wanted == "||"' "$ROOT/$1"
}

follow() { # PAGE [HEADING]...: the page as a path from the top of the repository
  local line lines command='' i
  mapfile -t lines < <(blocks sh <(part_of "$@"))
  [ ${#lines[@]} -gt 0 ] || fail "$1 has no commands"
  for line in "${lines[@]}"; do
    if [ "$line" = '```' ]; then
      [ -z "$command" ] || fail "incomplete: $command"
      close_terminals "${block_pids[@]}"
      block_pids=()
    elif [ "$command" ] || [[ $line =~ ^\ *[^\ \#] ]]; then
      command+=${command:+$'\n'}$line
      is_complete "$command" || continue
      type_command "$command"
      command=
    fi
  done
  close_terminals "${page_pids[@]}"
  page_pids=()
  for i in "${!rule_kinds[@]}"; do
    [ "${rule_is_used[i]}" ] || fail "no command of $1 matches: ${rule_kinds[i]} ${rule_globs[i]}"
  done
  rule_kinds=() rule_globs=() rule_values=() rule_is_used=()
}

# The copy of the checkout comes from setup in checkout.bash.
teardown() {
  local pid
  for pid in "${block_pids[@]}" "${page_pids[@]}"; do
    kill -KILL -- "-$pid" 2>/dev/null || :
  done
  "$checkout/stop.sh" >/dev/null 2>&1 || :
  end_background
}
