#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "journal/journal_file.h"
#include "journal/recovery.h"
#include "journal/state_file.h"
#include "support/test.h"

#define LINE(partition, offset)                                                               \
    "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"message.received\","        \
    "\"kafka_topic\":\"orders\",\"kafka_partition\":" #partition ",\"kafka_offset\":" #offset \
    ",\"message_size\":1,\"deserialized\":true,\"kafka_timestamp_ms\":1000" #offset           \
    ",\"outcome\":\"processed\",\"attempts\":1}\n"

#define SPAN(kind, partition, from, to)                                                     \
    "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"journal." kind "\","      \
    "\"kafka_topic\":\"orders\",\"kafka_partition\":" #partition ",\"kafka_offset\":" #from \
    ",\"from\":" #from ",\"to\":" #to "}\n"

/* This many writes fail with ENOSPC, after half of their bytes were written. */
static int full_writes;

ssize_t __real_write(int fd, const void *bytes, size_t len);
ssize_t __wrap_write(int fd, const void *bytes, size_t len);

ssize_t __wrap_write(int fd, const void *bytes, size_t len)
{
    if (full_writes == 0)
        return __real_write(fd, bytes, len);
    if (len > 1)
        return __real_write(fd, bytes, len / 2);
    full_writes--;
    errno = ENOSPC;
    return -1;
}

struct fixture {
    char folder[64];
    char path[128];
    char state_file[128];
    struct checkpoint state;
    struct recovery_report report;
};

static int set_up(void **state)
{
    struct fixture *f = calloc(1, sizeof(*f));

    snprintf(f->folder, sizeof(f->folder), "/tmp/recovery.XXXXXX");
    assert_non_null(mkdtemp(f->folder));
    snprintf(f->path, sizeof(f->path), "%s/tracker.events", f->folder);
    snprintf(f->state_file, sizeof(f->state_file), "%s/tracker.events.state", f->folder);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;
    char pattern[128];
    glob_t found;

    snprintf(pattern, sizeof(pattern), "%s/*", f->folder);
    if (glob(pattern, 0, NULL, &found) == 0)
        for (size_t i = 0; i < found.gl_pathc; i++)
            unlink(found.gl_pathv[i]);
    globfree(&found);
    rmdir(f->folder);
    checkpoint_release(&f->state);
    recovery_report_release(&f->report);
    free(f);
    return 0;
}

static void append(const char *path, const char *bytes, size_t len)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);

    assert_true(fd >= 0);
    assert_int_equal(write(fd, bytes, len), (ssize_t)len);
    close(fd);
}

static void append_text(const char *path, const char *text)
{
    append(path, text, strlen(text));
}

static int64_t size_of(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 ? (int64_t)st.st_size : -1;
}

static void recover(struct fixture *f)
{
    struct err e = {0};
    int fd = open(f->path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0644);

    checkpoint_release(&f->state);
    recovery_report_release(&f->report);
    assert_true(fd >= 0);
    assert_int_equal(recovery_run(f->path, fd, &f->state, &f->report, &e), 0);
    close(fd);
}

static void identify(struct fixture *f)
{
    int fd = open(f->path, O_RDONLY | O_CLOEXEC);

    assert_int_equal(state_file_identify(fd, &f->state), 0);
    close(fd);
}

static void save(struct fixture *f)
{
    struct err e = {0};

    assert_int_equal(state_file_write(f->path, &f->state, &e), 0);
}

static const struct checkpoint_entry *entry_of(struct fixture *f, int32_t partition)
{
    return checkpoint_find(&f->state, "orders", partition);
}

static int64_t next_of(struct fixture *f, int32_t partition)
{
    return entry_of(f, partition)->next;
}

EACH_TEST(set_up, tear_down)

/* The lines are longer than a block, so that they start and end at all positions in it. */
TEST(lines_over_many_blocks_are_read_whole)
{
    static const char head[] =
        "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"message.received\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"raw_message\":\"";
    struct fixture *f = *state;
    size_t largest = (size_t)3 << 18;
    char *filler = malloc(largest);
    int64_t offset = 0;

    assert_non_null(filler);
    memset(filler, 'x', largest);
    for (size_t len = largest; len > 0; len = len / 4 * 3, offset++) {
        char end[64];

        snprintf(end, sizeof(end), "\",\"kafka_offset\":%d}\n", (int)offset);
        append(f->path, head, sizeof(head) - 1);
        append(f->path, filler, len);
        append(f->path, end, strlen(end));
    }
    append(f->path, filler, largest);
    recover(f);
    free(filler);
    assert_int_equal(f->report.scanned_lines, offset);
    assert_int_equal(f->report.broken_lines, 0);
    assert_int_equal(next_of(f, 0), offset);
    assert_int_equal(f->report.torn_bytes, largest);
}

