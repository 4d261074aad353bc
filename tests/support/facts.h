#pragma once

#include <string.h>

#include "record/lines/journal_line_write.h"

/* Gives the line a decoded order: its value, as an order of the built-in format. `facts` must live
 * as long as the line. */
static inline void decode_line(struct record_line *r, struct order_facts *facts, const char *id)
{
    *facts = (struct order_facts){.is_decoded = true,
                                  .is_json = true,
                                  .body = r->message.value,
                                  .body_len = r->message.value_len,
                                  .id = id,
                                  .time_ms = -1};
    r->order = facts;
}
