#include "kafka/client/kafka_reason.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/list.h"
#include "base/regex.h"
#include "base/json_doc.h"

/* ---- the table ---- */

/* A row is only for clients with all of its traits. */
enum {
    /* It is only for texts about this state of the connection. */
    IN_TLS_HANDSHAKE = 32,
    IN_FIRST_REQUEST = 64,
    IN_FIRST_SECONDS = 128, /* after the first request was answered */
    IN_USE = 256,
    CONDITIONS = 511, /* all of the above, with the traits */
    /* About the reason. */
    IS_VAGUE = 512,
    IS_ADDRESS = 1024, /* the broker cannot be reached: its address may be wrong */
};

struct row {
    const char *text; /* part of librdkafka's text */
    unsigned flags;
    const char *name;
    const char *reason;
    const char *remedy;
};

#define CHECK_ADDRESS "check that Kafka runs at this address and that kafka.broker is correct"
#define CHECK_NETWORK "check the address in kafka.broker, and the firewalls and routes to it"
#define CHECK_NOT_STUCK \
    "check that this is the port of a Kafka broker, and that the broker is not stuck"
#define SET_CA  "set ssl.ca.location to the certificate of the CA that issued it"
#define SET_TLS "set security.protocol to ssl or sasl_ssl, or use the broker's port without TLS"
#define SET_PLAIN \
    "set security.protocol to plaintext or sasl_plaintext, or use the broker's TLS port"
#define CHECK_KEY                                                       \
    "check the key that signs the assertion; if it has a pass phrase, " \
    "sasl.oauthbearer.assertion.private.key.passphrase is missing or wrong"
#define SET_CLIENT "set ssl.certificate.location and ssl.key.location"
#define GET_TOKEN \
    "set kafka.oauth_token_file or kafka.oauth_token_command so that it gives a valid token"
#define RENEW_CLIENT                                                                      \
    "check that a CA in the broker's truststore issued the client certificate, and that " \
    "it has not expired"

/* Name, reason and remedy that several texts have. */
#define UNREACHED "unreachable", "it cannot be reached", CHECK_NETWORK
#define UNANSWERED \
    KAFKA_REASON_SILENT, "it accepts the connection but does not answer", CHECK_NOT_STUCK
#define CLIENT_REFUSED \
    "client_certificate_rejected", "the broker rejects our client certificate", RENEW_CLIENT
#define CLIENT_UNKNOWN             \
    "client_certificate_rejected", \
        "the broker does not trust the issuer of our client certificate", RENEW_CLIENT
#define CLIENT_MISSING \
    "client_certificate_required", "the broker requires a client certificate", SET_CLIENT
#define NO_COMMON_TLS                                     \
    "tls_mismatch", "no TLS version or cipher in common", \
        "check ssl.cipher.suites, and which TLS versions the broker takes"
/* The port of a container or a proxy accepts and closes connections while Kafka starts. */
#define MAY_START    "the server closes the connection; Kafka may still be starting, or "
#define IF_IT_LASTS  "wait for Kafka; if this lasts, "
#define MAY_LACK_TLS "tls_required", MAY_START "this is a TLS port", IF_IT_LASTS SET_TLS
#define MAY_BE_PLAIN "tls_not_offered", MAY_START "this port has no TLS", IF_IT_LASTS SET_PLAIN
#define ONLY_PLAIN   "tls_not_offered", "it does not speak TLS", SET_PLAIN
#define LACKS_TOKEN  KAFKA_REASON_TOKEN, "there is no OAuth token yet", GET_TOKEN
#define LACKS_LOGIN                                                                         \
    "sasl_required", "it closes the connection; the port probably requires a login (SASL)", \
        "set security.protocol, sasl.mechanism, sasl.username and sasl.password"

