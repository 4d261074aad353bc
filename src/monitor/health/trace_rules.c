#include "monitor/health/trace_rules.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "base/time_units.h"
#include "monitor/health/finding.h"
#include "monitor/health/refusal_alarm.h"
#include "text/plural.h"

#define BURST_MIN    5 /* one refused order is no emergency */
#define OTHERS_NAMED 3

/* ---- the trace itself ---- */

/* An alarm about something that the trace has not known for `age_ms`. */
static struct health_finding blindness(const struct figures *f, const char *what, int64_t age_ms)
{
    struct alarm_part remedy = finding_part("the log says more: %s", f->log_reader.path);

    return finding_alarm(f, (struct alarm){LEVEL_WARN, what, f->now_ms - age_ms, .waits = true,
                                           .remedy = remedy.text});
}

struct health_finding trace_rules_freshness(const struct figures *f)
{
    if (f->event_age_ms < 0)
        return finding_make(f->state == FLOW_WAITING ? LEVEL_UNKNOWN : LEVEL_OK, "no record yet");
    if (f->state == FLOW_STUCK)
        return blindness(f, "The trace has read nothing", f->event_age_ms);
    return finding_make(LEVEL_OK, "last record read %s ago", format_duration(f->event_age_ms).text);
}

/* One topic that cannot be read is a note. Without any, the trace has nothing to judge by. */
static bool lacks_all_orders(const struct service_summary *s)
{
    bool lacks_some = false;

    ARRAY_EACH (t, &s->topics) {
        if (t->is_dropped || t->role != TOPIC_ORDERS)
            continue;
        if (!*t->problem)
            return false;
        lacks_some = true;
    }
    return lacks_some;
}

struct health_finding trace_rules_progress(const struct figures *f)
{
    const struct tracker_log *log = &f->flow->log;
    int64_t blind_ms = f->now_ms - f->groups_seen_ms;

    if (f->processor_down_ms >= 0 && f->state < FLOW_STOPPED)
        return finding_alarm(f, (struct alarm){LEVEL_CRIT, "The trace cannot read records",
                                               f->now_ms - f->processor_down_ms, .waits = true,
                                               .cause = log->processor.why});
    if (completeness_can_judge(&f->completeness) && lacks_all_orders(f->services) &&
        f->state < FLOW_STOPPED)
        return blindness(f, "The trace has been unable to read any topic with orders",
                         figures_age(f->now_ms, f->services->listed_ms));
    if (blind_ms > MINUTE_MS && f->state < FLOW_STOPPED && f->log_metrics &&
        (f->start_age_ms < 0 || f->start_age_ms > MINUTE_MS))
        return blindness(f, "Kafka has not told where the groups are", blind_ms);
    if (log->skips.last_ms > 0 && f->now_ms - log->skips.last_ms < TRACE_RULES_RECENT_MS)
        return finding_alarm(f,
                             (struct alarm){LEVEL_WARN, "Records have been missing from the trace",
                                            log->skips.first_ms, .cause = log->skips.why});
    if (f->lag.messages < 0)
        return finding_make(LEVEL_UNKNOWN, "lag not reported%s",
                            f->log_reader.state == READER_NONE ? ": there is no log" : "");
    return finding_make(LEVEL_OK, "%s record%s not read yet", format_count(f->lag.messages).text,
                        PLURAL_S(f->lag.messages));
}

/* ---- do the services keep up? ---- */

static bool has_missed_lately(const struct figures *f, const struct service *v)
{
    return v->missed > 0 && v->missed_ms > 0 && f->now_ms - v->missed_ms < TRACE_RULES_RECENT_MS;
}

enum level trace_rules_service_level(const struct figures *f, const struct service *v)
{
    if (v->beyond || v->state == GROUP_STUCK)
        return LEVEL_CRIT;
    return v->state == GROUP_SILENT || has_missed_lately(f, v) ? LEVEL_WARN : LEVEL_OK;
}

/* Of equal levels, the service for which most orders wait is named first. */
static const struct service *find_worst(const struct figures *f)
{
    const struct service *worst = NULL;

    for (size_t i = 0; i < f->services->all.count; i++) {
        const struct service *v = &f->services->all.items[i];

        if (!worst || trace_rules_service_level(f, v) > trace_rules_service_level(f, worst) ||
            (trace_rules_service_level(f, v) == trace_rules_service_level(f, worst) &&
             v->waiting_orders > worst->waiting_orders))
            worst = v;
    }
    return worst;
}

static void add_why_stuck(const struct service *v, struct strbuf *out)
{
    const struct group_internal *inside = &v->group.internal;
    int64_t usual_ms = group_pace_usual_ms(&v->group.pace);

    if (group_pace_is_deserted(&v->group.pace))
        strbuf_adds(out, "it has no members");
    else if (v->is_stuck_inside)
        strbuf_addf(out,
                    "%s records wait on its internal topics, and it does not get past %s/%" PRId32
                    " @%" PRId64,
                    format_count(inside->waiting).text, inside->topic, inside->partition,
                    inside->commit);
    else if (v->keeps_up_elsewhere && v->stuck_partitions == 1)
        strbuf_addf(out, "it does not get past %s/%" PRId32 " @%" PRId64, v->stuck->topic,
                    v->stuck->partition, MAX(v->stuck->commit.offset, 0));
    else if (v->keeps_up_elsewhere)
        strbuf_addf(out, "it commits nothing in %d partitions", v->stuck_partitions);
    else if (usual_ms >= 0)
        strbuf_addf(out, "it usually commits within %s", format_wait(usual_ms + 999).text);
    else
        strbuf_adds(out, "the trace has not seen it commit");
}

