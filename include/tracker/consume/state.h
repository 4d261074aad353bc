#pragma once

/* What has happened to a record that has no outcome yet. While enum slot_state says what the record
 * does at this moment, this state stays with it when it leaves its window:
 *
 *   NEW ---> UNREACHED ---> BEHIND ---> FAILING      it only moves to the right, and may skip steps
 *   \------ pending ------/ \---- retrying ----/
 *
 * A record is also pending while it is REFUSED, unless a line has already called it retrying. A
 * pending record counts as lag, and in the latency. */

#include "record/lines/pending.h"

struct lane;
struct slot;

enum record_state {
    STATE_NEW,       /* it waits for its turn, or for its first response */
    STATE_REFUSED,   /* Kafka has not acknowledged its dead letter yet */
    STATE_UNREACHED, /* the handler was unavailable for it */
    STATE_BEHIND,    /* it waits, or has waited, for a record that is retrying */
    STATE_FAILING,   /* an attempt has failed, at this tracker or an earlier one */
};

static inline bool state_is_pending(enum record_state state)
{
    return state < STATE_BEHIND;
}

/* The only way to change the state. A step back is ignored. If a deferred record begins to be
 * retrying, so do those that wait for it. */
void state_change(struct lane *lane, struct slot *slot, enum record_state state);

/* Returns what a line would now say about the record. */
enum pending_reason state_pending_reason(const struct slot *slot);
