#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "base/json_writer.h"
#include "config/args.h"
#include "monitor/web/send_results.h"

/* The redrive that the page or the screen has started. The monitor does not connect to Kafka, so it
 * runs `producer --redrive` as a child, one at a time. The child alone records the sends, and the
 * progress is read from that record. If an operator stops it or the monitor dies, the child gets
 * SIGTERM, waits for the records in flight, and leaves the other refusals open. */

#define SENDER_RATE_MAX 1000000 /* as for producer --rate */

struct sender {
    struct store *store; /* borrowed; the caller sets it and the clock before sender_open */
    const struct clock *clock;
    char *program;
    ARRAY(const char *) settings; /* the options that give them to the child; borrowed */
    const char *journal;

    /* Of the latest redrive. */
    const struct action *request; /* who has asked for it, and when; NULL: there was none */
    size_t records;
    int64_t rate;
    struct send_results results;
    pid_t pid;       /* 0: it has ended */
    bool is_stopped; /* it has got SIGTERM */
    int output_fd;
    int status;           /* as waitpid gives it */
    struct strbuf output; /* once it has ended */
    struct arena arena;
};

/* Checks that the producer runs and accepts its settings. These are
 * monitor.producer_settings, or else the monitor's own, whose options are `own_settings`. Returns
 * 0, or -1 with `e`. Close it in any case; that stops a running redrive and waits for it. */
int sender_open(struct sender *s, const struct config *cfg, const struct arg_list *own_settings,
                const char *journal, struct err *e);
void sender_close(struct sender *s);

struct sender_task {
    const struct refusal *const *refusals; /* each has a dead letter */
    size_t count;
    size_t records; /* fewer if several services have refused one record */
    bool skips_outdated;
    int64_t rate; /* records per second; 0: no limit */
    const struct action *request;
};

/* No redrive may be running. Returns 0, or -1 with `e`. */
int sender_start(struct sender *s, const struct sender_task *task, struct err *e);

/* Asks the running redrive to end, and does not wait. A second call does nothing. */
void sender_stop(struct sender *s);

/* Returns true if the child has just ended. */
bool sender_poll(struct sender *s);

/* Writes the progress or the result of the latest redrive, or null. */
void sender_put(struct json_writer *w, const char *key, struct sender *s);
