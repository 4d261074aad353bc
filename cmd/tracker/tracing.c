#include "tracing.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/stop.h"
#include "kafka/client/kafka_conf.h"
#include "kafka/client/kafka_topic_id.h"
#include "kafka/onlooker/kafka_observer.h"
#include "record/log/log_event.h"
#include "session.h"
#include "text/plural.h"
#include "tracker/trace/trace.h"

#define REACH_TURN_MS  100
#define SCHEMA_WAIT_MS 500 /* all topics wait so long; after that, only the record's partition */

/* The parts of a running trace, in the order of their creation. */
struct tracing {
    struct config *cfg;
    struct session session;
    const struct log *log; /* of the session */
    struct kafka_observer *observer;
    struct cluster cluster;
    struct journal_port journal;
    struct trace trace;
    char cluster_id[CHECKPOINT_CLUSTER_SIZE]; /* as the journal has it */
    char worked_on[CHECKPOINT_CLUSTER_SIZE];  /* the cluster that a restart may enter */
    bool is_tracing;                          /* `trace` was initialized */
};

/* ---- Starting ---- */

static bool takes_rescue(struct tracing *t)
{
    return session_take_rescue(&t->session, t->worked_on, (struct restart_risk){0});
}

/* Returns false if a signal or a restart came before Kafka answered. */
static bool wait_for_kafka(struct tracing *t)
{
    struct err why;

    while (kafka_observer_reach(t->observer, REACH_TURN_MS, &why) < 0) {
        if (stop_count() > 0 || takes_rescue(t))
            return false;
        session_say_waiting(&t->session);
        files_check(&t->session.files);
    }
    return true;
}

static bool find_schemas(void *registry, struct message *m)
{
    schema_registry_await(registry, m, SCHEMA_WAIT_MS);
    return schema_registry_is_ready(registry, m);
}

/* A redrive compares this id with that of its own broker. Another cluster may take over the address
 * while the trace runs. */
static void note_cluster(struct tracing *t)
{
    const char *id = kafka_observer_cluster_id(t->observer);

    if (!*id || strcmp(id, t->cluster_id) == 0)
        return;
    snprintf(t->cluster_id, sizeof(t->cluster_id), "%s", id);
    journal_set_cluster(t->session.files.journal, id);
}

/* A stuck client learns the id of another cluster, too, but it reads no record there. */
static void note_work(struct tracing *t)
{
    const char *id = kafka_observer_cluster_id(t->observer);

    if (*id)
        snprintf(t->worked_on, sizeof(t->worked_on), "%s", id);
}

static void start_trace(struct tracing *t)
{
    const struct config *cfg = t->cfg;

    note_cluster(t);
    note_work(t);
    t->cluster = kafka_observer_port(t->observer);
    t->journal = journal_port(t->session.files.journal);
    trace_init(&t->trace,
               &(struct trace_options){
                   .settings = &cfg->trace,
                   .redrive_group = cfg->kafka.consumer_group,
                   .journaled = journal_notes(t->session.files.journal),
                   .cluster = &t->cluster,
                   .journal = &t->journal,
                   .clock = clock_system(),
                   .log = t->log,
                   .recorder = {.payload = cfg->tracker.events_payload,
                                .fields = &t->session.format.fields,
                                .max_message_bytes = (size_t)cfg->tracker.max_message_bytes,
                                .find_schemas = find_schemas,
                                .schemas_ctx = t->session.format.registry},
                   /* The rest is for the records that librdkafka fetches ahead. */
                   .max_buffered_bytes = (size_t)(cfg->tracker.max_buffered_bytes + 1) / 2,
                   .metrics_interval_ms = cfg->tracker.metrics_interval_seconds * 1000,
               });
    t->is_tracing = true;
    log_with(t->log, EVENT_TRACKER_STARTED, NULL, LOG_TEXT("broker", cfg->kafka.broker),
             LOG_INT("topics", (int64_t)cfg->trace.topic_count), LOG_TEXT("cluster", t->cluster_id),
             LOG_TEXT("librdkafka", kafka_library_version()), LOG_TEXT("processor", "trace"));
    console_say(&t->session.console, "tracker: traces %zu topic%s, broker %s; journal %s, log %s",
                cfg->trace.topic_count, PLURAL_S(cfg->trace.topic_count), cfg->kafka.broker,
                cfg->tracker.events_file, cfg->tracker.log_file);
}

/* ---- Running ---- */

