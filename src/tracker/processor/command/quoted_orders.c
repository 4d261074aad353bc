#include "tracker/processor/command/quoted_orders.h"

#include "tracker/processor/answer/masking.h"

static void take(struct quoted_orders *q, struct pending_order *order, bool is_new_echo)
{
    if (order->is_parsed && !is_new_echo)
        return;
    order_echo_add_order(&q->echo, &order->facts);
    order->is_parsed = true;
    q->count++;
}

void quoted_orders_mask(struct quoted_orders *q, struct pending_queue *open, const char *text,
                        struct strbuf *out)
{
    /* Each string makes the search slower, but each new beginning parses the orders again. */
    bool is_new_echo = q->count == 0 || q->count > 2 * (pending_count(open) + open->answered_count);

    if (is_new_echo) {
        quoted_orders_release(q);
        q->echo.id = q->echo.status = "";
    }
    for (struct pending_order *order = open->answered; order; order = order->next)
        take(q, order, is_new_echo);
    for (size_t i = open->first; i < open->end; i++)
        take(q, open->items[i].order, is_new_echo);
    masking_add_for_anyone(out, text, &q->echo);
}

void quoted_orders_release(struct quoted_orders *q)
{
    order_echo_release(&q->echo);
    q->count = 0;
}
