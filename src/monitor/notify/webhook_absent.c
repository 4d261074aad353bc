/* Replaces webhook.c in a build without libcurl. */

#include "monitor/notify/webhook.h"

int webhook_check(const char *, struct err *e)
{
    return err_set(e, ERR_USAGE, "this build was made without libcurl, and cannot send messages");
}

int webhook_post(const char *url, const char *, struct webhook_answer *, struct err *e)
{
    return webhook_check(url, e);
}
