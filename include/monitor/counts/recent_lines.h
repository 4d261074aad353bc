#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "monitor/counts/time_counts.h"
#include "record/lines/journal_line.h"
#include "record/log/log_line.h"

/* The two lists of a flow summary: the most recent lines of the journals, and of the logs. Pure. */

struct flow_summary;

enum row_kind {
    ROW_OK,
    ROW_FAILED,
    ROW_DUP,         /* its offset already has a line */
    ROW_GAP,         /* offsets without a line, before the next row */
    ROW_SKIPPED,     /* it is no order */
    ROW_REPLAY,      /* reprocessed on purpose */
    ROW_RETRY,       /* a trace has read a record on a retry topic, */
    ROW_DEAD_LETTER, /* or on a dead letter topic */
    ROW_BAD,         /* not a journal line */
};

#define ROW_TEXT_SIZE  256
#define ROW_TOPIC_SIZE 96

/* Lines that one worker of a command has written to standard error in one go, such as a traceback.
 */
struct passage {
    struct strbuf text; /* each line with its newline */
    int lines;
    int worker;
    int64_t last_ms;
};

struct row {
    int64_t at_ms;
    struct place place;
    union {
        char text[ROW_TEXT_SIZE];   /* as it came: not safe to print */
        struct journal_order order; /* instead, with `has_order` */
    };

    /* Only of a log line. */
    enum log_level level;
    bool is_metrics;
    struct passage passage; /* instead of `text`, if it has lines */

    /* Only of a journal line. */
    enum row_kind kind;
    char topic[ROW_TOPIC_SIZE];
    int32_t partition;
    int64_t offset;
    int attempts;
    bool has_latency;
    int64_t latency_ms;
    char order_id[128];
    bool has_order;
};

/* Returns the text of a row: for an order its status, value and customer, with tabs between them,
 * and for a passage the line that names its error, in `buffer`. Few rows are ever shown, so it is
 * not made before. */
const char *row_text(const struct row *row, char buffer[ROW_TEXT_SIZE]);

/* A row owns its passage, and so does its copy. */
struct row row_copy(const struct row *row);
void row_release(struct row *row);

/* The last rows of a list, those of several trackers by time. */
struct ring {
    struct row **rows; /* room for those of JOURNALS_MAX + 1 trackers; */
    size_t first;      /* the oldest one is here, and the others follow */
    size_t count;
    size_t kept;    /* so many for each tracker */
    uint64_t total; /* rows so far */
};

void ring_release(struct ring *r);

/* Adds a row to the list of the log, or of the journal. */
struct row *recent_lines_add(struct flow_summary *d, bool is_log, int64_t at_ms,
                             const struct place *place);

/* Adds a line of the log, which is shown as `summary`. It may continue a passage. Metrics replace
 * the earlier ones, which would push all else out of the list. */
void recent_lines_add_log(struct flow_summary *d, const struct log_line *line, const char *summary,
                          const struct place *place);

/* The list of the log, or of the journal. */
const struct ring *recent_lines_ring(const struct flow_summary *d, bool is_log);

/* Goes through the rows of a list, newest first; `at` begins with 0. NULL after the last one.
 * Leaves out a tracker's gap if another one has recorded those offsets. */
const struct row *recent_lines_next(const struct flow_summary *d, bool is_log, size_t *at);
