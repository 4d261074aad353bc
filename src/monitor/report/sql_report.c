#include "monitor/report/sql_report.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/utf8.h"
#include "monitor/report/csv.h"
#include "monitor/report/report.h"
#include "text/screen.h"

#define COLUMN_MAX 60 /* a wider text moves only the rest of its own row */

/* Writes the cell as one printable line, and returns its width. */
static int show(const struct sql_cell *cell, struct strbuf *text)
{
    strbuf_reset(text);
    if (cell->text)
        printable_adds(text, cell->text);
    for (size_t i = 0; i < text->len; i++)
        text->data[i] = strchr("\t\n", text->data[i]) ? ' ' : text->data[i];
    return text_width(strbuf_text(text), text->len, false);
}

void sql_report_table(const struct sql_result *r, struct strbuf *out)
{
    struct column {
        int width;
        bool has_number;
    } *columns = mem_alloc_array(r->columns + 1, sizeof(*columns));
    LOCAL_STRBUF text = {0};

    for (size_t i = 0; i < r->cells.count; i++) {
        struct column *c = &columns[i % r->columns];
        int width = show(&r->cells.items[i], &text);

        c->width = MAX(c->width, MIN(width, COLUMN_MAX));
        c->has_number |= r->cells.items[i].is_number;
    }
    for (size_t i = 0; i < r->cells.count; i++) {
        const struct column *c = &columns[i % r->columns];
        int width = show(&r->cells.items[i], &text);
        int room = MAX(c->width - width, 0);

        strbuf_addf(out, "%*s%s%*s", c->has_number ? room : 0, "", strbuf_text(&text),
                    c->has_number ? 2 : room + 2, "");
        if ((i + 1) % r->columns != 0)
            continue;
        while (out->len > 0 && out->data[out->len - 1] == ' ')
            strbuf_cut(out, out->len - 1);
        strbuf_addc(out, '\n');
    }
    free(columns);
}

void sql_report_list(const struct sql_result *r, struct strbuf *out)
{
    LOCAL_STRBUF rows = {0}, text = {0};

    if (r->columns == 0)
        return;
    for (size_t i = 0; i < r->columns && r->cells.count == r->columns; i++) { /* only titles */
        show(&r->cells.items[i], &text);
        strbuf_addf(&rows, "%s\n", strbuf_text(&text));
    }
    for (size_t i = r->columns; i < r->cells.count; i++) {
        if (i > r->columns && i % r->columns == 0)
            strbuf_addc(&rows, '\n');
        show(&r->cells.items[i % r->columns], &text);
        strbuf_addf(&rows, "%s\t", strbuf_text(&text));
        show(&r->cells.items[i], &text);
        strbuf_addf(&rows, "%s\n", strbuf_text(&text));
    }
    text_align_rows(&rows, COLUMN_MAX, out);
}

/* SQLite writes an infinite number as Inf. */
static bool is_finite(const struct sql_cell *cell)
{
    return cell->is_number && !strchr(cell->text, 'I');
}

void sql_report_json(const struct sql_result *r, struct strbuf *out)
{
    LOCAL_STRBUF line = {0};
    LOCAL_STRBUF name = {0};

    for (size_t row = r->columns; row < r->cells.count; row += r->columns) {
        struct json_writer w = json_writer_on(&line);

        strbuf_reset(&line);
        json_begin_object(&w, NULL);
        for (size_t i = 0; i < r->columns; i++) {
            const struct sql_cell *cell = &r->cells.items[row + i];
            const char *key = json_name(r->cells.items[i].text, &name);

            if (is_finite(cell))
                json_raw(&w, key, cell->text, strlen(cell->text));
            else
                json_text(&w, key, cell->text);
        }
        json_end_object(&w);
        report_add_line(out, &line);
    }
}

void sql_report_csv(const struct sql_result *r, struct strbuf *out)
{
    struct csv c = csv_begin(out, false);

    for (size_t i = 0; i < r->cells.count; i++) {
        const struct sql_cell *cell = &r->cells.items[i];

        if (is_finite(cell))
            csv_number(&c, cell->text);
        else
            csv_text(&c, cell->text ? cell->text : "");
        if ((i + 1) % r->columns == 0)
            csv_end_row(&c);
    }
}
