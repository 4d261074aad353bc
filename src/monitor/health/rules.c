/* What each rule of the verdict finds, and its words for people. health.c weighs the findings. */

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "base/time_units.h"
#include "history/summary/overdue.h"
#include "monitor/health/finding.h"
#include "monitor/health/health.h"
#include "monitor/health/hole_rules.h"
#include "monitor/health/incident_alarm.h"
#include "monitor/health/refusal_alarm.h"
#include "monitor/health/trace_rules.h"
#include "monitor/health/watch_rules.h"
#include "text/format.h"
#include "text/plural.h"

#define MIN_SAMPLE   20
#define QUARTER_MS   (INT64_C(15) * 60 * 1000)
#define READ_LAG_MS  2000
#define BURST_MIN    5
#define BURST_SIGMAS 3.0

static const struct reader *failed_reader(const struct figures *f)
{
    if (f->events_reader.error)
        return &f->events_reader;
    return f->log_reader.error ? &f->log_reader : NULL;
}

/* Advice names programs without a path: it is also read where they are installed, and on the
 * page. */
#define START "start it again"

/* An alarm about something because of which orders have waited for `age_ms`. */
static struct health_finding halt(const struct figures *f, enum level level, const char *what,
                                  int64_t age_ms, const char *cause, const char *remedy)
{
    return finding_alarm(f, (struct alarm){level, what, f->now_ms - age_ms, .waits = true,
                                           .cause = cause, .remedy = remedy});
}

static struct health_finding judge_ended(const struct figures *f)
{
    const char *why = f->flow->log.failure;
    int64_t sign_ms = figures_min_known(f->log_age_ms, f->event_age_ms);

    if (f->state == FLOW_GONE)
        return halt(f, LEVEL_CRIT, "The tracker was killed or has crashed and has not run",
                    f->gone_age_ms > sign_ms ? f->gone_age_ms : sign_ms, NULL, START);
    return halt(f, LEVEL_CRIT,
                f->has_failed ? "The tracker has ended with an error and has not run"
                              : "The tracker was stopped and has not run",
                f->stop_age_ms, why, START);
}

static struct health_finding judge_waiting(const struct figures *f)
{
    if (f->events_reader.malformed)
        return finding_make(LEVEL_UNKNOWN, "%" PRIu64 " lines read, none is a journal line",
                            f->events_reader.malformed);
    if (f->events_reader.state == READER_WAITING)
        return finding_make(LEVEL_UNKNOWN, "%.400s not found", f->events_reader.path);
    /* Nobody writes to files that a rotation has created. */
    if (f->events_reader.writer != WRITER_THERE && f->events_reader.changed_ms > 0 &&
        f->now_ms - f->events_reader.changed_ms >= f->settings->stale_ms)
        return halt(f, LEVEL_CRIT, "The journal has been empty",
                    f->now_ms - f->events_reader.changed_ms, NULL, START);
    return finding_make(LEVEL_UNKNOWN, "nothing read yet");
}

/* Who else is in the group may explain where orders are. Returns "" if nobody is. */
static struct alarm_part others_in_group(const struct figures *f)
{
    const struct tracker_log *log = &f->flow->log;
    bool has_all =
        log->metrics.assigned > 0 && log->metrics.assigned == log->metrics.topic_partitions;

    if (!*log->others)
        return (struct alarm_part){""};
    if (f->flow->is_watched)
        return finding_part("in the group: %s", log->others);
    return finding_part("also in the group%s: %s", has_all ? ", without orders" : "", log->others);
}

/* It may be there for the case that another one fails, or somebody has started one too many. */
static struct health_finding judge_standby(const struct figures *f)
{
    const struct tracker_log *log = &f->flow->log;
    struct health_finding found =
        halt(f, LEVEL_WARN, "Another tracker of the group has got all orders",
             f->now_ms - log->revoked_ms, log->others,
             "if it should not run, end it: pwdx $(pgrep -x tracker) lists the folders of "
             "those on its machine");

    if (f->now_ms - log->revoked_ms < QUARTER_MS)
        return found;
    found.level = LEVEL_OK; /* its orders are still those of that time: since_ms stays */
    found.remedy_at = 0;
    snprintf(found.text, sizeof(found.text),
             "stands by: another tracker of the group gets all orders");
    return found;
}

