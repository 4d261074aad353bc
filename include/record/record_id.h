#pragma once

#include <stddef.h>
#include <stdint.h>

#include "record/message.h"

/* How the user's code recognizes a record that it gets a second time. Users store these ids, so the
 * id of a record must be the same in every version. */

#define RECORD_ID_SIZE 320 /* a topic's name has at most 249 bytes */

/* The id that the user's code gets for a record. It is the same for every attempt, after every
 * crash and in every tracker, and another one when the record is another one, also where a topic
 * was recreated or a second cluster has the same names:
 *
 *     orders/0/17/1797818533643/5f0c2a9e     topic, partition, offset, timestamp, hash
 *
 * The hash is that of key and value. A record that was redriven has the id of its first time, but
 * not a short one: that has only three parts (STORED BY 0.1.0), and another record may have it. */
struct record_id {
    char text[RECORD_ID_SIZE];
    size_t place_len;           /* of the first three parts: all of a short id */
    bool is_redriven;           /* it does not begin with the place of this record */
    int64_t first_timestamp_ms; /* of a redriven record the first time, also if short; else 0 */
    int32_t first_partition;    /* with it: the first place */
    int64_t first_offset;
};

/* The header in which dead letters and redriven records carry the id of the first time. */
#define RECORD_ID_HEADER "dlq.first-id"

/* The headers of the record must have been read. Pure. */
struct record_id record_id_of(const struct message *m);

#define RECORD_CONTENT_SIZE 9

/* Writes the hash of key and value, as the id has it. Pure. */
void record_id_content(const struct message *m, char out[RECORD_CONTENT_SIZE]);

/* True if a redrive has sent this very record, with the id of its first time. The headers must have
 * been read. Pure. */
bool record_id_is_kept(const struct message *m);

/* True if the record has the headers of a redrive, but another key or value than the record that
 * was redriven. Kafka Streams and Camel copy the headers of an event into the events that follow
 * from it. Pure. */
bool record_id_is_passed_on(const struct message *m);
