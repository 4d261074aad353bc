#include "choose_question.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/list.h"
#include "config/suggest.h"
#include "config/value.h"
#include "fit.h"
#include "journal/folder/journal_folder.h"
#include "journal/tracker_paths.h"
#include "meant_question.h"

/* ---- journals ---- */

/* Between a rotation and the next line, or before the first line, only its other files exist. */
static bool has_files(const char *word)
{
    static const char *const endings[] = {"", ".1", ".1.gz"};

    for (size_t i = 0; i < sizeof(endings) / sizeof(*endings); i++) {
        LOCAL_STRBUF path = {0};
        struct stat st;

        strbuf_addf(&path, "%s%s", word, endings[i]);
        if (lstat(path.data, &st) == 0 && !S_ISDIR(st.st_mode))
            return true;
    }
    return side_file_exists(word, SIDE_STATE);
}

/* A settings file counts, too, since its error names the right option. */
static bool looks_like_file(const char *word)
{
    const char *dot = strrchr(word, '.');

    if (!*word || strchr(word, '/') || tracker_path_is_pattern(word) || dot == word)
        return true;
    if (!dot || strchr(word, '@'))
        return false;
    return strstr(word, ".events") ||
           list_has("jsonl, ndjson, json, journal, log, txt, gz, yaml, yml", dot + 1);
}

bool words_is_journal(const char *word, const struct config *cfg)
{
    if (cfg && strcmp(word, cfg->monitor.events_file) == 0)
        return true;
    return looks_like_file(word) || has_files(word);
}

/* Returns the next word that may be something else than a journal, or NULL. */
static struct arg_word *find_plain(const struct options *o, const struct config *cfg)
{
    ARRAY_EACH (w, &o->words) {
        if (!w->option && !words_is_journal(w->value, cfg))
            return w;
    }
    return NULL;
}

/* ---- by options ---- */

static const struct question *chosen_by(const struct arg_word *w)
{
    return w->option ? question_of_option(w->option) : NULL;
}

/* --order and --overdue are filters, too, but by themselves they ask their own questions. */
static bool has_question(const struct options *o)
{
    ARRAY_EACH (w, &o->words) {
        if (chosen_by(w))
            return true;
    }
    return false;
}

/* Returns an option that would choose another question than `q`, and that `q` does not take. */
static const char *find_rival(const struct options *o, const struct question *q)
{
    ARRAY_EACH (w, &o->words) {
        if (chosen_by(w) && !question_takes(q, w->option))
            return w->option;
    }
    return NULL;
}

/* One option may serve another, as --order does in `--refused --order 7`. So the question is the
 * one that takes all the others. If two take each other, the later row is the more special one. */
static const struct question *choose_by_options(const struct options *o)
{
    const struct question *found = NULL;

    EACH_QUESTION (q) {
        if (q->option && options_has(o, q->option) && !find_rival(o, q))
            found = q;
    }
    return found;
}

static int refuse_rivals(const struct options *o, struct err *e)
{
    ARRAY_EACH (a, &o->words) {
        ARRAY_EACH (b, &o->words) {
            if (chosen_by(a) && chosen_by(b) && !question_takes(chosen_by(a), b->option) &&
                !question_takes(chosen_by(b), a->option))
                return err_set(e, ERR_USAGE, "--%s and --%s: only one of them at a time", a->option,
                               b->option);
        }
    }
    return err_set(e, ERR_USAGE, "these options ask several questions: only one at a time");
}

/* ---- by words ---- */

/* Several words are one text, as in `monitor Zoe Muller`. */
static void take_operand(struct options *o, struct arg_word *w, const struct config *cfg)
{
    LOCAL_STRBUF text = {0};

    strbuf_adds(&text, w->value);
    for (struct arg_word *more; (more = find_plain(o, cfg));) {
        strbuf_addf(&text, " %s", more->value);
        array_remove(&o->words, more);
    }
    w->value = arena_strdup(&o->arena, text.data);
}

/* After an option that takes free text, a word may be the rest of a value without quotes. */
static bool follows_text(const struct options *o, const struct arg_word *w)
{
    const char *option = w > o->words.items ? w[-1].option : NULL;

    return option && list_has("cause, exact-cause, summary, note, customer, field", option);
}

