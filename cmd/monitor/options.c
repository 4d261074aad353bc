#include "options.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/duration.h"
#include "base/list.h"
#include "base/mem.h"
#include "endings.h"
#include "journal/tracker_paths.h"
#include "kafka/kafka_conf.h"

/* ---- the table ---- */

static void add_questions_about_orders(struct arg_table *t, struct options *o)
{
    const struct arg args[] = {
        arg_group("Ask about orders, then exit"),
        arg_texts(
            "order", "ID", &o->selecting.values[SELECT_ORDER],
            "Print what happened to this order. If ID is a customer's id or a value of one of "
            "monitor.fields, list the matching orders. The search includes rotated journal "
            "files. With --json, print the journal lines of the order. With --refused, --dismiss "
            "or --reopen, select the refusals of the order with exactly this id."),
        arg_flag(0, "orders", &o->orders, "Print how many open orders are in each status."),
        arg_text(0, "status", "NAME", &o->status,
                 "With --orders: list the orders in this status. The oldest is first."),
        arg_flag(0, "overdue", &o->overdue, "List the overdue orders."),
        arg_flag(0, "refused", &o->refused,
                 "List the refused orders. The list shows which of them were processed later. "
                 "Without --json, it also has the orders whose success is only assumed."),
        arg_flag(0, "by-cause", &o->by_cause, "With --refused: group the open refusals by cause."),
        arg_flag(0, "services", &o->services,
                 "List the services of a trace. The list shows how many records wait for each."),
        arg_text(0, "sql", "QUERY", &o->sql,
                 "Print the result of a SELECT. The views are `orders`, `events`, `refusals`, "
                 "`services`, `actions` and `fields`."),
        arg_flag(0, "csv", &o->csv, "With --sql: print CSV for a spreadsheet."),
        arg_flag(0, "json", &o->json,
                 "Print JSON. This applies to --order, --orders, --overdue, --refused, --routes, "
                 "--services "
                 "and --sql. By itself, this option prints one report as a JSON object."),
        arg_text(0, "since", "DURATION", &o->since,
                 "Ignore lines that are older, such as `15m` or `2h`. Other examples are `90s` and "
                 "`1d12h`. The time counts back from the start of the monitor, and also applies to "
                 "the screen and the page. Rotated journal files are read as far back as needed."),

        arg_group("Close refusals and orders"),
        arg_flag(0, "dismiss", &o->dismiss, "Close the selected refusals without sending them."),
        arg_flag(0, "reopen", &o->reopen, "Undo --dismiss for the selected refusals."),
        arg_flag(0, "close", &o->close,
                 "With --order and --note: settle the order by hand. Its refusals are dismissed, "
                 "and it is neither open nor overdue until a newer event arrives."),
        arg_flag(0, "unclose", &o->unclose, "With --order: undo --close."),
        arg_wary("note", "TEXT", &o->note,
                 "Record TEXT as your reason, or as a note on --order. The note of an order may "
                 "have 2,000 characters."),

        arg_rare_group("Select refusals, as --order does"),
    };

    arg_table_add(t, args, sizeof(args) / sizeof(args[0]));
    selection_args_add(&o->selecting, t);
}

static void add_endings(struct arg_table *t, struct options *o)
{
    const struct arg args[] = {
        arg_group("Check how orders end"),
        arg_flag(0, "routes", &o->routes,
                 "List the routes that orders take, and their endings. Each route has a few orders "
                 "as examples."),
        arg_texts("ending", "ID=ENDING", &o->endings,
                  "Make this order's route `done`, `failed` or `open`. This changes the lists of "
                  "statuses in the settings file. Can be repeated."),
        arg_flag(0, "force", &o->force, "With --ending: even if most orders go on from there."),
        arg_flag(0, "confirm", &o->confirm,
                 "Say that the endings are right. This removes `endings: guessed` from the "
                 "settings file."),
    };

    arg_table_add(t, args, sizeof(args) / sizeof(args[0]));
}