TEST(without_a_state_file_the_whole_journal_is_read)
{
    static const char text[] = LINE(0, 7) LINE(1, 3) LINE(0, 8) SPAN("gap", 0, 9, 20) LINE(0, 20)
        SPAN("skip", 0, 21, 24); /* without a record: the last one is at offset 20 */
    struct fixture *f = *state;

    append(f->path, text, sizeof(text) - 1);
    recover(f);
    assert_false(f->report.had_state);
    assert_int_equal(f->report.scanned_lines, 6);
    assert_int_equal(next_of(f, 0), 21);
    assert_int_equal(next_of(f, 1), 4);
    assert_int_equal(next_of(f, 2), -1);
    assert_int_equal(f->state.length, sizeof(text) - 1);
}

TEST(with_a_state_file_only_later_lines_are_read)
{
    static const char first[] = LINE(0, 7) LINE(0, 8);
    static const char second[] = LINE(0, 9);
    struct fixture *f = *state;

    append(f->path, first, sizeof(first) - 1);
    recover(f);
    checkpoint_find(&f->state, "orders", 0)->committed = 8;
    save(f);
    append(f->path, second, sizeof(second) - 1);
    recover(f);
    assert_true(f->report.had_state);
    assert_int_equal(f->report.scanned_lines, 1);
    assert_int_equal(next_of(f, 0), 10);
    assert_int_equal(checkpoint_find(&f->state, "orders", 0)->committed, 8);
}

TEST(a_replay_line_rewinds_its_partition)
{
    static const char first[] = LINE(0, 50);
    static const char second[] = SPAN("replay", 0, 20, 51) LINE(0, 20);
    struct fixture *f = *state;

    append(f->path, first, sizeof(first) - 1);
    recover(f);
    checkpoint_find(&f->state, "orders", 0)->committed = 51;
    save(f);
    append(f->path, second, sizeof(second) - 1);
    recover(f);
    assert_int_equal(next_of(f, 0), 21);
    assert_int_equal(entry_of(f, 0)->committed, 20);
}

/* Otherwise the next reset to the same offset would not be noticed. */
TEST(without_a_state_file_the_last_commit_is_unknown)
{
    static const char text[] = LINE(0, 50) SPAN("replay", 0, 20, 51) LINE(0, 20) LINE(0, 50);
    struct fixture *f = *state;

    append(f->path, text, sizeof(text) - 1);
    recover(f);
    assert_int_equal(next_of(f, 0), 51);
    assert_int_equal(entry_of(f, 0)->committed, -1);
}

/* Offsets before its end are reprocessed, even after a restart during the rewind. */
TEST(a_rewind_is_in_progress_until_its_end_is_reached)
{
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 50) SPAN("replay", 0, 20, 51) LINE(0, 20));
    recover(f);
    assert_int_equal(entry_of(f, 0)->rewind_end, 51);
    save(f);
    append_text(f->path, LINE(0, 49));
    recover(f);
    assert_int_equal(f->report.scanned_lines, 1);
    assert_int_equal(entry_of(f, 0)->rewind_end, 51);
    append_text(f->path, LINE(0, 50) LINE(1, 7) SPAN("replay", 1, 2, 8) SPAN("gap", 1, 2, 9));
    recover(f);
    assert_int_equal(entry_of(f, 0)->rewind_end, -1);
    assert_int_equal(entry_of(f, 1)->rewind_end, -1);
}

TEST(the_lines_of_a_recreated_topic_are_no_rewind)
{
    static const char recreated[] =
        "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"journal.replay\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":0,"
        "\"from\":0,\"to\":51,\"recreated\":true}\n";
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 50) SPAN("replay", 0, 20, 51));
    append_text(f->path, recreated);
    recover(f);
    assert_int_equal(next_of(f, 0), 0);
    assert_int_equal(entry_of(f, 0)->rewind_end, -1);
}

/* That one may have found another log, and begun it. */
TEST(after_another_tracker_the_last_check_does_not_count)
{
    static const char elsewhere[] =
        "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"message.received\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":20,\"offsets_"
        "elsewhere\":11}\n";
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 7));
    recover(f);
    checkpoint_find(&f->state, "orders", 0)->checked = (struct record_mark){5, 10005, 1};
    save(f);
    append_text(f->path, LINE(0, 8));
    recover(f);
    assert_int_equal(entry_of(f, 0)->checked.offset, 5);
    append_text(f->path, elsewhere);
    recover(f);
    assert_int_equal(next_of(f, 0), 21);
    assert_int_equal(entry_of(f, 0)->checked.offset, -1);
}

TEST(the_time_of_the_last_record_is_known_again)
{
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 7) LINE(0, 8) LINE(1, 3) SPAN("gap", 1, 4, 9));
    recover(f);
    assert_int_equal(entry_of(f, 0)->timestamp_ms, 10008);
    assert_int_equal(entry_of(f, 1)->timestamp_ms, -1);
}

