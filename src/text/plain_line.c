#include "text/plain_line.h"

#include "base/utf8.h"

#define ESCAPE    '\033'
#define TAB_WIDTH 4

static bool is_between(char c, char first, char last)
{
    return c >= first && c <= last;
}

/* Returns the end of the escape sequence that begins before `at` (ECMA-48). */
static const char *skip_sequence(const char *at, const char *end)
{
    char kind = at < end ? *at : '\0';

    if (kind == ']') { /* a title or a link; it ends with a bell, or with another sequence */
        while (at < end && *at != '\a' && *at != ESCAPE)
            at++;
        return at + (at < end && *at == '\a');
    }
    at += kind == '[';
    while (at < end && is_between(*at, ' ', kind == '[' ? '?' : '/'))
        at++;
    return at + (at < end && is_between(*at, '0', '~'));
}

void plain_line_add(struct strbuf *out, const char *line, size_t len, size_t max)
{
    const char *end = line + len;
    LOCAL_STRBUF text = {0};
    bool is_returned = false;

    while (line < end) {
        char c = *line++;

        if (c == ESCAPE) {
            line = skip_sequence(line, end);
            continue;
        }
        if (is_returned && c != '\r')
            strbuf_reset(&text);
        is_returned = c == '\r';
        if (c == '\t')
            strbuf_addf(&text, "%*s", TAB_WIDTH - (int)(text.len % TAB_WIDTH), "");
        else if (c != '\r')
            strbuf_addc(&text, c);
    }
    if (printable_add(out, strbuf_text(&text), text.len, max) < text.len)
        strbuf_adds(out, "...");
}
