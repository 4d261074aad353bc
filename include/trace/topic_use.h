#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "port/cluster.h"

/* Does a group still read a topic? Kafka keeps its commits after a new release has left the topic,
 * so only the assignments of its members tell. Pure. */

/* Longer than old and new members overlap when a service is deployed. */
#define DEPLOYMENT_MS 600000

/* Begins zeroed, or with `is_left` of an earlier run. */
struct topic_use {
    bool is_left;
    bool has_committed; /* set by the caller when a commit on the topic has moved */

    int64_t left_ms; /* since when it is left; 0: since an earlier run */
    /* A member that read other topics while this one was read, and since when it had; 0: none. */
    uint64_t neighbour;
    int64_t neighbour_ms;
    bool is_neighbour_settled;
};

/* Takes what a round of the survey has found out about the group. `has_members` is false only if it
 * certainly has none. Returns true if `is_left` has changed. */
bool topic_use_note(struct topic_use *use, const char *topic, const struct cluster_group *asked,
                    bool has_members, int64_t now_ms);
