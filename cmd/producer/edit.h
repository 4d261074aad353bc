#pragma once

#include "producer/redrive/redrive.h"

/* --edit: lets a person correct the value of one refused record, or a series: those of several
 * events of one order. A zeroed struct has no record. */
struct edit {
    size_t record_count;
    bool is_series;
    const char *obstacle;       /* why the events of an order cannot be a series; or NULL */
    struct strbuf choices;      /* a line for each of the first records */
    ARRAY(const char *) places; /* that select all records */
    struct edited_records records;
    struct strbuf path; /* of the editor's file; empty if there is none */
    struct arena arena;
};

/* Takes the records that a dry run would send. `max` is that of --max, or 0. Returns 0, or -1 with
 * `e`. So do the next three. */
int edit_choose(struct edit *edit, const struct redrive *dry, int64_t max, struct err *e);

/* Keeps only those records of a series that another dry run would still send. */
int edit_narrow(struct edit *edit, const struct redrive *dry, struct err *e);

/* Fails unless there is one record or a series, and they can be edited. */
int edit_check(const struct edit *edit, const struct redrive_letter_policy *policy, struct err *e);

/* Then runs the editor, checks the result, and prints the difference. */
int edit_run(struct edit *edit, const struct redrive_letter_policy *policy, struct err *e);

/* Releases it. Unless the work `is_done`, a file with changes is kept and named. */
void edit_end(struct edit *edit, bool is_done);
