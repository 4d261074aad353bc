#include "tracker/preflight/watch_preflight.h"

#include <stdio.h>
#include <string.h>

#include "config/suggest.h"
#include "kafka/onlooker/kafka_observer.h"
#include "tracker/trace/topic_name.h"

#define NAME_SIZE 300
#define NAMES_MAX 5

struct preflight {
    const struct config *cfg;
    struct preflight_report *report;
    struct cluster cluster;
    int timeout_ms;
    struct arena arena;
};

/* ---- the watched group ---- */

static bool reads_topic(const struct cluster_group *g, const char *topic)
{
    for (size_t i = 0; i < g->commit_count; i++)
        if (strcmp(g->commits[i].topic, topic) == 0)
            return true;
    return false;
}

static bool is_watcher(const char *group)
{
    return strstr(group, "-watch-") != NULL;
}

/* Proposes a group with a similar name, or else those that read the topic. */
static void propose_group(struct preflight *p, const char *what)
{
    const struct cluster *c = &p->cluster;
    struct suggestion s = {.asked = p->cfg->watched};
    struct cluster_group *groups;
    LOCAL_STRBUF readers = {0};
    LOCAL_STRBUF advice = {0};
    size_t count;
    bool exists = false;
    int named = 0;
    struct err why;

    if (c->list_groups(c->self, &p->arena, &groups, &count, p->timeout_ms, &why) < 0)
        count = 0; /* the other checks report a Kafka that does not answer */
    else
        c->read_commits(c->self, &p->arena, groups, count, p->timeout_ms);
    for (size_t i = 0; i < count; i++) {
        exists |= strcmp(groups[i].name, s.asked) == 0;
        if (is_watcher(groups[i].name))
            continue;
        suggest_consider(&s, groups[i].name, strlen(groups[i].name));
        if (reads_topic(&groups[i], p->cfg->kafka.topic) && named++ < NAMES_MAX)
            strbuf_addf(&readers, "%s%s", named > 1 ? ", " : "", groups[i].name);
    }
    if (!exists && suggest_is_near(&s))
        strbuf_addf(&advice, "there is a group with a similar name; did you mean %s?", s.word);
    else if (named > 0)
        strbuf_addf(&advice, "the topic is read by %s%s", readers.data,
                    named > NAMES_MAX ? " and others" : "");
    else
        strbuf_adds(&advice, "share groups and Spark commit no offsets that can be read");
    preflight_say(p->report, PREFLIGHT_NOTE, "watched.similar", what,
                  "has no committed offsets for the topic %s; %s", p->cfg->kafka.topic,
                  advice.data);
}

static void check_group(struct preflight *p)
{
    struct cluster_group group = {.name = p->cfg->watched};
    char what[NAME_SIZE];

    snprintf(what, sizeof(what), "group %s", group.name);
    p->cluster.read_commits(p->cluster.self, &p->arena, &group, 1, p->timeout_ms);
    if (group.commits_answer == CLUSTER_DENIED)
        preflight_say(p->report, PREFLIGHT_WRONG, "watched.describe", what,
                      "no DESCRIBE permission; allow this user DESCRIBE on %s (kafka-acls), or use "
                      "another user",
                      what);
    else if (group.commits_answer == CLUSTER_MISSING)
        preflight_say(p->report, PREFLIGHT_NOTE, "watched.describe", what,
                      "is not a consumer group; share groups commit no offsets that can be read");
    else if (group.commits_answer == CLUSTER_NO_ANSWER)
        preflight_say(p->report, PREFLIGHT_UNKNOWN, "watched.describe", what,
                      "DESCRIBE cannot be checked: Kafka did not answer");
    else
        preflight_say(p->report, PREFLIGHT_OK, "watched.describe", what, "DESCRIBE is allowed");
    if (group.commits_answer == CLUSTER_OK && !reads_topic(&group, p->cfg->kafka.topic))
        propose_group(p, what);
}

/* ---- its dead letter topic ---- */

/* Returns how well the name suits a dead letter topic of the group; 0: not at all. */
static int rank_name(const struct config *cfg, const char *name)
{
    enum topic_hint hint = topic_name_hint(name);
    bool names_group = topic_name_mentions_group(name, cfg->kafka.topic, cfg->watched);

    if (!topic_name_mentions(name, cfg->kafka.topic) || strcmp(name, cfg->kafka.topic) == 0)
        return 0;
    if (names_group && (hint == TOPIC_HINT_DEAD || hint == TOPIC_HINT_ERROR))
        return 2;
    return hint == TOPIC_HINT_DEAD;
}

/* Of equal ranks the shortest name wins, since a longer one may belong to a longer topic. */
static void propose_letters(struct preflight *p)
{
    const struct config *cfg = p->cfg;
    struct cluster_topic *topics;
    const char *best = NULL;
    char what[NAME_SIZE];
    int best_rank = 0;
    size_t count;
    struct err why;

    if (p->cluster.list_topics(p->cluster.self, &p->arena, &topics, &count, p->timeout_ms, &why) <
        0)
        return;
    for (size_t i = 0; i < count; i++) {
        const char *name = topics[i].name;
        int rank = rank_name(cfg, name);

        if (rank > 0 && strcmp(name, cfg->dlq.topic) == 0)
            return;
        if (rank > best_rank || (best && rank == best_rank && strlen(name) < strlen(best))) {
            best = name;
            best_rank = rank;
        }
    }
    if (!best)
        return;
    snprintf(what, sizeof(what), "topic %s", best);
    preflight_say(
        p->report, PREFLIGHT_NOTE, "dlq.beside", what,
        "its name suggests that it has the dead letters of %s; if so, set dlq.topic: DLQ_TOPIC=%s",
        cfg->kafka.topic, best);
}

int watch_preflight_run(const struct config *cfg, const struct log *log,
                        struct preflight_report *report, struct err *e)
{
    struct preflight p = {
        .cfg = cfg, .report = report, .timeout_ms = (int)cfg->kafka.connect_timeout_ms};
    struct kafka_observer *observer = kafka_observer_open(cfg, log, e);
    struct err why;

    if (!observer)
        return -1;
    p.cluster = kafka_observer_port(observer);
    if (kafka_observer_reach(observer, p.timeout_ms, &why) < 0) {
        preflight_say(report, PREFLIGHT_WRONG, "connection", "Kafka", "%s", why.text);
    } else {
        check_group(&p);
        if (cfg->dlq.enabled)
            propose_letters(&p);
    }
    arena_release(&p.arena);
    kafka_observer_close(observer);
    return 0;
}
