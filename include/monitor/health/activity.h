#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/histogram.h"
#include "monitor/health/file_state.h"
#include "monitor/health/partition.h"
#include "monitor/health/time_counts.h"
#include "monitor/orders/order_table.h"
#include "monitor/orders/refused.h"
#include "record/journal_line.h"
#include "record/log_line.h"

/* Everything that the monitor knows of a tracker. Lines of the journal and of the log fill it;
 * figures, health and paint read it. Counters cover all lines, lists keep only the recent ones.
 * Pure: the caller passes the time. All times are wall clock, in milliseconds.
 *
 * With several trackers, each one has an activity of its own, called a part, and one more activity,
 * the whole, covers them all. A line that is given to a part also counts in the whole, which has
 * the lists. */

enum row_kind {
    ROW_OK,
    ROW_FAILED,
    ROW_DUP,    /* its offset already has a line */
    ROW_GAP,    /* offsets without a line, before the next row */
    ROW_REPLAY, /* reprocessed on purpose */
    ROW_BAD,    /* not a journal line */
};

#define ROW_TEXT_SIZE 256

struct row {
    int64_t at_ms;
    struct place place;
    union {
        char text[ROW_TEXT_SIZE];   /* as it came: not safe to print */
        struct journal_order order; /* instead, with `has_order` */
    };

    enum log_level level; /* only of a log line; all members below: only of a journal line */

    enum row_kind kind;
    int32_t partition;
    int64_t offset;
    int attempts;
    bool has_latency;
    int64_t latency_ms;
    char order_id[128];
    bool has_order;
};

/* Returns the text of a row: for an order its status, value and customer, with tabs between them,
 * in `buffer`. Few rows are ever shown, so it is not made before. */
const char *row_text(const struct row *row, char buffer[ROW_TEXT_SIZE]);

#define ACTIVITY_PARTS 64

/* The last rows of a list, those of several trackers by time. */
struct ring {
    struct row **rows; /* room for those of ACTIVITY_PARTS + 1 trackers; */
    size_t first;      /* the oldest one is here, and the others follow */
    size_t count;
    size_t kept;    /* so many for each tracker */
    uint64_t total; /* rows so far */
};

void ring_release(struct ring *r);

#define ACTIVITY_LATENCY_SECONDS 128
#define ACTIVITY_READINGS        6
#define ACTIVITY_LAST            100
#define ACTIVITY_LARGE_GAP       1000 /* offsets */
#define ACTIVITY_REFUSED         10000

struct latency_second {
    int64_t second; /* since 1970 */
    int64_t max;
    struct histogram histogram;
};

/* The lag in one metrics line of the log. */
struct lag_reading {
    int64_t at_ms;
    int64_t lag;
    int64_t offsets; /* sum over the partitions: it grows while the tracker advances */
};

#define ACTIVITY_OUTAGE_MS 10000 /* a shorter one is soon forgotten */
#define ACTIVITY_SPELL_MS  (INT64_C(15) * 60 * 1000)

/* Something that happens again and again. It is over when it has not happened for 15 minutes. */
struct spell {
    int64_t first_ms, last_ms; /* 0: never */
    int64_t count;
    char why[600]; /* the reason of the last time, and the remedy if there is one, by the log */
};

struct activity_log {
    int64_t newest_ms;  /* 0: no line so far */
    int64_t started_ms; /* the last start of the tracker; 0: not in the lines read */
    int64_t stopped_ms; /* when the tracker stopped; 0 unless the newest line says so */
    bool has_failed;    /* it stopped because of an error, */
    char failure[240];  /* which is this */
    struct spell kafka; /* since when it is unavailable, and why; this ends with the outage */
    struct spell processor;
    struct spell journal;  /* since when it cannot be written, and why */
    struct spell outage;   /* the last one that is over: `why` is "Kafka was unavailable" */
    int64_t down_ms;       /* the end of the tracker's last run, while it starts again; else 0 */
    int64_t revoked_ms;    /* when it last lost partitions, or started without one */
    int64_t begin_ms;      /* the first start of the tracker; 0: not in the lines read */
    bool is_registry_down; /* then `processor` is about the schema registry */
    bool is_unassigned;    /* the outage is a refusal: Kafka does not let the tracker read */
    bool is_assigned;      /* it got partitions after that */
    struct spell retries;  /* failed attempts */
    struct spell skips;    /* records that were not processed, or are again, by the log */
    int64_t expired_to[LOG_METRICS_PARTITIONS]; /* by partition, modulo their number */
    int64_t dlq_lost_ms; /* when the dead letter topic was found to be a new one; 0: never */
    int64_t expiring_ms; /* when retention last came close to orders that wait; 0: never */
    int errors_in_a_row;
    char error[240];                  /* the text of the newest ERROR line */
    const struct spell *error_outage; /* the outage that it reports; NULL: none */
    int64_t fatal_ms;                 /* of the last FATAL line; 0: none */
    struct tally errors;              /* ERROR lines per second */
    struct log_metrics metrics;
    struct lag_reading readings[ACTIVITY_READINGS]; /* newest last */
    int reading_count;
    int64_t metrics_ms; /* of the last metrics line; 0: none */
    double arriving;    /* new records per second between the last two; NAN: unknown */
    char group[250];    /* the tracker's consumer group; "": unknown */
    char kind[16];      /* its processor.kind; "": unknown */
    char others[120];   /* members of the group, such as "order-tracker on 10.0.0.5"; "": none */
};

