#include "tracker/processor/http/http_path.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/url.h"

#define OF_ORDER "order."

/* ---- the setting ---- */

/* RFC 3986, sections 3.3 and 3.4. Many APIs have brackets in their queries, too. */
static int check_text(const char *text, size_t len, struct err *e)
{
    for (size_t i = 0; i < len; i++) {
        unsigned char c = (unsigned char)text[i];
        bool is_code = c == '%' && i + 2 < len && isxdigit((unsigned char)text[i + 1]) &&
                       isxdigit((unsigned char)text[i + 2]);

        if (c == '}')
            return err_set(e, ERR_USAGE, "a } has no { before it");
        if (!is_code && (c > '~' || (!isalnum(c) && !strchr("-._~!$&'()*+,;=:@/?[]", c))))
            return err_set(e, ERR_USAGE,
                           "has a character that an address cannot have; write that byte as %%%02X",
                           c);
    }
    return 0;
}

static int choose_source(struct http_placeholder *place, struct err *e)
{
    const char *name = place->name;
    bool is_of_order = strncmp(name, OF_ORDER, strlen(OF_ORDER)) == 0;
    const char *paths[ORDER_PATH_COUNT] = {0};
    struct json_path path;

    if (strcmp(name, "order_id") == 0) {
        place->source = FROM_ID;
    } else if (strcmp(name, "status") == 0) {
        place->source = FROM_STATUS;
    } else if (strcmp(name, "key") == 0) {
        place->source = FROM_KEY;
    } else if (is_of_order && !strchr(name, ',') &&
               json_path_parse(&path, name + strlen(OF_ORDER))) {
        place->source = FROM_ORDER;
        paths[ORDER_PATH_ID] = name + strlen(OF_ORDER);
        place->format = order_format_make(ORDER_JSON, paths);
    } else {
        return err_set(e, ERR_USAGE,
                       "{%.100s} is not a placeholder (allowed: {order_id}, {status}, {key}, and a "
                       "field such as {order.shop.id})",
                       name);
    }
    return 0;
}

int http_path_read(struct http_path *p, const char *text, struct err *e)
{
    *p = (struct http_path){0};
    if (!*text)
        return 0;
    if (*text != '/' && *text != '?')
        return err_set(e, ERR_USAGE, "must begin with / or ?");
    if (strstr(text, "${") || strstr(text, "/:"))
        return err_set(e, ERR_USAGE,
                       "write a placeholder as {order_id}, without $ or :, and put a reference to "
                       "a secret into processor.url; for a literal $ and :, write %%24 and %%3A");
    for (const char *open; (open = strchr(text, '{'));) {
        const char *close = strchr(open, '}');
        struct http_placeholder *place = array_add(&p->placeholders);

        if (!close)
            return err_set(e, ERR_USAGE, "a { has no } after it");
        place->before = arena_strndup(&p->arena, text, (size_t)(open - text));
        place->name = arena_strndup(&p->arena, open + 1, (size_t)(close - open - 1));
        if (check_text(text, (size_t)(open - text), e) < 0 || choose_source(place, e) < 0)
            return -1;
        text = close + 1;
    }
    p->end = arena_strdup(&p->arena, text);
    return check_text(text, strlen(text), e);
}

void http_path_release(struct http_path *p)
{
    free(p->placeholders.items);
    arena_release(&p->arena);
    *p = (struct http_path){0};
}

/* ---- an order ---- */

/* Reads the body that the endpoint gets, so Avro and Protobuf are JSON already. */
static const char *field_of(const struct order_format *format, const struct message *m,
                            const struct order_facts *order, struct arena *arena)
{
    struct message as_json = *m;
    struct order_facts found;

    if (!m->value)
        return NULL;
    as_json.value = order->body;
    as_json.value_len = order->body_len;
    if (format->read(format, &as_json, arena, &found, NULL) != RECORD_REASON_NONE)
        return NULL;
    return found.id;
}

static const char *find_value(const struct http_placeholder *place, const struct message *m,
                              const struct order_facts *order, struct arena *arena)
{
    switch (place->source) {
    case FROM_ID:
        return order->id;
    case FROM_STATUS:
        return order->status;
    case FROM_KEY:
        return order_key_id(m, arena);
    case FROM_ORDER:
        break;
    }
    return field_of(&place->format, m, order, arena);
}

/* Servers and proxies decode a path before they resolve its dots, so encoding is not enough. */
static bool has_dot_segment(const char *value)
{
    for (size_t len; *value; value += len + (value[len] != '\0')) {
        len = strcspn(value, "/\\");
        if ((len == 1 || len == 2) && strspn(value, ".") == len)
            return true;
    }
    return false;
}

const char *http_path_value(const struct http_placeholder *place, const struct message *m,
                            const struct order_facts *order, struct arena *arena, struct err *e)
{
    const char *value = find_value(place, m, order, arena);

    if (!value || !*value)
        err_set(e, ERR_RUNTIME, "the order has no text or number for {%s}", place->name);
    else if (strlen(value) > HTTP_PATH_VALUE_MAX)
        err_set(e, ERR_RUNTIME, "the value for {%s} is too long", place->name);
    else if (has_dot_segment(value))
        err_set(e, ERR_RUNTIME, "the value for {%s} would lead to another address", place->name);
    else
        return value;
    return NULL;
}

int http_path_fill(const struct http_path *p, const struct message *m,
                   const struct order_facts *order, struct strbuf *out, struct err *e)
{
    struct arena arena = {.block_bytes = 4096};
    const char *value = "";

    ARRAY_EACH (place, &p->placeholders) {
        value = http_path_value(place, m, order, &arena, e);
        if (!value)
            break;
        strbuf_adds(out, place->before);
        url_add_encoded(out, value);
    }
    arena_release(&arena);
    if (!value)
        return -1;
    strbuf_adds(out, p->end ? p->end : "");
    return 0;
}

void http_path_join(const char *url, const char *path, struct strbuf *out)
{
    const char *url_query = url + strcspn(url, "?#");
    size_t url_query_len = strcspn(url_query, "#");
    const char *query = path + strcspn(path, "?");
    size_t url_len = (size_t)(url_query - url);

    while (*path == '/' && url_len > 0 && url[url_len - 1] == '/')
        url_len--;
    strbuf_add(out, url, url_len);
    strbuf_add(out, path, (size_t)(query - path));
    if (url_query_len <= strlen("?")) {
        strbuf_adds(out, query);
        return;
    }
    strbuf_add(out, url_query, url_query_len);
    if (*query)
        strbuf_addf(out, "&%s", query + 1);
}
