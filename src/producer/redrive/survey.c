#include "producer/redrive/survey.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/stop.h"

#define READ_MS 100

/* ---- who reads the topics? ---- */

static bool may_be_service(const struct survey *s, const struct cluster_group *g)
{
    if (g->state == CLUSTER_GROUP_EMPTY && !s->counts_empty_groups)
        return false;
    return !trace_settings_ignores(s->trace, g->name) && !strstr(g->name, "-watch-tracker-");
}

/* A new member has partitions before it has commits. */
static void add_group(const struct cluster_group *g, const struct trace_names *topics,
                      struct doubt_facts *out)
{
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
        rc |= groups[i].commits_answer == CLUSTER_NO_ANSWER;
    }
    arena_release(&arena);
    out->knows_readers |= rc == 0;
    return rc > 0 ? err_set(e, ERR_RUNTIME, "a broker has not answered") : rc;
}

/* ---- does the journal lack records? ---- */

static bool is_own_send(const struct message *m, const struct actions *actions)
{
    char place[DISMISSAL_PLACE_SIZE];

    dismissal_place(place, m->topic, m->partition, m->offset);
    return actions_sent_to(actions, place) != NULL;
}

/* The offsets alone do not tell, since the end of a transaction takes one, too. */
static bool has_record_from(const struct survey *s, const struct cluster_range *range,
                            int64_t offset, const struct actions *actions)
{
    const struct cluster *c = &s->cluster;
    int64_t deadline = clock_mono_ms(s->clock) + s->timeout_ms;
    bool has_news = true;

    c->start(c->self, range->topic, range->partition, offset);
    while (clock_mono_ms(s->clock) < deadline && stop_count() == 0) {
        struct message m;
        enum cluster_read got = c->read(c->self, &m, READ_MS, &(struct err){0});

        if (got == CLUSTER_READ_DOUBT) {
            c->start(c->self, range->topic, range->partition, offset);
        } else if (got == CLUSTER_READ_RECORD && is_own_send(&m, actions)) {
            offset = m.offset + 1;
        } else if (got != CLUSTER_READ_NOTHING) {
            has_news = got != CLUSTER_READ_END || m.offset < range->high;
            break;
        }
    }
    c->stop(c->self, range->topic, range->partition);
    return has_news;
}

static bool has_news_in(const struct survey *s, const struct cluster_range *range,
                        struct checkpoint *journaled, const struct actions *actions)
{
    int64_t next = checkpoint_find(journaled, range->topic, range->partition)->next;

    if (range->answer != CLUSTER_OK || next > range->high) /* the topic was recreated */
        return true;
    next = MAX(next, range->low);
    return next < range->high && has_record_from(s, range, next, actions);
}

bool survey_has_news(const struct survey *s, const struct trace_names *topics,
                     struct checkpoint *journaled, const struct actions *actions)
{
    const struct cluster *c = &s->cluster;
    ARRAY(struct cluster_range) ranges = {0};
    bool has_news = false;

    for (size_t i = 0; i < topics->count && !has_news; i++) {
        struct cluster_topic topic = {.name = topics->items[i]};

        c->find_topic(c->self, &topic, s->timeout_ms);
        has_news = topic.answer != CLUSTER_OK && topic.answer != CLUSTER_MISSING;
        for (int32_t p = 0; topic.answer == CLUSTER_OK && p < topic.partition_count; p++)
            *array_add(&ranges) = (struct cluster_range){.topic = topic.name, .partition = p};
    }
    if (!has_news && ranges.count > 0)
        c->read_ranges(c->self, ranges.items, ranges.count, s->timeout_ms);
    for (size_t i = 0; i < ranges.count && !has_news; i++)
        has_news = has_news_in(s, &ranges.items[i], journaled, actions);
    free(ranges.items);
    return has_news;
}
