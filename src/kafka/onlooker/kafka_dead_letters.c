#include "kafka/onlooker/kafka_dead_letters.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "base/stop.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_consumer.h"
#include "kafka/client/kafka_internal.h"
#include "kafka/client/known_brokers.h"
#include "kafka/onlooker/earlier_redrives.h"
#include "record/log/log_event.h"

#define FETCH_KBYTES   "4096" /* fetched ahead, for each partition */
#define ASK_MS         5000   /* for one request, which is repeated */
#define COMMIT_MS      500    /* between two commits: even with a slow broker, one per second */
#define TURN_MS        5
#define TOPIC_PAUSE_MS 500 /* after an error */

/* What the group has and is to have. A commit has all partitions, at least once a second, without
 * being a member of the group. Before each, the group's offsets are read again: if another program
 * has changed them, nothing more is committed. Kafka protects only members from that. All lists
 * have all partitions: the index is the partition. */
struct progress {
    const struct kafka_client *client; /* its group.id is `group` */
    const char *group;
    rd_kafka_topic_partition_list_t *wanted; /* offsets and texts; NULL until they are known */
    bool has_news;                           /* `wanted` is not committed yet */
    int64_t due_ms;                          /* when the next commit may begin */
    int64_t first_ms;                        /* when the first commit began; 0: none has */
    rd_kafka_resp_err_t failure;             /* of the last commit */
    bool is_proven;                          /* a commit has succeeded */
    bool is_denied;                          /* the first commit lacked a permission */
    bool is_given_up;                        /* the first commit took too long */
    struct async_call *call;                 /* the commit in progress, or NULL */
    /* Used by the call until it returns. */
    rd_kafka_topic_partition_list_t *known; /* what the group had before the last commit */
    rd_kafka_topic_partition_list_t *sent;  /* the last commit, whose answer may be lost */
    rd_kafka_topic_partition_list_t *next;  /* what the call commits, NULL once it is sent */
    rd_kafka_resp_err_t error;
    bool is_overtaken; /* another program has changed the group's offsets */
};

struct kafka_dead_letters {
    struct kafka_consumer consumer; /* first: the port passes the reader's address as its own */
    struct progress progress;
    int timeout_ms;
    int64_t opened_ms;
    rd_kafka_resp_err_t error; /* the last one of the first request */
    bool is_refused;           /* the consumer had an error that is_final */
    struct dead_letter_partition *partitions;
    size_t count;
    rd_kafka_topic_partition_list_t *committed; /* owns the descriptions of the partitions */
    bool awaits_earlier;                        /* the answers of the earlier groups */
    /* Asks the earlier groups, later whether a topic exists: that blocks in librdkafka 2.0.2. */
    struct async_call *call;
    int64_t not_before_ms; /* when the next question about a topic may begin */
    /* Used by the call until it returns. */
    struct earlier_redrives earlier;
    char *asked; /* name of the topic */
    rd_kafka_resp_err_t answer;
};

/* All other errors are temporary. */
static bool is_final(rd_kafka_resp_err_t err)
{
    return kafka_is_denied(err) || err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART ||
           err == RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION;
}

/* ---- whether a topic exists ---- */

/* It never creates a topic. */
static void ask_topic_exists(void *self)
{
    struct kafka_dead_letters *r = self;
    int ignored;

    r->answer = kafka_ask_topic(r->consumer.client.rk, r->asked, ASK_MS, &ignored, NULL);
}

/* Begins to ask about `name`, or takes the answer. Returns true with the result in `answer`. */
static bool is_answered(struct kafka_dead_letters *r, const char *name)
{
    if (r->call)
        return async_call_is_over(&r->call, 0) && strcmp(r->asked, name) == 0;
    if (clock_now_ms() < r->not_before_ms)
        return false;
    mem_replace(&r->asked, name);
    r->call = async_call_begin(ask_topic_exists, r, r->consumer.client.wake_fd);
    return false;
}

/* A topic without leaders exists. A redrive stores its progress once before it sends, and has to
 * wait for that: if it could send but not store, each run would send the same dead letters. */
static int find_topic(void *self, const char *name, struct err *e)
{
    struct kafka_dead_letters *r = self;

    if (r->progress.is_denied)
        return err_set(e, ERR_RUNTIME, "not tried, because the progress cannot be stored");
    if (((r->progress.has_news || r->progress.call) && !r->progress.is_proven) ||
        !is_answered(r, name))
        return 0;
    if (!r->answer || r->answer == RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE)
        return 1;
    if (is_final(r->answer))
        return err_set(e, ERR_RUNTIME, "%s", rd_kafka_err2str(r->answer));
    r->not_before_ms = clock_now_ms() + TOPIC_PAUSE_MS;
    return 0;
}

/* ---- before reading starts ---- */

