#pragma once

#include "history/endings/route_samples.h"

/* Finds the statuses that must finish an order, and how, so that the samples get their wanted
 * endings. It changes as few as it can. Pure. */

struct ending_plan {
    bool is_possible;

    /* If not: this sample cannot get its ending while the other one, which may be NULL, has its
     * own. */
    const struct route_sample *stuck, *rival;

    struct status_effect *effects; /* by the number of the status; the caller frees it */
    int64_t lost;                  /* orders that should have kept their ending */
    int changes;                   /* steps that get another ending */

    /* A step that becomes final although most orders go on from it; NULL if there is none. */
    struct {
        const struct status *step;
        int64_t reached, go_on;
        const struct route_sample
            *cause; /* it is needed so that this one keeps its ending; or NULL */
    } early;
};

/* True if `a` is possible and has fewer flaws than `b`. */
bool ending_plan_is_better(const struct ending_plan *a, const struct ending_plan *b);

/* Both use the statuses for their trials, and leave them as they were. */
struct ending_plan ending_search(const struct route_samples *samples, struct statuses *statuses);
bool ending_search_is_possible(const struct route_samples *samples, struct statuses *statuses);
