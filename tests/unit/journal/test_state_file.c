#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "journal/state_file.h"
#include "record/commits/commit_text.h"
#include "support/test.h"

struct fixture {
    char folder[64];
    char journal[96];
    char path[128];
};

static int set_up(void **state)
{
    struct fixture *f = calloc(1, sizeof(*f));

    snprintf(f->folder, sizeof(f->folder), "/tmp/state.XXXXXX");
    assert_non_null(mkdtemp(f->folder));
    snprintf(f->journal, sizeof(f->journal), "%s/tracker.events", f->folder);
    snprintf(f->path, sizeof(f->path), "%s.state", f->journal);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    unlink(f->path);
    rmdir(f->folder);
    free(f);
    return 0;
}

static void write_text(const char *path, const char *text)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);

    assert_true(fd >= 0);
    assert_int_equal(write(fd, text, strlen(text)), (ssize_t)strlen(text));
    close(fd);
}

EACH_TEST(set_up, tear_down)

TEST(a_state_file_comes_back_as_it_was_written)
{
    struct checkpoint out = {.device = UINT64_MAX,
                             .inode = 17,
                             .length = 12345,
                             .tail_hash = UINT64_C(0xfedcba9876543210),
                             .is_clean = true};
    const struct record_mark checked = {4, INT64_C(1795367071402), UINT64_MAX};
    struct checkpoint in = {0};
    struct err e = {0};
    struct fixture *f = *state;

    snprintf(out.cluster_id, sizeof(out.cluster_id), "cluster");
    out.group = strdup("group");
    out.saved_ms = INT64_C(1795367071402);
    snprintf(out.boot_id, sizeof(out.boot_id), "boot");
    snprintf(out.processor, sizeof(out.processor), "command");
    checkpoint_find(&out, "orders", 3)->next = INT64_C(9007199254740991);
    checkpoint_find(&out, "orders", 3)->timestamp_ms = INT64_C(1795367071402000000); /* in ns */
    checkpoint_find(&out, "other", 3)->committed = 5;
    checkpoint_find(&out, "other", 3)->rewind_end = 9;
    checkpoint_find(&out, "other", 3)->timestamp_ms = INT64_C(1795367071402);
    checkpoint_find(&out, "other", 3)->run = UINT64_MAX;
    checkpoint_find(&out, "other", 3)->short_id_end = 8;
    checkpoint_find(&out, "other", 3)->checked = checked;
    assert_int_equal(state_file_write(f->journal, &out, &e), 0);
    assert_int_equal(state_file_read(f->journal, &in, &e), 1);
    assert_string_equal(in.cluster_id, "cluster");
    assert_string_equal(in.group, "group");
    assert_true(in.saved_ms == out.saved_ms);
    assert_string_equal(in.boot_id, "boot");
    assert_string_equal(in.processor, "command");
    assert_true(in.device == out.device && in.inode == 17 && in.length == 12345);
    assert_true(in.tail_hash == out.tail_hash && in.is_clean);
    assert_int_equal(in.entry_count, 2);
    assert_int_equal(checkpoint_find(&in, "orders", 3)->next, INT64_C(9007199254740991));
    assert_int_equal(checkpoint_find(&in, "orders", 3)->committed, -1);
    assert_int_equal(checkpoint_find(&in, "orders", 3)->rewind_end, -1);
    assert_int_equal(checkpoint_find(&in, "orders", 3)->timestamp_ms, -1);
    assert_int_equal(checkpoint_find(&in, "orders", 3)->other_next, 0);
    assert_int_equal(checkpoint_find(&in, "other", 3)->committed, 5);
    assert_int_equal(checkpoint_find(&in, "other", 3)->rewind_end, 9);
    assert_int_equal(checkpoint_find(&in, "other", 3)->timestamp_ms, INT64_C(1795367071402));
    assert_true(checkpoint_find(&in, "orders", 3)->run == 0);
    assert_true(checkpoint_find(&in, "other", 3)->run == UINT64_MAX);
    assert_int_equal(checkpoint_find(&in, "other", 3)->short_id_end, 8);
    assert_int_equal(checkpoint_find(&in, "orders", 3)->checked.offset, -1);
    assert_memory_equal(&checkpoint_find(&in, "other", 3)->checked, &checked, sizeof(checked));
    checkpoint_release(&in);
    checkpoint_release(&out);
    unlink(f->path);
    assert_int_equal(state_file_read(f->journal, &in, &e), 0);
}

/* Root may write everywhere. */
static void be_another_user(const struct fixture *f)
{
    if (geteuid() != 0)
        return;
    assert_int_equal(chown(f->path, 65534, 65534), 0);
    assert_int_equal(seteuid(65534), 0);
}

