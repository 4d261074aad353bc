#pragma once

#include "base/array.h"
#include "producer/redrive/redrive_plan.h"

/* The records that --edit opens, and what the person has made of them. A dry run finds them, and
 * the real run recognizes them again. Pure. */

struct edited_record {
    uint64_t identity;          /* see redrive_letter_identity; 0: none */
    ARRAY(const char *) places; /* of its refusals */
    struct message original;
    struct strbuf value; /* empty: the record is sent as it is, and keeps its record id */
};

/* In the sequence in which they are sent. A zeroed struct is empty. */
struct edited_records {
    struct edited_record *items;
    size_t count, capacity;
    struct arena arena;
};

/* Adds the record of an entry. Returns 0, or -1 with `e`. */
int edited_records_add(struct edited_records *all, const struct redrive_plan *plan,
                       const struct redrive_entry *entry, struct err *e);

bool edited_records_have_identity(const struct edited_records *all, uint64_t identity);
bool edited_record_is_for(const struct edited_record *c, const struct redrive_record *record);

/* Returns the new value of a record, or NULL if it has none. `all` may be NULL. */
const struct strbuf *edited_records_find_value(const struct edited_records *all,
                                               const struct redrive_record *record);

void edited_records_release(struct edited_records *all);
