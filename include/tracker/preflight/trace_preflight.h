#pragma once

#include "base/log.h"
#include "config/config.h"
#include "kafka/onlooker/kafka_preflight.h"

/* The part of --preflight that asks Kafka, for the settings of a trace: the connection, each topic
 * with its newest records, and the consumer groups. It only reads. Returns 0 when all was reported,
 * or -1 with ERR_USAGE. */
int trace_preflight_run(const struct config *cfg, const struct log *log,
                        struct preflight_report *report, struct err *e);
