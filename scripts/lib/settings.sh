# shellcheck shell=bash
# The settings as start.sh sees them. Sourced, not run, after steps.sh.
#
# Only the programs read settings files and variables. start.sh asks them with --print-config --porcelain, keeps the
# answer in the arrays below, and compares it with the last start, because a variable is easily forgotten.

# start.sh and the other parts set $rung, $address, $kafka and $last.
# shellcheck disable=SC2154

setting_names=() # in the order of the programs' table
declare -A setting_value setting_source setting_place setting_form

# read_settings: also after CONFIG_FILE or a variable has changed.
read_settings() {
  local name source place form value
  rm -f .kafka/run/settings
  (umask 077 && ORDER_TRACKER_HASH_SECRETS=1 bin/producer --print-config --porcelain >.kafka/run/settings 2>.kafka/run/settings.err) || {
    sed '$d; s/^producer: /       | /' .kafka/run/settings.err
    die "$(tail -n 1 .kafka/run/settings.err | sed 's/^producer: //')" "correct the settings"
  }
  setting_names=()
  while IFS=$'\t' read -r name source place form value; do
    setting_names+=("$name")
    setting_value[$name]=$value setting_source[$name]=$source setting_place[$name]=$place setting_form[$name]=$form
  done <.kafka/run/settings
}

setting() { # NAME: prints its value
  printf '%b\n' "${setting_value[$1]}"
}

setting_origin() { # NAME: prints where it was set, for people
  case ${setting_source[$1]} in
  env) echo "env ${setting_place[$1]}" ;;
  *) printf '%b\n' "${setting_place[$1]}" ;;
  esac
}

is_default() { # NAME...: nobody has set any of them
  local name
  for name; do
    [ "${setting_source[$name]}" = default ] || return 1
  done
}

names_from() { # SOURCE: env or file
  local name
  for name in "${setting_names[@]}"; do
    [ "${setting_source[$name]}" != "$1" ] || printf '%s\n' "$name"
  done
}

# ---- the settings of the tracker that runs

# only_of_tracker: of lines that begin with the name of a setting, drops those of the other programs. Also drops
# kafka.broker, since the running programs keep their Kafka whatever that setting says.
only_of_tracker() {
  grep -Ev $'^(kafka\\.broker(\t|$)|monitor\\.|producer\\.)'
}

# comparable_settings: a masked value has a hash in the fourth column, so a changed password is noticed.
comparable_settings() {
  cut -f 1,4,5 .kafka/run/settings | only_of_tracker
}

remember_settings() {
  (umask 077 && comparable_settings >.kafka/run/tracker.settings)
}

# settings_have_changed: false for the tracker of an older version, which kept no settings.
settings_have_changed() {
  [ -e .kafka/run/tracker.settings ] && [ "$(comparable_settings)" != "$(<.kafka/run/tracker.settings)" ]
}

# ---- variables that were forgotten, or that are still there

# given_key NAME: prints what .kafka/given calls the setting, as "processor:command:". Released versions wrote that file.
given_key() {
  local name=${1/#kafka.properties./kafka.}
  printf '%s\n' "${name/./:}:"
}

# remember_variables: keeps what this start has only from variables, for note_missing at the next one.
remember_variables() {
  local name
  names_from env | while read -r name; do
    [ "$name" = kafka.broker ] && [ "$rung" != given ] && continue
    echo "$(given_key "$name") ${setting_place[$name]}"
  done >.kafka/given
}

# note_missing: names what the last start was given, and this one has from nowhere. With another Kafka, topic or group,
# somebody's own code would get the wrong orders, or all of them once more.
note_missing() {
  local name key variable present=' ' missing=''
  [ -s .kafka/given ] || return 0
  for name in "${setting_names[@]}"; do
    is_default "$name" || present+="$(given_key "$name") "
  done
  while read -r key variable; do
    [[ $present == *" $key "* ]] || missing+=" $variable"
  done <.kafka/given
  [ "$kafka" = auto ] || missing=${missing/ KAFKA_BROKER/}
  if [[ $missing =~ KAFKA_(BROKER|TOPIC|CONSUMER_GROUP) ]] &&
    [[ $(setting processor.kind) != simulate || $missing == *PROCESSOR_KIND* ]]; then
    die "given at the last start, and not now:$missing" \
      "enter these settings in config.yaml, or set the variables again; to start without them, rm .kafka/given"
  fi
  [ -z "$missing" ] || note "given at the last start, and not now:$missing. Variables that are to stay belong in config.yaml"
}

# note_overriding: names variables that hide another value in the settings file. One in ~/.bashrc is soon forgotten.
note_overriding() {
  local name source place form value unset_all=()
  while read -r name; do
    unset_all+=("--unset=${setting_place[$name]}")
  done < <(names_from env)
  [ "${#unset_all[@]}" -gt 0 ] || return 0
  env "${unset_all[@]}" ORDER_TRACKER_HASH_SECRETS=1 bin/producer --print-config --porcelain 2>/dev/null |
    while IFS=$'\t' read -r name source place form value; do
      if [ "$source" = file ] && [ "${setting_source[$name]-}" = env ] &&
        [ "$form $value" != "${setting_form[$name]} ${setting_value[$name]}" ]; then
        note "the variable ${setting_place[$name]} overrides $place"
      fi
    done
}

# ---- variables that move into a settings file

# must_stay_variable NAME: a secret belongs in no file that start.sh writes, and merge_settings.awk knows no properties.
must_stay_variable() {
  [[ ${setting_form[$1]} == masked* || $1 == kafka.properties.* ]]
}

# variables_as_yaml: prints this Kafka and what variables have set, but for the section order. The escapes of
# --porcelain are those of YAML too.
variables_as_yaml() {
  local name value
  [ "$rung" != given ] || printf 'kafka:\n  broker: "%s"\n' "$address"
  names_from env | while read -r name; do
    [[ $name == kafka.broker || $name == order.* ]] || must_stay_variable "$name" && continue
    value=${setting_value[$name]}
    [[ $value =~ ^[a-zA-Z0-9][a-zA-Z0-9._/-]*$ && ${value,,} != null ]] || value=\"${value//\"/\\\"}\"
    printf '%s:\n  %s: %s\n' "${name%%.*}" "${name#*.}" "$value"
  done
}

variables_that_stay() { # prints their names on one line
  local name
  names_from env | while read -r name; do
    ! must_stay_variable "$name" || echo "${setting_place[$name]}"
  done | sort -u | paste -s -d ' '
}
