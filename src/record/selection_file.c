#include "record/selection_file.h"

#include <stdio.h>
#include <string.h>

#include "base/utf8.h"

#define SEPARATORS ",;\t"
#define CELLS_MAX  64 /* further columns are not read */

/* ---- the name of a row ---- */

/* A CSV file has a blank for each control character, and may have an apostrophe in front. */
static void add_cell(struct strbuf *out, const char *before, const char *text)
{
    strbuf_adds(out, before);
    for (const char *p = text ? text + strspn(text, "'") : ""; *p; p++)
        strbuf_addc(out, (char)((unsigned char)*p < ' ' ? ' ' : *p));
}

void selection_file_name_row(const struct selectable *r, struct strbuf *out)
{
    char time[RFC3339_SIZE];

    rfc3339_format(r->refused_ms, time);
    add_cell(out, "", r->id ? r->id : r->record);
    add_cell(out, ", ", r->status);
    strbuf_addf(out, ", %.19sZ", time);
    add_cell(out, ", ", r->shown_refuser);
    add_cell(out, ", ", r->shown_error);
}

/* ---- cells ---- */

struct row {
    const char *cells[CELLS_MAX];
    int count;
    bool is_quoted; /* its first cell */
};

/* Removes the quotes in place. The first separator in the file is that of all its lines. */
static void split(char *line, char *separator, struct row *row)
{
    char *to = line;
    bool is_in_quotes = false;

    *row = (struct row){{line}, 1, *line == '"'};
    for (const char *p = line; *p; p++) {
        if (!*separator && !is_in_quotes && strchr(SEPARATORS, *p))
            *separator = *p;
        if (*p == '"' && is_in_quotes && p[1] == '"') {
            *to++ = *p++;
        } else if (*p == '"') {
            is_in_quotes = !is_in_quotes;
        } else if (*p == *separator && !is_in_quotes) {
            if (row->count == CELLS_MAX)
                break;
            *to++ = '\0';
            row->cells[row->count++] = to;
        } else {
            *to++ = *p;
        }
    }
    *to = '\0';
}

static const char *cell_at(const struct row *row, int column)
{
    const char *text = column >= 0 && column < row->count ? row->cells[column] : "";

    return text + (*text == '\'');
}

static int find_column(const struct row *titles, const char *title)
{
    for (int i = 0; i < titles->count; i++)
        if (strcmp(titles->cells[i], title) == 0)
            return i;
    return -1;
}

static bool is_position(const char *text)
{
    LOCAL_STRBUF value = {0};

    return filter_table[SELECT_PLACE].read(NULL, text, &value, NULL) == 0;
}

/* Returns how many cells are positions, and sets `last` to the column of the last one. */
static int count_positions(const struct row *row, int *last)
{
    int count = 0;

    for (int i = 0; i < row->count; i++) {
        if (!is_position(cell_at(row, i)))
            continue;
        *last = i;
        count++;
    }
    return count;
}

/* ---- rows ---- */

/* The columns, by their titles; -1: there is none. */
struct layout {
    int dead_letter, record;
    int order, status, time, refuser, cause; /* of the page's table */
    char zone[sizeof("+01:00")];
};

/* Returns false if the row has no titles. */
static bool read_titles(const struct row *row, struct layout *l)
{
    int last;

    *l = (struct layout){find_column(row, "dead_letter"),
                         find_column(row, "record"),
                         find_column(row, "Order"),
                         find_column(row, "Status"),
                         .time = -1,
                         find_column(row, "Refused by"),
                         find_column(row, "Cause")};
    for (int i = 0; i < row->count && l->time < 0; i++)
        if (sscanf(row->cells[i], "Refused (UTC%6[-+0-9:])", l->zone) == 1)
            l->time = i;
    if (l->dead_letter >= 0 || l->record >= 0 || l->time >= 0)
        return true;
    return row->is_quoted && count_positions(row, &last) == 0;
}

static int read_page_row(struct selection_reader *reader, const struct layout *l,
                         const struct row *row, struct err *e)
{
    struct selectable r = {.id = cell_at(row, l->order),
                           .status = cell_at(row, l->status),
                           .shown_refuser = cell_at(row, l->refuser),
                           .shown_error = cell_at(row, l->cause)};
    const char *time = cell_at(row, l->time);
    LOCAL_STRBUF text = {0};

    if (l->order < 0 || l->status < 0 || l->refuser < 0 || l->cause < 0)
        return err_set(e, ERR_USAGE,
                       "the table needs its columns Order, Status, Refused by and Cause");
    if (strlen(time) == strlen("2026-12-26 14:00:00"))
        strbuf_addf(&text, "%.10sT%s%s", time, time + strlen("2026-12-26 "), l->zone);
    if (rfc3339_parse(strbuf_text(&text), text.len, &r.refused_ms) < 0)
        return err_set(e, ERR_USAGE,
                       "the column Refused must keep its form, as in 2026-12-26 14:00:00; a "
                       "spreadsheet may have changed it");
    strbuf_reset(&text);
    selection_file_name_row(&r, &text);
    return selection_reader_add(reader, SELECT_ROW, text.data, e);
}

/* Several services may have refused one record, so the dead letter is the better name. */
static int read_row(struct selection_reader *reader, const struct layout *l, const struct row *row,
                    struct err *e)
{
    int column = *cell_at(row, l->dead_letter) ? l->dead_letter : l->record;
    LOCAL_STRBUF shown = {0};

    if (l->time >= 0)
        return read_page_row(reader, l, row, e);
    if (column < 0 && count_positions(row, &column) > 1)
        return err_set(e, ERR_USAGE,
                       "a row has several positions, so the table needs the title dead_letter");
    column = column < 0 ? 0 : column;
    if (selection_reader_add(reader, SELECT_PLACE, cell_at(row, column), e) == 0)
        return 0;
    printable_add(&shown, cell_at(row, column), strlen(cell_at(row, column)), 100);
    return err_wrap(e, "\"%s\"", strbuf_text(&shown));
}

int selection_file_read(struct selection_reader *reader, struct strbuf *text, struct err *e)
{
    struct layout layout;
    char separator = '\0';
    size_t lines = 0, rows = 0;
    char *rest;

    utf8_from_marked(text, true);
    if (strlen(strbuf_text(text)) != text->len)
        return err_set(e, ERR_USAGE, "this is not a text file");
    rest = text->data;
    for (char *line; (line = strsep(&rest, "\r\n"));) {
        struct row row;

        if (!line[strspn(line, " " SEPARATORS)])
            continue;
        split(line, &separator, &row);
        if (lines++ == 0 && read_titles(&row, &layout))
            continue;
        if (read_row(reader, &layout, &row, e) < 0)
            return -1;
        rows++;
    }
    return rows > 0 ? 0 : err_set(e, ERR_USAGE, "the list is empty");
}
