#pragma once

#include "config/config.h"
#include "port/originals.h"

/* Reads single records for a redrive. It joins no group and commits nothing. */

/* The caller sets all members. The pointers are borrowed. */
struct kafka_originals {
    const struct config *cfg;
    const char *group; /* librdkafka needs the name of one */
    int timeout_ms;    /* for each answer */
};

struct originals kafka_originals_port(struct kafka_originals *o);
