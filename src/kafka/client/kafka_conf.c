#include "kafka/client/kafka_conf.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "base/strbuf.h"
#include "config/reference.h"
#include "config/suggest.h"
#include "config/value.h"
#include "kafka/client/kafka_internal.h"
#include "kafka/client/kafka_login.h"
#include "kafka/client/known_brokers.h"
#include "port/census.h"
#include "record/log/log_event.h"

static const struct kafka_property common[] = {
    {.name = "client.id", .value = DEFAULT_CLIENT_ID},
    {.name = "reconnect.backoff.ms", .value = "100"},
    /* How long it may take to notice that a broker is back. The default is 10 s. */
    {.name = "reconnect.backoff.max.ms", .value = "1000"},
    /* How long it may take to notice that a broker does not answer. The default is a minute. */
    {.name = "socket.timeout.ms", .value = "10000"},
    {.name = "socket.nagle.disable", .value = "true"},
    {.name = "socket.keepalive.enable", .value = "true"},
    {.name = "topic.metadata.refresh.interval.ms", .value = "10000"},
    {.name = "statistics.interval.ms", .value = "2000"},
    {.name = "check.crcs", .value = "true"}, /* see damage_search.h */
    {.name = "log.queue", .value = "true", .is_fixed = true},
    /* Some failures show only as a closed connection: a client without TLS on a TLS port. */
    {.name = "log.connection.close", .value = "true"},
    {.name = "enable.metrics.push", .value = "false", .is_optional = true},
    /* librdkafka has announced another default, with which it refuses our session.timeout.ms. */
    {.name = "group.protocol", .value = "classic", .is_optional = true},
    {0},
};

const char *kafka_library_version(void)
{
    return rd_kafka_version_str();
}

/* ---- one property ---- */

/* Fills `e` with the name and the most similar one that librdkafka knows. librdkafka only lists its
 * properties as a table, written to a FILE. Returns -1. */
static int refuse_unknown(const char *name, enum err_kind kind, struct err *e)
{
    struct suggestion s = {.asked = name};
    char *table = NULL;
    size_t size = 0;
    FILE *f = open_memstream(&table, &size);

    if (f) {
        rd_kafka_conf_properties_show(f);
        fclose(f);
    }
    for (const char *line = table; line && *line; line += *line == '\n') {
        size_t len = strcspn(line, " |\n");

        if (len > 0 && islower((unsigned char)*line) && memchr(line, '|', strcspn(line, "\n")))
            suggest_consider(&s, line, len);
        line += strcspn(line, "\n");
    }
    suggest_refuse(&s, "no such librdkafka property", "", e);
    if (e)
        e->kind = kind;
    free(table);
    return err_wrap(e, "%s", value_name(name).text);
}

/* Returns the part of librdkafka's error text without the value, which may be a secret. */
static const char *text_without_value(const char *why)
{
    static const char *const harmless[] = {"outside allowed range", "Expected bool value",
                                           "not supported in this build",
                                           "libzstd not available at build time"};

    for (size_t i = 0; i < sizeof(harmless) / sizeof(harmless[0]); i++)
        if (strstr(why, harmless[i]))
            return strstr(why, harmless[i]);
    return "not a valid value";
}

int kafka_conf_set(rd_kafka_conf_t *conf, const char *name, const char *value, enum err_kind kind,
                   struct err *e)
{
    char why[512];

    switch (rd_kafka_conf_set(conf, name, value, why, sizeof(why))) {
    case RD_KAFKA_CONF_OK:
        return 0;
    case RD_KAFKA_CONF_UNKNOWN:
        return refuse_unknown(name, kind, e);
    case RD_KAFKA_CONF_INVALID:
        break;
    }
    why[strcspn(why, "\n")] = '\0'; /* some texts end with a newline */
    return err_set(e, kind, "librdkafka property %s: %s", name, text_without_value(why));
}

void kafka_conf_get(const rd_kafka_conf_t *conf, const char *name, char *value, size_t size)
{
    if (rd_kafka_conf_get(conf, name, value, &size) != RD_KAFKA_CONF_OK)
        *value = '\0';
}

char *kafka_conf_whole(const rd_kafka_conf_t *conf, const char *name)
{
    size_t size = 0;
    char *value;

    rd_kafka_conf_get(conf, name, NULL, &size);
    value = mem_alloc(size + 1);
    kafka_conf_get(conf, name, value, size + 1);
    return value;
}

int64_t kafka_conf_number(const rd_kafka_conf_t *conf, const char *name)
{
    char value[32];

    kafka_conf_get(conf, name, value, sizeof(value));
    return strtoll(value, NULL, 10);
}

/* ---- the user's properties ---- */

static int set_all(rd_kafka_conf_t *conf, const struct kafka_property *p, struct err *e)
{
    for (; p->name; p++) {
        if (p->is_optional)
            rd_kafka_conf_set(conf, p->name, p->value, NULL, 0);
        else if (kafka_conf_set(conf, p->name, p->value, ERR_RUNTIME, e) < 0)
            return -1;
    }
    return 0;
}

