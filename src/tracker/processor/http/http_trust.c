#include "tracker/processor/http/http_trust.h"

#include <strings.h>
#include <sys/param.h>

#define KEEP_MS 60000 /* for which libcurl keeps a file that seems unchanged */
#define BOTH_MS 60000 /* until the cheap sources are tried again, as after an expired certificate */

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

/* libcurl cannot be told to forget the file, but it accepts a limit for the age of its copy. */
static void keep_file(struct http_trust *t, CURL *easy, int64_t now_ms)
{
    watch_file(t, now_ms);
    web_keep_ca_file(easy, (long)MIN(now_ms - t->changed_ms, KEEP_MS) / 1000);
}

void http_trust_init(struct http_trust *t, const struct processor_settings *s)
{
    *t = (struct http_trust){.has_own_file = *s->ca_file != '\0', .source = TRUST_FILE};
    if (is_https(s->url) || is_https(s->proxy))
        t->file = t->has_own_file ? s->ca_file : web_system_ca_file();
    if (!t->file)
        return;
    if (!t->has_own_file || is_https(s->proxy))
        t->folder = curl_version_info(CURLVERSION_NOW)->capath;
    if (t->folder)
        t->source = TRUST_FOLDER;
    watch_file(t, -KEEP_MS); /* as if long ago, since libcurl has no older copy */
}

enum trust_source http_trust_apply(struct http_trust *t, CURL *easy, int64_t now_ms)
{
    const char *file, *folder;

    if (!t->file)
        return t->source;
    if (t->source == TRUST_BOTH && now_ms - t->source_ms >= BOTH_MS)
        t->source = TRUST_FOLDER;
    file = t->source == TRUST_FOLDER ? NULL : t->file;
    folder = t->source == TRUST_FILE ? NULL : t->folder;
    curl_easy_setopt(easy, CURLOPT_CAINFO, t->has_own_file ? t->file : file);
    curl_easy_setopt(easy, CURLOPT_CAPATH, t->has_own_file ? NULL : folder);
    curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO, file);
    curl_easy_setopt(easy, CURLOPT_PROXY_CAPATH, folder);
    if (file || t->has_own_file)
        keep_file(t, easy, now_ms);
    return t->source;
}

bool http_trust_widen(struct http_trust *t, enum trust_source tried, CURLcode code, int64_t now_ms)
{
    if (code != CURLE_PEER_FAILED_VERIFICATION && code != CURLE_SSL_CACERT_BADFILE)
        return false;
    if (!t->folder || tried == TRUST_BOTH)
        return false;
    if (tried == t->source) { /* otherwise another request has been quicker */
        t->source = tried == TRUST_FOLDER ? TRUST_FILE : TRUST_BOTH;
        t->source_ms = now_ms;
    }
    return true;
}
