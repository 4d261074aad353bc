#include "tracker/preflight/trace_preflight.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/shell_word.h"
#include "base/stop.h"
#include "tracker/format.h"
#include "kafka/onlooker/kafka_observer.h"
#include "tracker/preflight/path_check.h"
#include "record/letters/dialect.h"
#include "text/plural.h"

#define SAMPLE_MAX     100 /* the newest records of one partition */
#define REACH_TURN_MS  2000
#define READ_TURN_MS   100
#define SCHEMA_WAIT_MS 10000
#define NAME_SIZE      300

/* No such group exists. Kafka refuses the question unless the user may DESCRIBE all groups. */
#define ANY_GROUP "order-tracker-preflight"

struct preflight {
    const struct config *cfg;
    struct preflight_report *report;
    struct cluster cluster;
    int timeout_ms;
    struct format format;
    struct arena arena;
    struct trace_names letter_topics; /* that exist */
    struct trace_names groups;        /* that the settings or the copies name */
};

static void need_group(struct preflight *p, const char *name)
{
    if (name && *name && !trace_names_has(&p->groups, name) &&
        !trace_settings_ignores(&p->cfg->trace, name))
        trace_names_add(&p->groups, name, strlen(name));
}

/* ---- Topics ---- */

struct sample {
    const struct trace_topic *topic;
    struct order_format format;
    struct path_survey paths;
    int records; /* without null values */
    int fitting; /* of them, those with an id where the settings say */
    int lacking; /* and those with neither the id of an order nor that of a part */
};

static bool has_only_parts(const struct sample *s)
{
    return s->format.part_path && !s->format.is_key_the_id &&
           s->format.paths[ORDER_PATH_ID].count == 0;
}

static void take_record(struct preflight *p, struct sample *s, struct message *m)
{
    struct arena arena = {0};
    struct order_facts order;
    struct copy_facts copy;

    if (s->topic->role != TOPIC_ORDERS) {
        dialect_read(m, &arena, &copy);
        if (copy.topic && trace_settings_find(&p->cfg->trace, copy.topic))
            need_group(p, copy.group);
    } else if (m->value) {
        if (order_kind_has_schema(s->format.kind) && p->format.registry)
            schema_registry_await(p->format.registry, m, SCHEMA_WAIT_MS);
        s->format.message_type = s->topic->message_type;
        s->records++;
        s->fitting += s->format.read(&s->format, m, &arena, &order, NULL) == RECORD_REASON_NONE &&
                      (has_only_parts(s) ? order.part : order.id);
        s->lacking += order.is_decoded && !order.id && !order.part;
        path_survey_add(&s->paths, &s->format, m, &order, &arena);
    }
    arena_release(&arena);
}

/* Returns the range of the partition with the most records; its answer says if there is none. */
static struct cluster_range largest_range(struct preflight *p, const struct cluster_topic *topic)
{
    size_t count = (size_t)topic->partition_count;
    struct cluster_range *ranges = arena_alloc(&p->arena, count * sizeof(*ranges));
    struct cluster_range best = {0};

    for (size_t i = 0; i < count; i++)
        ranges[i] = (struct cluster_range){.topic = topic->name, .partition = (int32_t)i};
    p->cluster.read_ranges(p->cluster.self, ranges, count, p->timeout_ms);
    for (const struct cluster_range *r = ranges; r < ranges + count; r++)
        if (r->answer == CLUSTER_OK && (!best.topic || r->high - r->low > best.high - best.low))
            best = *r;
    return best;
}

/* Reads the newest records of the range. Returns how that ended. */
static enum cluster_read read_sample(struct preflight *p, const struct cluster_range *range,
                                     struct sample *s, struct err *why)
{
    const struct cluster *c = &p->cluster;
    int64_t deadline = clock_now_ms() + p->timeout_ms;
    enum cluster_read result = CLUSTER_READ_NOTHING;
    struct message m;

    c->start(c->self, range->topic, range->partition,
             range->high - range->low > SAMPLE_MAX ? range->high - SAMPLE_MAX : range->low);
    while (result == CLUSTER_READ_NOTHING && clock_now_ms() < deadline && stop_count() == 0) {
        result = c->read(c->self, &m, READ_TURN_MS, why);
        if (result == CLUSTER_READ_RECORD)
            take_record(p, s, &m);
        if (result == CLUSTER_READ_RECORD && m.offset + 1 < range->high)
            result = CLUSTER_READ_NOTHING;
    }
    c->stop(c->self, range->topic, range->partition);
    return result;
}

