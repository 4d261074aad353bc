#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "order/order_format.h"
#include "order/outcome.h"
#include "record/checkpoint.h"
#include "record/message.h"

/* The ports: everything that flow needs from Kafka, from files and from the user's code. `io` and
 * `processor` implement them, and tests/support/ does so in memory. One thread, the flow thread,
 * calls all functions of all ports. None of them waits, except that release_partitions may take up
 * to three seconds when the source replaces its client. */

/* ---- the source: where records come from ---- */

enum fetch_result {
    FETCH_NOTHING, /* no record is available now */
    FETCH_MESSAGE, /* `m` is a record and must be released */
    FETCH_END,     /* all records before m->offset were read; nothing to release */
};

/* Why Kafka may hold another log than the one that was read: see consume/same_log.h. */
enum doubt {
    DOUBT_NONE,     /* there is no sign of it */
    DOUBT_REFUSED,  /* the broker refused our offset, or the topic was missing */
    DOUBT_REPLACED, /* it holds another record where one was read */
};

/* One partition that is assigned to this tracker, and what Kafka knows about it. */
struct assigned_partition {
    int32_t partition;
    int32_t generation; /* of the group: it grows when a member joins or leaves; 1: unknown */
    int64_t committed;  /* the group's committed offset, -1 if none */
    enum commit_author author; /* of `committed` */
    struct commit_text commit; /* what it wrote beside it; zeroed for COMMIT_BY_OTHERS */
    /* The partition holds the offsets [low, high). Both are -1 while no broker knows them; a
     * SOURCE_ANSWERED follows. `high` is only the readable end until `is_checked`. */
    int64_t low;
    int64_t high;
    int64_t readable_end; /* the last stable offset: lower than `high` during transactions */
    enum doubt doubt;
    bool is_checked;          /* source->check was answered: `first` and `at` are known */
    int64_t check_at;         /* the offset given to source->check, -1 if none */
    struct record_mark first; /* the first record that can be read */
    struct record_mark at;    /* the first record at or after check_at */
    int64_t newer;            /* the first record that is newer than the one at check_at was, or up
                               * to a second older; -1: there is none, or it is not known */
    bool has_newer;           /* one of them is really newer */
    int64_t added;            /* without a commit: the first record since the group began to commit
                               * other partitions; -1: it has not */
    int64_t initial;          /* the start by auto.offset.reset; -1 if that is `error` */
};

/* What Kafka holds at an offset. */
enum probe_result {
    PROBE_OPEN,         /* not known yet: ask again */
    PROBE_NO_ANSWER,    /* likewise, and no broker has answered in time */
    PROBE_RECORD,       /* `found` is the first readable record at or after the offset */
    PROBE_END,          /* there is none before found.offset, the readable end */
    PROBE_OUT_OF_RANGE, /* the broker does not hold the offset */
};

/* The first three say what Kafka knows about partitions that have to start. Before the next call of
 * next_event, call `set_start` or `check` for each one whose offsets are known. */
enum source_event_kind {
    SOURCE_ASSIGNED, /* they are new */
    SOURCE_STOPPED,  /* one that was read must start again: its records were deleted or replaced */
    SOURCE_ANSWERED, /* one that still waits for its start: after `check`, or it has a leader now */
    /* Partitions must be released: finish them soon, then call `release_partitions`. If `is_lost`,
     * they belong to another member already, and nothing may be stored for them. */
    SOURCE_REVOKED,
    /* The broker acknowledged the commit of `offset`. */
    SOURCE_COMMITTED,
};

/* A change of our partitions. The lists are borrowed until the next call of next_event. */
struct source_event {
    enum source_event_kind kind;
    const struct assigned_partition *assigned; /* the first three kinds */
    const int32_t *revoked;                    /* SOURCE_REVOKED */
    size_t count;                              /* length of the list, may be 0 */
    bool is_lost;                              /* SOURCE_REVOKED */
    bool is_deleted;                           /* SOURCE_REVOKED: their topic is missing */
    int32_t partition;                         /* SOURCE_COMMITTED */
    int64_t offset;                            /* SOURCE_COMMITTED */
};

