#pragma once

#include "history/store/store.h"

/* What has become of the records of one redrive: "3 sent: 1 processed, 2 refused again". The file
 * of actions says which of them were sent, and the store what their services have done since. */

/* A record that several services have refused has the last of these that applies to any of them. */
enum send_result { SEND_PROCESSED, SEND_WAITING, SEND_REFUSED_AGAIN, SEND_RESULTS };

struct send_results {
    ARRAY(struct followed_refusal) refusals;
    int64_t after_ms, until_ms; /* the sends between these times are those of this redrive */
    int64_t next_look_ms;       /* monotonic */
    struct arena arena;
};

struct send_counts {
    int64_t sent; /* records; the sum of the results */
    int64_t results[SEND_RESULTS];
    int64_t latest_ms; /* of the newest send; 0: there is none */
};

/* Forgets the former redrive, and follows these refusals. Each has a dead letter. */
void send_results_begin(struct send_results *s, const struct store *store,
                        const struct refusal *const *refusals, size_t count);

/* The redrive has ended, so later sends are those of another one. */
void send_results_end(struct send_results *s, const struct store *store, int64_t now_ms);

/* For thousands of records, the results may be a few seconds old. */
struct send_counts send_results_count(struct send_results *s, struct store *store,
                                      const struct clock *clock);

void send_results_release(struct send_results *s);
