#include "tracker/processor/command/ignored_line.h"

#include <string.h>

#include "base/utf8.h"
#include "tracker/processor/command/exchange.h"

#define BRACES_MAX 8 /* each costs a reading of the rest of the line */

/* Returns the id of an answer with which the text ends, or 0. */
static uint64_t find_answer_at_end(const char *text, size_t len)
{
    const char *end = text + len;
    struct exchange_answer answer;

    for (int n = 0; n < BRACES_MAX && end - text > 1; n++) {
        text = memchr(text + 1, '{', (size_t)(end - text - 1));
        if (!text)
            break;
        if (exchange_read(&answer, text, (size_t)(end - text)) == 0 && answer.has_kind)
            return answer.id;
    }
    return 0;
}

static bool begins_with_brace(const char *text, size_t len)
{
    size_t at = utf8_mark_len(text, len);

    while (at < len && (text[at] == ' ' || text[at] == '\t'))
        at++;
    return at < len && text[at] == '{';
}

/* On several lines, only one of our three results makes an answer: see framing.c. */
static enum ignored_kind kind_of_json(const struct exchange_answer *answer)
{
    if (!answer->has_kind)
        return IGNORED_NO_RESULT;
    return answer->id ? IGNORED_UNKNOWN_ID : IGNORED_NO_ID;
}

struct ignored_line ignored_line_judge(const char *text, size_t len)
{
    struct ignored_line line = {.kind = IGNORED_TOO_LONG, .text = text, .len = len};
    struct exchange_answer answer;
    struct err why = {0};

    if (!text)
        return line;
    if (exchange_read_or_explain(&answer, text, len, &why) == 0) {
        line.kind = kind_of_json(&answer);
        line.id = answer.id;
    } else if ((line.id = find_answer_at_end(text, len))) {
        line.kind = IGNORED_TEXT_FIRST;
    } else if (begins_with_brace(text, len)) {
        line.kind = IGNORED_BROKEN;
        line.id = answer.broken_id;
        utf8_copy(line.fault, sizeof(line.fault), why.text);
    } else {
        line.kind = IGNORED_TEXT;
    }
    return line;
}
