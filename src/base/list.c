#include "base/list.h"

#include <string.h>

bool list_next(const char **rest, const char **item, size_t *len)
{
    const char *end;

    if (!*rest || !**rest)
        return false;
    *item = *rest + strspn(*rest, " ");
    end = *item + strcspn(*item, ",;|");
    *rest = *end ? end + 1 : end;
    while (end > *item && end[-1] == ' ')
        end--;
    *len = (size_t)(end - *item);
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
