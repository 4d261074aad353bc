#pragma once

#include "kafka/onlooker/cluster_questions.h"
#include "port/action_topic.h"

/* Asks the coordinator of a consumer group for its members, so any other broker may be down. */

/* Begins zeroed. It has a client of its own, which is replaced when a question gets no answer. */
struct group_members_asker {
    struct cluster_questions questions;
    int unanswered; /* questions in a row */
};

/* Blocks for some seconds at most. Returns 0, or -1 with `e` unless the list is certainly
 * complete. */
int group_members_list(struct group_members_asker *a, const struct config *cfg, const char *group,
                       struct group_members *out, struct err *e);

void group_members_release(struct group_members_asker *a);