/* Returns true if the group has no commit for some of them. */
static bool keep_partitions(struct kafka_dead_letters *r, const struct offset_answer *answer)
{
    bool is_new = false;

    r->committed = rd_kafka_topic_partition_list_copy(answer->committed);
    r->partitions = mem_alloc_array(answer->count, sizeof(*r->partitions));
    r->count = answer->count;
    for (size_t i = 0; i < r->count; i++) {
        const rd_kafka_topic_partition_t *t = &r->committed->elems[i];
        struct dead_letter_partition *p = &r->partitions[i];

        *p = (struct dead_letter_partition){.partition = t->partition,
                                            .low = answer->partitions[i].low,
                                            .high = answer->partitions[i].readable_end,
                                            .committed = t->offset,
                                            .description = t->metadata ? t->metadata : "",
                                            .description_len = t->metadata_size,
                                            .start = -1};
        for (int reason = 0; reason < RECORD_REASON_COUNT; reason++)
            p->by_reason[reason] = -1;
        is_new |= t->offset < 0;
    }
    return is_new;
}

static int serve_earlier(struct kafka_dead_letters *r, struct err *e)
{
    if (!r->call) {
        r->earlier = (struct earlier_redrives){.client = &r->consumer.client,
                                               .group = r->progress.group,
                                               .partitions = r->committed,
                                               .timeout_ms = r->timeout_ms};
        r->call = async_call_begin(earlier_redrives_ask, &r->earlier, r->consumer.client.wake_fd);
    }
    if (!r->call || !async_call_is_over(&r->call, 0))
        return 0;
    r->awaits_earlier = false;
    return earlier_redrives_take(&r->earlier, r->partitions, e);
}

static int explain_timeout(const struct kafka_dead_letters *r, struct err *e)
{
    LOCAL_STRBUF what = {0};

    strbuf_addf(&what, "no answer from Kafka within %d ms", r->timeout_ms);
    if (r->consumer.client.reason.name)
        return kafka_client_explain(&r->consumer.client, what.data, e);
    return err_set(e, ERR_RUNTIME, "%s%s%s", what.data, r->error ? ": " : "",
                   r->error ? rd_kafka_err2str(r->error) : "");
}

/* Asks for the topic's partitions, their first and last offsets, and the group's commits. Returns
 * -1 with `e` when that failed for good, or had no answer for too long. */
static int serve_start(struct kafka_dead_letters *r, struct err *e)
{
    const struct offset_answer *answer = offset_query_turn(r->consumer.query, NULL);

    if (answer && !answer->err) {
        r->awaits_earlier = keep_partitions(r, answer);
        r->progress.wanted = rd_kafka_topic_partition_list_copy(r->committed);
        r->progress.known = rd_kafka_topic_partition_list_copy(r->committed);
        r->progress.sent = rd_kafka_topic_partition_list_copy(r->committed);
        return 0;
    }
    if (answer)
        r->error = answer->err;
    if (is_final(r->error))
        return err_set(e, ERR_RUNTIME, "topic %s: %s", r->consumer.topic,
                       rd_kafka_err2str(r->error));
    return clock_now_ms() - r->opened_ms >= r->timeout_ms ? explain_timeout(r, e) : 0;
}

/* ---- committing the progress: an async call ---- */

static bool is_same(const rd_kafka_topic_partition_t *a, const rd_kafka_topic_partition_t *b)
{
    return a->offset == b->offset && a->metadata_size == b->metadata_size &&
           (a->metadata_size == 0 || memcmp(a->metadata, b->metadata, a->metadata_size) == 0);
}

/* Reads what the group has. That is the last commit, or what was there before it. */
static void check_group(struct progress *p)
{
    rd_kafka_topic_partition_list_t *found = rd_kafka_topic_partition_list_copy(p->next);

    p->error = kafka_read_commits(p->client->rk, found, ASK_MS);
    if (p->error) {
        rd_kafka_topic_partition_list_destroy(found);
        return;
    }
    for (int i = 0; i < found->cnt; i++)
        p->is_overtaken |= !is_same(&found->elems[i], &p->sent->elems[i]) &&
                           !is_same(&found->elems[i], &p->known->elems[i]);
    kafka_drop_list(&p->known);
    p->known = found;
}

/* Keeps the error of a partition in `opaque`. */
static void on_answer(rd_kafka_t *, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t *list,
                      void *opaque)
{
    rd_kafka_resp_err_t *refusal = opaque;

    for (int i = 0; i < list->cnt; i++)
        if (list->elems[i].err)
            *refusal = list->elems[i].err;
}

/* Blocks until the broker has answered. The admin API does not, but with it librdkafka 2.0.2 aborts
 * if the broker becomes unavailable meanwhile (rd_kafka_enq_once_del_source_return). */
