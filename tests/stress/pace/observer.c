#include "observer.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/mem.h"
#include "journal/log_file.h"
#include "monitor/health/health.h"
#include "support/usual_settings.h"

const char observer_legend[] =
    "What the monitor says about each model, with all orders in one partition.\n"
    "A model's first line has the worst verdict, and how often the level and the leading alarm\n"
    "have changed. The next lines say for how long each alarm has led. A # stands for a number.\n";

struct leader {
    enum level level;
    struct alarm_part words;
    int seconds;
};

struct observer {
    const struct clock *clock;
    struct strbuf log_path;
    struct log_file *log;
    FILE *log_lines;
    struct flow_summary *summary;
    struct figures figures;
    int64_t due_ms;
    ARRAY(struct leader) alarms; /* in the order of their first appearance */
    struct leader last;
    enum level worst;
    int level_changes, alarm_changes;
};

static void require(bool holds, const char *failure)
{
    if (holds)
        return;
    fprintf(stderr, "pace-table: %s\n", failure);
    exit(1);
}

struct observer *observer_open(const struct clock *clock)
{
    struct observer *o = mem_alloc(sizeof(*o));
    struct log_file_options options = {
        .service = "order-tracker", .env = "test", .level = LOG_INFO, .clock = clock};
    const char *folder = getenv("TMPDIR");
    struct err e = {0};

    strbuf_addf(&o->log_path, "%s/pace-log-XXXXXX", folder ? folder : "/tmp");
    o->log_lines = fdopen(mkstemp(o->log_path.data), "r");
    require(o->log_lines, "cannot create a temporary file");
    options.path = o->log_path.data;
    o->log = log_file_open(&options, &e);
    require(o->log, e.text);
    o->clock = clock;
    o->due_ms = clock_wall_ms(clock) + 1000;
    o->summary = flow_summary_new(1, 1);
    o->summary->late_ms = usual_settings.latency_warn_ms;
    o->summary->events_reader.writer = WRITER_THERE;
    o->summary->log_reader.path = "tracker.log";
    return o;
}

void observer_close(struct observer *o)
{
    log_file_close(o->log);
    fclose(o->log_lines);
    unlink(o->log_path.data);
    strbuf_release(&o->log_path);
    figures_release(&o->figures);
    flow_summary_free(o->summary);
    free(o->alarms.items);
    free(o);
}

/* ---- reading ---- */

struct log observer_log(struct observer *o)
{
    return log_file_port(o->log);
}

void observer_read_journal(struct observer *o, const struct strbuf *lines)
{
    for (size_t at = 0, len; at < lines->len; at += len + 1) {
        struct journal_line line;

        len = strcspn(lines->data + at, "\n");
        require(journal_line_parse(&line, lines->data + at, len) == 0, "a broken journal line");
        flow_summary_recall(o->summary, &line, &(struct place){0}, clock_wall_ms(o->clock));
    }
}

static void read_log(struct observer *o)
{
    char *text = NULL;
    size_t size = 0;
    ssize_t len;

    log_file_tick(o->log);
    clearerr(o->log_lines);
    while ((len = getline(&text, &size, o->log_lines)) > 0) {
        struct log_line line;

        require(log_line_parse(&line, text, (size_t)len - 1) == 0, "a broken log line");
        flow_summary_log_line(o->summary, &line, NULL);
        log_line_release(&line);
    }
    free(text);
}

/* ---- judging ---- */

static void add_without_numbers(const char *text, struct strbuf *out)
{
    bool is_in_number = false;

    for (; *text; text++) {
        bool is_separator = is_in_number && isdigit((unsigned char)text[1]);
        bool was_in_number = is_in_number;

        is_in_number = is_separator || isdigit((unsigned char)*text);
        if (!is_in_number)
            strbuf_addc(out, *text);
        else if (!was_in_number)
            strbuf_addc(out, '#');
    }
}

/* The first seconds of a run are UNKNOWN, which is no alarm. */
static struct leader leading_alarm(const struct health *h)
{
    LOCAL_STRBUF what = {0};

    if (h->level < LEVEL_WARN)
        return (struct leader){.level = LEVEL_OK};
    add_without_numbers(h->alarms[h->reason].what, &what);
    return (struct leader){
        .level = h->level,
        .words = alarm_part("%s: %s", health_rules[h->reason]->name, strbuf_text(&what))};
}

static void count_second(struct observer *o, struct leader leading)
{
    ARRAY_EACH (known, &o->alarms) {
        if (known->level == leading.level && strcmp(known->words.text, leading.words.text) == 0) {
            known->seconds++;
            return;
        }
    }
    leading.seconds = 1;
    *array_add(&o->alarms) = leading;
}

void observer_look(struct observer *o)
{
    struct leader leading;

    if (clock_wall_ms(o->clock) < o->due_ms)
        return;
    o->due_ms += 1000;
    read_log(o);
    figures_take(&o->figures, o->summary, &usual_settings, clock_wall_ms(o->clock));
    health_take(&o->figures);
    leading = leading_alarm(&o->figures.health);
    o->worst = MAX(o->worst, leading.level);
    o->level_changes += leading.level != o->last.level;
    o->alarm_changes += strcmp(leading.words.text, o->last.words.text) != 0;
    o->last = leading;
    if (leading.level > LEVEL_OK)
        count_second(o, leading);
}

void observer_print(const struct observer *o, const char *name, FILE *out)
{
    fprintf(out, "%-25s | %-4s | level %2d | alarm %2d\n", name, level_names[o->worst],
            o->level_changes, o->alarm_changes);
    ARRAY_EACH (a, &o->alarms)
        fprintf(out, "    %3d s %s %s\n", a->seconds, level_names[a->level], a->words.text);
}
