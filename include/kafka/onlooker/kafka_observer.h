#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/log.h"
#include "config/config.h"
#include "port/cluster.h"

/* The port `cluster` on a real Kafka. It has two clients, since a broker answers the requests of a
 * connection in order, and a question would wait behind a fetch: cluster_reader.h reads records,
 * and cluster_questions.h asks. Neither joins a group or commits. */
struct kafka_observer;

/* Borrows `cfg` and `log`, and logs when Kafka is unavailable and why. Does not wait for Kafka.
 * Returns NULL with ERR_USAGE when librdkafka refuses the settings. */
struct kafka_observer *kafka_observer_open(const struct config *cfg, const struct log *log,
                                           struct err *e);

/* The same for a running trace, whose reader follows the user's tuning of fetches. */
struct kafka_observer *kafka_observer_open_tuned(const struct config *cfg, const struct log *log,
                                                 struct err *e);

struct cluster kafka_observer_port(struct kafka_observer *o);

/* Waits until a broker has answered. Returns 0, or -1 with the reason in `e` after `timeout_ms` or
 * when a stop is requested (base/stop.h). No question may be in progress. */
int kafka_observer_reach(struct kafka_observer *o, int64_t timeout_ms, struct err *e);

/* True if the brokers are known to be unavailable, as opposed to slow. */
bool kafka_observer_is_down(const struct kafka_observer *o);

/* True if that has lasted until each address has had its turn. */
bool kafka_observer_has_failed(const struct kafka_observer *o);

/* Returns the id that the cluster has last given, or "" if it has none. Does not wait, so call it
 * after kafka_observer_reach. */
const char *kafka_observer_cluster_id(struct kafka_observer *o);

/* Frees; accepts NULL. No question may be in progress. Returns false if librdkafka did not end in
 * time: then the settings and the log must stay (base/async_call.h). */
bool kafka_observer_close(struct kafka_observer *o);
