#pragma once

#include "config/config.h"
#include "record/actions/order_rule.h"

/* Which records of kafka.topic a consumer group has not finished, by its commits. */

/* Adds the bounds of each partition, in the order of their numbers. It has a client of its own, and
 * blocks for some seconds at most. Returns 0, or -1 with `e` unless all are known. */
int group_backlog_read(const struct config *cfg, const char *group, struct topic_bounds *out,
                       struct err *e);
