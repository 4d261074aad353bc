#pragma once

#include <netinet/in.h>
#include <stdint.h>

#include "base/array.h"
#include "config/config.h"
#include "monitor/web/login.h"

/* Who may act from the page, and under which name. The key comes in a header and nowhere else: a
 * browser adds a cookie to a request that another site has caused, and addresses end up in logs. */

#define OPERATOR_KEY_HEADER "X-Operator-Key"

/* An address may try so many wrong keys at once, and then one more after each pause. */
#define WRONG_KEYS_AT_ONCE 5
#define WRONG_KEY_PAUSE_MS 5000

struct network {
    struct in6_addr address; /* IPv4 as ::ffff:10.0.0.0 */
    int bits;
};

struct operators {
    struct login login;
    const char *user_header; /* borrowed; "": none */
    ARRAY(struct network) proxies;
    int64_t forgiven_ms[1024]; /* by a hash of the address: when its wrong keys no longer count */
};

/* Fills a zeroed struct from the settings. Returns 0, or -1 with `e`. Release it in any case. */
int operators_init(struct operators *o, const struct config *cfg, const struct login *readers,
                   struct err *e);
void operators_release(struct operators *o);

/* Returns true if the request may act. Otherwise it fills the answer. `now_ms` is monotonic. */
bool operators_admit(struct operators *o, const struct httpd_request *r, int64_t now_ms,
                     struct httpd_answer *answer);

/* True if the address is this machine's loopback or one of monitor.trusted_proxies. */
bool operators_trust(const struct operators *o, const struct in6_addr *peer);

/* Returns the name that a trusted proxy has put into the request, or NULL. */
const char *operators_name(const struct operators *o, const struct httpd_request *r);
