#pragma once

#include <stddef.h>
#include <stdint.h>

/* A Kafka record before it is decoded. It is defined in this room because the formats read it, and
 * `order` may not include `record`. The functions on it are in record/message.h. */

struct order_schema;

/* Marks the orders of producer --invalid-rate, whose value may not show that they are made up. */
#define HEADER_BROKEN_ON_PURPOSE "broken-on-purpose"

struct header {
    const char *name;
    const char *value; /* NULL for a null value */
    size_t value_len;
};

/* One record fetched from Kafka. Its bytes are borrowed until source->release. */
struct message {
    const char *topic;
    int32_t partition;
    int64_t offset;
    int64_t timestamp_ms; /* -1 if the record has none */
    const char *key;      /* NULL for a null key */
    size_t key_len;
    const char *value; /* NULL for a null value */
    size_t value_len;
    /* The schemas of value and key, as far as they are known; NULL: they have none. */
    const struct order_schema *schema;
    const struct order_schema *key_schema;
    const struct header *headers; /* of a fetched record: none before source->read_headers */
    size_t header_count;
    bool has_short_id; /* see struct record_id */
    void *handle;      /* for the source only */
};
