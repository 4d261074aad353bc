#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/record_list.h"
#include "record/trace_line.h"

/* The topics of a trace, their partitions, and the records in them, as the journal's lines say.
 * Topics and logs keep their addresses until the table is released. Pure. */

/* A partition in one epoch: the records to which its offsets referred at that time. */
struct known_log {
    struct known_topic *topic;
    size_t number; /* among the logs of all topics, from 0 */
    int32_t partition;
    int32_t epoch;
    bool is_replaced; /* the partition has a later epoch */
    int64_t first;    /* Kafka has deleted the records before this offset */
    struct record_list records;
};

/* The newest records of a topic, as far as none of them can be read as an order. */
struct unreadable_run {
    int64_t count;
    int64_t newest_ms;   /* of their lines */
    int64_t readable_ms; /* of the newest line about a record that could be read; 0: none */
    char error[200];     /* of the newest one */
};

struct known_topic {
    char *name;
    bool has_orders;
    bool has_copies;
    bool is_read; /* false once the trace has stopped to read it */
    /* As in the newest list of topics: see struct trace_line_topic. */
    enum topic_role role;
    const char *source, *service, *problem;
    struct known_log **logs; /* by partition and epoch */
    size_t log_count;
    int64_t lacks_oldest_ms;         /* of the first list that says so; 0: none does */
    char *statuses[RECORD_STATUSES]; /* of its records, by their numbers from 1 on */
    struct unreadable_run unreadable;
};

struct topic_table {
    struct known_topic **items; /* by name */
    size_t count;
    size_t log_count;
    size_t record_count; /* without the forgotten ones */
    int64_t listed_ms;   /* of the newest list of topics; 0: there was none */
    struct arena texts;  /* of that list */
};

void topic_table_release(struct topic_table *t);

/* The `get` functions add what is not there yet, the `find` functions return NULL. */
struct known_topic *topic_table_get(struct topic_table *t, const char *name);
struct known_topic *topic_table_find(const struct topic_table *t, const char *name);
struct known_log *topic_table_get_log(struct topic_table *t, struct known_topic *topic,
                                      int32_t partition, int32_t epoch);

/* The log in which the record of a line lies. */
const struct known_log *topic_table_find_log_of(const struct topic_table *t,
                                                const struct journal_line *line);

/* Takes a line of the kind TRACE_TOPICS. */
void topic_table_add_list(struct topic_table *t, const struct journal_line *line);

/* Takes the line of a record or a copy. Returns its log, or NULL if the line was there already. */
struct known_log *topic_table_add_record(struct topic_table *t, const struct journal_line *line);

/* Returns the number of a status as in struct listed_record, or 0 if no record has had it. */
uint8_t known_topic_find_status(const struct known_topic *topic, const char *status);

/* Forgets the oldest records until at most `max` remain. */
void topic_table_forget(struct topic_table *t, size_t max);

/* The place, time and hashes of a record or a copy. */
struct listed_record listed_record_of(const struct journal_line *line);

/* The hash of an order's id, as in struct listed_record. */
uint64_t listed_order_hash(const char *id);
