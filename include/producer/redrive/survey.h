#pragma once

#include "actions/doubts.h"
#include "base/clock.h"
#include "port/cluster.h"
#include "record/lines/checkpoint.h"

/* What only Kafka can say about the doubts of a redrive. */

struct survey {
    struct cluster cluster;
    int timeout_ms;
    const struct clock *clock;
    const struct trace_settings *trace; /* which groups are no services */
    bool counts_empty_groups;
};

/* Adds the groups that read these topics. Returns 0, or -1 with `e` if some may be missing. */
int survey_readers(const struct survey *s, const struct trace_names *topics,
                   struct doubt_facts *out, struct err *e);

struct news_query {
    const struct trace_names *topics;
    struct checkpoint *journaled;
    void (*take)(void *ctx, const struct message *m);
    /* A partition was not read to its end. The partition -1 means all of the topic. */
    void (*note_unread)(void *ctx, const char *topic, int32_t partition);
    void *ctx;
};

/* Passes the records beyond `journaled` to `take`. Returns 0, or -1 with `e` if Kafka may have
 * more. */
int survey_read_news(const struct survey *s, const struct news_query *q, struct err *e);
