#pragma once

#include <stdint.h>

#include "config/instance_settings.h"
#include "config/selection_args.h"
#include "question.h"

/* The monitor's command line. Fields are named like options; a text is NULL without its option. */

struct options {
    const struct clock *clock; /* set by the caller */
    struct arg_words words;    /* all that was typed: see words.h */
    const struct question *question;
    const char *searched_word; /* as in `monitor 1007`; or NULL */
    bool is_attempt;           /* see words_as_search */

    bool json;
    bool csv;
    bool no_history;
    bool ascii;
    bool sync;
    bool act;
    bool force;
    bool reopen;
    int64_t watch_seconds;
    int64_t frames;
    const char *note;
    int64_t pause_ms;
    const char *new_since;
    int64_t new_since_ms; /* from `new_since` */
    struct arg_list endings, refunds;
    struct selection_args selecting;
    struct selection selection; /* from `selecting` */
    const char *size;
    int width, height; /* from `size` */
    const char *since;
    int64_t since_ago_ms; /* `since` in milliseconds */
    const char *color;
    const char *output;
    const char *fail_on;      /* "warn" or "crit" */
    struct endpoint endpoint; /* of --listen */
    struct arg_list events;   /* JOURNALs and --events, as given */
    struct arg_list logs;
    struct arg_list settings;       /* see struct arg_program */
    struct tracker_source *sources; /* what to follow, from `events`, `logs` and the settings */
    int source_count;
    struct found_settings found;
    struct arena arena;
};

/* Fills `o`, and `cfg` as args_load does. With ARGS_RUN all options are valid. After a failure,
 * `question` is set if it could be found. Texts are borrowed from `argv` and `cfg`. The caller
 * releases `o` and `cfg` in any case. */
enum args_result options_read(struct options *o, int argc, char **argv, struct config *cfg,
                              struct err *e);
void options_release(struct options *o);

/* Says which questions take an option. Returns -1 with ERR_USAGE. */
int options_refuse(const char *option, struct err *e);

/* Checks that the other options let a page or a screen act. Returns 0, or -1 with `e`. */
int options_check_acting(const struct options *o, struct err *e);

/* How often an option was given. The name of a question counts as its option. */
int options_count(const struct options *o, const char *option);

static inline bool options_has(const struct options *o, const char *option)
{
    return options_count(o, option) > 0;
}

/* Returns the last value of an option, or NULL. */
const char *options_value(const struct options *o, const char *option);
