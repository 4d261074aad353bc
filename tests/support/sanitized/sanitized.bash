# For run.sh. The tests, the scripts and the manual all call bin/PROGRAM. So with SAN, the e2e tests run in a copy of the
# checkout whose bin/ has sanitized programs.

# reporting_flags FOLDER: prints the flags with which a program is linked so that its reports go to FOLDER.
# GCC's shared libraries will not do: beside the address sanitizer, that for undefined behavior writes to standard error
# whatever its options say, and no test could preload a library. Clang links its own statically anyway.
reporting_flags() {
  $(compiler) --version | grep clang >/dev/null || printf '%s ' -static-lib{asan,ubsan,tsan}
  printf '%q ' -std=c23 -D_GNU_SOURCE "-DREPORTS=\"$1\"" tests/support/sanitized/reports.c
}

# make_sanitized_copy FOLDER: creates FOLDER/checkout and FOLDER/reports. The usual build must be up to date, or
# start.sh would link the programs of the copy again.
make_sanitized_copy() (
  local copy=$1/checkout flags kept
  # shellcheck source=/dev/null # only for copy_checkout
  . tests/support/checkout.bash
  chmod 755 "$1" && mkdir -m 1777 "$1/reports" || return # some tests run a program as another user
  copy_checkout "$copy" && rm -r "${copy:?}/bin" || return
  mkdir -p build/{released,librdkafka} || return
  for kept in .git build/{released,librdkafka}; do
    ln -s "$ROOT/$kept" "$copy/$kept" || return
  done
  flags="$(reporting_flags "$1/reports") tests/support/c11_threads.c"
  flags+=" ${OTHER_WRITER:+-DOTHER_WRITER} -Wl,--wrap=sqlite3_column_int64 tests/support/sanitized/other_writer.c"
  flags+=" -Wl,--wrap=rd_kafka_new tests/support/sanitized/kafka_client.c"
  make -j "$(nproc)" SAN="$SAN" BIN="$copy/bin" LDFLAGS="${LDFLAGS-} $flags" build
)
