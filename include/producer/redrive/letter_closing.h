#pragma once

#include "producer/redrive/redrive_condition.h"

/* Whether `monitor --refund` covers a dead letter of our tracker, by that dead letter and
 * the files of actions alone. Its journal line may be deleted, or a watcher may not have written it
 * yet. With that line, story_closing_of_refusal decides. Pure. */

/* What the dead letter says, besides its traits. It is zeroed for that of another program. */
struct closing_clues {
    bool is_ours;
    bool is_given_up;  /* by a closing */
    bool is_resent;    /* its record came from a redrive */
    bool is_id_named;  /* it has the order's id in a header */
    int64_t closed_ms; /* of that closing; 0 if STORED BY 0.13.0 */
    int64_t record_ms; /* the timestamp of its record */
};

enum letter_closing {
    CLOSING_SAYS_NOTHING, /* a plain closing may still hold */
    CLOSING_COVERS,
    CLOSING_SPARES,     /* the event is newer than the closing, or somebody has reopened it */
    CLOSING_IS_UNKNOWN, /* it was given up, and the files do not tell whether that still holds */
};

/* Of `traits`, the places, the group, the timestamp and the dismissals count. `id` is that of the
 * order. It may be NULL, as may `actions`. */
enum letter_closing letter_closing_judge(const struct closing_clues *clues,
                                         const struct redrive_traits *traits, const char *id,
                                         const struct actions *actions);
