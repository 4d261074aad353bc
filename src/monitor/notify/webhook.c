#include "monitor/notify/webhook.h"

#include <strings.h>
#include <sys/param.h>

#include "base/version.h"
#include "base/web.h"

#define CONNECT_MS 5000L
#define ANSWER_MS  10000L
#define WAIT_MAX_S 3600

#define BODY_MAX_BYTES 8192

int webhook_check(const char *url, struct err *e)
{
    bool is_http = strncasecmp(url, "http://", 7) == 0 || strncasecmp(url, "https://", 8) == 0;
    CURLU *parts = curl_url();
    CURLUcode code = curl_url_set(parts, CURLUPART_URL, url, 0);

    curl_url_cleanup(parts);
    if (!is_http || code != CURLUE_OK)
        return err_set(e, ERR_USAGE, "not a URL (allowed: https://host/path, http://host/path)");
    return 0;
}

/* NOLINTNEXTLINE(readability-non-const-parameter): libcurl prescribes the type */
static size_t keep_body(char *bytes, size_t size, size_t count, void *arg)
{
    struct strbuf *body = arg;

    strbuf_add(body, bytes, MIN(size * count, BODY_MAX_BYTES - body->len));
    return size * count;
}

static const char *remedy_of(long status)
{
    if (status >= 300 && status < 400)
        return "; redirects are not followed, so set the final address";
    if (status == 400)
        return "; check monitor.notify_format, and that the webhook still exists";
    if (status == 401 || status == 403 || status == 404 || status == 410)
        return "; check that the webhook and its channel still exist";
    return "";
}

int webhook_post(const char *url, const char *json, struct webhook_answer *answer, struct err *e)
{
    CURL *easy = web_open(CONNECT_MS, ANSWER_MS, "");
    struct curl_slist *headers = curl_slist_append(NULL, "Content-Type: application/json");
    curl_off_t wait_s = 0;
    long status = 0;
    CURLcode code;

    headers = curl_slist_append(headers, "Expect:");
    web_use_proxy(easy);
    curl_easy_setopt(easy, CURLOPT_URL, url);
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(easy, CURLOPT_USERAGENT, "order-tracker-monitor/" SUITE_VERSION);
    curl_easy_setopt(easy, CURLOPT_POSTFIELDS, json);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, keep_body);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, &answer->body);
    code = curl_easy_perform(easy);
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(easy, CURLINFO_RETRY_AFTER, &wait_s);
    curl_easy_cleanup(easy);
    curl_slist_free_all(headers);

    answer->status = status;
    answer->wait_ms = 1000 * (int64_t)MIN(MAX(wait_s, 0), WAIT_MAX_S);
    if (status >= 200 && status < 300) /* it has arrived, even if the answer broke off */
        return 0;
    if (status < 200 && code != CURLE_OK)
        return err_set(e, ERR_RUNTIME, "%s", curl_easy_strerror(code));
    return err_set(e, ERR_RUNTIME, "the server answers %ld%s", status, remedy_of(status));
}
