#pragma once

#include "base/err.h"
#include "base/log.h"
#include "config/config.h"
#include "port/sink.h"

/* The flow's sink: an idempotent producer with acks=all, and one report per record. It
 * keeps each record that it takes until the report is read; records do not expire while the broker
 * is unavailable. It returns SEND_FULL while it holds queue.buffering.max.kbytes or more; a single
 * record may be larger than that. SINK_TOO_LARGE and SINK_INVALID are reported only for a record
 * that was alone in its batch: the fault is its own.
 *
 * A consumer that lacks a codec stops for good at the first record that has it. So the sink does
 * not compress, unless the user sets compression.type. Only after a record was too large for its
 * topic does it use gzip. */
struct kafka_sink;

/* Values of librdkafka's properties as text. They must outlive the sink. */
struct kafka_sink_options {
    const char *linger_ms;     /* how long a batch waits for more records; "0" if there are none
                                  before the report of the last one */
    const char *topic_wait_ms; /* how long to wait for a topic that does not exist yet; counted from
                                  its first record, also while Kafka is unavailable */
    const char *queue_kbytes;  /* queue.buffering.max.kbytes unless the user sets it; NULL: 16384 */
    bool leaves_topics;        /* the broker must not create a topic that a record names */
    bool keeps_partitions;     /* also records without a key go to the partition that they name */
    bool is_demonstration;     /* the orders are made up for our own tracker, which reads zstd */
    bool waits;                /* keep the records until kafka_sink_start */
};

/* The same as kafka_source_check, for the producer. */
int kafka_sink_check(const struct config *cfg, struct err *e);

/* Never waits for the broker. The eventfd `wake_fd` is written to when reports arrive; -1: none.
 * `cfg` and `log` must outlive the sink. Returns NULL with `e` (ERR_USAGE: a bad property). */
struct kafka_sink *kafka_sink_open(const struct config *cfg,
                                   const struct kafka_sink_options *options, int wake_fd,
                                   const struct log *log, struct err *e);

/* Ends the waiting of a sink that was opened with `waits`: it sends the records that it kept. */
void kafka_sink_start(struct kafka_sink *s);

struct sink kafka_sink_port(struct kafka_sink *s);

/* Returns true with the error in `denial` when the permission to write is missing: once, and again
 * after a record was acknowledged in between. */
bool kafka_sink_take_denial(struct kafka_sink *s, struct err *denial);

/* Drops the records without a report and frees; waits up to about a second. Accepts NULL. */
void kafka_sink_close(struct kafka_sink *s);
