/* Gives each failed event the form of a refusal, lets the inbox group them, and counts their
 * fates. */

#include "history/failure_list.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "record/letters/fault.h"
#include "record/letters/shown_error.h"

struct failure {
    struct refusal shown; /* it comes first, so that a pointer to it points to the failure */
    enum failure_fate fate;
    struct refusal *refusal; /* NULL unless it was refused */
};

static struct failure *add_failure(struct failure_list *l, const struct refusal *shown,
                                   enum failure_fate fate)
{
    struct failure *f = arena_alloc(&l->grouped.arena, sizeof(*f));

    *f = (struct failure){.shown = *shown, .fate = fate};
    f->shown.state = REFUSAL_REFUSED;
    *array_add(&l->grouped.refusals) = &f->shown;
    return f;
}

static void count_event(struct failure_row *row, const struct refusal *r, enum failure_fate fate)
{
    row->first_ms = row->events++ > 0 ? MIN(row->first_ms, r->first_ms) : r->first_ms;
    row->last_ms = MAX(row->last_ms, r->refused_ms);
    row->fates[fate]++;
}

/* ---- the events ---- */

/* A retried event has failed from its first failure to its outcome. */
static bool is_retry_selected(const struct refusal *retry, const struct selection *s)
{
    struct refusal failing = *retry;
    int64_t before_ms = selection_time_ms(s, SELECT_BEFORE);

    if (before_ms > retry->first_ms)
        failing.refused_ms = MIN(retry->refused_ms, before_ms - 1);
    return refusal_is_selected(&failing, s);
}

void failure_list_add_retry(struct failure_list *l, const struct refusal *retry)
{
    const struct refusal **known;

    if (retry->state == REFUSAL_DISMISSED) {
        known = hash_table_get(&l->given_up, &retry->line, sizeof(retry->line),
                               sizeof(struct refusal *));
        *known = retry;
    } else if (!is_retry_selected(retry, l->selection)) {
        return;
    } else if (*retry->error) {
        add_failure(l, retry, FATE_HEALED);
    } else {
        count_event(&l->without_errors, retry, FATE_HEALED);
    }
}

/* A refund also gives up the events that have only waited. */
static bool has_only_waited(const struct refusal *r)
{
    return refusal_is_given_up(r) && !action_given_up_cause(r->error) && !refusal_is_open(r);
}

/* A refusal that was given up counts for the error with which its event was retrying. Of any other
 * one, only the latest failure is known to have had this cause. */
void failure_list_add_refusal(struct failure_list *l, struct refusal *r)
{
    const struct refusal *const *retry = hash_table_find(&l->given_up, &r->line, sizeof(r->line));
    const struct refusal *shown = retry ? *retry : r;
    enum failure_fate closed = refusal_is_processed(r) ? FATE_PROCESSED : FATE_DISMISSED;
    struct failure *f;

    if (!retry && has_only_waited(r))
        return;
    if (!(retry && is_retry_selected(shown, l->selection)) && !refusal_is_selected(r, l->selection))
        return;
    f = add_failure(l, shown, refusal_is_open(r) ? FATE_OPEN : closed);
    f->refusal = r;
    if (!retry)
        f->shown.first_ms = r->refused_ms;
}

static void add_retrying(struct failure_list *l, const struct deferred_event *d)
{
    struct refusal r = {.id = d->id,
                        .place = d->place,
                        .status = d->status,
                        .service = d->group,
                        .names = d->order_names,
                        .total = d->total,
                        .currency = d->currency,
                        .error = d->error ? d->error : "",
                        .first_ms = d->since_ms,
                        .refused_ms = d->since_ms};

    r.wording = d->error ? d->wording : "no error is known";
    r.cause = d->error ? d->cause : r.wording;
    if (d->has_summary) {
        r.summary = d->summary;
        r.summary_key = d->cause;
    }
    add_failure(l, &r, FATE_RETRYING);
}

/* ---- the outages ---- */

/* The same crash may be worded as the tracker reports it, "command ended with exit status 1: no
 * database", or as it is shown, "no database (exit status 1)". */
static uint64_t fault_of_outage(const struct past_outage *o)
{
    LOCAL_STRBUF shown = {0};

    shown_error_add(&shown, o->why);
    return fault_of_error(strbuf_text(&shown));
}

static struct outage_row *row_of_outage(struct failure_list *l, const struct past_outage *o)
{
    struct outage_row row = {.latest = *o, .first_ms = o->since_ms};

    cause_make(row.cause, NULL, o->why);
    ARRAY_EACH (known, &l->outages) {
        if (known->latest.subject == o->subject &&
            fault_of_outage(&known->latest) == fault_of_outage(o))
            return known;
    }
    *array_add(&l->outages) = row;
    return &l->outages.items[l->outages.count - 1];
}

