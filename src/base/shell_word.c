#include "base/shell_word.h"

#include <stdint.h>
#include <string.h>

#include "base/utf8.h"

void shell_word_add(struct strbuf *out, const char *text)
{
    static const char plain[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-/";

    if (*text && text[strspn(text, plain)] == '\0') {
        strbuf_adds(out, text);
        return;
    }
    strbuf_addc(out, '\'');
    for (size_t len; *text; text += len + (text[len] == '\'')) {
        len = strcspn(text, "'");
        printable_add_marked(out, text, len, SIZE_MAX);
        strbuf_adds(out, text[len] ? "'\\''" : "");
    }
    strbuf_addc(out, '\'');
}
