#pragma once

#include <stddef.h>

#include "base/array.h"
#include "base/hash_table.h"
#include "base/strbuf.h"
#include "record/lines/trace_line.h"
#include "tracker/trace/survey.h"

/* The topics to which the orders may have moved: those that are new, and that a service reads or
 * that are named like a traced topic. The trace does not read them, but its list of topics names
 * them for the monitor.
 *
 * A topic is old if Kafka had it when the trace first ran, because then it was left out on purpose,
 * or if the settings have ever named it. The state file keeps the old topics, so a restart neither
 * hides a new topic nor misses one that was created meanwhile. A cluster may have thousands of
 * topics and that file is written often, so it has only a short hash of each name.
 *
 * A topic that discovery has found empty was not left out on purpose. It becomes new when it has
 * records and any group reads it. */

struct new_topic {
    char *name;
    const char *beside; /* the topic with orders to which it is related; NULL: there is none */
    char *service;      /* that reads it; may be NULL */
};

/* Begins zeroed. */
struct new_topics {
    struct hash_table old;
    struct strbuf old_hashes;     /* for the state file */
    bool is_unnoted;              /* they have changed; the caller resets this */
    ARRAY(struct new_topic) list; /* by name */
};

/* Takes `old_hashes` of an earlier run, which may be NULL. */
void new_topics_restore(struct new_topics *all, const char *hashes);

/* Takes a round of the survey. Returns true if new_topics_beside may give something else now. */
bool new_topics_take_survey(struct new_topics *all, const struct survey *survey);

/* Sets the new topics of a topic in the journal's list. The array is in the arena. */
void new_topics_beside(const struct new_topics *all, struct trace_line_topic *topic,
                       struct arena *arena);

void new_topics_release(struct new_topics *all);
