/* Follows a tracker through its log. Kafka, the handler and the journal each have an outage, which
 * one line begins and another one ends:
 *
 *   available --"unavailable"--> outage --"available", or the tracker starts or stops--> available
 *
 * An outage that lasted TRACKER_LOG_OUTAGE_MS is remembered when it is over, so that the verdict
 * can say why orders were late. The log counts repeated lines and writes their number later, when
 * the outage may be over already, so most of these counts are ignored. */

#include "history/liveness/tracker_log.h"

#include <math.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/json_doc.h"
#include "base/utf8.h"
#include "order/outcome.h"
#include "record/letters/cause.h"
#include "record/letters/shown_error.h"

static void add_reading(struct tracker_log *log, int64_t at_ms)
{
    int64_t lag = log_metrics_readable_lag(&log->metrics);
    int64_t finished = MIN(log->retry_report.finished, lag);

    if (lag < 0)
        return;
    if (log->reading_count == TRACKER_LOG_READINGS)
        memmove(&log->readings[0], &log->readings[1],
                (TRACKER_LOG_READINGS - 1) * sizeof(log->readings[0]));
    else
        log->reading_count++;
    log->readings[log->reading_count - 1] = (struct lag_reading){
        .at_ms = at_ms, .lag = lag - finished, .offsets = log->metrics.offsets + finished};
}

/* By how much the ends of the partitions grew. Unknown if the partitions are others. */
static double arriving(const struct log_metrics *before, const struct log_metrics *now, int64_t ms)
{
    int64_t sum = 0;

    for (int i = 0; i < now->partition_count; i++) {
        int64_t grown = now->partitions[i].high_watermark - before->partitions[i].high_watermark;

        if (now->partitions[i].partition != before->partitions[i].partition || grown < 0)
            return NAN;
        sum += grown;
    }
    return ms > 0 && now->partition_count > 0 && now->partition_count == before->partition_count
               ? (double)sum * 1000 / (double)ms
               : NAN;
}

static void take_retry_report(struct tracker_log *log, const struct log_line *line)
{
    bool has_held_up = retry_report_holds_up(&log->retry_report, log->metrics_ms);

    retry_report_read(&log->retry_report, line->metadata);
    if (has_held_up && !retry_report_holds_up(&log->retry_report, line->timestamp_ms))
        log->resumed_ms = line->timestamp_ms;
}

/* The line of a stop has the last metrics, unless the tracker never knew its lag. An early line may
 * come before the tracker has its partitions, too. It is no reading, because the readings tell the
 * interval, and several in a few seconds would look like a long standstill. */
static void take_metrics(struct tracker_log *log, const struct log_line *line)
{
    bool is_early = log->is_metrics_early && line->event == EVENT_TRACKER_METRICS;
    struct log_metrics metrics = {0};

    log_line_metrics(line, &metrics);
    if ((line->event == EVENT_TRACKER_STOPPED || is_early) && metrics.lag < 0)
        return;
    log->arriving = arriving(&log->metrics, &metrics, line->timestamp_ms - log->metrics_ms);
    take_retry_report(log, line);
    deferred_metrics_read(&log->deferred, line->metadata);
    log->keeps_trying = log->deferred.is_known;
    log->metrics = metrics;
    log->metrics_ms = line->timestamp_ms;
    if (metrics.lag == 0)
        log->caught_up_ms = line->timestamp_ms;
    if (!is_early)
        add_reading(log, line->timestamp_ms);
}

static void remember(struct tracker_log *log, const char *what, int64_t first_ms, int64_t last_ms)
{
    struct period *o = &log->outage;
    int64_t gap_ms = first_ms - o->last_ms;
    int64_t parts = 1;

    log->resumed_ms = last_ms;
    if (strcmp(o->why, what) == 0 && gap_ms < PERIOD_GAP_MS / 15) {
        first_ms = o->first_ms;
        parts = o->count + (gap_ms >= TRACKER_LOG_OUTAGE_MS);
    }
    if (last_ms - first_ms < TRACKER_LOG_OUTAGE_MS)
        return;
    *o = (struct period){.first_ms = first_ms, .last_ms = last_ms, .count = parts};
    utf8_copy(o->why, sizeof(o->why), what);
}

