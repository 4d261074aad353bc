#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/selection_args.h"
#include "monitor/read/trackers.h"
#include "monitor/web/httpd.h"

/* The monitor's command line. Fields are named like options; a text is NULL without its option. */

struct options {
    const struct clock *clock; /* set by the caller */
    bool once;
    bool json;
    bool check;
    bool metrics;
    bool merge;
    bool index;
    bool no_history;
    bool ascii;
    bool sync;
    int64_t watch_seconds;
    int64_t frames;
    bool orders;
    bool overdue;
    bool refused;
    bool by_cause;
    bool dismiss;
    bool reopen;
    bool close;
    bool unclose;
    const char *status;
    const char *sql;
    bool csv;
    const char *note;
    bool services;
    bool routes, confirm, force;
    struct arg_list endings;
    const char *order; /* the last one; NULL also where --order selects refusals */
    struct selection_args selecting;
    struct selection selection; /* from `selecting` */
    const char *size;
    const char *since;
    int64_t since_ago_ms; /* `since` in milliseconds */
    const char *color;
    const char *output;
    const char *fail_on; /* "warn" or "crit" */
    const char *listen;
    struct endpoint endpoint; /* from `listen` */
    int width, height;        /* from `size` */
    struct arg_list events;   /* JOURNALs and --events, as given */
    struct arg_list logs;
    struct arg_list settings;       /* see struct arg_program */
    struct tracker_source *sources; /* what to follow, from `events`, `logs` and the settings */
    int source_count;
};

/* Fills `o`, and `cfg` as args_load does. With ARGS_RUN all options are valid. Texts are
 * borrowed from `argv` and `cfg`. The caller releases `cfg` and frees the arrays in any case. */
enum args_result options_read(struct options *o, int argc, char **argv, struct config *cfg,
                              struct err *e);
