#pragma once

#include <curl/curl.h>

/* libcurl, for the user's endpoint and the schema registry. Only this header includes it. */

/* Starts the library at the first call, from any thread. It stays until the process ends. */
void web_init(void);

/* Returns a handle for requests, to be freed with curl_easy_cleanup. `ca_file` may be "". */
CURL *web_open(long connect_ms, long timeout_ms, const char *ca_file);
