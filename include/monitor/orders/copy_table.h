#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "monitor/orders/topic_table.h"

/* The records on retry and dead letter topics, and which record with an order each is a copy of:
 *
 *   1. the record that its headers name;
 *   2. without such headers, the latest earlier record with the same value, and with the same key
 *      if the copy has one;
 *   3. otherwise the latest earlier record of the same order.
 *
 * Pure. */

struct known_copy {
    const struct known_log *log; /* in which the copy itself lies */
    struct listed_record self;
    bool is_dead_letter;

    /* What its line says. A text that it lacks is "". */
    const struct known_topic *named_topic;  /* by its headers; or NULL */
    const struct known_topic *source_topic; /* by the settings; or NULL */
    int32_t named_partition;                /* -1 unless its headers name the whole place */
    int64_t named_offset;
    const char *id, *status, *group, *service, *error, *cause, *wording;

    /* What copy_table_match has found. */
    bool is_foreign;                      /* it is about a topic without orders */
    const struct known_topic *topic;      /* of the original; NULL: not known */
    const struct known_log *original_log; /* NULL: no record fits */
    struct listed_record original;
    int64_t resent_ms; /* when the same value came again after a dead letter; 0: it did not */

    char texts[];
};

struct copy_table {
    struct known_copy **items;
    size_t count, capacity;
};

void copy_table_release(struct copy_table *c);

/* Takes a line of the kind TRACE_COPY. */
void copy_table_add(struct copy_table *c, struct topic_table *topics,
                    const struct journal_line *line);

/* Finds the original of each copy among the records that are known by now. A copy keeps an original
 * that has been forgotten since it was found. */
void copy_table_match(struct copy_table *c, const struct topic_table *topics);

/* Frees the oldest copies until `max` remain, but no dead letter while a retry remains. Returns how
 * many dead letters it has freed. */
size_t copy_table_forget(struct copy_table *c, size_t max);
