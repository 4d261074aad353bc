#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/resource.h>
#include <signal.h>
#include <unistd.h>
#include <cjson/cJSON.h>

#include "base/disk.h"
#include "base/file_watch.h"
#include "base/mem.h"
#include "base/outlet.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "journal/log_file.h"
#include "record/log/log_event.h"
#include "support/fake_clock.h"
#include "support/test.h"

#define MAX_LINES 256

#define note(log, level, message, error) \
    log_emit((log), (level), event_with(message), (error), NULL, 0)
#define note_with(log, level, message, error, ...)         \
    log_emit((log), (level), event_with(message), (error), \
             (const struct log_field[]){__VA_ARGS__},      \
             sizeof((const struct log_field[]){__VA_ARGS__}) / sizeof(struct log_field))

struct fixture {
    char folder[64];
    char path[80];
    char other[80];
    struct fake_clock clock;
    struct clock clock_port;
    struct log_file_options options;
    struct log_file *log;
    struct log port;
    cJSON *lines[MAX_LINES]; /* what read_lines read last */
    size_t line_count;
};

/* Returns an event with this message, which must live as long as the program. */
static const struct log_event *event_with(const char *message)
{
    static struct log_event events[64];
    size_t i = 0;

    while (events[i].name && strcmp(events[i].message, message) != 0)
        i++;
    assert_true(i < 63);
    events[i] = (struct log_event){.name = "test.event", .level = LOG_INFO, .message = message};
    return &events[i];
}

static void forget_lines(struct fixture *f)
{
    while (f->line_count)
        cJSON_Delete(f->lines[--f->line_count]);
}

static int set_up(void **state)
{
    struct fixture *f = mem_alloc(sizeof(*f));
    struct err e = {0};

    strcpy(f->folder, "/tmp/test_log_file.XXXXXX");
    assert_non_null(mkdtemp(f->folder));
    snprintf(f->path, sizeof(f->path), "%s/log", f->folder);
    snprintf(f->other, sizeof(f->other), "%s/log.1", f->folder);
    f->clock = (struct fake_clock){.wall = INT64_C(1795367071402), .mono = 5000};
    f->clock_port = fake_clock_port(&f->clock);
    f->options = (struct log_file_options){.path = f->path,
                                           .service = "order-tracker",
                                           .env = "test",
                                           .level = LOG_INFO,
                                           .clock = &f->clock_port};
    f->log = log_file_open(&f->options, &e);
    assert_non_null(f->log);
    f->port = log_file_port(f->log);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;
    char command[128];

    log_file_close(f->log);
    forget_lines(f);
    snprintf(command, sizeof(command), "rm -rf '%s'", f->folder);
    assert_int_equal(system(command), 0);
    free(f);
    return 0;
}

/* Reads the file and parses every line. */
static void read_lines(struct fixture *f, const char *path)
{
    FILE *file = fopen(path, "re");
    char *line = NULL;
    size_t cap = 0;
    ssize_t len;

    assert_non_null(file);
    forget_lines(f);
    while ((len = getline(&line, &cap, file)) > 0) {
        const char *end;

        assert_true(f->line_count < MAX_LINES);
        assert_int_equal(line[len - 1], '\n');
        assert_true(utf8_valid(line, (size_t)len, NULL));
        f->lines[f->line_count] = cJSON_ParseWithLengthOpts(line, (size_t)len, &end, 0);
        assert_non_null(f->lines[f->line_count++]);
        assert_ptr_equal(end, line + len - 1);
    }
    free(line);
    fclose(file);
}

static const char *text_of(const cJSON *json, const char *key)
{
    return cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(json, key));
}

static const cJSON *metadata(const struct fixture *f, size_t i)
{
    return cJSON_GetObjectItemCaseSensitive(f->lines[i], "metadata");
}

static int64_t field(const struct fixture *f, size_t i, const char *key)
{
    const cJSON *item = cJSON_GetObjectItemCaseSensitive(metadata(f, i), key);

    return item ? (int64_t)item->valuedouble : -1;
}

