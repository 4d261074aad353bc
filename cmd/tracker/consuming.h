#pragma once

#include "options.h"

/* The tracker as a consumer: joins Kafka, the processor and the journal to consume.h. */

/* Runs until a signal comes, or --drain is done. Returns as session_end does. */
int consuming_run(struct config *cfg, const struct options *o, struct err *e);
