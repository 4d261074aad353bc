#pragma once

#include "base/err.h"
#include "config/config.h"

/* tracker --discover: prints the settings of a trace, and its progress on standard error. Returns
 * 0, or -1 with `e`, also if it finds no orders. */
int discover_run(const struct config *cfg, const char *topics, struct err *e);
