/* What the view says about the handler and its orders. A command that ends is reported once, and
 * not again for each order that it leaves. */

#include "tracker/view/view.h"

#include <inttypes.h>
#include <string.h>

#include "base/json_doc.h"
#include "record/actions/action.h"
#include "record/letters/shown_error.h"
#include "text/format.h"
#include "text/plural.h"
#include "tracker/consume/answer.h"
#include "tracker/consume/consume.h"

#define QUOTE_BYTES 200

#define HOW_TO_ANSWER                                                                       \
    "Print each answer as one line of JSON, with \"result\" and the \"id\" of the request " \
    "(not of the order), and flush it."

static void add_waiting(const struct view *v, struct strbuf *out)
{
    if (v->waiting > 0)
        strbuf_addf(out, "; %s order%s", format_count(v->waiting).text,
                    ONE_OR_MANY(v->waiting, " waits", "s wait"));
}

static bool report_failure(struct view *v, struct view_report r)
{
    r.subject = VIEW_HANDLER;
    v->is_handler_down |= r.level == LOG_ERROR;
    v->has_recovered = false;
    return view_report(v, &r);
}

/* ---- a command ---- */

static bool is_json(const char *line)
{
    struct cJSON *value = json_doc_read(line, strlen(line));
    bool is_valid = value != NULL;

    cJSON_Delete(value);
    return is_valid;
}

/* A command that works may print lines of its own, so only a line with a brace is an answer. The
 * log has cut a line that ends with dots, which may have been JSON. */
void view_ignored_line(struct view *v, const char *line)
{
    size_t len = strlen(line);
    bool is_cut = len > QUOTE_BYTES && strcmp(line + len - 3, "...") == 0;
    struct view_report r = {VIEW_OTHERS, LOG_WARN, .one = "ignored line", .many = "ignored lines"};
    LOCAL_STRBUF quote = {0};

    if (*line == ' ' || *line == '}') /* it continues the line before */
        return;
    if (is_cut || is_json(line)) {
        r.cause = "a line of the handler lacks \"result\" or the request's \"id\"";
        r.remedy = HOW_TO_ANSWER;
    } else if (*line == '{') {
        r.cause = "the handler's answer is not JSON";
        r.remedy = "Let a library write it, such as json.dumps, JSON.stringify or jq -c.";
    } else {
        r.cause = "the handler prints a line that is not JSON";
        r.remedy = "Standard output is for answers. Write other text to standard error.";
    }
    if (!v->ignored || *line == '{')
        v->ignored = r.cause;
    v->has_ignored_answer |= *line == '{';
    strbuf_addf(&quote, "%.*s", QUOTE_BYTES, line);
    r.headline = r.cause;
    r.lines = quote.data;
    view_report(v, &r);
}

static void report_timeout(struct view *v, const struct command_end *end)
{
    const char *advice = command_end_advice(end);
    struct view_report r = {.level = LOG_ERROR, .one = "timeout", .many = "timeouts"};
    LOCAL_STRBUF headline = {0};

    strbuf_adds(&headline, "the handler ");
    command_end_add_words(end, &headline);
    add_waiting(v, &headline);
    r.headline = headline.data;
    r.lines = end->lines;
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
    v->awaits_suspect = report_failure(v, r) && end->silence == SILENCE_UNEXPLAINED;
    v->has_ignored_answer = false;
}

/* The shell has an exit status for each reason why it cannot run a program. */
static const char *remedy_of_crash(const struct command_end *end)
{
    if (end->status == 126)
        return "Make its file executable. The tracker starts it again by itself.";
    if (end->status == 127)
        return "Check the path in processor.command. A script with Windows line endings is not "
               "found, either.";
    return "Repair it. The tracker starts it again by itself.";
}

static void take_end(void *view, const struct command_end *end)
{
    struct view *v = view;
    struct view_report r = {.level = LOG_ERROR,
                            .one = "crash",
                            .many = "crashes",
                            .lines = end->lines,
                            .remedy = remedy_of_crash(end)};
    LOCAL_STRBUF headline = {0}, how = {0};

    if (end->kind == COMMAND_TOO_SLOW) {
        report_timeout(v, end);
        return;
    }
    command_end_add_words(end, &how);
    r.cause = *end->cause ? end->cause : how.data;
    if (end->kind != COMMAND_EXITED) {
        strbuf_addf(&headline, "the handler %s", how.data);
    } else if (end->status != 0) {
        strbuf_addf(&headline, "the handler crashed (exit status %d)", end->status);
    } else {
        r.one = "exit";
        r.many = "exits";
        r.cause = "the handler has exited without an answer";
        r.remedy = "It must read requests from standard input in a loop. " HOW_TO_ANSWER;
        strbuf_adds(&headline, r.cause);
    }
    add_waiting(v, &headline);
    r.headline = headline.data;
    v->awaits_suspect = report_failure(v, r);
}

struct command_observer view_observer(struct view *v)
{
    return (struct command_observer){.self = v, .end = take_end};
}

/* ---- orders ---- */

/* These errors of command.c are stored, and were worded before the cause was known. */
void view_add_error(const struct view *v, const char *error, struct strbuf *out)
{
    bool is_ignored = shown_error_is_about_output(error);
    LOCAL_STRBUF shown = {0};

    shown_error_add(&shown, error);
    explanation_add_once(out, is_ignored && v->ignored ? v->ignored : strbuf_text(&shown));
}

