/* The rules of watching, in a small world: a topic with three partitions, a group that the test
 * moves, and a round of questions once a second. */

#include "tracker/watch/watcher.h"

#include <stdio.h>
#include <string.h>

#include "base/time_units.h"
#include "support/fake_log.h"
#include "support/test.h"

#define BEGIN      INT64_C(1795367071000)
#define PARTITIONS 3
#define RECORDS    2000

struct world {
    struct fake_log log;
    struct log log_port;
    struct watcher w;
    struct sighted_partition partitions[PARTITIONS];
    struct sighting seen;
    int64_t now_ms;
    int64_t record_ms[PARTITIONS][RECORDS];
    int64_t next[PARTITIONS];             /* the first record without a line */
    struct attempt_result lines[RECORDS]; /* of partition 0 */
    struct message letters[8];
    size_t letter_count, letters_read;
    enum group_state worst;
};

static int set_up(void **state)
{
    static struct world f;

    f = (struct world){.now_ms = BEGIN};
    f.log_port = fake_log_port(&f.log);
    f.w = (struct watcher){.log = &f.log_port,
                           .dlq_topic = "orders-dlt",
                           .letters = {.topic = "orders", .group = "billing"},
                           .must_begin = true};
    f.seen = (struct sighting){
        .partitions = f.partitions, .partition_count = PARTITIONS, .members = MEMBERS_SOME};
    for (int i = 0; i < PARTITIONS; i++)
        f.partitions[i].commit = -1;
    *state = &f;
    return 0;
}

static int tear_down(void **state)
{
    struct world *f = *state;

    watcher_release(&f->w);
    fake_log_release(&f->log);
    return 0;
}

static void send_at(struct world *f, int partition, int count, int64_t at_ms)
{
    while (count-- > 0)
        f->record_ms[partition][f->partitions[partition].end++] = at_ms;
}

static void send_orders(struct world *f, int count)
{
    send_at(f, 0, count, f->now_ms);
}

static void commit_all(struct world *f)
{
    for (int i = 0; i < PARTITIONS; i++)
        if (f->partitions[i].end > 0)
            f->partitions[i].commit = f->partitions[i].end;
}

#define H(name, value)                 \
    {                                  \
        name, value, sizeof(value) - 1 \
    }
#define LETTER(f, value, ...)                                                  \
    do {                                                                       \
        static const struct header headers[] = {__VA_ARGS__};                  \
        add_letter((f), (value), headers, sizeof(headers) / sizeof(*headers)); \
    } while (0)
#define OURS(offset)                                                     \
    H("__dlq.errors.topic", "orders"), H("__dlq.errors.partition", "0"), \
        H("__dlq.errors.offset", offset)
#define CONNECT(name, offset)                                                    \
    H("__connect.errors.topic", "orders"), H("__connect.errors.partition", "0"), \
        H("__connect.errors.offset", offset), H("__connect.errors.connector.name", name)

static void add_letter(struct world *f, const char *value, const struct header *headers,
                       size_t count)
{
    f->letters[f->letter_count] = (struct message){.offset = (int64_t)f->letter_count,
                                                   .timestamp_ms = f->now_ms,
                                                   .value = value,
                                                   .value_len = strlen(value),
                                                   .headers = headers,
                                                   .header_count = count};
    f->letter_count++;
}

static void offer(struct world *f, int partition)
{
    for (int64_t at = f->next[partition]; at < f->partitions[partition].end; at++) {
        char value[32];
        struct message m = {.partition = partition,
                            .offset = at,
                            .timestamp_ms = f->record_ms[partition][at],
                            .value = value,
                            .value_len =
                                (size_t)snprintf(value, sizeof(value), "order %d", (int)at)};
        struct attempt_result r;

        if (!watcher_answer(&f->w, &(struct attempt){.message = &m}, f->now_ms, &r) ||
            r.kind == ATTEMPT_UNAVAILABLE)
            continue;
        assert_int_equal(at, f->next[partition]++);
        if (partition == 0)
            f->lines[at] = r;
    }
}

