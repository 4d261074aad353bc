#include "tracker/preflight/demo_guard.h"

#include <string.h>

#include "base/shell_word.h"
#include "kafka/member/group_guard.h"
#include "kafka/onlooker/kafka_observer.h"
#include "kafka/onlooker/made_up.h"

/* No such group exists. Kafka refuses the question unless the user may DESCRIBE all groups. */
#define ANY_GROUP "order-tracker-preflight"

/* What Kafka shows of one topic. */
struct topic_signs {
    const char *name;
    bool exists;
    bool is_known;    /* Kafka has answered the questions about its records */
    bool was_written; /* perhaps retention has deleted the records since */
    struct made_up_count newest;
    const char *reader; /* a group other than kafka.consumer_group, or NULL */
};

struct demo_guard {
    const struct config *cfg;
    struct cluster cluster;
    int timeout_ms;
    struct arena arena;
    struct topic_signs orders, letters;
    bool has_all_groups;
    struct group_past own;
};

/* ---- asking Kafka ---- */

static bool read_ranges(struct demo_guard *u, const struct cluster_topic *topic,
                        struct topic_signs *t)
{
    size_t count = (size_t)topic->partition_count;
    struct cluster_range *ranges = arena_alloc(&u->arena, count * sizeof(*ranges));

    for (size_t i = 0; i < count; i++)
        ranges[i] = (struct cluster_range){.topic = t->name, .partition = (int32_t)i};
    u->cluster.read_ranges(u->cluster.self, ranges, count, u->timeout_ms);
    for (size_t i = 0; i < count; i++) {
        if (ranges[i].answer != CLUSTER_OK)
            return false;
        t->was_written |= ranges[i].high > 0;
    }
    return true;
}

static void read_topic(struct demo_guard *u, char *name, struct topic_signs *t)
{
    struct cluster_topic topic = {.name = name};
    struct config of_topic = *u->cfg;

    of_topic.kafka.topic = name;
    u->cluster.find_topic(u->cluster.self, &topic, u->timeout_ms);
    t->name = name;
    /* A user who may not DESCRIBE a topic cannot write to it either. */
    t->exists = topic.answer != CLUSTER_MISSING && topic.answer != CLUSTER_DENIED;
    t->is_known = topic.answer == CLUSTER_OK && read_ranges(u, &topic, t);
    if (t->is_known && t->was_written)
        t->is_known = made_up_count(&of_topic, &t->newest);
}

static void note_reader(struct demo_guard *u, const char *group, const struct cluster_place *places,
                        size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(places[i].topic, u->cfg->kafka.topic) == 0)
            u->orders.reader = group;
        if (strcmp(places[i].topic, u->cfg->dlq.topic) == 0)
            u->letters.reader = group;
    }
}

/* A member that has not committed yet reads the topic, too. */
static void find_readers(struct demo_guard *u)
{
    const struct cluster *c = &u->cluster;
    struct cluster_group any = {.name = ANY_GROUP};
    struct cluster_group *groups;
    size_t count;
    int rc = c->list_groups(c->self, &u->arena, &groups, &count, u->timeout_ms, NULL);

    if (rc < 0)
        return;
    c->read_commits(c->self, &u->arena, &any, 1, u->timeout_ms);
    c->read_commits(c->self, &u->arena, groups, count, u->timeout_ms);
    c->read_members(c->self, &u->arena, groups, count, u->timeout_ms);
    u->has_all_groups = rc == 0 && any.commits_answer != CLUSTER_DENIED;
    for (const struct cluster_group *g = groups; g < groups + count; g++) {
        if (strcmp(g->name, u->cfg->kafka.consumer_group) == 0)
            continue;
        u->has_all_groups &=
            g->commits_answer == CLUSTER_OK || g->commits_answer == CLUSTER_MISSING;
        note_reader(u, g->name, g->commits, g->commit_count);
        note_reader(u, g->name, g->assigned, g->assigned_count);
    }
}

/* ---- judging ---- */

static bool is_mostly_made_up(const struct topic_signs *t)
{
    return t->newest.records > 0 && !made_up_is_foreign(&t->newest);
}

/* Returns false if nothing speaks against writing to the topic. `was_simulated`: a tracker that
 * only simulates has read it. */
static bool add_doubt(const struct demo_guard *u, const struct topic_signs *t, bool was_simulated,
                      struct strbuf *why)
{
    if (!t->exists)
        return false;
    if (t->reader) {
        strbuf_adds(why, "the group ");
        shell_word_add(why, t->reader);
        strbuf_adds(why, " reads it");
    } else if (!t->is_known) {
        strbuf_adds(why, "its records cannot be read");
    } else if (made_up_is_foreign(&t->newest)) {
        strbuf_adds(why, MADE_UP_REFUSAL);
    } else if (t->newest.records == 0 && t->was_written && !was_simulated) {
        strbuf_adds(why, "it has held records, which are deleted now");
    } else if (t->newest.records == 0 && !t->newest.source && u->own.has_begun && !was_simulated) {
        strbuf_adds(why, "a consumer other than the demonstration has read it");
    } else if (!u->has_all_groups) {
        strbuf_adds(why, "Kafka does not show this user all groups that may read it");
    }
    return why->len > 0;
}

static void report(const struct demo_guard *u, struct preflight_report *r)
{
    bool has_run = is_mostly_made_up(&u->orders) && u->own.has_begun;
    bool was_simulated = *u->own.processor && !processor_is_code(u->own.processor);
    bool has_own_letters =
        is_mostly_made_up(&u->letters) || (has_run && u->letters.newest.records == 0);
    const struct topic_signs *t = NULL;
    LOCAL_STRBUF what = {0}, why = {0};

    if (!has_run && add_doubt(u, &u->orders, was_simulated, &why))
        t = &u->orders;
    else if (!has_own_letters && add_doubt(u, &u->letters, was_simulated, &why))
        t = &u->letters;
    strbuf_addf(&what, "topic %s", t ? t->name : u->orders.name);
    if (!t)
        preflight_say(r, PREFLIGHT_OK, "use.demonstration", what.data,
                      "the demonstration may use it");
    else
        preflight_say(r, PREFLIGHT_OK,
                      made_up_is_foreign(&t->newest) ? "use.foreign" : "use.doubtful", what.data,
                      "%s", why.data);
}

int demo_guard_report(const struct config *cfg, const struct log *log, struct preflight_report *r,
                      struct err *e)
{
    struct demo_guard u = {.cfg = cfg, .timeout_ms = (int)cfg->kafka.connect_timeout_ms};
    struct kafka_observer *observer = kafka_observer_open(cfg, log, e);

    if (!observer)
        return -1;
    u.cluster = kafka_observer_port(observer);
    read_topic(&u, cfg->kafka.topic, &u.orders);
    u.letters.newest.source = cfg->kafka.topic;
    if (cfg->dlq.enabled)
        read_topic(&u, cfg->dlq.topic, &u.letters);
    if (u.orders.exists || u.letters.exists)
        find_readers(&u);
    if (u.orders.exists)
        group_ask_past(cfg, &u.own);
    report(&u, r);
    arena_release(&u.arena);
    kafka_observer_close(observer);
    return 0;
}
