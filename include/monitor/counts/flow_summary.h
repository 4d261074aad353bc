#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/histogram.h"
#include "history/answers.h"
#include "history/files/journal_search.h"
#include "history/liveness/period.h"
#include "history/liveness/tracker_log.h"
#include "monitor/counts/delay.h"
#include "monitor/counts/file_state.h"
#include "monitor/counts/latencies.h"
#include "monitor/counts/partition.h"
#include "monitor/counts/recent_lines.h"
#include "monitor/counts/time_counts.h"
#include "record/lines/journal_line.h"
#include "record/log/log_line.h"

/* Everything that the monitor knows of a tracker. Lines of the journal and of the log fill it;
 * figures, health and paint read it. Counters cover all lines, lists keep only the recent ones.
 * Pure: the caller passes the time. All times are wall clock, in milliseconds.
 *
 * With several trackers, each one has a flow summary of its own, called a part, and one more flow
 * summary, the whole, covers them all. A line that is given to a part also counts in the whole,
 * which has the lists. */

#define FLOW_SUMMARY_LAST      100
#define FLOW_SUMMARY_IN_TIME   3    /* so many orders in a row end a run of late ones */
#define FLOW_SUMMARY_LARGE_GAP 1000 /* offsets */

/* The older part of a large journal. It is read after the recent part, for the totals only. */
struct flow_summary_history {
    bool is_reading;
    bool is_skipped;  /* the user stopped it: the totals stay incomplete */
    int64_t position; /* bytes */
    int64_t size;
};

struct flow_summary {
    const char *name;                         /* of the tracker; borrowed. NULL for a whole */
    struct flow_summary *whole;               /* of a part; else NULL */
    struct flow_summary *parts[JOURNALS_MAX]; /* of a whole; borrowed */
    int part_count;
    int number;                    /* of a part: its index in `parts` */
    int64_t since_ms;              /* the caller leaves out earlier lines; 0: none */
    const struct answers *answers; /* about the orders of all trackers; borrowed, or NULL */
    bool is_trace;                 /* it has had a line of a trace */

    struct ring events;
    struct ring logs;
    struct reader events_reader;
    struct reader log_reader;

    struct window window;
    struct partition_table partitions;
    struct error_groups errors;
    struct latencies *latencies;
    struct order_sums orders;
    struct histogram latency_total; /* of all lines, history included */
    int64_t latency_total_ms;       /* the sum of all latencies */

    bool has_file_ended, is_next_file_missing; /* since the last line */

    bool has_event;
    bool has_current_event; /* one that is of no rotated file */
    int64_t first_ms;       /* the earliest time of those */
    int64_t newest_ms;
    uint64_t live;         /* records received, without those of the history */
    struct window minutes; /* records received; its seconds are minutes: times are divided by 60 */
    struct record_counts total;
    uint64_t failed_by[RECORD_REASON_COUNT]; /* RECORD_REASON_NONE: the line has no reason */
    int64_t largest_skew_ms;                 /* between the clocks of producer and tracker */
    int64_t processed_ms;                    /* of the latest record that did not fail; 0: none */
    int64_t succeeded_ms;                    /* likewise, without tombstones */
    int64_t retrying_ms;           /* of the latest line about a deferred record that has failed */
    int64_t deferred_ended_ms;     /* of the latest outcome of a retrying record */
    int64_t made_ms;               /* of the latest order that was not deferred */
    struct period refused;         /* dead letters */
    struct period assumed;         /* records whose success is only assumed */
    struct period repeated;        /* records that are processed again after a reset */
    struct period late;            /* orders done more than `late_ms` after they were */
    int64_t late_ms;               /* made, which is the time of the spell; 0: never */
    struct delays delays;          /* when more than a few orders were late */
    int64_t in_time;               /* orders in a row that were not late, up to now */
    int64_t late_run, late_run_ms; /* the latest run of late orders, and when its first was made */
    int64_t late_run_end_ms;       /* when its last was made */
    int64_t relapse_ms;         /* the start of the latest run that came after a clear recovery */
    bool is_simulated;          /* no code of the user's processed the latest processed order */
    bool is_watched;            /* the tracker watches another consumer group */
    int64_t taken_ms;           /* of the newest order that such a group has only committed */
    bool knows_outcome;         /* the journal's lines have the keys outcome and attempts */
    uint64_t with_whole_second; /* orders whose timestamp is a whole second */
    struct {
        int64_t at_ms;
        int64_t made_ms;
        int64_t latency_ms; /* until its outcome; -1: unknown */
        bool is_failed;
        bool is_dead_letter;
        bool is_given_up;
    } last[FLOW_SUMMARY_LAST]; /* records, by `live` */

    struct flow_summary_history history;
    struct tracker_log log;
    char topic[PARTITION_TOPIC]; /* of the newest event, or of a later start */
};

/* The lists keep so many rows for each tracker (at least 1). Never NULL; free with
 * flow_summary_free. */
struct flow_summary *flow_summary_new(size_t events_kept, size_t logs_kept);
void flow_summary_free(struct flow_summary *d);

/* Makes `part` a part of `whole`, which takes at most JOURNALS_MAX and no lines of its own. Call
 * it before the first line of the part. While lines are counted, both must exist. */
void flow_summary_join(struct flow_summary *whole, struct flow_summary *part);

/* Sums the readers and the histories of the parts up in the whole. */
void flow_summary_sum_readers(struct flow_summary *whole);

/* Count a line of the journal, or of the log. Lines of the history and of rotated logs have no
 * place: NULL. */
void flow_summary_event(struct flow_summary *d, const struct journal_line *line,
                        const struct place *place, int64_t now_ms);
void flow_summary_log_line(struct flow_summary *d, const struct log_line *line,
                           const struct place *place);

/* Counts a line of a rotated file, or one of which only the digest is known. It gets no row in the
 * list. */
void flow_summary_recall(struct flow_summary *d, const struct journal_line *line,
                         const struct place *place, int64_t now_ms);

/* Says that the next line is in another file. `is_next_missing` if the names of the two files show
 * that one between them is gone. */
void flow_summary_end_file(struct flow_summary *d, bool is_next_missing);

/* Ends the history, or gives it up. */
void flow_summary_end_history(struct flow_summary *d);

/* Count a line that could not be parsed. `is_torn`: it is the unfinished end of an old file. */
void flow_summary_bad_event(struct flow_summary *d, const char *text, size_t len,
                            const struct place *place, bool is_torn, int64_t now_ms);
void flow_summary_bad_log_line(struct flow_summary *d, bool is_torn);
