#include "base/field_list.h"

#include <string.h>

#include "base/list.h"
#include "base/strbuf.h"

static bool add_field(struct field_list *list, const char *item, size_t len)
{
    const char *equals = memchr(item, '=', len);
    size_t name_len = equals ? (size_t)(equals - item) : 0;
    LOCAL_STRBUF path = {0};

    while (name_len > 0 && item[name_len - 1] == ' ')
        name_len--;
    if (name_len == 0 || name_len >= FIELD_NAME_SIZE || list->count == FIELD_LIST_MAX)
        return false;
    memcpy(list->items[list->count].name, item, name_len);
    strbuf_add(&path, equals + 1, len - (size_t)(equals + 1 - item));
    return json_path_parse(&list->items[list->count++].path, strbuf_text(&path));
}

bool field_list_parse(struct field_list *list, const char *text)
{
    const char *item;
    size_t len;

    *list = (struct field_list){0};
    while (list_next(&text, &item, &len))
        if (!add_field(list, item, len))
            return false;
    return true;
}
