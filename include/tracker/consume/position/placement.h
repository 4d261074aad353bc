#pragma once

#include <stdint.h>

#include "port/source.h"
#include "record/commits/commit_text.h"

/* Decides where an assigned partition starts. Pure.
 *
 * The journal knows up to which offset the partition is recorded, the group what it has committed,
 * the broker what the partition holds. Usually they agree on a start. But the topic may have been
 * recreated or truncated, and one answer does not prove it: a broker that has lost its controller
 * still answers for partitions that have another leader now, and reports a lower end. So Kafka is
 * asked again until such a broker's session has expired, and the last journaled record is compared
 * with the one that Kafka holds at its offset.
 *
 * placement.c lists the cases by number. Compaction, transactions and retention leave gaps between
 * offsets, so offsets are never compared for equality. */

#define PLACEMENT_CONFIRM_MS \
    20000 /* broker sessions: 9 s by default with KRaft, 18 s with ZooKeeper */

/* Everything known about a partition that has to start. */
struct placement_facts {
    const struct assigned_partition *kafka;
    struct checkpoint_entry journal;
    uint64_t new_run; /* see run_new */
    int64_t now_ms;   /* monotonic */
    bool is_drain;    /* decide without waiting for new records: --drain has to end */
    bool defers;      /* records may be deferred: see takeover_is_needed */
    /* Set by placement_next. */
    const struct placement *seen;
    struct record_mark last; /* the last journaled record */
    int64_t wanted;          /* the offset up to which journal or group have processed it, or -1 */
};

enum start_kind {
    START_NORMAL,
    START_GAP,           /* the offsets [from, to) were deleted before they were read */
    START_SKIPPED,       /* another program has committed: nobody has processed [from, to) */
    START_SET_BACK,      /* the journal is an earlier copy: it lacks our lines about [from, to) */
    START_REWIND,        /* the group's offset was reset: [from, to) is reprocessed */
    START_OTHER_GROUP,   /* another group has processed [from, to) */
    START_OTHER_CLUSTER, /* the journaled offsets are of a topic in another cluster */
    START_RECREATED,     /* the topic was recreated: the journaled offsets are of the old one */
    START_CUT,           /* the log was truncated: [from, to) is journaled, new records follow */
    START_KIND_COUNT,
};

struct start {
    enum start_kind kind;
    int64_t offset; /* -1: none is known */
    int64_t from;   /* unless START_NORMAL */
    int64_t to;
};

enum placement_step {
    PLACEMENT_WAIT, /* no broker knows the partition's offsets; the source reports it again */
    PLACEMENT_ASK,  /* not certain yet: call source->check, and then this again with the answer */
    PLACEMENT_REPLACE_COMMIT, /* likewise, but also replace the group's commit by start.offset */
    PLACEMENT_START,          /* at `start` */
};

/* What was seen so far of one partition. Begins zeroed. */
struct placement {
    bool is_doubtful; /* Kafka does not seem to hold what was journaled */
    int64_t since_ms;
    int64_t lowest_high;     /* the lowest end seen since then */
    int64_t grown_since_ms;  /* since when the end is higher than that; -1: it is not */
    int64_t reported_ms;     /* when the caller logged it last, 0 for never */
    bool is_decided;         /* `start` and `run` are valid */
    bool has_last;           /* `last` is set: by same_log.c, before the first call */
    struct record_mark last; /* a journaled record that Kafka no longer holds at its offset */
    bool is_loss_recorded;   /* by takeover_ends_lost */
    struct start start;
    uint64_t run; /* see run_new */
};

/* Returns the journaled record that source->check has to look for. */
struct record_mark placement_last(const struct placement *p,
                                  const struct checkpoint_entry *journal);

/* True if another program has committed the offset that we commit ourselves: that of the oldest
 * deferred record. This is no reset, although the offset is below the journal's position. */
bool placement_is_commit_unmoved(const struct placement_facts *f);

/* Takes one more answer of Kafka and returns the next step. */
enum placement_step placement_next(struct placement *p, const struct placement_facts *f);
