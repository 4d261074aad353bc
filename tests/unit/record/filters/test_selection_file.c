#include "record/filters/selection_file.h"

#include <stdio.h>
#include <string.h>

#include "base/utf8.h"
#include "support/test.h"

#define AT_MS   INT64_C(1793624707000) /* 2026-11-02T13:05:07Z */
#define DAYS(n) (INT64_C(86400000) * (n))

#define TITLES        "Order;Status;Refused (UTC+01:00);Refused by;Cause\r\n"
#define ROW(id, time) id ";paid;" time ";billing;no VAT\r\n"

static const struct {
    const char *id, *error;
    int64_t first_ms, refused_ms;
} refusals[] = {
    {"A", "no VAT", AT_MS, AT_MS},
    {"B", "Straße fehlt – \"5 €\"; sorry, no\n", AT_MS, AT_MS},
    {"twice", "no VAT", AT_MS, AT_MS},
    {"twice", "no VAT", AT_MS + 9000, AT_MS + 9000},
    {"again", "no VAT", AT_MS, AT_MS + DAYS(1)},
    {"again", "no VAT", AT_MS + 9000, AT_MS + 9000},
    {"swapped", "no VAT", AT_MS, AT_MS},
    {"swapped", "no VAT", AT_MS - DAYS(264), AT_MS - DAYS(264)}, /* February 11 */
    {"7", "no VAT", AT_MS, AT_MS},
    {"007", "no VAT", AT_MS, AT_MS},
    {"8", "no VAT", AT_MS, AT_MS},
};

#define REFUSAL_COUNT (sizeof(refusals) / sizeof(*refusals))

static struct selectable refusal_at(size_t i, char letter[20])
{
    snprintf(letter, 20, "dlq/0 @%zu", i);
    return (struct selectable){.id = refusals[i].id,
                               .dead_letter = letter,
                               .status = "paid",
                               .shown_refuser = "billing",
                               .shown_error = refusals[i].error,
                               .refused_ms = refusals[i].refused_ms};
}

static int read_and_compare(struct selection_reader *reader, struct strbuf *text, struct err *e)
{
    char letter[20];

    if (selection_file_read(reader, "f.csv", text, e) < 0)
        return -1;
    selection_reader_finish(reader);
    file_rows_begin(&reader->rows);
    for (size_t i = 0; i < REFUSAL_COUNT; i++) {
        const struct selectable r = refusal_at(i, letter);

        file_rows_compare(&reader->rows, &r, refusals[i].first_ms);
    }
    return file_rows_end(&reader->rows, e);
}

/* Returns the numbers of the selected refusals and the remarks, or the error. */
static const char *selected_by(const char *file)
{
    static struct err result;
    LOCAL_SELECTION_READER reader = {0};
    LOCAL_STRBUF text = {0}, out = {0};
    struct selection_matches matches = {0};
    char letter[20];

    strbuf_adds(&text, file);
    if (read_and_compare(&reader, &text, &result) < 0)
        return result.text;
    for (size_t i = 0; i < REFUSAL_COUNT; i++) {
        const struct selectable r = refusal_at(i, letter);

        if (!selection_has(&reader.selection, &r))
            continue;
        strbuf_addf(&out, "%zu ", i);
        selection_match(&matches, &reader.selection, &r);
    }
    selection_write_unmatched(&matches, &reader.selection, "", "is unknown", &out);
    hash_table_release(&matches.values);
    utf8_copy(result.text, sizeof(result.text), strbuf_text(&out));
    return result.text;
}

TEST(a_time_may_have_the_form_of_any_spreadsheet)
{
    static const char *const times[] = {"2026-11-02 14:05:07",
                                        "2026-11-02T14:05:07",
                                        "2026-11-02T13:05:07Z",
                                        "02.11.2026 14:05",
                                        "02.11.26 14:05:07",
                                        "2.11.2026 14.05",
                                        "11/2/2026 14:05",
                                        "02/11/2026 14:05",
                                        "11/02/26 02:05 PM",
                                        "11/2/26, 2:05\u202fPM",
                                        "2026/11/2 14:05",
                                        "2-Nov-26 14:05",
                                        "November 2, 2026 at 2:05:07 pm",
                                        "46328.5868865741",
                                        "46328,58689",
                                        "46328.587"};

    for (size_t i = 0; i < sizeof(times) / sizeof(*times); i++) {
        LOCAL_STRBUF file = {0};

        strbuf_addf(&file, TITLES ROW("A", "%s"), times[i]);
        if (strcmp(selected_by(file.data), "0 ") != 0)
            fail_msg("%s: %s", times[i], selected_by(file.data));
    }
}

TEST(a_table_across_a_change_of_the_clocks_has_its_times_in_either_zone)
{
#define BOTH_ZONES "Order;Status;Refused (UTC+01:00/+02:00);Refused by;Cause\r\n"
    assert_string_equal(
        selected_by(BOTH_ZONES ROW("A", "2026-11-02 14:05:07") ROW("8", "02.11.2026 15:05")),
        "0 10 ");
    assert_non_null(strstr(selected_by(BOTH_ZONES ROW("A", "2026-11-02 16:05:07")), "is unknown"));
}

