#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/log.h"

/* How much of a command's standard error the log takes. A line for each order and the tracebacks
 * between them fit easily, but a command that writes in a loop cannot flood the log. */

#define STDERR_BYTES_PER_MINUTE ((size_t)8 << 20)

/* Begins zeroed. Times are monotonic. */
struct stderr_budget {
    int64_t since_ms; /* the present minute */
    size_t used_bytes;
    int64_t omitted; /* lines */
};

/* Returns true if a line of this length may be logged. */
bool stderr_budget_take(struct stderr_budget *b, size_t len, const struct log *log);

/* Begins a new minute if one is over. */
void stderr_budget_renew(struct stderr_budget *b, int64_t now_ms, const struct log *log);

/* Logs how many lines were left out, if any were. */
void stderr_budget_report(struct stderr_budget *b, const struct log *log);
