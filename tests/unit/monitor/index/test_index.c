/* The whole room, as the monitor uses it: real files, gzip and SQLite. Most tests ask the same
 * questions with and without the index, and expect the same answers. */

#include <fcntl.h>
#include <glob.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/rfc3339.h"
#include "base/stable_hash.h"
#include "monitor/index/index_guide.h"
#include "monitor/index/indexer.h"
#include "monitor/orders/unconfirmed.h"
#include "monitor/read/order_search.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/story_report.h"
#include "support/test.h"

#define START_MS INT64_C(1795366800000)
#define ORDERS   600 /* a day; each has two events */
#define INDEXES  "cache/*/*.db"

static char home[] = "/tmp/test_index.XXXXXX";
static const struct tracker_source source = {.events = "j/tracker.events", .log = "-"};
static struct field_list fields;
static struct index_folder folder;
static struct journal_guide guide;
static struct trackers trackers;
static int64_t read_bytes; /* by the last search */

static void shell(const char *command)
{
    assert_int_equal(system(command), 0); /* NOLINT(cert-env33-c): our own text */
}

/* ---- a shop ---- */

static void add_event(FILE *f, int day, int n, const char *status, const char *members)
{
    int offset = (day * 2 + (*status != 'n')) * ORDERS + n;
    char time[RFC3339_SIZE];

    rfc3339_format(START_MS + INT64_C(1000) * offset, time);
    fprintf(f,
            "{\"timestamp\":\"%s\",\"event_type\":\"message.received\",\"kafka_topic\":\"orders\","
            "\"kafka_partition\":0,\"kafka_offset\":%d,\"deserialized\":true,\"order_id\":"
            "\"SO-%d-%04d\",\"order_status\":\"%s\",%s,\"note\":\"",
            time, offset, day, n, status, members);
    for (int i = 0; i < 250; i++) /* so that gzip needs many blocks */
        fprintf(f, "%c%c ", (int)('a' + random() % 26), (int)('a' + random() % 4));
    fputs("\",\"end\":\"\"}\n", f);
}

/* Only the second event of an order names the customer, and only the first has the parcel. */
static void write_day(const char *path, int day)
{
    FILE *f = fopen(path, "a");
    char members[200];

    for (int n = 0; n < ORDERS; n++) {
        snprintf(members, sizeof(members), "\"order_full\":{\"parcel\":\"P%dx%d\"}", day, n);
        add_event(f, day, n, "new", members);
    }
    for (int n = 0; n < ORDERS; n++) {
        snprintf(members, sizeof(members), "\"order_customer\":\"C%d\",\"outcome\":\"%s\"", n,
                 n == 300 ? "dead_lettered" : "processed");
        add_event(f, day, n, "paid", members);
    }
    fclose(f);
}

static void append(const char *path, const char *text)
{
    FILE *f = fopen(path, "a");

    fputs(text, f);
    fclose(f);
}

#define LINE(offset, members)                                                          \
    "{\"timestamp\":\"2026-12-24T00:00:00.000Z\",\"event_type\":\"message.received\"," \
    "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":" #offset       \
    ",\"end\":\"\"," members "}"
#define BY_CODE "\"outcome\":\"processed\",\"processor\":{\"kind\":\"http\"}"

static int set_up_all(void **state)
{
    (void)state;
    signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(chdir(mkdtemp(home)), 0);
    shell("mkdir days");
    write_day("days/tracker.events.3", 0);
    append("days/tracker.events.3", LINE(9000, "\"order_id\":\"LAST\"")); /* without a newline */
    append(
        "days/tracker.events.2",
        LINE(9001, "\"outcome\":\"dropped\",\"error\":\"no id\"") "\n" LINE(
            9002,
            "\"order_id\":\"A1\",\"assumed\":\"409\"," BY_CODE) "\n" LINE(9003,
                                                                          "\"order_id\":\"A2\","
                                                                          "\"assumed\":"
                                                                          "\"409\"," BY_CODE) "\n");
    write_day("days/tracker.events.2", 1);
    append("days/tracker.events.1",
           LINE(9002, "\"order_id\":\"renamed\"," BY_CODE) "\n" LINE(
               9004, "\"order_id\":\"SO-0-0300\",\"order_status\":\"paid\"," BY_CODE) "\n");
    write_day("days/tracker.events.1", 2);
    append("days/tracker.events.1", "no line of SO-1-0007\n");
    write_day("days/tracker.events", 3);
    /* One file has two members, which meet within a line. */
    shell("cd days && gzip -1 tracker.events.3 && f=tracker.events.2 && "
          "{ head -c 500001 $f | gzip -1; tail -c +500002 $f | gzip -1; } >$f.gz && rm $f");
    return 0;
}

