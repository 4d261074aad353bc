/* The names and words for the reasons of a pending record. */

#include "record/lines/pending.h"

#include <string.h>

static const struct {
    const char *name, *words;
} reasons[] = {
    [PENDING_NOT] = {NULL, "an earlier event, or for its next attempt"},
    [PENDING_UNKNOWN] = {NULL, "the handler or for Kafka"},
    [PENDING_TURN] = {"turn", "its turn"},
    [PENDING_RESPONSE] = {"response", "the handler's response"},
    [PENDING_HANDLER] = {"handler", "the handler, which was unavailable"},
    [PENDING_LETTER] = {"dead_letter", "Kafka to acknowledge its dead letter"},
};

const char *pending_name(enum pending_reason reason)
{
    return reasons[reason].name;
}

enum pending_reason pending_of_name(const char *name, size_t len)
{
    for (int i = PENDING_TURN; i <= PENDING_LETTER; i++)
        if (strlen(reasons[i].name) == len && memcmp(reasons[i].name, name, len) == 0)
            return (enum pending_reason)i;
    return PENDING_UNKNOWN;
}

const char *pending_words(enum pending_reason reason)
{
    return reasons[reason].words;
}
