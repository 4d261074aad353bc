#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "order/outcome.h"

/* What a watcher keeps of a dead letter for the journal line of its record. */
struct watched_refusal {
    enum record_reason reason;
    int32_t dlq_partition;
    int64_t dlq_offset;
    char error[360];
    char summary[360]; /* "" if it has none */
    bool may_be_booked;
};
