#pragma once

#include <stdint.h>

#include "record/lines/journal_line_write.h"
#include "tracker/consume/report/failure_news.h"
#include "tracker/view/view.h"

/* Shows the orders on the terminal: a block of lines for each order, or one line with counters per
 * second if there are many orders. Never waits for a reader (base/outlet.h). Begins zeroed,
 * but for the first four members. */
struct console {
    struct view *view;                      /* shows all but the processed orders; may be NULL */
    int fd;                                 /* -1: nowhere */
    bool is_terminal;                       /* and not a pipe or a file */
    const char *command_log;                /* tracker.log_file if the handler is a command */
    int64_t second;                         /* the current one of the wall clock */
    int64_t in_second;                      /* orders in it */
    bool was_busy;                          /* the second before had too many orders for blocks */
    int64_t outcomes[RECORD_OUTCOME_COUNT]; /* since the start */
    int64_t unconfirmed;                    /* of the processed ones */
    struct failure_news failures, warnings, command_events;
};

/* Shows or counts one settled record: `observe` of struct consume_ports. */
void console_settled(void *console, const struct record_line *r);

/* Without a view: writes a line on standard error if an order that is tried again has a new kind of
 * failure. Scripts may read a pipe or a file, so only a terminal also shows or counts the order. */
void console_failed(struct console *c, const struct seen_attempt *f);

/* Shows the entries of a command's log that say why its orders get no answer. This is only for a
 * terminal without a view. */
void console_command_event(struct console *c, const struct log_entry *entry);

/* Writes the line with counters if a second is over. To be called in each turn. */
void console_tick(struct console *c, int64_t wall_ms);

/* Writes a line on standard error, after the name of the program. */
[[gnu::format(printf, 2, 3)]] void console_warn(struct console *c, const char *fmt, ...);

/* Writes one line. */
[[gnu::format(printf, 2, 3)]] void console_say(struct console *c, const char *fmt, ...);
