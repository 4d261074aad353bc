#include "journal_hint.h"

#include <glob.h>
#include <string.h>
#include <unistd.h>

#include "fit.h"
#include "instance/instance.h"
#include "monitor/follow/tail.h"

/* The files of a trace have other names, which only its settings tell. start.sh writes these. */
static const struct {
    const char *settings, *journal;
} traces[] = {{"trace.yaml", "trace.events"}, {"shop.yaml", "shop.events"}};

#define TRACES (sizeof(traces) / sizeof(*traces))

static bool is_for_programs(const struct options *o)
{
    return o->json || options_has(o, "check") || options_has(o, "metrics");
}

static bool reads_default_journal(const struct options *o)
{
    return !o->events.count && o->source_count == 1 &&
           strcmp(o->sources[0].events, "tracker.events") == 0;
}

/* Returns why the user may have meant traces[i] instead of the default journal, or NULL. */
static const char *why_trace(const struct config *cfg, const struct options *o, size_t i)
{
    if (cfg->named_file || config_is_trace(cfg) || !reads_default_journal(o) ||
        access(traces[i].settings, F_OK) != 0)
        return NULL;
    if (access("tracker.events", F_OK) != 0)
        return "this folder has no tracker.events";
    if (is_for_programs(o) || tail_has_writer("tracker.events") ||
        !tail_has_writer(traces[i].journal))
        return NULL;
    return "no tracker is writing tracker.events, but another tracker runs in this folder";
}

const char *journal_hint_settings(const struct config *cfg, const struct options *o)
{
    for (size_t i = 0; i < TRACES; i++)
        if (why_trace(cfg, o, i))
            return traces[i].settings;
    return NULL;
}

static bool matches_file(const char *pattern)
{
    glob_t found = {0};
    bool matches = glob(pattern, GLOB_NOSORT, NULL, &found) == 0;

    globfree(&found);
    return matches;
}

const char *journal_hint_pattern(const struct config *cfg, const struct options *o)
{
    static const char *const patterns[] = {"*.events", "*/tracker.events"};

    if (!reads_default_journal(o) || journal_hint_settings(cfg, o))
        return NULL;
    if (matches_file("tracker.events*")) /* after a rotation, its other files answer */
        return NULL;
    for (size_t i = 0; i < sizeof(patterns) / sizeof(*patterns); i++)
        if (matches_file(patterns[i]))
            return patterns[i];
    return NULL;
}

/* The settings of one instance show only that one, which a person may take for all. */
static void print_other_instances(const struct config *cfg, const struct options *o)
{
    struct instance named, shown;
    LOCAL_STRBUF others = {0};

    if (!isatty(STDERR_FILENO) || !cfg->named_file || o->events.count)
        return;
    if (!instance_of_settings(cfg->file, &named) ||
        !instance_of_journal(o->sources[0].events, &shown))
        return;
    instance_add_others(&shown, &others);
    if (others.len > 0)
        fit_say(
            "monitor: these settings leave out other instances: %s; for all, add --events '%s'\n",
            others.data, INSTANCE_ALL_JOURNALS);
}

void journal_hint_print(const struct config *cfg, const struct options *o)
{
    const char *pattern = journal_hint_pattern(cfg, o);

    print_other_instances(cfg, o);
    if (pattern)
        fit_say("monitor: this folder has no tracker.events; for its journals, add --events '%s'\n",
                pattern);
    for (size_t i = 0; i < TRACES; i++) {
        const char *why = why_trace(cfg, o, i);

        if (why)
            fit_say("monitor: %s; for its trace, add -c %s\n", why, traces[i].settings);
    }
}
