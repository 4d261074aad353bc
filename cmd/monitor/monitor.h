#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "monitor/read/order_search.h"
#include "monitor/screen/panel.h"
#include "options.h"

/* The state that screen, reports and HTTP server share. */
struct monitor {
    struct trackers trackers;
    struct activity *activity; /* what is shown: the result of trackers_activity */
    struct figures figures;
    struct figures at_stop;
    struct figures_settings settings;
    struct verdict verdict;
    struct ui ui;
    struct view view; /* of the members above */
    const struct clock *clock;
    const struct config *cfg;
    const struct options *options;
    bool ascii;                 /* what the terminal can show; may be true without the option */
    int64_t started_ms;         /* monotonic */
    struct order_search search; /* for the story that the screen shows; zeroed when it is done */
    int64_t measured_ms;        /* monotonic: for view.read_rate */
    int64_t measured_bytes;     /* read by then */
};

/* Computes the figures and the verdict from all lines read so far. */
void monitor_take(struct monitor *m);

/* Appends the screen as text, with the figures that monitor_take computed. */
void monitor_screen_text(const struct monitor *m, int width, int height, struct strbuf *out);

/* Shows the screen, after term_open, until the user quits or a signal comes. Returns the status. */
int live_run(struct monitor *m);

/* --listen: serves /metrics and /health until a signal stops it, the normal way to stop a server;
 * and for people a page at /, with the JSON that its script asks for. The files of the page are in
 * cmd/monitor/page/ and become a part of the program. Orders are personal data, so each answer that
 * has some needs the key, whatever the address: other users, containers and proxies share the
 * loopback address. Returns 0, or -1 with `e`. */
int page_serve(struct monitor *m, const struct endpoint *at, struct err *e);

/* --merge: writes the lines of all journals and their rotated files to standard output: one
 * partition after the other, in offset order, each offset once, of several lines the newest. Lines
 * about gaps and skipped offsets are kept, those about rewinds are not. The offsets of a recreated
 * topic follow those of the old topic.
 *
 * Reports on standard error the offsets without a line, the offsets with several lines, and the
 * files that journal_files_add leaves out. Needs 64 bytes of memory per line, and room for the
 * unpacked content of compressed files (disk_temporary). Returns the exit status, which is 1 if a
 * file was left out, or -1 with `e`. */
int merge_run(const struct trackers *t, struct err *e);
