#pragma once

#include "base/arena.h"
#include "story/refusal.h"
#include "text/money.h"

/* Groups failures by their cause. The inbox, the retrying orders and the list of failures all use
 * it, and give it each failure in the form of a refusal. Pure. Texts are not safe to print. */

/* The failures of one service that have the same key and the same response. The key is that of the
 * summary, or of the error if there is no summary, or the shape of similar causes. */
struct inbox_cause {
    const char *text;          /* for people: a word with digits that all refusals share is kept */
    const char *title;         /* if it says more than the text, else NULL: see inbox_title */
    const char *cause;         /* the key; it does not change while refusals come */
    const char *response;      /* for SELECT_RESPONSE, or NULL. A twin always has one. */
    const char *masked;        /* `text` for an alarm */
    bool is_private;           /* `cause` may quote an order */
    bool has_twin;             /* another cause differs only in a response that its text lacks */
    enum selection_key filter; /* which selects these refusals by `cause`; set by the inbox */
    bool is_shape;             /* `cause` is the shape of several causes */
    const char *service;       /* NULL: not known */
    const struct refusal **refusals; /* the latest first: the first one is the example */
    size_t open;                     /* their number, at least 1 */
    int64_t orders;                  /* an order may have several refused events */
    int64_t first_ms, latest_ms;
    struct money_sum value; /* each order counts once */
};

/* Returns `*cause_count` causes, the one with the latest failure first. They point into `failures`,
 * which is sorted again. */
struct inbox_cause *inbox_causes_of(const struct refusal **failures, size_t count,
                                    struct arena *arena, size_t *cause_count);

/* True if only its HTTP status, which the text lacks, tells the cause from another one. */
bool inbox_hides_status(const struct inbox_cause *c);

/* Sets the title, which takes longer than the grouping. */
void inbox_cause_find_title(struct inbox_cause *c, struct arena *arena);

/* For qsort, on pointers to refusals. The second has the latest of each order first. */
int inbox_latest_first(const void *left, const void *right);
int inbox_by_id(const void *left, const void *right);

/* True if a # in the text of the cause stands for something, and is not just part of the error. */
bool inbox_cause_varies(const struct inbox_cause *c);

/* What heads an entry in the inbox, on the screen and on the page: see culprit.h. It may quote an
 * order, so it is not for alarms. */
static inline const char *inbox_title(const struct inbox_cause *c)
{
    return c->title ? c->title : c->text;
}

/* As inbox_cause_varies, for the title. */
bool inbox_title_varies(const struct inbox_cause *c);

/* Returns CUT_MARK if the text of the cause is only its beginning, and otherwise "". */
const char *inbox_cut_mark(const struct inbox_cause *c);
