#include "history/summary/service_summary.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* After so many commits just before the end, and none at the end, that is a habit. */
#define ONE_LESS_SURE 2

#define LATE_MIN_MS 10000 /* twice the default of auto.commit.interval.ms */

void service_summary_release(struct service_summary *s)
{
    ARRAY_EACH (v, &s->all) {
        free(v->topics.items);
        free(v->left.items);
        free(v->inferred.items);
        free(v->partitions.items);
    }
    free(s->all.items);
    free(s->former.items);
    free(s->topics.items);
    free(s->refusers.items);
    free(s->journaled.items);
    arena_release(&s->arena);
    *s = (struct service_summary){0};
}

/* ---- does it keep up? ---- */

static bool is_at_an_end(const struct service *v)
{
    ARRAY_EACH (p, &v->partitions) {
        if (!p->is_replaced && p->has_passed && p->waiting == 0)
            return true;
    }
    return false;
}

/* Returns the oldest record that waits in a partition, without one that is excused; or NULL. */
static const struct waiting_record *oldest_of(const struct service_partition *p, bool excuses)
{
    const struct waiting_record *r = &p->oldest[excuses && p->oldest[0].offset == p->commit.offset];

    return r->time_ms ? r : NULL;
}

/* A killed consumer stays a member until its session ends, so this is the first sign. */
static bool is_late(const struct service *v, int64_t still_ms)
{
    return still_ms > MAX(2 * group_pace_usual_ms(&v->group.pace), LATE_MIN_MS);
}

static void judge_partition(struct service *v, struct service_partition *p, int64_t now_ms)
{
    const struct waiting_record *shown = oldest_of(p, v->excuses_one);
    const struct waiting_record *oldest = oldest_of(p, v->commits_one_less);
    int64_t still_since_ms = p->commit.offset >= 0 ? p->commit.since_ms : p->first_seen_ms;

    if (shown && v->waiting > 0 && (!v->oldest_order || shown->time_ms < v->oldest_waiting_ms)) {
        v->oldest_waiting_ms = shown->time_ms;
        v->oldest_order = shown->order;
    }
    if (shown && is_late(v, now_ms - MAX(shown->since_ms, still_since_ms)))
        v->is_commit_late = true;
    if (!v->beyond && !p->is_replaced && group_commit_is_beyond(&p->commit))
        v->beyond = p;
    p->state = oldest ? group_pace_judge(&v->group.pace, oldest->since_ms, still_since_ms, now_ms)
                      : GROUP_KEEPS_UP;
    if (!oldest || p->state == GROUP_KEEPS_UP)
        return;
    v->state = MAX(v->state, p->state);
    if (v->stuck_partitions++ == 0 || oldest->time_ms < v->stuck_since_ms) {
        v->stuck_since_ms = oldest->time_ms;
        v->stuck = p;
    }
}

static void judge_internal(struct service *v, int64_t now_ms)
{
    int64_t since_ms = v->group.internal.since_ms;
    enum group_state state = group_pace_judge(&v->group.pace, since_ms, since_ms, now_ms);

    if (!v->oldest_waiting_ms || since_ms < v->oldest_waiting_ms)
        v->oldest_waiting_ms = since_ms;
    if (state <= v->state)
        return;
    v->state = state;
    v->stuck_since_ms = since_ms;
    v->is_stuck_inside = true;
}

/* A batch job that is between two runs is not behind: it has not committed lately. */
static bool is_behind(const struct service *v, const struct service_partition *p, int64_t now_ms)
{
    const struct waiting_record *oldest = oldest_of(p, v->commits_one_less);

    return v->state == GROUP_KEEPS_UP && !v->beyond && v->waiting > 0 && oldest &&
           now_ms - p->commit.since_ms < SERVICE_BEHIND_MS &&
           now_ms - oldest->since_ms > SERVICE_BEHIND_MS;
}

static void judge(struct service *v, int64_t now_ms)
{
    v->knows_progress = v->topics.count > 0 && !v->group.is_denied;
    v->knows_lag = v->knows_progress && !v->may_owe_more;
    v->commits_one_less = group_pace_may_commit_one_less(&v->group.pace, is_at_an_end(v));
    v->excuses_one = v->commits_one_less && v->group.pace.before_end >= ONE_LESS_SURE;
    v->oldest_waiting_ms = v->stuck_since_ms = 0;
    v->oldest_order = NULL;
    v->state = GROUP_KEEPS_UP;
    v->stuck_partitions = 0;
    v->stuck = v->beyond = NULL;
    v->keeps_up_elsewhere = v->is_behind = v->is_stuck_inside = v->is_commit_late = false;
    ARRAY_EACH (p, &v->partitions)
        judge_partition(v, p, now_ms);
    if (v->knows_progress && v->group.internal.waiting > 0)
        judge_internal(v, now_ms);
    ARRAY_EACH (p, &v->partitions) {
        v->keeps_up_elsewhere |= v->stuck && !v->is_stuck_inside && p->state == GROUP_KEEPS_UP &&
                                 p->passed_ms > v->stuck_since_ms;
        v->is_behind |= is_behind(v, p, now_ms);
    }
}

void service_summary_judge(struct service_summary *s, int64_t known_until_ms)
{
    s->known_until_ms = known_until_ms;
    ARRAY_EACH (v, &s->all)
        judge(v, known_until_ms);
}

/* ---- questions ---- */

static int by_name(const void *name, const void *service)
{
    return strcmp(name, ((const struct service *)service)->name);
}

const struct service *service_summary_find(const struct service_summary *s, const char *name)
{
    return s->all.count ? bsearch(name, s->all.items, s->all.count, sizeof(struct service), by_name)
                        : NULL;
}

bool service_summary_knows_refusals(const struct service_summary *s)
{
    ARRAY_EACH (t, &s->topics) {
        if (!t->is_dropped && t->role == TOPIC_DEAD_LETTER && !*t->problem)
            return true;
    }
    return s->has_refusals;
}

const char *service_example(const struct service *v)
{
    if (v->state == GROUP_KEEPS_UP && v->refused_order)
        return v->refused_order;
    return v->oldest_order ? v->oldest_order : "";
}

const char *service_lag_doubt(const struct service *v)
{
    if (v->group.line_ms == 0 || v->group.is_denied || v->inferred.count > 0)
        return "its commits cannot be read";
    return v->may_owe_more ? "it has never committed in a partition that has older records" : NULL;
}

struct service_wait service_summary_wait(const struct service_summary *s, const char *service,
                                         const struct fact *record)
{
    const struct service *v = service_summary_find(s, service);
    struct service_wait wait = {0};

    for (size_t i = 0; v && i < v->partitions.count; i++) {
        const struct service_partition *p = &v->partitions.items[i];

        if (p->is_replaced || p->partition != record->log->partition ||
            strcmp(p->topic, record->log->topic->facts.name) != 0)
            continue;
        wait.is_beyond = group_commit_is_beyond(&p->commit);
        wait.is_excused = v->excuses_one && record->offset == p->commit.offset;
        wait.is_stuck = wait.is_beyond || (!wait.is_excused && p->state != GROUP_KEEPS_UP);
    }
    return wait;
}
