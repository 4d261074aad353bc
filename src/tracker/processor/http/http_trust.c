#include "tracker/processor/http/http_trust.h"

#include <strings.h>
#include <sys/param.h>

#define KEEP_MS 60000 /* for which libcurl keeps a file that seems unchanged */

static bool is_https(const char *url)
{
    return strncasecmp(url, "https:", 6) == 0;
}

bool http_file_has_changed(const char *path, struct stat *seen)
{
    const struct stat before = *seen;

    if (stat(path, seen) < 0) /* libcurl will report that */
        *seen = (struct stat){0};
    return seen->st_ino != before.st_ino || seen->st_size != before.st_size ||
           seen->st_ctim.tv_sec != before.st_ctim.tv_sec ||
           seen->st_ctim.tv_nsec != before.st_ctim.tv_nsec;
}

static void watch_file(struct http_trust *t, int64_t now_ms)
{
    if (http_file_has_changed(t->file, &t->seen))
        t->changed_ms = now_ms;
}

void http_trust_init(struct http_trust *t, const struct processor_settings *s)
{
    *t = (struct http_trust){.has_own_file = *s->ca_file != '\0'};
    if (is_https(s->url) || is_https(s->proxy))
        t->file = t->has_own_file ? s->ca_file : web_system_ca_file();
    if (t->file)
        watch_file(t, -KEEP_MS); /* as if long ago, since libcurl has no older copy */
}

void http_trust_apply(struct http_trust *t, CURL *easy, int64_t now_ms)
{
    if (!t->file)
        return;
    curl_easy_setopt(easy, CURLOPT_CAINFO, t->file);
    curl_easy_setopt(easy, CURLOPT_CAPATH, NULL);
    if (!t->has_own_file) /* otherwise the proxy needs the folder for the system's CAs */
        curl_easy_setopt(easy, CURLOPT_PROXY_CAPATH, NULL);
    /* libcurl cannot be made to forget the file, but it accepts a limit for the age of its copy. */
    watch_file(t, now_ms);
    web_keep_ca_file(easy, (long)MIN(now_ms - t->changed_ms, KEEP_MS) / 1000);
}
