/* Gathers what the doubts of a redrive depend on, from the journal and from Kafka. */

#include "redrive_job.h"

#include <string.h>

#include "kafka/kafka_observer.h"
#include "producer/redrive/survey.h"

static void add_once(struct trace_names *names, const char *name)
{
    if (!trace_names_has(names, name))
        trace_names_add(names, name, strlen(name));
}

/* Spring reads a service's retry topic in a group of its own, which is no other service. */
static int read_readers(const struct redrive_job *job, const struct survey *s,
                        struct doubt_facts *out, struct err *e)
{
    struct trace_names topics = {0};
    int rc = 0;

    ARRAY_EACH (entry, &job->redrive.plan)
        if ((*entry)->refusal.topic)
            add_once(&topics, (*entry)->refusal.topic);
    if (!job->redrive.policy.to_service)
        rc = survey_readers(s, &topics, out, e);
    trace_names_release(&topics);
    return rc;
}

static bool has_news(const struct redrive_job *job, const struct survey *s)
{
    const struct trace_settings *trace = &job->cfg->trace;
    struct checkpoint journaled = {0};
    struct trace_names topics = {0};
    bool has;

    history_read_checkpoints(job->history, &journaled);
    for (size_t i = 0; i < trace->topic_count; i++)
        add_once(&topics, trace->topics[i].name);
    ARRAY_EACH (entry, &job->redrive.plan)
        if ((*entry)->own_topic)
            add_once(&topics, (*entry)->own_topic);
    has = survey_has_news(s, &topics, &journaled, job->redrive.policy.letter.journal.actions);
    trace_names_release(&topics);
    checkpoint_release(&journaled);
    return has;
}

static int ask_kafka(const struct redrive_job *job, struct kafka_observer *observer,
                     struct doubt_facts *out, struct err *e)
{
    /* A trace knows which groups without members are still services. */
    const struct survey s = {.cluster = kafka_observer_port(observer),
                             .timeout_ms = (int)job->options->timeout_ms,
                             .clock = clock_system(),
                             .trace = &job->cfg->trace,
                             .counts_empty_groups =
                                 config_is_trace(job->cfg) && !out->knows_readers};

    if (kafka_observer_reach(observer, s.timeout_ms, e) < 0 || read_readers(job, &s, out, e) < 0)
        return -1;
    if (out->is_stale && options_will_ask(job->options))
        out->is_stale = has_news(job, &s);
    return 0;
}

int redrive_job_read_facts(void *self, struct doubt_facts *out, struct err *e)
{
    const struct redrive_job *job = self;
    struct err why = {0};
    struct kafka_observer *observer = kafka_observer_open(job->cfg, job->log, &why);
    int rc;

    history_add_facts(job->history, out);
    rc = observer ? ask_kafka(job, observer, out, &why) : -1;
    kafka_observer_close(observer);
    if (rc == 0)
        return 0;
    if (options_will_ask(job->options))
        return err_set(e, ERR_RUNTIME,
                       "nothing was sent: --ask cannot tell which other groups get the records: %s",
                       why.text);
    strbuf_addf(&out->warnings, "cannot tell which other groups get the records: %s\n", why.text);
    return 0;
}