/* The first row that matches counts. Texts of librdkafka 2.0.2 to 2.16, OpenSSL 3 and Kafka 4. */
static const struct row rows[] = {
    {"Failed to resolve", IS_ADDRESS, "address_unresolved", "the name cannot be resolved",
     "check the name in kafka.broker, and this machine's DNS"},
    {"Connection refused", IS_ADDRESS, KAFKA_REASON_REFUSED, "the connection is refused",
     CHECK_ADDRESS},
    {"No route to host", IS_ADDRESS, "unreachable", "no network route", CHECK_NETWORK},
    {"Network is unreachable", IS_ADDRESS, "unreachable", "no network route", CHECK_NETWORK},
    {"Connection timed out", IS_ADDRESS, UNREACHED},
    {"onnection setup timed out in state CONNECT", IS_ADDRESS, UNREACHED},
    {"no progress in state CONNECT", IS_ADDRESS, UNREACHED},
    /* librdkafka does not begin to connect before it has a token. */
    {"no progress in state TRY_CONNECT", WITH_OAUTH | IS_VAGUE, LACKS_TOKEN},
    /* Otherwise this is the pause between two attempts, and says nothing about the broker. */
    {"no progress in state TRY_CONNECT", IS_ADDRESS | IS_VAGUE, UNREACHED},
    {"no progress in state", IS_ADDRESS, UNANSWERED},
    {"onnection setup timed out", IS_ADDRESS, UNANSWERED},
    {"request(s) timed out", IS_VAGUE, KAFKA_REASON_SILENT, "it does not answer", CHECK_NOT_STUCK},
    {"ApiVersionRequest failed: Local: Timed out", IS_VAGUE, UNANSWERED},

    /* From our own check of the broker's certificate, see kafka_client.c. */
    {"X.509 error 62", 0, "certificate_other_name", "its certificate is issued for another name",
     "use a name in kafka.broker that the certificate holds, or issue it for this name"},
    {"X.509 error 64", 0, "certificate_other_name", "its certificate is issued for another address",
     "use a name in kafka.broker that the certificate holds, or issue it for this address"},
    {"X.509 error 10", 0, "certificate_expired", "its certificate has expired",
     "renew the broker's certificate; if it is still valid, set this machine's clock"},
    {"X.509 error 9", 0, "certificate_expired", "its certificate is not valid yet",
     "set this machine's clock, or wait until the certificate is valid"},
    {"X.509 error", 0, "certificate_untrusted", "its certificate is not trusted", SET_CA},
    {"certificate verify failed", IS_VAGUE, "certificate_untrusted",
     "its certificate is not trusted", SET_CA},

    /* TLS alerts with which a broker ends a handshake. */
    {"not sending any client certificates", 0, CLIENT_UNKNOWN},
    {"SSL alert number 42", WITH_CERTIFICATE | IS_VAGUE, CLIENT_REFUSED},
    {"SSL alert number 42", 0, CLIENT_MISSING},
    /* OpenSSL sends no certificate whose issuer the broker does not name. */
    {"SSL alert number 116", WITH_CERTIFICATE, CLIENT_UNKNOWN},
    {"SSL alert number 116", 0, CLIENT_MISSING},
    {"SSL alert number 40", 0, NO_COMMON_TLS},
    {"SSL alert number 70", 0, NO_COMMON_TLS},
    {"SSL alert number", 0, CLIENT_REFUSED},

    /* One side speaks TLS, the other does not. 3525... is 0x1503..., a TLS alert. */
    {"connecting to a SSL listener?", WITHOUT_TLS | IS_VAGUE, MAY_LACK_TLS},
    /* From 2.11 on, librdkafka does not say what this may mean. */
    {"Disconnected", WITHOUT_TLS | IN_FIRST_REQUEST | IS_VAGUE, MAY_LACK_TLS},
    {"Invalid response size 3525", WITHOUT_TLS, "tls_required", "it speaks TLS", SET_TLS},
    {"unexpected eof", IN_TLS_HANDSHAKE, MAY_BE_PLAIN},
    {"Disconnected", IN_TLS_HANDSHAKE, MAY_BE_PLAIN},
    {"wrong version number", IN_TLS_HANDSHAKE, ONLY_PLAIN},
    {"packet length too long", IN_TLS_HANDSHAKE, ONLY_PLAIN},
    {"No further error information", IN_TLS_HANDSHAKE | IS_VAGUE, MAY_BE_PLAIN},

    {"Invalid response size", IN_USE, "answer_too_large",
     "a record is larger than receive.message.max.bytes",
     "set the librdkafka property receive.message.max.bytes to more than the largest record"},

    /* 0x48545450 is "HTTP". */
    {"Invalid response size 1213486160", 0, "not_kafka", "an HTTP server answers, not Kafka",
     CHECK_ADDRESS},
    {"Invalid response size", 0, "not_kafka", "what answers is not Kafka", CHECK_ADDRESS},

    {"Unsupported SASL mechanism", 0, "mechanism_not_offered",
     "it does not offer our SASL mechanism", "set sasl.mechanism to one that it offers"},
    {"not valid in current SASL state", 0, "sasl_not_offered", "this port accepts no login (SASL)",
     "set security.protocol to plaintext or ssl, or use the broker's port for SASL"},
    {"might require SASL authentication", IS_VAGUE, LACKS_LOGIN},
    {"Disconnected", WITHOUT_LOGIN | IN_FIRST_SECONDS | IS_VAGUE, LACKS_LOGIN},
    {"no token available", IS_VAGUE, LACKS_TOKEN},
    {"SASL authentication error", WITH_OLD_SCRAM, "scram_needs_newer_librdkafka",
     "SCRAM login refused: Kafka 4 takes it only from librdkafka 2.6.1 and newer",
     "use librdkafka 2.6.1 or newer, or another SASL mechanism; for Kafka 3 check sasl.username "
     "and sasl.password"},
    {"SASL authentication error", WITH_OAUTH, "token_refused", "the OAuth token is refused",
     "check where the token comes from, its audience and its dates"},
    {"SASL authentication error", 0, "wrong_password", "wrong user or password",
     "check sasl.username and sasl.password"},
};

