/* The store and its files, as the monitor uses it: real journals, gzip and SQLite. Whatever happens
 * to them, it must give the answers of a new store. */

#include "history/store/store.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/rfc3339.h"
#include "history/store/ask/store_failures.h"
#include "journal/state_file.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/report.h"
#include "monitor/report/search_report.h"
#include "support/fake_clock.h"
#include "support/test.h"
#include "support/tracked_shop.h"
#include "journal/action_file.h"

#define ORDERS 300 /* a day; each has two events */
#define NOW_MS (SHOP_START_MS + HOURS(9))
#define STORES "cache/*/*.db"

static char home[] = "/tmp/test_store.XXXXXX";
static const char *const journal = "j/tracker.events";
static struct fake_clock time_of_test = {.wall = NOW_MS, .mono = 1000000};
static struct clock clock_of_test;
static struct store *store;
static struct strbuf answer;
static int64_t max_mb;

static void shell(const char *command)
{
    if (system(command) != 0) /* NOLINT(cert-env33-c): our own text */
        fail_msg("%s", command);
}

/* ---- a shop ---- */

static void add_event(FILE *f, int day, int n, bool is_paid)
{
    int offset = (day * 2 + is_paid) * ORDERS + n;
    char time[RFC3339_SIZE];

    rfc3339_format(SHOP_START_MS + SECONDS(offset), time);
    fprintf(f,
            "{\"timestamp\":\"%s\",\"event_type\":\"message.received\",\"kafka_topic\":\"orders\","
            "\"kafka_partition\":0,\"kafka_offset\":%d,\"deserialized\":true,\"order_id\":"
            "\"SO-%d-%03d\",\"order_status\":\"%s\",\"order_customer\":\"C%d\",\"outcome\":\"%s\","
            "\"note\":\"",
            time, offset, day, n, is_paid ? "paid" : "new", n,
            is_paid && n == 200 ? "dead_lettered" : "processed");
    for (int i = 0; i < 250; i++) /* so that gzip needs several blocks */
        fprintf(f, "%c%c ", (int)('a' + random() % 26), (int)('a' + random() % 4));
    fputs("\",\"end\":\"\"}\n", f);
}

static void write_day(const char *path, int day)
{
    FILE *f = fopen(path, "ae");

    for (int i = 0; i < 2 * ORDERS; i++)
        add_event(f, day, i % ORDERS, i >= ORDERS);
    fclose(f);
}

static void append(const char *path, const char *text)
{
    FILE *f = fopen(path, "ae");

    fputs(text, f);
    fclose(f);
}

/* Overwrites a file so that only a store which reads it again can notice. */
static void blank_out(const char *path)
{
    LOCAL_STRBUF command = {0};

    strbuf_addf(&command, "f=%s; cp -p $f was && tr -c '\\n' x <was >$f && touch -r was $f", path);
    shell(command.data);
}

#define LINE_START \
    "{\"timestamp\":\"2026-11-22T18:00:00.000Z\",\"event_type\":\"message.received\","
#define LINE_END(id) \
    "\"kafka_partition\":1,\"kafka_offset\":0,\"deserialized\":true,\"order_id\":\"" id "\"}"

static struct store *new_store(const char *folder, const char *final_statuses)
{
    static const struct field_list no_fields;
    struct store *s = store_new(&(struct store_options){.folder = folder,
                                                        .max_mb = max_mb,
                                                        .sources = &journal,
                                                        .source_count = 1,
                                                        .final_statuses = final_statuses,
                                                        .waits.overdue_after = "",
                                                        .fields = &no_fields,
                                                        .clock = &clock_of_test});

    store_name_journal(s, journal, "");
    return s;
}

static int set_up_all(void **)
{
    signal(SIGXFSZ, SIG_IGN);
    clock_of_test = fake_clock_port(&time_of_test);
    assert_int_equal(chdir(mkdtemp(home)), 0);
    shell("mkdir days");
    write_day("days/tracker.events.2", 0);
    write_day("days/tracker.events.1", 1);
    write_day("days/tracker.events", 2);
    /* The compressed file has two members, which meet within a line. */
    shell("cd days && f=tracker.events.2 && "
          "{ head -c 400001 $f | gzip -1; tail -c +400002 $f | gzip -1; } >$f.gz && rm $f");
    return 0;
}

static int tear_down_all(void **)
{
    shell(format_text("rm -rf %s", home).text);
    return 0;
}

static int set_up(void **)
{
    max_mb = 0;
    shell("rm -rf j cache && cp -r days j");
    store = new_store("cache", "");
    return 0;
}

static int tear_down(void **)
{
    store_free(store);
    strbuf_release(&answer);
    return 0;
}

ALL_TESTS(set_up_all, tear_down_all)
EACH_TEST(set_up, tear_down)

