/* What failed orders have in common, from the journal to the sentence. */

#include <string.h>

#include "base/rng.h"
#include "monitor/report/fields_report.h"
#include "support/test.h"
#include "support/tracked_shop.h"

#define HISTORIES 100

static struct field_list fields;

static int begin(void **state)
{
    tracked_begin(state);
    field_list_parse(&fields, "Provider=0, Country=1, Coupon=2, Name=3, Reason=4");
    TRACKED_WITH(.fields = &fields);
    return 0;
}

EACH_TEST(begin, tracked_end)

static void order(bool fails, int partition, const char *json)
{
    EVENT(format_text("SO-%d", (int)tracked.next_offset).text, fails ? "cancelled" : "delivered",
          .json = json, .partition = partition);
}

static const char *common_of(const char *status, const char *filter)
{
    const struct answers *a = tracked_take();
    struct order_list list;

    a->list(a->self,
            LIST_OLDEST(0, LIST_WHERE(SELECT_STATUS, status), .needs_common = true,
                        .selection.fields = &fields,
                        .selection.values[SELECT_FIELD] = {&filter, filter != NULL}),
            &list);
    strbuf_reset(&tracked.answer);
    fields_report_common(&list.common, "", &tracked.answer);
    order_list_release(&list);
    return strbuf_text(&tracked.answer);
}

enum { PROVIDER, COUNTRY, NAME = 3 };

/* Of 230 orders, 30 fail. The provider 0 has a fifth of the others, and `share` of these. */
static const char *random_history(int seed, double share)
{
    static const int64_t choices[] = {4, 6, 2, 40, SHOP_PARTITIONS};
    struct rng rng;

    TRACKED_WITH(.fields = &fields);
    rng_seed(&rng, (uint64_t)seed);
    for (int left = 230, failing = 30; left > 0; left--) {
        bool fails = rng_range(&rng, 1, left) <= failing;
        int v[5];

        for (int i = 0; i < 5; i++)
            v[i] = (int)rng_range(&rng, 1, choices[i]);
        if (rng_unit(&rng) < (fails ? share : 0.2))
            v[0] = 0;
        failing -= fails;
        order(fails, v[4] - 1, format_text("[%d,%d,%d,%d]", v[0], v[1], v[2], v[3]).text);
    }
    return common_of("cancelled", NULL);
}

TEST(a_planted_value_is_named_first_and_chance_is_not)
{
    int found = 0;
    int invented = 0;

    for (int seed = 0; seed < HISTORIES; seed++) {
        found += strncmp(random_history(seed, 0.8), "Provider is 0 ", 14) == 0;
        invented += *random_history(HISTORIES + seed, 0.2) != '\0';
    }
    print_message("found %d, invented %d\n", found, invented);
    assert_in_range(found, 95, HISTORIES);
    assert_in_range(invented, 0, 2);
}

TEST(a_partition_counts_as_a_field_but_done_orders_are_not_compared)
{
    for (int i = 0; i <= 100; i++)
        order(i % 10 == 0, i % 5 ? 0 : 2, NULL);
    assert_string_equal(common_of("cancelled", NULL),
                        "Partition of orders is 2 in 11 of 11, and in 11 % of the others\n");
    assert_string_equal(common_of("delivered", NULL), "");
}

TEST(a_value_that_all_orders_of_the_period_have_is_not_named)
{
    for (int i = 0; i < 700; i++)
        order(i > 600 && i % 4 == 0, 0, i < 600 ? "[\"old\"]" : "[\"new\"]");
    assert_string_equal(common_of("cancelled", NULL), "");
}

TEST(a_rare_field_is_named_but_neither_the_reason_nor_a_field_that_others_lack_so_far)
{
    for (int i = 0; i < 200; i++)
        order(i % 5 == 0, 0,
              i % 5 == 0 ? "[1,null,\"XMAS\",null,\"declined\"]"
              : i % 2    ? "[1]"
                         : "[]");
    assert_string_equal(common_of("cancelled", NULL),
                        "Coupon is XMAS in 40 of 40, and in 0 % of the others\n");
    assert_string_equal(common_of("cancelled", "coupon=xmas"), "");
}

TEST(of_a_long_list_a_sample_is_counted)
{
    for (int i = 0; i < 2000; i++)
        order(i % 2, i / 2 % 2, i % 2 ? "[1]" : "[2]");
    assert_string_equal(common_of("cancelled", NULL),
                        "Provider is 1 in 500 of 500 sampled, and in 0 % of the others\n");
}

/* Of 230 orders, the last 30 fail and have the same `value` in the field with this number. */
static bool is_impersonal(int field, int values, bool names_customers)
{
    const struct answers *a;
    struct order_list list;
    bool result;

    TRACKED_WITH(.fields = &fields);
    for (int i = 0; i < 230; i++) {
        bool fails = i >= 200;
        struct text_buffer value = format_text("%d", fails ? -1 : i % values);
        struct text_buffer json = format_text("{\"%d\":\"v%s\"}", field, value.text);
        struct text_buffer id = format_text("SO-%d", i);
        const char *customer = field == COUNTRY ? value.text : id.text;

        EVENT(id.text, fails ? "cancelled" : "delivered", .json = json.text,
              .customer = names_customers ? customer : NULL);
    }
    a = tracked_take();
    a->list(a->self, LIST_OLDEST(0, LIST_WHERE(SELECT_STATUS, "cancelled"), .needs_common = true),
            &list);
    assert_int_equal(list.common.count, 1);
    result = list.common.items[0].is_impersonal;
    order_list_release(&list);
    return result;
}

TEST(only_a_value_that_many_customers_share_is_impersonal)
{
    assert_true(is_impersonal(PROVIDER, 3, true));
    assert_true(is_impersonal(PROVIDER, 3, false));
    assert_false(is_impersonal(PROVIDER, 200, true)); /* nearly each order has its own value */
    assert_false(is_impersonal(COUNTRY, 3, true));    /* one customer has all these orders */
    assert_false(is_impersonal(NAME, 3, false));
    assert_false(is_impersonal(NAME, 3, true)); /* a guest gets a new id with each order */
}