static void pass(struct world *f, int seconds)
{
    while (seconds-- > 0) {
        bool begins = watcher_prepare(&f->w, f->now_ms);

        if (begins)
            watched_letters_begin(&f->w.letters, PARTITIONS);
        for (size_t i = begins ? 0 : f->letters_read; i < f->letter_count; i++)
            watched_letters_add(&f->w.letters, &f->letters[i],
                                i >= f->letters_read && f->now_ms > BEGIN);
        f->letters_read = f->letter_count;
        f->seen.at_ms = f->now_ms;
        watcher_note(&f->w, &f->seen);
        for (int i = 0; i < PARTITIONS; i++)
            offer(f, i);
        f->worst = f->w.report.state > f->worst ? f->w.report.state : f->worst;
        f->now_ms += 1000;
    }
}

/* An order comes each second. An interval of 0: the group commits nothing. */
static void flow(struct world *f, int seconds, int commit_interval)
{
    for (int i = 1; i <= seconds; i++) {
        if (commit_interval > 0 && i % commit_interval == 0)
            commit_all(f);
        send_orders(f, 1);
        pass(f, 1);
    }
}

static int64_t lag_of(const struct world *f, int partition)
{
    int64_t offset, end;

    return watcher_lag(&f->w, partition, &offset, &end) ? end - offset : -1;
}

#define assert_has(text, part) assert_non_null(strstr((text), (part)))

EACH_TEST(set_up, tear_down)

/* ---- alarms ---- */

TEST(a_group_that_commits_once_a_minute_is_stuck_only_within_three_minutes_after_it_hangs)
{
    struct world *f = *state;

    flow(f, 600, 60);
    assert_int_equal(f->worst, GROUP_KEEPS_UP);
    flow(f, 179, 0);
    assert_int_equal(f->w.report.state, GROUP_STUCK);
    assert_has(f->w.report.why, "does not get past offset 599 of partition 0");
    commit_all(f);
    pass(f, 1);
    assert_int_equal(f->w.report.state, GROUP_KEEPS_UP);
}

TEST(a_group_that_commits_without_members_is_no_alarm)
{
    struct world *f = *state;

    f->seen.members = MEMBERS_NONE;
    f->partitions[0].commit = 0;
    flow(f, 600, 120);
    assert_int_equal(f->worst, GROUP_KEEPS_UP);
}

TEST(a_group_that_commits_one_less_is_no_alarm_until_a_second_record_waits)
{
    struct world *f = *state;

    for (int i = 0; i < 20; i++) {
        send_orders(f, 1);
        pass(f, 1);
        f->partitions[0].commit = i;
        pass(f, 1);
    }
    pass(f, 1000);
    assert_int_equal(f->worst, GROUP_KEEPS_UP);
    send_orders(f, 1);
    pass(f, 40);
    assert_int_equal(f->w.report.state, GROUP_STUCK);
}

TEST(old_records_in_a_partition_without_a_commit_are_no_alarm_but_a_new_one_is)
{
    struct world *f = *state;

    send_at(f, 2, 10, BEGIN - 3 * DAY_MS);
    for (int i = 0; i < 20; i++) {
        send_orders(f, 1);
        pass(f, 1);
        f->partitions[0].commit = i + 1;
        pass(f, 1);
    }
    pass(f, 1000);
    assert_int_equal(f->worst, GROUP_KEEPS_UP);
    assert_int_equal(lag_of(f, 2), 0);
    assert_string_equal(f->w.report.lines_missing, "the group has no commit in partition 2");
    send_at(f, 2, 1, f->now_ms);
    pass(f, 40);
    assert_int_equal(f->w.report.state, GROUP_STUCK);
}

TEST(a_new_record_with_an_old_time_has_not_waited_for_long)
{
    struct world *f = *state;

    flow(f, 100, 5);
    commit_all(f);
    pass(f, 1000);
    send_at(f, 0, 3, BEGIN - DAY_MS);
    pass(f, 10);
    assert_int_equal(f->worst, GROUP_KEEPS_UP);
}

TEST(the_lag_is_that_of_a_group_that_was_set_back_and_without_members_it_is_stuck)
{
    struct world *f = *state;

    send_orders(f, 500);
    commit_all(f);
    pass(f, 3);
    assert_int_equal(f->next[0], 500);
    f->partitions[0].commit = 0;
    f->seen.members = MEMBERS_NONE;
    pass(f, 35);
    assert_int_equal(lag_of(f, 0), 500);
    assert_int_equal(f->w.report.state, GROUP_STUCK);
    assert_string_equal(f->w.report.why, "the group has no members (consumer group billing)");
}