/* ---- questions ---- */

static void restart(void)
{
    store_free(store);
    store = new_store("cache", "");
}

/* With no time, each update does as little as it can. Returns how many it took. */
static int update(struct store *s)
{
    int count = 1;

    store_look_again(s);
    for (; store_update(s, 0); count++)
        assert_in_range(count, 0, 1000);
    return count;
}

static const struct answers *take(struct store *s)
{
    do {
        update(s);
        store_take(s, STORE_WHOLE_REFUSALS, NOW_MS, 0);
    } while (store_must_recover(s));
    return store_answers(s);
}

static const char *lines_of(struct store *s, const char *id, struct strbuf *out)
{
    struct search found;

    store_search(s, id, 0, &found);
    if (found.orders.count > 0)
        search_report_lines(&found, out);
    else
        search_report_text(&found, "", 0, NOW_MS, tracked_utc, out);
    search_release(&found);
    return strbuf_text(out);
}

static void ask_all(struct store *s, struct strbuf *out)
{
    static const char *const ids[] = {"SO-0-000", "SO-0-299", "SO-1-200", "SO-2-001", "C170"};

    do {
        const struct answers *a = take(s);

        strbuf_reset(out);
        report_orders(&a->orders, NOW_MS, true, out);
        refused_list(&a->inbox, 0, tracked_utc, true, out);
        for (size_t i = 0; i < sizeof(ids) / sizeof(*ids); i++)
            lines_of(s, ids[i], out);
    } while (store_must_recover(s));
    holes_report(&store_status(s)->holes, NULL, out);
    strbuf_addf(out, "%d bad\n", (int)store_status(s)->bad_lines);
}

/* The store has so many orders, and gives the answers of a new one. */
static void expect_orders(int64_t count)
{
    struct store *fresh = new_store("-", "");
    LOCAL_STRBUF expected = {0};

    ask_all(fresh, &expected);
    store_free(fresh);
    ask_all(store, &answer);
    assert_string_equal(answer.data, expected.data);
    assert_int_equal(store_answers(store)->orders.orders, count);
}

static bool has_order(const char *id)
{
    LOCAL_STRBUF lines = {0};

    take(store);
    return *lines_of(store, id, &lines) == '{';
}

/* ---- reading ---- */

TEST(each_line_is_found_again_also_in_a_compressed_file)
{
    take(store);
    for (int i = 0; i < 3 * ORDERS; i += 7) {
        struct text_buffer id = format_text("SO-%d-%03d", i / ORDERS, i % ORDERS);

        strbuf_reset(&answer);
        lines_of(store, id.text, &answer);
        assert_has(answer.data, format_text("%s\",\"order_status\":\"new\"", id.text).text);
        assert_has(answer.data, format_text("%s\",\"order_status\":\"paid\"", id.text).text);
    }
}

TEST(a_reading_continues_where_it_was_interrupted_and_is_not_repeated)
{
    for (int count = 0; store_update(store, 0); count++) {
        assert_in_range(count, 0, 100);
        assert_in_range(store_status(store)->completeness.percent, 0, 99);
        store_take(store, STORE_ALL_REFUSALS, NOW_MS, 0);
        assert_false(store_answers(store)->inbox.is_complete);
        if (count % 2 == 0)
            restart();
    }
    expect_orders(3 * ORDERS);
    restart();
    assert_int_equal(update(store), 1);
}

TEST(the_store_may_rest_for_a_second_unless_it_has_work_or_many_lines_come)
{
    assert_false(store_may_rest(store));
    assert_true(store_update(store, 0));
    assert_false(store_may_rest(store));

    take(store);
    append(journal, LINE_START LINE_END("next") "\n");
    fake_clock_advance(&time_of_test, 999);
    assert_true(store_may_rest(store));
    fake_clock_advance(&time_of_test, 1);
    assert_false(store_may_rest(store));

    take(store);
    assert_true(store_may_rest(store));
    write_day(journal, 3);
    assert_false(store_may_rest(store));
}

TEST(a_torn_line_is_read_when_it_is_whole_and_a_broken_one_is_counted)
{
    append(journal, "no JSON\n" LINE_START);
    assert_false(has_order("torn"));
    append(journal, LINE_END("torn"));
    assert_true(has_order("torn"));
    append(journal, "\n");
    expect_orders(3 * ORDERS + 1);
    assert_int_equal(store_status(store)->bad_lines, 1);
}

static bool has_failed(const char *record)
{
    struct store_failures failures = {.store = store};
    bool is_found =
        store_failures_find(&failures,
                            &(struct failure_query){.place = record, .is_record = true}) != NULL;

    store_failures_release(&failures);
    return is_found;
}

