/* Which statuses finish an order, and how? Kafka cannot tell an end from a place where orders get
 * stuck, so these rules only make the first table of routes, which the owner corrects. They are
 * few, so that the owner can foretell them:
 *
 *   - A step finishes an order if orders stop there. A known word needs less evidence for that.
 *   - Where more orders are delivered, an unknown word is no success.
 *   - What follows the end of an order on another topic leaves that end as it is.
 *   - An end is a failure if its name says so, or if it mostly follows a failure. */

#include "tracker/discover/stages.h"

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

static bool is_end_here(const struct found_step *earlier, const struct found_step *s)
{
    return earlier->ending != ENDING_OPEN && earlier->topic == s->topic;
}

static bool is_end_elsewhere(const struct found_step *earlier, const struct found_step *s)
{
    return earlier->ending != ENDING_OPEN && earlier->topic != s->topic;
}

static bool is_failure(const struct found_step *earlier, const struct found_step *)
{
    return status_is_failure(earlier->label) && earlier->begin == 0; /* "not paid" is a beginning */
}

static bool mostly_follows(const struct discovery *d, const struct found_step *s,
                           bool (*fits)(const struct found_step *earlier,
                                        const struct found_step *s))
{
    return found_flow_count_after(&d->flow, s, fits) * 2 > s->orders;
}

static bool are_more_delivered(const struct discovery *d, const struct found_step *s)
{
    ARRAY_EACH (other, &d->flow.steps)
        if ((*other)->meaning == STATUS_DELIVERED && (*other)->orders >= s->orders)
            return true;
    return false;
}

static bool is_final(const struct discovery *d, const struct found_step *s)
{
    /* Delivered and cancelled mean what they say, although a refund or an invoice may follow. But
     * the topic of the orders has the last word. */
    if (s->meaning >= STATUS_CANCELLED)
        return s->topic == d->start || s->come_home * 2 <= s->settled;
    if (s->topic != d->start && mostly_follows(d, s, is_end_elsewhere))
        return false;
    if (s->meaning == STATUS_ENDED)
        return s->go_on * 2 <= s->settled;
    if (s->go_on * 100 > s->settled * RARE_PERCENT)
        return false;
    if (mostly_follows(d, s, is_end_here))
        return true; /* else it would open the order again */
    if (status_is_failure(s->label) && s->go_on == 0)
        return s->settled > 0;
    if (are_more_delivered(d, s) && !status_is_failure(s->label) &&
        !mostly_follows(d, s, is_failure))
        return false;
    return s->meaning != STATUS_WAITING && !d->is_cut && !is_beginning(s) &&
           s->settled >= FEW_ORDERS;
}

static enum ending ending_of(const struct discovery *d, const struct found_step *s)
{
    if (s->topic->silence != SILENCE_NONE || !*s->label || !is_final(d, s))
        return ENDING_OPEN;
    if (s->meaning == STATUS_DELIVERED)
        return ENDING_DONE;
    return status_is_failure(s->label) || mostly_follows(d, s, is_failure) ? ENDING_FAILED
                                                                           : ENDING_DONE;
}

void discovery_guess_endings(struct discovery *d)
{
    d->is_cut = is_cut(&d->flow);
    ARRAY_EACH (s, &d->flow.steps) /* the early ones first */
        (*s)->ending = ending_of(d, *s);
}
