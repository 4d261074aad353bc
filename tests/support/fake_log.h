#pragma once

#include <stddef.h>

#include "base/log.h"
#include "record/log/log_event.h"

/* A log in memory. Fields are kept as "name=value" pairs, each followed by a space. */
struct fake_log_entry {
    enum log_level level;
    enum log_event_id event;
    char *error; /* "" if none */
    char *fields;
};

struct fake_log {
    struct fake_log_entry *entries;
    size_t count;
};

struct log fake_log_port(struct fake_log *l);

/* Returns the number of entries with this event. */
size_t fake_log_count(const struct fake_log *l, enum log_event_id event);

/* Returns the last entry with this event, or NULL. */
const struct fake_log_entry *fake_log_last(const struct fake_log *l, enum log_event_id event);

void fake_log_release(struct fake_log *l);
