#pragma once

#include <stddef.h>

#include "base/err.h"
#include "settings/field_list.h"

/* A filter is NAME=VALUE, as --field and the lists of the page take it. An order passes if one of
 * its records has had this value for the field. Pure. */

/* Returns the number of the field with this name in any case, or -1. `fields` may be NULL. */
int field_filter_find(const struct field_list *fields, const char *name, size_t len);

/* Returns the number of the filter's field, and points `value` into the filter. Returns -1 if there
 * is no such field. */
int field_filter_read(const struct field_list *fields, const char *filter, const char **value);

/* Returns 0, or -1 with ERR_USAGE for a filter that no order could pass. */
int field_filter_check(const struct field_list *fields, const char *filter, struct err *e);

/* Filters of one field mean "or", and those of different fields mean "and". For `names`, see
 * order_names.h. */
bool field_filter_passes(const struct field_list *fields, const char *const *filters, size_t count,
                         const char *names);
