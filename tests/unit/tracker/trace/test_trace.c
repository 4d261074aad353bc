#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/time_units.h"
#include "record/lines/journal_line.h"
#include "support/fake_clock.h"
#include "support/fake_cluster.h"
#include "support/fake_journal.h"
#include "support/fake_log.h"
#include "support/test.h"
#include "tracker/trace/trace.h"

#define TURN_MS 100
#define SOON_MS 3000 /* one round of the survey, and the turns that follow it */
#define LIST_MS (SURVEY_LIST_MS + SOON_MS)

#define ORDER(id) "{\"id\":\"" id "\"}"

/* A trace of the topic `orders`, whose ids are at `id`. */
static struct world {
    struct fake_cluster kafka;
    struct fake_topic *orders;
    struct fake_journal journal;
    struct fake_log log;
    struct fake_clock time;
    struct trace_settings settings;
    enum lane_payload payload;
    bool has_schemas;

    struct cluster cluster_port;
    struct journal_port journal_port;
    struct log log_port;
    struct clock clock_port;
    struct trace trace;
    bool is_running;
    struct strbuf text;
} w;

static struct trace_topic *set_topic(const char *name, enum topic_role role)
{
    return trace_settings_add(&w.settings, name, role, "test");
}

static int set_up(void **)
{
    w = (struct world){.time = {.wall = 1800000000000, .mono = 1000}};
    w.orders = fake_cluster_topic(&w.kafka, "orders", 1);
    mem_replace((char **)&set_topic("orders", TOPIC_ORDERS)->paths[ORDER_PATH_ID], "id");
    w.cluster_port = fake_cluster_port(&w.kafka);
    w.journal_port = fake_journal_port(&w.journal);
    w.log_port = fake_log_port(&w.log);
    w.clock_port = fake_clock_port(&w.time);
    return 0;
}

static void stop(void)
{
    if (w.is_running)
        assert_true(trace_release(&w.trace));
    w.is_running = false;
    for (size_t i = 0; i < w.kafka.topic_count; i++)
        for (int k = 0; k < FAKE_CLUSTER_PARTITIONS; k++)
            w.kafka.topics[i].partitions[k].is_started = false;
}

static int tear_down(void **)
{
    stop();
    fake_journal_release(&w.journal);
    fake_log_release(&w.log);
    trace_settings_release(&w.settings);
    strbuf_release(&w.text);
    return 0;
}

EACH_TEST(set_up, tear_down)

/* ---- Running ---- */

static void each_line(void (*take)(void *ctx, const struct journal_line *line), void *ctx)
{
    for (size_t i = 0; i < w.journal.count; i++) {
        const char *text = w.journal.batches[i].lines;

        for (const char *end; (end = strchr(text, '\n')); text = end + 1) {
            struct journal_line line;

            assert_int_equal(journal_line_parse(&line, text, (size_t)(end - text)), 0);
            take(ctx, &line);
        }
    }
}

static void recover_line(void *checkpoint, const struct journal_line *line)
{
    char topic[64];

    if (line->kind == JOURNAL_STATE)
        return;
    scan_text(&line->topic, topic, sizeof(topic));
    checkpoint_apply(checkpoint_find(checkpoint, topic, line->partition), line);
}

static bool find_schemas(void *, struct message *)
{
    return w.has_schemas;
}

/* After a crash the positions come from the lines, and otherwise from the marks. */
static void start(bool is_after_crash)
{
    struct checkpoint found = {.groups = w.journal.groups ? mem_strdup(w.journal.groups) : NULL};

    stop();
    found.old_topics = w.journal.old_topics ? mem_strdup(w.journal.old_topics) : NULL;
    if (is_after_crash)
        each_line(recover_line, &found);
    for (size_t i = 0; i < w.journal.count && !is_after_crash; i++)
        checkpoint_advance(&found, NULL, w.journal.batches[i].marks,
                           w.journal.batches[i].mark_count);
    trace_init(&w.trace, &(struct trace_options){
                             .settings = &w.settings,
                             .journaled = &found,
                             .cluster = &w.cluster_port,
                             .journal = &w.journal_port,
                             .clock = &w.clock_port,
                             .log = &w.log_port,
                             .recorder = {.payload = w.payload,
                                          .max_message_bytes = 100,
                                          .find_schemas = find_schemas},
                             .max_buffered_bytes = 1 << 20,
                             .metrics_interval_ms = 10000,
                             .is_without_thread = true,
                         });
    w.is_running = true;
    checkpoint_release(&found);
}

static void run(int64_t ms)
{
    if (!w.is_running)
        start(false);
    for (; ms > 0; ms -= TURN_MS) {
        assert_true(trace_turn(&w.trace, NULL) >= 0);
        fake_journal_sync(&w.journal);
        fake_clock_advance(&w.time, TURN_MS);
    }
}

static void send(const char *value)
{
    fake_cluster_send(&w.kafka, w.orders, 0, value);
}

static struct fake_group *service(const char *name, int64_t commit)
{
    struct fake_group *g = fake_cluster_group(&w.kafka, name);

    g->commit = (struct cluster_place){"orders", 0, .offset = commit};
    return g;
}

/* ---- Looking ---- */

static void describe_line(void *out, const struct journal_line *line)
{
    char id[ORDER_ID_SIZE] = "?";

    if (line->order_id.kind == JSON_STRING)
        scan_text(&line->order_id, id, sizeof(id));
    if (line->kind == JOURNAL_MESSAGE)
        strbuf_addf(out, " %s%.*s", id, (int)line->epoch, "'''");
    else if (line->kind == JOURNAL_GAP)
        strbuf_addf(out, " gap%d-%d", (int)line->gap_from, (int)line->gap_to);
    else if (line->kind == JOURNAL_REPLAY)
        strbuf_adds(out, " |");
}

/* The ids of all records in the journal, with a ' for each epoch, and | where a new one begins. */
static const char *story(void)
{
    strbuf_reset(&w.text);
    each_line(describe_line, &w.text);
    return w.text.len > 0 ? w.text.data + 1 : "";
}

static size_t lines(const char *text)
{
    return fake_journal_lines(&w.journal, UINT64_MAX, text);
}

