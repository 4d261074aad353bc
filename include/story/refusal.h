#pragma once

#include <stdint.h>

#include "record/letters/cause_response.h"
#include "record/filters/selection.h"
#include "story/fact.h"

/* One record that one service has refused. If the record is sent again and fails again, that is
 * still the same refusal. Its texts are not safe to print. Pure. */

enum refusal_state {
    REFUSAL_REFUSED,    /* nothing has happened since */
    REFUSAL_SENT_AGAIN, /* the record is on a topic again, and the service has not taken it yet */
    REFUSAL_PROCESSED,  /* the service has taken the record that was sent again */
    REFUSAL_CORRECTED,  /* it has taken a duplicate, or a twin that was sent instead */
    REFUSAL_DISMISSED,
};

/* Returns "refused", "sent again", and so on. */
const char *refusal_state_name(enum refusal_state state);

/* How the dead letter of another program compares with the refused record: see likeness.h. */
enum letter_likeness {
    LETTER_EXACT,      /* it has the same value, or no trace has compared the two */
    LETTER_UNCOMPARED, /* the trace does not have the record */
    LETTER_DIFFERS,
    LETTER_NO_RECORD, /* it has another format, order or status, so it is a kind of notice */
};

/* Why a redrive holds a refused record back: see actions/proof.h. */
enum objection {
    OBJECTION_NONE,
    OBJECTION_OTHER_CLUSTER,
    OBJECTION_OTHER_LETTER,
    OBJECTION_UNPROVED_TOPIC,
    OBJECTION_EMPTY_PLACE,
    OBJECTION_OTHER_RECORD,
    OBJECTION_REPLACES_LATER,
    OBJECTION_CUT_BY_MAX,
    OBJECTION_EARLIER_REFUSAL, /* see actions/earlier.h */
    OBJECTION_WAITS,        /* with --skip-outdated: a newer record of its order waits in Kafka */
    OBJECTION_ADDED_BOOKED, /* only --with-earlier has chosen it, and it may be booked */
    /* See producer/redrive/consent.h. */
    OBJECTION_DOUBT,
    OBJECTION_OLDER,
    OBJECTION_NEW_DOUBT,
    OBJECTION_NOT_NEWEST,
    OBJECTION_EARLIER_EVENT,
    OBJECTIONS,
};

/* A twin is another record of the same order, topic, part and status. */
enum refusal_twin {
    TWIN_IS_OLDER = 1 << 0,      /* and refused, too */
    TWIN_IS_NEWER = 1 << 1,      /* likewise */
    TWIN_IS_ON_ITS_WAY = 1 << 2, /* it was sent again, or waits for the service */
    TWIN_WAS_TAKEN = 1 << 3,     /* by the service */
};

struct refusal {
    enum refusal_state state;
    const char *id;         /* NULL: the record has none */
    const char *part;       /* NULL: it has none */
    const char *status;     /* may be "" */
    const char *place;      /* of the record when it first failed, or else of its dead letter */
    const char *service;    /* the consumer group that refused it; NULL: not known */
    const char *refused_by; /* in a trace: the service, or "one of billing, mail"; else NULL */
    double total;           /* NAN: unknown */
    const char *currency;   /* may be "" */
    const char *names;      /* its order's customer and fields: see order_names.h */
    int64_t order_number;   /* the store's; 0 in a story */