static void assert_keys(const cJSON *json, const char *const *keys)
{
    const cJSON *item = json->child;

    for (; *keys; keys++, item = item->next) {
        assert_non_null(item);
        assert_string_equal(item->string, *keys);
    }
    assert_null(item);
}

EACH_TEST(set_up, tear_down)

TEST(a_line_has_its_keys_in_order)
{
    static const char *const keys[] = {"timestamp", "level",    "event", "message",
                                       "service",   "metadata", NULL};
    static const char *const error_keys[] = {"timestamp", "level", "event",    "message",
                                             "service",   "error", "metadata", NULL};
    static const char *const metadata_keys[] = {"env", "partition", "topic", "sum", NULL};
    struct fixture *f = *state;

    note_with(&f->port, LOG_INFO, "first", NULL, LOG_INT("partition", -3),
              LOG_TEXT("topic", "orders"), LOG_JSON("sum", "{\"a\":[1,2]}"));
    note(&f->port, LOG_ERROR, "second", "it broke");
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 2);
    assert_keys(f->lines[0], keys);
    assert_keys(metadata(f, 0), metadata_keys);
    assert_string_equal(text_of(f->lines[0], "timestamp"), "2026-11-22T17:04:31.402Z");
    assert_string_equal(text_of(f->lines[0], "level"), "INFO");
    assert_string_equal(text_of(f->lines[0], "event"), "test.event");
    assert_string_equal(text_of(f->lines[0], "message"), "first");
    assert_string_equal(text_of(f->lines[0], "service"), "order-tracker");
    assert_string_equal(text_of(metadata(f, 0), "env"), "test");
    assert_int_equal(field(f, 0, "partition"), -3);
    assert_keys(f->lines[1], error_keys);
    assert_string_equal(text_of(f->lines[1], "error"), "it broke");
}

TEST(an_object_without_a_name_becomes_the_metadata)
{
    static const char *const keys[] = {"env", "a", "b", "last", NULL};
    static const char *const none[] = {"env", "last", NULL};
    struct fixture *f = *state;

    note_with(&f->port, LOG_INFO, "m", NULL, LOG_JSON(NULL, "{\"a\":1,\"b\":2}"),
              LOG_INT("last", 3));
    note_with(&f->port, LOG_INFO, "m", NULL, LOG_JSON(NULL, "{}"), LOG_INT("last", 3));
    read_lines(f, f->path);
    assert_keys(metadata(f, 0), keys);
    assert_keys(metadata(f, 1), none);
}

TEST(levels_below_the_set_one_are_not_written)
{
    static const enum log_level levels[] = {LOG_DEBUG, LOG_INFO, LOG_WARN, LOG_ERROR};
    struct fixture *f = *state;

    for (size_t i = 0; i < 4; i++) {
        struct err e = {0};

        log_file_close(f->log);
        unlink(f->path);
        f->options.level = levels[i];
        f->log = log_file_open(&f->options, &e);
        f->port = log_file_port(f->log);
        for (size_t k = 0; k < 4; k++)
            note(&f->port, levels[k], "m", NULL);
        read_lines(f, f->path);
        assert_int_equal(f->line_count, 4 - i);
    }
}

TEST(hostile_texts_stay_within_one_line_of_json)
{
    static const char *const texts[] = {
        "a\nb\rc\td",  "\"},{\"x\":\"",        "\\", "\xff\xfe\xc3", "\xed\xa0\x80",
        "\x1b[2J\x7f", "\xc3\xa9\xe2\x82\xac",
    };
    struct fixture *f = *state;
    static char long_text[100001];

    memset(long_text, 'x', 100000);
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
        note_with(&f->port, LOG_ERROR, texts[i], texts[i], LOG_TEXT("text", texts[i]));
    note(&f->port, LOG_ERROR, long_text, long_text);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, sizeof(texts) / sizeof(texts[0]) + 1);
    assert_string_equal(text_of(f->lines[1], "message"), "\"},{\"x\":\"");
    assert_string_equal(text_of(metadata(f, 6), "text"), "\xc3\xa9\xe2\x82\xac");
    assert_int_equal(strlen(text_of(f->lines[7], "error")), 4096);
}

