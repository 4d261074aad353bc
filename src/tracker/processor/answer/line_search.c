#include "tracker/processor/answer/line_search.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/utf8.h"

#define NO_BREAK_SPACE 0xa0

/* ---- characters ---- */

/* A byte that begins no character counts as one. */
static uint32_t next_character(const char **text)
{
    uint32_t code = (unsigned char)**text;
    size_t len = code < 0x80 ? 1 : utf8_decode(*text, strnlen(*text, 4), &code);

    *text += len ? len : 1;
    return code == NO_BREAK_SPACE ? ' ' : code;
}

static void fold_next(struct strbuf *out, const char **text)
{
    uint32_t code = next_character(text);
    char bytes[4];

    if (code >= 0x80)
        strbuf_add(out, bytes, utf8_encode(utf8_lower(code), bytes));
    else if (code != ' ')
        strbuf_addc(out, (char)tolower((int)code));
}

void line_search_fold(struct strbuf *out, const char *text)
{
    while (*text)
        fold_next(out, &text);
}

/* Only ASCII counts, because other scripts may have no spaces between their words. */
bool line_search_is_within_word(const char *line, const char *at)
{
    return at > line && isalnum((unsigned char)at[-1]) && isalnum((unsigned char)at[0]);
}

/* ---- the index ---- */

void line_search_open(struct line_search *s, const char *line)
{
    s->line = line;
    for (const char *at = line; *at;) {
        size_t from = (size_t)(at - line);

        fold_next(&s->folded, &at);
        while (s->origins.count < s->folded.len)
            *array_add(&s->origins) = (struct line_span){from, (size_t)(at - line)};
    }
    for (size_t i = 0; i < s->folded.len; i++)
        if (!line_search_is_within_word(line, line + s->origins.items[i].from))
            *array_add(&s->starts) = s->folded.data + i;
    array_sort(&s->starts, array_compare_texts);
}

void line_search_release(struct line_search *s)
{
    strbuf_release(&s->folded);
    free(s->origins.items);
    free((void *)s->starts.items);
    *s = (struct line_search){0};
}

/* ---- matches ---- */

void line_search_find(struct line_search *s, const char *folded)
{
    size_t low = 0, high = s->starts.count;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        if (strcmp(s->starts.items[middle], folded) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    s->wanted = folded;
    s->next = low;
}

bool line_search_next(struct line_search *s, struct line_span *match)
{
    size_t len = strlen(s->wanted);

    while (len > 0 && s->next < s->starts.count) {
        const char *start = s->starts.items[s->next++];
        const struct line_span *first = &s->origins.items[start - s->folded.data];

        if (strncmp(start, s->wanted, len) != 0)
            return false;
        *match = (struct line_span){first->from, first[len - 1].to};
        if (!line_search_is_within_word(s->line, s->line + match->to))
            return true;
    }
    return false;
}

bool line_search_is_exact(const struct line_search *s, struct line_span match, const char *string)
{
    const char *at = s->line + match.from;

    while (*string && at < s->line + match.to)
        if (next_character(&at) != next_character(&string))
            return false;
    return at == s->line + match.to;
}
