#pragma once

#include "base/uuid.h"
#include "monitor/health/figures.h"
#include "monitor/orders/preview.h"
#include "monitor/store/store.h"
#include "monitor/web/sender.h"

/* A plan is what a preview has shown to an operator. Carrying it out can only do less than that: a
 * refusal that has arrived since is not in the plan, and one that has been closed, sent or refused
 * again is left out.
 *
 * The functions write members of the answer's JSON object. They return 0, or -1 with `e`: ERR_USAGE
 * for a request that is wrong, and ERR_IN_USE for one that does not fit the present state. */

#define PLAN_REFUSALS_MAX 10000

/* A zeroed struct is no plan. */
struct plan {
    char token[UUID_SIZE];
    int64_t made_ms; /* monotonic */
    enum action_kind kind;

    struct hash_table refusals; /* a set of the results of refusal_key */
    struct hash_table excepted; /* the same, of those that the operator has left out */
    bool skips_outdated;
    enum preview_reader reader;
    int64_t rate; /* of a send; the confirmation gives it */

    char order[ORDER_ID_SIZE]; /* if the action is about a whole order */
    size_t event_count;
};

void plan_release(struct plan *p);

/* Call it before each of the others. A decision must know all that was done before it, also a
 * moment ago on the command line. */
int plan_catch_up(struct store *store, const struct clock *clock, struct err *e);

/* Plans to send or dismiss the open refusals of a list. If `ticked` is not NULL, it is a set of
 * keys that narrows the list. The caller has set `kind`, `excepted` and `skips_outdated`. */
int plan_refusals(struct plan *p, struct store *store, const struct selection *selection,
                  const struct hash_table *ticked, const struct figures *now, struct json_writer *w,
                  struct err *e);

/* Plans to close, unclose or note an order. */
int plan_order(struct plan *p, struct store *store, const char *id, struct json_writer *w,
               struct err *e);

/* `what` has the plan's kind, the present time, the name and the note. */
int plan_carry_out(const struct plan *p, struct store *store, struct sender *sender,
                   const struct action *what, struct json_writer *w, struct err *e);
