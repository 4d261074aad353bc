#pragma once

#include <stddef.h>

#include "config/args.h"
#include "history/store/store.h"
#include "monitor/follow/trackers.h"
#include "monitor/web/routes.h"

/* The table of questions: all that the monitor can be asked to do, on the command line or by a
 * route. The choice of a question, the check of its options, the help, the completions and the
 * routes all come from its row in question_table.c. */

struct monitor;
struct options;

/* What was asked, whether it came from the command line or from a route. */
struct request {
    struct selection selection;
    const char *operand; /* the ID of `order` or of an incident, or the QUERY of `sql` */
    size_t max_rows;
    int64_t since_ms; /* of --since, or of the argument `days`; 0: all history */
    int width;        /* of the terminal that gets a text; 0: any width */
    bool is_by_cause;
    bool is_from_route; /* nobody reads the remarks, and an empty list is no error */
};

struct reply {
    struct strbuf *body;
    struct strbuf remarks; /* whole lines for standard error */
};

/* Writes an answer in one form, after monitor_take. Returns 0, or -1 with `e`. */
typedef int writer_fn(struct monitor *m, const struct request *r, struct reply *out, struct err *e);

enum question_trait {
    /* It fails without these. */
    NEEDS_JOURNALS = 1 << 0, /* all of them; other questions only name one that is missing */
    NEEDS_DISMISSALS = 1 << 1,
    NEEDS_TRACE = 1 << 2,
    NEEDS_KEPT_STORE = 1 << 3,
    NEEDS_WATCHER = 1 << 12, /* if the trackers have one: see store_lacks_watcher */

    /* It answers, but the exit status is 1 if the history has a hole. */
    FAILS_WITH_HOLE = 1 << 4,
    FAILS_WITH_HOLE_OF_TRACKER = 1 << 5, /* but not for a trace */

    USES_WHOLE_STORE = 1 << 6, /* even with --since */
    IGNORES_LAG = 1 << 7,      /* what still waits in Kafka is not worth a remark */
    PRINTS_ORDERS = 1 << 8,    /* its JSON has each refused order as it came */
    IS_PLUGIN = 1 << 9,        /* its exit status is that of a Nagios plugin, even after an error */
    SHOWS_NO_VERDICT = 1 << 10, /* it needs no search for the last day's incidents */
    KEEPS_LINES = 1 << 13,      /* programs read its text, so a terminal gets the same lines */
    LISTS_OUTAGES = 1 << 14,    /* it reads the rotated logs, too */
    NEEDS_NO_STORE = 1 << 11,   /* its `act` is called before anything is read */
};

#define QUESTION_EXAMPLES 4

struct question {
    /* How people ask it. A row with neither name nor option has only a route. */
    const char *name;    /* as in `monitor refused` */
    const char *option;  /* as in `monitor --refused` */
    const char *operand; /* what the help calls the value that follows either; NULL: it has none */
    const char *help;    /* as in struct arg */
    struct arg_example examples[QUESTION_EXAMPLES];

    /* What it takes. Its writers say whether it takes --json and --csv. */
    const char *options; /* a list of names; an option that no row lists is for all */
    unsigned filters;    /* the filters for any of these: see enum filter_use */
    int (*check)(const struct options *o, struct err *e); /* further rules, or NULL */

    /* What it needs. */
    enum store_scope scope;
    unsigned traits;
    const char *without_journal; /* follows "FILE not found"; or NULL */

    /* How it answers. Most rows have only writers, and ask_run calls one of them. `act` changes
     * something in place of a writer. `run` replaces ask_run, and reads as much as `need` says. */
    writer_fn *text, *json, *csv;
    int (*act)(struct monitor *m, struct err *e);
    int (*run)(struct monitor *m, struct err *e);
    enum trackers_need need;

    struct web_route route;
};

/* The first row is the screen, which needs neither name nor option. */
extern const struct question questions[];
extern const size_t question_count;

#define EACH_QUESTION(q)                                                       \
    for (const struct question *q = questions; q < questions + question_count; \
         q++) // NOLINT(bugprone-macro-parentheses)

/* Return NULL if there is none. */
const struct question *question_named(const char *name);
const struct question *question_of_option(const char *option);
const struct question *question_of_request(const struct httpd_request *r);

/* True if the option is the question's own, or has an effect on it. */
bool question_takes(const struct question *q, const char *option);

/* True if every question takes the option, as with -c. */
bool question_is_common_option(const char *option);
