/* From the records of a tracker, through its journal lines, to the status of their order. */

#include <string.h>

#include "order/order_format.h"
#include "story/story.h"
#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

static int64_t offset;

struct sent {
    const char *value;
    const char *topic, *key; /* default: "orders" and "A" */
    struct header header;
    bool is_refused;
};

#define SEND(...) send_record((struct sent){.value = __VA_ARGS__})

static void send_record(struct sent r)
{
    const char *const paths[ORDER_PATH_COUNT] = {
        [ORDER_PATH_ID] = "order", [ORDER_PATH_STATUS] = "status"};
    const struct order_format format = order_format_make(ORDER_JSON, paths);
    LOCAL_STRBUF value = {0}, text = {0};
    struct arena arena = {0};
    struct order_facts order;
    struct record_line line = {
        .timestamp_ms = tracked.now_ms += 60000, .order = &order, .attempts = 1};
    struct err why;

    strbuf_addf(&value, "{'order':'A',%s}", r.value);
    for (char *c = value.data; *c; c++)
        *c = *c == '\'' ? '"' : *c;
    line.message = (struct message){.topic = r.topic ? r.topic : "orders",
                                    .offset = offset++,
                                    .timestamp_ms = tracked.now_ms,
                                    .key = r.key ? r.key : "A",
                                    .key_len = 1,
                                    .value = value.data,
                                    .value_len = value.len,
                                    .headers = &r.header,
                                    .header_count = r.header.name ? 1 : 0};
    if (r.is_refused) {
        line.outcome = RECORD_DROPPED;
        line.reason = RECORD_PROCESS;
    }
    assert_int_equal(format.read(&format, &line.message, &arena, &order, &why), RECORD_REASON_NONE);
    journal_line_write(&line, &text);
    stored_journal_add(&tracked.stored, text.data);
    arena_release(&arena);
}

static const char *status(void)
{
    return tracked_search("A")->orders.items[0].now.step->name;
}

static const char *status_after(const char *first, const char *second, const char *third)
{
    tracked_begin(NULL);
    SEND(first);
    SEND(second);
    SEND(third);
    return status();
}

TEST(an_event_with_an_id_or_a_time_moves_no_order_back_when_it_comes_again)
{
    static const char *const paid[] = {
        "'status':'paid','eventId':'e1'",
        "'status':'paid','EVENT_ID':17",
        "'status':'paid','metadata':{'message-id':'e1'}",
        "'status':'paid','id':'e1','data':{}",
        "'status':'paid','occurredAt':'2026-11-22T10:00:00Z'",
        "'status':'paid','after':{'updated_at':1795341600}",
        "'status':'paid','event_uuid':'e1'",
    };

    for (size_t i = 0; i < sizeof(paid) / sizeof(*paid); i++)
        assert_string_equal(status_after(paid[i], "'status':'shipped'", paid[i]), "shipped");
}

TEST(without_an_id_or_a_time_of_the_event_the_same_value_is_a_new_event)
{
    static const char *const packed[] = {
        "'status':'packed'",
        "'status':'packed','id':'parcel-1'",
        "'status':'packed','packedAt':'2026-11-22T10:00:00Z'",
        "'status':'packed','createdAt':'2026-11-22T10:00:00Z'",
        "'status':'packed','timestamp':'2026-11-22'",
        "'status':'packed','eventId':null,'time':''",
        "'status':'packed','customer':{'updatedAt':1795341600}",
    };

    for (size_t i = 0; i < sizeof(packed) / sizeof(*packed); i++)
        assert_string_equal(status_after(packed[i], "'status':'on hold'", packed[i]), "packed");
}

TEST(a_time_that_all_events_share_is_that_of_the_order)
{
    const char *packed = "'status':'packed','timestamp':1795341600";

    assert_string_equal(status_after(packed, "'status':'on hold','timestamp':1795341600", packed),
                        "packed");
}

