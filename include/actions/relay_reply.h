#pragma once

#include "actions/targets.h"
#include "record/log/relay_report.h"

/* How far an action has come through tracker.actions_topic, by the log of one target. A member
 * vouches only for Kafka having it, and a watcher for all trackers of its group. Pure. */

/* A zeroed struct says that Kafka does not have the action. */
struct relay_reply {
    bool is_sent;
    struct relay_receipt receipt; /* the latest one */
};

/* True if nothing more is to be expected. That is always so for a target without the setting. */
bool relay_reply_is_complete(const struct relay_reply *r, const struct target *target);

/* Returns how many trackers have answered a watcher, and do what the action says. */
int64_t relay_reply_count_obeying(const struct relay_reply *r, enum action_kind kind);

/* True if a watcher has found its group empty. */
bool relay_reply_has_no_members(const struct relay_reply *r);

/* Appends whole lines about what has failed, which are safe to print, or nothing. */
void relay_reply_add_failure(const struct relay_reply *r, const struct target *target,
                             enum action_kind kind, struct strbuf *out);
