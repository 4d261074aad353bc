/* A watcher of trackers that defer records: the whole flow with the real rules of watching, and a
 * group that the test moves. */

#include <stdio.h>
#include <string.h>

#include "base/rng.h"
#include "base/time_units.h"
#include "support/flow_world.h"
#include "text/format.h"
#include "tracker/watch/watcher.h"

#define ROUND_MS   300
#define SETTLE_MS  3000
#define SINCE_MS   INT64_C(1795367000000)
#define SINCE      "\"since\":\"2026-11-22T17:03:20.000Z\""
#define PARTITIONS 2
#define FAR        200000 /* offsets: more than a window of dead letters has */

#define DEFERRED "\"cause\":\"deferred\""
#define LATE     "\"late\":true"

static struct world *w;

static struct group {
    struct watcher rules;
    struct sighted_partition partitions[PARTITIONS];
    enum sighted_letters letters_state;
    int64_t letters[8]; /* the offsets of their records in partition 0 */
    int64_t letters_ms[8];
    size_t letter_count, letters_read;
    int64_t round_ms;
    bool is_kafka_down;
    int64_t answered, overtaken; /* of partition 0: the last offset, and how many came too late */
    int scans;                   /* how often the dead letters were read again */
    struct strbuf text;
} g;

/* ---- what kafka/onlooker/watch.c does ---- */

static void read_letter(size_t i, bool is_new)
{
    struct text_buffer offset = format_text("%d", (int)g.letters[i]);
    const struct header headers[] = {{"__dlq.errors.topic", "orders", 6},
                                     {"__dlq.errors.partition", "0", 1},
                                     {"__dlq.errors.offset", offset.text, strlen(offset.text)}};

    watched_letters_add(&g.rules.letters,
                        &(struct message){.offset = (int64_t)i,
                                          .timestamp_ms = g.letters_ms[i],
                                          .headers = headers,
                                          .header_count = 3},
                        is_new);
}

static void run_round(void)
{
    struct sighting seen = {.at_ms = w->clock.wall,
                            .partitions = g.partitions,
                            .partition_count = PARTITIONS,
                            .members = MEMBERS_SOME,
                            .letters = g.letters_state};
    bool begins = watcher_prepare(&g.rules, w->clock.wall);

    g.scans += begins;
    if (begins)
        watched_letters_begin(&g.rules.letters, PARTITIONS);
    for (size_t i = begins ? 0 : g.letters_read; i < g.letter_count; i++)
        if (g.letters_ms[i] >= g.rules.since_ms)
            read_letter(i, i >= g.letters_read);
    g.letters_read = g.letter_count;
    if (g.is_kafka_down)
        strcpy(seen.error, "no broker answers");
    watcher_note(&g.rules, &seen);
}

static enum attempt_start start(void *self, const struct attempt *a, int64_t,
                                struct attempt_result *r)
{
    if (!watcher_answer(self, a, w->clock.wall, r))
        return ATTEMPT_FULL;
    if (r->kind != ATTEMPT_UNAVAILABLE && !a->is_late && a->message->partition == 0) {
        g.overtaken += a->message->offset < g.answered;
        g.answered = a->message->offset;
    }
    return ATTEMPT_ANSWERED;
}

static int next_result(void *, int64_t now_ms, struct attempt_result *)
{
    if (now_ms - g.round_ms >= ROUND_MS) {
        g.round_ms = now_ms;
        run_round();
    }
    return 0;
}

static void note_journaled(void *self, int32_t partition, int64_t offset)
{
    watcher_note_journaled(self, partition, offset);
}

static struct deferred_set take_finished(void *self, int32_t partition)
{
    return watcher_take_finished(self, partition);
}

static bool group_lag(void *self, int32_t partition, int64_t *offset, int64_t *end)
{
    return watcher_lag(self, partition, offset, end);
}

static const struct watch_report *report(void *self)
{
    return &((struct watcher *)self)->report;
}

static const struct deferred_error *take_error(void *self, const struct message *m)
{
    return watcher_take_error(self, m);
}

/* ---- the watcher ---- */

