#pragma once

#include "record/actions/refund.h"
#include "story/story.h"

/* What has become of each event of a refunded order, at each consumer group. Pure. */

/* The first two hold if any line about the event says so. Otherwise its latest line decides. */
enum refund_fate {
    REFUND_PROCESSED,     /* the handler has confirmed a copy of the event */
    REFUND_MAY_BE_BOOKED, /* a request had no response, or a success was assumed */
    REFUND_GIVEN_UP,
    REFUND_REFUSED,
    REFUND_REQUESTED,   /* the tracker is to give it up, and the journal has no outcome yet */
    REFUND_STILL_TRIED, /* it is newer than the refund, or its group has no rule */
    REFUND_UNKNOWN,
};

/* Returns "processed", "may be booked", and so on. Scripts read these words. */
const char *refund_fate_name(enum refund_fate fate);

/* It points into the story. */
struct fated_event {
    enum refund_fate fate;
    const char *reason;        /* for people; NULL if the fate needs none */
    const struct fact *proof;  /* the line that shows the fate */
    const struct fact *latest; /* line about the event */
    bool is_newer;             /* than the rule of its group, which spares it */
    bool is_withheld_ending;   /* see struct refusal; it need not be refused yet */
    bool is_withheld_final;    /* likewise, but also for a final status that means success */
};

struct fated_events {
    struct fated_event *items;
    size_t count, capacity;
};

/* Adds the events in their sequence. The caller frees `items`. */
void story_fates(const struct story *s, struct fated_events *out);

/* True if a line in the file of actions gives up this very record. */
bool story_has_give_up_of(const struct story *s, const struct fact *f);