static struct health_finding judge_signs(const struct figures *f)
{
    int64_t age_ms = f->event_age_ms < 0 ? f->processor.head_ms : f->event_age_ms;
    enum level level = f->processor_down_ms >= 0 ? LEVEL_WARN : LEVEL_CRIT;

    /* A file that cannot be read hides the state of the tracker, unless other signs show it. */
    if (failed_reader(f) && f->state != FLOW_LIVE && f->state != FLOW_STOPPED &&
        f->state != FLOW_GONE)
        return finding_make(LEVEL_UNKNOWN, "%.400s cannot be read", failed_reader(f)->path);
    if (f->services && f->state < FLOW_STOPPED)
        return trace_rules_freshness(f);
    /* The tracker seems to be alive, but its flow broke off without any log line. */
    if (f->silence_ms >= 0 && f->state < FLOW_STUCK && !failed_reader(f))
        return halt(f, LEVEL_WARN, "No order has been handled", f->event_age_ms, NULL,
                    format_text("before, there were %s/s%s",
                                format_rate(f->rate_before_silence).text,
                                f->writer == WRITER_THERE ? ", and the tracker runs" : "")
                        .text);
    switch (f->state) {
    case FLOW_WAITING:
        return judge_waiting(f);
    case FLOW_LIVE:
        if (f->ahead_ms > 0) /* by a minute, the end of the tracker would go unnoticed */
            return finding_make(f->ahead_ms > MINUTE_MS ? LEVEL_UNKNOWN : LEVEL_OK,
                                "clocks disagree: last event %s ahead",
                                format_duration(f->ahead_ms).text);
        return finding_make(LEVEL_OK, "last event %s ago", format_duration(f->event_age_ms).text);
    case FLOW_IDLE:
        if (f->lag.messages > 0 && f->event_age_ms >= 0 && f->lag.age_ms > f->event_age_ms)
            return finding_make(LEVEL_OK, "last event %s ago; %s ago the lag was %" PRId64,
                                format_duration(f->event_age_ms).text,
                                format_duration(f->lag.age_ms).text, f->lag.messages);
        return finding_make(LEVEL_OK, f->lag.messages < 0   ? "idle: no partition assigned"
                                      : f->lag.messages > 0 ? "orders wait, for less than a minute"
                                                            : "idle: no order waits");
    case FLOW_QUIET:
        if (f->log_metrics && f->log_metrics->has_no_partition && f->kafka_down_ms < 0)
            return judge_standby(f);
        if (f->event_age_ms < 0)
            return finding_make(LEVEL_UNKNOWN, "no event yet, lag unknown");
        if (f->log_age_ms < 0 || f->log_reader.state == READER_NONE)
            return finding_make(f->log_reader.state == READER_WAITING ? LEVEL_UNKNOWN : LEVEL_OK,
                                "whether orders wait is unknown without a log: name it with --log");
        return halt(f, LEVEL_WARN, "No order has been handled", f->event_age_ms, NULL,
                    "whether some wait is unknown");
    case FLOW_STUCK:
        if (f->flow->is_watched) /* some programs commit every few minutes only */
            return halt(f, age_ms / MINUTE_MS < 5 ? LEVEL_WARN : level,
                        "The group has committed nothing", age_ms, NULL, others_in_group(f).text);
        if (f->errors_60s > 0)
            return halt(f, level, "No order has been handled", age_ms, f->flow->log.error, NULL);
        return halt(f, level, "No order has been handled", age_ms, NULL,
                    finding_part("the log says more: %s", f->log_reader.path).text);
    case FLOW_STOPPED:
    case FLOW_GONE:
        return judge_ended(f);
    case FLOW_STALE:
        break;
    }
    return halt(f, LEVEL_CRIT, "There has been no sign of the tracker",
                figures_min_known(f->log_age_ms, f->event_age_ms), NULL, START);
}

static struct health_finding judge_freshness(const struct figures *f)
{
    struct health_finding found = judge_signs(f);
    size_t len = strlen(found.text);

