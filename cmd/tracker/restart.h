#pragma once

#include "base/err.h"
#include "config/config.h"

/* The tracker starts itself again when its topic was recreated, because some versions of librdkafka
 * cannot continue then (kafka/client/kafka_topic_id.h). The process keeps its id, so neither
 * systemd nor a script notices anything. */

/* Notes which descriptors the program was started with. The new process keeps them, since one may
 * hold the lock of a script. Call it before any descriptor is opened. */
void restart_note_descriptors(void);

/* Replaces this process by a new one of the same program, with the same id, arguments and
 * environment. Returns 0 if a stop was requested before, or -1 with `e` when it fails. A signal
 * that comes meanwhile reaches the new process. */
int restart_run(const struct config *cfg, char **argv, struct err *e);
