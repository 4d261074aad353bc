#pragma once

#include "kafka/client/kafka_client.h"
#include "kafka/client/kafka_internal.h"
#include "port/dead_letters.h"

/* STORED BY 0.1.0: its redrives had a group for each reason, named GROUP-REASON. The committed
 * offset says up to where the dead letters with this reason are done. */

struct earlier_redrives {
    const struct kafka_client *client;
    const char *group;
    const rd_kafka_topic_partition_list_t *partitions;
    int timeout_ms;
    struct earlier_group {
        rd_kafka_t *rk; /* a client has one group */
        rd_kafka_topic_partition_list_t *found;
        rd_kafka_resp_err_t error;
    } groups[RECORD_REASON_COUNT];
};

/* Asks all groups. It blocks, so it is an async call for a struct earlier_redrives. */
void earlier_redrives_ask(void *self);

/* Sets `by_reason` of each partition. Returns -1 with `e` when a group did not answer in time. One
 * that this user may not read was most probably never used: it counts as empty. */
int earlier_redrives_take(const struct earlier_redrives *r,
                          struct dead_letter_partition *partitions, struct err *e);

void earlier_redrives_free(struct earlier_redrives *r);
