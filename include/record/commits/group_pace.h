#pragma once

#include <stdint.h>

/* Is somebody else's consumer group stuck? Records always wait until the group commits: 5 s by
 * default, 30 s in Kafka Streams, 60 s in Kafka Connect, minutes in Flink. So a group is compared
 * with its own habits, which are learned from its commits. Pure. */

#define GROUP_PACE_SAMPLES 16

/* What was learned of a group. A zeroed struct knows nothing. */
struct group_pace {
    int64_t waits_ms[GROUP_PACE_SAMPLES]; /* how long records waited for the latest commits */
    int64_t commits;                      /* how many waits were added */
    int members;                          /* at the latest look; -1: not known */
    bool has_looked;
    bool had_members;
    int64_t empty_since_ms; /* when the last member was seen to leave; 0: that was not seen */
    bool commits_without_members;
    int64_t to_end;     /* how many commits reached the end of a partition, */
    int64_t before_end; /* and how many stopped one offset before it */
};

/* What one look at the group has shown. */
struct group_look {
    int64_t at_ms;
    int members;     /* -1: not known */
    bool has_moved;  /* a commit has advanced since the previous look */
    int64_t wait_ms; /* how long the oldest record had waited for that commit; -1: not known */
    bool to_end;     /* an advanced commit is the end of its partition */
    bool before_end; /* an advanced commit is one less than that */
};

/* Call it for the looks in the order of their times. */
void group_pace_note(struct group_pace *p, const struct group_look *look);

/* Adds the wait of a look that group_pace_note has taken without its wait. */
void group_pace_add_wait(struct group_pace *p, int64_t wait_ms);

/* How long records usually wait for a commit at most; -1 before the first commit was seen. */
int64_t group_pace_usual_ms(const struct group_pace *p);

/* For how long a record may wait before that says anything about the group. */
int64_t group_pace_patience_ms(const struct group_pace *p);

/* True if the group has no members, and is not one that works without them. */
bool group_pace_is_deserted(const struct group_pace *p);

/* Some programs commit the offset of the last record that they have handled instead of the next
 * one, so one record in each partition seems to wait for ever. Returns true if the group may be
 * such a program: then do not count that record. `is_at_an_end` says whether one of its commits is
 * at the end of a partition with records. */
bool group_pace_may_commit_one_less(const struct group_pace *p, bool is_at_an_end);

enum group_state {
    GROUP_KEEPS_UP, /* or it is too early to tell */
    GROUP_SILENT,   /* it has not committed for minutes, but its habits are not known */
    GROUP_STUCK,
};

/* Judges one partition in which records wait. `oldest_ms` is the time of the oldest of them, and
 * `commit_since_ms` is when the present commit, or the lack of one, was first seen. */
enum group_state group_pace_judge(const struct group_pace *p, int64_t oldest_ms,
                                  int64_t commit_since_ms, int64_t now_ms);
