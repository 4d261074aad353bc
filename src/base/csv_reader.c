#include "base/csv_reader.h"

#include <stdlib.h>
#include <string.h>

static size_t line_end_len(const char *text)
{
    if (text[0] == '\r')
        return text[1] == '\n' ? 2 : 1;
    return text[0] == '\n';
}

/* Reads from behind the opening quote to behind the closing one. */
static void read_quoted(struct csv_reader *r, struct csv_row *row)
{
    for (; *r->rest; r->rest++) {
        if (r->rest[0] == '"' && r->rest[1] != '"') {
            r->rest++;
            return;
        }
        r->rest += *r->rest == '"';
        r->lines_read += line_end_len(r->rest) == 1;
        strbuf_addc(&row->texts, *r->rest);
    }
    row->is_unclosed = true;
}

/* A quote has a meaning only at the start of a cell. */
static void read_cell(struct csv_reader *r, char separator, struct csv_row *row)
{
    const char ends[] = {'\r', '\n', separator, '\0'};
    const char *start = r->rest + strspn(r->rest, " ");
    size_t len;

    *array_add(&row->cells) = (struct csv_cell){row->texts.len, *start == '"'};
    if (*start == '"') {
        r->rest = start + 1;
        read_quoted(r, row);
    }
    len = strcspn(r->rest, ends);
    strbuf_add(&row->texts, r->rest, len);
    strbuf_addc(&row->texts, '\0');
    r->rest += len;
}

static void read_row(struct csv_reader *r, char separator, struct csv_row *row)
{
    strbuf_reset(&row->texts);
    row->cells.count = 0;
    read_cell(r, separator, row);
    while (*r->rest && *r->rest == separator) {
        r->rest++;
        read_cell(r, separator, row);
    }
    r->rest += line_end_len(r->rest);
    r->lines_read++;
}

/* The spreadsheet has split the row wherever a text had its own separator, and has filled up the
 * other rows with empty cells. */
static void unwrap(const struct csv_reader *r, struct csv_row *row)
{
    LOCAL_STRBUF whole = {0};
    int count = (int)row->cells.count;

    while (count > 1 && !*csv_row_cell(row, count - 1))
        count--;
    for (int i = 0; i < count; i++) {
        if (i > 0)
            strbuf_addc(&whole, r->outer_separator);
        strbuf_adds(&whole, csv_row_cell(row, i));
    }
    read_row(&(struct csv_reader){.rest = strbuf_text(&whole)}, r->separator, row);
}

bool csv_reader_next(struct csv_reader *r, struct csv_row *row)
{
    if (!*r->rest)
        return false;
    row->line = r->lines_read + 1;
    row->is_unclosed = false;
    if (r->outer_separator) {
        read_row(r, r->outer_separator, row);
        unwrap(r, row);
    } else {
        read_row(r, r->separator, row);
    }
    return true;
}

static bool has_column(const struct csv_row *row, int column)
{
    return column >= 0 && (size_t)column < row->cells.count;
}

const char *csv_row_cell(const struct csv_row *row, int column)
{
    return has_column(row, column) ? row->texts.data + row->cells.items[column].at : "";
}

bool csv_row_is_quoted(const struct csv_row *row, int column)
{
    return has_column(row, column) && row->cells.items[column].is_quoted;
}

void csv_row_release(struct csv_row *row)
{
    strbuf_release(&row->texts);
    free(row->cells.items);
    *row = (struct csv_row){0};
}
