#pragma once

#include <stdint.h>

#include "record/commits/open_transaction.h"
#include "record/lines/checkpoint.h"
#include "tracker/trace/trace_env.h"

/* How far a trace has read one partition. Each record gets exactly one line, whatever happens to
 * the tracker or to the topic.
 *
 * An offset alone does not say where to continue: the topic may have been deleted and created
 * again, and Kafka would hand out its new records from the old offset on. So reading always begins
 * with the last record that has a line, and compares it. That also notices another cluster.
 *
 *   WAITING --reading_place--> CHECKING --the same record--> RUNNING
 *                              CHECKING --another record--> RUNNING from the start, in a new epoch
 *                              CHECKING --no record there--> COMPARING
 *   COMPARING --the first record is older than ours: only compaction--> RUNNING
 *   COMPARING --it is newer--> RUNNING from the start, in a new epoch
 *   RUNNING --CLUSTER_READ_DOUBT--> CHECKING
 *   RUNNING --a damaged batch--> RUNNING after it, with a gap
 *   CHECKING, COMPARING --a damaged batch--> RUNNING
 *   any --an error, or reading_pause--> WAITING, for offsets that were asked for after that */

enum reading_state { READING_WAITING, READING_CHECKING, READING_COMPARING, READING_RUNNING };

struct reading {
    const char *topic; /* borrowed */
    int32_t partition;
    enum reading_state state;
    int32_t epoch;

    int64_t next;            /* the offset after the last line; -1: reading has never begun */
    struct record_mark last; /* the record at next - 1; without hash and timestamp if none is */
    int64_t read_to;         /* `next` or more: the offsets between hold no committed record */
    bool is_unmarked;        /* the journal has not got the mark of these yet */

    int64_t low, high;      /* as Kafka last gave them; -1 before that */
    uint64_t stopped_round; /* WAITING: the survey's round that was the last one before */
    bool was_refused;       /* WAITING: the broker said that it does not have our offset */
    bool has_answered;      /* a fetch has, since the partition was started */
    bool is_at_end;         /* nothing has come since the last CLUSTER_READ_END */
    int64_t held_ms;        /* since when the end stays before `high`; 0: it does not */
    bool is_held; /* by an open transaction: the broker has confirmed that end seconds later */
};

/* `journaled` is the partition's entry in the journal's checkpoint. */
struct reading reading_make(const char *topic, int32_t partition,
                            const struct checkpoint_entry *journaled);

/* Takes the offsets that the survey's last round has found, and starts reading if it waits. */
void reading_place(struct reading *r, const struct cluster_range *range, struct trace_env *env);

/* Takes what `read` of the cluster returned for the partition. Returns true if `m` is a record that
 * has no line yet: write its line and call reading_advance, or call reading_pause. */
bool reading_take(struct reading *r, enum cluster_read result, const struct message *m,
                  struct trace_env *env);

void reading_advance(struct reading *r, const struct message *m);

/* Stops reading until a later round of the survey. */
void reading_pause(struct reading *r, struct trace_env *env);

struct journal_mark reading_mark(const struct reading *r);

/* Returns how many offsets remain that can be read now, or -1 if that is not known. */
int64_t reading_lag(const struct reading *r);
