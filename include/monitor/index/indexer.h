#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "monitor/index/index_writer.h"
#include "monitor/read/trackers.h"

/* Brings the indexes of the monitor's journals up to date, in short turns. One round removes the
 * indexes of files that are gone, and then indexes the new files and the new lines. Small files get
 * no index, and nothing is created until a file needs one. */

struct indexer {
    /* Set by the caller, and borrowed. The rest begins zeroed. */
    const struct index_folder *folder;
    const struct trackers *trackers;

    bool is_in_round;
    bool has_new_file; /* the round begins an index, so it may take long */

    /* Private. */
    int lock_fd;
    struct journal_files files;
    int64_t *from;     /* for each file, where on disk its reading begins; -1: it needs no work */
    int64_t done, all; /* bytes on disk: of the finished files, and of all that need work */
    struct index_writer *writer; /* for the file `files.at` */
};

void indexer_release(struct indexer *x);

enum indexer_result {
    INDEXER_FAILED = -1, /* with `e`; the round has ended */
    INDEXER_DONE,        /* the round has ended; the next turn begins another */
    INDEXER_WORKING,
    INDEXER_LOCKED_OUT, /* another monitor is writing into the folder; no round has begun */
};

/* Works for about 20 ms. */
enum indexer_result indexer_turn(struct indexer *x, struct err *e);

/* How much of the round is done: 100 only after its end. */
int indexer_percent(const struct indexer *x);