    /* Of the latest failure. */
    const char *error;
    const char *whole_error; /* with all its lines; NULL if `error` has all */
    enum record_reason reason;
    const char *topic; /* of the record; NULL: not known */
    enum topic_evidence topic_evidence;
    const char *origin;           /* its place, if that is certain or named; or NULL */
    const char *wording;          /* its cause with all numbers: see cause_word */
    const char *cause;            /* see cause_make */
    const char *summary, *masked; /* see record/letters/explanation.h */
    const char *summary_key;      /* cause_make of the summary; NULL like that */
    const char *shape;            /* if an inbox shows it together with similar causes; else NULL */
    struct record_place record;   /* may be unknown, as may the next */
    struct record_place dead_letter;
    int64_t line; /* the store's number for its line */
    int journal;
    bool is_foreign;     /* the dead letter is not one of our tracker's */
    bool is_by_tracker;  /* a trace has read the dead letter, and one of our trackers wrote it */
    bool is_older;       /* than what is left of the journal, which lacks it; set by a redrive */
    bool is_by_handler;  /* the user's code has refused it */
    bool had_no_answer;  /* although the error may not say so; ask refusal_may_be_booked */
    bool is_unconfirmed; /* it may be booked only because of a 2xx that has confirmed nothing */
    bool is_unread;      /* the record is no order in the configured format */
    enum letter_likeness likeness;
    bool lacks_original;        /* it is known that a redrive cannot send the original instead */
    bool is_letter_replaced;    /* a redrive has found the original, which differs from it */
    unsigned twins;             /* a set of enum refusal_twin; 0 unless it is open */
    const char *other_refusers; /* of its record, each followed by a newline; or NULL */
    /* If it is open: the place of a later event with its part and status that the service has
     * taken; else NULL. That may be a correction, or a second payment. */
    const char *perhaps_corrected_by;
    bool was_sent_astray;     /* a redrive without --to has sent it to another topic */
    bool is_order_closed;     /* see story_closing */
    bool is_withheld_ending;  /* it stays open: see story_withholds and fact_cancels_order */
    int repeats;              /* how often the record was sent again; set in a story */
    enum objection objection; /* set by a redrive or a plan, in a copy of the refusal */
    const char *order;        /* order_full of the line; NULL: not read, or none */
    int replays;              /* how often it has failed again at a new place */

    /* Among the open refusals of its order at its service: see refusal_turns.c. */
    int turn;                      /* how many are about earlier events */
    const struct refusal *earlier; /* the last of these; set in a story and by refusals_link */
    /* It is outdated only by a final event which its service has refused, too. */
    bool is_end_refused;

    /* A time of 0 means never. */
    int64_t first_ms;               /* the first failure */
    int64_t refused_ms;             /* the latest failure */
    int64_t written_ms;             /* of the record that has failed then; set in a story */
    int64_t resent_ms;              /* when a trace saw the record come again after that */
    bool is_send_unseen;            /* only the file of actions has that time; set in a story */
    int64_t processed_ms;           /* of the event that has closed it */
    int64_t assumed_ms;             /* of a success that is only assumed, which closes nothing */
    int64_t outdated_ms;            /* when the journal first showed that the order has moved on */
    const struct action *dismissal; /* or the closing of its order; NULL unless it is dismissed */
};

static inline bool refusal_is_open(const struct refusal *r)
{
    return r->state <= REFUSAL_SENT_AGAIN;
}

/* True if a person has given the record up. */
bool refusal_is_given_up(const struct refusal *r);

static inline bool refusal_is_processed(const struct refusal *r)
{
    return r->state == REFUSAL_PROCESSED || r->state == REFUSAL_CORRECTED;
}

/* True if it is open although the order has moved on since. */
static inline bool refusal_is_outdated(const struct refusal *r)
{
    return refusal_is_open(r) && r->outdated_ms != 0;
}

/* True if it is open, although the progress of a redrive may have passed its dead letter. For the
 * progress STORED BY 0.17.0, a later event with the same status had closed a refusal. */
static inline bool refusal_may_be_passed(const struct refusal *r)
{
    return r->state == REFUSAL_REFUSED && (r->was_sent_astray || r->perhaps_corrected_by);
}

/* True if it was sent again, has failed again, and nothing has happened since. */
bool refusal_is_refused_again(const struct refusal *r);

/* True if the handler may have stored the record all the same: see record/letters/booked.h. */
bool refusal_may_be_booked(const struct refusal *r);

