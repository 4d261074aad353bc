#include "text/paragraph.h"

#include <limits.h>
#include <string.h>

#include "base/utf8.h"
#include "text/screen.h"

#define ESCAPED_QUOTE "'\\''"

static bool is_option(const char *word)
{
    return word[0] == '-' && word[1] != ' ' && word[1] != '\0';
}

static bool begins_with(const char *word, const char *start)
{
    return strncmp(word, start, strlen(start)) == 0;
}

/* These options end the commands that stand in a sentence, which goes on after them. */
static bool is_last_option(const char *word)
{
    static const char *const options[] = {"--with-earlier ", "--dismiss-deleted ", "--by-cause ",
                                          "--detect ",       "--discover ",        "--resume ",
                                          "--retrying "};

    for (size_t i = 0; i < sizeof(options) / sizeof(*options); i++)
        if (begins_with(word, options[i]))
            return true;
    return false;
}

static bool takes_word(const char *word)
{
    static const char *const programs[] = {"monitor ", "chmod ", "docker ", "compose "};
    const char *slash = memrchr(word, '/', strcspn(word, " "));

    for (size_t i = 0; i < sizeof(programs) / sizeof(*programs); i++)
        if (begins_with(slash ? slash + 1 : word, programs[i]))
            return true;
    return is_option(word) && !is_last_option(word);
}

/* As in `monitor order ID` and `monitor -c trace.yaml services`. `before` may be NULL. */
static bool continues_question(const char *before, const char *word)
{
    if (!before)
        return false;
    return begins_with(word, "order ") || begins_with(before, "-c ") ||
           begins_with(before, "--events ");
}

/* Returns the quote that ends a word for the shell, as in 'it'\''s late'; or NULL. */
static const char *find_last_quote(const char *word)
{
    const char *quote = *word == '\'' ? strchr(word + 1, '\'') : NULL;

    while (quote && strncmp(quote, ESCAPED_QUOTE, strlen(ESCAPED_QUOTE)) == 0)
        quote = strchr(quote + strlen(ESCAPED_QUOTE), '\'');
    return quote;
}

const char *paragraph_end_of_piece(const char *word)
{
    const char *end = strchrnul(word, ' ');
    const char *before = NULL;

    while (*end && !strchr(",;:", end[-1])) {
        const char *quote = find_last_quote(end + 1);

        if (!takes_word(word) && !is_option(end + 1) && !continues_question(before, word))
            break;
        before = word;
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
        size_t len = (size_t)(paragraph_end_of_piece(at) - at);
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
