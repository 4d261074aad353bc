#include "config/secret.h"

#include <string.h>
#include <sys/stat.h>

#include "base/list.h"
#include "base/mem.h"
#include "base/url.h"
#include "config/config.h"
#include "config/key.h"
#include "config/reference.h"

/* Prefixes of librdkafka properties, none of which is secret. */
static const char *const public_prefixes[] = {
    "allow.",       "api.",        "auto.",      "batch.",       "broker.",   "check.",
    "compression.", "connect",     "consume.",   "coordinator.", "delivery.", "enable.",
    "fetch.",       "group.",      "heartbeat.", "isolation.",   "linger.",   "log.",
    "max.",         "message.",    "metadata.",  "partition",    "queue.",    "queued.",
    "queuing.",     "receive.",    "reconnect.", "request.",     "retry.",    "session.",
    "socket.",      "statistics.", "sticky.",    "topic.",
};

/* Properties that are not secret, though others with the same prefix may be. */
static const char public_names[] =
    "acks, bootstrap.servers, client.dns.lookup, client.id, client.rack, debug, "
    "https.ca.location, https.proxy, log_level, retries, sasl.kerberos.keytab, "
    "sasl.kerberos.min.time.before.relogin, sasl.kerberos.principal, sasl.kerberos.service.name, "
    "sasl.mechanism, sasl.mechanisms, sasl.oauthbearer.client.id, sasl.oauthbearer.method, "
    "sasl.oauthbearer.scope, sasl.oauthbearer.token.endpoint.url, sasl.username, "
    "security.protocol, ssl.ca.certificate.stores, ssl.ca.location, ssl.ca.pem, "
    "ssl.certificate.location, ssl.certificate.pem, ssl.cipher.suites, ssl.crl.location, "
    "ssl.curves.list, ssl.endpoint.identification.algorithm, ssl.engine.location, "
    "ssl.key.location, ssl.keystore.location, ssl.providers, ssl.sigalgs.list, "
    "transaction.timeout.ms, transactional.id";

bool secret_is_possible(const char *property)
{
    if (list_has(public_names, property))
        return false;
    for (size_t i = 0; i < sizeof(public_prefixes) / sizeof(public_prefixes[0]); i++)
        if (strncmp(property, public_prefixes[i], strlen(public_prefixes[i])) == 0)
            return false;
    return true;
}

void secret_mask(struct strbuf *out, const char *value, bool is_secret)
{
    if (*value == '\0' || reference_is_whole(value))
        strbuf_adds(out, value);
    else if (is_secret)
        strbuf_adds(out, SECRET_MASK);
    else
        url_mask(out, value);
}

/* Returns true if `origin` is "FILE:LINE" with this file, and the value has a secret. */
static bool is_exposed(const char *file, const char *origin, const char *value, bool is_secret)
{
    size_t len = strlen(file);
    LOCAL_STRBUF shown = {0};

    if (strncmp(origin, file, len) != 0 || origin[len] != ':')
        return false;
    secret_mask(&shown, value, is_secret);
    return strcmp(strbuf_text(&shown), value) != 0;
}

static bool contains_secret(const struct config *cfg, const char *file)
{
    for (size_t i = 0; i < cfg->kafka.property_count; i++) {
        const struct config_property *p = &cfg->kafka.properties[i];

        if (is_exposed(file, p->origin, p->value, secret_is_possible(p->name)))
            return true;
    }
    for (size_t i = 0; i < key_count; i++)
        if (key_table[i].type == KEY_TEXT &&
            is_exposed(file, cfg->origins[i], key_text(&key_table[i], cfg), key_table[i].is_secret))
            return true;
    return false;
}

void secret_note_exposed(struct config *cfg, const char *path, const char *shown)
{
    struct stat st;

    if (!cfg->exposed_file && stat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_mode & S_IROTH &&
        contains_secret(cfg, shown))
        cfg->exposed_file = mem_strdup(path);
}
