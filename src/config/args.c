#include "config/args.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/array.h"
#include "base/disk.h"
#include "base/mem.h"
#include "base/standard.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "base/version.h"
#include "config/trace_section.h"
#include "config/instance_settings.h"
#include "config/key.h"
#include "config/suggest.h"
#include "config/usage.h"
#include "config/value.h"
#include "config/mistakes.h"

#define HELP_ALL "all"

enum {
    COMMON = 8, /* number of common options */
    ARGS_MAX = 128,
};

void arg_table_add(struct arg_table *t, const struct arg *args, size_t count)
{
    t->args = mem_realloc_array(t->args, (size_t)t->count + count, sizeof(*args));
    memcpy(t->args + t->count, args, count * sizeof(*args));
    t->count += (int)count;
}

/* ---- argv ---- */

/* An option that was found in argv. */
struct given {
    const struct arg *arg;
    char name[40];     /* as the user wrote it: "--count", "-n" */
    const char *value; /* NULL for a flag */
};

/* A command line. `args` points to members of the struct, so it must not be copied. */
struct command_line {
    const struct arg_program *program;
    int argc;
    char **argv;
    int next;                      /* index of the next word in argv */
    struct arg args[ARGS_MAX + 1]; /* the program's, the common ones, then a zeroed one */
    struct given *settings;        /* and properties: for set_all */
    int setting_count;

    const char *config_file;
    const char *properties_file;
    bool wants_print, wants_porcelain, wants_help, wants_all_help, wants_version;
};

/* Copies the options of a table to `next`, each with its group. Returns the place after them. */
static struct arg *add_rows(struct arg *next, const struct arg *rows, int count)
{
    const struct arg *group = NULL;

    for (int i = 0; i < count; i++) {
        if (rows[i].kind == ARG_GROUP || rows[i].kind == ARG_RARE_GROUP) {
            group = &rows[i];
            continue;
        }
        *next = rows[i];
        next++->group = group;
    }
    return next;
}

static void init(struct command_line *cl, const struct arg_program *program, int argc, char **argv)
{
    static const struct arg common_group = {.kind = ARG_GROUP, .help = "Common options"};
    const struct arg common[COMMON] = {
        arg_text('c', "config", "FILE", &cl->config_file,
                 "Read the settings from this YAML file. The default is $CONFIG_FILE, or "
                 "`./config.yaml` if that file exists."),
        {"set", 's', ARG_ANY_SETTING, "section.key=value",
         .help = "Set one setting. For example: `-s retry.max_attempts=5`. Can be repeated."},
        {"property", 'X', ARG_PROPERTY, "name=value",
         .help = "Set one librdkafka property. Can be repeated."},
        arg_text('F', "properties", "FILE", &cl->properties_file,
                 "Read librdkafka properties from this file. It has one `name=value` per line."),
        arg_flag(0, "print-config", &cl->wants_print,
                 "Print each setting and its origin, then exit."),
        arg_flag(0, "porcelain", &cl->wants_porcelain,
                 "Print tab-separated columns for scripts. This applies to --print-config and to "
                 "`tracker --preflight`."),
        {"help", 'h', ARG_HELP, "[all]",
         .help = "Print the help, then exit. With `all`, print the full text of each option, and "
                 "the settings."},
        arg_flag('V', "version", &cl->wants_version,
                 "Print the version, then exit. The line also has the version of librdkafka."),
    };
    struct arg *next;

    *cl = (struct command_line){.program = program, .argc = argc, .argv = argv, .next = 1};
    cl->settings = mem_alloc_array((size_t)argc, sizeof(*cl->settings));
    assert(program->arg_count + COMMON <= ARGS_MAX);
    next = add_rows(cl->args, program->args, program->arg_count);
    for (int i = 0; i < COMMON; i++) {
        next[i] = common[i];
        next[i].group = &common_group;
    }
}

