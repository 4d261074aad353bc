#include "base/web.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/strbuf.h"

static const char *other_ca_file; /* NULL: libcurl finds the system's certificates by itself */

/* libcurl knows only the file of the distribution that built it, but the archive takes it to
 * others. */
static const char *find_other_ca_file(void)
{
    static const char *const files[] = {
        "/etc/pki/tls/certs/ca-bundle.crt",                  /* RHEL, Amazon Linux */
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora */
        "/etc/ssl/ca-bundle.pem",                            /* SUSE */
        "/etc/ssl/cert.pem",
    };
    const char *built_in = curl_version_info(CURLVERSION_NOW)->cainfo;

    if (!built_in || access(built_in, R_OK) == 0)
        return NULL;
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
        if (access(files[i], R_OK) == 0)
            return files[i];
    return NULL;
}

static void init(void)
{
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
        mem_die();
    other_ca_file = find_other_ca_file();
}

void web_init(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;

    pthread_once(&once, init);
}

const char *web_system_ca_file(void)
{
    web_init();
    return other_ca_file ? other_ca_file : curl_version_info(CURLVERSION_NOW)->cainfo;
}

void web_keep_ca_file(CURL *easy, long seconds)
{
#if LIBCURL_VERSION_NUM >= 0x075700
    curl_easy_setopt(easy, CURLOPT_CA_CACHE_TIMEOUT, seconds);
#else
    (void)easy, (void)seconds;
#endif
}

CURL *web_open(long connect_ms, long timeout_ms, const char *ca_file)
{
    CURL *easy;

    web_init();
    if (!(easy = curl_easy_init()))
        mem_die();
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, connect_ms);
    curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, timeout_ms);
#if LIBCURL_VERSION_NUM >= 0x075700
    curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L); /* do not wait for a resolver that hangs */
#endif
    web_keep_ca_file(easy, 0); /* the file may be renewed */
    if (other_ca_file) {
        curl_easy_setopt(easy, CURLOPT_CAINFO, other_ca_file);
        curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO, other_ca_file);
    }
    if (*ca_file)
        curl_easy_setopt(easy, CURLOPT_CAINFO, ca_file);
    return easy;
}

void web_use_proxy(CURL *easy)
{
    static const char own[] = "localhost,127.0.0.1,::1";
    const char *others = getenv("no_proxy");
    LOCAL_STRBUF all = {0};

    if (!others)
        others = getenv("NO_PROXY");
    strbuf_addf(&all, "%s,%s", own, others ? others : "");
    curl_easy_setopt(easy, CURLOPT_NOPROXY, others && strcmp(others, "*") == 0 ? "*" : all.data);
}

/* True if the headers of the final response say where its body ends, or if that is unknown. */
static bool may_announce_end(CURL *easy)
{
#if LIBCURL_VERSION_NUM >= 0x075400
    struct curl_header *h = NULL;

    while ((h = curl_easy_nextheader(easy, CURLH_HEADER, -1, h))) {
        if (strcasecmp(h->name, "content-length") == 0 && strcmp(h->value, "0") != 0)
            return true;
        if (strcasecmp(h->name, "transfer-encoding") == 0 && strcasestr(h->value, "chunked"))
            return true;
    }
    return false;
#else
    (void)easy;
    return true;
#endif
}

CURLcode web_result(CURL *easy, CURLcode code, const char *error)
{
    long status = 0, version = 0;

    /* A reset and a damaged record have the same code. Only OpenSSL's text differs. */
    if (code != CURLE_RECV_ERROR || !strstr(error, "unexpected eof"))
        return code;
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_getinfo(easy, CURLINFO_HTTP_VERSION, &version);
    if (status < 200 || version > CURL_HTTP_VERSION_1_1 || may_announce_end(easy))
        return code;
    return CURLE_OK;
}
