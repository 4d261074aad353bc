#include "record/actions/refund.h"

#include "base/same_text.h"

bool refund_is_in_scope(const struct action *line, struct refund_scope scope)
{
    return action_is_order_rule(line->kind) && same_known_text(line->group, scope.group) &&
           same_known_text(line->topic, scope.topic);
}

struct refund refund_find(const struct action_link *of_order, struct refund_scope scope)
{
    const struct action_link *l = of_order;

    while (l && !refund_is_in_scope(l->action, scope))
        l = l->older;
    if (!l || l->action->kind == ACTION_ORDER_RESUMED)
        return (struct refund){0};
    return (struct refund){of_order, l->action->at_ms};
}

const struct action *refund_rule(struct refund r, struct refund_scope scope)
{
    const struct action *found = NULL;

    for (const struct action_link *l = r.of_order; l; l = l->older) {
        const struct action *rule = l->action;

        if (rule->kind != ACTION_ORDER_GIVEN_UP || rule->at_ms != r.at_ms)
            continue;
        if (refund_is_in_scope(rule, scope) && (!found || rule->bounds))
            found = rule;
    }
    return found;
}

bool refund_is_ended(struct refund r, struct refund_scope scope)
{
    for (const struct action_link *l = r.of_order; l && l->action->at_ms > r.at_ms; l = l->older)
        if (l->action->kind == ACTION_ORDER_RESUMED && refund_is_in_scope(l->action, scope))
            return true;
    return false;
}

bool refund_lists(const struct actions *all, int64_t at_ms, const char *group, const char *place)
{
    for (const struct action_link *l = actions_at(all, place); l; l = l->older) {
        const struct action *a = l->action;

        if (a->kind != ACTION_GIVEN_UP || a->at_ms != at_ms || !same_known_text(a->record, place))
            continue;
        if (!group || same_known_text(a->group, group))
            return true;
    }
    return false;
}

enum rule_verdict refund_judge(struct refund r, struct refund_scope scope,
                               struct rule_subject record)
{
    const struct action *rule = refund_rule(r, scope);

    return rule ? order_rule_judge(rule, record) : RULE_SPARES;
}
