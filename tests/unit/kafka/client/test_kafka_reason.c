#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "kafka/client/kafka_reason.h"
#include "support/test.h"

#define PLAIN     (WITHOUT_TLS | WITHOUT_LOGIN)
#define MAY_START "kafka:9092: the server closes the connection; Kafka may still be starting, or "

static const struct kafka_reason_client plain = {"kafka:9092", PLAIN};
static const struct kafka_reason_client tls = {"kafka:9092", WITHOUT_LOGIN};
static const struct kafka_reason_client with_certificate = {"kafka:9092",
                                                            WITHOUT_LOGIN | WITH_CERTIFICATE};
static const struct kafka_reason_client old_scram = {"kafka:9092", PLAIN | WITH_OLD_SCRAM};
static const struct kafka_reason_client new_scram = {"kafka:9092", PLAIN};
static const struct kafka_reason_client oauth = {"kafka:9092", WITHOUT_TLS | WITH_OAUTH};

/* Messages of librdkafka 2.0.2 and 2.16 with Kafka 4.1. */
static const struct {
    const struct kafka_reason_client *client;
    const char *said;
    const char *name;
    const char *text;
} cases[] = {
    {&plain,
     "[thrd:kafka:9092/bootstrap]: kafka:9092/bootstrap: Failed to resolve 'kafka:9092': Name or "
     "service not known (after 1ms in state CONNECT, 1 identical error(s) suppressed)",
     "address_unresolved", "kafka:9092: the name cannot be resolved"},
    {&plain,
     "kafka:9092/bootstrap: Connect to ipv4#127.0.0.1:9092 failed: Connection refused (after 12ms "
     "in state CONNECT)",
     "connection_refused", "kafka:9092: the connection is refused"},
    {&plain,
     "kafka:9092/bootstrap: Connect to ipv6#[::1]:9092 failed: Network is unreachable (after 0ms "
     "in state CONNECT)",
     "unreachable", "kafka:9092: no network route"},
    {&plain,
     "kafka:9092/bootstrap: Connection setup timed out in state CONNECT (after 30028ms in state "
     "CONNECT)",
     "unreachable", "kafka:9092: it cannot be reached"},
    {&tls,
     "ssl://kafka:9092/bootstrap: Connection setup timed out in state SSL_HANDSHAKE (after 30028ms "
     "in state SSL_HANDSHAKE)",
     "no_answer", "kafka:9092: it accepts the connection but does not answer"},
    {&plain,
     "[thrd:kafka:9092/bootstrap]: kafka:9092/bootstrap: Disconnected while requesting ApiVersion: "
     "might be caused by incorrect security.protocol configuration (connecting to a SSL listener?) "
     "or broker version is < 0.10 (see api.version.request) (after 31ms in state APIVERSION_QUERY)",
     "tls_required", MAY_START "this is a TLS port"},
    {&plain,
     "[thrd:kafka:9092/bootstrap]: kafka:9092/bootstrap: Disconnected: connection closed by peer: "
     "receive 0 after POLLIN: requesting ApiVersion: might be caused by incorrect "
     "security.protocol configuration (connecting to a SSL listener?) or broker version is < 0.10 "
     "(see api.version.request) (after 3ms in state APIVERSION_QUERY)",
     "tls_required", MAY_START "this is a TLS port"},
    {&plain,
     "kafka:9092/bootstrap: Receive failed: Invalid response size 352518912 (0..100000000): "
     "increase receive.message.max.bytes (after 0ms in state APIVERSION_QUERY)",
     "tls_required", "kafka:9092: it speaks TLS"},
    {&tls,
     "[thrd:ssl://kafka:9092/bootstrap]: ssl://kafka:9092/bootstrap: SSL handshake failed: "
     "error:0A000126:SSL routines::unexpected eof while reading (after 19ms in state "
     "SSL_HANDSHAKE)",
     "tls_not_offered", MAY_START "this port has no TLS"},
    {&tls,
     "ssl://kafka:9092/bootstrap: SSL handshake failed: Disconnected: SSL connection closed by "
     "peer: connecting to a PLAINTEXT broker listener? (after 1ms in state SSL_HANDSHAKE)",
     "tls_not_offered", MAY_START "this port has no TLS"},
    {&tls,
     "ssl://kafka:9092/bootstrap: Disconnected: SSL connection closed by peer (after 1ms in state "
     "SSL_HANDSHAKE)",
     "tls_not_offered", MAY_START "this port has no TLS"},
    {&tls,
     "ssl://kafka:9092/bootstrap: SSL handshake failed: error:0A00010B:SSL routines::wrong version "
     "number (after 1ms in state SSL_HANDSHAKE)",
     "tls_not_offered", "kafka:9092: it does not speak TLS"},
    {&tls,
     "[thrd:ssl://kafka:9092/bootstrap]: ssl://kafka:9092/bootstrap: Certificate "
     "(subject=/CN=server, issuer=/CN=ca) verification callback failed: X.509 error 20",
     "certificate_untrusted",
     "kafka:9092: its certificate is not trusted (subject=/CN=server, issuer=/CN=ca)"},
    {&tls,
     "ssl://kafka:9092/bootstrap: Certificate (subject=/CN=other, issuer=/CN=ca) verification "
     "callback failed: X.509 error 62",
     "certificate_other_name",
     "kafka:9092: its certificate is issued for another name (subject=/CN=other, issuer=/CN=ca)"},
    {&tls,
     "ssl://kafka:9092/bootstrap: Certificate (subject=/CN=old, issuer=/CN=ca) verification "
     "callback failed: X.509 error 10",
     "certificate_expired",
     "kafka:9092: its certificate has expired (subject=/CN=old, issuer=/CN=ca)"},
    {&tls,
     "ssl://kafka:9092/bootstrap: SSL handshake failed: error:0A000086:SSL routines::certificate "
     "verify failed: broker certificate could not be verified, verify that ssl.ca.location is "
     "correctly configured or root CA certificates are installed (install ca-certificates package) "
     "(after 7ms in state SSL_HANDSHAKE)",
     "certificate_untrusted", "kafka:9092: its certificate is not trusted"},
    {&tls,
     "ssl://kafka:9092/bootstrap: Receive failed: error:0A000412:SSL routines::sslv3 alert bad "
     "certificate: SSL alert number 42 (after 13ms in state APIVERSION_QUERY)",
     "client_certificate_required", "kafka:9092: the broker requires a client certificate"},
    {&with_certificate,
     "ssl://kafka:9092/bootstrap: Receive failed: error:0A000412:SSL routines::ssl/tls alert bad "
     "certificate: SSL alert number 42 (after 13ms in state APIVERSION_QUERY)",
     "client_certificate_rejected", "kafka:9092: the broker rejects our client certificate"},
    {&with_certificate,
     "[thrd:ssl://kafka:9092/bootstrap]: No matching issuer found in server trusted certificate "
     "authorities, not sending any client certificates",
     "client_certificate_rejected",
     "kafka:9092: the broker does not trust the issuer of our client certificate"},
    {&with_certificate,
     "ssl://kafka:9092/bootstrap: Receive failed: error:0A00045C:SSL routines::tlsv13 alert "
     "certificate required: SSL alert number 116 (after 13ms in state APIVERSION_QUERY)",
     "client_certificate_rejected",
     "kafka:9092: the broker does not trust the issuer of our client certificate"},
    {&with_certificate,
     "ssl://kafka:9092/bootstrap: Receive failed: error:0A000416:SSL routines::sslv3 alert "
     "certificate unknown: SSL alert number 46 (after 40ms in state APIVERSION_QUERY)",
     "client_certificate_rejected", "kafka:9092: the broker rejects our client certificate"},
    {&plain,
     "kafka:9092/bootstrap: Receive failed: Invalid response size 1213486160 (0..100000000): "
     "increase receive.message.max.bytes (after 0ms in state APIVERSION_QUERY)",
     "not_kafka", "kafka:9092: an HTTP server answers, not Kafka"},
    {&plain,
     "kafka:9092/1: Receive failed: Invalid response size 400000123 (0..300000000): increase "
     "receive.message.max.bytes (after 5012ms in state UP)",
     "answer_too_large", "kafka:9092: a record is larger than receive.message.max.bytes"},
    {&old_scram,
     "sasl_plaintext://kafka:9092/bootstrap: SASL SCRAM-SHA-256 mechanism handshake failed: "
     "Broker: Unsupported SASL mechanism: broker's supported mechanisms: PLAIN (after 301ms in "
     "state AUTH_HANDSHAKE)",
     "mechanism_not_offered", "kafka:9092: it does not offer our SASL mechanism (it offers PLAIN)"},
    {&plain,
     "sasl_plaintext://kafka:9092/bootstrap: SASL PLAIN mechanism handshake failed: Broker: "
     "Request not valid in current SASL state: broker's supported mechanisms:  (after 1ms in state "
     "AUTH_HANDSHAKE)",
     "sasl_not_offered", "kafka:9092: this port accepts no login (SASL)"},
    {&plain,
     "kafka:9092/bootstrap: Disconnected: verify that security.protocol is correctly configured, "
     "broker might require SASL authentication (after 1ms in state UP)",
     "sasl_required",
     "kafka:9092: it closes the connection; the port probably requires a login (SASL)"},
    {&plain,
     "kafka:9092/bootstrap: Disconnected: connection closed by peer: receive 0 after POLLIN (after "
     "12ms in state APIVERSION_QUERY)",
     "tls_required", MAY_START "this is a TLS port"},
    {&plain,
     "kafka:9092/bootstrap: Disconnected: connection closed by peer: receive 0 after POLLIN (after "
     "5ms in state UP)",
     "sasl_required",
     "kafka:9092: it closes the connection; the port probably requires a login (SASL)"},
    {&plain,
     "kafka:9092/1: Disconnected: connection closed by peer: receive 0 after POLLIN (after 60005ms "
     "in state UP)",
     "connection_failed",
     "kafka:9092: Disconnected: connection closed by peer: receive 0 after POLLIN"},
    {&oauth,
     "kafka:9092/1: Disconnected: connection closed by peer: receive 0 after POLLIN (after 5ms in "
     "state UP)",
     "connection_failed",
     "kafka:9092: Disconnected: connection closed by peer: receive 0 after POLLIN"},
    {&plain,
     "sasl_plaintext://kafka:9092/bootstrap: SASL authentication error: Authentication failed: "
     "Invalid username or password (after 323ms in state AUTH_REQ)",
     "wrong_password", "kafka:9092: wrong user or password"},
    {&old_scram,
     "sasl_plaintext://kafka:9092/bootstrap: SASL authentication error: Authentication failed "
     "during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-256 (after "
     "308ms in state AUTH_REQ)",
     "scram_needs_newer_librdkafka",
     "kafka:9092: SCRAM login refused: Kafka 4 takes it only from librdkafka 2.6.1 and newer"},
    {&new_scram,
     "sasl_plaintext://kafka:9092/bootstrap: SASL authentication error: Authentication failed "
     "during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-256 (after "
     "308ms in state AUTH_REQ)",
     "wrong_password", "kafka:9092: wrong user or password"},
    {&oauth,
     "sasl_plaintext://kafka:9092/bootstrap: SASL authentication error: "
     "{\"status\":\"invalid_token\"} (after 308ms in state AUTH_REQ)",
     "token_refused", "kafka:9092: the OAuth token is refused"},
    {&plain,
     "[thrd:10.0.0.7:9094/1]: 10.0.0.7:9094/1: Connect to ipv4#10.0.0.7:9094 failed: Connection "
     "refused (after 0ms in state CONNECT)",
     "connection_refused", "broker 1, advertised as 10.0.0.7:9094: the connection is refused"},
    {&plain,
     "kafka:9092/1: Connect to ipv4#10.0.0.7:9092 failed: Connection refused (after 0ms in state "
     "CONNECT)",
     "connection_refused", "kafka:9092: the connection is refused"},
    {&plain,
     "GroupCoordinator: 10.0.0.7:9094: Connect to ipv4#10.0.0.7:9094 failed: Connection refused "
     "(after 0ms in state CONNECT)",
     "connection_refused",
     "the group's coordinator, advertised as 10.0.0.7:9094: the connection is refused"},
    {&plain, "kafka:9092/bootstrap: Something new: in 2.99 (after 17ms in state UP)",
     "connection_failed", "kafka:9092: Something new: in 2.99"},
};

