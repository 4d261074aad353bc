#pragma once

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "base/err.h"
#include "base/queue.h"
#include "base/strbuf.h"
#include "journal/journal.h"
#include "journal/journal_file.h"
#include "journal/keeper.h"
#include "port/journal.h"
#include "record/lines/checkpoint.h"

/* Shared by journal.c (the flow thread) and journal_writer.c (the journal's own thread). */

struct journal_batch {
    struct queue_link link;
    uint64_t number; /* as `submit` returned it; 0 with is_cluster */
    struct strbuf lines;
    bool is_cluster; /* `lines` is the id of the cluster to which the following ones belong */
    struct deferred_offset *changes; /* of all marks */
    size_t mark_count;
    struct journal_mark marks[]; /* the positions once the lines are written */
};

struct journal {
    /* Constant once the thread runs. */
    struct journal_options options;
    int64_t opened_ms; /* wall clock */
    bool has_marks;    /* as in checkpoint_entry */

    /* Used only by the flow thread. */
    pthread_t thread;
    uint64_t last_batch;         /* number of the last batch of lines submitted, from 1 */
    struct checkpoint submitted; /* up to which offset each partition is journaled by then */
    bool has_topic;              /* by then at least one partition of the topic is */

    /* Shared. `lock` guards all of it except the atomic members. */
    pthread_mutex_t lock;
    pthread_cond_t changed; /* wakes the journal's thread */

    /* Work for the journal's thread. */
    struct queue queue;
    atomic_bool is_flush_asked; /* make durable what there is, without waiting for more lines */
    atomic_int reopen_event;    /* open the path again, and log this; EVENT_NONE: no */
    atomic_bool is_closing;     /* no more batches will come */

    /* Up to which offset each partition is journaled by the lines in the file. */
    struct checkpoint written; /* saved once they are durable */
    atomic_bool is_unsaved;    /* `written` has changed since the state file was saved */
    atomic_bool must_save;     /* before the next line */

    ARRAY(int32_t) partitions; /* see journal_note_partitions */
    uint64_t renewing_batch;   /* up to it, this run has recorded their deferred records again */

    /* The status. */
    atomic_uint_least64_t durable; /* number of the last batch that the state file covers */
    atomic_size_t buffered_bytes;  /* submitted and not synced */
    enum journal_state state;      /* set only by the journal's thread */
    struct err why;                /* the reason, unless `state` is JOURNAL_RUNNING */
    atomic_int_least64_t fsync_ms_max;
    atomic_uint file_number; /* see the port */

    /* Used only by the journal's thread. */
    struct written_file file;
    bool is_unsynced;      /* the file holds lines that are not synced */
    size_t unsynced_bytes; /* of whole batches among them */
    int64_t unsynced_since_ms;
    uint64_t last_written;  /* number of the last batch of lines in the file */
    int64_t saved_ms;       /* when the state file was last saved */
    struct err unsaved_why; /* why that failed the last time; ERR_NONE if it did not */
    struct stat saved_file; /* the device and inode that this run last saved there; or zeroed */
    struct keeper keeper;
    int64_t rotate_from_ms; /* after a rotation has failed */
    int64_t delete_due_ms;
};

/* A batch belongs to the journal's thread once it is in the queue. */
void journal_batch_free(struct journal_batch *b);

/* Call it after the recovery, and before the thread starts. */
void journal_limits_begin(struct journal *j);

/* Brings `written` up to date before it is saved. For the journal's thread, with the lock. */
void journal_limits_update(struct journal *j);

/* Deletes the old files that are beyond the limits. For the journal's thread. */
void journal_limits_delete(struct journal *j);

/* The journal's thread. Runs until the journal is closing and all is written, or has failed. */
void *journal_writer_run(void *journal);
