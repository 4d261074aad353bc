#pragma once

#include "base/strbuf.h"
#include "record/lines/journal_line.h"
#include "settings/field_list.h"

/* The values that a journal line has for the fields of monitor.fields. They are taken from its
 * member order_fields, from the decoded order, or else from the message as it was received.
 * Pure. */

struct line_fields {
    /* For each place of the list. "" unless the message has a string, a number, true or false
     * there. Of several values, it is the first. */
    char values[FIELD_PLACES_MAX][ORDER_ID_SIZE];
};

/* Copies a text as a field has it: without blanks around it, and with "…" if it had to be cut. */
void line_fields_cut(char out[ORDER_ID_SIZE], const char *text);

void line_fields_read(struct line_fields *out, const struct field_list *fields,
                      const struct journal_line *line);

/* Adds all values to the names of an order (record/filters/order_names.h). */
void line_fields_add_names(struct strbuf *names, const struct field_list *fields,
                           const struct journal_line *line);

/* Appends the JSON at this place if it is an array or an object. Returns false otherwise. Such a
 * field is shown on the page, but no order is found by it. */
bool line_fields_add_json(const struct field_list *fields, size_t place,
                          const struct journal_line *line, struct strbuf *out);
