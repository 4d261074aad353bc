#include "config/command_mask.h"

#include <ctype.h>
#include <string.h>

#include "base/regex.h"
#include "base/url.h"

#define BETWEEN_WORDS " \t\r\n;|&<>()"

/* Quotes, backslashes and $(...) keep a word together. */
static size_t word_len(const char *word)
{
    const char *p = word;
    char quote = 0;
    int depth = 0;

    for (; *p; p++) {
        if (*p == '\\' && quote != '\'' && p[1])
            p++;
        else if (quote)
            quote = *p == quote ? 0 : quote;
        else if (strchr("'\"`", *p))
            quote = *p;
        else if (*p == '(' && p > word && (depth > 0 || p[-1] == '$'))
            depth++;
        else if (depth > 0)
            depth -= *p == ')';
        else if (strchr(BETWEEN_WORDS, *p))
            break;
    }
    return (size_t)(p - word);
}

static void add_value(struct strbuf *out, const char *value)
{
    bool is_variable =
        regex_matches(value, "^\"?([$][a-z0-9_]+|[$][{][a-z0-9_]+[}])?\"?$", NULL, 0);

    strbuf_adds(out, is_variable ? value : SECRET_MASK);
}

/* `colon` is that of its "://". */
static void add_word_with_url(struct strbuf *out, struct strbuf *word, const char *colon)
{
    char last = word->data[word->len - 1];
    const char *url = colon;

    while (url > word->data && isalnum((unsigned char)url[-1]))
        url--;
    strbuf_add(out, word->data, (size_t)(url - word->data));
    if (strchr("'\"", last))
        strbuf_cut(word, word->len - 1);
    url_mask(out, url);
    if (strchr("'\"", last))
        strbuf_addc(out, last);
}

static void add_word(struct strbuf *out, struct strbuf *word)
{
    const char *equals = strchr(word->data, '=');
    const char *colon = strstr(word->data, "://");
    const char *at;
    LOCAL_STRBUF name = {0};

    if (colon && (!equals || colon < equals)) {
        add_word_with_url(out, word, colon);
        return;
    }
    strbuf_add(&name, word->data, equals ? (size_t)(equals + 1 - word->data) : word->len);
    if (equals && strchr(name.data, ':') && strchr(equals, '@')) { /* me:pass=word@host */
        strbuf_adds(out, SECRET_MASK);
        return;
    }
    at = strrchr(name.data, '@');
    if (at && memchr(name.data, ':', (size_t)(at - name.data))) /* me:password@host */
        strbuf_addf(out, SECRET_MASK "%s", at);
    else
        strbuf_adds(out, name.data);
    if (equals)
        add_value(out, equals + 1);
}

void command_mask(struct strbuf *out, const char *command)
{
    while (*command) {
        size_t len = word_len(command);
        LOCAL_STRBUF word = {0};

        if (len == 0) {
            strbuf_addc(out, *command++);
            continue;
        }
        strbuf_add(&word, command, len);
        add_word(out, &word);
        command += len;
    }
}