TEST(a_torn_line_is_moved_aside_byte_for_byte_and_cut_off)
{
    static const char whole[] = LINE(0, 1);
    static const char torn[] = "{\"timestamp\":\"2026-11-22T17:04:3\0\xff";
    char copy[sizeof(torn)];
    struct fixture *f = *state;
    FILE *file;

    append(f->path, whole, sizeof(whole) - 1);
    append(f->path, torn, sizeof(torn) - 1);
    recover(f);
    assert_int_equal(f->report.torn_bytes, sizeof(torn) - 1);
    assert_int_equal(size_of(f->path), sizeof(whole) - 1);
    assert_int_equal(f->state.length, sizeof(whole) - 1);
    assert_int_equal(next_of(f, 0), 2);
    file = fopen(f->report.torn_path.data, "re");
    assert_non_null(file);
    assert_int_equal(fread(copy, 1, sizeof(copy), file), sizeof(torn) - 1);
    assert_memory_equal(copy, torn, sizeof(torn) - 1);
    fclose(file);
}

static size_t count_torn(const struct fixture *f)
{
    char pattern[160];
    glob_t found;
    size_t count = 0;

    snprintf(pattern, sizeof(pattern), "%s.torn-*", f->path);
    if (glob(pattern, 0, NULL, &found) == 0)
        count = found.gl_pathc;
    globfree(&found);
    return count;
}

TEST(without_room_for_a_torn_line_all_stays_as_it_is)
{
    static const char torn[] = "{\"timestamp\":\"2026";
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 1));
    append_text(f->path, torn);
    full_writes = 3;
    while (full_writes > 0) {
        int fd = open(f->path, O_RDWR | O_APPEND | O_CLOEXEC);
        struct err e = {0};

        assert_int_equal(recovery_run(f->path, fd, &f->state, &f->report, &e), -1);
        assert_int_equal(e.kind, ERR_FULL);
        assert_non_null(strstr(e.text, strerror(ENOSPC)));
        assert_int_equal(count_torn(f), 0);
        assert_int_equal(size_of(f->path), sizeof(LINE(0, 1)) - 1 + strlen(torn));
        checkpoint_release(&f->state);
        close(fd);
    }
    recover(f);
    assert_int_equal(count_torn(f), 1);
    assert_int_equal(size_of(f->report.torn_path.data), strlen(torn));
    assert_int_equal(f->report.torn_bytes, strlen(torn));
    assert_int_equal(size_of(f->path), sizeof(LINE(0, 1)) - 1);
    assert_int_equal(next_of(f, 0), 2);
}

TEST(a_journal_that_is_one_torn_line_becomes_empty)
{
    struct fixture *f = *state;

    append(f->path, "{\"time", 6);
    recover(f);
    assert_int_equal(size_of(f->path), 0);
    assert_int_equal(f->report.torn_bytes, 6);
}

/* There is no offset after the largest one. */
TEST(an_offset_without_a_next_one_is_a_broken_line)
{
    static const char *const broken[] = {LINE(0, 9223372036854775807), LINE(0, -1)};
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 1));
    for (size_t i = 0; i < sizeof(broken) / sizeof(broken[0]); i++) {
        append_text(f->path, broken[i]);
        recover(f);
        assert_int_equal(f->report.torn_bytes, strlen(broken[i]));
        assert_int_equal(next_of(f, 0), 2);
    }
}

TEST(a_file_that_was_cut_and_has_grown_again_is_read_from_its_beginning)
{
    static const char first[] = LINE(0, 1) LINE(0, 2);
    static const char second[] = LINE(0, 3) LINE(0, 4) LINE(0, 5);
    struct fixture *f = *state;

    append(f->path, first, sizeof(first) - 1);
    recover(f);
    save(f);
    assert_int_equal(truncate(f->path, 0), 0);
    append(f->path, second, sizeof(second) - 1);
    recover(f);
    assert_int_equal(f->report.scanned_lines, 3);
    assert_int_equal(next_of(f, 0), 6);
}

TEST(the_last_lines_of_a_renamed_journal_count_too)
{
    static const char first[] = LINE(0, 1) LINE(1, 1);
    static const char late[] = LINE(0, 2);
    static const char fresh[] = LINE(1, 2);
    struct fixture *f = *state;
    char renamed[160];

    append(f->path, first, sizeof(first) - 1);
    recover(f);
    save(f);
    append(f->path, late, sizeof(late) - 1);
    snprintf(renamed, sizeof(renamed), "%s.1", f->path);
    assert_int_equal(rename(f->path, renamed), 0);
    append(f->path, fresh, sizeof(fresh) - 1);
    recover(f);
    assert_int_equal(next_of(f, 0), 3);
    assert_int_equal(next_of(f, 1), 3);
    f->state.length = sizeof(first) - 1; /* the same in a copy of the folder */
    f->state.inode = 1;
    f->state.tail_hash =
        checkpoint_hash(first + sizeof(first) - 1 - CHECKPOINT_TAIL_BYTES, CHECKPOINT_TAIL_BYTES);
    checkpoint_find(&f->state, "orders", 0)->next = 2;
    save(f);
    recover(f);
    assert_int_equal(next_of(f, 0), 3);
}

