#pragma once

#include "base/err.h"
#include "base/strbuf.h"
#include "order/order_format.h"

/* The rules for a value that a person corrects in an editor. The functions that can fail return 0,
 * or -1 with `e`. Pure. */

struct value_edit {
    const struct order_format *format;
    const struct message *original; /* its value is not NULL */
};

/* Appends the text for the editor. It lacks the bytes with which a schema registry's JSON
 * begins. */
int value_edit_begin(const struct value_edit *c, struct strbuf *text, struct err *e);

/* Makes the new value from what the editor has saved, without the byte order mark and the last line
 * end that it may have added. Fails if the text is empty or unchanged. */
int value_edit_take(const struct value_edit *c, struct strbuf *saved, struct strbuf *value,
                    struct err *e);

/* Fails if the format cannot read the value, or if it is about another order. */
int value_edit_check(const struct value_edit *c, const struct strbuf *value, struct err *e);

/* Appends the changed part as it was and as it is, safe to print. */
void value_edit_write_difference(const struct value_edit *c, const struct strbuf *value,
                                 struct strbuf *out);