/* The older part of a large journal. It is read after the recent part, for the totals only. */
struct activity_history {
    bool is_reading;
    bool is_skipped;  /* the user stopped it: the totals stay incomplete */
    int64_t position; /* bytes */
    int64_t size;
};

struct activity {
    const char *name;                       /* of the tracker; borrowed. NULL for a whole */
    struct activity *whole;                 /* of a part; else NULL */
    struct activity *parts[ACTIVITY_PARTS]; /* of a whole; borrowed */
    int part_count;
    int number;       /* of a part: its index in `parts` */
    int64_t since_ms; /* the caller leaves out earlier lines; 0: none */
    struct order_table
        *order_table; /* of the orders of all trackers; borrowed. NULL: they are not followed */

    struct ring events;
    struct ring logs;
    struct reader events_reader;
    struct reader log_reader;

    struct window window;
    struct partition_table partitions;
    struct error_groups errors;
    struct latency_second *latency; /* ACTIVITY_LATENCY_SECONDS of them */
    struct order_sums orders;
    struct histogram latency_total; /* of all lines, history included */
    int64_t latency_total_ms;       /* the sum of all latencies */

    bool has_event;
    int64_t first_ms; /* earliest and latest time in the journal */
    int64_t newest_ms;
    uint64_t live;         /* records received, without those of the history */
    struct window minutes; /* records received; its seconds are minutes: times are divided by 60 */
    struct record_counts total;
    uint64_t failed_by[RECORD_REASON_COUNT]; /* RECORD_REASON_NONE: the line has no reason */
    int64_t largest_skew_ms;                 /* between the clocks of producer and tracker */
    int64_t processed_ms;                    /* of the latest record that did not fail; 0: none */
    struct spell refused;                    /* dead letters, */
    struct refused *refused_orders;          /* and their orders, unless there are very many */
    struct spell repeated;                   /* records that are processed again after a reset */
    struct spell late;                       /* orders done more than `late_ms` after they were */
    int64_t late_ms;                         /* made, which is the time of the spell; 0: never */
    int64_t in_time;                         /* orders in a row that were not late, up to now */
    bool is_simulated;          /* no code of the user's processed the latest processed order */
    bool is_watched;            /* the tracker watches another consumer group */
    bool knows_outcome;         /* the journal's lines have the keys outcome and attempts */
    uint64_t with_whole_second; /* orders whose timestamp is a whole second */
    struct {
        int64_t at_ms;
        int64_t latency_ms; /* -1: unknown */
        bool is_failed;
    } last[ACTIVITY_LAST]; /* records, by `live` */

    struct activity_history history;
    struct activity_log log;
    char topic[PARTITION_TOPIC]; /* of the newest event */
};

/* The lists keep so many rows for each tracker (at least 1). Never NULL; free with
 * activity_free. */
struct activity *activity_new(size_t events_kept, size_t logs_kept);
void activity_free(struct activity *d);

/* Makes `part` a part of `whole`, which takes at most ACTIVITY_PARTS and no lines of its own. Call
 * it before the first line of the part. While lines are counted, both must exist. */
void activity_join(struct activity *whole, struct activity *part);

/* Sums the readers and the histories of the parts up in the whole. */
void activity_sum_readers(struct activity *whole);

/* Count a line of the journal, or of the log. Lines of the history have no place: NULL. */
void activity_event(struct activity *d, const struct journal_line *line, const struct place *place,
                    int64_t now_ms);
void activity_log_line(struct activity *d, const struct log_line *line, const struct place *place);

/* Ends the history, or gives it up. */
void activity_end_history(struct activity *d);

/* Count a line that could not be parsed. `is_torn`: it is the unfinished end of an old file. */
void activity_bad_event(struct activity *d, const char *text, size_t len, const struct place *place,
                        bool is_torn, int64_t now_ms);
void activity_bad_log_line(struct activity *d, bool is_torn);

/* Adds a row to the list of the log, or of the journal. */
struct row *activity_add_row(struct activity *d, bool is_log, int64_t at_ms,
                             const struct place *place);

/* The list of the log, or of the journal. */
const struct ring *activity_ring(const struct activity *d, bool is_log);

/* Goes through the rows of a list, newest first; `at` begins with 0. NULL after the last one.
 * Leaves out a tracker's gap if another one has recorded those offsets. */
const struct row *activity_next(const struct activity *d, bool is_log, size_t *at);
