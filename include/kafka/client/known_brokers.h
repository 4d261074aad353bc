#pragma once

#include "kafka/client/kafka_internal.h"

/* The brokers with which a new client of this program begins. Any thread may call these functions.
 *
 * kafka.broker is only the first way into a cluster. Later its broker may be down, or its address
 * may lead to another cluster. So one client is the guide of all others: the one that reads the
 * records, or a producer while the program has opened no such client.
 *
 *   The guide has reached an advertised broker.   New clients get its brokers, and only those.
 *   The guide reaches no broker.                  It alone tries kafka.broker again.
 *   The guide has moved to other brokers.         The other clients are replaced. */

/* ---- for the guide ---- */

/* The program has a reading client from now on. */
void known_brokers_note_reader(const struct config *cfg);

/* `rk` is that of a struct kafka_client. */
bool known_brokers_is_guide(const struct config *cfg, const rd_kafka_t *rk);

/* Takes the brokers from the guide's statistics, which cost no request. */
void known_brokers_read_stats(const struct config *cfg, rd_kafka_t *rk, const char *json,
                              size_t len);

/* For a guide that may end before its first statistics. Waits briefly for Kafka, unless brokers are
 * known already. */
void known_brokers_ask(const struct config *cfg, rd_kafka_t *rk);

/* ---- for all clients ---- */

/* Sets bootstrap.servers. Returns 0, or -1 with ERR_USAGE. */
int known_brokers_configure(const struct config *cfg, rd_kafka_conf_t *conf, struct err *e);

/* True if a new client would get more than one address. */
bool known_brokers_are_several(const struct config *cfg);

/* True if `rk` is not with the reading client, and a new client would be. A lasting client is then
 * replaced: see side_client.h. `rk` may be NULL. */
bool known_brokers_is_astray(const struct config *cfg, rd_kafka_t *rk);
