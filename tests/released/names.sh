#!/bin/bash
# Writes the names that programs rely on, as the programs of a checkout offer them, into the working directory: one
# sorted list for each kind:
#
#   KAFKA_BROKER=HOST:PORT names.sh CHECKOUT
#
# names/ has the lists that it made of the released commits. e2e/journal/released.bats compares them with those of today: a name
# may be added, none may disappear.
set -euo pipefail

here=$(realpath "$(dirname "${BASH_SOURCE[0]}")/..")
bin=$(realpath "$1")/bin
export LC_ALL=C
unset TRACKER_EVENTS_FILE TRACKER_LOG_FILE

save() { # NAME
  sort -u >"$1"
}

# ---- command line and settings

for program in producer tracker monitor; do
  "$bin/$program" --help all | awk -v program="$program" '/^Settings/ { is_past = 1 }
    !is_past && match($0, /^ +(-[A-Za-z], )?--[a-z-]+/) { n = split(substr($0, 1, RLENGTH), word, /[ ,]+/)
      for (i = 1; i <= n; i++) if (word[i]) print program, word[i] }'
done | save options

keys() { # prints KEY VALUE
  "$bin/tracker" --print-config | awk '/^[a-z]/ { section = $1; sub(":", "", section) }
    /^  [a-z]/ { key = $1; sub(":", "", key); value = $2; gsub("\"", "", value); print section "." key, value }'
}
keys | cut -d ' ' -f 1 | save settings

# Prints the name of a variable that sets something, or whose value is refused since it needs another setting too.
offers_variable() { # NAME VALUE
  { env "$1=$2" "$bin/tracker" --print-config 2>&1 || :; } | sed -n "s/.*env \($1\)\()\|$\).*/\1/p"
}

keys | while read -r key value; do
  variable=$(tr a-z. A-Z_ <<<"$key")
  [ "$key" != kafka.properties ] || variable=KAFKA_PROPERTIES_CLIENT_ID
  offers_variable "$variable" "${value:-x}"
done | save variables
offers_variable LOG_LEVEL warn | sort -u - variables | save all
mv all variables

# ---- files, records and requests of some runs

export KAFKA_TOPIC=names-$RANDOM$RANDOM
export DLQ_TOPIC=$KAFKA_TOPIC-dlq KAFKA_CONSUMER_GROUP=$KAFKA_TOPIC-group
export RETRY_INITIAL_DELAY_MS=1 RETRY_MAX_DELAY_MS=2 TRACKER_METRICS_INTERVAL_SECONDS=1
"$bin/producer" --init >/dev/null
"$bin/producer" -q -n 60 --interval-ms 0 --invalid-rate 0.3 --seed 1
SIMULATE_TRANSIENT_RATE=0.5 SIMULATE_PERMANENT_RATE=0.2 "$bin/tracker" -q &
tracker=$!
trap 'kill $tracker 2>/dev/null || :' EXIT
for ((i = 0; i < 600; i++)); do
  ! grep -qs '"periodic metrics"' tracker.log || [ "$(wc -l <tracker.events)" -lt 60 ] || break
  sleep 0.1
done
kill -TERM "$tracker"
wait "$tracker"
sleep 2 # the monitor counts whole seconds
"$bin/monitor" --json >report
"$bin/monitor" --metrics >metrics.txt 2>/dev/null || :
"$bin/producer" --redrive --quiet
# The log counts retries only in a flood.
KAFKA_CONSUMER_GROUP=$KAFKA_TOPIC-flood TRACKER_EVENTS_FILE=flood.events TRACKER_LOG_FILE=flood.log DLQ_ENABLED=false \
  SIMULATE_TRANSIENT_RATE=1 "$bin/tracker" -q --drain

# run_with KIND SETTING...: lets a processor do the orders again, for another group.
run_with() {
  KAFKA_CONSUMER_GROUP=$KAFKA_TOPIC-by-$1 TRACKER_EVENTS_FILE=$1.events TRACKER_LOG_FILE=$1.log DLQ_ENABLED=false \
    PROCESSOR_KIND=$1 "$bin/tracker" -q --drain "${@:2}"
}
touch requests.command requests.http
if "$bin/tracker" --help all | grep -q processor.kind; then
  run_with command -s "processor.command=tee -a requests.command | jq -c --unbuffered '{id, result: \"ok\", receipt: \"r\"}'"
  echo '[]' >rules
  /usr/bin/python3 -B "$here/support/http_endpoint.py" 0 rules requests.http &
  endpoint=$!
  trap 'kill $endpoint' EXIT
  for ((i = 0; i < 600; i++)); do
    [ ! -f requests.http.port ] || break
    sleep 0.1
  done
  run_with http -s "processor.url=http://127.0.0.1:$(<requests.http.port)/"
fi

names_in() { # [JQ-FILTER]: prints the path of each member of the JSON documents on standard input
  jq -r "${1:-.} | paths | map(if type == \"number\" then \"[]\" else . end) | join(\".\")"
}
cat ./*.events | names_in 'del(.order_full)' | save journal
{
  cat ./*.log | jq -r '"metadata." + (.metadata | keys[]), (select(.event) | .event + " " + (.metadata | keys[]))'
  jq -r '.properties.event.enum // [] | .[]' "$1/docs/log.schema.json" # most events need a fault
} | save log
names_in <report | save json
sed -n 's/="[^"]*"//g; s/^\([a-z][a-z_]*\({[a-z,_]*}\)\?\) .*/\1/p' metrics.txt | save metrics

headers() { # TOPIC
  kcat -b "$KAFKA_BROKER" -t "$1" -C -e -q -J -o beginning 2>/dev/null |
    jq -r '.headers // [] | [range(0; length; 2) as $i | .[$i]][]'
}
{
  headers "$KAFKA_TOPIC" | sed 's/^/record /'
  headers "$DLQ_TOPIC" | sed 's/^/dead letter /'
  jq -r '.headers | keys[]' requests.http | sed 's/^/request /'
} | save headers
names_in 'del(.order, .headers)' <requests.command | save command
"$here/support/kafka_admin.py" "$KAFKA_BROKER" groups | sed -n "s/^$KAFKA_TOPIC-group/GROUP/p" | save groups

# ---- exit status

status() { # COMMAND...
  local code=0
  timeout 60 "$bin/$1" "${@:2}" >/dev/null 2>&1 </dev/null || code=$?
  echo "$code $*"
}
echo '{"order_id":' >broken
{
  status tracker --version
  status tracker --no-such-option
  status producer -s no.such=setting
  status producer --input broken
  status producer --input missing
  status producer --init --timeout-ms 500 -s kafka.broker=127.0.0.1:1
  status producer --redrive --reason NONE-SUCH
  status producer --redrive
  status tracker --drain
  status monitor --check
  status monitor --check --events missing
  status monitor --json
} | save exit_status
rm -f broken rules report metrics.txt requests.* ./*.events* ./*.log
