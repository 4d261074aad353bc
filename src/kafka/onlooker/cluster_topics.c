#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_login.h"
#include "kafka/onlooker/cluster_questions.h"

/* The client that asks, and its questions about topics and their offsets. */

#define NO_LEADER    (-1)
#define QUESTION_MAX 2000 /* partitions; librdkafka's time grows with the square of their number */

static const struct kafka_property role[] = {
    {.name = "allow.auto.create.topics", .value = "false", .is_own = true},
    /* Groups may commit up to the high watermark, which read_committed would hide. */
    {.name = "isolation.level", .value = "read_uncommitted", .is_own = true},
    {.name = "statistics.interval.ms", .value = "0", .is_own = true},
    {.name = "group.id", .value = "order-tracker-unused", .is_own = true}, /* see new_client */
    {.name = "group.instance.id", .value = "", .is_own = true},
    {.name = "enable.auto.commit", .value = "false", .is_own = true},
    KAFKA_WITHOUT_POLL_LIMIT,
    {0},
};

/* A client without a group crashes when a broker answers a question for commits with "not the
 * coordinator": librdkafka passes that on to the client's own group. So it gets a group, which is
 * closed at once. Kafka then needs no permission for it, and has nothing to store. */
static rd_kafka_t *new_client(void *self, struct err *e)
{
    const struct cluster_questions *q = self;
    rd_kafka_t *rk = kafka_helper_new(kafka_conf_new(q->cfg, role, e), e);

    if (rk)
        rd_kafka_consumer_close(rk);
    return rk;
}

static void release_client(void *self)
{
    cluster_questions_forget_metadata(self);
}

int cluster_questions_open(struct cluster_questions *q, const struct config *cfg, struct err *e)
{
    *q = (struct cluster_questions){.cfg = cfg};
    q->client =
        (struct side_client){.cfg = cfg, .open = new_client, .release = release_client, .owner = q};
    return side_client_replace(&q->client, clock_now_ms(), e);
}

void cluster_questions_forget_metadata(struct cluster_questions *q)
{
    if (q->metadata)
        rd_kafka_metadata_destroy(q->metadata);
    q->metadata = NULL;
}

void cluster_questions_renew(struct cluster_questions *q)
{
    /* A certificate may be missing for a moment. The next failure tries again. */
    side_client_replace(&q->client, clock_now_ms(), NULL);
}

void cluster_questions_release(struct cluster_questions *q)
{
    cluster_questions_forget_metadata(q);
    trace_names_release(&q->hidden_groups);
}

void cluster_questions_close(struct cluster_questions *q)
{
    cluster_questions_release(q);
    side_client_close(&q->client);
}

static void maintain_client(struct cluster_questions *q)
{
    side_client_maintain(&q->client, clock_now_ms(), NULL);
    rd_kafka_poll(q->client.rk, 0); /* drops the errors, which the reading client logs */
    kafka_renew_login(q->client.rk, q->cfg);
}

static rd_kafka_resp_err_t ask_metadata(struct cluster_questions *q, bool wants_topics,
                                        int timeout_ms)
{
    rd_kafka_resp_err_t err;

    cluster_questions_forget_metadata(q);
    maintain_client(q);
    err = rd_kafka_metadata(q->client.rk, wants_topics, NULL, &q->metadata, timeout_ms);
    if (err ||
        !wants_topics) /* any broker lists the topics, but their leaders have to answer, too */
        side_client_note(&q->client, !err);
    return err;
}

bool cluster_questions_reach(struct cluster_questions *q, int timeout_ms)
{
    if (q->metadata)
        maintain_client(q); /* a new client has no metadata */
    return q->metadata || !ask_metadata(q, false, timeout_ms);
}

/* ---- Topics ---- */

static enum cluster_answer answer_of(rd_kafka_resp_err_t err)
{
    if (!err)
        return CLUSTER_OK;
    if (kafka_is_denied(err))
        return CLUSTER_DENIED;
    return err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART ? CLUSTER_MISSING : CLUSTER_NO_ANSWER;
}

static int compare_topics(const void *a, const void *b)
{
    return strcmp(((const struct cluster_topic *)a)->name, ((const struct cluster_topic *)b)->name);
}

int cluster_list_topics(void *self, struct arena *arena, struct cluster_topic **topics,
                        size_t *count, int timeout_ms, struct err *e)
{
    struct cluster_questions *q = self;
    rd_kafka_resp_err_t err = ask_metadata(q, true, timeout_ms);

    if (err)
        return err_set(e, ERR_RUNTIME, "Kafka did not list its topics: %s", rd_kafka_err2str(err));
    *count = (size_t)q->metadata->topic_cnt;
    *topics = arena_alloc(arena, *count * sizeof(**topics));
    for (size_t i = 0; i < *count; i++) {
        const struct rd_kafka_metadata_topic *t = &q->metadata->topics[i];

        (*topics)[i] = (struct cluster_topic){arena_strndup(arena, t->topic, strlen(t->topic)),
                                              answer_of(t->err), t->partition_cnt};
    }
    qsort(*topics, *count, sizeof(**topics), compare_topics);
    return 0;
}

void cluster_find_topic(void *self, struct cluster_topic *topic, int timeout_ms)
{
    const struct cluster_questions *q = self;
    int count = 0;

    topic->answer = answer_of(kafka_ask_topic(q->client.rk, topic->name, timeout_ms, &count, NULL));
    topic->partition_count = count;
}

/* ---- Offsets ---- */

/* Returns the broker that leads the partition, or NO_LEADER. Sets the answer if there is no such
 * partition. `*known` remembers the topic for the next call, which mostly has the same one. */
