#include "monitor/follow/staleness.h"

#include "base/stop.h"
#include "monitor/health/health.h"

void staleness_warn(const struct staleness_question *q, struct strbuf *out)
{
    /* The other limits raise alarms, but do not decide whether the journal is up to date. */
    const struct figures_settings settings = {
        .silence_ms = q->silence_ms, .stale_ms = q->stale_ms, .topic = "", .group = ""};
    struct trackers t = {.sources = q->sources,
                         .source_count = q->source_count,
                         .events_kept = 1,
                         .logs_kept = 1,
                         .need = NEED_LAST,
                         .needs_only_log_end = true,
                         .answers = q->answers,
                         .clock = q->clock};
    struct figures f = {0};

    trackers_open(&t);
    while (stop_count() == 0 && trackers_poll(&t) == 0)
        ;
    figures_take(&f, trackers_activity(&t), &settings, clock_wall_ms(q->clock));
    figures_take_services(&f, q->answers);
    health_take(&f);
    health_warn_if_stale(&f, out);
    figures_release(&f);
    trackers_release(&t);
}
