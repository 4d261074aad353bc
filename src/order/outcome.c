#include "order/outcome.h"

#include <string.h>

static const char *const names[RECORD_REASON_COUNT] = {
    [RECORD_REASON_NONE] = "OTHER",   [RECORD_DESERIALIZE] = "DESERIALIZE",
    [RECORD_VALIDATE] = "VALIDATE",   [RECORD_NULL_VALUE] = "NULL_VALUE",
    [RECORD_TOO_LARGE] = "TOO_LARGE", [RECORD_PROCESS] = "PROCESS",
    [RECORD_TIMEOUT] = "TIMEOUT",
};

const char *record_reason_name(enum record_reason reason)
{
    return names[reason];
}

enum record_reason record_reason_find(const char *name, size_t len)
{
    for (int i = RECORD_REASON_NONE + 1; i < RECORD_REASON_COUNT; i++)
        if (strlen(names[i]) == len && memcmp(names[i], name, len) == 0)
            return (enum record_reason)i;
    return RECORD_REASON_NONE;
}
