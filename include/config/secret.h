#pragma once

#include "base/strbuf.h"
#include "config/config.h"
#include "config/key.h"

/* Keeps passwords and tokens out of what the programs print. */

/* Append a value as people may see it. References stay, and so do the names of headers. */
void secret_mask_setting(struct strbuf *out, const struct key *key, const char *value);
void secret_mask_property(struct strbuf *out, const char *property, const char *value);

/* Returns -1 with ERR_USAGE if a value has SECRET_MASK, which would be sent as a password. */
int secret_check_no_masks(const struct config *cfg, struct err *e);

/* Return true if people may not see all of this value. */
bool secret_is_in_property(const char *property, const char *value);
bool secret_is_in_setting(const struct key *key, const char *value);

/* Sets cfg->exposed_file to `path`, from which `cfg` was just loaded, if the file contains a secret
 * and is readable by all users. Keeps an earlier one. */
void secret_note_exposed(struct config *cfg, const char *path);
