#pragma once

#include "history/liveness/tracker_log.h"
#include "history/summary/deferred_events.h"
#include "history/summary/inbox.h"
#include "record/letters/cause.h"

/* All that has failed, by cause: refusals, retrying events, and events that a retry has healed. The
 * causes are those of the inbox. store_select_failures fills it. Pure. Texts are not safe to
 * print. */

enum failure_fate {
    FATE_HEALED, /* by a retry */
    FATE_RETRYING,
    FATE_PROCESSED, /* after it was refused, and sent again */
    FATE_DISMISSED, /* by a person, which a refund does, too */
    FATE_OPEN,
    FATES,
};

struct failure_row {
    const struct inbox_cause *cause; /* NULL: the journal lacks the errors, as of quick attempts */
    int64_t first_ms, last_ms;       /* a healed event has failed until its success */
    int64_t events;
    int64_t fates[FATES];
    ARRAY(struct refusal *) open;
    ARRAY(const char *) retrying_keys; /* for --summary; each once */
};

/* The outages of one subject with one cause. Meanwhile orders wait in Kafka, so the journal may
 * have no failure at all. */
struct outage_row {
    struct past_outage latest;
    char cause[CAUSE_SIZE];
    int64_t first_ms;
    int64_t lasted_ms; /* in all, at the tracker at which that is longest */
    int64_t at_tracker_ms;
};

/* The caller sets the first three. The rest begins zeroed. */
struct failure_list {
    const struct selection *selection;
    int64_t since_ms;    /* leaves out what has last failed before; 0: nothing */
    bool is_of_retrying; /* it has only the events that are retrying now */

    ARRAY(struct failure_row) rows; /* those with open work first, and then the latest first */
    struct failure_row sum;
    ARRAY(struct outage_row) outages;

    struct failure_row without_errors;
    struct inbox grouped; /* it groups only open refusals, so each event is there as one */
    struct hash_table given_up;
    struct deferred_events deferred;
};

/* These borrow what they get, so it belongs into `grouped.arena` or the inbox. The retries of
 * story_retries.c must come before the refusals. */
void failure_list_add_retry(struct failure_list *l, const struct refusal *retry);
void failure_list_add_refusal(struct failure_list *l, struct refusal *r);

/* Adds the outages of one tracker, unless a filter asks for more than a time: no order is known to
 * be hit. */
void failure_list_add_outages(struct failure_list *l, const struct tracker_log *log,
                              int64_t now_ms);

/* Adds the failing events of `deferred`, and makes the rows. */
void failure_list_finish(struct failure_list *l, bool has_several_services);

static inline bool failure_row_has_work(const struct failure_row *row)
{
    return row->fates[FATE_OPEN] + row->fates[FATE_RETRYING] > 0;
}

void failure_list_release(struct failure_list *l);
#define LOCAL_FAILURE_LIST [[gnu::cleanup(failure_list_release)]] struct failure_list
