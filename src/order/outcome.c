#include "order/outcome.h"

#include <string.h>

static const struct {
    const char *name;
    const char *word;
} outcomes[RECORD_OUTCOME_COUNT] = {
    [RECORD_PROCESSED] = {"processed", "processed"},
    [RECORD_DEAD_LETTERED] = {"dead_lettered", "dead-lettered"},
    [RECORD_DROPPED] = {"dropped", "dropped"},
};

const char *record_outcome_name(enum record_outcome outcome)
{
    return outcomes[outcome].name;
}

const char *record_outcome_word(enum record_outcome outcome)
{
    return outcomes[outcome].word;
}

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
