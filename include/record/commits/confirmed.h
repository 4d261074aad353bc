#pragma once

#include <stdint.h>

#include "base/array.h"
#include "record/commits/range_word.h"

/* The records of a partition that may have been repeats, and that the handler has confirmed. Pure.
 *
 * A tracker that stops between a dead letter and its commit leaves the record to the next owner of
 * the partition, where it may succeed. A watcher finds the dead letter all the same. So a commit
 * lists such successes. The next owner does not know which records have dead letters, but all of
 * them were in the partition when it began.
 *
 * What a commit proves. Its position proves no success: it also passes records that retention or
 * compaction has deleted, damaged ones, those that a reset has skipped, and those that were
 * dropped, given up, or refused into another topic. The lack of a second dead letter proves none
 * either, and the offsets of dead letters cannot be compared across partitions, or after their
 * topic was created again. So the list relies on neither. An offset is in it only because a tracker
 * has journaled that the handler confirmed this very record. A skipped status, a simulation and an
 * assumed success are no confirmations. Whatever else happens to the record, before or afterwards,
 * it is booked, and to send it again would be a repeat.
 *
 * An offset that the list lacks is unknown, and its refusal stays. So the list may be cut short or
 * left out at any time, and it takes only the room that the deferred offsets leave. */

/* The list of the lane that has the partition. A zeroed one takes no offset. */
struct confirmed {
    ARRAY(struct offset_range) ranges; /* ascending, and none touches the next */
    int64_t end;                       /* no record from here on can be a repeat */
    bool has_news;                     /* since confirmed_take_news */
};

void confirmed_release(struct confirmed *c);

/* Continues the list of the previous owner, since a watcher may not have seen its commits. Keeps
 * the last few ranges before `unfinished`, the first offset that is still to get an outcome. Call
 * it before confirmed_add. */
void confirmed_inherit(struct confirmed *c, const struct range_word *word, int64_t unfinished);

/* The handler has confirmed this record. */
void confirmed_add(struct confirmed *c, int64_t offset);

/* Returns true and fills `word` if the list has changed. The last ranges may not fit. */
bool confirmed_take_news(struct confirmed *c, struct range_word *word);
