/* What follows from the column `names` of the orders: the view `fields`. */

#include "history/store/tables/store_tables.h"

#include <string.h>

unsigned store_names_fields(const char *names)
{
    unsigned fields = 0;

    for (struct order_name name; order_names_next(&names, &name);)
        if (order_name_is_field(&name))
            fields |= 1U << (name.kind - NAME_FIELD);
    return fields;
}

static void list_fields(void *self, const void *bytes, size_t len, struct db_cells *out)
{
    const struct field_list *fields = ((const struct store *)self)->options.fields;
    LOCAL_STRBUF names = {0};
    unsigned seen = 0;
    const char *rest;

    strbuf_add(&names, len ? bytes : "", len);
    rest = names.data;
    for (struct order_name name; order_names_next(&rest, &name);) {
        size_t field = (size_t)(name.kind - NAME_FIELD);

        if (field >= fields->count)
            continue;
        db_add_row(out, DB_TEXT(fields->items[field].name), DB_INT(name.text - names.data + 1),
                   DB_INT(name.len), DB_INT(!(seen >> field & 1)));
        seen |= 1U << field;
    }
}

void store_names_add_table(struct store *s)
{
    db_add_table(&s->db, "fields_in", "name TEXT, first_byte INT, byte_count INT, is_latest INT",
                 list_fields, s);
}
