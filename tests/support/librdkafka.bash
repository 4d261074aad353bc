# Other versions of librdkafka than the installed one. They come out of the Python package that contains them.
# `load ../../support/librdkafka` after common.

# have_librdkafka VERSION: downloads it unless it is there. A test that needs one begins with
# `have_librdkafka 2.8.0 || skip "..."`.
have_librdkafka() {
  local dir=$ROOT/build/librdkafka/$1 new
  [ ! -e "$dir/librdkafka.so.1" ] || return 0
  new=$(mktemp -d "$BATS_FILE_TMPDIR/librdkafka-XXXXXX")
  python3 -m pip download -q --no-deps --only-binary=:all: --python-version 3.11 -d "$new" "confluent-kafka==$1" &&
    python3 -m zipfile -e "$new"/confluent_kafka-*.whl "$new" || return 1
  rm "$new"/*.whl
  (cd "$new" && ln -s confluent_kafka.libs/librdkafka-*.so* librdkafka.so.1) || return 1
  mkdir -p "${dir%/*}"
  mv -T "$new" "$dir" 2>/dev/null || [ -e "$dir/librdkafka.so.1" ] # another test may have been faster
}

# has_librdkafka_before VERSION: whether the programs use an older one by themselves.
has_librdkafka_before() {
  local ours
  ours=$("$ROOT/bin/producer" --version | sed 's/.*librdkafka \([0-9.]*\).*/\1/')
  [ "$ours" != "$1" ] && [ "$(printf '%s\n' "$ours" "$1" | sort -V | head -n 1)" = "$ours" ]
}

# with_librdkafka VERSION COMMAND...
with_librdkafka() {
  local dir=$ROOT/build/librdkafka/$1
  shift
  LD_LIBRARY_PATH=$dir:$dir/confluent_kafka.libs "$@"
}
