#include "settings/date_list.h"

#include <string.h>

#include "base/strbuf.h"
#include "support/test.h"

#define CHRISTMAS_2026 20812

TEST(a_list_has_its_dates_and_ranges)
{
    const char *list = "2026-04-03; 2026-12-25..2026-12-27, ";

    assert_int_equal(date_list_check(list, NULL), 0);
    assert_false(date_list_has(list, CHRISTMAS_2026 - 1));
    assert_true(date_list_has(list, CHRISTMAS_2026));
    assert_true(date_list_has(list, CHRISTMAS_2026 + 2));
    assert_false(date_list_has(list, CHRISTMAS_2026 + 3));
    assert_false(date_list_has(list, CHRISTMAS_2026 + 365));
    assert_false(date_list_has(NULL, CHRISTMAS_2026));
}

TEST(dates_without_a_year_come_every_year_and_may_cross_its_end)
{
    assert_int_equal(date_list_check("02-29, 12-31..01-01", NULL), 0);
    assert_true(date_list_has("12-25", CHRISTMAS_2026 + 365));
    assert_false(date_list_has("12-31..01-01", CHRISTMAS_2026 + 5));
    assert_true(date_list_has("12-31..01-01", CHRISTMAS_2026 + 6));
    assert_true(date_list_has("12-31..01-01", CHRISTMAS_2026 + 7));
    assert_false(date_list_has("12-31..01-01", CHRISTMAS_2026 + 8));
}

TEST(what_is_no_date_is_named)
{
    static const char *const wrong[] = {"2026-02-29",        "25-12",
                                        "25.12.2026",        "2026-12-27..2026-12-25",
                                        "12-24..2026-12-26", "2026-12-24..12-26",
                                        "12-24..",           "christmas",
                                        "12-26..12-24"};

    for (size_t i = 0; i < sizeof(wrong) / sizeof(*wrong); i++) {
        struct err e = {0};

        assert_int_equal(date_list_check(wrong[i], &e), -1);
        assert_non_null(strstr(e.text, wrong[i]));
    }
}

TEST(a_list_may_have_pasted_blanks_and_100000_elements)
{
    LOCAL_STRBUF list = {0};
    struct err e = {0};

    for (int i = 1; i < DATE_LIST_MAX; i++)
        strbuf_adds(&list, "01-01,\u00a0");
    strbuf_adds(&list, "12-24\u200b..\u00a012-26");
    assert_int_equal(date_list_check(list.data, NULL), 0);
    assert_true(date_list_has(list.data, CHRISTMAS_2026));
    strbuf_adds(&list, ", 05-01");
    assert_int_equal(date_list_check(list.data, &e), -1);
    assert_non_null(strstr(e.text, "up to 100000"));
}
