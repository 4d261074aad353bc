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
#include "base/standard.h"
#include "base/stop.h"
#include "monitor.h"
#include "monitor/health/health.h"
#include "monitor/index/index_guide.h"
#include "monitor/read/merge.h"
#include "monitor/read/order_search.h"
#include "monitor/report/openmetrics.h"
#include "monitor/report/refused_list.h"
#include "monitor/report/report.h"
#include "monitor/report/services_report.h"
#include "monitor/screen/term.h"
#include "monitor/text/format.h"
#include "options.h"
#include "trace_hint.h"

#define MINUTE_MS 60000
#define QUICK_MS  1000 /* for so long --check and --no-history search for old refusals */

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
    else if (o->orders)
        report_orders(m->figures.order_table, m->figures.now_ms, o->json, out);
    else if (o->overdue)
        report_overdue(m->trackers.order_table, SIZE_MAX, m->figures.now_ms, clock_utc_offset,
                       o->json, out);
    else if (o->services)
        services_report(services_last(m->trackers.services), m->figures.now_ms, o->json, out);
    else if (o->by_cause)
        refused_list_causes(m->figures.inbox, clock_utc_offset, o->json, out);
    else if (o->refused)
        refused_list(m->figures.inbox, 0, clock_utc_offset, o->json, out);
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
        poll(NULL, 0, trackers_poll(&m->trackers));
        monitor_notify(m);
    }
}

static int report_no_trace(const struct monitor *m, struct err *e)
{
    const struct reader *r = &m->figures.events_reader;
    bool has_hint =
        trace_hint_applies(m->cfg, m->options); /* trace_hint_print gives better advice */

    if (r->state == READER_WAITING)
        return err_set(e, ERR_RUNTIME, "%s not found%s", r->path,
                       has_hint ? "" : "; -c FILE names the settings of a trace");
    if (r->error)
        return err_set(e, ERR_RUNTIME, "%s: %s", r->path, strerror(r->error));
    return err_set(e, ERR_RUNTIME, "%s has no line of a trace%s", r->path,
                   has_hint ? "" : "; tracker --discover sets one up");
}

static int run_reports(struct monitor *m, const struct options *o, struct err *e)
{
    LOCAL_STRBUF out = {0};
    int status = 0;
    bool has_reported = false;

    if (o->watch_seconds && monitor_begin_notify(m, e) < 0)
        return -1;
    do {
        if (!monitor_read_all(m))
            return has_reported ? 0 : stop_early_status();
        has_reported = true;
        strbuf_reset(&out);
        trackers_take_problems(&m->trackers, &out);
        fputs(strbuf_text(&out), stderr);
        strbuf_reset(&out);
        monitor_take(m);
        if ((o->services || o->refused) && !m->figures.services)
            return report_no_trace(m, e);
        add_report(m, o, &out);
        status = o->output ? replace_file(o->output, &out, e) : standard_print(&out, e);
        status = status == 0 ? stop_exit_status() : status;
        if (o->watch_seconds && status == 0)
            follow_for(m, o->watch_seconds);
    } while (o->watch_seconds && status == 0 && stop_count() == 0);
    if ((o->orders || o->overdue) && status == 0 && m->figures.state == FLOW_WAITING &&
        m->figures.events_reader.state == READER_WAITING) /* an empty list is no good news */
        return err_set(e, ERR_RUNTIME, "%s not found; --events names the journal of the tracker",
                       m->figures.events_reader.path);
    if (!o->check || status != 0 ||
        (o->fail_on && strcmp(o->fail_on, "crit") == 0 && m->figures.health.level != LEVEL_CRIT))
        return status;
    return level_statuses[m->figures.health.level];
}

/* A table of orders has no place for a note. */
static void report_unread(const struct figures *f)
{
    const struct note *note = notes_find(&f->health.notes, NOTE_UNREAD_LINES);

    if (note)
        fprintf(stderr, "monitor: %s\n", note->text);
}

