#pragma once

#include <stddef.h>

#include "base/err.h"
#include "base/log.h"
#include "base/strbuf.h"
#include "config/config.h"
#include "record/message.h"

/* Checks that Kafka has the topics and permissions that a tracker needs. Changes nothing there. */

enum preflight_state {
    PREFLIGHT_OK,
    PREFLIGHT_WRONG,
    PREFLIGHT_UNKNOWN, /* the check got no answer, or would have to write */
    PREFLIGHT_NOTE,    /* perhaps a mistake; it is for people and changes no exit status */
};

/* Begins zeroed, but for `is_porcelain`. */
struct preflight_report {
    bool is_porcelain; /* print for scripts, see base/porcelain.h */
    bool is_wrong;     /* a finding was PREFLIGHT_WRONG */
    int printed;       /* -1 with `e` if one could not be printed */
    struct err e;
};

/* Prints a finding: `what` was checked ("topic orders"), and the result; if wrong, what to do.
 * `check` ("topic.exists") is what scripts know the finding by, so it never changes. */
[[gnu::format(printf, 5, 6)]] void preflight_say(struct preflight_report *r,
                                                 enum preflight_state state, const char *check,
                                                 const char *what, const char *format, ...);

/* Call it when Kafka is available. Each check takes up to kafka.connect_timeout_ms, or until a stop
 * is requested (base/stop.h). Returns 0 when all was reported, or -1 with ERR_USAGE. */
int kafka_preflight_run(const struct config *cfg, const struct log *log, struct preflight_report *r,
                        struct err *e);

/* The warning about a compacted dead letter topic, after its name. */
#define KAFKA_COMPACTED_LETTERS                                                   \
    "it is compacted, so Kafka keeps only the last dead letter of each key; set " \
    "cleanup.policy=delete, and send the earlier events with producer --redrive --from-journal"

/* Reports a note for each of these dead letter topics that is compacted. */
void kafka_preflight_note_compacted(const struct config *cfg, const struct trace_names *topics,
                                    struct preflight_report *r);

/* Appends a line for each permission that a redrive certainly lacks: to commit in `group` what it
 * has read of `dlq_topic`, and to write to `topics`. What cannot be checked gets no line. */
void kafka_preflight_redrive(const struct config *cfg, const struct log *log, const char *group,
                             const char *dlq_topic, const struct trace_names *topics,
                             struct strbuf *missing);

/* Reports a note if Kafka has a topic whose name is nearly that of kafka.topic. For a topic that
 * has no records: its name may be a typing error, which creating the topic has only hidden. */
void kafka_preflight_note_similar(const struct config *cfg, struct preflight_report *r);

/* Reads up to `max` of the newest records of the topic, over all its partitions, and passes each to
 * `take`. Joins no group, commits nothing and creates no topic. Waits until it has them, but not
 * longer than kafka.connect_timeout_ms. Returns 0, or -1 with `e` if the topic does not exist or
 * Kafka does not answer in time. A topic without records is no error. Returns 1 if it has left out
 * damaged batches, of which `e` names the first. */
int kafka_sample_read(const struct config *cfg, size_t max,
                      void (*take)(void *ctx, struct message *m), void *ctx, struct err *e);
