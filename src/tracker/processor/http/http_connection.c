#include "tracker/processor/http/http_connection.h"

void http_connection_use_certificate(CURL *easy, const struct processor_settings *s)
{
    if (*s->cert_file)
        curl_easy_setopt(easy, CURLOPT_SSLCERT, s->cert_file);
    if (*s->key_file)
        curl_easy_setopt(easy, CURLOPT_SSLKEY, s->key_file);
}

const char *http_connection_limit(const struct processor_settings *s, int64_t connect_ms)
{
    return connect_ms < s->timeout_ms ? "processor.connect_timeout_ms" : "processor.timeout_ms";
}