TEST(every_text_has_its_reason_without_numbers_that_change)
{
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct kafka_reason r = {0};

        assert_true(kafka_reason_read(&r, cases[i].client, cases[i].said));
        assert_string_equal(r.text, cases[i].text);
        assert_string_equal(r.name, cases[i].name);
        assert_true(strlen(r.remedy) > 0);
        assert_int_equal(strstr(r.remedy, "wait for Kafka") == r.remedy,
                         strstr(r.text, MAY_START) != NULL);
    }
}

TEST(a_closed_connection_replaces_an_old_reason_unless_the_port_has_spoken_tls)
{
    static const char *const earlier[][2] = {
        {"kafka:9092/bootstrap: Invalid response size 352518912", "kafka:9092: it speaks TLS"},
        {"kafka:9092/bootstrap: Connection refused", MAY_START "this is a TLS port"},
    };

    for (size_t i = 0; i < sizeof(earlier) / sizeof(earlier[0]); i++) {
        struct kafka_reason r = {0};

        assert_true(kafka_reason_read(&r, &plain, earlier[i][0]));
        assert_true(kafka_reason_renew(
            &r, &plain,
            "kafka:9092/bootstrap: Disconnected (after 1ms in state APIVERSION_QUERY)"));
        assert_string_equal(r.text, earlier[i][1]);
        assert_false(r.is_vague);
    }
}

