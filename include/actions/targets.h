#pragma once

#include "history/liveness/tracker_log.h"
#include "history/store/store.h"
#include "journal/relay_file.h"

/* The trackers to which an action goes: one for each journal, as its state file and the end of its
 * log describe it. A watcher with tracker.actions_topic passes actions on to its group. Other
 * watchers and traces are left out. The store only names the files, and need not be open. Texts
 * that are appended are safe to print. */

struct target {
    size_t number;         /* of its journal in the store */
    const char *journal;   /* the path */
    const char *log;       /* likewise; NULL: it has none */
    const char *group;     /* its consumer group */
    const char *topic;     /* that it reads; NULL: not known */
    int64_t journal_bytes; /* when it was found */
    enum relay_role role;
    bool runs;        /* nothing says that it has ended */
    bool has_command; /* as its handler */
    bool lacks_lines; /* it has deleted files that its deferred events needed */
    bool is_behind;
    struct tracker_log known;
};

/* A zeroed struct has none. It owns all that it points to. */
struct targets {
    struct target *items;
    size_t count, capacity;
    struct trace_names watched; /* the groups of the watchers that are left out */
    struct arena arena;
};

void targets_find(struct targets *t, const struct store *store, int64_t now_ms);
void targets_release(struct targets *t);
#define LOCAL_TARGETS [[gnu::cleanup(targets_release)]] struct targets

/* Returns the tracker of the journal with this number, or NULL. */
const struct target *targets_of_journal(const struct targets *t, size_t number);

/* Adds a copy of a target. */
void targets_add(struct targets *t, const struct target *target);

/* Keeps only the trackers of these groups. */
void targets_keep(struct targets *t, const struct trace_names *groups);

/* True if they have all partitions of their groups, or pass actions on to those who have. */
bool targets_reach_all_partitions(const struct targets *t);

/* Adds each of their groups once. */
void targets_find_groups(const struct targets *t, struct trace_names *groups);

/* For an action about whole trackers: adds the groups that `services` names, or else the only one.
 * Returns 0, or -1 with ERR_USAGE if that is not clear, and with ERR_IN_USE if there is none. */
int targets_choose_groups(const struct targets *t, struct selection_values services,
                          struct trace_names *groups, struct err *e);

bool targets_run(const struct targets *t); /* at least one of them */

/* Call it before any of them hears of an action. Returns 0, or -1 with `e` if a file of actions
 * cannot be written. */
int targets_check_files(const struct targets *t, struct err *e);

/* True if their logs say that all of them obey the rule for a whole order, or pass it on. Stopped
 * ones count only if none runs. */
bool targets_give_up_orders(const struct targets *t);

/* Returns when the pause of a running tracker ends, or 0 if none is paused. */
int64_t targets_paused_until(const struct targets *t, int64_t now_ms);

bool targets_have_role(const struct targets *t, enum relay_role role);

/* Returns the time of the newest line for one of them that shares its actions, or 0. */
int64_t targets_newest_shared_ms(const struct targets *t);

/* Appends the warning for a redrive that relies on these journals alone to find outdated events. */
void targets_warn_of_outdated(const struct targets *t, struct strbuf *out);

/* Appends a warning for each group of which other trackers have partitions. */
void targets_warn_of_partitions(const struct targets *t, struct strbuf *out);

/* Appends a warning if Kafka may have events of an order that are in no journal yet. */
void targets_warn_of_unread(const struct targets *t, int64_t now_ms, struct strbuf *out);

/* True if a watcher is stopped or behind, so that its trackers may try events that it lacks. */
bool targets_have_stale_watcher(const struct targets *t);

/* True if one of them may have deferred events that are no longer in its journal. */
bool targets_lack_lines(const struct targets *t);

/* Appends a warning if so. */
void targets_warn_of_deleted(const struct targets *t, struct strbuf *out);
