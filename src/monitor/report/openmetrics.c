#include "monitor/report/openmetrics.h"

#include <inttypes.h>
#include <stddef.h>
#include <string.h>

#include "base/utf8.h"
#include "base/version.h"
#include "monitor/health/deferred_orders.h"
#include "monitor/health/health.h"
#include "monitor/health/incident_alarm.h"
#include "monitor/health/real_failures.h"
#include "monitor/health/urgency.h"
#include "text/format.h"

struct writer {
    struct strbuf *out;
    enum metrics_format format;
    const struct figures *all;
    const struct figures *of; /* what the next sample is about: one tracker, or all */
    int next_tracker;
    const char *family; /* without the "_total" of counters */
    const char *suffix; /* of the sample's name, after the family */
    bool is_gauge;
    struct strbuf labels; /* of the next sample: `tracker="a",partition="3"` */
    size_t tracker_len;   /* length of the label `tracker`, which all samples of a tracker have */
};

/* ---- families and samples ---- */

/* True for a character that acts on a terminal, or turns the direction of the text around. Other
 * invisible characters belong to the words of some languages, and dashboards select by them. */
static bool is_control(uint32_t code)
{
    return code < 0x20 || (code >= 0x7f && code <= 0x9f) || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069);
}

/* The format has no escape for control characters, so the label gets the text \u001b instead. With
 * a ? for each, two labels could become the same, and Prometheus would refuse the samples. */
static void add_label(struct writer *w, const char *name, const char *value)
{
    size_t len = strlen(value);

    strbuf_addf(&w->labels, "%s%s=\"", w->labels.len ? "," : "", name);
    for (size_t at = 0, used; at < len; at += used ? used : 1) {
        uint32_t code = 0;

        used = utf8_decode(value + at, len - at, &code);
        if (!used)
            strbuf_addc(&w->labels, '?');
        else if (code == '"' || code == '\\' || code == '\n')
            strbuf_addf(&w->labels, "\\%c", code == '\n' ? 'n' : value[at]);
        else if (is_control(code))
            strbuf_addf(&w->labels, "\\\\u%04" PRIx32, code);
        else
            strbuf_add(&w->labels, value + at, used);
    }
    strbuf_addc(&w->labels, '"');
}

static void set_subject(struct writer *w, const struct figures *of)
{
    w->of = of;
    strbuf_reset(&w->labels);
    if (of->is_part && of->name)
        add_label(w, "tracker", of->name);
    w->tracker_len = w->labels.len;
}

/* Begins a family. Its samples are about all trackers together, or next_tracker returns them.
 * If they have labels, `help` ends with "Labels: a, b.". `make reference` reads that. */
static void begin(struct writer *w, const char *family, const char *type, const char *help)
{
    bool is_counter = strcmp(type, "counter") == 0;
    const char *suffix = is_counter && w->format != METRICS_OPENMETRICS ? "_total" : "";
    const char *unit = strrchr(family, '_');

    w->family = family;
    w->suffix = is_counter ? "_total" : "";
    w->is_gauge = strcmp(type, "gauge") == 0;
    w->next_tracker = 0;
    set_subject(w, w->all);
    if (!is_counter || w->format != METRICS_BOTH)
        strbuf_addf(w->out, "# TYPE order_tracker_%s%s %s\n", family, suffix, type);
    if (unit && (strcmp(unit, "_seconds") == 0 || strcmp(unit, "_records") == 0) &&
        w->format != METRICS_CLASSIC)
        strbuf_addf(w->out, "# UNIT order_tracker_%s %s\n", family, unit + 1);
    strbuf_addf(w->out, "# HELP order_tracker_%s%s %s\n", family, suffix, help);
}

static const struct figures *next_tracker(struct writer *w)
{
    const struct figures *t = figures_tracker(w->all, w->next_tracker++);

    if (t)
        set_subject(w, t);
    return t;
}

/* Writes a sample unless its value is unknown, as is a sum that lacks some history. Only the label
 * `tracker` stays for the next one. */
