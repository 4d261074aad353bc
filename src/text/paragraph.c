#include "text/paragraph.h"

#include <limits.h>
#include <stdbool.h>
#include <string.h>

#include "base/utf8.h"
#include "text/screen.h"

static bool is_option(const char *word)
{
    return word[0] == '-' && word[1] != ' ' && word[1] != '\0';
}

static bool takes_word(const char *word)
{
    static const char *const programs[] = {"monitor ", "chmod ", "docker ", "compose "};

    for (size_t i = 0; i < sizeof(programs) / sizeof(*programs); i++)
        if (strncmp(word, programs[i], strlen(programs[i])) == 0)
            return true;
    return is_option(word);
}

/* Returns the end of what must stay on one row: a word, or a program with its options and their
 * values. */
static const char *end_of_piece(const char *word)
{
    const char *end = strchrnul(word, ' ');

    while (*end && !strchr(",;:", end[-1]) && (takes_word(word) || is_option(end + 1))) {
        const char *quote = end[1] == '\'' ? strchr(end + 2, '\'') : NULL;

        word = end + 1;
        end = strchrnul(quote ? quote : word, ' ');
    }
    return end;
}

/* Returns the columns that are needed to go on in this row. An error follows a colon, and stays in
 * one piece if a row has room for it. */
static int columns_needed(const char *at, size_t len, bool follows_colon, int room)
{
    int rest = follows_colon ? text_width(at, strlen(at), false) : INT_MAX;

    return rest <= room ? rest : text_width(at, len, false);
}

void paragraph_add(struct strbuf *out, const char *text, int column, int width)
{
    const int indent = (int)strlen(PARAGRAPH_INDENT);
    LOCAL_STRBUF safe = {0};
    int gap = 0;

    printable_adds(&safe, text);
    for (const char *at = strbuf_text(&safe); *(at += strspn(at, " ")); gap = 1) {
        size_t len = (size_t)(end_of_piece(at) - at);
        bool follows_colon = gap > 0 && out->data[out->len - 1] == ':';

        if (gap > 0 &&
            column + gap + columns_needed(at, len, follows_colon, width - indent) > width) {
            strbuf_adds(out, "\n" PARAGRAPH_INDENT);
            column = indent;
            gap = 0;
        }
        strbuf_addf(out, "%*s%.*s", gap, "", (int)len, at);
        column += gap + text_width(at, len, false);
        at += len;
    }
    strbuf_addc(out, '\n');
}
