/* Whether the trackers have confirmed an action, or have failed. */

#include "actions/tracker_reply_state.h"

#include <string.h>
#include <sys/param.h>

bool reply_is_silent(const struct tracker_reply *r, size_t i)
{
    const struct listener *l = &r->listeners[i];

    return r->targets.items[i].runs && !l->has_read && !l->has_outcome;
}

bool reply_is_contradicted(const struct tracker_reply *r, size_t i)
{
    const struct tracker_log *known = &r->targets.items[i].known;

    if (action_is_about_events(r->kind) || !r->listeners[i].has_metrics)
        return false;
    if (r->kind == ACTION_RESUMED)
        return known->pause.until_ms > 0;
    return known->pause.until_ms == 0 && known->metrics_ms < r->until_ms;
}

int64_t reply_count_missed(const struct tracker_reply *r)
{
    if (!reply_any_tracker_runs(r) || !reply_have_all_answered(r))
        return 0;
    return MAX((int64_t)r->events.count - MAX(r->hits, reply_count_known(r)), 0);
}

/* A stopped tracker or watcher matters only if nothing else can send the action to its group. */
static bool speaks_for_group(const struct targets *all, const struct target *target)
{
    ARRAY_EACH (other, all) {
        if (other->runs && strcmp(other->group, target->group) == 0)
            return target->runs;
    }
    return true;
}

void reply_add_relay_failures(const struct tracker_reply *r, struct strbuf *out)
{
    enum action_kind kind = r->is_for_whole_order ? ACTION_ORDER_GIVEN_UP : r->kind;
    bool have_outcomes = !r->is_for_all && r->counts[FATE_GIVEN_UP] == (int64_t)r->events.count;

    if (have_outcomes && !reply_has_rule(r) && targets_have_role(&r->targets, ROLE_WATCHER))
        return;
    for (size_t i = 0; i < r->targets.count; i++)
        if (speaks_for_group(&r->targets, &r->targets.items[i]))
            relay_reply_add_failure(&r->listeners[i].relay, &r->targets.items[i], kind, out);
}

bool reply_has_relay_failed(const struct tracker_reply *r)
{
    LOCAL_STRBUF failures = {0};

    reply_add_relay_failures(r, &failures);
    return failures.len > 0;
}

static bool has_confirmed(const struct tracker_reply *r, size_t i)
{
    const struct target *target = &r->targets.items[i];
    const struct listener *l = &r->listeners[i];

    if (reply_is_vouched_for(r, target))
        return true;
    if (!l->has_bounds || !target->known.gives_up_orders)
        return false;
    return relay_reply_is_complete(&l->relay, target) && !relay_reply_has_no_members(&l->relay);
}

/* A watcher reads all partitions, and processes none. */
static bool may_replace(const struct target *t, const struct target *stopped)
{
    return t->runs && t->role != ROLE_WATCHER && strcmp(t->group, stopped->group) == 0 &&
           strcmp(t->topic, stopped->topic) == 0;
}

/* tracker_reply_ask has put the rule into its file, which it reads before any record. */
bool reply_is_retired(const struct tracker_reply *r, const struct target *stopped)
{
    int64_t assigned = 0;
    int64_t partitions = 0;

    if (stopped->runs || !stopped->known.gives_up_orders)
        return false;
    for (size_t i = 0; i < r->targets.count; i++) {
        const struct target *t = &r->targets.items[i];

        if (!may_replace(t, stopped) || !has_confirmed(r, i) || !r->listeners[i].has_counts)
            continue;
        assigned += t->known.metrics.assigned;
        partitions = MAX(partitions, t->known.metrics.topic_partitions);
    }
    return partitions > 0 && assigned >= partitions;
}

bool tracker_reply_is_confirmed(const struct tracker_reply *r)
{
    for (size_t i = 0; i < r->targets.count; i++)
        if (!has_confirmed(r, i) && !reply_is_retired(r, &r->targets.items[i]))
            return false;
    return reply_has_rule(r) && !r->terms.is_out_of_reach &&
           targets_reach_all_partitions(&r->targets);
}

bool tracker_reply_has_failed(const struct tracker_reply *r)
{
    if (r->terms.must_confirm)
        return !tracker_reply_is_confirmed(r);
    if (reply_has_relay_failed(r))
        return true;
    for (size_t i = 0; i < r->targets.count; i++)
        if (reply_is_silent(r, i) || reply_is_contradicted(r, i))
            return true;
    if (r->kind == ACTION_RETRIED && !reply_any_tracker_runs(r))
        return true;
    if (r->kind == ACTION_GIVEN_UP && !reply_has_rule(r) && targets_lack_lines(&r->targets))
        return true;
    if (reply_is_only_rule(r) && !reply_has_rule(r) && targets_have_stale_watcher(&r->targets))
        return true;
    return reply_count_missed(r) > 0;
}

size_t reply_count_obeying(const struct tracker_reply *r)
{
    size_t count = 0;

    for (size_t i = 0; i < r->targets.count; i++) {
        const struct target *target = &r->targets.items[i];

        if (target->role == ROLE_WATCHER)
            count += (size_t)relay_reply_count_obeying(&r->listeners[i].relay, r->kind);
        else if (target->runs && !reply_is_vouched_for(r, target))
            count += !reply_is_silent(r, i) && !reply_is_contradicted(r, i);
    }
    return count;
}

bool tracker_reply_has_begun(const struct tracker_reply *r, const char *id)
{
    return begun_orders_has(&r->orders, id);
}

/* The lag includes the finished records that wait only for their journal lines. */
static bool has_read_all(const struct tracker_log *known)
{
    if (known->metrics.assigned == 0)
        return true;
    return known->metrics.lag >= 0 && known->metrics.lag <= known->retry_report.finished;
}

static bool may_have_lag(const struct tracker_reply *r)
{
    for (size_t i = 0; i < r->targets.count; i++) {
        const struct target *target = &r->targets.items[i];

        if (target->runs && !(r->listeners[i].has_counts && has_read_all(&target->known)))
            return true;
    }
    return false;
}

struct reply_standing tracker_reply_standing(const struct tracker_reply *r)
{
    return (struct reply_standing){
        .is_confirmed = r->is_for_whole_order && tracker_reply_is_confirmed(r),
        .is_for_next_start = !reply_any_tracker_runs(r) && !reply_has_relay_failed(r),
        .has_rule = reply_has_rule(r),
        .reaches_kafka = reply_has_rule(r) && !tracker_reply_has_failed(r),
        .has_others = r->terms.has_others,
        .has_watcher = targets_have_role(&r->targets, ROLE_WATCHER),
        .may_have_lag = may_have_lag(r),
        .obeying = reply_count_obeying(r),
    };
}