static void add_sample(struct writer *w, bool is_known, struct text_buffer value)
{
    if (is_known && (w->is_gauge || w->of->totals_complete)) {
        strbuf_addf(w->out, "order_tracker_%s%s", w->family, w->suffix);
        if (w->labels.len)
            strbuf_addf(w->out, "{%s}", strbuf_text(&w->labels));
        strbuf_addf(w->out, " %s\n", value.text);
    }
    strbuf_cut(&w->labels, w->tracker_len);
}

static void add_int(struct writer *w, int64_t n)
{
    add_sample(w, n >= 0, format_text("%" PRId64, n));
}

static void add_seconds(struct writer *w, double ms)
{
    add_sample(w, ms >= 0, format_text("%.9g", ms / 1000));
}

static void add_labelled(struct writer *w, const char *label, const char *value, int64_t n)
{
    add_label(w, label, value);
    add_int(w, n);
}

/* ---- records ---- */

static void add_outcomes(struct writer *w, const struct figures *t)
{
    if (t->services) /* a trace knows no outcome, and must not add to those of trackers */
        return;
    add_labelled(w, "outcome", "processed", t->ok);
    if (t->total.dlq < 0) {
        add_labelled(w, "outcome", "failed", t->total.failed);
        return;
    }
    add_labelled(w, "outcome", "dead_lettered", t->total.dlq);
    add_labelled(w, "outcome", "dropped", t->total.failed - t->total.dlq);
}

static void add_failures(struct writer *w, const struct figures *t)
{
    const uint64_t *failed_by = t->flow->failed_by;

    if (t->total.received < 0 || t->services)
        return;
    for (int i = RECORD_REASON_NONE + 1; i < RECORD_REASON_COUNT; i++)
        add_labelled(w, "reason", record_reason_name((enum record_reason)i), (int64_t)failed_by[i]);
    if (failed_by[RECORD_REASON_NONE] > 0)
        add_labelled(w, "reason", "UNKNOWN", (int64_t)failed_by[RECORD_REASON_NONE]);
}

static void add_latency(struct writer *w, const struct figures *t)
{
    static const struct {
        const char *le;
        int64_t ms;
    } bounds[] = {{"0.005", 5},    {"0.01", 10},     {"0.025", 25},   {"0.05", 50},
                  {"0.1", 100},    {"0.25", 250},    {"0.5", 500},    {"1.0", 1000},
                  {"2.5", 2500},   {"5.0", 5000},    {"10.0", 10000}, {"30.0", 30000},
                  {"60.0", 60000}, {"300.0", 300000}};
    const struct histogram *h = &t->flow->latency_total;

    if (t->services)
        return;
    w->suffix = "_bucket";
    for (size_t i = 0; i < sizeof(bounds) / sizeof(bounds[0]); i++)
        add_labelled(w, "le", bounds[i].le, (int64_t)histogram_count_to(h, bounds[i].ms));
    add_labelled(w, "le", "+Inf", (int64_t)h->count);
    w->suffix = "_count";
    add_int(w, (int64_t)h->count);
    w->suffix = "_sum";
    add_seconds(w, (double)t->flow->latency_total_ms);
}

static void write_records(struct writer *w)
{
    const struct figures *t;

    begin(w, "records", "counter",
          "Records that have a line in the journal. The outcome is `processed`, `dead_lettered` or "
          "`dropped`. Refused records in very old journals have the outcome `failed`. Labels: "
          "tracker, "
          "outcome.");
    while ((t = next_tracker(w)))
        add_outcomes(w, t);
    begin(w, "failures", "counter",
          "Records that were refused. The reason is the one in the journal, such as VALIDATE or "
          "TIMEOUT. Labels: tracker, reason.");
    while ((t = next_tracker(w)))
        add_failures(w, t);
    begin(w, "attempts", "counter",
          "Attempts to process a record, including the first attempts. Labels: tracker.");
    while ((t = next_tracker(w)))
        add_int(w, t->total.retried < 0 ? -1 : t->total.received + t->total.retried);
    begin(w, "latency_seconds", "histogram",
          "Time from the timestamp of an event until the tracker had its outcome. As in the alarm "
          "`latency`, records that were refused for a timeout are left out. Labels: tracker, le.");
    while ((t = next_tracker(w)))
        add_latency(w, t);
}

/* ---- from the logs ---- */

