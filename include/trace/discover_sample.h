#pragma once

#include "trace/discover.h"

/* Takes the samples of discovery: a few records of each topic, and a full sample of each topic in
 * which the orders may be. Both functions return 0, or -1 with `e` if they were stopped. */

#define DISCOVER_SAMPLE_RECORDS 1000 /* at each end of a topic */

/* Gives each topic a sample. Afterwards the topics that could be the start have full ones. */
int discover_sample_begin(const struct discover_options *o, struct discovery *d, struct err *e);

/* Once `d->start` and `d->ids` are known, gives a full sample to each topic that may have these
 * orders, their parts, or copies of them. */
int discover_sample_complete(const struct discover_options *o, struct discovery *d, struct err *e);
