/* The journal lines of a deferred record, and what they and the state file say about a position. */

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "record/lines/checkpoint.h"
#include "record/lines/journal_line.h"
#include "record/lines/journal_line_write.h"
#include "support/test.h"

#define NOW_MS   INT64_C(1795367071402)
#define SINCE_MS INT64_C(1795367072000)
#define UNTIL_MS (SINCE_MS + 3600000)

static const struct order_facts order = {.kind = ORDER_BYTES, .is_decoded = true, .time_ms = -1};

static struct record_line failed(void)
{
    return (struct record_line){
        .timestamp_ms = NOW_MS,
        .message =
            {.topic = "orders", .offset = 42, .timestamp_ms = 5, .value = "v", .value_len = 1},
        .order = &order,
        .error = "answered 503",
        .reason = RECORD_PROCESS,
        .attempts = 3,
        .processor = "http",
        .skipped = 2,
    };
}

static struct journal_line parse(const struct strbuf *text)
{
    struct journal_line line;

    assert_int_equal(journal_line_parse(&line, text->data, text->len - 1), 0);
    return line;
}

/* ---- the lines ---- */

/* 0.9.0 takes a new event_type for a refusal, and an outcome for the end of the record. */
TEST(a_deferred_line_is_a_skip_without_an_outcome)
{
    static const char *const absent[] = {"outcome", "dlq", "processor", "offsets_skipped",
                                         "\"late\""};
    const struct record_line r = failed();
    LOCAL_STRBUF text = {0};

    journal_line_write_deferred(&r, SINCE_MS, UNTIL_MS, &text);
    assert_non_null(strstr(text.data, "\"event_type\":\"journal.skip\""));
    assert_non_null(strstr(text.data, "\"kafka_offset\":42,\"from\":40,\"to\":43,"
                                      "\"cause\":\"deferred\","
                                      "\"since\":\"2026-11-22T17:04:32.000Z\","
                                      "\"until\":\"2026-11-22T18:04:32.000Z\""));
    assert_non_null(strstr(text.data, "\"error\":\"answered 503\""));
    for (size_t i = 0; i < sizeof(absent) / sizeof(*absent); i++)
        assert_null(strstr(text.data, absent[i]));
}

TEST(a_deferred_line_is_read_as_neither_processed_nor_failed)
{
    const struct record_line r = failed();
    struct journal_line line;
    LOCAL_STRBUF text = {0};

    journal_line_write_deferred(&r, SINCE_MS, UNTIL_MS, &text);
    line = parse(&text);
    assert_true(line.is_deferred);
    assert_false(line.is_failed);
    assert_false(line.has_outcome);
    assert_false(line.is_late);
    assert_int_equal(line.offset, 42);
    assert_int_equal(line.since_ms, SINCE_MS);
    assert_int_equal(line.until_ms, UNTIL_MS);
}

TEST(both_kinds_of_lines_can_be_late)
{
    struct record_line r = failed();
    LOCAL_STRBUF deferred = {0};
    LOCAL_STRBUF outcome = {0};

    r.is_late = true;
    journal_line_write_deferred(&r, SINCE_MS, UNTIL_MS, &deferred);
    journal_line_write(&r, &outcome);
    assert_true(parse(&deferred).is_late);
    assert_true(parse(&outcome).is_late);
    assert_false(parse(&outcome).is_deferred);
}

TEST(a_late_replay_line_leaves_the_position_as_it_is)
{
    const struct range_line replay = {
        .kind = JOURNAL_REPLAY, .topic = "orders", .from = 7, .to = 50, .is_late = true};
    struct checkpoint s = {0};
    struct checkpoint_entry *p = checkpoint_find(&s, "orders", 0);
    struct journal_line line;
    LOCAL_STRBUF text = {0};

    p->next = 50;
    deferred_set_change(&p->deferred, (struct deferred_offset){7, SINCE_MS, 0});
    deferred_set_change(&p->deferred, (struct deferred_offset){9, SINCE_MS, 0});
    journal_line_write_range(&replay, &text);
    line = parse(&text);
    checkpoint_apply(p, &line);
    assert_int_equal(p->next, 50);
    assert_int_equal(p->deferred.count, 2);
    checkpoint_release(&s);
}

/* ---- the state file ---- */