static int refuse_word(const struct options *o, const struct arg_word *w, const struct question *q,
                       struct err *e)
{
    if (follows_text(o, w))
        return err_set(e, ERR_USAGE,
                       "%s: unexpected argument after --%s; a value with spaces needs quotes",
                       value_quote(w->value).text, w[-1].option);
    return err_set(e, ERR_USAGE, "%s: unexpected argument; see monitor help %s",
                   value_quote(w->value).text, q->name);
}

/* The word after the name is the operand even if it looks like a path, as the order 2026/17
 * does. */
static int take_name(struct options *o, struct arg_word *w, const struct question *q,
                     const struct config *cfg, struct err *e)
{
    struct arg_word *next = w + 1;
    const struct arg_word *end = o->words.items + o->words.count;

    *w = (struct arg_word){.option = q->option};
    while (next < end && next->option)
        next++;
    if (q->operand && (next == end || !*next->value))
        return err_set(e, ERR_USAGE, "%s: needs a value (%s)", q->name, q->operand);
    if (q->operand) {
        w->value = next->value;
        array_remove(&o->words, next);
        take_operand(o, w, cfg);
    }
    if ((next = find_plain(o, cfg)))
        return refuse_word(o, next, q, e);
    return 0;
}

static bool is_of_screen(const char *option)
{
    return question_takes(&questions[0], option) && !selection_args_uses(option);
}

/* With --json, with an option of the screen or with only its log, the word has always been a
 * journal that may appear later. That never held with --act, which is a newer option. */
static bool may_search(const struct options *o, const struct question *search)
{
    if (o->json || options_has(o, "order") || (options_has(o, "log") && !options_has(o, "events")))
        return false;
    if (options_has(o, "act"))
        return true;
    ARRAY_EACH (w, &o->words) {
        if (w->option && !question_takes(search, w->option) &&
            (chosen_by(w) || is_of_screen(w->option)))
            return false;
    }
    return true;
}

/* An action fails without its journal, so a missing file can only be an id such as 2026/17. */
static bool is_id_for_action(const char *word, const struct config *cfg)
{
    if (!words_is_journal(word, cfg))
        return true;
    return strchr(word, '/') && !strpbrk(word, ".*?[") && !has_files(word);
}

/* A word elsewhere may be the rest of a note without quotes, and must not select anything. */
static void take_ids_of_action(struct options *o, const struct config *cfg)
{
    bool follows_action = false;

    if (options_has(o, "order"))
        return;
    ARRAY_EACH (w, &o->words) {
        const struct question *q = chosen_by(w);

        if (w->option) {
            follows_action = q && q->act && !q->operand;
        } else if (follows_action && is_id_for_action(w->value, cfg)) {
            w->option = "order";
            arg_list_add(&o->selecting.values[SELECT_ORDER], w->value);
        }
    }
}

static int take_words(struct options *o, const struct config *cfg, struct err *e)
{
    const struct question *search = question_named("order");
    struct arg_word *w = find_plain(o, cfg);
    const struct question *named = w ? question_named(w->value) : NULL;

    /* In `monitor --check check`, the option has chosen, and the word is a journal. */
    if (named && !find_rival(o, named) && !options_has(o, named->option))
        return take_name(o, w, named, cfg, e);
    if (w && may_search(o, search)) {
        w->option = search->option;
        take_operand(o, w, cfg);
        o->searched_word = w->value;
    }
    return 0;
}

/* Together with another filter, --order takes only ids, so a name would give an empty list. */
static int refuse_filtered_search(const struct options *o, struct err *e)
{
    ARRAY_EACH (w, &o->words) {
        if (w->option && selection_args_uses(w->option) && strcmp(w->option, "order") != 0)
            return err_set(e, ERR_USAGE,
                           "%s: a search takes no --%s; filter with --order, --customer or --field",
                           value_quote(o->searched_word).text, w->option);
    }
    return 0;
}

