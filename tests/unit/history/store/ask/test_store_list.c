#include <math.h>
#include <string.h>

#include "history/store/sqlite/db.h"
#include "support/test.h"
#include "support/tracked_shop.h"

EACH_TEST(tracked_begin, tracked_end)

#define WHERE(key, ...)                                               \
    .selection.values[SELECT_##key] = {(const char *[]){__VA_ARGS__}, \
                                       sizeof((const char *[]){__VA_ARGS__}) / sizeof(char *)}
#define TIME(ms) rfc3339_text(&(struct rfc3339_text){0}, ms)

/* Appends the ids of one page, and returns how many rows match. */
static size_t add_page(struct list_spec q, struct strbuf *ids)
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
    const struct {
        struct list_spec query;
        const char *ids;
    } cases[] = {
        {{0}, "11 9 10 2 1 "},
        {{WHERE(OPEN, "")}, "11 9 10 "},
        {{WHERE(OVERDUE, "")}, "9 "},
        {{WHERE(STATUS, "ORDER_DELIVERED")}, "2 1 "},
        {{.sort = SORT_ID}, "1 2 9 10 11 "},
        {{.sort = SORT_TOTAL}, "2 1 11 9 10 "},
        {{.sort = SORT_TOTAL, .is_descending = true}, "9 11 1 2 10 "},
        {{WHERE(MIN_TOTAL, "5"), WHERE(MAX_TOTAL, "7")}, "11 1 "},
        {{WHERE(AFTER, TIME(AGO(HOURS(3)))), WHERE(BEFORE, TIME(AGO(HOURS(1))))}, "9 10 "},
        {{WHERE(ORDER, "10", "2", "3")}, "10 2 "},
        {{WHERE(CUSTOMER, "O'Neil")}, "9 "},
        {{WHERE(WAITS_FOR, "mail")}, ""},
        {{.of_refusals = true}, "11 2 "},
        {{.of_refusals = true, WHERE(OPEN, "")}, "11 "},
        {{.of_refusals = true, WHERE(EXACT_CAUSE, "no VAT"), WHERE(SERVICE, "billing")}, "2 "},
        {{.of_refusals = true, WHERE(SERVICE, "")}, ""},
        {{.of_refusals = true, WHERE(STATUS, "Order.Paid")}, "11 "},
        {{.of_refusals = true, WHERE(MIN_TOTAL, "7"), WHERE(CUSTOMER, "")}, "11 "},
    };

    TRACKED_WITH(.waits.overdue_after = "150m");
    EVENT("1", "delivered", AGO(HOURS(5)), .total = "5");
    EVENT("11", "paid", AGO(HOURS(1)), .total = "7", .error = "no stock");
    EVENT("2", "delivered", AGO(HOURS(4)), .error = "no VAT", .event = 2);
    EVENT("2", "delivered", AGO(HOURS(4)), .total = "-3", .event = 2);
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

TEST(each_filter_has_a_condition_and_what_a_user_has_typed_is_no_sql)
{
    static const struct field_list fields;

    EVENT("1", "paid", .error = "no stock");
    tracked_take();
    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        const struct filter *f = &filter_table[key];
        struct list_spec q = {.selection.fields = &fields};

        q.selection.values[key] = SELECTION_OF("') OR 1 OR ('%s");
        assert_int_equal((f->uses & FOR_REFUSALS) != 0, f->fits || f->fits_all);
        for (int of_refusals = 0; of_refusals < 2; of_refusals++) {
            size_t count = 0;

            q.of_refusals = of_refusals;
            if (f->uses & (of_refusals ? FOR_REFUSALS : FOR_ORDERS))
                count = add_page(q, &tracked.answer);
            if (f->operand && !f->read) /* a parser would have refused the text */
                assert_int_equal(count, 0);
        }
    }
}

TEST(a_filter_takes_more_values_than_a_statement_may_have_terms)
{
    enum { COUNT = 40000 };
    const struct {
        enum selection_key key;
        const char *usual, *last;
        bool of_refusals;
    } cases[] = {
        {SELECT_CUSTOMER, "nobody", "Ann", false},
        {SELECT_MIN_TOTAL, "100", "6", false},
        {SELECT_AFTER, TIME(AGO(0)), TIME(AGO(HOURS(2))), false},
        {SELECT_CUSTOMER, "nobody", "Ann", true},
        {SELECT_MIN_TOTAL, "100", "6", true},
    };
    static const char *values[COUNT];

    EVENT("1", "paid", AGO(HOURS(1)), .total = "7", .customer = "Ann", .error = "no stock");
    EVENT("2", "paid", AGO(HOURS(3)), .total = "5", .customer = "Bob", .error = "no stock");
    tracked_take();
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct list_spec q = {.of_refusals = cases[i].of_refusals};
        LOCAL_STRBUF ids = {0};

        for (size_t k = 0; k < COUNT; k++)
            values[k] = k < COUNT - 1 ? cases[i].usual : cases[i].last;
        q.selection.values[cases[i].key] = (struct selection_values){values, COUNT};
        add_page(q, &ids);
        assert_string_equal(strbuf_text(&ids), "1 ");
    }
}

TEST(a_statement_beyond_the_limits_of_sqlite_is_no_damage_but_a_missing_table_is)
{
    static const char *const terms[] = {" OR 1", ", 1", " UNION SELECT 1", " + (1"};
    struct db db;

    for (size_t i = 0; i < sizeof(terms) / sizeof(*terms); i++) {
        LOCAL_STRBUF sql = {0};

        strbuf_adds(&sql, "SELECT 1");
        for (int k = 0; k < 40000; k++)
            strbuf_adds(&sql, terms[i]);
        /* A newer SQLite reads all parentheses before it minds their depth. */
        for (int k = 0; k < 40000 && strchr(terms[i], '('); k++)
            strbuf_addc(&sql, ')');
        db_open(&db, NULL);
        db_script(&db, sql.data);
        assert_int_equal(db.error, DB_FAILED);
        db_close(&db);
    }
    db_open(&db, NULL);
    db_script(&db, "SELECT n FROM order_rows");
    assert_int_equal(db.error, DB_DAMAGED);
    db_close(&db);
}

TEST(the_pages_together_are_the_whole_list_also_when_many_rows_are_equal)
{
    for (int i = 0; i < 100; i++)
        EVENT(format_text("%d", i * 7919 % 100).text, i % 3 ? "paid" : "delivered",
              AGO(HOURS(i % 7)), .total = format_text("%d", i % 5).text, .error = "no stock");
    tracked_take();
    for (int i = 0; i < 2 * (SORT_TOTAL + 1); i++) {
        struct list_spec q = {.of_refusals = i % 2, .sort = (enum list_sort)(i / 2)};
        LOCAL_STRBUF whole = {0};
        LOCAL_STRBUF paged = {0};

        add_page(q, &whole);
        for (q.max_rows = 30; q.skip < 150; q.skip += q.max_rows)
            assert_int_equal(add_page(q, &paged), 100);
        assert_string_equal(paged.data, whole.data);
    }
}