static void add_others(const struct figures *f, const struct service *worst, struct strbuf *out)
{
    int count = 0;

    for (size_t i = 0; i < f->services->all.count; i++) {
        const struct service *v = &f->services->all.items[i];

        if (v != worst && trace_rules_service_level(f, v) > LEVEL_OK && count++ < OTHERS_NAMED)
            strbuf_addf(out, "%s%s", ONE_OR_MANY(count, "; also in trouble: ", ", "), v->name);
    }
    if (count > OTHERS_NAMED)
        strbuf_addf(out, " and %d more", count - OTHERS_NAMED);
}

static struct health_finding judge_service(const struct figures *f, const struct service *v,
                                           bool names_others)
{
    LOCAL_STRBUF what = {0};
    LOCAL_STRBUF cause = {0};
    struct alarm alarm = {.level = trace_rules_service_level(f, v), .service = v->name};
    int64_t since_ms = v->stuck_since_ms;

    if (v->beyond) {
        since_ms = v->beyond->commit.beyond_since_ms;
        strbuf_addf(&what, "The commit of %s has been beyond the end of %s/%" PRId32, v->name,
                    v->beyond->topic, v->beyond->partition);
        strbuf_adds(&cause, "the service may skip orders");
        alarm.remedy = "reset its offsets";
    } else if (v->state == GROUP_KEEPS_UP) {
        since_ms = v->missed_ms;
        strbuf_addf(&what, "Kafka has deleted records that %s had not committed", v->name);
        strbuf_addf(&cause, "it has missed %s in all", format_count(v->missed).text);
        alarm.remedy = "raise retention.ms";
    } else {
        strbuf_addf(&what, "The service %s %s stuck", v->name,
                    v->state == GROUP_STUCK ? "has been" : "seems to have been");
        alarm.waits = !v->is_stuck_inside;
        alarm.count = alarm.waits ? v->waiting_orders : 0;
        add_why_stuck(v, &cause);
    }
    if (names_others)
        add_others(f, v, &cause);
    alarm.what = what.data;
    alarm.since_ms = f->now_ms - figures_age(f->now_ms, since_ms);
    alarm.cause = cause.data;
    return finding_alarm(f, alarm);
}

struct health_finding trace_rules_service(const struct figures *f, const struct service *v)
{
    return judge_service(f, v, false);
}

struct health_finding trace_rules_services(const struct figures *f)
{
    const struct service *worst = find_worst(f);
    size_t count = f->services->all.count;
    struct health_finding found;

    if (!completeness_can_judge(&f->completeness) ||
        (f->completeness.is_recent_only &&
         (!worst || trace_rules_service_level(f, worst) == LEVEL_OK)))
        return finding_partial();
    if (!worst)
        return finding_unjudged(finding_make(LEVEL_OK, "no service is known"));
    if (trace_rules_service_level(f, worst) == LEVEL_OK && f->state >= FLOW_STOPPED)
        return finding_unjudged(finding_make(LEVEL_OK, "the trace does not run"));
    if (trace_rules_service_level(f, worst) == LEVEL_OK)
        return finding_make(LEVEL_OK, "none of %zu service%s is stuck", count, PLURAL_S(count));
    found = judge_service(f, worst, true);
    found.at_once = found.level; /* it has lasted long enough */
    return found;
}

/* ---- refusals ---- */

/* How many records the trace has read in the last minute from a topic; with NULL from all. */
static double read_in_minute(const struct figures *f, const char *topic)
{
    double count = 0;

    for (int i = 0; i < f->partition_count && f->minute_seconds > 0; i++)
        if (!topic || strcmp(f->partitions[i].topic, topic) == 0)
            count += f->partitions[i].per_second * f->minute_seconds;
    return count;
}

/* True if the service of this cause refuses much of what it reads, for whatever causes. */
static bool is_flood(const struct figures *f, const struct inbox_cause *newest)
{
    const struct inbox *s = f->inbox;
    int64_t count = 0;

    for (const struct inbox_cause *c = s->causes; c < s->causes + s->cause_count; c++) {
        if (strcmp(c->service ? c->service : "", newest->service ? newest->service : "") != 0)
            continue;
        for (size_t i = 0; i < c->open && f->now_ms - c->refusals[i]->refused_ms < MINUTE_MS; i++)
            count++;
    }
    return count >= BURST_MIN &&
           (double)count * 100 >
               f->settings->dlq_crit * read_in_minute(f, newest->refusals[0]->record.topic);
}

enum level trace_rules_refusal_level(const struct figures *f, const struct inbox_cause *c)
{
    return is_flood(f, c) ? LEVEL_CRIT : LEVEL_WARN;
}

struct health_finding trace_rules_refusals(const struct figures *f)
{
    const struct inbox_cause *c = refusal_alarm_cause(f, f->now_ms - TRACE_RULES_RECENT_MS + 1);

    if (!completeness_can_judge(&f->completeness))
        return finding_partial();
    if (c)
        return refusal_alarm(f, c, trace_rules_refusal_level(f, c), false);
    if (!service_summary_knows_refusals(f->services))
        return finding_unjudged(finding_make(LEVEL_OK, "the trace reads no dead letter topic"));
    return refusal_alarm_overdue(f, finding_make(LEVEL_OK, "no open refusal of the last 15 min"));
}
