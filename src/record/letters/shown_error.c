#include "record/letters/shown_error.h"

#include <string.h>

#define SHOWN_ANSWER_RULE "an answer is JSON, with \"result\" and the \"id\" of the request"

/* Returns what follows the words if the text begins with them, and otherwise NULL. */
static const char *after(const char *text, const char *words)
{
    return strncmp(text, words, strlen(words)) == 0 ? text + strlen(words) : NULL;
}

static bool add_crash(struct strbuf *out, const char *error)
{
    const char *end = after(error, STORED_COMMAND STORED_ENDED);
    const char *said = end ? strpbrk(end, ":;") : NULL;

    if (!said || !after(said, ": "))
        return false;
    if (after(end, STORED_WITH))
        end = after(end, STORED_WITH);
    strbuf_addf(out, "%s (%.*s)", said + 2, (int)(said - end), end);
    return true;
}

/* The answer may be cut off, so only its beginning can show that it is no JSON. */
static bool add_no_json(struct strbuf *out, const char *error)
{
    const char *at = strstr(error, STORED_NO_ANSWER "{");
    const char *answer = at ? at + strlen(STORED_NO_ANSWER) : NULL;

    if (!answer || strchr("\"}", answer[1 + strspn(answer + 1, " ")]))
        return false;
    strbuf_addf(out, "the handler's answer is not JSON: %s", answer);
    return true;
}

void shown_error_add(struct strbuf *out, const char *error)
{
    const char *result = after(error, STORED_NO_REASON);
    const char *rule = strstr(error, STORED_ANSWER_RULE);

    if (add_crash(out, error) || add_no_json(out, error))
        return;
    if (result && !strchr(result, ' '))
        strbuf_addf(out, "the handler answered %s, and gave no reason in \"error\"", result);
    else if (rule)
        strbuf_addf(out, "%.*s" SHOWN_ANSWER_RULE "%s", (int)(rule - error), error,
                    rule + strlen(STORED_ANSWER_RULE));
    else
        strbuf_adds(out, error);
}

bool shown_error_is_about_output(const char *error)
{
    return strstr(error, STORED_NO_ANSWER) || strstr(error, STORED_OUTPUT_IGNORED) ||
           strstr(error, STORED_SEE_IGNORED);
}

void shown_error_add_summary(struct strbuf *out, const char *error, const char *summary)
{
    const char *status = after(error, BEFORE_HTTP_STATUS);

    if (status)
        strbuf_addf(out, BEFORE_HTTP_STATUS "%.*s: ", (int)strspn(status, "0123456789"), status);
    strbuf_adds(out, summary);
}