/* Returns the last line that has `text`, or "". */
static const char *last_line(const char *text)
{
    strbuf_reset(&w.text);
    for (size_t i = 0; i < w.journal.count; i++) {
        const char *line = w.journal.batches[i].lines;

        for (const char *end; (end = strchr(line, '\n')); line = end + 1) {
            if (!memmem(line, (size_t)(end - line), text, strlen(text)))
                continue;
            strbuf_reset(&w.text);
            strbuf_add(&w.text, line, (size_t)(end - line));
        }
    }
    return strbuf_text(&w.text);
}

#define assert_last_has(line, text)                         \
    do {                                                    \
        if (!strstr(last_line(line), text))                 \
            fail_msg("no %s in %s", text, last_line(line)); \
    } while (0)

/* ---- Each record once ---- */

TEST(each_record_gets_one_line_across_stops_crashes_and_doubts)
{
    send(ORDER("a"));
    run(SOON_MS);
    send(ORDER("b"));
    start(false);
    run(SOON_MS);
    start(true);
    send(ORDER("c"));
    run(SOON_MS);
    w.orders->partitions[0].is_in_doubt = true;
    send(ORDER("d"));
    run(3 * TURN_MS);
    assert_string_equal(story(), "a b c d");
    assert_true(w.trace.is_caught_up);
}

/* A line has only the record's timestamp, which the state file may be unable to hold. */
TEST(after_a_crash_the_journal_gets_the_hash_of_the_last_record_again)
{
    size_t before;
    uint64_t hash = 0;

    send(ORDER("a"));
    service("mail", 0);
    run(SOON_MS);
    before = w.journal.count;
    start(true);
    run(SOON_MS);
    for (size_t i = before; i < w.journal.count; i++)
        hash |= w.journal.batches[i].mark_count > 0 ? w.journal.batches[i].marks[0].hash : 0;
    assert_true(hash != 0);
}

TEST(a_recreated_topic_is_read_from_its_start_whatever_its_size_and_whoever_notices)
{
    static const char *const values[] = {ORDER("x"), ORDER("y"), ORDER("z")};
    static const char *const stories[] = {"a b | e'", "a b | x' e'", "a b | x' y' e'",
                                          "a b | x' y' z' e'"};

    for (int how = 0; how < 3 * 4; how++) {
        send(ORDER("a"));
        send(ORDER("b"));
        run(SOON_MS);
        fake_cluster_recreate(w.orders);
        for (int i = 0; i < how % 4; i++)
            send(values[i]);
        if (how / 4 > 0)
            start(how / 4 == 2);
        run(SOON_MS);
        send(ORDER("e"));
        run(SOON_MS);
        start(true);
        run(SOON_MS);
        assert_string_equal(story(), stories[how % 4]);
        assert_int_equal(fake_log_count(&w.log, EVENT_TOPIC_RECREATED), 1);
        tear_down(NULL);
        set_up(NULL);
    }
}

TEST(a_new_topic_with_a_marker_at_the_last_offset_is_noticed_but_compaction_is_no_new_topic)
{
    struct fake_records *p = &w.orders->partitions[0];

    send(ORDER("a"));
    send(ORDER("b"));
    run(SOON_MS);
    p->records[1].topic = NULL;
    send(ORDER("c"));
    start(false);
    run(SOON_MS);
    assert_string_equal(story(), "a b c");
    fake_cluster_recreate(w.orders);
    send(ORDER("x"));
    p->high = 3;
    send(ORDER("y"));
    start(false);
    run(SOON_MS);
    assert_string_equal(story(), "a b c | x' y'");
}

TEST(a_topic_that_is_missing_for_a_moment_is_not_read_again)
{
    send(ORDER("a"));
    run(SOON_MS);
    w.orders->partition_count = 0;
    run(LIST_MS);
    assert_last_has("trace.topics", "\"problem\":\"it does not exist\"");
    w.orders->partition_count = 1;
    send(ORDER("b"));
    run(LIST_MS);
    assert_string_equal(story(), "a b");
    assert_null(strstr(last_line("trace.topics"), "problem"));
}

TEST(only_deleted_offsets_that_were_never_read_are_a_gap)
{
    struct fake_records *p = &w.orders->partitions[0];

    p->low = p->high = 2;
    send(ORDER("a"));
    p->high++; /* the marker of a transaction */
    run(SOON_MS);
    p->low = p->high;
    p->is_in_doubt = true;
    send(ORDER("b"));
    run(SOON_MS);
    send(ORDER("lost"));
    p->low = p->high;
    send(ORDER("c"));
    run(SOON_MS);
    assert_string_equal(story(), "a b gap5-6 c");
    assert_int_equal(fake_log_count(&w.log, EVENT_OFFSETS_EXPIRED), 1);
}

TEST(a_new_partition_is_read)
{
    run(SOON_MS);
    w.orders->partition_count = 2;
    fake_cluster_send(&w.kafka, w.orders, 1, ORDER("a"));
    run(LIST_MS);
    assert_string_equal(story(), "a");
}

TEST(reading_waits_for_a_blocked_or_slow_journal_and_a_failed_one_ends_it)
{
    struct err e;

    run(SOON_MS);
    w.journal.state = JOURNAL_BLOCKED;
    send(ORDER("a"));
    run(LIST_MS);
    assert_string_equal(story(), "");
    assert_false(w.orders->partitions[0].is_started);
    w.journal.state = JOURNAL_RUNNING;
    w.journal.extra_bytes = 1 << 20;
    run(SOON_MS);
    assert_string_equal(story(), "");
    w.journal.extra_bytes = 0;
    run(SOON_MS);
    assert_string_equal(story(), "a");
    assert_int_equal(fake_log_count(&w.log, EVENT_JOURNAL_UNBLOCKED), 1);
    w.journal.state = JOURNAL_FAILED;
    assert_int_equal(trace_turn(&w.trace, &e), -1);
}

TEST(the_trace_has_not_caught_up_before_its_lines_are_durable)
{
    w.journal.is_manual = true;
    send(ORDER("a"));
    start(false);
    for (int i = 0; i < 10; i++)
        trace_turn(&w.trace, NULL);
    assert_string_equal(story(), "a");
    assert_false(w.trace.is_caught_up);
    run(2 * TURN_MS);
    assert_true(w.trace.is_caught_up);
}

