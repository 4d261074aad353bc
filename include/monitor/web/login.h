#pragma once

#include <stdbool.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "monitor/web/httpd.h"

/* The login of the page. Orders are personal data, so each answer that has some needs a key,
 * whatever the address: other users, containers and proxies share the loopback address. A browser
 * brings the key once in the address, and from then on in a cookie. */

struct login {
    char *key; /* NULL: there is no page */
};

/* Take the key from the value of a setting, which may refer to a file or a variable, or make
 * a random one. Return 0, or -1 with `e`. Release `l` in any case. */
int login_use_setting(struct login *l, const char *setting, struct err *e);
int login_use_random(struct login *l, struct err *e);
void login_release(struct login *l);

/* The functions below need a login that has a key. */

/* Is this the key? The time it takes says nothing about the key but its length. */
bool login_is_key(const struct login *l, const char *given, size_t len);

/* Does the request have the key, in its query or in a cookie? */
bool login_allows(const struct login *l, const struct httpd_request *r);

/* Appends the value of the Set-Cookie header that keeps the key in a browser. */
void login_add_cookie(const struct login *l, struct strbuf *out);
