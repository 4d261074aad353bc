#include "monitor/orders/service_summary.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

/* Different orders are counted in a set of at most so many, in as many passes as that takes. */
#define ORDERS_IN_A_PASS 500000

/* After so many commits just before the end, and none at the end, that is a habit. */
#define ONE_LESS_SURE 2

void service_summary_release(struct service_summary *s)
{
    for (size_t i = 0; i < s->count; i++)
        free(s->services[i].topics);
    free(s->services);
    free(s->refusals);
    *s = (struct service_summary){
        .now_ms = s->now_ms, .known_until_ms = s->known_until_ms, .forgotten = s->forgotten};
}

/* Returns the next log of the topics with orders that the service reads, or NULL. */
struct log_cursor {
    size_t topic, log;
};

static const struct known_log *next_log(const struct known_group *g, struct log_cursor *at)
{
    for (; at->topic < g->topic_count; at->topic++, at->log = 0) {
        const struct known_topic *topic = g->topics[at->topic].topic;

        if (topic->has_orders && topic->is_read && known_group_reads(g, topic) &&
            at->log < topic->log_count)
            return topic->logs[at->log++];
    }
    return NULL;
}

/* ---- the orders that wait ---- */

bool service_each_waiting(const struct service *service,
                          void (*visit)(void *self, const struct listed_record *r), void *self)
{
    const struct known_group *g = service->group;
    struct log_cursor at = {0};
    bool is_whole = true;

    for (const struct known_log *log; (log = next_log(g, &at));)
        is_whole &= record_list_each(&log->records, known_group_waits_from(g, log), visit, self);
    return is_whole;
}

struct order_set {
    uint64_t *slots; /* 0: free */
    size_t slot_count;
    uint64_t pass, passes;
    int64_t count;
};

/* A record without an id counts as an order of its own. */
static void add_order(void *self, const struct listed_record *r)
{
    struct order_set *set = self;
    size_t i = r->order / set->passes % set->slot_count;

    if (r->order % set->passes != set->pass)
        return;
    for (size_t tries = 0; r->order && tries < set->slot_count; tries++) {
        if (set->slots[i] == r->order)
            return;
        if (set->slots[i] == 0) {
            set->slots[i] = r->order;
            break;
        }
        i = i + 1 < set->slot_count ? i + 1 : 0;
    }
    set->count++;
}

static void count_orders(struct service *v)
{
    struct order_set set = {.passes = (uint64_t)v->waiting / ORDERS_IN_A_PASS + 1};

    set.slot_count = 2 * (size_t)v->waiting / set.passes + 1;
    set.slots = mem_alloc_array(set.slot_count, sizeof(*set.slots));
    for (; set.pass < set.passes; set.pass++) {
        memset(set.slots, 0, set.slot_count * sizeof(*set.slots));
        v->has_more_orders |= !service_each_waiting(v, add_order, &set);
    }
    v->waiting_orders = set.count;
    free(set.slots);
}

/* ---- does it keep up? ---- */

static bool is_at_an_end(const struct known_group *g)
{
    struct log_cursor at = {0};

    for (const struct known_log *log; (log = next_log(g, &at));) {
        int64_t commit = known_group_position(g, log)->commit.offset;

        if (!log->is_replaced && record_list_count(&log->records, 0, commit) > 0 &&
            record_list_count(&log->records, commit, INT64_MAX) == 0)
            return true;
    }
    return false;
}

/* Finds the oldest record that waits in a partition, without the one that may be excused. */
static bool find_oldest(const struct service *v, const struct known_log *log, bool excuses,
                        struct listed_record *r)
{
    int64_t from = known_group_waits_from(v->group, log);

    if (excuses && from == known_group_position(v->group, log)->commit.offset)
        from++;
    return record_list_first(&log->records, from, r);
}

enum group_state service_judge(const struct service *service, const struct known_log *log,
                               int64_t now_ms)
{
    const struct known_group *g = service->group;
    const struct group_position *p = known_group_position(g, log);
    const struct group_topic *topic = known_group_reads(g, log->topic);
    struct listed_record oldest;

    if (!topic || !find_oldest(service, log, service->commits_one_less, &oldest))
        return GROUP_KEEPS_UP;
    return group_pace_judge(&g->pace, group_position_waits_since(p, &oldest),
                            p->commit.offset >= 0 ? p->commit.since_ms : topic->first_seen_ms,
                            now_ms);
}

