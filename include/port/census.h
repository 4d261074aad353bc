#pragma once

#include <stddef.h>
#include <stdint.h>

#include "record/commits/commit_text.h"
#include "record/damaged_range.h"

/* A census: what Kafka says about all partitions of the topic and all members of the group, and not
 * only about ours. It is a part of the port `source`, for tracker/consume/report/serving.h. */

#define CENSUS_INTERVAL_MS INT64_C(30000)
#define DEFAULT_CLIENT_ID  "order-tracker"

struct census_member {
    const char *id; /* that of a static member begins with its group.instance.id */
    const char *client_id;
    const char *host;
};

struct census_partition {
    int64_t low;
    int64_t end;           /* the readable one; -1: Kafka has not answered for this partition */
    int64_t position;      /* of the group's commit (commit_text_position), -1 if there is none */
    int64_t deferred;      /* how many records below it the commit leaves open */
    int64_t last_deferred; /* how many of those follow the last finished one */
    enum commit_author author;
    uint64_t tracker_hash;              /* of the name of the tracker that has written it */
    uint64_t text_hash;                 /* of the commit's metadata */
    const struct census_member *holder; /* NULL: nobody, or not known */
    bool lacks_schema;                  /* the source keeps a fetched record back for that reason */
};

struct census {
    const struct census_partition *partitions; /* by number */
    size_t count;                              /* 0: Kafka has not answered */
    const struct census_member *members;       /* some brokers do not name them */
    size_t member_count;
    const struct census_member *us; /* NULL: this tracker is not among them */
    const char *client_id;          /* of this tracker */
    bool is_member;                 /* this tracker is in the group, even if no member is named */
    bool knows_holders;             /* false also during a rebalance */
};

/* What Kafka refuses although it can be reached. */
enum source_denial {
    DENIAL_NONE,
    DENIAL_OF_GROUP,   /* the tracker may not join */
    DENIAL_OF_READING, /* it lacks a permission for the topic */
    DENIAL_OF_TOPIC,   /* Kafka has no such topic */
};

struct source_trouble {
    enum source_denial denial;
    const char *error; /* that of the denial, or else Kafka's last recent one, or "" */
    bool is_down;      /* no broker can be reached, so nothing is denied, and no census is taken */
    /* Each of these partitions was fetched up to its range. It goes on when that can be read. */
    const struct damaged_range *damaged;
    size_t damaged_count;
};
