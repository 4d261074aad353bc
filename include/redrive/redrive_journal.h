#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "monitor/orders/order_list.h"
#include "redrive/journal_copy.h"
#include "redrive/redrive_condition.h"

/* What a redrive asks the journal, and what it writes beside it. history.h implements this. */

/* By so much, a dead letter may seem younger than its line in the journal. */
#define REDRIVE_SKEW_MS 60000

/* The record that another program has refused. */
struct redrive_original {
    struct record_place place; /* without a topic, the journal does not have the record */
    /* A trace has the stable_hash of the value, or 0 for a null value. A tracker that watches has
     * only the fact_outcome_value. */
    uint64_t hash;
    bool is_watched;
    uint64_t key_hash; /* see fact_key_hash; 0: it has no key, or that is not known */
};

/* When and where an event was first written. */
struct redrive_sequence {
    uint64_t order;     /* a hash of its order's id; 0: not known */
    uint64_t partition; /* a hash of topic and partition */
    int32_t epoch;
    int rank; /* of the topic in the settings */
    int64_t offset, ms;
};

/* What the journal says about a dead letter. A zeroed struct says nothing. */
struct redrive_history {
    int64_t read_ms; /* when the journal was read; 0: it lacks this dead letter, or a whole file */
    struct selectable listed;      /* as the monitor's lists have it */
    const struct refusal *refusal; /* NULL: the journal has none */
    int journal;                   /* the number of the journal that has it */
    int64_t outdated_ms;           /* see struct refusal */
    bool is_resent;                /* the journal has seen the record come again */
    bool is_closed;                /* the service has since taken the record, or a correction */
    bool is_refused;               /* nothing has happened since, and nobody has dismissed it */
    struct redrive_sequence sequence;
    struct redrive_original original;

    /* Only a trace knows the rest. */
    const char *topic, *original_place;
    uint64_t letter_hash; /* of the dead letter's value, or of the value that it wraps */
    bool has_other_key;   /* than the dead letter; */
    const char *key;      /* that key, if it is known */
};

/* A zeroed struct is a redrive without a journal. Each member may be NULL by itself. */
struct redrive_journal {
    void *self;
    const struct actions *dismissals, *actions;

    /* Uses the places, the group and the timestamp of `traits`. `refused_ms` is that of a refusal
     * that is known already, or 0. The result is valid until the next call of any function. */
    struct redrive_history (*find)(void *self, const struct redrive_traits *traits,
                                   int64_t refused_ms);

    /* Lists all open refusals. The caller releases `out`. */
    void (*list_open)(void *self, struct order_list *out);

    /* Reads the lines about a refusal's record into the arena. */
    struct journal_copy (*read_copy)(void *self, const struct refusal *r, struct arena *arena);

    /* Reads what is new: with `is_thorough` always, and otherwise only if somebody has dismissed
     * something. Returns 1 if there was news, 0 if not, or -1 with `e`. NULL if there is no
     * journal. */
    int (*update)(void *self, bool is_thorough, struct err *e);

    /* Lets those who dismiss a refusal know that they may be too late: see redrive_lock_mark. */
    void (*mark)(void *self, const struct refusal *r, bool is_on_its_way);

    /* Appends lines to the file of actions of the journal with this number, and syncs them. Returns
     * 0, or -1 with `e`. NULL if the sends cannot be recorded. */
    int (*append)(void *self, int journal, const struct strbuf *lines, struct err *e);
};
