#pragma once

#include "history/incidents/bad_orders.h"

/* Which share of a group's orders is usually bad at some time. It follows from the group's own
 * past, because some groups always do worse than the shop. Pure. */

/* What all groups of one status have in common. */
struct usual_basis {
    const struct traffic *traffic;
    int64_t stall_ms;      /* as in struct bad_orders */
    struct stretches over; /* the surges that have recovered, which are no part of what is usual */
    int ongoing_from;      /* nothing from this slot on is learned yet; INT_MAX without a surge */
};

#define SURGE_LEAD 0.15 /* above the usual share */

/* How much a bad and a good order speak for a suspected share, and against the usual one. */
struct weights {
    double bad, good;
};
struct weights weights_of(double usual, double suspected);

struct usual {
    double share;
    double cautious; /* a little more, since a short past may have had few bad orders by chance */
    struct weights weights[2]; /* in the scores for a mild and for a severe fault */
    bool is_judged; /* the group has enough earlier orders, and not too many of them are bad */
    bool is_slow;   /* most of its orders stall, as bank transfers do */
};

/* Time only moves forward in it. */
struct usual_share {
    const struct usual_basis *basis;
    const struct group_slots *group; /* borrowed */
    int oldest, next;     /* the four weeks are the hours from `oldest` to before `next` */
    struct share learned; /* in those hours */
    struct share weeks;   /* the same, and for a young group its first orders after them */
    struct share *hours;
    int hour_count;
    int usual_to; /* `usual` holds before this slot */
    struct usual usual;
};

void usual_share_init(struct usual_share *u, const struct usual_basis *basis,
                      const struct group_slots *group);
void usual_share_release(struct usual_share *u);

/* The result stays until the next call. */
const struct usual *usual_share_at(struct usual_share *u, int slot);

/* Call it after the basis has changed. */
void usual_share_refresh(struct usual_share *u);

/* Takes orders out of a slot that is not learned yet. */
void usual_share_take_out(struct usual_share *u, struct group_slot *slot, struct share part);

/* Never 0 or 1, since no sample proves that. */
double usual_share_of_weeks(const struct usual_share *u);

double usual_share_orders_a_year(const struct usual_share *u);

/* The orders of the same three hours on the last seven days. */
int64_t usual_share_orders_at(const struct usual_share *u, int slot);

/* The median share of the same three hours on the seven days before, or with `way` -1 after the
 * slot. It is negative if none of them has had an order then. */
double usual_share_on_other_days(const struct usual_share *u, int slot, int way);
