#include "monitor/orders/group_table.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"

static const struct group_position nowhere = {.commit = GROUP_COMMIT_NONE};

const char *service_state_name(enum service_state state)
{
    static const char *const names[] = {
        [SERVICE_RESENT] = "resent",     [SERVICE_REFUSED] = "refused",
        [SERVICE_RETRYING] = "retrying", [SERVICE_UNKNOWN] = "unknown",
        [SERVICE_MISSED] = "missed",     [SERVICE_WAITING] = "waiting",
        [SERVICE_TAKEN] = "taken",
    };

    return names[state];
}

void group_table_release(struct group_table *g)
{
    for (size_t i = 0; i < g->count; i++) {
        struct known_group *group = g->items[i];

        for (size_t k = 0; k < group->position_count; k++)
            free(group->positions[k].missed);
        free(group->positions);
        free(group->topics);
        free(group->name);
        free(group);
    }
    free(g->items);
    *g = (struct group_table){0};
}

struct known_group *group_table_get(struct group_table *g, const char *name)
{
    struct known_group *group;

    for (size_t i = 0; i < g->count; i++)
        if (strcmp(g->items[i]->name, name) == 0)
            return g->items[i];
    group = mem_alloc(sizeof(*group));
    group->name = mem_strdup(name);
    group->pace.members = -1;
    group->is_ignored = g->is_ignored && g->is_ignored(g->self, name);
    g->items = mem_realloc_array(g->items, g->count + 1, sizeof(struct known_group *));
    g->items[g->count++] = group;
    return group;
}

/* ---- what a line says ---- */

static struct group_topic *find_topic(const struct known_group *g, const struct known_topic *topic)
{
    for (size_t i = 0; i < g->topic_count; i++)
        if (g->topics[i].topic == topic)
            return &g->topics[i];
    return NULL;
}

static struct group_topic *get_topic(struct known_group *g, struct known_topic *topic)
{
    struct group_topic *found = find_topic(g, topic);

    if (found)
        return found;
    g->topics = mem_realloc_array(g->topics, g->topic_count + 1, sizeof(*g->topics));
    g->topics[g->topic_count] = (struct group_topic){.topic = topic, .first_seen_ms = INT64_MAX};
    return &g->topics[g->topic_count++];
}

static struct group_position *get_position(struct known_group *g, const struct known_log *log)
{
    if (log->number >= g->position_count)
        g->positions = mem_realloc_array(g->positions, log->number + 1, sizeof(*g->positions));
    while (log->number >= g->position_count)
        g->positions[g->position_count++] = nowhere;
    return &g->positions[log->number];
}

/* The range is kept, because the commit will jump over it when the group continues. */
static void add_missed(struct group_position *p, struct offset_range range)
{
    size_t from = 0;
    size_t to;

    while (from < p->missed_count && p->missed[from].to < range.from)
        from++;
    for (to = from; to < p->missed_count && p->missed[to].from <= range.to; to++) {
        range.from = MIN(range.from, p->missed[to].from);
        range.to = MAX(range.to, p->missed[to].to);
    }
    p->missed = mem_realloc_array(p->missed, p->missed_count + 1, sizeof(*p->missed));
    memmove(&p->missed[from + 1], &p->missed[to], (p->missed_count - to) * sizeof(*p->missed));
    p->missed[from] = range;
    p->missed_count += 1 - (to - from);
}

static void note_missed(struct group_position *p, const struct trace_position *now, int64_t at_ms)
{
    int64_t known = p->missed_count ? p->missed[p->missed_count - 1].to : -1;

    if (now->commit < 0 || now->commit >= now->first)
        return;
    if (p->commit.offset >= 0 && at_ms > p->commit.seen_ms && now->first > known)
        p->missed_ms = at_ms;
    add_missed(p, (struct offset_range){now->commit, now->first});
}

static void note_commit(struct group_position *p, const struct known_log *log,
                        const struct trace_position *now, struct group_look *look)
{
    struct group_commit *c = &p->commit;
    struct listed_record oldest;
    bool has_waited = c->offset >= 0 && now->commit > c->offset &&
                      record_list_first(&log->records, group_commit_waits_from(c), &oldest);

    group_commit_note(c, now->commit, now->end,
                      has_waited ? group_position_waits_since(p, &oldest) : -1, look);
}

static void add_topic(struct known_group *g, struct topic_table *topics,
                      const struct trace_group_topic *line, struct group_look *look)
{
    struct group_topic *t = get_topic(g, topic_table_get(topics, line->name));

    t->first_seen_ms = MIN(t->first_seen_ms, line->first_seen_ms);
    t->last_seen_ms = MAX(t->last_seen_ms, look->at_ms);
    for (size_t i = 0; i < line->partition_count; i++) {
        const struct trace_position *now = &line->partitions[i];
        struct known_log *log = topic_table_get_log(topics, t->topic, (int32_t)i, now->epoch);

        log->first = MAX(log->first, now->first);
        if (now->commit < 0)
            continue; /* the last one stays, also when Kafka has expired it */
        t->has_commit = true;
        note_missed(get_position(g, log), now, look->at_ms);
        note_commit(get_position(g, log), log, now, look);
    }
}