static void check_records(struct preflight *p, const struct sample *s, const char *what)
{
    enum preflight_state state = PREFLIGHT_OK;
    const char *advice = "";

    if (s->fitting * 10 < s->records) {
        state = PREFLIGHT_WRONG;
        advice = "; tracker --discover proposes settings that fit";
    } else if (s->lacking * 20 > s->records) { /* fewer may be broken records */
        state = PREFLIGHT_NOTE;
        advice = "; if the others have it elsewhere, list both places, as in "
                 "id_path: order.id, orderId";
    }
    if (s->records > 0)
        preflight_say(p->report, state, "orders.fit", what,
                      "%d of %d recent records have %s id where the settings say%s", s->fitting,
                      s->records, has_only_parts(s) ? "a part's" : "an order's", advice);
}

static void check_topic(struct preflight *p, const struct trace_topic *t)
{
    struct sample sample = {.topic = t, .format = order_format_of_topic(t)};
    struct cluster_topic found = {.name = t->name};
    enum cluster_read result = CLUSTER_READ_NOTHING;
    struct cluster_range range = {0};
    char what[NAME_SIZE];
    struct err why;

    snprintf(what, sizeof(what), "topic %s", t->name);
    need_group(p, t->service);
    p->cluster.find_topic(p->cluster.self, &found, p->timeout_ms);
    if (found.answer == CLUSTER_OK && t->role == TOPIC_DEAD_LETTER)
        trace_names_add(&p->letter_topics, t->name, strlen(t->name));
    if (found.answer == CLUSTER_OK)
        range = largest_range(p, &found);
    if (range.answer == CLUSTER_OK)
        result = read_sample(p, &range, &sample, &why);
    if (found.answer == CLUSTER_MISSING)
        preflight_say(p->report, PREFLIGHT_WRONG, "topic.exists", what,
                      "does not exist; correct its name in %s", t->origin);
    else if (found.answer == CLUSTER_DENIED || result == CLUSTER_READ_DENIED)
        preflight_say(p->report, PREFLIGHT_WRONG, "topic.read", what,
                      "no READ permission for this user; grant it with kafka-acls --add "
                      "--operation Read --topic %s",
                      t->name);
    else if (result == CLUSTER_READ_FAILED)
        preflight_say(p->report, PREFLIGHT_WRONG, "topic.read", what, "cannot be read: %s",
                      why.text);
    else if (result == CLUSTER_READ_NOTHING || result == CLUSTER_READ_MISSING)
        preflight_say(p->report, PREFLIGHT_UNKNOWN, "topic.read", what, "Kafka did not answer");
    else
        preflight_say(p->report, PREFLIGHT_OK, "topic.read", what, "can be read (%d partition%s)",
                      (int)found.partition_count, PLURAL_S(found.partition_count));
    if (result == CLUSTER_READ_DAMAGED)
        preflight_say(p->report, PREFLIGHT_NOTE, "topic.damaged", what,
                      "%s; see troubleshooting.md#damaged-batches", why.text);
    check_records(p, &sample, what);
    snprintf(what, sizeof(what), "trace.topics.%s", t->name);
    path_check_report(&sample.paths, &sample.format, t->paths, what, p->report);
    path_survey_release(&sample.paths);
}

/* ---- Groups ---- */

static struct cluster_group ask_group(struct preflight *p, const char *name)
{
    struct cluster_group group = {.name = name};

    p->cluster.read_commits(p->cluster.self, &p->arena, &group, 1, p->timeout_ms);
    return group;
}

static void check_group(struct preflight *p, const char *name)
{
    struct cluster_group group = ask_group(p, name);
    enum cluster_answer answer = group.commits_answer;
    LOCAL_STRBUF word = {0};
    char what[NAME_SIZE];

    shell_word_add(&word, name); /* it may come from the header of a record */
    snprintf(what, sizeof(what), "group %s", word.data);
    if (answer == CLUSTER_DENIED)
        preflight_say(p->report, PREFLIGHT_WRONG, "group.describe", what,
                      "no DESCRIBE permission for this user; grant it with kafka-acls --add "
                      "--operation Describe --group %s",
                      word.data);
    else if (answer == CLUSTER_OK && group.commit_count == 0)
        preflight_say(
            p->report, PREFLIGHT_NOTE, "group.describe", what,
            "has no commits; it is new, has expired, has another name, or is a share group");
    else if (answer == CLUSTER_OK)
        preflight_say(p->report, PREFLIGHT_OK, "group.describe", what, "its commits can be read");
    else if (answer == CLUSTER_MISSING)
        preflight_say(p->report, PREFLIGHT_NOTE, "group.describe", what,
                      "is not a consumer group; the progress of a share group cannot be read");
    else
        preflight_say(p->report, PREFLIGHT_UNKNOWN, "group.describe", what, "Kafka did not answer");
}

static bool is_service(const struct preflight *p, const struct cluster_group *g)
{
    for (size_t i = 0; i < g->commit_count; i++) {
        const struct trace_topic *t = trace_settings_find(&p->cfg->trace, g->commits[i].topic);

        if (t && t->role == TOPIC_ORDERS)
            return !trace_settings_ignores(&p->cfg->trace, g->name);
    }
    return false;
}