static void judge_log(struct service *v, const struct known_log *log, int64_t now_ms)
{
    enum group_state state = service_judge(v, log, now_ms);
    struct listed_record oldest;

    if (!log->is_replaced && group_commit_is_beyond(&known_group_position(v->group, log)->commit))
        v->beyond_log = v->beyond_log ? v->beyond_log : log;
    if (state == GROUP_KEEPS_UP || !find_oldest(v, log, v->commits_one_less, &oldest))
        return;
    v->state = MAX(v->state, state);
    if (v->stuck_partitions++ == 0 || oldest.time_ms < v->stuck_since_ms) {
        v->stuck_since_ms = oldest.time_ms;
        v->stuck_log = log;
    }
}

/* True if the service has committed a record that is younger than the one at which it is stuck. */
static bool has_passed_younger(const struct service *v, const struct known_log *log, int64_t now_ms)
{
    int64_t commit = known_group_position(v->group, log)->commit.offset;
    struct listed_record r;

    return commit > 0 && service_judge(v, log, now_ms) == GROUP_KEEPS_UP &&
           record_list_first(&log->records, commit - 1, &r) && r.offset < commit &&
           r.time_ms > v->stuck_since_ms;
}

/* A batch job that is between two runs is not behind: it has not committed lately. */
static bool is_behind(const struct service *v, const struct known_log *log, int64_t now_ms)
{
    const struct group_position *p = known_group_position(v->group, log);
    struct listed_record oldest;

    return v->state == GROUP_KEEPS_UP && !v->beyond_log &&
           now_ms - p->commit.since_ms < SERVICE_BEHIND_MS &&
           find_oldest(v, log, v->commits_one_less, &oldest) &&
           now_ms - group_position_waits_since(p, &oldest) > SERVICE_BEHIND_MS;
}

static void take_commits(struct service *v, int64_t now_ms)
{
    const struct known_group *g = v->group;
    struct log_cursor at = {0};

    v->knows_progress = v->topic_count > 0 && !g->is_denied;
    v->commits_one_less = group_pace_may_commit_one_less(&g->pace, is_at_an_end(g));
    v->excuses_one = v->commits_one_less && g->pace.before_end >= ONE_LESS_SURE;
    for (const struct known_log *log; (log = next_log(g, &at));) {
        struct listed_record oldest;

        v->waiting += record_list_count(&log->records, known_group_waits_from(g, log), INT64_MAX);
        v->missed += known_group_missed(g, log);
        v->missed_ms = MAX(v->missed_ms, known_group_position(g, log)->missed_ms);
        if (find_oldest(v, log, v->excuses_one, &oldest) &&
            (!v->oldest_waiting_ms || oldest.time_ms < v->oldest_waiting_ms)) {
            v->oldest_waiting_ms = oldest.time_ms;
            v->oldest_order = oldest.order;
        }
        judge_log(v, log, now_ms);
    }
    at = (struct log_cursor){0};
    for (const struct known_log *log; (log = next_log(g, &at));) {
        v->keeps_up_elsewhere |= v->stuck_log && has_passed_younger(v, log, now_ms);
        v->is_behind |= is_behind(v, log, now_ms);
    }
    if (v->waiting > 0)
        count_orders(v);
}

/* ---- its setbacks ---- */

/* The commit has counted the record in one state, and the setback overrules it. */
static void count_setback(struct service *v, const struct setback *setback)
{
    const struct known_copy *copy = setback->copy;
    enum service_state by_commit = SERVICE_UNKNOWN;

    if (setback->state != SERVICE_TAKEN && copy->original_log && copy->topic->is_read &&
        known_group_reads(v->group, copy->topic))
        by_commit = known_group_state(v->group, copy->original_log, &copy->original);
    v->waiting -= by_commit == SERVICE_WAITING;
    v->missed -= by_commit == SERVICE_MISSED;
    v->refused += setback->state == SERVICE_REFUSED;
    v->retrying += setback->state == SERVICE_RETRYING;
    v->missed += setback->state == SERVICE_MISSED;
    v->knows_refusals |= setback->dead_letter && setback->dead_letter->log->topic->is_read &&
                         !setback->dead_letter->log->topic->problem;
}

