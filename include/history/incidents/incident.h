#pragma once

#include <stdint.h>

#include "history/incidents/bad_orders.h"
#include "history/summary/common_values.h"
#include "record/filters/incident_id.h"

/* An incident is a period in which orders did not flow as they usually do. It follows from the
 * store, so it needs no file, and it is a guess. Pure. */

enum incident_kind {
    INCIDENT_SILENCE,  /* silence.c */
    INCIDENT_FAILURES, /* surge.c */
    INCIDENT_STALL,    /* surge.c */
    INCIDENT_REFUSALS, /* store_incidents.c */
    INCIDENT_KINDS,
};

enum incident_state {
    INCIDENT_ONGOING,
    INCIDENT_OVER,
    INCIDENT_UNREPORTED, /* it has lasted for a week, or its group gets no orders any more */
};

/* For programs. */
extern const char *const incident_kind_names[];
extern const char *const incident_state_names[];

#define INCIDENT_NEW_ORDERS (-1)

/* The part of the shop that failures or a stall have hit, with its own figures. */
struct incident_group {
    const char *field, *value; /* NULL: it is the whole shop */
    int64_t count, of;
    double usual;
    bool is_impersonal; /* so a chat may get its name */
};

/* Its texts are not safe to print. */
struct incident {
    enum incident_kind kind;
    enum incident_state state;
    int64_t began_ms;
    int64_t ended_ms;   /* of an ongoing one: up to which time it is known */
    int64_t noticed_ms; /* since about when a running monitor has reported it */
    bool is_echo;       /* another incident is its cause, or has said the same before */
    bool is_severe;     /* see severity.c */

    int row;                     /* of its status in the summary, or INCIDENT_NEW_ORDERS */
    int step;                    /* the number of that status */
    const char *status, *label;  /* NULL for new orders and for refusals */
    const char *service, *cause; /* of refusals, as in struct inbox_cause; the first may be NULL */
    const char *response;        /* likewise */
    bool is_shape;
    const char *wording; /* that cause for people */

    int64_t count;   /* the orders that came, the shop's bad orders, or the refusals */
    int64_t of;      /* surges: all orders of the shop that could have been bad */
    double usual;    /* silence: so many orders at least; surges: this share of them */
    double expected; /* silence: so many orders on an ordinary day */
    int64_t lead_ms; /* silence: nearly all orders reach the step within this time;
                        failures: they come so long after the order's beginning, on average */

    /* Only of a surge. */
    struct incident_group group;
    bool hits_most_orders; /* now; or at some time, if it is no longer ongoing */
    bool has_widened;
    int64_t troubled_to_ms; /* the orders since then look ordinary */
    struct bad_orders bad_orders;

    /* Only of refusals: when they were refused last, which a redrive may have changed. */
    int64_t listed_from_ms, listed_to_ms;

    /* What the store says about its orders. */
    int64_t orders;    /* those of its list */
    int64_t recovered; /* of these */
    struct money_sum value;
    struct common_values common;
};

static inline bool incident_is_surge(const struct incident *i)
{
    return i->kind == INCIDENT_FAILURES || i->kind == INCIDENT_STALL;
}

/* Orders that never came are in no list. */
static inline bool incident_has_orders(const struct incident *i)
{
    return i->kind != INCIDENT_SILENCE || i->row != INCIDENT_NEW_ORDERS;
}

/* It owns all that it points to. A zeroed struct is empty. */
struct incidents {
    ARRAY(struct incident) all; /* the newest first */
    bool is_current;            /* the journals are known up to the present */
    char blind[200];            /* why a silence cannot be seen, as a sentence; or "" */
    bool is_too_young_for_stalls;
    struct money usual_order; /* the value of an average order, in the usual currency */
    struct arena arena;
};

void incidents_release(struct incidents *all);
#define LOCAL_INCIDENTS [[gnu::cleanup(incidents_release)]] struct incidents

/* Adds the silences and the surges of this traffic. A silence that only follows from an incident
 * which was noticed before it is left out. */
void incidents_find(const struct traffic *t, const struct order_source *source,
                    struct incidents *out);

void incidents_sort(struct incidents *all);

/* The id names the kind, the subject and the beginning. That may still move when late records
 * arrive, so incidents_get also takes an id that is a little off. It returns NULL if none fits. */
struct incident_id incident_id(const struct incident *i);
struct incident *incidents_get(const struct incidents *all, struct incident_id id);

/* True if orders usually have the status in the row `before` when they reach that in `step`. */
bool incident_step_follows(const struct order_summary *summary, int before, int step);

/* ---- The rules. Each adds the incidents of one series, without their status. ---- */

/* When orders could not set out for a step, and from which slot on that was known. */
struct causes {
    struct cause {
        int from, to, known_from;
    } * items;
    size_t count, capacity;
};

/* No silence begins in a stretch that a known cause explains. `causes` is NULL for the new orders,
 * which come more regularly than the later steps. */
void silence_find(const struct traffic *t, const struct series *orders, const struct causes *causes,
                  struct incidents *out);

/* Says in `blind` why silence_find cannot see a silence of the new orders now, if that is so. */
void silence_explain(const struct traffic *t, struct incidents *out);

/* For an incident that has its status. */
bool severity_is_high(const struct traffic *t, const struct incident *i);

/* Finds stalls of that length, or with 0 failures. */
void surge_find(const struct traffic *t, const struct order_source *source,
                const struct traffic_status *status, int64_t stall_ms, struct stretch known,
                struct incidents *out);
