#include "record/actions/replacement.h"

#include <string.h>

static const char *latest_place(const struct actions *all, const struct action *send)
{
    for (;;) {
        const struct action *next = actions_sent_back(all, send->sent_to);

        if (!next || next->at_ms <= send->at_ms)
            return send->sent_to;
        send = next;
    }
}

const char *replacement_find(const struct actions *all, const char *place, int64_t failed_ms)
{
    for (const struct action_link *l = actions_at(all, place); l; l = l->older) {
        const struct action *a = l->action;
        const char *twin = a->dead_letter ? a->dead_letter : a->record;

        if (a->kind == ACTION_REPLACED && strcmp(twin, place) == 0 && failed_ms <= a->failed_ms)
            return latest_place(all, a);
    }
    return NULL;
}
