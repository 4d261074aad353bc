#include "monitor/orders/journey.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/mem.h"
#include "monitor/text/format.h"

const char *holdup_name(enum holdup holdup)
{
    static const char *const names[] = {
        [HOLDUP_NONE] = NULL,     [HOLDUP_WAITING] = "waiting", [HOLDUP_RETRYING] = "retrying",
        [HOLDUP_STUCK] = "stuck", [HOLDUP_MISSED] = "missed",   [HOLDUP_REFUSED] = "refused",
    };

    return names[holdup];
}

/* ---- the steps ---- */

static enum holdup holdup_of(const struct service_visit *v)
{
    /* The service may only be suspected of it, and then has another state. */
    if (v->setback && v->setback->state == SERVICE_REFUSED)
        return HOLDUP_REFUSED;
    if (v->setback && v->setback->state == SERVICE_RETRYING)
        return HOLDUP_RETRYING;
    if (v->state == SERVICE_MISSED)
        return HOLDUP_MISSED;
    if (v->state != SERVICE_WAITING || (v->is_excused && !v->is_stuck))
        return HOLDUP_NONE;
    return v->is_stuck ? HOLDUP_STUCK : HOLDUP_WAITING;
}

static void note_holdup(struct journey *j, enum holdup holdup, const struct journey_step *step,
                        const struct service_visit *visit)
{
    if (holdup == HOLDUP_NONE || holdup < j->holdup || (holdup == j->holdup && step == j->at))
        return;
    j->holdup = holdup;
    j->at = step;
    j->visit = visit;
}

void journey_take(struct journey *j, const struct story *s, const struct story_part *part)
{
    *j = (struct journey){.services = s->services, .orders = s->order_table, .part = part};
    j->steps = mem_alloc_array(part->all_count + 1, sizeof(*j->steps));
    for (const struct story_event *e = part->all; e < part->all + part->all_count; e++) {
        struct journey_step *step = &j->steps[j->count];

        *step = (struct journey_step){.event = e};
        if (e->parsed.trace == TRACE_COPY)
            step->stray = services_stray_of(j->services, &e->parsed);
        else
            step->visits = services_of(j->services, &e->parsed, &step->visit_count);
        if (!step->stray && !step->visits)
            continue;
        j->count++;
        if (step->stray && step->stray->state == SERVICE_REFUSED)
            note_holdup(j, HOLDUP_REFUSED, step, NULL);
        for (size_t i = 0; i < step->visit_count; i++)
            note_holdup(j, holdup_of(&step->visits[i]), step, &step->visits[i]);
    }
}

void journey_release(struct journey *j)
{
    for (size_t i = 0; i < j->count; i++)
        free(j->steps[i].visits);
    free(j->steps);
    *j = (struct journey){0};
}

/* ---- words ---- */

static struct text_buffer age_of(int64_t at_ms, int64_t now_ms)
{
    return format_wait(MAX(now_ms - at_ms, 0));
}

static struct text_buffer age_of_step(const struct journey_step *step, int64_t now_ms)
{
    return age_of(listed_record_of(&step->event->parsed).time_ms, now_ms);
}

static void add_error(const struct setback *setback, struct strbuf *out)
{
    if (*setback->copy->error)
        strbuf_addf(out, ": %s", setback->copy->error);
}

static void add_retries(const struct setback *setback, struct strbuf *out)
{
    if (setback && setback->retries > 0)
        strbuf_addf(out, " after %d %s", setback->retries,
                    setback->retries == 1 ? "retry" : "retries");
}

/* Appends why a record waits, if the commits show a reason. */
static void add_why_waiting(const struct service_visit *v, const char *before, struct strbuf *out)
{
    const char *why = v->is_beyond    ? "its commit is beyond the end of the partition"
                      : v->is_excused ? "the service seems to commit one offset less than it should"
                      : group_pace_is_deserted(&v->service->group->pace)
                          ? "the service has no members"
                      : v->is_stuck ? "the service has stopped committing"
                                    : NULL;

    if (why)
        strbuf_addf(out, "%s%s", before, why);
}

static void add_unknown(const struct journey *j, const struct service_visit *v, struct strbuf *out)
{
    if (v->setback) {
        strbuf_addf(out, "unknown: %s by ",
                    v->setback->state == SERVICE_RETRYING ? "being retried"
                    : v->setback->dead_letter             ? "refused"
                                                          : "retried");
        services_add_owner(j->services, v->setback, out);
    } else {
        strbuf_adds(out, "unknown: the trace has seen no commit that tells");
    }
}

void journey_add_visit(const struct journey *j, const struct journey_step *step,
                       const struct service_visit *visit, int64_t now_ms, struct strbuf *out)
{
    switch (visit->state) {
    case SERVICE_RESENT:
        strbuf_adds(out, "refused, and sent again");
        break;
    case SERVICE_REFUSED:
    case SERVICE_TAKEN:
        strbuf_adds(out, service_state_name(visit->state));
        add_retries(visit->setback, out);
        break;
    case SERVICE_RETRYING:
        strbuf_addf(out, "waiting for retry %d", visit->setback->retries);
        break;
    case SERVICE_UNKNOWN:
        add_unknown(j, visit, out);
        break;
    case SERVICE_MISSED:
        strbuf_adds(out, "missed: Kafka deleted it before the service had committed it");
        break;
    case SERVICE_WAITING:
        strbuf_addf(out, "waiting for %s", age_of_step(step, now_ms).text);
        add_why_waiting(visit, "; ", out);
        break;
    }
}

