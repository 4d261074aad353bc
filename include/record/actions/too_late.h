#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/json_writer.h"

/* The orders whose rule (order_rule.h) a tracker has read too late, since the handler had got an
 * event already. It goes from the tracker through a watcher to the command. A plain value, which is
 * empty if it is zeroed. Pure. */

#define TOO_LATE_MAX 256

struct too_late {
    int64_t newest_ms; /* of these rules; 0: there is none */
    bool lacks_orders; /* they are too many, or the line was STORED BY 0.13.0 */
    size_t count;
    uint32_t orders[TOO_LATE_MAX]; /* see order_rules_hash */
};

/* A tracker runs for months, so both forget what is much older than the newest rule. */
void too_late_add(struct too_late *t, uint32_t order, int64_t rule_ms);
void too_late_join(struct too_late *t, const struct too_late *other);

enum lateness { LATENESS_NONE, LATENESS_POSSIBLE, LATENESS_REPORTED };
enum lateness too_late_judge(const struct too_late *t, uint32_t order, int64_t rule_ms);

/* The members `too_late_for` and `too_late` of an object. Nothing is written for an empty value. */
struct cJSON;
void too_late_write(const struct too_late *t, struct json_writer *w);
void too_late_read(struct too_late *t, const struct cJSON *object);