static void take_pause(struct tracker_log *log, const struct log_line *line)
{
    struct pause_report before = log->pause;

    if (line->event == EVENT_ACTIONS_READ || line->event == EVENT_TRACKER_PAUSED ||
        line->event == EVENT_TRACKER_RESUMED)
        log->is_metrics_early = true;
    if (line->event == EVENT_TRACKER_METRICS || line->event == EVENT_TRACKER_STOPPED)
        log->is_metrics_early = false;

    if (line->event == EVENT_TRACKER_METRICS)
        pause_report_read(&log->pause, line->metadata);
    if (line->event == EVENT_TRACKER_RESUMED)
        log->pause = (struct pause_report){0};
    if (before.until_ms == 0 || log->pause.until_ms > 0)
        return;
    log->pause_ended_ms = line->timestamp_ms;
    remember(log, "The tracker was paused", before.since_ms, line->timestamp_ms);
}

/* Several Kafka clients report the same outage, and only some know why: the last reason counts.
 * The remedy follows the error as an alarm quotes it. */
static void take_why(struct period *o, const struct log_line *line)
{
    LOCAL_STRBUF first = {0}, why = {0};

    if (!*line->error)
        return;
    shown_error_add(&why, cause_first_line(&first, line->error));
    if (*line->remedy)
        strbuf_addf(&why, "; %s", line->remedy);
    utf8_copy(o->why, sizeof(o->why), strbuf_text(&why));
}

/* `what` is for the time after it. An outage also ends with the tracker. */
static void take_outage(struct tracker_log *log, struct period *o, const char *what,
                        const struct log_line *line, bool is_over, bool is_out)
{
    is_over |= line->event == EVENT_TRACKER_STARTED || line->event == EVENT_TRACKER_STOPPED;
    if (is_over && o->first_ms)
        remember(log, what, o->first_ms, line->timestamp_ms);
    if (is_over)
        *o = (struct period){0};
    if (is_out && o->first_ms == 0)
        o->first_ms = line->timestamp_ms;
    if (is_out)
        take_why(o, line);
    if (is_out && line->level == LOG_ERROR)
        log->error_outage = o;
}

/* A run logs its start only when it has reached Kafka. Until then, an outage of Kafka goes on. */
static void carry_kafka_over(struct tracker_log *log, const struct log_line *line)
{
    struct period *before = &log->kafka_at_stop;

    if (line->event == EVENT_TRACKER_STOPPED) {
        *before = log->kafka;
        before->last_ms = line->timestamp_ms;
    }
    if (line->event != EVENT_JOURNAL_OPENED)
        return;
    if (before->first_ms && line->timestamp_ms - before->last_ms <= CARRYOVER_STOP_MAX_MS)
        log->kafka = *before;
    *before = (struct period){0};
}

static void take_kafka(struct tracker_log *log, const struct log_line *line)
{
    bool is_late = log->is_assigned && log_line_is_count(line); /* see take_processor */
    bool is_denied = line->event == EVENT_KAFKA_READ_DENIED && !is_late;
    bool is_out = is_denied || log_event_lasts_until(line->event, EVENT_KAFKA_AVAILABLE);

    carry_kafka_over(log, line);
    take_outage(log, &log->kafka, "Kafka was unavailable", line,
                line->event == EVENT_KAFKA_AVAILABLE || line->event == EVENT_PARTITION_ASSIGNED,
                is_out);
    log->is_assigned = line->event == EVENT_PARTITION_ASSIGNED || (log->is_assigned && !is_denied);
    if (is_out)
        log->is_unassigned = is_denied;
}

