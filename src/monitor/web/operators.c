#include "monitor/web/operators.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/list.h"
#include "base/stable_hash.h"
#include "config/value.h"

/* ---- the settings ---- */

static bool read_network(const char *text, size_t len, struct network *out)
{
    bool is_ipv6 = memchr(text, ':', len) != NULL;
    int64_t width = is_ipv6 ? 128 : 32;
    int64_t bits = width;
    LOCAL_STRBUF address = {0};
    char *slash;

    strbuf_addf(&address, "%s%.*s", is_ipv6 ? "" : "::ffff:", (int)len, text);
    if ((slash = strchr(address.data, '/'))) {
        *slash = '\0';
        if (value_read_int(slash + 1, 0, width, &bits, NULL) < 0)
            return false;
    }
    out->bits = (int)(128 - width + bits);
    return (is_ipv6 || strchr(address.data, '.')) &&
           inet_pton(AF_INET6, address.data, &out->address) == 1;
}

static int add_proxies(struct operators *o, const char *list, struct err *e)
{
    const char *item;
    size_t len;

    while (list_next(&list, &item, &len))
        if (len > 0 && !read_network(item, len, array_add(&o->proxies)))
            return err_set(e, ERR_USAGE,
                           "monitor.trusted_proxies: %.*s is neither an address such as 10.0.0.7 "
                           "nor a network such as 10.0.0.0/24",
                           (int)len, item);
    return 0;
}

int operators_init(struct operators *o, const struct config *cfg, const struct login *readers,
                   struct err *e)
{
    if (login_use_setting(&o->login, "monitor.operator_key", cfg->monitor.operator_key, e) < 0)
        return -1;
    if (!readers->key)
        return err_set(e, ERR_USAGE,
                       "monitor.operator_key needs the web UI: set monitor.page_key, too");
    if (strcmp(readers->key, o->login.key) == 0)
        return err_set(e, ERR_USAGE,
                       "monitor.operator_key must differ from monitor.page_key, or every reader "
                       "could also act on orders");
    o->user_header = cfg->monitor.user_header;
    if (add_proxies(o, "127.0.0.1, ::1", e) < 0)
        return -1;
    return add_proxies(o, cfg->monitor.trusted_proxies, e);
}

void operators_release(struct operators *o)
{
    login_release(&o->login);
    free(o->proxies.items);
}

/* ---- a request ---- */

/* Browsers send Sec-Fetch-Site only to secure addresses. It comes first, because it stays right
 * behind a proxy that changes Host. A request with neither header is not a browser's. */
static bool is_from_elsewhere(const struct httpd_request *r)
{
    const char *site = httpd_header(r, "Sec-Fetch-Site");
    const char *origin = httpd_header(r, "Origin");
    const char *host = httpd_header(r, "Host");

    if (site)
        return strcmp(site, "same-origin") != 0;
    if (!origin)
        return false;
    origin = strstr(origin, "://");
    return !origin || !host || strcasecmp(origin + 3, host) != 0;
}

/* During a pause the right key is refused, too. Otherwise the pause would slow down nobody. */
bool operators_admit(struct operators *o, const struct httpd_request *r, int64_t now_ms,
                     struct httpd_answer *answer)
{
    const char *key = httpd_header(r, OPERATOR_KEY_HEADER);
    size_t slots = sizeof(o->forgiven_ms) / sizeof(*o->forgiven_ms);
    int64_t *forgiven_ms =
        &o->forgiven_ms[stable_hash(0, (const char *)&r->peer, sizeof(r->peer)) % slots];

    if (is_from_elsewhere(r)) {
        httpd_refuse(
            answer, 403,
            "the request comes from another site, or through a proxy that changes the header Host");
    } else if (!key) {
        httpd_refuse(
            answer, 401,
            "this needs the key of monitor.operator_key in the header " OPERATOR_KEY_HEADER);
    } else if (*forgiven_ms - now_ms > (int64_t)(WRONG_KEYS_AT_ONCE - 1) * WRONG_KEY_PAUSE_MS) {
        httpd_refuse(answer, 429, "too many wrong keys were tried; try again in a few seconds");
    } else if (!login_is_key(&o->login, key, strlen(key))) {
        *forgiven_ms = MAX(*forgiven_ms, now_ms) + WRONG_KEY_PAUSE_MS;
        httpd_refuse(answer, 401, "this is not the operator's key");
    } else {
        return true;
    }
    return false;
}

bool operators_trust(const struct operators *o, const struct in6_addr *peer)
{
    ARRAY_EACH (n, &o->proxies) {
        int same = 0;

        while (same < n->bits &&
               !((peer->s6_addr[same / 8] ^ n->address.s6_addr[same / 8]) & 0x80 >> same % 8))
            same++;
        if (same == n->bits)
            return true;
    }
    return false;
}

const char *operators_name(const struct operators *o, const struct httpd_request *r)
{
    const char *name = *o->user_header ? httpd_header(r, o->user_header) : NULL;

    return name && *name && operators_trust(o, &r->peer) ? name : NULL;
}
