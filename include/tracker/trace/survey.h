#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/arena.h"
#include "base/array.h"
#include "port/cluster.h"
#include "settings/trace_settings.h"

/* One round of questions to Kafka: which topics there are, where the consumer groups are, and where
 * the partitions begin and end. A round waits for its answers, so the trace runs it on a thread of
 * its own, and touches the struct only between two rounds.
 *
 * The survey also decides whom it asks, because a cluster may have thousands of groups that have
 * nothing to do with orders:
 *
 *   each round     the list of groups; the commits of those that read a traced topic; the offsets
 *   every 10 s     the list of topics; the members of those groups; the groups that read only a
 *                  topic which was empty at discovery
 *   in turn        a few of the other groups in each round, each at most once a minute; at once
 *                  one that is new or has changed its state */

#define SURVEY_LIST_MS           10000
#define SURVEY_OTHER_MS          60000
#define SURVEY_OTHERS_IN_A_ROUND 2

struct survey_topic {
    const char *name; /* borrowed */
    enum cluster_answer answer;
    size_t partition_count;
    struct cluster_range *ranges; /* asked for after the commits */
    /* The first offsets from before the commits, -1 if unknown. With later ones, a group that had
     * read a record just in time would seem to have missed it. */
    int64_t *earlier_lows;
};

/* What was found out about a group that reads a traced topic, or once did. */
struct survey_group {
    struct cluster_group asked; /* with the members only if `members_answer` is CLUSTER_OK */
    bool is_listed;             /* false only if a complete list lacks it */
    /* For each of its commits: the offsets of the partition, if that belongs to one of the group's
     * own internal topics, such as a repartition topic of Kafka Streams. Otherwise NULL. */
    const struct cluster_range **internal;
};

struct known_group;

struct survey {
    const struct cluster *cluster;
    const struct trace_settings *settings;
    ARRAY(struct survey_topic) topics; /* in the order of survey_add_topic */

    /* Set before a round. */
    int64_t now_ms, wall_ms;
    bool must_list; /* the topics, although it is not time yet */

    /* The results of a round, besides those in `topics`. */
    const struct cluster_topic *listed; /* all topics; NULL if they were not listed in this round */
    size_t listed_count;
    struct survey_group *groups;
    size_t group_count;
    bool has_all_groups; /* each group that was to be asked has answered */
    size_t visible_groups;
    /* The partitions of the settings' `empty_topics` that a group of this round reads, whether or
     * not it reads a traced topic: their offsets, and such a group for each. */
    struct cluster_range *once_empty;
    const struct cluster_group **once_empty_readers;
    size_t once_empty_count;

    /* Its own. */
    struct arena arena;
    ARRAY(struct known_group) known; /* sorted by name */
    size_t next_other; /* the place in `known` at which the next turn of other groups begins */
    int64_t list_due_ms;
    bool has_listed_groups;
};

/* Adds a topic for the next rounds. All groups are then asked again, as one may read it. */
void survey_add_topic(struct survey *s, const char *name);

/* Says whether a group is to be followed: one that read a topic in an earlier run is, even if Kafka
 * no longer lists it. One that is not is like any other group, until it is asked again. */
void survey_follow_group(struct survey *s, const char *name, bool is_followed);

/* Makes the next round ask the followed groups again, because their last answers were not used. */
void survey_repeat(struct survey *s);

/* Does one round. `survey` is a struct survey. */
void survey_run(void *survey);

void survey_release(struct survey *s);