static int set_up(void **state)
{
    static const struct watch_port port = {note_journaled, take_finished, group_lag,
                                           report,         NULL,          take_error};

    world_set_up(state);
    w = *state;
    g = (struct group){0};
    w->source.stored = NULL; /* the witness wants dead letters of our own */
    w->processor_port = (struct processor){
        .self = &g.rules, .start = start, .next_result = next_result, .watch = &port};
    w->policy.max_buffered_bytes = 64 << 20;
    w->policy.lane.watches = true;
    w->policy.lane.processor = "watch";
    w->policy.lane.watched_group = "billing";
    w->policy.lane.ordering = LANE_ORDER_NONE;
    w->policy.lane.window = 256;
    for (int i = 0; i < PARTITIONS; i++)
        g.partitions[i].is_by_tracker = true;
    return 0;
}

static int tear_down(void **state)
{
    watcher_release(&g.rules);
    for (int i = 0; i < PARTITIONS; i++)
        deferred_set_release(&g.partitions[i].deferred);
    strbuf_release(&g.text);
    return world_tear_down(state);
}

EACH_TEST(set_up, tear_down)

static void run(int64_t ms)
{
    int64_t until_ms = w->clock.mono + ms;

    for (int turns = 0; w->clock.mono < until_ms && w->c.phase != CONSUME_DONE; turns++) {
        assert_true(turns < 100000);
        fake_clock_advance(&w->clock, consume_turn(&w->c, &(struct err){0}));
    }
}

static void begin(void)
{
    world_end(w);
    for (int i = 0; i < PARTITIONS; i++)
        w->source.partitions[i].is_ours = w->source.partitions[i].was_unknown = false;
    watcher_release(&g.rules);
    g.rules = (struct watcher){.log = &w->log_port,
                               .dlq_topic = "orders-dlq",
                               .letters = {.topic = "orders", .group = "billing"},
                               .must_begin = true};
    world_begin(w);
    w->c.env.observe = NULL; /* the witness knows only low offsets */
    fake_source_assign(&w->source, 0, PARTITIONS - 1);
    run(SETTLE_MS);
}

/* ---- the group ---- */

/* It has finished the new orders, unless the test defers them before the next round. */
static void send(int32_t partition, int count)
{
    world_add_orders(w, partition, count);
    g.partitions[partition].commit = g.partitions[partition].end += count;
}

static void skip_far(void)
{
    fake_source_skip(&w->source, 0, FAR);
    g.partitions[0].end += FAR;
    send(0, 1);
}

static void defer(int32_t partition, int64_t offset)
{
    deferred_set_change(&g.partitions[partition].deferred,
                        (struct deferred_offset){offset, SINCE_MS, 0});
}

static void finish(int32_t partition, int64_t offset)
{
    deferred_set_change(&g.partitions[partition].deferred,
                        (struct deferred_offset){offset, DEFERRED_FINISHED, 0});
}

static void write_letter(int64_t offset)
{
    g.letters[g.letter_count] = offset;
    g.letters_ms[g.letter_count++] = w->clock.wall;
}

static void begin_with_one_deferred(void)
{
    send(0, 3);
    defer(0, 1);
    begin();
}

/* ---- the journal ---- */

static size_t lines(const char *text)
{
    return fake_journal_lines(&w->journal, UINT64_MAX, text);
}

static void describe(const char *line)
{
    const char *place = strstr(line, "\"kafka_offset\":");
    const char *outcome = strstr(line, "\"outcome\":\"");
    char word[20] = "deferred";
    int offset;

    if (!outcome && !strstr(line, DEFERRED))
        return;
    if (!place || sscanf(place, "\"kafka_offset\":%d", &offset) != 1)
        return;
    if (outcome)
        sscanf(outcome, "\"outcome\":\"%19[a-z_]", word);
    strbuf_addf(&g.text, "%s%d %s%s", g.text.len ? ", " : "", offset,
                strstr(line, LATE) ? "late " : "", strstr(line, "\"taken\":true") ? "taken" : word);
}

