#include "monitor/report/sql_doubts.h"

#include "support/test.h"
#include "support/tracked_shop.h"

static int set_up(void **state)
{
    tracked_begin(state);
    EVENT("A", "paid", .total = "1000000.1");
    EVENT("B", "paid", .total = "-1000000");
    tracked_take();
    return 0;
}

EACH_TEST(set_up, tracked_end)

static const char *doubts_of(const char *query)
{
    struct sql_result result = {0};

    strbuf_reset(&tracked.answer);
    assert_int_equal(store_sql(tracked.stored.store, query, &result, &(struct err){0}), 0);
    sql_doubts_write(query, &result, &tracked.answer);
    sql_result_release(&result);
    return strbuf_text(&tracked.answer);
}

TEST(a_comparison_with_a_time_in_another_form_gets_a_warning)
{
    static const char *const queries[] = {
        "SELECT * FROM events WHERE time > datetime('now', '-1 hour')",
        "SELECT * FROM events e WHERE DATETIME('now', '-1 hour')<=e.\"Time\"",
        "SELECT * FROM orders WHERE since NOT BETWEEN '2026-03-02' AND '2026-03-02 12:00'",
        "SELECT * FROM orders WHERE datetime(since) > '2026-03-02T00:00:00Z'",
        "SELECT * FROM orders WHERE since > date('now') || ' 08:00'",
        "SELECT * FROM refusals WHERE refused < CURRENT_TIMESTAMP",
        "SELECT * FROM events WHERE time > strftime('%s', 'now') - 3600",
        "SELECT * FROM events WHERE time LIKE '2026-03-02 08%'",
        "SELECT 1 FROM events GROUP BY order_id HAVING max(time) < (SELECT datetime('now'))",
        "SELECT max(time) AS last FROM events GROUP BY order_id HAVING last < datetime('now')",
        "SELECT * FROM events, (SELECT datetime('now') AS cutoff) WHERE time < cutoff",
    };

    for (size_t i = 0; i < sizeof(queries) / sizeof(*queries); i++)
        assert_has(doubts_of(queries[i]), "compare datetime(");
}

TEST(a_query_that_is_right_gets_no_warning)
{
    static const char *const queries[] = {
        "SELECT time FROM events WHERE datetime(time) > datetime('now', '-1 day')",
        "SELECT * FROM events WHERE time >= date('now') AND time < '2026-03-02T12:00'",
        "SELECT * FROM events WHERE time > strftime('%Y-%m-%dT%H:%M', 'now') -- time > datetime()",
        "SELECT \"partition\" FROM events WHERE status = 'time > datetime()'",
        "SELECT * FROM services WHERE refused > 10",
        "SELECT round(sum(total), 2), sum(total) / 3 FROM orders",
    };

    for (size_t i = 0; i < sizeof(queries) / sizeof(*queries); i++)
        assert_string_equal(doubts_of(queries[i]), "");
}

TEST(each_name_in_double_quotes_that_is_no_column_is_reported)
{
    const char *doubts = doubts_of("SELECT sum(\"totl\") FROM orders WHERE status = \"paid\"");

    assert_has(doubts, "no column is named \"totl\"");
    assert_has(doubts, "no column is named \"paid\"");
}

TEST(a_sum_with_binary_dust_gets_a_warning)
{
    assert_has(doubts_of("SELECT sum(total) FROM orders"), "round(sum(total), 3)");
}
