#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/stable_hash.h"
#include "base/stop.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/onlooker/cluster_questions.h"
#include "kafka/onlooker/commit_position.h"

/* Questions about consumer groups. librdkafka's admin calls for them do not recover from a broker's
 * outage, so a question that gets no answer is the last one of its client:
 *
 * - If a question times out while its coordinator is unavailable, librdkafka aborts the process
 *   when the coordinator is back (confluentinc/librdkafka#3663). So its timeout is never reached.
 * - It remembers a coordinator that has moved, and lists groups at brokers that are gone.
 * - If a coordinator is not ready, it looks again only when one of its connections changes. */

#define NEVER_MS    3600000 /* the longest timeout that librdkafka accepts */
#define GRACE_MS    2000    /* for librdkafka to report that the time is over */
#define LOST_MS     10000   /* without an answer, until a new client asks for the first time */
#define AT_ONCE_MAX 50      /* groups that are asked for at the same time */
#define HIDDEN_MS \
    30000 /* between two searches for hidden groups, since each describes all groups */

/* One kind of question about one group. */
struct question {
    void (*send)(rd_kafka_t *rk, const char *group, const struct question *question,
                 const rd_kafka_AdminOptions_t *options, rd_kafka_queue_t *answers);
    enum cluster_answer (*take)(rd_kafka_t *rk, rd_kafka_event_t *answer, struct arena *arena,
                                struct cluster_group *group);
    const rd_kafka_topic_partition_list_t *partitions; /* NULL: all */
};

static rd_kafka_AdminOptions_t *new_options(rd_kafka_t *rk, int timeout_ms, void *opaque)
{
    rd_kafka_AdminOptions_t *options = rd_kafka_AdminOptions_new(rk, RD_KAFKA_ADMIN_OP_ANY);
    char why[128];

    rd_kafka_AdminOptions_set_request_timeout(options, timeout_ms, why, sizeof(why));
    rd_kafka_AdminOptions_set_opaque(options, opaque);
    return options;
}

static enum cluster_answer answer_of(rd_kafka_resp_err_t err)
{
    switch (err) {
    case RD_KAFKA_RESP_ERR_NO_ERROR:
        return CLUSTER_OK;
    case RD_KAFKA_RESP_ERR_GROUP_ID_NOT_FOUND: /* as a consumer group: it may be a share group */
    case RD_KAFKA_RESP_ERR_INVALID_GROUP_ID:
    case RD_KAFKA_RESP_ERR__BAD_MSG: /* its members have a format of their own for assignments */
    case RD_KAFKA_RESP_ERR__UNDERFLOW:
        return CLUSTER_MISSING;
    default:
        return kafka_is_denied(err) ? CLUSTER_DENIED : CLUSTER_NO_ANSWER;
    }
}

static struct cluster_place place_of(const rd_kafka_topic_partition_t *p, int64_t offset,
                                     struct arena *arena)
{
    return (struct cluster_place){.topic = arena_strndup(arena, p->topic, strlen(p->topic)),
                                  .partition = p->partition,
                                  .offset = offset};
}

/* ---- The list ---- */

static bool is_listed(const struct cluster_group *groups, size_t count, const char *name)
{
    return count > 0 && bsearch(&(struct cluster_group){.name = name}, groups, count,
                                sizeof(*groups), kafka_compare_groups);
}

/* librdkafka's list leaves out the groups with group.protocol=streams. Its older call has their
 * names, and calls them dead, as it does all groups of Kafka 4's protocols. The workers of Kafka
 * Connect are left out too, but that call describes them, and they read no topic.
 *
 * Without a whole answer, the known groups stay. That is no failure of the list, because a server
 * that lacks the older call would otherwise never have a complete one. */
static void find_hidden_groups(struct cluster_questions *q, const struct cluster_group *listed,
                               size_t count, int timeout_ms)
{
    const struct rd_kafka_group_list *all = NULL;
    rd_kafka_resp_err_t err = rd_kafka_list_groups(q->client.rk, NULL, &all, timeout_ms);

    q->hidden_due_ms = clock_now_ms() + HIDDEN_MS;
    if (err && err != RD_KAFKA_RESP_ERR__PARTIAL)
        return;
    if (!err)
        trace_names_release(&q->hidden_groups);
    for (int i = 0; i < all->group_cnt; i++) {
        const struct rd_kafka_group_info *g = &all->groups[i];

        if (!g->group || !g->protocol_type) /* librdkafka could not parse the answer */
            continue;
        if (*g->protocol_type || is_listed(listed, count, g->group))
            continue;
        if (!trace_names_has(&q->hidden_groups, g->group))
            trace_names_add(&q->hidden_groups, g->group, strlen(g->group));
    }
    rd_kafka_group_list_destroy(all);
}

