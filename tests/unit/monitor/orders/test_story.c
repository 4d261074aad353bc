#include <stdio.h>
#include <string.h>

#include "monitor/orders/story.h"
#include "monitor/orders/typed_id.h"
#include "monitor/report/story_report.h"
#include "support/test.h"

TEST(an_order_is_found_by_its_number_as_people_copy_it)
{
    static const struct {
        const char *typed, *id;
        int expected;
    } cases[] = {
        {"so-1", "SO-1", 2},
        {"#SO-1", "SO-1", 2},
        {"Order SO-1", "SO-1", 2},
        {"Order: #SO-1 ", "SO-1", 2},
        {"SO-1\u200b", "SO-1", 2},
        {"\u202aSO\u20111\u202c", "SO-1",
         2}, /* marks of a direction, a hyphen of a text processor */
        {"SO 118", "SO-000118", 2},
        {"11579", "CUST-11579", 2},
        {"1157", "CUST-11579", 0},
        {"SO 118", "CUST-118", 0},
        {"\u00c4-7", "\u00c4-7", 2},
        {"\u00c4-7", "\u00e4-7", 2},
        {"Order #118", "SO-118", 2},
        {"118", "SO-2026/000118", 2},
        {"2026/000118", "SO-2026/000118", 2},
        {"\uff10\uff11\uff11\uff18", "118", 2}, /* a Japanese keyboard writes wide digits */
        {"https://shop.example/admin/orders/118", "118", 2},
        {"gid://shopify/Order/118", "118", 2},
        {"Order KXQRT", "KXQRT", 2}, /* a code of letters */
        {"https://shop.example/wp-admin/post.php?post=118&action=edit", "118", 2},
        {"Re: Your order #118 has shipped", "SO-118", 2},
        {"Where is SO-118, please? 2 items", "SO-118", 2},
        {"Where is SO-118, please? 2 items", "SO-2", 0},
        {"SO-1", "SO-12", 1},
        {"so-0001", "SO-000118", 1},
        {"SO-12", "SO-1", 0},
        {"SO-100", "SO-1", 0},
        {"O-1", "SO-1", 0},
        {"\u00c4-7", "7", 0},
        {"#", "SO-1", 0},
        {"", "SO-1", 0},
        {"SO-1", "", 0},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct typed_id typed;
        int meaning;

        typed_id_init(&typed, cases[i].typed);
        meaning = (int)typed_id_means(&typed, cases[i].id);
        typed_id_release(&typed);
        if (meaning != cases[i].expected)
            fail_msg("\"%s\" for %s: %d", cases[i].typed, cases[i].id, meaning);
    }
}

#define FIVE_PM INT64_C(1795366800000)

struct event {
    int minute;
    const char *order, *status, *customer, *outcome;
};

/* Gives the events to the story of customer C7. */
static void add_all(struct story *s, const struct event *events, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        char line[400];
        int len = snprintf(line, sizeof(line),
                           "{\"timestamp\":\"2026-11-22T17:%02d:00.000Z\","
                           "\"event_type\":\"message.received\",\"kafka_topic\":\"shop\","
                           "\"kafka_partition\":0,\"kafka_offset\":%d,\"deserialized\":true,"
                           "\"outcome\":\"%s\",\"latency_ms\":0,\"order_id\":\"%s\","
                           "\"order_status\":\"%s\",\"order_customer\":\"%s\",\"end\":\"0/1\"}",
                           events[i].minute, events[i].minute, events[i].outcome, events[i].order,
                           events[i].status, events[i].customer);

        story_add(s, line, (size_t)len);
    }
}

static int utc(int64_t ms)
{
    (void)ms;
    return 0;
}

TEST(the_orders_of_a_customer_wait_as_all_others_do)
{
    static const struct event events[] = {
        {0, "A", "paid", "C7", "processed"},         {1, "B", "order.delivered", "C7", "processed"},
        {2, "C", "DELIVERED", "C7", "processed"},    {3, "D", "paid", "C8", "processed"},
        {30, "A", "paid", "", "processed"}, /* it was paid already */
        {31, "A", "shipped", "C7", "dead_lettered"}, {32, "A", "order.viewed", "C7", "processed"},
    };
    struct order_table *l = order_table_new("", "", 100);
    struct strbuf out = {0};
    struct story s;

    story_init(&s, "C7", l);
    s.is_customer = true;
    add_all(&s, events, sizeof(events) / sizeof(events[0]));
    story_object(&s, &s, FIVE_PM + 3600000, &out);
    if (!strstr(out.data, "{\"id\":\"A\",\"now\":{\"status\":\"paid\",\"waits_ms\":3600000,") ||
        !strstr(out.data,
                "{\"id\":\"B\",\"now\":{\"status\":\"order.delivered\",\"waits_ms\":null,"))
        fail_msg("%s", out.data);
    strbuf_reset(&out);
    story_text(&s, utc, &out);
    assert_string_equal(out.data,
                        "customer C7\n"
                        "2026-11-22 17:00:00.000  A  paid             refused    shop/0 @31\n"
                        "2026-11-22 17:01:00.000  B  order.delivered  simulated  shop/0 @1\n"
                        "2026-11-22 17:02:00.000  C  order.delivered  simulated  shop/0 @2\n");
    strbuf_release(&out);
    story_release(&s);
    order_table_free(l);
}

