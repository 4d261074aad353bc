#include "tracker/trace/topic_use.h"

#include <string.h>

/* Short enough for a number in JSON. */
static int64_t member_at(const struct cluster_group *a, size_t i)
{
    return (int64_t)(a->assigned_to[i] % (UINT64_C(1) << 53));
}

/* True if the member has a partition of the topic. 0 is any member, and NULL any topic. */
static bool is_assigned(const struct cluster_group *a, int64_t member, const char *topic)
{
    for (size_t i = 0; i < a->assigned_count; i++)
        if ((!member || member_at(a, i) == member) &&
            (!topic || strcmp(a->assigned[i].topic, topic) == 0))
            return true;
    return false;
}

static bool is_neighbour(const struct cluster_group *a, int64_t member, const char *topic)
{
    return member && is_assigned(a, member, NULL) && !is_assigned(a, member, topic);
}

static void note_neighbour(struct trace_neighbour *n, const char *topic,
                           const struct cluster_group *a, int64_t wall_ms)
{
    if (!is_neighbour(a, n->member, topic))
        *n = (struct trace_neighbour){0};
    for (size_t i = 0; i < a->assigned_count && !n->member; i++)
        if (strcmp(a->assigned[i].topic, topic) != 0 && is_neighbour(a, member_at(a, i), topic))
            *n = (struct trace_neighbour){member_at(a, i), wall_ms};
    if (wall_ms - n->since_ms >= DEPLOYMENT_MS)
        n->since_ms = 0;
}

/* The listeners of a Spring application share a group. If one of them hangs, Kafka removes it, and
 * its neighbours stay. A release that leaves a topic replaces them all. */
static bool has_lost_its_reader(const struct topic_use *use, const char *topic,
                                const struct cluster_group *a)
{
    return use->neighbour.since_ms == 0 && is_neighbour(a, use->neighbour.member, topic);
}

bool topic_use_note(struct topic_use *use, const char *topic, const struct cluster_group *asked,
                    bool has_members, int64_t wall_ms)
{
    const struct trace_neighbour before = use->neighbour;
    bool was_left = use->is_left;

    if (!has_members) {
        /* A service that is shutting down may leave one topic before the others. */
        use->is_left &= use->left_ms == 0 || wall_ms - use->left_ms >= DEPLOYMENT_MS;
    } else if (asked->members_answer == CLUSTER_OK && asked->assigned_count > 0) {
        bool is_read = is_assigned(asked, 0, topic);

        if (is_read)
            note_neighbour(&use->neighbour, topic, asked, wall_ms);
        use->is_left = !is_read && !use->has_committed && !has_lost_its_reader(use, topic, asked);
        use->has_committed = false;
    }
    use->is_left &= !use->has_committed; /* somebody reads it without being a member */
    if (use->is_left && !was_left)
        use->left_ms = wall_ms;
    return use->is_left != was_left || use->neighbour.member != before.member ||
           use->neighbour.since_ms != before.since_ms;
}
