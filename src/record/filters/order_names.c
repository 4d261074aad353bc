#include "record/filters/order_names.h"

#include <string.h>
#include <sys/param.h>

void order_names_add(struct strbuf *names, int kind, const char *text, size_t len)
{
    const char *rest = names->data;
    char *added;

    if (len == 0)
        return;
    for (struct order_name name; order_names_next(&rest, &name);)
        if (name.kind == kind && name.len == len && memcmp(name.text, text, len) == 0)
            return;
    if (names->len == 0)
        strbuf_addc(names, '\n');
    strbuf_addc(names, (char)kind);
    strbuf_add(names, text, len);
    for (added = names->data + names->len - len; (added = strchr(added, '\n'));)
        *added = ' ';
    strbuf_addc(names, '\n');
}

bool order_names_next(const char **rest, struct order_name *out)
{
    const char *at = *rest;
    const char *end = at && at[0] && at[1] ? strchr(at + 2, '\n') : NULL;

    if (!end)
        return false;
    *out = (struct order_name){at[1], at + 2, MIN((size_t)(end - at - 2), ORDER_ID_SIZE - 1)};
    *rest = end;
    return true;
}

const char *order_name_copy(const struct order_name *name, char out[ORDER_ID_SIZE])
{
    out[name->len] = '\0';
    return memcpy(out, name->text, name->len);
}

const char *order_names_find(const char *names, int kind, char out[ORDER_ID_SIZE])
{
    for (struct order_name name; order_names_next(&names, &name);)
        if (name.kind == kind)
            return order_name_copy(&name, out);
    return NULL;
}

void order_names_join(const char *names, int kind, struct strbuf *out)
{
    size_t count = 0;

    for (struct order_name name; order_names_next(&names, &name);)
        if (name.kind == kind)
            strbuf_addf(out, "%s%.*s", count++ > 0 ? ", " : "", (int)name.len, name.text);
}

bool order_name_is(const struct order_name *name, const char *text)
{
    return strlen(text) == name->len && strncasecmp(name->text, text, name->len) == 0;
}