    if (found.level >= LEVEL_WARN) /* a stop is final, and a silence has lasted long enough */
        found.at_once = found.level;
    if (found.level == LEVEL_OK && *f->flow->log.others)
        snprintf(found.text + len, sizeof(found.text) - len, "; %s", others_in_group(f).text);
    return found;
}

/* What to do if orders wait for a worker; otherwise "". */
static struct text_buffer workers_remedy(const struct figures *f)
{
    /* Twice as many as new orders need: those that wait have to be done, too. */
    double needed = ceil(2 * f->arriving * f->processor.handler_ms / 1000);

    if (!f->needs_workers)
        return (struct text_buffer){""};
    if (needed > (double)f->processor.workers)
        return format_text("it needs about %.0f workers and has %" PRId64
                           ": set processor.workers, restart",
                           needed, f->processor.workers);
    return format_text("all workers are busy: raise processor.workers");
}

/* Somebody may begin to watch a group because it has done nothing since the night. */
static int64_t down_ms(const struct figures *f)
{
    int64_t longest_ms = f->processor_down_ms;

    for (int i = 0; i < f->partition_count && f->flow->is_watched; i++) {
        const struct partition *p = f->partitions[i].partition;
        int64_t age_ms = p->record_ms > 0 ? f->now_ms - p->record_ms : 0;

        if (f->partitions[i].lag > 0 && age_ms > longest_ms)
            longest_ms = age_ms;
    }
    return longest_ms;
}

static struct health_finding judge_processor(const struct figures *f)
{
    const struct tracker_log *log = &f->flow->log;

    if (f->state == FLOW_GONE)
        return finding_unjudged(finding_make(LEVEL_OK, "the tracker does not run"));
    if (f->processor_down_ms >= 0)
        return halt(f, LEVEL_CRIT, "Orders cannot be processed", down_ms(f),
                    *log->processor.why ? log->processor.why : "the handler is unavailable", NULL);
    if (f->failing_ms >= 0)
        return halt(f,
                    f->failing_ms > MINUTE_MS / 2 && f->lag.messages > 0 ? LEVEL_CRIT : LEVEL_WARN,
                    "The handler has processed no order", f->failing_ms, log->retries.why, NULL);
    if (f->processor.in_flight < 0)
        return finding_make(LEVEL_UNKNOWN, f->log_reader.state == READER_NONE
                                               ? "not reported: there is no log"
                                               : "not reported: no metrics in the log yet");
    if (f->processor.head_ms >= MINUTE_MS && f->needs_workers) /* it waits in the queue */
        return halt(f, LEVEL_WARN, "The handler has been too slow", f->processor.head_ms,
                    format_text("it takes %s per order",
                                format_latency(llround(f->processor.handler_ms)).text)
                        .text,
                    workers_remedy(f).text);
    if (f->processor.head_ms >= MINUTE_MS) /* with none in progress, it waits for something else */
        return halt(f, LEVEL_WARN,
                    f->processor.in_flight > 0 ? "The handler has not answered for an order"
                                               : "An order has not been handled",
                    f->processor.head_ms, NULL,
                    finding_part("it is %s%sat offset %" PRId64 " of partition %" PRId64 "%s%s",
                                 f->processor.head_order, *f->processor.head_order ? " " : "",
                                 f->processor.head_offset, f->processor.head_partition,
                                 *log->others ? "; " : "", others_in_group(f).text)
                        .text);
    if (isfinite(f->processor.handler_ms))
        return finding_make(LEVEL_OK, "handler %s per order, %" PRId64 " waiting%s%s",
                            format_latency(llround(f->processor.handler_ms)).text,
                            f->processor.waiting, f->needs_workers ? "; " : "",
                            workers_remedy(f).text);
    return finding_make(LEVEL_OK, "%" PRId64 " in progress", f->processor.in_flight);
}

static struct health_finding symptom(struct health_finding f)
{
    f.is_symptom = true;
    return f;
}

/* What is over, but matters: WARN for 15 minutes. */
static bool is_recent(const struct figures *f, const struct period *s)
{
    return s->last_ms > 0 && f->now_ms - s->last_ms < QUARTER_MS;
}

