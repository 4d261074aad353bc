/* A failure next to the status of an order names its own event. */

#include "monitor/report/failure_text.h"

#include <string.h>

#include "monitor/report/orders_text.h"
#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

#define RETRIED .until_ms = SHOP_START_MS + HOURS(1)

static void play_orders(void)
{
    EVENT("A", "placed", .customer = "K-71");
    EVENT("A", "paid", .customer = "K-71");
    EVENT("A", "shipped", .error = "no postcode", .customer = "K-71");
    EVENT("B", "placed", .customer = "K-71");
    EVENT("B", "paid", .error = "provider is down", RETRIED, .customer = "K-71");
    EVENT("B", "shipped", RETRIED, .customer = "K-71");
    EVENT("C", "placed", .customer = "K-71");
    EVENT("C", "ORDER_PAID", .error = "no VAT number", .customer = "K-71");
    EVENT("C", "shipped", .customer = "K-71");
    EVENT("D", "placed", .customer = "K-71");
    EVENT("D", NULL, .error = "no status", .customer = "K-71");
    EVENT("E", "paid", .assumed = "status 409", .customer = "K-71");
    EVENT("E", "shipped", .customer = "K-71");
    EVENT("F", "paid", .customer = "K-71");
    EVENT("G", "placed", .customer = "K-71");
    EVENT("G", "paid", .error = "no card", .customer = "K-71");
    EVENT("G", "shipped", .error = "no carrier", RETRIED, .customer = "K-71");
}

/* Returns the text with one blank between its words. */
static const char *words_of(const char *text)
{
    static char words[4000];
    size_t len = 0;

    for (; *text && len + 1 < sizeof(words); text++)
        if (*text != ' ' || text[1] != ' ')
            words[len++] = *text;
    words[len] = '\0';
    return words;
}

TEST(a_customers_list_has_the_event_that_failed_with_its_own_error)
{
    play_orders();
    assert_has(words_of(tracked_text("K-71", 0)),
               "A paid shipped was refused orders/0 @2 PROCESS: no postcode");
    assert_has(words_of(tracked_text("K-71", 0)),
               "B placed paid is retrying orders/0 @4 provider is down");
    assert_has(words_of(tracked_text("K-71", 0)),
               "C shipped paid was refused orders/0 @7 PROCESS: no VAT number");
    assert_has(words_of(tracked_text("K-71", 0)), "D placed an event was refused orders/0 @10");
    assert_has(words_of(tracked_text("K-71", 0)), "E shipped paid was assumed orders/0 @11");
    assert_has(words_of(tracked_text("K-71", 0)), "F paid processed orders/0 @13");
    assert_has(words_of(tracked_text("K-71", 60)), "A paid shipped was refused\n");
}

static const char *row_of(const char *id)
{
    const struct answers *answers = tracked_take();
    struct order_list list;

    answers->list(answers->self, LIST_OLDEST(1, LIST_WHERE(SELECT_ORDER, id)), &list);
    strbuf_reset(&tracked.answer);
    orders_text_add_order(list.rows.items, tracked.now_ms, 0, &tracked.answer);
    order_list_release(&list);
    return strstr(tracked.answer.data, "K-71");
}

TEST(a_list_of_orders_names_the_refused_and_the_retrying_event)
{
    play_orders();
    assert_string_equal(row_of("A"), "K-71   shipped was refused");
    assert_string_equal(row_of("B"), "K-71   paid is retrying");
    assert_string_equal(row_of("C"), "K-71   paid was refused");
    assert_string_equal(row_of("F"), "K-71");
    assert_string_equal(row_of("G"), "K-71   paid was refused, shipped is retrying");
}

TEST(the_title_of_an_order_names_the_retrying_and_the_unconfirmed_event)
{
    play_orders();
    assert_has(tracked_text("B", 0), "placed since 2026-11-22 10:00   paid is RETRYING\n");
    assert_has(tracked_text("E", 0), "shipped since 2026-11-22 10:00   paid is UNCONFIRMED\n");
}