/* Their state stays unknown. */
static void add_hidden_groups(const struct trace_names *hidden, struct arena *arena,
                              struct cluster_group **groups, size_t *count)
{
    const struct cluster_group *listed = *groups;
    size_t listed_count = *count;

    if (hidden->count == 0)
        return;
    *groups = arena_alloc(arena, (listed_count + hidden->count) * sizeof(**groups));
    for (size_t i = 0; i < listed_count; i++)
        (*groups)[i] = listed[i];
    for (size_t i = 0; i < hidden->count; i++)
        if (!is_listed(listed, listed_count, hidden->items[i]))
            (*groups)[(*count)++] =
                (struct cluster_group){.name = arena_strdup(arena, hidden->items[i])};
    qsort(*groups, *count, sizeof(**groups), kafka_compare_groups);
}

int cluster_list_groups(void *self, struct arena *arena, struct cluster_group **groups,
                        size_t *count, int timeout_ms, struct err *e)
{
    struct cluster_questions *q = self;
    rd_kafka_AdminOptions_t *options = new_options(q->client.rk, timeout_ms, NULL);
    int rc =
        kafka_list_groups(q->client.rk, options, timeout_ms + GRACE_MS, arena, groups, count, e);

    rd_kafka_AdminOptions_destroy(options);
    if (rc != 0)
        cluster_questions_renew(q);
    else if (clock_now_ms() >= q->hidden_due_ms)
        find_hidden_groups(q, *groups, *count, timeout_ms);
    if (rc >= 0)
        add_hidden_groups(&q->hidden_groups, arena, groups, count);
    return rc;
}

/* ---- A question for each group ---- */

/* Keeps AT_ONCE_MAX questions in progress. Returns false after `timeout_ms` without an answer. */
static bool ask_each_once(struct cluster_questions *q, const struct question *question,
                          struct arena *arena, struct cluster_group *groups, size_t count,
                          int timeout_ms)
{
    rd_kafka_queue_t *answers = rd_kafka_queue_new(q->client.rk);
    size_t sent = 0, taken = 0, answered = 0;

    for (; taken < count; taken++) {
        rd_kafka_event_t *answer;

        for (; sent < count && sent - taken < AT_ONCE_MAX; sent++) {
            rd_kafka_AdminOptions_t *options = new_options(q->client.rk, NEVER_MS, &groups[sent]);

            question->send(q->client.rk, groups[sent].name, question, options, answers);
            rd_kafka_AdminOptions_destroy(options);
        }
        answer = rd_kafka_queue_poll(answers, timeout_ms);
        if (!answer)
            break;
        answered += question->take(q->client.rk, answer, arena, rd_kafka_event_opaque(answer)) !=
                    CLUSTER_NO_ANSWER;
        rd_kafka_event_destroy(answer);
    }
    rd_kafka_queue_destroy(answers);
    if (answered < count)
        cluster_questions_renew(q);
    return taken == count;
}

/* Gives up after `timeout_ms` without an answer. Each new client gets twice the time of the last
 * one, because the question may not be lost, but the broker slow. */
static void ask_each(struct cluster_questions *q, const struct question *question,
                     struct arena *arena, struct cluster_group *groups, size_t count,
                     int timeout_ms)
{
    for (int left_ms = timeout_ms, wait_ms = LOST_MS; left_ms > 0; wait_ms *= 2) {
        if (ask_each_once(q, question, arena, groups, count, MIN(left_ms, wait_ms)))
            return;
        if (stop_count() > 0)
            return;
        left_ms -= wait_ms;
    }
}

/* ---- Commits ---- */

static void ask_commits(rd_kafka_t *rk, const char *group, const struct question *question,
                        const rd_kafka_AdminOptions_t *options, rd_kafka_queue_t *answers)
{
    rd_kafka_ListConsumerGroupOffsets_t *all =
        rd_kafka_ListConsumerGroupOffsets_new(group, question->partitions);

    rd_kafka_ListConsumerGroupOffsets(rk, &all, 1, options, answers);
    rd_kafka_ListConsumerGroupOffsets_destroy(all);
}

/* A trace has only records that wait, are retrying, or were taken. A pending one waits. */
static struct cluster_place commit_of(rd_kafka_t *rk, const rd_kafka_topic_partition_t *p,
                                      struct arena *arena)
{
    struct cluster_place commit = place_of(p, p->offset, arena);
    LOCAL_STRBUF word = {0};
    struct commit_text text;