/* Returns the lines about records: "0 processed, 1 deferred, 1 late processed". */
static const char *story(void)
{
    strbuf_reset(&g.text);
    for (size_t i = 0; i < w->journal.count; i++) {
        LOCAL_STRBUF batch = {0};
        char *rest;

        strbuf_add(&batch, w->journal.batches[i].lines, w->journal.batches[i].len);
        rest = batch.data;
        for (char *line; (line = strsep(&rest, "\n"));)
            describe(line);
    }
    return strbuf_text(&g.text);
}

static const char *metrics(void)
{
    strbuf_reset(&g.text);
    consume_write_metrics(&w->c, &g.text);
    return g.text.data;
}

#define FIRST_LINES "0 processed, 1 deferred, 2 processed"

TEST(a_watcher_defers_what_the_group_has_deferred_with_its_time_and_without_a_limit)
{
    begin_with_one_deferred();
    assert_string_equal(story(), FIRST_LINES);
    assert_int_equal(lines(DEFERRED "," SINCE), 1);
    assert_int_equal(lines("\"until\""), 0);
    assert_non_null(strstr(metrics(), "\"deferred\":{\"orders\":1,\"records\":1,"));
    assert_non_null(strstr(metrics(), "\"full\":false," SINCE "}"));
}

TEST(a_deferred_record_is_never_given_up_is_no_lag_and_makes_no_group_stuck)
{
    begin_with_one_deferred();
    run(10 * MINUTE_MS);
    assert_string_equal(story(), FIRST_LINES);
    assert_int_equal(w->sink.count, 0);
    assert_int_equal(fake_log_count(&w->log, EVENT_GROUP_STUCK), 0);
    assert_non_null(strstr(metrics(), "\"lag\":0}"));
}

