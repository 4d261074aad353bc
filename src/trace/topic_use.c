#include "trace/topic_use.h"

#include <string.h>

/* True if the member has a partition of the topic. 0 is any member, and NULL any topic. */
static bool is_assigned(const struct cluster_group *a, uint64_t member, const char *topic)
{
    for (size_t i = 0; i < a->assigned_count; i++)
        if ((!member || a->assigned_to[i] == member) &&
            (!topic || strcmp(a->assigned[i].topic, topic) == 0))
            return true;
    return false;
}

static bool is_neighbour(const struct cluster_group *a, uint64_t member, const char *topic)
{
    return member && is_assigned(a, member, NULL) && !is_assigned(a, member, topic);
}

static void note_neighbour(struct topic_use *use, const char *topic, const struct cluster_group *a,
                           int64_t now_ms)
{
    if (!is_neighbour(a, use->neighbour, topic)) {
        use->neighbour = 0;
        use->neighbour_ms = now_ms;
    }
    for (size_t i = 0; i < a->assigned_count && !use->neighbour; i++)
        if (strcmp(a->assigned[i].topic, topic) != 0 && is_neighbour(a, a->assigned_to[i], topic))
            use->neighbour = a->assigned_to[i];
    use->is_neighbour_settled = now_ms - use->neighbour_ms >= DEPLOYMENT_MS;
}

/* The listeners of a Spring application share a group. If one of them hangs, Kafka removes it, and
 * its neighbours stay. A release that leaves a topic replaces them all. */
static bool has_lost_its_reader(const struct topic_use *use, const char *topic,
                                const struct cluster_group *a)
{
    return use->is_neighbour_settled && is_neighbour(a, use->neighbour, topic);
}

bool topic_use_note(struct topic_use *use, const char *topic, const struct cluster_group *asked,
                    bool has_members, int64_t now_ms)
{
    bool was_left = use->is_left;

    if (!has_members) {
        /* A service that is shutting down may leave one topic before the others. */
        use->is_left &= use->left_ms == 0 || now_ms - use->left_ms >= DEPLOYMENT_MS;
    } else if (asked->members_answer == CLUSTER_OK && asked->assigned_count > 0) {
        bool is_read = is_assigned(asked, 0, topic);

        if (is_read)
            note_neighbour(use, topic, asked, now_ms);
        use->is_left = !is_read && !use->has_committed && !has_lost_its_reader(use, topic, asked);
        use->has_committed = false;
    }
    use->is_left &= !use->has_committed; /* somebody reads it without being a member */
    if (use->is_left && !was_left)
        use->left_ms = now_ms;
    return use->is_left != was_left;
}
