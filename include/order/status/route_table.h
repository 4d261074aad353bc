#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/array.h"
#include "base/hash_table.h"
#include "order/status/ending.h"

/* The orders summed up by their routes. A step is a status on a topic, and the route of an order is
 * the set of steps that it has reached. Orders with the same route and ending make one row. Add the
 * orders, finish the table, and then read `rows`. Pure. */

#define ROUTE_STEPS_MAX 64
#define ROUTE_EXAMPLES  3

struct route_step {
    const char *topic;  /* NULL outside a trace */
    const char *status; /* as in the journal */
    bool is_silent;     /* its topic sets no status */
    bool is_new;        /* since the endings were confirmed */

    /* Set by the table. */
    const char *label;
    uint64_t key;
    bool has_namesake; /* another topic has the same status */
};

struct route_example {
    const char *id;
    int64_t since_ms; /* of its status */
};

/* A row of the table, or one of the sequences that make up a row. */
struct route {
    enum ending ending;
    int64_t orders;
    struct route_step *steps; /* of a row: in their most common sequence */
    size_t step_count;
    struct route_example examples[ROUTE_EXAMPLES]; /* the oldest: new orders are on their way */
    size_t example_count;
    const struct route *row; /* of a sequence, in a finished table */
};

/* Begins zeroed, and owns all that it points to. */
struct route_table {
    ARRAY(struct route *) rows;   /* the most frequent first */
    int64_t others[ENDING_COUNT]; /* set by the caller: the orders that it has not added */
    bool is_guessed;              /* set by the caller: the settings say "endings: guessed" */
    bool has_new_statuses;        /* likewise: they have come since the endings were confirmed */

    ARRAY(struct route *) sequences;
    struct hash_table by_sequence;
    struct arena arena;
};

/* Returns a hash that is equal for all spellings of one status on one topic, which may be NULL. */
uint64_t route_step_key(const char *topic, const char *label);

/* Counts orders that have reached these steps in this sequence, and returns the sequence. No step
 * may be there twice, and there are at most ROUTE_STEPS_MAX. */
struct route *route_table_add(struct route_table *t, const struct route_step *steps, size_t count,
                              enum ending ending, int64_t orders);

/* Offers an order as an example of its sequence. */
void route_table_add_example(struct route_table *t, struct route *sequence, const char *id,
                             int64_t since_ms);

/* Makes the rows. They leave out a silent topic that has only one status, such as that of mails. */
void route_table_finish(struct route_table *t);

void route_table_release(struct route_table *t);
