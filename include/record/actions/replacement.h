#pragma once

#include "record/actions/action.h"

/* With the answer `newest`, a person sends one record instead of its older twins. The file of
 * actions keeps that choice for longer than the journal keeps the refusals. Pure. */

/* Returns the place of the record that was sent instead of this dead letter or refused record, or
 * NULL. If that one has failed and was sent again, it is the latest place. `failed_ms` is the time
 * of the refusal, since a recreated topic has the same places again. */
const char *replacement_find(const struct actions *all, const char *place, int64_t failed_ms);
