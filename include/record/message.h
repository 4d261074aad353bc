#pragma once

#include <stddef.h>
#include <stdint.h>

#include "order/order_format.h"
#include "order/raw_message.h"
#include "record/lines/checkpoint.h"

/* The records that come from Kafka and go there, and how one is recognized. */

#define TOPIC_MAX_BYTES 249 /* Kafka's limit for a name */
#define TOPIC_SIZE      (TOPIC_MAX_BYTES + 1)

/* True for 1 to TOPIC_MAX_BYTES of a-z A-Z 0-9 . _ - which need not end in a NUL. */
bool message_is_topic_name(const char *name, size_t len);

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