/* Finds an option by its letter, or by its name of `len` bytes if `letter` is 0. */
static const struct arg *find(const struct command_line *cl, const char *name, size_t len,
                              char letter)
{
    for (const struct arg *arg = cl->args; arg->name; arg++) {
        if (letter ? arg->letter == letter
                   : strlen(arg->name) == len && memcmp(arg->name, name, len) == 0)
            return arg;
    }
    return NULL;
}

/* The first `len` bytes of `word` are the unknown option, with its dashes. */
static int refuse_long(const struct command_line *cl, const char *word, size_t len, struct err *e)
{
    LOCAL_STRBUF text = {0};
    struct suggestion s = {0};
    const char *program;
    struct err why;

    strbuf_add(&text, word, len);
    s.asked = text.data + strspn(text.data, "-");
    /* The nearest option would be the opposite of these. */
    if (strcmp(s.asked, "unpause") == 0)
        s.asked = "resume";
    if (strcmp(s.asked, "unrefund") == 0)
        s.asked = "unclose";
    if (strcmp(s.asked, "undismiss") == 0)
        s.asked = "reopen";
    program = suggest_program_of(s.asked);
    if (program && strcmp(program, cl->program->name) != 0)
        return err_set(e, ERR_USAGE, "%s: unknown option (did you mean `%s --%s`?)", text.data,
                       program, s.asked);
    for (const struct arg *arg = cl->args; arg->name; arg++)
        suggest_consider(&s, arg->name, strlen(arg->name));
    suggest_refuse(&s, suggest_is_near(&s) ? "unknown option" : "unknown option, see --help", "--",
                   &why);
    return err_set(e, ERR_USAGE, "%s: %s" UPGRADE_ADVICE, value_name(text.data).text, why.text);
}

/* ---- One option ---- */

/* Returns the secret setting with whose name the argument of a -s begins, or NULL. */
static const struct key *secret_key_of(const struct given *o)
{
    for (size_t i = 0; i < key_count && o->arg->kind == ARG_ANY_SETTING; i++) {
        const struct key *key = &key_table[i];

        if (key->is_secret && strncmp(o->value, key->name, strlen(key->name)) == 0)
            return key;
    }
    return NULL;
}

/* Checks the argument of -s or -X. Errors do not show it if it may contain a secret. */
static int check_pair(const struct given *o, struct err *e)
{
    const char *equals = strchr(o->value, '=');
    const struct key *secret = secret_key_of(o);

    if (secret && o->value[strlen(secret->name)] != '=')
        return err_set(e, ERR_USAGE, "expected %s=value", secret->name);
    if (!equals && o->arg->kind != ARG_PROPERTY)
        return err_set(e, ERR_USAGE, "%s: expected %s", value_quote(o->value).text,
                       o->arg->operand);
    if (!equals || equals == o->value)
        return err_set(e, ERR_USAGE, "expected %s", o->arg->operand);
    if (!utf8_valid(o->value, strlen(o->value), NULL))
        return err_set(e, ERR_USAGE, "%s is not valid UTF-8", o->arg->operand);
    return 0;
}

void arg_list_add(struct arg_list *list, const char *value)
{
    list->items = mem_realloc_array(list->items, (size_t)list->count + 1, sizeof(list->items[0]));
    list->items[list->count++] = value;
}

/* Takes the word "all" after an equals sign or as the next argument. Any other next argument is
 * ignored, as is all that follows --help. */
static int take_help(struct command_line *cl, const struct given *o, struct err *e)
{
    const char *next = cl->next < cl->argc ? cl->argv[cl->next] : "";

    if (o->value && strcmp(o->value, HELP_ALL) != 0)
        return err_set(e, ERR_USAGE, "%s: expected " HELP_ALL, value_quote(o->value).text);
    cl->wants_help = true;
    cl->wants_all_help = o->value || strcmp(next, HELP_ALL) == 0;
    return 0;
}

