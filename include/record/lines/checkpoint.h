#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "record/commits/deferred_set.h"
#include "record/lines/journal_line.h"
#include "record/lines/pending.h"

/* How far each partition is journaled, and the JSON in which the state file keeps this. What a
 * commit says about it is in record/commits/commit_text.h. Pure. */

/* Where a record is, and what identifies it there. */
struct record_mark {
    int64_t offset;       /* -1: there is no such record */
    int64_t timestamp_ms; /* -1 if the record has none, or it is not known */
    uint64_t hash;        /* of timestamp, key and value; 0: not known */
};

/* The checkpoint of a journal: up to which offset each partition is journaled, and how many bytes
 * of the journal this covers. It is stored in the state file next to the journal, so that a restart
 * reads only the lines after it. */

#define CHECKPOINT_VERSION 1

struct checkpoint_entry {
    char *topic;
    int32_t partition;
    int64_t next;         /* the offset after the last journaled one; -1 if none */
    int64_t committed;    /* the group's last committed offset that we know of; -1 if none */
    int64_t rewind_end;   /* offsets before it are being reprocessed; -1 without a rewind */
    int64_t timestamp_ms; /* Kafka's timestamp of the record at next - 1; -1 if unknown */
    uint64_t hash;        /* of that record, see struct record_mark; 0 if unknown */
    int32_t generation;   /* of the group, when the partition started last; 0 if unknown */
    bool has_marks;       /* all commits that we know of were marked; not in the file */
    bool has_siblings;    /* the journal has other partitions of the topic; not in the file */
    int64_t other_next;   /* `next` in the previous cluster, 0 if none */
    uint64_t run;         /* see run_new; 0: f785677a or an earlier release has journaled it */
    int64_t short_id_end; /* records before it have a short id, see struct record_id; 0: none */
    /* The newest record at the last check of the log (tracker/consume/position/same_log.h). Those
     * after it may already be of another log. Offset -1: none. */
    struct record_mark checked;
    int32_t epoch; /* how often the offsets began to mean other records: see trace_line.h */
    struct deferred_set deferred; /* the offsets before `next` whose records have no outcome yet */
    int64_t
        known_from;    /* recovery has lacked the lines before it, so `deferred` may lack offsets */
    int64_t elsewhere; /* so many offsets before `next` were taken over, and no line says so yet */
};

/* How far a partition is journaled after a batch. */
struct journal_mark {
    const char *topic; /* must outlive the journal; NULL: the topic of its options */
    int32_t partition;
    int64_t next;               /* the offset after the last line; -1: all lines were late ones */
    int64_t timestamp_ms;       /* as in checkpoint_entry */
    uint64_t hash;              /* likewise */
    int64_t rewind_end;         /* as in checkpoint_entry */
    uint64_t run;               /* likewise */
    int64_t short_id_end;       /* likewise */
    struct record_mark checked; /* likewise */
    int32_t epoch;              /* likewise */
    const char *processor;      /* static, as in struct checkpoint; NULL: no line is of code */
    bool begins_again; /* first lines of a rewind or another log: replace the noted commit */
    int64_t committed; /* with begins_again: by this one, -1: none */
    /* What the lines change in the deferred offsets. The journal copies the list. */
    const struct deferred_offset *changes;
    size_t change_count;
    bool takes_over;   /* the partition starts, and its deferred offsets are now all known */
    int64_t elsewhere; /* as in checkpoint_entry */
};

#define CHECKPOINT_CLUSTER_SIZE   64
#define CHECKPOINT_INSTANCE_SIZE  40
#define CHECKPOINT_BOOT_SIZE      37
#define CHECKPOINT_PROCESSOR_SIZE 16
#define CHECKPOINT_FORMAT_SIZE    16
#define CHECKPOINT_SIMULATE       "simulate"
#define CHECKPOINT_TRACE          "(trace)" /* as the group of a trace, which has none */

