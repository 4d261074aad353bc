#include <math.h>

#include "monitor/report/csv.h"
#include "support/test.h"

#define BOM "\xef\xbb\xbf"

TEST(a_spreadsheet_neither_runs_nor_changes_a_text)
{
    static const char *const cases[][2] = {
        {"SO-1", "\"SO-1\""},
        {"1001", "\"1001\""},
        {"", ""},
        {"a \"b\", c", "\"a \"\"b\"\", c\""},
        {"=1+1", "\"'=1+1\""},
        {"+1", "\"'+1\""},
        {"-A1", "\"'-A1\""},
        {"@SUM(A1)", "\"'@SUM(A1)\""},
        {"\t\r=1", "\"'  =1\""},
        {"007", "\"'007\""},
        {"3-4", "\"'3-4\""},
        {"12E3", "\"'12E3\""},
        {"E123", "\"E123\""},
        {"(5)", "\"'(5)\""},
        {"5 €", "\"'5 €\""},
        {"2026-12-26T10:00:00", "\"'2026-12-26T10:00:00\""},
        {"Zoë\xff", "\"Zoë\uFFFD\""},
        {"820982911946154508", "\"'820982911946154508\""},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF out = {0};
        struct csv c = csv_begin(&out, false);

        csv_text(&c, cases[i][0]);
        assert_string_equal(out.data + sizeof(BOM) - 1, cases[i][1]);
    }
}

TEST(where_numbers_have_a_comma_cells_end_with_a_semicolon)
{
    static const char *const expected[] = {BOM "-12.50,,1970-01-01 05:30:01\r\n0.00",
                                           BOM "\"-12,50\";;1970-01-01 05:30:01\r\n\"0,00\""};

    for (int has_comma = 0; has_comma < 2; has_comma++) {
        LOCAL_STRBUF out = {0};
        struct csv c = csv_begin(&out, has_comma);

        csv_amount(&c, -12.5);
        csv_amount(&c, NAN);
        c.zone.offset_s = 19800;
        csv_time(&c, 1999);
        csv_end_row(&c);
        csv_amount(&c, 0);
        assert_string_equal(out.data, expected[has_comma]);
    }
}

TEST(a_time_is_what_the_readers_clock_showed_and_the_titles_name_both_offsets)
{
    const int64_t change_ms = INT64_C(1792890000000); /* 2026-10-25T01:00:00Z */
    LOCAL_STRBUF out = {0};
    struct csv c = {.out = &out,
                    .zone = {.offset_s = 3600, .changes = {{change_ms, 7200}}, .change_count = 1}};

    csv_time_title(&c, "First");
    csv_time_title(&c, "Last");
    csv_end_row(&c);
    csv_time(&c, change_ms);
    assert_string_equal(out.data,
                        "\"First (UTC+01:00)\",\"Last (UTC+01:00)\"\r\n2026-10-25 02:00:00");
    csv_time(&c, change_ms - 1000);
    csv_time(&c, change_ms - 2000);
    assert_string_equal(out.data, "\"First (UTC+01:00/+02:00)\",\"Last (UTC+01:00/+02:00)\"\r\n"
                                  "2026-10-25 02:00:00,2026-10-25 02:59:59,2026-10-25 02:59:58");
}
