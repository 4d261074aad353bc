#include "order/skip_list.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#include "base/list.h"

#define PATTERN_SIZE 512

bool skip_list_matches(const char *list, const struct message *m, const struct order_facts *facts)
{
    const char *item;
    size_t len;

    while (list_next(&list, &item, &len)) {
        char pattern[PATTERN_SIZE];

        snprintf(pattern, sizeof(pattern), "%.*s", (int)len, item);
        if (!m->value && strcmp(pattern, SKIP_LIST_TOMBSTONE) == 0)
            return true;
        if (m->value && facts->status && fnmatch(pattern, facts->status, FNM_NOESCAPE) == 0)
            return true;
    }
    return false;
}

bool skip_list_can_name(const char *status)
{
    size_t len = strlen(status);

    if (len == 0 || len >= PATTERN_SIZE || status[0] == ' ' || status[len - 1] == ' ')
        return false;
    for (const char *c = status; *c; c++)
        if (iscntrl((unsigned char)*c) || strchr(",;|*?[", *c))
            return false;
    return strcmp(status, SKIP_LIST_TOMBSTONE) != 0;
}
