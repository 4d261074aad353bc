#pragma once

#include "base/strbuf.h"
#include "record/filters/order_names.h"
#include "story/story.h"

/* The names and the fields of a decided story. Pure. */

/* Writes all names into an empty text. Of each kind, the latest comes first. */
void story_names_write(const struct story *s, struct strbuf *names);

/* Gives each refusal and each retry the fields of its order. */
void story_names_share(struct story *s);

/* Writes the latest value of order.kind_field, and returns `out`. Returns NULL if there is none. */
const char *story_kind(const struct story *s, char out[ORDER_ID_SIZE]);

/* Returns the number of the field `Reason`, in which a record says why its order has failed; -1 if
 * there is none. */
int story_reason_field(const struct field_list *fields);

/* Writes the reason that a record gives, and returns `out`. Returns NULL if it gives none. */
const char *story_reason(const struct story *s, const struct fact *f, char out[ORDER_ID_SIZE]);
