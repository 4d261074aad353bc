#pragma once

#include "base/arena.h"
#include "base/strbuf.h"
#include "record/lines/journal_line.h"

/* The text of a cause has # for the values of orders. If all its failures have the same value
 * there, that value is the culprit, and the title for people names it:
 *
 *     currency # is not configured     currency CHF is not configured
 *
 * What fewer than three customers share may be personal, so it stays hidden. Nothing is selected or
 * stored by a title. Pure. */

#define CULPRIT_CUSTOMERS_MIN 3
#define CULPRIT_VALUES_MAX    8  /* a further # stays */
#define CULPRIT_VALUE_SIZE    81 /* so does one for a longer value */

/* One failure. Its texts must last until culprit_finish. */
struct culprit_sample {
    const char *quote; /* where the values are: the error if it has a summary, else the wording */
    bool is_answer;    /* `quote` is such an error, which has the beginning of a body */
};

/* The text of each #; "" if it is not known. */
struct culprit_values {
    char of[CULPRIT_VALUES_MAX][CULPRIT_VALUE_SIZE];
};

/* Set `text` in a zeroed struct. */
struct culprit {
    const char *text;
    const char *last_quote;
    struct culprit_values shared;
    char customers[CULPRIT_CUSTOMERS_MIN][ORDER_ID_SIZE];
    int customer_count;
    struct arena arena;
};

/* Returns false once no value is shared, so that the other failures need not be added. */
bool culprit_add(struct culprit *c, struct culprit_sample sample);

/* Counts the customer of a failure, which may be NULL. */
void culprit_add_customer(struct culprit *c, const char *customer);

static inline bool culprit_needs_customers(const struct culprit *c)
{
    return c->customer_count < CULPRIT_CUSTOMERS_MIN;
}

/* Releases `c`. Returns the title, which is in `arena`, or NULL if it would equal the text. */
const char *culprit_finish(struct culprit *c, struct arena *arena);

/* Appends the summary of one failure with the values that its error has. `error` may be NULL. The
 * result may be personal, so it is only for a reader who may see that order. */
void culprit_unmask(const char *summary, const char *error, struct strbuf *out);

/* The same for the example of a cause. If a value cannot be found, it appends the error itself. */
void culprit_add_example(const char *summary, const char *error, struct strbuf *out);

/* Appends ": " and that example, unless it would only repeat the title. */
void culprit_add_other_example(const char *title, const char *summary, const char *error,
                               struct strbuf *out);

/* Appends `lead` and that example, safe to print, but only if it explains a # in the title. */
void culprit_explain(const char *title, const char *lead, const char *summary, const char *error,
                     struct strbuf *out);
