#include "kafka/client/offset_query.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/mem.h"
#include "kafka/client/kafka_ask.h"
#include "record/commits/commit_text.h"

#define ASK_MS    5000   /* for several requests: a slow connection needs the round trips */
#define LEADER_MS 2000   /* for one broker alone */
#define PAUSE_MS  500    /* before the next query after an error or a check */
#define BEGIN_MS  600000 /* a group has begun after that */

/* Timestamps come from the producers. Those that have waited for a broker may then send records
 * that are a little older than the last ones that it had. */
#define CLOCKS_MS 1000

/* What is checked of a partition. */
struct offset_check {
    int64_t newer_than; /* a timestamp, -1: none */
    bool has_first;     /* its first record was read; the one at check_at comes next */
    bool is_over;
};

struct offset_query {
    rd_kafka_t *rk;
    struct offset_probe *probe;
    char *topic; /* a copy: a query may outlive its caller */
    const char *group;
    int wake_fd;
    struct async_call *call; /* NULL: no request in progress */
    int64_t checked_ms;      /* since when records are read after it, 0: they are not */
    bool is_dropped;         /* by offset_query_drop */
    int64_t not_before_ms;   /* when the next query may begin */
    /* Used by the call until it returns. */
    rd_kafka_topic_partition_list_t *list; /* sorted; NULL: all partitions */
    rd_kafka_topic_partition_list_t *led;  /* those in `list` that have a leader */
    int partition_count;                   /* of the topic */
    struct assigned_partition *found;      /* one for each in `list` */
    struct offset_check *checks;           /* likewise */
    rd_kafka_resp_err_t why_unknown;       /* of those that are not in `led` */
    bool has_checks;
    bool has_all_newer; /* what is newer was found out */
    struct offset_answer answer;
    char others[KAFKA_MEMBERS_SIZE];          /* of `answer` */
    const struct rd_kafka_group_list *groups; /* likewise */
    char *member_id;                          /* likewise */
};

/* ---- the query: in the async call ---- */

/* Returns what was found about a partition, or NULL if it is not in `list`. */
static struct assigned_partition *find(const struct offset_query *q,
                                       const rd_kafka_topic_partition_t *p)
{
    return bsearch(&p->partition, q->found, (size_t)q->list->cnt, sizeof(*q->found),
                   kafka_compare_partition);
}

/* Invariant 8 of docs/reference/internals.md: a partition without a leader would delay the answer
 * for all. */