static int tear_down_all(void **state)
{
    LOCAL_STRBUF command = {0};

    (void)state;
    strbuf_addf(&command, "rm -rf %s", home);
    shell(command.data);
    return 0;
}

static int set_up(void **state)
{
    (void)state;
    shell("rm -rf j cache && cp -r days j");
    assert_true(field_list_parse(&fields, "Parcel=parcel"));
    index_folder_init(&folder, "cache", &fields);
    guide = index_guide_of(&folder);
    trackers = (struct trackers){.sources = &source,
                                 .source_count = 1,
                                 .events_kept = 1,
                                 .logs_kept = 1,
                                 .skips_history = true,
                                 .fields = &fields,
                                 .order_table = order_table_new(NULL, NULL, 100),
                                 .clock = clock_system()};
    trackers_open(&trackers);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    trackers_release(&trackers);
    order_table_free(trackers.order_table);
    index_folder_release(&folder);
    return 0;
}

ALL_TESTS(set_up_all, tear_down_all)
EACH_TEST(set_up, tear_down)

/* ---- questions ---- */

static enum indexer_result run_indexer(struct err *e)
{
    struct indexer x = {.folder = &folder, .trackers = &trackers};
    enum indexer_result result;

    while ((result = indexer_turn(&x, e)) == INDEXER_WORKING)
        assert_in_range(indexer_percent(&x), 0, 99);
    return result;
}

static void build(void)
{
    struct err e = {0};

    if (run_indexer(&e) != INDEXER_DONE)
        fail_msg("%s", e.text);
}

static size_t count_files(const char *pattern)
{
    glob_t found = {0};
    size_t count = glob(pattern, 0, NULL, &found) == 0 ? found.gl_pathc : 0;

    globfree(&found);
    return count;
}

static int64_t bytes_read_so_far(void)
{
    FILE *f = fopen("/proc/self/io", "r");
    char line[64] = "";

    assert_non_null(fgets(line, sizeof(line), f));
    fclose(f);
    return strtoll(line + strlen("rchar:"), NULL, 10);
}

/* Appends all that a search for the id, or with NULL for the refusals, has to say. */
static void ask(const char *id, const struct journal_guide *with, struct strbuf *out)
{
    struct order_search s;
    struct err e = {0};

    read_bytes = -bytes_read_so_far();
    trackers.guide = with;
    inbox_free(trackers_inbox(&trackers)); /* each search begins without refusals */
    trackers_activity(&trackers)->inbox = inbox_new();
    assert_int_equal(order_search_begin(&s, &trackers, id, trackers.since_ms, &e), 0);
    while (order_search_turn(&s))
        ;
    if (id) {
        order_search_text(&s, out);
        story_json(&s.story, out);
        story_json(&s.customer, out);
    } else {
        refused_list(inbox_take(trackers_inbox(&trackers), NULL, NULL, 0), 0, clock_utc_offset,
                     false, out);
        unconfirmed_list(unconfirmed_of(s.refused), clock_utc_offset, out);
    }
    strbuf_addf(out, "%s%d unread\n", strbuf_text(&s.files.problems),
                (int)(s.refused || s.story.count + s.customer.count ? s.unread : s.similar.unread));
    order_search_release(&s);
    read_bytes += bytes_read_so_far();
}

/* Both answers are the same, and contain `text`. */
static void expect(const char *id, const char *text)
{
    LOCAL_STRBUF plain = {0};
    LOCAL_STRBUF guided = {0};

    ask(id, NULL, &plain);
    ask(id, &guide, &guided);
    assert_string_equal(guided.data, plain.data);
    if (!strstr(plain.data, text))
        fail_msg("no \"%s\" in %.2000s", text, plain.data);
}

/* The files have 2.7 MB on disk. */
static bool is_fast(void)
{
    expect("SO-1-0100", "customer C100");
    return read_bytes < 800000;
}

static void expect_same_answers(void)
{
    static const char *const ids[] = {"SO-0-0599", "SO-2-0001", "SO-3-0300", "C17", "SO-9", NULL};

    for (size_t i = 0; i < sizeof(ids) / sizeof(ids[0]); i++)
        expect(ids[i], "");
}

/* ---- answers ---- */

