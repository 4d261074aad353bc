#pragma once

#include "history/files/journal_files.h"
#include "monitor/counts/flow_summary.h"
#include "monitor/follow/tail.h"

/* One tracker: the lines of its journal and its log are counted in its flow summary. */

struct trackers;

struct follow {
    struct tail *events;
    struct tail *log; /* NULL if the tracker has no log file */
    char *name;       /* of the tracker; the flow summary has the path instead if others share it */
    struct flow_summary *flow;
    const struct trackers *all;
    bool has_begun;
    uint32_t file; /* the newest one of which the tail has given a line; 0: none */

    /* The part of the journal that has yet to be counted from digests, before the tail begins. */
    struct {
        struct tail_source *file; /* NULL: there is none */
        int64_t from, to;
        int64_t now_ms;
    } recall;

    /* With `since_ms` the rotated files, which are read before the journal. Otherwise the history
     * of the flow summary: a part of the journal that has no digests. */
    struct journal_files older;

    /* What the rules need from before the last rotation, until it is read: see rotated.h. */
    struct journal_files rotated_events, rotated_log;

    uint64_t rotations_noticed; /* rotations of the journal that the screen has announced */
    uint64_t truncations_noticed;
};

/* `log` is "-" if there is none. Never NULL. */
struct follow *follow_new(const struct trackers *all, const char *journal, const char *log);
void follow_free(struct follow *f);

/* Each reads for a moment, and returns true if more is waiting: the log, the log and the journal,
 * or the history. */
bool follow_poll_log(struct follow *f);
bool follow_poll(struct follow *f);
bool follow_poll_history(struct follow *f);

/* Leaves the rest of the history unread: the totals stay incomplete. */
void follow_skip_history(struct follow *f);

/* Counts a line of the journal. `parsed` is NULL if it is no journal line. */
void follow_count(struct follow *f, const struct file_line *line,
                  const struct journal_line *parsed);