static struct health_finding judge_progress(const struct figures *f)
{
    const struct tracker_log *log = &f->flow->log;
    const struct period *again = &f->flow->repeated;
    const struct period *skips = &log->skips;
    struct health_finding found;
    struct text_buffer what;

    if (f->kafka_down_ms >= 0 && f->state != FLOW_GONE) {
        found = halt(f, LEVEL_CRIT,
                     log->is_unassigned ? "Kafka does not allow the tracker to read"
                                        : "Kafka is unavailable",
                     f->kafka_down_ms, log->kafka.why, NULL);
        found.at_once = LEVEL_CRIT; /* the log says so: it is no guess from figures */
        return found;
    }
    if (f->services)
        return trace_rules_progress(f);
    what = format_text("The group's offsets were reset: %s records have been processed again",
                       format_count(again->count).text);
    if (f->is_rewound || is_recent(f, again))
        return finding_alarm(
            f, (struct alarm){
                   .level = f->is_rewound && f->lag.messages ? LEVEL_CRIT : LEVEL_WARN,
                   .what = what.text,
                   .since_ms = again->count ? again->first_ms : f->now_ms,
                   .count = again->count,
                   .cause = f->is_rewound && f->lag.messages ? "more follow" : NULL,
                   .remedy = finding_part("was anything done twice? jq -r "
                                          "'select(.replay).order_id' %.400s lists them",
                                          f->events_reader.path)
                                 .text,
               });
    if (is_recent(f, skips))
        return finding_alarm(f, (struct alarm){
                                    .level = LEVEL_WARN,
                                    .what = "Records have been lost or left out",
                                    .since_ms = skips->first_ms,
                                    .count = skips->count,
                                    .cause = finding_part("%s (%s of them)", skips->why,
                                                          format_count(skips->count).text)
                                                 .text,
                                });
    if (f->lag.messages < 0)
        return finding_make(LEVEL_UNKNOWN, "lag not reported%s",
                            f->log_reader.state == READER_NONE ? ": there is no log" : "");
    if (f->lag.is_frozen)
        return symptom(finding_make(LEVEL_CRIT, "%s%s orders wait, and none is handled",
                                    finding_at_least(f), format_count(f->lag.messages).text));
    if (f->lag.is_outpaced)
        return symptom(
            finding_alarm(f, (struct alarm){
                                 .level = LEVEL_WARN,
                                 .what = format_text("More orders come than are handled: %s wait",
                                                     format_count(f->lag.messages).text)
                                             .text,
                                 .count = f->lag.messages,
                                 .remedy = workers_remedy(f).text,
                             }));
    return finding_make(LEVEL_OK, "lag %" PRId64 "%s%s", f->lag.messages, f->lag.trend ? ", " : "",
                        f->lag.trend ? trend_texts[f->lag.trend] : "");
}

/* Finds a sudden rise of failures in the last 10 seconds. The last minute reacts late: when 5 %
 * begin to fail, they stay below 1 % of its orders for 12 s. But 10 seconds have so few orders that
 * chance alone can exceed a limit. So a burst needs at least 20 orders, 5 bad ones, and more than
 * three standard deviations above the limit. A slow flow never gets there and is judged by the
 * minute. A burst lasts longer than the delay of the verdict, which therefore rises at once. */
static bool is_burst(int64_t bad, int64_t received, double limit)
{
    double expected = limit * (double)received;

    return received >= MIN_SAMPLE && bad >= BURST_MIN &&
           (double)bad > expected + BURST_SIGMAS * sqrt(expected * (1 - limit));
}

/* How many orders were refused lately, and how many still are. */
static int64_t refused_lately(const struct figures *f, int64_t *still)
{
    return inbox_count_orders(f->inbox, f->flow->refused.first_ms,
                              f->is_part ? f->flow->number : -1, still);
}

