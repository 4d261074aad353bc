#include "monitor/web/login.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/stable_hash.h"
#include "config/reference.h"

#define COOKIE  "order-monitor-" /* the beginning of its name */
#define MIN_KEY 16
#define MAX_KEY 200

int login_use_setting(struct login *l, const char *setting, struct err *e)
{
    struct strbuf key = {0};
    int rc = reference_expand(setting, false, &key, e);
    bool is_good = key.len >= MIN_KEY && key.len <= MAX_KEY;

    for (size_t i = 0; i < key.len; i++) /* a cookie can have all other characters */
        is_good &= key.data[i] > ' ' && key.data[i] <= '~' && !strchr("\",;\\", key.data[i]);
    if (rc == 0 && !is_good)
        err_set(e, ERR_USAGE, "needs 16 to 200 letters, digits and signs of ASCII but \" , ; \\");
    l->key = strbuf_take(&key);
    return rc == 0 && is_good ? 0 : -1;
}

int login_use_random(struct login *l, struct err *e)
{
    uint64_t random[2];

    if (getentropy(random, sizeof(random)) < 0)
        return err_set(e, ERR_RUNTIME, "no random key for the page");
    if (asprintf(&l->key, "%016" PRIx64 "%016" PRIx64, random[0], random[1]) < 0)
        mem_die();
    return 0;
}

void login_release(struct login *l)
{
    free(l->key);
    l->key = NULL;
}

bool login_is_key(const struct login *l, const char *given, size_t len)
{
    int differs = 0;

    if (len != strlen(l->key))
        return false;
    for (size_t i = 0; i < len; i++)
        differs |= given[i] ^ l->key[i];
    return !differs;
}

/* libmicrohttpd 1.0 reads no cookie after one that is not as the standard wants it, and a browser
 * sends those of all programs on the host. Older versions named their cookie after the port, so
 * the rest of the name is ignored. */
bool login_allows(const struct login *l, const struct httpd_request *r)
{
    const char *at = r->cookie;
    const char *key = httpd_argument(r, "key");
    bool has = key && login_is_key(l, key, strlen(key));

    while (!has && at && (at = strstr(at, COOKIE)) && (at = strchr(at, '=')))
        has = login_is_key(l, at + 1, strcspn(at + 1, "; "));
    return has;
}

/* A browser sends the cookies of a host to all its ports, and behind a proxy or in a container
 * several monitors may have one port. So the name is made of the key. */
void login_add_cookie(const struct login *l, struct strbuf *out)
{
    strbuf_addf(out, COOKIE "%016" PRIx64 "=%s; Path=/; HttpOnly; SameSite=Strict",
                stable_hash(0, l->key, strlen(l->key)), l->key);
}