static void add_reports_and_files(struct arg_table *t, struct options *o)
{
    const struct arg args[] = {
        arg_group("Watch the health"),
        arg_text(0, "listen", "HOST:PORT", &o->listen,
                 "Serve the web page, `/metrics` and `/health`. The monitor then shows no screen. "
                 "If you give only PORT, it listens on 127.0.0.1. See monitor.page_key for the "
                 "access key of the page."),
        arg_flag(0, "once", &o->once, "Print one report as text, then exit."),
        arg_flag(0, "check", &o->check,
                 "Print the verdict in one line, as for Nagios. The exit status is 0 for OK, 1 for "
                 "WARN, 2 for CRIT and 3 for UNKNOWN."),
        arg_text(0, "fail-on", "LEVEL", &o->fail_on,
                 "With --check: fail from `warn` or from `crit` on. With `warn`, the default, all "
                 "verdicts except OK give a nonzero exit status. With `crit`, only CRIT does."),
        arg_flag(0, "metrics", &o->metrics, "Print the metrics for Prometheus, then exit."),
        arg_text(0, "output", "FILE", &o->output,
                 "With --metrics: replace FILE instead of printing. FILE is replaced atomically, "
                 "and gets the classic text format of Prometheus, which node_exporter reads."),
        arg_int(0, "watch", "SECONDS", 1, 86400, &o->watch_seconds,
                "Repeat --once, --json or --metrics at this interval."),

        arg_rare_group("Journals"),
        {"events", 0, ARG_SETTING, "FILE",
         "Read this journal. This is the same as the argument JOURNAL. FILE may be a quoted "
         "pattern, such as `'logs/*/tracker.events'`. Can be repeated.",
         "monitor.events_file", .list = &o->events},
        {"log", 0, ARG_SETTING, "FILE",
         "Read this log. With several journals, give one --log for each, in the same order. With "
         "`-`, read no log. The default is the `.log` file next to the journal.",
         "monitor.log_file", .list = &o->logs},
        arg_flag(0, "no-history", &o->no_history,
                 "Start faster by reading only the end of a large journal. The counts may then be "
                 "too low."),
        arg_flag(0, "index", &o->index,
                 "Check and update the store, then exit. A damaged store is built again. Every "
                 "question updates the store first, but does not check it."),
        arg_flag(0, "merge", &o->merge,
                 "Merge the journals and their rotated files into one journal on standard output, "
                 "with one line for each record."),
    };

    arg_table_add(t, args, sizeof(args) / sizeof(args[0]));
}

static void add_display_and_limits(struct arg_table *t, struct options *o)
{
    const struct arg args[] = {
        arg_rare_group("The screen"),
        arg_text(0, "color", "WHEN", &o->color,
                 "Choose when the screen uses colors: `always`, `never` or `auto`. With `auto`, "
                 "the default, the variable NO_COLOR turns colors off."),
        arg_flag(0, "ascii", &o->ascii, "Draw with ASCII characters only."),
        arg_flag(0, "sync", &o->sync,
                 "Ask the terminal to draw each update of the screen in one piece. Use this option "
                 "if the screen flickers."),
        arg_text(0, "size", "WxH", &o->size,
                 "With --once: print the screen as text, W columns wide and H rows high."),
        arg_int(0, "frames", "N", 1, 1000000, &o->frames, "Exit after N updates of the screen."),

        arg_rare_group("Limits of the verdict"),
        arg_setting("warn-success", "PERCENT", "monitor.success_warn"),
        arg_setting("crit-success", "PERCENT", "monitor.success_crit"),
        arg_setting("warn-latency", "MS", "monitor.latency_warn_ms"),
        arg_setting("crit-latency", "MS", "monitor.latency_crit_ms"),
        arg_setting("warn-silence", "SECONDS", "monitor.silence_seconds"),
        arg_setting("crit-stale", "SECONDS", "monitor.stale_seconds"),
    };

    arg_table_add(t, args, sizeof(args) / sizeof(args[0]));
}

static enum args_result parse_args(struct options *o, int argc, char **argv, struct config *cfg,
                                   struct err *e)
{
    struct arg_table table = {0};
    enum args_result result;
    struct arg_program program = {
        .name = "monitor",
        .summary = "Shows where your orders are and whether they are flowing. The monitor reads "
                   "the journal and the log of a tracker, and does not connect to Kafka. By "
                   "default, it shows a live screen in the terminal.",
        .examples = {{"-c trace.yaml", "Show the live screen of a trace."},
                     {"--listen 8080", "Serve the web page."},
                     {"--order A-7", "Find out where one order is, and why."},
                     {"--refused --by-cause", "See why orders were refused."},
                     {"--check", "Get the verdict for an alarm."}},
        .features = httpd_open ? "listen" : NULL,
        .exit_scope = " without --check",
        .operands = &o->events,
        .operand = "JOURNAL",
        .settings = &o->settings,
    };

