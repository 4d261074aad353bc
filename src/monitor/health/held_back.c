#include "monitor/health/held_back.h"

#include <inttypes.h>

#include "base/utf8.h"
#include "text/plural.h"

/* Returns the log of the tracker that has been held back longest, or NULL. Without Kafka the end of
 * a partition does not move either. */
static const struct tracker_log *find_held(const struct figures *f)
{
    const struct tracker_log *oldest = NULL;
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++) {
        const struct tracker_log *log = &t->flow->log;
        int64_t since_ms = tracker_log_held_since(log);

        if (!since_ms || t->state >= FLOW_STOPPED || t->kafka_down_ms >= 0)
            continue;
        if (!oldest || since_ms < tracker_log_held_since(oldest))
            oldest = log;
    }
    return oldest;
}

int64_t held_back_since(const struct figures *f)
{
    const struct tracker_log *log = find_held(f);

    return log ? tracker_log_held_since(log) : 0;
}

bool held_back_is_alarm(const struct figures *f)
{
    const struct tracker_log *log = find_held(f);

    return log && log->metrics.open_transaction.age_ms >= OPEN_TRANSACTION_WARN_MS;
}

static void add_transaction(const struct open_transaction *t, struct strbuf *out)
{
    strbuf_adds(out, "An open transaction in ");
    printable_adds(out, t->topic);
    strbuf_addf(out, "/%" PRId32, t->partition);
    if (t->partitions > 1)
        strbuf_addf(out, " (and %" PRId64 " other partition%s)", t->partitions - 1,
                    PLURAL_S(t->partitions - 1));
    strbuf_addf(out, " has hidden up to %s record%s", format_count(t->records).text,
                PLURAL_S(t->records));
}

void held_back_add_what(const struct figures *f, struct strbuf *out)
{
    const struct tracker_log *log = find_held(f);

    if (log)
        add_transaction(&log->metrics.open_transaction, out);
}

/* What a tracker has not read stays unknown until it runs again. So the age does not matter, and a
 * run with --drain has not seen much of it. */
static void add_doubt_of_stopped(const struct figures *f, struct strbuf *out)
{
    const struct figures *t;

    for (int i = 0; (t = figures_tracker(f, i)); i++) {
        const struct tracker_log *log = &t->flow->log;

        if (!log->stopped_ms || log->metrics_ms < log->started_ms)
            continue;
        if (log->metrics.open_transaction.partitions == 0)
            continue;
        add_transaction(&log->metrics.open_transaction, out);
        strbuf_adds(out,
                    " until the tracker stopped, so orders may be missing or have a newer status");
        return;
    }
}

void held_back_add_doubt(const struct figures *f, struct strbuf *out)
{
    int64_t since_ms = held_back_since(f);

    if (!since_ms) {
        add_doubt_of_stopped(f, out);
        return;
    }
    held_back_add_what(f, out);
    strbuf_addf(out, " for %s, so orders may be missing or have a newer status",
                format_duration(f->now_ms - since_ms).text);
}
