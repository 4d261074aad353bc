#include "monitor/health/stake.h"

#include "monitor/health/problems.h"
#include "support/test.h"
#include "support/traced_shop.h"

static struct field_list fields;
static struct stake stake;
static int orders;

static int set_up(void **state)
{
    shop_begin(state);
    field_list_parse(&fields, "Reason=why");
    shop_read("", &(struct store_options){.fields = &fields, .waits.overdue_after = "packed 1h"});
    return 0;
}

static int tear_down(void **state)
{
    stake_release(&stake);
    return shop_end(state);
}

EACH_TEST(set_up, tear_down)

static const char *money_of_problem(int source, const char *key)
{
    stake_release(&stake);
    problems_weigh(shop_take(), source, key, &stake);
    return strbuf_text(&stake.money);
}

/* With a reason, the order is declined. Without a customer, it has one of its own. */
static void order(const char *reason, const char *customer)
{
    struct text_buffer id = format_text("SO-%d", ++orders);
    struct text_buffer value = format_text("{\"why\":\"%s\"}", reason ? reason : "");

    shop.now_ms += MINUTES(1);
    RECORD("orders", id.text, "created", .total = "10", .customer = customer ? customer : id.text);
    RECORD("orders", id.text, reason ? "declined" : "delivered", .value = value.text,
           .keeps_value = true);
}

/* Every 25th order is declined. "%d" in the reason is the order's number. */
static void sell_as_usual(const char *reason)
{
    for (int i = 1; i <= 500; i++)
        order(reason && i % 25 == 0 && i < 450 ? format_text(reason, i).text : NULL, NULL);
}

/* Returns the reason of the incident. */
static const char *decline(int count, const char *reason, const char *customer)
{
    for (int i = 0; i < count; i++)
        order(format_text(reason, i).text, customer);
    shop.now_ms += MINUTES(1);
    assert_has(money_of_problem(HEALTH_INCIDENTS, "incidents/failures/declined"), " EUR affected");
    return strbuf_text(&stake.reason);
}

TEST(an_incident_has_the_value_of_its_orders_and_their_most_frequent_reason)
{
    sell_as_usual("no funds");
    assert_string_equal(decline(30, "timeout", NULL), "timeout (30 of 30)");
    assert_string_equal(decline(10, "no funds", NULL), "timeout (30 of 40)");
    assert_string_equal(stake.money.data, "400.00 EUR affected");
}

TEST(the_usual_reason_is_named_too)
{
    sell_as_usual("no funds");
    assert_string_equal(decline(30, "no funds", NULL), "no funds (30 of 30)");
}

TEST(the_first_failures_of_a_shop_have_their_reason)
{
    sell_as_usual(NULL);
    assert_string_equal(decline(30, "timeout", NULL), "timeout (30 of 30)");
}

TEST(a_reason_that_only_one_customer_has_is_not_named)
{
    sell_as_usual("no funds");
    decline(30, "timeout", NULL);
    assert_string_equal(decline(40, "stolen from Eve", "C-1"), "");
}

TEST(a_reason_is_not_named_if_the_field_is_a_free_text)
{
    sell_as_usual("the card of customer %d");
    assert_string_equal(decline(30, "the card of Eve", NULL), "");
}

TEST(a_reason_with_an_address_is_not_named)
{
    sell_as_usual("no funds");
    assert_string_equal(decline(30, "eve@mail.example is blocked", NULL), "");
}

TEST(each_problem_with_orders_has_the_value_of_just_these)
{
    RECORD("orders", "1", "created", .total = "1");
    GROUP("mail", 1, "orders", AT_END);
    RECORD("orders", "2", "packed", .total = "20");
    RECORD("orders", "3", "created", .total = "300");
    shop.now_ms += HOURS(2);
    DEAD_LETTER("dlt", RECORD("payments", "4", "paid", .total = "4000"), .topic = NAMED,
                .group = "pay", .error = "offline");
    assert_string_equal(money_of_problem(HEALTH_SERVICES, "services/mail"), "320.00 EUR affected");
    assert_string_equal(money_of_problem(HEALTH_OVERDUE, "overdue/orders/packed"),
                        "20.00 EUR affected");
    assert_string_equal(money_of_problem(HEALTH_DLQ, "dlq/pay/offline"), "4000.00 EUR affected");
    assert_string_equal(money_of_problem(HEALTH_DLQ, "dlq/pay/another"), "");
}

TEST(orders_that_never_came_have_an_estimate)
{
    const struct incidents all = {.usual_order = money_of(12.5, "EUR")};
    const struct incident silence = {
        .kind = INCIDENT_SILENCE, .row = INCIDENT_NEW_ORDERS, .count = 2, .expected = 42};

    stake_of_incident(&(struct figures){.incidents = &all}, &silence, &stake);
    assert_string_equal(stake.money.data, "about 500 EUR less than on an ordinary day");
}

static const char *text_of(const char *const *currencies, int count, int of)
{
    struct money_sum sum = {0};
    struct arena arena = {0};

    for (int i = 0; i < count; i++)
        money_sum_add(&sum, money_of(5, currencies[i]), &arena);
    stake_release(&stake);
    stake_of_value(&sum, of, &stake);
    arena_release(&arena);
    return strbuf_text(&stake.money);
}

TEST(a_sum_that_lacks_orders_or_currencies_says_so)
{
    static const char *const currencies[] = {"EUR", "JPY", "USD", "CHF", ""};

    assert_string_equal(text_of(currencies, 0, 2), "");
    assert_string_equal(text_of(currencies, 2, 2), "5.00 EUR and 5 JPY affected");
    assert_string_equal(text_of(currencies, 1, 2), "at least 5.00 EUR affected");
    assert_string_equal(text_of(currencies, 4, 4),
                        "at least 5.00 EUR and 5 JPY and 5.00 USD affected");
    assert_string_equal(text_of(currencies + 4, 1, 1), "a value of 5.00 affected");
}