/* ---- What a line says ---- */

TEST(a_record_that_cannot_be_read_gets_its_line_and_a_tombstone_the_id_of_its_key)
{
    static char large[102];
    struct message *m;

    memset(large, 'x', sizeof(large) - 1);
    w.payload = LANE_PAYLOAD_FAILURES;
    send(ORDER("a"));
    send("no JSON");
    send(large);
    m = fake_cluster_send(&w.kafka, w.orders, 0, NULL);
    m->key = "b";
    m->key_len = 1;
    run(SOON_MS);
    assert_string_equal(story(), "a ? ? b");
    assert_int_equal(lines("\"error\""), 2);
    assert_int_equal(lines("raw_message"), 1);
    assert_int_equal(lines("\"order_status\":\"orders\""), 4);
}

TEST(the_id_may_be_in_a_header)
{
    static const struct header id[] = {{"order", "a", 1}};

    mem_replace((char **)&w.settings.topics[0].paths[ORDER_PATH_ID], "header:order");
    send("{}");
    w.orders->partitions[0].records[0].headers = id;
    w.orders->partitions[0].records[0].header_count = 1;
    run(SOON_MS);
    assert_string_equal(story(), "a");
}

TEST(an_avro_record_waits_for_its_schema_while_other_topics_are_read)
{
    struct fake_topic *avro = fake_cluster_topic(&w.kafka, "payments", 1);

    set_topic("payments", TOPIC_ORDERS)->format = ORDER_AVRO;
    fake_cluster_send(&w.kafka, avro, 0, "x");
    send(ORDER("a"));
    run(LIST_MS);
    assert_string_equal(story(), "a");
    assert_false(w.trace.is_caught_up);
    w.has_schemas = true;
    run(SOON_MS);
    assert_string_equal(story(), "a ?");
}

TEST(a_copy_is_read_as_its_origin_says_and_a_foreign_one_leaves_no_data)
{
    static const struct header paid[] = {{"__connect.errors.topic", "payments", 8}};
    static const struct header foreign[] = {{"__connect.errors.topic", "salaries", 8}};
    struct fake_topic *letters;

    fake_cluster_topic(&w.kafka, "payments", 1);
    letters = fake_cluster_topic(&w.kafka, "refused", 1);
    mem_replace((char **)&set_topic("payments", TOPIC_ORDERS)->paths[ORDER_PATH_ID], "order");
    set_topic("refused", TOPIC_DEAD_LETTER);
    fake_cluster_send(&w.kafka, letters, 0, "{\"id\":\"payment\",\"order\":\"a\"}");
    fake_cluster_send(&w.kafka, letters, 0, ORDER("secret"));
    fake_cluster_send(&w.kafka, letters, 0, "{\"order\":\"b\"}");
    for (int i = 0; i < 2; i++) {
        letters->partitions[0].records[i].headers = i == 0 ? paid : foreign;
        letters->partitions[0].records[i].header_count = 1;
    }
    run(SOON_MS);
    assert_string_equal(story(), "a ? b");
    assert_int_equal(lines("trace.copy"), 3);
    assert_int_equal(lines("secret"), 0);
}

TEST(a_copy_that_only_may_belong_to_another_topic_is_read_like_any_other)
{
    struct fake_topic *letters = fake_cluster_topic(&w.kafka, "orders-dlq", 1);

    fake_cluster_send(&w.kafka, letters, 0,
                      "{\"error\":\"no\",\"topic\":\"errors\",\"payload\":" ORDER("a") "}");
    fake_cluster_send(&w.kafka, letters, 0,
                      "{\"error\":\"no\",\"sourceTopic\":\"pay\",\"payload\":" ORDER("b") "}");
    run(SOON_MS);
    assert_string_equal(story(), "a ?");
    assert_int_equal(lines("\"topic\":\"errors\",\"error\""), 0);
    assert_int_equal(lines("\"foreign\":true"), 1);
}

TEST(a_dead_letter_with_an_old_timestamp_is_known_to_be_new_only_if_the_trace_saw_it_come)
{
    struct fake_topic *letters = fake_cluster_topic(&w.kafka, "orders-dlq", 1);

    fake_cluster_send(&w.kafka, letters, 0, ORDER("old"));
    run(LIST_MS);
    fake_cluster_send(&w.kafka, letters, 0, ORDER("usual"))->timestamp_ms = w.time.wall;
    fake_cluster_send(&w.kafka, letters, 0, ORDER("late"));
    run(SOON_MS);
    assert_int_equal(lines("written_after_ms"), 1);
    assert_last_has("\"late\"", "\"written_after_ms\":180000001");
}

/* ---- Topics ---- */

TEST(a_dead_letter_topic_is_taken_up_although_its_name_has_two_traced_topics)
{
    struct fake_topic *first = w.orders;

    *first = (struct fake_topic){.name = "error.orders.payments", .partition_count = 1};
    w.orders = fake_cluster_topic(&w.kafka, "orders", 1);
    fake_cluster_topic(&w.kafka, "orders.payments.dlq", 1);
    fake_cluster_topic(&w.kafka, "payments", 1);
    set_topic("payments", TOPIC_ORDERS);
    run(SOON_MS);
    assert_last_has("trace.topics",
                    "{\"name\":\"error.orders.payments\",\"role\":\"dead_letter\",\"source\":"
                    "\"orders\",\"service\":\"payments\"},"
                    "{\"name\":\"orders.payments.dlq\",\"role\":\"dead_letter\"}");
}

TEST(a_topic_that_may_not_be_read_is_named_once_and_left_out_until_it_may)
{
    struct fake_topic *payments = fake_cluster_topic(&w.kafka, "payments", 1);

    set_topic("payments", TOPIC_ORDERS)->format = ORDER_BYTES;
    fake_cluster_send(&w.kafka, payments, 0, "x");
    send(ORDER("a"));
    payments->is_hidden = payments->is_denied = true;
    run(LIST_MS);
    assert_true(w.trace.is_caught_up);
    assert_last_has("trace.topics", "no DESCRIBE");
    payments->is_hidden = false;
    run(3 * LIST_MS);
    assert_last_has("trace.topics", "has no READ permission");
    assert_int_equal(fake_log_count(&w.log, EVENT_TRACE_TOPIC_UNREADABLE), 2);
    assert_int_equal(trace_lag(&w.trace), 0);
    payments->is_denied = false;
    run(LIST_MS);
    assert_string_equal(story(), "a ?");
    assert_null(strstr(last_line("trace.topics"), "problem"));
}

