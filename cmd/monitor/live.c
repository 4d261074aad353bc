/* Opens the terminal screen as the options ask for it. */

#include "run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "journal_hint.h"
#include "monitor/control/browse.h"
#include "monitor/control/screen_loop.h"
#include "monitor/screen/term.h"

static bool has_color(const char *option)
{
    const char *no_color = getenv("NO_COLOR");

    if (option && strcmp(option, "auto") != 0)
        return strcmp(option, "always") == 0;
    return !no_color || !*no_color;
}

/* Whoever has forgotten an option would otherwise wait for a journal that never comes. */
static void name_other_journals(struct monitor *m)
{
    const char *settings = journal_hint_settings(m->cfg, m->options);
    const char *pattern = journal_hint_pattern(m->cfg, m->options);

    if (settings)
        ui_notice(&m->ui, INT64_MAX,
                  "For the trace in this folder, run monitor -c %s   [Esc] dismisses", settings);
    else if (pattern)
        ui_notice(&m->ui, INT64_MAX, "For the journals here, add --events '%s'   [Esc] dismisses",
                  pattern);
}

/* The screen hides standard error. Its redrive gets only the settings that the user has named. */
static void name_found_settings(struct monitor *m)
{
    const struct found_settings *found = &m->options->found;

    if (found->problem.kind != ERR_NONE)
        ui_notice(&m->ui, INT64_MAX, "Settings ignored: %s   [Esc] dismisses", found->problem.text);
    else if (found->is_adopted && m->options->act)
        ui_notice(&m->ui, INT64_MAX, "To resend orders, add -c %s   [Esc] dismisses", m->cfg->file);
}

/* A report would ignore a filter, and could not act. */
static int run_without_screen(struct monitor *m, const struct err *why, struct err *e)
{
    const char *option = m->options->act ? "act" : selection_first_option(&m->options->selection);

    if (option)
        return options_refuse(option, e);
    fprintf(stderr, "monitor: %s: printing one report\n", why->text);
    return reports_run(m, e);
}

static struct operator_desk *open_desk(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;

    if (options_check_acting(o, e) < 0)
        return NULL;
    return operate_open(m, &o->settings, (struct tracker_sources){o->sources, o->source_count}, e);
}

int live_run(struct monitor *m, struct err *e)
{
    const struct screen_options screen = {.sync = m->options->sync, .frames = m->options->frames};
    struct operator_desk *desk = NULL;
    struct err why = {0};
    int status;

    if (m->options->act && !(desk = open_desk(m, e)))
        return err_wrap(e, "--act");
    if (term_open(has_color(m->options->color), &why) < 0) {
        operate_close(desk);
        return run_without_screen(m, &why, e);
    }
    m->has_screen = true;
    m->ui.can_act = desk != NULL;
    name_other_journals(m);
    name_found_settings(m);
    browse_filters(m, &m->options->selection);
    status = monitor_begin_notify(m, e) < 0 ? -1 : screen_loop_run(m, desk, &screen);
    term_close();
    operate_close(desk);
    return status;
}
