#pragma once

#include "options.h"

/* The tracker with the settings of a trace (config_is_trace): joins files, Kafka and trace.h. */

/* Runs until a signal comes, or --drain has caught up. Returns as session_end does. */
int tracing_run(struct config *cfg, const struct options *o, struct err *e);