static int by_text(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static void take_cause(struct service *v, const struct setbacks *setbacks)
{
    const char **causes = mem_alloc_array((size_t)v->refused + 1, sizeof(*causes));
    size_t count = 0;

    for (const struct setback *s = setbacks->items; s < setbacks->items + setbacks->count; s++)
        if (s->owner == v->group && s->state == SERVICE_REFUSED)
            causes[count++] = s->copy->cause;
    qsort(causes, count, sizeof(*causes), by_text);
    for (size_t from = 0, to = 0; from < count; from = to) {
        while (to < count && strcmp(causes[to], causes[from]) == 0)
            to++;
        if ((int64_t)(to - from) > v->cause_count) {
            v->cause = causes[from];
            v->cause_count = (int64_t)(to - from);
        }
    }
    free(causes);
}

static void take_setbacks(struct service *v, const struct setbacks *setbacks)
{
    for (size_t i = 0; i < setbacks->count; i++)
        if (setbacks->items[i].owner == v->group)
            count_setback(v, &setbacks->items[i]);
    take_cause(v, setbacks);
    v->waiting_orders = MIN(v->waiting_orders, v->waiting);
    if (v->waiting == 0) {
        v->oldest_waiting_ms = 0;
        v->is_behind = false;
    }
}

/* An empty dead letter topic is that of the service only if nobody else could own it. */
static bool owns_topic(const struct known_group *g, const struct known_topic *dead_letters,
                       const struct topic_table *topics, const struct group_table *groups)
{
    const struct known_topic *source =
        dead_letters->source ? topic_table_find(topics, dead_letters->source) : NULL;

    if (!dead_letters->is_read || dead_letters->role != TOPIC_DEAD_LETTER || dead_letters->problem)
        return false;
    if (dead_letters->service || !source)
        return dead_letters->service && strcmp(dead_letters->service, g->name) == 0;
    for (size_t i = 0; i < groups->count; i++)
        if ((known_group_reads(groups->items[i], source) != NULL) != (groups->items[i] == g))
            return false;
    return true;
}

/* ---- all services ---- */

static void take_topics(struct service *v, const struct topic_table *topics,
                        const struct group_table *groups)
{
    v->topics = mem_alloc_array(v->group->topic_count + 1, sizeof(*v->topics));
    for (size_t i = 0; i < topics->count; i++) {
        const struct known_topic *topic = topics->items[i];

        if (topic->has_orders && topic->is_read && known_group_reads(v->group, topic))
            v->topics[v->topic_count++] = topic->name;
        v->knows_refusals |= owns_topic(v->group, topic, topics, groups);
    }
}

static bool has_setback(const struct known_group *g, const struct setbacks *setbacks)
{
    for (size_t i = 0; i < setbacks->count; i++)
        if (setbacks->items[i].owner == g)
            return true;
    return false;
}

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct service *)a)->name, ((const struct service *)b)->name);
}

static int latest_first(const void *a, const void *b)
{
    const struct known_copy *x = (*(const struct setback *const *)a)->dead_letter;
    const struct known_copy *y = (*(const struct setback *const *)b)->dead_letter;

    if (x->self.time_ms != y->self.time_ms)
        return COMPARE(y->self.time_ms, x->self.time_ms);
    if (x->log->topic != y->log->topic)
        return strcmp(x->log->topic->name, y->log->topic->name);
    return x->log->partition != y->log->partition ? COMPARE(x->log->partition, y->log->partition)
                                                  : COMPARE(y->self.offset, x->self.offset);
}

static void take_refusals(struct service_summary *s, const struct setbacks *setbacks)
{
    s->refusals = mem_alloc_array(setbacks->count + 1, sizeof(struct setback *));
    for (size_t i = 0; i < setbacks->count; i++) {
        const struct setback *setback = &setbacks->items[i];

        if (!setback->dead_letter || (setback->owner && setback->owner->is_ignored))
            continue;
        s->refusals[s->refusal_count++] = setback;
        s->refused += setback->state == SERVICE_REFUSED;
        s->refused_by_nobody += setback->state == SERVICE_REFUSED && !setback->owner;
    }
    qsort(s->refusals, s->refusal_count, sizeof(struct setback *), latest_first);
}

void service_summary_take(struct service_summary *s, const struct topic_table *topics,
                          const struct group_table *groups, const struct setbacks *setbacks)
{
    service_summary_release(s);
    s->topics = topics;
    s->groups = groups;
    s->setbacks = setbacks;
    s->services = mem_alloc_array(groups->count + 1, sizeof(*s->services));
    for (size_t i = 0; i < groups->count; i++) {
        const struct known_group *g = groups->items[i];
        struct service v = {.group = g, .name = g->name};

        take_topics(&v, topics, groups);
        if (g->is_ignored || (v.topic_count == 0 && !has_setback(g, setbacks))) {
            free(v.topics);
            continue;
        }
        take_commits(&v, s->known_until_ms);
        take_setbacks(&v, setbacks);
        s->services[s->count++] = v;
    }
    qsort(s->services, s->count, sizeof(*s->services), by_name);
    take_refusals(s, setbacks);
}

uint64_t service_summary_example(const struct service_summary *s, const struct service *service)
{
    for (size_t i = 0; service->state == GROUP_KEEPS_UP && i < s->refusal_count; i++) {
        const struct known_copy *copy = s->refusals[i]->copy;

        if (s->refusals[i]->owner == service->group && s->refusals[i]->state == SERVICE_REFUSED)
            return copy->original_log ? copy->original.order : copy->self.order;
    }
    return service->oldest_order;
}
