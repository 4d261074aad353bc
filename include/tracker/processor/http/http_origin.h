#pragma once

/* Scheme, host and port of a URL. Needs no libcurl. Pure. */

/* Returns 0 unless the URL begins with http:// or https://. */
int http_origin_port(const char *url);

bool http_origin_is_same(const char *url, const char *other);