/* Renames the journal, like a rotation. */
static void rotate(const struct fixture *f, const char *suffix)
{
    char renamed[160];

    snprintf(renamed, sizeof(renamed), "%s%s", f->path, suffix);
    assert_int_equal(rename(f->path, renamed), 0);
}

TEST(other_files_next_to_a_journal_are_not_read)
{
    static const char *const others[] = {
        ".torn-2026-11-22T17:04:31.402Z", ".b.state", ".b.state.tmp", ".b", ".b.1", ".2.gz", "2"};
    struct fixture *f = *state;
    char path[160];

    append_text(f->path, LINE(0, 1));
    recover(f);
    save(f);
    rotate(f, ".1");
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        snprintf(path, sizeof(path), "%s%s", f->path, others[i]);
        append_text(path, LINE(0, 100));
    }
    recover(f);
    assert_int_equal(next_of(f, 0), 2);
    assert_int_equal(f->report.scanned_lines, 0);
}

/* The journal was empty when it was saved, and was deleted since. */
TEST(a_file_that_got_the_inode_of_an_empty_journal_is_left_alone)
{
    static const char *const texts[] = {"kafka:\n  topic: orders\n",
                                        "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"level\":"
                                        "\"INFO\"}\n"};
    struct fixture *f = *state;
    char other[160], other_state[170];

    snprintf(other, sizeof(other), "%s/config.yaml", f->folder);
    for (size_t i = 0; i < 2; i++) {
        recover(f);
        save(f);
        assert_int_equal(rename(f->path, other), 0);
        append_text(other, texts[i]);
        recover(f);
        assert_int_equal(size_of(other), (int64_t)strlen(texts[i]));
        assert_null(f->report.torn_path.data);
    }

    /* Another tracker's journal has it, and that tracker runs. */
    snprintf(other_state, sizeof(other_state), "%s.state", other);
    append_text(other_state, "{}");
    assert_int_equal(truncate(other, 0), 0);
    append_text(other, LINE(0, 100));
    recover(f);
    assert_int_equal(next_of(f, 0), -1);
}

#define LINE_BY(kind, offset)                                                                  \
    "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"message.received\","         \
    "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":" #offset               \
    ",\"deserialized\":true,\"outcome\":\"processed\",\"attempts\":1,\"processor\":{\"kind\":" \
    "\"" kind "\",\"ms\":1}}\n"

/* The state files up to 44da7ca1 do not name it. */
TEST(after_an_upgrade_the_newest_lines_name_the_processor)
{
    static const struct {
        const char *lines;
        int64_t saved_ms;
        const char *processor;
    } cases[] = {
        {LINE_BY("command", 1) LINE(0, 2), 1, "command"},
        {LINE(0, 1) LINE(0, 2), 1, CHECKPOINT_SIMULATE},
        {LINE(0, 1) LINE(0, 2), 0, ""}, /* 0.1.0 */
        {"", 1, ""},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        unlink(f->path);
        unlink(f->state_file);
        append_text(f->path, cases[i].lines);
        recover(f);
        f->state.processor[0] = '\0';
        f->state.saved_ms = cases[i].saved_ms;
        save(f);
        recover(f);
        assert_string_equal(f->state.processor, cases[i].processor);
        rotate(f, ".1");
        recover(f);
        assert_string_equal(f->state.processor, cases[i].processor);
    }
}

/* On a full disk the last block of the journal takes lines, while no state file can be written. */
TEST(a_line_of_code_after_the_state_file_ends_a_simulation)
{
    struct fixture *f = *state;

    append_text(f->path, LINE_BY("command", 1));
    recover(f);
    strcpy(f->state.processor, CHECKPOINT_SIMULATE);
    save(f);
    append_text(f->path, LINE(0, 2));
    recover(f);
    assert_string_equal(f->state.processor, CHECKPOINT_SIMULATE);
    append_text(f->path, LINE_BY("http", 3));
    recover(f);
    assert_string_equal(f->state.processor, "http");
}

/* People merge all files of a journal, so each line in them must be whole. */
TEST(the_torn_tail_of_a_renamed_journal_is_moved_aside_too)
{
    struct fixture *f = *state;
    char renamed[160];

    append_text(f->path, LINE(0, 1));
    recover(f);
    save(f);
    append_text(f->path, LINE(0, 2) "{\"timest");
    rotate(f, ".1");
    recover(f);
    snprintf(renamed, sizeof(renamed), "%s.1", f->path);
    assert_int_equal(size_of(renamed), sizeof(LINE(0, 1) LINE(0, 2)) - 1);
    assert_int_equal(f->report.torn_bytes, strlen("{\"timest"));
    assert_int_equal(size_of(f->report.torn_path.data), strlen("{\"timest"));
    assert_int_equal(next_of(f, 0), 3);
}