TEST(only_a_name_that_leaves_no_doubt_makes_a_topic_one_of_copies)
{
    static const char *const names[] = {"orders-archive", "orders-archive-dlt", "orders-dlq",
                                        "orders-failed",  "orders-retry-1",     "orders.DLT"};

    trace_names_add(&w.settings.ignore_topics, "*-dlq", 5);
    run(SOON_MS);
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        fake_cluster_topic(&w.kafka, names[i], 1);
    run(3 * LIST_MS);
    assert_last_has("trace.topics",
                    "{\"name\":\"orders-failed\"}]},"
                    "{\"name\":\"orders-retry-1\",\"role\":\"retry\",\"source\":\"orders\"},"
                    "{\"name\":\"orders.DLT\",\"role\":\"dead_letter\",\"source\":\"orders\"}]");
    assert_int_equal(fake_log_count(&w.log, EVENT_TRACE_TOPIC_FOUND), 3);
}

TEST(a_new_topic_is_listed_if_it_is_named_like_a_traced_one_or_a_service_reads_it)
{
    struct fake_group *mail = service("mail", 0);
    struct fake_topic *second;

    fake_cluster_topic(&w.kafka, "orders.old", 1);
    mail->other_commit = (struct cluster_place){"orders.old", 0, .offset = 0};
    run(SOON_MS);
    assert_null(strstr(last_line("trace.topics"), "new_topics"));
    second = fake_cluster_topic(&w.kafka, "orders.v2", 1);
    fake_cluster_topic(&w.kafka, "parcels", 1);
    fake_cluster_topic(&w.kafka, "weather", 1);
    fake_cluster_group(&w.kafka, "other")->commit =
        (struct cluster_place){"weather", 0, .offset = 0};
    run(LIST_MS);
    assert_last_has("trace.topics", "\"new_topics\":[{\"name\":\"orders.v2\"}]");
    mail->other_commit.topic = "parcels";
    second->partition_count = 0;
    run(LIST_MS);
    assert_last_has("trace.topics", "\"new_topics\":[{\"name\":\"parcels\",\"service\":\"mail\"}]");
}

TEST(a_topic_that_was_empty_at_discovery_is_listed_when_it_fills_and_a_service_reads_it)
{
    struct fake_topic *unread = fake_cluster_topic(&w.kafka, "orders.v2", 1);
    struct fake_topic *returns = fake_cluster_topic(&w.kafka, "returns", 1);
    struct fake_group *mail = service("mail", 0);

    trace_names_split(&w.settings.empty_topics, "returns, orders.v2");
    returns->partitions[0].low = returns->partitions[0].high = 2; /* by retention */
    mail->other_commit = (struct cluster_place){"returns", 0, .offset = 2};
    fake_cluster_send(&w.kafka, unread, 0, ORDER("a"));
    run(LIST_MS);
    assert_null(strstr(last_line("trace.topics"), "new_topics"));
    fake_cluster_send(&w.kafka, returns, 0, ORDER("a"));
    run(SOON_MS);
    assert_last_has("trace.topics", "[{\"name\":\"returns\",\"service\":\"mail\"}]");
    stop();
    run(SOON_MS);
    assert_last_has("trace.topics", "[{\"name\":\"returns\",\"service\":\"mail\"}]");
    stop();
    trace_names_split(&w.settings.ignore_topics, "returns");
    run(SOON_MS);
    assert_null(strstr(last_line("trace.topics"), "new_topics"));
}

TEST(a_topic_that_was_empty_is_also_listed_if_its_reader_reads_nothing_else)
{
    struct fake_topic *parcels = fake_cluster_topic(&w.kafka, "parcels", 1);

    trace_names_split(&w.settings.empty_topics, "parcels");
    fake_cluster_group(&w.kafka, "mail")->commit =
        (struct cluster_place){"parcels", 0, .offset = 0};
    run(LIST_MS);
    assert_null(strstr(last_line("trace.topics"), "new_topics"));
    fake_cluster_send(&w.kafka, parcels, 0, ORDER("a"));
    run(LIST_MS);
    assert_last_has("trace.topics", "[{\"name\":\"parcels\",\"service\":\"mail\"}]");
    assert_int_equal(lines("trace.group"), 0);
}

TEST(a_restart_neither_forgets_a_new_topic_nor_misses_one)
{
    fake_cluster_topic(&w.kafka, "orders.old", 1);
    run(SOON_MS);
    fake_cluster_topic(&w.kafka, "orders.v2", 1);
    run(LIST_MS);
    stop();
    fake_cluster_topic(&w.kafka, "orders3", 1);
    run(SOON_MS);
    assert_last_has("trace.topics", "[{\"name\":\"orders.v2\"},{\"name\":\"orders3\"}]");
    stop();
    trace_names_split(&w.settings.ignore_topics, "orders3");
    set_topic("orders.v2", TOPIC_ORDERS);
    run(SOON_MS);
    assert_null(strstr(last_line("trace.topics"), "new_topics"));
}

TEST(the_list_of_topics_has_the_settings_about_clocks)
{
    w.settings.tolerates_skew = true;
    mem_replace(&w.settings.topics[0].follows, "carts");
    run(SOON_MS);
    assert_last_has("trace.topics", "\"follows\":\"carts\",\"tolerate_skew\":true");
}

TEST(a_topic_without_confirmed_statuses_of_its_own_is_listed_with_those_of_the_others)
{
    struct confirmed_statuses *entry = array_add(&w.settings.confirmed);

    entry->topic = mem_strdup("former");
    trace_names_split(&entry->names, "created, paid");
    run(SOON_MS);
    assert_last_has("trace.topics", "\"confirmed_statuses\":[\"created\",\"paid\"]");
}

