#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "history/incidents/traffic.h"
#include "history/summary/common_values.h"
#include "record/incident_id.h"

/* An incident is a period in which orders did not flow as they usually do. It follows from the
 * store, so it needs no file, and it is a guess. docs/answers.md has the rules. Pure. */

enum incident_kind {
    INCIDENT_SILENCE,  /* silence.c */
    INCIDENT_FAILURES, /* failure_surge.c */
    INCIDENT_REFUSALS, /* store_incidents.c */
    INCIDENT_KINDS,
};

enum incident_state {
    INCIDENT_ONGOING,
    INCIDENT_OVER,
    INCIDENT_UNREPORTED, /* it has lasted for a week, so it is what is usual now */
};

/* For programs. */
extern const char *const incident_kind_names[];
extern const char *const incident_state_names[];

#define INCIDENT_NEW_ORDERS (-1)

struct incident_window {
    int64_t from_ms, to_ms;
};

/* Its texts are not safe to print. */
struct incident {
    enum incident_kind kind;
    enum incident_state state;
    int64_t began_ms;
    int64_t ended_ms; /* of an ongoing one: up to which time it is known */

    /* The window that has raised it, and the one that has ended failures; zero if there is none. */
    struct incident_window raised_by, ended_by;

    int row;                     /* of its status in the summary, or INCIDENT_NEW_ORDERS */
    int step;                    /* the number of that status */
    const char *status, *label;  /* NULL for new orders and for refusals */
    const char *service, *cause; /* of refusals; the first may be NULL */
    const char *wording;         /* that cause for people */

    int64_t count;   /* the orders that came, the orders that failed, or the refusals */
    int64_t of;      /* failures: all new orders of the period */
    double usual;    /* silence: so many orders at least; failures: this share of them */
    double expected; /* silence: so many orders on an ordinary day */
    int64_t lead_ms; /* silence: nearly all orders reach the step within this time;
                        failures: they come so long after the order's beginning, on average */

    /* What the store says about its orders. */
    int64_t orders;    /* those of its list */
    int64_t recovered; /* of these */
    struct money_sum value;
    struct common_values common;
};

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
    struct money usual_order;   /* the value of an average order, in the usual currency */
    struct arena arena;
};

void incidents_release(struct incidents *all);
#define LOCAL_INCIDENTS __attribute__((cleanup(incidents_release))) struct incidents

/* Adds the silences and the failures of this traffic. One that only follows from another is left
 * out.
 *
 * A window may raise or end an incident while its last slot still fills, and fall just short of the
 * rule a minute later. So a running monitor passes what it has found the last time as `earlier`.
 * Those windows count until they miss the rule by far, as after late records. */
void incidents_find(const struct traffic *t, const struct incidents *earlier,
                    struct incidents *out);
void incidents_sort(struct incidents *all);

/* The id names the kind, the subject and the beginning. That may still move when late records
 * arrive, so incidents_get also takes an id that is a little off. It returns NULL if none fits. */
struct incident_id incident_id(const struct incident *i);
struct incident *incidents_get(const struct incidents *all, struct incident_id id);

/* True if orders usually have the status in the row `before` when they reach that in `step`. */
bool incident_step_follows(const struct order_summary *summary, int before, int step);

/* ---- The rules. Each adds the incidents of one series, without their status. ---- */

/* The windows of the earlier incidents of that series. */
struct earlier_windows {
    struct stretches raised, ended;
};

/* No silence begins in the stretches that another incident explains. They are NULL for the new
 * orders, which come more regularly than the later steps. */
void silence_find(const struct traffic *t, const struct series *orders,
                  const struct earlier_windows *earlier, const struct stretches *explained,
                  struct incidents *out);

/* Says in `blind` why silence_find cannot see a silence of the new orders now, if that is so. */
void silence_explain(const struct traffic *t, struct incidents *out);

void failure_surge_find(const struct traffic *t, const struct traffic_status *failure,
                        const struct earlier_windows *earlier, struct incidents *out);
