#pragma once

#include <stddef.h>
#include <stdint.h>

#include "story/fact.h"

/* The figures of each service of a trace: a consumer group that reads a topic with orders. The
 * store counts, and service_summary_judge says whether the service keeps up. Counts are records
 * unless they say otherwise, and a time of 0 means none. Pure. */

#define SERVICE_BEHIND_MS INT64_C(900000) /* longer than even Flink takes between two commits */

struct waiting_record {
    int64_t offset;
    int64_t time_ms; /* of the Kafka record; 0: there is no such record */
    /* Since when it has been there. That may be long after its own time: Kafka Streams and mirrors
     * pass on the time of their input. */
    int64_t since_ms;
    const char *order; /* "" if it has no id */
};

/* A service in one partition. */
struct service_partition {
    const char *topic;
    int32_t partition, epoch;
    bool is_replaced;
    struct group_commit commit;
    int64_t first_seen_ms; /* of the service at this topic */
    int64_t waiting;
    int64_t deferred; /* records below `commit`, which is then the position of a tracker */
    struct waiting_record oldest[2];
    bool has_passed;   /* a record is before the commit */
    int64_t passed_ms; /* the time of the record right before the commit */

    enum group_state state; /* set by service_summary_judge */
};

/* What a group has not read of the topics that it has left. It raises no alarm, but it is shown,
 * because the trace may be wrong about the group. */
struct service_unread {
    int64_t count;    /* in offsets, as Kafka counts a lag */
    int64_t since_ms; /* since when the trace has seen the newest of these commits */
};

struct service {
    const char *name;
    struct group_facts group;
    ARRAY(const char *) topics;   /* those with orders that it reads, by name */
    ARRAY(const char *) left;     /* those that it no longer reads, by name */
    ARRAY(const char *) inferred; /* those that only its dead letters show, as of a share group */
    ARRAY(struct service_partition) partitions;
    struct service_unread unread;

    int64_t waiting;        /* with the offsets on its internal topics, */
    int64_t waiting_orders; /* whose orders are not known */
    bool may_owe_more; /* a partition has no commit, and records from before the trace saw it */
    int64_t retrying;
    int64_t missed;
    int64_t missed_ms; /* when the trace saw the latest of them go */

    int64_t refused;     /* its open refusals, */
    int64_t sent_again;  /* and those of them whose record is on its topic again */
    bool knows_refusals; /* it has a dead letter topic that the trace can read */
    const char *cause;   /* the most frequent one of its open refusals; or NULL */
    const char *example; /* the wording of the latest refusal with that cause */
    int64_t cause_count;
    const char *refused_order; /* of the latest one; or NULL */

    /* Set by service_summary_judge. */
    bool knows_progress; /* its commits can be read; otherwise nothing counts as waiting */
    bool knows_lag;      /* and `waiting` is all that waits */
    bool is_commit_late; /* a record waits longer than usual, if not long enough for an alarm */
    int64_t oldest_waiting_ms;
    const char *oldest_order; /* or NULL */
    bool commits_one_less;    /* perhaps: one record in each partition raises no alarm */
    bool excuses_one;         /* surely: that record does not count as the oldest either */
    enum group_state state;   /* the worst of its partitions */
    int64_t stuck_since_ms;   /* of the oldest record in those that do not keep up */
    int stuck_partitions;     /* how many these are, */
    const struct service_partition *stuck; /* and the one that has that record */
    bool is_stuck_inside;                  /* the worst of them is one of its internal topics */
    bool keeps_up_elsewhere;               /* it has committed in another partition since */
    bool is_behind; /* it is not stuck, but a record has waited for more than SERVICE_BEHIND_MS */
    const struct service_partition *beyond; /* where its commit is beyond the end; or NULL */
};

/* A group that was a service. If `group.end` is GROUP_END_NONE, it has left all traced topics. */
struct former_service {
    const char *name;
    struct group_facts group;
    struct service_unread unread;
};

/* A group that has refused records of a topic, and so reads it. */
struct topic_refuser {
    const char *group, *topic;
    bool is_tracker;     /* our trackers have written such dead letters */
    bool is_share_group; /* or like one: only its dead letters show that it reads the topic */
};

/* It owns all that it points to. A zeroed struct is empty. */
struct service_summary {
    bool is_complete;                    /* as completeness_is_whole says */
    ARRAY(struct service) all;           /* by name */
    ARRAY(struct former_service) former; /* by name; in `all` too while refusals are open */
    ARRAY(struct topic_facts) topics;    /* of the trace, by name */
    ARRAY(struct topic_refuser) refusers;
    ARRAY(const char *) journaled; /* the groups whose own journal is read beside the trace's */
    int64_t listed_ms;             /* of the newest list of topics; 0: there was none */
    int64_t groups_ms;             /* of the newest line about a group; 0: there was none */
    bool has_refusals;             /* also closed ones */
    int64_t refused;               /* the open ones, */
    int64_t refused_by_nobody;     /* and of them, those whose service is not known */
    int64_t known_until_ms;        /* see service_summary_judge */
    struct arena arena;
};

void service_summary_release(struct service_summary *s);

/* `known_until_ms` is the present, or the time at which the trace stopped seeing the groups. */
void service_summary_judge(struct service_summary *s, int64_t known_until_ms);

/* Returns the service, or NULL. */
const struct service *service_summary_find(const struct service_summary *s, const char *name);

/* True if the trace reads a dead letter topic, or has done so. */
bool service_summary_knows_refusals(const struct service_summary *s);

/* Returns the id of the order that shows best what is wrong with a service: the one that has waited
 * longest if it is stuck, else the latest that it has refused. Returns "" if there is none. */
const char *service_example(const struct service *v);

/* Returns a clause that says why more may wait for the service than is counted, or NULL. */
const char *service_lag_doubt(const struct service *v);

/* Why a record waits for a service. */
struct service_wait {
    bool is_stuck;   /* the service does not keep up in the record's partition */
    bool is_beyond;  /* because its commit is beyond the end */
    bool is_excused; /* the service commits one offset less than it should, so it has the record */
};
struct service_wait service_summary_wait(const struct service_summary *s, const char *service,
                                         const struct fact *record);