static void check_and_commit(void *self)
{
    struct progress *p = self;
    rd_kafka_resp_err_t refusal = RD_KAFKA_RESP_ERR_NO_ERROR;

    check_group(p);
    if (p->error || p->is_overtaken)
        return;
    rd_kafka_topic_partition_list_destroy(p->sent);
    p->sent = p->next;
    p->next = NULL;
    p->error = rd_kafka_commit_queue(p->client->rk, p->sent, NULL, on_answer, &refusal);
    if (refusal)
        p->error = refusal;
}

static void begin_commit(struct progress *p)
{
    kafka_drop_list(&p->next);
    p->next = rd_kafka_topic_partition_list_copy(p->wanted);
    p->has_news = false;
    p->due_ms = clock_now_ms() + COMMIT_MS;
    if (p->first_ms == 0)
        p->first_ms = clock_now_ms();
    p->call = async_call_begin(check_and_commit, p, p->client->wake_fd);
}

static bool is_permanent(rd_kafka_resp_err_t err)
{
    return err == RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE || kafka_is_denied(err);
}

/* Takes the next step of committing. Returns 0, or -1 with `e`, also at each later call, when
 * another program commits to the group. */
static int serve_progress(struct progress *p, struct err *e)
{
    if (p->call && async_call_is_over(&p->call, 0)) {
        p->failure = p->error;
        p->is_proven |= !p->failure && !p->is_overtaken;
        p->is_denied = !p->is_proven && kafka_is_denied(p->failure);
        p->has_news |= p->failure || p->is_overtaken;
        if (p->failure && !p->is_denied)
            log_plain(p->client->log, EVENT_OFFSETS_COMMIT_FAILED, rd_kafka_err2str(p->failure));
    } else if (!p->call && !p->is_overtaken && p->has_news && clock_now_ms() >= p->due_ms) {
        begin_commit(p);
    }
    if (p->call)
        return 0;
    if (is_permanent(p->failure))
        return err_set(e, ERR_RUNTIME, "the progress was not committed: %s",
                       rd_kafka_err2str(p->failure));
    if (p->is_overtaken)
        return err_set(e, ERR_RUNTIME, "another program changes the offsets of the group %s",
                       p->group);
    return 0;
}

/* Nothing is sent before the first commit has succeeded, so giving up loses nothing. */
static int check_first_commit(struct progress *p, int timeout_ms, struct err *e)
{
    if (p->is_proven || p->is_denied || p->first_ms == 0 ||
        clock_now_ms() - p->first_ms < timeout_ms)
        return 0;
    p->is_given_up = true;
    return err_set(e, ERR_RUNTIME,
                   "nothing was sent, because the progress could not be committed to the group %s "
                   "within %d ms: %s",
                   p->group, timeout_ms,
                   p->failure == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID
                       ? "a consumer is a member of that group; stop it"
                   : p->failure ? rd_kafka_err2str(p->failure)
                                : "no answer from Kafka");
}

/* Returns 0 when all is committed before `deadline`, or -1. */
static int finish_progress(struct progress *p, int64_t deadline, struct err *e)
{
    p->failure = RD_KAFKA_RESP_ERR_NO_ERROR;
    p->due_ms = 0;
    while ((p->call || p->has_news) && clock_now_ms() < deadline && stop_count() < 2) {
        if (serve_progress(p, e) < 0)
            return -1;
        poll(NULL, 0, TURN_MS);
    }
    if (!p->call && !p->has_news)
        return 0;
    return err_set(e, ERR_RUNTIME, "the progress was not committed in time%s%s",
                   p->failure ? ": " : "", p->failure ? rd_kafka_err2str(p->failure) : "");
}

/* ---- the port ---- */

static int serve(void *self, struct err *e)
{
    struct kafka_dead_letters *r = self;

    if (kafka_consumer_serve(&r->consumer, e) < 0) {
        r->is_refused = true;
        return err_wrap(e, "group %s", r->progress.group);
    }
    if (!r->progress.wanted)
        return serve_start(r, e);
    if (r->awaits_earlier && serve_earlier(r, e) < 0)
        return -1;
    if (kafka_consumer_must_assign(&r->consumer))
        kafka_consumer_assign(&r->consumer, false);
    /* Nothing is sent then, and reading on shows which topics would need a permission, too. */
    if (!r->progress.is_denied && serve_progress(&r->progress, e) < 0 && !r->progress.is_denied)
        return -1;
    return check_first_commit(&r->progress, r->timeout_ms, e);
}

static size_t partitions(void *self, struct dead_letter_partition **list)
{
    struct kafka_dead_letters *r = self;

    *list = r->partitions;
    return r->progress.wanted && !r->awaits_earlier ? r->count : 0;
}