static struct health_finding judge_success(const struct figures *f)
{
    const struct figures_settings *limits = f->settings;
    const struct figure_window *ten = &f->last_10s;
    const char *went_well =
        watch_rules_only_takes(f) ? "were taken without a known refusal" : "have succeeded";
    bool minute = f->minute.received >= MIN_SAMPLE;
    double percent = 100.0 * (minute ? f->minute.success : f->success_last);
    struct text_buffer shown = format_percent(percent / 100.0);
    double floor = percent < limits->success_crit ? limits->success_crit : limits->success_warn;
    enum level level = percent < limits->success_crit   ? LEVEL_CRIT
                       : percent < limits->success_warn ? LEVEL_WARN
                                                        : LEVEL_OK;
    enum level burst =
        is_burst(ten->failed, ten->received, 1 - limits->success_crit / 100)   ? LEVEL_CRIT
        : is_burst(ten->failed, ten->received, 1 - limits->success_warn / 100) ? LEVEL_WARN
                                                                               : LEVEL_OK;
    struct health_finding found;
    int64_t still;

    if ((level > LEVEL_OK || burst > LEVEL_OK) && is_recent(f, &f->flow->refused) &&
        refused_lately(f, &still) > 0 && still == 0)
        found = finding_make(LEVEL_OK, "all refused orders have been processed since");
    else if (burst > level)
        found = finding_make(burst, "Only %s of the orders %s in 10 s (minimum %g %%)",
                             format_percent(ten->success).text, went_well,
                             burst == LEVEL_CRIT ? limits->success_crit : limits->success_warn);
    else if (minute)
        found = finding_make(level, "%s%s of the orders %s in 60 s (minimum %g %%)",
                             level > LEVEL_OK ? "Only " : "", shown.text, went_well, floor);
    else if (f->last_count < MIN_SAMPLE)
        found = finding_make(LEVEL_UNKNOWN, "too few records so far: %d", f->last_count);
    else
        found = finding_make(level, "%s%s of the last %d orders %s (minimum %g %%)",
                             level > LEVEL_OK ? "Only " : "", shown.text, f->last_count, went_well,
                             floor);
    found.at_once = burst;
    return found;
}

static struct health_finding judge_errors(const struct figures *f)
{
    const struct tracker_log *log = &f->flow->log;

    if (f->errors_60s < 0)
        return finding_make(LEVEL_UNKNOWN,
                            f->log_reader.state == READER_NONE ? "no log to read" : "no log read");
    if (log->fatal_ms && f->now_ms - log->fatal_ms < MINUTE_MS)
        return finding_make(LEVEL_CRIT, "FATAL in the log");
    if (f->errors_60s > 0 && log->error_outage && !log->error_outage->first_ms && !log->stopped_ms)
        return finding_make(LEVEL_OK, "the outage that caused the last error is over");
    if (f->errors_60s > 0 && log->errors_in_a_row >= 3)
        return finding_alarm(
            f, (struct alarm){LEVEL_CRIT, "The tracker reports errors", .cause = log->error});
    if (f->errors_60s > 0)
        return finding_alarm(
            f, (struct alarm){LEVEL_WARN, "The tracker reports an error", .cause = log->error});
    return finding_make(LEVEL_OK, "no ERROR line in 60 s");
}

/* Even refusals that were dealt with are named for 15 minutes, for who comes later. */
static struct health_finding judge_closed(const struct figures *f)
{
    int64_t unprocessed;
    int64_t orders = refused_lately(f, &unprocessed);

    if (!completeness_can_judge(&f->completeness) ||
        orders == 0) /* the store does not know yet what has become of them */
        return finding_alarm(f, (struct alarm){.level = LEVEL_WARN,
                                               .what = "Orders have been refused",
                                               .since_ms = f->flow->refused.first_ms,
                                               .remedy = "monitor --refused lists them"});
    return finding_alarm(
        f, (struct alarm){.level = LEVEL_WARN,
                          .what = format_text("%s order%s refused", format_count(orders).text,
                                              ONE_OR_MANY(orders, " was", "s were"))
                                      .text,
                          .since_ms = f->flow->refused.first_ms,
                          .until_ms = f->flow->refused.last_ms,
                          .count = orders,
                          .cause = finding_part("all %s since%s",
                                                unprocessed ? "dealt with" : "processed",
                                                refusal_alarm_open(f, NULL).text)
                                       .text});
}