/* --order and --overdue become the screen's filters, also if they were given as words. */
static const struct question *choose_screen(struct options *o)
{
    struct arg_list *values = o->selecting.values;

    if (options_has(o, "order") && values[SELECT_ORDER].count == 0)
        arg_list_add(&values[SELECT_ORDER], options_value(o, "order"));
    if (options_has(o, "overdue") && values[SELECT_OVERDUE].count == 0)
        arg_list_add(&values[SELECT_OVERDUE], "");
    return &questions[0];
}

int words_choose(struct options *o, const struct config *cfg, struct err *e)
{
    take_ids_of_action(o, cfg);
    if (take_words(o, cfg, e) < 0)
        return -1;
    if (o->searched_word && options_has(o, "act") && refuse_filtered_search(o, e) < 0)
        return -1;
    ARRAY_EACH (w, &o->words) {
        if (w->value && (!w->option || strcmp(w->option, "events") == 0))
            arg_list_add(&o->events, w->value);
    }
    if (!has_question(o))
        o->question = o->json ? question_named("report") : &questions[0];
    else if (options_has(o, "act") && !find_rival(o, &questions[0]))
        o->question = choose_screen(o);
    else
        o->question = choose_by_options(o);
    return o->question ? 0 : refuse_rivals(o, e);
}

bool words_as_search(const struct options *o, const struct config *cfg, struct options *search)
{
    const struct question *q = question_named("order");
    const struct arg_word *id = find_plain(o, cfg);

    if (!id || !o->json || has_question(o))
        return false;
    ARRAY_EACH (w, &o->words) {
        if (w->option && !question_takes(q, w->option))
            return false;
    }
    *search = *o;
    search->question = q;
    search->is_attempt = true;
    search->sources = NULL;
    search->words = (struct arg_words){0};
    *array_add(&search->words) = (struct arg_word){q->option, id->value};
    search->events = (struct arg_list){0};
    ARRAY_EACH (journal, &o->events) {
        if (*journal != id->value)
            arg_list_add(&search->events, *journal);
    }
    return true;
}

/* Choosing changes the words, so this tries it on a copy. The real choice reports any mistake. */
bool words_name_journal(const struct options *o, const struct config *cfg)
{
    struct options copy = {.json = o->json};
    struct options search = {0};
    int count;

    ARRAY_EACH (w, &o->words)
        *array_add(&copy.words) = *w;
    words_choose(&copy, cfg, &(struct err){0});
    count = words_as_search(&copy, cfg, &search) ? search.events.count : copy.events.count;
    free(search.words.items);
    free(search.events.items);
    options_release(&copy);
    return count > 0;
}

const char *words_doubtful_journal(const struct options *o)
{
    const struct arg_word *w = find_plain(o, NULL);

    return w ? w->value : NULL;
}

void words_warn_of_journals(const struct options *o, const struct config *cfg)
{
    const struct arg_word *w = find_plain(o, cfg);
    const struct question *q = o->question;
    LOCAL_STRBUF advice = {0}, meant = {0};

    if (!w || (q->traits & IS_PLUGIN))
        return;
    meant_question_add(w->value, &meant);
    if (question_named(w->value))
        strbuf_addf(&advice, "see `monitor help %s`", w->value);
    else if (question_of_option(w->value))
        strbuf_addf(&advice, "see `monitor help %s` for the option --%s", w->value, w->value);
    else if (follows_text(o, w) && (q->json || q->act))
        strbuf_adds(&advice, "a value with spaces needs quotes");
    else if (meant.len > 0 && q->json)
        strbuf_adds(&advice, meant.data);
    else if (q->json)
        strbuf_adds(&advice, "`monitor order ID` searches for an order");
    else
        return;
    fit_say("monitor: %s is treated as a journal file; %s\n", value_quote(w->value).text,
            advice.data);
}

int words_refuse_option(const char *words, enum err_kind kind, struct err *e)
{
    LOCAL_STRBUF first = {0};
    const struct question *q;
    const char *program;

    if (!words)
        return 0;
    strbuf_add(&first, words, strcspn(words, " "));
    q = question_of_option(first.data);
    if (q)
        return err_set(e, kind, "%s needs its dashes: --%s; see monitor help %s",
                       q->act ? "an action" : "this option", q->option, q->option);
    program = suggest_program_of(first.data);
    if (program)
        return err_set(e, kind, "no order was found; did you mean `%s --%s`?", program, first.data);
    return 0;
}
