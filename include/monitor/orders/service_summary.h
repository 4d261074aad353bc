#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/setbacks.h"

/* The figures of each service of a trace. Counts are records unless they say otherwise, and a time
 * of 0 means none. Pure. */

#define SERVICE_BEHIND_MS INT64_C(900000) /* longer than even Flink takes between two commits */

struct service {
    const struct known_group *group;
    const char *name;
    const char **topics; /* those with orders that it reads, by name */
    size_t topic_count;

    bool knows_progress; /* its commits can be read; otherwise nothing counts as waiting */
    int64_t waiting;
    int64_t waiting_orders;
    bool has_more_orders; /* some records are too old to tell their orders */
    int64_t oldest_waiting_ms;
    uint64_t oldest_order; /* the hash of the id in that record */
    int64_t retrying;
    int64_t missed;
    int64_t missed_ms; /* when the trace saw the latest of them go */

    int64_t refused;     /* without those that were sent again */
    bool knows_refusals; /* it has a dead letter topic that the trace can read */
    const char *cause;   /* the most frequent one of its refusals; or NULL */
    int64_t cause_count;

    bool commits_one_less;             /* perhaps: one record in each partition raises no alarm */
    bool excuses_one;                  /* surely: that record does not count as the oldest either */
    enum group_state state;            /* the worst of its partitions */
    int64_t stuck_since_ms;            /* of the oldest record in those that do not keep up */
    int stuck_partitions;              /* how many these are, */
    const struct known_log *stuck_log; /* and the one that has that record */
    bool keeps_up_elsewhere;           /* it has committed in another partition since */
    bool is_behind; /* it is not stuck, but a record has waited for more than SERVICE_BEHIND_MS */
    const struct known_log *beyond_log; /* where its commit is beyond the end; or NULL */
};

struct service_summary {
    int64_t now_ms, known_until_ms; /* see services_take */
    struct service *services;       /* by name */
    size_t count;
    const struct setback **refusals; /* all setbacks with a dead letter, the latest first */
    size_t refusal_count;
    int64_t refused;           /* those that are still refused, */
    int64_t refused_by_nobody; /* and of them, those whose service is not known */
    int64_t forgotten;         /* dead letters for which there was no room */
    const struct topic_table *topics;
    const struct group_table *groups;
    const struct setbacks *setbacks;
};

/* Replaces the summary, except for its two times and `forgotten`, which the caller sets first. */
void service_summary_take(struct service_summary *s, const struct topic_table *topics,
                          const struct group_table *groups, const struct setbacks *setbacks);
void service_summary_release(struct service_summary *s);

/* Returns the hash of the order that shows best what is wrong with a service: the one that has
 * waited longest if it is stuck, else the latest that it has refused. 0 if there is none. */
uint64_t service_summary_example(const struct service_summary *s, const struct service *service);

/* Calls `visit` for each record that waits for the service. Returns false if some are forgotten. */
bool service_each_waiting(const struct service *service,
                          void (*visit)(void *self, const struct listed_record *r), void *self);

/* Judges one partition of a service. */
enum group_state service_judge(const struct service *service, const struct known_log *log,
                               int64_t now_ms);