/* True if this service has an open refusal of the record: this one, or another. */
bool refusal_is_shared_by(const struct refusal *r, const char *service);

/* Who has refused it and why, as lists show that. Both may be "". */
static inline const char *refusal_refuser(const struct refusal *r)
{
    if (r->refused_by)
        return r->refused_by;
    return r->service ? r->service : "";
}

static inline const char *refusal_error(const struct refusal *r)
{
    return *r->error ? r->error : r->wording;
}

/* What people read instead of the error. */
static inline const char *refusal_summary(const struct refusal *r)
{
    return r->summary ? r->summary : refusal_error(r);
}

/* The wording and the cause of that text. */
static inline const char *refusal_summary_wording(const struct refusal *r)
{
    return r->summary ? r->summary : r->wording;
}

/* Returns the error whose values the summary hides, or NULL without a summary. */
static inline const char *refusal_answer(const struct refusal *r)
{
    return r->summary ? r->error : NULL;
}

static inline const char *refusal_summary_key(const struct refusal *r)
{
    return r->summary_key ? r->summary_key : r->cause;
}

/* Returns the cause for a line in the file of actions. What a give-up has masked there stays so. */
const char *refusal_action_cause(const struct refusal *r);

bool refusal_is_selected(const struct refusal *r, const struct selection *s);

/* See selection_match. */
void refusal_match(const struct refusal *r, const struct selection *s, struct selection_matches *m);

struct refusal_places {
    char letter[DISMISSAL_PLACE_SIZE], record[DISMISSAL_PLACE_SIZE];
};

/* Returns the refusal as a selection sees it. The result points into `places`. */
struct selectable refusal_selectable(const struct refusal *r, struct refusal_places *places);

/* Returns what --refusal takes: the place of its dead letter, which is in `out`, or without one
 * that of its record. */
const char *refusal_position(const struct refusal *r, char out[DISMISSAL_PLACE_SIZE]);

/* The key of the entry in which people see it. Entries with one key differ in their response. */
static inline const char *refusal_entry(const struct refusal *r)
{
    return r->shape ? r->shape : refusal_summary_key(r);
}

static inline struct response refusal_response(const struct refusal *r)
{
    return cause_response_of(r->wording);
}

/* Returns 0 if people see both in the same entry, provided that one service has refused them. */
int refusal_compare_entries(const struct refusal *a, const struct refusal *b);

/* Sets `earlier` of refusals from the store, among which must be all open ones. Returns true if any
 * has an earlier one. */
bool refusals_link(struct refusal *const *refusals, size_t count);

/* ---- what people have done about it: refusal_actions.c ---- */

/* Returns the dismissal that covers the latest failure, or NULL. */
const struct action *refusal_find_dismissal(const struct refusal *r, const struct actions *all);

/* Returns the action that has sent the record again since the latest failure, or NULL. That may
 * have been for the refusal of another service. For `group`, see action_sends_for. */
const struct action *refusal_find_send(const struct refusal *r, const struct actions *all,
                                       const char *group);

/* True if the latest send has gone to another topic than that of the record, although nobody has
 * asked for that with --to. Such a send does not count. */
bool refusal_was_sent_astray(const struct refusal *r, const struct actions *all);

/* ---- names ---- */

/* Writes a name for the latest failure and returns `out`. A record that fails again gets another
 * key, so an old selection on a page does not include it. */
#define REFUSAL_KEY_SIZE 17
const char *refusal_key(const struct refusal *r, char out[REFUSAL_KEY_SIZE]);

/* Writes "orders/0 @17" and returns `out`; returns NULL if the place is not known. */
const char *record_place_text(char out[DISMISSAL_PLACE_SIZE], struct record_place place);

/* The reverse. The topic of the result is in `topic`, or NULL if `text` is NULL or no place. */
struct record_place record_place_read(const char *text, char topic[DISMISSAL_PLACE_SIZE]);
