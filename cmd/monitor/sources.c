#include "sources.h"

#include <glob.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "choose_question.h"
#include "instance/instance.h"
#include "journal/folder/journal_folder.h"
#include "journal/tracker_paths.h"
#include "text/plural.h"

static int check_files(const struct arg_list *files, const char *option, struct err *e)
{
    for (int i = 0; i < files->count; i++) {
        const char *file = files->items[i];
        const char *ending = strrchr(file, '.');

        if (!*file)
            return err_set(e, ERR_USAGE, "%s: FILE must not be empty", option);
        if (ending && (strcmp(ending, ".yaml") == 0 || strcmp(ending, ".yml") == 0))
            return err_set(e, ERR_USAGE, "%s: has the extension of a settings file; write -c %s",
                           file, file);
    }
    return 0;
}

/* A missing file is fine: it may appear later. */
static int check_path(const char *path, struct err *e)
{
    struct stat st;

    if (stat(path, &st) < 0 || S_ISREG(st.st_mode))
        return 0;
    return err_set(e, ERR_USAGE, "%s: %s", path,
                   S_ISDIR(st.st_mode) ? "is a directory, a file is needed"
                                       : "is not a regular file");
}

/* "-" is for a tracker without a log file: it logs to standard error. */
static bool is_none(const char *log)
{
    return strcmp(log, "-") == 0;
}

static int check_source(const struct tracker_source *s, struct err *e)
{
    if (s->log && !is_none(s->log) && !tracker_path_patterns_agree(s->events, s->log))
        return err_set(e, ERR_USAGE,
                       "--log %s: needs the same wildcards as --events %s, which it belongs to",
                       s->log, s->events);
    if (check_path(s->events, e) < 0)
        return -1;
    return s->log && !is_none(s->log) ? check_path(s->log, e) : 0;
}

/* tracker.log_file belongs to tracker.events_file, not to a journal given as an argument. */
static bool takes_log_setting(const struct options *o, const struct config *cfg)
{
    return (!o->events.count || config_is_set(cfg, "monitor.log_file") ||
            strcmp(o->events.items[0], cfg->tracker.events_file) == 0) &&
           (is_none(cfg->monitor.log_file) ||
            tracker_path_patterns_agree(cfg->monitor.events_file, cfg->monitor.log_file));
}

/* Where start.sh --watch has them. */
#define WATCH_EVENTS "watch-*.events"
#define WATCH_LOG    "watch-*.log"

static const struct tracker_source all_instances = {.events = INSTANCE_ALL_JOURNALS,
                                                    .log = INSTANCE_ALL_LOGS};

static bool settings_name_files(const struct config *cfg)
{
    return config_is_set(cfg, "monitor.events_file") || config_is_set(cfg, "tracker.events_file") ||
           config_is_set(cfg, "monitor.log_file") || config_is_set(cfg, "tracker.log_file");
}

static bool is_journal_here(const struct config *cfg)
{
    return side_file_exists("tracker.events", SIDE_STATE) ||
           access(cfg->monitor.events_file, F_OK) == 0;
}

/* True if nobody named files or an instance, and this folder has no journal of a tracker. */
static bool has_no_journal(const struct options *o, const struct config *cfg)
{
    struct instance instance;

    if (o->events.count || settings_name_files(cfg) || is_journal_here(cfg))
        return false;
    return !instance_of_journal(cfg->monitor.events_file, &instance);
}

static bool is_one_file(const char *pattern)
{
    glob_t found = {0};
    bool is_one = glob(pattern, 0, NULL, &found) == 0 && found.gl_pathc == 1;

    globfree(&found);
    return is_one;
}

/* Finds the files of a tracker that watches. Or, after an installation from packages, those of the
 * service, wherever the monitor is started. */
static void find_journal(struct tracker_source *s)
{
    if (is_one_file(WATCH_EVENTS))
        *s = (struct tracker_source){.events = WATCH_EVENTS, .log = WATCH_LOG};
    else if (access("config.yaml", F_OK) < 0 && access(INSTANCE_FOLDERS, F_OK) == 0)
        *s = all_instances;
}

static bool find_instance(const struct config *cfg, struct instance *out)
{
    if (instance_of_journal(INSTANCE_JOURNAL, out))
        return true;
    if (is_journal_here(cfg) || is_one_file(WATCH_EVENTS))
        return false;
    return instance_find_only(out);
}

/* With --listen, found settings could turn on a page, and let its visitors act. */
struct found_settings *sources_find_settings(void *options, const struct config *cfg)
{
    struct options *o = options;
    struct instance *instance = &o->found.instance;

    if (options_has(o, "listen") || settings_name_files(cfg) || words_name_journal(o, cfg))
        return NULL;
    if (!find_instance(cfg, instance) || !instance_has_settings(instance))
        return NULL;
    return &o->found;
}

/* Nobody looks at a page for Prometheus or at a repeated report, so settings must not make it miss
 * another instance. The journal's path is absolute only outside of the instance's folder. */
static bool watches_all_instances(const struct options *o, const struct config *cfg)
{
    const char *journal = cfg->monitor.events_file;
    struct instance instance;

    if (!o->watch_seconds && !options_has(o, "listen"))
        return false;
    if (o->events.count || (!o->found.is_adopted && settings_name_files(cfg)))
        return false;
    return *journal == '/' && instance_of_journal(journal, &instance);
}

/* Pairs the n-th --log with the n-th journal. Several ignore monitor.log_file: it names one log. */
int sources_choose(struct options *o, const struct config *cfg, struct err *e)
{
    const struct arg_list *events = &o->events;
    const char *log = cfg->monitor.log_file;
    bool is_one = events->count <= 1;

    if (check_files(events, "--events", e) < 0 || check_files(&o->logs, "--log", e) < 0)
        return -1;
    if (!is_one && o->logs.count && o->logs.count != events->count)
        return err_set(
            e, ERR_USAGE,
            "--events is given %d times and --log %d time%s: give as many --log as "
            "--events, or no --log (each journal's log is then the .log file next to it)",
            events->count, o->logs.count, PLURAL_S(o->logs.count));
    if (is_one && o->logs.count > 1)
        return err_set(e, ERR_USAGE, "--log: given %d times for one --events", o->logs.count);
    if (is_one && !o->logs.count &&
        (!question_takes(o->question, "log") || !takes_log_setting(o, cfg)))
        log = NULL;
    o->source_count = is_one ? 1 : events->count;
    o->sources = mem_alloc_array((size_t)o->source_count, sizeof(*o->sources));
    for (int i = 0; i < o->source_count; i++) {
        struct tracker_source *s = &o->sources[i];

        s->events = events->count ? events->items[i] : cfg->monitor.events_file;
        if (is_one)
            s->log = log;
        else
            s->log = o->logs.count ? o->logs.items[i] : NULL;
        if (has_no_journal(o, cfg))
            find_journal(s);
        if (watches_all_instances(o, cfg))
            *s = all_instances;
        if (check_source(s, e) < 0)
            return -1;
    }
    return 0;
}
