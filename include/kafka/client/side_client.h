#pragma once

#include "kafka/client/kafka_internal.h"

/* A lasting client beside the one that reads the orders, such as the producer of actions.
 *
 * It can fail for good where a new client would work: it reads its certificate only once, and
 * may be left with old brokers (known_brokers.h). The program does not restart for such a client.
 * So its owner calls side_client_maintain before it uses `rk`, and side_client_note afterwards. One
 * thread at a time may do that. */

/* The owner sets the first part, and zeroes the rest. */
struct side_client {
    const struct config *cfg;
    rd_kafka_t *(*open)(void *owner, struct err *e); /* returns NULL with `e` */
    void (*release)(void *owner); /* frees what belongs to `rk`, before its end; may be NULL */
    void *owner;
    bool is_impatient; /* one failure is enough, since it stands for many attempts */
    bool never_waits;  /* for the end of a replaced client: it belongs to the flow thread */

    rd_kafka_t *rk; /* NULL: there is none now */
    int failures;   /* of this client, in a row */
    int doublings;  /* of the wait: one for each client that has failed since the last success */
    int64_t opened_ms;
};

/* Opens a client if there is none, or if `rk` is astray or keeps failing. A failing client stays
 * for at least five seconds, and each further one for twice as long, up to 40 seconds. `now_ms` is
 * monotonic. Returns 1 if `rk` is new, 0 if it stays, or -1 with `e` if it is still NULL or
 * astray. */
int side_client_maintain(struct side_client *c, int64_t now_ms, struct err *e);

void side_client_note(struct side_client *c, bool has_worked);

/* Replaces a client at once that must not be used again, as after a question without an answer.
 * Returns 0, or -1 with `e`: then the old one stays. */
int side_client_replace(struct side_client *c, int64_t now_ms, struct err *e);

/* Waits up to KAFKA_CLOSE_MS. A later side_client_maintain opens a new client. */
void side_client_close(struct side_client *c);
