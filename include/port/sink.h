#pragma once

#include <stddef.h>
#include <stdint.h>

#include "record/message.h"

/* The sink: where orders and dead letters are sent. A port, which kafka/client/kafka_sink.c
 * implements, and tests/support/fake_sink.c in memory. One thread calls its functions, and none of
 * them waits. */

enum sink_status {
    SINK_OK,
    SINK_TOO_LARGE, /* the topic never accepts this record: it is too large */
    SINK_INVALID,   /* the topic never accepts this record, for another reason */
    SINK_ERROR,     /* an error of the system: the same record may be accepted later */
};

struct sink_report {
    uint64_t tag;
    enum sink_status status;
    bool is_denied;    /* SINK_ERROR: the user may not write to the topic */
    int32_t partition; /* SINK_OK: where the record is; else -1 */
    int64_t offset;    /* likewise */
    char text[256];    /* the error, unless SINK_OK */
};

enum send_result {
    SEND_TAKEN, /* exactly one report with the tag follows */
    SEND_FULL,  /* no room now: take reports and try again */
    SEND_FAILED /* `r` has the error; no report follows */
};

struct sink {
    void *self;
    /* Sends a copy of the record: to its partition, modulo the topic's count, or for -1 to that of
     * its key. A timestamp of 0 is the present. The report has the same tag. */
    enum send_result (*send)(void *self, const struct message *o, uint64_t tag,
                             struct sink_report *r);
    /* Returns 1 with a report in `r`, or 0 if there is none now. */
    int (*next_report)(void *self, struct sink_report *r);
    /* Returns how many records were taken and are not reported yet. */
    size_t (*in_flight)(void *self);
    /* Returns the smallest tag in flight. At least one record must be. */
    uint64_t (*first_tag)(void *self);
    /* Gives up the records in flight. Each is reported as failed, although Kafka may have it. */
    void (*drop_all)(void *self);
};
