#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/strbuf.h"
#include "monitor/orders/order_table.h"
#include "monitor/orders/refusal.h"
#include "monitor/orders/refused.h"
#include "monitor/orders/services.h"
#include "record/dismissal.h"

/* The inbox: the refusals that nobody has dealt with, by service and cause. A refusal is open until
 * its record or a later event with the same order and status is processed, or until somebody
 * dismisses it. Alarms, reports, screen, page and redrive all ask here.
 *
 *   lines of a tracker or a watcher   refused.h          \
 *   the services of a trace           trace_refusals.h    > inbox_take --> struct inbox_summary
 *   the file of dismissals            dismissal.h        /
 *
 * Pure. Texts are not safe to print. */

struct inbox_value {
    const char *currency; /* may be "" */
    double total;         /* each order counts once */
};

/* The open refusals of one service that have the same cause. */
struct inbox_cause {
    const char *text;    /* for people: a word with digits that all refusals share is kept */
    const char *cause;   /* as cause_make writes it; it does not change while refusals come */
    const char *service; /* NULL: not known */
    const struct refusal **refusals; /* the latest first: the first one is the example */
    size_t open;                     /* their number, at least 1 */
    int64_t orders;                  /* an order may have several refused events */
    int64_t first_ms, latest_ms;
    const struct inbox_value *values; /* one for each currency; none if no total is known */
    size_t value_count;
};

struct inbox_summary {
    int64_t open, dismissed;
    int64_t oldest_ms; /* the first failure of the oldest open refusal; 0: none is open */
    bool is_complete;  /* false while older lines are being read: the numbers may still change */
    bool is_cut;       /* there was no room for the oldest refusals: see monitor.max_orders */
    bool is_trace;
    bool has_several_services;        /* among the causes */
    const char *problem;              /* why dismissals are missing; "" if none are */
    const struct inbox_cause *causes; /* the one with the latest refusal first */
    size_t cause_count;
    const struct refusal **refusals; /* also the closed ones, the latest first */
    size_t refusal_count;

    /* Private. */
    const struct refusal **by_id; /* the open ones */
    const char *folder, *options; /* of the commands; may be NULL */
};

struct inbox;

struct inbox *inbox_new(void);
void inbox_free(struct inbox *box);

/* From now on, the inbox keeps one refusal for every five of so many orders, as a trace does. */
void inbox_limit(struct inbox *box, int64_t max_orders);

/* From now on, the commands have this option, such as the -c with which the monitor was started. */
void inbox_add_option(struct inbox *box, const char *name, const char *value);

/* Takes the name by which the monitor was started. After ./bin/monitor, as in a checkout, the
 * commands begin with ./bin/ too. An installed program has no path or an absolute one, and then the
 * commands have none. */
void inbox_set_invocation(struct inbox *box, const char *name);

/* The two parts that the caller fills. They belong to the inbox. */
struct refused *inbox_lines(struct inbox *box);
struct dismissals *inbox_dismissals(struct inbox *box);

/* Says whether all lines were given; at first they count as given. */
void inbox_set_complete(struct inbox *box, bool is_complete);

/* Says why dismissals are missing; "" if none are. */
void inbox_set_problem(struct inbox *box, const char *problem);

/* Sums up all refusals. `services` and `orders` may be NULL; those of a trace must have been taken.
 * The result belongs to the inbox, and is valid until the next call, line or dismissal. Of very
 * many refusals it may be a few seconds old. */
const struct inbox_summary *inbox_take(struct inbox *box, const struct services *services,
                                       const struct order_table *orders, int64_t now_ms);

/* The result of the last inbox_take. Its address never changes. */
const struct inbox_summary *inbox_last(const struct inbox *box);

/* True if a # in the text of the cause stands for something, and is not just part of the error. */
bool inbox_cause_varies(const struct inbox_cause *c);

/* Returns the latest open refusal of an order, or NULL. */
const struct refusal *inbox_find_order(const struct inbox_summary *s, const char *id);

/* Returns how many orders were refused since a time, in the journal with this number or with -1 in
 * all. `unprocessed` gets those of them with a refusal that is open or dismissed. */
int64_t inbox_count_orders(const struct inbox_summary *s, int64_t since_ms, int journal,
                           int64_t *unprocessed);

/* Appends a program with the folder and the options of all commands, and then `arguments`. */
void inbox_add_command(const struct inbox_summary *s, const char *program, const char *arguments,
                       struct strbuf *out);

/* Append the commands for a cause, quoted for a shell and safe to print:
 *
 *     producer --redrive --cause 'unknown product LAMP-9' --skip-outdated
 *     monitor --dismiss --cause 'unknown product LAMP-9'
 *
 * The first returns false and appends nothing if no refusal of the cause has a dead letter. */
bool inbox_add_redrive(const struct inbox_summary *s, const struct inbox_cause *c,
                       struct strbuf *out);
void inbox_add_dismiss(const struct inbox_summary *s, const struct inbox_cause *c,
                       struct strbuf *out);