static void write_lag(struct writer *w)
{
    const struct figures *f = w->all;

    begin(w, "partition_lag_records", "gauge",
          "The consumer lag: the number of records from the oldest one that has no journal line "
          "yet to the end of the partition. Labels: topic, partition, consumergroup.");
    if (f->state == FLOW_STOPPED || f->state == FLOW_GONE) /* it may have grown since */
        return;
    for (int i = 0; i < f->partition_count; i++) {
        const struct figure_partition *p = &f->partitions[i];

        add_label(w, "topic", p->partition->topic);
        add_label(w, "partition", format_text("%" PRId32, p->partition->number).text);
        add_labelled(w, "consumergroup", p->group && *p->group ? p->group : f->settings->group,
                     p->lag);
    }
}

/* Only the log knows of outages. */
static void add_outage(struct writer *w, const struct figures *t, int64_t ms)
{
    add_seconds(w, (double)(t->log_age_ms < 0 ? -1 : ms < 0 ? 0 : ms));
}

static void add_holds(struct writer *w, const struct figures *t)
{
    if (t->log_age_ms < 0 || t->state >= FLOW_STOPPED || t->services || figures_lack_reasons(t))
        return;
    for (enum hold_reason reason = HOLD_PAUSED; reason < HOLD_REASONS; reason++)
        add_labelled(w, "reason", hold_reason_name(reason), reason == t->liveness.hold.reason);
}

/* Returns -1 if that is not known. */
static int64_t retrying_seconds(const struct figures *t)
{
    int64_t since_ms = deferred_orders_of(t).since_ms;

    if (!t->log_metrics || !deferred_orders_are_known(t))
        return -1;
    return since_ms > 0 && since_ms < t->now_ms ? (t->now_ms - since_ms) / 1000 : 0;
}

static void write_logged(struct writer *w)
{
    const struct figures *t;

    begin(w, "lanes", "gauge",
          "Partitions that are held up (a lane is a partition). In the state `waiting`, a record "
          "waits for a retry. In the "
          "state `blocked`, the partition waits for the handler, the dead "
          "letter topic or the disk. Labels: tracker, state.");
    while ((t = next_tracker(w))) {
        if (!t->log_metrics)
            continue;
        add_labelled(w, "state", "waiting", t->log_metrics->lanes_waiting);
        add_labelled(w, "state", "blocked", t->log_metrics->lanes_blocked);
    }
    begin(w, "retrying_orders", "gauge",
          "Orders that are being retried, or that wait behind such an "
          "order. They do not count as lag. The metric is left out while the tracker does not run. "
          "Labels: tracker.");
    while ((t = next_tracker(w)))
        add_int(w,
                t->log_metrics && deferred_orders_are_known(t) ? deferred_orders_of(t).orders : -1);
    begin(w, "retrying_seconds", "gauge",
          "For how long the oldest of these orders has been retrying, or 0. The metric is left out "
          "while the tracker does not run. Labels: tracker.");
    while ((t = next_tracker(w)))
        add_int(w, retrying_seconds(t));
    begin(w, "dlq_pending_records", "gauge",
          "Dead letters that were sent and that Kafka has not acknowledged yet. Labels: tracker.");
    while ((t = next_tracker(w)))
        add_int(w, t->log_metrics ? t->log_metrics->dlq_pending : -1);
    begin(w, "fsync_seconds_max", "gauge",
          "Duration of the slowest fsync of the journal in the tracker's last metrics interval. "
          "Labels: tracker.");
    while ((t = next_tracker(w)))
        add_seconds(w, t->log_metrics ? (double)t->log_metrics->fsync_ms_max : -1);
    begin(w, "kafka_unavailable_seconds", "gauge",
          "How long Kafka has been unavailable or has denied the tracker permission to read. It is "
          "0 while Kafka works. Labels: tracker.");
    while ((t = next_tracker(w)))
        add_outage(w, t, t->kafka_down_ms);
    begin(w, "processor_unavailable_seconds", "gauge",
          "How long orders have been held up by the handler or the schema "
          "registry. It is 0 while orders can be processed. Pausing or restarting the tracker does "
          "not reset the value. For a watcher, the value covers the outages that the group's "
          "trackers report. Labels: tracker.");
    while ((t = next_tracker(w)))
        add_outage(w, t, t->processor_down_ms);
    begin(w, "hold", "gauge",
          "Why the tracker makes orders wait: 1 for the current reason, such as `quota`, and 0 for "
          "the other reasons. The metric is left out while the tracker does not run. Labels: "
          "tracker, reason.");
    while ((t = next_tracker(w)))
        add_holds(w, t);
    begin(w, "handler_seconds", "gauge",
          "Average time that the handler needs for an order, not counting the time in the queue. "
          "Labels: tracker.");
    while ((t = next_tracker(w)))
        add_seconds(w, t->processor.handler_ms);
    begin(w, "waiting_orders", "gauge",
          "Orders that the tracker has read and that wait until the handler is free. Labels: "
          "tracker.");
    while ((t = next_tracker(w)))
        add_int(w, t->processor.waiting);
    begin(w, "workers", "gauge",
          "Processes that run processor.command. The state is `busy` or `idle`. Labels: tracker, "
          "state.");
    while ((t = next_tracker(w))) {
        if (t->processor.workers < 0)
            continue;
        add_labelled(w, "state", "busy", t->processor.workers_busy);
        add_labelled(w, "state", "idle", t->processor.workers - t->processor.workers_busy);
    }
}

