#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "actions/command.h"
#include "history/store/store.h"
#include "monitor/notify/delivery.h"
#include "monitor/screen/panel.h"
#include "options.h"

/* The state that screen, reports and HTTP server share. */
struct monitor {
    struct trackers trackers;
    struct field_list fields;
    struct invocation invocation; /* of the commands that it prints */
    struct store *store;
    enum store_scope scope;    /* of the refusals that are shown */
    struct flow_summary *flow; /* what is shown: the result of trackers_flow */
    struct figures figures;
    struct figures at_stop;
    struct figures_settings settings;
    struct verdict verdict;
    struct ui ui;
    struct view view; /* of the members above */
    const struct clock *clock;
    const struct config *cfg;
    const struct options *options;
    bool ascii;                   /* what the terminal can show; may be true without the option */
    int64_t started_ms;           /* monotonic */
    char story_id[ORDER_ID_SIZE]; /* of the order whose story the screen shows; or "" */
    int64_t story_due_ms;         /* monotonic: when to search for it again */
    int64_t measured_ms;          /* monotonic: for view.read_rate */
    int64_t measured_bytes;       /* read by then */
    struct delivery *delivery;    /* NULL: nobody gets messages */
    int64_t notified_ms;          /* monotonic: the delivery's last turn */
    bool is_behind;               /* new lines are waiting for the figures */
    bool has_warned;              /* about the store */
    bool has_screen;              /* so nothing may be printed */
};

static inline bool monitor_has_trait(const struct monitor *m, enum question_trait trait)
{
    return (m->options->question->traits & trait) != 0;
}

/* Reads what is new in the files for a moment, for the figures and for the store. Returns how many
 * milliseconds to wait before the next call. */
int monitor_poll(struct monitor *m);

/* The same for the store alone. Returns true if more remains. */
bool monitor_update_store(struct monitor *m, int64_t slice_ms);

/* Reads all that is in the files, and calls monitor_take. The store may remain incomplete after
 * `patience_ms`, unless that is 0. Returns false if a signal came. */
bool monitor_read_all(struct monitor *m, int64_t patience_ms);

/* --no-history: the same, with only the ends of the journals unless the store is ready in time. */
#define MONITOR_QUICK_MS 2000
bool monitor_read_quickly(struct monitor *m);

/* Names the holes in the history on standard error, except one that `failure` names. That may be
 * NULL. */
void monitor_report_holes(const struct monitor *m, const struct err *failure);

/* Computes the figures and the verdict from all lines read so far. */
void monitor_take(struct monitor *m);

/* monitor.notify_url, for the modes that run until they are stopped. monitor_begin_notify returns
 * 0, or -1 with `e` if the setting cannot be used; with a screen that is only a note. Call
 * monitor_notify in each turn of the loop. It may call monitor_take. */
int monitor_begin_notify(struct monitor *m, struct err *e);
void monitor_notify(struct monitor *m);

/* Returns the path of alarms.md, which the caller frees. Returns NULL if the file is not installed,
 * or if ALARMS_GUIDE leads to it from the current folder. */
char *guide_find(void);

/* Appends the screen as text, with the figures that monitor_take computed. */
void monitor_screen_text(const struct monitor *m, int width, int height, struct strbuf *out);

/* ---- The functions of the table of questions ---- */

/* These return the exit status, or -1 with `e`. ask_run answers once; it is the default. live_run
 * shows the screen until the user quits, and serve_run answers HTTP requests until a signal
 * comes. */
int ask_run(struct monitor *m, struct err *e);
int reports_run(struct monitor *m, struct err *e);
int live_run(struct monitor *m, struct err *e);
int serve_run(struct monitor *m, struct err *e);
int monitor_merge(struct monitor *m, struct err *e);
int monitor_test_message(struct monitor *m, struct err *e);

/* What ask_run returns, in silence, if `is_attempt` is set and no journal has the order. */
#define ASK_NO_ORDER (-2)

/* Calls the writer for the form that the options ask for, and prints its remarks. Returns 0, or -1
 * with `e`. */
int ask_write(struct monitor *m, struct strbuf *out, struct err *e);

/* Answer a route with the JSON writer of its question, which writes one object or JSON Lines. */
route_fn serve_object, serve_lines;

/* --dismiss and --reopen, after monitor_take with the whole inbox. Returns 0, or -1 with `e`. */
int dismiss_run(struct monitor *m, struct err *e);

/* --close, --unclose and a note on an order, after monitor_take. Returns 0, or -1 with `e`. */
int close_run(struct monitor *m, struct err *e);