TEST(each_kind_of_question_has_the_same_answer_with_the_index)
{
    static const struct {
        const char *id, *text;
    } cases[] = {
        {"SO-0-0000", "Parcel P0x0\n"},
        {"SO-1-0007", "1 unread"},
        {"SO-3-0599", "customer C599"},
        {"LAST", "order LAST"},
        {"C17", "\"P3x17\""}, /* of an event that does not name the customer */
        {"p1X555", "Parcel p1X555\n"},
        {"P1x555", "\"order_customer\":\"C555\""}, /* of an event without the field */
        {"P1x", "No order"},
        {"so 2 0044", "similar: SO-2-0044\n"},
        {"599", "similar: SO-0-0599, C599, SO-3-0599, SO-2-0599, SO-1-0599\n"},
        {"Where is #44?", "similar: SO-0-0044, C44, "},
        {"SO-3-059", "similar: SO-3-0590, "},
        {"SO", "SO-0-0049\n"},
        {"anna", "as C0. Also searched, except for lists: Parcel.\n1 unread"},
        {"---", "No order"},
        {"\"a* OR \u00e4(", "No order"},
        {NULL, "6 orders refused, 1 of them processed in the end\n\nA2 "},
    };

    build();
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
        expect(cases[i].id, cases[i].text);
    trackers.since_ms = START_MS + INT64_C(1000) * 4 * ORDERS;
    expect("SO-0-0001", "are from before");
    expect(NULL, "4 orders refused");
}

/* Reads from the point to the end of the file, and returns a hash of the lines and their
 * offsets. */
static uint64_t hash_from(const char *path, const struct line_point *point, bool jumps)
{
    struct line_file *f = line_file_open(open(path, O_RDONLY | O_CLOEXEC));
    struct tail_line line = {.offset = jumps ? point->offset : 0};
    uint64_t hash = 0;
    int rc;

    assert_true(!jumps || line_file_seek(f, point) == 0);
    while ((rc = line_file_read(f, 100000, NULL)) > 0)
        for (; line_reader_next(&f->text, &line.text, &line.len);
             line.offset += (int64_t)line.len + 1)
            if (line.offset >= point->offset)
                hash = stable_hash(hash + (uint64_t)line.offset, line.text, line.len);
    assert_int_equal(rc, 0);
    line_file_close(f);
    return hash;
}

TEST(a_jump_to_any_point_of_a_compressed_file_gives_the_same_lines)
{
    static const char path[] = "j/tracker.events.2.gz";
    struct line_file *f = line_file_open(open(path, O_RDONLY | O_CLOEXEC));
    struct line_point point;
    const char *text;
    size_t len;
    int points = 0;

    while (line_file_read_to_point(f, 1, NULL) > 0) {
        while (line_reader_next(&f->text, &text, &len))
            ;
        if (!line_file_point(f, &point))
            continue;
        points++;
        assert_int_equal(hash_from(path, &point, true), hash_from(path, &point, false));
        strbuf_release(&point.window);
    }
    line_file_close(f);
    assert_in_range(points, 5, 1000);
}

TEST(a_traced_order_has_its_copies_with_the_index_too)
{
    append("j/tracker.events.1",
           "{\"timestamp\":\"2026-12-24T00:00:00.000Z\",\"event_type\":\"trace.group\",\"group\":{}"
           "}\n" LINE(1, "\"event_type\":\"trace.record\",\"order_id\":\"T1\"") "\n");
    write_day("j/tracker.events.1", 4);
    append("j/tracker.events.1",
           LINE(2, "\"event_type\":\"trace.copy\",\"order_id\":\"T1\",\"copy\":{}") "\n");
    build();
    expect("T1", "trace.record");
    expect("T1", "trace.copy");
    assert_true(is_fast());
}

TEST(a_search_creates_nothing_and_neither_do_small_journals)
{
    assert_false(is_fast());
    shell("rm j/*.[123]* && head -n 100 days/tracker.events >j/tracker.events");
    build();
    assert_int_equal(count_files("cache"), 0);
}

/* ---- the journals change ---- */

TEST(lines_after_the_index_are_found_and_indexed_later)
{
    build();
    write_day("j/tracker.events", 4);
    write_day("j/tracker.events", 5);
    append("j/tracker.events", "{\"timestamp\":\"2026-12-24T00:00:00.000Z\",");
    expect("SO-5-0001", "customer C1");
    assert_false(is_fast());
    build();
    assert_true(is_fast());
    append("j/tracker.events", "\"event_type\":\"\",\"kafka_partition\":0,\"kafka_offset\":1,"
                               "\"order_id\":\"torn\"}\n");
    expect("torn", "order torn");
    expect("C1", "SO-4-0001");
}

