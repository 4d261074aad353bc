#include "sources.h"

#include <glob.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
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
            return err_set(e, ERR_USAGE, "%s: has the ending of a settings file; write -c %s", file,
                           file);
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
                   S_ISDIR(st.st_mode) ? "is a directory, a file is needed" : "is no regular file");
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

/* Where the tracker's systemd unit keeps its files. */
#define SERVICE_FOLDER "/var/lib/order-tracker"
#define SERVICE_EVENTS SERVICE_FOLDER "/*/tracker.events"
#define SERVICE_LOG    "/var/log/order-tracker/*.log"

/* Where start.sh --watch has them. */
#define WATCH_EVENTS "watch-*.events"
#define WATCH_LOG    "watch-*.log"

/* True if nobody named files, and this folder has no journal of a tracker. */
static bool has_no_journal(const struct options *o, const struct config *cfg)
{
    return !o->events.count && !o->logs.count && !config_is_set(cfg, "monitor.events_file") &&
           !config_is_set(cfg, "tracker.events_file") && !config_is_set(cfg, "monitor.log_file") &&
           !config_is_set(cfg, "tracker.log_file") && access("tracker.events.state", F_OK) < 0 &&
           access(cfg->monitor.events_file, F_OK) < 0;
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
    else if (access("config.yaml", F_OK) < 0 && access(SERVICE_FOLDER, F_OK) == 0)
        *s = (struct tracker_source){.events = SERVICE_EVENTS, .log = SERVICE_LOG};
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
        if (check_source(s, e) < 0)
            return -1;
    }
    return 0;
}
