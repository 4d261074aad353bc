#include "tracker/processor/answer/masking.h"

#include <string.h>

#include "base/url.h"
#include "record/letters/explanation.h"
#include "tracker/processor/answer/answer_text.h"

void masking_hide_secrets(const struct masking *x, const struct strbuf *text, struct strbuf *out)
{
    LOCAL_STRBUF masked = {0};

    http_secrets_mask(&masked, strbuf_text(text), text->len, x->secrets);
    url_mask_in_text(out, strbuf_text(&masked));
}

static void hide_order(const struct masking *x, enum echo_mask mask, const struct strbuf *text,
                       struct strbuf *out)
{
    LOCAL_STRBUF line = {0};
    bool is_long;

    answer_text_add_line(&line, strbuf_text(text), text->len, false);
    is_long = line.len > MASKING_BYTES;
    if (is_long)
        strbuf_cut(&line, MASKING_BYTES);
    order_echo_mask(x->order, mask, strbuf_text(&line), is_long || !x->is_whole, out);
    strbuf_adds(out, is_long ? CUT_MARK : "");
}

static void hide_both(const struct masking *x, enum echo_mask mask, struct strbuf *text)
{
    LOCAL_STRBUF safe = {0};

    masking_hide_secrets(x, text, &safe);
    strbuf_reset(text);
    hide_order(x, mask, &safe, text);
}

/* An answer may quote a value with escapes, or even twice so, as JSON in a string of JSON. The text
 * is only decoded if it has something to hide, because a backslash may also be just that. */
void masking_hide(const struct masking *x, enum echo_mask mask, struct strbuf *text)
{
    LOCAL_STRBUF decoded = {0}, safe = {0}, line = {0};

    if (!strpbrk(strbuf_text(text), "\\&%")) {
        hide_both(x, mask, text);
        return;
    }
    strbuf_adds(&decoded, text->data);
    for (int round = 0; round < 2; round++) {
        strbuf_reset(&safe);
        masking_hide_secrets(x, &decoded, &safe);
        answer_text_unescape(&safe, ESCAPES_OF_ALL);
        strbuf_reset(&decoded);
        strbuf_adds(&decoded, safe.data);
    }
    answer_text_add_line(&line, decoded.data, decoded.len, false);
    hide_both(x, mask, &decoded);
    if (strcmp(strbuf_text(&line), strbuf_text(&decoded)) == 0 &&
        !strstr(strbuf_text(&line), SECRET_MASK)) {
        hide_both(x, mask, text);
        return;
    }
    strbuf_reset(text);
    strbuf_adds(text, decoded.data);
}

/* Alarms quote only the first line of an error, since later ones often have personal data that is
 * not in the order. Masking joins the lines, so the later ones are left out. */
bool masking_add_for_anyone(struct strbuf *out, const char *text, struct order_echo *orders)
{
    static const struct http_secrets none = {"", "", ""};
    const struct masking x = {.secrets = &none, .order = orders};
    const char *first = answer_text_begin(text);
    size_t first_len = strcspn(first, "\n");
    LOCAL_STRBUF line = {0}, masked = {0};

    answer_text_add_line(&line, text, strlen(text), false);
    strbuf_adds(&masked, strbuf_text(&line));
    masking_hide(&x, MASK_FOR_ANYONE, &masked);
    if (strcmp(strbuf_text(&masked), strbuf_text(&line)) == 0) {
        strbuf_adds(out, text);
        return false;
    }
    if (*answer_text_begin(first + first_len)) {
        strbuf_reset(&masked);
        strbuf_add(&masked, first, first_len);
        masking_hide(&x, MASK_FOR_ANYONE, &masked);
    }
    strbuf_adds(out, strbuf_text(&masked));
    return true;
}

const char *masking_of_error(const char *error, const struct order_facts *order,
                             struct arena *arena)
{
    struct order_echo echo = {0};
    LOCAL_STRBUF masked = {0};
    bool is_changed;

    order_echo_add_order(&echo, order);
    is_changed = masking_add_for_anyone(&masked, error, &echo);
    order_echo_release(&echo);
    return is_changed ? arena_strdup(arena, strbuf_text(&masked)) : NULL;
}
