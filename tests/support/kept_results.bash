# The results that `make test-unit` keeps. For tests/run.sh, whose variables it uses.
#
# A test program links only the modules that it uses, so most changes leave its bytes as they were. Its result is kept
# if it has passed with the same bytes and the same surroundings.

forget_results() { # ITEM...
  local item
  for item; do
    rm -f "$LOGS/${item//\//-}".tap*
  done
}

# print_surroundings: the files that unit tests read, the variables that they name, and when a library was last installed.
print_surroundings() {
  find tests/{unit,fuzz,support} docs/*.json config.yaml.example -type f ! -name '*.[ch]' -print0 | sort -z | xargs -0 sha1sum
  env | sort | grep -f <(grep -rhoE --include='*.[ch]' '"[A-Z_]+"' tests/{unit,support} | sort -u | sed 's/"\(.*\)"/^\1=/')
  [ ! -f /etc/ld.so.cache ] || stat -c %Y /etc/ld.so.cache
}

has_passed_with() { # LOG KEY
  [[ -f $1.key && -f $1.status && $(<"$1.key") == "$2" && $(<"$1.status") == 0 ]]
}

# leave_out_unchanged_units: removes the programs whose results are kept from $units.
leave_out_unchanged_units() {
  local surroundings item key log changed=()
  surroundings=$(print_surroundings | sha1sum)
  for item in "${units[@]}"; do
    log=$LOGS/${item//\//-}.tap
    key="$(sha1sum <"$OUT/tests/$item") $surroundings"
    ! has_passed_with "$log" "$key" || continue
    forget_results "$item"
    echo "$key" >"$log.key"
    changed+=("$item")
  done
  notes+=("kept the results of $((${#units[@]} - ${#changed[@]})) of ${#units[@]} programs, which are unchanged; AGAIN=1 runs all")
  units=("${changed[@]}")
}