TEST(repeated_errors_are_logged_at_once_and_then_counted)
{
    struct fixture *f = *state;

    for (int i = 0; i < 1000; i++)
        note_with(&f->port, LOG_WARN, "failure", "broken", LOG_INT("offset", i));
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 1);
    assert_int_equal(field(f, 0, "offset"), 0);
    fake_clock_advance(&f->clock, 9999);
    log_file_tick(f->log);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 1);
    fake_clock_advance(&f->clock, 1);
    log_file_tick(f->log);
    log_file_tick(f->log);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 2);
    assert_string_equal(text_of(f->lines[1], "event"), "test.event");
    assert_string_equal(text_of(f->lines[1], "message"), "failure");
    assert_string_equal(text_of(f->lines[1], "error"), "broken");
    assert_string_equal(text_of(f->lines[1], "level"), "WARN");
    assert_int_equal(field(f, 1, "similar_lines_omitted"), 999);
}

TEST(an_error_that_comes_back_later_is_logged_at_once_again)
{
    struct fixture *f = *state;

    note(&f->port, LOG_WARN, "failure", NULL);
    fake_clock_advance(&f->clock, 10000);
    log_file_tick(f->log);
    note(&f->port, LOG_WARN, "failure", NULL);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 2);
    assert_int_equal(field(f, 1, "similar_lines_omitted"), -1);
}

TEST(what_differs_is_no_repetition)
{
    struct fixture *f = *state;

    note(&f->port, LOG_WARN, "a", NULL);
    note(&f->port, LOG_WARN, "a", "x");
    note(&f->port, LOG_WARN, "a", "y");
    note(&f->port, LOG_ERROR, "a", "y");
    note(&f->port, LOG_WARN, "b", "y");
    note(&f->port, LOG_INFO, "c", NULL);
    note(&f->port, LOG_INFO, "c", NULL); /* repeated lines without an error are all logged */
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 7);
}

/* Memory is limited. The oldest kind of error makes room for a new one, and its count is still
 * logged. */
/* Otherwise the count would come later, and look like another outage. */
TEST(the_end_of_an_outage_comes_after_the_count_of_its_lines)
{
    struct fixture *f = *state;

    log_plain(&f->port, EVENT_KAFKA_UNAVAILABLE, "gone");
    log_plain(&f->port, EVENT_KAFKA_UNAVAILABLE, "gone");
    log_plain(&f->port, EVENT_KAFKA_AVAILABLE, NULL);
    log_plain(&f->port, EVENT_KAFKA_UNAVAILABLE, "gone");
    log_file_settle(f->log);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 4);
    assert_int_equal(field(f, 1, "similar_lines_omitted"), 1);
    assert_string_equal(text_of(f->lines[2], "event"), "kafka.available");
    assert_int_equal(field(f, 3, "similar_lines_omitted"), -1);
}

TEST(many_kinds_of_errors_are_all_logged_and_all_counted)
{
    struct fixture *f = *state;
    int64_t counted = 0;

    for (int i = 0; i < 100; i++) {
        char error[16];

        snprintf(error, sizeof(error), "%d", i);
        note(&f->port, LOG_WARN, "failure", error);
        note(&f->port, LOG_WARN, "failure", error);
        fake_clock_advance(&f->clock, 1);
    }
    log_file_settle(f->log);
    read_lines(f, f->path);
    for (size_t i = 0; i < f->line_count; i++)
        counted +=
            field(f, i, "similar_lines_omitted") < 0 ? 1 : field(f, i, "similar_lines_omitted");
    assert_int_equal(counted, 200);
}

TEST(an_error_whose_text_differs_each_time_is_no_flood)
{
    struct fixture *f = *state;

    for (int i = 0; i < 1000; i++) {
        char error[64];

        snprintf(error, sizeof(error), "answered 503: request %d", i);
        note(&f->port, LOG_WARN, "failure", error);
    }
    note(&f->port, LOG_ERROR, "failure", "worse");
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 21);
    assert_string_equal(text_of(f->lines[20], "error"), "worse");
    log_file_settle(f->log);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 22);
    assert_int_equal(field(f, 21, "similar_lines_omitted"), 980);
}