TEST(a_dead_letter_behind_an_open_transaction_is_waited_for_and_not_forgotten)
{
    struct fake_topic *letters = fake_cluster_topic(&w.kafka, "orders-dlt", 1);

    fake_cluster_send(&w.kafka, letters, 0, ORDER("a"));
    letters->partitions[0].open_from = letters->partitions[0].high++;
    fake_cluster_send(&w.kafka, letters, 0, ORDER("b"));
    run(SOON_MS);
    assert_false(w.trace.is_caught_up);
    run(TRACE_PATIENCE_MS);
    assert_true(w.trace.is_caught_up);
    assert_last_has("trace.topics", "an open transaction");
    letters->partitions[0].open_from = 0;
    run(SOON_MS);
    assert_string_equal(story(), "a b");
    assert_null(strstr(last_line("trace.topics"), "problem"));
}

TEST(a_running_trace_reports_a_transaction_in_its_metrics_and_journals_only_a_long_one)
{
    struct fake_topic *letters = fake_cluster_topic(&w.kafka, "orders-dlt", 1);
    LOCAL_STRBUF metrics = {0};

    fake_cluster_send(&w.kafka, letters, 0, ORDER("a"));
    run(TRACE_PATIENCE_MS);
    assert_true(w.trace.is_caught_up);
    letters->partitions[0].open_from = letters->partitions[0].high++;
    fake_cluster_send(&w.kafka, letters, 0, ORDER("b"));
    run(30000);
    trace_write_metrics(&w.trace, &metrics);
    assert_non_null(strstr(metrics.data, "\"open_transaction\":{\"topic\":\"orders-dlt\""));
    assert_non_null(strstr(metrics.data, "\"partitions\":1,\"records\":2}"));
    assert_int_equal(lines("an open transaction"), 0);
    run(40000);
    assert_last_has("trace.topics", "an open transaction");
}

/* ---- Groups ---- */

TEST(a_group_gets_a_line_when_it_changes_and_in_each_new_file)
{
    struct fake_group *mail = service("mail", 0);

    run(LIST_MS);
    assert_int_equal(lines("trace.group"), 1);
    send(ORDER("a"));
    mail->commit.offset = 1;
    run(SOON_MS);
    assert_last_has("trace.group", "\"commits\":[1],\"first\":[0],\"end\":[1]");
    mail->member_count = 2;
    run(SOON_MS);
    assert_last_has("trace.group", "\"members\":2");
    w.journal.file_number++;
    run(TURN_MS);
    assert_int_equal(lines("trace.group"), 4);
    assert_int_equal(lines("trace.topics"), 2);
}

TEST(a_line_has_the_position_and_the_deferred_offsets_only_while_there_are_some)
{
    struct fake_group *billing = service("billing", 0);

    send(ORDER("a"));
    send(ORDER("b"));
    billing->commit.deferred = "AA";
    billing->commit.next = 2;
    run(LIST_MS);
    billing->commit.deferred = "A";
    run(SOON_MS);
    assert_last_has("trace.group", "\"commits\":[0],\"first\":[0],\"end\":[2],"
                                   "\"positions\":[2],\"deferred\":[\"A\"]}");
    billing->is_denied = true; /* so the next run knows them only from the state file */
    start(false);
    run(LIST_MS);
    assert_last_has("trace.group", "\"denied\":true");
    assert_last_has("trace.group", "\"positions\":[2],\"deferred\":[\"A\"]}");
    billing->is_denied = false;
    billing->commit = (struct cluster_place){"orders", 0, .offset = 2};
    run(SURVEY_OTHER_MS + SOON_MS);
    assert_last_has("trace.group", "\"commits\":[2],\"first\":[0],\"end\":[2]}");
}

TEST(with_thousands_of_deferred_offsets_only_new_commits_wait_for_their_line)
{
    static char word[4000];
    struct fake_group *billing = service("billing", 0);
    size_t before;

    memset(word, 'A', sizeof(word) - 1);
    billing->commit.deferred = word;
    billing->commit.next = 5000;
    run(LIST_MS);
    before = lines("trace.group");
    for (int s = 0; s < 60; s++) {
        billing->commit.next++;
        run(1000);
    }
    assert_in_range(lines("trace.group") - before, 3, 4);
    run(15000 + SOON_MS);
    assert_last_has("trace.group", "\"positions\":[5060]");
    billing->commit.next++;
    billing->member_count = 2;
    run(SOON_MS);
    assert_last_has("trace.group", "\"members\":2");
}

TEST(only_services_are_asked_often_and_ignored_groups_never)
{
    struct fake_group *console = service("console-1", 0);
    struct fake_group *mail = service("mail", 0);
    struct fake_group *other = service("other", 0);

    other->commit.topic = "logs";
    other->member_count = 1;
    trace_names_add(&w.settings.ignore_groups, "console-*", 9);
    run(2 * SURVEY_OTHER_MS - SOON_MS);
    assert_int_equal(console->questions, 0);
    assert_int_equal(other->questions, 2);
    assert_true(mail->questions > 50);
    assert_int_equal(lines("trace.group"), 1);
    other->commit.topic = "orders";
    run(SURVEY_OTHER_MS);
    assert_last_has("trace.group", "\"name\":\"other\",\"members\":1");
}

TEST(a_new_group_is_a_service_as_soon_as_it_has_partitions)
{
    struct fake_group *g;

    run(SOON_MS);
    g = fake_cluster_group(&w.kafka, "new");
    g->member_count = 1;
    run(2 * SOON_MS);
    g->assigned = (struct cluster_place){"orders", 0, .offset = -1};
    run(SOON_MS);
    assert_last_has("trace.group", "\"commits\":[null]");
}

TEST(members_that_kafka_does_not_tell_are_unknown_and_not_none)
{
    struct fake_group *modern = service("modern", 0);
    struct fake_group *streams = service("streams", 0);
    struct fake_group *revoked = service("watched", 0);

    modern->member_count = revoked->member_count = 1;
    modern->hides_members = streams->is_unlisted = true;
    trace_names_add(&w.settings.groups, "streams", 7);
    run(SOON_MS);
    revoked->is_denied = true;
    run(3 * SURVEY_OTHER_MS);
    assert_last_has("\"modern\"", "\"members\":null");
    assert_last_has("\"streams\"", "\"members\":null");
    assert_last_has("\"watched\"", "\"members\":null,\"denied\":true");
    assert_int_equal(fake_log_count(&w.log, EVENT_TRACE_GROUP_DENIED), 1);
    revoked->is_denied = false;
    run(3 * SURVEY_OTHER_MS);
    assert_last_has("\"watched\"", "\"members\":1,\"topics\"");
}

