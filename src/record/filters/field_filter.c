#include "record/filters/field_filter.h"

#include <string.h>

#include "base/blank.h"
#include "record/filters/order_names.h"

int field_filter_find(const struct field_list *fields, const char *name, size_t len)
{
    int found = -1;

    for (size_t i = 0; fields && i < fields->count; i++) {
        const char *own = fields->items[i].name;

        if (strlen(own) == len && (found < 0 ? strncasecmp : strncmp)(own, name, len) == 0)
            found = (int)i;
    }
    return found;
}

int field_filter_read(const struct field_list *fields, const char *filter, const char **value)
{
    size_t len = strcspn(filter, "=");

    *value = filter + len + (filter[len] == '=');
    *value += strspn(*value, " ");
    filter = blank_trim(filter, &len);
    return field_filter_find(fields, filter, len);
}

int field_filter_check(const struct field_list *fields, const char *filter, struct err *e)
{
    LOCAL_STRBUF known = {0};
    const char *value;
    int field = field_filter_read(fields, filter, &value);

    if (!*value)
        return err_set(e, ERR_USAGE, "expected NAME=VALUE, as in Country=FR");
    if (strlen(value) >= ORDER_ID_SIZE || strchr(value, '\n'))
        return err_set(e, ERR_USAGE, "a value is one line of at most %d bytes", ORDER_ID_SIZE - 1);
    if (field >= 0)
        return 0;
    for (size_t i = 0; i < fields->count; i++)
        strbuf_addf(&known, "%s%s", i ? ", " : "", fields->items[i].name);
    return err_set(e, ERR_USAGE, "there is no such field; the setting monitor.fields has %s",
                   known.len ? known.data : "none");
}

bool field_filter_passes(const struct field_list *fields, const char *const *filters, size_t count,
                         const char *names)
{
    unsigned wanted = 0;
    unsigned found = 0;

    for (size_t i = 0; i < count; i++) {
        const char *rest = names;
        const char *value;
        int field = field_filter_read(fields, filters[i], &value);

        if (field < 0)
            return false;
        wanted |= 1U << field;
        for (struct order_name name; order_names_next(&rest, &name);)
            if (name.kind == NAME_FIELD + field && order_name_is(&name, value))
                found |= 1U << field;
    }
    return found == wanted;
}
