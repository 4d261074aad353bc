#pragma once

#include <stdint.h>

#include "base/log.h"
#include "base/strbuf.h"
#include "port/cluster.h"

/* What the parts of a trace share during a turn of its loop. */
struct trace_env {
    const struct cluster *cluster;
    const struct log *log;
    struct strbuf lines; /* for the journal's next batch */
    int64_t now_ms;      /* monotonic */
    int64_t wall_ms;
    uint64_t round;     /* the number of the survey's round that began last, from 1 */
    bool has_new_epoch; /* a partition has begun again since that round began, or is about to */
};
