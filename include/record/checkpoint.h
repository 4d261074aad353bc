#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "record/journal_line.h"

/* How far each partition is journaled, as state file and commits say it. Pure. */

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
    /* The newest record at the last check of the log (consume/same_log.h). Those after it may
     * already be of another log. Offset -1: none. */
    struct record_mark checked;
};

/* How far a partition is journaled after a batch. */
struct journal_mark {
    int32_t partition;
    int64_t next;               /* the offset after the last line */
    int64_t timestamp_ms;       /* as in checkpoint_entry */
    uint64_t hash;              /* likewise */
    int64_t rewind_end;         /* as in checkpoint_entry */
    uint64_t run;               /* likewise */
    int64_t short_id_end;       /* likewise */
    struct record_mark checked; /* likewise */
    const char *processor;      /* static, as in struct checkpoint; NULL: no line is of code */
    bool begins_again; /* first lines of a rewind or another log: replace the noted commit */
    int64_t committed; /* with begins_again: by this one, -1: none */
};

#define CHECKPOINT_CLUSTER_SIZE   64
#define CHECKPOINT_INSTANCE_SIZE  40
#define CHECKPOINT_BOOT_SIZE      37
#define CHECKPOINT_PROCESSOR_SIZE 16
#define CHECKPOINT_SIMULATE       "simulate"

struct checkpoint {
    char cluster_id[CHECKPOINT_CLUSTER_SIZE];   /* "" if unknown */
    char *group;                                /* the consumer group; NULL if unknown */
    char instance_id[CHECKPOINT_INSTANCE_SIZE]; /* group.instance.id; "" if none yet */
    char boot_id[CHECKPOINT_BOOT_SIZE];         /* changes when the system starts; "" if unknown */
    uint64_t device;
    uint64_t inode;
    int64_t length;     /* how many bytes of the file the entries cover */
    uint64_t tail_hash; /* of up to CHECKPOINT_TAIL_BYTES right before `length` */
    int64_t saved_ms;   /* wall clock when it was written, 0 if unknown */
    bool is_clean;      /* the tracker wrote it at an orderly shutdown */
    bool had_order;     /* at least one record of the topic was processed */
    /* The processor.kind that has processed orders of the group, "" if unknown. It is
     * CHECKPOINT_SIMULATE only as long as no code has had one. */
    char processor[CHECKPOINT_PROCESSOR_SIZE];
    struct checkpoint_entry *entries; /* sorted by partition and topic */
    size_t entry_count;
};

/* False for "" and CHECKPOINT_SIMULATE. */
bool processor_is_code(const char *processor);

/* Enough bytes to detect a file that was truncated and has grown past `length` again. */
#define CHECKPOINT_TAIL_BYTES 256

uint64_t checkpoint_hash(const char *bytes, size_t len);

/* Returns the entry of a partition, perhaps a new one. Valid until another entry is added. */
struct checkpoint_entry *checkpoint_find(struct checkpoint *s, const char *topic,
                                         int32_t partition);

/* Updates the entry of a partition with the next journal line of this partition. */
void checkpoint_apply(struct checkpoint_entry *p, const struct journal_line *line);

/* Likewise with the marks of the next batch of lines. True if `processor` has changed. */
bool checkpoint_advance(struct checkpoint *s, const char *topic, const struct journal_mark *marks,
                        size_t count);

/* Copies `from` into `to`, which must be zeroed or released. Release both. */
void checkpoint_copy(struct checkpoint *to, const struct checkpoint *from);

/* Notes which cluster the partitions belong to; "" means unknown and changes nothing. Returns true
 * if it is another one: then all offsets become -1, and other_next the old `next`. */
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

/* ---- the text of a commit ---- */

/* A run is one reading of a partition. Another one begins when somebody resets the group's offset,
 * or when the log is another one. The number is never 0. Two trackers do not make the same one. */
uint64_t run_new(int64_t wall_ms, uint64_t random);

/* Returns when the run began, in milliseconds since 1970. */
int64_t run_began_ms(uint64_t run);

/* Who has committed an offset. Ask `author` in struct assigned_partition (port/source.h) for an old
 * tracker, and checkpoint_entry for the release that wrote the state file: `run` is 0 up to
 * f785677a, and `has_marks` is false up to bc34e8d. */
enum commit_author {
    COMMIT_BY_OTHERS,      /* there is no text that fits: another program, or a tracker of 493f350
                            * or bc34e8d */
    COMMIT_BY_OLD_TRACKER, /* of f785677a: the text ends after `last` */
    COMMIT_BY_TRACKER,
    COMMIT_BY_US, /* by the tracker with this journal, perhaps before a restart */
};

/* What a tracker writes beside an offset that it commits. */
struct commit_text {
    struct record_mark last; /* the last record journaled before it; hash 0: not known */
    int64_t offset;          /* the one that is committed */
    uint64_t run;
    char cluster_id[CHECKPOINT_CLUSTER_SIZE];  /* "" if unknown */
    char tracker[CHECKPOINT_INSTANCE_SIZE];    /* the instance_id of its checkpoint */
    int64_t short_id_end;                      /* as in checkpoint_entry */
    char processor[CHECKPOINT_PROCESSOR_SIZE]; /* as in struct checkpoint */
};

void commit_text_write(const struct commit_text *c, struct strbuf *out);

/* Fills `c` from the text of a commit. `here` has the committed offset, and the cluster and tracker
 * that read it. Other programs copy offsets with their texts to other clusters and topics: a text
 * that does not fit is none, and `c` is zeroed. */
enum commit_author commit_text_read(struct commit_text *c, const char *text,
                                    const struct commit_text *here);
