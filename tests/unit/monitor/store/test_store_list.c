#include <math.h>
#include <string.h>

#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

#define ANY .min = NAN, .max = NAN

/* Appends the ids of one page, and returns how many rows match. */
static size_t add_page(struct list_query q, struct strbuf *ids)
{
    const struct answers *a = store_answers(tracked.stored.store);
    struct order_list list;
    size_t count;

    q.needs_sums = true;
    q.max_rows = q.max_rows ? q.max_rows : 1000;
    a->list(a->self, &q, &list);
    assert_false(store_must_recover(tracked.stored.store));
    ARRAY_EACH (row, &list.rows)
        strbuf_addf(ids, "%s ", row->id);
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
        {{ANY}, "11 9 10 2 1 "},
        {{ANY, .only_open = true}, "11 9 10 "},
        {{ANY, .only_overdue = true}, "9 "},
        {{ANY, .statuses = {"ORDER_DELIVERED"}, .status_count = 1}, "2 1 "},
        {{ANY, .sort = SORT_ID}, "1 2 9 10 11 "},
        {{ANY, .sort = SORT_TOTAL}, "2 1 11 9 10 "},
        {{ANY, .sort = SORT_TOTAL, .is_descending = true}, "9 11 1 2 10 "},
        {{.min = 5, .max = 7}, "11 1 "},
        {{ANY, .from_ms = AGO(HOURS(3)), .to_ms = AGO(HOURS(1))}, "9 10 "},
        {{ANY, .ids = {"10", "2", "3"}, .id_count = 3}, "10 2 "},
        {{ANY, .customer = "O'Neil"}, "9 "},
        {{ANY, .waits_for = "mail"}, ""},
        {{ANY, .of_refusals = true}, "11 2 "},
        {{ANY, .of_refusals = true, .only_open = true}, "11 "},
        {{ANY, .of_refusals = true, .causes = {"no VAT"}, .cause_count = 1, .services = {"billing"},
          .service_count = 1},
         "2 "},
        {{ANY, .of_refusals = true, .services = {""}, .service_count = 1}, ""},
    };

    TRACKED_WITH(.overdue_after = "150m");
    EVENT("1", "delivered", AGO(HOURS(5)), .total = "5");
    EVENT("11", "paid", AGO(HOURS(1)), .total = "7", .error = "no stock");
    EVENT("2", "delivered", AGO(HOURS(4)), .error = "no VAT");
    EVENT("2", "delivered", AGO(HOURS(4)), .total = "-3");
    EVENT("10", "paid", AGO(HOURS(2)));
    EVENT("9", "paid", AGO(HOURS(3)), .total = "8", .customer = "O'Neil");
    tracked_take();
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF ids = {0};

        add_page(cases[i].query, &ids);
        if (strcmp(strbuf_text(&ids), cases[i].ids) != 0)
            fail_msg("case %zu: %s", i, strbuf_text(&ids));
    }
}

TEST(what_a_user_has_typed_is_no_sql)
{
    static const char text[] = "') OR 1 OR ('%s";
    static const struct list_query queries[] = {
        {ANY, .ids = {text}, .id_count = 1},
        {ANY, .customer = text},
        {ANY, .statuses = {text}, .status_count = 1},
        {ANY, .waits_for = text},
        {ANY, .of_refusals = true, .causes = {text}, .cause_count = 1},
        {ANY, .of_refusals = true, .services = {text}, .service_count = 1},
    };

    EVENT("1", "paid", .error = "no stock");
    tracked_take();
    for (size_t i = 0; i < sizeof(queries) / sizeof(*queries); i++)
        assert_int_equal(add_page(queries[i], &tracked.answer), 0);
}

TEST(the_pages_together_are_the_whole_list_also_when_many_rows_are_equal)
{
    for (int i = 0; i < 100; i++)
        EVENT(format_text("%d", i * 7919 % 100).text, i % 3 ? "paid" : "delivered",
              AGO(HOURS(i % 7)), .total = format_text("%d", i % 5).text, .error = "no stock");
    tracked_take();
    for (int i = 0; i < 2 * (SORT_TOTAL + 1); i++) {
        struct list_query q = {ANY, .of_refusals = i % 2, .sort = (enum list_sort)(i / 2)};
        LOCAL_STRBUF whole = {0};
        LOCAL_STRBUF paged = {0};

        add_page(q, &whole);
        for (q.max_rows = 30; q.skip < 150; q.skip += q.max_rows)
            assert_int_equal(add_page(q, &paged), 100);
        assert_string_equal(paged.data, whole.data);
    }
}
