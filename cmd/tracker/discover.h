#pragma once

#include "base/err.h"
#include "config/config.h"

/* tracker --discover: prints the settings of a trace, and its progress on standard error. Returns
 * 0, or -1 with `e`, also if it finds no orders. */
int discover_run(const struct config *cfg, const char *topics, struct err *e);

/* After a failed `tracker --discover >trace.yaml`, the shell leaves an empty file. With that, a
 * tracker would simulate on the user's Kafka: it would commit offsets and write dead letters.
 * Returns -1 with `e` if that is about to happen, and otherwise 0. */
int discover_refuse_empty_settings(const struct config *cfg, struct err *e);
