#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "story/fact.h"
#include "story/refusal.h"

/* The story of one order: its facts, and what follows from them. story_decide is the only place
 * that says what an order's status, total and refusals are. The store saves its result for the
 * lists, and `monitor --order` words the same result. Pure. */

/* A line is compared with so many of the order's lines before and after it. Only a wrong id_path
 * gives an order more, and then the time must not grow with their square. */
#define STORY_NEAR 250

/* An order has entered a status. */
struct status_change {
    const struct status *step; /* NULL: no status yet */
    int64_t since_ms;
    bool is_first; /* nothing came before it, or the order was deleted in between */
};

/* A payment, a parcel or an item. */
struct story_part {
    const char *id;
    const struct fact *latest; /* its latest event with a status */
    int steps;                 /* how many statuses it has had */
    int64_t since_ms;
    bool was_paid; /* it has had a status of a payment */
};

struct story {
    /* Set by the caller. The arena holds the facts and all texts. */
    const struct catalog *catalog;
    const char *key;            /* see fact_read */
    ARRAY(struct fact *) facts; /* story_decide sorts them as they happened, and drops repeats */
    struct arena arena;
    struct catalog *held; /* see story_keep; may be NULL */

    const char *id; /* NULL: the lines have none, so this is no order */
    bool exists;    /* false if it was deleted, or if only copies are known */
    struct status_change now;
    const struct fact *event;      /* that has given it this status, or NULL */
    const char *customer, *number; /* may be NULL */
    double total;                  /* NAN: unknown */
    const char *currency;          /* may be "" */
    bool is_traced;
    size_t event_count;
    int furthest;                        /* the highest rank of a topic on which it has a step */
    size_t reach;                        /* see STORY_EACH_IN_REACH */
    ARRAY(struct status_change) changes; /* the statuses that it has had */
    ARRAY(const struct status *) steps;  /* all that it has reached, each once, in their order */
    ARRAY(struct story_part) parts;
    ARRAY(struct refusal *) refusals; /* the oldest first */
    ARRAY(struct refusal *) retries;  /* those that have ended: see story_retries.c */
};

void story_decide(struct story *s);

/* Lets a decided story outlive the owner of its catalog, and a new reading of the actions: it holds
 * the catalog until story_release, and copies the actions to which it points. */
void story_keep(struct story *s, struct catalog *catalog);

/* Empties the story and keeps its catalog and its memory. */
void story_reset(struct story *s);
void story_release(struct story *s);

static inline bool story_is_final(const struct story *s)
{
    return s->exists && s->now.step && s->now.step->is_final;
}

static inline enum ending story_ending(const struct story *s)
{
    return story_is_final(s) ? s->now.step->ending : ENDING_OPEN;
}

/* True if the order has had a failed attempt on this topic, and has a step on a later one. */
bool story_has_bypassed(const struct story *s, const struct topic *topic);

/* Returns the open refusal that has failed last, or NULL. */
const struct refusal *story_open_refusal(const struct story *s);

/* True if the line of the fact at `at` was written after that of the fact at `other`. */
static inline bool story_has_later_line(const struct story *s, size_t at, size_t other)
{
    int64_t ms = s->facts.items[at]->line_ms, other_ms = s->facts.items[other]->line_ms;

    return ms != other_ms ? ms > other_ms : at > other;
}

/* True if the fact is an outcome, and its service has had the same record again. An unconfirmed
 * success gives way only to another one. */
bool story_is_superseded(const struct story *s, size_t fact);

/* Of an outcome: the refusal of its record by its service, also if this attempt has succeeded. NULL
 * if there is none, and for other facts. */
const struct refusal *story_refusal_of(const struct story *s, size_t fact);

/* True if a trace has written one of its lines. */
bool story_is_traced(const struct story *s);

/* ---- Successes that the handler has never stated: story_unconfirmed.c ---- */

/* True if the fact assumes a success, and the handler has confirmed neither its record nor a later
 * event with its part and status. */
bool story_is_only_assumed(const struct story *s, size_t fact);

/* The same, unless a person has dismissed it. */
bool story_is_unconfirmed(const struct story *s, size_t fact);

/* Returns the first such fact, or NULL. */
const struct fact *story_unconfirmed(const struct story *s);

/* ---- The state of a traced record at a service: story_copies.c ---- */

struct service_view {
    const char *name;
    const struct group *group; /* NULL: only a copy names the service */
    enum service_state state;
    const struct fact *copy; /* the service's newest one, or one that may be its own; or NULL */
    int retries;
};
struct service_views {
    struct service_view *items;
    size_t count, capacity;
};

/* Adds the services that read the record with this place among the facts, or have made a copy of
 * it, by name. */
void story_services(const struct story *s, size_t record, struct service_views *out);

/* True if the copy at this place is the newest one that its service has made of its record. */
bool story_is_newest_copy(const struct story *s, size_t copy);

/* Returns when the service of a copy has first failed with its record. */
int64_t story_first_copy_ms(const struct story *s, const struct fact *copy);

/* How many copies on retry topics belong together with the copy at this place. */
int story_count_retries(const struct story *s, size_t copy);

/* True if story_services does not show this dead letter: its original is not known, or no service
 * could have written it. */
bool story_is_stray(const struct story *s, size_t copy);

/* Appends "shipping", "one of billing, mail", or "an unknown service". */
void story_add_owner(const struct story *s, const struct fact *copy, struct strbuf *out);
