#pragma once

#include "history/incidents/order_group.h"
#include "history/incidents/traffic.h"

/* A surge is a time with unusually many bad orders. An order is bad in one of two ways:
 *
 *   it has failed    it has reached a failed status, and counts in the slot in which it began
 *   it has stalled   it had no further step within STALL_MS after a status, or SLOW_STALL_MS after
 *                    a slow one, and counts in the slot in which it reached that status
 *
 * This is what the rule in surge.c asks the store about them. */

#define STALL_MS      INT64_C(900000)
#define SLOW_STALL_MS INT64_C(7200000)
#define STALL_HISTORY (15 * DAY_SLOTS) /* so that each weekday was seen twice */
#define SURGE_MIN     5                /* bad orders, and customers */

struct share {
    int64_t bad, orders;
};

struct group_slot {
    int32_t slot, bad, orders;
};

/* The slots in which a group has orders, in their order. */
struct group_slots {
    int64_t key;
    struct group_slot *slots; /* from malloc */
    size_t count;
};

/* The whole shop comes first. A group that cannot matter may be left out. */
struct slots_by_group {
    struct group_slots *items;
    size_t count, capacity;
};

/* Some of the bad orders of one status. */
struct bad_orders {
    int64_t stall_ms; /* they have waited for longer; 0: they have failed */
    int step;         /* the number of the status */
    int64_t from_ms, to_ms;
    int64_t group;              /* a key */
    bool are_outside;           /* of that group */
    struct group_keys left_out; /* the orders of these groups do not count */
    int64_t at_most;            /* the tallies have so many, so a search can end with the last */
};

/* What only the orders themselves show. */
struct inspection {
    int64_t bad;
    int64_t customers;         /* an order without a customer counts as one */
    int64_t of_one_customer;   /* the most that one of them has */
    int64_t undecided;         /* open orders of that time that have no value for the field yet */
    char value[ORDER_ID_SIZE]; /* of the group */
    const char *field;         /* its name, which stays; NULL for the whole shop */
};

struct order_source {
    void *self;

    /* True if, for some group, this is the shorter of STALL_MS and SLOW_STALL_MS within which most
     * of its orders leave the status. */
    bool (*is_judged_at)(void *self, int64_t stall_ms, int row, struct stretch known);

    /* Adds the slots in [known.from, known.to) of the status in this row of the summary. */
    void (*load)(void *self, int64_t stall_ms, int row, struct stretch known,
                 struct slots_by_group *out);
    void (*inspect)(void *self, const struct bad_orders *which, struct inspection *out);
};
