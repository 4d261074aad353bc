#pragma once

#include <stdint.h>

#include "base/json_reader.h"
#include "order/raw_message.h"

/* Two records with the same value may be one event that was published twice, or two events: an
 * order can go from `packed` to `on hold` and back. Only an id or a time of the event tells them
 * apart. This finds those by their usual names, and keeps a hash of each. Pure. */

/* 0: the record has none. */
struct event_marks {
    uint16_t id, time;
    uint16_t
        doubtful_id; /* counts if there is no other, but may be that of a payment or a parcel */
};

/* `time_ms` is the time at the setting time_path, or -1. The two ids may be NULL. */
struct event_marks event_marks_of_value(const struct json_node *root, const char *order_id,
                                        const char *part_id, int64_t time_ms);

/* The journal's `event_hash` has 16 bits for the id, 16 for the time, and 32 for the value. Only
 * the events of one order are ever compared, so that is enough. Returns 0 if neither the value,
 * whose marks are given, nor the headers have an id or a time. */
uint64_t event_hash_of(const struct message *m, struct event_marks of_value);

/* True if the record with the hash `again` repeats the one with `first`. `latest` is that of the
 * order's latest event, which `is_on_same_topic` or on another. If that has the same id or time,
 * they are the order's and not the event's. Two different ids are never one event. */
bool event_hash_repeats(uint64_t again, uint64_t first, uint64_t latest, bool is_on_same_topic);