static rd_kafka_resp_err_t query_leaders(struct offset_query *q, int64_t deadline)
{
    rd_kafka_resp_err_t err =
        kafka_ask_topic(q->rk, q->topic, kafka_left_ms(deadline), &q->partition_count, &q->led);

    if (err)
        return err;
    if (!q->list)
        q->list = kafka_all_partitions(q->topic, q->partition_count);
    q->found = mem_alloc_array((size_t)q->list->cnt, sizeof(*q->found));
    for (int i = 0; i < q->list->cnt; i++)
        q->found[i] = (struct assigned_partition){.partition = q->list->elems[i].partition,
                                                  .committed = -1,
                                                  .low = -1,
                                                  .high = -1,
                                                  .readable_end = -1,
                                                  .first = {.offset = -1},
                                                  .at = {.offset = -1},
                                                  .newer = -1,
                                                  .added = -1,
                                                  .initial = -1,
                                                  .check_at = q->list->elems[i].offset};
    for (int i = q->led->cnt - 1; i >= 0; i--)
        if (!find(q, &q->led->elems[i]))
            rd_kafka_topic_partition_list_del_by_idx(q->led, i);
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t query_commits(struct offset_query *q, int64_t deadline)
{
    rd_kafka_resp_err_t err = kafka_read_commits(q->rk, q->list, kafka_left_ms(deadline));

    for (int i = 0; i < q->list->cnt && !err; i++)
        q->found[i].committed = q->list->elems[i].offset;
    return err;
}

/* Notes both ends of the partitions in `list`. */
static rd_kafka_resp_err_t query_ends(struct offset_query *q, rd_kafka_topic_partition_list_t *list,
                                      int64_t deadline)
{
    LOCAL_LIST *first = rd_kafka_topic_partition_list_copy(list);
    rd_kafka_resp_err_t err =
        kafka_find_offsets(q->rk, first, RD_KAFKA_OFFSET_BEGINNING, kafka_left_ms(deadline));

    if (!err)
        err = kafka_find_offsets(q->rk, list, RD_KAFKA_OFFSET_END, kafka_left_ms(deadline));
    for (int i = 0; i < list->cnt && !err; i++) {
        struct assigned_partition *a = find(q, &list->elems[i]);

        a->low = first->elems[i].offset;
        a->high = a->readable_end = list->elems[i].offset;
    }
    return err;
}

/* One leader without an answer fails the request to all: perhaps only this host cannot reach it.
 * Asks each alone, and keeps the partitions of those that answer. */
static void ask_each_leader(struct offset_query *q)
{
    LOCAL_LIST *all = q->led;

    q->led = rd_kafka_topic_partition_list_new(all->cnt);
    while (all->cnt > 0) {
        LOCAL_LIST *its = rd_kafka_topic_partition_list_copy(all);
        const void *leader = all->elems[0].opaque;

        for (int i = all->cnt - 1; i >= 0; i--)
            rd_kafka_topic_partition_list_del_by_idx(all->elems[i].opaque == leader ? all : its, i);
        if (!query_ends(q, its, clock_now_ms() + LEADER_MS))
            for (int i = 0; i < its->cnt; i++)
                rd_kafka_topic_partition_list_add(q->led, q->topic, its->elems[i].partition);
    }
}

/* ---- the query: partitions that were added ---- */

enum commit_author offset_query_read(const rd_kafka_topic_partition_t *commit,
                                     const struct commit_text *here, struct commit_text *text)
{
    char *bytes = mem_strndup(commit->metadata_size ? commit->metadata : "", commit->metadata_size);
    enum commit_author author = commit_text_read(text, bytes, here);

    if (text->deferred)
        text->deferred = (const char *)commit->metadata + (text->deferred - bytes);
    free(bytes);
    return author;
}

/* Finds out when the group began to commit offsets of the topic, in milliseconds since 1970: 0 if
 * that is not known, INT64_MAX if it has not. */
static rd_kafka_resp_err_t query_begin(struct offset_query *q, int64_t deadline, int64_t *began_ms)
{
    LOCAL_LIST *all = kafka_all_partitions(q->topic, q->partition_count);
    rd_kafka_resp_err_t err = kafka_read_commits(q->rk, all, kafka_left_ms(deadline));

    *began_ms = INT64_MAX;
    for (int i = 0; i < all->cnt && !err; i++) {
        const struct commit_text here = {.offset = all->elems[i].offset};
        struct commit_text text;

        if (here.offset < 0)
            continue;
        offset_query_read(&all->elems[i], &here, &text);
        *began_ms = MIN(*began_ms, run_began_ms(text.run));
    }
    return err;
}

/* The search by time has failed for this partition. A start at its first offset would process the
 * old orders that `latest` skips, and a start at its end would skip new ones. So the partition
 * waits like one without a leader. */
static void leave_unknown(struct offset_query *q, const rd_kafka_topic_partition_t *p)
{
    struct assigned_partition *a = find(q, p);

    a->low = a->high = a->readable_end = -1;
    rd_kafka_topic_partition_list_del(q->led, p->topic, p->partition);
    q->why_unknown = p->err;
}

/* While a group begins, some partitions have no commit yet. Later such a partition is a new one:
 * all its records count, however old their timestamps are. */
static rd_kafka_resp_err_t query_added(struct offset_query *q, int64_t deadline)
{
    LOCAL_LIST *list = rd_kafka_topic_partition_list_new(1);
    int64_t began_ms = INT64_MAX;
    rd_kafka_resp_err_t err = RD_KAFKA_RESP_ERR_NO_ERROR;
    bool is_beginning;

    for (int i = 0; i < q->led->cnt; i++)
        if (find(q, &q->led->elems[i])->committed < 0)
            rd_kafka_topic_partition_list_add(list, q->topic, q->led->elems[i].partition);
    if (list->cnt > 0)
        err = query_begin(q, deadline, &began_ms);
    if (err || began_ms == INT64_MAX)
        return err;
    is_beginning = clock_wall_ms(clock_system()) - began_ms < BEGIN_MS;
    for (int i = 0; i < list->cnt; i++)
        list->elems[i].offset = is_beginning ? began_ms - CLOCKS_MS : RD_KAFKA_OFFSET_BEGINNING;
    err = kafka_search_times(q->rk, list, kafka_left_ms(deadline));
    for (int i = 0; i < list->cnt && !err; i++) {
        const rd_kafka_topic_partition_t *p = &list->elems[i];
        struct assigned_partition *a = find(q, p);

        if (p->err)
            leave_unknown(q, p);
        else
            a->added = p->offset >= 0 ? p->offset : a->readable_end;
    }
    return err;
}

/* ---- the query: checks ---- */

static bool is_to_be_checked(const struct assigned_partition *a)
{
    return a->high >= 0 && a->check_at >= 0;
}

/* Returns the first record of each partition whose timestamp is at least that of the last journaled
 * one plus `more_ms`. Partitions without an answer are not in the list. */
static rd_kafka_topic_partition_list_t *query_since(struct offset_query *q, int more_ms,
                                                    int64_t deadline, bool *has_failed)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_resp_err_t err;

    for (int i = 0; i < q->list->cnt; i++)
        if (is_to_be_checked(&q->found[i]) && q->checks[i].newer_than >= CLOCKS_MS)
            rd_kafka_topic_partition_list_add(list, q->topic, q->found[i].partition)->offset =
                q->checks[i].newer_than + more_ms;
    /* Where a search is impossible, any record may be newer, so a new log is read whole. */
    err = kafka_search_times_or_first(q->rk, list, kafka_left_ms(deadline));
    if (err)
        *has_failed = true;
    for (int i = list->cnt - 1; i >= 0; i--)
        if (err || list->elems[i].offset < 0)
            rd_kafka_topic_partition_list_del_by_idx(list, i);
    return list;
}

