#pragma once

#include "base/log.h"
#include "settings/settings.h"

/* Shares the limit of open files between the connections to an endpoint, Kafka and the files. */

struct descriptor_use {
    int64_t limit;
    int64_t open;
    int64_t of_client; /* what one Kafka client holds; it grows with the number of brokers */
};

/* Raises the soft limit as far as is allowed and useful, and returns the limit. */
int64_t descriptors_raise_limit(void);

/* Returns how many are open. */
int64_t descriptors_count(void);

/* Sets the limits of the connections in `s`. If they are too few for `max_in_flight`, lowers that
 * and logs a warning. */
void descriptors_share(const struct descriptor_use *use, struct processor_settings *s,
                       const struct log *log);
