#include "tracker/processor/http/http_proxy.h"

#include "base/mem.h"
#include "base/regex.h"

int http_proxy_check(const char *url, struct err *e)
{
    CURLU *parsed;
    CURLUcode code;

    if (!*url)
        return 0;
    if (!(parsed = curl_url()))
        mem_die();
    code = curl_url_set(parsed, CURLUPART_URL, url, 0);
    curl_url_cleanup(parsed);
    if (code == CURLUE_OK && regex_matches(url, "^https?://[^/?#]+/?$", NULL, 0))
        return 0;
    return err_set(e, ERR_USAGE,
                   "is not the URL of a proxy (allowed: http://host:port or https://host:port, "
                   "also with user:password@; in those, write @ / ? # as %%40 %%2F %%3F %%23)");
}

/* Without a tunnel, an error page of the proxy would look like an answer of the endpoint. */
void http_proxy_use(CURL *easy, const char *url, const char *ca_file)
{
    curl_easy_setopt(easy, CURLOPT_PROXY, url);
    if (!*url)
        return;
    curl_easy_setopt(easy, CURLOPT_NOPROXY, "");
    curl_easy_setopt(easy, CURLOPT_HTTPPROXYTUNNEL, 1L);
    curl_easy_setopt(easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    if (*ca_file) /* the system's folder of CAs still counts */
        curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO, ca_file);
}
