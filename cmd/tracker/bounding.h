#pragma once

#include "base/async_call.h"
#include "session.h"
#include "tracker/consume/consume.h"

/* Gives new rules for orders their bounds: see record/actions/order_rule.h. Another thread asks
 * Kafka, and appends the bounded lines to the file of actions. */

/* Begins zeroed. Times are monotonic. */
struct bounding {
    struct async_call *call; /* NULL: none is in progress */
    struct bounding_job *job;
    int64_t since_ms; /* since when a rule lacks its bounds; 0: none does */
    int64_t retry_ms; /* after a failure: when to ask again */
};

/* Call it after each turn of a flow that has directives. */
void bounding_serve(struct bounding *b, const struct session *session, struct consume *flow);

void bounding_close(struct bounding *b);