/* Some properties have an alias in librdkafka, and those of a topic may have a prefix. */
static const char *canonical_name(const char *name)
{
    static const char prefix[] = "topic.";
    static const char *const names[][2] = {
        {"request.required.acks", "acks"},
        {"compression.codec", "compression.type"},
        {"delivery.timeout.ms", "message.timeout.ms"},
    };

    if (strncmp(name, prefix, sizeof(prefix) - 1) == 0)
        name += sizeof(prefix) - 1;
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        if (strcmp(names[i][0], name) == 0)
            return names[i][1];
    return name;
}

/* Returns why the user may not set a property, or NULL. Some have a setting of their own: if both
 * differed, log and dead letters would name a cluster or group that is not in use. */
static const char *refusal_of(const char *name)
{
#define FOR_JAVA "is for Java only, set "
#define TOKEN    "kafka.oauth_token_file or kafka.oauth_token_command instead"
    static const char *const names[][2] = {
        /* a name, or how it begins */
        {"bootstrap.servers", "cannot be set here, set kafka.broker instead"},
        {"metadata.broker.list", "cannot be set here, set kafka.broker instead"},
        {"group.id", "cannot be set here, set kafka.consumer_group instead"},
        {"transactional.id", "cannot be set, this program uses no transactions"},
        {"enabled_events", "cannot be set, the delivery reports would be lost"},
        {"sasl.jaas.config", FOR_JAVA "sasl.username and sasl.password instead"},
        {"sasl.login.", FOR_JAVA TOKEN},
        {"sasl.client.callback.", FOR_JAVA TOKEN},
        {"ssl.truststore.", FOR_JAVA "ssl.ca.location instead, with the CA certificates as PEM"},
        {"ssl.keystore.certificate.chain", FOR_JAVA "ssl.certificate.pem instead"},
        {"ssl.keystore.key", FOR_JAVA "ssl.key.pem instead"},
        {"ssl.keystore.type", FOR_JAVA "ssl.keystore.location instead, with a PKCS#12 file"},
    };

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        if (strncmp(names[i][0], name, strlen(names[i][0])) == 0)
            return names[i][1];
    return NULL;
}

/* Like refusal_of, but also knows the logins that have no password. */
static const char *refusal_of_value(const char *name, const char *value)
{
    if (refusal_of(name) && strstr(value, "software.amazon.msk.auth.iam."))
        return KAFKA_LOGIN_JAVA_IAM;
    if (strcmp(name, "sasl.jaas.config") != 0)
        return refusal_of(name);
    if (strstr(value, "OAuthBearerLoginModule"))
        return FOR_JAVA TOKEN;
    if (strstr(value, "Krb5LoginModule"))
        return FOR_JAVA "sasl.kerberos.principal and sasl.kerberos.keytab instead";
    return refusal_of(name);
}

/* Returns the row of a property, or the table's last one, which is empty. */
static const struct kafka_property *find_row(const struct kafka_property *p, const char *name)
{
    while (p->name && strcmp(p->name, name) != 0)
        p++;
    return p;
}

/* References in `value` are replaced already. */
static int set_value(rd_kafka_conf_t *conf, const char *property, const char *value,
                     const struct kafka_property *role, struct err *e)
{
    const char *name = canonical_name(property);
    const struct kafka_property *ours = find_row(role, name);
    const char *why = refusal_of_value(property, value);

    if (why)
        return err_set(e, ERR_USAGE, "librdkafka property %s: %s", property, why);
    if (!ours->name)
        ours = find_row(common, name);
    if (ours->is_fixed && strcmp(ours->value, value) != 0)
        return err_set(e, ERR_USAGE,
                       "librdkafka property %s: must stay \"%s\", the delivery guarantee needs it",
                       property, ours->value);
    if (kafka_conf_set(conf, property, value, ERR_USAGE, e) < 0)
        return -1;
    return ours->is_own ? kafka_conf_set(conf, name, ours->value, ERR_RUNTIME, e) : 0;
}

static int set_user_property(rd_kafka_conf_t *conf, const struct config_property *p,
                             const struct kafka_property *role, struct err *e)
{
    LOCAL_STRBUF value = {0};

    if (config_property_value(p, &value, e) < 0)
        return -1;
    if (set_value(conf, p->name, strbuf_text(&value), role, e) < 0)
        return err_wrap(e, "%s", setting_origin_words(p->origin).text);
    return 0;
}

/* These say how long a consumer waits for records, and how many it fetches ahead. fetch.max.bytes
 * is not among them, because it also sets the size of the largest answer. */
static bool is_tuning(const char *name)
{
    static const char *const names[] = {
        "fetch.wait.max.ms",       "fetch.min.bytes",
        "fetch.error.backoff.ms",  "fetch.queue.backoff.ms",
        "fetch.message.max.bytes", "max.partition.fetch.bytes",
        "queued.min.messages",     "queued.max.messages.kbytes",
    };

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        if (strcmp(names[i], name) == 0)
            return true;
    return false;
}

/* librdkafka derives fetch.max.bytes from the queue's size, and creates no client if that exceeds
 * the user's limit for an answer. */
