#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "monitor/orders/refused.h"
#include "monitor/orders/search_keys.h"
#include "monitor/orders/similar_ids.h"
#include "monitor/orders/story.h"
#include "monitor/read/journal_files.h"
#include "monitor/read/trackers.h"

/* Searches all files of the journals for the lines about one order, or for the orders that were
 * refused. A journal may have gigabytes, so the bytes are searched for a part of the id, and only
 * lines that have it are parsed. If the trackers have a guide, most of the bytes are not even read:
 * the search says which keys it wants, and gets the parts of the files that have them. */

struct order_search {
    struct story story;         /* what was found so far */
    struct story customer;      /* the orders with this id as customer, or in a field */
    struct refused *refused;    /* instead of both: those of the trackers' inbox; or NULL */
    struct similar_ids similar; /* what may be meant, if nothing was found */
    struct err error; /* the files could not be opened again, so the result is not whole */
    /* If only one id is similar, its story is searched for. The text says that it is another id. */
    int width; /* of the screen that shows order_search_text; 0: any */
    bool takes_similar;
    /* With `refused`. The first may skip successes, the second leaves out what is outdated. */
    bool wants_only_refusals, wants_only_open;

    /* Private. */
    const struct trackers *trackers;
    struct journal_files files;
    struct search_keys keys;       /* of this pass */
    struct search_keys later_keys; /* with `refused`: of the second pass */
    char typed[ORDER_ID_SIZE]; /* what was asked for, if the story is of a similar id; else "" */
    uint64_t unread, unread_in_pass; /* lines that could not be parsed; not all are tried */
    int passes;                      /* through the files, that have ended */
    int64_t closes_since_ms;         /* with `wants_only_open`: no older line can close a refusal */
    size_t numbered;                 /* one more than the file whose tracker is `number` */
    int number;
    char *needle;
    size_t needle_len;
};

/* Begins the search in the monitor's journals: for what happened to the order `id` since a time (0:
 * ever), or with NULL for those that were refused. Returns 0 or -1; release `s` in any case. */
int order_search_begin(struct order_search *s, const struct trackers *t, const char *id,
                       int64_t since_ms, struct err *e);
void order_search_release(struct order_search *s);

/* Searches for 20 ms. Returns true when more remains. A file that cannot be read is noted
 * in `files.problems`, and the search continues with the next one. */
bool order_search_turn(struct order_search *s);

/* Takes a new line of a journal, `self` is a search: for the sink of the trackers. So the story
 * goes on after the search has ended. */
void order_search_line(void *self, const struct tail_line *line);

/* How much was searched, in percent: 100 only at the end. */
int order_search_percent(const struct order_search *s);

/* Appends what was found so far, for people. */
void order_search_text(struct order_search *s, struct strbuf *out);

/* Appends the same as a JSON object, if nothing was found but perhaps similar ids. */
void order_search_object(struct order_search *s, struct strbuf *out);

/* Searches to the end, or until the program is asked to stop. JSON has no orders of a customer, so
 * with `as_json` these are not completed. */
void order_search_finish(struct order_search *s, bool as_json);

/* --order: prints story and customer as text, or one of them as JSON. --refused, with `id` NULL:
 * prints the refused orders. Returns the exit status, which is 1 if a file was left out, or -1 with
 * `e`, also when there is no such order. */
int order_search_print(struct order_search *s, const char *id, bool as_json, struct err *e);
