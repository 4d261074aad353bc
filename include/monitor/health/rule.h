#pragma once

#include "base/array.h"
#include "base/strbuf.h"
#include "monitor/health/problem.h"
#include "monitor/health/quote.h"
#include "monitor/health/stake.h"

/* A rule of the verdict. Each has a file in rules/, which first judges and then words:
 *
 *   figures --judge--> problem --word--> alarm --> verdict, screen, reports
 *                      \--split--> problems --word, name--> page, chat
 *
 * To add an alarm, give a rule a new kind of problem, and a case in its `word`. A new rule also
 * needs a constant in figures.h, a row in rules/table.c and a heading in docs/reference/alarms.md.
 * Pure. */

/* The texts of a problem, for people who do not know the program. They are put together as in
 * "WHAT since 14:05, 12 orders wait: CAUSE; REMEDY". The page shows times in the reader's time
 * zone, and its banner has no commands. So no text has a time of day, and only
 * the remedy has commands. A chat gets the texts as they are, so an error belongs in `quote`. */
struct problem_words {
    struct strbuf what, cause, remedy;
    struct quote quote; /* of `cause` */
    /* If the words sum up several problems, when the first began, and their orders; else 0.
     * Programs still get the times and the count of the one that was judged. */
    int64_t sum_since_ms, sum_count;
    struct chat_wording chat;
    struct strbuf chat_redrive; /* a command without any text of an order */
    /* The screen names no shell command. It has the keys that list the orders, if there are any,
     * and `screen_remedy` instead of a remedy with a command. Both may be NULL. */
    const char *keys, *screen_remedy;
    struct strbuf banner_remedy; /* for the web UI; if empty, it gets the screen's remedy */
    bool is_command_in_guide;    /* the screen names the rule's entry in the manual instead */
    const char *list;            /* the page's address of its orders, if only the kind knows it */
    const char *service;         /* of a trace; or NULL */
    const void *about; /* what the words share with exactly one part of the rule; or NULL */
    uint64_t fault;    /* fault_of_error, if an error explains the outage; else 0 */
    bool is_plain;     /* `what` is the whole text */
};

/* The keys of the screen that list orders: see monitor/screen/ui.c. */
#define KEYS_OF_ONLY_CAUSE     "[x], then [Enter], lists them"
#define KEYS_OF_CAUSE          "[x], then [Enter] on a cause, lists them"
#define KEYS_OF_LATEST_REFUSED "[f] lists the latest refusals"
#define KEYS_OF_OVERDUE        "[u] lists them"
#define KEYS_OF_UNCONFIRMED    "[U] lists them"
#define KEYS_OF_SERVICE        "[s], then [Enter] on the service, lists the orders"
#define KEYS_OF_INCIDENT       "[i], then [Enter] on the incident, lists the orders"

/* How the page and the chat know a problem: see struct alarm. */
struct problem_names {
    struct strbuf key, name, end, list; /* a chat gets all but the key */
    struct quote filter;                /* of `list`: it selects by the words of an error */
};

/* The page and the chat name so many problems of a rule, and one more for all the others. */
#define PROBLEMS_LISTED 20

/* The single problems behind the one that a rule gives the verdict: each stuck service, although
 * the verdict names only the worst. These do not count again. */
struct problem_parts {
    ARRAY(struct problem) present; /* the worst first */
    ARRAY(struct problem) hidden;  /* these are not known now, but may go on */
    ARRAY(struct problem) quiet;   /* worth a line on the page, but no message */
    bool is_blind;                 /* any problem that is missing may go on */
};

struct health_rule {
    const char *name;
    const char *subject; /* of any of its alarms, for the chat: "orders are delayed"; or NULL */
    const char *end;     /* says that things work again: "Orders are handled in time again" */
    struct problem (*judge)(const struct figures *f);
    void (*word)(const struct figures *f, const struct problem *p, struct problem_words *out);

    /* Both or none. They come after the verdict, so the figures have their health. */
    void (*split)(const struct figures *f, struct problem_parts *out);
    void (*name_part)(const struct problem *p, struct problem_names *out);

    /* What a problem, or one of these parts, costs the shop; may be NULL. Only a message asks for
     * it. */
    void (*weigh)(const struct figures *f, const struct problem *p, struct stake *out);
};

extern const struct health_rule *const health_rules[HEALTH_RULES];

/* The page's addresses of lists: see monitor/page/address.js and record/filters/filter_table.c. */
#define LIST_OF_REFUSED     "?refused"
#define LIST_OF_OVERDUE     "?orders&overdue"
#define LIST_OF_RETRYING    "?orders&retrying"
#define LIST_OF_ROUTES      "?routes"
#define LIST_OF_UNCONFIRMED "?" /* the overview */
void problem_names_add_filter(struct problem_names *names, const char *name, const char *value);