/* Another tracker still writes to it and does not know of the rotation. */
/* It may be empty. */
TEST(a_renamed_journal_that_is_still_written_to_is_refused)
{
    static const char *const lines[] = {LINE(0, 1), ""};
    struct fixture *f = *state;
    struct err e = {0};
    char renamed[160];

    snprintf(renamed, sizeof(renamed), "%s.1", f->path);
    for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
        int writer, fd;

        unlink(f->path);
        append_text(f->path, lines[i]);
        recover(f);
        save(f);
        rotate(f, ".1");
        writer = open(renamed, O_WRONLY | O_APPEND | O_CLOEXEC);
        assert_int_equal(journal_lock_take(writer), 0);
        fd = open(f->path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
        checkpoint_release(&f->state);
        recovery_report_release(&f->report);
        assert_int_equal(recovery_run(f->path, fd, &f->state, &f->report, &e), -1);
        assert_non_null(strstr(e.text, "which has been renamed"));
        assert_non_null(strstr(e.text, "another tracker writes to it"));
        close(fd);
        close(writer);
        unlink(renamed);
    }
}

/* According to the state file they were synced like this. */
TEST(broken_lines_before_the_length_of_the_state_file_stay)
{
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 1) "nonsense\n\n" LINE(0, 2));
    identify(f);
    save(f);
    append_text(f->path, LINE(0, 3));
    recover(f);
    assert_int_equal(f->report.broken_lines, 0);
    assert_int_equal(f->report.torn_bytes, 0);
    assert_int_equal(next_of(f, 0), 4);
}

/* So they do in a copy, or when the disk has another number after a start of the system. */
TEST(so_they_do_in_a_file_with_another_inode)
{
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 1) "nonsense\n\n" LINE(0, 2));
    identify(f);
    f->state.device++;
    f->state.inode++;
    save(f);
    recover(f);
    assert_int_equal(f->report.broken_lines, 0);
    assert_int_equal(f->report.torn_bytes, 0);
    assert_int_equal(f->report.scanned_lines, 0);
}

/* One line that was damaged long ago must not invalidate a journal of gigabytes. */
TEST(a_broken_line_that_must_have_been_synced_stays_and_is_counted)
{
    static const char head[] =
        "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"message.received\","
        "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":2,\"filler\":\"";
    struct fixture *f = *state;
    size_t len = (size_t)RECOVERY_UNSYNCED_BYTES;
    char *filler = malloc(len);
    int64_t size;

    assert_non_null(filler);
    memset(filler, 'x', len);
    append_text(f->path, LINE(0, 1) "nonsense\n");
    append_text(f->path, head);
    append(f->path, filler, len);
    append_text(f->path, "\"}\n");
    free(filler);
    size = size_of(f->path);
    recover(f);
    assert_int_equal(f->report.broken_lines, 1);
    assert_int_equal(f->report.first_broken_at, sizeof(LINE(0, 1)) - 1);
    assert_int_equal(size_of(f->path), size);
    assert_int_equal(next_of(f, 0), 3);
}

static int64_t peak_memory(void)
{
    struct rusage usage;

    getrusage(RUSAGE_SELF, &usage);
    return (int64_t)usage.ru_maxrss * 1024;
}

/* A damaged file system may fill the end of a file with them, from within a line on. */
TEST(zeros_in_a_journal_take_no_memory)
{
    const int64_t hole = 4 * RECOVERY_UNSYNCED_BYTES;
    struct fixture *f = *state;
    int64_t before = peak_memory();

    append_text(f->path, LINE(0, 1) "{\"timestamp\":");
    assert_int_equal(truncate(f->path, hole), 0);
    append_text(f->path, LINE(0, 2) LINE(0, 3));
    assert_int_equal(truncate(f->path, hole + RECOVERY_UNSYNCED_BYTES / 2), 0);
    recover(f);
    assert_int_equal(f->report.broken_lines, 1);
    assert_int_equal(f->report.first_broken_at, sizeof(LINE(0, 1)) - 1);
    assert_int_equal(next_of(f, 0), 4);
    assert_int_equal(size_of(f->path), hole + (int64_t)sizeof(LINE(0, 2) LINE(0, 3)) - 1);
    assert_true(peak_memory() - before < hole / 2);
}

TEST(a_line_beyond_the_limit_is_a_broken_line)
{
    static char filler[1 << 20];
    struct fixture *f = *state;

    memset(filler, ' ', sizeof(filler)); /* its end alone would be a good line */
    append_text(f->path, LINE(0, 1));
    for (size_t done = 0; done <= RECOVERY_LINE_MAX; done += sizeof(filler))
        append(f->path, filler, sizeof(filler));
    append_text(f->path, LINE(1, 2) LINE(0, 3));
    recover(f);
    assert_int_equal(f->report.broken_lines, 1);
    assert_int_equal(f->report.torn_bytes, 0);
    assert_int_equal(next_of(f, 0), 4);
}

/* Puts `broken` between the lines 0, 1 and 4, 5, as a power failure may. Only the first two may
 * count. */