static void collect_setting(struct arg_list *words, const struct given *o)
{
    static const char *const options[] = {"-c", "-F", "-s", "-X"};

    for (size_t i = 0; words && i < sizeof(options) / sizeof(*options); i++) {
        if (o->arg->letter != options[i][1])
            continue;
        arg_list_add(words, options[i]);
        arg_list_add(words, o->value);
    }
}

static void collect_word(const struct command_line *cl, const struct given *o)
{
    const char *value = o->value;

    if (o->arg->kind == ARG_HELP && !value && cl->next < cl->argc)
        value = cl->argv[cl->next];
    if (cl->program->words)
        *array_add(cl->program->words) = (struct arg_word){o->arg->name, value};
}

static void take_text(const struct command_line *cl, const struct given *o)
{
    const char *earlier = *o->arg->text;

    if (earlier && o->arg->if_repeated)
        fprintf(stderr, "%s: %s %s has no effect, because only the last one counts; %s\n",
                cl->program->name, o->name, value_quote(earlier).text, o->arg->if_repeated);
    *o->arg->text = o->value;
}

static int take_option(struct command_line *cl, const struct given *o, struct err *e)
{
    const struct arg *arg = o->arg;

    switch (arg->kind) {
    case ARG_FLAG:
        if (arg->flag)
            *arg->flag = true;
        if (arg->list)
            arg_list_add(arg->list, "");
        return 0;
    case ARG_TEXT:
    case ARG_ANY_TEXT:
        if (arg->kind == ARG_TEXT && *o->value == '\0')
            return err_set(e, ERR_USAGE, "%s must not be empty", arg->operand);
        if (arg->list)
            arg_list_add(arg->list, o->value);
        else if (arg->text)
            take_text(cl, o);
        return 0;
    case ARG_INT:
        return value_read_int(o->value, arg->min, arg->max, arg->integer, e);
    case ARG_SETTING:
        if (arg->list)
            arg_list_add(arg->list, o->value);
        break;
    case ARG_ANY_SETTING:
    case ARG_PROPERTY:
        if (check_pair(o, e) < 0)
            return -1;
        break;
    case ARG_HELP:
        return take_help(cl, o, e);
    case ARG_GROUP:
    case ARG_RARE_GROUP:
        return 0;
    }
    cl->settings[cl->setting_count++] = *o;
    return 0;
}

static int take_operand(const struct command_line *cl, const char *text, struct err *e)
{
    if (cl->program->words) {
        *array_add(cl->program->words) = (struct arg_word){.value = text};
        return 0;
    }
    /* The shell has split -s processor.headers=x-api-key: SECRET. */
    for (int i = 0; i < cl->setting_count; i++) {
        const struct key *secret = secret_key_of(&cl->settings[i]);

        if (secret)
            return err_set(e, ERR_USAGE,
                           "unexpected argument after -s %s; a value with spaces needs quotes",
                           secret->name);
    }
    if (suggest_program_of(text))
        return err_set(e, ERR_USAGE, "%s: unexpected argument (did you mean `%s --%s`?)",
                       value_quote(text).text, suggest_program_of(text), text);
    return err_set(e, ERR_USAGE,
                   "%s: unexpected argument; this program takes only options, see --help",
                   value_quote(text).text);
}

/* ---- Scanning argv ---- */

static bool needs_value(const struct arg *arg)
{
    return arg->kind != ARG_FLAG && arg->kind != ARG_HELP;
}

static bool is_long_option(const struct command_line *cl, const char *word)
{
    return strncmp(word, "--", 2) == 0 && find(cl, word + 2, strcspn(word + 2, "="), 0);
}

/* Takes an option with its value, if it has one. That is `own`, the rest of the option's own word,
 * as in -n5 and --count=5; if there is no rest, it is the next word. */