TEST(an_update_after_the_question_of_a_redrive_derives_the_new_orders)
{
    take(store);
    assert_true(has_failed("orders/0 @500"));
    append(journal, LINE_START LINE_END("next") "\n");
    expect_orders(3 * ORDERS + 1);
}

/* ---- the journals change ---- */

TEST(the_store_follows_rotation_compression_and_deletion)
{
    take(store);
    shell("cd j && mv tracker.events.2.gz tracker.events.3.gz && "
          "mv tracker.events.1 tracker.events.2 && mv tracker.events tracker.events.1 && "
          ": >tracker.events");
    assert_int_equal(update(store), 1);
    append("j/tracker.events.1", LINE_START LINE_END("late") "\n");
    write_day(journal, 3);
    shell("gzip -1 j/tracker.events.[12]");
    expect_orders(4 * ORDERS + 1);
    shell("rm j/tracker.events.3.gz");
    expect_orders(3 * ORDERS + 1);
    assert_false(has_order("SO-0-001"));
}

TEST(no_file_stays_open_and_a_question_finds_a_renamed_one_or_is_asked_again)
{
    ask_all(store, &answer);
    shell("! ls -l /proc/$PPID/fd | grep j/tracker.events");
    shell("cd j && mv tracker.events.1 tracker.events.5 && mv tracker.events tracker.events.1");
    strbuf_reset(&answer);
    assert_has(lines_of(store, "SO-1-007", &answer), "\"order_id\":\"SO-1-007\"");
    assert_false(store_must_recover(store));
    shell("gzip -1 j/tracker.events.1");
    assert_has(lines_of(store, "SO-2-007", &answer), "\"order_id\":\"SO-2-007\"");
    shell("rm j/tracker.events.2.gz && : >j/tracker.events");
    lines_of(store, "SO-0-007", &answer);
    assert_true(store_must_recover(store));
    expect_orders(2 * ORDERS);
}

TEST(a_journal_that_was_copied_and_truncated_loses_no_line)
{
    take(store);
    shell("cd j && cp tracker.events tracker.events.3");
    expect_orders(3 * ORDERS);
    assert_int_equal(store_answers(store)->inbox.open, 3);
    shell(": >j/tracker.events");
    write_day(journal, 3);
    expect_orders(4 * ORDERS);
}

TEST(a_file_with_other_lines_is_read_again)
{
    take(store);
    shell("head -n 100 days/tracker.events >j/tracker.events");
    write_day(journal, 3);
    expect_orders(3 * ORDERS + 100);
    shell("cd j && sed s/SO-1-100/XY-1-100/ tracker.events.1 >new && cat new >tracker.events.1 && "
          "touch -d tomorrow tracker.events.1");
    assert_true(has_order("XY-1-100"));
    shell("cd j && zcat tracker.events.2.gz | sed 2d | gzip -1 >new && mv new tracker.events.2.gz");
    expect_orders(3 * ORDERS + 100);
    shell("cd j && zcat tracker.events.2.gz | sed s/SO-0-100/LONGER-100/ | gzip -1 >new && "
          "mv new tracker.events.2.gz");
    assert_true(has_order("LONGER-100"));
}

TEST(a_file_with_a_new_time_and_the_same_bytes_is_not_read_again)
{
    append(journal, LINE_START LINE_END("no newline yet"));
    take(store);
    append(journal, "\n" LINE_START);
    take(store);
    for (int i = 0; i < 2; i++) {
        shell(format_text("touch -d '%d hours' j/*", i + 1).text);
        assert_in_range(update(store), 1, 3); /* a look at the end of each plain file */
        restart();
    }
    append(journal, LINE_END("torn") "\n");
    expect_orders(3 * ORDERS + 2);
}

TEST(a_damaged_compressed_file_is_reported_until_it_is_whole)
{
    shell("truncate -s -100 j/tracker.events.2.gz");
    expect_orders(3 * ORDERS);
    restart();
    take(store);
    assert_has(store_status(store)->completeness.why, ".2.gz: the compressed file is cut off");
    shell("cp days/tracker.events.2.gz j");
    expect_orders(3 * ORDERS);
    assert_true(completeness_is_whole(&store_status(store)->completeness));
}

TEST(what_a_deleted_file_said_leaves_the_cache_while_the_store_is_open)
{
    take(store);
    restart();
    shell("cat cache/*/* | wc -c >before && rm j/tracker.events.2.gz");
    take(store);
    shell("! grep -rqa SO-0- cache && test $(cat " STORES " | wc -c) -lt $(cat before)");
    shell("rm -r j");
    take(store);
    shell("! grep -rqa SO- cache");
}

