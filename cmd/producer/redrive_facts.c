/* Gathers what the doubts of a redrive depend on, from the journal and from Kafka. */

#include "redrive_job.h"

#include <string.h>

#include "kafka/kafka_observer.h"
#include "producer/redrive/survey.h"

/* Spring reads a service's retry topic in a group of its own, which is no other service. */
static int read_readers(const struct redrive_job *job, const struct survey *s,
                        struct doubt_facts *out, struct err *e)
{
    const struct redrive_policy *policy = &job->redrive.policy;
    struct trace_names topics = {0};
    int rc;

    if (policy->to_service) {
        doubt_facts_add_reader(out, policy->letter.to, policy->to_service);
        return 0;
    }
    ARRAY_EACH (entry, &job->redrive.plan)
        if ((*entry)->refusal.topic)
            trace_names_add_once(&topics, (*entry)->refusal.topic);
    rc = survey_readers(s, &topics, out, e);
    trace_names_release(&topics);
    return rc;
}

/* ---- records that the journal lacks ---- */

struct news {
    const struct redrive_job *job;
    struct doubt_facts *facts;
    struct hash_table orders; /* the ids of the plan, by their hash and by that of the Kafka key */
    struct arena arena;
};

static void note_order(struct news *n, uint64_t hash, const char *id)
{
    *(const char **)hash_table_get(&n->orders, &hash, sizeof(hash), sizeof(id)) = id;
}

/* The producer asks no schema registry, so the key stands in for an id that it cannot read. */
static const char *planned_order_of(struct news *n, const struct message *m)
{
    const struct order_format format = redrive_format_of(&n->job->redrive.policy.letter, m->topic);
    struct order_facts order;
    const char *const *id;
    uint64_t hash;

    arena_reset(&n->arena);
    format.read(&format, m, &n->arena, &order, NULL);
    hash = order.id ? fact_key_hash(order.id, strlen(order.id)) : fact_key_hash(m->key, m->key_len);
    id = hash ? hash_table_find(&n->orders, &hash, sizeof(hash)) : NULL;
    return id ? *id : NULL;
}

/* A tracker that keeps up always lacks the newest records. These matter only for their orders. */
static bool take_news(void *ctx, const struct message *m)
{
    struct news *n = ctx;
    const struct record_place place = {m->topic, m->partition, m->offset};
    const char *id;

    if (n->facts->is_stale)
        return false;
    id = planned_order_of(n, m);
    if (id && !history_has_record(n->job->history, id, place))
        hash_table_get(&n->facts->stale_orders, id, strlen(id), 1);
    return true;
}

static void read_news(const struct redrive_job *job, const struct survey *s,
                      struct doubt_facts *out)
{
    const struct trace_settings *trace = &job->cfg->trace;
    struct news news = {.job = job, .facts = out};
    struct checkpoint journaled = {0};
    struct trace_names topics = {0};
    const struct news_query query = {.topics = &topics,
                                     .journaled = &journaled,
                                     .actions = job->redrive.policy.letter.journal.actions,
                                     .take = take_news,
                                     .ctx = &news};

    history_read_checkpoints(job->history, &journaled);
    for (size_t i = 0; i < trace->topic_count; i++)
        trace_names_add_once(&topics, trace->topics[i].name);
    ARRAY_EACH (entry, &job->redrive.plan) {
        const char *id = (*entry)->refusal.id;

        if ((*entry)->own_topic)
            trace_names_add_once(&topics, (*entry)->own_topic);
        if (!id)
            continue;
        note_order(&news, (*entry)->marks.key, id);
        note_order(&news, fact_key_hash(id, strlen(id)), id);
    }
    if (survey_read_news(s, &query))
        out->is_stale = false;
    hash_table_release(&news.orders);
    arena_release(&news.arena);
    trace_names_release(&topics);
    checkpoint_release(&journaled);
}

/* ---- all facts ---- */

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
    if (options_will_ask(job->options))
        read_news(job, &s, out);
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