TEST(a_time_of_the_order_does_not_hide_that_of_the_event)
{
    const char *paid = "'status':'paid','timestamp':1795341600,'updatedAt':1795341600";

    assert_string_equal(
        status_after(paid, "'status':'shipped','timestamp':1795341600,'updatedAt':1795341700",
                     paid),
        "shipped");
}

TEST(two_different_ids_are_two_events_although_their_time_is_the_same)
{
    const char *paid = "'status':'paid','timestamp':1795341600";

    SEND(paid, .header = {"eventId", "1", 1});
    SEND("'status':'on hold'", .header = {"eventId", "2", 1});
    SEND(paid, .header = {"eventId", "3", 1});
    assert_string_equal(status(), "paid");
}

TEST(the_usual_headers_have_the_id)
{
    static const char *const names[] = {"X-Event-Id", "x-message-id", "Idempotency-Key"};

    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
        tracked_begin(NULL);
        SEND("'status':'paid'", .header = {names[i], "1", 1});
        SEND("'status':'packed'", .header = {names[i], "2", 1});
        SEND("'status':'paid'", .header = {names[i], "1", 1});
        assert_string_equal(status(), "packed");
    }
}

TEST(a_plain_id_counts_only_if_the_latest_event_has_another_one_on_the_same_topic)
{
    const char *paid = "'status':'paid','id':'e1'";
    const char *with_order_id = "'status':'paid','id':'A'";

    assert_string_equal(status_after(paid, "'status':'packed','id':'e2'", paid), "packed");
    assert_string_equal(status_after(paid, "'status':'on hold','id':'e1'", paid), "paid");
    assert_string_equal(status_after(with_order_id, "'status':'on hold','id':'e2'", with_order_id),
                        "paid");
    tracked_begin(NULL);
    SEND(paid, .topic = "payments");
    SEND("'status':'on hold','id':'e2'");
    SEND(paid, .topic = "payments");
    assert_string_equal(status(), "paid");
}

TEST(another_value_key_or_topic_makes_a_new_event_despite_the_id)
{
    const char *paid = "'status':'paid','eventId':'e1','note':'one of several long texts, 1234567'";

    assert_string_equal(
        status_after(paid, "'status':'shipped'",
                     "'status':'paid','eventId':'e1','note':'one of several long tests, 1234567'"),
        "paid");
    SEND("'status':'shipped'");
    SEND(paid, .key = "B");
    assert_string_equal(status(), "paid");
    SEND("'status':'shipped'");
    SEND(paid, .topic = "payments");
    assert_string_equal(status(), "paid");
}

TEST(the_id_may_be_in_a_header_and_another_one_makes_a_new_event)
{
    SEND("'status':'packed'", .header = {"ce_id", "1", 1});
    SEND("'status':'on hold'", .header = {"ce_id", "2", 1});
    SEND("'status':'packed'", .header = {"ce_id", "1", 1});
    assert_string_equal(status(), "on hold");
    SEND("'status':'packed'", .header = {"ce_id", "3", 1});
    assert_string_equal(status(), "packed");
}

TEST(an_event_that_was_refused_counts_when_it_comes_again_unless_the_order_has_moved_on)
{
    SEND("'status':'created'");
    SEND("'status':'paid','eventId':1", .is_refused = true);
    SEND("'status':'paid','eventId':1");
    assert_string_equal(status(), "paid");
    SEND("'status':'packed','eventId':2", .is_refused = true);
    SEND("'status':'shipped','eventId':3");
    SEND("'status':'packed','eventId':2");
    assert_string_equal(status(), "shipped");
}

TEST(the_hash_of_an_event_stays_as_journals_have_it)
{
    const char *value = "a value of more than thirty-two bytes, which has an id in a header";
    const struct header id = {"ce_id", "1", 1};
    const struct message m = {
        .value = value, .value_len = strlen(value), .headers = &id, .header_count = 1};

    assert_int_equal(event_hash_of(&m, (struct event_marks){.time = 7}), 0x3de10007822262cc);
}
