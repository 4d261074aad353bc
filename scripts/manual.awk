# Makes a manual page or a shell completion from the output of a program's --help all, which comes from the tables of
# options and settings.
#
#   bin/tracker --help all | awk -v form=man -v version=1.0 -v text=docs/man/tracker.roff -f scripts/manual.awk
#
# form: man (the program's page), settings (order-tracker.yaml(5)), bash, zsh. `text` is a file with more sections of the
# page, in roff.

function roff(s) { # escapes plain text, so that roff finds no escapes or requests in it
  gsub(/\\/, "\\e", s)
  gsub(/-/, "\\-", s)
  if (s ~ /^[.']/)
    s = "\\&" s
  return s
}

function quoted(s) { # within single quotes of a shell
  gsub(/'/, "'\\''", s)
  return s
}

function zsh_text(s) { # within a [description] of _arguments
  gsub(/\\/, "\\\\&", s)
  gsub(/:/, "\\:", s)
  gsub(/\[/, "\\[", s)
  gsub(/\]/, "\\]", s)
  return quoted(s)
}

function first_sentence(s) {
  sub(/\.( .*)?$/, "", s)
  return s
}

function joined(a, b) { return a == "" ? b : a " " b }

{ gsub(/`/, "") }
/^Usage: / { program = $2; operands = $0; sub(/^[^]]*\] ?/, "", operands); part = "summary"; next }
/^Examples:$/ { part = "examples"; next } # the pages have longer ones of their own
/^Questions:$/ { part = "questions"; next }
/^Settings / { part = "settings"; next }
/^Exit status/ { part = "exit"; next }
part != "settings" && /^[A-Z].*:$/ { part = "options"; group[n + 1] = substr($0, 1, length($0) - 1); next }

part == "options" && /^  (-[A-Za-z], |    )--/ {
  n++
  letter[n] = substr($0, 3, 1) == "-" ? substr($0, 4, 1) : ""
  rest = substr($0, 7)
  gap = match(rest, /  +/)
  head = gap ? substr(rest, 1, gap - 1) : rest
  help[n] = gap ? substr(rest, gap + RLENGTH) : ""
  space = index(head, " ")
  name[n] = space ? substr(head, 1, space - 1) : head
  operand[n] = space ? substr(head, space + 1) : ""
  next
}
part == "options" && NF { sub(/^ +/, ""); help[n] = joined(help[n], $0) }
part == "questions" && /^  [a-z]/ {
  q++
  question[q] = $1
  match($0, /[^ ]  +/)
  question_head[q] = substr($0, 3, RSTART - 2)
  question_help[q] = substr($0, RSTART + RLENGTH)
  next
}
part == "questions" && NF { sub(/^ +/, ""); question_help[q] = joined(question_help[q], $0) }
part == "summary" && NF { summary = joined(summary, $0) }

part == "settings" && /^  [a-z_]+\.[A-Za-z_.]+ = / {
  k++
  key[k] = $1
  value[k] = substr($0, index($0, " = ") + 3)
  next
}
part == "settings" && sub(/^      +/, "") {
  if (sub(/^Allowed: /, ""))
    allowed[k] = $0
  else if (sub(/^Variable: /, ""))
    variable[k] = $0
  else if (sub(/^Used by: /, ""))
    users[k] = $0
  else
    key_help[k] = key_help[k] (/^- / ? ".br\n" : "") roff($0) "\n"
}

part == "exit" && NF { statuses++; code[statuses] = $1; sub(/^ *[0-9]+ +/, ""); meaning[statuses] = $0 }

function head_of(page, section, what) {
  printf ".TH %s %s \"\" \"Order Tracker %s\"\n.SH NAME\n%s \\- %s\n", toupper(page), section, version, page, roff(what)
}

function more(  line) {
  while (text != "" && (getline line <text) > 0)
    print line
}

function put_man(  i) {
  head_of(program, 1, tolower(substr(summary, 1, 1)) substr(first_sentence(summary), 2))
  printf ".SH SYNOPSIS\n.B %s\n[\\fIoptions\\fR]%s\n", program, operands == "" ? "" : " " roff(operands)
  printf ".SH DESCRIPTION\n%s\n%s", roff(summary), q ? ".SH QUESTIONS\n" : ""
  for (i = 1; i <= q; i++)
    printf ".TP\n.B %s\n%s\n", roff(question_head[i]), roff(question_help[i])
  printf ".SH OPTIONS\n"
  for (i = 1; i <= n; i++) {
    if (group[i] != "")
      printf ".SS \"%s\"\n", roff(group[i])
    printf ".TP\n"
    if (letter[i] != "")
      printf "\\fB\\-%s\\fR, ", letter[i]
    printf "\\fB%s\\fR%s\n%s\n", roff(name[i]), operand[i] == "" ? "" : " \\fI" roff(operand[i]) "\\fR",
      roff(help[i])
  }
  printf ".SH \"EXIT STATUS\"\n"
  for (i = 1; i <= statuses; i++)
    printf ".TP\n%s\n%s\n", code[i], roff(meaning[i])
  more()
  printf ".SH \"SEE ALSO\"\n"
  for (i = 1; i <= 3; i++)
    if (all[i] != program)
      printf ".BR %s (1),\n", all[i]
  printf ".BR order\\-tracker.yaml (5)\n"
}

function put_settings(  i, section, last) {
  head_of("order-tracker.yaml", 5, "settings of tracker, producer and monitor")
  printf ".SH DESCRIPTION\n"
  printf "The settings are in a YAML file with one level of sections. A program reads the file that \\fB\\-\\-config\\fR "
  printf "specifies. The default is \\fB$CONFIG_FILE\\fR, or \\fI./config.yaml\\fR if that file exists.\n.PP\n"
  printf "An option (\\fB\\-\\-set\\fR \\fIsection.key=value\\fR) overrides an environment variable, a variable overrides "
  printf "the properties file (\\fB\\-\\-properties\\fR), and that file overrides the YAML file. The settings of a trace can "
  printf "be set only in the YAML file. In their names, NAME stands for the name of a topic.\n"
  for (i = 1; i <= k; i++) {
    section = substr(key[i], 1, index(key[i], ".") - 1)
    if (section != last)
      printf ".SH \"%s\"\n", toupper(section)
    last = section
    printf ".TP\n\\fB%s\\fR = %s\n%s", roff(key[i]), roff(value[i]), key_help[i]
    if (allowed[i] != "")
      printf ".br\nAllowed: %s.\n", roff(allowed[i])
    if (variable[i] != "")
      printf ".br\nEnvironment: %s.\n", variable[i]
    printf ".br\nUsed by: %s.\n", users[i]
  }
  more()
  printf ".SH \"SEE ALSO\"\n.BR tracker (1),\n.BR producer (1),\n.BR monitor (1)\n"
}

# What may follow an option: a file, one word in brackets, or anything.
function is_file(o) { return o ~ /FILE/ }
function word_of(o) { return o ~ /^\[[a-z]+\]$/ ? substr(o, 2, length(o) - 2) : "" }

# --set takes neither the map of properties nor the settings of a trace, which have no variable.
function is_for_set(i) { return variable[i] != "" && key[i] != "kafka.properties" }

function choices_of(i,  words) {
  words = allowed[i]
  if (!is_for_set(i) || words !~ /^[a-z][a-z0-9_]*(, [a-z][a-z0-9_]*)+$/)
    return ""
  gsub(/, /, " ", words)
  return words
}

function question_names(  i, words) {
  for (i = 1; i <= q; i++)
    words = joined(words, question[i])
  return words
}

# The options that a question takes, and those of the last group, which are common to all.
function options_of(at,  i, words, takes, is_common) {
  takes = substr(question_help[at], index(question_help[at], "It takes"))
  for (i = 1; i <= n; i++) {
    is_common = is_common || group[i] == "Common options"
    if (is_common || name[i] == "--events" || takes ~ (" " name[i] "[,.]"))
      words = joined(words, (letter[i] == "" ? "" : "-" letter[i] " ") name[i])
  }
  return words
}

function put_bash_questions(  i) {
  printf "  local word\n  for word in \"${COMP_WORDS[@]:1:COMP_CWORD - 1}\"; do\n    case $word in\n"
  printf "      help) values='all %s' ;;\n", question_names()
  for (i = 1; i <= q; i++)
    printf "      %s) values='%s' ;;\n", question[i], options_of(i)
  printf "      *) continue ;;\n    esac\n"
  printf "    mapfile -t COMPREPLY < <(compgen -W \"$values\" -- \"$cur\")\n    return\n  done\n"
}

function put_zsh_questions(  i) {
  printf "  '1:question:((help\\:\"Print the help of a question\""
  for (i = 1; i <= q; i++)
    printf " %s\\:\"%s\"", question[i], zsh_text(first_sentence(question_help[i]))
  printf "))' \\\n  '*:journal:_files' \\\n"
}

function put_bash(  i, c) {
  printf "# Completion of %s for bash.\n\n_order_%s() {\n", program, program
  printf "  local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD - 1]}\n  local values=''\n\n"
  # bash makes "=" a word of its own: --set key=value arrives as --set, key, =, value.
  printf "  if [ \"$prev\" = = ] || [ \"$cur\" = = ]; then\n"
  printf "    case ${COMP_WORDS[COMP_CWORD - $([ \"$cur\" = = ] && echo 1 || echo 2)]} in\n"
  for (i = 1; i <= k; i++)
    if ((c = choices_of(i)) != "")
      printf "      %s) values='%s' ;;\n", key[i], c
  printf "    esac\n    [ \"$cur\" != = ] || cur=''\n"
  printf "    mapfile -t COMPREPLY < <(compgen -W \"$values\" -- \"$cur\")\n    return\n  fi\n"
  printf "  case $prev in\n    -s | --set)\n      compopt -o nospace\n      mapfile -t COMPREPLY < <(compgen -S = -W '"
  for (i = 1; i <= k; i++)
    if (is_for_set(i))
      printf "%s%s", (i == 1 ? "" : " "), key[i]
  printf "' -- \"$cur\")\n      return\n      ;;\n"
  for (i = 1; i <= n; i++) {
    if (operand[i] == "" || name[i] == "--set")
      continue
    printf "    %s%s)\n", letter[i] == "" ? "" : "-" letter[i] " | ", name[i]
    if (is_file(operand[i]))
      printf "      compopt -o filenames\n      mapfile -t COMPREPLY < <(compgen -f -- \"$cur\")\n"
    else if (word_of(operand[i]) != "")
      printf "      mapfile -t COMPREPLY < <(compgen -W %s -- \"$cur\")\n", word_of(operand[i])
    printf "      return\n      ;;\n"
  }
  printf "  esac\n"
  if (q)
    put_bash_questions()
  printf "  mapfile -t COMPREPLY < <(compgen -W '%s", q ? "help " question_names() " " : ""
  for (i = 1; i <= n; i++)
    printf "%s%s%s", (i == 1 ? "" : " "), (letter[i] == "" ? "" : "-" letter[i] " "), name[i]
  printf "' -- \"$cur\")\n}\ncomplete -F _order_%s %s\n", program, program
}

function put_zsh(  i, c, argument, repeat, brief) {
  printf "#compdef %s\n# Completion of %s for zsh.\n\n", program, program
  printf "_order_%s_settings() {\n  if compset -P '*='; then\n    case ${IPREFIX%%=} in\n", program
  for (i = 1; i <= k; i++)
    if ((c = choices_of(i)) != "")
      printf "      %s) compadd -- %s ;;\n", key[i], c
  printf "    esac\n  else\n    compadd -S = --"
  for (i = 1; i <= k; i++)
    if (is_for_set(i))
      printf " %s", key[i]
  printf "\n  fi\n}\n\n_arguments -s \\\n"
  if (q)
    put_zsh_questions()
  for (i = 1; i <= n; i++) {
    argument = operand[i] == "" ? "" : is_file(operand[i]) ? ":file:_files" : ":" zsh_text(tolower(operand[i])) ": "
    if (name[i] == "--set")
      argument = ":setting:_order_" program "_settings"
    else if (word_of(operand[i]) != "")
      argument = "::" word_of(operand[i]) ":(" word_of(operand[i]) ")"
    repeat = help[i] ~ /Can be repeated/ ? "*" : ""
    brief = zsh_text(first_sentence(help[i]))
    if (letter[i] == "")
      printf "  '%s%s[%s]%s'", repeat, name[i], brief, argument
    else if (repeat != "")
      printf "  '*-%s[%s]%s' '*%s[%s]%s'", letter[i], brief, argument, name[i], brief, argument
    else
      printf "  '(-%s %s)'{-%s,%s}'[%s]%s'", letter[i], name[i], letter[i], name[i], brief, argument
    printf "%s\n", i < n ? " \\" : ""
  }
}

END {
  split("tracker producer monitor", all, " ")
  if (!n || !k || !statuses) {
    print "manual.awk: this is not what --help all prints" >"/dev/stderr"
    exit 1
  }
  if (form == "man")
    put_man()
  else if (form == "settings")
    put_settings()
  else if (form == "bash")
    put_bash()
  else if (form == "zsh")
    put_zsh()
  else
    exit 2
}
