/* The questions about the health: one report, or with --watch one after another. */

#include "run.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/disk.h"
#include "base/standard.h"
#include "base/stop.h"
#include "monitor/health/health.h"

/* The readers of the file never see half a report. Only an earlier report or an empty file is
 * replaced. Returns 0, or -1 with `e`. */
static int replace_file(const char *path, const struct strbuf *out, struct err *e)
{
    static const char start[] = "# TYPE ";
    char text[sizeof(start)] = "";
    struct stat st;
    bool is_there = lstat(path, &st) == 0;
    FILE *f = is_there && S_ISREG(st.st_mode) ? fopen(path, "re") : NULL;
    bool is_ours = f && memcmp(text, start, fread(text, 1, sizeof(start) - 1, f)) == 0;

    if (f)
        fclose(f);
    if (is_there && !is_ours)
        return err_set(e, ERR_USAGE,
                       "--output: %s is not a file of metrics, so it is not overwritten", path);
    return disk_replace(path, out, 0666) < 0
               ? err_set(e, ERR_RUNTIME, "%s: %s", path, strerror(errno))
               : 0;
}

/* Reads until the next report is due: if it slept, rotation could delete unread lines. */
static void follow_for(struct monitor *m, int64_t seconds)
{
    int64_t until = clock_mono_ms(m->clock) + seconds * 1000;

    while (stop_count() == 0 && clock_mono_ms(m->clock) < until) {
        poll(NULL, 0, monitor_poll(m));
        monitor_notify(m);
    }
}

static void follow_for_a_second(void *monitor)
{
    follow_for(monitor, 1);
}

/* A monitor that only waited for its reader would keep deleted files open. */
static int put_out(struct monitor *m, const struct strbuf *report, struct err *e)
{
    if (m->options->output)
        return replace_file(m->options->output, report, e);
    if (m->options->watch_seconds)
        return standard_print_patiently(report, follow_for_a_second, m, e);
    trackers_close_files(&m->trackers);
    return standard_print(report, e);
}

/* A health check must be quick. A tracker's verdict needs the history only if a setting makes an
 * alarm of something old. */
static bool needs_history(const struct monitor *m)
{
    return m->flow->is_trace || *m->cfg->order.overdue_after || m->settings.refused_warn_ms ||
           incidents_are_alarms(m->settings.incidents);
}

/* Returns false if a signal came. */
static bool read_for_report(struct monitor *m)
{
    if (m->options->no_history)
        return monitor_read_quickly(m);
    if (!monitor_read_all(m, monitor_has_trait(m, IS_PLUGIN) ? MONITOR_QUICK_MS : 0))
        return false;
    return completeness_is_read(&store_status(m->store)->completeness) || !needs_history(m) ||
           monitor_read_all(m, 0);
}

int reports_run(struct monitor *m, struct err *e)
{
    const struct options *o = m->options;
    LOCAL_STRBUF out = {0};
    int status = 0;
    bool has_reported = false;

    if (o->watch_seconds && monitor_begin_notify(m, e) < 0)
        return -1;
    do {
        if (!read_for_report(m))
            return has_reported ? 0 : stop_early_status();
        if (!has_reported && (o->since || m->figures.services))
            monitor_report_holes(m, NULL);
        has_reported = true;
        strbuf_reset(&out);
        if (ask_write(m, &out, e) < 0)
            return -1;
        status = put_out(m, &out, e);
        status = status == 0 ? stop_exit_status() : status;
        if (o->watch_seconds && status == 0)
            follow_for(m, o->watch_seconds);
    } while (o->watch_seconds && status == 0 && stop_count() == 0);
    if (!monitor_has_trait(m, IS_PLUGIN) || status != 0 ||
        (o->fail_on && strcmp(o->fail_on, "crit") == 0 && m->figures.health.level != LEVEL_CRIT))
        return status;
    return level_statuses[m->figures.health.level];
}
