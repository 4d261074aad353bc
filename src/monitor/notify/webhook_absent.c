/* Replaces webhook.c in a build without libcurl. */

#include "monitor/notify/webhook.h"

int webhook_check(const char *url, struct err *e)
{
    (void)url;
    return err_set(e, ERR_USAGE, "this build was made without libcurl, and cannot send messages");
}

int webhook_post(const char *url, const char *json, struct webhook_answer *answer, struct err *e)
{
    (void)json;
    (void)answer;
    return webhook_check(url, e);
}