TEST(a_group_without_members_that_is_behind_the_place_where_the_watch_began_is_an_alarm)
{
    struct world *f = *state;

    send_orders(f, 700);
    f->partitions[0].commit = 10;
    f->next[0] = 700;
    pass(f, 60);
    assert_int_equal(f->worst, GROUP_KEEPS_UP);
    f->seen.members = MEMBERS_NONE;
    pass(f, 25);
    assert_int_equal(f->w.report.state, GROUP_SILENT);
    assert_has(f->w.report.why, "no members");
}

TEST(a_group_is_behind_the_lines_of_an_earlier_run_too)
{
    struct world *f = *state;

    send_orders(f, 500);
    f->next[0] = 500;
    f->partitions[0].commit = 0;
    pass(f, 1);
    watcher_note_journaled(&f->w, 0, 499);
    pass(f, 200);
    assert_int_equal(f->w.report.state, GROUP_SILENT);
}

TEST(a_commit_beyond_the_end_takes_nothing_even_when_the_partition_has_grown)
{
    struct world *f = *state;

    f->partitions[0].commit = 20;
    flow(f, 30, 0);
    assert_int_equal(f->next[0], 0);
    assert_int_equal(f->w.report.state, GROUP_STUCK);
    assert_has(f->w.report.why, "the commit 20 is beyond the end of partition 0");
    commit_all(f);
    pass(f, 2);
    assert_int_equal(f->next[0], 30);
    assert_int_equal(f->w.report.state, GROUP_KEEPS_UP);
}

TEST(a_group_that_does_not_exist_is_an_alarm_that_names_share_groups_and_spark)
{
    struct world *f = *state;

    f->seen.members = MEMBERS_NO_GROUP;
    pass(f, 100);
    send_orders(f, 1);
    pass(f, 15);
    assert_int_equal(f->worst, GROUP_KEEPS_UP);
    pass(f, 10);
    assert_int_equal(f->w.report.state, GROUP_STUCK);
    assert_has(f->w.report.why, "does not exist (consumer group billing); share groups and Spark");
}

TEST(trackers_may_take_minutes_for_an_order_but_must_have_members)
{
    struct world *f = *state;

    f->partitions[0].is_by_tracker = true;
    flow(f, 30, 1);
    pass(f, 50);
    assert_int_equal(f->worst, GROUP_KEEPS_UP);
    pass(f, 200);
    assert_int_equal(f->worst, GROUP_SILENT);
    f->seen.members = MEMBERS_NONE;
    pass(f, 22);
    assert_int_equal(f->w.report.state, GROUP_STUCK);
}

TEST(a_kafka_that_does_not_answer_is_an_alarm_after_a_while_also_if_no_record_waits)
{
    struct world *f = *state;

    strcpy(f->seen.error, "no DESCRIBE permission");
    pass(f, 15);
    assert_int_equal(f->worst, GROUP_KEEPS_UP);
    pass(f, 10);
    assert_string_equal(f->w.report.why, "no DESCRIBE permission");
}

/* ---- what a line says ---- */

static void take_ten(struct world *f)
{
    send_orders(f, 10);
    commit_all(f);
    pass(f, 3);
}

TEST(only_the_commit_of_a_tracker_with_a_dead_letter_topic_means_processed)
{
    static const struct {
        bool is_by_tracker;
        enum sighted_letters letters;
        bool is_taken;
        const char *doubt;
    } cases[] = {{true, LETTERS_COMPLETE, false, ""},
                 {false, LETTERS_COMPLETE, true, ""},
                 {true, LETTERS_MISSING, true, "orders-dlt does not exist"},
                 {true, LETTERS_DISABLED, true, "dlq.enabled"},
                 {false, LETTERS_DENIED, true, "may not read the dead letter topic orders-dlt"}};
    struct world *f = *state;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        f->partitions[0].is_by_tracker = cases[i].is_by_tracker;
        f->seen.letters = cases[i].letters;
        take_ten(f);
        assert_int_equal(f->next[0], f->partitions[0].end);
        assert_int_equal(f->lines[f->next[0] - 1].is_taken, cases[i].is_taken);
        assert_has(f->w.report.refusals_unknown, cases[i].doubt);
        assert_int_equal(!*f->w.report.refusals_unknown, !*cases[i].doubt);
    }
}

