#pragma once

#include <stdint.h>

#include "base/arena.h"
#include "base/array.h"
#include "history/summary/cause_hint.h"
#include "record/filters/selection.h"
#include "story/story.h"
#include "record/lines/pending.h"

/* The events that a tracker has deferred, and that have no outcome yet. store_select_deferred fills
 * it. --retrying, --give-up and --retry-now all take `failing`, so what is listed is what is acted
 * on. A watcher's records are left out, since it has no error and cannot act.
 *
 * For --retrying, it also adds what the services of a trace retry, on which nobody can act here.
 * Pure. Texts are not safe to print. */

struct deferred_event {
    int journal;       /* with its last deferred line, for store_journal_path */
    const char *group; /* the consumer group of that journal's tracker; NULL: not known */
    struct record_place record;
    const char *place; /* the same as a text: see dismissal_place */
    int64_t record_ms; /* kafka_timestamp_ms, exactly as the line has it */

    const char *id;          /* NULL: the record has none */
    const char *status;      /* may be "" */
    const char *customer;    /* of its order; may be NULL */
    const char *order_names; /* see order_names.h */
    double total;            /* NAN: unknown */
    const char *currency;    /* may be "" */

    /* Of its latest failure. All are NULL if the event has not failed, and only waits. */
    const char *error;   /* as the journal has it, so it may quote personal data */
    const char *masked;  /* as the log has it; the file of actions may have only this one */
    const char *summary; /* what people read: the summary of the error, or else the error */
    const char *cause;   /* of that text, as the inbox and --summary have it */
    const char *wording; /* of the error: see cause_word */
    bool has_summary;

    int64_t since_ms, until_ms, next_attempt_ms; /* see struct fact_detail */
    bool may_be_booked;
    enum pending_reason pending; /* as far as the lines of its own order say */
    const char *why_untried;     /* "its tracker is paused"; set by a caller who knows; or NULL */

    bool is_traced;   /* a service retries it, so it counts as failing even without an error */
    const char *copy; /* the place at which it waits on a retry topic; or NULL */

    /* The events that only wait, and that their keys and orders lead back to this one. They may
     * be of other orders. `behind` is the earliest of them, and its `next` the one after
     * that. A journal does not say which events wait for another key of their partition. */
    const struct deferred_event *behind; /* may be NULL */
    int64_t behind_count;
    const struct deferred_event *waits_for, *next; /* of such an event; otherwise NULL */
    bool waits_for_more; /* it also waits for another event than `waits_for` */

    /* For deferred_events_finish. */
    bool is_selected;
    int log;
    uint64_t names[2]; /* of its key and of its order */
    int64_t turn;
    struct deferred_event *first;      /* that it waits for, or itself */
    const struct deferred_event **end; /* of the list `behind` */
};

static inline bool deferred_event_fails(const struct deferred_event *d)
{
    return d->error != NULL || d->is_traced;
}

/* A pending event gets no new line when another order of its key fails. */
static inline bool deferred_event_is_retrying(const struct deferred_event *d)
{
    return !d->pending || (d->waits_for && !d->waits_for->pending);
}

/* What a search for its order takes: the id, or else the place of the record. */
static inline const char *deferred_event_name(const struct deferred_event *d)
{
    return d->id ? d->id : d->place;
}

/* A zeroed struct is empty. It owns all that it points to. */
struct deferred_events {
    bool with_trace; /* the caller sets it to get what the services of a trace retry, too */

    /* The selected events, the oldest first. An event that only waits has no cause, so only the
     * other filters can select it. --after and --before are about `since_ms`. */
    ARRAY(const struct deferred_event *) failing, waiting;

    /* Those of `failing`, for selection_write_unmatched. */
    struct selection_matches matches;
    struct cause_hint hint;

    int64_t watched; /* the retrying records of watchers, whatever the selection is */

    ARRAY(struct deferred_event *) all; /* selected or not */
    struct arena arena;
};

/* Says which journal a fact is from. */
struct deferred_source {
    int journal;
    const char *group;
};

/* Adds the deferred record `f` of the story, and copies what it needs. `names` is what
 * story_names_write gives. Call deferred_events_finish after the last one. */
void deferred_events_add(struct deferred_events *all, const struct story *story,
                         const struct fact *f, const char *names, struct deferred_source source,
                         const struct selection *selection);

/* The same for a trace. `f` is a copy on a retry topic, or a record that a commit defers. */
struct traced_retry {
    const char *service; /* NULL: not known */
    int64_t since_ms;
};
void deferred_events_add_traced(struct deferred_events *all, const struct story *story,
                                const struct fact *f, const char *names, struct traced_retry retry,
                                const struct selection *selection);

void deferred_events_finish(struct deferred_events *all);

void deferred_events_release(struct deferred_events *all);
#define LOCAL_DEFERRED_EVENTS [[gnu::cleanup(deferred_events_release)]] struct deferred_events
