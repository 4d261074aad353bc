/* What the view says about the user's command. A process that ends is reported once, and not again
 * for each order that it leaves. */

#include "tracker/view/view.h"

#include <inttypes.h>

#include "base/utf8.h"
#include "text/format.h"
#include "text/plain_line.h"
#include "text/plural.h"

#define QUOTE_BYTES 200

#define HOW_TO_ANSWER                                                                       \
    "Print each answer as one line of JSON, with \"result\" and the \"id\" of the request " \
    "(not of the order), and flush it."

/* ---- lines that are no answers ---- */

static const struct verdict {
    const char *cause, *remedy;
} verdicts[] = {
    [IGNORED_NOTHING] = {"the handler prints no answer", HOW_TO_ANSWER},
    [IGNORED_TEXT] = {"the handler prints a line that is not JSON",
                      "Standard output is for answers. Write other text to standard error."},
    [IGNORED_NO_RESULT] = {"a line of the handler has no \"result\" of ok, retry or reject",
                           HOW_TO_ANSWER},
    [IGNORED_TOO_LONG] = {"a line of the handler is longer than processor.max_answer_bytes",
                          "Keep answers short, and write other text to standard error."},
    [IGNORED_NO_ID] = {"the handler's answer lacks the request's \"id\", which is a string",
                       HOW_TO_ANSWER},
    [IGNORED_UNKNOWN_ID] = {"the \"id\" of the handler's answer belongs to no open request",
                            "Answer each request once, with the \"id\" of the request (not of the "
                            "order)."},
    [IGNORED_BROKEN] = {"the handler's answer is not JSON",
                        "Let a library write it, such as json.dumps, JSON.stringify or jq -c."},
    [IGNORED_TEXT_FIRST] = {"the handler prints other text on the line of its answer",
                            "An answer must begin its line. Write other text to standard error."},
};

void view_command_add_verdict(const struct view *v, enum ignored_kind kind, struct strbuf *out)
{
    strbuf_adds(out, verdicts[kind].cause);
    if (kind == IGNORED_BROKEN)
        strbuf_addf(out, ": %s", v->json_fault);
}

/* A command may print lines of its own, which must not hide what is wrong with its answers. */
static void keep_verdict(struct view *v, const struct ignored_line *line)
{
    if (line->id || line->kind > IGNORED_NO_RESULT || line->kind > v->ignored)
        v->ignored = line->kind;
    if (line->kind == IGNORED_BROKEN)
        utf8_copy(v->json_fault, sizeof(v->json_fault), line->fault);
}

static void take_ignored_line(void *view, size_t worker, const struct ignored_line *line)
{
    struct view *v = view;
    struct view_report r = {VIEW_OTHERS, LOG_WARN, .one = "ignored line", .many = "ignored lines"};
    LOCAL_STRBUF quote = {0}, cause = {0};
    char first;

    if (line->text)
        plain_line_add(&quote, line->text, line->len, QUOTE_BYTES);
    view_stderr_note_output(v, worker, &quote);
    first = *strbuf_text(&quote);
    if (line->kind == IGNORED_TEXT && (first == ' ' || first == '}'))
        return; /* it continues the line before */
    keep_verdict(v, line);
    view_command_add_verdict(v, line->kind, &cause);
    r.headline = r.cause = cause.data;
    r.remedy = verdicts[line->kind].remedy;
    r.quote = quote.data;
    view_report(v, &r);
}

/* ---- ends ---- */

/* `what` is the headline without the number of events. Returns true if it was news. */
static bool report_end(struct view *v, const struct command_end *end, struct view_report r,
                       const char *what)
{
    LOCAL_STRBUF headline = {0};

    strbuf_addf(&headline, "the handler %s", what);
    if (v->waiting > 0)
        strbuf_addf(&headline, "; %s event%s", format_count(v->waiting).text,
                    ONE_OR_MANY(v->waiting, " waits", "s wait"));
    r.level = LOG_ERROR;
    r.headline = headline.data;
    return view_failure(v, r, !end->has_read);
}

/* More time would not help a handler whose answer was ignored. */
static void report_ignored_answer(struct view *v, const struct command_end *end)
{
    enum ignored_kind kind = end->ignored ? end->ignored : v->ignored;
    struct view_report r = {.one = "timeout", .many = "timeouts"};
    LOCAL_STRBUF cause = {0}, what = {0};

    view_command_add_verdict(v, kind, &cause);
    strbuf_addf(&what, "gave no valid answer within %" PRId64 " ms, so the tracker killed it",
                end->timeout_ms);
    r.cause = cause.data;
    r.remedy = kind == IGNORED_TEXT ? HOW_TO_ANSWER : verdicts[kind].remedy;
    v->awaits_suspect = report_end(v, end, r, what.data) && end->has_worked;
}

