#pragma once

#include <stddef.h>

#include "order/order_format.h"
#include "record/lines/checkpoint.h"
#include "settings/trace_settings.h"
#include "tracker/trace/new_topics.h"
#include "tracker/trace/reading.h"
#include "tracker/trace/survey.h"

/* The topics that a trace reads: those of the settings, and retry and dead letter topics that it
 * takes up by their names. A topic that cannot be read is named and left out until it can. */

enum topic_problem {
    TOPIC_READABLE,
    TOPIC_MISSING,
    TOPIC_HIDDEN, /* no DESCRIBE permission */
    TOPIC_DENIED, /* no READ permission */
};

/* What the trace knows about the end of a partition. */
struct partition_end {
    int64_t goal;    /* see traced_topics_set_goals */
    int64_t high;    /* no record from this offset on existed */
    int64_t wall_ms; /* at this time; 0: that is not known */
};

struct traced_topic {
    const char *name;
    size_t index; /* in the table, and among the survey's topics */
    enum topic_role role;
    struct order_format format;        /* of a topic with orders */
    const char *step;                  /* likewise: the status of a record that has none */
    const struct traced_topic *source; /* of the others; may be NULL */
    const char *service;               /* likewise */

    enum topic_problem problem;
    bool is_held;               /* by an open transaction */
    bool hides_copies;          /* so long that the journal says it */
    bool lacks_oldest;          /* as in struct trace_line_topic */
    bool is_known;              /* Kafka has said whether it exists */
    struct reading *partitions; /* all that it ever had in this run, by their numbers */
    size_t reading_count;
    size_t partition_count;     /* how many of them it has now */
    struct partition_end *ends; /* for each of them */
};

struct traced_topics {
    const struct trace_settings *settings;
    const char *redrive_group;   /* set by the caller: see struct trace_options */
    struct checkpoint journaled; /* at the start */
    struct traced_topic **items;
    size_t count;
    struct trace_names listed; /* the cluster's topics when they were last listed, sorted */
    bool has_listed;
    struct new_topics new_topics;
    struct arena texts; /* of the topics that were taken up */
    bool has_changed;   /* since traced_topics_write */
};

/* Borrows `settings`, copies `journaled`, and adds the topics to the survey. */
void traced_topics_init(struct traced_topics *all, const struct trace_settings *settings,
                        const struct checkpoint *journaled, struct survey *survey);

/* Returns the topic of that name, or NULL. */
struct traced_topic *traced_topics_find(const struct traced_topics *all, const char *name);

/* Takes the results of a round: starts and stops partitions, and notes problems. Returns true if it
 * has taken up a topic, about which the round says nothing yet. Starts only if `may_start`. */
bool traced_topics_take_survey(struct traced_topics *all, struct survey *survey, bool may_start,
                               struct trace_env *env);

/* Returns `written_after_ms` of struct trace_copy for a record that has no line yet. */
int64_t traced_topics_written_after(const struct traced_topic *t, const struct message *m);

/* Logs a problem of a topic, or its end, if that is a change. */
void traced_topics_set_problem(struct traced_topics *all, struct traced_topic *t,
                               enum topic_problem problem, const struct trace_env *env);

/* Notes for each topic whether an open transaction holds it back. While the trace `is_starting`, it
 * may end soon, as with --drain. */
void traced_topics_note_held(struct traced_topics *all, bool is_starting,
                             const struct trace_env *env);

/* True if a partition is about to find out whether its topic was recreated. */
bool traced_topics_are_checking(const struct traced_topics *all);

/* Makes the present ends of the partitions the goals. Returns false if one is not known. */
bool traced_topics_set_goals(struct traced_topics *all);

/* True if each partition was read to its goal, or as far as it can be read. */
bool traced_topics_are_at_goals(const struct traced_topics *all);

/* Appends the line `trace.topics`. */
void traced_topics_write(struct traced_topics *all, struct trace_env *env);

void traced_topics_release(struct traced_topics *all);
