#pragma once

#include "base/arena.h"
#include "base/array.h"
#include "base/err.h"
#include "base/strbuf.h"
#include "order/order_format.h"
#include "record/message.h"

/* processor.path, which gives each order an address of its own:
 *
 *     /shops/{order.shop.id}/orders/{order_id}?as={status}
 *
 * A value is text of a stranger, so it can never leave its place in the address. Pure. */

#define HTTP_PATH_VALUE_MAX 2048 /* bytes */

struct http_placeholder {
    const char *before; /* the text since the last placeholder */
    const char *name;   /* without its braces */
    enum { FROM_ID, FROM_STATUS, FROM_KEY, FROM_ORDER } source;
    struct order_format format; /* FROM_ORDER: it takes the value for the id */
};

/* A zeroed struct is the empty path. */
struct http_path {
    ARRAY(struct http_placeholder) placeholders;
    const char *end; /* the text after the last one; NULL in the empty path */
    struct arena arena;
};

/* Returns 0, or -1 with ERR_USAGE. Release `p` in both cases. */
int http_path_read(struct http_path *p, const char *text, struct err *e);
void http_path_release(struct http_path *p);

/* Returns the value that this order has for a placeholder, in the arena or borrowed. Returns NULL
 * with `e`, which names the placeholder and quotes nothing, if it has no usable one. */
const char *http_path_value(const struct http_placeholder *place, const struct message *m,
                            const struct order_facts *order, struct arena *arena, struct err *e);

/* Appends the path of this order. Returns 0, or -1 as above. */
int http_path_fill(const struct http_path *p, const struct message *m,
                   const struct order_facts *order, struct strbuf *out, struct err *e);

/* Appends the address that a URL and such a path make together. Both may have a query. */
void http_path_join(const char *url, const char *path, struct strbuf *out);
