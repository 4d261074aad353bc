#include "record/filters/file_rows.h"

#include <string.h>

#include "base/utf8.h"
#include "record/filters/selection.h"

struct vague_row {
    const char *value;
    const char *id;
    struct sheet_time time;
    const char *name;       /* of the first refusal that fits, or NULL */
    bool has_rival;         /* a refusal with another name may be meant, too */
    struct vague_row *next; /* in the file */
    struct vague_row *next_alike;
};

/* ---- names ---- */

/* A CSV file has a blank for each control character, and may have an apostrophe in front. Some
 * programs drop the blanks around a cell. */
static void add_cell(struct strbuf *out, const char *before, const char *text)
{
    const char *p = text ? text : "";
    size_t start;

    strbuf_adds(out, before);
    start = out->len;
    while (*p == '\'' || (*p && (unsigned char)*p <= ' '))
        p++;
    for (; *p; p++)
        strbuf_addc(out, (char)((unsigned char)*p < ' ' ? ' ' : *p));
    while (out->len > start && out->data[out->len - 1] == ' ')
        strbuf_cut(out, out->len - 1);
}

static const char *id_of(const struct selectable *r)
{
    const char *id = r->id ? r->id : r->record;

    return id ? id : "";
}

/* The files STORED BY 0.8.0 have only the first 199 bytes of an error, or fewer if a character
 * or an escape did not fit. */
#define ERROR_COMPARED 180

static void add_name(const struct selectable *r, const char *id, const char *time,
                     struct strbuf *out)
{
    LOCAL_STRBUF error = {0};
    char beginning[ERROR_COMPARED];

    add_cell(out, "", id);
    add_cell(out, ", ", r->status);
    add_cell(out, ", ", time);
    add_cell(out, ", ", r->shown_refuser);
    add_cell(&error, "", r->shown_error);
    utf8_copy(beginning, sizeof(beginning), strbuf_text(&error));
    add_cell(out, ", ", beginning);
}

void file_rows_name(const struct selectable *r, struct strbuf *out)
{
    char time[RFC3339_SIZE];

    rfc3339_format(r->refused_ms, time);
    memcpy(time + strlen("2026-12-26T14:00:00"), "Z", sizeof("Z"));
    add_name(r, id_of(r), time, out);
}

/* All that a spreadsheet is sure to keep. Of the id 007, it may make 7. */
static void add_likeness(const struct selectable *r, struct strbuf *out)
{
    LOCAL_STRBUF cell = {0};
    const char *id;

    add_cell(&cell, "", id_of(r));
    id = strbuf_text(&cell);
    if (!id[strspn(id, "0123456789")])
        id += strspn(id, "0");
    add_name(r, id, "", out);
}

/* ---- adding rows ---- */

void file_rows_add_vague(struct file_rows *t, const struct selectable *r, const char *time_text,
                         struct sheet_time time, struct strbuf *value)
{
    struct vague_row *row = arena_alloc(&t->arena, sizeof(*row));
    LOCAL_STRBUF likeness = {0}, id = {0};
    struct vague_row **alike;

    add_name(r, id_of(r), time_text, value);
    add_cell(&id, "", id_of(r));
    add_likeness(r, &likeness);
    alike = hash_table_get(&t->vague, likeness.data, likeness.len, sizeof(struct vague_row *));
    *row = (struct vague_row){.value = arena_strdup(&t->arena, value->data),
                              .id = arena_strdup(&t->arena, strbuf_text(&id)),
                              .time = time,
                              .next_alike = *alike};
    *alike = row;
    if (t->last)
        t->last->next = row;
    else
        t->first = row;
    t->last = row;
}

void file_rows_set_origin(struct file_rows *t, const char *value, struct row_origin origin)
{
    struct row_origin *kept = hash_table_get(&t->origins, value, strlen(value), sizeof(*kept));

    if (!kept->path)
        *kept = origin;
}

const struct row_origin *file_rows_origin(const struct file_rows *t, const char *value)
{
    return t ? hash_table_find(&t->origins, value, strlen(value)) : NULL;
}

const char *file_rows_vague_value(const struct file_rows *t, const char *name)
{
    const char **value = t ? hash_table_find(&t->found, name, strlen(name)) : NULL;

    return value ? *value : NULL;
}

/* ---- finding what the vague rows mean ---- */

bool file_rows_begin(struct file_rows *t)
{
    if (!t)
        return false;
    hash_table_release(&t->found);
    arena_release(&t->names);
    for (struct vague_row *row = t->first; row; row = row->next) {
        row->name = NULL;
        row->has_rival = false;
    }
    return t->first != NULL;
}

static void compare_row(struct file_rows *t, struct vague_row *row, const struct selectable *r,
                        int64_t first_ms)
{
    bool has_time = sheet_time_meets(&row->time, r->refused_ms, r->refused_ms);
    bool is_time_exact = row->time.count == 1 && row->time.span_ms == 1000;
    LOCAL_STRBUF id = {0}, name = {0};

    if (!has_time) {
        /* It may have had that time when the table was made, and has failed again since. */
        row->has_rival |= !is_time_exact && sheet_time_meets(&row->time, first_ms, r->refused_ms);
        return;
    }
    add_cell(&id, "", id_of(r));
    file_rows_name(r, &name);
    if (strcmp(strbuf_text(&id), row->id) != 0)
        row->has_rival |= id.len > strlen(row->id); /* the row may have lost zeros */
    else if (!row->name)
        row->name = arena_strdup(&t->names, name.data);
    else
        row->has_rival |= strcmp(row->name, name.data) != 0;
}

void file_rows_compare(struct file_rows *t, const struct selectable *r, int64_t first_ms)
{
    LOCAL_STRBUF likeness = {0};
    struct vague_row **alike;

    add_likeness(r, &likeness);
    alike = hash_table_find(&t->vague, likeness.data, likeness.len);
    for (struct vague_row *row = alike ? *alike : NULL; row; row = row->next_alike)
        compare_row(t, row, r, first_ms);
}

static int refuse_row(const struct file_rows *t, const struct vague_row *row, struct err *e)
{
    const struct row_origin *origin = file_rows_origin(t, row->value);

    err_set(e, ERR_USAGE,
            "this row fits several refusals of order %.100s, because a spreadsheet has changed its "
            "time or its id; download the table again, and import its columns as text",
            row->id);
    return err_wrap(e, "--refusals %s: line %zu", origin->path, origin->line);
}

int file_rows_end(struct file_rows *t, struct err *e)
{
    for (const struct vague_row *row = t->first; row; row = row->next)
        if (row->name && row->has_rival)
            return refuse_row(t, row, e);
    for (const struct vague_row *row = t->first; row; row = row->next) {
        const char **value;

        if (!row->name)
            continue;
        value = hash_table_get(&t->found, row->name, strlen(row->name), sizeof(*value));
        *value = row->value;
    }
    return 0;
}

void file_rows_release(struct file_rows *t)
{
    hash_table_release(&t->origins);
    hash_table_release(&t->vague);
    hash_table_release(&t->found);
    arena_release(&t->names);
    arena_release(&t->arena);
    *t = (struct file_rows){0};
}