/* What waits in Kafka for more than a second is in no journal: an order may have gone on. */
static void report_waiting(struct monitor *m)
{
    if (m->options->order) /* the newest line of the log has the lag */
        monitor_read_present(m);
    else
        monitor_read_all(m);
    monitor_take(m);
    if (!m->options->order) /* a search reads the files itself, and reports what it leaves out */
        report_unread(&m->figures);
    if (m->options->overdue && m->figures.order_table->not_followed)
        fprintf(stderr, "monitor: %s open orders are not followed: raise monitor.max_orders\n",
                format_count(m->figures.order_table->not_followed).text);
    if (m->figures.services && (m->figures.state == FLOW_STOPPED || m->figures.state == FLOW_GONE))
        fprintf(stderr,
                "monitor: the tracker of the trace does not run, and has seen nothing since %s: "
                "orders may be further than shown\n",
                figures_moment(&m->figures, m->figures.services->known_until_ms, TO_MINUTES).text);
    else if (m->figures.services &&
             m->figures.services->known_until_ms < m->figures.now_ms - MINUTE_MS)
        fprintf(stderr,
                "monitor: the trace has seen nothing since %s: orders may be further than shown\n",
                figures_moment(&m->figures, m->figures.services->known_until_ms, TO_MINUTES).text);
    else if (m->figures.lag.messages > 0 && !(m->figures.lag.messages < m->figures.rate_10s))
        fprintf(stderr,
                "monitor: %s events are waiting in Kafka: orders may be further than shown\n",
                format_count(m->figures.lag.messages).text);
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

static bool ignores_group(const void *settings, const char *group)
{
    return trace_settings_ignores(settings, group);
}

static void prepare_searches(struct monitor *m)
{
    field_list_parse(&m->fields, m->cfg->monitor.fields);
    index_folder_init(&m->index_folder, m->cfg->monitor.index_folder, &m->fields);
    m->guide = index_guide_of(&m->index_folder);
    m->trackers.fields = &m->fields;
    m->trackers.guide = &m->guide;
    m->indexing.indexer = (struct indexer){.folder = &m->index_folder, .trackers = &m->trackers};
}

/* ---- the inbox ---- */

/* The commands that the inbox offers must find the same settings and journals as this monitor. */
static void name_options(struct inbox *box, const struct config *cfg, const struct options *o)
{
    inbox_set_invocation(box, program_invocation_name);
    if (cfg->named_file)
        inbox_add_option(box, "-c", cfg->named_file);
    for (int i = 0; i < o->source_count; i++)
        if (o->events.count || strcmp(o->sources[i].events, cfg->monitor.events_file) != 0)
            inbox_add_option(box, "--events", o->sources[i].events);
}

static void prepare_inbox(struct monitor *m)
{
    const struct options *o = m->options;
    const char *limit = m->cfg->monitor.refused_warn_after;
    struct inbox *box = trackers_inbox(&m->trackers);
    bool is_asked_for = o->refused || o->dismiss || o->reopen;

    if (*limit)
        duration_read(limit, strlen(limit), &m->settings.refused_warn_ms);
    name_options(box, m->cfg, o);
    if (!is_asked_for)
        inbox_limit(box, m->cfg->monitor.max_orders);
    inbox_reader_begin(&m->inbox_reader, &m->trackers);
    m->inbox_reader.prints_problems = o->listen != NULL; /* /refused cannot say what it lacks */
    if (!is_asked_for && (o->no_history || (o->check && !*limit)))
        m->inbox_reader.limit_ms = QUICK_MS;
    if (m->trackers.is_trace || !(o->order || o->orders || o->overdue)) {
        m->trackers.when_idle.turn = inbox_reader_turn;
        m->trackers.when_idle.self = &m->inbox_reader;
    }
}

/* --refused --by-cause, --dismiss and --reopen. Only a trace needs all lines for these. */
static int run_inbox(struct monitor *m, const struct options *o, struct err *e)
{
    struct inbox_reader *reader = &m->inbox_reader;
    LOCAL_STRBUF out = {0};
    int status;

    if (m->trackers.is_trace)
        monitor_read_all(m);
    while (stop_count() == 0 && inbox_reader_turn(reader))
        ;
    if (stop_count() > 0)
        return stop_early_status();
    monitor_take(m);
    if (m->trackers.is_trace && !m->figures.services)
        return report_no_trace(m, e);
    *e = reader->error.kind != ERR_NONE ? reader->error : reader->dismissals_error;
    if (e->kind != ERR_NONE)
        return -1;
    fputs(strbuf_text(&reader->problems), stderr);
    if (!o->refused)
        return dismiss_run(m, e);
    add_report(m, o, &out);
    status = standard_print(&out, e);
    return status == 0 ? reader->problems.len > 0 : status;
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

static int run_monitor(const struct config *cfg, const struct options *o, struct err *e)
{
    const struct clock *clock = choose_clock();
    bool is_report = o->dismiss || o->reopen || o->merge || o->order || o->once || o->json ||
                     o->check || o->metrics || o->orders || o->overdue || o->refused || o->services;
    bool is_trace = trackers_find_trace(o->sources, o->source_count) ||
                    (config_is_trace(cfg) && !o->events.count);
    bool is_inbox = o->dismiss || o->reopen || (o->by_cause && !is_trace);
    bool is_search = o->order || (o->refused && !is_trace);
    bool shows_no_totals = o->order || (o->check && !*cfg->order.overdue_after);
    char *alarms_guide = guide_find();
    struct monitor m = {
        .view = {.figures = &m.figures, .ui = &m.ui, .verdict = &m.verdict},
        .clock = clock,
        .cfg = cfg,
        .options = o,
        .ascii = needs_ascii(o),
        .started_ms = clock_mono_ms(clock),
        .settings = settings_of(cfg, alarms_guide),
        .trackers = {.sources = o->sources,
                     .source_count = o->source_count,
                     .events_kept = (size_t)cfg->monitor.max_recent_events,
                     .logs_kept = (size_t)cfg->monitor.max_recent_logs,
                     .starts_near_end =
                         !is_report || o->no_history || (!is_trace && (o->check || o->order)),
                     .skips_history = o->no_history || (shows_no_totals && !is_trace),
                     .services = services_new(cfg->monitor.max_orders),
                     .is_trace = is_trace,
                     .since_ms = o->since ? clock_wall_ms(clock) - o->since_ago_ms : 0,
                     .needs_older = o->since || o->orders || o->overdue || is_trace,
                     .late_ms = cfg->monitor.latency_warn_ms,
                     .clock = clock},
    };
    int status;

    services_ignore(m.trackers.services, ignores_group, &cfg->trace);
    if (!o->merge && (is_trace || (!o->refused && (!o->check || *cfg->order.overdue_after))))
        m.trackers.order_table = order_table_new(cfg->order.final_statuses,
                                                 cfg->order.overdue_after, cfg->monitor.max_orders);
    prepare_searches(&m);
    if (m.trackers.order_table)
        order_table_use_services(m.trackers.order_table, m.trackers.services);
    trackers_open(&m.trackers);
    prepare_inbox(&m);
    if (m.trackers.left_out && !o->merge && !o->order)
        fprintf(stderr, "monitor: %d journals beyond the first %d are left out\n",
                m.trackers.left_out, ACTIVITY_PARTS);
    m.activity = trackers_activity(&m.trackers);
    ui_init(&m.ui);
    status = o->merge    ? merge_run(&m.trackers, e)
             : o->index  ? indexing_run(&m.index_folder, &m.trackers, e)
             : is_inbox  ? run_inbox(&m, o, e)
             : is_search ? search_run(&m, e)
             : is_report ? run_reports(&m, o, e)
             : o->listen ? serve_run(&m, &o->endpoint, e)
                         : run_live(&m, o, e);
    if (o->refused && !is_inbox && m.inbox_reader.dismissals_error.kind != ERR_NONE)
        fprintf(stderr, "monitor: %s\n", m.inbox_reader.dismissals_error.text);
    if ((o->order && !is_inbox) || o->orders || o->overdue || o->services ||
        (o->refused && is_trace))
        report_waiting(&m);
    notifier_free(m.notifier);
    order_search_release(&m.search);
    inbox_reader_release(&m.inbox_reader);
    indexer_release(&m.indexing.indexer);
    index_folder_release(&m.index_folder);
    ui_release(&m.ui);
    figures_release(&m.figures);
    figures_release(&m.at_stop);
    trackers_release(&m.trackers);
    order_table_free(m.trackers.order_table);
    services_free(m.trackers.services);
    free(alarms_guide);
    return status;
}

int main(int argc, char **argv)
{
    struct options o = {0};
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
    free(o.sources);
    free(o.events.items);
    free(o.logs.items);
    return async_call_exit(status);
}
