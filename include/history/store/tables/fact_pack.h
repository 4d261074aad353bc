#pragma once

#include "base/packing.h"
#include "story/fact.h"

/* Some facts of one order in a few bytes, which is how the store keeps them. The events of an order
 * repeat most of what they say, so a fact has only what differs from the fact before it. Pure. */

#define FACT_TEXTS 5

/* A zeroed struct is empty. The caller releases `bytes`. */
struct fact_pack {
    struct strbuf bytes;
    int count;

    /* Of the last fact. */
    int64_t line, record_ms;
    uint64_t key;
    double total;
    size_t texts[FACT_TEXTS]; /* where they are in `bytes`; 0 for NULL */
};

void fact_pack_add(struct fact_pack *pack, const struct fact *f);

/* Turns `f`, which begins zeroed, into the next fact. Its texts lie in the packed bytes, and its
 * detail in the arena. Returns false after the last fact, and if the bytes are damaged. */
bool fact_pack_next(struct unpacker *u, const struct catalog *catalog, struct fact *f,
                    struct arena *arena);
