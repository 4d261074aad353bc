#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "monitor/read/order_search.h"
#include "monitor/read/trackers.h"

/* Fills the inbox of the trackers with what their new lines do not tell: the refusals in all older
 * lines and rotated files, and the dismissals. A refusal stays open for as long as any file of the
 * journal has its line. */

struct inbox_reader {
    bool finds_outdated;  /* also read the lines that cannot close a refusal */
    bool prints_problems; /* to standard error, when a search has ended */
    int64_t limit_ms;     /* after so long, the search is given up; 0: never */

    struct err error;            /* why the journals cannot be searched */
    struct strbuf problems;      /* for standard error: what the search has left out */
    struct err dismissals_error; /* why some dismissals are missing */

    /* Private. */
    const struct trackers *trackers;
    struct order_search search;
    bool is_searching;
    int64_t began_ms; /* monotonic, as is the next */
    int64_t checked_ms;
    int searched;     /* the number of journals in the last search; -1 before the first */
    uint64_t version; /* of the files of dismissals */
};

/* Reads the dismissals. The inbox is not complete until inbox_reader_turn has returned false. */
void inbox_reader_begin(struct inbox_reader *r, const struct trackers *t);
void inbox_reader_release(struct inbox_reader *r);

/* Reads dismissals that have changed, and searches for 20 ms. Returns true if more remains. `self`
 * is a reader: for `when_idle` of the trackers. */
bool inbox_reader_turn(void *self);