TEST(the_answers_stay_true_while_the_oldest_file_leaves_the_store)
{
    take(store);
    shell("rm j/tracker.events.2.gz");
    store_look_again(store);
    assert_true(store_update(store, 0));
    fake_clock_advance(&time_of_test, MINUTES(1));
    store_take(store, STORE_ALL_REFUSALS, NOW_MS + MINUTES(1), 0);
    assert_int_equal(store_answers(store)->completeness.as_of_ms, NOW_MS);
}

TEST(a_spelling_leaves_with_the_last_file_that_has_it)
{
    shell("sed -i s/paid/PAID/ j/tracker.events j/tracker.events.1");
    take(store);
    shell("rm j/tracker.events.2.gz");
    expect_orders(2 * ORDERS);
    assert_has(answer.data, "\"status\":\"PAID\"");
}

TEST(a_part_whose_id_is_that_of_a_deleted_order_does_not_keep_the_order)
{
    append(journal, LINE_START "\"kafka_partition\":1,\"kafka_offset\":0,\"deserialized\":true,"
                               "\"order_part\":\"SO-0-007\",\"order_status\":\"packed\"}\n");
    take(store);
    shell("rm j/tracker.events.2.gz");
    expect_orders(2 * ORDERS);
}

#define REFUSED   "\"deserialized\":false,\"outcome\":\"dead_lettered\""
#define PROCESSED "\"deserialized\":true,\"outcome\":\"processed\""

/* The record at offset 0 of partition 1 is sent again and again, once in a minute. */
static void add_redriven(const char *path, int offset, const char *members)
{
    LOCAL_STRBUF line = {0};
    char time[RFC3339_SIZE];

    rfc3339_format(SHOP_START_MS + HOURS(1) + MINUTES(offset), time);
    strbuf_addf(&line,
                "{\"timestamp\":\"%s\",\"event_type\":\"message.received\","
                "\"kafka_topic\":\"orders\",\"kafka_partition\":1,\"kafka_offset\":%d,"
                "\"first_timestamp_ms\":%lld,\"first_partition\":1,\"first_offset\":0,%s}\n",
                time, offset, (long long)SHOP_START_MS, members);
    append(path, line.data);
}

TEST(an_unreadable_refusal_follows_its_redrive_into_the_order_of_a_part)
{
    LOCAL_STRBUF lines = {0};

    add_redriven(journal, 1, REFUSED);
    add_redriven(journal, 2, PROCESSED ",\"order_part\":\"SO-0-007\"");
    expect_orders(3 * ORDERS);
    assert_has(lines_of(store, "SO-0-007", &lines), "dead_lettered");
}

TEST(a_part_leaves_the_order_that_only_the_key_of_a_refusal_has_named)
{
    add_redriven(journal, 1, REFUSED ",\"kafka_key\":\"PARCEL-1\"");
    append(journal, LINE_START "\"kafka_partition\":2,\"kafka_offset\":0,\"deserialized\":true,"
                               "\"order_part\":\"PARCEL-1\",\"order_status\":\"packed\"}\n");
    expect_orders(3 * ORDERS + 1);
    add_redriven(journal, 2, PROCESSED ",\"order_id\":\"SO-0-007\"");
    expect_orders(3 * ORDERS);
}

TEST(many_refusals_of_one_record_do_not_call_each_other_again_and_again)
{
    const int refusals = 100;

    for (int offset = 1; offset <= refusals; offset++)
        add_redriven(journal, offset, REFUSED);
    take(store);
    add_redriven(journal, refusals + 1, PROCESSED ",\"order_id\":\"SO-0-007\"");
    assert_in_range(update(store), refusals, 2 * refusals);
    expect_orders(3 * ORDERS);
}

TEST(unreadable_refusals_leave_an_order_with_the_line_that_named_it)
{
    LOCAL_STRBUF lines = {0};

    add_redriven("j/tracker.events.1", 1, REFUSED);
    add_redriven("j/tracker.events.1", 1, REFUSED);
    add_redriven(journal, 2, PROCESSED ",\"order_id\":\"SO-0-007\"");
    take(store);
    assert_has(lines_of(store, "SO-0-007", &lines), "dead_lettered");
    shell("sed -i '$d' j/tracker.events");
    expect_orders(3 * ORDERS);
    strbuf_reset(&lines);
    assert_null(strstr(lines_of(store, "SO-0-007", &lines), "dead_lettered"));
}

TEST(a_file_that_cannot_be_opened_is_named_and_keeps_no_other_file_out)
{
    shell("cd j && for n in 3 4 5 6 7 8; do ln -s unmounted/file tracker.events.$n; done");
    expect_orders(3 * ORDERS);
    assert_has(store_answers(store)->completeness.why, "j/tracker.events.");
}

