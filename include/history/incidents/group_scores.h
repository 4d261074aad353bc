#pragma once

#include "base/arena.h"
#include "history/incidents/score.h"

/* The scores of all groups for one status, as time moves through the slots, and what they prove.
 * surge.c makes incidents of that. */

/* The last run about which the orders were asked, and their answer. */
struct confirmation {
    struct run run;
    bool is_given;
    struct inspection inspection;
};

/* A group, or the orders outside one. */
struct track {
    struct group_slots *group;
    const struct track *outside_of; /* NULL for a group */
    size_t next;                    /* of its slots */
    struct group_slot *now;         /* NULL: it has no order in the present slot */
    struct score score;
    struct usual_share past;

    struct confirmation of_all;       /* by all orders of the track */
    struct confirmation without_part; /* by its orders outside the group of the surge */

    /* For surge.c. */
    bool is_awaited;
    struct recovery recovery;
};

/* Set the members up to `arena` before group_scores_begin. */
struct group_scores {
    const struct traffic *traffic;
    const struct order_source *source;
    int step; /* the number of the status */
    struct usual_basis basis;
    struct arena *arena; /* for the results of group_scores_bad_orders */

    struct track *tracks; /* the whole shop comes first */
    size_t track_count;
    int slot; /* the present one */
};

#define EACH_TRACK(t, w) \
    for (struct track *t = (w)->tracks; t < (w)->tracks + (w)->track_count; t++) // NOLINT

void group_scores_begin(struct group_scores *w, struct slots_by_group *groups);
void group_scores_end(struct group_scores *w);

/* Moves on to a slot in which the shop has orders, and adds them to the scores. Returns false if
 * that time is not judged. */
bool group_scores_take_slot(struct group_scores *w, int slot);

/* The same for the orders outside a group. */
void group_scores_add_outside(const struct group_scores *w, struct track *outside);

/* Forgets the runs that began before `slot`. Call it when a surge has changed the basis. */
void group_scores_reset(struct group_scores *w, int slot);

/* Returns the run that proves trouble now, with a score above `least`; or NULL. */
const struct run *group_scores_proof(const struct group_scores *w, struct track *t, double least);

/* True if the run's orders still confirm the trouble when those in `part` are left out. */
bool group_scores_confirm_without(const struct group_scores *w, struct track *t,
                                  const struct run *run, const struct track *part);

struct bad_orders group_scores_bad_orders(const struct group_scores *w, const struct track *t,
                                          int from, int to);

static inline const struct usual *usual_of(const struct group_scores *w, struct track *t)
{
    return usual_share_at(t->outside_of ? &w->tracks->past : &t->past, w->slot);
}

/* The orders of a group in [from, to), up to the present slot. */
struct share track_share(const struct track *t, int from, int to);
