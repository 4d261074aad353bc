/* A closing covers a dead letter in one of three ways:
 *
 *   listed     A line with the closing's time names the record, which was retrying.
 *   given up   The dead letter says so, and its order has a rule for this group and topic.
 *   refused    The handler has rejected the record, which lies before the end of such a rule.
 *
 * An offset alone proves nothing. Other orders lie within the same bounds, and a recreated topic
 * has the same places again. */

#include "producer/redrive/letter_closing.h"

#include <sys/param.h>

#include "base/same_text.h"
#include "record/actions/refund.h"
#include "story/refusal.h"

struct inquiry {
    const struct closing_clues *clues;
    const struct redrive_traits *traits;
    const struct actions *actions;
    struct record_place record;
    const struct action_link *of_order; /* the newest first */

    /* Each is the time of the newest such closing, or 0. */
    int64_t found_ms;   /* it has covered the record */
    int64_t holding_ms; /* and nobody has taken it back */
    int64_t passed_ms;  /* the record is a new event beyond its bounds */
};

static struct refund_scope scope_of(const struct inquiry *q)
{
    return (struct refund_scope){q->traits->group, q->record.topic};
}

/* ---- does a closing still hold? ---- */

static const struct action *find_closing(const struct inquiry *q, int64_t from_ms, int64_t to_ms)
{
    for (const struct action_link *l = q->of_order; l && l->action->at_ms >= from_ms; l = l->older)
        if (l->action->kind == ACTION_CLOSED && l->action->at_ms <= to_ms)
            return l->action;
    return NULL;
}

/* An unclosing STORED BY 0.12.0 ends no rule, and takes back only the closing before it. */
static bool is_taken_back(const struct inquiry *q, int64_t at_ms)
{
    const struct action *next = NULL;

    if (refund_is_ended((struct refund){q->of_order, at_ms}, scope_of(q)))
        return true;
    for (const struct action_link *l = q->of_order; l && l->action->at_ms > at_ms; l = l->older) {
        const struct action *a = l->action;

        if (a->topic && !same_known_text(a->topic, q->record.topic))
            continue;
        if (a->kind == ACTION_CLOSED || a->kind == ACTION_UNCLOSED)
            next = a;
    }
    return next && next->kind == ACTION_UNCLOSED;
}

static void note_covering(struct inquiry *q, int64_t at_ms)
{
    q->found_ms = MAX(q->found_ms, at_ms);
    if (!is_taken_back(q, at_ms))
        q->holding_ms = MAX(q->holding_ms, at_ms);
}

/* Returns 0 unless the newest word on this very refusal is --reopen. */
static int64_t find_reopened_ms(const struct redrive_traits *t)
{
    if (!t->dismissals)
        return 0;
    for (const struct action_link *l = actions_at(t->dismissals, t->original_place); l;
         l = l->older) {
        const struct action *a = l->action;

        if (a->service && !same_known_text(a->service, t->group))
            continue;
        if (a->kind != ACTION_REOPENED || t->timestamp_ms > MAX(a->at_ms, a->failed_ms))
            return 0;
        return a->at_ms;
    }
    return 0;
}

/* ---- which closings cover the record? ---- */

static bool lists_record(const struct inquiry *q, const struct action *a)
{
    if (a->kind != ACTION_GIVEN_UP || !same_known_text(a->group, q->traits->group))
        return false;
    /* A missing timestamp is -1 or 0. */
    return same_known_text(a->record, q->traits->original_place) &&
           MAX(a->record_ms, 0) == q->clues->record_ms;
}

/* The line that lists a record knows its order better than the key does. */
static const char *choose_id(const struct inquiry *q, const char *id)
{
    if (q->clues->is_id_named)
        return id;
    for (const struct action_link *l = actions_at(q->actions, q->traits->original_place); l;
         l = l->older)
        if (lists_record(q, l->action))
            return l->action->id;
    return id;
}

/* The tracker's word counts first, since it may have had other bounds. */
static bool covers(const struct inquiry *q, const struct action *rule)
{
    const struct closing_clues *c = q->clues;

    if (c->is_given_up)
        return rule->at_ms >= MAX(c->closed_ms, c->record_ms);
    return order_rule_is_after(
        rule, (struct rule_subject){q->record.partition, q->record.offset, c->record_ms, false});
}

/* For a record that the rule does not cover. */
static bool is_new_event(const struct inquiry *q, const struct action *rule)
{
    if (q->clues->is_resent || actions_sent_to(q->actions, q->traits->original_place))
        return false;
    return rule->bounds && q->traits->timestamp_ms > rule->at_ms;
}

static void weigh(struct inquiry *q, const struct action *a)
{
    if (a->kind != ACTION_ORDER_GIVEN_UP || !refund_is_in_scope(a, scope_of(q)))
        return;
    if (covers(q, a))
        note_covering(q, a->at_ms);
    else if (is_new_event(q, a))
        q->passed_ms = MAX(q->passed_ms, a->at_ms);
}

enum letter_closing letter_closing_judge(const struct closing_clues *clues,
                                         const struct redrive_traits *traits, const char *id,
                                         const struct actions *actions)
{
    struct inquiry q = {.clues = clues, .traits = traits, .actions = actions};
    char topic[DISMISSAL_PLACE_SIZE];
    int64_t reopened_ms, spared_ms;

    if (!clues->is_ours || !traits->original_place)
        return CLOSING_SAYS_NOTHING;
    q.record = record_place_read(traits->original_place, topic);
    if (actions)
        q.of_order = actions_of_order(actions, choose_id(&q, id));
    for (const struct action_link *l = q.of_order; l; l = l->older)
        weigh(&q, l->action);
    for (const struct action_link *l = actions ? actions_at(actions, traits->original_place) : NULL;
         l; l = l->older)
        if (lists_record(&q, l->action) && find_closing(&q, l->action->at_ms, l->action->at_ms))
            note_covering(&q, l->action->at_ms);

    reopened_ms = find_reopened_ms(traits);
    if (q.holding_ms > reopened_ms)
        return CLOSING_COVERS;
    if (clues->is_given_up && !q.found_ms && !reopened_ms)
        return CLOSING_IS_UNKNOWN;
    spared_ms = MAX(reopened_ms, q.passed_ms);
    if (spared_ms && !find_closing(&q, spared_ms + 1, INT64_MAX))
        return CLOSING_SPARES;
    return CLOSING_SAYS_NOTHING;
}
