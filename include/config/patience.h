#pragma once

/* What the settings say about an order that fails: for how long it is tried, and whether its
 * attempts are counted. Pure. */

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "config/config.h"
#include "settings/settings.h"

/* `retention_ms` is that of the topic, or INT64_MAX if it is not known. */
struct patience patience_of(const struct config *cfg, int64_t retention_ms);

/* Accepts the values of retry.keep_trying: a duration, `off`, or "". */
int patience_check_value(const char *text, struct err *e);

/* Returns -1 with ERR_USAGE if a setting contradicts the default of retry.keep_trying. */
int patience_check_choice(const struct config *cfg, struct err *e);

/* Appends a sentence that says what the tracker does with a failing order. */
void patience_describe(const struct config *cfg, struct patience p, struct strbuf *out);
