/* libFuzzer target: the parsers of the filters, and the file of --refusals. Corpus:
 * tests/fuzz/corpus/filter; dictionary: filter.dict.
 *
 * Each line is NAME=VALUE, as in a URL. After a line "file", the rest is the file. A value that a
 * parser has written must be read as itself, because the commands that the monitor prints rely on
 * that. A selection never has more than one of its filters alone. */

#include <stdint.h>
#include <string.h>

#include "record/filters/selection_file.h"

#include "expect.h"

#define NOW_MS INT64_C(1795341600000)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const struct selectable refusal = {.id = "SO-7",
                                          .topic = "orders",
                                          .record = "orders/0 @7",
                                          .dead_letter = "orders-dlq/0 @1",
                                          .service = "billing",
                                          .cause = "no stock of #",
                                          .wording = "no stock of A-1",
                                          .error = "no stock of A-1",
                                          .refused_ms = NOW_MS - 1000,
                                          .status = "paid",
                                          .names = "\n0FR\ncC-1\n",
                                          .shown_refuser = "billing",
                                          .shown_error = "no stock of A-1",
                                          .total = 12.5,
                                          .has_total = true,
                                          .is_open = true};

static void read_line(struct selection_reader *r, char *line)
{
    enum selection_key key = filter_of_argument(strsep(&line, "="));
    struct err e = {0};

    if (key < SELECT_KEYS && selection_reader_add(r, key, line ? line : "", &e) < 0)
        EXPECT(e.kind == ERR_USAGE && *e.text);
}

static void read_again(const struct selection *s, enum selection_key key)
{
    LOCAL_SELECTION_READER again = {.selection = {.fields = s->fields}, .now_ms = NOW_MS + 1};

    ARRAY_EACH (value, &s->values[key]) {
        EXPECT(selection_reader_add(&again, key, *value, NULL) == 0);
        EXPECT(strcmp(again.values[key].items[again.values[key].count - 1], *value) == 0);
    }
}

static void use(const struct selection *s)
{
    struct selection_matches matches = {0};
    bool has_it = selection_has(s, &refusal);
    LOCAL_STRBUF text = {0};

    for (enum selection_key key = 0; key < SELECT_KEYS; key++) {
        read_again(s, key);
        EXPECT(!has_it || selection_key_has(s, key, &refusal));
    }
    selection_has(s, &(struct selectable){0});
    selection_add_options(s, &text);
    EXPECT((text.len > 0) == (selection_first_option(s) != NULL));
    selection_match(&matches, s, &refusal);
    selection_write_unmatched(&matches, s, "", "", &text);
    hash_table_release(&matches.values);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct field_list fields;
    LOCAL_SELECTION_READER reader = {.selection = {.fields = &fields}, .now_ms = NOW_MS};
    LOCAL_STRBUF input = {0}, file = {0};
    bool has_read_file = false;
    char *rest, *line;

    if (fields.count == 0)
        field_list_parse(&fields, "Country=country, Name=name");
    strbuf_add(&input, (const char *)data, size);
    rest = input.data;
    while ((line = strsep(&rest, "\n")) && strcmp(line, "file") != 0)
        read_line(&reader, line);
    if (rest) {
        strbuf_add(&file, rest, input.len - (size_t)(rest - input.data));
        has_read_file = selection_file_read(&reader, "file", &file, NULL) == 0;
    }
    selection_reader_finish(&reader);
    EXPECT(!has_read_file || selection_first_option(&reader.selection));
    if (file_rows_begin(&reader.rows)) {
        file_rows_compare(&reader.rows, &refusal, refusal.refused_ms);
        EXPECT(file_rows_end(&reader.rows, NULL) == 0); /* one refusal has no rival */
    }
    use(&reader.selection);
    return 0;
}