TEST(in_a_narrow_window_each_event_has_a_short_row_below_its_day)
{
    static const struct event events[] = {
        {0, "A", "created", "C7", "processed"},
        {30, "A", "paid", "C7", "processed"},
        {50, "A", "shipped", "C7", "dead_lettered"},
    };
    struct order_table *l = order_table_new("", "", 100);
    LOCAL_STRBUF out = {0};
    struct story s;

    story_init(&s, "A", l);
    add_all(&s, events, sizeof(events) / sizeof(events[0]));
    story_text_within(&s, 76, utc, &out);
    assert_string_equal(strchr(out.data, '\n') + 1,
                        "2026-11-22\n"
                        "17:00:00           created  simulated  shop/0 @0\n"
                        "17:30:00  +30m00s  paid     simulated  shop/0 @30\n"
                        "17:50:00  +20m00s  shipped  refused    shop/0 @50\n");
    story_release(&s);
    order_table_free(l);
}

TEST(a_very_long_status_does_not_widen_the_other_rows)
{
    static const struct event events[] = {
        {0, "A", "paid", "C7", "processed"},
        {1, "A", "waits for the answer of the warehouse in Rotterdam about a pallet", "C7",
         "processed"},
    };
    struct order_table *l = order_table_new("", "", 100);
    LOCAL_STRBUF out = {0};
    struct story s;

    story_init(&s, "A", l);
    add_all(&s, events, 2);
    story_text(&s, utc, &out);
    if (!strstr(out.data, "  paid  read ") || !strstr(out.data, " about a pallet  read "))
        fail_msg("%s", out.data);
    story_release(&s);
    order_table_free(l);
}

TEST(a_deletion_is_named)
{
    static const char line[] =
        "{\"timestamp\":\"2026-11-22T17:00:00.000Z\",\"event_type\":\"message.received\","
        "\"kafka_topic\":\"shop\",\"kafka_partition\":0,\"kafka_offset\":7,\"message_size\":null,"
        "\"deserialized\":true,\"outcome\":\"processed\",\"order_id\":\"A\",\"end\":\"0/7\"}";
    struct order_table *l = order_table_new("", "", 100);
    struct strbuf out = {0};
    struct story s;

    story_init(&s, "A", l);
    story_add(&s, line, strlen(line));
    story_text(&s, utc, &out);
    assert_non_null(strstr(out.data, "  deleted  "));
    strbuf_release(&out);
    story_release(&s);
    order_table_free(l);
}

TEST(a_customer_with_very_many_events_sees_where_the_latest_orders_are)
{
    struct order_table *l = order_table_new("", "", 100);
    struct strbuf out = {0};
    struct story s;
    char id[20];

    story_init(&s, "C7", l);
    s.is_customer = true;
    for (int i = 1; i <= STORY_MAX_EVENTS; i++) {
        snprintf(id, sizeof(id), "SO-%d", i);
        add_all(&s, &(struct event){0, id, "created", "C7", "processed"}, 1);
    }
    add_all(&s, &(struct event){1, id, "delivered", "C7", "processed"}, 1);
    story_text(&s, utc, &out);
    assert_non_null(strstr(out.data, "SO-10000  delivered"));
    assert_non_null(strstr(out.data, "There are more than 10000 events; the oldest"));
    strbuf_release(&out);
    story_release(&s);
    order_table_free(l);
}

TEST(a_customer_with_a_long_id_is_found)
{
    static const char customer[] =
        "0123456789012345678901234567890123456789012345678901234567890123456789";
    const struct event event = {0, "A", "paid", customer, "processed"};
    struct order_table *l = order_table_new("", "", 100);
    struct story s;

    story_init(&s, customer, l);
    s.is_customer = true;
    add_all(&s, &event, 1);
    assert_int_equal(s.count, 1);
    story_release(&s);
    order_table_free(l);
}