TEST(a_service_stays_for_a_week_when_kafka_expires_it_also_across_restarts)
{
    struct fake_group *mail = service("mail", 1);

    send(ORDER("a"));
    send(ORDER("b"));
    mail->member_count = 1;
    run(SOON_MS);
    *mail = (struct fake_group){.name = "mail", .is_unlisted = true};
    w.orders->partitions[0].low = 2;
    fake_clock_advance(&w.time, 6 * DAY_MS);
    start(true);
    run(SOON_MS);
    assert_last_has("trace.group",
                    "\"members\":0,\"topics\":[{\"name\":\"orders\",\"first_seen_ms\""
                    ":1800000000000,\"commits\":[1],\"first\":[2]");
    fake_clock_advance(&w.time, 2 * DAY_MS);
    start(false);
    run(SOON_MS);
    assert_last_has("trace.group", "\"retired\":\"deleted\"");
    run(2 * SURVEY_OTHER_MS);
    assert_int_equal(w.trace.groups.list.count, 0);
    assert_int_equal(lines("retired"), 1);
}

TEST(thousands_of_other_groups_are_asked_in_turn_and_not_again_for_a_blocked_journal)
{
    static char names[FAKE_CLUSTER_GROUPS][8];
    int questions = 0;

    for (int i = 0; i < FAKE_CLUSTER_GROUPS; i++) {
        snprintf(names[i], sizeof(names[i]), "g%03d", i);
        service(names[i], 0)->commit.topic = "logs";
    }
    run(2 * SURVEY_OTHER_MS);
    w.journal.state = JOURNAL_BLOCKED;
    run(SURVEY_OTHER_MS);
    w.journal.state = JOURNAL_RUNNING;
    for (int i = 0; i < FAKE_CLUSTER_GROUPS; i++)
        questions += w.kafka.groups[i].questions - 1;
    assert_in_range(questions, 100,
                    2 * SURVEY_OTHER_MS / TRACE_SURVEY_MS * SURVEY_OTHERS_IN_A_ROUND);
    w.kafka.groups[0].commit.topic = w.kafka.groups[FAKE_CLUSTER_GROUPS - 1].commit.topic =
        "orders";
    run(FAKE_CLUSTER_GROUPS / SURVEY_OTHERS_IN_A_ROUND * TRACE_SURVEY_MS + SOON_MS);
    assert_int_equal(lines("trace.group"), 2);
}

TEST(a_key_that_the_settings_ignore_does_not_become_an_order)
{
    struct message *m = fake_cluster_send(&w.kafka, w.orders, 0, "{\"signedUp\":true}");

    m->key = "140";
    m->key_len = 3;
    w.settings.topics[0].ignore_key = true;
    run(SOON_MS);
    assert_last_has("trace.record", "\"order_id\":\"\"");
}

/* ---- Groups that are no services any more ---- */

#define OLD "anonymous.6513270e-269e-4d37-b2a7-4de452e6b438"
#define NEW "anonymous.d23f0824-128b-4f33-8c5c-7fd0a6a3a450"

TEST(a_group_that_somebody_deletes_is_retired_until_it_comes_back)
{
    struct fake_group *mail = service("mail", 0);
    int questions;

    send(ORDER("a"));
    run(SOON_MS);
    mail->commit.offset = 1;
    run(SOON_MS);
    fake_clock_advance(&w.time, 5 * DAY_MS);
    run(SOON_MS);
    assert_int_equal(lines("retired"), 0);
    *mail = (struct fake_group){.name = "mail", .is_unlisted = true};
    run(SOON_MS);
    assert_last_has("trace.group", "\"retired\":\"deleted\"");
    questions = mail->questions;
    start(true);
    run(3 * SURVEY_OTHER_MS);
    assert_last_has("trace.group", "\"retired\":\"deleted\"");
    assert_int_equal(mail->questions, questions);
    *mail = (struct fake_group){.name = "mail", .commit = {.topic = "orders"}};
    run(SOON_MS);
    assert_null(strstr(last_line("trace.group"), "retired"));
}

TEST(a_dead_service_is_not_retired_when_kafka_expires_its_commits_or_hides_it)
{
    struct fake_group *dead = service("dead", 0);
    struct fake_group *hidden = service("hidden", 0);
    struct fake_group *streams = service("streams", 0);

    run(SOON_MS);
    hidden->is_denied = streams->is_unlisted = true;
    for (int day = 0; day < 7; day++) {
        fake_clock_advance(&w.time, DAY_MS);
        start(false);
        run(SOON_MS);
    }
    *dead = (struct fake_group){.name = "dead", .is_unlisted = true};
    run(2 * SURVEY_OTHER_MS);
    assert_int_equal(lines("retired"), 0);
}

TEST(a_service_that_dies_before_its_first_commit_is_not_retired_for_a_week)
{
    struct fake_group *g = fake_cluster_group(&w.kafka, "billing");

    g->member_count = 1;
    g->assigned = (struct cluster_place){"orders", 0, .offset = -1};
    run(LIST_MS);
    *g = (struct fake_group){.name = "billing", .is_unlisted = true};
    run(2 * SURVEY_OTHER_MS);
    assert_last_has("trace.group", "\"members\":0");
    assert_int_equal(lines("retired"), 0);
    fake_clock_advance(&w.time, 7 * DAY_MS);
    run(SOON_MS);
    assert_last_has("trace.group", "\"retired\":\"deleted\"");
}

TEST(a_group_that_was_never_seen_active_counts_as_deleted_only_soon_after_it_was_found)
{
    struct fake_group *dead = service("dead", 0), *once = service("once", 0);

    run(SOON_MS);
    *once = (struct fake_group){.name = "once", .is_unlisted = true};
    run(SOON_MS);
    assert_last_has("\"name\":\"once\"", "\"retired\":\"deleted\"");
    fake_clock_advance(&w.time, DAY_MS);
    start(false);
    run(SOON_MS);
    *dead = (struct fake_group){.name = "dead", .is_unlisted = true};
    run(2 * SURVEY_OTHER_MS);
    assert_null(strstr(last_line("\"name\":\"dead\""), "retired"));
}

