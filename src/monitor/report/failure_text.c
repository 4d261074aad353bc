#include "monitor/report/failure_text.h"

#include <string.h>

#include "order/status/status_words.h"

void failure_text_add(const char *status, const char *what, struct strbuf *out)
{
    char label[STATUS_SIZE];

    status_label(status, strlen(status), label);
    strbuf_addf(out, "%s %s", *label ? label : "an event", what);
}

void failure_text_add_fact(const struct fact *f, const char *what, struct strbuf *out)
{
    failure_text_add(f->status ? f->status->name : "", what, out);
}

void failure_text_add_row(const struct list_row *order, struct strbuf *out)
{
    const struct refusal *r = order->refusal;

    if (r)
        failure_text_add(r->status,
                         refusal_is_refused_again(r) ? "was refused again" : "was refused", out);
    if (r && order->retrying)
        strbuf_adds(out, ", ");
    if (order->retrying)
        failure_text_add(order->retrying->status, "is retrying", out);
}
