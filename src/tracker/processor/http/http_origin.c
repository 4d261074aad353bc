#include "tracker/processor/http/http_origin.h"

#include <stdlib.h>
#include <strings.h>

#include "base/regex.h"

struct origin {
    bool is_https;
    const char *host;
    size_t host_len;
    int port; /* 0: the URL has no origin */
};

static struct origin origin_of(const char *url)
{
    enum { SECURE = 1, LOGIN, HOST, PORT, PARTS };
    static const char form[] =
        "^http(s)?://([^/?#@]*@)?(\\[[^]]+\\]|[^/?#@:]+)(:[0-9]{1,5})?([/?#]|$)";
    regmatch_t parts[PARTS];
    struct origin o = {0};

    if (!regex_matches(url, form, parts, PARTS))
        return o;
    o.is_https = parts[SECURE].rm_so >= 0;
    o.host = url + parts[HOST].rm_so;
    o.host_len = (size_t)(parts[HOST].rm_eo - parts[HOST].rm_so);
    o.port = o.is_https ? 443 : 80;
    if (parts[PORT].rm_so >= 0)
        o.port = (int)strtol(url + parts[PORT].rm_so + 1, NULL, 10);
    return o;
}

int http_origin_port(const char *url)
{
    return origin_of(url).port;
}

bool http_origin_is_same(const char *url, const char *other)
{
    const struct origin a = origin_of(url), b = origin_of(other);

    if (a.port == 0 || a.port != b.port || a.is_https != b.is_https)
        return false;
    return a.host_len == b.host_len && strncasecmp(a.host, b.host, a.host_len) == 0;
}
