#pragma once

#include "actions/order_action.h"
#include "monitor/monitor.h"
#include "options.h"

/* Runs the question that the options have chosen: opens the journals and the store, and calls the
 * function of the question. Returns what that returns. */
int run_question(const struct config *cfg, const struct options *o, struct err *e);

static inline bool monitor_has_trait(const struct monitor *m, enum question_trait trait)
{
    return (m->options->question->traits & trait) != 0;
}

/* Returns the path of alarms.md, which the caller frees. Returns NULL if the file is not installed,
 * or if ALARMS_GUIDE leads to it from the current folder. */
char *guide_find(void);

/* ---- The functions of the table of questions ---- */

/* These return the exit status, or -1 with `e`. ask_run answers once; it is the default. live_run
 * shows the screen until the user quits, and serve_run answers HTTP requests until a signal
 * comes. */
int ask_run(struct monitor *m, struct err *e);
int reports_run(struct monitor *m, struct err *e);
int live_run(struct monitor *m, struct err *e);
int serve_run(struct monitor *m, struct err *e);

/* What ask_run returns, in silence, if `is_attempt` is set and no journal has the order. */
#define ASK_NO_ORDER (-2)

/* Calls the writer for the form that the options ask for, and prints its remarks. Returns 0, or -1
 * with `e`. */
int ask_write(struct monitor *m, struct strbuf *out, struct err *e);

/* Answer a route with the JSON writer of its question, which writes one object or JSON Lines. */
route_fn serve_object, serve_lines;

/* --dismiss and --reopen, after monitor_take with the whole inbox. Returns 0, or -1 with `e`. */
int dismiss_run(struct monitor *m, struct err *e);
int dismiss_deleted_run(struct monitor *m, struct err *e);

/* --close, --unclose and a note on an order; and --refund. Call them after monitor_take. They
 * return the exit status, or -1 with `e`. */
int close_run(struct monitor *m, struct err *e);
int refund_run(struct monitor *m, struct err *e);

/* The two steps of both. The first changes nothing. They return 0, or -1 with `e`. */
int close_prepare(struct order_action *a, struct selection_values ids, struct err *e);
int close_carry_out(struct order_action *a, struct plan_preview *preview,
                    struct plan_result *result, struct err *e);

/* These return the exit status, or -1 with `e`. The first is for --give-up and --retry-now, after
 * monitor_take. The second is for --pause and --resume, and does not open the store. */
int on_call_events_run(struct monitor *m, struct err *e);
int on_call_pause_run(struct monitor *m, struct err *e);

/* Waits until the reply is final. Returns 0, or the exit status for a signal that came first. */
int on_call_await(const struct monitor *m, struct tracker_reply *reply);

/* Prints each of the lines as a remark on standard error. */
void on_call_warn(const struct strbuf *lines);
