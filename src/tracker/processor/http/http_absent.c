/* Replaces http.c, and all that only it needs, in a build without libcurl. */

#include "tracker/processor/http/http.h"

const char *http_library_version(void)
{
    return NULL;
}

int http_check(const struct processor_options *, struct err *e)
{
    return err_set(e, ERR_USAGE,
                   "processor.kind: http is not part of this build, which was made without libcurl "
                   "(allowed: simulate, command)");
}

int http_try_token(const struct processor_options *options, struct err *e)
{
    return http_check(options, e);
}

struct http *http_open(const struct processor_options *options, struct processor *, struct err *e)
{
    http_check(options, e);
    return NULL;
}

void http_close(struct http *)
{
}