static struct health_finding judge_dlq(const struct figures *f)
{
    double limit = f->settings->dlq_crit;
    bool is_minute = f->minute.dlq >= BURST_MIN && /* one refused order is no alarm */
                     (double)f->minute.dlq * 100 > limit * (double)f->minute.received;
    bool has_burst = is_burst(f->last_10s.dlq, f->last_10s.received, limit / 100);
    bool is_over = f->minute.dlq == 0;
    const struct inbox_cause *cause = refusal_alarm_cause(f, f->flow->refused.first_ms);
    struct health_finding found;

    if (f->minute.dlq < 0)
        return refusal_alarm_overdue(f, finding_make(LEVEL_UNKNOWN, "not known"));
    if (is_over && !is_recent(f, &f->flow->refused))
        return refusal_alarm_overdue(f, finding_make(LEVEL_OK, "none in 15 min"));
    found = cause ? refusal_alarm(f, cause,
                                  !is_over && (is_minute || has_burst) ? LEVEL_CRIT : LEVEL_WARN,
                                  is_over)
                  : refusal_alarm_overdue(f, judge_closed(f));
    if (!completeness_can_judge(&f->completeness) && !is_over &&
        (is_minute || has_burst)) /* the counts alone show that */
        found.level = LEVEL_CRIT;
    found.at_once = has_burst && cause ? LEVEL_CRIT : LEVEL_OK;
    return found;
}

#define LATENCY_MS ((FIGURES_MINUTE + 1) * INT64_C(1000)) /* so old is the oldest latency in p99 */

/* After an outage, the late orders stay in the percentiles for a while. The delay is over when
 * nothing waits any longer, or so many orders in a row are in time that it is no chance. */
static bool is_delay_over(const struct figures *f)
{
    return (f->lag.messages == 0 && f->lag.age_ms < f->event_age_ms) ||
           (double)f->flow->in_time * f->late_share >= 3;
}

/* Orders that are older than the tracker's run waited for its start. Their latency says nothing
 * about the tracker, for instance at its first contact with a topic. */
static struct health_finding judge_delay(const struct figures *f)
{
    const struct figures_settings *limits = f->settings;
    bool is_minute = f->latency.p99 >= 0;
    int64_t p99 = is_minute ? f->latency.p99 : f->latency_last;
    enum level level = p99 > limits->latency_crit_ms   ? LEVEL_CRIT
                       : p99 > limits->latency_warn_ms ? LEVEL_WARN
                                                       : LEVEL_OK;
    struct delay delay;

    if (p99 < 0)
        return finding_make(LEVEL_UNKNOWN, "too few orders so far");
    if (level > LEVEL_OK && is_minute && f->start_age_ms >= 0 &&
        (f->is_backlog || f->start_age_ms < LATENCY_MS))
        return finding_make(LEVEL_OK, "orders from before the start are processed");
    if (f->flow->is_watched) /* other programs commit every few seconds */
        return finding_make(LEVEL_OK, "orders are committed within %s", format_latency(p99).text);
    if (level == LEVEL_OK)
        return finding_make(level, "orders are handled within %s", format_latency(p99).text);
    if (is_delay_over(f))
        return finding_make(LEVEL_OK, "the newest orders are in time");
    delay = delays_latest(&f->flow->delays, f->now_ms, 0);
    return halt(f, level, "Orders are delayed", delay.first_ms ? f->now_ms - delay.first_ms : p99,
                format_text("they are handled %s after they were made%s%s",
                            format_latency(p99).text,
                            isfinite(f->processor.handler_ms) ? ", the handler takes " : "",
                            isfinite(f->processor.handler_ms)
                                ? format_latency(llround(f->processor.handler_ms)).text
                                : "")
                    .text,
                workers_remedy(f).text);
}

/* In a steady flow, some orders always wait. */
static bool is_caught_up(const struct figures *f)
{
    return f->lag.messages == 0 ||
           (f->flow->in_time >= 3 && (double)f->lag.messages <= 2 + 2 * f->rate_10s);
}

#define REMAINS "the warning ends 15 minutes after that time"

/* Says why something that is over is still an alarm. */
static const char *after_delay(const struct figures *f, bool was_outage)
{
    if (!is_caught_up(f))
        return was_outage ? "orders were delayed afterwards" : NULL;
    return was_outage
               ? "orders were delayed afterwards, but the tracker has now caught up; " REMAINS
               : "the tracker has now caught up; " REMAINS;
}