TEST(an_edit_of_a_compressed_file_is_noticed_also_if_all_lines_keep_their_places)
{
    take(store);
    shell("cd j && zcat tracker.events.2.gz | sed s/SO-0-100/XX-0-100/ | gzip -1 >new && "
          "mv new tracker.events.2.gz");
    assert_false(has_order("SO-0-100"));
}

TEST(an_edit_just_before_a_file_is_compressed_is_noticed)
{
    take(store);
    shell("cd j && sed -i s/SO-1-100/LONGER-100/ tracker.events.1 && gzip -1 tracker.events.1");
    assert_true(has_order("LONGER-100"));
    assert_false(has_order("SO-1-100"));
}

TEST(a_file_that_is_missing_in_the_middle_is_a_hole_until_the_older_ones_have_gone)
{
    take(store);
    shell("rm j/tracker.events.1");
    for (store_look_again(store); store_update(store, 0);)
        assert_false(completeness_is_whole(&store_status(store)->completeness) &&
                     !has_failed("orders/0 @1100"));
    expect_orders(2 * ORDERS);
    assert_int_equal(take(store)->completeness.level, COMPLETENESS_HOLE);
    assert_has(take(store)->completeness.why, "orders/0 @600 to @1199 are missing");
    assert_has(take(store)->completeness.why,
               "move j/tracker.events.2.gz and all older files away");
    shell("rm j/tracker.events.2.gz");
    assert_true(completeness_is_whole(&take(store)->completeness));
}

TEST(the_advice_for_a_hole_spares_a_later_file_that_begins_in_the_same_millisecond)
{
    shell("cd j && rm tracker.events.1 && time=$(zcat tracker.events.2.gz | head -c 38) && "
          "sed -Ei \"1s/.{38}/$time/\" tracker.events");
    assert_has(take(store)->completeness.why, "move j/tracker.events.2.gz and");
}

TEST(the_state_file_shows_a_missing_file_that_no_record_follows)
{
    struct checkpoint_entry entry = {.topic = (char[]){"orders"}, .next = 6 * ORDERS};
    struct err e = {0};

    assert_int_equal(
        state_file_write(journal, &(struct checkpoint){.entries = &entry, .entry_count = 1}, &e),
        0);
    assert_true(completeness_is_whole(&take(store)->completeness));
    shell(": >j/tracker.events");
    assert_has(take(store)->completeness.why, "orders/0 @1200 to @1799 are missing");
}

TEST(a_state_file_that_was_copied_later_than_its_journal_proves_no_hole)
{
    struct checkpoint_entry entry = {.topic = (char[]){"orders"}, .next = 7 * ORDERS};
    struct checkpoint later = {.length = 1 << 30, .entries = &entry, .entry_count = 1};

    shell("mv j/tracker.events j/tracker.events.0");
    append(journal, LINE_START LINE_END("SO-1") "\n");
    assert_int_equal(state_file_write(journal, &later, &(struct err){0}), 0);
    assert_true(completeness_is_whole(&take(store)->completeness));
}

TEST(a_journal_of_which_only_the_state_file_is_left_is_missing)
{
    assert_int_equal(state_file_write(journal, &(struct checkpoint){0}, &(struct err){0}), 0);
    take(store);
    shell("rm j/tracker.events j/tracker.events.[12]*");
    assert_int_equal(take(store)->completeness.level, COMPLETENESS_MISSING);
    shell(": >j/tracker.events");
    assert_true(completeness_is_whole(&take(store)->completeness));
}

TEST(no_file_can_be_missing_after_the_current_one)
{
    struct checkpoint_entry entry = {.topic = (char[]){"orders"}, .next = 6 * ORDERS + 1};
    struct checkpoint ahead = {.entries = &entry, .entry_count = 1};

    assert_int_equal(state_file_write(journal, &ahead, &(struct err){0}), 0);
    assert_true(completeness_is_whole(&take(store)->completeness));
}

/* Replaces the three days by the second, and a new journal that begins with a range of offsets. */
static void rotate_and_begin_with(const char *event, int from, int to)
{
    LOCAL_STRBUF line = {0};

    shell("rm j/tracker.events.2.gz j/tracker.events");
    strbuf_addf(&line,
                "{\"timestamp\":\"2026-11-22T18:00:00.000Z\",\"event_type\":\"%s\",\"kafka_topic\":"
                "\"orders\",\"kafka_partition\":0,\"kafka_offset\":%d,\"from\":%d,\"to\":%d}\n",
                event, from, from, to);
    append(journal, line.data);
}

TEST(offsets_that_begin_again_below_the_oldest_file_make_no_hole)
{
    rotate_and_begin_with("journal.replay", 5, 4 * ORDERS);
    assert_true(completeness_is_whole(&take(store)->completeness));
}

