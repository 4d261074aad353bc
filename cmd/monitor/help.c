#include "help.h"

#include <string.h>

#include "choose_question.h"
#include "config/help.h"
#include "config/suggest.h"
#include "config/usage.h"
#include "config/value.h"

#define QUESTION_COLUMN 22
#define ACT             "act" /* an option of the screen, which has no name to ask help for */

/* The short help of an option under an action for which its usual first sentence would be wrong. */
static const struct {
    const char *action, *option, *help;
} meanings[] = {
    {"refund", "note", "Record this note instead of \"refunded\"."},
    {"refund", "service", "Also cover this consumer group."},
    {"refund", "json", "Print each order's result as JSON."},
    {"close", "order", "Close the order with this id."},
    {"unclose", "order", "Open the order with this id again."},
    {"note", "order", "Add the note to the order with this id."},
    {"pause", "service", "Pause only this consumer group."},
    {"resume", "service", "Resume only this consumer group."},
};

static void add_head(const struct question *q, struct strbuf *out)
{
    if (q->name)
        strbuf_adds(out, q->name);
    else
        strbuf_addf(out, "--%s", q->option);
    if (q->operand)
        strbuf_addf(out, " %s", q->operand);
}

static void add_question(const struct question *q, struct strbuf *out)
{
    LOCAL_STRBUF head = {0};

    strbuf_adds(&head, "  ");
    add_head(q, &head);
    usage_add_brief(head.data, q->help, QUESTION_COLUMN, out);
}

static bool is_own_option(const struct question *q, const struct arg *arg)
{
    return strcmp(arg->name, q->option) != 0 && question_takes(q, arg->name) &&
           !question_is_common_option(arg->name);
}

static void add_own_option(const struct question *q, struct arg arg, struct strbuf *out)
{
    for (size_t i = 0; i < sizeof(meanings) / sizeof(*meanings); i++) {
        if (strcmp(meanings[i].action, q->option) == 0 && strcmp(meanings[i].option, arg.name) == 0)
            arg.help = meanings[i].help;
    }
    usage_add_option(&arg, false, out);
}

static const char *help_of_act(const struct arg *args)
{
    while (strcmp(args->name, ACT) != 0)
        args++;
    return args->help;
}

/* ---- the kinds of help ---- */

/* It must fit on a screen of 24 rows, so it has only the actions of the person on call. */
static void add_overview(const struct arg_program *program, const struct arg *args,
                         struct strbuf *out)
{
    static const char *const actions[] = {"retry-now", "give-up", "pause", "refund"};

    usage_add_synopsis(program, out);
    strbuf_adds(
        out, "Shows your orders live, or answers a question. It needs no broker and no topic.\n");
    EACH_QUESTION (q) {
        if (q->name)
            add_question(q, out);
    }
    add_question(question_of_option("listen"), out);
    strbuf_adds(out,
                "Any other word is searched for as an ID or a name. Actions are always options:\n");
    for (size_t i = 0; i < sizeof(actions) / sizeof(*actions); i++)
        add_question(question_of_option(actions[i]), out);
    usage_add_brief("  --" ACT, help_of_act(args), QUESTION_COLUMN, out);
    strbuf_adds(out,
                "`producer --redrive` sends refused orders again. `monitor help NAME` has\n"
                "examples. `monitor --help all` has the rest: -c FILE, --dismiss, --close, etc.\n");
}

static void add_details(const struct arg_program *program, const struct question *q,
                        const struct arg *args, struct strbuf *out)
{
    bool has_options = false;

    strbuf_addf(out, "Usage: %s ", program->name);
    add_head(q, out);
    strbuf_adds(out, " [options] [JOURNAL]...\n\n");
    help_add_text(q->help, 0, out);
    usage_add_examples(program->name, q->examples, QUESTION_EXAMPLES, out);
    for (const struct arg *arg = args; arg->name; arg++) {
        bool is_filter = (selection_args_uses(arg->name) & q->filters) != 0;

        if (!is_own_option(q, arg) || is_filter)
            continue;
        strbuf_adds(out, has_options ? "" : "\nOptions:\n");
        has_options = true;
        add_own_option(q, *arg, out);
    }
    strbuf_adds(out, q->filters ? "\nFilters:\n" : "");
    selection_args_add_help(q->filters, out);
    strbuf_adds(out,
                "\n`monitor --help all` says more about each option, and lists the common ones.\n");
}