/* Why orders are parked. A log STORED BY 0.7.0 does not say that. */
static enum record_reason parking_reason(const struct log_line *line)
{
    const char *reason = json_doc_text(line->metadata, "reason");

    if (line->event != EVENT_CIRCUIT_BREAKER_OPENED || !reason)
        return RECORD_PROCESS;
    return record_reason_find(reason, strlen(reason));
}

/* A command ends when it crashes or times out. */
static bool is_other_failure(const struct log_line *line)
{
    return line->event == EVENT_PROCESSOR_ENDED || line->event == EVENT_PROCESSOR_UNAVAILABLE ||
           line->event == EVENT_REGISTRY_UNAVAILABLE || parking_reason(line) != RECORD_PROCESS;
}

/* The log counts repeated lines and writes their number later, when the outage may be over. */
static bool reports_outage(const struct log_line *line)
{
    if (line->event == EVENT_PROCESSOR_UNAVAILABLE || line->event == EVENT_CIRCUIT_BREAKER_OPENED)
        return !log_line_is_count(line);
    return line->event == EVENT_REGISTRY_UNAVAILABLE;
}

static void take_kind_of_outage(struct tracker_log *log, const struct log_line *line)
{
    bool says_deployment = cJSON_IsTrue(json_doc_get(line->metadata, "may_be_deployment"));
    int64_t failing_ms = json_doc_integer(json_doc_get(line->metadata, "failing_ms"), 0);
    bool is_first = log->processor.first_ms == 0;

    /* It takes many failures, and with a quota two minutes, until the tracker writes the line. */
    if (is_first && failing_ms > 0 && failing_ms < line->timestamp_ms)
        log->processor.first_ms = line->timestamp_ms - failing_ms;
    log->processor_said_ms = line->timestamp_ms;
    log->may_be_deployment = says_deployment && (is_first || log->may_be_deployment);
    log->is_unfit = parking_reason(line) < RECORD_PROCESS;
}

/* A metrics line has the current state. */
static void take_processor(struct tracker_log *log, const struct log_line *line)
{
    bool is_metrics = line->event == EVENT_TRACKER_METRICS;
    bool is_registry = line->event == EVENT_REGISTRY_UNAVAILABLE;
    bool is_end = line->event == EVENT_TRACKER_STARTED || line->event == EVENT_TRACKER_STOPPED;
    bool is_out = reports_outage(line);

    if (is_registry || is_end || line->event == EVENT_REGISTRY_AVAILABLE)
        log->is_registry_down = is_registry;
    if (is_out)
        take_kind_of_outage(log, line);
    if (is_metrics)
        is_out = log->metrics.processor.is_unavailable || log->is_registry_down;
    take_outage(
        log, &log->processor,
        log->is_unfit ? "No record fitted the settings" : "The handler was unavailable", line,
        line->event == EVENT_PROCESSOR_AVAILABLE || line->event == EVENT_CIRCUIT_BREAKER_CLOSED ||
            line->event == EVENT_REGISTRY_AVAILABLE || (is_metrics && !is_out),
        is_out);
    /* The handler's outage is not over before an order succeeds. */
    if (reports_outage(line) && !is_registry && !log->is_unfit) {
        period_add(&log->retries, line->timestamp_ms, 1);
        utf8_copy(log->retries.why, sizeof(log->retries.why), log->processor.why);
    }
    if (is_other_failure(line))
        log->other_failure_ms = line->timestamp_ms;
}

static void take_journal(struct tracker_log *log, const struct log_line *line)
{
    bool is_out = (line->event == EVENT_JOURNAL_BLOCKED || line->event == EVENT_JOURNAL_NO_SPACE) &&
                  !log_line_is_count(line);

    take_outage(log, &log->journal, "The journal could not be written", line,
                line->event == EVENT_JOURNAL_UNBLOCKED ||
                    line->event == EVENT_JOURNAL_SPACE_AVAILABLE,
                is_out);
}

