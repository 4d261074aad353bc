#include "tracker/processor/http/http_request.h"

#include <ctype.h>
#include <string.h>

#include "base/rfc3339.h"
#include "base/utf8.h"
#include "base/uuid.h"
#include "base/version.h"

#define NAMES_MAX_BYTES 200  /* of the headers that are left out */
#define OWN_MAX_BYTES   1024 /* longest value that a record or its order can put into a header */

/* Returns the record's own header, or NULL if it is missing, empty or too long: libcurl refuses
 * requests with very large headers, so such a record would never be processed. */
static const struct header *find_own(const struct message *m, const char *name)
{
    const struct header *own = header_find(m->headers, m->header_count, name);

    return own && own->value_len > 0 && own->value_len <= OWN_MAX_BYTES ? own : NULL;
}

static bool is_plain(char c)
{
    return isgraph((unsigned char)c) && c != '"' && c != '%';
}

/* Adds a line, if possible with the record's own value. It is percent-encoded, as CloudEvents
 * requires. So no value can start a new line. */
static void add_line(struct strbuf *out, const char *name, const struct header *own,
                     const char *otherwise)
{
    const char *value = own ? own->value : otherwise;
    size_t len = own ? own->value_len : strlen(otherwise);

    strbuf_adds(out, name);
    for (size_t from = 0, i = 0; i <= len; i++) {
        if (i < len && is_plain(value[i]))
            continue;
        strbuf_add(out, value + from, i - from);
        if (i < len)
            strbuf_addf(out, "%%%02X", (unsigned)(unsigned char)value[i]);
        from = i + 1;
    }
    strbuf_addc(out, '\0');
}

/* Adds the record's own header as it is. Returns false if there is none, or if it has a character
 * below `lowest` or above ASCII. */
static bool add_own(struct strbuf *out, const char *name, const struct header *own, char lowest)
{
    if (!own)
        return false;
    for (size_t i = 0; i < own->value_len; i++)
        if (own->value[i] < lowest || own->value[i] > '~')
            return false;
    strbuf_adds(out, name);
    strbuf_add(out, own->value, own->value_len);
    strbuf_addc(out, '\0');
    return true;
}

/* ---- the other headers of the record ---- */

static bool has_own_line(const char *name)
{
    static const struct header known[] = {{"ce_specversion", "", 0}, {"ce_id", "", 0},
                                          {"ce_source", "", 0},      {"ce_type", "", 0},
                                          {"ce_subject", "", 0},     {"content-type", "", 0},
                                          {"traceparent", "", 0},    {"tracestate", "", 0}};

    return header_find(known, sizeof(known) / sizeof(known[0]), name) != NULL;
}

/* Compares the name as an endpoint would get it, so Proxy_Authorization counts too. */
static bool is_login(const char *name)
{
    char sent[sizeof("proxy-authorization")];
    size_t len = strlen(name);

    if (len >= sizeof(sent))
        return false;
    for (size_t i = 0; i < len; i++)
        sent[i] = isalnum((unsigned char)name[i]) ? (char)tolower((unsigned char)name[i]) : '-';
    sent[len] = '\0';
    return strcmp(sent, "authorization") == 0 || strcmp(sent, "proxy-authorization") == 0 ||
           strcmp(sent, "cookie") == 0;
}

const char *http_request_find_login(const struct message *m)
{
    for (size_t i = 0; i < m->header_count; i++)
        if (m->headers[i].value_len > 0 && is_login(m->headers[i].name))
            return m->headers[i].name;
    return NULL;
}

static size_t line_size(const struct header *h)
{
    size_t size = sizeof(HTTP_OTHERS ": ") + strlen(h->name) + h->value_len;

    for (size_t i = 0; i < h->value_len; i++)
        size += is_plain(h->value[i]) ? 0 : 2;
    return size;
}

static void add_other(const struct header *h, struct strbuf *out)
{
    strbuf_adds(out, HTTP_OTHERS);
    for (const char *p = h->name; *p; p++)
        strbuf_addc(out, isalnum((unsigned char)*p) ? *p : '-');
    add_line(out, ": ", h, "");
}

static void add_name(struct strbuf *names, const char *name)
{
    strbuf_adds(names, names->len > 0 ? ", " : "");
    printable_add(names, name, strlen(name), NAMES_MAX_BYTES);
}

/* Adds the last header of each name, either the short or the long ones, as long as the lines end
 * before `end`. A record may have very many, so those that cannot matter are not compared. */