static void add_acting(const struct arg_program *program, const struct question *screen,
                       const struct arg *args, struct strbuf *out)
{
    strbuf_addf(out, "Usage: %s --" ACT " [options] [ID] [JOURNAL]\n\n", program->name);
    help_add_text(help_of_act(args), 0, out);
    usage_add_examples(program->name, screen->examples, QUESTION_EXAMPLES, out);
    strbuf_adds(out, "\nFilters:\n");
    selection_args_add_help(screen->filters, out);
    strbuf_adds(out, "\nOn the screen, ? lists the keys.\n");
}

/* The manual pages and the completions are made from this. */
static void add_all(const struct arg_program *program, const struct arg *args, struct strbuf *out)
{
    struct arg_program whole = *program;
    LOCAL_STRBUF text = {0};

    strbuf_adds(&text, "\nQuestions:\n");
    EACH_QUESTION (q) {
        LOCAL_STRBUF takes = {0};

        if (!q->name)
            continue;
        add_question(q, &text);
        strbuf_addf(&takes, "The same as `--%s`. It takes", q->option);
        for (const struct arg *arg = args; arg->name; arg++)
            if (is_own_option(q, arg))
                strbuf_addf(&takes, " `--%s`,", arg->name);
        takes.data[takes.len - 1] = '.';
        help_add_text(takes.data, QUESTION_COLUMN, &text);
    }
    whole.more_help = text.data;
    usage_add(&whole, args, true, out);
}

/* ---- which help is meant ---- */

/* The overview lists ID among the questions, as the short form of `order ID`. */
static const struct question *find_topic(const char *word)
{
    const struct question *q = question_named(strcasecmp(word, "ID") == 0 ? "order" : word);
    const char *option = word + strspn(word, "-");

    if (strcmp(option, ACT) == 0)
        return &questions[0];
    return q ? q : question_of_option(option);
}

static int refuse_topic(const char *word, struct err *e)
{
    const char *option = word + strspn(word, "-");
    const char *program = suggest_program_of(option);
    struct suggestion s = {.asked = word};

    EACH_QUESTION (q) {
        const char *name = q->name ? q->name : q->option;

        if (name)
            suggest_consider(&s, name, strlen(name));
    }
    suggest_consider(&s, ACT, strlen(ACT));
    if (program)
        err_set(e, ERR_USAGE, "not an option of the monitor; see %s --%s --help", program, option);
    else if (suggest_is_near(&s))
        suggest_refuse(&s, "unknown question", "", e);
    else
        err_set(e, ERR_USAGE,
                "unknown question; monitor --help all lists the questions and the settings");
    return err_wrap(e, "help %s", value_quote(word).text);
}

static const struct arg_word *find_help(const struct arg_words *words)
{
    bool is_first = true;

    ARRAY_EACH (w, words) {
        if (w->option && strcmp(w->option, "help") == 0)
            return w;
        if (!w->option && is_first && strcmp(w->value, "help") == 0 &&
            !words_is_journal(w->value, NULL))
            return w;
        is_first &= w->option && !question_of_option(w->option);
    }
    return NULL;
}

/* The question may come before or after the request for help, as a word or as an option. */
int help_answer(const struct arg_program *program, const struct arg *args, struct strbuf *out,
                struct err *e)
{
    const struct arg_word *help = find_help(program->words);
    const struct question *q = NULL;

    if (!help)
        return 0;
    ARRAY_EACH (w, program->words) {
        const char *word = w->option && w != help ? w->option : w->value;
        bool is_topic = w == help || (w > help && !w->option);

        if (is_topic && word && strcmp(word, "all") == 0) {
            add_all(program, args, out);
            return 0;
        }
        if (!q && word)
            q = find_topic(word);
        if (!q && is_topic && w != help)
            return refuse_topic(word, e);
    }
    if (!q)
        add_overview(program, args, out);
    else if (q == &questions[0])
        add_acting(program, q, args, out);
    else
        add_details(program, q, args, out);
    return 0;
}
