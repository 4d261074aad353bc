/* Replaces webhook.c in a build without libcurl. */

#include "monitor/notify/webhook.h"

int webhook_check(const char *url, struct err *e)
{
    (void)url;
    return err_set(e, ERR_USAGE, "this build was made without libcurl, and cannot send messages");
}

int webhook_post(const char *url, const char *json, int64_t *wait_ms, struct err *e)
{
    (void)json;
    *wait_ms = 0;
    return webhook_check(url, e);
}
