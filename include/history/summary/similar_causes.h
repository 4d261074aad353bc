#pragma once

#include "base/hash_table.h"

/* Finds the causes that are shown as one, since many of them have the same shape: see
 * record/letters/cause_shape.h. A service may be NULL. Pure. */

/* So many causes of one service must have the same shape. Fewer are easy to read, and more likely
 * to be different faults. */
#define SIMILAR_CAUSES_MIN 5

/* Begins zeroed. */
struct similar_causes {
    struct hash_table by_cause, by_shape;
    bool has_any;
};

/* Add only causes without a summary. A summary has no value of the order, so it founds no group.
 * But it joins one with its shape, so that no two entries share a key. */
void similar_causes_add(struct similar_causes *s, const char *service, const char *cause,
                        struct arena *arena);

/* After the last one is added: returns the shape of the key's group, which is in that arena, or
 * NULL. */
const char *similar_causes_shape(struct similar_causes *s, const char *service, const char *key);

void similar_causes_release(struct similar_causes *s);