TEST(records_that_expired_after_another_tracker_had_the_partition_make_no_hole)
{
    rotate_and_begin_with("journal.gap", 5 * ORDERS, 6 * ORDERS);
    assert_true(completeness_is_whole(&take(store)->completeness));
}

TEST(files_that_leave_out_offsets_anyway_prove_no_hole)
{
    shell("rm j/tracker.events.1 && sed -i 7d j/tracker.events");
    assert_true(completeness_is_whole(&take(store)->completeness));
}

TEST(the_open_refusals_of_a_deleted_file_are_counted_until_they_are_dismissed)
{
    LOCAL_STRBUF line = {0};
    struct err e = {0};

    take(store);
    restart();
    shell("rm j/tracker.events.2.gz");
    assert_int_equal(take(store)->completeness.losses.refusals, 1);
    shell("sed -i 1d j/tracker.events.1"); /* an edit loses nothing */
    restart();
    time_of_test.wall += HOURS(30 * 24);
    assert_int_equal(take(store)->completeness.losses.refusals, 1);
    action_write(
        &(struct action){.kind = ACTION_LOSSES_DISMISSED, .at_ms = time_of_test.wall, .by = "anna"},
        &line);
    assert_int_equal(action_file_append("j/tracker.events", FILE_OF_ACTIONS, &line, &e), 0);
    assert_int_equal(take(store)->completeness.losses.refusals, 0);
    restart();
    assert_int_equal(take(store)->completeness.losses.refusals, 0);
    time_of_test.wall -= HOURS(30 * 24);
}

/* The first hash in the name of a store is that of its version. */
#define OF_VERSION(digit) "${f%/*}/000000000000000" digit ".${f#*.}"

static void upgrade(void)
{
    restart();
    shell("for f in " STORES "*; do mv $f " OF_VERSION("1") "; done");
}

static void lose_a_refusal(void)
{
    take(store);
    shell("mv j/tracker.events.2.gz lost");
    assert_int_equal(take(store)->completeness.losses.refusals, 1);
}

TEST(each_upgrade_keeps_the_lost_refusals_until_their_file_is_back)
{
    lose_a_refusal();
    upgrade();
    assert_int_equal(take(store)->completeness.losses.refusals, 1);
    shell("rm j/tracker.events.1");
    assert_int_equal(take(store)->completeness.losses.refusals, 2);
    upgrade();
    assert_int_equal(take(store)->completeness.losses.refusals, 2);
    shell("mv lost j/tracker.events.2.gz");
    assert_int_equal(take(store)->completeness.losses.refusals, 1);
}

TEST(an_upgrade_counts_the_loss_of_two_stores_once_and_skips_a_damaged_store)
{
    lose_a_refusal();
    upgrade();
    shell("f=$(echo " STORES "); cp $f " OF_VERSION("2") "; seq 9999 >" OF_VERSION("3"));
    assert_int_equal(take(store)->completeness.losses.refusals, 1);
    shell("test $(ls " STORES " | wc -l) = 1");
}

TEST(the_upgraded_monitor_of_other_journals_leaves_the_losses_but_no_order)
{
    lose_a_refusal();
    upgrade();
    shell("echo cache/* >own; mv cache/* cache/0000000000000000");
    assert_int_equal(take(store)->completeness.losses.refusals, 0);
    restart();
    shell("rm -r $(cat own); mv cache/* $(cat own); ! grep -rq SO-1 cache");
    assert_int_equal(take(store)->completeness.losses.refusals, 1);
}

TEST(without_a_journal_the_cache_stays_empty)
{
    shell("rm -r j");
    assert_int_equal(take(store)->completeness.level, COMPLETENESS_MISSING);
    shell("test ! -e cache");
}

/* ---- the file of the store ---- */

TEST(a_damaged_store_changes_no_answer_and_is_built_again)
{
    static const char *const damages[] = {
        "yes | head -c 100000 | tee " STORES " >/dev/null",
        "truncate -s 100000 " STORES,
        "yes | dd of=$(ls " STORES
        ") bs=8192 seek=3 count=30 iflag=fullblock conv=notrunc status=none",
        "rm " STORES,
    };

    take(store);
    for (size_t i = 0; i < sizeof(damages) / sizeof(*damages); i++) {
        restart();
        shell(damages[i]);
        expect_orders(3 * ORDERS);
        assert_non_null(store_status(store)->path);
    }
}

/* No question of these tests reads the table `failures`. */
static void lose_failures(void)
{
    restart();
    shell("f=$(ls " STORES "); at=$(grep -abo 'orders/0 @500' $f | head -n 1 | cut -d: -f1); "
          "dd if=/dev/zero of=$f bs=4096 seek=$((at / 4096)) count=1 conv=notrunc status=none");
}

