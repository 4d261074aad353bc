#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/clock.h"
#include "base/err.h"
#include "history/answers.h"
#include "history/files/digest.h"
#include "history/files/file_line.h"
#include "history/search/search.h"
#include "history/sql_result.h"
#include "record/earlier/lost_rule.h"

/* The store: all that the journals say about orders, in one SQLite file. Reports, screen, page and
 * redrive all ask here. It is a cache. Every answer follows from the journal files, the dismissals
 * and the settings, so the file may be deleted at any time. docs/reference/internals.md describes
 * it. */

/* All pointers are borrowed. */
struct store_options {
    const char *folder;         /* monitor.index_folder */
    int64_t max_mb;             /* monitor.index_max_mb */
    const char *const *sources; /* the paths or patterns of the journals, as they were given */
    int source_count;
    const char *final_statuses;         /* of order.*; not NULL */
    const char *done, *failed;          /* of order.*; may be NULL */
    const struct trace_settings *trace; /* may be NULL */
    const struct field_list *fields;    /* not NULL */
    struct wait_rules waits;
    bool ignores_incidents; /* there are no silences and no failures then */
    int64_t since_ms;       /* leave out older lines and refusals, in a temporary store; 0: none */
    const struct clock *clock;
};

struct store;

/* Never NULL. It opens nothing before the first update. */
struct store *store_new(const struct store_options *options);
void store_free(struct store *s);

/* Names a journal, and its consumer group or "". Call it again when the group becomes known. The
 * journals are numbered from 0 as they are named. */
void store_name_journal(struct store *s, const char *path, const char *group);

/* Names the log of a journal that has been named, or "-". It can explain offsets without lines. */
void store_name_log(struct store *s, const char *journal, const char *log);
size_t store_journal_count(const struct store *s);
const char *store_journal_path(const struct store *s, size_t number);
const char *store_journal_log(const struct store *s, size_t number); /* NULL: it has none */

/* Both are about tracker.actions_topic, as of the last update. A tracker with that setting does not
 * learn what becomes of an order after its partition has moved, nor what people have dismissed. So
 * the first is true if one of them is here without its watcher. */
bool store_lacks_watcher(const struct store *s);
bool store_has_watcher(const struct store *s, const char *group);

/* True if a new watcher is among the journals that has not got all earlier actions yet. */
bool store_lacks_actions(const struct store *s);

/* Returns 0, or -1 with ERR_IN_USE if the store lacks a watcher. */
int store_check_watcher(const struct store *s, struct err *e);

/* The facts and refusals of a story have the row of their journal. Returns its number. */
int store_journal_of_row(const struct store *s, int row);

/* Whoever else needs the lines of the journals need not read them again. The listener gets each
 * whole line that the store reads from now on, with `parsed` NULL if it is no journal line. The
 * digests have those that it has read before. */
struct store_listener {
    void (*line)(void *self, const struct stat *file, struct file_line *line,
                 const struct journal_line *parsed);
    void *self;
};
void store_set_listener(struct store *s, struct store_listener listener);
struct digest_source store_digest_source(struct store *s);

/* Continues in a temporary store that has no rotated file, and only the end of a large journal; or
 * with false returns to the whole history. */
void store_skip_history(struct store *s, bool skips);

/* Returns a number that changes when a journal grows or is replaced. */
uint64_t store_signature(const struct store *s);

/* Reads what is new in the journals for about so long. Returns true if more remains. If the file
 * of the store is damaged, it begins again; if that cannot be written, it takes a temporary one. */
bool store_update(struct store *s, int64_t slice_ms);

/* True if the store is less than a second old, and lacks few lines. An update writes dozens of
 * pages even for one line, so a program that runs for weeks skips it then, unless somebody asks a
 * question. */
bool store_may_rest(const struct store *s);

/* Makes the next update look at all files, even if the journals seem to be unchanged, and the next
 * store_take sum up again. */
void store_look_again(struct store *s);

/* Reads the whole file of the store. Returns false if it is damaged; the next update then builds it
 * again. store_check_daily does the same once a day, without waiting: call it after each update. */
bool store_check(struct store *s);
void store_check_daily(struct store *s);

struct store_status {
    struct completeness
        completeness; /* as it is now; the answers have that of the last store_take */
    struct holes holes;
    int64_t cut_ms; /* the latest journal_files_cut_ms of the journals */

    bool is_waiting;    /* another program is writing into the store */
    const char *path;   /* NULL if the store is temporary */
    char warning[700];  /* why it is temporary although it should not be; or "" */
    bool lacks_room;    /* that is the reason */
    bool is_outgrown;   /* it has met monitor.index_max_mb, and has not been complete since */
    struct err failure; /* why there is no store at all, so that the answers are empty */

