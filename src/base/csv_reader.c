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
static void read_cell(struct csv_reader *r, struct csv_row *row)
{
    const char ends[] = {'\r', '\n', r->separator, '\0'};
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

bool csv_reader_next(struct csv_reader *r, struct csv_row *row)
{
    if (!*r->rest)
        return false;
    row->line = r->lines_read + 1;
    row->is_unclosed = false;
    strbuf_reset(&row->texts);
    row->cells.count = 0;
    read_cell(r, row);
    while (*r->rest && *r->rest == r->separator) {
        r->rest++;
        read_cell(r, row);
    }
    r->rest += line_end_len(r->rest);
    r->lines_read++;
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
