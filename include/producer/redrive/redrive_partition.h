#pragma once

#include "base/array.h"
#include "base/err.h"
#include "base/log.h"
#include "port/dead_letters.h"
#include "producer/redrive/redrive_progress.h"

/* One partition of a dead letter topic during a redrive, and the progress that is stored for it.
 *
 * First the run reads the partition, and leaves, passes or plans each dead letter. Later it sends
 * the planned ones, not always in the order of their offsets. At each moment, the progress consists
 * of three parts, which meet at an offset after all that was sent:
 *
 *     before it   what this run has left open, and the planned dead letters that are not done
 *     after it    what earlier runs have left open
 *
 * The text must fit into the metadata of a commit. So a dead letter is sent only if there will be
 * room to say so, whichever of the records in flight Kafka takes. Pure. */

struct redrive_planned {
    int64_t offset;
    /* The file of actions tells the open dead letters of one stretch from the others. -1: it does
     * not tell for this one. */
    int stretch;
    bool is_done;
};

struct redrive_partition {
    int32_t partition;
    int64_t low;                       /* Kafka has deleted all before it */
    bool is_reset;                     /* somebody has set the offset with the tools of Kafka */
    int64_t next;                      /* next offset to read */
    int64_t end;                       /* where this run ends */
    const struct redrive_sends *sends; /* set by the caller, unless the run records no sends */

    struct redrive_progress before; /* what earlier runs have left open */
    struct redrive_progress now;    /* what this run leaves open, without the planned ones */
    struct redrive_progress brief;  /* says the same as `now` by referring to the sends */
    int stretch;

    ARRAY(struct redrive_planned) planned;
    size_t first_open, after_done; /* places in `planned`: the first one, and after the last one */
    size_t in_flight;
    int64_t reach;     /* the offset after all that have departed */
    int64_t cleared;   /* the parts can meet here, */
    size_t allowance;  /* also after so many more departures */
    size_t bytes_each; /* by which the text may grow when one dead letter is done */
    bool has_news;     /* since the caller has stored the progress */
    bool is_full;      /* set by the caller after REDRIVE_ROOM_NONE */
};

/* Sets d->start to the first dead letter that may be open, but not after `latest_start`. Logs
 * when open ones no longer exist. Returns 0, or -1 with `e` if another program committed to
 * the group. The caller calls redrive_partition_release in both cases. */
int redrive_partition_begin(struct redrive_partition *p, struct dead_letter_partition *d,
                            int64_t latest_start, const struct log *log, struct err *e);
void redrive_partition_release(struct redrive_partition *p);

/* ---- while it is read: one of the next four for each dead letter, in the order of offsets ---- */

/* Leaves a dead letter as open as it was. `condition` says why, and may be "": it holds for this
 * dead letter, and should not hold for those that the run sends. */
void redrive_partition_leave(struct redrive_partition *p, int64_t offset,
                             const struct redrive_traits *traits, const char *condition);

/* Leaves a dead letter open, and with it, if possible, all later ones that have the same trait
 * `kind`: one rule is shorter than many offsets. If an earlier run has settled some of the later
 * ones, it does what redrive_partition_leave does. */
void redrive_partition_leave_all(struct redrive_partition *p, int64_t offset,
                                 enum redrive_rule_kind kind, const struct redrive_traits *traits);

/* For a dead letter that is not open, or needs nothing any more. */
void redrive_partition_pass(struct redrive_partition *p, const struct redrive_traits *traits);

/* For a dead letter that stays open until it is done. Returns its place in `planned`. */
size_t redrive_partition_plan(struct redrive_partition *p, int64_t offset,
                              const struct redrive_traits *traits);

/* Notes that everything before `next` was read. */
void redrive_partition_advance(struct redrive_partition *p, int64_t next);

static inline bool redrive_partition_is_read(const struct redrive_partition *p)
{
    return p->next >= p->end;
}

/* ---- while the planned dead letters are sent ---- */

enum redrive_room {
    REDRIVE_ROOM_NONE,
    REDRIVE_ROOM_LATER, /* perhaps, when the records in flight have arrived */
    REDRIVE_ROOM_ENOUGH,
};

/* Says whether a planned dead letter may depart. */
enum redrive_room redrive_partition_room(struct redrive_partition *p, size_t planned);

/* Each departure needs room, and is followed by an arrival. */
void redrive_partition_depart(struct redrive_partition *p, size_t planned);
void redrive_partition_arrive(struct redrive_partition *p, size_t planned, bool is_done);

/* Leaves the remaining dead letters of an original topic open by one rule. Returns the offset from
 * which on the rule holds. Call redrive_partition_cover for the planned ones that it covers. */
int64_t redrive_partition_leave_topic(struct redrive_partition *p, const char *topic);
void redrive_partition_cover(struct redrive_partition *p, size_t planned);

/* Sets `out` to the progress, and `first` to the offset to commit. Returns false if the text is too
 * long, which records in flight may cause for a while. */
bool redrive_partition_describe(struct redrive_partition *p, struct strbuf *out, int64_t *first);
