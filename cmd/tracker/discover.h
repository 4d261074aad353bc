#pragma once

#include "base/err.h"
#include "config/config.h"

/* tracker --discover: prints the settings of a trace, and its progress on standard error. Returns
 * 0, or -1 with `e`, also if it finds no orders. */
int discover_run(const struct config *cfg, const char *topics, struct err *e);

/* Prints settings that stop each program with the reason, unless standard output is a terminal.
 * The shell has made trace.yaml by now, and an empty one would start a consumer with the default
 * settings. Returns 0, or -1 with `e`. */
int discover_print_failure(const char *reason, struct err *e);