TEST(the_index_follows_rotation_compression_and_deletion)
{
    build();
    assert_int_equal(count_files(INDEXES), 4);
    shell("cd j && for n in 3 2; do mv tracker.events.$n.gz tracker.events.$((n + 1)).gz; done && "
          "mv tracker.events.1 tracker.events.2 && mv tracker.events tracker.events.1 && "
          ": >tracker.events");
    assert_true(is_fast());
    shell("gzip -1 j/tracker.events.2 && rm j/tracker.events.4.gz");
    expect_same_answers();
    build();
    assert_int_equal(count_files(INDEXES), 3);
    assert_true(is_fast());
    expect("SO-0-0001", "No order");
    shell("rm -r j");
    build();
    assert_int_equal(count_files("cache/*"), 0);
}

TEST(a_file_with_other_lines_is_not_searched_by_its_old_index)
{
    build();
    shell("cd j && cp tracker.events tracker.events.4 && : >tracker.events"); /* copytruncate */
    write_day("j/tracker.events", 7);
    expect("SO-7-0001", "customer C1");
    build();
    assert_int_equal(count_files(INDEXES), 5);
    shell("truncate -s 500000 j/tracker.events && echo >>j/tracker.events");
    write_day("j/tracker.events", 8);
    expect("SO-8-0001", "customer C1");
    shell("cd j && sed s/SO-2-0100/XY-2-0100/ tracker.events.1 >new && cat new >tracker.events.1 &&"
          "touch -d tomorrow tracker.events.1");
    expect("XY-2-0100", "customer C100");
}

TEST(a_damaged_compressed_file_is_reported_with_the_index_too)
{
    shell("cd j && truncate -s -100 tracker.events.2.gz && f=tracker.events.3.gz && "
          "printf XXXX | dd of=$f bs=1 seek=$(($(wc -c <$f) - 8)) conv=notrunc 2>/dev/null");
    build();
    expect("SO-3-0001", "tracker.events.2.gz: the compressed file is cut off");
    expect("SO-3-0001", "tracker.events.3.gz: the compressed file is damaged");
}

/* ---- the index is in trouble ---- */

TEST(a_damaged_index_changes_no_answer_and_is_built_again)
{
    static const char *const damages[] = {
        "yes | head -c 100000 >$f",
        "sed s/iso/isx/g $f >new && cat new >$f", /* SQLite sees nothing wrong with that */
        "yes | dd of=$f bs=4096 seek=3 count=9 iflag=fullblock conv=notrunc 2>/dev/null; "
        "touch -d @946684800 $f",
        "echo garbage >${f%/*}/journal",
    };

    for (size_t i = 0; i < sizeof(damages) / sizeof(damages[0]); i++) {
        LOCAL_STRBUF command = {0};

        build();
        strbuf_addf(&command, "for f in " INDEXES "; do %s; done", damages[i]);
        shell(command.data);
        expect_same_answers();
        build();
        assert_true(is_fast());
    }
}

TEST(an_index_that_cannot_be_written_leaves_nothing_behind)
{
    struct rlimit before;
    struct err e = {0};
    enum indexer_result result;

    getrlimit(RLIMIT_FSIZE, &before);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){.rlim_cur = 20000, .rlim_max = before.rlim_max});
    result = run_indexer(&e);
    setrlimit(RLIMIT_FSIZE, &before);
    assert_int_equal(result, INDEXER_FAILED);
    assert_non_null(strstr(e.text, "cache/"));
    assert_int_equal(count_files(INDEXES "*"), 0);
    expect_same_answers();
}

TEST(one_monitor_writes_at_a_time_and_only_the_owner_can_read)
{
    struct err e = {0};
    int fd;

    assert_int_equal(index_folder_lock(&folder, &fd, &e), 1);
    assert_int_equal(run_indexer(&e), INDEXER_LOCKED_OUT);
    close(fd);
    build();
    shell("test -z \"$(find cache -perm /077)\"");
}

TEST(an_index_without_a_field_is_not_used_to_search_for_it)
{
    fields.count = 0;
    build();
    expect("P1x555", "No order");
    fields.count = 1;
    expect("P1x555", "SO-1-0555");
}

TEST(other_files_in_the_folder_stay)
{
    shell("mkdir -p cache/0123456789abcdef && touch cache/mine.db cache/0123456789abcdef/mine.db");
    build();
    shell("rm cache/mine.db cache/0123456789abcdef/mine.db");
}