/* Returns false if it failed: then no newer record is known, though there may be some. */
static bool query_newer(struct offset_query *q, int64_t deadline)
{
    bool has_failed = false;
    LOCAL_LIST *since = query_since(q, -CLOCKS_MS, deadline, &has_failed);
    LOCAL_LIST *newer = query_since(q, 1, deadline, &has_failed);

    for (int i = 0; i < since->cnt; i++)
        find(q, &since->elems[i])->newer = since->elems[i].offset;
    for (int i = 0; i < newer->cnt; i++)
        find(q, &newer->elems[i])->has_newer = true;
    return !has_failed;
}

static rd_kafka_resp_err_t query_all(struct offset_query *q)
{
    int64_t deadline = clock_now_ms() + ASK_MS;
    rd_kafka_resp_err_t err = query_leaders(q, deadline);

    if (!err)
        err = query_commits(q, deadline);
    if (err || q->led->cnt == 0)
        return err;
    err = query_ends(q, q->led, deadline);
    if (err)
        ask_each_leader(q);
    if (q->led->cnt > 0 && q->group) /* a census chooses no start */
        return RD_KAFKA_RESP_ERR_NO_ERROR;
    if (q->led->cnt > 0) /* with new time: a silent leader has used up the first */
        err = query_added(q, clock_now_ms() + ASK_MS);
    if (!err && q->has_checks)
        q->has_all_newer = query_newer(q, clock_now_ms() + ASK_MS);
    return err;
}

/* The other members count as unknown if this one is not listed either, for instance because the
 * coordinator does not answer. */
static void query_members(struct offset_query *q)
{
    q->answer.member_id = q->member_id = rd_kafka_memberid(q->rk);
    q->groups = kafka_ask_group(q->rk, q->group, LEADER_MS);
    if (!q->groups || q->groups->group_cnt == 0)
        return;
    q->answer.group = q->groups->groups;
    if (q->member_id && kafka_name_members(q->groups, q->member_id, q->others))
        q->answer.others = q->others;
}

static void ask_offsets(void *self)
{
    struct offset_query *q = self;
    rd_kafka_resp_err_t err = query_all(q);

    q->answer = (struct offset_answer){.err = err, .partitions = q->found, .committed = q->list};
    if (q->group && !err)
        query_members(q);
    if (!q->found)
        return;
    q->answer.topic_partitions = q->partition_count;
    q->answer.count = (size_t)q->list->cnt;
    q->answer.unknown_count = (size_t)(q->list->cnt - (err ? 0 : q->led->cnt));
    if (q->answer.unknown_count && !err)
        q->answer.err = q->why_unknown;
}

