#pragma once

#include "base/err.h"
#include "base/web.h"
#include "settings/settings.h"

/* processor.proxy, for the endpoint and the token server. */

/* Returns 0, or -1 with ERR_USAGE, which does not quote the URL. "" is no proxy. */
int http_proxy_check(const char *url, struct err *e);

/* Lets the requests of `easy` go through a tunnel of the proxy, or with "" directly. Variables such
 * as http_proxy and no_proxy have no effect. */
void http_proxy_use(CURL *easy, const char *url, const char *ca_file);