static int32_t find_leader(const struct rd_kafka_metadata *md, struct cluster_range *range,
                           const struct rd_kafka_metadata_topic **known)
{
    if (*known && strcmp((*known)->topic, range->topic) != 0)
        *known = NULL;
    for (int i = 0; !*known && i < md->topic_cnt; i++)
        if (strcmp(md->topics[i].topic, range->topic) == 0)
            *known = &md->topics[i];
    if (*known && (*known)->err)
        return NO_LEADER;
    for (int i = 0; *known && i < (*known)->partition_cnt; i++)
        if ((*known)->partitions[i].id == range->partition)
            return (*known)->partitions[i].leader;
    range->answer = CLUSTER_MISSING;
    return NO_LEADER;
}

/* Partitions that are asked for in one question. */
struct range_batch {
    struct cluster_range **ranges;
    size_t count;
};

static rd_kafka_resp_err_t ask_offsets(rd_kafka_t *rk, struct range_batch q, int timeout_ms)
{
    LOCAL_LIST *lows = rd_kafka_topic_partition_list_new((int)q.count), *highs = NULL;
    rd_kafka_resp_err_t err;

    for (size_t i = 0; i < q.count; i++)
        rd_kafka_topic_partition_list_add(lows, q.ranges[i]->topic, q.ranges[i]->partition)
            ->opaque = q.ranges[i];
    highs = rd_kafka_topic_partition_list_copy(lows);
    err = kafka_find_offsets(rk, lows, RD_KAFKA_OFFSET_BEGINNING, timeout_ms);
    if (!err)
        err = kafka_find_offsets(rk, highs, RD_KAFKA_OFFSET_END, timeout_ms);
    for (int i = 0; !err && i < lows->cnt; i++) {
        struct cluster_range *range = lows->elems[i].opaque;

        if (lows->elems[i].offset < 0 || highs->elems[i].offset < lows->elems[i].offset)
            continue;
        range->answer = CLUSTER_OK;
        range->low = lows->elems[i].offset;
        range->high = highs->elems[i].offset;
    }
    return err;
}

/* librdkafka's own errors are negative: the broker has not answered. */
static bool is_about_partition(rd_kafka_resp_err_t err)
{
    return err > 0 || err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
}

/* librdkafka fails a whole question if one of its partitions has an error, and does not say which.
 * So such a question is asked again in two halves, the largest first, as long as there is time. */
static void ask_in_parts(rd_kafka_t *rk, struct range_batch all, int timeout_ms)
{
    struct range_batch *queue = mem_alloc_array(2 * all.count, sizeof(*queue));
    int64_t deadline = INT64_MAX;
    size_t queued = 0, first_parts;

    for (size_t at = 0; at < all.count; at += QUESTION_MAX)
        queue[queued++] = (struct range_batch){all.ranges + at, MIN(all.count - at, QUESTION_MAX)};
    first_parts = queued;
    for (size_t i = 0; i < queued && (i < first_parts || clock_now_ms() < deadline); i++) {
        struct range_batch q = queue[i];
        rd_kafka_resp_err_t err = ask_offsets(rk, q, timeout_ms);

        if (err && !is_about_partition(err))
            break;
        if (i < first_parts)
            deadline = clock_now_ms() + timeout_ms;
        if (!err || q.count == 1)
            continue;
        queue[queued++] = (struct range_batch){q.ranges, q.count / 2};
        queue[queued++] = (struct range_batch){q.ranges + q.count / 2, q.count - q.count / 2};
    }
    free(queue);
}

/* Asks for the ranges that have the same leader as the first, and takes them out of `leaders`.
 * librdkafka fails a whole question if one broker is silent, so each broker gets its own. */
static void ask_leader(rd_kafka_t *rk, struct cluster_range *ranges, int32_t *leaders, size_t count,
                       int timeout_ms)
{
    struct range_batch all = {mem_alloc_array(count, sizeof(struct cluster_range *)), 0};
    int32_t leader = leaders[0];

    for (size_t i = 0; i < count; i++) {
        if (leaders[i] != leader)
            continue;
        all.ranges[all.count++] = &ranges[i];
        leaders[i] = NO_LEADER;
    }
    ask_in_parts(rk, all, timeout_ms);
    free((void *)all.ranges);
}

void cluster_read_ranges(void *self, struct cluster_range *ranges, size_t count, int timeout_ms)
{
    struct cluster_questions *q = self;
    const struct rd_kafka_metadata_topic *known = NULL;
    bool has_all_answers = true;
    int32_t *leaders;

    for (size_t i = 0; i < count; i++) {
        ranges[i].answer = CLUSTER_NO_ANSWER;
        ranges[i].low = ranges[i].high = -1;
    }
    maintain_client(q);
    if (count == 0 || (!q->metadata && ask_metadata(q, true, timeout_ms)))
        return;
    leaders = mem_alloc_array(count, sizeof(*leaders));
    for (size_t i = 0; i < count; i++)
        leaders[i] = find_leader(q->metadata, &ranges[i], &known);
    for (size_t i = 0; i < count; i++)
        if (leaders[i] != NO_LEADER)
            ask_leader(q->client.rk, ranges + i, leaders + i, count - i, timeout_ms);
    free(leaders);
    for (size_t i = 0; i < count; i++) {
        has_all_answers &= ranges[i].answer != CLUSTER_NO_ANSWER;
        if (ranges[i].answer != CLUSTER_OK)
            cluster_questions_forget_metadata(q); /* it may be out of date */
    }
    side_client_note(&q->client, has_all_answers);
}