TEST(a_token_that_is_not_available_is_a_reason_without_a_broker)
{
    struct kafka_reason r = {0};

    assert_true(kafka_reason_read(&r, &plain,
                                  "Failed to acquire SASL OAUTHBEARER token: "
                                  "kafka.oauth_token_command: it ends with exit status 3"));
    assert_string_equal(r.name, "token_unavailable");
    assert_string_equal(r.text,
                        "no OAuth token: kafka.oauth_token_command: it ends with exit status 3");
    assert_non_null(strstr(r.remedy, "kafka.oauth_token_file"));
    assert_false(r.is_vague);
}

TEST(a_text_that_names_no_broker_is_no_reason)
{
    struct kafka_reason r = {0};

    assert_false(kafka_reason_read(&r, &plain, "1/1 brokers are down"));
    assert_false(kafka_reason_read(&r, &plain, "[thrd:app]: Configuration property x: y"));
    assert_null(r.name);
}

TEST(only_an_address_of_the_settings_is_not_called_advertised)
{
    const struct kafka_reason_client two = {"ssl://a:9092, 10.0.0.7:90941,b:1", PLAIN};
    struct kafka_reason r = {0};

    kafka_reason_read(&r, &two, "10.0.0.7:9094/1: Connection refused");
    assert_non_null(strstr(r.text, "broker 1, advertised as 10.0.0.7:9094"));
    assert_non_null(strstr(r.remedy, "advertised.listeners"));
    kafka_reason_read(&r, &two, "a:9092/1: Connection refused");
    assert_string_equal(r.text, "a:9092: the connection is refused");
    kafka_reason_read(&r, &two, "b:1/2: Connection refused");
    assert_string_equal(r.text, "b:1: the connection is refused");
}

