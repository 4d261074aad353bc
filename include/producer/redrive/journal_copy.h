#pragma once

#include <stdint.h>

#include "base/arena.h"
#include "base/scan.h"
#include "order/order_format.h"

/* Restores the key and the value of a refused record from the lines of a journal. Pure. */

/* A line that the journal lacks is zeroed. */
struct journal_copy {
    struct scan_value record; /* the line about the record itself */
    struct scan_value letter; /* in a trace: the line about its dead letter */
    uint64_t value_hash;      /* in a trace: of the record's value; 0 if that is not known */
};

/* Sets key and value of `out`, byte for byte, in the arena. Returns 0, or -1 with `e` if the
 * journal does not have all of them. */
int journal_copy_restore(const struct journal_copy *copy, const struct order_format *format,
                         struct arena *arena, struct message *out, struct err *e);
