/* Do the services of a trace keep up? history/summary/service_summary.c has found the state of
 * each. All times are those of Kafka's records, so a first start on an old topic raises no alarm
 * about last week. */

#include "monitor/health/rules/shared.h"

#include <inttypes.h>
#include <sys/param.h>

#include "text/plural.h"

#define OTHERS_NAMED 3

enum kind {
    NONE_STUCK,
    NO_SERVICE,
    TRACE_ENDED,
    PARTIAL,
    HOLE,
    /* These have a service. */
    COMMIT_BEYOND_END,
    MISSED_RECORDS,
    STUCK,
    BEHIND, /* it still commits */
};

static bool has_missed_lately(const struct figures *f, const struct service *v)
{
    return v->missed > 0 && v->missed_ms > 0 && f->now_ms - v->missed_ms < PROBLEM_RECENT_MS;
}

static enum level level_of(const struct figures *f, const struct service *v)
{
    if (v->beyond || v->state == GROUP_STUCK)
        return LEVEL_CRIT;
    if (v->state == GROUP_SILENT || has_missed_lately(f, v))
        return LEVEL_WARN;
    return LEVEL_OK;
}

/* For a service whose level is not OK. */
static struct problem judge_service(const struct figures *f, const struct service *v)
{
    struct problem p = {.level = level_of(f, v), .service = v};

    if (v->beyond) {
        p.kind = COMMIT_BEYOND_END;
        p.since_ms = v->beyond->commit.beyond_since_ms;
    } else if (v->state == GROUP_KEEPS_UP) {
        p.kind = MISSED_RECORDS;
        p.since_ms = v->missed_ms;
    } else {
        p.kind = STUCK;
        p.since_ms = v->stuck_since_ms;
        p.waits = !v->is_stuck_inside;
        p.count = p.waits ? v->waiting_orders : 0;
    }
    p.since_ms = MIN(p.since_ms, f->now_ms);
    return p;
}

/* Of equal levels, the service for which most orders wait. NULL if all are fine. */
static const struct service *find_worst(const struct figures *f)
{
    const struct service *worst = NULL;

    ARRAY_EACH (v, &f->services->all) {
        enum level level = level_of(f, v);

        if (level == LEVEL_OK)
            continue;
        if (!worst || level > level_of(f, worst))
            worst = v;
        else if (level == level_of(f, worst) && v->waiting_orders > worst->waiting_orders)
            worst = v;
    }
    return worst;
}

static struct problem judge_all(const struct figures *f)
{
    const struct service *worst = find_worst(f);
    struct problem p;

    if (!completeness_can_judge(&f->completeness))
        return problem_unknown(PARTIAL);
    if (worst) {
        p = judge_service(f, worst);
        p.counts = true;
        p.at_once = p.level; /* it has lasted long enough */
        return p;
    }
    if (f->completeness.is_recent_only)
        return problem_unknown(PARTIAL);
    if (f->services->all.count == 0)
        return problem_unjudged(NO_SERVICE);
    if (f->state >= FLOW_STOPPED)
        return problem_unjudged(TRACE_ENDED);
    return problem_none(NONE_STUCK);
}

static struct problem judge(const struct figures *f)
{
    if (!f->services)
        return PROBLEM_ABSENT;
    if (rule_hole_hides_services(f))
        return problem_despite_hole(judge_all(f), HOLE);
    return judge_all(f);
}

static void split(const struct figures *f, struct problem_parts *out)
{
    out->is_blind |= figures_lack_recent_orders(f);
    if (!f->services)
        return;
    ARRAY_EACH (v, &f->services->all) {
        if (!v->knows_progress || rule_hole_hides_service(f, v))
            *array_add(&out->hidden) = (struct problem){STUCK, .service = v};
        if (v->is_behind)
            *array_add(&out->quiet) = (struct problem){BEHIND, LEVEL_WARN, .service = v,
                                                       .count = v->waiting_orders, .waits = true};
    }
    if (f->health.alarms[HEALTH_SERVICES].problem.level < LEVEL_WARN)
        return;
    for (enum level level = LEVEL_CRIT; level >= LEVEL_WARN; level--) {
        ARRAY_EACH (v, &f->services->all) {
            if (level_of(f, v) == level)
                *array_add(&out->present) = judge_service(f, v);
        }
    }
}

/* ---- in words ---- */