static void begin(void *self)
{
    struct kafka_dead_letters *r = self;

    for (size_t i = 0; i < r->count; i++) {
        kafka_consumer_add(&r->consumer, r->partitions[i].partition);
        kafka_consumer_begin(&r->consumer, r->partitions[i].partition, r->partitions[i].start);
    }
    kafka_consumer_assign(&r->consumer, false); /* the caller may sleep before the next `serve` */
}

static void store(void *self, int32_t partition, int64_t offset, const char *description)
{
    struct kafka_dead_letters *r = self;
    rd_kafka_topic_partition_t *t = &r->progress.wanted->elems[partition];

    free(t->metadata);
    t->offset = offset;
    t->metadata = mem_strdup(description); /* the list frees it */
    t->metadata_size = strlen(description);
    r->progress.has_news = true;
}

struct dead_letters kafka_dead_letters_port(struct kafka_dead_letters *r)
{
    return (struct dead_letters){
        .self = r,
        .serve = serve,
        .partitions = partitions,
        .begin = begin,
        .fetch = kafka_consumer_fetch,
        .release = kafka_consumer_release,
        .read_headers = kafka_consumer_read_headers,
        .find_damage = kafka_damage_find,
        .pass_damage = kafka_damage_pass,
        .store = store,
        .find_topic = find_topic,
    };
}

/* ---- life ---- */

/* The user's properties are meant for the tracker's consumer as well: is_own keeps them from
 * changing what a redrive needs. */
static rd_kafka_conf_t *make_conf(const struct config *cfg, const char *group, struct err *e)
{
    const struct kafka_property role[] = {
        {.name = "queued.max.messages.kbytes", .value = FETCH_KBYTES},
        {.name = "fetch.wait.max.ms", .value = "100"},
        {.name = "fetch.queue.backoff.ms", .value = "10", .is_optional = true},
        {.name = "group.id", .value = group, .is_own = true},
        {.name = "enable.auto.commit", .value = "false", .is_own = true},
        KAFKA_WITHOUT_POLL_LIMIT,
        {.name = "enable.auto.offset.store", .value = "false", .is_own = true},
        {.name = "enable.partition.eof", .value = "true", .is_own = true},
        /* If retention deletes records before they are read, continue with the first one left. */
        {.name = "auto.offset.reset", .value = "earliest", .is_own = true},
        /* find_topic must not create a deleted topic again. */
        {.name = "allow.auto.create.topics", .value = "false", .is_own = true},
        {0},
    };

    return kafka_conf_new(cfg, role, e);
}

struct kafka_dead_letters *kafka_dead_letters_open(const struct config *cfg, const char *topic,
                                                   const char *group, int timeout_ms, int wake_fd,
                                                   const struct log *log, struct err *e)
{
    struct kafka_dead_letters *r = mem_alloc(sizeof(*r));

    r->consumer = (struct kafka_consumer){.client = {.cfg = cfg, .log = log, .wake_fd = wake_fd},
                                          .topic = topic,
                                          .is_final = is_final};
    if (kafka_consumer_open(&r->consumer, make_conf(cfg, group, e), e) < 0) {
        free(r);
        return NULL;
    }
    r->progress = (struct progress){.client = &r->consumer.client, .group = group};
    r->timeout_ms = timeout_ms;
    r->opened_ms = clock_now_ms();
    return r;
}

bool kafka_dead_letters_is_denied(const struct kafka_dead_letters *r)
{
    return r->is_refused || r->progress.is_denied || kafka_is_denied(r->error);
}

bool kafka_dead_letters_is_missing(const struct kafka_dead_letters *r)
{
    return r->error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
}

int kafka_dead_letters_close(struct kafka_dead_letters *r, int timeout_ms, struct err *e)
{
    int64_t deadline;
    struct progress *p;
    int rc = 0;

    if (!r)
        return 0;
    kafka_consumer_retire(&r->consumer);
    p = &r->progress;
    deadline = clock_now_ms() + (p->is_given_up ? 0 : timeout_ms);
    if (p->wanted)
        rc = finish_progress(p, deadline, e);
    /* Destroying a client whose broker does not answer may take long. Its memory stays in use. */
    if ((rc < 0 && clock_now_ms() >= deadline) || (r->call && !async_call_end(r->call, 0)) ||
        (p->call && !async_call_end(p->call, 0)))
        return rc;
    if (r->partitions && stop_count() == 0) /* the next clients may come after a person's answer */
        known_brokers_ask(r->consumer.client.cfg, r->consumer.client.rk);
    kafka_drop_list(&p->wanted);
    kafka_drop_list(&p->known);
    kafka_drop_list(&p->sent);
    kafka_drop_list(&p->next);
    kafka_drop_list(&r->committed);
    rd_kafka_assign(r->consumer.client.rk, NULL);
    if (!kafka_consumer_close(&r->consumer))
        return rc;
    earlier_redrives_free(&r->earlier);
    free(r->partitions);
    free(r->asked);
    free(r);
    return rc;
}