    struct err journals;   /* why a journal cannot be opened */
    struct err dismissals; /* why some dismissals are missing */
    struct err actions;    /* likewise for the other actions */
    struct lost_rules lost_rules;
    int64_t bad_lines;
};
const struct store_status *store_status(const struct store *s);

/* True if a question has met an error, a file that has gone, or a store that another program has
 * begun to build again. Its answer may be wrong. Update, and ask again. */
bool store_must_recover(const struct store *s);

/* ---- Questions ----
 *
 * An answer is valid until its caller releases it, which must be before store_free. No other
 * question, no update and no other program ends it earlier, and it keeps no transaction open. */

enum store_scope {
    STORE_NO_REFUSALS,     /* the inbox stays empty */
    STORE_RECENT_REFUSALS, /* the open ones, and those of the last nine days */
    STORE_ALL_REFUSALS,
    STORE_WHOLE_REFUSALS, /* all, each with the order as it came */
};

/* This summary is the exception. It belongs to the store, and its address never changes.
 * store_take sums them up again;
 * `midnight_ms` is when the local day began. If that takes long, they may be a few seconds old. */
struct answers *store_answers(struct store *s);
void store_take(struct store *s, enum store_scope scope, int64_t now_ms, int64_t midnight_ms);

/* Call it after store_take. It gives the answers the silences and the failures of the last day,
 * which may be a few seconds old. Only a sample of the orders describes the ongoing ones. */
void store_take_incidents(struct store *s, struct known_until known_until);

/* Replaces store_take_incidents for a caller that needs only the functions below. */
void store_set_known_until(struct store *s, struct known_until known_until);

/* These two reach as far as the last horizon. The first finds the newest `max`
 * incidents that had not ended at `since_ms`, and describes them. The caller releases `out`. */
void store_find_incidents(struct store *s, int64_t since_ms, size_t max, struct incidents *out);
void store_chart(struct store *s, int days, struct traffic_chart *out);

/* Searches for an order or a customer, without the events before `since_ms`. The stories are judged
 * by the last store_take. The caller releases `out`. */
void store_search(struct store *s, const char *id, int64_t since_ms, struct search *out);

/* Finds only `orders`, and reads none of their lines. */
void store_search_order(struct store *s, const char *id, struct search *out);

/* Gives a search that has found no order a story without facts. People may act on an order that
 * still waits in Kafka, or whose lines are deleted. */
void store_search_add_unknown(struct store *s, struct search *found);

/* For questions, but never for actions: replaces each value of SELECT_ORDER that is no id, but the
 * number or a part of orders, by the ids of these. They are kept in `arena`. */
void store_find_ids(struct store *s, struct selection *selection, struct arena *arena);

/* Finds the refusals that the vague rows of --refusals mean: see file_rows.h. Returns 0, or -1 with
 * ERR_USAGE if a row fits several. */
int store_find_rows(struct store *s, const struct selection *selection, struct err *e);

/* The redrive that a monitor has started. It is noted while it runs, so that the next monitor can
 * say that it has stopped halfway. The store is the one place that each monitor may write to. */
struct noted_redrive {
    int64_t started_ms;
    int64_t records; /* that it was to send; 0: there is none */
};
void store_note_redrive(struct store *s, struct noted_redrive redrive);
struct noted_redrive store_noted_redrive(struct store *s);

/* Lists the refusals for which refusal_may_be_passed holds. The caller releases `out`. */
void store_list_maybe_passed(struct store *s, struct order_list *out);

/* Finds the deferred events without an outcome that the selection has: see
 * history/summary/deferred_events.h. It needs no store_take. Returns 0, or -1 with `e` if some may
 * be missing. The caller releases `out`, which begins zeroed, in any case. */
struct deferred_events;
int store_select_deferred(struct store *s, const struct selection *selection,
                          struct deferred_events *out, struct err *e);

/* Fills the list of history/failure_list.h, after store_take. Returns as above. */
struct failure_list;
int store_select_failures(struct store *s, struct failure_list *out, struct err *e);

/* Appends the paths of all files of the journals, with commas. */
void store_add_paths(const struct store *s, struct strbuf *out);

/* These are no answers, but the store's own lines. Each update may replace the lines. */
const struct actions *store_dismissals(const struct store *s);
const struct actions *store_actions(const struct store *s);

/* Runs a query of the user's on the views, after store_take. Returns 0, or -1 with `e`. The caller
 * releases `out`, which begins zeroed, in any case. */
int store_sql(struct store *s, const char *query, struct sql_result *out, struct err *e);
