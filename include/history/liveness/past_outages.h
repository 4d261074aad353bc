#pragma once

#include <stdint.h>

/* The latest outages that are over, for a monitor that has not seen them end, and for the list of
 * failures. Times are wall clock. Pure. */

#define PAST_OUTAGES_MAX 64

enum outage_subject { OUTAGE_OF_HANDLER, OUTAGE_OF_KAFKA, OUTAGE_OF_JOURNAL };
#define OUTAGE_SUBJECTS (OUTAGE_OF_JOURNAL + 1)

struct past_outage {
    enum outage_subject subject;
    int64_t since_ms, until_ms;
    char why[200]; /* the last error, as the log has it; may be "" */
};

/* Begins zeroed. The oldest is first. */
struct past_outages {
    struct past_outage all[PAST_OUTAGES_MAX];
    int count;
};

/* If there is no room, the shortest one of the older half goes. */
void past_outages_add(struct past_outages *p, const struct past_outage *outage);

/* Returns the latest one that has lasted for at least `min_ms`, or NULL. */
const struct past_outage *past_outages_find(const struct past_outages *p, int64_t min_ms);