static bool keeps_answers_small(const struct config *cfg, const char *name)
{
    LOCAL_STRBUF limit = {0};

    if (strcmp(name, "queued.max.messages.kbytes") != 0)
        return false;
    return config_named_property(cfg, "receive.message.max.bytes", &limit, NULL) == 0 &&
           limit.len > 0;
}

/* Tuning that is left out is still checked, so that all programs refuse the same settings. */
static int set_user_properties(rd_kafka_conf_t *conf, const struct config *cfg,
                               const struct kafka_property *role, bool is_tuned, struct err *e)
{
    rd_kafka_conf_t *unused = rd_kafka_conf_new();
    int rc = 0;

    for (size_t i = 0; i < cfg->kafka.property_count && rc == 0; i++) {
        const struct config_property *p = &cfg->kafka.properties[i];
        bool applies = is_tuned || !is_tuning(p->name) || keeps_answers_small(cfg, p->name);

        rc = set_user_property(applies ? conf : unused, p, role, e);
    }
    rd_kafka_conf_destroy(unused);
    return rc;
}

/* True if a variable has set a property that is unknown or not the user's. `e` says which. */
static bool is_foreign(const struct config_property *p, struct err *e)
{
    rd_kafka_conf_t *conf;

    if (p->origin.kind != ORIGIN_ENV)
        return false;
    if (refusal_of(p->name)) {
        err_set(e, ERR_USAGE, "%s", refusal_of_value(p->name, p->value));
        return true;
    }
    conf = rd_kafka_conf_new();
    if (rd_kafka_conf_set(conf, p->name, p->value, NULL, 0) == RD_KAFKA_CONF_UNKNOWN)
        refuse_unknown(p->name, ERR_USAGE, e);
    rd_kafka_conf_destroy(conf);
    return e->kind != ERR_NONE;
}

static void log_doubt(const struct log *log, const struct config_property *p, const char *why)
{
    log_with(log, EVENT_SETTINGS_DOUBTFUL, why, LOG_TEXT("property", p->name),
             LOG_TEXT("from", setting_origin_words(p->origin).text));
}

void kafka_conf_review(struct config *cfg, bool commits, const struct log *log)
{
    if (cfg->exposed_file)
        log_with(log, EVENT_SETTINGS_EXPOSED, NULL, LOG_TEXT("file", cfg->exposed_file),
                 LOG_TEXT("remedy", "chmod o-r this file; for a container, change the mode where "
                                    "the file is mounted from, as with defaultMode in Kubernetes"));
    for (size_t i = 0; i < cfg->kafka.property_count;) {
        const struct config_property *p = &cfg->kafka.properties[i];
        struct err why = {0};

        if (is_foreign(p, &why)) {
            err_wrap(&why, "ignored");
            log_doubt(log, p, why.text);
            config_remove_property(cfg, i);
            continue;
        }
        if (reference_is_misspelt(p->value))
            log_doubt(log, p,
                      "the ${ in its value is not a known reference, and is used as it is "
                      "(references: ${file:PATH}, ${env:NAME}, ${credential:NAME})");
        if (commits && strcmp(p->name, "enable.auto.commit") == 0 && strcmp(p->value, "false") != 0)
            log_doubt(log, p, "ignored: offsets are committed when the journal has their records");
        i++;
    }
}

bool kafka_has_property(const struct config *cfg, const char *name)
{
    for (size_t i = 0; i < cfg->kafka.property_count; i++)
        if (strcmp(canonical_name(cfg->kafka.properties[i].name), name) == 0)
            return true;
    return false;
}

bool kafka_has_new_protocol(const struct config *cfg)
{
    LOCAL_STRBUF value = {0};

    return config_named_property(cfg, "group.protocol", &value, NULL) == 0 &&
           strcasecmp(strbuf_text(&value), "consumer") == 0;
}

static rd_kafka_conf_t *conf_new(const struct config *cfg, const struct kafka_property *role,
                                 bool is_tuned, struct err *e)
{
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    int rc = set_all(conf, common, e);

    /* For records above 100 MB. With much more, librdkafka would take the answer of a server that
     * does not speak Kafka for one of this size. It fits its default to these two by itself. */
    if (!kafka_has_property(cfg, "fetch.max.bytes") &&
        !kafka_has_property(cfg, "message.max.bytes"))
        kafka_conf_set(conf, "receive.message.max.bytes", "300000000", ERR_RUNTIME, NULL);
    if (rc == 0)
        rc = set_all(conf, role, e);
    if (rc == 0)
        rc = set_user_properties(conf, cfg, role, is_tuned, e);
    if (rc == 0)
        rc = known_brokers_configure(cfg, conf, e);
    if (rc == 0 && kafka_login_prepare(conf, cfg, e) == 0)
        return conf;
    rd_kafka_conf_destroy(conf);
    return NULL;
}

rd_kafka_conf_t *kafka_conf_new(const struct config *cfg, const struct kafka_property *role,
                                struct err *e)
{
    return conf_new(cfg, role, false, e);
}

rd_kafka_conf_t *kafka_conf_new_tuned(const struct config *cfg, const struct kafka_property *role,
                                      struct err *e)
{
    return conf_new(cfg, role, true, e);
}
