/* monitor: reads the journal and the log, and shows whether the tracker is healthy, or why not. */

#include <errno.h>
#include <langinfo.h>
#include <locale.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>
#include <wchar.h>

#include "base/async_call.h"
#include "base/clock.h"
#include "base/disk.h"
#include "base/duration.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/standard.h"
#include "base/stop.h"
#include "monitor.h"
#include "monitor/health/health.h"
#include "monitor/read/merge.h"
#include "monitor/report/openmetrics.h"
#include "monitor/report/report.h"
#include "monitor/screen/term.h"
#include "monitor/text/format.h"
#include "options.h"
#include "trace_hint.h"

/* ---- what the terminal can show ---- */

/* Block and line characters need a UTF-8 locale in which they are one column wide (some CJK locales
 * count two). The Linux console lacks the blocks of one to seven eighths. */
static bool needs_ascii(const struct options *o)
{
    const char *locale = setlocale(LC_CTYPE, ""); /* not LC_ALL: numbers keep their format */
    const char *terminal = getenv("TERM");

    return o->ascii || !locale || strcmp(nl_langinfo(CODESET), "UTF-8") != 0 ||
           wcwidth(L'\u2588') != 1 || (terminal && strcmp(terminal, "linux") == 0);
}

/* ---- the clock: a fixed one for tests ---- */

static int64_t fixed_ms;

static int64_t fixed_wall_ms(void *self)
{
    (void)self;
    return fixed_ms;
}

/* MONITOR_NOW, in milliseconds since 1970, stops the wall clock at that time. */
static const struct clock *choose_clock(void)
{
    static struct clock stopped;
    const char *text = getenv("MONITOR_NOW");

    fixed_ms = text ? strtoll(text, NULL, 10) : 0;
    stopped = *clock_system();
    stopped.wall_ms = fixed_wall_ms;
    return fixed_ms ? &stopped : clock_system();
}

/* ---- reports ---- */

static void add_report(const struct monitor *m, const struct options *o, struct strbuf *out)
{
    if (o->check)
        report_short_check(&m->figures, out);
    else if (o->metrics)
        openmetrics_write(&m->figures, o->output ? METRICS_CLASSIC : METRICS_BOTH, out);
    else if (o->json)
        report_json(&m->figures, out);
    else if (o->size)
        monitor_screen_text(m, o->width, o->height, out);
    else
        report_text(&m->figures, out);
}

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
        return err_set(e, ERR_USAGE, "--output: %s has no metrics and would be replaced", path);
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

/* A health check must be quick. A tracker's verdict needs the history only if a setting makes an
 * alarm of something old. */
static bool needs_history(const struct monitor *m)
{
    return m->activity->is_trace || *m->cfg->order.overdue_after || m->settings.refused_warn_ms;
}

/* Returns false if a signal came. */
static bool read_for_report(struct monitor *m)
{
    if (m->options->no_history)
        return monitor_read_quickly(m);
    if (!monitor_read_all(m, m->options->check ? MONITOR_QUICK_MS : 0))
        return false;
    return store_status(m->store)->is_complete || !needs_history(m) || monitor_read_all(m, 0);
}

static int run_reports(struct monitor *m, const struct options *o, struct err *e)
{
    LOCAL_STRBUF out = {0};
    int status = 0;
    bool has_reported = false;

    if (o->watch_seconds && monitor_begin_notify(m, e) < 0)
        return -1;
    do {
        if (!read_for_report(m))
            return has_reported ? 0 : stop_early_status();
        if (!has_reported && (o->since || m->figures.services))
            fputs(strbuf_text(&store_status(m->store)->problems), stderr);
        has_reported = true;
        strbuf_reset(&out);
        add_report(m, o, &out);
        status = o->output ? replace_file(o->output, &out, e) : standard_print(&out, e);
        status = status == 0 ? stop_exit_status() : status;
        if (o->watch_seconds && status == 0)
            follow_for(m, o->watch_seconds);
    } while (o->watch_seconds && status == 0 && stop_count() == 0);
    if (!o->check || status != 0 ||
        (o->fail_on && strcmp(o->fail_on, "crit") == 0 && m->figures.health.level != LEVEL_CRIT))
        return status;
    return level_statuses[m->figures.health.level];
}