TEST(the_journal_of_trackers_waits_for_the_permission_to_read_their_dead_letters)
{
    struct world *f = *state;

    f->partitions[0].is_by_tracker = true;
    f->seen.letters = LETTERS_DENIED;
    take_ten(f);
    pass(f, 20);
    assert_int_equal(f->next[0], 0);
    assert_has(f->w.report.why, "orders-dlt");
    f->seen.letters = LETTERS_COMPLETE;
    pass(f, 2);
    assert_int_equal(f->next[0], 10);
}

TEST(records_from_before_the_oldest_dead_letter_are_in_doubt)
{
    struct world *f = *state;

    f->partitions[0].is_by_tracker = true;
    f->seen.letters_deleted_ms = BEGIN - DAY_MS;
    send_at(f, 0, 1, BEGIN - 2 * DAY_MS);
    take_ten(f);
    pass(f, 1);
    assert_true(f->lines[0].is_taken);
    assert_false(f->lines[1].is_taken);
    assert_has(f->w.report.refusals_unknown, "from before 2026-11-21T17:04:31Z");
}

TEST(an_old_record_of_another_program_is_in_doubt_also_if_its_commit_comes_later)
{
    struct world *f = *state;

    f->seen.letters_deleted_ms = BEGIN - DAY_MS;
    send_at(f, 0, 1, BEGIN - 2 * DAY_MS);
    pass(f, 3);
    take_ten(f);
    assert_has(f->w.report.refusals_unknown, "Kafka has deleted the dead letters");
}

TEST(a_record_that_is_as_old_as_the_oldest_dead_letter_of_another_program_is_in_doubt)
{
    struct world *f = *state;

    send_orders(f, 1);
    f->seen.letters_deleted_ms = f->now_ms;
    commit_all(f);
    pass(f, 3);
    assert_has(f->w.report.refusals_unknown, "Kafka has deleted");
}

TEST(a_dead_letter_whose_topic_may_mean_anything_counts_by_its_value)
{
    struct world *f = *state;

    send_orders(f, 1);
    LETTER(f, "order 0", H("topic", "billing-errors"), H("error", "no"));
    commit_all(f);
    pass(f, 3);
    assert_int_equal(f->lines[0].kind, ATTEMPT_REJECT);
}

TEST(a_record_that_was_sent_again_is_refused_although_its_dead_letter_names_the_first_one)
{
    struct world *f = *state;

    send_orders(f, 1);
    LETTER(f, "order 1", OURS("0"));
    commit_all(f);
    pass(f, 3);
    send_orders(f, 1);
    pass(f, 1);
    LETTER(f, "order 1", OURS("0"));
    commit_all(f);
    pass(f, 3);
    assert_int_equal(f->lines[1].kind, ATTEMPT_REJECT);
    assert_int_equal(f->lines[1].dlq_offset, 1);
}

TEST(dead_letters_of_any_dialect_count_with_their_error_and_reason)
{
    struct world *f = *state;

    LETTER(f, "", OURS("1"), H("__dlq.errors.message", "late"), H("dlq.reason", "TIMEOUT"));
    LETTER(f, "", H("kafka_original-topic", "orders"), H("kafka_original-partition", "\0\0\0\0"),
           H("kafka_original-offset", "\0\0\0\0\0\0\0\2"),
           H("kafka_exception-message", "no stock"));
    LETTER(f, "", H("dead-letter-topic", "orders"), H("dead-letter-partition", "0"),
           H("dead-letter-offset", "3"));
    LETTER(f, "order 4", H("topic_poisoned", "orders"), H("reason_poisoned", "no address"));
    take_ten(f);
    for (int i = 0; i < 10; i++)
        assert_int_equal(f->lines[i].kind, i >= 1 && i <= 4 ? ATTEMPT_REJECT : ATTEMPT_OK);
    assert_int_equal(f->lines[1].reason, RECORD_TIMEOUT);
    assert_string_equal(f->lines[2].text, "no stock");
    assert_string_equal(f->lines[4].text, "no address");
    assert_int_equal(f->lines[4].dlq_offset, 3);
    assert_has(f->w.report.refusals_unknown, "lack the original offset");
}

#define TEN_TIMES(text) text text text text text text text text text text

TEST(a_long_error_keeps_its_remark_that_the_order_may_be_booked)
{
    struct world *f = *state;

    LETTER(f, "", OURS("1"),
           H("__dlq.errors.message", TEN_TIMES(TEN_TIMES("long")) "; the order may be booked"));
    take_ten(f);
    assert_has(f->lines[1].text, "; the order may be booked");
}

