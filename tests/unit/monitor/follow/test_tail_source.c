#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/rfc3339.h"
#include "base/rng.h"
#include "base/strbuf.h"
#include "history/files/file_end.h"
#include "monitor/follow/tail.h"
#include "monitor/follow/tail_source.h"
#include "support/test.h"

/* A journal with lines of many lengths. The history and the lines after it must give all
 * of them. */
struct file {
    char path[64];
    struct strbuf text;
    int64_t lines;
    int64_t *starts;
    int64_t *times;
};

static void make_file(struct file *f, int64_t lines, int longest, uint64_t seed)
{
    struct rng rng;
    int fd;
    int64_t time = 1000000;
    char text[RFC3339_SIZE];

    *f = (struct file){.path = "/tmp/test_tail_source.XXXXXX", .lines = lines};
    f->starts = calloc((size_t)lines, sizeof(*f->starts));
    f->times = calloc((size_t)lines, sizeof(*f->times));
    rng_seed(&rng, seed);
    for (int64_t i = 0; i < lines; i++) {
        f->starts[i] = (int64_t)f->text.len;
        time += rng_range(&rng, 0, 20);
        f->times[i] = time;
        rfc3339_format(time, text);
        strbuf_addf(&f->text, "{\"timestamp\":\"%s\",\"n\":%0*d}\n", text,
                    (int)rng_range(&rng, 1, longest), 0);
    }
    fd = mkstemp(f->path);
    assert_true(fd >= 0);
    assert_int_equal(write(fd, f->text.data, f->text.len), f->text.len);
    close(fd);
}

static void remove_file(struct file *f)
{
    unlink(f->path);
    free(f->starts);
    free(f->times);
    strbuf_release(&f->text);
}

/* Returns how many lines are before the start that was found. */
static int64_t check(const struct file *f, int64_t since, int rows)
{
    int fd = open(f->path, O_RDONLY);
    int64_t start = file_end_find(fd, since, rows);
    int64_t before = 0;

    close(fd);
    while (before < f->lines && f->starts[before] < start)
        before++;
    assert_int_equal(start, before < f->lines ? f->starts[before] : (int64_t)f->text.len);
    assert_true(f->lines - before >= (rows < f->lines ? rows : f->lines));
    if (before > 0)
        assert_true(f->times[before - 1] < since);
    return before;
}

TEST(the_recent_part_holds_all_lines_since_and_enough_rows)
{
    struct file f;
    struct rng rng;

    make_file(&f, 20000, 2000, 9);
    rng_seed(&rng, 4);
    for (int i = 0; i < 60; i++)
        check(&f, f.times[rng_range(&rng, 0, f.lines - 1)] + rng_range(&rng, -1, 1),
              (int)rng_range(&rng, 0, 3000));
    check(&f, 0, 10);
    check(&f, INT64_MAX, 10);
    check(&f, INT64_MAX, 0);
    check(&f, INT64_MAX, 1000000);
    remove_file(&f);
}

TEST(most_of_a_big_file_is_history)
{
    struct file f;

    make_file(&f, 20000, 2000, 10);
    assert_true(check(&f, f.times[f.lines - 100], 100) > f.lines - 300);
    remove_file(&f);
}

TEST(long_lines_are_no_hindrance)
{
    struct file f;

    make_file(&f, 60, 900000, 11);
    check(&f, f.times[40], 5);
    check(&f, f.times[59], 1);
    remove_file(&f);
}

TEST(a_small_file_has_no_history)
{
    struct file f;

    make_file(&f, 100, 100, 12);
    assert_int_equal(check(&f, INT64_MAX, 1), 0);
    remove_file(&f);
}