    commit_position_read(rk, p, &text);
    commit.is_simulated = strcmp(text.processor, CHECKPOINT_SIMULATE) == 0;
    commit_text_end_at_pending(&text, &word);
    if (text.deferred) {
        commit.deferred = arena_strndup(arena, text.deferred, text.deferred_len);
        commit.next = text.next;
    }
    return commit;
}

static enum cluster_answer take_commits(rd_kafka_t *rk, rd_kafka_event_t *answer,
                                        struct arena *arena, struct cluster_group *group)
{
    const rd_kafka_topic_partition_list_t *list;
    const rd_kafka_group_result_t **results;
    struct cluster_place *commits;
    size_t count = 0;

    group->commit_count = 0;
    group->commits_answer = answer_of(rd_kafka_event_error(answer));
    if (group->commits_answer != CLUSTER_OK)
        return group->commits_answer;
    results = rd_kafka_ListConsumerGroupOffsets_result_groups(
        rd_kafka_event_ListConsumerGroupOffsets_result(answer), &count);
    group->commits_answer =
        count == 1 ? answer_of(rd_kafka_error_code(rd_kafka_group_result_error(results[0])))
                   : CLUSTER_NO_ANSWER;
    list =
        group->commits_answer == CLUSTER_OK ? rd_kafka_group_result_partitions(results[0]) : NULL;
    if (!list)
        return group->commits_answer;
    group->commits = commits = arena_alloc(arena, (size_t)list->cnt * sizeof(*commits));
    for (const rd_kafka_topic_partition_t *p = list->elems; p < list->elems + list->cnt; p++)
        if (!p->err && p->offset >= 0)
            commits[group->commit_count++] = commit_of(rk, p, arena);
    return group->commits_answer;
}

/* Adds the partitions of the topics that the settings name, or as many of the others as fit. */
static void name_partitions(const struct cluster_questions *q, bool of_settings,
                            rd_kafka_topic_partition_list_t *list)
{
    for (int i = 0; i < q->metadata->topic_cnt; i++) {
        const struct rd_kafka_metadata_topic *t = &q->metadata->topics[i];
        bool is_set = trace_settings_find(&q->cfg->trace, t->topic) != NULL;
        bool fits = list->cnt + t->partition_cnt <= CLUSTER_NAMED_MAX;

        if (t->partition_cnt > 0 && (of_settings ? is_set : !is_set && fits))
            rd_kafka_topic_partition_list_add_range(list, t->topic, 0, t->partition_cnt - 1);
    }
}

/* With a broker before Kafka 2.4, librdkafka before 2.3 asks for the commits of no topic instead of
 * all. It does not tell the broker's version, so an answer without any commit is checked. */
static void read_named_commits(struct cluster_questions *q, struct arena *arena,
                               struct cluster_group *groups, size_t count, int timeout_ms)
{
    LOCAL_LIST *partitions = rd_kafka_topic_partition_list_new(0);
    const struct question question = {ask_commits, take_commits, partitions};
    struct cluster_group *again = arena_alloc(arena, count * sizeof(*again));
    struct cluster_topic *topics;
    size_t topic_count, asked = 0;

    for (size_t i = 0; i < count; i++)
        if (groups[i].commits_answer == CLUSTER_OK)
            again[asked++] = groups[i];
    if (asked == 0 || (!q->metadata &&
                       cluster_list_topics(q, arena, &topics, &topic_count, timeout_ms, NULL) < 0))
        return;
    name_partitions(q, true, partitions);
    name_partitions(q, false, partitions);
    if (partitions->cnt > 0)
        ask_each(q, &question, arena, again, asked, timeout_ms);
    for (size_t i = 0; i < count; i++) {
        if (groups[i].commits_answer != CLUSTER_OK)
            continue;
        groups[i] = *again++;
        groups[i].are_commits_named = groups[i].commit_count > 0;
    }
}

void cluster_read_commits(void *self, struct arena *arena, struct cluster_group *groups,
                          size_t count, int timeout_ms)
{
    static const struct question question = {ask_commits, take_commits, NULL};
    struct cluster_questions *q = self;
    bool have_all_answered = count > 0;

    for (size_t i = 0; i < count; i++) {
        groups[i].commits_answer = CLUSTER_NO_ANSWER;
        groups[i].commit_count = 0;
        groups[i].are_commits_named = false;
    }
    ask_each(q, &question, arena, groups, count, timeout_ms);
    for (size_t i = 0; i < count; i++) {
        q->lists_commits |= groups[i].commit_count > 0;
        have_all_answered &= groups[i].commits_answer != CLUSTER_NO_ANSWER;
    }
    if (!q->lists_commits && have_all_answered)
        read_named_commits(q, arena, groups, count, timeout_ms);
}

/* ---- Members ---- */

