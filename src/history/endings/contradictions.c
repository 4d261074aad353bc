#include "history/endings/contradictions.h"

#include "base/strbuf.h"
#include "base/utf8.h"
#include "order/status/status_words.h"

#define ENOUGH_ORDERS 20
#define REMEDY        "correct its ending"

/* Of the topics that have the status of this row, returns the one that is first in the settings. */
static const struct topic *topic_of(const struct statuses *all, const struct status_summary *row)
{
    const struct topic *first = NULL;

    ARRAY_EACH (each, &all->all) {
        const struct status *s = *each;

        if (s->topic && s->step && s->step->number == row->number &&
            (!first || topic_rules_of(s->topic)->rank < topic_rules_of(first)->rank))
            first = s->topic;
    }
    return first;
}

/* After a cancellation, other services refund the payment or release the stock. But the first topic
 * is that of the orders themselves. */
static bool is_cleanup(const struct status_summary *final, const struct status_summary *next,
                       const struct topic *other)
{
    return status_meaning(final->label) == STATUS_CANCELLED && !next->is_final &&
           topic_rules_of(other)->rank > 1;
}

static bool is_attempt(const struct statuses *all, const struct status_summary *row)
{
    ARRAY_EACH (s, &all->all)
        if ((*s)->is_attempt && (*s)->step->number == row->number)
            return true;
    return false;
}

/* Of several last steps that come in any sequence, one is final. */
static bool is_beside(const struct order_summary *r, int final, int next)
{
    int64_t swapped = r->steps[next][final].later;

    return status_steps_are_unordered(swapped + r->steps[final][next].later, swapped);
}

static void find_goes_on(const struct order_summary *r, const struct statuses *all, int final,
                         struct strbuf *out, struct strbuf *rest)
{
    const struct status_summary *row = &r->statuses[final];
    const struct topic *topic = topic_of(all, row);
    int64_t reached = r->steps[final][final].later;

    for (int i = 0; topic && reached >= ENOUGH_ORDERS && i < r->status_count; i++) {
        const struct status_summary *next = &r->statuses[i];
        const struct topic *other = topic_of(all, next);

        if (next == row || !other || (next->is_final && other == topic) ||
            (other != topic && is_cleanup(row, next, other)) ||
            r->steps[final][i].later * 2 <= reached || is_beside(r, final, i))
            continue;
        strbuf_addf(out,
                    "Most orders go on to \"%s\" after the final status \"%s\". If that does "
                    "not end an order, " REMEDY,
                    next->label, row->label);
        if (other != topic)
            strbuf_addf(rest, "; if it does, write \"sets_status: false\" for the topic %s",
                        other->facts.name);
        return;
    }
}

/* The note about a changed shop has the right advice for these. */
static bool is_from_change(const struct statuses *all, const struct status_summary *row)
{
    const struct status *step = statuses_at(all, row->number);

    return statuses_is_new(all, step) || statuses_is_stand_in(all, step);
}

void contradictions_find(struct order_summary *r, const struct statuses *statuses, int64_t now_ms)
{
    LOCAL_STRBUF goes_on = {0}, rest = {0};
    LOCAL_STRBUF never_left = {0};

    for (int i = 0; i < r->shown_count; i++) {
        const struct status_summary *row = &r->statuses[r->shown[i]];

        if (row->is_final && goes_on.len == 0 && !is_attempt(statuses, row))
            find_goes_on(r, statuses, r->shown[i], &goes_on, &rest);
        if (!order_summary_is_never_left(r, row, now_ms) || row->steps_before == 0 ||
            row->orders < ENOUGH_ORDERS || row->orders * 10 < row->entered * 9 ||
            !topic_of(statuses, row) || is_from_change(statuses, row))
            continue;
        strbuf_reset(&never_left); /* the last such step is the likeliest end */
        strbuf_addf(&never_left,
                    "Hardly any order leaves the status \"%s\". If that ends an order, " REMEDY,
                    row->label);
    }
    utf8_copy(r->goes_on, sizeof(r->goes_on), strbuf_text(&goes_on));
    utf8_copy(r->goes_on_rest, sizeof(r->goes_on_rest), strbuf_text(&rest));
    utf8_copy(r->never_left, sizeof(r->never_left), strbuf_text(&never_left));
}
