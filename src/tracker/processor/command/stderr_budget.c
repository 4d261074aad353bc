#include "tracker/processor/command/stderr_budget.h"

#include "base/time_units.h"
#include "record/log/log_event.h"

#define ENTRY_BYTES 200 /* that the log adds to each line */

bool stderr_budget_take(struct stderr_budget *b, size_t len, const struct log *log)
{
    if (b->used_bytes < STDERR_BYTES_PER_MINUTE) {
        b->used_bytes += ENTRY_BYTES + len;
        return true;
    }
    if (b->omitted++ == 0)
        log_plain(log, EVENT_PROCESSOR_STDERR,
                  "(the command writes too much, so its lines are left out for up to a minute)");
    return false;
}

void stderr_budget_report(struct stderr_budget *b, const struct log *log)
{
    if (b->omitted > 0)
        log_with(log, EVENT_PROCESSOR_STDERR, "(lines were left out)",
                 LOG_INT("similar_lines_omitted", b->omitted));
    b->omitted = 0;
}

void stderr_budget_renew(struct stderr_budget *b, int64_t now_ms, const struct log *log)
{
    if (now_ms - b->since_ms < MINUTE_MS)
        return;
    stderr_budget_report(b, log);
    *b = (struct stderr_budget){.since_ms = now_ms};
}
