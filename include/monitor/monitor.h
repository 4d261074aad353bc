#pragma once

#include <stdint.h>

#include "actions/command.h"
#include "history/store/store.h"
#include "monitor/notify/delivery.h"
#include "monitor/screen/panel.h"
#include "monitor/follow/trackers.h"

struct options;

/* The state that screen, reports and HTTP server share. */
struct monitor {
    struct trackers trackers;
    struct field_list fields;
    struct invocation invocation; /* of the commands that it prints */
    struct strbuf last_words;     /* of a command, which follow all its other messages */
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
    const struct options *options; /* for the questions in cmd/monitor; no room can read them */
    bool needs_kept_store;         /* the caller reports a temporary store, as an error */
    bool shows_no_verdict;         /* so the last day's incidents need not be searched */
    bool ascii;                    /* what the terminal can show; may be true without the option */
    int64_t started_ms;            /* monotonic */
    char story_id[ORDER_ID_SIZE];  /* of the order whose story the screen shows; or "" */
    int64_t story_due_ms;          /* monotonic: when to search for it again */
    int64_t measured_ms;           /* monotonic: for view.read_rate */
    int64_t measured_bytes;        /* read by then */
    struct delivery *delivery;     /* NULL: nobody gets messages */
    int64_t notified_ms;           /* monotonic: the delivery's last turn */
    bool is_behind;                /* new lines are waiting for the figures */
    bool store_has_more;           /* the result of the last monitor_update_store */
    bool has_warned;               /* about the store */
    bool has_screen;               /* so nothing may be printed */
};

/* Reads what is new in the files for a moment, for the figures and for the store. Returns how many
 * milliseconds to wait before the next call. The store may remain up to a second behind. */
int monitor_poll(struct monitor *m);

/* Gives the store the lines that monitor_poll has left for later. Call it before you answer a
 * request or a key, or post a message. */
void monitor_catch_up(struct monitor *m);

/* Reads what is new for the store alone. Returns true if more remains. */
bool monitor_update_store(struct monitor *m, int64_t slice_ms);

/* Updates the store until it is done, or until this monotonic time. A long reading shows its
 * progress on a terminal. */
void monitor_read_store(struct monitor *m, int64_t until_ms);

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

/* Appends the screen as text, with the figures that monitor_take computed. */
void monitor_screen_text(const struct monitor *m, int width, int height, struct strbuf *out);

/* --merge and --test-message. They return the exit status, or -1 with `e`. */
int monitor_merge(struct monitor *m, struct err *e);
int monitor_test_message(struct monitor *m, struct err *e);
