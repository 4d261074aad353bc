#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/rfc3339.h"
#include "port/sink.h"
#include "producer/input/produce_input.h"
#include "settings/settings.h"

/* The producer's flow: sends the orders of an input at the set rate, and counts the reports. */

struct produce_policy {
    const char *topic;
    enum order_kind kind; /* which headers the records get */
    int64_t count;        /* 0: no limit */
    int64_t interval_ms;
};

struct produce_counts {
    int64_t sent; /* taken by the sink */
    int64_t acknowledged;
    int64_t failed;        /* given up: they are not in the topic */
    uint64_t first_failed; /* the lowest position of these, 0 for none */
    char last_failure[256];
};

struct produce {
    struct produce_policy policy;
    const struct produce_input *input;
    const struct sink *sink;
    struct produce_counts counts;
    int64_t handed_over; /* orders that the sink took or refused */
    int64_t due_ms;      /* when to send the next order, monotonic */
    bool has_item;       /* `item` is not handed over yet */
    struct produce_item item;
    struct rfc3339_text time; /* of the last order */
    bool is_ended;            /* nothing more is sent */
    bool is_complete;         /* all orders were handed over, or as many as were wanted */
};

void produce_init(struct produce *p, const struct produce_policy *policy,
                  const struct produce_input *input, const struct sink *sink, int64_t now_ms);

/* Takes the reports and sends the orders that are due. Returns how many milliseconds the caller may
 * sleep, 200 at most; or -1 with `e` if the input failed. */
int produce_turn(struct produce *p, int64_t now_ms, int64_t wall_ms, struct err *e);

/* Ends the sending; reports still come in. */
void produce_stop(struct produce *p);

/* True if nothing more is sent and everything is reported. */
bool produce_is_done(const struct produce *p);

/* True if the input may have more orders: the sending was stopped, or the input failed. */
bool produce_was_cut_short(const struct produce *p);

/* Returns the lowest position that was read and is not acknowledged, or 0. Later ones may be. */
uint64_t produce_first_open(const struct produce *p);
