#pragma once

#include "port/processor.h"
#include "settings/settings.h"

/* A processor that only simulates work: an attempt takes a fixed time, and a fixed share of them
 * fails. The result depends only on the record's partition and offset and on the number of the
 * attempt, so a record that is read again has the same results. */
struct simulate {
    struct simulate_settings settings;
    struct simulate_pending *oldest; /* attempts in progress; begins as NULL */
    struct simulate_pending *newest; /* valid unless there is none */
};

/* The port. `s` must outlive it and is released by the caller. */
struct processor simulate_processor(struct simulate *s);

void simulate_release(struct simulate *s);
