#pragma once

#include <stdint.h>

#include "port/processor.h"

/* Chooses the failed attempts that a terminal shows. Whoever tries a first handler needs each error
 * at once, but an outage of thousands of orders must not scroll it away. Pure. */

#define FAILURE_NEWS_PER_CAUSE 5  /* in a minute */
#define FAILURE_NEWS_MAX       15 /* likewise, since the texts of one fault may all differ */
#define FAILURE_NEWS_CAUSES    32

/* An attempt that has not refused its order. It borrows all that it points to. */
struct seen_attempt {
    const struct message *message;
    const struct order_facts *order;
    const struct attempt_result *result;
    bool is_first; /* this record had not failed at this tracker before */
    enum seen_kind {
        SEEN_FAILURE, /* the order is tried again */
        SEEN_OUTAGE,  /* likewise, but the handler is unavailable, so the attempt does not count */
        SEEN_SUCCESS,
    } kind;
};

/* Begins zeroed. Times are monotonic. */
struct failure_news {
    struct shown_cause {
        uint64_t hash;
        int64_t known_until_ms;
        int count; /* in this minute */
    } causes[FAILURE_NEWS_CAUSES];
    int count;
    int64_t minute_end_ms;
    int64_t left_out; /* first failures */
    int64_t sum_due_ms;
};

/* Returns true if the failure is to be shown. A further failure of an order is news only if its
 * cause is, as after half a repair. */
bool failure_news_add(struct failure_news *n, const char *error, bool is_first, int64_t now_ms);

/* Returns how many first failures were left out, at most once a minute, and otherwise 0. */
int64_t failure_news_take_left_out(struct failure_news *n, int64_t now_ms);