static int take(struct command_line *cl, struct given *o, const char *own, struct err *e)
{
    bool has_next =
        cl->next < cl->argc && !(o->arg->is_wary && is_long_option(cl, cl->argv[cl->next]));

    if (own && o->arg->kind == ARG_FLAG)
        return err_set(e, ERR_USAGE, "%s: takes no value", o->name);
    if (own || !needs_value(o->arg))
        o->value = own;
    else if (has_next)
        o->value = cl->argv[cl->next++];
    collect_word(cl, o);
    if (!o->value && needs_value(o->arg))
        return err_set(e, ERR_USAGE, "%s: needs a value (%s)", o->name, o->arg->operand);
    collect_setting(cl->program->settings, o);
    return take_option(cl, o, e) < 0 ? err_wrap(e, "%s", o->name) : 0;
}

static int take_name(struct command_line *cl, const char *word, struct err *e)
{
    size_t len = strcspn(word, "=");
    struct given o = {.arg = find(cl, word + 2, len - 2, 0)};

    if (!o.arg)
        return refuse_long(cl, word, len, e);
    snprintf(o.name, sizeof(o.name), "--%s", o.arg->name);
    return take(cl, &o, word[len] ? word + len + 1 : NULL, e);
}

/* Takes a word with one or more letters, as -q, -n5 or -qn 5. */
static int take_letters(struct command_line *cl, const char *word, struct err *e)
{
    size_t len = strcspn(word, "=");
    bool is_last = false;

    if (find(cl, word + 1, len - 1, 0)) /* a name that lacks a dash */
        return refuse_long(cl, word, len, e);
    for (const char *letter = word + 1; *letter && !is_last; letter++) {
        struct given o = {.arg = find(cl, "", 0, *letter)};

        snprintf(o.name, sizeof(o.name), "-%c", *letter);
        if (!o.arg)
            return err_set(e, ERR_USAGE, "%s: unknown option, see --help" UPGRADE_ADVICE,
                           value_name(o.name).text);
        is_last = needs_value(o.arg) || o.arg->kind == ARG_HELP;
        if (take(cl, &o, needs_value(o.arg) && letter[1] ? letter + 1 : NULL, e) < 0)
            return -1;
    }
    return 0;
}

/* Reads argv up to --help or --version. Returns 0, or -1 with ERR_USAGE. */
static int scan(struct command_line *cl, struct err *e)
{
    bool has_options = true; /* until -- */
    int rc = 0;

    while (rc == 0 && cl->next < cl->argc && !cl->wants_help && !cl->wants_version) {
        const char *word = cl->argv[cl->next++];

        if (!has_options || word[0] != '-' || !word[1])
            rc = take_operand(cl, word, e);
        else if (strcmp(word, "--") == 0)
            has_options = false;
        else
            rc = word[1] == '-' ? take_name(cl, word, e) : take_letters(cl, word, e);
    }
    return rc;
}

/* ---- Settings ---- */

static const char *config_file(const struct command_line *cl)
{
    const char *variable = getenv("CONFIG_FILE");
    struct stat st;

    if (cl->config_file)
        return cl->config_file;
    if (variable && *variable)
        return variable;
    /* If the file exists but cannot be read, loading it reports the error. */
    if (lstat(CONFIG_DEFAULT_FILE, &st) < 0 && errno == ENOENT)
        return NULL;
    return CONFIG_DEFAULT_FILE;
}

static bool is_regular(const char *path)
{
    struct stat st;

    return stat(path, &st) == 0 && S_ISREG(st.st_mode);
}

static void load_named_file(const struct command_line *cl, struct config *cfg)
{
    const char *file = config_file(cl);

    cfg->file = file;
    cfg->named_file = cl->config_file;
    cfg->properties_file = cl->properties_file;
    cfg->is_file_of_variable = file && !cl->config_file && strcmp(file, CONFIG_DEFAULT_FILE) != 0;
    cfg->is_read_once =
        (file && !is_regular(file)) || (cl->properties_file && !is_regular(cl->properties_file));
    if (file)
        load_file(cfg, file, NULL);
}

