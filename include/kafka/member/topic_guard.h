#pragma once

#include "base/err.h"
#include "config/config.h"

/* A deferred record stays only in its own topic, so Kafka must not delete it meanwhile. */

/* With retry.keep_trying, asks Kafka for the settings of the topic, for some seconds at most.
 * Returns -1 with ERR_USAGE if the topic is compacted, or keeps its records for less than twice
 * that time. Returns 0 if Kafka does not tell. Returns 1 otherwise, also without the setting. */
int topic_allows_deferring(const struct config *cfg, struct err *e);
