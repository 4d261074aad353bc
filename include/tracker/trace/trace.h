#pragma once

#include <stdint.h>

#include "base/async_call.h"
#include "base/clock.h"
#include "port/journal.h"
#include "tracker/trace/followed_groups.h"
#include "tracker/trace/recorder.h"
#include "tracker/trace/survey.h"
#include "tracker/trace/traced_topics.h"

/* The loop of a trace. It writes facts into the journal as soon as it knows them, and decides
 * nothing: the monitor derives the state of each order from them.
 *
 *   records:    cluster --> reading.h --> recorder.h --> journal
 *   every 2 s:  cluster --> survey.h --> traced_topics.h, followed_groups.h --> journal
 *
 * It commits nothing. The journal's checkpoint alone says where it continues after a stop or a
 * crash, so it can stop at any moment. */

#define TRACE_SURVEY_MS 2000

/* A healthy trace may read nothing for so long before it has caught up, as it waits for open
 * transactions to end. */
#define TRACE_PATIENCE_MS (OPEN_TRANSACTION_MIN_MS + 3 * TRACE_SURVEY_MS)

struct trace_options {
    const struct trace_settings *settings;
    const char *redrive_group; /* kafka.consumer_group, which only a redrive uses; may be NULL */
    const struct checkpoint *journaled; /* what the journal has so far; only trace_init reads it */
    const struct cluster *cluster;
    const struct journal_port *journal;
    const struct clock *clock;
    const struct log *log;
    struct recorder recorder;
    size_t max_buffered_bytes; /* of lines that are not synced: above it, reading pauses */
    int64_t metrics_interval_ms;
    bool is_without_thread; /* for tests: a round of the survey takes place within a turn */
};

struct trace {
    struct trace_options options;
    struct trace_env env;
    struct traced_topics topics;
    struct followed_groups groups;
    struct traced_topic *recent; /* the topic of the last record */

    struct survey survey;
    struct async_call *surveying; /* the round in progress, or NULL */
    int64_t survey_began_ms;
    bool is_survey_urgent;  /* something waits for the next round */
    int64_t groups_wait_ms; /* the groups of the last round wait until then at most; 0: taken */
    bool has_added_topic;   /* that round has */
    int64_t groups_ms;      /* when all groups last answered; 0: never */
    int64_t noted_ms;       /* when the state file last got them */
    bool are_groups_late;   /* that was logged */

    bool has_goals;      /* the ends that the partitions had when all groups first answered */
    uint64_t last_batch; /* that the journal got */
    uint64_t goal_batch; /* the last one when the goals were reached; 0: they were not */
    bool is_caught_up;   /* that one is durable */
    bool is_blocked;     /* the journal is */
    unsigned file_number;

    int64_t records;     /* that got a line in this run */
    int64_t progress_ms; /* when one last did, the run began, or the journal was blocked */
    int64_t started_ms;
    int64_t metrics_ms;      /* when the metrics were last logged, */
    int64_t metrics_records; /* and `records` then */
};

/* Borrows what `options` points to. `t` must not move. */
void trace_init(struct trace *t, const struct trace_options *options);

/* Reads and journals for a tenth of a second at most. Returns how many milliseconds the caller may
 * sleep before the next turn, or -1 with `e` if the journal has failed. */
int trace_turn(struct trace *t, struct err *e);

/* Returns how many offsets remain to be read, or -1 if that is not known. */
int64_t trace_lag(const struct trace *t);

/* Appends the figures for the log as a JSON object. */
void trace_write_metrics(const struct trace *t, struct strbuf *out);

/* Call it after the journal was closed, which borrows the names of the topics. Returns false if a
 * round of the survey is still waiting for Kafka: then nothing was freed, and the cluster must stay
 * open (base/async_call.h). */
bool trace_release(struct trace *t);
