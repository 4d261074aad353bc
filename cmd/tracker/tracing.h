#pragma once

#include <stdbool.h>

#include "base/err.h"
#include "config/config.h"

/* The tracker with the settings of a trace (config_is_trace): joins files, Kafka and trace.h. */

struct tracing_options {
    bool drain; /* exit when the trace has caught up */
    bool quiet;
    char **argv; /* for restart.h */
};

/* Runs until a signal comes. Returns 0, an exit status if the error was printed, or -1 with `e`. */
int tracing_run(struct config *cfg, const struct tracing_options *options, struct err *e);
