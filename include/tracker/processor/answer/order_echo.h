#pragma once

#include "base/arena.h"
#include "base/array.h"
#include "base/hash_table.h"
#include "base/strbuf.h"
#include "order/order_format.h"

/* Many endpoints repeat the order in a refusal. This finds the order's strings in such a text, so
 * that refusals group by their fault, and no customer reaches a log or a chat. Pure. */

struct echo_string {
    const char *text;   /* as one line */
    const char *folded; /* see line_search.h */
};

/* The caller sets the id and the status, which may be "". The rest begins zeroed. */
struct order_echo {
    const char *id, *status;
    bool is_of_many;                   /* see order_echo_add_order */
    ARRAY(struct echo_string) strings; /* each once, without the status */
    struct hash_table texts;           /* of the strings */
    struct arena arena;
};

/* Takes the strings of an order instead of the last one's. An order that is no JSON has none. */
void order_echo_read(struct order_echo *e, const char *order, size_t len);

/* Adds the strings of one of several orders, except its id and its status. Each line of a
 * string also counts by itself. */
void order_echo_add_order(struct order_echo *e, const struct order_facts *order);

/* Adds the strings of what a filter has made of that order: JSON, a form, or XML. */
void order_echo_add_body(struct order_echo *e, const char *body, size_t len);

void order_echo_release(struct order_echo *e);

/* True if the whole text is a string of the order. */
bool order_echo_is(const struct order_echo *e, const char *text, size_t len);

enum echo_mask {
    MASK_FOR_INBOX,  /* words with a digit stay: a cause hides them where they vary */
    MASK_FOR_ANYONE, /* only the id stays */
};

/* Appends the line with # for each string of three or more characters. With `is_cut`, the line may
 * end within such a string. */
void order_echo_mask(const struct order_echo *e, enum echo_mask mask, const char *line, bool is_cut,
                     struct strbuf *out);
