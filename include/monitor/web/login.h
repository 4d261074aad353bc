#pragma once

#include "base/err.h"
#include "base/strbuf.h"
#include "monitor/web/httpd.h"

/* The login of the page. Orders are personal data, so each answer that has some needs a key,
 * whatever the address: other users, containers and proxies share the loopback address. A browser
 * brings the key once in the address, and from then on in a cookie. */

struct login {
    char *key;          /* NULL: there is no page */
    const char *name;   /* of its setting */
    char *file;         /* if the key is the content of a file; else NULL */
    struct err problem; /* why the file was last ignored */
};

/* Take the key from the value of a setting, which may refer to a file or a variable, or make
 * a random one. Return 0, or -1 with `e`. Release `l` in any case. */
int login_use_setting(struct login *l, const char *name, const char *setting, struct err *e);
int login_use_random(struct login *l, struct err *e);
void login_release(struct login *l);

/* Reads the keys again that come from files, so that a key can be replaced without a restart. A
 * file without a usable key changes nothing. Appends a line for people about each change and each
 * new problem. `operators` is NULL for a page that is read-only. */
void login_renew(struct login *readers, struct login *operators, struct strbuf *news);

/* The functions below need a login that has a key. */

/* Is this the key? The time it takes says nothing about the key but its length. */
bool login_is_key(const struct login *l, const char *given, size_t len);

/* Does the request have the key, in its query or in a cookie? */
bool login_allows(const struct login *l, const struct httpd_request *r);

/* Appends the value of the Set-Cookie header that keeps the key in a browser. */
void login_add_cookie(const struct login *l, struct strbuf *out);
