#include "tracker/preflight/retry_check.h"

#include <math.h>

#include "base/time_units.h"

/* Returns the sum of the backoffs, without their jitter. */
static double backoffs_ms(const struct retry_policy *p)
{
    double delay_ms = (double)p->initial_delay_ms;
    double sum_ms = 0;

    for (int64_t attempt = 1; attempt < p->max_attempts; attempt++) {
        sum_ms += fmin(delay_ms, (double)p->max_delay_ms);
        delay_ms *= p->multiplier;
    }
    return p->max_elapsed_ms > 0 ? fmin(sum_ms, (double)p->max_elapsed_ms) : sum_ms;
}

void retry_check_report(const struct config *cfg, struct preflight_report *r)
{
    enum processor_kind kind = cfg->processor.kind;
    int64_t keep_ms = config_keep_trying_ms(cfg);
    double ms = keep_ms > 0 ? (double)keep_ms : backoffs_ms(&cfg->retry);

    if (kind != PROCESSOR_COMMAND && kind != PROCESSOR_HTTP)
        return;
    if (ms < MINUTE_MS)
        preflight_say(r, PREFLIGHT_NOTE, "retry.short", "retry.keep_trying",
                      "an order that fails while others succeed is given up after about %.1f s; to "
                      "outlast an outage, set retry.keep_trying to a time such as 6h",
                      ms / 1000);
    if (keep_ms == 0)
        preflight_say(r, PREFLIGHT_NOTE, "retry.stop", "retry.keep_trying",
                      "without it, a stop during an outage of the handler repeats finished orders, "
                      "and can write their dead letters again; so does a stop while a request "
                      "hangs, because the tracker cannot commit past an unfinished order");
}