/* ---- orders ---- */

/* The open orders by status, and the others by their ending. */
static void write_orders(struct writer *w)
{
    const struct order_summary *r = w->all->order_summary;
    const struct status_summary *open[STATUS_ROWS];
    int count = 0;

    for (int i = 0; r && !*r->lacks && i < r->shown_count; i++)
        if (!r->statuses[r->shown[i]].is_final)
            open[count++] = &r->statuses[r->shown[i]];
    begin(w, "open_orders", "gauge",
          "Orders that have not reached a final status. Labels: status.");
    for (int i = 0; i < count; i++)
        add_labelled(w, "status", open[i]->name,
                     completeness_count(&w->all->completeness, open[i]->orders));
    begin(w, "overdue_orders", "gauge",
          "Open orders that have stayed in one status for too long. Labels: status.");
    for (int i = 0; i < count; i++)
        add_labelled(w, "status", open[i]->name,
                     completeness_count(&w->all->completeness, open[i]->overdue));
    begin(w, "finished_orders", "gauge",
          "Orders in the journals that have finished, by their ending, such as `done` or `failed`. "
          "Labels: ending.");
    for (enum ending e = ENDING_DONE; r && !*r->lacks && e < ENDING_COUNT; e++)
        add_labelled(w, "ending", ending_name(e),
                     completeness_count(&w->all->completeness, r->endings[e]));
    begin(w, "open_orders_value", "gauge",
          "Sum of the totals of the open orders. Labels: status, currency.");
    if (count == 0)
        return;
    MONEY_EACH (each, &r->value) {
        for (int i = 0; i < count; i++) {
            const struct money *m = money_sum_find(&open[i]->value, each->currency);

            if (!m || m->units == 0)
                continue;
            add_label(w, "status", open[i]->name);
            add_label(w, "currency", m->currency);
            add_sample(w, true, money_digits(money_total(m)));
        }
    }
}

/* ---- the services of a trace ---- */

/* Each returns -1 if it is not known. */
static int64_t waiting_of(const struct service *v)
{
    return v->knows_progress ? v->waiting : -1;
}

static int64_t waiting_orders_of(const struct service *v)
{
    return v->knows_progress ? v->waiting_orders : -1;
}

static int64_t retrying_of(const struct service *v)
{
    return v->retrying;
}

static int64_t refused_of(const struct service *v)
{
    return v->knows_refusals || v->refused ? v->refused : -1;
}

static int64_t missed_of(const struct service *v)
{
    return v->knows_progress ? v->missed : -1;
}

static int64_t members_of(const struct service *v)
{
    return v->group.pace.members;
}

static int64_t stuck_of(const struct service *v)
{
    return v->knows_progress ? v->state == GROUP_STUCK || v->beyond : -1;
}

