/* Which statuses finish an order? */

#include "discover/stages.h"

#define FEW_ORDERS   3  /* fewer are no evidence */
#define RARE_PERCENT 15 /* of finished orders are returned, refunded or the like */

static bool is_beginning(const struct found_step *s)
{
    return s->begin * 2 > s->orders;
}

/* If orders take longer than the time that was read, they seem to begin at several steps. */
static bool is_cut(const struct found_flow *f)
{
    size_t beginnings = 0;

    ARRAY_EACH (s, &f->steps)
        beginnings += is_beginning(*s) && (*s)->orders * 20 > f->orders.count;
    return f->complete_from_ms > 0 && beginnings > 1;
}

static bool is_most(size_t count, const struct found_step *s)
{
    return count * 2 > s->settled;
}

/* Delivered and cancelled mean what they say, although a refund or an invoice may follow. But the
 * topic of the orders has the last word. */
static bool is_firm_final(const struct discovery *d, const struct found_step *s)
{
    return s->meaning >= STATUS_CANCELLED && (s->topic == d->start || !is_most(s->come_home, s));
}

/* True if another step is known to finish many orders in the regular way. */
static bool has_known_end(const struct found_flow *f, const struct found_step *s,
                          enum status_meaning meaning)
{
    ARRAY_EACH (other, &f->steps)
        if (*other != s && (*other)->meaning == meaning && (*other)->is_final &&
            (*other)->orders * 4 >= s->orders)
            return true;
    return false;
}

static bool is_final(const struct discovery *d, const struct found_step *s)
{
    const struct found_flow *f = &d->flow;
    size_t finished = s->topic == d->start ? 0 : found_flow_count_finished(f, s, false);

    if (s->meaning == STATUS_DELIVERED)
        return s->is_final;
    /* A refund leaves a delivered order delivered, and a cancelled one cancelled. But the step
     * stays final if nothing else has finished one of its orders. */
    if (s->meaning == STATUS_CANCELLED)
        return s->is_final && finished < s->orders;
    if (finished * 2 > s->orders)
        return false;
    if (s->arrive >= FEW_ORDERS && s->arrive * 20 > s->settled)
        return false;
    if (s->meaning == STATUS_ENDED)
        return !is_most(s->go_on, s) &&
               !(d->is_cut && s->topic != d->start && has_known_end(f, s, STATUS_DELIVERED));
    if (s->go_on * 100 > s->settled * RARE_PERCENT)
        return false;
    if (found_flow_count_finished(f, s, true) * 2 > s->orders)
        return true; /* else it would open the order again */
    if (s->meaning == STATUS_WAITING || d->is_cut || is_beginning(s) || s->settled < FEW_ORDERS)
        return false;
    /* The usual way of an order has only one end. */
    return (s->orders - s->begin) * 2 <= f->moving ||
           !(has_known_end(f, s, STATUS_DELIVERED) || has_known_end(f, s, STATUS_ENDED));
}

void discovery_guess_endings(struct discovery *d)
{
    d->is_cut = is_cut(&d->flow);
    ARRAY_EACH (s, &d->flow.steps)
        (*s)->is_final = (*s)->topic->silence == SILENCE_NONE && is_firm_final(d, *s);
    ARRAY_EACH (s, &d->flow.steps) /* the early ones first */
        (*s)->is_final = (*s)->topic->silence == SILENCE_NONE && is_final(d, *s);
}