/* What kept orders waiting is named for 15 minutes, for who comes later. */
static struct health_finding judge_latency(const struct figures *f)
{
    struct health_finding found = judge_delay(f);
    const struct period *late = &f->flow->late;
    const struct period *o = &f->flow->log.outage;
    const char *what = o->why;
    struct delay when = {0};

    if (!is_recent(f, o)) { /* a few slow orders are no delay */
        o = late;
        what = late->count * 100 > f->quarter.received ? "Orders were delayed" : "";
    }
    if (found.level > LEVEL_UNKNOWN || f->tracker_count || f->flow->is_watched || !*what ||
        !is_recent(f, o) || o->last_ms - o->first_ms < TRACKER_LOG_OUTAGE_MS ||
        late->last_ms < o->first_ms)
        return found;
    if (o == late)
        when = delays_latest(&f->flow->delays, f->now_ms, TRACKER_LOG_OUTAGE_MS);
    if (when.last_ms < o->first_ms) /* an outage, or late orders that are spread evenly */
        when = (struct delay){o->first_ms, o->last_ms};
    return symptom(finding_alarm(f, (struct alarm){LEVEL_WARN, what, when.first_ms, when.last_ms,
                                                   .cause = after_delay(f, o != late)}));
}

/* Another tracker may have recorded the offsets that are missing in this journal. */
static struct health_finding judge_integrity(const struct figures *f)
{
    if (f->is_part)
        return finding_make(LEVEL_OK, "checked over all journals together");
    if (f->gaps_15m < 0)
        return finding_make(LEVEL_UNKNOWN, f->event_age_ms < 0 ? "nothing read yet"
                                                               : "known when the history is read");
    if (f->gaps_15m > 0)
        return finding_make(f->has_large_gap ? LEVEL_CRIT : LEVEL_WARN,
                            "%" PRId64 " records of the last 15 min have no line in the journal",
                            f->gaps_15m);
    return finding_make(LEVEL_OK, "no gap in 15 min");
}

static struct health_finding judge_reader(const struct figures *f)
{
    const struct reader *failed = failed_reader(f);
    struct health_finding found;

    if (failed) {
        found = finding_make(LEVEL_UNKNOWN, "cannot read %.400s: %s", failed->path,
                             strerror(failed->error));
        found.is_blind = true;
        return found;
    }
    /* A tracker creates its journal before it does anything else. */
    if (f->events_reader.state == READER_WAITING && f->log_reader.state == READER_OPEN &&
        f->log_age_ms >= 0 && f->log_age_ms < f->settings->stale_ms)
        return finding_make(LEVEL_WARN, "%.400s is missing, although the log is being written",
                            f->events_reader.path);
    if (f->is_catching_up) {
        found = finding_make(LEVEL_UNKNOWN, "reading history, %d %%", (int)(f->read_share * 100));
        found.is_blind = true;
        return found;
    }
    if (f->completeness.lacks_store &&
        (f->services || f->settings->refused_warn_ms ||
         (f->order_summary && *f->order_summary->rules.overdue_after))) {
        found = finding_make(LEVEL_UNKNOWN, "some rules cannot judge without a store");
        found.is_blind = true;
        return found;
    }
    if (f->read_lag_ms > READ_LAG_MS)
        return finding_make(LEVEL_WARN, "The monitor is %.1f s behind the journal",
                            (double)f->read_lag_ms / 1000.0);
    if (f->completeness.has_hole && !f->completeness.lacks_store && !f->is_part)
        return hole_rules_reader(f);
    return finding_make(LEVEL_OK, "the monitor has read everything");
}

/* Warns while there is time to make room: when the disk has none for another journal like this. */
static struct health_finding judge_disk(const struct figures *f)
{
    struct text_buffer left = format_bytes((double)f->disk_free);
    const struct period *blocked = &f->flow->log.journal;

