#include "commands.h"

#include <errno.h>
#include <string.h>

#include "actions/one_group.h"
#include "instance/instance.h"
#include "options.h"

/* An instance_options_fn. The trackers of one group share their dead letters, so a redrive needs
 * the journals of all of them. */
static int name_instance(const void *self, int journal, struct invocation *out)
{
    const struct monitor *m = self;
    int count = (int)store_journal_count(m->store);
    const char *path = journal < count ? store_journal_path(m->store, (size_t)journal) : "";
    struct instance instance;
    int first = -1;

    if (!instance_of_journal(path, &instance) || !instance_has_settings(&instance))
        return -1;
    invocation_set_name(out, program_invocation_name);
    invocation_add(out, "-c", instance.settings);
    invocation_add_settings(out, m->cfg, &m->options->settings);
    for (int at = 0; at < count; at++) {
        const char *other = store_journal_path(m->store, (size_t)at);

        if (at != journal && !one_group_has_both(path, other))
            continue;
        invocation_add(out, "--events", at == journal ? instance.journal : other);
        if (first < 0)
            first = at;
    }
    return first;
}

static int journal_of_row(const void *self, int row)
{
    const struct monitor *m = self;

    return store_journal_of_row(m->store, row);
}

/* True if the settings of a command lead to this journal without --events. */
static bool follows_from_settings(const struct monitor *m, const char *journal)
{
    const struct config *cfg = m->cfg;
    const char *key =
        config_is_set(cfg, "monitor.events_file") ? "monitor.events_file" : "tracker.events_file";

    if (m->options->events.count || strcmp(journal, cfg->monitor.events_file) != 0)
        return false;
    /* The shell into which a command is pasted may have other variables. */
    return config_origin(cfg, key).kind != ORIGIN_ENV;
}

void commands_name_options(struct monitor *m)
{
    const struct options *o = m->options;
    struct invocation *i = &m->invocation;

    invocation_set_name(i, program_invocation_name);
    if (o->found.is_adopted)
        invocation_add(i, "-c", m->cfg->file);
    invocation_add_settings(i, m->cfg, &o->settings);
    for (int at = 0; at < o->source_count; at++)
        if (!follows_from_settings(m, o->sources[at].events))
            invocation_add(i, "--events", o->sources[at].events);
    if (o->found.is_adopted && o->found.names_journal)
        invocation_add(i, "--events", o->found.instance.journal);
    if (m->cfg->file && !o->found.is_adopted)
        return;
    i->instance_options = name_instance;
    i->journal_of_row = journal_of_row;
    i->self = m;
}
