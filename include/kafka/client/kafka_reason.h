#pragma once

#include <stdint.h>

/* Why Kafka cannot be used, and what to do about it: a table of texts. Pure. */

/* Settings of the client on which the reason depends. */
struct kafka_reason_client {
    const char *bootstrap; /* kafka.broker */
    unsigned traits;
};

enum kafka_reason_trait {
    WITHOUT_TLS = 1,
    WITH_CERTIFICATE = 2, /* a client certificate */
    WITH_OLD_SCRAM = 4,   /* a librdkafka whose SCRAM Kafka 4 refuses */
    WITH_OAUTH = 8,
    WITHOUT_LOGIN = 16, /* SASL */
};

struct kafka_reason {
    const char *name; /* stable, for programs: "wrong_password"; NULL if there is no reason yet */
    bool is_vague;    /* a guess: a later text may give the exact reason */
    char text[320];   /* broker and reason; no durations or counts, so that repetitions match */
    char remedy[256]; /* what to do */
};

/* The name of the reason if no OAuth token is available. */
#define KAFKA_REASON_TOKEN "token_unavailable"

/* The name of the reason if a broker accepts the connection and stays silent. */
#define KAFKA_REASON_SILENT "no_answer"

#define KAFKA_REASON_REFUSED "connection_refused"

/* Fills `r` from a text of librdkafka's log or error callback, or from "BROKER: no progress in
 * state STATE". An unknown text about a broker becomes a vague reason. Returns false, with `r`
 * unchanged, if the text gives no reason, or only a vague one while `r` is exact. */
bool kafka_reason_read(struct kafka_reason *r, const struct kafka_reason_client *client,
                       const char *text);

/* The same if `r` is exact but old. A guess replaces it, unless it has the same name and would only
 * add doubt. The new reason counts as exact. */
bool kafka_reason_renew(struct kafka_reason *r, const struct kafka_reason_client *client,
                        const char *text);

/* Fills `r` if the user lacks a permission: `operation` ("READ") on `resource` ("topic orders"). */
void kafka_reason_denied(struct kafka_reason *r, const char *operation, const char *resource);

/* The connection to one broker, from librdkafka's statistics. */
struct kafka_broker_state {
    char name[300];       /* librdkafka's name: "ssl://host:9093/1" */
    char address[300];    /* "host:9093" */
    char state[32];       /* "UP", "CONNECT", "SSL_HANDSHAKE", ... */
    int64_t state_age_ms; /* time since `state` last changed */
    bool is_up;
    bool is_advertised;  /* Kafka has named this address as that of a broker */
    bool is_coordinator; /* the connection to the group coordinator, once that is known */
    bool is_leader;      /* of partitions that this client uses */
};

/* Reads the next broker from the statistics, whose NUL is at `end`. `*at` points to the start of
 * the text at first, and moves on with each call. Returns false if there are no more brokers. */
bool kafka_stats_next(const char **at, const char *end, struct kafka_broker_state *b);

/* Calls `take` for each partition whose broker is connected. For a client with one topic. */
void kafka_stats_each_led(const char *at, const char *end,
                          void (*take)(void *ctx, int32_t partition), void *ctx);