static void add_others(const struct message *m, bool are_long, size_t end, struct strbuf *out,
                       struct strbuf *left_out)
{
    for (size_t i = m->header_count; i-- > 0;) {
        const struct header *h = &m->headers[i];
        bool fits;

        if (h->value_len == 0 || (h->value_len > OWN_MAX_BYTES) != are_long || is_login(h->name))
            continue;
        fits = has_own_line(h->name) ? !are_long : out->len + line_size(h) <= end;
        if (!fits && left_out->len >= NAMES_MAX_BYTES)
            continue;
        if (header_find(h + 1, m->header_count - i - 1, h->name))
            continue;
        if (!fits)
            add_name(left_out, h->name);
        else if (!has_own_line(h->name))
            add_other(h, out);
    }
}

/* The short ones come first, so that a long token cannot take the room of a tenant's name. */
static void add_all_others(const struct message *m, struct strbuf *out, struct strbuf *left_out)
{
    size_t end = out->len + HTTP_OTHERS_MAX_BYTES;

    add_others(m, false, end, out, left_out);
    add_others(m, true, end, out, left_out);
}

/* ---- all lines ---- */

static void add_plain(struct strbuf *out, const char *name, const char *value)
{
    strbuf_addf(out, "%s: %s", name, value);
    strbuf_addc(out, '\0');
}

/* User-Agent is among the lines since CURLOPT_USERAGENT is slower. Laravel gives the reason of a
 * failed validation only if Accept prefers JSON, and otherwise redirects. Rails takes a client for
 * a browser if a comma is next to the wildcard, so the wildcard comes first, with its weight.
 * Slim overlooks a type that has a blank in front of it. */
struct http_overrides http_request_common_headers(const char *headers, struct strbuf *out)
{
    LOCAL_LISTED_HEADER h = {0};

    if (!header_list_has(headers, "User-Agent"))
        add_plain(out, "User-Agent", "order-tracker/" SUITE_VERSION);
    if (!header_list_has(headers, "Accept"))
        add_plain(out, "Accept", "*/*;q=0.1,application/json");
    for (const char *rest = headers; header_list_next(&rest, &h);)
        if (h.value.len > 0)
            add_plain(out, strbuf_text(&h.name), strbuf_text(&h.value));
    return (struct http_overrides){
        .has_content_type = header_list_has(headers, "content-type"),
        .omits_idempotency_key = header_list_has(headers, "idempotency-key"),
    };
}

static void add_content_type(const struct message *m, const struct order_facts *o,
                             struct strbuf *out)
{
    if (o->is_json)
        add_line(out, "content-type: ", NULL, "application/json");
    else if (!add_own(out, "content-type: ", find_own(m, "content-type"), ' '))
        add_line(out, "content-type: ", NULL, "application/octet-stream");
}

/* An empty `expect` header stops libcurl from asking the endpoint (100-continue) before it sends a
 * large body. */
void http_request_headers(const struct attempt *a, struct http_overrides overrides,
                          struct strbuf *out, struct strbuf *left_out)
{
    static const char fixed[] = "expect:\0ce-specversion: 1.0";
    const struct message *m = a->message;
    const struct order_facts *o = a->order;
    const struct header *event_id = find_own(m, "ce_id");
    const struct header *source = find_own(m, "ce_source");
    const struct header *subject = find_own(m, "ce_subject");
    const struct header key = {.value = m->key, .value_len = m->key_len};
    bool has_type = o->event_type && *o->event_type && strlen(o->event_type) <= OWN_MAX_BYTES;
    char time[RFC3339_SIZE], traceparent[TRACEPARENT_SIZE];

    strbuf_add(out, fixed, sizeof(fixed));
    if (!overrides.has_content_type)
        add_content_type(m, o, out);
    add_line(out, "ce-id: ", NULL, a->id->text);
    add_line(out, source ? "ce-source: " : "ce-source: kafka:", source, m->topic);
    add_line(out, "ce-type: ", find_own(m, "ce_type"), has_type ? o->event_type : "order");
    if (m->timestamp_ms >= 0) {
        rfc3339_format(m->timestamp_ms, time);
        add_line(out, "ce-time: ", NULL, time);
    }
    if (!overrides.omits_idempotency_key)
        add_line(out, "idempotency-key: ", NULL, a->id->text);
    /* An outbox may publish an event twice: then two records have one event id. */
    if (event_id || (event_id = find_own(m, "id")))
        add_line(out, "order-event-id: ", event_id, "");
    strbuf_addf(out, "order-attempt: %d", a->number);
    strbuf_addc(out, '\0');
    if (m->key_len > 0 && m->key_len <= OWN_MAX_BYTES)
        add_line(out, "order-key: ", &key, "");
    if (subject)
        add_line(out, "ce-subject: ", subject, "");
    if (add_own(out, "traceparent: ", find_own(m, "traceparent"), '!'))
        add_own(out, "tracestate: ", find_own(m, "tracestate"), ' ');
    else if (o->correlation_id && uuid_traceparent(o->correlation_id, traceparent))
        add_line(out, "traceparent: ", NULL, traceparent);
    add_all_others(m, out, left_out);
}
