#include "producer/redrive/survey.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/stop.h"

#define READ_MS 100
#define OPEN_MS 3000 /* a healthy producer ends its transaction sooner */

/* ---- who reads the topics? ---- */

static bool may_be_service(const struct survey *s, const struct cluster_group *g)
{
    if (g->state == CLUSTER_GROUP_EMPTY && !s->counts_empty_groups)
        return false;
    return !trace_settings_ignores(s->trace, g->name);
}

static bool has_only_simulated(const struct cluster_group *g)
{
    for (size_t i = 0; i < g->commit_count; i++)
        if (!g->commits[i].is_simulated)
            return false;
    return g->commit_count > 0;
}

/* A new member has partitions before it has commits. */
static void add_group(const struct cluster_group *g, const struct trace_names *topics,
                      struct doubt_facts *out)
{
    if (has_only_simulated(g))
        return;
    for (size_t i = 0; i < g->commit_count; i++)
        if (g->commits[i].offset >= 0 && trace_names_has(topics, g->commits[i].topic))
            doubt_facts_add_reader(out, g->commits[i].topic, g->name);
    for (size_t i = 0; i < g->assigned_count; i++)
        if (trace_names_has(topics, g->assigned[i].topic))
            doubt_facts_add_reader(out, g->assigned[i].topic, g->name);
}

int survey_readers(const struct survey *s, const struct trace_names *topics,
                   struct doubt_facts *out, struct err *e)
{
    const struct cluster *c = &s->cluster;
    struct arena arena = {0};
    struct cluster_group *groups = NULL;
    size_t listed = 0, count = 0;
    int rc = c->list_groups(c->self, &arena, &groups, &listed, s->timeout_ms, e);

    for (size_t i = 0; rc >= 0 && i < listed; i++)
        if (may_be_service(s, &groups[i]))
            groups[count++] = groups[i];
    if (count > 0) {
        c->read_commits(c->self, &arena, groups, count, s->timeout_ms);
        c->read_members(c->self, &arena, groups, count, s->timeout_ms);
    }
    for (size_t i = 0; i < count; i++) {
        add_group(&groups[i], topics, out);
        if (groups[i].commits_answer == CLUSTER_NO_ANSWER)
            rc = 1; /* as list_groups says that */
    }
    arena_release(&arena);
    out->knows_readers |= rc == 0;
    return rc > 0 ? err_set(e, ERR_RUNTIME, "a broker has not answered") : rc;
}

/* ---- does the journal lack records? ---- */

/* `low` of a range is the next offset to read. Its answer is CLUSTER_NO_ANSWER while the reading
 * waits at an open transaction. */
struct unread {
    struct cluster_range *items;
    size_t count, capacity;
    struct err gap; /* why Kafka has not said all */
    const struct news_query *query;
};

static void note_gap(struct unread *u, const char *topic, int32_t partition, bool is_denied)
{
    u->query->note_unread(u->query->ctx, topic, partition);
    err_set(&u->gap, ERR_RUNTIME, "topic %s: %s", topic,
            is_denied ? "no READ permission"
                      : "it cannot be read from the journal's position to its end");
}

static void list_partitions(const struct survey *s, const struct trace_names *topics,
                            struct unread *out)
{
    const struct cluster *c = &s->cluster;

    ARRAY_EACH (name, topics) {
        struct cluster_topic topic = {.name = *name};

        c->find_topic(c->self, &topic, s->timeout_ms);
        if (topic.answer != CLUSTER_OK && topic.answer != CLUSTER_MISSING)
            note_gap(out, *name, -1, topic.answer == CLUSTER_DENIED);
        for (int32_t p = 0; topic.answer == CLUSTER_OK && p < topic.partition_count; p++)
            *array_add(out) = (struct cluster_range){.topic = topic.name, .partition = p};
    }
    if (out->count > 0)
        c->read_ranges(c->self, out->items, out->count, s->timeout_ms);
}

