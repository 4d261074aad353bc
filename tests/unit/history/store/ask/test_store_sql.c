#include "monitor/report/sql_report.h"
#include "support/test.h"
#include "support/tracked_shop.h"

static int set_up(void **state)
{
    tracked_begin(state);
    EVENT("A", "paid", .total = "10.5", .customer = "C1");
    EVENT("A", "shipped", .error = "no address for 7", .part = "S1");
    EVENT("B", "delivered", .assumed = "status 409");
    tracked_take();
    return 0;
}

EACH_TEST(set_up, tracked_end)

/* Returns the rows as JSON, or the error. */
static const char *ask(const char *query)
{
    struct sql_result result = {0};
    struct err e = {0};

    strbuf_reset(&tracked.answer);
    if (store_sql(tracked.stored.store, query, &result, &e) == 0)
        sql_report_json(&result, &tracked.answer);
    else
        strbuf_adds(&tracked.answer, e.text);
    sql_result_release(&result);
    assert_false(store_must_recover(tracked.stored.store));
    return strbuf_text(&tracked.answer);
}

TEST(the_views_have_the_columns_that_the_manual_promises)
{
    assert_string_equal(
        ask("SELECT * FROM orders WHERE is_open"),
        "{\"id\":\"A\",\"status\":\"paid\",\"is_open\":1,\"is_overdue\":0,"
        "\"is_refused\":1,\"since\":\"2026-11-22T10:00:01.000Z\","
        "\"customer\":\"C1\",\"total\":10.5,\"currency\":\"EUR\",\"ending\":\"open\"}\n");
    assert_string_equal(ask("SELECT * FROM events WHERE outcome = 'assumed'"),
                        "{\"order_id\":\"B\",\"part\":null,\"status\":\"delivered\","
                        "\"time\":\"2026-11-22T10:00:03.000Z\",\"topic\":\"orders\","
                        "\"partition\":0,\"offset\":2,\"outcome\":\"assumed\"}\n");
    assert_string_equal(ask("SELECT * FROM refusals"),
                        "{\"order_id\":\"A\",\"part\":\"S1\",\"status\":\"shipped\","
                        "\"service\":\"billing\",\"state\":\"refused\",\"is_open\":1,"
                        "\"is_outdated\":0,\"cause\":\"no address for #\","
                        "\"error\":\"no address for 7\",\"refused\":\"2026-11-22T10:00:02.000Z\","
                        "\"record\":\"orders/0 @1\",\"dead_letter\":\"orders-dlq/0 @1\","
                        "\"total\":null,\"currency\":null}\n");
    assert_string_equal(ask("SELECT * FROM services; -- a tracker has none"), "");
}

TEST(a_mistake_in_a_query_is_explained_and_harms_nothing)
{
    static const char *const cases[][2] = {
        {"DELETE FROM order_rows", "only SELECT is allowed"},
        {"WITH a AS (SELECT 1) UPDATE order_rows SET id = 'X'", "only SELECT is allowed"},
        {"ATTACH ':memory:' AS other", "only SELECT is allowed"},
        {"PRAGMA user_version = 7", "only SELECT is allowed"},
        {"VACUUM", "only SELECT is allowed"},
        {"COMMIT", "only SELECT is allowed"},
        {"SELECT 1; DELETE FROM order_rows", "only one statement is allowed"},
        {" -- nothing", "the query is empty"},
        {"SELECT * FROM order", "syntax error; the views are orders, "},
        {"SELECT malformed FROM orders", "no such column: malformed"},
        {"SELECT json(id) FROM orders", "malformed JSON"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        assert_has(ask(cases[i][0]), cases[i][1]);
        assert_string_equal(ask("SELECT max(id) AS id FROM orders"), "{\"id\":\"B\"}\n");
    }
}

TEST(an_unknown_status_is_null_and_a_record_without_an_id_is_no_event)
{
    EVENT("C", "order.updated");
    EVENT(NULL, .error = "no JSON");
    tracked_take();
    assert_string_equal(ask("SELECT id FROM orders WHERE status ISNULL"), "{\"id\":\"C\"}\n");
    assert_string_equal(ask("SELECT count(*) AS n FROM events"), "{\"n\":4}\n");
}

TEST(a_currency_is_the_same_in_every_view_and_may_come_before_the_total)
{
    EVENT("C", "packed", .total = "5", .currency = "chf", .error = "no box");
    EVENT("D", "created", .currency = "chf");
    EVENT("D", "paid", .total = "5", .currency = "");
    tracked_take();
    assert_string_equal(ask("SELECT currency FROM orders WHERE id = 'D' UNION"
                            " SELECT currency FROM refusals WHERE order_id = 'C'"),
                        "{\"currency\":\"CHF\"}\n");
}
