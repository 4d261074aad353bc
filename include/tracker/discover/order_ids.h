#pragma once

#include <stddef.h>
#include <stdint.h>

#include "tracker/discover/sample.h"
#include "base/hash_table.h"

/* The ids of the orders that discovery has seen, and the question which field of another topic has
 * them. All functions here are pure. */

/* A zeroed struct is an empty set. */
struct order_ids {
    struct hash_table first_ms; /* by the code of an id: the time of its first record */
    int64_t complete_from_ms;   /* of the orders before this time, only some are known */
};

/* Notes that a record of this time has the id, which is a sample_code. */
void order_ids_add(struct order_ids *ids, uint32_t code, int64_t time_ms);
void order_ids_add_field(struct order_ids *ids, const struct sample *s,
                         const struct sample_field *f);
void order_ids_release(struct order_ids *ids);

/* Why the values of a field are taken for ids of the orders, or why not. */
enum match_evidence {
    MATCH_NONE,
    MATCH_TOO_FEW,   /* some records have such an id, but most do not */
    MATCH_BY_CHANCE, /* the ids are consecutive integers, and any counter has these */
    MATCH_BY_TIME,   /* such integers, but each record comes about equally long after its order */
    MATCH_BY_NAME,   /* such integers, under a name that says "order" */
    MATCH_BY_VALUE,  /* ids that nothing else would have */
};

/* When the records of a topic come, compared with the orders that have their ids. */
enum match_timing {
    TIMING_PLAUSIBLE, /* or the times tell nothing */
    TIMING_LATER,     /* after them, but at any distance */
    TIMING_UNRELATED, /* many before them, at any distance */
};

struct id_match {
    enum match_evidence evidence;
    const struct sample_field *field; /* NULL with MATCH_NONE */
    size_t matched;                   /* records that have an id of the orders there */
    int64_t delay_ms;                 /* the usual time from the order's first record to these */
    int64_t spread_ms;                /* of the middle half of the delays */
    enum match_timing timing;
};

bool id_match_is_certain(const struct id_match *m);

/* Returns the field of the sample that has the ids, or the one that comes nearest. */
struct id_match order_ids_match(const struct order_ids *ids, const char *topic,
                                const struct sample *s);

/* Returns a field that more records have than `id`, and that is equal to `id` where a record has
 * both, as the key often is. Returns `id` if there is none. */
const struct sample_field *order_ids_widen(const struct sample *s, const struct sample_field *id);

/* Returns a field in `arena` that has the values of `id`, and those of `other` in the records that
 * lack `id`. */
const struct sample_field *order_ids_join(const struct sample *s, const struct sample_field *id,
                                          const struct sample_field *other, struct arena *arena);

/* Returns `id`, joined with the fields at which the records that lack it have ids of the same
 * orders. `ids` must have the values of `id`. */
const struct sample_field *order_ids_complete(const struct order_ids *ids, const char *topic,
                                              const struct sample *s, const struct sample_field *id,
                                              struct arena *arena);