TEST(a_check_finds_a_lost_block_and_the_store_is_built_again)
{
    take(store);
    assert_true(store_check(store));
    lose_failures();
    assert_false(store_check(store));
    assert_in_range(update(store), 2, 1000);
    assert_true(has_failed("orders/0 @500"));
    assert_true(store_check(store));
}

TEST(a_running_monitor_checks_its_store_a_day_after_the_last_check)
{
    take(store);
    store_check_daily(store);
    lose_failures();
    update(store);
    assert_false(store_must_recover(store));
    fake_clock_advance(&time_of_test, HOURS(24));
    for (int ms = 0; !store_must_recover(store); ms++) {
        assert_in_range(ms, 0, 60000);
        store_check_daily(store);
        usleep(1000);
    }
    time_of_test.wall -= HOURS(24);
    expect_orders(3 * ORDERS);
    assert_true(has_failed("orders/0 @500"));
}

TEST(a_store_that_cannot_be_written_is_replaced_by_a_temporary_one)
{
    shell("touch cache");
    expect_orders(3 * ORDERS);
    assert_null(store_status(store)->path);
    assert_has(store_status(store)->warning, "cache/");
}

TEST(without_room_for_any_store_it_says_so_and_tries_again_later)
{
    struct rlimit before;

    getrlimit(RLIMIT_FSIZE, &before);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){.rlim_cur = 50000, .rlim_max = before.rlim_max});
    update(store);
    setrlimit(RLIMIT_FSIZE, &before);
    assert_has(store_status(store)->failure.text, "make room");
    shell("test -z \"$(find cache -name '*.db' -o -name '*-wal')\"");
    assert_false(take(store)->inbox.is_complete);
    fake_clock_advance(&time_of_test, MINUTES(5));
    expect_orders(3 * ORDERS);
}

static bool is_outgrown_at_first_look(int64_t limit_mb)
{
    max_mb = limit_mb;
    restart();
    store_update(store, 0);
    return store_status(store)->completeness.is_outgrown;
}

TEST(the_next_monitor_knows_at_once_that_the_store_has_outgrown_its_limit)
{
    for (int day = 3; day < 12; day++)
        write_day(journal, day);
    assert_false(is_outgrown_at_first_look(1));
    update(store);
    assert_true(store_status(store)->completeness.lacks_store);
    assert_true(is_outgrown_at_first_look(1));
    assert_false(is_outgrown_at_first_look(50));
    shell("rm j/tracker.events.* && cp days/tracker.events j");
    assert_true(is_outgrown_at_first_look(1));
    update(store);
    assert_false(is_outgrown_at_first_look(1));
}

TEST(two_monitors_take_turns_with_one_store)
{
    struct store *other = new_store("cache", "");

    for (int count = 0; store_update(count % 2 ? other : store, 0); count++)
        assert_in_range(count, 0, 100);
    append(journal, LINE_START "\"order_status\":\"packed\"," LINE_END("next") "\n");
    take(other);
    store_free(other);
    assert_int_equal(update(store), 1);
    expect_orders(3 * ORDERS + 1);
}

/* With no time, deriving all orders again would take several updates. */
TEST(two_monitors_that_disagree_about_a_group_come_to_rest)
{
    struct store *both[] = {store, new_store("cache", "")};

    append("j/other.events", LINE_START LINE_END("other") "\n");
    for (int i = 0; i < 2; i++) {
        store_name_journal(both[i], "j/other.events", "");
        store_name_journal(both[i], journal, i ? "billing" : "billing-watch");
        take(both[i]);
    }
    for (int i = 0; i < 4; i++)
        assert_in_range(update(both[i % 2]), 1, 2);
    store_free(both[1]);
}

TEST(a_question_notices_that_another_monitor_has_begun_to_build_the_store_again)
{
    struct store *other = new_store("cache", "");

    take(store);
    shell("sed -i 1d j/tracker.events.1");
    assert_true(store_update(other, 0));
    has_failed("orders/0 @1100");
    assert_true(store_must_recover(store));
    assert_false(completeness_is_read(&store_status(store)->completeness));
    take(store);
    assert_true(has_failed("orders/0 @1100"));
    store_free(other);
}

static void ask_once_with(const char *final_statuses)
{
    struct store *other = new_store("cache", final_statuses);

    take(other);
    store_free(other);
}

TEST(the_latest_three_stores_stay_for_a_week)
{
    ask_once_with("a");
    ask_once_with("b");
    ask_once_with("c");
    shell("touch -d '6 days ago' cache/*/*-lock");
    take(store);
    shell("test $(ls " STORES " | wc -l) = 3");
    shell("touch -d '8 days ago' cache/*/*-lock");
    restart();
    take(store);
    shell("test $(ls " STORES " | wc -l) = 1");
}

