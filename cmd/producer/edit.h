#pragma once

#include "base/array.h"
#include "base/hash_table.h"
#include "produce/redrive_record.h"

/* --edit: lets a person correct the value of one refused record. A zeroed struct has no record. */
struct edit {
    struct hash_table records;  /* that were offered */
    struct strbuf choices;      /* a line for each of the first ones */
    ARRAY(const char *) places; /* that select them */
    struct message original;    /* the first one */
    uint64_t identity;          /* of the last one */
    struct strbuf value;        /* the result */
    struct strbuf path;         /* of the editor's file; empty if there is none */
    struct arena arena;
};

/* Offers a record that a redrive would send. Offers with the same identity are one record. */
void edit_offer(struct edit *edit, const struct message *record, uint64_t identity,
                const char *place, const char *error);
void edit_offer_letter(struct edit *edit, const struct redrive_record *letter);

/* Runs the editor if exactly one record was offered, checks the result, and prints the difference.
 * Returns 0, or -1 with `e`. */
int edit_run(struct edit *edit, const struct redrive_record_policy *policy, struct err *e);

/* Releases it. Unless the work `is_done`, a file with changes is kept and named. */
void edit_end(struct edit *edit, bool is_done);