struct checkpoint {
    char cluster_id[CHECKPOINT_CLUSTER_SIZE];   /* "" if unknown */
    char *group;                                /* the consumer group; NULL if unknown */
    char instance_id[CHECKPOINT_INSTANCE_SIZE]; /* group.instance.id; "" if none yet */
    char boot_id[CHECKPOINT_BOOT_SIZE];         /* changes when the system starts; "" if unknown */
    uint64_t device;
    uint64_t inode;
    int64_t length;                      /* how many bytes of the file the entries cover */
    uint64_t tail_hash;                  /* of up to CHECKPOINT_TAIL_BYTES right before `length` */
    int64_t saved_ms;                    /* wall clock when it was written, 0 if unknown */
    bool is_clean;                       /* the tracker wrote it at an orderly shutdown */
    bool had_order;                      /* at least one record of the topic was processed */
    char format[CHECKPOINT_FORMAT_SIZE]; /* the order.format that it has fitted; "" if unknown */
    /* The processor.kind that has processed orders of the group, "" if unknown. It is
     * CHECKPOINT_SIMULATE only as long as no code has had one. */
    char processor[CHECKPOINT_PROCESSOR_SIZE];
    int64_t keep_mb; /* tracker.keep_mb, if the file was begun under that setting; else 0 */
    /* The journal up to this time was deleted, although records of that time are still deferred;
     * else 0. */
    int64_t deleted_to_ms;
    char *groups;     /* a trace's lines about all its groups, for its next start; or NULL */
    char *old_topics; /* the topics that are not new to a trace: see new_topics.h; or NULL */
    struct checkpoint_entry *entries; /* sorted by partition and topic */
    size_t entry_count;
};

/* False for "" and CHECKPOINT_SIMULATE. */
bool processor_is_code(const char *processor);

/* Enough bytes to detect a file that was truncated and has grown past `length` again. */
#define CHECKPOINT_TAIL_BYTES 256

/* State files and the tracker's group.instance.id hold its results, so it must never change. */
uint64_t checkpoint_hash(const char *bytes, size_t len);

/* Returns the entry of a partition, perhaps a new one. Valid until another entry is added. */
struct checkpoint_entry *checkpoint_find(struct checkpoint *s, const char *topic,
                                         int32_t partition);

/* Updates the entry of a partition with the next journal line of this partition. */
void checkpoint_apply(struct checkpoint_entry *p, const struct journal_line *line);

/* Likewise with the marks of the next batch of lines; `topic` is for those that name none. True if
 * `processor` has changed. */
bool checkpoint_advance(struct checkpoint *s, const char *topic, const struct journal_mark *marks,
                        size_t count);

/* Copies `from` into `to`, which must be zeroed or released. Release both. */
void checkpoint_copy(struct checkpoint *to, const struct checkpoint *from);

/* Notes which cluster the partitions belong to; "" means unknown and changes nothing. Returns true
 * if it is another one: then all offsets become -1, and other_next the old `next`. A trace keeps
 * its offsets, since it checks the last record of each partition itself. */
bool checkpoint_set_cluster(struct checkpoint *s, const char *cluster_id);

/* Notes which consumer group the partitions belong to. Returns true if it is not the group noted
 * before. That group may have processed other records: its offsets are reset to -1, and what it has
 * journaled counts as a rewind, up to rewind_end. */
bool checkpoint_set_group(struct checkpoint *s, const char *group);

/* Appends the checkpoint as one line of JSON. */
void checkpoint_encode(const struct checkpoint *s, struct strbuf *out);

/* Reads the text of checkpoint_encode into a zeroed `s`, to be released. Returns 0 or -1. */
int checkpoint_decode(struct checkpoint *s, const char *text, size_t len, struct err *e);

void checkpoint_release(struct checkpoint *s);

/* Returns the marks that a deferred line gives its offset. */
unsigned checkpoint_marks_of(enum pending_reason pending, bool may_be_booked);
