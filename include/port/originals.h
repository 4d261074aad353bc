#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "record/damaged_range.h"
#include "record/message.h"

/* Single records of a topic, by their places. A port, which kafka/onlooker/kafka_originals.c
 * implements. */

struct original_place {
    int32_t partition;
    int64_t offset;
};

struct originals_request {
    const char *topic;
    const struct original_place *places; /* ascending; a place may be there twice */
    size_t count;
    /* Gets the record at places[index], with its headers. It is valid during the call. */
    void (*take)(void *ctx, size_t index, const struct message *m);
    void *ctx;
    /* Learns that the places [first, end) are in a damaged range. */
    void (*note_damage)(void *ctx, size_t first, size_t end, const struct damaged_range *d);
};

struct originals {
    void *self;
    /* Blocks while records come. Returns 0 if the records that `take` has not got are gone or
     * damaged, or may not be read. Returns -1 with `e` if Kafka has not answered in time, or after
     * a signal. */
    int (*read)(void *self, const struct originals_request *request, struct err *e);
};
