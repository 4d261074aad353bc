#pragma once

#include <stddef.h>

#include "base/array.h"
#include "tracker/trace/survey.h"
#include "tracker/trace/trace_env.h"
#include "tracker/trace/traced_topics.h"

/* The consumer groups that read a traced topic, and the lines that say where they are. A group gets
 * a line when its commits, its members or the first offsets of its partitions have changed. The
 * journal's state file keeps the groups from one run to the next.
 *
 * The deferred offsets of a tracker can add kilobytes to each of its lines. The longer they are,
 * the longer its new commits wait for a line, up to 15 seconds.
 *
 * A group is retired, and no service any more, if
 *
 *   - Kafka no longer has it. But Kafka also removes the group of a dead service: after a week, or
 *     soon if it has no commits. If that may have happened, it stays a service for another week.
 *     That is so if it never committed, had been idle for six days, or had been idle ever since the
 *     trace found it more than an hour ago;
 *   - it has no members, and a running group reads its topics under a name that differs only in a
 *     generated part (group_name.h), unless both were there for longer than a deployment takes;
 *   - it is abandoned: its generated name names no service, the trace has never seen it run, and
 *     each of its topics has a running group;
 *   - `trace.ignore_groups` matches it.
 *
 * A group that `trace.groups` names is never retired, and never leaves a topic. */

struct followed_group;

/* Begins zeroed. */
struct followed_groups {
    ARRAY(struct followed_group) list;
    bool is_unnoted; /* something has changed since followed_groups_note */
};

/* Takes the groups of an earlier run from the text of followed_groups_note, and adds them to the
 * survey. Leaves out the topics that are no longer traced. */
void followed_groups_restore(struct followed_groups *all, const char *notes, struct survey *survey,
                             const struct traced_topics *topics);

/* Appends all groups, for the state file. */
void followed_groups_note(struct followed_groups *all, struct strbuf *out);

/* Takes the groups of the survey's last round, after the topics have taken it. Appends the lines of
 * those that have changed. */
void followed_groups_take_survey(struct followed_groups *all, struct survey *survey,
                                 const struct traced_topics *topics, struct trace_env *env);

/* Takes a group that a copy names. If the settings ignore it, appends a line that says so, once:
 * a monitor without these settings would take it for a service. */
void followed_groups_note_named(struct followed_groups *all, const char *name,
                                const struct trace_settings *settings, struct trace_env *env);

/* Returns how many services are known to read a topic. One that the settings name may not. */
size_t followed_groups_reading(const struct followed_groups *all);

/* Appends a line for each group, as a new file needs them. */
void followed_groups_write(struct followed_groups *all, struct trace_env *env);

void followed_groups_release(struct followed_groups *all);
