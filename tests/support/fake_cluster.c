#include "support/fake_cluster.h"

#include <string.h>

#include "support/test.h"

/* ---- What tests do ---- */

struct fake_topic *fake_cluster_topic(struct fake_cluster *c, const char *name, int32_t partitions)
{
    assert_true(c->topic_count < FAKE_CLUSTER_TOPICS);
    assert_true(c->topic_count == 0 || strcmp(c->topics[c->topic_count - 1].name, name) < 0);
    c->topics[c->topic_count] = (struct fake_topic){.name = name, .partition_count = partitions};
    return &c->topics[c->topic_count++];
}

struct fake_group *fake_cluster_group(struct fake_cluster *c, const char *name)
{
    assert_true(c->group_count < FAKE_CLUSTER_GROUPS);
    c->groups[c->group_count] = (struct fake_group){.name = name};
    return &c->groups[c->group_count++];
}

struct message *fake_cluster_send(struct fake_cluster *c, struct fake_topic *t, int32_t partition,
                                  const char *value)
{
    struct fake_records *p = &t->partitions[partition];

    assert_true(p->high < FAKE_CLUSTER_OFFSETS);
    p->records[p->high] = (struct message){.topic = t->name,
                                           .partition = partition,
                                           .offset = p->high,
                                           .timestamp_ms = ++c->timestamp_ms,
                                           .value = value,
                                           .value_len = value ? strlen(value) : 0};
    return &p->records[p->high++];
}

void fake_cluster_recreate(struct fake_topic *t)
{
    struct fake_records *p = &t->partitions[0];

    memset(p->records, 0, sizeof(p->records));
    p->low = p->high = 0;
    p->is_in_doubt = true;
}

/* ---- Questions ---- */

static struct fake_topic *topic_named(struct fake_cluster *c, const char *name)
{
    for (size_t i = 0; i < c->topic_count; i++)
        if (strcmp(c->topics[i].name, name) == 0)
            return &c->topics[i];
    return NULL;
}

static int list_topics(void *self, struct arena *arena, struct cluster_topic **topics,
                       size_t *count, int, struct err *e)
{
    const struct fake_cluster *c = self;

    if (c->is_down)
        return err_set(e, ERR_RUNTIME, "down");
    *topics = arena_alloc(arena, FAKE_CLUSTER_TOPICS * sizeof(**topics));
    *count = 0;
    for (const struct fake_topic *t = c->topics; t < c->topics + c->topic_count; t++)
        if (t->partition_count > 0 && !t->is_hidden)
            (*topics)[(*count)++] = (struct cluster_topic){t->name, CLUSTER_OK, t->partition_count};
    return 0;
}

static void find_topic(void *self, struct cluster_topic *topic, int)
{
    const struct fake_topic *t = topic_named(self, topic->name);

    topic->partition_count = t && !t->is_hidden ? t->partition_count : 0;
    topic->answer = topic->partition_count > 0 ? CLUSTER_OK : CLUSTER_MISSING;
    if (t && t->is_hidden)
        topic->answer = CLUSTER_DENIED;
}

static void read_ranges(void *self, struct cluster_range *ranges, size_t count, int)
{
    struct fake_cluster *c = self;

    for (struct cluster_range *r = ranges; r < ranges + count; r++) {
        const struct fake_topic *t = topic_named(c, r->topic);
        bool is_known = !c->is_down && r->partition < t->partition_count;

        r->answer = is_known ? CLUSTER_OK : CLUSTER_NO_ANSWER;
        r->low = is_known ? t->partitions[r->partition].low : -1;
        r->high = is_known ? t->partitions[r->partition].high : -1;
    }
}

static int list_groups(void *self, struct arena *arena, struct cluster_group **groups,
                       size_t *count, int, struct err *e)
{
    const struct fake_cluster *c = self;

    if (c->is_down)
        return err_set(e, ERR_RUNTIME, "down");
    *groups = arena_alloc(arena, FAKE_CLUSTER_GROUPS * sizeof(**groups));
    *count = 0;
    for (const struct fake_group *g = c->groups; g < c->groups + c->group_count; g++)
        if (!g->is_unlisted && !g->is_denied)
            (*groups)[(*count)++] = (struct cluster_group){
                .name = g->name,
                .state = g->member_count > 0 ? CLUSTER_GROUP_ACTIVE : CLUSTER_GROUP_EMPTY};
    return 0;
}

static struct fake_group *group_named(struct fake_cluster *c, const char *name)
{
    for (size_t i = 0; i < c->group_count; i++)
        if (strcmp(c->groups[i].name, name) == 0)
            return &c->groups[i];
    fail_msg("asked for the group %s", name);
    return NULL;
}