static void assert_trust_ends(struct fixture *f, const char *broken, size_t len)
{
    static const char whole[] = LINE(0, 0) LINE(0, 1);

    unlink(f->path);
    append_text(f->path, LINE(0, 0));
    checkpoint_find(&f->state, "orders", 0)->next = 1;
    identify(f);
    save(f);
    append_text(f->path, LINE(0, 1));
    append(f->path, broken, len);
    append_text(f->path, LINE(0, 4) LINE(0, 5));
    recover(f);
    assert_true(f->report.had_state);
    assert_int_equal(next_of(f, 0), 2);
    assert_int_equal(size_of(f->path), sizeof(whole) - 1);
    assert_int_equal(f->state.length, sizeof(whole) - 1);
    assert_int_equal(f->report.broken_lines, 0);
    assert_in_range(f->report.torn_lines, 1, 2);
    assert_int_equal(f->report.torn_bytes, len + sizeof(LINE(0, 4) LINE(0, 5)) - 1);
    assert_int_equal(size_of(f->report.torn_path.data), f->report.torn_bytes);
    assert_int_equal(unlink(f->report.torn_path.data), 0);
}

#define HEAD(offset, size)                                                             \
    "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"message.received\"," \
    "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":" #offset       \
    ",\"message_size\":" #size ",\"deserialized\":true,"

TEST(after_the_length_of_the_state_file_the_first_broken_line_ends_the_trust)
{
    static char zeros[3 * 4096];
    struct fixture *f = *state;
    struct strbuf broken = {0};

    /* a lost block, first without a newline after it, then with one */
    strbuf_add(&broken, zeros, 4096);
    assert_trust_ends(f, broken.data, broken.len);
    strbuf_adds(&broken, "\n");
    assert_trust_ends(f, broken.data, broken.len);
    /* a loss from within one line to within another; then a whole line and another lost block */
    strbuf_reset(&broken);
    strbuf_adds(&broken, HEAD(2, 9000) "\"raw_message\":\"abc");
    strbuf_add(&broken, zeros, sizeof(zeros));
    strbuf_adds(&broken, "xyz\"}\n" LINE(0, 3));
    strbuf_add(&broken, zeros, 4096);
    assert_trust_ends(f, broken.data, broken.len);
    strbuf_release(&broken);
}

/* A state file that describes the first 0 bytes says whose journal it is, too. */
TEST(the_first_lines_of_a_journal_may_be_broken)
{
    struct fixture *f = *state;

    append_text(f->path, "");
    recover(f);
    save(f);
    append_text(f->path, LINE(0, 0) "{\"kafka_offset\":1}\n" LINE(0, 2));
    recover(f);
    assert_int_equal(next_of(f, 0), 1);
    assert_int_equal(size_of(f->path), sizeof(LINE(0, 0)) - 1);
}

/* A power loss may have taken any block that was written since. */
TEST(after_the_system_has_started_what_follows_the_state_file_is_moved_aside)
{
    static const char whole[] = LINE(0, 0) LINE(0, 1);
    static const char later[] = LINE(0, 2) LINE(0, 3);
    struct fixture *f = *state;

    append_text(f->path, whole);
    recover(f);
    strcpy(f->state.boot_id, "another");
    save(f);
    append_text(f->path, later);
    recover(f);
    assert_int_equal(next_of(f, 0), 2);
    assert_int_equal(size_of(f->path), sizeof(whole) - 1);
    assert_int_equal(f->report.torn_lines, 2);
    assert_int_equal(size_of(f->report.torn_path.data), sizeof(later) - 1);
}

TEST(but_it_stays_where_no_file_can_be_made_for_it)
{
    struct fixture *f = *state;
    uid_t user = geteuid();

    append_text(f->path, LINE(0, 0));
    recover(f);
    strcpy(f->state.boot_id, "another");
    save(f);
    append_text(f->path, LINE(0, 1));
    assert_int_equal(chmod(f->folder, 0555), 0);
    if (user == 0) /* root may write everywhere */
        assert_true(chown(f->path, 65534, 65534) == 0 && seteuid(65534) == 0);
    recover(f);
    assert_int_equal(seteuid(user), 0);
    assert_int_equal(chmod(f->folder, 0755), 0);
    assert_int_equal(next_of(f, 0), 2);
    assert_int_equal(f->report.torn_bytes, 0);
}

TEST(so_it_is_in_a_renamed_journal_and_in_the_next_one)
{
    struct fixture *f = *state;
    char renamed[160];

    append_text(f->path, LINE(0, 0));
    recover(f);
    strcpy(f->state.boot_id, "another");
    save(f);
    append_text(f->path, LINE(0, 1));
    rotate(f, ".1");
    append_text(f->path, LINE(0, 2));
    recover(f);
    snprintf(renamed, sizeof(renamed), "%s.1", f->path);
    assert_int_equal(next_of(f, 0), 1);
    assert_int_equal(size_of(renamed), sizeof(LINE(0, 0)) - 1);
    assert_int_equal(size_of(f->path), 0);
    assert_int_equal(f->report.torn_lines, 2);
}