TEST(a_deferred_record_gets_the_outcome_that_the_group_gives_it)
{
    static const struct {
        bool has_letter, is_reset, is_deleted;
        const char *outcome;
    } cases[] = {
        {.outcome = "processed"},
        {.has_letter = true, .outcome = "dead_lettered"},
        {.is_reset = true, .outcome = "taken"},
        {.is_deleted = true, .outcome = "taken"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        tear_down(state);
        set_up(state);
        begin_with_one_deferred();
        if (cases[i].has_letter)
            write_letter(1);
        run(SETTLE_MS);
        assert_string_equal(story(), FIRST_LINES);
        g.partitions[0].is_by_tracker = !cases[i].is_reset;
        g.partitions[0].first = cases[i].is_deleted ? 2 : 0;
        finish(0, 1);
        run(SETTLE_MS);
        assert_string_equal(story(), format_text(FIRST_LINES ", 1 late %s", cases[i].outcome).text);
        assert_int_equal(g.rules.report.late_count, 0);
        assert_null(strstr(metrics(), "\"deferred\""));
        assert_non_null(strstr(metrics(), "\"messages_retried\":0"));
    }
}

TEST(a_dead_letter_from_before_the_deferred_line_counts)
{
    write_letter(1);
    begin_with_one_deferred();
    finish(0, 1);
    run(SETTLE_MS);
    assert_string_equal(story(), FIRST_LINES ", 1 late dead_lettered");
}

TEST(the_dead_letter_of_a_record_far_behind_is_found_without_reading_all_again)
{
    begin_with_one_deferred();
    skip_far();
    run(SETTLE_MS);
    g.scans = 0;
    write_letter(1);
    finish(0, 1);
    run(SETTLE_MS);
    assert_string_equal(story(), FIRST_LINES ", 200003 processed, 1 late dead_lettered");
    assert_int_equal(g.scans, 0);
}

TEST(reading_the_dead_letters_again_leaves_out_none_of_a_deferred_record)
{
    begin_with_one_deferred();
    write_letter(1);
    finish(0, 1);
    fake_clock_advance(&w->clock, 10 * MINUTE_MS);
    g.rules.must_begin = true;
    run(SETTLE_MS);
    assert_string_equal(story(), FIRST_LINES ", 1 late dead_lettered");
}

TEST(a_commit_finishes_no_deferred_record_while_its_dead_letter_may_be_hidden)
{
    begin_with_one_deferred();
    g.letters_state = LETTERS_HELD_BACK;
    finish(0, 1);
    run(SETTLE_MS);
    assert_string_equal(story(), FIRST_LINES);
    g.letters_state = LETTERS_COMPLETE;
    write_letter(1);
    run(SETTLE_MS);
    assert_string_equal(story(), FIRST_LINES ", 1 late dead_lettered");
}

/* So the commit looks when its metadata cannot be read. */
TEST(a_position_that_goes_back_to_the_deferred_record_does_not_finish_it)
{
    begin_with_one_deferred();
    g.partitions[0].commit = 1;
    finish(0, 1);
    run(SETTLE_MS);
    assert_string_equal(story(), FIRST_LINES);
    g.partitions[0].commit = 3;
    run(SETTLE_MS);
    assert_string_equal(story(), FIRST_LINES ", 1 late processed");
}

TEST(after_a_restart_each_deferred_record_gets_one_outcome)
{
    send(0, 4);
    for (int offset = 0; offset < 3; offset++)
        defer(0, offset);
    begin();
    finish(0, 0);
    write_letter(1);
    finish(0, 1);
    send(0, 1);
    begin();
    finish(0, 2);
    run(SETTLE_MS);
    assert_string_equal(story(), "0 deferred, 1 deferred, 2 deferred, 3 processed, "
                                 "0 late processed, 1 late dead_lettered, 2 late deferred, "
                                 "4 processed, 2 late processed");
    assert_int_equal(g.rules.report.late_count, 0);
}

/* Two records have met the outage, and the third one has not been asked about yet. */
static void send_three_during_an_outage(void)
{
    begin();
    g.is_kafka_down = true;
    run(SETTLE_MS);
    send(0, 2);
    run(MINUTE_MS);
    send(0, 1);
}

TEST(a_late_dead_letter_of_the_newest_record_is_reported_after_an_outage_of_kafka)
{
    int scans;

    send_three_during_an_outage();
    scans = g.scans;
    g.is_kafka_down = false;
    run(MINUTE_MS);
    assert_string_equal(story(), "0 processed, 1 processed, 2 processed");
    write_letter(2);
    run(SETTLE_MS);
    assert_int_equal(g.rules.report.late_count, 1);
    assert_int_equal(g.scans, scans);
}

TEST(the_records_are_answered_in_their_order_whenever_kafka_is_away)
{
    struct rng rng;

    rng_seed(&rng, 1);
    begin();
    for (int step = 0; step < 300; step++) {
        if (rng_range(&rng, 0, 3) == 0)
            g.is_kafka_down = !g.is_kafka_down;
        send(0, (int)rng_range(&rng, 0, 2));
        run(rng_range(&rng, 1, step % 2 ? ROUND_MS : MINUTE_MS));
    }
    g.is_kafka_down = false;
    run(2 * MINUTE_MS);
    assert_int_equal(g.overtaken, 0);
    assert_int_equal(g.answered, g.partitions[0].end - 1);
}

TEST(each_deferred_record_gets_its_outcome_after_an_outage_of_kafka)
{
    send_three_during_an_outage();
    for (int offset = 0; offset < 3; offset++)
        defer(0, offset);
    g.is_kafka_down = false;
    run(MINUTE_MS);
    for (int offset = 0; offset < 3; offset++)
        finish(0, offset);
    run(MINUTE_MS);
    assert_string_equal(story(), "0 deferred, 1 deferred, 2 deferred, "
                                 "0 late processed, 1 late processed, 2 late processed");
}

TEST(a_drain_does_not_wait_for_a_record_that_stays_deferred)
{
    w->policy.lane.is_drain = true;
    begin_with_one_deferred();
    assert_true(consume_is_drained(&w->c));
    finish(0, 1);
    begin();
    assert_true(consume_is_drained(&w->c));
    assert_string_equal(story(), FIRST_LINES ", 1 late processed");
}

TEST(a_deferred_record_of_a_recreated_topic_is_dropped_whatever_the_new_commit_says)
{
    begin_with_one_deferred();
    fake_source_recreate(&w->source, 0);
    finish(0, 1);
    g.partitions[0].end = 0;
    defer(0, 1);
    send(0, 2);
    run(MINUTE_MS);
    assert_string_equal(story(), FIRST_LINES ", 1 late dropped, 0 processed, 1 deferred");
    assert_int_equal(w->sink.count, 0);
}

TEST(thousands_in_several_partitions_get_their_outcomes_at_once_and_in_order)
{
    LOCAL_STRBUF expected = {0};

    for (int32_t partition = 0; partition < PARTITIONS; partition++) {
        send(partition, 2000);
        for (int offset = 0; offset < 2000; offset++)
            defer(partition, offset);
    }
    begin();
    assert_int_equal(lines(DEFERRED), 4000);
    for (int offset = 0; offset < 2000; offset++) {
        finish(1, offset);
        strbuf_addf(&expected, ", %d late processed", offset);
    }
    run(2 * ROUND_MS);
    assert_int_equal(lines(LATE), 2000);
    assert_non_null(strstr(story(), expected.data));
}

/* ---- errors that the trackers send ---- */

static void hear_error(int64_t offset, int64_t later_ms, const char *text)
{
    const struct deferral *d = w->c.lane_of[0]->deferred.waitlist->all.first;

    watcher_note_error(&g.rules,
                       &(struct deferred_error){.record = {0, offset, d->timestamp_ms + later_ms},
                                                .text = text,
                                                .summary = "no \"stock\"",
                                                .until_ms = SINCE_MS + HOUR_MS});
    run(SETTLE_MS);
}

TEST(each_error_of_a_tracker_gets_one_deferred_line_even_if_it_is_the_same_again)
{
    begin_with_one_deferred();
    for (size_t count = 1; count <= 15; count++) {
        hear_error(1, 0, "answered 503");
        assert_int_equal(lines("\"error\":\"answered 503\""), count);
    }
    assert_int_equal(lines("\"until\":\"2026-11-22T18:03:20.000Z\""), 15);
    assert_int_equal(lines("no \\\"stock\\\""), 15);
    finish(0, 1);
    run(SETTLE_MS);
    assert_non_null(strstr(story(), "1 late processed"));
    assert_int_equal(lines("answered 503"), 15);
}

static void hear_doubt(void)
{
    const struct deferral *d = w->c.lane_of[0]->deferred.waitlist->all.first;

    watcher_note_error(&g.rules, &(struct deferred_error){.record = {0, 1, d->timestamp_ms},
                                                          .text = "",
                                                          .may_be_booked = true});
    run(SETTLE_MS);
}

TEST(a_doubt_without_an_error_gets_a_deferred_line)
{
    begin_with_one_deferred();
    hear_doubt();
    assert_int_equal(lines("\"may_be_booked\":true"), 1);
    assert_int_equal(lines("\"reason\""), 0);
}

TEST(a_doubt_leaves_the_last_error_as_it_is)
{
    begin_with_one_deferred();
    hear_error(1, 0, "answered 503");
    hear_doubt();
    assert_int_equal(lines("\"may_be_booked\":true"), 1);
    assert_int_equal(lines("\"error\":\"answered 503\""), 2);
}

TEST(an_error_about_the_record_of_a_former_topic_gets_no_line)
{
    begin_with_one_deferred();
    hear_error(1, -DAY_MS, "answered 503");
    assert_int_equal(lines(DEFERRED), 1);
}

TEST(only_the_errors_of_unfinished_records_stay_in_memory)
{
    begin_with_one_deferred();
    for (int64_t offset = 0; offset < 4; offset++)
        hear_error(offset, 0, "answered 503");
    assert_int_equal(g.rules.errors.by_place.count, 2); /* one is deferred, one not committed */
    finish(0, 1);
    send(0, 1);
    run(SETTLE_MS);
    assert_int_equal(g.rules.errors.bytes, 0);
}

/* ---- a busy group ---- */

TEST(one_reading_of_the_dead_letters_moves_the_windows_of_all_partitions)
{
    begin_with_one_deferred();
    g.scans = 0;
    for (int step = 0; step < 12; step++) { /* a window has ten such steps */
        for (int32_t partition = 0; partition < PARTITIONS; partition++) {
            fake_source_skip(&w->source, partition, 5000);
            g.partitions[partition].end += 5000;
            send(partition, 1);
            run(SETTLE_MS);
        }
    }
    assert_int_equal(lines("\"outcome\":\"processed\""), 26);
    assert_int_equal(g.scans, 1);
}