/* ---- what the options ask for ---- */

static int run_live(struct monitor *m, const struct options *o, struct err *e)
{
    const char *no_color = getenv("NO_COLOR");
    bool has_color = o->color && strcmp(o->color, "auto") != 0 ? strcmp(o->color, "always") == 0
                                                               : !no_color || !no_color[0];
    struct err why = {0};
    int status;

    if (term_open(has_color, &why) < 0) {
        fprintf(stderr, "monitor: %s: printing one report\n", why.text);
        return run_reports(m, o, e);
    }
    m->has_screen = true;
    status = monitor_begin_notify(m, e) < 0 ? -1 : live_run(m);
    term_close();
    return status;
}

/* The commands that the inbox offers must find the same settings and journals as this monitor. */
static void name_options(struct inbox *box, const struct config *cfg, const struct options *o,
                         int64_t since_ms)
{
    box->commands.since_ms = since_ms;
    inbox_set_invocation(box, program_invocation_name);
    if (cfg->named_file)
        inbox_add_option(box, "-c", cfg->named_file);
    for (int i = 0; i < o->source_count; i++)
        if (o->events.count || strcmp(o->sources[i].events, cfg->monitor.events_file) != 0)
            inbox_add_option(box, "--events", o->sources[i].events);
}

static struct figures_settings settings_of(const struct config *cfg, const char *alarms_guide)
{
    return (struct figures_settings){
        .success_warn = cfg->monitor.success_warn,
        .success_crit = cfg->monitor.success_crit,
        .latency_warn_ms = cfg->monitor.latency_warn_ms,
        .latency_crit_ms = cfg->monitor.latency_crit_ms,
        .dlq_crit = cfg->monitor.dlq_crit,
        .silence_ms = cfg->monitor.silence_seconds * 1000,
        .stale_ms = cfg->monitor.stale_seconds * 1000,
        .topic = cfg->kafka.topic,
        .is_topic_set = config_is_set(cfg, "kafka.topic"),
        .group = cfg->kafka.consumer_group,
        .contact = *cfg->monitor.contact ? cfg->monitor.contact : NULL,
        .alarms_guide = alarms_guide,
        .offset_at = clock_utc_offset,
    };
}

static enum trackers_need need_of(const struct options *o, bool is_question)
{
    if (is_question)
        return NEED_LAST;
    if (o->no_history || o->check)
        return NEED_RECENT;
    return o->once || o->json || o->metrics ? NEED_ALL : NEED_RECENT_FIRST;
}

static void open_journals(struct monitor *m, const char **paths, bool is_question)
{
    const struct config *cfg = m->cfg;
    const struct options *o = m->options;
    int64_t since_ms = o->since ? clock_wall_ms(m->clock) - o->since_ago_ms : 0;

    for (int i = 0; i < o->source_count; i++)
        paths[i] = o->sources[i].events;
    field_list_parse(&m->fields, cfg->monitor.fields);
    m->store = store_new(&(struct store_options){.folder = cfg->monitor.index_folder,
                                                 .max_mb = cfg->monitor.index_max_mb,
                                                 .sources = paths,
                                                 .source_count = o->source_count,
                                                 .final_statuses = cfg->order.final_statuses,
                                                 .done = cfg->order.done,
                                                 .failed = cfg->order.failed,
                                                 .overdue_after = cfg->order.overdue_after,
                                                 .trace = &cfg->trace,
                                                 .fields = &m->fields,
                                                 .since_ms = o->order || o->index ? 0 : since_ms,
                                                 .clock = m->clock});
    name_options(&store_answers(m->store)->inbox, cfg, o, since_ms);
    m->trackers = (struct trackers){.sources = o->sources,
                                    .source_count = o->source_count,
                                    .events_kept = (size_t)cfg->monitor.max_recent_events,
                                    .logs_kept = (size_t)cfg->monitor.max_recent_logs,
                                    .need = need_of(o, is_question),
                                    .since_ms = since_ms,
                                    .late_ms = cfg->monitor.latency_warn_ms,
                                    .answers = store_answers(m->store),
                                    .clock = m->clock};
    trackers_open(&m->trackers);
    store_share_with(m->store, &m->trackers);
    m->activity = trackers_activity(&m->trackers);
}

