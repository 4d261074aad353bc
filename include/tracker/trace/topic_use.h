#pragma once

#include <stdint.h>

#include "port/cluster.h"
#include "record/lines/trace_line.h"

/* Does a group still read a topic? Kafka keeps its commits after a new release has left the topic,
 * so only the assignments of its members tell. Pure. */

/* Longer than old and new members overlap when a service is deployed. */
#define DEPLOYMENT_MS 600000

/* Begins zeroed, or with `is_left` and `neighbour` of an earlier run. */
struct topic_use {
    bool is_left;
    bool has_committed; /* set by the caller when a commit on the topic has moved */

    int64_t left_ms; /* since when it is left; 0: since an earlier run */
    struct trace_neighbour neighbour;
};

/* Takes what a round of the survey has found out about the group. `has_members` is false only if it
 * certainly has none. Returns true if `is_left` or `neighbour` has changed. */
bool topic_use_note(struct topic_use *use, const char *topic, const struct cluster_group *asked,
                    bool has_members, int64_t wall_ms);