/* A tracker that watches may log the same loss twice: as that of the group, then as its own. */
static int64_t count_skipped(struct tracker_log *log, const struct log_line *line)
{
    int64_t *known = &log->expired_to[(uint64_t)line->partition % LOG_METRICS_PARTITIONS];
    int64_t from = line->from;

    if (line->event == EVENT_OFFSETS_EXPIRED) {
        from = *known > from && *known <= line->to ? *known : from;
        *known = line->to;
    }
    return line->to < 0 ? 0 : line->to - from;
}

/* The command of one partition must not pass for the remedy of all. */
static void take_skip(struct tracker_log *log, const struct log_line *line)
{
    const char *remedy = line->remedy;

    period_add(&log->skips, line->timestamp_ms, count_skipped(log, line));
    if (line->event == EVENT_OFFSETS_SKIPPED && *remedy) {
        if (log->moved_ms >= log->skips.first_ms)
            remedy =
                "the log has a command for each partition, see troubleshooting.md#skipped-orders";
        log->moved_ms = line->timestamp_ms;
    }
    snprintf(log->skips.why, sizeof(log->skips.why), "%s%s%s", log_events[line->event].message,
             *remedy ? "; " : "", remedy);
}

/* What matters for longer than it lasts. */
static void take_memory(struct tracker_log *log, const struct log_line *line)
{
    bool is_skip =
        line->event == EVENT_OFFSETS_EXPIRED || line->event == EVENT_OFFSETS_SKIPPED ||
        line->event == EVENT_OFFSETS_DAMAGED || line->event == EVENT_TOPIC_RECORDS_LOST ||
        line->event == EVENT_PARTITION_ABANDONED || line->event == EVENT_JOURNAL_SET_BACK ||
        line->event == EVENT_DEAD_LETTER_TOPIC_RECREATED;
    bool is_revoked = line->event == EVENT_PARTITION_REVOKED ||
                      line->event == EVENT_PARTITION_LOST || line->event == EVENT_TRACKER_STARTED;

    if (line->event == EVENT_RECORD_RETRIED && !log_line_is_count(line)) {
        period_add(&log->retries, line->timestamp_ms, 1);
        utf8_copy(log->retries.why, sizeof(log->retries.why), line->error);
    }
    if (line->event == EVENT_DEAD_LETTER_TOPIC_RECREATED)
        log->dlq_lost_ms = line->timestamp_ms;
    if (line->event == EVENT_OFFSETS_EXPIRING)
        log->expiring_ms = line->timestamp_ms;
    if (is_revoked)
        log->revoked_ms = line->timestamp_ms;
    /* After a rebalance, the members are unknown until the tracker logs them again. */
    if ((is_revoked || line->event == EVENT_PARTITION_ASSIGNED ||
         line->event == EVENT_GROUP_MEMBERS) &&
        !log_line_is_count(line))
        utf8_copy(log->others, sizeof(log->others), line->others);
    if (line->event == EVENT_TRACKER_STARTED && log->down_ms)
        remember(log, "The tracker did not run", log->down_ms, line->timestamp_ms);
    log->down_ms = line->event == EVENT_TRACKER_STARTED ? 0 : log->down_ms;
    if (is_skip && !log_line_is_count(line))
        take_skip(log, line);
}

/* The tracker says this once, when the handler first starts. It holds until the orders are read
 * again: after a reset of the offsets, or by another group. */
static void take_simulated(struct tracker_log *log, const struct log_line *line)
{
    const char *format = json_doc_text(line->metadata, "format");

    if (line->event == EVENT_OFFSETS_REWOUND || line->event == EVENT_JOURNAL_OTHER_GROUP)
        log->only_simulated = 0;
    if (line->event != EVENT_GROUP_SIMULATED || !format || strcmp(format, "builtin") == 0)
        return;
    log->only_simulated = line->orders;
    utf8_copy(log->simulated_remedy, sizeof(log->simulated_remedy), line->remedy);
}