    add_questions_about_orders(&table, o);
    add_endings(&table, o);
    add_reports_and_files(&table, o);
    add_display_and_limits(&table, o);
    program.args = table.args;
    program.arg_count = table.count;
    result = args_load(&program, argc, argv, kafka_library_version(), cfg, e);
    free(table.args);
    return result;
}

/* ---- what the table cannot check ---- */

/* Reads WIDTHxHEIGHT, without signs and blanks. Returns 0 or -1. */
static int read_size(const char *text, int *width, int *height)
{
    char columns[5], rows[5], rest;

    if (sscanf(text, "%4[0-9]x%4[0-9]%c", columns, rows, &rest) != 2)
        return -1;
    *width = atoi(columns);
    *height = atoi(rows);
    return *width >= 1 && *height >= 1 && *width <= 2000 && *height <= 2000 ? 0 : -1;
}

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

/* Without an option that is about refusals, --order asks for the story of one order. */
static int read_selection(struct options *o, const struct config *cfg, struct err *e)
{
    struct selection *s = &o->selection;
    struct selection_values *orders = &s->values[SELECT_ORDER];
    struct selection rest;

    if (selection_args_read(&o->selecting, cfg, clock_wall_ms(o->clock), s, e) < 0)
        return -1;
    if (selection_uses(s, SELECT_REASON) && config_is_trace(cfg))
        return err_set(e, ERR_USAGE,
                       "--reason: the journal of a trace has no reasons; use --cause");
    if (o->refused || o->dismiss || o->reopen)
        return 0;
    o->order = orders->count > 0 ? orders->items[orders->count - 1] : NULL;
    *orders = (struct selection_values){0};
    rest = *s;
    if (o->overdue || o->status)
        rest.values[SELECT_FIELD].count = 0;
    if (selection_first_option(&rest))
        return err_set(e, ERR_USAGE,
                       "--%s selects refusals: to list them, add --refused; to change them, you "
                       "need --dismiss or --reopen",
                       selection_first_option(&rest));
    return 0;
}

static int check_closing(const struct options *o, struct err *e)
{
    const char *action = o->close ? "--close" : o->unclose ? "--unclose" : "--note";

    if (!o->close && !o->unclose && (!o->note || o->dismiss || o->reopen))
        return 0;
    if ((o->close && o->unclose) || o->dismiss || o->reopen || o->refused || o->json)
        return err_set(e, ERR_USAGE, "%s changes an order: run the other option after it", action);
    if (!o->order)
        return err_set(e, ERR_USAGE, "%s needs %s--order ID", action,
                       o->close || o->unclose ? "" : "--dismiss or --reopen, or ");
    if (o->close && !o->note)
        return err_set(e, ERR_USAGE,
                       "--close needs --note TEXT, which says how the order was settled");
    return 0;
}

static int check_dismissal(const struct options *o, struct err *e)
{
    const char *action = o->dismiss ? "--dismiss" : "--reopen";

    if (!o->dismiss && !o->reopen)
        return 0;
    if ((o->dismiss && o->reopen) || o->once || o->json || o->check || o->metrics || o->merge ||
        o->orders || o->overdue || o->refused || o->services || o->listen || o->index || o->sql)
        return err_set(e, ERR_USAGE, "%s changes the inbox: run the other option after it", action);
    if (!selection_first_option(&o->selection))
        return err_set(e, ERR_USAGE, "%s needs --cause TEXT or --order ID, or another selection",
                       action);
    return 0;
}