/* ---- the query: for its owner ---- */

/* Reads the records by which a partition is checked. Returns false while there is no answer. After
 * some time without one it stays unchecked, and the flow asks for the check again. */
static bool serve_check(const struct offset_query *q, struct assigned_partition *a,
                        struct offset_check *c)
{
    while (is_to_be_checked(a) && !c->is_over) {
        int64_t at = c->has_first && a->check_at > a->low ? a->check_at : a->low;
        struct probe_answer answer = offset_probe_ask(q->probe, a->partition, at, q->checked_ms);

        if (answer.result == PROBE_OPEN)
            return false;
        if (answer.result == PROBE_RECORD)
            *(c->has_first ? &a->at : &a->first) = answer.found;
        a->high = MAX(a->high, answer.high);
        c->is_over = c->has_first || answer.result == PROBE_NO_ANSWER;
        a->is_checked = c->has_first && answer.result != PROBE_NO_ANSWER && q->has_all_newer;
        c->has_first = true;
    }
    return true;
}

static bool serve_checks(struct offset_query *q)
{
    bool is_over = true;

    for (int i = 0; i < q->list->cnt; i++)
        is_over &= serve_check(q, &q->found[i], &q->checks[i]);
    return is_over;
}

static void free_lists(struct offset_query *q)
{
    kafka_drop_list(&q->list);
    kafka_drop_list(&q->led);
    free(q->found);
    free(q->checks);
    q->found = NULL;
    q->checks = NULL;
    if (q->groups)
        rd_kafka_group_list_destroy(q->groups);
    rd_kafka_mem_free(NULL, q->member_id);
    q->groups = NULL;
    q->member_id = NULL;
}

static void note_checks(struct offset_query *q)
{
    int count = q->probe && q->list ? q->list->cnt : 0;

    q->has_checks = false;
    q->checks = mem_alloc_array((size_t)count, sizeof(*q->checks));
    for (int i = 0; i < count; i++) {
        const int64_t *timestamp_ms = q->list->elems[i].opaque;

        q->checks[i].newer_than = timestamp_ms ? *timestamp_ms : -1;
        q->has_checks |= q->list->elems[i].offset >= 0;
    }
}

static void begin_query(struct offset_query *q, const rd_kafka_topic_partition_list_t *partitions)
{
    if (clock_now_ms() < q->not_before_ms)
        return;
    free_lists(q);
    if (partitions) {
        q->list = rd_kafka_topic_partition_list_copy(partitions);
        rd_kafka_topic_partition_list_sort(q->list, NULL, NULL);
    }
    note_checks(q);
    q->why_unknown = RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE;
    q->is_dropped = false;
    q->call = async_call_begin(ask_offsets, q, q->wake_fd);
}

struct offset_query *offset_query_new(rd_kafka_t *rk, struct offset_probe *probe, const char *topic,
                                      const char *group, int wake_fd)
{
    struct offset_query *q = mem_alloc(sizeof(*q));

    *q = (struct offset_query){
        .rk = rk, .probe = probe, .topic = mem_strdup(topic), .group = group, .wake_fd = wake_fd};
    return q;
}

struct offset_answer *offset_query_turn(struct offset_query *q,
                                        const rd_kafka_topic_partition_list_t *partitions)
{
    if (q->call) {
        if (!async_call_is_over(&q->call, 0))
            return NULL;
        q->checked_ms = clock_now_ms();
    } else if (!q->checked_ms) {
        begin_query(q, partitions);
        return NULL;
    }
    if (q->has_checks && !q->is_dropped && q->answer.count > q->answer.unknown_count &&
        !serve_checks(q))
        return NULL;
    q->checked_ms = 0;
    if (q->answer.err || q->has_checks)
        q->not_before_ms = clock_now_ms() + PAUSE_MS;
    return q->is_dropped ? NULL : &q->answer;
}

void offset_query_drop(struct offset_query *q)
{
    q->is_dropped = true;
}

bool offset_query_free(struct offset_query *q)
{
    if (!q)
        return true;
    if (q->call && !async_call_end(q->call, 0))
        return false;
    free_lists(q);
    free(q->topic);
    free(q);
    return true;
}
