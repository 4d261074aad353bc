#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "order/order_format.h"
#include "record/checkpoint.h"

/* The records that come from Kafka and go there, and how one is recognized. */

/* Returns the last header of that name that has a value, or NULL. */
const struct header *header_find(const struct header *headers, size_t count, const char *name);

/* True if the header, which may be NULL, has this value. */
bool header_is(const struct header *h, const char *text);

/* The hash by which records with the same key are recognized: they keep their order, and go to the
 * same worker. */
uint64_t message_key_hash(const char *key, size_t len);

struct record_mark message_mark(const struct message *m);

/* False if there is nothing by which the record can be recognized. */
bool record_mark_is_known(const struct record_mark *m);

/* Compares the hashes, or only the timestamps if one hash is not known. */
bool record_mark_is_same(const struct record_mark *a, const struct record_mark *b);

#define RECORD_ID_SIZE 320 /* a topic's name has at most 249 bytes */

/* The id that the user's code gets for a record. It is the same for every attempt, after every
 * crash and in every tracker, and another one when the record is another one, also where a topic
 * was recreated or a second cluster has the same names:
 *
 *     orders/0/17/1797818533643/5f0c2a9e     topic, partition, offset, timestamp, hash
 *
 * The hash is that of key and value. A record that was redriven has the id of its first time, but
 * not a short one: that has only three parts, as in 0.1.0, and another record may have it, too. */
struct record_id {
    char text[RECORD_ID_SIZE];
    size_t place_len;           /* of the first three parts: all of a short id */
    bool is_redriven;           /* it does not begin with the place of this record */
    int64_t first_timestamp_ms; /* of a redriven record the first time, also if short; else 0 */
};

/* The header in which dead letters and redriven records carry the id of the first time. */
#define RECORD_ID_HEADER "dlq.first-id"

/* The headers of the record must have been read. Pure. */
struct record_id record_id_of(const struct message *m);
