#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The records of one partition that a trace has journaled, sorted by offset, in 20 bytes each. They
 * may be added in any order, and twice. The list answers how many records lie between two offsets,
 * which the offsets cannot tell where there are transactions or compaction.
 *
 * Old records can be forgotten. Their number stays known. Pure. */

/* A hash is 0 if the record has no such part, and keeps only so many of its lower bits. */
#define RECORD_VALUE_BITS 40
#define RECORD_ORDER_BITS 44
#define RECORD_KEY_BITS   10

#define RECORD_STATUSES 64

struct listed_record {
    int64_t offset;
    int64_t time_ms;            /* of the Kafka record */
    uint64_t value, order, key; /* hashes of the value, the order's id, and the key */
    uint8_t status;             /* its number in the topic, below RECORD_STATUSES; 0: not known */
    bool is_forgotten;          /* then it has no hashes, and its time is an estimate */
};

/* A zeroed struct is an empty list. */
struct record_list {
    struct record_block *blocks;
    size_t block_count;
};

void record_list_release(struct record_list *l);

/* Returns false if the record was there already, or lies among the forgotten ones. */
bool record_list_add(struct record_list *l, const struct listed_record *r);

/* How many records have an offset in [from, to). Among forgotten ones with gaps it is an
 * estimate. */
int64_t record_list_count(const struct record_list *l, int64_t from, int64_t to);

/* Finds the first record at or after an offset, or returns false. */
bool record_list_first(const struct record_list *l, int64_t from, struct listed_record *r);

/* Calls `visit` for the records from an offset on. Returns false if some of them are forgotten. */
bool record_list_each(const struct record_list *l, int64_t from,
                      void (*visit)(void *self, const struct listed_record *r), void *self);

/* Forgets records up to this time, in blocks of some hundreds. Returns how many. */
size_t record_list_forget(struct record_list *l, int64_t until_ms);
