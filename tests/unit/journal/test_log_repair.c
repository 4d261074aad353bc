#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/strbuf.h"
#include "journal/log_repair.h"
#include "support/test.h"

#define BYTES(text) (text), sizeof(text) - 1
#define A           "{\"a\":1}"
#define B           "{\"b\":{\"c\":2}}"
#define LARGE_BYTES (3 << 20)

/* A second repair must find nothing. */
static void assert_repair(const char *before, size_t len, const char *after, int64_t damaged)
{
    char path[] = "/tmp/test_log_repair.XXXXXX";
    LOCAL_FD fd = mkstemp(path);
    LOCAL_STRBUF text = {0};

    assert_int_equal(disk_write(fd, before, len), len);
    assert_int_equal(log_repair(path), damaged);
    assert_int_equal(disk_read_range(fd, 0, (int64_t)len + 2, &text), 0);
    assert_int_equal(log_repair(path), 0);
    unlink(path);
    assert_int_equal(text.len, strlen(after));
    assert_memory_equal(strbuf_text(&text), after, text.len);
}

TEST(an_undamaged_log_stays_as_it_is_whatever_its_lines_are)
{
    assert_repair(BYTES(""), "", 0);
    assert_repair(BYTES(A "\n\nno JSON\n"), A "\n\nno JSON\n", 0);
}

TEST(nul_bytes_and_a_part_of_a_line_are_cut_off)
{
    assert_repair(BYTES(A "\n\0\0\0"), A "\n", 3);
    assert_repair(BYTES(A "\n{\"b\":{\"c\":2}"), A "\n", 12);
    assert_repair(BYTES(A "\n{\"b\0\0"), A "\n", 5);
    assert_repair(BYTES(A "\n{\"b\0\0{\"c\":2}}\n"), A "\n", 14);
    assert_repair(BYTES("\0\0\0"), "", 3);
    assert_repair(BYTES("{\"b"), "", 3);
}

TEST(a_line_that_lacks_only_its_newline_gets_one)
{
    assert_repair(BYTES(A "\n" B), A "\n" B "\n", 0);
    assert_repair(BYTES(A "\0\0"), A "\n", 2);
}

TEST(whole_lines_after_the_damage_stay_where_they_are)
{
    assert_repair(BYTES(A "\n\0\0" B "\n"), A "\n  " B "\n", 2);
    assert_repair(BYTES(A "\0\0" B "\n"), A "\n " B "\n", 2);
    assert_repair(BYTES("{\"\0}\n" A "\n" B "\n{\0"), "     " A "\n" B "\n", 7);
}

TEST(a_long_log_is_repaired_behind_any_number_of_nul_bytes)
{
    LOCAL_STRBUF whole = {0};
    LOCAL_STRBUF torn = {0};

    while (whole.len < LARGE_BYTES)
        strbuf_adds(&whole, B "\n");
    strbuf_addf(&torn, "%s{", whole.data);
    for (int i = 0; i < LARGE_BYTES; i++)
        strbuf_addc(&torn, '\0');
    assert_repair(torn.data, torn.len, whole.data, LARGE_BYTES + 1);
}

TEST(a_log_that_cannot_be_read_is_an_error)
{
    assert_int_equal(log_repair("/dev/null/log"), -1);
    assert_int_equal(errno, ENOTDIR);
}
