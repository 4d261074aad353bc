/* The lists of the page, and the counts of its chart. */

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "monitor/orders/order_list.h"
#include "support/test.h"

#define MINUTE INT64_C(60000)
#define HOUR   (60 * MINUTE)
#define NOW    INT64_C(1795345200000) /* on the hour */

/* A total of 0 is unknown. */
static void add(struct order_table *t, int number, const char *status, int64_t at_ms, double total)
{
    static int64_t offset;
    char id[20];
    struct journal_line line = {
        .kind = JOURNAL_MESSAGE,
        .timestamp_ms = at_ms,
        .topic = {JSON_STRING, "shop", 4},
        .offset = offset++,
        .kafka_timestamp_ms = at_ms,
        .first_timestamp_ms = -1,
        .order_id = {JSON_STRING, id, (size_t)snprintf(id, sizeof(id), "SO-%d", number)},
    };
    struct journal_order order = {.has_total = total != 0, .total = total, .currency = "EUR"};

    snprintf(order.status, sizeof(order.status), "%s", status);
    order_table_add(t, &line, &order);
}

/* Appends the ids of one page, and returns how many orders match. */
static size_t add_page(struct order_table *t, const struct list_query *q, struct strbuf *ids)
{
    struct order_list list;
    size_t count;

    order_table_take(t, NOW, 0);
    order_list_take(&list, q, t, &(struct inbox_summary){0}, NULL);
    for (size_t i = 0; i < list.row_count; i++)
        strbuf_addf(ids, "%s ", list.rows[i].id + strlen("SO-"));
    count = list.count;
    order_list_release(&list);
    return count;
}

TEST(lists_are_narrowed_and_sorted)
{
    static const struct {
        struct list_query query;
        const char *ids;
    } cases[] = {
        {{.min = NAN, .max = NAN}, "9 10 11 2 1 "},
        {{.min = NAN, .max = NAN, .only_open = true}, "9 10 11 "},
        {{.min = NAN, .max = NAN, .only_overdue = true}, "9 "},
        {{.min = NAN, .max = NAN, .has_statuses = true, .statuses = {true}}, "2 1 "},
        {{.min = NAN, .max = NAN, .sort = SORT_ID}, "1 2 9 10 11 "},
        {{.min = NAN, .max = NAN, .sort = SORT_TOTAL}, "2 1 11 9 10 "},
        {{.min = NAN, .max = NAN, .sort = SORT_TOTAL, .is_descending = true}, "9 11 1 2 10 "},
        {{.min = 5, .max = 7}, "11 1 "},
        {{.min = NAN, .max = NAN, .from_ms = NOW - 3 * HOUR, .to_ms = NOW - HOUR}, "9 10 "},
        {{.min = NAN, .max = NAN, .waits_for = "mail"}, ""},
    };
    struct order_table *t = order_table_new("", "150m", 100);

    (void)state;
    add(t, 1, "delivered", NOW - 5 * HOUR, 5);
    add(t, 2, "delivered", NOW - 4 * HOUR, -3);
    add(t, 11, "paid", NOW - HOUR, 7);
    add(t, 10, "paid", NOW - 2 * HOUR, 0);
    add(t, 9, "paid", NOW - 3 * HOUR, 8);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct list_query q = cases[i].query;
        LOCAL_STRBUF ids = {0};

        q.max_rows = 10;
        add_page(t, &q, &ids);
        assert_string_equal(strbuf_text(&ids), cases[i].ids);
    }
    order_table_free(t);
}

TEST(the_pages_together_are_the_whole_list_also_when_many_rows_are_equal)
{
    struct order_table *t = order_table_new("", "", 1000);

    (void)state;
    for (int i = 0; i < 500; i++)
        add(t, i * 7919 % 500, i % 3 ? "paid" : "delivered", NOW - i % 7 * HOUR, i % 5);
    for (enum list_sort sort = SORT_URGENCY; sort <= SORT_TOTAL; sort++) {
        struct list_query q = {.min = NAN, .max = NAN, .sort = sort, .max_rows = 500};
        LOCAL_STRBUF whole = {0};
        LOCAL_STRBUF paged = {0};

        add_page(t, &q, &whole);
        for (q.max_rows = 30; q.skip < 600; q.skip += q.max_rows)
            assert_int_equal(add_page(t, &q, &paged), 500);
        assert_string_equal(paged.data, whole.data);
    }
    order_table_free(t);
}

static int64_t arrivals_at(const struct order_table *t, int64_t ms)
{
    return flow_arrivals(order_table_flow(t), ms / FLOW_PERIOD_MS);
}

TEST(an_order_is_new_once_at_its_first_event_even_if_that_is_read_last)
{
    struct order_table *t = order_table_new("", "", 100);

    (void)state;
    add(t, 1, "paid", NOW - HOUR, 1);
    assert_int_equal(arrivals_at(t, NOW - HOUR), 1);
    add(t, 1, "cancelled", NOW - HOUR + MINUTE, 1);
    add(t, 1, "created", NOW - 3 * HOUR, 1);
    add(t, 2, "created", NOW - 3 * HOUR - FLOW_PERIODS * FLOW_PERIOD_MS, 1); /* the same slot */
    assert_int_equal(arrivals_at(t, NOW - HOUR), 0);
    assert_int_equal(arrivals_at(t, NOW - 3 * HOUR), 1);
    assert_in_range(flow_usual_ms(order_table_flow(t), 0, 1), MINUTE - 1000, MINUTE + 1000);
    assert_in_range(flow_usual_ms(order_table_flow(t), 2, 0), 119 * MINUTE, 121 * MINUTE);
    assert_int_equal(flow_usual_ms(order_table_flow(t), 2, 1), -1);
    order_table_free(t);
}

TEST(orders_that_the_table_has_forgotten_stay_in_the_chart_and_the_list_counts_them)
{
    struct order_table *t = order_table_new("", "", 100);
    LOCAL_STRBUF ids = {0};
    size_t listed;

    (void)state;
    for (int i = 0; i < 1000; i++)
        add(t, i, "delivered", NOW - HOUR + i, 1);
    listed = add_page(t, &(struct list_query){.min = NAN, .max = NAN}, &ids);
    assert_int_equal(arrivals_at(t, NOW - HOUR), 1000);
    assert_in_range(listed, 80, 100);
    assert_int_equal(order_table_last(t)->forgotten, 1000 - listed);
    order_table_free(t);
}