TEST(a_table_may_be_saved_in_the_way_of_any_spreadsheet)
{
#define A          ROW("A", "2026-11-02 14:05:07")
#define B_TO_CAUSE "B;paid;2026-11-02 14:05:07;billing;"
#define B          B_TO_CAUSE "\"Straße fehlt – \"\"5 €\"\"; sorry, no\"\r\n"
    static const char *const files[] = {
        "sep=;\r\n" TITLES A B,
        "Refusals, November\r\nExported;;2026-11-03 10:00;;\r\n;;;;\r\n" TITLES A ";;;;\r\n\r\n" B,
        "\xef\xbb\xbf" TITLES A
        "\xef\xbb\xbf\"Order\";Status;Refused (UTC+01:00);Refused by;Cause\n" B,
        "CAUSE\t refused by \torder\tstatus\tRefused (UTC+00:00)\rno "
        "VAT\tbilling\tA\tpaid\t2026-11-02 13:05:07\r"
        "Straße fehlt – \"5 €\"; sorry, no\tbilling\tB\tpaid\t2026-11-02 13:05:07",
        "Table 1\nnote,dead_letter\n\"not\ndlq/0 @2\",dlq/0 @0\n, \"dlq/0 @1\"\u00a0\n",
        "sep=,\ndlq/0 @0\ndlq/0 @1\n",
    };

    for (size_t i = 0; i < sizeof(files) / sizeof(*files); i++)
        if (strcmp(selected_by(files[i]), "0 1 ") != 0)
            fail_msg("file %zu: %s", i, selected_by(files[i]));
}

TEST(a_row_that_may_mean_another_refusal_is_an_error_with_its_line)
{
    static const char *const rows[] = {
        ROW("twice", "02.11.2026 14:05"), ROW("again", "02.11.2026 14:05"),
        ROW("swapped", "02/11/2026 14:05:07"), ROW("7", "2026-11-02 14:05:07")};

    for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
        LOCAL_STRBUF file = {0};

        strbuf_addf(&file, TITLES "\r\n%s", rows[i]);
        if (!strstr(selected_by(file.data), "f.csv: line 3: this row fits several refusals"))
            fail_msg("row %zu: %s", i, selected_by(file.data));
    }
    assert_string_equal(selected_by(TITLES ROW("twice", "02.11.2026 14:05:16")), "3 ");
    assert_string_equal(selected_by(TITLES ROW("\"7\"", "2026-11-02 14:05:07")), "8 ");
    assert_string_equal(
        selected_by(TITLES ROW("'007", "02.11.2026 14:05:07") ROW("8", "02.11.2026 14:05")),
        "9 10 ");
}

TEST(what_cannot_be_read_or_found_is_named_with_its_line)
{
    static const struct {
        const char *file, *text;
    } cases[] = {
        {TITLES A ROW("A", "########"), "line 3: \"########\": the column Refused needs a date"},
        {TITLES ROW("A", "46328"), "line 2: \"46328\": the column Refused needs a date"},
        {TITLES ROW("A", "2026-11-02 오후 2:05"), "line 2: "},
        {TITLES ROW("A", "2026-11-02 14:05-07"), "line 2: "},
        {TITLES ROW("1.2E+11", "02.11.2026 14:05"), "is unknown (line 2 of f.csv; "},
        {A TITLES B, "line 1: this refusal is above the header row, which is in line 2"},
        {"a,dead_letter\n\"x\ny\",dlq/0 @0\n\"z,dlq/0 @1\n",
         "line 4: a quote in this row is not closed"},
        {"a,dead_letter\nx,dlq/0 @0\nrecord,\n", "line 3: the row has no position"},
        {"a,dead_letter\nx,dlq/0 @99\n", "is unknown (line 2 of f.csv)"},
        {"\"a,\"\"record\"\",\"\"dead_letter\"\"\"\n\"x,y,\"\"o/0 @0\"\",\"\"dlq/0 @0\"\"\"\n",
         "line 1: a spreadsheet has put each row into one cell"},
        {TITLES A B_TO_CAUSE "Stra\xdf", "iconv -f WINDOWS-1252 -t UTF-8"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
        if (!strstr(selected_by(cases[i].file), cases[i].text))
            fail_msg("case %zu: %s", i, selected_by(cases[i].file));
}

TEST(a_column_is_found_however_far_to_the_right_it_is)
{
    LOCAL_STRBUF gap = {0}, file = {0};

    for (int i = 0; i < 300; i++)
        strbuf_addc(&gap, ',');
    strbuf_addf(&file, "record%sdead_letter\no/0 @5%sdlq/0 @1\n", gap.data, gap.data);
    assert_string_equal(selected_by(file.data), "1 ");
}
