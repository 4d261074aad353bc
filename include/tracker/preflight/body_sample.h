#pragma once

#include "base/strbuf.h"
#include "order/order_format.h"

/* Shows what processor.body makes of an order, without the texts of its customer. A filter can
 * change such a text, so each word is replaced by # unless it is the id, the status, or a word of
 * the filter. Numbers and the names of members stay. The result is not safe to print. Pure. */

#define BODY_SAMPLE_MAX 1600 /* bytes; a sample ends soon after that */
#define BODY_MAX_DEPTH  200

struct body_source {
    const char *filter;
    const struct order_facts *order;
};

void body_sample_add(struct strbuf *out, const struct strbuf *body, struct body_source source);

/* Appends an error of jq, up to the first value that it quotes. */
void body_sample_add_error(struct strbuf *out, const char *error, struct body_source source);
