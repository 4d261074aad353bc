#pragma once

#include <stdint.h>

#include "history/search/search.h"
#include "monitor/health/figures.h"
#include "text/format.h"

/* A list that a key has opened, and that covers the screen until Escape. It asks the store what the
 * page asks: a selection and a sort. It owns the rows of the last answer, so a key is always about
 * the row that is on the screen. Pure. */

enum worklist_kind { WORKLIST_ORDERS, WORKLIST_REFUSALS, WORKLIST_SEARCH, WORKLIST_INCIDENTS };

#define WORKLIST_FILTER_MAX 64

struct worklist {
    struct worklist *parent; /* to which Escape leads; NULL: to the tables */
    enum worklist_kind kind;
    const char *subject; /* what the list is about, or the text of a search; not safe to print */
    const char *hint;    /* a line for the remarks, or NULL */
    struct list_spec spec;
    int sort_step; /* how often the sort was changed */

    struct order_list orders; /* or refusals */

    /* Only a list of refusals has a filter. `orders` then has the rows with that text. */
    char filter[WORKLIST_FILTER_MAX];
    ARRAY(struct list_row) unfiltered; /* all rows, whose texts belong to `orders` */
    bool was_narrowed;                 /* so a mark may be in any row, however long the list is */

    struct incidents incidents;
    struct strbuf remarks; /* lines, such as what the orders have in common */
    int cursor;
    int goal;                /* the row to which a key has led before it was fetched; 0: none */
    struct hash_table marks; /* from a refusal_key to a bool */
    size_t mark_count;
    bool marks_all; /* when the next rows are taken */
    int64_t due_ms; /* monotonic: when to ask again; 0: before the next key or picture */

    struct arena arena;
};

/* Copies the subject and the selection, which may be NULL. */
struct worklist *worklist_new(enum worklist_kind kind, const char *subject,
                              const struct selection *selection);

/* Frees the list, and returns its parent. */
struct worklist *worklist_close(struct worklist *w);

/* The lists behind a row, with the filters of the page's links. An incident may have none. */
struct worklist *worklist_of_status(const struct status_summary *status);
struct worklist *worklist_of_cause(const struct inbox_cause *cause);
struct worklist *worklist_of_retrying(const struct retrying_cause *cause);
struct worklist *worklist_of_service(const struct service *service);
struct worklist *worklist_of_incident(const struct incident *incident);

/* The lists that alarms and notes name. */
struct worklist *worklist_of_overdue(void);
struct worklist *worklist_of_unconfirmed(void);

/* Says which list the filters of a command line ask for. Returns false if they fit none. */
bool worklist_kind_of(const struct selection *selection, enum worklist_kind *kind);

/* Each replaces the rows, and keeps the cursor on its row. The last one empties `all`. */
void worklist_take(struct worklist *w, const struct answers *answers);
void worklist_take_search(struct worklist *w, const struct search *found,
                          int (*offset_at)(int64_t ms));
void worklist_take_incidents(struct worklist *w, struct incidents *all);

int worklist_count(const struct worklist *w);
void worklist_move(struct worklist *w, int step);

/* Chooses the next sort. worklist_sort_name returns "by value", or "" if the list has no sort. */
void worklist_sort(struct worklist *w);
const char *worklist_sort_name(const struct worklist *w);

/* Shows only the refusals with this text in their id, state, event, service, record or error. With
 * "", it shows all again. */
void worklist_narrow(struct worklist *w, const char *text);

/* The state of a refusal as its row says it, such as "refused again, outdated". */
struct text_buffer worklist_state(const struct refusal *r);

/* Only open refusals can be marked. A mark follows its row, also while the filter hides that, and
 * ends when the refusal is closed or fails again. worklist_mark changes the cursor's row, and moves
 * on. worklist_mark_all marks all that the list shows now, or none of them if some are marked. */
void worklist_mark(struct worklist *w);
void worklist_mark_all(struct worklist *w);
void worklist_unmark(struct worklist *w);
bool worklist_is_marked(const struct worklist *w, const struct list_row *row);
size_t worklist_count_hidden_marks(const struct worklist *w);

/* Adds the keys of the marked refusals to a set, or without marks that of the cursor's row. */
void worklist_add_chosen(const struct worklist *w, struct hash_table *keys);

/* What is under the cursor; NULL if the list is empty, or of the other kind. */
const struct list_row *worklist_row(const struct worklist *w);
const struct incident *worklist_incident(const struct worklist *w);

/* The refusal under the cursor if it has no order id, and so no story; otherwise NULL. */
const struct refusal *worklist_refusal_without_id(const struct worklist *w);

/* Appends a text for the clipboard: the id under the cursor, or else the lines below the rows. */
void worklist_copy(const struct worklist *w, const struct figures *f, struct strbuf *out);

/* Appends the lines below the rows: the remarks, or all about the chosen incident. */
void worklist_describe(const struct worklist *w, const struct figures *f, struct strbuf *out);
