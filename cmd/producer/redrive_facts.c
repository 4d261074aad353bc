/* Gathers what the doubts of a redrive depend on, from the journal and from Kafka. */

#include "redrive_job.h"

#include <string.h>

#include "base/outlet.h"
#include "base/stop.h"
#include "kafka/onlooker/kafka_observer.h"
#include "producer/redrive/survey.h"
#include "progress.h"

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

struct planned {
    const struct redrive_entry *entry;
    const struct planned *next;
};

struct news {
    const struct redrive_job *job;
    struct doubt_facts *facts;
    struct checkpoint journaled;
    struct hash_table orders; /* lists of entries, by the hashes of id and Kafka key */
    bool holds_orders;        /* see `waiting_orders` of the facts */
    bool is_for_series;       /* without --ask, only records of its own order raise a doubt */
    bool has_any;
    struct arena lists, arena;
};

static uint64_t hash_of_id(const char *id)
{
    char key[ORDER_ID_SIZE];

    fact_key_of(key, id);
    return fact_key_hash(key, strlen(key));
}

static void note_order(struct news *n, uint64_t hash, const struct redrive_entry *entry)
{
    const struct planned **list =
        hash_table_get(&n->orders, &hash, sizeof(hash), sizeof(const struct planned *));
    struct planned *added = arena_alloc(&n->lists, sizeof(*added));

    *added = (struct planned){entry, *list};
    *list = added;
}

static const char *read_id(struct news *n, const struct message *m)
{
    const struct order_format format = redrive_format_of(&n->job->redrive.policy.letter, m->topic);
    struct order_facts order;

    arena_reset(&n->arena);
    format.read(&format, m, &n->arena, &order, NULL);
    return order.id;
}

/* A partition of which the journal has no position is read from its beginning. The journal may
 * never get the earlier events there, so they would hold their order back for ever. */
static bool may_be_later(struct news *n, const struct message *m, const struct sequence *refused)
{
    if (checkpoint_find(&n->journaled, m->topic, m->partition)->next >= 0)
        return true;
    if (refused->partition == sequence_partition_hash(m->topic, m->partition))
        return m->offset > refused->offset;
    return m->timestamp_ms <= 0 || m->timestamp_ms >= refused->ms;
}

static bool overtakes(const struct news *n, const struct action *send,
                      const struct redrive_entry *entry)
{
    const char *service = entry->refusal.service;

    if (send->only_for && service && strcmp(send->only_for, service) != 0)
        return false;
    return history_is_later_send(n->job->history, send, &entry->sequence);
}

/* The journal knows the event that a redrive has sent, so that does not make it stale. */
static void weigh_record(struct news *n, const struct message *m, const struct action *send,
                         const struct redrive_entry *entry)
{
    const struct record_place place = {m->topic, m->partition, m->offset};
    const char *id = entry->refusal.id;
    bool holds;

    if (hash_table_find(&n->facts->waiting_orders, id, strlen(id)) ||
        history_has_record(n->job->history, id, place))
        return;
    if (send) {
        holds = overtakes(n, send, entry);
    } else {
        hash_table_get(&n->facts->stale_orders, id, strlen(id), 1);
        holds = n->holds_orders && may_be_later(n, m, &entry->sequence);
    }
    if (holds)
        hash_table_get(&n->facts->waiting_orders, id, strlen(id), 1);
}

/* The producer asks no schema registry. If it cannot read the id, the record may be of any order
 * with its key. */
static void weigh_for_orders(struct news *n, const struct message *m, const struct action *send)
{
    const char *id = send && send->id ? send->id : read_id(n, m);
    uint64_t hash = id ? hash_of_id(id) : fact_key_hash(m->key, m->key_len);
    const struct planned *const *list =
        hash ? hash_table_find(&n->orders, &hash, sizeof(hash)) : NULL;

    for (const struct planned *p = list ? *list : NULL; p; p = p->next)
        if (!id || hash_of_id(p->entry->refusal.id) == hash)
            weigh_record(n, m, send, p->entry);
}

/* A tracker that keeps up always lacks the newest records. These matter only for their orders. */
static bool take_news(void *ctx, const struct message *m)
{
    struct news *n = ctx;
    char place[DISMISSAL_PLACE_SIZE];
    const struct action *send;

    dismissal_place(place, m->topic, m->partition, m->offset);
    send = actions_sent_to(n->job->redrive.policy.letter.journal.actions, place);
    if (send && !n->job->options->skip_outdated)
        return true;
    n->has_any |= !send;
    if (n->facts->is_stale && !n->holds_orders && !n->is_for_series)
        return false;
    weigh_for_orders(n, m, send);
    return true;
}