TEST(a_group_that_the_settings_name_is_not_retired_when_its_commits_expire_early)
{
    struct fake_group *dead = service("dead", 0);

    trace_names_add(&w.settings.groups, "dead", 4);
    run(SOON_MS);
    *dead = (struct fake_group){.name = "dead", .is_unlisted = true};
    run(2 * SURVEY_OTHER_MS);
    assert_true(lines("\"name\":\"dead\"") > 0);
    assert_int_equal(lines("retired"), 0);
}

TEST(a_group_stays_replaced_but_the_last_of_its_kind_is_a_service_when_it_dies)
{
    struct fake_group *old = service(OLD, 0), *new = service(NEW, 0);

    run(SOON_MS);
    assert_int_equal(lines("retired"), 0);
    new->member_count = 1;
    run(SOON_MS);
    assert_last_has("\"name\":\"" OLD, "\"retired\":\"replaced\",\"replaced_by\":\"" NEW);
    new->member_count = 0;
    start(true);
    run(3 * SURVEY_OTHER_MS);
    assert_last_has("\"name\":\"" OLD, "\"retired\":\"replaced\"");
    assert_null(strstr(last_line("\"name\":\"" NEW), "retired"));
    assert_true(old->questions < 10);
    old->member_count = 1;
    run(SOON_MS);
    assert_null(strstr(last_line("\"name\":\"" OLD), "retired"));
}

TEST(a_group_is_not_replaced_by_one_that_ran_with_it_for_longer_than_a_deployment)
{
    struct fake_group *dead = service("sink-3f9a1c2e", 0), *old = service(OLD, 0);

    dead->member_count = old->member_count = service("sink-77b0d4aa", 0)->member_count = 1;
    run(6 * SURVEY_OTHER_MS);
    service(NEW, 0)->member_count = 1;
    run(6 * SURVEY_OTHER_MS);
    dead->member_count = old->member_count = 0;
    run(SOON_MS);
    start(true);
    run(SOON_MS);
    assert_last_has("\"name\":\"" OLD, "\"retired\":\"replaced\"");
    assert_null(strstr(last_line("\"name\":\"sink-3f9a1c2e"), "retired"));
}

TEST(no_group_is_replaced_by_one_with_other_topics_or_another_name_or_if_the_settings_name_it)
{
    struct fake_group *new;

    fake_cluster_topic(&w.kafka, "payments", 1);
    set_topic("payments", TOPIC_ORDERS);
    service("app-6513270e269e", 0);
    new = service("app-d23f0824128b", 0);
    new->member_count = 1;
    new->commit.topic = "payments";
    service("billing-1", 0);
    service("billing-2", 0)->member_count = 1;
    service("mail-3f4e8a1b9c2d", 0);
    service("mail-9c2d3f4e8a1b", 0)->member_count = 1;
    trace_names_add(&w.settings.groups, "mail-3f4e8a1b9c2d", 17);
    run(LIST_MS);
    assert_int_equal(lines("trace.group"), 6);
    assert_int_equal(lines("retired"), 0);
}

TEST(a_stopped_anonymous_group_is_a_service_only_if_it_was_seen_running_or_nobody_else_reads)
{
    struct fake_group *billing = service("billing", 0), *seen = service("consumer-3f9a1c2e", 0);

    service(OLD, 0);
    service("mail-3f4e8a1b9c2d", 0);
    run(SOON_MS);
    assert_int_equal(lines("retired"), 0);
    billing->member_count = seen->member_count = 1;
    run(SOON_MS);
    seen->member_count = 0;
    start(true);
    run(SOON_MS);
    assert_last_has("\"name\":\"" OLD, "\"retired\":\"abandoned\"");
    assert_null(strstr(last_line("\"name\":\"consumer-"), "retired"));
    assert_null(strstr(last_line("\"name\":\"mail-"), "retired"));
}

TEST(the_journal_says_that_the_settings_now_ignore_a_group)
{
    service("mail", 0);
    run(SOON_MS);
    trace_names_add(&w.settings.ignore_groups, "m*", 2);
    start(false);
    run(SOON_MS);
    assert_last_has("trace.group", "\"retired\":\"ignored\"");
    trace_names_release(&w.settings.ignore_groups);
    start(false);
    run(SOON_MS);
    assert_null(strstr(last_line("trace.group"), "retired"));
}

TEST(the_journal_says_once_that_the_group_of_a_dead_letter_is_ignored)
{
    struct fake_topic *letters = fake_cluster_topic(&w.kafka, "orders-dlq", 1);

    trace_names_add(&w.settings.ignore_groups, "test-*", 6);
    for (int i = 0; i < 2; i++)
        fake_cluster_send(&w.kafka, letters, 0, "{\"error\":\"no\",\"group\":\"test-1\"}");
    fake_cluster_send(&w.kafka, letters, 0, "{\"error\":\"no\",\"group\":\"mail\"}");
    run(SOON_MS);
    assert_int_equal(lines("trace.group"), 1);
    assert_last_has("\"name\":\"test-1\"", "\"retired\":\"ignored\"");
}

/* A group whose member 1 reads orders, and whose member 2 reads another topic. */
static struct fake_group *two_listeners(void)
{
    struct fake_group *g = service("shop", 0);

    g->member_count = 2;
    g->assigned = (struct cluster_place){"orders", 0, .offset = -1};
    g->other_assigned = (struct cluster_place){"logs", 0, .offset = -1};
    g->other_member = 2;
    run(11 * SURVEY_OTHER_MS);
    return g;
}

TEST(a_topic_that_a_new_release_does_not_read_is_left_also_while_the_service_restarts)
{
    struct fake_group *g = two_listeners();

    g->assigned.topic = NULL;
    g->other_member = 3;
    run(LIST_MS);
    assert_last_has("trace.group", "\"left\":true");
    run(11 * SURVEY_OTHER_MS);
    g->member_count = 0;
    run(SOON_MS);
    start(true);
    run(SOON_MS);
    assert_last_has("trace.group", "\"left\":true");
    g->member_count = 1;
    g->assigned.topic = "orders";
    run(SOON_MS);
    assert_null(strstr(last_line("trace.group"), "left"));
}