TEST(where_the_folder_allows_no_new_file_the_state_file_is_written_over)
{
    struct checkpoint out = {.instance_id = "a-long-one"};
    struct checkpoint in = {0};
    struct err e = {0};
    struct fixture *f = *state;
    uid_t user = geteuid();

    assert_int_equal(state_file_write(f->journal, &out, &e), 0);
    assert_int_equal(chmod(f->folder, 0555), 0);
    be_another_user(f);
    snprintf(out.instance_id, sizeof(out.instance_id), "short");
    assert_int_equal(state_file_write(f->journal, &out, &e), 0);
    assert_int_equal(chmod(f->path, 0444), 0);
    assert_int_equal(state_file_write(f->journal, &out, &e), 1);
    assert_non_null(strstr(e.text, strerror(EACCES)));
    assert_int_equal(seteuid(user), 0);
    assert_int_equal(chmod(f->folder, 0755), 0);
    assert_int_equal(state_file_read(f->journal, &in, &e), 1);
    assert_string_equal(in.instance_id, "short");
    checkpoint_release(&in);
}

TEST(a_state_file_of_an_earlier_version_is_read)
{
    struct checkpoint in = {0};
    struct err e = {0};
    struct fixture *f = *state;

    write_text(f->path, "{\"version\":1,\"cluster_id\":\"c\",\"device\":\"1\",\"inode\":\"2\","
                        "\"length\":3,\"tail_hash\":\"4\",\"clean\":true,\"partitions\":[{"
                        "\"topic\":\"orders\",\"partition\":0,\"next\":7,\"committed\":6}]}");
    assert_int_equal(state_file_read(f->journal, &in, &e), 1);
    assert_int_equal(checkpoint_find(&in, "orders", 0)->next, 7);
    assert_false(checkpoint_set_group(&in, "whoever opens it"));
    assert_int_equal(checkpoint_find(&in, "orders", 0)->next, 7);
    assert_int_equal(checkpoint_find(&in, "orders", 0)->rewind_end, -1);
    assert_int_equal(checkpoint_find(&in, "orders", 0)->timestamp_ms, -1);
    assert_true(checkpoint_find(&in, "orders", 0)->run == 0);
    assert_int_equal(checkpoint_find(&in, "orders", 0)->short_id_end, 7);
    checkpoint_release(&in);
}

/* A rounded number would be a wrong offset. Without a valid state file the whole journal is
 * read. */
TEST(a_state_file_that_is_not_exact_is_refused)
{
    static const char *const nexts[] = {
        "9007199254740992",   "9007199254740993", "7.5", "1e300", "-2", "\"7\"", "null",
        "9223372036854775807"};
    static const char *const texts[] = {
        "", "{", "[]", "{} {}", "{\"version\":1}\n", "{\"version\":2,\"cluster_id\":\"c\"}"};
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(nexts) / sizeof(nexts[0]); i++) {
        struct checkpoint in = {0};
        struct err e = {0};
        char text[400];

        snprintf(text, sizeof(text),
                 "{\"version\":1,\"cluster_id\":\"c\",\"device\":\"1\",\"inode\":\"2\","
                 "\"length\":3,\"tail_hash\":\"4\",\"clean\":true,\"partitions\":[{"
                 "\"topic\":\"orders\",\"partition\":0,\"next\":%s,\"committed\":6}]}",
                 nexts[i]);
        write_text(f->path, text);
        assert_int_equal(state_file_read(f->journal, &in, &e), -1);
        assert_non_null(strstr(e.text, "next is not an integer in the allowed range"));
        checkpoint_release(&in);
    }
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        struct checkpoint in = {0};
        struct err e = {0};

        write_text(f->path, texts[i]);
        assert_int_equal(state_file_read(f->journal, &in, &e), -1);
        checkpoint_release(&in);
    }
}

/* ---- the text of a commit ---- */

#define RUN UINT64_C(0x1a2942ffa0f5c2a9)

/* Where the partition begins, no record lies before the offset. */
TEST(a_commit_at_offset_0_is_known_as_a_trackers)
{
    const struct commit_text here = {.cluster_id = "here", .tracker = "tracker-1"};
    struct commit_text c;

    assert_int_equal(commit_text_read(&c, "order-tracker 0 0 0", &here), COMMIT_BY_OLD_TRACKER);
    assert_int_equal(
        commit_text_read(&c, "order-tracker 0 0 0 0 1a2942ffa0f5c2a9 here tracker-1", &here),
        COMMIT_BY_US);
}