/* A report may date an outage back, so that it overlaps the one before. */
static void add_outage(struct failure_list *l, const struct past_outage *o, int64_t now_ms,
                       int64_t counted_ms[OUTAGE_SUBJECTS])
{
    int64_t until_ms = o->until_ms ? o->until_ms : now_ms;
    int64_t from_ms = MAX(o->since_ms, counted_ms[o->subject]);
    int64_t before_ms = selection_time_ms(l->selection, SELECT_BEFORE);
    struct outage_row *row;

    if (until_ms < MAX(l->since_ms, selection_time_ms(l->selection, SELECT_AFTER)) ||
        (before_ms && o->since_ms >= before_ms))
        return;
    row = row_of_outage(l, o);
    row->first_ms = MIN(row->first_ms, o->since_ms);
    row->at_tracker_ms += MAX(until_ms - from_ms, 0);
    row->lasted_ms = MAX(row->lasted_ms, row->at_tracker_ms);
    if (row->latest.until_ms && row->latest.until_ms <= until_ms)
        row->latest = *o;
    counted_ms[o->subject] = until_ms;
}

void failure_list_add_outages(struct failure_list *l, const struct tracker_log *log, int64_t now_ms)
{
    int64_t counted_ms[OUTAGE_SUBJECTS] = {0};
    struct selection of_orders = *l->selection;
    struct past_outage present;

    of_orders.values[SELECT_AFTER].count = of_orders.values[SELECT_BEFORE].count = 0;
    if (selection_first_option(&of_orders))
        return;
    ARRAY_EACH (row, &l->outages)
        row->at_tracker_ms = 0;
    for (int i = 0; i < log->past_outages.count; i++)
        add_outage(l, &log->past_outages.all[i], now_ms, counted_ms);
    for (enum outage_subject s = 0; s < OUTAGE_SUBJECTS; s++)
        if (tracker_log_outage(log, s, &present))
            add_outage(l, &present, now_ms, counted_ms);
}

/* ---- the rows ---- */

static void add_retrying_key(struct failure_row *row, const char *key, struct hash_table *seen)
{
    size_t count = seen->count;

    hash_table_get(seen, key, strlen(key), 1);
    if (seen->count > count)
        *array_add(&row->retrying_keys) = key;
}

static void add_row(struct failure_list *l, const struct inbox_cause *cause)
{
    struct failure_row row = {.cause = cause};
    struct hash_table keys = {0};

    for (size_t i = 0; i < cause->open; i++) {
        const struct failure *f = (const struct failure *)cause->refusals[i];

        count_event(&row, &f->shown, f->fate);
        if (f->fate == FATE_OPEN)
            *array_add(&row.open) = f->refusal;
        else if (f->fate == FATE_RETRYING && *f->shown.error)
            add_retrying_key(&row, refusal_summary_key(&f->shown), &keys);
    }
    hash_table_release(&keys);
    *array_add(&l->rows) = row;
}

static int work_first(const void *left, const void *right)
{
    const struct failure_row *a = left;
    const struct failure_row *b = right;
    int order = COMPARE(failure_row_has_work(b), failure_row_has_work(a));

    if (!order)
        order = COMPARE(b->last_ms, a->last_ms);
    return order ? order : COMPARE(a->cause, b->cause);
}

void failure_list_finish(struct failure_list *l, bool has_several_services)
{
    ARRAY_EACH (d, &l->deferred.failing)
        add_retrying(l, *d);
    ARRAY_EACH (r, &l->grouped.refusals) {
        if (!has_several_services) /* the lines of an old journal do not name theirs */
            (*r)->service = NULL;
    }
    inbox_sum_up(&l->grouped);
    for (size_t i = 0; i < l->grouped.entry_count; i++)
        add_row(l, &l->grouped.entries[i]);
    array_sort(&l->rows, work_first);
    if (l->without_errors.events > 0)
        *array_add(&l->rows) = l->without_errors;
    ARRAY_EACH (row, &l->rows) {
        l->sum.events += row->events;
        for (int fate = 0; fate < FATES; fate++)
            l->sum.fates[fate] += row->fates[fate];
    }
}

void failure_list_release(struct failure_list *l)
{
    ARRAY_EACH (row, &l->rows) {
        free(row->open.items);
        free(row->retrying_keys.items);
    }
    free(l->rows.items);
    free(l->outages.items);
    inbox_reset(&l->grouped);
    hash_table_release(&l->given_up);
    deferred_events_release(&l->deferred);
}
