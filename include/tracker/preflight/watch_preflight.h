#pragma once

#include "base/log.h"
#include "config/config.h"
#include "kafka/onlooker/kafka_preflight.h"

/* The checks of --preflight for a tracker that watches: whether it may see the watched group, and
 * which group and dead letter topic were perhaps meant. It only reads. Returns 0 when all was
 * reported, or -1 with ERR_USAGE. */
int watch_preflight_run(const struct config *cfg, const struct log *log,
                        struct preflight_report *report, struct err *e);
