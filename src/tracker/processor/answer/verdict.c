#include "tracker/processor/answer/verdict.h"

#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#include "base/json_writer.h"
#include "base/scan.h"
#include "base/utf8.h"
#include "tracker/processor/answer/answer_text.h"
#include "tracker/processor/answer/http_head.h"

static constexpr int JSON_DEPTH_MAX = 200; /* jq 1.7 ends at 256 */

bool verdict_is_needed(const struct http_answer *a)
{
    if (a->end != HTTP_ANSWERED || a->status < 200 || a->status >= 400)
        return false;
    return http_head_find(&a->head, "order-result").value_len == 0;
}

static void write_headers(const struct http_answer *a, struct json_writer *w)
{
    LOCAL_STRBUF name = {0}, escaped = {0};
    struct header h;
    size_t len;

    json_begin_object(w, "headers");
    for (const char *rest = http_head_begin(&a->head); http_head_next(&rest, &h, &len);) {
        strbuf_reset(&name);
        for (size_t i = 0; i < len; i++)
            strbuf_addc(&name, isascii(h.name[i]) ? (char)tolower(h.name[i]) : '?');
        json_text_n(w, json_name(strbuf_text(&name), &escaped), h.value, h.value_len);
    }
    json_end_object(w);
}

/* The content type is no help, since PHP calls its JSON text/html. */
static void write_body(const struct http_answer *a, struct json_writer *w)
{
    const char *text = answer_text_begin(strbuf_text(&a->body));
    LOCAL_STRBUF valid = {0};
    struct arena arena = {.block_bytes = 4096};
    struct json_tree tree;

    utf8_add_valid(&valid, text, a->body.len - (size_t)(text - strbuf_text(&a->body)),
                   UTF8_REPLACEMENT);
    if (valid.len == 0)
        json_null(w, "body");
    else if (json_tree_read(&tree, valid.data, valid.len, JSON_ANY, JSON_DEPTH_MAX, &arena, NULL))
        json_raw(w, "body", valid.data, valid.len);
    else
        json_string_n(w, "body", valid.data, valid.len);
    arena_release(&arena);
}

void verdict_add_input(const struct http_answer *a, struct strbuf *out)
{
    struct json_writer w = json_writer_on(out);

    json_begin_object(&w, NULL);
    json_int(&w, "status", a->status);
    write_headers(a, &w);
    write_body(a, &w);
    json_end_object(&w);
}

static struct scan_value member_of(const struct strbuf *json, const char *name)
{
    const char *text = answer_text_begin(strbuf_text(json));
    const struct scan_value object = {JSON_OBJECT, text, strlen(text)};

    return scan_find(&object, name);
}

struct header verdict_word(const struct http_answer *a)
{
    struct scan_value word;

    if (a->verdict.len == 0)
        return http_head_find(&a->head, "order-result");
    word = member_of(&a->verdict, "result");
    return (struct header){.value = word.text, .value_len = word.len};
}

void verdict_add_error(const struct http_answer *a, struct strbuf *out)
{
    const struct scan_value error = member_of(&a->verdict, "error");

    strbuf_reserve(out, error.len + 1);
    out->len += scan_text(&error, out->data + out->len, error.len + 1);
}

/* As for a command, a time to wait is how a result says that the handler is over a quota. */
void verdict_read_wait(const struct strbuf *json, struct attempt_result *r)
{
    const struct scan_value wait = member_of(json, "retry_after_ms");
    double ms;

    if (r->kind != ATTEMPT_RETRY || scan_number(&wait, &ms) < 0 || ms < 1)
        return;
    r->hint = HINT_BUSY;
    r->retry_after_ms = (int64_t)MIN(ms, (double)INT32_MAX);
}