/* Tells people at the terminal what was read. Returns false if no topic with orders can be. */
static bool report_caught_up(struct tracing *t)
{
    const struct traced_topics *topics = &t->trace.topics;
    size_t groups = followed_groups_reading(&t->trace.groups);
    bool has_orders = false;

    for (size_t i = 0; i < topics->count; i++) {
        const struct traced_topic *topic = topics->items[i];

        has_orders |= topic->role == TOPIC_ORDERS && !topic->problem;
        if (topic->is_held && !config_logs_to_stderr(t->cfg))
            console_warn(&t->session.console,
                         "topic %s: an open transaction holds back its newest records",
                         topic->name);
    }
    console_say(&t->session.console, "caught up: %" PRId64 " new record%s, %zu consumer group%s",
                t->trace.records, PLURAL_S(t->trace.records), groups, PLURAL_S(groups));
    return has_orders;
}

/* A job that is to end must not wait for ever. */
static int check_progress(const struct tracing *t, struct err *e)
{
    const struct trace *trace = &t->trace;
    int64_t limit_ms = t->cfg->kafka.connect_timeout_ms + TRACE_PATIENCE_MS;

    if (trace->env.now_ms - trace->progress_ms < limit_ms)
        return 0;
    return err_set(e, ERR_RUNTIME, "--drain: %s for %" PRId64 " s; see the log %s",
                   trace->has_goals ? "no more records could be read"
                                    : "Kafka has not reported the offsets of all groups and topics",
                   limit_ms / 1000, t->cfg->tracker.log_file);
}

static int follow(struct tracing *t, struct err *e)
{
    bool is_reported = false;

    while (stop_count() == 0) {
        int64_t records = t->trace.records;
        int sleep_ms = trace_turn(&t->trace, e);

        if (sleep_ms < 0)
            return -1;
        session_turn(&t->session);
        if (t->trace.records > records && !kafka_client_is_any_stuck())
            note_work(t);
        if (sleep_ms > 0)
            note_cluster(t);
        if (t->trace.is_caught_up && !is_reported) {
            is_reported = true;
            if (!report_caught_up(t) && t->session.options->drain)
                return err_set(e, ERR_RUNTIME, "--drain: no topic with orders can be read");
            if (t->session.options->drain)
                return 0;
        }
        if (t->session.options->drain && check_progress(t, e) < 0)
            return -1;
        if (session_take_restart(&t->session) || takes_rescue(t))
            return 0;
        if (sleep_ms > 0)
            stop_wait(t->session.wake_fd, -1, sleep_ms);
    }
    return 0;
}

static int run_parts(struct tracing *t, struct err *e)
{
    int ready = session_open_journal(&t->session, e);

    if (ready <= 0)
        return ready;
    if (format_open(&t->session.format, t->cfg, t->session.wake_fd, t->log, e) < 0)
        return -1;
    t->observer = kafka_observer_open_tuned(t->cfg, t->log, e);
    if (!t->observer)
        return -1;
    if (!wait_for_kafka(t))
        return 0;
    start_trace(t);
    return follow(t, e);
}

/* ---- Stopping ---- */

/* Appends the last metrics to `metrics`, if the trace was started. Returns how many offsets remain,
 * or -1 if that is not known. */
static int64_t close_parts(struct tracing *t, struct strbuf *metrics)
{
    int64_t remaining = t->is_tracing ? trace_lag(&t->trace) : -1;

    if (t->is_tracing)
        trace_write_metrics(&t->trace, metrics);
    journal_close(t->session.files.journal);
    format_close(&t->session.format);
    /* After a topic was replaced, some versions of librdkafka cannot free their memory safely. */
    if ((!t->is_tracing || trace_release(&t->trace)) && !kafka_topic_id_has_changed())
        kafka_observer_close(t->observer);
    return remaining;
}

static void report_stop(struct tracing *t, const struct strbuf *metrics, int64_t remaining,
                        const struct err *failure)
{
    files_log_stop(&t->session.files, metrics, t->trace.is_caught_up && remaining == 0, remaining,
                   failure);
    if (failure->kind == ERR_NONE && t->is_tracing && !t->session.options->drain)
        console_say(&t->session.console, "stopped: %" PRId64 " new record%s", t->trace.records,
                    PLURAL_S(t->trace.records));
}

int tracing_run(struct config *cfg, const struct options *o, struct err *e)
{
    /* Static: a round of the survey that still waits for Kafka outlives this function. */
    static struct tracing t;
    LOCAL_STRBUF metrics = {0};
    int64_t remaining;
    int rc;

    t = (struct tracing){.cfg = cfg, .log = &t.session.files.log};
    if (session_begin(&t.session, cfg, o, e) < 0)
        return -1;
    rc = run_parts(&t, e);
    if (rc == 0)
        *e = (struct err){0}; /* a wait that was stopped has its reason there */
    remaining = close_parts(&t, &metrics);
    if (rc == 0)
        rc = session_confirm_restart(&t.session, e);
    report_stop(&t, &metrics, remaining, e);
    return session_end(&t.session, rc, e);
}