TEST(what_follows_the_exact_reason_does_not_hide_it)
{
    struct kafka_reason r = {0};

    assert_true(kafka_reason_read(&r, &tls, "ssl://kafka:9092/bootstrap: no such text"));
    assert_true(r.is_vague);
    assert_true(kafka_reason_read(&r, &tls,
                                  "ssl://kafka:9092/bootstrap: Certificate (subject=/CN=old, "
                                  "issuer=/CN=ca) verification callback failed: X.509 error 10"));
    assert_false(kafka_reason_read(&r, &tls,
                                   "ssl://kafka:9092/bootstrap: SSL handshake failed: "
                                   "error:0A000086:SSL routines::certificate verify failed"));
    assert_string_equal(r.name, "certificate_expired");
    assert_true(kafka_reason_read(&r, &tls, "kafka:9092/bootstrap: Connection refused"));
    assert_string_equal(r.name, "connection_refused");
}

TEST(a_connection_without_progress_has_a_reason)
{
    struct kafka_reason r = {0};

    assert_true(
        kafka_reason_read(&r, &plain, "kafka:9092/bootstrap: no progress in state CONNECT"));
    assert_string_equal(r.text, "kafka:9092: it cannot be reached");
    assert_true(kafka_reason_read(
        &r, &tls, "ssl://kafka:9092/bootstrap: no progress in state SSL_HANDSHAKE"));
    assert_string_equal(r.text, "kafka:9092: it accepts the connection but does not answer");
}

