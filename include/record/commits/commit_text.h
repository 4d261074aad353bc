#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "record/commits/range_word.h"
#include "record/lines/checkpoint.h"

/* The commit metadata: a line of text that a tracker stores in Kafka with each offset that it
 * commits. From it, the next owner of the partition learns whether a tracker made the commit, which
 * one, and whether the log still holds the record that was journaled last. Released trackers read
 * the parts by their place, so a new part goes at the end.
 * docs/reference/internals.md#commit-metadata lists them for other programs. Pure. */

/* A run is one reading of a partition. Another one begins when somebody resets the group's offset,
 * or when the log is another one. The number is never 0. Two trackers do not make the same one. */
uint64_t run_new(int64_t wall_ms, uint64_t random);

/* Returns a run that is as unique as `fresh`, but began with `run`. That time says whether a
 * partition without a commit was added later, so only a new reading may change it. */
uint64_t run_branch(uint64_t run, uint64_t fresh);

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
    struct record_mark last; /* the last record journaled before the position; hash 0: not known */
    int64_t offset;          /* the one that is committed */
    uint64_t run;
    char cluster_id[CHECKPOINT_CLUSTER_SIZE];  /* "" if unknown */
    char tracker[CHECKPOINT_INSTANCE_SIZE];    /* the instance_id of its checkpoint */
    int64_t short_id_end;                      /* as in checkpoint_entry */
    char processor[CHECKPOINT_PROCESSOR_SIZE]; /* as in struct checkpoint */
    /* With deferred records, `offset` is the oldest of them, and the position is further ahead. */
    const char *deferred; /* borrowed: their word, see deferred_set_write; NULL: there are none */
    size_t deferred_len;
    int64_t next;        /* with `deferred`: the position */
    bool lacks_deferred; /* it has some, but they are not known: it finishes no record */
    /* All lists may lack offsets. */
    struct range_word confirmed;         /* see confirmed.h */
    struct range_word pending, in_doubt; /* the deferred offsets with these marks */
};

#define COMMIT_TEXT_ROOM     4096 /* the default of the broker's offset.metadata.max.bytes */
#define COMMIT_TEXT_OVERFLOW 101  /* as a percentage: not all deferred offsets fit */

/* Adds the deferred offsets and their marks to `c`, whose `offset` is the position. If the text
 * would be longer than `room`, their times are rounded up to minutes. If it is still too long, the
 * position goes back to the first offset that does not fit, and `last` becomes unknown. `c` borrows
 * from `word`. Returns how many percent of their room the offsets need, or COMMIT_TEXT_OVERFLOW. */
int commit_text_defer(struct commit_text *c, const struct deferred_set *deferred, size_t room,
                      struct strbuf *word);

/* Leaves out the lists if the text would be longer than `room` with
 * them. Call it after commit_text_defer. Returns true if `c` still has lists. */
bool commit_text_fit_lists(struct commit_text *c, size_t room);

/* Lowers the position to the first pending record, as if that had not been deferred. `c` then
 * borrows from `word`. */
void commit_text_end_at_pending(struct commit_text *c, struct strbuf *word);

/* Returns the offset below which every record is finished or deferred. */
int64_t commit_text_position(const struct commit_text *c);

/* Returns the deferred offsets with their marks. The caller releases the set. */
struct deferred_set commit_text_deferred(const struct commit_text *c);

int64_t commit_text_count_deferred(const struct commit_text *c);

/* Returns how many of the last offsets before the position are deferred, with none between them
 * that is not. */
int64_t commit_text_count_last_deferred(const struct commit_text *c);

void commit_text_write(const struct commit_text *c, struct strbuf *out);

/* Fills `c` from the text of a commit. `here` has the committed offset, and the cluster and tracker
 * that read it. Other programs copy offsets with their texts to other clusters and topics: a text
 * that does not fit is none, and `c` is zeroed. If the part about deferred records cannot be read,
 * the position is the committed offset. The lists count only if the whole text is intact.
 * `c` borrows from `text`. */
enum commit_author commit_text_read(struct commit_text *c, const char *text,
                                    const struct commit_text *here);