/* Returns true for "(after Nms in state UP)" with N below 2000. */
static bool is_new_connection(const char *text)
{
    const char *after = strstr(text, " (after ");

    return after && strstr(after, "ms in state UP") && atoi(after + strlen(" (after ")) < 2000;
}

static const struct row *find_row(const struct kafka_reason_client *c, const char *text)
{
    unsigned given = c->traits | (strstr(text, "in state SSL_HANDSHAKE") ? IN_TLS_HANDSHAKE : 0) |
                     (strstr(text, "in state APIVERSION_QUERY") ? IN_FIRST_REQUEST : 0) |
                     (strstr(text, "in state UP") ? IN_USE : 0) |
                     (is_new_connection(text) ? IN_FIRST_SECONDS : 0);

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        if (strstr(text, rows[i].text) && !(rows[i].flags & CONDITIONS & ~given))
            return &rows[i];
    return NULL;
}

/* ---- librdkafka's texts ---- */

/* The parts of "[thrd:x]: ssl://host:9093/1: text (after 3ms in state CONNECT)". */
struct broker_report {
    const char *address;
    int address_len;
    int id; /* of the broker; -1 if unknown */
    bool is_coordinator;
    const char *text;
    int text_len;
};

/* Finds the address in librdkafka's name of a broker, "ssl://host:9093/1". */
static const char *find_address(const char *name, const char *end, int *len)
{
    const char *scheme = memmem(name, (size_t)(end - name), "://", 3);
    const char *begin = scheme ? scheme + 3 : name;
    const char *slash = memchr(begin, '/', (size_t)(end - begin));

    *len = (int)((slash ? slash : end) - begin);
    return begin;
}

/* A broker's name: its protocol, address and id, or "bootstrap" before that is known. */
#define BROKER "([a-z_]+://)?([^ /]+:[0-9]+)(/([0-9]*)[a-z]*)?"