/* Implemented in kafka/kafka_source.c. */
struct source {
    void *self;
    /* Returns 1 with an event in `ev`, 0 if there is none now, or -1 with `e` if the source cannot
     * continue. Call it at least once a second, each time until it returns 0. */
    int (*next_event)(void *self, struct source_event *ev, struct err *e);
    /* Reads the partition from `offset` on; the rest is for its struct commit_text. Reading starts
     * with the next call of next_event, after all partitions of the event are answered. An `offset`
     * of -1 means that no start is known: the next call of next_event then fails. */
    void (*set_start)(void *self, int32_t partition, int64_t offset, uint64_t run,
                      int64_t short_id_end);
    /* For a partition that has not started: commits `offset`, even if the group's is higher. Call
     * `check` too: `committed` in a later SOURCE_ANSWERED shows whether it is done. */
    void (*replace_commit)(void *self, int32_t partition, int64_t offset, uint64_t run);
    /* Asks Kafka for the partition's first record, for the first one at or after last->offset,
     * which is 0 or more, and for those newer than `last`. A SOURCE_ANSWERED has the answer. */
    void (*check)(void *self, int32_t partition, const struct record_mark *last);
    /* True if Kafka may hold another log than the one that was read so far: see consume/same_log.h.
     * Call it first in each turn, and `fetch` nothing while it is true. */
    bool (*must_check_log)(void *self, int32_t partition);
    /* Ends the check. If it is another log, SOURCE_STOPPED follows, with DOUBT_REPLACED. */
    void (*set_same_log)(void *self, int32_t partition, bool is_same);
    /* Takes the next record of the partition. `release` it when its bytes are no longer used. */
    enum fetch_result (*fetch)(void *self, int32_t partition, struct message *m);
    void (*release)(void *self, struct message *m);
    /* Gives a fetched record its `headers`. The array is in the arena, the texts in the record. */
    void (*read_headers)(void *self, struct message *m, struct arena *arena);
    /* Stores `next`, the offset after the last finished record; a later next_event commits it, with
     * `last`, the record before it, if it is known: by that others see which log it belongs to.
     * Ignored if the partition is no longer ours: its new owner processes the records again. */
    void (*store)(void *self, int32_t partition, int64_t next, const struct record_mark *last);
    /* Releases the partitions of the last SOURCE_REVOKED, after everything that can be stored for
     * them was stored. Later calls of next_event commit it, for some seconds at most, and then give
     * the partitions back to the group. */
    void (*release_partitions)(void *self);
    /* Returns the last known high watermark, or -1. */
    int64_t (*high_watermark)(void *self, int32_t partition);
    /* Returns how long Kafka keeps the records of the topic, INT64_MAX if it is for ever or cannot
     * be known, or 0 while it is asked: call it again later. */
    int64_t (*retention_ms)(void *self);
    /* Finds out what Kafka holds at `offset`. Call it again with that until it is known. */
    enum probe_result (*probe)(void *self, int32_t partition, int64_t offset,
                               struct record_mark *found);
};

/* ---- the sink: where records are sent ---- */

enum sink_status {
    SINK_OK,
    SINK_TOO_LARGE, /* the topic never accepts this record: it is too large */
    SINK_INVALID,   /* the topic never accepts this record, for another reason */
    SINK_ERROR,     /* an error of the system: the same record may be accepted later */
};

struct sink_report {
    uint64_t tag;
    enum sink_status status;
    int32_t partition; /* SINK_OK: where the record is; else -1 */
    int64_t offset;    /* likewise */
    char text[256];    /* the error, unless SINK_OK */
};

enum send_result {
    SEND_TAKEN, /* exactly one report with the tag follows */
    SEND_FULL,  /* no room now: take reports and try again */
    SEND_FAILED /* `r` has the error; no report follows */
};

