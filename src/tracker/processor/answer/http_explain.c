/* All texts come from the whole body, and are masked before they are cut. Neither a secret nor a
 * string of the order could be recognized afterwards.
 *
 *   body --> complaint, or else the error with its whole body --> mask --> cut --> summary, masked
 *       \--> without secrets --> shortened in the middle --> detail */

#include "tracker/processor/answer/http_explain.h"

#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"
#include "record/stored_words.h"
#include "tracker/processor/answer/answer_text.h"
#include "tracker/processor/answer/complaint.h"
#include "tracker/processor/answer/masking.h"
#include "tracker/processor/answer/verdict.h"

/* ---- the summary ---- */

/* Returns the length of "[3]", or of ".3" before ".name", at the beginning of the text; or 0. */
static size_t index_len(const char *text)
{
    size_t digits = strchr("[./", *text) ? strspn(text + 1, "0123456789") : 0;
    const char *after = text + 1 + digits;

    if (digits == 0)
        return 0;
    if (*text == '[')
        return *after == ']' ? digits + 2 : 0;
    return (*after == '.' || *after == '/') && isalpha((unsigned char)after[1]) ? digits + 1 : 0;
}

/* The same fault in the first item and in the third is one fault. */
static void drop_indexes(struct strbuf *text)
{
    size_t to = 0;

    for (size_t from = 0; from < text->len;) {
        size_t len = index_len(text->data + from);

        if (len > 0)
            from += len;
        else
            text->data[to++] = text->data[from++];
    }
    strbuf_cut(text, to);
}

/* The result lives as long as the order's strings. */
static const char *shorten(const struct masking *x, const struct strbuf *text)
{
    LOCAL_STRBUF shown = {0};

    printable_adds(&shown, strbuf_text(text));
    if (utf8_prefix_len(strbuf_text(&shown), HTTP_SUMMARY_CHARACTERS) < shown.len) {
        strbuf_cut(&shown, utf8_prefix_len(shown.data, HTTP_SUMMARY_CHARACTERS - 1));
        strbuf_adds(&shown, CUT_MARK);
    }
    return arena_strdup(&x->order->arena, strbuf_text(&shown));
}

static const char *summarize(const struct masking *x, enum echo_mask mask, const char *complaint)
{
    LOCAL_STRBUF text = {0}, safe = {0};
    size_t len;

    strbuf_adds(&text, complaint);
    masking_hide(x, mask, &text);
    len = text.len;
    drop_indexes(&text);
    if (text.len == len)
        return shorten(x, &text);
    /* What stood around an index may now spell a secret. */
    http_secrets_mask(&safe, strbuf_text(&text), text.len, x->secrets);
    return shorten(x, &safe);
}

static void explain_complaint(const struct masking *x, const char *complaint, const char *head,
                              struct attempt_result *r)
{
    const char *summary = summarize(x, MASK_FOR_INBOX, complaint);
    const char *masked = summarize(x, MASK_FOR_ANYONE, complaint);
    const char *shown_body = r->text + strnlen(r->text, strlen(head) + strlen(": "));
    LOCAL_STRBUF logged = {0};

    strbuf_addf(&logged, "%s: %s", head, masked);
    r->logged = arena_strdup(&x->order->arena, logged.data);
    if (*masked && strcmp(masked, summary) != 0)
        r->explanation.masked = masked;
    /* A trace masks only what has a summary. */
    if (*summary && (r->explanation.masked || strcmp(summary, shown_body) != 0))
        r->explanation.summary = summary;
}

/* jq cuts the values that it quotes, so no mask finds them. Only the inbox gets its error. */
static void explain_failed_filter(const struct masking *x, const char *error, const char *head,
                                  struct attempt_result *r)
{
    static const char masked[] = "processor.result: the filter fails for this response";
    LOCAL_STRBUF logged = {0};

    strbuf_addf(&logged, "%s: %s", head, masked);
    r->logged = arena_strdup(&x->order->arena, logged.data);
    r->explanation.masked = masked;
    r->explanation.summary = summarize(x, MASK_FOR_INBOX, error);
}

/* Without a complaint, the inbox has the error, and only other readers get a masked text. The HTTP
 * status quotes nothing, even if the order has a total of "500". */
static void explain_error(const struct masking *x, const char *head, const struct strbuf *text,
                          struct attempt_result *r)
{
    const char *status = head + strlen(BEFORE_HTTP_STATUS);
    const char *after_status = strchrnul(status, ' ');
    LOCAL_STRBUF rest = {0}, hidden = {0}, masked = {0};

    strbuf_adds(&rest, after_status + strspn(after_status, " "));
    strbuf_adds(&rest, text->len > 0 ? ": " : "");
    strbuf_add(&rest, strbuf_text(text), MIN(text->len, MASKING_BYTES / 2));
    strbuf_adds(&hidden, strbuf_text(&rest));
    masking_hide(x, MASK_FOR_ANYONE, &hidden);
    if (strcmp(strbuf_text(&hidden), strbuf_text(&rest)) == 0)
        return;
    strbuf_add(&masked, head, (size_t)(after_status - head));
    strbuf_adds(&masked, *after_status ? " " : "");
    strbuf_adds(&masked, strbuf_text(&hidden));
    r->explanation.masked = r->logged = shorten(x, &masked);
}

/* ---- the detail ---- */

static const char *detail_of(const struct masking *x, const struct strbuf *text, bool is_cut)
{
    LOCAL_STRBUF safe = {0}, detail = {0};

    masking_hide_secrets(x, text, &safe);
    strbuf_adds(&safe, is_cut ? CUT_MARK : "");
    explanation_add_detail(&detail, strbuf_text(&safe), safe.len);
    return arena_strdup(&x->order->arena, strbuf_text(&detail));
}

/* ---- all texts ---- */

static void add_body(const struct http_answer *a, struct strbuf *out)
{
    strbuf_add(out, strbuf_text(&a->body), MIN(a->body.len, HTTP_ANSWER_READ));
    for (size_t i = 0; i < out->len; i++)
        if (out->data[i] == '\0')
            out->data[i] = '?';
}

void http_explain(const struct http_answer *a, const struct http_secrets *secrets,
                  struct order_echo *order, struct attempt_result *r)
{
    LOCAL_STRBUF head = {0}, body = {0}, line = {0}, complaint = {0};
    struct masking x = {.secrets = secrets, .order = order};
    bool is_page = answer_text_is_page(strbuf_text(&a->body));
    bool is_cut = a->is_cut || a->body.len > HTTP_ANSWER_READ;

    http_answer_add_head(a, secrets, &head);
    add_body(a, &body);
    answer_text_add_line(&line, strbuf_text(&body), body.len, is_page);
    verdict_add_error(a, &complaint);
    /* The reason of a redirect is its address. */
    if (complaint.len == 0 && !is_cut && a->status / 100 != 3)
        complaint_find(&body, order, &complaint);
    /* Without either, the text is the body, which may be cut off. */
    x.is_whole = complaint.len > 0 || a->has_filter_failed;
    if (a->has_filter_failed)
        explain_failed_filter(&x, a->why, head.data, r);
    else if (complaint.len > 0)
        explain_complaint(&x, complaint.data, head.data, r);
    else
        explain_error(&x, head.data, &line, r);
    if (!strstr(r->text, strbuf_text(&line)))
        r->explanation.detail = detail_of(&x, is_page ? &line : &body, is_cut);
}
