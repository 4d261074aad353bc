#pragma once

#include "actions/begun_orders.h"
#include "actions/new_lines.h"
#include "actions/relay_reply.h"
#include "actions/tracker_reply.h"

/* What the four files of tracker_reply.h share:
 *
 *   tracker_reply.c           writes the action, and knows what to expect
 *   tracker_reply_follow.c    reads the logs and the journals
 *   tracker_reply_verdict.c   judges
 *   tracker_reply_words.c     puts that into words
 *
 * `i` is the index of a target and of its listener. */

enum event_fate {
    FATE_UNKNOWN,
    FATE_GIVEN_UP,
    FATE_PROCESSED,
    FATE_REFUSED,
    FATE_FAILED_AGAIN,
    FATES,
};

/* Each target has one. */
struct listener {
    struct new_lines log, journal;
    int64_t file_bytes; /* where the action ends in its file */
    bool has_read;      /* the action */
    bool has_metrics;   /* from after that */
    bool has_counts;    /* and these have its partitions, which early metrics may lack */
    bool has_outcome;   /* its journal shows that it has obeyed, even if its log does not */
    bool has_bounds;    /* for all its rules */
    struct relay_reply relay;
};

struct tracker_reply {
    enum action_kind kind;
    int64_t at_ms, until_ms, wall_ms;
    bool is_for_all, is_for_whole_order, omits_time;
    struct reply_terms terms;
    struct begun_orders orders;
    struct targets targets;
    struct listener *listeners;
    struct strbuf advice;

    struct hash_table events; /* by group and place: the enum event_fate */
    int64_t counts[FATES];    /* without FATE_UNKNOWN */
    int64_t hits;             /* the deferred records that the trackers have found */
    bool has_begun, is_final;
    int64_t begun_ms, progress_ms; /* monotonic */
};

/* ---- tracker_reply.c ---- */

/* Returns NULL for a record that is not known, unless it `adds` that. */
enum event_fate *reply_fate_at(struct tracker_reply *r, const char *group, const char *place,
                               bool adds);

int64_t reply_count_known(const struct tracker_reply *r);
int64_t reply_count_unfinished(const struct tracker_reply *r);

/* True for a member whose watcher is a target, too, and counts it. */
bool reply_is_vouched_for(const struct tracker_reply *r, const struct target *member);

/* A watcher may run while its group has no tracker. */
bool reply_any_tracker_runs(const struct tracker_reply *r);

/* True if the targets obey the rule for a whole order, or pass it on. */
bool reply_expects_rule(const struct tracker_reply *r);

/* Returns how many members of the watched groups give up only the events that a line names. */
int64_t reply_count_unable(const struct tracker_reply *r);

/* True if a tracker that has read the action also gives up the events that no line names. */
bool reply_has_rule(const struct tracker_reply *r);

bool reply_lacks_bounds(const struct tracker_reply *r);
bool reply_is_only_rule(const struct tracker_reply *r);

/* ---- tracker_reply_follow.c ---- */

bool reply_have_all_answered(const struct tracker_reply *r);
bool reply_is_held_by_pause(const struct tracker_reply *r);

/* ---- tracker_reply_verdict.c ---- */

bool reply_is_silent(const struct tracker_reply *r, size_t i);

/* A later line in the file may have replaced the pause or the resume. */
bool reply_is_contradicted(const struct tracker_reply *r, size_t i);

/* Returns how many of the named events the running trackers have not found among their deferred
 * ones. The journals may be outdated, if another tracker has had the partition meanwhile. */
int64_t reply_count_missed(const struct tracker_reply *r);

/* A target that runs sends the action for the stopped ones. An event with an outcome needs no
 * other tracker to hear of it, but a rule does. */
void reply_add_relay_failures(const struct tracker_reply *r, struct strbuf *out);

bool reply_has_relay_failed(const struct tracker_reply *r);
size_t reply_count_obeying(const struct tracker_reply *r);

/* True for a stopped tracker that would obey the rule for an order, while the confirming trackers
 * report all its partitions. */
bool reply_is_retired(const struct tracker_reply *r, const struct target *stopped);
