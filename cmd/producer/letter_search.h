#pragma once

#include "redrive_job.h"

/* Finds out which refusals still have a dead letter that a redrive can send. The first offset of a
 * topic does not tell, because it may be compacted or recreated. A zeroed struct is empty. */
struct letter_search {
    struct hash_table wanted; /* the refusals, by the places of their dead letters */
    struct hash_table found;  /* the places of dead letters, and those of their records */
};

/* Reads the dead letter topics of the refusals, and commits nothing. Returns 0, or -1 with `e`. */
int letter_search_run(struct letter_search *s, const struct redrive_job *job,
                      const struct order_list *refusals, struct err *e);

/* The dead letter of another service counts, too: it has the headers that the journal lacks. */
bool letter_search_has(const struct letter_search *s, const struct refusal *r);

void letter_search_release(struct letter_search *s);