/* Returns 0 for a member that is no number of partitions. */
static int64_t count_of(const struct log_line *line, const char *name)
{
    int64_t count = json_doc_integer(json_doc_get(line->metadata, name), 0);

    return count > 0 && count <= INT32_MAX ? count : 0;
}

static void take_commit_rooms(struct tracker_log *log, const struct log_line *line)
{
    struct commit_rooms *rooms = &log->commit_rooms;

    if (line->event == EVENT_TRACKER_STARTED)
        *rooms = (struct commit_rooms){0};
    if (line->event != EVENT_DEFERRED_COMMITS)
        return;
    rooms->nearly_full = count_of(line, "nearly_full");
    rooms->full = count_of(line, "full");
}

static bool is_about_handler(const struct log_line *line)
{
    return line->event == EVENT_PROCESSOR_UNAVAILABLE ||
           line->event == EVENT_CIRCUIT_BREAKER_OPENED ||
           line->event == EVENT_REGISTRY_UNAVAILABLE || line->event == EVENT_DEFERRED_FULL;
}

static void take_error(struct tracker_log *log, const struct log_line *line, const char *summary)
{
    log->errors_in_a_row = line->level == LOG_ERROR ? log->errors_in_a_row + 1 : 0;
    if (line->level == LOG_ERROR) {
        tally_add(&log->errors, line->timestamp_ms / 1000, 1, 0);
        log->is_error_of_handler = is_about_handler(line);
        if (!*log->error || !log_line_is_count(line)) { /* a count says less */
            utf8_copy(log->error, sizeof(log->error), summary);
            log->error_words_len = log_line_words_len(line);
            log->error_event = line->event;
            log->error_outage = NULL;
        }
    }
    if (line->is_fatal)
        log->fatal_ms = line->timestamp_ms;
}

/* Notes when the tracker started and stopped, and how it is set up. */
static void take_run(struct tracker_log *log, const struct log_line *line)
{
    bool is_stop = line->event == EVENT_TRACKER_STOPPED;

    if (line->event == EVENT_JOURNAL_OPENED && !log->down_ms) /* a tracker begins with it */
        log->down_ms = log->newest_ms;
    log->newest_ms = line->timestamp_ms;
    if (log_line_changes_group(line, log->started_ms ? log->group : ""))
        log->group_changed_ms = line->timestamp_ms;
    if (line->event == EVENT_TRACKER_STARTED) {
        log->started_ms = line->timestamp_ms;
        log->keeps_trying = json_doc_text(line->metadata, "keep_trying") != NULL;
        log->begin_ms = log->begin_ms ? log->begin_ms : line->timestamp_ms;
        utf8_copy(log->kind, sizeof(log->kind), line->processor);
        utf8_copy(log->topic, sizeof(log->topic), line->topic);
    }
    if (line->event == EVENT_TRACKER_METRICS && *line->topic)
        utf8_copy(log->topic, sizeof(log->topic), line->topic);
    if (*line->group)
        utf8_copy(log->group, sizeof(log->group), line->group);
    log->stopped_ms = is_stop ? line->timestamp_ms : 0;
    log->has_failed = is_stop && line->level == LOG_ERROR;
    utf8_copy(log->failure, sizeof(log->failure), log->has_failed ? line->error : "");
}

static void take_watch_report(struct tracker_log *log, const struct log_line *line)
{
    if (line->event == EVENT_TRACKER_STARTED)
        log->has_watch_report = false;
    if (line->event == EVENT_GROUP_CHECKED || line->event == EVENT_TRACKER_METRICS)
        log->has_watch_report |= watch_report_read(&log->watch, line->metadata);
}

