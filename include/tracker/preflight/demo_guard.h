#pragma once

#include "kafka/onlooker/kafka_preflight.h"

/* Tells start.sh whether the demonstration may write to kafka.topic and dlq.topic. Reports one of
 * these findings, and never a wrong one, since a tracker can run in each case:
 *
 *   use.demonstration   nobody else uses the topics, or a demonstration has run on them
 *   use.foreign         a topic holds real records, so the producer refuses it too (made_up.h)
 *   use.doubtful        other signs say that they may be somebody else's, or Kafka does not tell
 *
 * Call it when Kafka is available. Changes nothing there. Returns 0, or -1 with ERR_USAGE. */
int demo_guard_report(const struct config *cfg, const struct log *log, struct preflight_report *r,
                      struct err *e);
