#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "record/lines/checkpoint.h"

/* The journal, as the code that writes lines sees it. A port, which journal/journal.c implements,
 * and tests/support/fake_journal.c in memory. Only the flow thread calls its functions, and none of
 * them waits. */

enum journal_state {
    JOURNAL_RUNNING,
    JOURNAL_BLOCKED, /* cannot write, for instance on a full disk; recovers without help */
    JOURNAL_FAILED   /* can no longer be trusted: stop without storing offsets */
};

struct journal_port {
    void *self;
    /* Hands over a batch of whole lines. Takes the buffer of `lines` and leaves an empty one; the
     * marks are copied. A batch with marks may have no lines. The state file has a mark that
     * `takes_over` before the next batch is written. Returns the number of the batch: 1, and then
     * always one more. So the flow knows the number of the next one, and notes with it up to which
     * offset the lines reach (tracker/consume/position/watermark.h). */
    uint64_t (*submit)(void *self, struct strbuf *lines, const struct journal_mark *marks,
                       size_t mark_count);
    /* Returns the number of the last durable batch; all batches before it are durable, too. The
     * state file covers them, so a start after a loss of power continues behind them. */
    uint64_t (*durable)(void *self);
    /* Returns how many bytes were handed over and are not synced yet. */
    size_t (*buffered_bytes)(void *self);
    /* Returns the state. Unless it is JOURNAL_RUNNING, `e` has the reason. */
    enum journal_state (*state)(void *self, struct err *e);
    /* Syncs what was handed over without waiting for more lines. */
    void (*flush_soon)(void *self);
    /* Returns how far a partition is journaled, by all lines that were handed over. Its deferred
     * offsets are borrowed until the next call of submit. */
    struct checkpoint_entry (*position)(void *self, int32_t partition);
    /* Notes the group's commit. Ignores a lower one, unless a mark with begins_again came since. */
    void (*note_commit)(void *self, int32_t partition, int64_t committed);
    /* Notes in which generation of the group the partition starts, before its next line. */
    void (*note_start)(void *self, int32_t partition, int32_t generation);
    /* Notes that a record of the topic has fitted its settings: see tracker/consume/fate.h. */
    void (*note_order)(void *self);
    /* Notes the groups of a trace, as in struct checkpoint. The text is copied. */
    void (*note_groups)(void *self, const char *lines);
    /* Likewise for `old_topics`. */
    void (*note_old_topics)(void *self, const char *hashes);
    /* Returns a number that grows whenever the journal has switched to another file. */
    unsigned (*file_number)(void *self);
    /* Returns how long the slowest sync since the last call took, in milliseconds. */
    int64_t (*take_fsync_ms_max)(void *self);
};
