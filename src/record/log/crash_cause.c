#include "record/log/crash_cause.h"

#include <string.h>

#include "base/strbuf.h"
#include "base/utf8.h"

#define DETAILS_MS 1000 /* from a line with an error to the last of its details */

/* The first letter is left out where it may be a capital or not. */
static bool names_error(const char *text)
{
    static const char *const errors[] = {
        "rror:", "rror [", "xception:", "xception in ", "ejection:", "panic: "};

    for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++)
        if (strstr(text, errors[i]))
            return true;
    return false;
}

/* True for a line of a stack, and for what Go and Rust print after it. */
static bool is_detail(const char *line)
{
    static const char *const details[] = {" ", "\t", "exit status ", "note: ", "stack backtrace:"};

    for (size_t i = 0; i < sizeof(details) / sizeof(details[0]); i++)
        if (strncmp(line, details[i], strlen(details[i])) == 0)
            return true;
    return false;
}

void crash_cause_note(struct crash_cause *c, const char *line, size_t len, bool is_output,
                      int64_t now_ms)
{
    LOCAL_STRBUF text = {0};
    size_t used = printable_add_marked(&text, line, len, sizeof(c->text) - 1);
    bool is_error = names_error(strbuf_text(&text));

    if (text.len == 0 || (is_output && !is_error))
        return;
    c->line_ms = now_ms;
    if (is_error)
        c->error_ms = now_ms;
    if (!is_detail(line) && (is_error || now_ms - c->error_ms >= DETAILS_MS)) {
        utf8_copy(c->text, sizeof(c->text), text.data);
        c->is_cut = used < len;
    }
}

struct crash_cause crash_cause_of_lines(const char *lines)
{
    struct crash_cause c = {0};

    for (const char *line = lines; *line; line = strchr(line, '\n') + 1)
        crash_cause_note(&c, line, strcspn(line, "\n"), false, DETAILS_MS);
    if (!*c.text) {
        utf8_copy(c.text, sizeof(c.text), lines);
        c.text[strcspn(c.text, "\n")] = '\0';
    }
    return c;
}

bool crash_cause_sounds_bad(const char *line)
{
    static const char *const words[] = {"error", "exception", "fatal",  "panic",
                                        "fail",  "refused",   "cannot", "denied"};

    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
        if (strcasestr(line, words[i]))
            return true;
    return false;
}