TEST(after_an_orderly_stop_other_programs_have_written_what_follows)
{
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 0));
    recover(f);
    strcpy(f->state.boot_id, "another");
    f->state.is_clean = true;
    save(f);
    append_text(f->path, LINE(0, 1));
    recover(f);
    assert_int_equal(next_of(f, 0), 2);
    assert_int_equal(f->report.torn_bytes, 0);
}

TEST(an_older_journal_that_was_put_back_into_an_empty_one_stays)
{
    static const char text[] = LINE(0, 3) LINE(0, 4) LINE(0, 9);
    struct fixture *f = *state;

    append_text(f->path, "");
    recover(f);
    checkpoint_find(&f->state, "orders", 0)->next = 9;
    save(f);
    append_text(f->path, text);
    recover(f);
    assert_int_equal(size_of(f->path), sizeof(text) - 1);
    assert_int_equal(next_of(f, 0), 10);
}

/* Nothing says what was synced, but so few bytes may not have been. */
TEST(without_a_state_file_a_broken_line_near_the_end_ends_the_trust)
{
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 1) "nonsense\n\n" LINE(0, 2) "{\"timest");
    recover(f);
    assert_int_equal(next_of(f, 0), 2);
    assert_int_equal(size_of(f->path), sizeof(LINE(0, 1)) - 1);
    assert_int_equal(f->report.torn_lines, 1);
    assert_int_equal(f->report.broken_lines, 0);
}

/* The lines may come from several clusters, or from other programs. */
TEST(without_a_state_file_offsets_may_go_back)
{
    struct fixture *f = *state;

    append_text(f->path, LINE(0, 8) LINE(0, 4));
    recover(f);
    assert_int_equal(next_of(f, 0), 5);
    assert_int_equal(f->report.torn_bytes, 0);
}

TEST(in_a_renamed_journal_too_the_first_broken_line_ends_the_trust)
{
    struct fixture *f = *state;
    char renamed[160];

    append_text(f->path, LINE(0, 1));
    recover(f);
    save(f);
    append_text(f->path, LINE(0, 2) "nonsense\n" LINE(0, 4));
    rotate(f, ".1");
    recover(f);
    snprintf(renamed, sizeof(renamed), "%s.1", f->path);
    assert_int_equal(next_of(f, 0), 3);
    assert_int_equal(f->report.torn_lines, 1);
    assert_int_equal(size_of(renamed), sizeof(LINE(0, 1) LINE(0, 2)) - 1);
}

TEST(two_torn_files_of_one_millisecond_have_two_names)
{
    struct fixture *f = *state;
    struct strbuf names = {0};
    struct err e = {0};
    int fd = open(f->path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0644);

    for (int i = 0; i < 20; i++) {
        assert_int_equal(write(fd, "torn", 4), 4);
        strbuf_reset(&names);
        assert_int_equal(journal_file_move_end(f->path, fd, 0, 4, &names, &e), 0);
        assert_int_equal(size_of(names.data), 4);
    }
    strbuf_release(&names);
    close(fd);
}

/* ---- links ---- */

/* Replaces the journal by a symbolic link to the file `target` in the folder. */
static void link_to(struct fixture *f, const char *target)
{
    unlink(f->path);
    assert_int_equal(symlink(target, f->path), 0);
}

/* Saves the state with line 1, then appends line 2. */
static void write_through_link(struct fixture *f)
{
    append_text(f->path, LINE(0, 1));
    recover(f);
    save(f);
    append_text(f->path, LINE(0, 2));
}

static void rename_in_folder(const struct fixture *f, const char *from, const char *to)
{
    char old[160];
    char new[160];

    snprintf(old, sizeof(old), "%s/%s", f->folder, from);
    snprintf(new, sizeof(new), "%s/%s", f->folder, to);
    assert_int_equal(rename(old, new), 0);
}

TEST(the_target_of_a_link_that_was_renamed_is_found)
{
    static const char *const targets[] = {"data/real", "./data/../data/real", NULL};
    struct fixture *f = *state;
    char folder[128];
    char whole[160];

    snprintf(folder, sizeof(folder), "%s/data", f->folder);
    snprintf(whole, sizeof(whole), "%s/real", folder);
    for (size_t i = 0; i < sizeof(targets) / sizeof(targets[0]); i++) {
        assert_int_equal(mkdir(folder, 0755), 0);
        link_to(f, targets[i] ? targets[i] : whole);
        write_through_link(f);
        rename_in_folder(f, "data/real", "data/real.1");
        recover(f);
        assert_int_equal(next_of(f, 0), 3);
        assert_int_equal(size_of(whole), 0);
        rename_in_folder(f, "data/real.1", "old");
        assert_int_equal(unlink(whole), 0);
        assert_int_equal(rmdir(folder), 0);
    }
}

TEST(a_journal_that_is_gone_is_remembered_by_its_state_file)
{
    static const char first[] = LINE(0, 41);
    struct fixture *f = *state;

    append(f->path, first, sizeof(first) - 1);
    recover(f);
    save(f);
    assert_int_equal(unlink(f->path), 0);
    recover(f);
    assert_int_equal(next_of(f, 0), 42);
    assert_int_equal(f->state.length, 0);
}

