#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/clock.h"
#include "base/err.h"
#include "monitor/health/activity.h"
#include "monitor/read/journal_files.h"
#include "monitor/read/tail.h"

/* The trackers that the monitor follows: one for each journal that was named, and one for each that
 * matches a pattern, now or later. A pattern may also match the other files of a tracker, like its
 * rotated files and its log; these are ignored. */

/* A journal and its log as the user gave them: paths or patterns (journal/tracker_paths.h). If
 * `log` is NULL, the log is the .log file next to the journal; if it is "-", there is none. */
struct tracker_source {
    const char *events;
    const char *log;
};

/* One tracker: the new lines of its journal and its log are counted in its activity. */
struct follow {
    struct tail *events;
    struct tail *log; /* NULL if the tracker has no log file */
    char *name;       /* of the tracker; the activity has the path instead if others share it */
    struct activity *activity;
    /* What is older than the lines that are read first. With `since_ms` the rotated files, which
     * are read before the journal; else the history of the activity, a part of the journal, and
     * then the rotated files, only for what happens to the orders. */
    struct journal_files older;
    const struct trackers *all;
    uint64_t rotations_noticed; /* rotations of the journal that the screen has announced */
    uint64_t truncations_noticed;
};

struct trackers {
    const struct tracker_source *sources; /* borrowed */
    int source_count;
    size_t events_kept, logs_kept; /* rows that each list keeps */
    bool starts_near_end;          /* read the ends of the journals first, then their history */
    bool skips_history;            /* with starts_near_end: do not read the history */
    int64_t since_ms;              /* ignore older journal lines (wall clock); 0: none */
    bool needs_older;              /* trackers_take_problems says which rotated files are missing */
    int64_t late_ms;               /* an order that takes longer is delayed */
    struct order_table *order_table; /* what happens to the orders; NULL: nobody asks */
    struct services *services;       /* gets the lines of a trace; may be NULL */
    bool is_trace;                   /* then all lines count: see trackers_find_trace */
    const struct clock *clock;
    const struct field_list *fields;   /* monitor.fields, for searches; may be NULL */
    const struct journal_guide *guide; /* makes searches fast; may be NULL */
    struct tail_sink also;             /* gets each new line of a journal, too; may be zeroed */
    /* Called when no line waits; returns true if it has more to do. May be zeroed. */
    struct {
        bool (*turn)(void *self);
        void *self;
    } when_idle;

    struct follow *items[ACTIVITY_PARTS];
    int count;
    struct follow *placeholder; /* shown while there is no journal; its path is the pattern */
    struct activity *whole;     /* the sum of several trackers; NULL if there can be only one */
    int64_t next_search_ms;     /* monotonic */
    int left_out;               /* journals that match, beyond ACTIVITY_PARTS */
    int search_error;           /* errno of a folder that cannot be searched; 0: none */
};

/* True if one of the journals begins with a line of a trace. What waits for a service may be in any
 * line of any rotated file, so the caller must not skip the history of such a journal. */
bool trackers_find_trace(const struct tracker_source *sources, int count);

/* Searches for the journals once. The caller has set the fields above the empty line. */
void trackers_open(struct trackers *t);
void trackers_release(struct trackers *t);

/* Returns what to show: the activity of the only tracker, or the sum of several. It belongs to `t`
 * and may be another one after the next poll. */
struct activity *trackers_activity(const struct trackers *t);

/* Returns the inbox that all trackers share. It belongs to `t`. */
struct inbox *trackers_inbox(const struct trackers *t);

/* Returns the number of the tracker whose journal or rotated file this is. */
int trackers_number_of(const struct trackers *t, const char *path);

#define TRACKERS_IDLE_MS 100

/* Searches for new journals once a second, and reads the new lines of all files; if no more are
 * waiting, also the next slice of each journal's history. Returns how many milliseconds to wait
 * before the next call: 0 if new lines are waiting, TRACKERS_IDLE_MS if everything is read. */
int trackers_poll(struct trackers *t);
void trackers_skip_history(struct trackers *t);

/* Returns how much of the journals and their rotated files was read: 100 only when all is read. */
int trackers_percent(const struct trackers *t);

/* True while the services of a trace lack lines of its history. */
bool trackers_lack_services(const struct trackers *t);

/* Moves the messages about rotated files that could not be read to `out`. */
void trackers_take_problems(struct trackers *t, struct strbuf *out);

/* Opens all files of the journals, see journal_files.h; each is taken once, whatever its names.
 * `purpose` is what needs them, for the error when there are too many journals. Returns 0, or -1
 * with `e`. The caller releases `f`, a zeroed struct, in any case. */
int trackers_open_files(const struct trackers *t, const char *purpose, struct journal_files *f,
                        struct err *e);
