#pragma once

#include "actions/doubts.h"
#include "actions/still_retrying.h"
#include "config/args.h"
#include "config/config.h"
#include "producer/redrive/redrive_journal.h"
#include "record/lines/checkpoint.h"

/* The journals of a redrive, and the files beside them. It asks the monitor's store, so both
 * programs say the same. Open it, lock it unless the run is dry, and then read it. */

struct history;

/* `events` are the paths or patterns of the journals; without any, monitor.events_file counts. A
 * journal that is missing is no error: see history_problem. Both arguments are borrowed. */
struct history *history_open(const struct config *cfg, const struct arg_list *events);
void history_free(struct history *h);

/* Keeps other redrives of these journals out until `h` is freed. Returns false while one runs. */
bool history_lock(struct history *h);

/* Reads the journals, their rotated files and the actions. Returns 0, or -1 with `e` if the
 * dismissals cannot be read, or the journals lack a field of the selection. */
int history_read(struct history *h, const struct selection *selection, struct err *e);

/* Returns 0 if the sends can be recorded, or -1 with `e`: ERR_USAGE if there is no journal. A dry
 * run creates no file. */
int history_check_actions(const struct history *h, bool is_dry, struct err *e);

/* The result is valid until `h` is freed. */
struct redrive_journal history_journal(struct history *h, bool can_record);

/* Returns the path of the first journal. */
const char *history_path(const struct history *h);

/* False if a file of the journal is missing, which may have the later events of any order. */
bool history_is_whole(const struct history *h);

/* Says why the journal may know nothing of a dead letter. */
const char *history_problem(const struct history *h);

/* Adds the services, and whether the tracker is stopped or behind. A missing journal is stale. */
void history_add_facts(const struct history *h, struct doubt_facts *out);

/* Appends what refund_advice_warn_of_lost does. */
void history_warn_of_lost_rules(const struct history *h, const struct invocation *i,
                                struct strbuf *out);

/* Appends what still_retrying_write does, or nothing without a journal. */
void history_write_retrying(struct history *h, const struct still_retrying *action,
                            struct strbuf *out);

/* True if a journal has the record of this order at this place. */
bool history_has_record(struct history *h, const char *id, struct record_place place);

/* True if the send is known to repeat an event that was first written after the refused one. */
bool history_is_later_send(struct history *h, const struct action *send,
                           const struct sequence *refused);

/* True if a later event of the refusal's order is deferred, but is not retrying. */
bool history_has_later_pending(struct history *h, const struct refusal *r,
                               const struct sequence *refused);

/* Sets `next` of each partition in a zeroed checkpoint, as far as any of the journals has come. */
void history_read_checkpoints(const struct history *h, struct checkpoint *out);

/* Adds to `out` the dead letter and retry topics that a running trace has taken up, and that the
 * settings lack. */
void history_add_topics(const struct history *h, struct trace_settings *out);

/* True if the group has tracker.actions_topic, but its watcher's journal is not among these. */
bool history_lacks_watcher(const struct history *h);

/* Appends a warning about --skip-outdated if other trackers have partitions of the group. */
void history_warn_of_partitions(const struct history *h, struct strbuf *out);