/* The line of the start may be in a file that is not read, so any report counts like it. */
static void take_holds(struct tracker_log *log, const struct log_line *line)
{
    const struct hold *ended = &log->holds.ended;

    if (line->event == EVENT_TRACKER_STARTED || line->event == EVENT_TRACKER_STOPPED)
        log->reports_holds = cJSON_IsTrue(json_doc_get(line->metadata, "reports_holds"));
    /* A watcher reports the holds of its trackers before its start. */
    if (line->event == EVENT_JOURNAL_OPENED || line->event == EVENT_TRACKER_STOPPED)
        log->holds = (struct hold_report){0};
    if (line->event != EVENT_TRACKER_METRICS && line->event != EVENT_TRACKER_HOLD)
        return;
    hold_report_read(&log->holds, line->metadata);
    log->reports_holds |= log->holds.present.reason != HOLD_NONE || ended->reason != HOLD_NONE;
    if (hold_keeps_new_orders(ended))
        log->resumed_ms = MAX(log->resumed_ms, ended->until_ms);
}

static void take_relay(struct tracker_log *log, const struct log_line *line)
{
    if (line->event == EVENT_JOURNAL_OPENED || line->event == EVENT_TRACKER_STOPPED)
        log->relay = (struct relay_report){0};
    else if (!log_line_is_count(line))
        relay_report_read(&log->relay, line->metadata);
}

/* A restarted tracker needs minutes to find an unserved partition again. */
static void take_served(struct tracker_log *log, const struct log_line *line)
{
    struct served_report *r = &log->served;

    if (line->event == EVENT_TRACKER_STARTED || line->event == EVENT_PARTITION_SERVED)
        r->unserved.cause = UNSERVED_NONE;
    if (line->event == EVENT_PARTITION_SERVED)
        log->last_unserved.cause = UNSERVED_NONE;
    if (line->event != EVENT_TRACKER_METRICS)
        return;
    served_report_read(r, line->metadata);
    if (r->unserved.cause || r->is_served || !r->is_known)
        log->last_unserved = r->unserved;
}

static void take_line(struct tracker_log *log, const struct log_line *line, const char *summary)
{
    /* Refusals are judged by the journal, which has all of them. Here, such a line would end a run
     * of errors, or look like a sign of life in a log that has no metrics. */
    if (log_event_is_refusal(&log_events[line->event]))
        return;
    if (line->event != EVENT_TRACKER_HOLD) /* it follows errors, and does not end their run */
        take_error(log, line, summary);
    take_run(log, line);
    if (line->event == EVENT_TRACKER_STOPPED || line->event == EVENT_TRACKER_METRICS)
        take_metrics(log, line);
    take_holds(log, line);
    take_pause(log, line);
    take_kafka(log, line);
    take_processor(log, line);
    take_journal(log, line);
    take_memory(log, line);
    take_simulated(log, line);
    take_commit_rooms(log, line);
    take_watch_report(log, line);
    take_relay(log, line);
    take_served(log, line);
    if (line->event == EVENT_TRACKER_STARTED || line->event == EVENT_TRACKER_METRICS)
        log->gives_up_orders = cJSON_IsTrue(json_doc_get(line->metadata, "gives_up_orders"));
    carryover_take(&log->carryover, log, line);
}

static int64_t outage_since(const struct tracker_log *log, enum outage_subject subject)
{
    const struct carryover *c = &log->carryover;

    if (subject == OUTAGE_OF_KAFKA)
        return log->kafka.first_ms;
    if (subject == OUTAGE_OF_JOURNAL)
        return log->journal.first_ms;
    if (c->outage.reason)
        return c->outage.since_ms;
    return c->is_overruled ? 0 : log->processor.first_ms;
}

static const char *outage_why(const struct tracker_log *log, enum outage_subject subject)
{
    if (subject == OUTAGE_OF_KAFKA)
        return log->kafka.why;
    if (subject == OUTAGE_OF_JOURNAL)
        return log->journal.why;
    return *log->carryover.outage.error ? log->carryover.outage.error : log->processor.why;
}

