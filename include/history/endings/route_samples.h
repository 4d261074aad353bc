#pragma once

#include "story/story_route.h"

/* A few whole stories that stand for all orders, and the table of their routes. Pure. */

struct route_sample {
    struct story story; /* decided by the present settings */
    uint64_t key;       /* story_route_key */
    int64_t orders;     /* for which it stands; 0 for an order that the user has named */
    struct route *sequence;

    /* For a correction. */
    enum ending wanted;
    enum sample_need {
        SAMPLE_KEEPS,   /* its ending, if that is possible */
        SAMPLE_MUST,    /* get the wanted ending */
        SAMPLE_FOLLOWS, /* whatever is decided for the others */
    } need;
};

/* Begins zeroed. */
struct route_samples {
    ARRAY(struct route_sample *) all; /* the most frequent first */
    struct route_table table;         /* the caller finishes it */
};

/* Takes over a decided story of an order that exists, and leaves an empty one. */
struct route_sample *route_samples_add(struct route_samples *s, struct story *story,
                                       int64_t orders);

void route_samples_release(struct route_samples *s);

/* Decides the sample's facts once more in `trial`, by the rules that the catalog has now. Returns
 * true if that gives the wanted ending. */
bool route_sample_try(const struct route_sample *sample, struct story *trial);