static const struct {
    const char *family, *help;
    int64_t (*value)(const struct service *v);
} service_gauges[] = {
    {"service_waiting_records", "Records that the service has not committed yet. Labels: service.",
     waiting_of},
    {"service_waiting_orders",
     "Orders with at least one record that is waiting for the service. Labels: service.",
     waiting_orders_of},
    {"service_retrying_records",
     "Records that wait in a retry topic of the service. Labels: service.", retrying_of},
    {"service_refused_records",
     "Open refusals of the service, including records that were sent again but that the service "
     "has not committed yet. Labels: service.",
     refused_of},
    {"service_missed_records",
     "Records that Kafka deleted before the service had committed them. Labels: service.",
     missed_of},
    {"service_members", "Members of the service's consumer group. Labels: service.", members_of},
    {"service_stuck",
     "1 if records have waited much longer than the service usually needs to commit them, "
     "otherwise 0. Labels: service.",
     stuck_of},
};

/* A refusal stays open for long, so the latest lines alone say nothing about the number. */
static int64_t open_refusals_of(const struct figures *f)
{
    if (f->completeness.is_recent_only || (f->services && !f->totals_complete))
        return -1;
    return f->inbox->is_at_watcher ? -1 : completeness_count(&f->completeness, f->inbox->open);
}

/* Only the members of a group do not depend on the history. */
static int64_t service_gauge(const struct writer *w, size_t gauge, const struct service *v)
{
    int64_t value = service_gauges[gauge].value(v);

    return service_gauges[gauge].value == members_of
               ? value
               : completeness_count(&w->all->completeness, value);
}

/* A trace that has not caught up with Kafka has too small counts, too. */
static void write_services(struct writer *w)
{
    const struct service_summary *s = w->all->services;
    bool is_whole =
        w->all->totals_complete && !(w->all->order_summary && *w->all->order_summary->lacks);
    size_t count = is_whole ? s->all.count : 0;

    for (size_t k = 0; k < sizeof(service_gauges) / sizeof(*service_gauges); k++) {
        begin(w, service_gauges[k].family, "gauge", service_gauges[k].help);
        for (size_t i = 0; i < count; i++)
            add_labelled(w, "service", s->all.items[i].name, service_gauge(w, k, &s->all.items[i]));
    }
    begin(w, "service_oldest_waiting_seconds", "gauge",
          "Age of the oldest record that the service has not committed yet. It is 0 if no record "
          "waits. Labels: service.");
    for (const struct service *v = s->all.items; v < s->all.items + count; v++) {
        int64_t age_ms =
            v->oldest_waiting_ms ? figures_age(s->known_until_ms, v->oldest_waiting_ms) : 0;

        add_label(w, "service", v->name);
        add_seconds(w, v->knows_progress ? (double)completeness_count(&w->all->completeness, age_ms)
                                         : -1);
    }
    begin(w, "trace_refused_records", "gauge",
          "All open refusals, including those whose service is unknown.");
    add_int(w, is_whole ? completeness_count(&w->all->completeness, s->refused) : -1);
    begin(w, "trace_lag_records", "gauge", "Records that the trace itself has not read yet.");
    add_int(w, w->all->state < FLOW_STOPPED ? w->all->lag.messages : -1);
}

/* ---- incidents ---- */

static void write_incidents(struct writer *w)
{
    begin(w, "incidents", "gauge",
          "Ongoing incidents. The kind is `silence` (orders stop arriving), `failures` (unusually "
          "many fail) or `stall` (unusually many get stuck). The metric is left out while the "
          "monitor's view of the orders is incomplete or out of date. Labels: kind.");
    for (enum incident_kind kind = INCIDENT_SILENCE; kind <= INCIDENT_STALL; kind++)
        add_labelled(w, "kind", incident_kind_names[kind], incident_alarm_count(w->all, kind));
    begin(w, "severe_incidents", "gauge",
          "Severe incidents that have not ended. The metric is left out while the monitor's view "
          "of the orders is incomplete or out of date. Labels: kind.");
    for (enum incident_kind kind = INCIDENT_SILENCE; kind <= INCIDENT_STALL; kind++)
        add_labelled(w, "kind", incident_kind_names[kind],
                     incident_alarm_count_severe(w->all, kind));
}

/* ---- for the pager ---- */

static bool has_recent_outcomes(const struct figures *t)
{
    return t->minute.failed >= 0 && !t->is_catching_up;
}

