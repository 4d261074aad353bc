#pragma once

#include <stdbool.h>

#include "base/strbuf.h"
#include "config/config.h"
#include "config/key.h"

/* Keeps passwords and tokens out of what the programs print. */

/* Appends a value as people may see it: without the secrets of URLs, and if `is_secret`, nothing of
 * it. References stay. */
void secret_mask(struct strbuf *out, const char *value, bool is_secret);

/* The same for the value of a setting. Of headers, the names stay. */
void secret_mask_setting(struct strbuf *out, const struct key *key, const char *value);

/* Returns false if the librdkafka property is known to hold no secret. An unknown one may. */
bool secret_is_possible(const char *property);

/* Return true if people may not see all of this value. */
bool secret_is_in_property(const char *property, const char *value);
bool secret_is_in_setting(const struct key *key, const char *value);

/* Sets cfg->exposed_file to `path`, from which `cfg` was just loaded, if the file contains a secret
 * and is readable by all users. Keeps an earlier one. */
void secret_note_exposed(struct config *cfg, const char *path);