static void ask_members(rd_kafka_t *rk, const char *group, const struct question *,
                        const rd_kafka_AdminOptions_t *options, rd_kafka_queue_t *answers)
{
    rd_kafka_DescribeConsumerGroups(rk, &group, 1, options, answers);
}

/* Returns the partitions of a member, or NULL during a rebalance. */
static const rd_kafka_topic_partition_list_t *assignment_of(
    const rd_kafka_ConsumerGroupDescription_t *d, size_t member)
{
    return rd_kafka_MemberAssignment_partitions(
        rd_kafka_MemberDescription_assignment(rd_kafka_ConsumerGroupDescription_member(d, member)));
}

static void take_assignments(const rd_kafka_ConsumerGroupDescription_t *d, struct arena *arena,
                             struct cluster_group *group)
{
    size_t members = rd_kafka_ConsumerGroupDescription_member_count(d);
    struct cluster_place *assigned;
    uint64_t *assigned_to;
    size_t total = 0;

    for (size_t i = 0; i < members; i++)
        total += assignment_of(d, i) ? (size_t)assignment_of(d, i)->cnt : 0;
    group->member_count = (int32_t)members;
    group->assigned = assigned = arena_alloc(arena, total * sizeof(*assigned));
    group->assigned_to = assigned_to = arena_alloc(arena, total * sizeof(*assigned_to));
    for (size_t i = 0; i < members; i++) {
        const rd_kafka_topic_partition_list_t *list = assignment_of(d, i);
        const char *id =
            rd_kafka_MemberDescription_consumer_id(rd_kafka_ConsumerGroupDescription_member(d, i));

        for (int k = 0; list && k < list->cnt; k++) {
            assigned_to[group->assigned_count] = id ? stable_hash(0, id, strlen(id)) : 0;
            assigned[group->assigned_count++] = place_of(&list->elems[k], -1, arena);
        }
    }
}

/* With CLUSTER_OK, `*out` is borrowed from `answer`. */
static enum cluster_answer read_description(rd_kafka_event_t *answer,
                                            const rd_kafka_ConsumerGroupDescription_t **out)
{
    enum cluster_answer result = answer_of(rd_kafka_event_error(answer));
    const rd_kafka_ConsumerGroupDescription_t **described;
    size_t count = 0;

    if (result != CLUSTER_OK)
        return result;
    described = rd_kafka_DescribeConsumerGroups_result_groups(
        rd_kafka_event_DescribeConsumerGroups_result(answer), &count);
    if (count != 1)
        return CLUSTER_NO_ANSWER;
    *out = described[0];
    return answer_of(rd_kafka_error_code(rd_kafka_ConsumerGroupDescription_error(*out)));
}

static enum cluster_answer take_members(rd_kafka_t *, rd_kafka_event_t *answer, struct arena *arena,
                                        struct cluster_group *group)
{
    const rd_kafka_ConsumerGroupDescription_t *description = NULL;

    group->assigned_count = 0;
    group->members_answer = read_description(answer, &description);
    if (group->members_answer == CLUSTER_OK)
        take_assignments(description, arena, group);
    return group->members_answer;
}

void cluster_read_members(void *self, struct arena *arena, struct cluster_group *groups,
                          size_t count, int timeout_ms)
{
    static const struct question question = {ask_members, take_members, NULL};
    struct cluster_questions *q = self;

    for (size_t i = 0; i < count; i++) {
        groups[i].members_answer = CLUSTER_NO_ANSWER;
        groups[i].member_count = 0;
        groups[i].assigned_count = 0;
    }
    ask_each(q, &question, arena, groups, count, timeout_ms);
}

enum cluster_answer cluster_describe_group(
    struct cluster_questions *q, const char *name, int timeout_ms,
    void (*take)(void *ctx, const rd_kafka_ConsumerGroupDescription_t *description), void *ctx)
{
    rd_kafka_AdminOptions_t *options = new_options(q->client.rk, NEVER_MS, NULL);
    rd_kafka_queue_t *answers = rd_kafka_queue_new(q->client.rk);
    const rd_kafka_ConsumerGroupDescription_t *description = NULL;
    enum cluster_answer result = CLUSTER_NO_ANSWER;
    rd_kafka_event_t *answer;

    rd_kafka_DescribeConsumerGroups(q->client.rk, &name, 1, options, answers);
    answer = rd_kafka_queue_poll(answers, timeout_ms);
    if (answer)
        result = read_description(answer, &description);
    if (result == CLUSTER_OK)
        take(ctx, description);
    rd_kafka_event_destroy(answer);
    rd_kafka_queue_destroy(answers);
    rd_kafka_AdminOptions_destroy(options);
    if (result == CLUSTER_NO_ANSWER)
        cluster_questions_renew(q);
    return result;
}