static enum cluster_answer answer_about(const struct fake_cluster *c, const struct fake_group *g)
{
    if (c->is_down || g->is_silent)
        return CLUSTER_NO_ANSWER;
    return g->is_denied ? CLUSTER_DENIED : CLUSTER_OK;
}

static size_t list_places(struct cluster_place one, struct cluster_place other, struct arena *arena,
                          const struct cluster_place **out)
{
    struct cluster_place *places = arena_alloc(arena, 2 * sizeof(*places));

    places[0] = one.topic ? one : other;
    places[1] = other;
    *out = places;
    return (size_t)(one.topic != NULL) + (other.topic != NULL);
}

static void read_commits(void *self, struct arena *arena, struct cluster_group *groups,
                         size_t count, int)
{
    struct fake_cluster *c = self;

    for (struct cluster_group *a = groups; a < groups + count; a++) {
        struct fake_group *g = group_named(c, a->name);

        g->questions++;
        a->commits_answer = answer_about(c, g);
        a->commit_count = a->commits_answer == CLUSTER_OK
                              ? list_places(g->commit, g->other_commit, arena, &a->commits)
                              : 0;
    }
    if (c->after_commits)
        c->after_commits(c);
}

static void read_members(void *self, struct arena *arena, struct cluster_group *groups,
                         size_t count, int)
{
    for (struct cluster_group *a = groups; a < groups + count; a++) {
        const struct fake_group *g = group_named(self, a->name);
        uint64_t *members = arena_alloc(arena, 2 * sizeof(*members));

        a->members_answer = answer_about(self, g);
        a->member_count = g->hides_members ? 0 : g->member_count;
        a->assigned_count = a->members_answer == CLUSTER_OK
                                ? list_places(g->assigned, g->other_assigned, arena, &a->assigned)
                                : 0;
        members[0] = g->assigned.topic ? 1 : g->other_member;
        members[1] = g->other_member;
        a->assigned_to = members;
    }
}

/* ---- Reading ---- */

static void start(void *self, const char *topic, int32_t partition, int64_t offset)
{
    struct fake_records *p = &topic_named(self, topic)->partitions[partition];

    assert_true(offset >= 0);
    p->is_started = true;
    p->position = offset;
    p->is_end_reported = p->is_in_doubt = false;
}

static void stop(void *self, const char *topic, int32_t partition)
{
    topic_named(self, topic)->partitions[partition].is_started = false;
}

static enum cluster_read read_partition(const struct fake_topic *t, struct fake_records *p,
                                        struct message *m)
{
    int64_t end = p->open_from > 0 ? p->open_from : p->high;

    if (m->partition >= t->partition_count)
        return CLUSTER_READ_MISSING;
    if (t->is_denied)
        return CLUSTER_READ_DENIED;
    if (p->position < p->low || p->position > p->high)
        return CLUSTER_READ_OUT_OF_RANGE;
    for (; p->position < end && !p->records[p->position].topic; p->position++)
        p->is_end_reported = false;
    if (p->position < end) {
        p->is_end_reported = false;
        *m = p->records[p->position++];
        return p->is_in_doubt ? CLUSTER_READ_DOUBT : CLUSTER_READ_RECORD;
    }
    if (p->is_end_reported)
        return CLUSTER_READ_NOTHING;
    p->is_end_reported = true;
    m->offset = end;
    return CLUSTER_READ_END;
}

static enum cluster_read read_next(void *self, struct message *m, int, struct err *)
{
    struct fake_cluster *c = self;

    for (struct fake_topic *t = c->topics; t < c->topics + c->topic_count && !c->is_down; t++) {
        for (int32_t i = 0; i < FAKE_CLUSTER_PARTITIONS; i++) {
            struct fake_records *p = &t->partitions[i];
            enum cluster_read result;

            *m = (struct message){.topic = t->name, .partition = i};
            result = p->is_started ? read_partition(t, p, m) : CLUSTER_READ_NOTHING;
            if (result == CLUSTER_READ_NOTHING)
                continue;
            p->is_started = result == CLUSTER_READ_RECORD || result == CLUSTER_READ_END;
            return result;
        }
    }
    return CLUSTER_READ_NOTHING;
}

struct cluster fake_cluster_port(struct fake_cluster *c)
{
    return (struct cluster){
        .self = c,
        .list_topics = list_topics,
        .find_topic = find_topic,
        .read_ranges = read_ranges,
        .list_groups = list_groups,
        .read_commits = read_commits,
        .read_members = read_members,
        .start = start,
        .stop = stop,
        .read = read_next,
    };
}
