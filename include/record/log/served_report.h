#pragma once

#include <stdint.h>

#include "base/json_writer.h"
#include "base/strbuf.h"

/* Whether all partitions of the topic are served, and if not, why. tracker/consume/report/serving.h
 * decides that. These are the members `served`, `has_colleague` and `unserved` of tracker.metrics,
 * and their words for the terminal and the alarm. Pure. */

struct cJSON;

/* The most important one last. */
enum unserved_cause {
    UNSERVED_NONE,
    UNSERVED_ONLY_RETRIED, /* by a colleague, which commits, but finishes nothing */
    UNSERVED_BY_COLLEAGUE,
    UNSERVED_BY_UNKNOWN,
    UNSERVED_NO_ANSWER,
    UNSERVED_TOPIC_UNKNOWN, /* this tracker has never seen it */
    UNSERVED_BY_STRANGER,
    UNSERVED_BY_NOBODY,
    UNSERVED_BY_US,
    UNSERVED_DAMAGED, /* this tracker waits at a damaged batch */
    UNSERVED_SKIPPED, /* by a stranger's commit */
    UNSERVED_TOPIC_GONE,
    UNSERVED_JOIN_DENIED,
    UNSERVED_READ_DENIED,
};
#define UNSERVED_CAUSES (UNSERVED_READ_DENIED + 1)

#define UNSERVED_LISTED      64
#define UNSERVED_MEMBER_SIZE 120

struct unserved_partition {
    int32_t partition;
    int64_t offset; /* the first one that no tracker is known to have taken; -1: unknown */
    int64_t to;     /* with UNSERVED_DAMAGED, the offsets [offset, to) are damaged; 0: unknown */
};

/* The partitions with the most important cause. A denial is about no single partition. */
struct unserved {
    enum unserved_cause cause;
    int64_t since_ms; /* wall clock */
    int64_t records;  /* that wait, or with UNSERVED_SKIPPED, that were skipped */
    int64_t partition_count;
    struct unserved_partition partitions[UNSERVED_LISTED];
    int listed;
    char member[UNSERVED_MEMBER_SIZE]; /* who holds the first one: "kcat on 10.0.0.5", or "" */
    char error[240];                   /* Kafka's last one, or "" */
    char command[800];                 /* moves the group past the first damaged batch, or "" */
    bool is_simulated;                 /* the tracker has no handler; not part of the metrics */
};

/* Zeroed, it is that of a watcher, a trace, or a log STORED BY 0.15.0. */
struct served_report {
    bool is_known;
    bool is_served;     /* false without a cause: some partition has given no proof yet */
    bool has_colleague; /* the group's members or its commits show another tracker */
    struct unserved unserved;
};

void served_report_write(const struct served_report *r, struct json_writer *w);
void served_report_read(struct served_report *r, const struct cJSON *metadata);

/* True if orders have certainly stopped, and no other tracker answers for them. */
bool unserved_is_critical(const struct unserved *u);

/* The words, as in "WHAT since 14:05, 12 records wait: CAUSE; REMEDY". */
void unserved_add_what(const struct unserved *u, struct strbuf *out);
void unserved_add_cause(const struct unserved *u, struct strbuf *out);
void unserved_add_remedy(const struct unserved *u, struct strbuf *out);

/* Returns how many records are known to wait. Skipped ones do not. */
int64_t unserved_waiting(const struct unserved *u);

/* True if this tracker only simulates, and shares its group with another program. That one may be
 * the only one that processes orders, so nobody must stop it. */
bool unserved_is_intruder(const struct unserved *u);
