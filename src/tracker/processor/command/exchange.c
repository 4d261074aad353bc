#include "tracker/processor/command/exchange.h"

#include <stdlib.h>
#include <string.h>

#include "base/json_reader.h"
#include "base/json_writer.h"
#include "base/mem.h"
#include "base/stable_hash.h"
#include "base/utf8.h"
#include "record/record_id.h"

#define MEMBERS_ROOM 512 /* usually enough for all members but key, headers and order */

uint64_t exchange_id_hash(const char *id, size_t len)
{
    return stable_hash(0, id, len);
}

/* ---- requests ---- */

/* Writes bytes as a text or, if they are not UTF-8, in base64 under the name `base64_key`. */
static void write_bytes(struct json_writer *w, const char *key, const char *base64_key,
                        const char *bytes, size_t len)
{
    if (!bytes)
        json_null(w, key);
    else if (utf8_valid(bytes, len, NULL))
        json_string_n(w, key, bytes, len);
    else
        json_base64(w, base64_key, NULL, bytes, len);
}

static int by_name(const void *a, const void *b)
{
    const struct header *x = *(const struct header *const *)a;
    const struct header *y = *(const struct header *const *)b;
    int order = strcmp(x->name, y->name);

    return order ? order : (x > y) - (x < y);
}

/* If several headers have the same name, only the last one is sent, as lastHeader() of Kafka's Java
 * client has it. Returns a flag for each header, true if it is not sent; the caller frees the
 * array. A record may have thousands of headers, hence the sorting. */
static bool *find_hidden(const struct header *headers, size_t count)
{
    const struct header **sorted = mem_alloc_array(count, sizeof(*sorted));
    bool *hidden = mem_alloc_array(count, sizeof(*hidden));

    for (size_t i = 0; i < count; i++)
        sorted[i] = &headers[i];
    qsort(sorted, count, sizeof(*sorted), by_name);
    for (size_t i = 0; i + 1 < count; i++)
        hidden[sorted[i] - headers] = strcmp(sorted[i]->name, sorted[i + 1]->name) == 0;
    free(sorted);
    return hidden;
}

static void write_headers(struct json_writer *w, const struct header *headers, size_t count)
{
    bool *hidden = find_hidden(headers, count);
    LOCAL_STRBUF name = {0}, others = {0};
    struct json_writer base64 = json_writer_on(&others);

    json_begin_object(w, "headers");
    for (size_t i = 0; i < count; i++) {
        const struct header *h = &headers[i];
        bool is_text = !h->value || utf8_valid(h->value, h->value_len, NULL);
        const char *key;

        if (hidden[i] || !utf8_valid(h->name, strlen(h->name), NULL))
            continue;
        key = json_name(h->name, &name);
        write_bytes(is_text ? w : &base64, key, key, h->value, h->value_len);
    }
    json_end_object(w);
    free(hidden);
    if (others.len == 0)
        return;
    json_begin_object(w, "headers_base64");
    json_raw(w, NULL, others.data, others.len);
    json_end_object(w);
}

static void write_order(struct json_writer *w, const struct order_facts *o)
{
    if (!o->is_json) {
        write_bytes(w, "value", "value_base64", o->body, o->body_len);
    } else if (o->is_compact) {
        json_raw(w, "order", o->body, o->body_len);
    } else {
        json_raw(w, "order", NULL, 0);
        json_minify(o->body, o->body_len, w->out);
    }
}

/* Replaces a character in the request that begins at `start`. */
static void replace(struct strbuf *out, size_t start, const char *character, const char *escape)
{
    const char *found = strstr(out->data + start, character);
    LOCAL_STRBUF copy = {0};
    const char *rest;

    if (!found)
        return;
    strbuf_adds(&copy, found);
    strbuf_cut(out, (size_t)(found - out->data));
    for (rest = copy.data; (found = strstr(rest, character)); rest = found + strlen(character)) {
        strbuf_add(out, rest, (size_t)(found - rest));
        strbuf_adds(out, escape);
    }
    strbuf_adds(out, rest);
}

/* Java's Scanner and Node's readline also end a line at characters that JSON need not escape. They
 * can only be inside of strings, where the escape means the same. */
static void escape_line_ends(struct strbuf *out, size_t start)
{
    replace(out, start, "\xc2\x85", "\\u0085");
    replace(out, start, "\xe2\x80\xa8", "\\u2028");
    replace(out, start, "\xe2\x80\xa9", "\\u2029");
}