/* Logs `count` refusals. Their errors are equal, or have the offsets. */
static void refuse(struct fixture *f, enum log_event_id event, int count, bool is_error_equal)
{
    for (int i = 0; i < count; i++) {
        char error[32];

        snprintf(error, sizeof(error), "no stock %d", is_error_equal ? 0 : i);
        log_with(&f->port, event, error, LOG_INT("offset", i));
    }
}

static void end_window(struct fixture *f)
{
    fake_clock_advance(&f->clock, 10000);
    log_file_tick(f->log);
    read_lines(f, f->path);
}

TEST(each_refusal_has_a_line_although_its_error_repeats)
{
    struct fixture *f = *state;

    for (int window = 0; window < 3; window++) {
        refuse(f, EVENT_RECORD_DEAD_LETTERED, 20, true);
        end_window(f);
    }
    assert_int_equal(f->line_count, 60);
    assert_int_equal(field(f, 59, "offset"), 19);
}

TEST(each_retry_has_a_line_up_to_a_limit_that_refusals_do_not_use_up)
{
    struct fixture *f = *state;

    refuse(f, EVENT_RECORD_DROPPED, 20, true);
    refuse(f, EVENT_RECORD_RETRIED, 25, true);
    end_window(f);
    assert_int_equal(f->line_count, 20 + 21 + 1);
    assert_int_equal(field(f, 40, "offset"), 20);
    assert_int_equal(field(f, 41, "similar_lines_omitted"), 4);
    assert_string_equal(text_of(f->lines[41], "event"), "record.retried");
}

TEST(a_flood_of_retries_hides_no_other_error_and_each_has_its_own_count)
{
    static const char *const rare[] = {"the licence has expired", "answered 500", "answered 503"};
    struct fixture *f = *state;

    refuse(f, EVENT_RECORD_RETRIED, 60, true);
    end_window(f);
    for (size_t i = 0; i < 3; i++) {
        size_t before = f->line_count;

        refuse(f, EVENT_RECORD_RETRIED, 60, true);
        log_with(&f->port, EVENT_RECORD_RETRIED, rare[i], LOG_INT("offset", 77));
        log_with(&f->port, EVENT_RECORD_RETRIED, rare[i], LOG_INT("offset", 78));
        end_window(f);
        assert_int_equal(f->line_count, before + 3);
        assert_string_equal(text_of(f->lines[before], "error"), rare[i]);
        assert_int_equal(field(f, before, "offset"), 77);
        assert_int_equal(field(f, before + 1, "similar_lines_omitted"), 60);
        assert_string_equal(text_of(f->lines[before + 2], "error"), rare[i]);
        assert_int_equal(field(f, before + 2, "similar_lines_omitted"), 1);
    }
}

TEST(each_retry_has_a_line_again_when_their_flood_has_ebbed)
{
    struct fixture *f = *state;
    size_t before;

    refuse(f, EVENT_RECORD_RETRIED, 60, true);
    end_window(f);
    refuse(f, EVENT_RECORD_RETRIED, 19, true);
    end_window(f);
    before = f->line_count;
    refuse(f, EVENT_RECORD_RETRIED, 20, true);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, before + 20);
}

TEST(retries_and_deferrals_whose_errors_all_differ_are_limited_and_all_counted)
{
    struct fixture *f = *state;
    int64_t counted = 0;

    for (int i = 0; i < 4000; i++) {
        char error[32];

        snprintf(error, sizeof(error), "request %d has failed", i);
        log_plain(&f->port, EVENT_RECORD_RETRIED, error);
        log_plain(&f->port, EVENT_RECORD_DEFERRED, error);
        fake_clock_advance(&f->clock, 10);
        log_file_tick(f->log);
    }
    log_file_settle(f->log);
    read_lines(f, f->path);
    assert_in_range(f->line_count, 1, 20 + 4 * 2 * 25); /* four windows, two events */
    for (size_t i = 0; i < f->line_count; i++)
        counted +=
            field(f, i, "similar_lines_omitted") < 0 ? 1 : field(f, i, "similar_lines_omitted");
    assert_int_equal(counted, 8000);
}

