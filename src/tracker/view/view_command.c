/* What the view says about the user's command. A process that ends is reported once, and not again
 * for each order that it leaves. */

#include "tracker/view/view.h"

#include "base/json_doc.h"
#include "text/format.h"
#include "text/plain_line.h"
#include "text/plural.h"

#define QUOTE_BYTES 200

#define HOW_TO_ANSWER                                                                       \
    "Print each answer as one line of JSON, with \"result\" and the \"id\" of the request " \
    "(not of the order), and flush it."

/* ---- lines that are no answers ---- */

static bool is_json(const char *line, size_t len)
{
    struct cJSON *value = json_doc_read(line, len);
    bool is_valid = value != NULL;

    cJSON_Delete(value);
    return is_valid;
}

/* A command that works may print lines of its own, so only a line with a brace is an answer. */
static void take_ignored_line(void *view, size_t worker, const char *line, size_t len)
{
    struct view *v = view;
    struct view_report r = {VIEW_OTHERS, LOG_WARN, .one = "ignored line", .many = "ignored lines"};
    LOCAL_STRBUF quote = {0};
    char first;

    if (line)
        plain_line_add(&quote, line, len, QUOTE_BYTES);
    view_stderr_note_output(v, worker, &quote);
    first = *strbuf_text(&quote);
    if (first == ' ' || first == '}') /* it continues the line before */
        return;
    if (!line) {
        r.cause = "a line of the handler is longer than processor.max_answer_bytes";
        r.remedy = "Keep answers short, and write other text to standard error.";
    } else if (is_json(line, len)) {
        r.cause = "a line of the handler lacks \"result\" or the request's \"id\"";
        r.remedy = HOW_TO_ANSWER;
    } else if (first == '{') {
        r.cause = "the handler's answer is not JSON";
        r.remedy = "Let a library write it, such as json.dumps, JSON.stringify or jq -c.";
    } else {
        r.cause = "the handler prints a line that is not JSON";
        r.remedy = "Standard output is for answers. Write other text to standard error.";
    }
    if (!v->ignored || first == '{')
        v->ignored = r.cause;
    v->has_ignored_answer |= first == '{';
    r.headline = r.cause;
    r.quote = quote.data;
    view_report(v, &r);
}

/* ---- ends ---- */

/* `what` is the headline without the number of orders. Returns true if it was news. */
static bool report_end(struct view *v, const struct command_end *end, struct view_report r,
                       const char *what)
{
    LOCAL_STRBUF headline = {0};

    strbuf_addf(&headline, "the handler %s", what);
    if (v->waiting > 0)
        strbuf_addf(&headline, "; %s order%s", format_count(v->waiting).text,
                    ONE_OR_MANY(v->waiting, " waits", "s wait"));
    r.level = LOG_ERROR;
    r.headline = headline.data;
    return view_failure(v, r, !end->has_read);
}

static void report_timeout(struct view *v, const struct command_end *end, const char *how)
{
    const char *advice = command_end_advice(end);
    struct view_report r = {.one = "timeout", .many = "timeouts"};

    if (end->silence == SILENCE_NO_ANSWERS) {
        r.cause = v->ignored ? v->ignored : "the handler prints no answer";
        r.remedy = HOW_TO_ANSWER;
    } else if (advice) {
        r.cause = r.remedy = advice;
    } else if (v->has_ignored_answer && v->ignored) {
        r.cause = v->ignored;
        r.remedy = "If an ignored line was its answer, repair that. If it is only slow, raise "
                   "processor.timeout_ms.";
    } else {
        r.cause = "the handler does not answer in time";
        r.remedy = "If it is only slow, raise processor.timeout_ms.";
    }
    v->awaits_suspect = report_end(v, end, r, how) && end->silence == SILENCE_UNEXPLAINED;
    v->has_ignored_answer = false;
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
    const struct view_report r = {
        .one = "exit",
        .many = "exits",
        .cause = "the handler has exited without an answer",
        .remedy = "It must read requests from standard input in a loop. " HOW_TO_ANSWER};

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
    LOCAL_STRBUF how = {0}, cause = {0};

    view_stderr_end_process(v, worker, &cause);
    command_end_add_words(end, &how);
    if (end->is_idle)
        report_idle_end(v, how.data);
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
