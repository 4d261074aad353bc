#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "monitor/store/store.h"

/* Looks up failures by their places, for a redrive. An order may have thousands of dead letters, so
 * a long story is decided once and then kept. */

/* The caller sets `store` in a zeroed struct. */
struct store_failures {
    struct store *store;
    struct story short_story;
    ARRAY(struct long_story) long_stories;
    int64_t data_version; /* of the catalog into which they point */
};

struct failure_query {
    const char *place; /* of the dead letter */
    bool is_record;    /* it is that of the record instead */
    const char *group; /* leaves out the failures of other services; may be NULL */
    int64_t since_ms;  /* leaves out older lines */
    int64_t failed_ms; /* see fact_failed_ms; 0: any. A recreated topic has each place again. */
};

/* Returns the newest such fact, which has a refusal, or NULL. It is valid until the next
 * question. */
const struct fact *store_failures_find(struct store_failures *f, const struct failure_query *q);

/* Returns the number of the journal that has such a fact: see store_name_journal. */
int store_failures_journal(const struct store_failures *f, const struct fact *fact);

/* Reads a fact's line into the arena, or returns NULL if it is gone. This is a question, too. */
const struct fact_line *store_failures_read(struct store_failures *f, int64_t line,
                                            struct arena *arena);

/* Call it after each update of the store, and at the end. The struct remains usable. */
void store_failures_release(struct store_failures *f);
