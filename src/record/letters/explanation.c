#include "record/letters/explanation.h"

#include <string.h>
#include <sys/param.h>

#include "base/utf8.h"

#define LEFT_OUT  "\n[" CUT_MARK "]\n"
#define PART_SIZE (EXPLANATION_DETAIL_BYTES / 2 - sizeof(LEFT_OUT))

struct explanation explanation_copy(const struct explanation *x, struct arena *arena)
{
    return (struct explanation){.summary = arena_strdup(arena, x->summary),
                                .masked = arena_strdup(arena, x->masked),
                                .detail = arena_strdup(arena, x->detail),
                                .may_be_booked = x->may_be_booked,
                                .is_unconfirmed = x->is_unconfirmed};
}

static size_t start_of_character(const char *text, size_t at)
{
    while ((text[at] & 0xc0) == 0x80)
        at--;
    return at;
}

/* In a stack trace of Java, the last cause is the reason, and many frames may follow it. */
static size_t start_of_second_part(const struct strbuf *text)
{
    size_t start = text->len;

    for (const char *at = text->data; (at = strstr(at, "Caused by")); at++)
        start = (size_t)(at - text->data);
    return MAX(MIN(start, text->len - PART_SIZE + 3), PART_SIZE);
}

void explanation_add_detail(struct strbuf *out, const char *text, size_t len)
{
    LOCAL_STRBUF valid = {0};
    size_t first_end, start, end;

    utf8_add_valid(&valid, text, len, "?");
    for (size_t i = 0; i < valid.len; i++)
        if (valid.data[i] == '\0')
            valid.data[i] = '?';
    if (valid.len <= EXPLANATION_DETAIL_BYTES) {
        strbuf_adds(out, strbuf_text(&valid));
        return;
    }
    first_end = start_of_character(valid.data, PART_SIZE);
    start = start_of_character(valid.data, start_of_second_part(&valid));
    end = start_of_character(valid.data, MIN(start + PART_SIZE, valid.len));
    strbuf_add(out, valid.data, first_end);
    strbuf_adds(out, start > first_end ? LEFT_OUT : "");
    strbuf_add(out, valid.data + start, end - start);
    strbuf_adds(out, end < valid.len ? LEFT_OUT : "");
}

#define TITLE_BYTES 200 /* a title that is repeated begins and ends within these */

/* Returns the length of the words at `text` that follow themselves after a blank, or 0. One word is
 * not enough: "Baden Baden" is a town. */
static size_t repeated_len(const char *text, size_t max)
{
    size_t first_word = strcspn(text, " ");

    for (size_t len = first_word + 1; len < max && text[len - 1] && text[len]; len++)
        if (text[len] == ' ' && strncmp(text, text + len + 1, len) == 0 &&
            strchr(" ;", text[2 * len + 1]))
            return len;
    return 0;
}

void explanation_add_once(struct strbuf *out, const char *text)
{
    size_t end = MIN(strcspn(text, "\"{\n"), TITLE_BYTES); /* JSON stays as it is */

    for (size_t at = 0; at < end; at++) {
        size_t len = at == 0 || text[at - 1] == ' ' ? repeated_len(text + at, end - at) : 0;

        if (len > 0) {
            strbuf_add(out, text, at);
            strbuf_adds(out, text + at + len + 1);
            return;
        }
    }
    strbuf_adds(out, text);
}
