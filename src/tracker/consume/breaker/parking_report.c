#include "tracker/consume/breaker/parking_report.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "record/log/hold_report.h"
#include "record/log/log_event.h"
#include "tracker/consume/breaker/parking.h"
#include "record/letters/cause.h"

#define LOOK_MS   1000  /* no line about records that wait if it is over sooner */
#define CHANGE_MS 10000 /* between two lines about an outage whose errors keep changing */

/* The arguments of parking_report_log. */
struct view {
    struct parking_report *logged;
    struct lane *const *lanes;
    size_t count;
    const struct lane_env *env;
    const char *unfit_remedy;
};

/* Only the beginning of an error counts as its cause: the rest may differ from order to order. */
static void cause_of(const char *error, char *out, size_t size)
{
    snprintf(out, size, "%.*s", (int)strcspn(error, ":;"), error);
}

/* Says what happens to the parked orders, and when. */
static void add_remedy(const struct view *v, const struct slot *slot, struct strbuf *out)
{
    const struct breaker_policy *p = &v->env->policy->breaker;
    bool is_absent =
        breaker_may_be_deployment(&v->env->breaker, &slot->breaker, lane_up_ms(v->env));
    int64_t max_s = (p->max_ms + 999) / 1000;
    bool is_hours = max_s % 3600 == 0;

    if (slot->line.reason < RECORD_PROCESS) {
        strbuf_adds(out, v->unfit_remedy);
        return;
    }
    if (is_absent)
        strbuf_adds(out, "unless the endpoint is only restarting, repair it");
    else if (v->env->answers.error.lead)
        strbuf_adds(out, lead_advice(v->env->answers.error.lead));
    else
        strbuf_adds(out, "repair the handler, or let it reject bad orders");
    strbuf_addf(out,
                "; the failing orders are parked, one of them is tried every %" PRId64
                " s, and the others follow when it succeeds",
                (p->pause_ms + 999) / 1000);
    if (!slot->breaker.was_shut_out && !is_absent)
        strbuf_addf(out, "; they become dead letters if no order succeeds for %" PRId64 " %s",
                    is_hours ? max_s / 3600 : max_s, is_hours ? "h" : "s");
}

static void log_parked(const struct view *v, const struct lane *lane, const struct slot *slot,
                       const char *error)
{
    const struct breaker_order *o = &slot->breaker;
    bool may_be_deployment = breaker_may_be_deployment(&v->env->breaker, o, lane_up_ms(v->env)) &&
                             v->env->now_ms - o->first_failure_ms < HOLD_GRACE_MS;
    LOCAL_STRBUF remedy = {0}, line = {0};

    v->logged->said_ms = v->env->now_ms;
    add_remedy(v, slot, &remedy);
    log_with(v->env->log, EVENT_CIRCUIT_BREAKER_OPENED, cause_first_line(&line, error),
             LOG_INT("partition", lane->partition), LOG_INT("offset", slot->message.offset),
             LOG_TEXT("reason", record_reason_name(slot->line.reason)),
             LOG_INT("pause_ms", v->env->policy->breaker.pause_ms),
             LOG_INT("waiting", (int64_t)lane->slots.counts[SLOT_PARKED]),
             LOG_JSON("may_be_deployment", may_be_deployment ? "true" : "false"),
             LOG_TEXT("remedy", remedy.data));
}

/* Logs once that the partition has parked orders, and once that all of them have ended.
 * Returns true if it has written a line. */
static bool warn_of_parked_in(const struct view *v, struct lane *lane)
{
    const struct slot *first = slots_first(&lane->slots, SLOT_PARKED);

    if (lane->breaker.is_parking_logged && !parking_is_used(lane))
        log_with(v->env->log, EVENT_CIRCUIT_BREAKER_CLOSED, NULL,
                 LOG_INT("partition", lane->partition));
    else if (!lane->breaker.is_parking_logged && first &&
             lane_up_ms(v->env) - first->breaker.failing_since_up_ms >= LOOK_MS)
        log_parked(v, lane, first, first->error);
    else
        return false;
    lane->breaker.is_parking_logged = !lane->breaker.is_parking_logged;
    if (first)
        cause_of(first->error, v->logged->why, sizeof(v->logged->why));
    return true;
}

/* The monitor's alarm repeats the latest such error, so the error names the order. */
static void name_suspect(const struct view *v)
{
    struct parked worst = parking_worst(v->lanes, v->count);
    LOCAL_STRBUF error = {0};

    if (!worst.slot || !breaker_is_suspect(&worst.slot->breaker) ||
        !worst.lane->breaker.is_parking_logged ||
        v->logged->named_suspect == lane_tag(worst.lane, worst.slot))
        return;
    v->logged->named_suspect = lane_tag(worst.lane, worst.slot);
    strbuf_adds(&error, "order ");
    if (worst.slot->order.id)
        strbuf_addf(&error, "%.80s ", worst.slot->order.id);
    strbuf_addf(&error,
                "at offset %" PRId64 " of partition %" PRId32
                " keeps failing, also after others have succeeded: %s",
                worst.slot->message.offset, worst.lane->partition, worst.slot->error);
    log_parked(v, worst.lane, worst.slot, error.data);
}

/* An outage may change its cause, and whoever has repaired the first one needs to hear of the
 * next. */
static void name_new_cause(const struct view *v)
{
    const char *error = v->env->answers.failures > 0 ? v->env->answers.error.text : "";
    char cause[sizeof(v->logged->why)];
    struct parked worst;

    cause_of(error, cause, sizeof(cause));
    if (!*error || strcmp(cause, v->logged->why) == 0)
        return;
    if (v->env->now_ms - v->logged->said_ms < CHANGE_MS)
        return;
    if (!v->env->breaker.is_open && !schedule_only_rejects(&v->env->schedule))
        return; /* that is no outage */
    worst = parking_worst(v->lanes, v->count);
    if (!worst.slot || !worst.lane->breaker.is_parking_logged)
        return;
    memcpy(v->logged->why, cause, sizeof(cause));
    log_parked(v, worst.lane, worst.slot, error);
    v->logged->named_suspect = 0;
}

void parking_report_log(struct parking_report *logged, struct lane *const *lanes, size_t count,
                        const struct lane_env *env, const char *unfit_remedy)
{
    const struct view v = {logged, lanes, count, env, unfit_remedy};

    logged->has_parked = false;
    for (size_t i = 0; i < count; i++) {
        if (warn_of_parked_in(&v, lanes[i]))
            logged->named_suspect = 0; /* another line is now the latest */
        logged->has_parked |= lanes[i]->breaker.is_parking_logged;
    }
    if (!logged->has_parked)
        return;
    name_new_cause(&v);
    if (env->breaker.is_open) /* while orders still succeed, the choice changes from turn to turn */
        name_suspect(&v);
}