static void report_timeout(struct view *v, const struct command_end *end, const char *how)
{
    const char *advice = command_end_advice(end);
    struct view_report r = {.one = "timeout", .many = "timeouts"};
    LOCAL_STRBUF cause = {0};

    if (advice) {
        strbuf_addf(&cause, "no answer in time; %s", advice);
        r.remedy = advice;
    } else if (end->has_overtaken) {
        strbuf_adds(&cause, "the handler answers later requests, but not this one in time");
        r.remedy = "It must answer every request within processor.timeout_ms, even one that it "
                   "skips.";
    } else {
        strbuf_adds(&cause, "the handler does not answer within processor.timeout_ms");
        r.remedy = "It must answer every request, even one that it skips. If it is only slow, "
                   "raise processor.timeout_ms.";
    }
    r.cause = cause.data;
    v->awaits_suspect = report_end(v, end, r, how) && end->silence == SILENCE_UNEXPLAINED;
}

static void report_idle_end(struct view *v, const char *how)
{
    struct view_report r = {VIEW_OTHERS, LOG_INFO, .one = "time", .many = "times"};
    LOCAL_STRBUF text = {0};

    strbuf_addf(&text, "the handler %s while it had no order", how);
    r.headline = r.cause = text.data;
    r.remedy = "The tracker starts it again by itself.";
    view_report(v, &r);
}

static void report_early_exit(struct view *v, const struct command_end *end)
{
    struct view_report r = {
        .one = "exit", .many = "exits", .cause = "the handler has exited without an answer"};

    if (end->has_worked)
        r.remedy = "It has answered other requests, so look for what ends it at this one, such as "
                   "a limit on the length of a line.";
    else
        r.remedy = "Check that it reads requests from standard input in a loop, however long "
                   "their lines are. " HOW_TO_ANSWER;
    v->awaits_suspect = report_end(v, end, r, "has exited without an answer");
}

/* The shell has an exit status for each reason why it cannot run a program. */
static const char *remedy_of_crash(const struct command_end *end)
{
    if (end->status == 126)
        return "Make its file executable. The tracker restarts the handler by itself.";
    if (end->status == 127)
        return "Check the path in processor.command. A script with Windows line endings is not "
               "found, either.";
    return "Repair it. The tracker restarts the handler by itself.";
}

/* `cause` may be "". */
static void report_crash(struct view *v, const struct command_end *end, const char *how,
                         const char *cause)
{
    const struct view_report r = {.one = "crash",
                                  .many = "crashes",
                                  .cause = *cause ? cause : how,
                                  .remedy = remedy_of_crash(end)};
    LOCAL_STRBUF what = {0};

    if (end->kind == COMMAND_EXITED)
        strbuf_addf(&what, "crashed (exit status %d)", end->status);
    else
        strbuf_adds(&what, how);
    if (*cause)
        strbuf_addf(&what, ": %s", cause);
    v->awaits_suspect = report_end(v, end, r, what.data);
}

static void take_end(void *view, size_t worker, const struct command_end *end, const char *error)
{
    struct view *v = view;
    bool has_printed = end->ignored || end->silence == SILENCE_NO_ANSWERS;
    LOCAL_STRBUF how = {0}, cause = {0};

    view_stderr_end_process(v, worker, &cause);
    command_end_add_words(end, &how);
    if (end->is_idle)
        report_idle_end(v, how.data);
    else if (end->kind == COMMAND_TOO_SLOW && has_printed)
        report_ignored_answer(v, end);
    else if (end->kind == COMMAND_TOO_SLOW)
        report_timeout(v, end, how.data);
    else if (end->kind == COMMAND_EXITED && end->status == 0)
        report_early_exit(v, end);
    else
        report_crash(v, end, how.data, error ? error : strbuf_text(&cause));
}

struct command_observer view_command_observer(struct view *v)
{
    return (struct command_observer){v, view_stderr_take, take_ignored_line, take_end};
}

void view_command_name_suspect(struct view *v, const char *order)
{
    LOCAL_STRBUF text = {0};

    if (!v->awaits_suspect)
        return;
    v->awaits_suspect = false;
    strbuf_addf(&text, "Its oldest open request was for %s.", order);
    view_say_more(v, text.data);
}