/* Implemented in kafka/kafka_sink.c. */
struct sink {
    void *self;
    /* Sends a copy of the record: to its partition, modulo the topic's count, or for -1 to that of
     * its key. A timestamp of 0 is the present. The report has the same tag. */
    enum send_result (*send)(void *self, const struct message *o, uint64_t tag,
                             struct sink_report *r);
    /* Returns 1 with a report in `r`, or 0 if there is none now. */
    int (*next_report)(void *self, struct sink_report *r);
    /* Returns how many records were taken and are not reported yet. */
    size_t (*in_flight)(void *self);
    /* Returns the smallest tag in flight. At least one record must be. */
    uint64_t (*first_tag)(void *self);
};

/* ---- the processor: what is done with an order ---- */

enum result_kind {
    ATTEMPT_OK,
    ATTEMPT_RETRY,       /* may succeed later */
    ATTEMPT_REJECT,      /* this order can never succeed */
    ATTEMPT_UNAVAILABLE, /* the processor is down or refuses our credentials: not counted */
    ATTEMPT_AGAIN,       /* it ended in order before this attempt, and has started again */
};

struct attempt {
    uint64_t tag;
    const struct message *message;   /* borrowed until `start` returns */
    const struct order_facts *order; /* likewise */
    const struct record_id *id;      /* likewise; NULL in a simulation */
    int number;                      /* counts from 1 */
};

struct attempt_result {
    uint64_t tag;
    enum result_kind kind;
    enum record_reason reason; /* ATTEMPT_RETRY, ATTEMPT_REJECT: PROCESS or TIMEOUT */
    int64_t retry_after_ms;    /* ATTEMPT_RETRY: the shortest delay the processor accepts, or 0 */
    bool is_alone;             /* ATTEMPT_UNAVAILABLE: this may be about the one order only */
    char text[360];            /* the error; with ATTEMPT_OK why that is doubtful, mostly empty */
    int64_t handler_ms;        /* how long the user's code took, without the orders before */
    int status;                /* HTTP status of the answer, 0 if it has none */
    const char *receipt;       /* the processor's id for the result, or NULL */
    size_t receipt_len;        /* the receipt is borrowed until the next call of the processor */
    /* Only with lane_policy.watches. */
    bool is_taken;         /* ATTEMPT_OK: the group has committed it, and says no more */
    int32_t dlq_partition; /* ATTEMPT_REJECT: where its dead letter is */
    int64_t dlq_offset;    /* -1: it has none */
};

enum attempt_start {
    ATTEMPT_ANSWERED, /* the answer is in `r` */
    ATTEMPT_TAKEN,    /* next_result returns the answer later */
    ATTEMPT_FULL,     /* no room now, nothing was started: try again in a later turn */
};

/* The processes that run the user's code, each of which takes one order after the other. */
struct processor_load {
    int64_t workers;
    int64_t busy;            /* those that have an order */
    int64_t answers_ignored; /* they belonged to no attempt */
};

/* Implemented in processor/simulate.c, command.c and http.c. `now_ms` is the monotonic clock. */
struct processor {
    void *self;
    /* Starts an attempt. */
    enum attempt_start (*start)(void *self, const struct attempt *a, int64_t now_ms,
                                struct attempt_result *r);
    /* Called when attempts of a turn have started: they can be sent together. May be NULL. */
    void (*flush)(void *self);
    /* Returns 1 with an answer in `r`, or 0 if there is none now. */
    int (*next_result)(void *self, int64_t now_ms, struct attempt_result *r);
    /* Returns the latest time for the next call of next_result, or INT64_MAX. NULL if the processor
     * always wakes the flow thread itself. */
    int64_t (*deadline_ms)(void *self);
    /* The answer to an attempt is ignored from here on: it need not begin. May be NULL. */
    void (*cancel)(void *self, uint64_t tag);
    /* NULL if there are no workers. */
    struct processor_load (*load)(void *self);
};

