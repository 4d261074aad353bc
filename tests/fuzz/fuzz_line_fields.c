/* libFuzzer target: the values of monitor.fields in a journal line. The input is the setting, a
 * newline, and the line. Corpus: tests/fuzz/corpus/line_fields; dictionary: line_fields.dict.
 *
 * A value fits its place and needs no further cut, and a list or an object begins like one. */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "story/line_fields.h"

#include "expect.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_line(const struct field_list *fields, const struct journal_line *line)
{
    static struct line_fields found;

    line_fields_read(&found, fields, line);
    for (size_t i = 0; i < fields->place_count; i++) {
        LOCAL_STRBUF json = {0};
        char again[ORDER_ID_SIZE];

        EXPECT(strnlen(found.values[i], ORDER_ID_SIZE) < ORDER_ID_SIZE);
        line_fields_cut(again, found.values[i]);
        EXPECT(strcmp(again, found.values[i]) == 0);
        if (line_fields_add_json(fields, i, line, &json))
            EXPECT(json.len >= 2 && strchr("[{", json.data[0]));
        else
            EXPECT(json.len == 0);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct field_list fields;
    const char *text = (const char *)data;
    const char *end = size ? memchr(text, '\n', size) : NULL;
    struct journal_line line;
    char *setting;

    if (!end)
        return 0;
    setting = mem_strndup(text, (size_t)(end - text));
    if (field_list_parse(&fields, setting) &&
        journal_line_parse(&line, end + 1, size - (size_t)(end + 1 - text)) == 0)
        check_line(&fields, &line);
    free(setting);
    return 0;
}
