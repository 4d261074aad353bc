/* Replaces schema_fetch.c in a build without libcurl. */

#include "kafka/schemas/schema_fetch.h"

int schema_fetch_check_urls(const char *, struct err *e)
{
    return err_set(e, ERR_USAGE, "this build was made without libcurl");
}

enum schema_answer schema_fetch(const struct schema_server *server, const char *,
                                struct order_schema *schema)
{
    return schema_fetch_check(server, &schema->error);
}

enum schema_answer schema_fetch_check(const struct schema_server *server, struct err *e)
{
    schema_fetch_check_urls(server->urls, e);
    return SCHEMA_MISSING;
}
