#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/strbuf.h"
#include "config/config.h"

/* Reads the command line of a program, which is described by a table. Every program also has the
 * common options (-c, -s, -X, -F, --print-config, --porcelain, -h, -V). */

enum arg_kind {
    ARG_FLAG,     /* takes no value; sets *flag */
    ARG_TEXT,     /* sets *text or adds to *list, borrowed from argv; must not be empty */
    ARG_ANY_TEXT, /* the same, but it may be empty */
    ARG_INT,      /* sets *integer, min..max */
    ARG_SETTING,  /* sets the key `setting` of struct config */

    /* No options, but the heading of those that follow in the table. */
    ARG_GROUP,
    ARG_RARE_GROUP, /* --help has only the names of its options */

    /* Only for the common options. */
    ARG_HELP,        /* may have the value "all" */
    ARG_ANY_SETTING, /* section.key=value */
    ARG_PROPERTY,    /* name=value for librdkafka */
};

/* The values of an option that can be repeated, in the order of argv. */
struct arg_list {
    const char **items; /* the caller frees the array; the texts belong to argv */
    int count;
};

void arg_list_add(struct arg_list *list, const char *value);

/* An option or an operand that was found in argv. */
struct arg_word {
    const char *option; /* its long name; NULL for an operand */
    const char *value;  /* NULL for a flag, and after an error; for --help, the next argument */
};

struct arg_words {
    struct arg_word *items; /* the caller frees the array */
    size_t count, capacity;
};

/* Which short help has the options of a group, in a program with a mode. --help all has all. */
enum arg_scope { ARG_ALWAYS, ARG_WITHOUT_MODE, ARG_WITH_MODE };

struct arg {
    const char *name; /* long name without dashes */
    char letter;      /* short name, or 0 */
    enum arg_kind kind;
    const char *operand; /* what --help calls the value: "N", "FILE"; NULL for a flag */
    /* See config/help.h. --help shows only the first sentence, for which a line has 52 characters.
     * NULL: the help of the key `setting`. */
    const char *help;
    const char *setting;
    int64_t min, max;
    enum arg_scope scope;    /* of a group */
    bool is_wary;            /* a next word that is an option is no value, as in --note --dry-run */
    const char *if_repeated; /* of a text: the advice in a warning that a value is lost; or NULL */
    /* Where the value goes. A program that collects `words` may leave these NULL. */
    bool *flag;
    const char **text;
    int64_t *integer;
    struct arg_list *list;   /* collects every value; NULL: only the last one counts */
    const struct arg *group; /* set by args_load */
};

/* Rows of the table. `letter` is 0 if there is no short name. */
#define arg_flag(letter, name, to, help) \
    ((struct arg){name, letter, ARG_FLAG, NULL, help, .flag = (to)})
#define arg_text(letter, name, operand, to, help) \
    ((struct arg){name, letter, ARG_TEXT, operand, help, .text = (to)})
#define arg_wary(name, operand, to, help) \
    ((struct arg){name, 0, ARG_TEXT, operand, help, .is_wary = true, .text = (to)})
#define arg_texts(name, operand, to, help) \
    ((struct arg){name, 0, ARG_TEXT, operand, help, .list = (to)})
#define arg_int(letter, name, operand, lowest, highest, to, help)                          \
    ((struct arg){name, letter, ARG_INT, operand, help, .min = (lowest), .max = (highest), \
                  .integer = (to)})
#define arg_setting(name, operand, key) \
    ((struct arg){name, 0, ARG_SETTING, operand, .setting = (key)})
#define arg_brokers()                                                                             \
    ((struct arg){                                                                                \
        "bootstrap-server", 'b', ARG_SETTING, "HOST:PORT",                                        \
        "Connect to these brokers. Separate several with commas. This option sets kafka.broker.", \
        .setting = "kafka.broker"})