TEST(a_broken_state_file_is_reported_and_not_used)
{
    static const char *const broken[] = {
        "",
        "{",
        "[]",
        "{\"version\":2}",
        "{\"version\":1,\"cluster_id\":\"c\"}",
        ("{\"version\":1,\"cluster_id\":\"c\",\"device\":\"1\",\"inode\":\"x\",\"length\":0,"
         "\"tail_hash\":\"0\",\"clean\":true,\"partitions\":[]}"),
    };
    static const char text[] = LINE(0, 1);
    struct fixture *f = *state;

    append(f->path, text, sizeof(text) - 1);
    for (size_t i = 0; i < sizeof(broken) / sizeof(broken[0]); i++) {
        unlink(f->state_file);
        append(f->state_file, broken[i], strlen(broken[i]));
        recover(f);
        assert_false(f->report.had_state);
        assert_true(f->report.state_error.len > 0);
        assert_int_equal(next_of(f, 0), 2);
    }
}

TEST(a_state_file_that_is_a_pipe_is_not_waited_for)
{
    static const char text[] = LINE(0, 1);
    struct fixture *f = *state;

    append(f->path, text, sizeof(text) - 1);
    assert_int_equal(mkfifo(f->state_file, 0600), 0);
    recover(f);
    assert_false(f->report.had_state);
    assert_int_equal(next_of(f, 0), 2);
}

/* ---- deferred records ---- */

#define ABOUT(type, offset, more)                                              \
    "{\"timestamp\":\"2026-11-22T17:04:31.402Z\",\"event_type\":\"" type "\"," \
    "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":" #offset more "}\n"
#define DEFERRED_WITH(from, to, more)                                  \
    ABOUT("journal.skip", from,                                        \
          ",\"from\":" #from ",\"to\":" #to ",\"cause\":\"deferred\"," \
          "\"since\":\"1970-01-01T00:00:09.000Z\"" more)
#define DEFERRED(from, to)   DEFERRED_WITH(from, to, "")
#define TAKEN_OVER(from, to) DEFERRED_WITH(from, to, ",\"late\":true")

#define LATE(offset) ABOUT("message.received", offset, ",\"outcome\":\"processed\",\"late\":true")

TEST(the_lines_say_which_records_are_deferred)
{
    static const struct {
        const char *lines;
        int64_t next;
        int64_t deferred; /* the only such offset, or -1 */
        int64_t known_from;
    } cases[] = {
        {LINE(0, 0) DEFERRED(1, 4), 4, 3, 0},
        {DEFERRED(0, 1) DEFERRED(1, 2) LINE(0, 2) LATE(0), 3, 1, 0},
        {DEFERRED(0, 1) LINE(0, 1) TAKEN_OVER(0, 1), 2, 0, 0},
        {DEFERRED(0, 1) DEFERRED(1, 2) SPAN("replay", 0, 1, 2), 1, 0, 0},
        /* A rotation has taken the first lines. */
        {LATE(2) DEFERRED(7, 8) LINE(0, 8), 9, 7, 7},
        /* The tracker has taken over, and no new record has come. */
        {TAKEN_OVER(5, 6) TAKEN_OVER(6, 7) LATE(5), 7, 6, 7},
        {LINE(0, 0) TAKEN_OVER(5, 6) LATE(5), 6, -1, 6},
        /* The commit at the end of a gap may defer records in it. */
        {LINE(0, 0) SPAN("gap", 0, 1, 70), 70, -1, 70},
    };
    struct fixture *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        const struct deferred_offset *d;

        unlink(f->path);
        append_text(f->path, cases[i].lines);
        recover(f);
        d = deferred_set_next(&entry_of(f, 0)->deferred, NULL);
        assert_int_equal(next_of(f, 0), cases[i].next);
        assert_int_equal(entry_of(f, 0)->known_from, cases[i].known_from);
        assert_int_equal(entry_of(f, 0)->deferred.count, cases[i].deferred >= 0);
        assert_int_equal(d ? d->offset : -1, cases[i].deferred);
        assert_true(!d || d->since_ms == 9000);
    }
}

TEST(the_lines_after_the_state_file_complete_its_deferred_offsets)
{
    struct fixture *f = *state;

    append_text(f->path, DEFERRED(0, 1) DEFERRED(1, 2));
    recover(f);
    save(f);
    append_text(f->path, DEFERRED(9, 10) LATE(0));
    recover(f);
    assert_int_equal(f->report.scanned_lines, 2);
    assert_int_equal(next_of(f, 0), 10);
    assert_int_equal(entry_of(f, 0)->known_from, 0);
    assert_false(deferred_set_has(&entry_of(f, 0)->deferred, 0));
    assert_true(deferred_set_has(&entry_of(f, 0)->deferred, 1));
    assert_true(deferred_set_has(&entry_of(f, 0)->deferred, 9));
}
