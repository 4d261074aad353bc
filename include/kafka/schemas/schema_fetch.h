#pragma once

#include "base/err.h"
#include "order/formats/order_schema.h"

/* Asks a schema registry for a schema, and for those that it refers to. */

enum schema_answer {
    SCHEMA_FOUND,
    SCHEMA_MISSING,     /* the registry has none with this id, or it is of another format */
    SCHEMA_UNAVAILABLE, /* the registry does not answer, or refuses: ask again later */
};

/* How the registry is reached. */
struct schema_server {
    char *urls;          /* comma-separated, asked in turn; each may have a user and a password */
    const char *ca_file; /* CA certificates (PEM); "": the system's; borrowed */
    bool reads_protobuf; /* otherwise such a schema counts as missing */
    /* If not NULL, it takes the place of all Protobuf schemas; borrowed. */
    const struct order_schema *descriptors;
};

/* Returns 0 if the URLs can be asked, or -1 with ERR_USAGE, which does not show them. */
int schema_fetch_check_urls(const char *urls, struct err *e);

/* Fetches a schema, and those that it refers to, into the zeroed `schema`. `path` is that of the
 * schema at the registry, as "/schemas/ids/7". Waits for the answer, some seconds at most. Unless
 * it is SCHEMA_FOUND, schema->error has the reason. A schema for which server->descriptors counts
 * has only `is_from_file`. Any thread may call it. */
enum schema_answer schema_fetch(const struct schema_server *server, const char *path,
                                struct order_schema *schema);

/* Asks for the list of subjects: whether the registry answers and accepts our login.
 * SCHEMA_MISSING: it does, but the list is empty. */
enum schema_answer schema_fetch_check(const struct schema_server *server, struct err *e);
