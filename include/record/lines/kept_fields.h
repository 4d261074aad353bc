#pragma once

#include "base/json_writer.h"
#include "order/order_format.h"
#include "settings/field_list.h"

/* The values of monitor.fields that a journal line keeps by themselves, as an object from each path
 * to its value, or to an array of its values if it has [*]. It is a member of its own, so that
 * nothing sends it as the order. Pure. */

#define KEPT_FIELD_MAX_BYTES 4096 /* a larger value is left out */

/* Returns the decoded order with headers and key, in which the paths of fields are looked up.
 * A record that was not decoded has only those. */
const struct json_node *kept_fields_record(const struct message *m, const struct order_facts *order,
                                           bool with_value, struct arena *arena);

/* Writes the member `key`, unless the record has no such value. Without `with_value` it has only
 * headers and the key, for a line that has the whole value anyway. */
void kept_fields_write(struct json_writer *w, const char *key, const struct field_list *fields,
                       bool with_value, const struct message *m, const struct order_facts *order);
