/* What a command prints does not say which order it is about. So it is masked with the strings of
 * all orders that its worker has not answered, and of the last answered ones. Pure. */
#pragma once

#include "tracker/processor/answer/order_echo.h"
#include "tracker/processor/command/pending.h"

/* Begins zeroed. Orders are only parsed when the command prints something. */
struct quoted_orders {
    struct order_echo echo;
    size_t count; /* of the orders in it; some may have been answered since */
};

/* Appends the text as the log may have it. */
void quoted_orders_mask(struct quoted_orders *q, struct pending_queue *open, const char *text,
                        struct strbuf *out);

void quoted_orders_release(struct quoted_orders *q);
