#pragma once

#include <stddef.h>

#include "base/strbuf.h"
#include "record/lines/journal_line.h"
#include "settings/field_list.h"

/* The names of an order are all the texts by which people know it: its ids, and its values for the
 * fields of monitor.fields. They are kept as one text, so that they fit into a column. Each name
 * has a line that begins with its kind, and the text begins with a newline. NULL has no names.
 * Pure. */

/* A field has NAME_FIELD + its number. */
enum name_kind {
    NAME_FIELD = '0',
    NAME_CUSTOMER = 'c',
    NAME_ID = 'i',
    NAME_NUMBER = 'n',
    NAME_PART = 'p'
};

struct order_name {
    int kind;
    const char *text; /* without a NUL */
    size_t len;
};

/* Adds a name, unless it is empty or there already. A newline in it becomes a blank. */
void order_names_add(struct strbuf *names, int kind, const char *text, size_t len);

/* Reads the next name and moves `*rest` past it. Returns false after the last one. */
bool order_names_next(const char **rest, struct order_name *out);

/* Writes the first name of a kind and returns `out`. Returns NULL if there is none. */
const char *order_names_find(const char *names, int kind, char out[ORDER_ID_SIZE]);

/* Appends all names of a kind, with commas between them. */
void order_names_join(const char *names, int kind, struct strbuf *out);

/* Writes the name with a NUL, and returns `out`. */
const char *order_name_copy(const struct order_name *name, char out[ORDER_ID_SIZE]);

/* Ignores the case of the letters A to Z, as SQL does. */
bool order_name_is(const struct order_name *name, const char *text);

static inline bool order_name_is_field(const struct order_name *name)
{
    return name->kind >= NAME_FIELD && name->kind < NAME_FIELD + FIELD_LIST_MAX;
}