static int run_monitor(const struct config *cfg, const struct options *o, struct err *e)
{
    bool is_question = o->order || o->orders || o->overdue || o->refused || o->services || o->sql ||
                       o->dismiss || o->reopen || o->index || o->routes || o->endings.count ||
                       o->confirm;
    bool is_report = o->once || o->json || o->check || o->metrics;
    const char *limit = cfg->monitor.refused_warn_after;
    const char **paths = mem_alloc_array((size_t)o->source_count, sizeof(*paths));
    char *alarms_guide = guide_find();
    struct monitor m = {
        .view = {.figures = &m.figures, .ui = &m.ui, .verdict = &m.verdict},
        .scope = STORE_RECENT_REFUSALS,
        .clock = o->clock,
        .cfg = cfg,
        .options = o,
        .ascii = needs_ascii(o),
        .settings = settings_of(cfg, alarms_guide),
    };
    int status;

    m.started_ms = clock_mono_ms(m.clock);
    if (*limit)
        duration_read(limit, strlen(limit), &m.settings.refused_warn_ms);
    open_journals(&m, paths, is_question);
    if (m.trackers.left_out && !o->merge && !o->order)
        fprintf(stderr, "monitor: %d journals beyond the first %d are left out\n",
                m.trackers.left_out, ACTIVITY_PARTS);
    ui_init(&m.ui);
    status = o->merge      ? merge_run(&m.trackers, e)
             : is_question ? questions_run(&m, e)
             : is_report   ? run_reports(&m, o, e)
             : o->listen   ? serve_run(&m, &o->endpoint, e)
                           : run_live(&m, o, e);
    notifier_free(m.notifier);
    ui_release(&m.ui);
    figures_release(&m.figures);
    figures_release(&m.at_stop);
    trackers_release(&m.trackers);
    store_free(m.store);
    free(paths);
    free(alarms_guide);
    return status;
}

int main(int argc, char **argv)
{
    struct options o = {.clock = choose_clock()};
    struct config cfg = {0};
    struct err e = {0};
    struct rlimit files;
    bool is_check = false;
    int status = 0;

    standard_hold();
    stop_begin_viewer();
    if (getrlimit(RLIMIT_NOFILE, &files) == 0) { /* many trackers may have many rotated files */
        files.rlim_cur = files.rlim_max;
        setrlimit(RLIMIT_NOFILE, &files);
    }
    if (options_read(&o, argc, argv, &cfg, &e) == ARGS_RUN) {
        status = run_monitor(&cfg, &o, &e);
        trace_hint_print(&cfg, &o);
    }
    if (e.kind != ERR_NONE) {
        fprintf(stderr, "monitor: %s\n", e.text);
        status = err_exit_status(&e);
        /* The caller of --check knows four states only, and reads standard output: an error of the
         * monitor itself is UNKNOWN. It may be in the command line, so `argv` is searched. */
        for (int i = 1; i < argc && !is_check; i++)
            is_check = strcmp(argv[i], "--check") == 0;
        if (is_check)
            printf("%s monitor: %s; whether the tracker runs was not checked\n",
                   level_names[LEVEL_UNKNOWN], e.text);
        if (is_check)
            status = level_statuses[LEVEL_UNKNOWN];
    }
    config_release(&cfg);
    selection_args_release(&o.selecting);
    free(o.sources);
    free(o.events.items);
    free(o.logs.items);
    free(o.endings.items);
    free(o.settings.items);
    return async_call_exit(status);
}