/* Kafka hides the groups that a user may not DESCRIBE, so most of them cannot be named. */
static void check_listed_groups(struct preflight *p)
{
    const struct cluster *c = &p->cluster;
    bool may_be_hidden = ask_group(p, ANY_GROUP).commits_answer == CLUSTER_DENIED;
    struct cluster_group *groups;
    size_t count, services = 0;
    bool is_too_old = false;
    enum preflight_state state;
    struct err why;

    if (c->list_groups(c->self, &p->arena, &groups, &count, p->timeout_ms, &why) < 0) {
        preflight_say(p->report, PREFLIGHT_UNKNOWN, "groups", "groups", "%s", why.text);
        return;
    }
    c->read_commits(c->self, &p->arena, groups, count, p->timeout_ms);
    for (size_t i = 0; i < count; i++) {
        services += is_service(p, &groups[i]);
        is_too_old |= groups[i].are_commits_named;
        if (is_service(p, &groups[i]) || groups[i].commits_answer == CLUSTER_DENIED)
            need_group(p, groups[i].name);
    }
    if (is_too_old)
        preflight_say(p->report, PREFLIGHT_NOTE, "groups", "groups",
                      "the broker is too old to list the commits of a group (Kafka before 2.4 "
                      "needs librdkafka 2.3 for that); so the trace asks for the commits on its "
                      "own topics, and on other topics up to a limit of %d partitions",
                      CLUSTER_NAMED_MAX);
    state = may_be_hidden || services == 0 ? PREFLIGHT_NOTE : PREFLIGHT_OK;
    if (may_be_hidden && services == 0 && p->cfg->trace.groups.count == 0)
        state = PREFLIGHT_WRONG;
    preflight_say(p->report, state, "groups", "groups",
                  "%zu visible, %zu of them with commits on a topic with orders%s", count, services,
                  may_be_hidden ? "; Kafka hides the groups without DESCRIBE permission for this "
                                  "user: grant it on the group of each service, or on all with "
                                  "kafka-acls --add --operation Describe --group '*'"
                                : "");
}

/* ---- All checks ---- */

static void check_cluster(struct preflight *p)
{
    const struct trace_settings *settings = &p->cfg->trace;

    if (!format_open_checked(&p->format, p->cfg, p->report))
        format_close(&p->format);
    for (size_t i = 0; i < settings->topic_count && stop_count() == 0; i++)
        check_topic(p, &settings->topics[i]);
    kafka_preflight_note_compacted(p->cfg, &p->letter_topics, p->report);
    for (size_t i = 0; i < settings->groups.count; i++)
        need_group(p, settings->groups.items[i]);
    if (stop_count() == 0)
        check_listed_groups(p);
    for (size_t i = 0; i < p->groups.count && stop_count() == 0; i++)
        check_group(p, p->groups.items[i]);
    if (stop_count() > 0)
        preflight_say(p->report, PREFLIGHT_WRONG, "connection", "Kafka",
                      "stopped before all was checked");
}

/* Does not wait for a Kafka that is known to be unavailable: the reason is the finding. */
static int reach(struct kafka_observer *observer, int timeout_ms, struct err *why)
{
    int64_t deadline = clock_now_ms() + timeout_ms;

    while (kafka_observer_reach(observer, REACH_TURN_MS, why) < 0) {
        if (stop_count() > 0)
            return err_set(why, ERR_RUNTIME, "stopped before it answered");
        if (kafka_observer_has_failed(observer) || clock_now_ms() >= deadline)
            return -1;
    }
    return 0;
}

int trace_preflight_run(const struct config *cfg, const struct log *log,
                        struct preflight_report *report, struct err *e)
{
    struct preflight p = {
        .cfg = cfg, .report = report, .timeout_ms = (int)cfg->kafka.connect_timeout_ms};
    struct kafka_observer *observer = kafka_observer_open(cfg, log, e);
    const char *id;
    struct err why;

    if (!observer)
        return -1;
    p.cluster = kafka_observer_port(observer);
    if (reach(observer, p.timeout_ms, &why) < 0) {
        preflight_say(report, PREFLIGHT_WRONG, "connection", "Kafka", "%s", why.text);
    } else {
        id = kafka_observer_cluster_id(observer);
        preflight_say(report, PREFLIGHT_OK, "connection", "Kafka", "%s answers, cluster %s",
                      cfg->kafka.broker, *id ? id : "without an id");
        check_cluster(&p);
    }
    format_close(&p.format);
    trace_names_release(&p.letter_topics);
    trace_names_release(&p.groups);
    arena_release(&p.arena);
    kafka_observer_close(observer);
    return 0;
}
