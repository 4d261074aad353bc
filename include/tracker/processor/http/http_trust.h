#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#include "base/web.h"
#include "settings/settings.h"

/* Where a connection looks for the CAs of the endpoint and of the proxy.
 *
 * The trusted CAs are in a file and in a folder. If libcurl gets both, it parses the whole file for
 * each connection, which costs many times as much as the handshake. Either one alone is cheap: from
 * a folder it reads only the CA that it needs, and a file it keeps in memory (since 7.87).
 *
 * So these sources are tried in turn, and later connections begin with the one that was reached.
 * A failed handshake has sent no request. Only the last source refuses a certificate for good. */
enum trust_source { TRUST_FOLDER, TRUST_FILE, TRUST_BOTH };

/* True if the file is another one than `seen`, or was written since. Updates `seen`. */
bool http_file_has_changed(const char *path, struct stat *seen);

/* All times are monotonic. */
struct http_trust {
    const char *file;   /* processor.ca_file or the system's; NULL: there is nothing to choose */
    const char *folder; /* the system's; NULL if no connection trusts it */
    bool has_own_file;  /* then the folder counts only for the proxy */
    enum trust_source source;
    int64_t source_ms;  /* when that was chosen */
    struct stat seen;   /* of the file */
    int64_t changed_ms; /* when that was found to differ */
};

/* Borrows from `s`. */
void http_trust_init(struct http_trust *t, const struct processor_settings *s);

/* Sets the CAs for the next request of `easy`, and returns their source. */
enum trust_source http_trust_apply(struct http_trust *t, CURL *easy, int64_t now_ms);

/* A request with the source `tried` has ended with `code`. Returns true if it should begin again,
 * because the next source may have the CA. */
bool http_trust_widen(struct http_trust *t, enum trust_source tried, CURLcode code, int64_t now_ms);
