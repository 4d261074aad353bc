#include "config/secret.h"

#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "base/list.h"
#include "base/mem.h"
#include "base/url.h"
#include "config/config.h"
#include "config/key.h"
#include "config/reference.h"
#include "config/value.h"
#include "settings/header_list.h"
#include "config/command_mask.h"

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

/* An unknown property may hold a secret. */
static bool may_be_secret(const char *property)
{
    if (list_has(public_names, property))
        return false;
    for (size_t i = 0; i < sizeof(public_prefixes) / sizeof(public_prefixes[0]); i++)
        if (strncmp(property, public_prefixes[i], strlen(public_prefixes[i])) == 0)
            return false;
    return true;
}

void secret_mask_property(struct strbuf *out, const char *property, const char *value)
{
    if (*value == '\0' || reference_is_whole(value))
        strbuf_adds(out, value);
    else if (may_be_secret(property))
        strbuf_adds(out, SECRET_MASK);
    else if (list_has("https.proxy, sasl.oauthbearer.token.endpoint.url", property))
        url_mask(out, value);
    else
        url_mask_in_words(out, value);
}

/* "Bearer ${file:token}" gives away as little as the reference alone. */
static bool is_scheme_with_reference(const char *value)
{
    static const char *const schemes[] = {"ApiKey ", "Basic ", "Bearer ", "Token "};

    for (size_t i = 0; i < sizeof(schemes) / sizeof(schemes[0]); i++)
        if (strncasecmp(value, schemes[i], strlen(schemes[i])) == 0)
            return reference_is_whole(value + strlen(schemes[i]));
    return false;
}

/* A list without a secret stays as it was written, because callers compare the two. */
static void mask_headers(struct strbuf *out, const char *list)
{
    LOCAL_LISTED_HEADER h = {0};
    LOCAL_STRBUF shown = {0};
    bool has_secret = false;

    for (const char *rest = list; header_list_next(&rest, &h);) {
        const char *value = strbuf_text(&h.value);
        bool is_reference = reference_is_whole(value) || is_scheme_with_reference(value);
        bool is_secret = !is_reference && !header_list_is_public(strbuf_text(&h.name));

        strbuf_addf(&shown, "%s%s: %s", shown.len > 0 ? ", " : "", strbuf_text(&h.name),
                    is_secret ? SECRET_MASK : value);
        has_secret |= is_secret;
    }
    strbuf_adds(out, has_secret ? shown.data : list);
}

/* A filter is never masked, because .a?==1 looks like a query. */
static bool is_filter(const struct key *key)
{
    return key->check == value_check_filter;
}

void secret_mask_setting(struct strbuf *out, const struct key *key, const char *value)
{
    static void (*const masks[])(struct strbuf *, const char *) = {
        [SECRETS_IN_WORDS] = url_mask_in_words,
        [SECRETS_OF_URL] = url_mask,
        [SECRETS_OF_PATH] = url_mask_path,
        [SECRETS_OF_COMMAND] = command_mask,
    };

    if (key_is_headers(key))
        mask_headers(out, value);
    else if (*value == '\0' || is_filter(key) || reference_is_whole(value))
        strbuf_adds(out, value);
    else if (key->is_secret)
        strbuf_adds(out, SECRET_MASK);
    else
        masks[key->secrets](out, value);
}

static bool is_from(const char *file, struct setting_origin origin)
{
    return origin.kind == ORIGIN_FILE && strcmp(origin.name, file) == 0;
}

bool secret_is_in_property(const char *property, const char *value)
{
    LOCAL_STRBUF shown = {0};

    secret_mask_property(&shown, property, value);
    return strcmp(strbuf_text(&shown), value) != 0;
}

bool secret_is_in_setting(const struct key *key, const char *value)
{
    LOCAL_STRBUF shown = {0};

    secret_mask_setting(&shown, key, value);
    return strcmp(strbuf_text(&shown), value) != 0;
}

static int refuse_mask(const char *name, struct setting_origin origin, struct err *e)
{
    return err_set(e, ERR_USAGE,
                   "%s (from %s) contains " SECRET_MASK ", which --print-config shows in place of "
                   "a secret; write the real value",
                   name, setting_origin_words(origin).text);
}

int secret_check_no_masks(const struct config *cfg, struct err *e)
{
    for (size_t i = 0; i < cfg->kafka.property_count; i++) {
        const struct config_property *p = &cfg->kafka.properties[i];

        if (strstr(p->value, SECRET_MASK))
            return refuse_mask(value_name(p->name).text, p->origin, e);
    }
    for (size_t i = 0; i < key_count; i++)
        if (key_table[i].type == KEY_TEXT && !is_filter(&key_table[i]) &&
            strstr(key_text(&key_table[i], cfg), SECRET_MASK))
            return refuse_mask(key_table[i].name, cfg->origins[i], e);
    return 0;
}

/* Most of what is masked in a command or a path, such as --workers=4, is not worth a warning. */
static bool is_likely_secret(const struct key *key, const char *value)
{
    bool is_mostly_harmless = key->secrets == SECRETS_OF_PATH || key->secrets == SECRETS_OF_COMMAND;
    LOCAL_STRBUF shown = {0};

    if (!is_mostly_harmless)
        return secret_is_in_setting(key, value);
    url_mask_in_words(&shown, value);
    return strstr(value, "://") && strcmp(strbuf_text(&shown), value) != 0;
}

static bool contains_secret(const struct config *cfg, const char *file)
{
    for (size_t i = 0; i < cfg->kafka.property_count; i++) {
        const struct config_property *p = &cfg->kafka.properties[i];

        if (is_from(file, p->origin) && secret_is_in_property(p->name, p->value))
            return true;
    }
    for (size_t i = 0; i < key_count; i++)
        if (key_table[i].type == KEY_TEXT && is_from(file, cfg->origins[i]) &&
            is_likely_secret(&key_table[i], key_text(&key_table[i], cfg)))
            return true;
    return false;
}

void secret_note_exposed(struct config *cfg, const char *path)
{
    struct stat st;

    if (!cfg->exposed_file && stat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_mode & S_IROTH &&
        contains_secret(cfg, path))
        cfg->exposed_file = mem_strdup(path);
}