static void add_why_stuck(const struct service *v, struct strbuf *out)
{
    const struct group_internal *inside = &v->group.internal;
    int64_t usual_ms = group_pace_usual_ms(&v->group.pace);
    bool is_deserted = group_pace_is_deserted(&v->group.pace);
    bool names_place = !is_deserted && v->keeps_up_elsewhere && v->stuck_partitions == 1;

    if (is_deserted)
        strbuf_adds(out, "it has no members");
    else if (v->is_stuck_inside)
        strbuf_addf(out,
                    "%s records wait on its internal topics, and it does not get past %s/%" PRId32
                    " @%" PRId64,
                    format_count(inside->waiting).text, inside->topic, inside->partition,
                    inside->commit);
    else if (names_place)
        strbuf_addf(out, "it does not get past %s/%" PRId32 " @%" PRId64, v->stuck->topic,
                    v->stuck->partition, MAX(v->stuck->commit.offset, 0));
    else if (v->keeps_up_elsewhere)
        strbuf_addf(out, "it commits nothing in %d partitions", v->stuck_partitions);
    else if (usual_ms >= 0)
        strbuf_addf(out, "it usually commits within %s", format_wait(usual_ms + 999).text);
    else
        strbuf_adds(out, "the trace has not seen it commit");
    if (v->stuck && !v->is_stuck_inside && !names_place && v->stuck->waiting > 0)
        strbuf_addf(out, ", and it stands at %s/%" PRId32 " @%" PRId64, v->stuck->topic,
                    v->stuck->partition, v->stuck->oldest[0].offset);
}

static void add_others(const struct figures *f, const struct service *worst, struct strbuf *out)
{
    int count = 0;

    ARRAY_EACH (v, &f->services->all) {
        if (v == worst || level_of(f, v) == LEVEL_OK)
            continue;
        if (count < OTHERS_NAMED)
            strbuf_addf(out, "%s%s", count == 0 ? "; also in trouble: " : ", ", v->name);
        count++;
    }
    if (count > OTHERS_NAMED)
        strbuf_addf(out, " and %d more", count - OTHERS_NAMED);
}

static void add_none_stuck(const struct service_summary *services, struct strbuf *out)
{
    size_t count = services->all.count;
    size_t unknown = 0;

    ARRAY_EACH (v, &services->all)
        unknown += service_lag_doubt(v) != NULL;
    strbuf_addf(out, "none of %zu service%s is ", count, PLURAL_S(count));
    if (unknown > 0)
        strbuf_addf(out, "known to be stuck, but the lag of %zu of them is unknown", unknown);
    else
        strbuf_adds(out, "stuck");
}

static void word(const struct figures *f, const struct problem *p, struct problem_words *w)
{
    const struct service *v = p->service;

    switch ((enum kind)p->kind) {
    case NONE_STUCK:
        add_none_stuck(f->services, &w->what);
        return;
    case NO_SERVICE:
        strbuf_adds(&w->what, "no service is known");
        return;
    case TRACE_ENDED:
        strbuf_adds(&w->what, "the trace does not run");
        return;
    case PARTIAL:
        strbuf_adds(&w->what, WORDS_PARTIAL);
        return;
    case HOLE:
        strbuf_adds(&w->what, WORDS_HOLE);
        return;
    case COMMIT_BEYOND_END:
        strbuf_addf(&w->what, "The commit of %s has been beyond the end of %s/%" PRId32, v->name,
                    v->beyond->topic, v->beyond->partition);
        strbuf_adds(&w->cause, "the service may skip orders");
        strbuf_adds(&w->remedy, "reset its offsets");
        break;
    case MISSED_RECORDS:
        strbuf_addf(&w->what, "Kafka has deleted records that %s had not committed", v->name);
        strbuf_addf(&w->cause, "it has missed %s in all", format_count(v->missed).text);
        strbuf_adds(&w->remedy, "raise retention.ms");
        break;
    case STUCK:
        strbuf_addf(&w->what, "The service %s %s stuck", v->name,
                    v->state == GROUP_STUCK ? "has been" : "seems to have been");
        add_why_stuck(v, &w->cause);
        break;
    case BEHIND:
        strbuf_addf(&w->what, "The service %s is %s behind", v->name,
                    format_wait(figures_age(f->now_ms, v->oldest_waiting_ms)).text);
        strbuf_adds(&w->remedy, "give it more members, or make it faster");
        break;
    }
    w->service = v->name;
    w->about = v;
    if (p->waits && p->count > 0)
        w->keys = KEYS_OF_SERVICE;
    if (p->counts) /* it speaks for all services */
        add_others(f, v, &w->cause);
}

static void name_part(const struct problem *p, struct problem_names *out)
{
    strbuf_addf(&out->key, "services/%s", p->service->name);
    strbuf_addf(&out->name, "the service %s does not keep up", p->service->name);
    strbuf_addf(&out->end, "The service %s keeps up again", p->service->name);
    strbuf_adds(&out->list, p->waits ? "?orders" : "?services");
    if (p->waits)
        problem_names_add_filter(out, "waits_for", p->service->name);
}

static void weigh(const struct figures *f, const struct problem *p, struct stake *out)
{
    const struct list_spec waiting = {LIST_WHERE(SELECT_WAITS_FOR, p->service->name)};

    if (p->waits)
        stake_of_orders(f, &waiting.selection, out);
}

const struct health_rule rule_services = {.name = "services",
                                          .end = "The services keep up again",
                                          .judge = judge,
                                          .word = word,
                                          .split = split,
                                          .name_part = name_part,
                                          .weigh = weigh};
