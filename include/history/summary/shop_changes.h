#pragma once

#include <stddef.h>

#include "order/status/status_words.h"
#include "story/fact.h"

/* The signs that a shop has changed, so that the settings of its trace no longer fit it. Pure. */

enum change_kind {
    CHANGE_NEW_STATUS,  /* since the endings were confirmed */
    CHANGE_LOST_STATUS, /* the records of a topic no longer have one */
    CHANGE_NEW_TOPIC,
    CHANGE_KINDS,
};

struct shop_change {
    char topic[TOPIC_SIZE];

    /* Of a new status. */
    char status[STATUS_SIZE];
    uint64_t status_key;
    bool is_held;        /* as in struct status */
    size_t new_on_topic; /* how many new statuses its topic has */

    /* Of a new topic: the service that reads it, or else the traced topic that it is named like. */
    char service[TOPIC_SIZE], namesake[TOPIC_SIZE];
};

#define CHANGES_KEPT 8 /* of each kind */

/* Begins zeroed. The changes are in the order of the settings' topics, and then of their names. */
struct shop_changes {
    size_t counts[CHANGE_KINDS]; /* also of those that are not kept */
    struct shop_change kept[CHANGE_KINDS][CHANGES_KEPT];
};

/* Whether a record had a status is only in the store. `sample` counts the records of a topic with
 * and without one, among at most `count` of its oldest or newest records. */
struct status_sample {
    int with, without;
};
struct status_sampler {
    struct status_sample (*sample)(void *self, const struct topic *topic, size_t count,
                                   bool of_newest);
    void *self;
};

void shop_changes_find(struct shop_changes *out, const struct catalog *catalog,
                       const struct status_sampler *sampler);

static inline size_t shop_changes_kept(const struct shop_changes *c, enum change_kind kind)
{
    return c->counts[kind] < CHANGES_KEPT ? c->counts[kind] : CHANGES_KEPT;
}
