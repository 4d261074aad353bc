#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/log.h"

/* Keeps a journal or a log within tracker.keep_mb and tracker.keep_days. The keeper renames and
 * deletes files, and logs that. Whoever writes the file opens the next one. The top of keeper.c
 * has the rules. Times are those of the wall clock. Each keeper is for one thread. */

/* The shares of each megabyte of tracker.keep_mb. */
#define KEEPER_JOURNAL_BYTES INT64_C(900000)
#define KEEPER_LOG_BYTES     INT64_C(100000)

#define KEEPER_FILES 10 /* that share a limit */

/* Set the first four members, and call keeper_begin. */
struct keeper {
    const char *path;
    int64_t max_bytes; /* 0: no limit */
    int64_t max_days;  /* likewise */
    const struct log *log;

    bool needs_newest; /* set by the writer: it or its next start may use the newest rotated file */

    bool is_limited;        /* the present file was begun under tracker.keep_mb */
    int64_t day;            /* on which it has got its lines, counted from 1970 */
    bool has_named_earlier; /* the log has the files to which tracker.keep_mb does not apply */
    struct err reported;    /* the last failure, which is not logged again */
};

bool keeper_is_on(const struct keeper *k);

/* Call it before the file gets its first line of this run. `was_limited`: the run before had
 * tracker.keep_mb, too. */
void keeper_begin(struct keeper *k, bool was_limited);

/* True if the present file, which has so many bytes, should be rotated. */
bool keeper_is_due(const struct keeper *k, int64_t bytes, int64_t now_ms);

/* Renames the present file. Returns 0, or -1 after it has logged why that failed. */
int keeper_rename(struct keeper *k, int64_t now_ms);

/* Deletes the files that are beyond the limits. Those with lines from `needed_ms` on go only if the
 * disk is nearly full. Returns when the newest such file was last written, or 0 if none has
 * gone. */
int64_t keeper_delete(struct keeper *k, int64_t needed_ms, int64_t now_ms);

/* ---- for readers ---- */

enum keeper_outlook {
    KEEPER_MAY_FILL_DISK,  /* as any journal without a limit */
    KEEPER_FITS,           /* tracker.keep_mb ends the growth before the disk is full */
    KEEPER_DELETED_NEEDED, /* a nearly full disk has cost the lines of retrying orders */
};

/* The present file of the journal at `path` has `bytes`, and its disk has `free_bytes`. */
enum keeper_outlook keeper_outlook(const char *path, int64_t bytes, int64_t free_bytes);
