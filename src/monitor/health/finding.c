#include "monitor/health/finding.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/utf8.h"

#define QUARTER_MS (INT64_C(15) * 60 * 1000)

struct health_finding finding_make(enum level level, const char *fmt, ...)
{
    struct health_finding f = {.level = level};
    va_list ap;

    va_start(ap, fmt);
    vsnprintf(f.text, sizeof(f.text), fmt, ap);
    va_end(ap);
    utf8_trim(f.text);
    return f;
}

struct health_finding finding_unjudged(struct health_finding found)
{
    found.is_unjudged = true;
    return found;
}

/* Orders still arrive while the tracker has ended or cannot write its log. */
const char *finding_at_least(const struct figures *f)
{
    return f->lag.is_outdated || (f->state >= FLOW_STOPPED && !f->is_part) ? "at least " : "";
}

struct health_finding finding_alarm(const struct figures *f, enum level level, const char *what,
                                    int64_t age_ms, bool waits, const char *fmt, ...)
{
    struct health_finding found = {
        .level = level, .since_ms = f->now_ms - age_ms, .is_halt = waits};
    const struct activity_log *log = &f->activity->log;
    bool is_expiring = log->expiring_ms > 0 && log->newest_ms - log->expiring_ms < QUARTER_MS;
    size_t len;
    va_list ap;

    len = (size_t)snprintf(found.text, sizeof(found.text), "%.300s since %s", what,
                           figures_moment(f, found.since_ms, TO_MINUTES).text);
    /* The lag of a trace keeps no order waiting. */
    if (waits && f->lag.messages > 0 && !f->services)
        len += (size_t)snprintf(found.text + len, sizeof(found.text) - len, ", %s%s order%s%s",
                                finding_at_least(f), format_count(f->lag.messages).text,
                                f->lag.messages == 1 ? " waits" : "s wait",
                                is_expiring ? " (Kafka will soon delete the first: raise "
                                              "retention.ms)"
                                            : "");
    va_start(ap, fmt);
    vsnprintf(found.text + len, sizeof(found.text) - len, fmt, ap);
    va_end(ap);
    utf8_trim(found.text);
    return found;
}