static bool reads_news(const struct redrive_job *job)
{
    const struct options *o = job->options;

    return options_will_ask(o) || o->skip_outdated || job->redrive.policy.is_series;
}

static void note_unread(void *ctx, const char *topic, int32_t partition)
{
    const struct news *n = ctx;

    ARRAY_EACH (each, &n->job->redrive.plan) {
        const struct redrive_entry *entry = *each;

        if (!entry->own_topic || strcmp(entry->own_topic, topic) != 0)
            continue;
        if (partition < 0 || entry->own_partition < 0 || entry->own_partition == partition)
            doubt_facts_mark(n->facts, &entry->refusal, DOUBT_UNREAD);
    }
}

/* Whoever passes --skip-outdated or --ask relies on this reading, so even a quiet run says that. */
static void warn_of_unread(const struct redrive_job *job, const struct err *why)
{
    if (!reads_news(job) || stop_count() > 0)
        return;
    progress_clear();
    outlet_say_first("producer: warning: cannot tell whether newer records of these orders wait in "
                     "Kafka, so an event may be outdated: %s\n",
                     why->text);
}

/* --ask asks about just these orders. But if the whole journal is stale, its question is about all
 * records, and the answer says nothing about the few that are known to be overtaken. */
static bool holds_orders(const struct options *o, const struct doubt_facts *facts)
{
    return o->skip_outdated && (!options_will_ask(o) || facts->is_stale);
}

static void read_news(const struct redrive_job *job, const struct survey *s,
                      struct doubt_facts *out)
{
    const struct trace_settings *trace = &job->cfg->trace;
    struct news news = {.job = job,
                        .facts = out,
                        .holds_orders = holds_orders(job->options, out),
                        .is_for_series = job->redrive.policy.is_series && !job->options->ask};
    struct trace_names topics = {0};
    struct err why = {0};
    const struct news_query query = {.topics = &topics,
                                     .journaled = &news.journaled,
                                     .take = take_news,
                                     .note_unread = note_unread,
                                     .ctx = &news};

    history_read_checkpoints(job->history, &news.journaled);
    for (size_t i = 0; i < trace->topic_count; i++)
        trace_names_add_once(&topics, trace->topics[i].name);
    ARRAY_EACH (entry, &job->redrive.plan) {
        const char *id = (*entry)->refusal.id;

        if ((*entry)->own_topic)
            trace_names_add_once(&topics, (*entry)->own_topic);
        if (!id)
            continue;
        note_order(&news, (*entry)->marks.key, *entry);
        note_order(&news, hash_of_id(id), *entry);
    }
    if (survey_read_news(s, &query, &why) < 0)
        warn_of_unread(job, &why);
    else if (!news.has_any || news.is_for_series)
        out->is_stale = false;
    hash_table_release(&news.orders);
    arena_release(&news.lists);
    arena_release(&news.arena);
    trace_names_release(&topics);
    checkpoint_release(&news.journaled);
}

/* ---- all facts ---- */

bool redrive_job_shows_doubts(const struct redrive_job *job)
{
    return job->options->dry_run || job->options->ask || !job->options->quiet;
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
    int rc = redrive_job_shows_doubts(job) ? read_readers(job, &s, out, e) : 0;

    if (rc < 0 && options_will_ask(job->options))
        return -1;
    if (reads_news(job))
        read_news(job, &s, out);
    return rc;
}

static void note_all_unread(const struct redrive_job *job, const struct err *why,
                            struct doubt_facts *out)
{
    ARRAY_EACH (entry, &job->redrive.plan)
        doubt_facts_mark(out, &(*entry)->refusal, DOUBT_UNREAD);
    warn_of_unread(job, why);
}

int redrive_job_read_facts(void *self, struct doubt_facts *out, struct err *e)
{
    const struct redrive_job *job = self;
    struct err why = {0};
    struct kafka_observer *observer = kafka_observer_open(job->cfg, job->log, &why);
    int rc = -1;

    history_add_facts(job->history, out);
    if (observer && kafka_observer_reach(observer, job->options->timeout_ms, &why) == 0)
        rc = ask_kafka(job, observer, out, &why);
    else if (!options_will_ask(job->options))
        note_all_unread(job, &why, out);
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
