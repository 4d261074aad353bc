/* Hides secrets, and the strings of an order, in what a handler or a service has said. Pure. */
#pragma once

#include "order/order_format.h"
#include "tracker/processor/answer/http_secrets.h"
#include "tracker/processor/answer/order_echo.h"

#define MASKING_BYTES 4096 /* of a line are searched for the order's strings; much less is shown */

struct masking {
    const struct http_secrets *secrets;
    struct order_echo *order;
    bool is_whole; /* otherwise the text may end within a string of the order */
};

/* Appends the text without the secrets, and without those of any URL in it. */
void masking_hide_secrets(const struct masking *x, const struct strbuf *text, struct strbuf *out);

/* Replaces the text by one line that also lacks the order's strings. */
void masking_hide(const struct masking *x, enum echo_mask mask, struct strbuf *text);

/* Appends a text as the log and the chat may have it. Returns false if that is the text itself. */
bool masking_add_for_anyone(struct strbuf *out, const char *text, struct order_echo *orders);

/* The same for an error about one order. Returns the text in the arena, or NULL if it has nothing
 * to hide. */
const char *masking_of_error(const char *error, const struct order_facts *order,
                             struct arena *arena);