TEST(each_partition_has_its_own_warnings_about_the_room_in_its_commit)
{
    struct fixture *f = *state;

    for (int i = 0; i < 3; i++) {
        log_with(&f->port, EVENT_DEFERRED_COMMIT_NEARLY_FULL, NULL, LOG_INT("partition", i));
        log_with(&f->port, EVENT_DEFERRED_COMMIT_FULL, NULL, LOG_INT("partition", i));
    }
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 6);
}

TEST(a_flood_of_refusals_has_one_line_in_ten_seconds_until_it_ebbs)
{
    struct fixture *f = *state;

    for (int window = 0; window < 100; window++) {
        refuse(f, EVENT_RECORD_DROPPED, 1000, false);
        end_window(f);
    }
    assert_int_equal(f->line_count, 20 + 100);
    assert_int_equal(field(f, 20, "similar_lines_omitted"), 980);
    assert_string_equal(text_of(f->lines[20], "error"), "no stock 20");
    assert_int_equal(field(f, 119, "similar_lines_omitted"), 1000);
    assert_string_equal(text_of(f->lines[119], "event"), "record.dropped");
    assert_string_equal(text_of(f->lines[119], "level"), "WARN");

    refuse(f, EVENT_RECORD_DROPPED, 19, false);
    end_window(f);
    assert_int_equal(field(f, 120, "similar_lines_omitted"), 19);
    refuse(f, EVENT_RECORD_DROPPED, 25, false);
    log_file_settle(f->log);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 121 + 20 + 1);
    assert_int_equal(field(f, 141, "similar_lines_omitted"), 5);
}

TEST(a_flood_of_refusals_does_not_make_other_repeats_come_again)
{
    struct fixture *f = *state;

    for (int i = 0; i < 1000; i++) {
        char error[32];

        snprintf(error, sizeof(error), "request %d has failed", i);
        log_plain(&f->port, EVENT_RECORD_DEFERRED, error);
        log_plain(&f->port, EVENT_RECORD_DEAD_LETTERED, error);
    }
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 20 + 20);
}

TEST(no_count_of_an_outage_follows_its_end)
{
    struct fixture *f = *state;
    size_t outages = 0;

    for (enum log_event_id begin = 0; begin < EVENT_COUNT; begin++) {
        const struct log_event *end = log_events[begin].end;

        if (!end)
            continue;
        log_plain(&f->port, begin, "why");
        log_plain(&f->port, begin, "why");
        log_emit(&f->port, end->level, end, NULL, NULL, 0);
        end_window(f);
        assert_int_equal(f->line_count, 3 * ++outages);
        assert_string_equal(text_of(f->lines[f->line_count - 1], "event"), end->name);
    }
    assert_true(outages > 10);
}

TEST(what_was_settled_leaves_the_last_line_to_the_caller)
{
    struct fixture *f = *state;

    note(&f->port, LOG_WARN, "failure", NULL);
    note(&f->port, LOG_WARN, "failure", NULL);
    log_file_settle(f->log);
    note(&f->port, LOG_INFO, "the end", NULL);
    log_file_close(f->log);
    f->log = NULL;
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 3);
    assert_int_equal(field(f, 1, "similar_lines_omitted"), 1);
    assert_string_equal(text_of(f->lines[2], "message"), "the end");
}

TEST(closing_logs_the_counts)
{
    struct fixture *f = *state;

    note(&f->port, LOG_WARN, "failure", NULL);
    note(&f->port, LOG_WARN, "failure", NULL);
    log_file_close(f->log);
    f->log = NULL;
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 2);
}