static void keep_unread(struct unread *u, struct checkpoint *journaled)
{
    size_t kept = 0;

    ARRAY_EACH (range, u) {
        int64_t next = checkpoint_find(journaled, range->topic, range->partition)->next;

        range->low = MAX(range->low, next);
        if (range->answer != CLUSTER_OK || next > range->high) /* the topic was recreated */
            note_gap(u, range->topic, range->partition, range->answer == CLUSTER_DENIED);
        else if (range->low < range->high)
            u->items[kept++] = *range;
    }
    u->count = kept;
}

static void advance(const struct cluster *c, struct unread *u, struct cluster_range *range,
                    enum cluster_read got, int64_t offset)
{
    if (got == CLUSTER_READ_DOUBT) {
        c->start(c->self, range->topic, range->partition, range->low);
        return;
    }
    if (got == CLUSTER_READ_RECORD && offset + 1 < range->high) {
        range->low = offset + 1;
        range->answer = CLUSTER_OK;
        return;
    }
    if (got == CLUSTER_READ_END && offset < range->high) {
        range->answer = CLUSTER_NO_ANSWER;
        return;
    }
    if (got != CLUSTER_READ_RECORD && got != CLUSTER_READ_END)
        note_gap(u, range->topic, range->partition, got == CLUSTER_READ_DENIED);
    c->stop(c->self, range->topic, range->partition);
    *range = u->items[--u->count];
}

static struct cluster_range *range_of(const struct unread *u, const struct message *m)
{
    ARRAY_EACH (range, u) {
        if (range->partition == m->partition && strcmp(range->topic, m->topic) == 0)
            return range;
    }
    return NULL;
}

static bool waits_only_for_transactions(const struct unread *u)
{
    ARRAY_EACH (range, u) {
        if (range->answer == CLUSTER_OK)
            return false;
    }
    return true;
}

static void read_ranges(const struct survey *s, struct unread *u, int64_t deadline)
{
    const struct cluster *c = &s->cluster;
    int64_t busy_ms = 0; /* when a partition last had something to read */

    while (u->count > 0 && stop_count() == 0) {
        int64_t now_ms = clock_mono_ms(s->clock);
        struct cluster_range *range;
        enum cluster_read got;
        struct message m;
        struct err why;

        if (!waits_only_for_transactions(u))
            busy_ms = now_ms;
        if (now_ms >= MIN(deadline, busy_ms + OPEN_MS))
            break;
        got = c->read(c->self, &m, READ_MS, &why);
        range = got == CLUSTER_READ_NOTHING ? NULL : range_of(u, &m);
        if (!range)
            continue;
        if (got == CLUSTER_READ_RECORD)
            u->query->take(u->query->ctx, &m);
        advance(c, u, range, got, m.offset);
        if (got == CLUSTER_READ_DAMAGED)
            u->gap = why;
    }
}

static void note_unfinished(const struct survey *s, struct unread *u)
{
    ARRAY_EACH (range, u)
        u->query->note_unread(u->query->ctx, range->topic, range->partition);
    if (waits_only_for_transactions(u))
        err_set(&u->gap, ERR_RUNTIME, "topic %s: a transaction is open in partition %d",
                u->items->topic, (int)u->items->partition);
    else
        err_set(&u->gap, ERR_RUNTIME, "the reading has not ended within --timeout-ms %d",
                s->timeout_ms);
}

/* The offsets alone do not tell, since the end of a transaction takes one, too. */
int survey_read_news(const struct survey *s, const struct news_query *q, struct err *e)
{
    const struct cluster *c = &s->cluster;
    int64_t deadline = clock_mono_ms(s->clock) + s->timeout_ms;
    struct unread unread = {.query = q};

    list_partitions(s, q->topics, &unread);
    keep_unread(&unread, q->journaled);
    ARRAY_EACH (range, &unread)
        c->start(c->self, range->topic, range->partition, range->low);
    read_ranges(s, &unread, deadline);
    if (unread.count > 0)
        note_unfinished(s, &unread);
    ARRAY_EACH (range, &unread)
        c->stop(c->self, range->topic, range->partition);
    free(unread.items);
    *e = unread.gap;
    return e->kind == ERR_NONE ? 0 : -1;
}
