#include "record/earlier/lost_rule.h"

#include <string.h>

/* The wrong text may look like a topic. The lines for the order's retrying events reveal that. */
static bool is_lost(const struct actions *all, const struct action *rule)
{
    bool has_events = false;

    if (!rule->topic)
        return true;
    for (const struct action_link *l = actions_of_records(all, rule->id); l; l = l->older) {
        const struct action *a = l->action;

        if (a->kind != ACTION_GIVEN_UP || a->at_ms != rule->at_ms)
            continue;
        if (strcmp(a->group, rule->group) != 0)
            continue;
        if (action_place_is_on(a->record, rule->topic))
            return false;
        has_events = true;
    }
    return has_events;
}

static bool is_replaced(const struct actions *all, const struct action *lost)
{
    const struct action_link *of_order = actions_of_order(all, lost->id);

    for (const struct action_link *l = of_order; l && l->action->at_ms >= lost->at_ms;
         l = l->older) {
        const struct action *a = l->action;

        if (a->kind == ACTION_UNCLOSED)
            return true;
        if (a->kind != ACTION_ORDER_GIVEN_UP)
            continue;
        if (a->at_ms > lost->at_ms)
            return true;
        if (strcmp(a->group, lost->group) == 0 && !is_lost(all, a)) /* a repeat */
            return true;
    }
    return false;
}

static const struct action *find_newest(const struct actions *all, const char *id)
{
    for (const struct action_link *l = actions_of_order(all, id); l; l = l->older) {
        const struct action *a = l->action;

        if (a->kind == ACTION_ORDER_GIVEN_UP && is_lost(all, a) && !is_replaced(all, a))
            return a;
    }
    return NULL;
}

struct lost_rules lost_rules_find(const struct actions *all)
{
    struct lost_rules found = {0};

    ARRAY_EACH (a, &all->lines) {
        if ((*a)->kind == ACTION_ORDER_GIVEN_UP && *a == find_newest(all, (*a)->id))
            *array_add(&found) = *a;
    }
    return found;
}