bool tracker_log_outage(const struct tracker_log *log, enum outage_subject subject,
                        struct past_outage *out)
{
    out->subject = subject;
    out->since_ms = outage_since(log, subject);
    out->until_ms = 0;
    utf8_copy(out->why, sizeof(out->why), out->since_ms ? outage_why(log, subject) : "");
    return out->since_ms != 0;
}

void tracker_log_take(struct tracker_log *log, const struct log_line *line, const char *summary)
{
    struct past_outage before[OUTAGE_SUBJECTS];

    for (enum outage_subject s = 0; s < OUTAGE_SUBJECTS; s++)
        tracker_log_outage(log, s, &before[s]);
    take_line(log, line, summary);
    /* Only the next metrics prove that the handler works again, but it was back earlier. */
    if (line->event == EVENT_PROCESSOR_AVAILABLE)
        log->handler_back_ms = line->timestamp_ms;
    for (enum outage_subject s = 0; s < OUTAGE_SUBJECTS; s++) {
        bool is_back = s == OUTAGE_OF_HANDLER && log->handler_back_ms > before[s].since_ms;

        before[s].until_ms = is_back ? log->handler_back_ms : line->timestamp_ms;
        if (before[s].since_ms && before[s].since_ms != outage_since(log, s))
            past_outages_add(&log->past_outages, &before[s]);
    }
    if (line->event == EVENT_TRACKER_METRICS || line->event == EVENT_PROCESSOR_UNAVAILABLE)
        log->handler_back_ms = 0;
}

int64_t tracker_log_held_since(const struct tracker_log *log)
{
    const struct open_transaction *t = &log->metrics.open_transaction;

    if (t->age_ms < OPEN_TRANSACTION_NOTE_MS || log->metrics_ms < log->started_ms)
        return 0;
    return log->metrics_ms - t->age_ms;
}

int64_t tracker_log_interval_ms(const struct tracker_log *log)
{
    int n = log->reading_count;

    return n > 1 ? log->readings[n - 1].at_ms - log->readings[n - 2].at_ms : -1;
}

bool tracker_log_is_outdated(const struct tracker_log *log, int64_t stale_ms, int64_t now_ms)
{
    int64_t interval_ms = tracker_log_interval_ms(log);
    int64_t limit_ms = interval_ms > 0 ? 2 * interval_ms : stale_ms;
    int64_t reading_ms = log->readings[MAX(log->reading_count - 1, 0)].at_ms;

    /* The last interval may have ended with a stop, and is then shorter than the usual one. */
    if (reading_ms < log->started_ms && log->started_ms <= log->metrics_ms)
        limit_ms = MAX(limit_ms, stale_ms);
    return log->metrics_ms != 0 && now_ms - log->metrics_ms > limit_ms;
}

bool tracker_log_is_current(const struct tracker_log *log, int64_t stale_ms, int64_t now_ms)
{
    if (!log->metrics_ms || log->stopped_ms || log->metrics_ms < log->started_ms)
        return false;
    return !tracker_log_is_outdated(log, stale_ms, now_ms);
}

bool tracker_log_is_frozen(const struct tracker_log *log)
{
    const struct lag_reading *first = &log->readings[0];
    const struct lag_reading *last = &log->readings[TRACKER_LOG_READINGS - 1];

    if (log->reading_count < TRACKER_LOG_READINGS)
        return false;
    return first->lag > 0 && last->lag > 0 && last->offsets == first->offsets;
}

int64_t tracker_log_failing_since(const struct tracker_log *log, int64_t success_ms, int64_t now_ms)
{
    if (log->retries.last_ms <= success_ms || now_ms - log->retries.last_ms >= PERIOD_GAP_MS)
        return 0;
    return MAX(log->retries.first_ms, success_ms);
}