static void encode(struct checkpoint *s, struct strbuf *text)
{
    s->saved_ms = 1;
    checkpoint_set_group(s, "shop");
    checkpoint_find(s, "orders", 0)->next = 50;
    checkpoint_encode(s, text);
    checkpoint_release(s);
}

static void decode(struct checkpoint *s, const struct strbuf *text)
{
    struct err e = {0};

    assert_int_equal(checkpoint_decode(s, text->data, text->len, &e), 0);
}

TEST(without_deferred_records_the_state_file_is_as_released)
{
    struct checkpoint s = {0};
    LOCAL_STRBUF text = {0};

    checkpoint_find(&s, "orders", 0);
    encode(&s, &text);
    assert_string_equal(text.data,
                        "{\"version\":1,\"cluster_id\":\"\",\"group\":\"shop\",\"device\":\"0\","
                        "\"inode\":\"0\",\"length\":0,\"tail_hash\":\"0\",\"saved_ms\":1,"
                        "\"clean\":false,\"had_order\":false,\"partitions\":[{\"topic\":\"orders\","
                        "\"partition\":0,\"next\":50,\"committed\":-1,\"rewind_end\":-1,"
                        "\"timestamp_ms\":-1}]}\n");
}

TEST(deferred_offsets_leave_the_name_of_the_group_alone)
{
    struct checkpoint s = {0};
    LOCAL_STRBUF text = {0};

    deferred_set_change(&checkpoint_find(&s, "orders", 1)->deferred,
                        (struct deferred_offset){7, SINCE_MS, 0});
    encode(&s, &text);
    assert_non_null(strstr(text.data, "\"group\":\"shop\","));
    checkpoint_release(&s);
}

TEST(the_state_file_keeps_the_whole_position)
{
    struct checkpoint s = {0};
    struct checkpoint_entry *p = checkpoint_find(&s, "orders", 0);
    LOCAL_STRBUF text = {0};

    for (int64_t offset = 0; offset < 10000; offset++) /* more than fit into a commit */
        deferred_set_change(&p->deferred, (struct deferred_offset){offset, SINCE_MS, 0});
    p->known_from = 3;
    p->elsewhere = 4;
    encode(&s, &text);
    decode(&s, &text);
    p = checkpoint_find(&s, "orders", 0);
    assert_int_equal(p->deferred.count, 10000);
    assert_int_equal(p->deferred.all.items[9999].since_ms, SINCE_MS);
    assert_int_equal(p->known_from, 3);
    assert_int_equal(p->elsewhere, 4);
    checkpoint_release(&s);
}

TEST(the_state_file_keeps_what_the_lines_say_about_pending_records_and_doubts)
{
    struct record_line r = failed();
    struct checkpoint s = {0}, read = {0};
    struct journal_line line;
    LOCAL_STRBUF text = {0}, file = {0};

    r.pending = PENDING_RESPONSE;
    journal_line_write_deferred(&r, 5000, 9000, &text);
    line = parse(&text);
    assert_int_equal(line.pending, PENDING_RESPONSE);
    checkpoint_apply(checkpoint_find(&s, "orders", 0), &line);
    encode(&s, &file);
    decode(&read, &file);
    assert_int_equal(deferred_set_marks(&read.entries[0].deferred, r.message.offset),
                     DEFERRED_PENDING | DEFERRED_IN_DOUBT);
    checkpoint_release(&s);
    checkpoint_release(&read);
}

TEST(a_state_file_whose_deferred_offsets_cannot_be_read_is_refused)
{
    static const char text[] = "{\"version\":1,\"cluster_id\":\"\",\"clean\":true,\"partitions\":"
                               "[{\"topic\":\"orders\",\"partition\":0,\"deferred\":\"A!\"}]}";
    struct checkpoint s = {0};
    struct err e = {0};

    assert_int_equal(checkpoint_decode(&s, text, sizeof(text) - 1, &e), -1);
    assert_non_null(strstr(e.text, "deferred"));
    checkpoint_release(&s);
}

TEST(another_group_inherits_no_deferred_offset)
{
    struct checkpoint s = {0};

    checkpoint_set_group(&s, "shop");
    deferred_set_change(&checkpoint_find(&s, "orders", 0)->deferred,
                        (struct deferred_offset){7, SINCE_MS, 0});
    checkpoint_set_group(&s, "other");
    assert_int_equal(checkpoint_find(&s, "orders", 0)->deferred.count, 0);
    checkpoint_release(&s);
}