static void add_refused_ratio(struct writer *w, const struct figures *t)
{
    const struct figure_window recent = real_failures_in_5m(t);
    double ratio = recent.failed > 0 ? (double)recent.failed / (double)recent.received : 0;

    add_sample(w, has_recent_outcomes(t), format_text("%.9g", ratio));
}

static void add_urgency(struct writer *w, const struct figures *t)
{
    if (t->is_catching_up) /* the rules have judged the past */
        return;
    for (int rule = 0; rule < HEALTH_RULES; rule++)
        if (urgency_applies(rule) && !t->health.alarms[rule].problem.is_absent)
            add_labelled(w, "rule", health_rules[rule]->name, urgency_is_urgent(w->all, t, rule));
}

static void write_for_pager(struct writer *w)
{
    const struct figures *t;

    begin(w, "recent_records", "gauge",
          "Records of the last five minutes. Refused records are left out if they were given up by "
          "hand or have been processed since. If the group's refusals are handled on a watcher's "
          "machine, this tracker cannot tell which were sent again. In that case, all refused "
          "records are left out once a minute has passed without a new refusal. Labels: tracker.");
    while ((t = next_tracker(w)))
        add_int(w, has_recent_outcomes(t) ? real_failures_in_5m(t).received : -1);
    begin(w, "recent_refused_ratio", "gauge",
          "Share of the records of the last five minutes that were refused, from 0 to 1. It is 0 "
          "if there are no recent records. Labels: tracker.");
    while ((t = next_tracker(w)))
        add_refused_ratio(w, t);
    begin(w, "urgent", "gauge",
          "1 if the alarm rule in the label reports CRIT because orders have stopped, too few "
          "succeed, or the disk is full, otherwise 0. The rule is `disk`, `freshness`, "
          "`processor`, `progress` or `success`. Labels: tracker, rule.");
    while ((t = next_tracker(w)))
        add_urgency(w, t);
}

/* ---- all ---- */

static bool is_running(const struct figures *t)
{
    return t->writer == WRITER_THERE ||
           (t->writer == WRITER_UNKNOWN && t->state != FLOW_WAITING && t->state < FLOW_STOPPED);
}

void openmetrics_write(const struct figures *f, enum metrics_format format, struct strbuf *out)
{
    struct writer w = {.out = out, .format = format, .all = f};
    const struct figures *t;

    begin(&w, "build_info", "gauge",
          "Always 1. The label has the version of the monitor. Labels: version.");
    add_labelled(&w, "version", SUITE_VERSION, 1);
    begin(&w, "up", "gauge", "1 if the tracker is running, otherwise 0. Labels: tracker.");
    while ((t = next_tracker(&w)))
        add_int(&w, is_running(t));
    begin(&w, "watching", "gauge",
          "1 if the tracker only watches another consumer group, otherwise 0. Leave such a tracker "
          "out of sums, because it counts the same records as the trackers that it watches. "
          "Labels: tracker.");
    while ((t = next_tracker(&w)))
        add_int(&w, t->flow->is_watched);
    write_records(&w);
    write_lag(&w);
    write_logged(&w);
    write_for_pager(&w);
    begin(&w, "offset_gaps", "counter",
          "Offsets that should have a line in a journal and have none.");
    add_int(&w, f->gaps);
    begin(&w, "duplicates", "counter", "Records that have more than one line in the same journal.");
    add_int(&w, f->dups);
    begin(&w, "last_record_age_seconds", "gauge", "Age of the newest line in the journal.");
    add_seconds(&w, (double)f->event_age_ms);
    write_orders(&w);
    begin(&w, "open_refusals", "gauge", "Refusals that nobody has dealt with yet.");
    add_int(&w, open_refusals_of(f));
    write_incidents(&w);
    if (f->services)
        write_services(&w);
    begin(&w, "health", "gauge",
          "Level that each alarm rule reports: 0 is OK, 1 is WARN, 2 is CRIT and 3 is UNKNOWN. "
          "Labels: rule.");
    for (int i = 0; i < HEALTH_RULES; i++)
        if (!f->health.alarms[i].problem.is_absent)
            add_labelled(&w, "rule", health_rules[i]->name,
                         level_statuses[f->health.alarms[i].problem.level]);
    if (format != METRICS_CLASSIC)
        strbuf_adds(out, "# EOF\n");
    strbuf_release(&w.labels);
}
