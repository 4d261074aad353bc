#!/usr/bin/env bats
# The generated pages of the manual say what the code does. No test needs Kafka.

bats_require_minimum_version 1.5.0
load ../../support/common

setup() {
  cd "$BATS_TEST_TMPDIR" || return
}

# bats test_tags=short
@test "the reference and config.yaml.example are up to date; make reference writes them" {
  "$ROOT/scripts/reference.py" --check
}

@test "the reference follows a change of its sources, and keeps the text around the generated parts" {
  mkdir -p scripts include/record/log
  cp -r "$ROOT"/{docs,config.yaml.example} .
  cp "$ROOT/scripts/reference.py" scripts
  ln -s "$ROOT/bin" .
  sed 's/"tracker started"/"tracker began"/' "$ROOT/include/record/log/log_event.h" >include/record/log/log_event.h
  echo 'A last sentence.' >>docs/reference/log-events.md
  run -1 scripts/reference.py --check
  [[ $output == *'docs/reference/log-events.md is out of date: run '?'make reference'* ]]
  scripts/reference.py
  grep -F 'INFO `tracker began`' docs/reference/log-events.md
  grep -Fx 'A last sentence.' docs/reference/log-events.md
  scripts/reference.py --check
}

@test "each setting has an entry, with the programs that use it" {
  "$ROOT/bin/tracker" --print-config --porcelain | cut -f 1 >names
  printf '%s\n' kafka.properties trace.topics.NAME.status trace.dead_letter_topics.NAME.service trace.groups >>names
  "$ROOT/bin/tracker" --help all >help.txt
  python3 - "$ROOT/docs/reference/settings.md" <<'END'
import re, sys
def programs(text):
    return re.findall("tracker|producer|monitor", text)
in_help = dict(re.findall(r"^  ([\w.]+) = .*?^ +Used by: (.*?)$", open("help.txt").read(), re.M | re.S))
in_page, retired = {}, []
for line in open(sys.argv[1], encoding="utf-8"):
    if line.startswith("These settings are used by"):
        usual = programs(line)
    elif line.startswith("The programs ignore"):
        retired += re.findall("</a>`(.*?)`", line)
    elif row := re.match(r"\| <a .*?</a>`(.*?)` \| [^|]+ \| (.+) \|$", line):
        in_page[row[1]] = programs(row[2].partition("*Used by:*")[2]) or usual
for name in open("names").read().split():
    assert programs(in_help[name]), f"{name}: no user"
    assert name in retired or in_page.get(name) == programs(in_help[name]), f"{name}: no entry, or other users"
END
}

@test "the schema of the log describes each metric, as metrics.md promises" {
  run -0 jq -r '."$defs" | (.metrics, .watched).properties | del(.env) | map_values(select(.description | not)) | keys[]' \
    "$ROOT/docs/log.schema.json"
  [ -z "$output" ] || fail "no description: $output"
}

# Finds the fields in the statements that name an event: log_with(log, EVENT_X, NULL, LOG_INT("partition", 3));
@test "each log event has an entry, which names the members that the code writes" {
  python3 - "$ROOT" <<'END'
import pathlib, re, sys
root = pathlib.Path(sys.argv[1])
names = dict(re.findall(r'ROW\((EVENT_\w+), "(.*?)"', (root / "include/record/log/log_event.h").read_text()))
entries = dict(re.findall(r"^\| <a id=.*?></a>`(.*?)`(.*)", (root / "docs/reference/log-events.md").read_text(), re.M))
assert entries.keys() == set(names.values()), entries.keys() ^ set(names.values())
members = [(names[event], member)
           for source in [*root.glob("src/**/*.c"), *root.glob("cmd/*/*.c")]
           for statement in source.read_text().split(";\n")
           for event in re.findall(r"\bEVENT_\w+", statement) if event in names
           for member in re.findall(r'LOG_(?:TEXT|INT|JSON)\("(\w+)"', statement)]
assert len(members) > 100
missing = [(name, member) for name, member in members if f"`{member}`" not in entries[name]]
assert not missing, f"the comments in log_event.h lack {missing}"
END
}

@test "each label of a metric is in its help, and so in the reference" {
  local kind
  for kind in tracker trace; do
    "$ROOT/tests/support/shop.py" "$kind" 1 50 >/dev/null
  done
  cp tracker.events second.events
  cp tracker.log second.log
  "$ROOT/bin/monitor" --metrics tracker.events second.events >metrics
  "$ROOT/bin/monitor" --metrics trace.events >>metrics
  grep -q '{tracker=' metrics
  grep -q '{service=' metrics
  awk '$2 == "HELP" { labels = index($0, " Labels: ") ? substr($0, index($0, " Labels: ")) : "" }
    !/^#/ {
      for (rest = $0; match(rest, /[{,][a-z]+="/); rest = substr(rest, RSTART + RLENGTH))
        if (labels !~ " " substr(rest, RSTART + 1, RLENGTH - 3) "[,.]") { print "not in the help: " $0; is_wrong = 1 }
    }
    END { exit is_wrong }' metrics
}
