#pragma once

#include <stdint.h>

#include "base/array.h"
#include "port/census.h"
#include "record/log/served_report.h"
#include "tracker/consume/report/retry_growth.h"

/* Is every partition of the topic served, whoever holds it? The lack of errors does not show that,
 * so each partition has to prove it again and again. This only reports: it moves neither a
 * partition nor an offset. Pure. All times are monotonic. */

struct consume;

struct served_partition {
    /* By the censuses. */
    int64_t answered_ms; /* the last one with this partition, or else when it became known */
    int64_t silent_ms;   /* for how much of the time since then Kafka could have answered */
    bool was_seen;       /* while this tracker was in the group, with this commit: */
    int64_t committed;
    uint64_t text_hash;
    int64_t position; /* no tracker has taken the records from here on; -1: not known */
    int64_t deferred; /* how many records below it a tracker has deferred */
    int64_t end;
    enum unserved_cause holder; /* one of UNSERVED_BY_* */
    char member[UNSERVED_MEMBER_SIZE];
    int64_t colleague_ms; /* when another tracker held it last; 0: never */
    int64_t stranger_ms;  /* likewise */
    struct retry_growth growth;

    bool has_proof;      /* since the start, its assignment to this tracker, or its last cause */
    int64_t since_ms;    /* when orders were first seen to wait after the last proof; 0: none do */
    int64_t waited_ms;   /* the time since then, without the outages of Kafka */
    bool had_new_start;  /* an assignment has given it its time again, and no proof has followed */
    bool is_skipped;     /* a stranger has committed some of these orders */
    uint32_t lane_epoch; /* of its lane at the last look */
    int64_t lane_position; /* likewise */
};

struct serving {
    ARRAY(struct served_partition) partitions; /* by number */
    bool has_seen_topic;
    bool has_colleague;
    bool was_stopped_too; /* at the last census, this tracker finished no order either */
    int64_t denied_ms;    /* since when Kafka has denied something; 0: it does not */
    int64_t due_ms;       /* of the next look at the lanes */
    int64_t looked_ms;    /* of the last one */
    struct served_report report;
    enum unserved_cause logged;
    uint64_t logged_command; /* its hash */
    int64_t logged_ms;
};

/* SOURCE_CENSUS. */
void serving_take_census(struct consume *c, const struct census *census);

/* Keeps `report` up to date, and logs when its cause changes. Call it in each turn. */
void serving_observe(struct consume *c);

/* True if Kafka has not said for two minutes where the partition ends. */
bool serving_lacks_end(const struct consume *c, int32_t partition);
