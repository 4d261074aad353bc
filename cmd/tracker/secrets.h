#pragma once

#include "config/config.h"

/* A running tracker has its secrets in memory, but a restart must read them again. Both functions
 * return 0 if a new process could do that, or -1 with `e`. They change no setting. */

int secrets_check_kafka(const struct config *cfg, struct err *e);

/* Also checks those of the endpoint and the schema registry. */
int secrets_check_all(const struct config *cfg, struct err *e);
