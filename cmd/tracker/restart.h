#pragma once

#include "base/err.h"
#include "config/config.h"

/* The tracker starts itself again when its topic was recreated, because some versions of librdkafka
 * cannot continue then (kafka/client/kafka_topic_id.h), and when its client is stuck (rescue.h).
 * The process keeps its id, so neither systemd nor a script notices anything. */

/* Notes how the program was started. The new process keeps its descriptors, since one of them may
 * hold the lock of a script. Call it before any descriptor is opened. */
void restart_note_start(void);

/* Returns a hash of the files from which a new process would read its settings. */
uint64_t restart_hash_settings(const struct config *cfg);

/* Returns how long a process must run before it restarts, if so many restarts have led to it. */
int64_t restart_wait_ms(int restarts);

/* True if this process has run for that long. */
bool restart_has_waited(void);

/* Replaces this process by a new one of the same program, with the same id, name, arguments and
 * environment. Returns 0 if a stop was requested before, or -1 with `e` when it fails. A signal
 * that comes meanwhile reaches the new process. */
int restart_run(const struct config *cfg, char **argv, struct err *e);