#define arg_group(title)        ((struct arg){.kind = ARG_GROUP, .help = (title)})
#define arg_group_of(in, title) ((struct arg){.kind = ARG_GROUP, .help = (title), .scope = (in)})
#define arg_rare_group(title)   ((struct arg){.kind = ARG_RARE_GROUP, .help = (title)})

/* A table that is put together from parts. It begins zeroed, and the caller frees `args`. */
struct arg_table {
    struct arg *args;
    int count;
};

void arg_table_add(struct arg_table *t, const struct arg *args, size_t count);

#define ARG_EXAMPLES 5

struct arg_example {
    const char *arguments;
    const char *purpose;
};

/* A flag that gives the program another job, and has a help of its own: producer --redrive. */
struct arg_mode {
    const char *option; /* without dashes */
    const char *summary;
    struct arg_example examples[ARG_EXAMPLES];
};

struct arg_program {
    const char *name;    /* "producer" */
    const char *summary; /* for --help; the first sentence is the title of the manual page */
    struct arg_example examples[ARG_EXAMPLES];
    const struct arg_mode *mode; /* or NULL */
    const char *features; /* optional features of this build, for --version: "http"; or NULL */
    const struct arg *args;
    int arg_count;
    struct arg_words *words; /* collects options and operands; NULL: operands are an error */
    const char *operands;    /* for --help: "[JOURNAL]..."; NULL without `words` */
    const char *more_help;   /* follows the examples in --help; or NULL */
    /* Replaces the usual --help, or is NULL. It is always called, before any file is read, and
     * writes nothing if `words` ask for no help. `args` is as for usage_add. Returns 0 or -1. */
    int (*answer_help)(const struct arg_program *program, const struct arg *args,
                       struct strbuf *out, struct err *e);
    const char *exit_scope; /* follows "Exit status" in --help: " without --check"; or NULL */
    /* Collects the words of -c, -F, -s and -X, which give a child the same settings; or NULL. */
    struct arg_list *settings;
    /* Gets --porcelain, if the program has output for scripts besides --print-config; or NULL. */
    bool *porcelain;
    /* The place of a flag with which the program finds out order.format by itself; or NULL. */
    const bool *finds_format;
    const bool *finds_paths; /* the same if it only finds out whether that is json */
    /* The program reads the journal of a tracker: see config/instance_settings.h. */
    bool reads_journal;
    /* Is asked if there is no settings file. It returns settings to adopt, or NULL. May be NULL. */
    struct found_settings *(*find_settings)(void *self, const struct config *cfg);
    /* Adds the program's own refusals to `cfg->mistakes`, except for --print-config; or NULL. */
    void (*check_settings)(void *self, struct config *cfg);
    void *self;
};

enum args_result {
    ARGS_RUN,    /* run with the settings in cfg */
    ARGS_DONE,   /* --help, --version or --print-config was answered on stdout: exit with 0 */
    ARGS_FAILED, /* `e` has the reason: exit with err_exit_status(e) */
};

/* Fills `cfg` and checks it. The sources, where a later one overrides an earlier one: defaults,
 * YAML file, properties file (-F), environment, command line. The YAML file is -c FILE, else
 * $CONFIG_FILE, else ./config.yaml if it exists. The caller releases `cfg`, whatever the result.
 *
 * Accepts --name VALUE, --name=VALUE, -n VALUE, -nVALUE, and -abc for several flags; after `--` all
 * arguments are operands. If several arguments set the same key, the last one wins. --help and
 * --version are answered before any file is read. `library_version` is the version of librdkafka,
 * for --version. */
enum args_result args_load(const struct arg_program *program, int argc, char **argv,
                           const char *library_version, struct config *cfg, struct err *e);

/* True if the tracker or the monitor must exit once it has checked its settings, without opening a
 * journal or a connection. deploy/debian/restart-checked asks for that with a variable, because it
 * cannot add an option to whatever command a unit has. */
bool args_is_check_only(void);
