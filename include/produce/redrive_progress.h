#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/log.h"
#include "base/strbuf.h"
#include "order/outcome.h"
#include "port/dead_letters.h"
#include "produce/redrive_condition.h"

/* Which dead letters of one partition still have to be redriven: they are open. All from `next` on
 * are open, since no run has read them. Before `next`, only these are open:
 * - the offsets in `left`;
 * - all that a rule covers: from some offset on, all dead letters with the same reason, the same
 *   original topic or the same number of replays, or all of other consumer groups;
 * - all that a span covers: between two offsets, the dead letters for which its conditions hold.
 *
 * A run that skips many dead letters for the same cause thus adds one rule or span, and the text
 * that redrive_progress_write makes stays short. It becomes the metadata of the committed offset.
 *
 * Offsets are the most certain of the three, and versions up to 0.3.0 cannot read spans. So a run
 * writes a span only in place of many offsets. The span grows with each dead letter that is left
 * out, and ends before the first one that fits its conditions and is not left out. So it never
 * covers a dead letter that was sent.
 *
 * A selection may leave out thousands of scattered dead letters that have nothing in common. Only
 * when their offsets no longer fit does a run write spans that refer to the file of actions. A run
 * without that file, and any version before 0.6.0, sends nothing of such a span. The next run with
 * the file writes offsets again if they fit.
 *
 * A zeroed struct is a partition without any redrive. Pure. */

enum redrive_rule_kind {
    REDRIVE_BY_REASON,
    REDRIVE_BY_TOPIC,
    REDRIVE_BY_REPLAYS,
    REDRIVE_BY_GROUP, /* all of other groups */
};

/* From offset `from` on, all dead letters are open that share the trait `kind` with `traits`. */
struct redrive_rule {
    enum redrive_rule_kind kind;
    struct redrive_traits traits; /* `topic` belongs to the rule, NULL unless REDRIVE_BY_TOPIC */
    int64_t from;
};

struct redrive_range {
    int64_t first;
    int64_t last; /* included */
};

struct redrive_span {
    struct redrive_range range;
    char *conditions;
    bool may_grow;  /* in this run */
    bool is_unsure; /* this run cannot judge the conditions */
    /* While it has only a few dead letters, it is written as their offsets; after that NULL. */
    struct redrive_progress *offsets;
};

struct redrive_progress {
    int64_t next;
    struct redrive_rule *rules;
    size_t rule_count;
    struct redrive_range *left; /* ascending, never adjacent */
    size_t left_count, left_capacity;
    struct redrive_span *spans;
    size_t span_count;
};

/* The longest text that can be committed: Kafka's default for offset.metadata.max.bytes. */
#define REDRIVE_PROGRESS_MAX_BYTES 4096

/* Says whether the dead letter at `offset` is open. If a rule or a span makes it so, its conditions
 * are appended to `why`, which may be NULL. */
enum redrive_truth redrive_progress_is_open(const struct redrive_progress *p, int64_t offset,
                                            const struct redrive_traits *traits,
                                            struct strbuf *why);

/* The first offset that may be open. This is the offset to commit. */
int64_t redrive_progress_first(const struct redrive_progress *p);

/* Leaves one offset open, or adds a rule that leaves all with this trait open from `from` on. */
void redrive_progress_keep_open(struct redrive_progress *p, int64_t offset);
void redrive_progress_keep_all_open(struct redrive_progress *p, enum redrive_rule_kind kind,
                                    const struct redrive_traits *traits, int64_t from);

/* Appends the progress as text without control characters. Its offsets are relative to
 * redrive_progress_first, so that they are short. */
void redrive_progress_write(const struct redrive_progress *p, struct strbuf *out);

/* Reads a committed offset, `first`, and its metadata, `text`. An empty text means that everything
 * before `first` is done. Returns 0, or -1 with an empty `p` if the text is foreign. */
int redrive_progress_read(struct redrive_progress *p, int64_t first, const char *text, size_t len);

void redrive_progress_release(struct redrive_progress *p);

/* ---- one partition in a run ---- */

/* One partition of the dead letter topic in a redrive: how far it was read, and which dead letters
 * stay open. Their description is committed with the offset, so its length is limited. */
struct redrive_partition {
    int32_t partition;
    int64_t low;     /* Kafka has deleted all before it */
    bool is_reset;   /* somebody has set the offset with the tools of Kafka */
    int64_t next;    /* next offset to read */
    int64_t end;     /* where this run ends */
    int64_t settled; /* everything before it is settled: nothing of it is in flight */
    int64_t stored;  /* everything before it was stored, -1: nothing was */
    bool is_read;    /* nothing more is read from it */
    size_t in_flight;
    struct redrive_progress before; /* what earlier runs left open */
    struct redrive_progress now;    /* what this run leaves open before `next` */
    size_t bytes_each;              /* max. bytes that one more open offset adds to it */
    size_t span_bytes;              /* the same for a span of an earlier run that has to be kept */
    size_t max_len;                 /* the description is no longer than this; 0: not known */

    const struct redrive_sends *sends; /* set by the caller, unless the run records no sends */
    struct redrive_progress brief;     /* says the same as `now` by referring to the sends */
    bool is_brief; /* `now` has become too long, and `brief` is stored instead */
};

/* Starts at the first dead letter that may be open, and sets d->start to it. Logs when open ones no
 * longer exist. Returns 0, or -1 with `e` if another program committed to the group. The caller
 * calls redrive_partition_release in both cases. */
int redrive_partition_begin(struct redrive_partition *p, struct dead_letter_partition *d,
                            const struct log *log, struct err *e);

/* Notes that everything before `next` was read. */
void redrive_partition_advance(struct redrive_partition *p, int64_t next);

/* Leaves a dead letter as open as it was. `condition` says why, and may be "": it holds for this
 * dead letter, and should not hold for those that the run sends. */
void redrive_partition_leave(struct redrive_partition *p, int64_t offset,
                             const struct redrive_traits *traits, const char *condition);

/* Opens a dead letter again that was passed, because Kafka has not acknowledged its record. */
void redrive_partition_reopen(struct redrive_partition *p, int64_t offset);

/* Notes a dead letter that is not left open. Call it for each of these, in the order of offsets.
 * `traits` are as they will be after this run. */
void redrive_partition_pass(struct redrive_partition *p, const struct redrive_traits *traits);

/* Leaves a dead letter open, and with it, if possible, all later ones that have the same trait
 * `kind`: one rule is shorter than many offsets. If an earlier run has settled some of the later
 * ones, it does what redrive_partition_leave does. */
void redrive_partition_leave_all(struct redrive_partition *p, int64_t offset,
                                 enum redrive_rule_kind kind, const struct redrive_traits *traits);

enum redrive_room {
    REDRIVE_ROOM_NONE,
    /* One more dead letter may be read if the progress is stored first. If the description then
     * gets too long, nothing that was sent is missing in the stored one. */
    REDRIVE_ROOM_LITTLE,
    REDRIVE_ROOM_ENOUGH, /* even if all in flight and one more stay open */
};

/* Says whether the description stays short enough. It changes to the brief one if it must. */
enum redrive_room redrive_partition_room(struct redrive_partition *p);

/* Appends what is open if all before `upto` was read and settled: there `now` counts, and `before`
 * after it. `first` is its first offset. */
void redrive_partition_describe(const struct redrive_partition *p, int64_t upto, struct strbuf *out,
                                int64_t *first);

void redrive_partition_release(struct redrive_partition *p);
