/* Which trackers get the rule for an order. Another shop may use the same ids, so it goes only to:
 *
 *   - the trackers whose journal has the order, and the others with their group and topic;
 *   - with `ensures`, those of the named groups, or of the only one;
 *   - in a repeat or an unclosing, those that have got the rule before. */

#include "actions/order_action.h"

#include <sys/param.h>

#include "base/mem.h"
#include "base/same_text.h"
#include "record/actions/refund.h"
#include "story/story_actions.h"

static const struct action_link *actions_of(const struct acted_order *o)
{
    return actions_of_order(o->story->catalog->actions, o->story->id);
}

/* If only the journal says which topic a tracker reads, the newest fact counts. */
static void cover_readers(struct order_action *a, struct acted_order *o)
{
    for (size_t i = o->story->facts.count; i-- > 0;) {
        const struct fact *f = o->story->facts.items[i];
        size_t journal = (size_t)store_journal_of_row(a->store, f->journal);
        const struct target *reader = targets_of_journal(&a->trackers, journal);

        if (!reader)
            continue;
        ARRAY_EACH (t, &a->trackers) {
            if (!t->topic && same_known_text(t->group, reader->group))
                t->topic = reader->topic ? reader->topic : fact_place(f).topic;
        }
        ARRAY_EACH (t, &a->trackers)
            o->is_covered[t->number] |= same_known_text(t->group, reader->group) &&
                                        same_known_text(t->topic, reader->topic);
    }
}

static void cover_named(const struct order_action *a, struct acted_order *o)
{
    bool has_one_group = true;

    ARRAY_EACH (t, &a->trackers)
        has_one_group &= same_known_text(t->group, a->trackers.items[0].group);
    ARRAY_EACH (t, &a->trackers)
        o->is_covered[t->number] |= has_one_group || trace_names_has(&a->plan->groups, t->group);
}

/* Returns the time of the tracker's last rule for the order, or 0 if none holds. Unlike
 * refund_find, this takes a rule that has lost its topic (lost_rule.h), or whose tracker has since
 * changed its group: a repeat repairs such a rule, and must not give up later events. */
static int64_t find_ruled_ms(const struct acted_order *o, const struct target *t)
{
    for (const struct action_link *l = actions_of(o); l; l = l->older) {
        const struct action *rule = l->action;

        if (!action_is_order_rule(rule->kind))
            continue;
        if (same_known_text(rule->group, t->group) || same_known_text(rule->topic, t->topic))
            return rule->kind == ACTION_ORDER_GIVEN_UP ? rule->at_ms : 0;
    }
    return 0;
}

/* True if the tracker has a rule of a closing that a covered tracker has got, too. */
static bool shares_rule(const struct acted_order *o, const struct target *t, bool is_unclosing)
{
    int64_t ruled_ms = find_ruled_ms(o, t);
    bool has_own = false;

    for (const struct action_link *l = actions_of(o); l; l = l->older)
        has_own |= l->action->at_ms == ruled_ms && same_known_text(l->action->group, t->group);
    if (!has_own)
        return false;
    return ruled_ms == o->ruled_ms ||
           (is_unclosing && story_unclosing_undoes(o->story, o->closing, ruled_ms));
}

/* An order that no journal has is refunded with one command for each group. These commands must
 * make one closing. An order that a journal once had may be that of another shop. */
static bool was_never_seen(const struct acted_order *o, int64_t ruled_ms)
{
    const struct action *closing = story_closing_at(o->story, ruled_ms);

    return o->story->facts.count == 0 && closing && closing->event_ms == 0;
}

void order_action_cover(struct order_action *a, struct acted_order *o)
{
    bool is_unclosing = a->plan->kind == ACTION_UNCLOSED;
    bool has_any;

    o->is_covered = mem_alloc_array(store_journal_count(a->store) + 1, sizeof(*o->is_covered));
    cover_readers(a, o);
    if (a->plan->ensures)
        cover_named(a, o);
    else if (!is_unclosing)
        return;
    has_any = order_action_covers_any(a, o);
    ARRAY_EACH (t, &a->trackers) {
        int64_t ruled_ms = find_ruled_ms(o, t);

        if (o->is_covered[t->number] || !has_any || was_never_seen(o, ruled_ms))
            o->ruled_ms = MAX(o->ruled_ms, ruled_ms);
    }
    ARRAY_EACH (t, &a->trackers)
        o->is_covered[t->number] |= shares_rule(o, t, is_unclosing);
    if (o->ruled_ms < a->plan->new_since_ms) /* the new rule goes to all that had the old one */
        o->ruled_ms = 0;
}

const struct action *order_action_rule_of(const struct acted_order *o, const struct target *t)
{
    return refund_rule((struct refund){actions_of(o), o->ruled_ms},
                       (struct refund_scope){t->group, t->topic});
}

bool order_action_covers_any(const struct order_action *a, const struct acted_order *o)
{
    ARRAY_EACH (t, &a->trackers) {
        if (o->is_covered[t->number])
            return true;
    }
    return false;
}

bool order_action_reaches_kafka(const struct order_action *a, const struct acted_order *o)
{
    LOCAL_TARGETS own = {0};

    ARRAY_EACH (t, &a->trackers) {
        if (o->is_covered[t->number])
            targets_add(&own, t);
    }
    return targets_give_up_orders(&own);
}

bool order_action_covers_group(const struct order_action *a, const struct acted_order *o,
                               const char *group)
{
    ARRAY_EACH (t, &a->trackers) {
        if (o->is_covered[t->number] && same_known_text(t->group, group))
            return true;
    }
    return false;
}

bool order_action_is_out_of_reach(const struct order_action *a, const struct acted_order *o,
                                  const struct fact *f)
{
    return fact_is(f, FACT_IS_WATCHED) && !order_action_covers_group(a, o, f->group);
}

bool order_action_leaves_rule(const struct acted_order *o, const struct target *t)
{
    int64_t ruled_ms = find_ruled_ms(o, t);

    return ruled_ms > 0 && ruled_ms != o->ruled_ms && !o->is_covered[t->number];
}

int order_action_check_covered(struct order_action *a, struct err *e)
{
    ARRAY_EACH (t, &a->covered) {
        if (!t->topic)
            return err_set(e, ERR_IN_USE,
                           "the files of %s do not say which topic its tracker reads; restart that "
                           "tracker, and try again",
                           t->journal);
    }
    ARRAY_EACH (o, &a->orders) {
        if (!a->plan->ensures || a->trackers.count == 0 || order_action_covers_any(a, o))
            continue;
        a->needs_group = true;
        return err_set(e, ERR_IN_USE,
                       "no tracker knows an order %s; check the id, and choose its consumer group",
                       o->story->id);
    }
    return 0;
}