void group_table_add(struct group_table *g, struct topic_table *topics,
                     const struct trace_group *line)
{
    struct known_group *group = group_table_get(g, line->name);
    struct group_look look = {.at_ms = line->timestamp_ms, .members = line->members, .wait_ms = -1};

    if (group->is_ignored)
        return;
    for (size_t i = 0; i < line->topic_count; i++)
        add_topic(group, topics, &line->topics[i], &look);
    if (line->timestamp_ms < group->line_ms)
        return;
    group->line_ms = line->timestamp_ms;
    group->is_denied = line->is_denied;
    group_pace_note(&group->pace, &look);
}

void group_table_note_arrival(struct group_table *g, const struct known_log *log,
                              const struct journal_line *line)
{
    for (size_t i = 0; i < g->count; i++) {
        struct known_group *group = g->items[i];
        struct group_position *p;
        int64_t next;

        if (log->number >= group->position_count)
            continue;
        p = &group->positions[log->number];
        next = group_commit_waits_from(&p->commit);
        if (next < line->offset - line->skipped || next > line->offset)
            continue;
        p->arrived_offset = line->offset;
        p->arrived_ms = line->timestamp_ms;
    }
}

/* ---- what follows from it ---- */

int64_t group_position_waits_since(const struct group_position *p,
                                   const struct listed_record *oldest)
{
    return MAX(oldest->time_ms, oldest->offset == p->arrived_offset ? p->arrived_ms : 0);
}

const struct group_topic *known_group_reads(const struct known_group *g,
                                            const struct known_topic *topic)
{
    const struct group_topic *t = find_topic(g, topic);

    return t && (t->has_commit || t->last_seen_ms == g->line_ms) ? t : NULL;
}

const struct group_position *known_group_position(const struct known_group *g,
                                                  const struct known_log *log)
{
    return log->number < g->position_count ? &g->positions[log->number] : &nowhere;
}

/* Returns the first offset that the group has not committed. A group without a commit may have
 * begun at the end, so it owes only the records that came after the trace first saw it.
 * If the trace may not read the commits of a group, no record is known to be uncommitted. */
static int64_t owes_from(const struct known_group *g, const struct known_log *log)
{
    const struct group_position *p = known_group_position(g, log);
    const struct group_topic *t = find_topic(g, log->topic);
    struct listed_record r;
    int64_t low = 0;
    int64_t high = INT64_MAX;

    if (g->is_denied)
        return INT64_MAX;
    if (p->commit.offset >= 0 || group_commit_is_beyond(&p->commit))
        return MAX(p->commit.offset, 0);
    while (t && low < high) {
        int64_t middle = low + (high - low) / 2;

        if (record_list_first(&log->records, middle, &r) && r.time_ms < t->first_seen_ms)
            low = r.offset + 1;
        else
            high = middle;
    }
    return t ? low : INT64_MAX;
}

/* Returns the offset before which Kafka has no records of this log any more. */
static int64_t deleted_to(const struct known_log *log)
{
    return log->is_replaced ? INT64_MAX : log->first;
}

enum service_state known_group_state(const struct known_group *g, const struct known_log *log,
                                     const struct listed_record *r)
{
    const struct group_position *p = known_group_position(g, log);

    for (size_t i = 0; i < p->missed_count; i++)
        if (r->offset >= p->missed[i].from && r->offset < p->missed[i].to)
            return SERVICE_MISSED;
    if (r->offset < p->commit.offset)
        return SERVICE_TAKEN;
    if (!log->topic->is_read || r->offset < owes_from(g, log))
        return SERVICE_UNKNOWN;
    return r->offset < deleted_to(log) ? SERVICE_MISSED : SERVICE_WAITING;
}

int64_t known_group_waits_from(const struct known_group *g, const struct known_log *log)
{
    int64_t from = !log->topic->is_read ? INT64_MAX : owes_from(g, log);

    return MAX(from, deleted_to(log));
}

int64_t known_group_missed(const struct known_group *g, const struct known_log *log)
{
    const struct group_position *p = known_group_position(g, log);
    int64_t from = !log->topic->is_read ? INT64_MAX : owes_from(g, log);
    int64_t count = record_list_count(&log->records, from, deleted_to(log));

    for (size_t i = 0; i < p->missed_count; i++)
        count += record_list_count(&log->records, p->missed[i].from, MIN(p->missed[i].to, from));
    return count;
}