TEST(the_text_of_a_commit_says_who_has_made_it)
{
    static const struct {
        const char *text;
        enum commit_author author;
        int64_t last;
        uint64_t run;
    } cases[] = {
        {"order-tracker 99 1797818533643 5f0c 100 1a2942ffa0f5c2a9 here tracker-1", COMMIT_BY_US,
         99, RUN},
        {"order-tracker 97 1797818533643 5f0c 100 1a2942ffa0f5c2a9 - tracker-2", COMMIT_BY_TRACKER,
         97, RUN},
        {"order-tracker -1 -1 0 100 1a2942ffa0f5c2a9 here tracker-2", COMMIT_BY_TRACKER, -1, RUN},
        /* f785677a */
        {"order-tracker 99 1797818533643 5f0c", COMMIT_BY_OLD_TRACKER, 99, 0},
        {"order-tracker", COMMIT_BY_OLD_TRACKER, -1, 0},
        /* earlier releases and other programs */
        {"", COMMIT_BY_OTHERS, 0, 0},
        {"order-trackers 99 1797818533643 5f0c", COMMIT_BY_OTHERS, 0, 0},
        {"reset by hand", COMMIT_BY_OTHERS, 0, 0},
        /* copied with another offset, or from another cluster */
        {"order-tracker 119 1797818533643 5f0c", COMMIT_BY_OTHERS, 0, 0},
        {"order-tracker 79 1797818533643 5f0c 80 1a2942ffa0f5c2a9 here tracker-1", COMMIT_BY_OTHERS,
         0, 0},
        {"order-tracker 99 1797818533643 5f0c 100 1a2942ffa0f5c2a9 there tracker-1",
         COMMIT_BY_OTHERS, 0, 0},
    };
    const struct commit_text here = {.offset = 100, .cluster_id = "here", .tracker = "tracker-1"};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct commit_text c;
        enum commit_author author = commit_text_read(&c, cases[i].text, &here);

        if (author != cases[i].author || c.last.offset != cases[i].last || c.run != cases[i].run)
            fail_msg("%s: author %d", cases[i].text, author);
    }
}

TEST(f785677a_reads_the_first_parts_of_the_text)
{
    const struct commit_text c = {.last = {99, INT64_C(1797818533643), UINT64_MAX},
                                  .offset = 100,
                                  .run = RUN,
                                  .cluster_id = "here",
                                  .tracker = "tracker-1"};
    struct strbuf text = {0};
    struct commit_text in;

    commit_text_write(&c, &text);
    assert_string_equal(text.data, "order-tracker 99 1797818533643 ffffffffffffffff 100 "
                                   "1a2942ffa0f5c2a9 here tracker-1");
    assert_int_equal(commit_text_read(&in, text.data, &c), COMMIT_BY_US);
    assert_true(in.run == RUN && in.last.hash == UINT64_MAX);
    assert_int_equal(in.short_id_end, 0);
    strbuf_adds(&text, " 120");
    assert_int_equal(commit_text_read(&in, text.data, &c), COMMIT_BY_US);
    assert_int_equal(in.short_id_end, 120);
    strbuf_reset(&text);
    commit_text_write(&in, &text);
    assert_string_equal(text.data + text.len - 14, " tracker-1 120");
    strbuf_release(&text);
}

/* 44da7ca1 reads eight numbers and words, and needs seven of them. */
TEST(a_commit_names_the_processor_after_what_earlier_releases_read)
{
    const struct commit_text c = {.last.offset = -1,
                                  .offset = 100,
                                  .run = RUN,
                                  .cluster_id = "here",
                                  .tracker = "tracker-1",
                                  .processor = "command"};
    struct strbuf text = {0};
    struct commit_text in;

    commit_text_write(&c, &text);
    assert_string_equal(text.data,
                        "order-tracker -1 0 0 100 1a2942ffa0f5c2a9 here tracker-1 0 command");
    assert_int_equal(commit_text_read(&in, text.data, &c), COMMIT_BY_US);
    assert_string_equal(in.processor, "command");
    strbuf_release(&text);
}

TEST(another_group_or_cluster_has_no_processor_yet)
{
    struct checkpoint s = {.processor = "command"};

    checkpoint_set_group(&s, "a");
    checkpoint_set_cluster(&s, "b");
    assert_string_equal(s.processor, "command");
    checkpoint_set_group(&s, "other");
    assert_string_equal(s.processor, "");
    snprintf(s.processor, sizeof(s.processor), "http");
    s.had_order = true;
    checkpoint_set_cluster(&s, "other");
    assert_string_equal(s.processor, "");
    assert_false(s.had_order); /* the settings may not fit its topic of the same name */
    checkpoint_release(&s);
}

TEST(a_run_says_when_it_began_and_is_never_made_twice)
{
    uint64_t a = run_new(INT64_C(1797818533643), UINT64_C(1) << 60);
    uint64_t b = run_new(INT64_C(1797818533643), UINT64_C(1) << 61);

    assert_true(a != b);
    assert_true(run_began_ms(a) == INT64_C(1797818533643));
}