TEST(the_pause_between_two_attempts_does_not_hide_why_the_last_one_failed)
{
    static const char pauses[] = "kafka:9092/bootstrap: no progress in state TRY_CONNECT";
    struct kafka_reason r = {0};

    assert_true(kafka_reason_read(&r, &plain, pauses));
    kafka_reason_read(&r, &plain, "kafka:9092/bootstrap: Connect failed: Connection refused");
    assert_false(kafka_reason_read(&r, &plain, pauses));
    assert_string_equal(r.text, "kafka:9092: the connection is refused");
}

TEST(a_connection_that_waits_for_a_token_does_not_hide_why_there_is_none)
{
    static const char waits[] = "kafka:9092/bootstrap: no progress in state TRY_CONNECT";
    struct kafka_reason r = {0};

    kafka_reason_read(&r, &oauth, waits);
    assert_string_equal(r.name, KAFKA_REASON_TOKEN);
    kafka_reason_read(&r, &oauth, "Failed to acquire SASL OAUTHBEARER token: it has expired");
    kafka_reason_read(&r, &oauth, waits);
    assert_string_equal(r.text, "no OAuth token: it has expired");
}

TEST(a_missing_permission_names_what_it_is_for)
{
    struct kafka_reason r = {0};

    kafka_reason_denied(&r, "READ", "group order-tracker-group");
    assert_string_equal(r.text, "no READ permission on group order-tracker-group");
    assert_non_null(strstr(r.remedy, "READ on group order-tracker-group"));
}

/* Shortened statistics of librdkafka 2.0.2. */
static const char statistics[] =
    "{ \"name\": \"order-tracker#consumer-1\", \"client_id\": \"x\", \"brokers\":{ "
    "\"kafka:9092/bootstrap\": { \"name\":\"kafka:9092/bootstrap\", \"nodeid\":-1, "
    "\"nodename\":\"kafka:9092\", \"source\":\"configured\", \"state\":\"UP\", "
    "\"stateage\":1500000, \"outbuf_cnt\":0, \"toppars\":{ } } , "
    "\"10.0.0.7:9094/1\": { \"name\":\"10.0.0.7:9094/1\", \"nodeid\":1, "
    "\"nodename\":\"10.0.0.7:9094\", \"source\":\"learned\", \"state\":\"CONNECT\", "
    "\"stateage\":4000000, \"toppars\":{ \"orders-0\": { \"topic\":\"orders\", \"partition\":0} } "
    "} , \"GroupCoordinator\": { \"name\":\"GroupCoordinator\", \"nodeid\":1, "
    "\"nodename\":\"10.0.0.7:9094\", \"source\":\"logical\", \"state\":\"INIT\", "
    "\"stateage\":200, \"toppars\":{ } } }, \"topics\":{ \"orders\": { \"topic\":\"orders\" } } }";

TEST(statistics_say_how_each_broker_is_reached)
{
    const char *at = statistics, *end = at + strlen(at);
    struct kafka_broker_state b;

    assert_true(kafka_stats_next(&at, end, &b));
    assert_string_equal(b.name, "kafka:9092/bootstrap");
    assert_string_equal(b.address, "kafka:9092");
    assert_true(b.is_up);
    assert_false(b.is_leader || b.is_coordinator);
    assert_int_equal(b.state_age_ms, 1500);
    assert_true(kafka_stats_next(&at, end, &b));
    assert_string_equal(b.name, "10.0.0.7:9094/1");
    assert_string_equal(b.state, "CONNECT");
    assert_true(b.is_leader && !b.is_up && !b.is_coordinator);
    assert_true(kafka_stats_next(&at, end, &b));
    assert_true(b.is_coordinator && !b.is_leader && !b.is_up);
    assert_false(kafka_stats_next(&at, end, &b));
}

TEST(a_name_that_librdkafka_has_not_escaped_hides_no_other_broker)
{
    const char *at = "{ \"client_id\": \"SHOP\\orders\", \"brokers\":{ "
                     "\"\\k:1\": { \"name\":\"\\k:1\", \"nodeid\":-1, \"state\":\"DOWN\" }, "
                     "\"k:2/1\": { \"name\":\"k:2/1\", \"nodeid\":1, \"state\":\"UP\" } } }";
    const char *end = at + strlen(at);
    struct kafka_broker_state b;

    assert_true(kafka_stats_next(&at, end, &b));
    assert_string_equal(b.address, "k:2");
    assert_true(b.is_up);
    assert_false(kafka_stats_next(&at, end, &b));
}