/* Sets what the options say, after files and environment, which they override. */
static void set_all(const struct command_line *cl, struct config *cfg)
{
    for (const struct given *o = cl->settings; o < cl->settings + cl->setting_count; o++) {
        const char *value = o->arg->setting ? o->value : strchr(o->value, '=') + 1;
        const struct setting_origin origin = {.kind = ORIGIN_FLAG, .name = o->name};
        LOCAL_STRBUF name = {0};
        struct err why;

        if (o->arg->setting)
            strbuf_adds(&name, o->arg->setting);
        else
            strbuf_add(&name, o->value, (size_t)(value - 1 - o->value));
        if (o->arg->kind == ARG_PROPERTY) {
            config_set_property(cfg, name.data, value, origin);
        } else if (config_set(cfg, name.data, value, origin, &why) < 0) {
            err_wrap(&why, "%s", o->name);
            mistakes_add(&cfg->mistakes, name.data, &why);
        }
    }
}

/* Loads all that overrides the settings file, and checks the result. Reports the mistakes of all
 * sources, also those of the file. */
static int load_overrides(const struct command_line *cl, struct config *cfg, struct err *e)
{
    if (cl->properties_file)
        load_properties(cfg, cl->properties_file, NULL);
    config_load_environment(cfg, NULL);
    set_all(cl, cfg);
    config_check(cfg, NULL);
    if (cl->program->check_settings && !cl->wants_print)
        cl->program->check_settings(cl->program->self, cfg);
    return mistakes_report(&cfg->mistakes, cl->program->name, e);
}

/* Nobody has asked for these settings, so a mistake in them leaves `cfg` as it is. */
static void adopt_settings(const struct command_line *cl, struct config *cfg)
{
    struct found_settings *found = cl->program->find_settings(cl->program->self, cfg);
    struct config adopted;

    if (!found)
        return;
    config_init(&adopted);
    instance_settings_load_found(&adopted, found);
    if (load_overrides(cl, &adopted, &found->problem) < 0) {
        fprintf(stderr, "%s: the settings of the instance are ignored: %s\n", cl->program->name,
                found->problem.text);
        config_release(&adopted);
        return;
    }
    config_release(cfg);
    *cfg = adopted;
    found->is_adopted = true;
}

static int load_settings(const struct command_line *cl, struct config *cfg, struct err *e)
{
    load_named_file(cl, cfg);
    if (load_overrides(cl, cfg, e) < 0)
        return -1;
    if (cl->program->find_settings && !cfg->file && !cfg->is_read_once)
        adopt_settings(cl, cfg);
    if (cl->program->reads_journal) {
        instance_settings_follow(cfg, cl->program->name);
        instance_offer_secrets(cfg->file);
    }
    return 0;
}

/* ---- --help, --version, --print-config ---- */

/* The mode may come before or after --help, and after it also without its dashes. */
static bool wants_help_of_mode(const struct command_line *cl)
{
    const struct arg_mode *mode = cl->program->mode;

    if (!mode || !cl->wants_help || cl->wants_all_help)
        return false;
    for (int i = 1; i < cl->argc; i++) {
        size_t dashes = strspn(cl->argv[i], "-");

        if ((dashes > 0 || i == cl->next) && strcmp(cl->argv[i] + dashes, mode->option) == 0)
            return true;
    }
    return false;
}

static void warn_of_variables(const char *program, struct config *cfg)
{
    struct key_variable meant;

    for (char **entry = environ; *entry; entry++) {
        LOCAL_STRBUF name = {0};

        strbuf_add(&name, *entry, strcspn(*entry, "="));
        config_note_variable(cfg, name.data);
        if (key_misspelt_variable(name.data, &meant))
            standard_say_first("%s: environment variable %s: ignored (did you mean %s?)\n", program,
                               name.data, meant.name);
    }
}