TEST(other_final_statuses_decide_the_orders_again_without_reading_the_journals)
{
    struct store *other = new_store("cache", "paid");

    take(store);
    blank_out("j/tracker.events.1");
    assert_int_equal(take(other)->orders.done, 3 * ORDERS - 3);
    store_free(other);
}

TEST(a_store_that_nobody_uses_loses_the_data_of_a_deleted_file_and_keeps_the_rest)
{
    struct store *other = new_store("cache", "paid");

    ask_once_with("paid");
    take(store);
    shell("rm j/tracker.events.2.gz");
    take(store);
    shell("test $(ls " STORES " | wc -l) = 2 && ! grep -rqa SO-0- cache");
    assert_int_equal(take(other)->orders.done, 2 * ORDERS - 2);
    store_free(other);
}

TEST(a_running_monitor_builds_a_deleted_store_again)
{
    take(store);
    blank_out("j/tracker.events.1");
    shell("rm " STORES);
    expect_orders(2 * ORDERS);
    shell("test -s " STORES " && ! grep -rqa SO-1- cache");
}

TEST(monitors_with_different_settings_do_not_undo_the_work_of_each_other)
{
    struct store *other = new_store("cache", "paid");

    assert_int_equal(take(store)->orders.done, 0);
    assert_int_equal(take(other)->orders.done, 3 * ORDERS - 3);
    store_free(other);
    restart();
    assert_int_equal(update(store), 1);
}

/* Starts again with these settings, and sums up the orders of the only status. */
static const char *kinds_with(const char *kind_field, const char *overdue_after)
{
    static struct field_list fields;
    const struct order_summary *r;

    assert_true(field_list_parse(&fields, "Mail=mail, Method=method"));
    store_free(store);
    store = store_new(&(struct store_options){.folder = "cache",
                                              .sources = &journal,
                                              .source_count = 1,
                                              .final_statuses = "",
                                              .waits = {overdue_after, .kind_field = kind_field},
                                              .fields = &fields,
                                              .clock = &clock_of_test});
    store_name_journal(store, journal, "");
    r = &take(store)->orders;
    strbuf_reset(&answer);
    strbuf_addf(&answer, "%d kinds, %d overdue", (int)r->statuses[r->shown[0]].peers.count - 1,
                (int)r->overdue);
    return answer.data;
}

/* Appends orders that each have an e-mail address of their own. */
static void add_mails(const char *path, int from, int to)
{
    FILE *f = fopen(path, "ae");

    for (int i = from; i < to; i++)
        fprintf(f,
                LINE_START "\"kafka_topic\":\"orders\",\"kafka_partition\":0,\"kafka_offset\":%d,"
                           "\"deserialized\":true,\"order_id\":\"%d\",\"order_status\":\"new\","
                           "\"order_full\":{\"mail\":\"m%d\",\"method\":\"card\"}}\n",
                i, i, i);
    fclose(f);
}

TEST(a_kept_store_has_the_kinds_of_a_new_one_when_the_files_with_the_first_values_go)
{
    shell("rm j/*");
    add_mails(journal, 0, 40);
    assert_string_equal(kinds_with("Mail", "9d"), "0 kinds, 0 overdue");
    shell("mv j/tracker.events j/tracker.events.2");
    add_mails("j/tracker.events.1", 40, 80);
    add_mails(journal, 80, 80 + KINDS_MAX);
    take(store);
    shell("rm j/tracker.events.2");
    assert_string_equal(kinds_with("Mail", "9d"), "0 kinds, 0 overdue");
    shell("rm j/tracker.events.1");
    assert_string_equal(kinds_with("Mail", "9d"), "32 kinds, 0 overdue");
}

TEST(a_kept_store_follows_a_change_of_the_kinds_in_the_settings)
{
    shell("rm j/*");
    add_mails(journal, 0, 40);
    assert_string_equal(kinds_with("", "9d"), "0 kinds, 0 overdue");
    assert_string_equal(kinds_with("Mail", "9d"), "0 kinds, 0 overdue");
    assert_string_equal(kinds_with("Mail", "1s for m39"), "1 kinds, 1 overdue");
    assert_string_equal(kinds_with("Method", "1s for card"), "1 kinds, 40 overdue");
    assert_string_equal(kinds_with("", "8d"), "0 kinds, 0 overdue");
}

TEST(only_the_owner_can_read_the_store_and_only_the_old_index_is_removed)
{
    shell("umask 077 && d=cache/0123456789abcdef && mkdir -p $d && "
          "touch cache/mine.db $d/mine.db $d/0123456789abcdef-0123456789abcdef.db");
    take(store);
    shell("test -z \"$(find cache -perm /077)\"");
    shell("rm cache/mine.db cache/0123456789abcdef/mine.db && rmdir cache/0123456789abcdef");
}