TEST(reopened_it_writes_to_the_new_file)
{
    struct fixture *f = *state;

    note(&f->port, LOG_INFO, "old", NULL);
    assert_int_equal(rename(f->path, f->other), 0);
    note(&f->port, LOG_INFO, "still old", NULL);
    assert_int_equal(log_file_reopen(f->log), 0);
    note(&f->port, LOG_INFO, "new", NULL);
    read_lines(f, f->other);
    assert_int_equal(f->line_count, 2);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 1);
    assert_string_equal(text_of(f->lines[0], "message"), "new");
}

TEST(when_it_cannot_be_opened_again_the_old_file_stays_in_use)
{
    struct fixture *f = *state;

    assert_int_equal(rename(f->path, f->other), 0);
    assert_int_equal(symlink("/tmp/test_log_file.nowhere/log", f->path), 0);
    assert_int_equal(log_file_reopen(f->log), -1);
    note(&f->port, LOG_INFO, "continues", NULL);
    read_lines(f, f->other);
    assert_int_equal(f->line_count, 2);
    assert_string_equal(text_of(f->lines[0], "error"), strerror(ENOENT));
    assert_string_equal(text_of(f->lines[1], "message"), "continues");
    unlink(f->path);
}

TEST(a_path_that_cannot_be_opened_is_an_error)
{
    struct fixture *f = *state;
    struct err e = {0};

    f->options.path = "/tmp/test_log_file.nowhere/log";
    assert_null(log_file_open(&f->options, &e));
    assert_non_null(strstr(e.text, "/tmp/test_log_file.nowhere/log: "));
}

TEST(a_pipe_that_nobody_reads_is_an_error_and_not_waited_for)
{
    struct fixture *f = *state;
    struct err e = {0};
    char path[128];

    snprintf(path, sizeof(path), "%s/pipe", f->folder);
    assert_int_equal(mkfifo(path, 0600), 0);
    f->options.path = path;
    assert_null(log_file_open(&f->options, &e));
    unlink(path);
}

/* A pager, or a terminal after Ctrl+S. */
TEST(a_reader_who_does_not_read_is_not_waited_for)
{
    struct fixture *f = *state;
    struct err e = {0};
    struct log_file *log;
    struct log port;
    int saved = dup(STDERR_FILENO);
    int fds[2];

    f->options.echo_name = "tracker";
    log_file_close(f->log);
    f->log = log_file_open(&f->options, &e);
    f->port = log_file_port(f->log);
    f->options.path = NULL;
    log = log_file_open(&f->options, &e);
    port = log_file_port(log);
    assert_int_equal(pipe2(fds, O_NONBLOCK), 0);
    while (write(fds[1], "x", 1) == 1)
        ;
    fcntl(fds[1], F_SETFL, 0);
    dup2(fds[1], STDERR_FILENO);
    alarm(100); /* ends a test that waits */
    for (int i = 0; i < 200; i++) {
        note(&port, LOG_INFO, "nobody reads this", NULL);
        note_with(&f->port, LOG_INFO, "nor its copy", NULL, LOG_TEXT("remedy", "continue"));
    }
    alarm(0);
    dup2(saved, STDERR_FILENO);
    close(saved);
    close(fds[0]);
    close(fds[1]);
    log_file_close(log);
}

/* A limit on the file size replaces a full disk. */
TEST(lines_that_find_no_room_are_counted_and_leave_no_torn_line)
{
    struct fixture *f = *state;
    struct rlimit before, narrow;

    signal(SIGXFSZ, SIG_IGN);
    note(&f->port, LOG_INFO, "first", NULL);
    getrlimit(RLIMIT_FSIZE, &before);
    narrow = before;
    narrow.rlim_cur = 200; /* reached in the middle of the second line */
    setrlimit(RLIMIT_FSIZE, &narrow);
    for (int i = 0; i < 5; i++)
        note(&f->port, LOG_INFO, "lost", NULL);
    setrlimit(RLIMIT_FSIZE, &before);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 1);
    log_file_tick(f->log);
    log_file_tick(f->log);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 2);
    assert_int_equal(field(f, 1, "lost"), 5);
}

