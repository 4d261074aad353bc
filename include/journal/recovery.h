#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "record/lines/checkpoint.h"

/* Repairs a journal at the start, whatever ended the run before, and finds up to which offset each
 * partition is journaled.
 *
 * The state file says it for most of the journal. Lines after it count, too, unless the system has
 * started again since: power loss may keep a later block of a file and lose an earlier one. Their
 * offsets were not committed, so they are moved to another file, and the records are read again. So
 * is a broken line with all that follow it. Without a state file, that applies only to the last
 * RECOVERY_UNSYNCED_BYTES: a broken line before was synced like that; it is counted and stays. */

/* Far more than a journal ever writes between two syncs. */
#define RECOVERY_UNSYNCED_BYTES ((int64_t)64 << 20)

/* A longer line is not kept in memory, and counts as broken. */
#define RECOVERY_LINE_MAX ((size_t)128 << 20)

struct recovery_report {
    bool had_state;           /* there was a valid state file */
    bool was_clean;           /* the last run closed the journal in good order */
    char previous_group[250]; /* "" unless the last run had another consumer group */
    int64_t scanned_bytes;
    int64_t scanned_lines;
    int64_t torn_bytes;        /* after the last trusted line; moved to `torn_path` */
    int64_t torn_lines;        /* readable lines among them */
    struct strbuf torn_path;   /* several are separated by commas */
    int64_t broken_lines;      /* in the synced part; they stay in place */
    int64_t first_broken_at;   /* byte offset of the first one */
    struct strbuf state_error; /* why an existing state file was not used, or "" */
};

/* Recovers the journal at `path`. `fd` is open for reading and writing, and locked. Fills a zeroed
 * `state` with the positions of the partitions and with the identity and length that the file has
 * now; the caller releases it. Returns 0, or -1 with `e`: a file cannot be read or cut. */
int recovery_run(const char *path, int fd, struct checkpoint *state, struct recovery_report *report,
                 struct err *e);

void recovery_report_release(struct recovery_report *report);
