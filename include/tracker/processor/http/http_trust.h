#pragma once

#include <stdint.h>
#include <sys/stat.h>

#include "base/web.h"
#include "settings/settings.h"

/* Where a connection looks for the CAs of the endpoint and of the proxy.
 *
 * The system has its CAs in a file and in a folder. For the endpoint, only the file is used, which
 * libcurl keeps in memory since 7.87. If libcurl gets both, it parses the file for each connection,
 * which costs eight times as much as the handshake. */

/* True if the file is another one than `seen`, or was written since. Updates `seen`. */
bool http_file_has_changed(const char *path, struct stat *seen);

/* All times are monotonic. */
struct http_trust {
    const char *file; /* processor.ca_file or the system's; NULL: there is nothing to choose */
    bool has_own_file;
    struct stat seen;   /* of the file */
    int64_t changed_ms; /* when that was found to differ */
};

/* Borrows from `s`. */
void http_trust_init(struct http_trust *t, const struct processor_settings *s);

/* Sets the CAs for the next request of `easy`. */
void http_trust_apply(struct http_trust *t, CURL *easy, int64_t now_ms);
