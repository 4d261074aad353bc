/* The texts about a trace agree with each other, and claim nothing that the trace has not seen. */

#include <string.h>

#include "monitor/report/services_report.h"
#include "monitor/screen/panel_trace.h"
#include "support/test.h"
#include "support/traced_shop.h"

EACH_TEST(shop_begin, shop_end)

static struct shop_record order(const char *id)
{
    struct shop_record r = RECORD("orders", id, "created", .keeps_value = true);

    shop.now_ms += SECONDS(1);
    return r;
}

/* ---- what is retrying ---- */

TEST(a_record_on_retry_topics_is_listed_once_until_it_is_taken_or_refused)
{
    struct shop_record first = order("A"), second = order("B");

    GROUP("billing", 1, "orders", AT_END);
    RETRY("retry-1", first, .topic = NAMED, .error = "timeout");
    RETRY("retry-1", second, .topic = NAMED, .error = "no stock");
    shop.now_ms += MINUTES(5);
    RETRY("retry-2", first, .topic = NAMED, .error = "no bank");
    assert_int_equal(shop_service("billing")->retrying, 2);
    assert_has(shop_retrying(NULL, false), "2 events are retrying");
    assert_string_equal(shop_retrying("bank", false),
                        "A  created  orders/0 @0 at billing: no bank\n"
                        "    since 2026-11-22 10:00, waits at retry-2/0 @0\n"
                        "1 event is retrying\n");
    assert_has(shop_retrying(NULL, true),
               "\"retry_record\":\"retry-1/0 @1\",\"error\":\"no stock\"");
    GROUP("billing", 1, "retry-2", AT_END);
    DEAD_LETTER("dlt", second, .topic = NAMED);
    assert_string_equal(shop_retrying(NULL, false), "No event is known to be retrying\n");
}

TEST(a_headline_names_the_event_that_is_held_up_unless_that_is_the_status_of_the_order)
{
    struct shop_record retried = order("A"), refused = order("B"), latest = order("C");

    RECORD("orders", "A", "paid", .keeps_value = false);
    RECORD("orders", "B", "delivered", .keeps_value = false);
    GROUP("billing", 1, "orders", AT_END);
    RETRY("retry-1", retried, .topic = NAMED);
    DEAD_LETTER("dlt", refused, .topic = NAMED);
    DEAD_LETTER("dlt", latest, .topic = NAMED);
    assert_has(shop_headline("A"), "created is being retried by billing");
    assert_has(shop_headline("B"), "Done (delivered), but created was refused by billing");
    assert_has(shop_headline("C"), "Refused by billing");
    assert_has(shop_story("A", true), "\"holdup_status\":\"created\"");
}

TEST(a_retry_without_a_known_service_or_error_is_listed)
{
    SHOP_TOPICS({"orders", .role = TOPIC_ORDERS}, {"retry", .role = TOPIC_RETRY});
    RETRY("retry", order("A"), .topic = NAMED);
    GROUP("billing", 1, "orders", AT_END);
    GROUP("mail", 1, "orders", AT_END);
    assert_has(shop_retrying(NULL, false), "A  created  orders/0 @0: no error is known");
}

/* ---- what waits ---- */

static void assert_waiting(const char *service, const char *expected)
{
    struct service_cells cells = services_report_cells(shop_service(service), shop.now_ms);

    assert_string_equal(cells.waiting.text, expected);
}

TEST(the_lag_is_unknown_while_a_partition_with_older_records_has_no_commit)
{
    LOCAL_STRBUF details = {0};

    GROUP("early", 1, "orders", NOWHERE, NOWHERE, NOWHERE);
    order("A");
    GROUP("new", 1, "orders", NOWHERE, NOWHERE, NOWHERE);
    GROUP("partly", 1, "orders", NOWHERE, 0, 0);
    assert_waiting("early", "1");
    assert_waiting("new", "unknown");
    assert_waiting("partly", "unknown");
    assert_has(shop_services(true), "\"waiting\":0,");
    assert_has(shop_take()->health.alarms[HEALTH_SERVICES].text, "the lag of 2 of them is unknown");
    panel_trace_describe(&(struct view){.figures = &shop.figures}, shop_service("new"), &details);
    assert_has(details.data, "records waiting: unknown, since it has never committed");
    order("B");
    assert_waiting("new", "1+");
    GROUP("new", 1, "orders", AT_END, NOWHERE, NOWHERE);
    assert_waiting("new", "0");
}

TEST(long_names_shift_no_column)
{
    const char *table;
    size_t width;
    int rows = 0;

    GROUP("mail", 1, "orders", 0);
    GROUP("com.example.fulfilment.warehouse.reservation-service", 1, "orders", 0);
    GROUP("saga", 1, "com.example.fulfilment.warehouse.stock-reserved", 0);
    GROUP("saga", 1, "orders", 0);
    order("A");
    RECORD("com.example.fulfilment.warehouse.stock-reserved", "A");
    table = shop_services(false);
    width = strcspn(table, "\n");
    for (const char *row = table; *row != ' '; row += width + 1, rows++)
        assert_int_equal(strcspn(row, "\n"), width);
    assert_int_equal(rows, 4);
    assert_has(table, "  orders\n");
}

/* ---- share groups ---- */

/* Kafka's own dead letter has only headers. */
static void reject(struct shop_record r)
{
    r.is_tombstone = true;
    DEAD_LETTER("dlt", r, .topic = NAMED, .group = "workers", .error = "rejected");
}

TEST(a_dead_letter_without_a_value_is_a_tombstone_only_if_its_original_is)
{
    reject(order("A"));
    assert_has(shop_story("A", false), "record      A created\n");
    reject(RECORD("orders", "B", "created"));
    assert_has(shop_story("B", false), "record      not in the journal");
    reject(RECORD("orders", "C", "created", .key = "C", .is_tombstone = true));
    assert_has(shop_story("C", false), "record      a tombstone");
    reject((struct shop_record){"orders", "D", "created", .offset = 99});
    assert_has(shop_story("D", false), "record      the dead letter has no value");
}

TEST(a_share_group_also_reads_the_records_that_it_has_not_refused)
{
    reject(order("A"));
    order("B");
    RECORD("mails", "C");
    assert_has(shop_story("B", false), "workers  unknown");
    assert_has(shop_story("C", false), "no known service reads it");
    assert_lacks(shop_story("A", false), "workers  unknown");
    assert_has(shop_services(false), "workers  orders");
    assert_has(shop_services(true), "\"topics\":[]");
    assert_has(shop_story("B", true), "\"services\":[]");
}
