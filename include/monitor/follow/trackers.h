#pragma once

#include <stdint.h>

#include "base/clock.h"
#include "base/err.h"
#include "history/files/digest.h"
#include "history/files/journal_search.h"
#include "monitor/follow/follow.h"

/* The trackers that the monitor follows: one for each journal that it finds, now or later. */

/* Which lines of a large journal are counted. */
enum trackers_need {
    NEED_ALL,
    NEED_RECENT_FIRST, /* all, but the present is shown as soon as possible */
    NEED_RECENT,       /* those that the rules judge by */
    NEED_LAST,         /* only enough to tell whether the tracker runs and keeps up */
};

struct trackers {
    const struct tracker_source *sources; /* borrowed */
    int source_count;
    size_t events_kept, logs_kept; /* rows that each list keeps */
    enum trackers_need need;
    bool shows_sums;    /* of the last minute's orders: digests lack their values and items */
    bool lists_outages; /* so it needs the rotated logs since `since_ms`, up to a week */
    struct digest_source digests;
    int64_t since_ms;              /* ignore older journal lines (wall clock); 0: none */
    int64_t late_ms;               /* an order that takes longer is delayed */
    const struct answers *answers; /* for the flow summaries; may be NULL */
    const struct clock *clock;

    struct found_journals found;
    struct follow *items[JOURNALS_MAX]; /* in the same order */
    int count;
    struct follow *placeholder; /* shown while there is no journal; its path is the pattern */
    struct flow_summary *whole; /* the sum of several trackers; NULL if there can be only one */
    int64_t next_search_ms;     /* monotonic */
};

/* Searches for the journals once. The caller has set the fields above the empty line. */
void trackers_open(struct trackers *t);
void trackers_release(struct trackers *t);

/* Returns what to show: the flow summary of the only tracker, or the sum of several. It belongs to
 * `t` and may be another one after the next poll. */
struct flow_summary *trackers_flow(const struct trackers *t);

#define TRACKERS_IDLE_MS 100

/* Searches for new journals once a second, and reads the new lines of all files; if no more are
 * waiting, also the next slice of each journal's history. Returns how many milliseconds to wait
 * before the next call: 0 if new lines are waiting, TRACKERS_IDLE_MS if everything is read. */
int trackers_poll(struct trackers *t);
void trackers_skip_history(struct trackers *t);

/* Reads only the logs, which name the consumer groups. Returns true if more is waiting. */
bool trackers_poll_logs(struct trackers *t);

/* The store has read this whole line of `file`; `parsed` is NULL if it is no journal line. The
 * tracker whose next line it is counts it. */
void trackers_offer(void *self, const struct stat *file, struct file_line *line,
                    const struct journal_line *parsed);

/* Says that the store has come to the end of the journals: see tail_leave_to_other. */
void trackers_leave_to_store(struct trackers *t);

/* Writes what only the journals of other trackers have, such as "8 of 12 partitions"; or "".
 * `had_others`: other trackers have processed records between the lines of these. */
void trackers_find_lacks(const struct trackers *t, bool had_others, char *out, size_t size);

/* Returns 0, or -1 with `e` if there is no journal, or too many. `purpose` is what needs them
 * all. */
int trackers_check(const struct trackers *t, const char *purpose, struct err *e);

/* Checks that, and opens all files of the journals (journal_files.h); each is taken once, whatever
 * its names. Returns 0, or -1 with `e`. The caller releases `f`, a zeroed struct, in any case. */
int trackers_open_files(const struct trackers *t, const char *purpose, struct journal_files *f,
                        struct err *e);

/* Call it before the last output, which a pager may hold up for days. No poll may follow. */
void trackers_close_files(const struct trackers *t);