void exchange_write(const struct attempt *a, int64_t timeout_ms, struct strbuf *out)
{
    const struct message *m = a->message;
    struct json_writer w = json_writer_on(out);
    size_t start = out->len;

    strbuf_reserve(out, MEMBERS_ROOM + m->key_len + m->value_len);
    json_begin_object(&w, NULL);
    json_string(&w, "id", a->id->text);
    json_int(&w, "attempt", a->number);
    json_int(&w, "timeout_ms", timeout_ms);
    json_string(&w, "topic", m->topic);
    json_int(&w, "partition", m->partition);
    json_int(&w, "offset", m->offset);
    json_known(&w, "timestamp_ms", m->timestamp_ms);
    write_bytes(&w, "key", "key_base64", m->key, m->key_len);
    write_headers(&w, m->headers, m->header_count);
    write_order(&w, a->order);
    json_end_object(&w);
    escape_line_ends(out, start);
    strbuf_addc(out, '\n');
}

/* ---- answers ---- */

static void read_result(struct exchange_answer *answer, const struct scan_value *value)
{
    static const char *const names[] = {
        [ATTEMPT_OK] = "ok", [ATTEMPT_RETRY] = "retry", [ATTEMPT_REJECT] = "reject"};

    answer->result = *value;
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (scan_is(value, names[i])) {
            answer->has_kind = true;
            answer->kind = (enum result_kind)i;
        }
    }
}

int exchange_read_or_explain(struct exchange_answer *answer, const char *text, size_t len,
                             struct err *e)
{
    struct scan s;
    struct scan_value key;
    struct scan_value value;
    size_t mark = utf8_mark_len(text, len); /* .NET writes one before its first line */
    char id[RECORD_ID_SIZE];
    size_t id_len = 0;
    double ms;
    int rc;

    *answer = (struct exchange_answer){0};
    if (scan_begin(&s, text + mark, len - mark) < 0)
        return -1;
    s.reader.e = e;
    while ((rc = scan_next(&s, &key, &value)) == 1) {
        if (scan_is(&key, "id") && value.kind == JSON_STRING)
            id_len = scan_text(&value, id, sizeof(id)); /* some encoders escape slashes */
        else if (scan_is(&key, "result"))
            read_result(answer, &value);
        else if (scan_is(&key, "retry_after_ms") && scan_number(&value, &ms) == 0 && ms > 0)
            answer->retry_after_ms =
                ms < (double)INT32_MAX ? (int64_t)ms : INT32_MAX; /* the longest */
        else if (scan_is(&key, "error") && value.kind != JSON_NULL)
            answer->error = value;
        else if (scan_is(&key, "receipt") && value.kind != JSON_NULL)
            answer->receipt = value;
    }
    if (id_len > 0)
        *(rc == 0 ? &answer->id : &answer->broken_id) = exchange_id_hash(id, id_len);
    if (rc < 0 && !s.reader.failed_at) /* the scan itself has stopped, between two members */
        err_set(e, ERR_RUNTIME, "expected ',' or a last '}'");
    return rc;
}

int exchange_read(struct exchange_answer *answer, const char *text, size_t len)
{
    return exchange_read_or_explain(answer, text, len, NULL);
}

/* Text after the last bracket makes a log line of it; only another object may follow an object. */
static bool is_end(const char *p, const char *end)
{
    bool is_object = *p++ == '}';

    while (p < end && (*p == ' ' || *p == '\t' || *p == '\r'))
        p++;
    return p == end || *p == '\n' || (is_object && *p == '{');
}

int64_t exchange_object_len(const char *text, size_t len)
{
    const char *end = text + len;
    const char *p = text + utf8_mark_len(text, len);
    bool is_in_string = false;
    int open = 0;

    for (; p < end; p++) {
        if (*p == '\n' && (is_in_string || (p + 1 < end && p[1] == '{')))
            return -1;
        if (*p == '"')
            is_in_string = !is_in_string;
        else if (is_in_string)
            p += *p == '\\';
        else if (*p == '{' || *p == '[')
            open++;
        else if ((*p == '}' || *p == ']') && --open == 0)
            return is_end(p, end) ? p + 1 - text : -1;
        else if (open <= 0 && *p != ' ')
            return -1;
    }
    return 0;
}