TEST(an_order_may_be_booked_if_only_its_second_dead_letter_says_so)
{
    struct world *f = *state;

    LETTER(f, "", OURS("1"), H("__dlq.errors.message", "no"), H("dlq.id", "orders/0/1/billing"));
    LETTER(f, "", OURS("1"), H("__dlq.errors.message", "no"), H("dlq.id", "orders/0/1/billing"),
           H("dlq.may-be-booked", "true"));
    take_ten(f);
    assert_int_equal(f->lines[1].dlq_offset, 0);
    assert_true(f->lines[1].explanation.may_be_booked);
}

TEST(a_dead_letter_without_a_place_is_not_about_a_later_record)
{
    struct world *f = *state;

    LETTER(f, "order 4", H("error", "no stock"));
    pass(f, 10);
    take_ten(f);
    assert_int_equal(f->lines[4].kind, ATTEMPT_OK);
}

TEST(another_connector_is_blamed_only_if_the_group_is_not_named_after_a_connector)
{
    struct world *f = *state;

    LETTER(f, "", CONNECT("archive", "1"));
    LETTER(f, "", CONNECT("archive", "11"));
    take_ten(f);
    assert_int_equal(f->lines[1].kind, ATTEMPT_REJECT);
    f->w.letters.group = "connect-billing";
    f->w.must_begin = true;
    LETTER(f, "", CONNECT("billing", "12"));
    take_ten(f);
    assert_int_equal(f->lines[11].kind, ATTEMPT_OK);
    assert_int_equal(f->lines[12].kind, ATTEMPT_REJECT);
}

TEST(a_topic_with_only_the_dead_letters_of_others_is_a_doubt_until_one_is_the_groups)
{
    struct world *f = *state;

    LETTER(f, "", OURS("1"), H("__dlq.errors.group", "mail"));
    take_ten(f);
    assert_int_equal(f->lines[1].kind, ATTEMPT_OK);
    assert_has(f->w.report.refusals_unknown, "all about other topics or groups");
    LETTER(f, "", OURS("11"), H("__dlq.errors.group", "billing"));
    take_ten(f);
    assert_string_equal(f->w.report.refusals_unknown, "");
}

TEST(dead_letters_after_the_commit_are_counted_for_a_while_but_not_a_second_one_of_a_record)
{
    struct world *f = *state;

    LETTER(f, "", OURS("1"));
    take_ten(f);
    LETTER(f, "", OURS("1"));
    pass(f, 1);
    assert_int_equal(f->w.report.late_count, 0);
    LETTER(f, "", OURS("2"));
    LETTER(f, "order 3", H("error", "no stock"));
    pass(f, 1);
    f->w.must_begin = true;
    pass(f, 1);
    assert_int_equal(f->w.report.late_count, 2);
    assert_int_equal(fake_log_count(&f->log, EVENT_DEAD_LETTER_LATE), 1);
    pass(f, 900);
    assert_int_equal(f->w.report.late_count, 0);
}

TEST(records_wait_while_an_open_transaction_may_hide_their_dead_letters)
{
    struct world *f = *state;

    take_ten(f);
    f->seen.letters = LETTERS_HELD_BACK;
    take_ten(f);
    take_ten(f);
    assert_int_equal(f->next[0], 10);
    assert_has(f->w.report.lines_missing, "an open transaction in orders-dlt");
    f->seen.letters = LETTERS_ADVANCED; /* it has ended, and the next one is open */
    pass(f, 1);
    assert_int_equal(f->next[0], 20);
    f->seen.letters = LETTERS_COMPLETE;
    pass(f, 1);
    assert_int_equal(f->next[0], 30);
    assert_int_equal(f->worst, GROUP_KEEPS_UP);
}

TEST(a_record_outside_the_window_has_the_dead_letters_read_again)
{
    struct world *f = *state;
    struct message m = {.offset = 70000, .timestamp_ms = BEGIN};
    struct attempt_result r;

    LETTER(f, "", OURS("70000"));
    f->next[0] = f->partitions[0].commit = f->partitions[0].end = 70001;
    pass(f, 1);
    assert_false(watcher_answer(&f->w, &(struct attempt){.message = &m}, f->now_ms, &r));
    pass(f, 1);
    assert_true(watcher_answer(&f->w, &(struct attempt){.message = &m}, f->now_ms, &r));
    assert_int_equal(r.kind, ATTEMPT_REJECT);
}
