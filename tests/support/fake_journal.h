#pragma once

#include <stddef.h>
#include <stdint.h>

#include "port/journal.h"

/* A journal in memory. All lines are durable immediately, unless the test sets `is_manual`. */

#define FAKE_JOURNAL_PARTITIONS 64

struct fake_batch {
    char *lines;
    size_t len;
    struct journal_mark *marks;
    size_t mark_count; /* each mark owns its changes */
};

struct fake_journal {
    struct fake_batch *batches; /* batch number n is batches[n - 1] */
    size_t count;
    uint64_t durable;
    uint64_t before; /* batches of earlier runs of the flow */
    bool is_manual;  /* only the test changes `durable` */
    enum journal_state state;
    size_t extra_bytes;                    /* buffered in addition to what is not durable */
    size_t flushes;                        /* calls of flush_soon */
    int64_t next[FAKE_JOURNAL_PARTITIONS]; /* offset after the last line; 0 if none */
    int64_t committed[FAKE_JOURNAL_PARTITIONS];
    int64_t rewind_end[FAKE_JOURNAL_PARTITIONS];
    int64_t timestamp_ms[FAKE_JOURNAL_PARTITIONS];
    uint64_t hash[FAKE_JOURNAL_PARTITIONS];
    struct record_mark checked[FAKE_JOURNAL_PARTITIONS]; /* hash 0: none */
    int32_t generation[FAKE_JOURNAL_PARTITIONS];
    int64_t fsync_ms_max;
    unsigned file_number;
    char *groups;       /* of the last call of note_groups */
    char *old_topics;   /* likewise */
    bool had_order;     /* note_order was called, */
    int64_t other_next; /* reported as `other_next` for each partition */
    /* Likewise. */
    uint64_t run;
    int64_t short_id_end;
    bool is_of_first_release; /* the state file is of 0.1.0 */

    /* The positions as a real journal keeps them, with the deferred offsets. */
    bool is_exact;               /* `position` answers from `submitted`, and not from the above */
    struct checkpoint submitted; /* after all batches */
    struct checkpoint saved;     /* the state file */
    size_t saved_count;          /* the batches that it covers */
};

struct journal_port fake_journal_port(struct fake_journal *j);

/* Makes everything submitted so far durable. */
void fake_journal_sync(struct fake_journal *j);

/* The tracker is killed, and its next start recovers the journal. The first `count` batches
 * survive, which must include the durable ones. */
void fake_journal_crash(struct fake_journal *j, size_t count);

/* The next start finds no state file, and reads all lines instead. They must be durable. */
void fake_journal_lose_state(struct fake_journal *j);

/* Counts the lines that contain `text` in the batches up to number `durable`; UINT64_MAX: in all.
 */
size_t fake_journal_lines(const struct fake_journal *j, uint64_t durable, const char *text);

void fake_journal_release(struct fake_journal *j);