TEST(a_listener_that_hangs_a_rebalance_and_a_service_that_dies_leave_no_topic)
{
    struct fake_group *g = two_listeners();

    g->assigned.topic = NULL;
    run(11 * SURVEY_OTHER_MS);
    g->other_assigned.topic = NULL;
    run(LIST_MS);
    assert_int_equal(lines("left"), 0);
    g->other_assigned.topic = "logs";
    g->other_member = 3;
    run(LIST_MS);
    g->member_count = 0;
    run(SOON_MS);
    assert_null(strstr(last_line("trace.group"), "left"));
}

TEST(a_listener_that_fails_between_two_short_runs_leaves_no_topic)
{
    struct fake_group *g = service("shop", 0);

    g->member_count = 2;
    g->assigned = (struct cluster_place){"orders", 0, .offset = -1};
    g->other_assigned = (struct cluster_place){"logs", 0, .offset = -1};
    g->other_member = 2;
    for (int i = 0; i < 5; i++) {
        g->assigned.topic = i < 3 ? "orders" : NULL;
        start(false);
        run(SOON_MS);
        fake_clock_advance(&w.time, 6 * SURVEY_OTHER_MS);
    }
    assert_int_equal(lines("left"), 0);
    g->other_member = 3;
    run(LIST_MS);
    assert_last_has("trace.group", "\"left\":true");
}

TEST(a_group_that_the_settings_name_leaves_no_topic)
{
    struct fake_group *g = service("shop", 0);

    g->member_count = 1;
    g->assigned = (struct cluster_place){"logs", 0, .offset = -1};
    run(SOON_MS);
    assert_last_has("trace.group", "\"left\":true");
    trace_names_add(&w.settings.groups, "shop", 4);
    start(false);
    run(LIST_MS);
    assert_null(strstr(last_line("trace.group"), "left"));
}

TEST(what_waits_on_a_repartition_topic_is_counted_without_reading_it)
{
    struct fake_topic *inner = fake_cluster_topic(&w.kafka, "pricing-by-customer-repartition", 1);
    struct fake_group *g = service("pricing", 0);

    g->other_commit = (struct cluster_place){inner->name, 0, .offset = 4};
    inner->partitions[0].high = 5; /* the marker of a transaction */
    run(SOON_MS);
    assert_int_equal(lines("internal"), 0);
    inner->partitions[0].high = 9;
    run(SOON_MS);
    inner->partitions[0].high = 20;
    start(true);
    run(SOON_MS);
    assert_last_has("trace.group",
                    "\"internal\":{\"waiting\":16,\"topic\":\"pricing-by-customer-repartition\","
                    "\"partition\":0,\"commit\":4,\"since_ms\":1800000004000}");
    assert_false(inner->partitions[0].is_started);
    g->other_commit.offset = 20;
    run(SOON_MS);
    assert_null(strstr(last_line("trace.group"), "internal"));
}

/* The group commits a new record, and Kafka deletes all, right after the commits were read. */
static void race(void *)
{
    send(ORDER("a"));
    w.kafka.groups[0].commit.offset = w.orders->partitions[0].low = w.orders->partitions[0].high;
}

TEST(a_busy_group_never_seems_to_have_missed_records_or_to_be_beyond_the_end)
{
    service("mail", 0);
    run(SOON_MS);
    w.kafka.after_commits = race;
    run(2 * TRACE_SURVEY_MS);
    assert_int_equal(lines("\"commits\":[1],\"first\":[1],\"end\":[2]"), 1);
}

TEST(the_commits_of_the_old_topic_say_nothing_about_a_recreated_one)
{
    struct fake_group *mail = service("mail", 2);

    send(ORDER("a"));
    send(ORDER("b"));
    run(SOON_MS);
    fake_cluster_recreate(w.orders);
    mail->commit.topic = NULL;
    send(ORDER("x"));
    start(false);
    while (!w.trace.is_caught_up)
        run(TURN_MS);
    assert_last_has("trace.group", "\"commits\":[null],\"first\":[0],\"end\":[1],\"epochs\":[1]");
}

TEST(the_commits_of_a_recreated_topic_say_nothing_about_the_old_one)
{
    struct fake_group *mail = service("mail", 0);

    send(ORDER("a"));
    run(SOON_MS);
    fake_cluster_recreate(w.orders);
    send(ORDER("x"));
    send(ORDER("y"));
    mail->commit.offset = 2;
    start(false);
    run(SOON_MS);
    assert_int_equal(lines("\"commits\":[2]"), 1);
    assert_last_has("trace.group", "\"commits\":[2],\"first\":[0],\"end\":[2],\"epochs\":[1]");
}

TEST(without_an_answer_about_a_group_records_are_read_but_the_trace_has_not_caught_up)
{
    struct fake_group *mail = service("mail", 0);

    mail->is_silent = true;
    send(ORDER("a"));
    run(SURVEY_OTHER_MS);
    assert_string_equal(story(), "a");
    assert_false(w.trace.is_caught_up);
    assert_int_equal(fake_log_count(&w.log, EVENT_TRACE_GROUPS_UNAVAILABLE), 1);
    mail->is_silent = false;
    run(SOON_MS);
    assert_true(w.trace.is_caught_up);
    assert_int_equal(fake_log_count(&w.log, EVENT_TRACE_GROUPS_AVAILABLE), 1);
}

TEST(an_outage_of_kafka_changes_no_fact)
{
    service("mail", 0)->member_count = 1;
    send(ORDER("a"));
    run(SOON_MS);
    w.kafka.is_down = true;
    send(ORDER("b"));
    run(5 * SURVEY_OTHER_MS);
    assert_int_equal(lines("trace.group") + lines("trace.topics"), 2);
    w.kafka.is_down = false;
    run(SOON_MS);
    assert_string_equal(story(), "a b");
    assert_int_equal(lines("\"members\":1"), lines("trace.group"));
}
