#pragma once

#include <stdbool.h>

#include "base/strbuf.h"
#include "config/config.h"

/* Keeps passwords and tokens out of what the programs print. */

/* Appends a value as people may see it: without the secrets of URLs, and if `is_secret`, nothing of
 * it. References stay. */
void secret_mask(struct strbuf *out, const char *value, bool is_secret);

/* Returns false if the librdkafka property is known to hold no secret. An unknown one may. */
bool secret_is_possible(const char *property);

/* Sets cfg->exposed_file to `path`, from which `cfg` was just loaded, if the file contains a secret
 * and is readable by all users. Keeps an earlier one. The origins have `shown` as its name. */
void secret_note_exposed(struct config *cfg, const char *path, const char *shown);