/* What a processor of the user's own code needs. All is borrowed until it is closed. */
struct processor_options {
    const struct processor_settings *settings;
    const struct clock *clock;
    const struct log *log;
    int wake_fd; /* not for a command: an eventfd, written to when there are answers */
};

/* ---- the journal ---- */

enum journal_state {
    JOURNAL_RUNNING,
    JOURNAL_BLOCKED, /* cannot write, for instance on a full disk; recovers without help */
    JOURNAL_FAILED   /* can no longer be trusted: stop without storing offsets */
};

/* Implemented in journal/journal.c. */
struct journal_port {
    void *self;
    /* Hands over a batch of whole lines. Takes the buffer of `lines` and leaves an empty one; the
     * marks are copied. Returns the number of the batch: 1, and then always one more. So the flow
     * knows the number of the next one, and notes with it up to which offset the lines reach
     * (consume/watermark.h). */
    uint64_t (*submit)(void *self, struct strbuf *lines, const struct journal_mark *marks,
                       size_t mark_count);
    /* Returns the number of the last durable batch; all batches before it are durable, too. The
     * state file covers them, so a start after a loss of power continues behind them. */
    uint64_t (*durable)(void *self);
    /* Returns how many bytes were handed over and are not synced yet. */
    size_t (*buffered_bytes)(void *self);
    /* Returns the state. Unless it is JOURNAL_RUNNING, `e` has the reason. */
    enum journal_state (*state)(void *self, struct err *e);
    /* Syncs what was handed over without waiting for more lines. */
    void (*flush_soon)(void *self);
    /* Returns how far a partition is journaled, by all lines that were handed over. */
    struct checkpoint_entry (*position)(void *self, int32_t partition);
    /* Notes the group's commit. Ignores a lower one, unless a mark with begins_again came since. */
    void (*note_commit)(void *self, int32_t partition, int64_t committed);
    /* Notes in which generation of the group the partition starts, before its next line. */
    void (*note_start)(void *self, int32_t partition, int32_t generation);
    /* Notes that a record of the topic has fitted its settings: see consume/fate.h. */
    void (*note_order)(void *self);
    /* Returns how long the slowest sync since the last call took, in milliseconds. */
    int64_t (*take_fsync_ms_max)(void *self);
};

/* ---- dead letters, as a redrive reads them ---- */

/* One partition of the dead letter topic, as it was at the start of the run. */
struct dead_letter_partition {
    int32_t partition;
    int64_t low; /* the partition holds the offsets [low, high) */
    int64_t high;
    int64_t committed;       /* the group's committed offset, -1 if none */
    const char *description; /* the metadata of that commit, not NUL-terminated */
    size_t description_len;
    /* Unless there is such a commit: the offset up to which a redrive of commit 493f350 is done
     * with the dead letters of each reason, -1 if there was none. */
    int64_t by_reason[RECORD_REASON_COUNT];
    int64_t start; /* where to start reading; set by the redrive */
};

/* Implemented in kafka/kafka_reader.c. */
struct dead_letters {
    void *self;
    /* Call it at least once a second. Returns 0, or -1 with `e` if it can do no more. */
    int (*serve)(void *self, struct err *e);
    /* Returns the number of partitions, or 0 until they are known. The port owns the array. */
    size_t (*partitions)(void *self, struct dead_letter_partition **list);
    /* Starts to read each partition at its `start`. */
    void (*begin)(void *self);
    /* The next three are as in `struct source`. */
    enum fetch_result (*fetch)(void *self, int32_t partition, struct message *m);
    void (*release)(void *self, struct message *m);
    void (*read_headers)(void *self, struct message *m, struct arena *arena);
    /* Commits an offset with its description in the background. */
    void (*store)(void *self, int32_t partition, int64_t offset, const char *description);
    /* Tells whether records can be sent to a topic. Returns 1 if so, -1 with `e` if not, or 0 while
     * that is not known: call it again. */
    int (*find_topic)(void *self, const char *name, struct err *e);
};
