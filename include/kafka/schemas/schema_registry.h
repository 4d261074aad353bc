#pragma once

#include "base/log.h"
#include "kafka/schemas/schema_fetch.h"
#include "record/message.h"

/* Knows the schemas of a schema registry, each of which is fetched once. A record names its schema
 * in five bytes before the value, 0 and an id, or in the header __value_schema_id, 1 and a GUID.
 * The same holds for its key. With a descriptor file, there need be no registry: `urls` is "". */
struct schema_registry;

/* Takes server->urls; server->ca_file must outlive the registry, and `log` too, which may be NULL.
 * `with_keys`: the schema of the key is needed for each record, not only for a null value. A schema
 * that arrives writes to the eventfd `wake_fd`. */
struct schema_registry *schema_registry_open(const struct schema_server *server, bool with_keys,
                                             int wake_fd, const struct log *log);

/* Returns true with the schemas of the record in `m` if they are known, or known to be missing.
 * Otherwise fetches them: the record has to wait. `registry` is a struct schema_registry. */
bool schema_registry_is_ready(void *registry, struct message *m);

/* Asks again for schemas that were missing, from time to time: records that failed for that may get
 * another attempt. Accepts NULL. */
void schema_registry_renew(struct schema_registry *r);

/* Waits up to `timeout_ms` for the schemas of a record, for callers without a flow. Returns false
 * if the registry does not answer. That it lacks a schema is an answer. */
bool schema_registry_await(struct schema_registry *r, struct message *m, int timeout_ms);

/* Accepts NULL. If a request is open after a second, nothing is freed: it uses all that. */
void schema_registry_close(struct schema_registry *r);
