#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/disk.h"
#include "journal/action_file.h"
#include "support/test.h"

static char folder[] = "/tmp/action_file.XXXXXX";
static char journal[64];

static int set_up(void **)
{
    assert_non_null(mkdtemp(folder));
    snprintf(journal, sizeof(journal), "%s/tracker.events", folder);
    return 0;
}

static int tear_down(void **)
{
    for (enum action_file file = FILE_OF_DISMISSALS; file <= FILE_OF_ACTIONS; file++) {
        LOCAL_STRBUF path = {0};

        unlink(action_file_path(journal, file, &path));
    }
    return rmdir(folder);
}

ALL_TESTS(set_up, tear_down)

static void add_line(enum action_file file, struct strbuf *out)
{
    action_write(&(struct action){.kind = file == FILE_OF_ACTIONS ? ACTION_SENT : ACTION_DISMISSED,
                                  .at_ms = 2000,
                                  .failed_ms = 1000,
                                  .note = "a \"}\" and a \\",
                                  .record = "orders/0 @1"},
                 out);
}

static int open_file(enum action_file file, int flags)
{
    LOCAL_STRBUF path = {0};

    return open(action_file_path(journal, file, &path), flags | O_CLOEXEC, 0600);
}

static void write_file(enum action_file file, const struct strbuf *text)
{
    LOCAL_FD fd = open_file(file, O_WRONLY | O_CREAT | O_TRUNC);

    assert_int_equal(disk_write(fd, text->data, text->len), text->len);
}

static void read_file(enum action_file file, struct strbuf *out)
{
    LOCAL_FD fd = open_file(file, O_RDONLY);

    assert_int_equal(disk_read_range(fd, 0, lseek(fd, 0, SEEK_END), out), 0);
}

/* Returns -1 if the file has an error. */
static int count_lines(enum action_file file)
{
    struct actions all = {0};
    struct err e = {0};
    int count = action_file_read(journal, file, &all, &e) < 0 ? -1 : (int)all.lines.count;

    actions_release(&all);
    return count;
}

/* The file has the first `len` bytes of two lines, and then some zeros. */
static void check_torn(enum action_file file, size_t len, size_t zeros)
{
    LOCAL_STRBUF line = {0}, text = {0}, expected = {0};
    struct err e = {0};
    int whole;

    add_line(file, &line);
    whole = (int)((len + 1) / line.len);
    strbuf_addf(&text, "%s%s", line.data, line.data);
    strbuf_cut(&text, len);
    strbuf_add(&text, "\0\0\0\0\0\0\0\0", zeros);
    write_file(file, &text);
    assert_int_equal(count_lines(file), whole);

    assert_int_equal(action_file_append(journal, file, &line, &e), 0);
    for (int i = 0; i <= whole; i++)
        strbuf_adds(&expected, line.data);
    strbuf_reset(&text);
    read_file(file, &text);
    assert_string_equal(text.data, expected.data);
}

TEST(a_file_that_is_cut_off_anywhere_keeps_its_whole_lines_and_loses_the_fragment)
{
    for (enum action_file file = FILE_OF_DISMISSALS; file <= FILE_OF_ACTIONS; file++) {
        LOCAL_STRBUF line = {0};

        add_line(file, &line);
        for (size_t len = line.len - 3; len <= 2 * line.len; len++)
            check_torn(file, len, 0);
        check_torn(file, 0, 8);
        check_torn(file, line.len - 1, 8);
        check_torn(file, line.len, 8);
        check_torn(file, line.len + 20, 8);
    }
}

TEST(other_damage_is_an_error_and_stays_in_the_file)
{
    static const char *const damaged[] = {"{\"timestamp\n", "{\"event_type\":\"x\",}"};

    for (size_t i = 0; i < sizeof(damaged) / sizeof(*damaged); i++) {
        LOCAL_STRBUF text = {0}, line = {0};
        struct err e = {0};

        strbuf_adds(&text, damaged[i]);
        write_file(FILE_OF_ACTIONS, &text);
        assert_int_equal(count_lines(FILE_OF_ACTIONS), -1);
        add_line(FILE_OF_ACTIONS, &line);
        assert_int_equal(action_file_append(journal, FILE_OF_ACTIONS, &line, &e), 0);
        assert_int_equal(count_lines(FILE_OF_ACTIONS), -1);
    }
}

TEST(a_line_may_end_anywhere_in_a_block_or_be_longer_than_one)
{
    for (int blanks = 65000; blanks < 65600; blanks++) {
        LOCAL_STRBUF text = {0};

        strbuf_addf(&text, "%*s", blanks, "");
        add_line(FILE_OF_ACTIONS, &text);
        add_line(FILE_OF_ACTIONS, &text);
        strbuf_cut(&text, text.len - 1);
        write_file(FILE_OF_ACTIONS, &text);
        assert_int_equal(count_lines(FILE_OF_ACTIONS), 2);
    }
}
