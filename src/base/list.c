#include "base/list.h"

#include <string.h>

#include "base/blank.h"

bool list_next(const char **rest, const char **item, size_t *len)
{
    if (!*rest || !**rest)
        return false;
    *len = strcspn(*rest, ",;|");
    *item = *rest;
    *rest += *len + ((*rest)[*len] != '\0');
    *item = blank_trim(*item, len);
    return true;
}

bool list_has(const char *list, const char *name)
{
    size_t name_len = strlen(name);
    const char *item;
    size_t len;

    while (list_next(&list, &item, &len))
        if (len == name_len && memcmp(item, name, len) == 0)
            return true;
    return false;
}