/* Returns false if the text is not about a broker. Some texts name it only as their thread. */
static bool parse_report(struct broker_report *report, const char *text)
{
    static const char named[] = "^(\\[thrd:[^ ]+\\]: )?(GroupCoordinator: )?" BROKER ": ";
    static const char only_thread[] = "^(\\[thrd:)()" BROKER "\\]: ";
    regmatch_t part[7]; /* all, thread, coordinator, protocol, address, slash and id, id */
    const char *suffix = strstr(text, " (after ");

    if (!regex_matches(text, named, part, 7) && !regex_matches(text, only_thread, part, 7))
        return false;
    *report = (struct broker_report){
        .address = text + part[4].rm_so,
        .address_len = (int)(part[4].rm_eo - part[4].rm_so),
        .id = part[6].rm_eo > part[6].rm_so ? atoi(text + part[6].rm_so) : -1,
        .is_coordinator = part[2].rm_eo > part[2].rm_so,
        .text = text + part[0].rm_eo,
    };
    report->text_len = (int)(suffix ? (size_t)(suffix - report->text) : strlen(report->text));
    return true;
}

static bool is_bootstrap(const struct kafka_reason_client *c, const struct broker_report *report)
{
    const char *rest = c->bootstrap, *broker;
    size_t len;

    while (list_next(&rest, &broker, &len)) {
        int own_len;
        const char *own = find_address(broker, broker + len, &own_len);

        if (own_len == report->address_len && memcmp(own, report->address, (size_t)own_len) == 0)
            return true;
    }
    return false;
}

/* ---- our texts ---- */

/* Appends " (<prefix><part>)", where <part> is what `text` has between `from` and `to`. */
static void add_between(char *out, size_t size, const char *text, const char *from, const char *to,
                        const char *prefix)
{
    const char *begin = strstr(text, from);
    const char *end = begin ? strstr(begin, to) : NULL;
    size_t used = strlen(out);

    begin = begin ? begin + strlen(from) : NULL;
    if (end && end > begin && *begin != ' ')
        snprintf(out + used, size - used, " (%s%.*s)", prefix, (int)(end - begin), begin);
}

/* True for an address that Kafka advertises and kafka.broker does not contain. */
static bool is_advertised(const struct kafka_reason_client *c, const struct broker_report *report)
{
    return (report->id >= 0 || report->is_coordinator) && !is_bootstrap(c, report);
}

static void write_text(struct kafka_reason *r, const struct kafka_reason_client *c,
                       const struct broker_report *report, const char *reason, int reason_len)
{
    char who[64] = "";

    if (is_advertised(c, report) && report->is_coordinator)
        snprintf(who, sizeof(who), "the group's coordinator, advertised as ");
    else if (is_advertised(c, report))
        snprintf(who, sizeof(who), "broker %d, advertised as ", report->id);
    snprintf(r->text, sizeof(r->text), "%s%.*s: %.*s", who, report->address_len, report->address,
             reason_len, reason);
}

static const char *remedy_of(const struct kafka_reason_client *c,
                             const struct broker_report *report, const struct row *row)
{
    if (!row)
        return "see the broker's log";
    if (row->flags & IS_ADDRESS && is_advertised(c, report))
        return "check that this broker runs, and that its advertised.listeners names an address "
               "that this machine can reach";
    return row->remedy;
}

/* The text for a missing OAuth token names no broker. Our own error follows `begin`: kafka_conf.c
 * gives it to librdkafka. */
static bool read_token_failure(struct kafka_reason *r, const char *text)
{
    static const char begin[] = "Failed to acquire SASL OAUTHBEARER token: ";

    if (strncmp(text, begin, sizeof(begin) - 1) != 0)
        return false;
    r->name = KAFKA_REASON_TOKEN;
    r->is_vague = false;
    snprintf(r->text, sizeof(r->text), "no OAuth token: %s", text + sizeof(begin) - 1);
    snprintf(r->remedy, sizeof(r->remedy), "%s",
             strstr(text, "Failed to create JWT assertion") ? CHECK_KEY : GET_TOKEN);
    return true;
}

