#pragma once

#include "base/err.h"
#include "base/hash_table.h"
#include "base/strbuf.h"
#include "record/filters/sheet_time.h"

/* The rows of the tables that --refusals has read. Pure.
 *
 * The page's table has no positions. A row means the refusals that have its *name*: the same order,
 * status, second, service and cause. A row is *vague* if a spreadsheet may have dropped a part of
 * that name, such as the seconds. A vague row selects nothing until it has been compared with all
 * refusals, and only one name has fit:
 *
 *     file_rows_begin(rows);
 *     file_rows_compare(rows, refusal, first_ms);    for each refusal
 *     file_rows_end(rows, e); */

struct selectable;

/* It begins zeroed. */
struct file_rows {
    struct hash_table origins; /* by value: where the file has it */
    struct hash_table vague;   /* by their texts without the time: a list of rows */
    struct vague_row *first, *last;
    struct hash_table found; /* by a refusal's name: the value of its vague row */
    struct arena arena;
    struct arena names; /* of one comparison */
};

/* Where a row is. `path` is borrowed. */
struct row_origin {
    const char *path;
    size_t line;
};

/* Appends the name of a refusal, which is the value of SELECT_ROW for a row that is not vague. */
void file_rows_name(const struct selectable *r, struct strbuf *out);

/* Adds a vague row with the texts of `r`, and appends its value, which has `time_text`. */
void file_rows_add_vague(struct file_rows *t, const struct selectable *r, const char *time_text,
                         struct sheet_time time, struct strbuf *value);

void file_rows_set_origin(struct file_rows *t, const char *value, struct row_origin origin);

/* Both return NULL if there is none, and accept NULL for `t`. */
const struct row_origin *file_rows_origin(const struct file_rows *t, const char *value);
const char *file_rows_vague_value(const struct file_rows *t, const char *name);

/* Forgets the last comparison. Returns false if no row needs one. Accepts NULL. */
bool file_rows_begin(struct file_rows *t);

/* `first_ms` is the time of the refusal's first failure. */
void file_rows_compare(struct file_rows *t, const struct selectable *r, int64_t first_ms);

/* Returns 0, or -1 with ERR_USAGE if a row fits several names. No vague row selects then. */
int file_rows_end(struct file_rows *t, struct err *e);

void file_rows_release(struct file_rows *t);
