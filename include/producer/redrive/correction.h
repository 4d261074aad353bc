#pragma once

#include "base/array.h"
#include "producer/redrive/redrive_plan.h"

/* The records that --edit opens, and what the person has made of them. A dry run finds them, and
 * the real run recognizes them again. Pure. */

struct correction {
    uint64_t identity;          /* see redrive_letter_identity; 0: none */
    ARRAY(const char *) places; /* of its refusals */
    struct message original;
    struct strbuf value; /* empty: the record is sent as it is, and keeps its record id */
};

/* In the sequence in which they are sent. A zeroed struct is empty. */
struct corrections {
    struct correction *items;
    size_t count, capacity;
    struct arena arena;
};

/* Adds the record of an entry. Returns 0, or -1 with `e`. */
int corrections_add(struct corrections *all, const struct redrive_plan *plan,
                    const struct redrive_entry *entry, struct err *e);

bool corrections_have_identity(const struct corrections *all, uint64_t identity);
bool correction_is_for(const struct correction *c, const struct redrive_record *record);

/* Returns the new value of a record, or NULL if it has none. `all` may be NULL. */
const struct strbuf *corrections_find_value(const struct corrections *all,
                                            const struct redrive_record *record);

void corrections_release(struct corrections *all);