/* Reads what the fixture's log writes for people on standard error. */
static void read_plain(struct fixture *f, bool clears_line, char *text, size_t size)
{
    struct log_file_options options = f->options;
    struct err e = {0};
    struct log_file *log;
    struct log port;
    int saved = dup(STDERR_FILENO);
    int fd = open(f->other, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

    options.path = NULL;
    options.is_plain = true;
    options.clears_line = clears_line;
    options.service = "producer";
    log = log_file_open(&options, &e);
    port = log_file_port(log);
    dup2(fd, STDERR_FILENO);
    note(&port, LOG_INFO, "plain", NULL);
    note_with(&port, LOG_WARN, "failure\x1b[31m", "why", LOG_INT("n", 3), LOG_TEXT("t", "x\ny"));
    note_with(&port, LOG_INFO, "summed", NULL, LOG_JSON(NULL, "{\"a\":1}"), LOG_INT("n", 1));
    log_file_reopen(log);
    log_file_close(log);
    dup2(saved, STDERR_FILENO);
    close(saved);
    memset(text, 0, size);
    assert_true(pread(fd, text, size - 1, 0) > 0);
    close(fd);
}

TEST(lines_for_people_are_plain)
{
    char text[512];

    read_plain(*state, false, text, sizeof(text));
    assert_string_equal(text, "producer: plain\n"
                              "producer: failure?[31m: why (n=3, t=x y)\n"
                              "producer: summed (n=1)\n");
}

TEST(on_a_terminal_they_replace_a_progress_line)
{
    char text[512];

    read_plain(*state, true, text, sizeof(text));
    assert_string_equal(text, "\r\033[Kproducer: plain\n"
                              "\r\033[Kproducer: failure?[31m: why (n=3, t=x y)\n"
                              "\r\033[Kproducer: summed (n=1)\n");
}

TEST(a_deleted_file_is_opened_again_within_a_second)
{
    struct fixture *f = *state;

    note(&f->port, LOG_INFO, "before", NULL);
    assert_int_equal(unlink(f->path), 0);
    fake_clock_advance(&f->clock, FILE_WATCH_MS);
    log_file_tick(f->log);
    note(&f->port, LOG_INFO, "after", NULL);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 2);
    assert_string_equal(text_of(f->lines[0], "level"), "ERROR");
    assert_string_equal(text_of(f->lines[0], "event"), "log.replaced");
    assert_string_equal(text_of(f->lines[1], "message"), "after");
}

TEST(a_rotation_that_sends_no_signal_is_followed_after_a_while)
{
    struct fixture *f = *state;

    assert_int_equal(rename(f->path, f->other), 0);
    for (int64_t ms = 0; ms < FILE_RENAMED_MS; ms += FILE_WATCH_MS) {
        fake_clock_advance(&f->clock, FILE_WATCH_MS);
        log_file_tick(f->log);
        assert_int_equal(access(f->path, F_OK), -1);
    }
    fake_clock_advance(&f->clock, FILE_WATCH_MS);
    log_file_tick(f->log);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 1);
    assert_string_equal(text_of(f->lines[0], "level"), "WARN");
}

TEST(only_the_user_and_the_group_may_read_it)
{
    struct fixture *f = *state;
    mode_t before = umask(0);
    struct stat st;

    log_file_close(f->log);
    assert_int_equal(unlink(f->path), 0);
    f->log = log_file_open(&f->options, NULL);
    umask(before);
    assert_int_equal(stat(f->path, &st), 0);
    assert_int_equal(st.st_mode & 0777, 0640);
}

TEST(after_a_rotation_the_same_users_may_read_it)
{
    static const gid_t groups[] = {12345, 0};
    struct fixture *f = *state;
    struct stat st;
    struct stat renamed;

    for (size_t i = 0; i < 2; i++) {
        (void)!chown(f->path, (uid_t)-1, groups[i]); /* only root may */
        assert_int_equal(chmod(f->path, i == 0 ? 0644 : 0600), 0);
        assert_int_equal(rename(f->path, f->other), 0);
        assert_int_equal(log_file_reopen(f->log), 0);
        assert_int_equal(stat(f->path, &st), 0);
        assert_int_equal(stat(f->other, &renamed), 0);
        assert_int_equal(st.st_mode, renamed.st_mode);
        assert_int_equal(st.st_gid, renamed.st_gid);
    }
}

