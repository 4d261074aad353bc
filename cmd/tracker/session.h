#pragma once

#include "console.h"
#include "files.h"
#include "options.h"
#include "rescue.h"
#include "tracker/format.h"

/* What a consuming tracker and a trace have in common: their files, their start and their stop. */

struct session {
    struct config *cfg;
    const struct options *options;
    int wake_fd;
    struct view view; /* in use if the console points to it */
    struct console console;
    struct files files;
    struct format format;
    bool has_waited; /* for Kafka */
    bool must_restart;
    bool is_rescued; /* that restart is for a stuck client */
    struct rescue rescue;
    bool has_reported_obstacle; /* to that restart, in the log */
    uint64_t settings_hash;
};

/* Opens the console and the log. Returns 0, or -1 with `e`; then there is nothing to end. */
int session_begin(struct session *s, struct config *cfg, const struct options *o, struct err *e);

/* Opens the journal, which the caller closes, and reads the secrets for Kafka. Returns 1, 0 if a
 * signal came first, or -1 with `e`. */
int session_open_journal(struct session *s, struct err *e);

/* Says, once, that Kafka does not answer yet. */
void session_say_waiting(struct session *s);

/* Call it in each turn. It follows a rotation of the files, and renews secrets and schemas. */
void session_turn(struct session *s);

/* Returns true, once, if a topic was recreated, which may soon crash this librdkafka
 * (kafka/client/kafka_topic_id.h). The caller must then stop, and session_end starts the program
 * again. */
bool session_take_restart(struct session *s);

/* What the flow knows about a restart now. */
struct restart_risk {
    const char *repeated; /* an order that it would send a second time, or NULL */
    bool must_wait;       /* a request in flight may become such an order */
};

/* Likewise if a restart would bring Kafka back: see rescue.h. If the tracker may not restart, this
 * logs why. `cluster_id` is the cluster on which the tracker last worked, or "" until Kafka has
 * answered. A stuck client may already have seen another one. */
bool session_take_rescue(struct session *s, const char *cluster_id, struct restart_risk risk);

/* Returns -1 with `e` if a restart is due, but would lack a secret; otherwise 0. Call it before
 * files_log_stop, so that the alarm has the reason. */
int session_confirm_restart(const struct session *s, struct err *e);

/* Follows files_log_stop. Closes the log, and replaces the process if a restart is due. `rc` is the
 * result of the run: 0, or -1 with `e`. Prints the error, and returns the exit status. */
int session_end(struct session *s, int rc, struct err *e);
