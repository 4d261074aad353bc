#pragma once

#include "history/endings/confirmation.h"
#include "history/endings/ending_lists.h"
#include "history/endings/route_samples.h"

/* `monitor --ending`: from the endings of a few orders to the settings that give them. Pure. */

struct ending_wish {
    const char *id;
    enum ending ending;
};

struct correction {
    /* Set by the caller; the rest begins zeroed. */
    const struct ending_wish *wishes;
    size_t wish_count;
    bool is_forced; /* a step may become final although most orders go on from it */
    bool confirms;  /* the endings are right after that; this needs the settings of a trace */

    struct strbuf refusal; /* why nothing must change, in lines that are safe to print; or empty */
    bool lacks_step;       /* it is refused because no step tells two routes apart */
    bool needs_force;      /* it is refused, and the members below say what --force would do */
    struct ending_lists lists;
    bool moves_others;        /* routes that were not named cannot keep their endings */
    struct route_table moved; /* the orders that get another ending; the store counts them */
    struct confirmation confirmation; /* the store finds it, too */
};

/* Takes samples with a finished table. Each wish is among them, with SAMPLE_MUST and no orders.
 * Returns true if it has found lists, even if they need force. In either case, the catalog keeps
 * the new rules until ending_lists_withdraw. */
bool correction_find(struct correction *c, struct route_samples *samples, struct catalog *catalog);

/* Keeps what the caller has set. */
void correction_release(struct correction *c);