TEST(a_file_that_the_rotation_created_keeps_its_mode)
{
    struct fixture *f = *state;
    struct stat st;
    int fd;

    assert_int_equal(rename(f->path, f->other), 0);
    fd = open(f->path, O_WRONLY | O_CREAT, 0600);
    assert_true(fd >= 0);
    close(fd);
    assert_int_equal(log_file_reopen(f->log), 0);
    assert_int_equal(stat(f->path, &st), 0);
    assert_int_equal(st.st_mode & 0777, 0600);
}

TEST(a_torn_end_is_repaired_unless_another_tracker_has_the_file_open)
{
    struct fixture *f = *state;
    struct log_file *second = log_file_open(&f->options, NULL);
    struct stat st;

    assert_int_equal(truncate(f->path, 7), 0);
    log_file_repair(second);
    log_file_close(second);
    assert_int_equal(stat(f->path, &st), 0);
    assert_int_equal(st.st_size, 7);
    log_file_repair(f->log);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 1);
    assert_string_equal(text_of(f->lines[0], "event"), "log.torn_end");
    assert_int_equal(field(f, 0, "bytes"), 7);
}

/* Makes `fd` standard error, and opens the log again with a copy. Returns the former one. */
static int begin_copy(struct fixture *f, int fd)
{
    int saved = dup(STDERR_FILENO);

    log_file_close(f->log);
    dup2(fd, STDERR_FILENO);
    close(fd);
    f->options.echo_name = "tracker";
    f->options.copies_to_stderr = true;
    f->log = log_file_open(&f->options, NULL);
    f->port = log_file_port(f->log);
    return saved;
}

static void end_copy(struct fixture *f, int saved)
{
    log_file_close(f->log);
    f->log = NULL;
    dup2(saved, STDERR_FILENO);
    close(saved);
}

TEST(a_log_that_is_standard_error_has_neither_copy_nor_echo)
{
    struct fixture *f = *state;
    int saved = begin_copy(f, open(f->path, O_WRONLY | O_APPEND));

    note_with(&f->port, LOG_INFO, "once", NULL, LOG_TEXT("remedy", "continue"));
    end_copy(f, saved);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 1);
}

TEST(the_copy_has_each_line_once_while_the_disk_is_full)
{
    struct fixture *f = *state;
    int saved;

    f->options.path = "/dev/full";
    saved = begin_copy(f, creat(f->other, 0600));
    note(&f->port, LOG_INFO, "only in the copy", NULL);
    log_file_tick(f->log);
    log_file_tick(f->log);
    end_copy(f, saved);
    read_lines(f, f->other);
    assert_int_equal(f->line_count, 1);
}

TEST(a_reader_who_catches_up_learns_that_the_copy_is_incomplete)
{
    struct fixture *f = *state;
    LOCAL_STRBUF large = {0};
    LOCAL_STRBUF copy = {0};
    int fds[2];
    int saved;

    strbuf_addf(&large, "\"%*s\"", (int)OUTLET_QUEUE_BYTES, "");
    assert_int_equal(pipe2(fds, O_NONBLOCK), 0);
    saved = begin_copy(f, fds[1]);
    alarm(100); /* ends a test that waits */
    for (int i = 0; i < 5; i++)
        note_with(&f->port, LOG_INFO, "large", NULL, LOG_JSON("text", large.data));
    while (!strstr(strbuf_text(&copy), "log.copy_incomplete")) {
        char block[65536];
        ssize_t len = read(fds[0], block, sizeof(block));

        if (len > 0)
            strbuf_add(&copy, block, (size_t)len);
        log_file_tick(f->log);
    }
    alarm(0);
    end_copy(f, saved);
    close(fds[0]);
    read_lines(f, f->path);
    assert_int_equal(f->line_count, 6);
    assert_int_equal(field(f, 5, "lines"), 4);
}
