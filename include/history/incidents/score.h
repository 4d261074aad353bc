#pragma once

#include "history/incidents/usual_share.h"

/* How strongly a group's latest orders speak for trouble, and later for its end. Pure. */

/* The orders since a score was last 0. */
struct run {
    int from;
    struct share share;
    double score;
};

/* It begins zeroed. */
struct score {
    struct run runs[2]; /* for a mild and for a severe fault */
};

static inline double score_highest(const struct score *s)
{
    return s->runs[0].score > s->runs[1].score ? s->runs[0].score : s->runs[1].score;
}

void score_add(struct score *s, struct group_slot slot, const struct usual *usual);

/* Sets those scores to 0 in whose runs less than this share is bad. */
void score_demand(struct score *s, double share);

/* Ends the runs that began before that slot. */
void score_forget_before(struct score *s, int slot);

/* The latest two slots of a group. */
struct latest_slots {
    struct group_slot before, now;
    double rest; /* the part of `now` that has yet to pass, from 0 to 1 */
};

/* Returns the run with the higher score among those that prove trouble, or NULL. */
const struct run *score_proof(const struct score *s, const struct usual *usual, double bar,
                              const struct latest_slots *latest);

/* True if a run of just these orders would pass the bar. */
bool score_would_pass(struct share share, const struct usual *usual, double bar,
                      const struct latest_slots *latest);

/* Follows a group from the run that has proved its trouble. */
struct recovery {
    struct share since; /* all orders from that run on */
    int troubled_to;    /* the slot after the last one that belongs to the trouble */
    double score;
    struct share calm; /* the orders from `troubled_to` on */
    double usual;
    double missed; /* so many orders would usually have come since its last one */
};

struct recovery recovery_begin(struct share trouble, int slot);
void recovery_add(struct recovery *r, struct group_slot slot, double usual);
bool recovery_is_proved(const struct recovery *r);

/* Somebody has switched the group off, so nothing will show whether it works again. */
bool recovery_is_hopeless(const struct recovery *r);

/* Follows whether a surge hits two thirds of the orders that usually go well. The answer changes
 * only when the orders prove it, so a share near that line does not ring a pager again and again.
 * It begins zeroed. */
struct reach {
    double score;
    bool is_wide, was_wide;
};

void reach_add(struct reach *r, struct share orders, double usual);

/* Takes the few orders with which a surge has begun as a proof, if they speak for a wide reach. */
void reach_trust(struct reach *r);
