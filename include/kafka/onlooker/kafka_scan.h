#pragma once

#include "base/array.h"
#include "kafka/client/kafka_internal.h"
#include "record/damaged_range.h"

/* Reads the records of a topic without joining a group. Unlike cluster_reader, it logs nothing, so
 * any thread may use it, and an error that passes does not stop a partition. */

/* Reads a topic up to its end. The caller sets the first part. */
struct kafka_scan {
    const struct config *cfg;
    rd_kafka_t *rk; /* of kafka_guest_new */
    const char *topic;
    int64_t since_ms; /* it begins with the first record since then, */
    int64_t newest;   /* or, if this is not 0, with so many before the end of the topic */
    void (*take)(void *ctx, struct message *m);
    void *ctx;
    rd_kafka_topic_partition_list_t *position; /* after what was read; NULL: it begins */
    struct arena arena;                        /* for the headers of one record */
    ARRAY(struct damaged_range) damaged;       /* what it has left out, each range once */
};

/* Passes each record to `take`, from where the last call came to, up to the end that the topic has
 * when the call begins. Blocks while records come, but not for `timeout_ms` without one. */
rd_kafka_resp_err_t kafka_scan(struct kafka_scan *s, int timeout_ms);

/* Frees all but `rk`. */
void kafka_scan_release(struct kafka_scan *s);
