# shellcheck shell=bash
# What start.sh does with the findings of `tracker --preflight`. Sourced, not run, after settings.sh.
#
# The topic is checked before anything is created: if it has records that do not fit the settings, it is somebody
# else's, and start.sh proposes settings that fit. Made-up orders need a topic without real ones, and on a Kafka that
# start.sh has not started, one that nobody else uses.
# Permissions and files are checked before the tracker starts.
# Decisions depend on the state and the name of a check. Only the id of the cluster is read from a text, in check_use.

# start.sh and the other parts set $rung, $address, $watch, $watching, $own_settings, $no_producer and $force.
# shellcheck disable=SC2154

findings='' # lines of STATE, CHECK, WHAT and TEXT

# run_preflight: fails if something is wrong. The embedded broker is empty and has no permissions, so it is not checked.
run_preflight() {
  [ "$rung" != embedded ] || return 0
  findings=$(bin/tracker --preflight --porcelain 2>.kafka/run/preflight.log 8>&-)
}

found() { # STATE CHECK
  [[ $'\n'$findings == *$'\n'"$1"$'\t'"$2"$'\t'* ]]
}

show_findings() { # STATE: a regular expression
  local state what text
  while IFS=$'\t' read -r state _ what text; do
    [[ ! $state =~ ^($1)$ ]] || printf '       | %-7s  %b: %b\n' "$state" "$what" "$text"
  done <<<"$findings"
}

# ---- the orders

check_orders() {
  run_preflight
  show_findings note
  ! found wrong orders.fit || propose_settings
  [ -z "$no_producer" ] || return 0
  [ "$rung" = given ] || found ok use.foreign || return 0
  running producer.pid producer . >/dev/null || check_use
}

# finding CHECK: prints what was checked, and the result. CHECK is a regular expression.
finding() {
  awk -F '\t' -v check="^($1)\$" '$2 ~ check { print $3 ": " $4 }' <<<"$findings"
}

# check_use: the Kafka may be production behind a tunnel. .kafka/demonstrated remembers the topics that were accepted,
# because Kafka forgets a demonstration when its records and commits expire. It names the cluster by its id, since the
# same address may lead to another cluster tomorrow.
check_use() {
  local cluster place use
  cluster=$(finding connection)
  place="${cluster##*, cluster } $(setting kafka.topic) $(setting dlq.topic)"
  if found ok use.doubtful && grep -qsxF -- "$place" .kafka/demonstrated; then
    return 0
  fi
  if [ -z "$force" ] && ! found ok use.demonstration; then
    use=$(finding 'use[.].*')
    [ "$rung" = given ] ||
      die "$use" "choose another kafka.topic, or run ./start.sh with --no-producer, or with --force to send made-up orders to it"
    [ "$use" ] || check_needs
    stop_and_advise "the Kafka at $address may be somebody else's: ${use:-its topics cannot be checked}" "$(
      printf 'nothing was changed in this Kafka. Choose one of these:\n'
      printf '  %-52s # %s\n' "./start.sh --trace --kafka $address" "look at its orders, and write nothing" \
        "./start.sh --kafka java" "run the demonstration on a Kafka of its own" \
        "./start.sh --kafka $address --force" "send made-up orders to it all the same"
    )"
  fi
  [[ $place == "without an id "* ]] || grep -qsxF -- "$place" .kafka/demonstrated || echo "$place" >>.kafka/demonstrated
}

# propose_settings: shows the settings that fit. A watching tracker can do no harm, so it takes them at once, unless
# somebody has chosen others. Otherwise the start ends with the commands that use them.
propose_settings() {
  local old=${CONFIG_FILE:-config.yaml} new=.kafka/run/config.yaml file failed
  file=${own_settings:-$old}
  failed="the topic $(setting kafka.topic) has records that do not fit the settings"
  bin/tracker --detect >.kafka/run/order.yaml 2>.kafka/run/detect.log 8>&- || die "$(tail -n 1 .kafka/run/detect.log)"
  sed 's/^/       | /' .kafka/run/order.yaml
  complete_settings "$old" "$new" || die "$failed" "enter the lines above in $old, then run ./start.sh again"
  if [ -z "$watch" ] || ! is_default order.format order.id_path; then
    stop_and_advise "$failed" "$(how_to_use "$new" "$file")"
  fi
  cp "$new" "$file" || die "$file cannot be written" "see the line above"
  note "these settings fit the orders; they are in $file now"
  export CONFIG_FILE=$file
  read_settings
}

# complete_settings OLD NEW: writes the settings of OLD with the proposal in them, and checks that they can be read.
complete_settings() (
  local old=$1
  [ -e "$old" ] || old=/dev/null
  umask 077
  { cat .kafka/run/order.yaml && { [ "$watch" ] || variables_as_yaml; }; } >.kafka/run/new.yaml &&
    awk -f scripts/merge_settings.awk .kafka/run/new.yaml "$old" >"$2" &&
    CONFIG_FILE=$2 bin/producer --print-config >/dev/null 2>&1
)

how_to_use() { # NEW FILE
  local again=./start.sh stay
  [ "$rung" = given ] || again+=" --kafka $rung" # a Kafka of our own is stopped again
  [ -z "$watch" ] || printf -v again './start.sh%s' "$(printf ' %q' "${watching[@]}")"
  [ "$own_settings" ] || [ -z "${CONFIG_FILE-}" ] || printf -v again 'CONFIG_FILE=%q %s' "$CONFIG_FILE" "$again"
  stay=$(variables_that_stay)
  printf 'the lines above are settings that fit; nothing was changed in this Kafka. To use them, run%s
  cd %q
  cp %s %q    # your settings, completed
  %s' "${stay:+, with the variables $stay as now,}" "$ROOT" "$1" "$2" "$again"
  # The simulation is not proposed, because it commits the offsets of a group that may be a real consumer's.
  [ "$watch" ] || ! is_default processor.kind || printf '
Before ./start.sh, set processor.kind in %s: to your handler (docs/guides/handlers.md), or to simulate, with a
kafka.consumer_group that no other program uses.' "$2"
}

# ---- permissions and files

only_the_dlq_is_wrong() {
  awk -F '\t' '$1 == "wrong" { if ($2 ~ /^dlq\./) dlq = 1; else other = 1 } END { exit !dlq || other }' <<<"$findings"
}

# check_needs: an error of the dead letter topic alone does not stop the start, since the tracker runs until the first
# order fails for good.
check_needs() {
  local advice="follow the lines above, then run ./start.sh again; bin/tracker --preflight checks it alone" status=0
  run_preflight || status=$?
  [ "$status" -ne 0 ] || return 0
  show .kafka/run/preflight.log
  show_findings 'wrong|unknown'
  if [ "$status" -ne 1 ] || ! only_the_dlq_is_wrong; then
    [ -z "$watch" ] || ! found wrong topic.exists ||
      advice="name the topic that the group reads: ./start.sh --watch $(printf %q "$watch") --kafka $address KAFKA_TOPIC=NAME"
    die "the tracker lacks something that it needs" "$advice"
  fi
  if [ "$watch" ]; then
    note "without it, refused orders look successful; if the group has dead letters, name their topic: DLQ_TOPIC=NAME"
  else
    note "the tracker runs without it until a dead letter has to be written"
  fi
}