/* Without its settings, a tracker only simulates, which looks like success. Notepad adds .txt. */
static void warn_of_unread_files(const char *program, const struct config *cfg)
{
    static const char *const names[] = {"config.yml", CONFIG_DEFAULT_FILE ".txt"};
    struct stat st;

    if (cfg->named_file || cfg->is_file_of_variable)
        return;
    for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
        if (stat(names[i], &st) == 0 && !disk_is_file_at(CONFIG_DEFAULT_FILE, &st))
            standard_say_first("%s: %s is not read; %s " CONFIG_DEFAULT_FILE ", or add -c %s\n",
                               program, names[i],
                               cfg->file ? "move its settings into" : "rename it to", names[i]);
}

static void warn_of_long_lists(const char *program, const struct trace_settings *trace)
{
    for (const struct trace_topic *t = trace->topics; t < trace->topics + trace->topic_count; t++)
        if (trace_section_cuts_final(t))
            standard_say_first(
                "%s: topic %s: the list of statuses in `final` is too long, and the monitor "
                "ignores all but its first %d bytes\n",
                program, t->name, TRACE_LIST_SIZE - 1);
}

/* Loads the settings, or fills `answer` with the text to print. Returns 0, or -1 with `e`. */
static int prepare(struct command_line *cl, const char *library_version, struct config *cfg,
                   struct strbuf *answer, struct err *e)
{
    const char *features = cl->program->features;

    if (wants_help_of_mode(cl)) {
        usage_add_mode(cl->program, cl->args, answer);
        return 0;
    }
    if (cl->wants_help) {
        usage_add(cl->program, cl->args, cl->wants_all_help, answer);
        return 0;
    }
    if (cl->wants_version) {
        strbuf_addf(answer, "%s %s (librdkafka %s%s%s)\n", cl->program->name, SUITE_VERSION,
                    library_version, features ? "; features: " : "", features ? features : "");
        return 0;
    }
    if (cl->program->porcelain)
        *cl->program->porcelain = cl->wants_porcelain;
    else if (cl->wants_porcelain && !cl->wants_print)
        return err_set(e, ERR_USAGE, "--porcelain: needs --print-config");
    cfg->finds_format = cl->program->finds_format && *cl->program->finds_format;
    cfg->finds_paths = cl->program->finds_paths && *cl->program->finds_paths;
    if (load_settings(cl, cfg, e) < 0)
        return -1;
    warn_of_variables(cl->program->name, cfg);
    warn_of_unread_files(cl->program->name, cfg);
    warn_of_long_lists(cl->program->name, &cfg->trace);
    if (cl->wants_print && cl->wants_porcelain)
        config_print_porcelain(cfg, answer);
    else if (cl->wants_print)
        config_print(cfg, answer);
    return 0;
}

enum args_result args_load(const struct arg_program *program, int argc, char **argv,
                           const char *library_version, struct config *cfg, struct err *e)
{
    struct command_line cl;
    LOCAL_STRBUF answer = {0};
    int rc;

    config_init(cfg);
    init(&cl, program, argc, argv);
    rc = scan(&cl, e);
    if (program->answer_help && program->answer_help(program, cl.args, &answer, e) < 0)
        rc = -1;
    if (answer.len > 0) { /* `help --listen` lacks a value, but is no mistake */
        *e = (struct err){0};
        rc = 0;
    } else if (rc == 0) {
        rc = prepare(&cl, library_version, cfg, &answer, e);
    }
    free(cl.settings);
    if (rc < 0)
        return ARGS_FAILED;
    if (!answer.len)
        return ARGS_RUN;
    return standard_print(&answer, e) < 0 ? ARGS_FAILED : ARGS_DONE;
}

bool args_is_check_only(void)
{
    const char *value = getenv("ORDER_TRACKER_CHECK_ONLY");

    return value && *value;
}