    if (blocked->first_ms && f->state < FLOW_STOPPED)
        return halt(f, LEVEL_CRIT,
                    f->services ? "The trace can record nothing" : "No order can be handled",
                    f->now_ms - blocked->first_ms, blocked->why, NULL);
    if (f->disk_free < 0)
        return finding_make(LEVEL_OK, "each tracker has its own, or no journal yet");
    if (f->disk_free >= f->journal_bytes && f->disk_free >= f->events_reader.disk_size / 50)
        return finding_make(LEVEL_OK, "%s free for the journal", left.text);
    return finding_alarm(f, (struct alarm){
                                .level = f->disk_free > 0 ? LEVEL_WARN : LEVEL_CRIT,
                                .what = "The disk is nearly full",
                                .cause = finding_part("%s free for %.400s, which has %s", left.text,
                                                      f->events_reader.path,
                                                      format_bytes((double)f->journal_bytes).text)
                                             .text,
                                .remedy = "move or delete old files",
                            });
}

static bool has_overdue_after_hole(const struct figures *f)
{
    const struct answers *a = f->flow->answers;
    struct order_list list;
    bool has_any;

    a->list(a->self,
            LIST_OLDEST(1, LIST_WHERE(SELECT_OVERDUE, ""),
                        LIST_WHERE(SELECT_AFTER, rfc3339_text(&(struct rfc3339_text){0},
                                                              f->completeness.hole_until_ms))),
            &list);
    has_any = list.rows.count > 0;
    order_list_release(&list);
    return has_any;
}

/* Only the shop knows which delay is bad: without order.overdue_after there is no alarm. */
static struct health_finding judge_overdue(const struct figures *f)
{
    bool is_set = f->order_summary && *f->order_summary->rules.overdue_after;
    char text[200];

    if (!f->order_summary || (!is_set && (!f->order_summary->overdue || *f->order_summary->lacks)))
        return finding_make(LEVEL_OK, "no alarm: order.overdue_after is not set");
    if (*f->order_summary->lacks)
        return finding_unjudged(
            finding_make(LEVEL_OK, "unknown, as these journals lack %s", f->order_summary->lacks));
    if (f->completeness.is_recent_only && !f->order_summary->overdue)
        return finding_partial();
    if (f->completeness.hole_until_ms > 0 && f->order_summary->overdue &&
        !has_overdue_after_hole(f))
        return finding_unjudged(
            finding_make(LEVEL_OK, "unknown, as a journal file cannot be read"));
    if (!f->order_summary->overdue && *f->order_summary->unknown_limit)
        return finding_make(LEVEL_OK, "no order was ever \"%s\", as order.overdue_after says",
                            f->order_summary->unknown_limit);
    if (!f->order_summary->overdue)
        return finding_make(LEVEL_OK, "no order is overdue");
    overdue_name_longest(f->order_summary, f->now_ms, text, sizeof(text));
    return finding_alarm(
        f,
        (struct alarm){
            .level = is_set ? LEVEL_WARN : LEVEL_OK,
            .what = format_text("%s order%s overdue", format_count(f->order_summary->overdue).text,
                                ONE_OR_MANY(f->order_summary->overdue, " is", "s are"))
                        .text,
            .count = f->order_summary->overdue,
            .cause = text,
            .remedy = is_set ? NULL : "no alarm: order.overdue_after is not set",
        });
}

const struct health_rule health_rules[HEALTH_RULES] = {
    [HEALTH_DISK] = {"disk", judge_disk, judge_disk},
    [HEALTH_FRESHNESS] = {"freshness", judge_freshness, judge_freshness},
    [HEALTH_PROCESSOR] = {"processor", judge_processor, NULL},
    [HEALTH_PROGRESS] = {"progress", judge_progress, judge_progress},
    [HEALTH_SERVICES] = {"services", NULL, trace_rules_services},
    [HEALTH_SUCCESS] = {"success", judge_success, NULL},
    [HEALTH_ERRORS] = {"errors", judge_errors, judge_errors},
    [HEALTH_DLQ] = {"dlq", judge_dlq, trace_rules_refusals},
    [HEALTH_LATENCY] = {"latency", judge_latency, NULL},
    [HEALTH_INTEGRITY] = {"integrity", judge_integrity, judge_integrity},
    [HEALTH_INCIDENTS] = {"incidents", incident_alarm_judge, incident_alarm_judge},
    [HEALTH_OVERDUE] = {"overdue", judge_overdue, judge_overdue},
    [HEALTH_READER] = {"reader", judge_reader, judge_reader},
};
