#include "producer/redrive/spool.h"

#include <stdlib.h>
#include <string.h>

#include "support/test.h"

#define COUNT 400
#define BYTES 100000

/* Writes 40 MB, and reads them back from the end. */
static void fill_and_compare(struct spool *s)
{
    static char value[BYTES];
    static const struct header headers[] = {{"null", NULL, 0}, {"empty", "", 0}, {"", "a\0b", 3}};
    struct spooled where[COUNT];
    struct arena arena = {0};
    struct message m;

    for (size_t i = 0; i < COUNT; i++) {
        memset(value, (int)i, sizeof(value));
        where[i] = spool_add(s, &(struct message){.key = i % 2 ? NULL : "",
                                                  .value = value,
                                                  .value_len = BYTES - i,
                                                  .headers = headers,
                                                  .header_count = 3});
    }
    for (size_t i = COUNT; i-- > 0; arena_reset(&arena)) {
        memset(value, (int)i, sizeof(value));
        assert_int_equal(spool_read(s, where[i], &arena, &m, NULL), 0);
        assert_int_equal(m.key == NULL, i % 2);
        assert_int_equal(m.value_len, BYTES - i);
        assert_true(memcmp(m.value, value, m.value_len) == 0);
        assert_int_equal(m.header_count, 3);
        assert_null(m.headers[0].value);
        assert_string_equal(m.headers[1].value, "");
        assert_memory_equal(m.headers[2].value, "a\0b", 3);
    }
    arena_release(&arena);
}

TEST(what_does_not_fit_into_memory_comes_back_from_a_file)
{
    struct spool s = {0};

    fill_and_compare(&s);
    assert_true(s.newest.len < 17 << 20);
    spool_release(&s);
}

TEST(without_a_temporary_folder_all_stays_in_memory)
{
    struct spool s = {0};

    setenv("TMPDIR", "/nonexistent", 1);
    fill_and_compare(&s);
    assert_int_equal(s.file_bytes, 0);
    spool_release(&s);
}
