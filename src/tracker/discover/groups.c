/* Who reads the topics with orders, and who has long stopped doing so. */

#include "text/plural.h"
#include "tracker/discover/stages.h"
#include "tracker/discover/windows.h"

#define STALE_MS INT64_C(86400000)

static void note_time(void *ctx, struct found_topic *, const struct message *m)
{
    int64_t *newest_ms = ctx;

    *newest_ms = m->timestamp_ms > *newest_ms ? m->timestamp_ms : *newest_ms;
}

/* Compares the newest record of the topics with the newest of those at the group's commits. A group
 * that is stuck on one partition and reads the others is not behind in this sense. */
static int measure_behind(const struct discover_options *o, const struct discovery *d,
                          struct found_group *g, struct err *e)
{
    const struct cluster_place *commits = g->group->commits;
    struct windows w = {0};
    int64_t newest_ms = 0, record_ms = 0;

    for (const struct cluster_place *c = commits; c < commits + g->group->commit_count; c++) {
        struct found_topic *t = discovery_find_topic(d, c->topic);
        const struct cluster_range *range;
        int64_t from;

        if (!t || !t->is_traced || t->role != TOPIC_ORDERS ||
            (size_t)c->partition >= t->partition_count)
            continue;
        range = &t->ranges[c->partition];
        from = cluster_place_position(c);
        from = from < range->high ? from : range->high - 1;
        from = from > range->low ? from : range->low;
        if (from < range->high) /* the first offset may be the marker of a transaction */
            windows_add(&w, (struct window){t, c->partition, from, from + 2});
        for (size_t i = 0; i < t->sample.count; i++)
            if (t->sample.records[i].time_ms > newest_ms)
                newest_ms = t->sample.records[i].time_ms;
    }
    if (windows_read(&w, o, NULL, note_time, &record_ms, e) < 0)
        return -1;
    if (record_ms > 0 && newest_ms - record_ms > STALE_MS)
        g->behind_ms = newest_ms - record_ms;
    return 0;
}

int discovery_list_groups(const struct discover_options *o, struct discovery *d, struct err *e)
{
    const struct cluster *c = o->cluster;
    struct cluster_group *listed;
    int rc = c->list_groups(c->self, &d->arena, &listed, &d->group_count, DISCOVERY_TIMEOUT_MS, e);

    if (rc < 0)
        return -1;
    d->lacks_groups = rc > 0;
    discovery_say(o, "asking %zu group%s for their commits", d->group_count,
                  PLURAL_S(d->group_count));
    c->read_commits(c->self, &d->arena, listed, d->group_count, DISCOVERY_TIMEOUT_MS);
    c->read_members(c->self, &d->arena, listed, d->group_count, DISCOVERY_TIMEOUT_MS);
    d->groups = discovery_make_array(d, d->group_count, sizeof(*d->groups));
    for (size_t i = 0; i < d->group_count; i++) {
        d->groups[i].group = &listed[i];
        if (listed[i].state == CLUSTER_GROUP_EMPTY && discovery_is_service(d, &d->groups[i]) &&
            measure_behind(o, d, &d->groups[i], e) < 0)
            return -1;
    }
    return 0;
}