static int check_options(struct options *o, struct err *e)
{
    bool has_form = o->order || o->orders || o->overdue || o->refused || o->services || o->sql ||
                    o->routes; /* --json is their form */
    bool corrects = o->endings.count || o->confirm;

    if (o->once + (o->json && !has_form) + o->check + o->metrics + o->merge + (o->order != NULL) +
            o->orders + o->overdue + o->refused + o->services + (o->listen != NULL) +
            (o->sql != NULL) + o->routes + corrects >
        1)
        return err_set(e, ERR_USAGE,
                       "--once, --json, --check, --metrics, --listen, --merge, --order, --orders, "
                       "--overdue, --refused, --routes, --ending or --confirm, --services and "
                       "--sql: only one of them at a time");
    if (o->index && (has_form || corrects || o->once || o->json || o->check || o->metrics ||
                     o->merge || o->listen))
        return err_set(e, ERR_USAGE,
                       "--index only updates the store: run the other option after it");
    if (endings_check(o, e) < 0)
        return -1;
    if (o->by_cause && !o->refused)
        return err_set(e, ERR_USAGE, "--by-cause needs --refused");
    if (o->status && !o->orders)
        return err_set(e, ERR_USAGE, "--status needs --orders");
    if (o->csv && (!o->sql || o->json))
        return err_set(e, ERR_USAGE, "--csv needs --sql, and no --json");
    if (o->output && !o->metrics)
        return err_set(e, ERR_USAGE, "--output needs --metrics");
    if (o->fail_on && !o->check)
        return err_set(e, ERR_USAGE, "--fail-on needs --check");
    if (o->fail_on && strcmp(o->fail_on, "warn") != 0 && strcmp(o->fail_on, "crit") != 0)
        return err_set(e, ERR_USAGE, "--fail-on %s: expected warn or crit", o->fail_on);
    if (o->listen && !httpd_open)
        return err_set(e, ERR_USAGE, "--listen: this program was built without libmicrohttpd");
    if (o->listen && endpoint_parse(&o->endpoint, o->listen) < 0)
        return err_set(e, ERR_USAGE, "--listen %s: expected HOST:PORT, as in 127.0.0.1:9464",
                       o->listen);
    if (check_files(&o->events, "--events", e) < 0 || check_files(&o->logs, "--log", e) < 0)
        return -1;
    if (o->since && duration_read(o->since, strlen(o->since), &o->since_ago_ms) < 0)
        return err_set(e, ERR_USAGE, "--since %s: expected a duration, as in 90s, 15m, 2h, 1d12h",
                       o->since);
    if (o->size && read_size(o->size, &o->width, &o->height) < 0)
        return err_set(e, ERR_USAGE, "--size %s: expected WIDTHxHEIGHT, as in 120x40", o->size);
    if (o->size && !o->once)
        return err_set(e, ERR_USAGE, "--size needs --once");
    if (o->color && !list_has("always, never, auto", o->color))
        return err_set(e, ERR_USAGE, "--color %s: expected always, never or auto", o->color);
    if (o->watch_seconds && !o->once && !o->json && !o->metrics)
        return err_set(e, ERR_USAGE, "--watch needs --once, --json or --metrics");
    return 0;
}

/* ---- what to follow ---- */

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
static int choose_sources(struct options *o, const struct config *cfg, struct err *e)
{
    const struct arg_list *events = &o->events;
    const char *log = cfg->monitor.log_file;
    bool is_one = events->count <= 1;

    if (!is_one && o->logs.count && o->logs.count != events->count)
        return err_set(
            e, ERR_USAGE,
            "--events is given %d times and --log %d time%s: give as many --log as "
            "--events, or no --log (each journal's log is then the .log file next to it)",
            events->count, o->logs.count, o->logs.count == 1 ? "" : "s");
    if (is_one && o->logs.count > 1)
        return err_set(e, ERR_USAGE, "--log: given %d times for one --events", o->logs.count);
    if (is_one && !o->logs.count && (o->merge || !takes_log_setting(o, cfg)))
        log = NULL;
    o->source_count = is_one ? 1 : events->count;
    o->sources = mem_alloc_array((size_t)o->source_count, sizeof(*o->sources));
    for (int i = 0; i < o->source_count; i++) {
        struct tracker_source *s = &o->sources[i];

        s->events = events->count ? events->items[i] : cfg->monitor.events_file;
        s->log = is_one ? log : o->logs.count ? o->logs.items[i] : NULL;
        if (has_no_journal(o, cfg))
            find_journal(s);
        if (check_source(s, e) < 0)
            return -1;
    }
    return 0;
}

enum args_result options_read(struct options *o, int argc, char **argv, struct config *cfg,
                              struct err *e)
{
    enum args_result result = parse_args(o, argc, argv, cfg, e);

    if (result != ARGS_RUN)
        return result;
    if (read_selection(o, cfg, e) < 0 || check_closing(o, e) < 0 || check_dismissal(o, e) < 0 ||
        check_options(o, e) < 0 || choose_sources(o, cfg, e) < 0)
        return ARGS_FAILED;
    return ARGS_RUN;
}
