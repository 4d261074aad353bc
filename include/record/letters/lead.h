#pragma once

#include "order/outcome.h"

/* Where to look when a handler's failure does not say what went wrong. The terminal, the log and
 * the alarms take their remedy from here. A lead decides nothing about an order. Pure. */

enum lead {
    LEAD_NONE,
    LEAD_TIMEOUT,     /* no response came in time */
    LEAD_NO_REASON,   /* a bare 500, or the connection ended without a response */
    LEAD_REJECTS_ALL, /* more than ten rejections in a row, also of a command */
    LEAD_UNCONFIRMED, /* a 2xx that confirms nothing */
};
#define LEADS (LEAD_UNCONFIRMED + 1)

/* For a failed request that has reached the endpoint. `status` is 0 if no response came. */
enum lead lead_of(enum record_reason reason, int status, const char *error);

/* Returns a clause that can follow the error, or NULL for LEAD_NONE. */
const char *lead_advice(enum lead lead);

/* The name in the log, or NULL for LEAD_NONE. Any other name, and NULL, are read as LEAD_NONE. */
const char *lead_name(enum lead lead);
enum lead lead_find(const char *name);
