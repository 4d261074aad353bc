#pragma once

#include "config/config.h"

/* --detect --input: prints the settings that fit the orders in a file, or in standard input if
 * `path` is "-". It does not use Kafka. Returns 0, or -1 with `e`. */
int detect_file_run(const struct config *cfg, const char *path, struct err *e);