bool kafka_reason_read(struct kafka_reason *r, const struct kafka_reason_client *client,
                       const char *text)
{
    const struct row *row;
    struct broker_report report;
    bool is_vague;

    if (read_token_failure(r, text))
        return true;
    if (!parse_report(&report, text))
        return false;
    row = find_row(client, text);
    is_vague = !row || row->flags & IS_VAGUE;
    if (is_vague && r->name && !r->is_vague)
        return false;
    r->name = row ? row->name : "connection_failed";
    r->is_vague = is_vague;
    write_text(r, client, &report, row ? row->reason : report.text,
               row ? (int)strlen(row->reason) : report.text_len);
    add_between(r->text, sizeof(r->text), text, "Certificate (", ") verification", "");
    add_between(r->text, sizeof(r->text), text, "supported mechanisms: ", " (after ", "it offers ");
    snprintf(r->remedy, sizeof(r->remedy), "%s", remedy_of(client, &report, row));
    return true;
}

bool kafka_reason_renew(struct kafka_reason *r, const struct kafka_reason_client *client,
                        const char *text)
{
    struct kafka_reason fresh = {0};

    if (!kafka_reason_read(&fresh, client, text))
        return false;
    if (!fresh.is_vague || strcmp(fresh.name, r->name) != 0)
        *r = fresh;
    r->is_vague = false;
    return true;
}

void kafka_reason_denied(struct kafka_reason *r, const char *operation, const char *resource)
{
    r->name = "permission_denied";
    r->is_vague = false;
    snprintf(r->text, sizeof(r->text), "no %s permission on %s", operation, resource);
    snprintf(r->remedy, sizeof(r->remedy),
             "allow this user %s on %s (kafka-acls), or use another user", operation, resource);
}

/* ---- the statistics ---- */

static const char *text_in(const struct cJSON *broker, const char *name)
{
    const char *text = json_doc_text(broker, name);

    return text ? text : "";
}

static void read_broker(const struct cJSON *broker, struct kafka_broker_state *b)
{
    const char *name = text_in(broker, "name");
    bool is_logical = strcmp(text_in(broker, "source"), "logical") == 0;
    int len;
    const char *address = find_address(name, name + strlen(name), &len);

    snprintf(b->name, sizeof(b->name), "%s", name);
    snprintf(b->address, sizeof(b->address), "%.*s", len, address);
    snprintf(b->state, sizeof(b->state), "%s", text_in(broker, "state"));
    b->state_age_ms = json_doc_integer(json_doc_get(broker, "stateage"), 0) / 1000;
    b->is_up = strcmp(b->state, "UP") == 0;
    b->is_advertised = !is_logical && json_doc_integer(json_doc_get(broker, "nodeid"), -1) >= 0;
    b->is_coordinator = is_logical && *text_in(broker, "nodename");
    b->is_leader = cJSON_GetArraySize(json_doc_get(broker, "toppars")) > 0;
}

/* Only the objects of the brokers are parsed, each alone. The whole text would take 4 ms and 2 MB
 * with 500 partitions, and it may not be JSON: librdkafka escapes nothing, not even client.id. */
static struct cJSON *next_broker(const char **at, const char *end)
{
    struct cJSON *broker = NULL;

    while (!broker) {
        const char *id = strstr(*at, "\"nodeid\":"); /* only a broker has this member */
        const char *begin = id ? memrchr(*at, '{', (size_t)(id - *at)) : NULL;

        if (!begin)
            return NULL;
        broker = cJSON_ParseWithLength(begin, (size_t)(end - begin));
        *at = id + 1;
    }
    return broker;
}

bool kafka_stats_next(const char **at, const char *end, struct kafka_broker_state *b)
{
    struct cJSON *broker = next_broker(at, end);

    if (!broker)
        return false;
    read_broker(broker, b);
    cJSON_Delete(broker);
    return true;
}

void kafka_stats_each_led(const char *at, const char *end,
                          void (*take)(void *ctx, int32_t partition), void *ctx)
{
    for (struct cJSON *broker; (broker = next_broker(&at, end)); cJSON_Delete(broker)) {
        const struct cJSON *led = json_doc_get(broker, "toppars");

        if (!led || strcmp(text_in(broker, "state"), "UP") != 0)
            continue;
        for (const struct cJSON *p = led->child; p; p = p->next)
            take(ctx, (int32_t)json_doc_integer(json_doc_get(p, "partition"), -1));
    }
}