static void add_order(const struct order_facts *o, const struct message *m, struct strbuf *out)
{
    if (o->id)
        strbuf_addf(out, "order %.200s", o->id);
    else
        strbuf_addf(out, "record %s/%" PRId32 " @%" PRId64, m->topic, m->partition, m->offset);
    if (o->status)
        strbuf_addf(out, " (%.200s)", o->status);
}

/* A response has a detail if its error is cut off, perhaps before the reason. */
static void add_explained(const struct view *v, const char *error, const struct explanation *x,
                          struct strbuf *out)
{
    if (x->summary && x->detail)
        strbuf_addf(out, "%.*s: %s", (int)strcspn(error, ":"), error, x->summary);
    else
        view_add_error(v, error, out);
}

static void name_suspect(struct view *v, const struct seen_attempt *a)
{
    LOCAL_STRBUF text = {0};

    if (!v->awaits_suspect || a->result->hint != HINT_NO_ANSWER)
        return;
    v->awaits_suspect = false;
    strbuf_adds(&text, "Its oldest open request was for ");
    add_order(a->order, a->message, &text);
    strbuf_addc(&text, '.');
    view_say_more(v, text.data);
}

static void report_attempt(struct view *v, const struct seen_attempt *a)
{
    struct view_report r = {.level = LOG_WARN, .one = "failed attempt", .many = "failed attempts"};
    LOCAL_STRBUF headline = {0}, cause = {0};

    if (a->kind == SEEN_OUTAGE) {
        r.level = LOG_ERROR;
        r.remedy = "Start or repair it, or correct the processor.* settings. The orders wait.";
        strbuf_adds(&headline, "the handler is unavailable: ");
    } else {
        v->retrying += a->is_first;
        r.is_of_new_order = a->is_first;
        r.remedy = v->handler == PROCESSOR_COMMAND
                       ? "The order is tried again. If you change the handler, restart the tracker."
                       : "The tracker tries it again by itself.";
        add_order(a->order, a->message, &headline);
        strbuf_adds(&headline, " failed: ");
    }
    add_explained(v, a->result->text, &a->result->explanation, &headline);
    view_add_error(v, answer_logged_text(a->result), &cause);
    r.headline = headline.data;
    r.cause = strbuf_text(&cause);
    report_failure(v, r);
}

/* An order in progress may be on a further attempt, so `retrying` falls only if there is none. */
void view_count_orders(struct view *v, const struct consume *c)
{
    size_t waiting = c->env.deferred.count;
    size_t retrying = waiting;

    for (size_t i = 0; i < c->lane_count; i++) {
        const struct slots *s = &c->lanes[i]->slots;

        waiting += s->count - s->counts[SLOT_SETTLED];
        retrying += s->counts[SLOT_WAITING] + s->counts[SLOT_PARKED] + s->ready_repeats;
    }
    v->waiting = (int64_t)waiting;
    if (retrying > 0 || c->env.in_flight == 0)
        v->retrying = (int64_t)retrying;
}

/* While single orders keep failing, the success of another order proves no repair. */
static bool shows_repair(const struct view *v, const struct seen_attempt *success)
{
    if (v->handler == PROCESSOR_SIMULATE)
        return false;
    return v->is_handler_down || !success->is_first || v->retrying == 0;
}

void view_attempt(struct view *v, const struct seen_attempt *a)
{
    const struct attempt_result *r = a->result;
    bool has_ended = r->kind == ATTEMPT_UNAVAILABLE || r->reason == RECORD_TIMEOUT;

    if (v->handler == PROCESSOR_WATCH)
        return;
    if (a->kind == SEEN_SUCCESS) {
        if (shows_repair(v, a))
            v->has_recovered = view_has_trouble(v, VIEW_HANDLER, NULL);
        view_show_recovery(v);
    } else if (v->handler == PROCESSOR_COMMAND && has_ended) {
        name_suspect(v, a);
    } else {
        report_attempt(v, a);
    }
}

/* Each recovery makes the next failure news, so recoveries have the limits of news, too. */
void view_show_recovery(struct view *v)
{
    static const char text[] = "the handler works again";

    if (!v->has_recovered || !failure_news_add(&v->recoveries, text, true, clock_mono_ms(v->clock)))
        return;
    view_flush(v);
    view_end(v, VIEW_HANDLER, NULL);
    view_end(v, VIEW_OTHERS, NULL);
    view_say(v, LOG_INFO, text);
    v->has_recovered = v->is_handler_down = false;
    v->ignored = NULL;
}

void view_refusal(struct view *v, const struct record_line *line)
{
    const struct explanation *x = &line->explanation;
    const char *error = line->error ? line->error : record_reason_name(line->reason);
    bool is_given_up = action_is_given_up_error(error, strlen(error));
    bool is_dropped = line->outcome == RECORD_DROPPED;
    struct view_report r = {VIEW_REFUSALS, LOG_WARN, .one = "refusal", .many = "refusals"};
    LOCAL_STRBUF headline = {0}, cause = {0};

    add_order(line->order, &line->message, &headline);
    if (is_given_up) /* the error itself begins with "given up" */
        strbuf_addc(&headline, ' ');
    else
        strbuf_adds(&headline, is_dropped ? " dropped: " : " refused: ");
    add_explained(v, error, x, &headline);
    view_add_error(v, x->summary ? x->summary : error, &cause);
    r.headline = headline.data;
    r.cause = strbuf_text(&cause);
    if (!is_given_up && !is_dropped)
        r.remedy = "To list such orders and send them again: monitor refused --by-cause";
    r.is_of_new_order = true;
    view_report(v, &r);
}
