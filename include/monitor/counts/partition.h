#pragma once

#include <stddef.h>
#include <stdint.h>

#include "monitor/counts/time_counts.h"
#include "record/lines/journal_line.h"

/* What journals show of a partition: its counts, and gaps in its offsets. Pure. */

/* Gaps in the offsets of one partition over the journals of several trackers, whose lines may come
 * in any order. Offsets that one journal lacks are not a gap if another journal has lines for them,
 * or a line that says they hold no record. A zeroed struct is empty. Pure. */

#define OFFSET_GAPS_MAX 256

/* Offsets [from, to) without a line so far. */
struct offset_gap {
    int64_t from, to;
    int64_t at_ms; /* timestamp of the line that left the gap */
};

struct offset_gaps {
    bool has_any;           /* false until the first line */
    int64_t first, highest; /* the range of offsets seen so far, both included */
    uint64_t forgotten;     /* missing offsets whose gap no longer fits into `items` */
    int count;
    struct offset_gap items[OFFSET_GAPS_MAX]; /* ascending */
};

/* Adds the line of `offset`, which says that `skipped` offsets right before it hold no record. */
void offset_gaps_add(struct offset_gaps *g, int64_t offset, int64_t skipped, int64_t at_ms);

/* Adds a line that says that the offsets [from, to) can no longer be read. */
void offset_gaps_skip(struct offset_gaps *g, int64_t from, int64_t to, int64_t at_ms);

/* True if the offset is in a gap. */
bool offset_gaps_is_missing(const struct offset_gaps *g, int64_t offset);

/* How many offsets are missing: in all gaps, or in those with `at_ms` from `since_ms` on. `largest`
 * (may be NULL) gets the size of the largest of the latter. */
uint64_t offset_gaps_missing(const struct offset_gaps *g);
uint64_t offset_gaps_missing_since(const struct offset_gaps *g, int64_t since_ms,
                                   uint64_t *largest);

/* Counters for each partition. Its lines may come in any order, from one journal or from several:
 * the older part of a big journal is read after its end. The offsets show:
 * - gaps: offsets without a line, unless a line says that they hold no record;
 * - duplicates: further lines of an offset, unless the journal announces them;
 * - rewinds: a newer line more than PARTITION_REWIND offsets below the highest one. The lines after
 *   it are no duplicates until the highest offset is passed again. */

#define PARTITION_REWIND 1000
#define PARTITION_TOPIC  250 /* Kafka's limit for a topic name, and a NUL */

struct partition {
    char topic[PARTITION_TOPIC];
    int32_t number;
    bool may_lack_file;    /* a rotated file may be missing before its next line */
    int64_t newest_ms;     /* timestamp of the newest line */
    int64_t made_ms;       /* timestamp of the order in the newest line, 0 if unknown */
    int64_t record_ms;     /* timestamp of the record in the newest line */
    int64_t newest_offset; /* of the newest record */
    int newest_journal;    /* of several journals, the one with the newest line */
    int64_t recreated_ms;  /* `offsets` has only lines from then on; 0: all */
    int64_t begin;         /* the journal was read from this offset on, */
    int64_t old_end;       /* and its older part up to this one, which is not included */
    uint64_t received;
    uint64_t failed;
    uint64_t dups;
    uint64_t rewinds; /* without those that the journal announces */
    bool is_rewound;  /* since a rewind, the highest offset has not been passed again */
    struct offset_gaps offsets;
    struct tally seconds; /* records received; `amount` is how many of them failed */
};

/* A zeroed struct is empty. */
struct partition_table {
    struct partition **items; /* by number, then by topic */
    size_t count;
};

void partition_table_release(struct partition_table *t);

/* Finds or adds a partition. The pointer is valid as long as the table. */
struct partition *partition_get(struct partition_table *t, const char *topic, size_t topic_len,
                                int32_t number);

/* What a journal line shows about its partition. */
struct partition_change {
    int64_t gap_from, gap_to; /* new missing offsets right before this line */
    bool is_dup;              /* the offset has a line, and the journal does not announce that */
};

/* Counts a line, of any kind. `journal` is the index of its journal. `is_old`: it belongs to the
 * older part, which is read last. `is_whole`: `p` is over several journals, whose duplicates are no
 * duplicates here. */
struct partition_change partition_count(struct partition *p, const struct journal_line *line,
                                        int journal, bool is_old, bool is_whole);

void partition_count_totals(struct partition *p, const struct journal_line *line);

/* The lines about the offsets from `from` to before `to` are not read: these are not missing. */
void partition_skip_unread(struct partition *p, int64_t from, int64_t to);