/* Appends "billing, mail and stock": the services at which a step has this state. Returns false if
 * there is none. */
static bool add_names(const struct journey_step *step, enum service_state state, const char *before,
                      struct strbuf *out)
{
    size_t left = 0;
    bool has_any;

    for (size_t i = 0; i < step->visit_count; i++)
        left += step->visits[i].state == state && !step->visits[i].is_excused;
    has_any = left > 0;
    for (size_t i = 0; i < step->visit_count; i++) {
        if (step->visits[i].state != state || step->visits[i].is_excused)
            continue;
        strbuf_addf(out, "%s%s", before, step->visits[i].service->name);
        before = --left == 1 ? " and " : ", ";
    }
    return has_any;
}

static void add_setback(const struct journey *j, int64_t now_ms, struct strbuf *out)
{
    const struct setback *s = j->visit ? j->visit->setback : j->at->stray;
    struct text_buffer age = age_of(s->copy->self.time_ms, now_ms);

    strbuf_adds(out, j->holdup == HOLDUP_REFUSED ? "Refused by " : "Being retried by ");
    services_add_owner(j->services, s, out);
    strbuf_addf(out, "%s %s ago", j->holdup == HOLDUP_REFUSED ? "" : ", which failed", age.text);
    add_error(s, out);
}

/* Appends the status that most often comes next, and how soon. */
static void add_usual(const struct journey *j, const struct status_summary *status,
                      struct strbuf *out)
{
    const struct order_summary *all = order_table_last(j->orders);
    const int64_t *steps = all->steps[j->part->stay.status];
    int next = 0;

    for (int i = 1; i < LIFE_NO_STATUS; i++)
        next = steps[i] > steps[next] ? i : next;
    if (steps[next] > 0 && status->p95_ms >= 0 && !status->is_last)
        strbuf_addf(out, "; %s usually follows within %s", all->statuses[next].name,
                    format_wait(MAX(status->p95_ms, 1000)).text);
}

/* Kafka does not say who writes to a topic, so an order that does not go on has no culprit. */
static void add_status(const struct journey *j, int64_t now_ms, struct strbuf *out)
{
    const struct life_stay *stay = &j->part->stay;
    const struct status_summary *status = order_table_status(j->orders, stay);
    const struct journey_step *last = j->count ? &j->steps[j->count - 1] : NULL;
    bool is_overdue = !status->is_final && order_table_is_too_long(status, now_ms - stay->since_ms);

    if (!last || !stay->is_there) {
        strbuf_adds(out, last ? "The order was deleted" : "Only copies of the order are known");
        return;
    }
    strbuf_addf(out, "%s: %s %s ago",
                status->is_final ? "Done"
                : is_overdue     ? "Overdue"
                                 : "Last seen",
                status->name, age_of(stay->since_ms, now_ms).text);
    add_names(last, SERVICE_TAKEN, ", taken by ", out);
    if (j->holdup == HOLDUP_WAITING)
        add_names(j->at, SERVICE_WAITING, "; waiting for ", out);
    else if (!status->is_final)
        add_usual(j, status, out);
}

bool journey_compares(const struct journey *j)
{
    return j->holdup <= HOLDUP_WAITING && !order_table_status(j->orders, &j->part->stay)->is_final;
}

void journey_add_headline(const struct journey *j, int64_t now_ms, struct strbuf *out)
{
    const struct life_stay *stay = &j->part->stay;
    /* Somebody who reads only "Stuck at mail" would tell the customer that the parcel is late. */
    bool is_done = j->holdup > HOLDUP_WAITING && stay->is_there &&
                   order_table_status(j->orders, stay)->is_final;
    size_t begin;

    if (is_done)
        strbuf_addf(out, "Done (%s), but ", order_table_status(j->orders, stay)->name);
    begin = out->len;
    switch (j->holdup) {
    case HOLDUP_REFUSED:
    case HOLDUP_RETRYING:
        add_setback(j, now_ms, out);
        break;
    case HOLDUP_MISSED:
        add_names(j->at, SERVICE_MISSED, "Missed by ", out);
        strbuf_adds(out, ": Kafka deleted the record before it was committed");
        break;
    case HOLDUP_STUCK:
        strbuf_addf(out, "Stuck at %s, where it has waited for %s", j->visit->service->name,
                    age_of_step(j->at, now_ms).text);
        add_why_waiting(j->visit, ": ", out);
        break;
    case HOLDUP_WAITING:
    case HOLDUP_NONE:
        add_status(j, now_ms, out);
        break;
    }
    if (is_done)
        out->data[begin] += 'a' - 'A';
}
