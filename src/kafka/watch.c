#include "kafka/watch.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/utf8.h"
#include "kafka/kafka_ask.h"
#include "kafka/kafka_internal.h"
#include "kafka/kafka_login.h"
#include "kafka/kafka_scan.h"
#include "kafka/offset_query.h"
#include "record/commit_text.h"
#include "record/dead_letter.h"
#include "record/log_event.h"

#define ROUND_MS  300 /* between two questions to Kafka */
#define ASK_MS    5000
#define CLOSE_MS  1000
#define GROUP_MS  15000  /* between two questions who is in the group */
#define BRIEF_MS  1000   /* for what may be left out while a broker is down */
#define SILENT_MS 20000  /* so long after the last answer, it is asked whether the group works */
#define CLOCKS_MS 60000  /* by which the clocks of two machines may differ */
#define ANSWERS   100000 /* kept, of all partitions together */

struct part {
    int64_t first;       /* the first record whose answer is kept */
    bool was_by_tracker; /* the commit by which the last record was answered */
    int64_t next;        /* after the last record that was answered */
    int64_t lost_from;   /* records that Kafka deleted before the group took them */
    int64_t lost_to;     /* the first one after them */
    int64_t logged_to;   /* the same, of those in the log */
};

/* While a question to Kafka is in progress, its thread uses the second part, and no record is
 * answered. */
struct watch {
    const struct config *cfg;
    const struct log *log;
    int wake_fd;
    struct async_call *call; /* the question */
    int64_t asked_ms;        /* monotonic, as is the next one */
    int64_t waits_ms;        /* since when records wait, and none is answered; 0: none waits */
    int64_t oldest_ms;       /* time of the oldest record that waits; INT64_MAX: none does */

    struct kafka_scan scan; /* of dead letters, by a client with the name of the watched group */
    bool must_begin;        /* they are read again, since scan.since_ms */
    rd_kafka_topic_partition_list_t *commits; /* of the group; NULL: not known */
    struct part *parts;                       /* the partitions */
    int part_count;
    /* The same number for each partition, so memory is bounded, however many dead letters there
     * are. Only those of refused records are filled. */
    struct attempt_result *answers;
    bool is_silent;                   /* nothing was answered for long: does the group work? */
    const char *why;                  /* it does not, or NULL */
    int64_t group_ms;                 /* monotonic, when the group was asked for its members, */
    char members[KAFKA_MEMBERS_SIZE]; /* which are these, */
    char logged[KAFKA_MEMBERS_SIZE];  /* and these in the log */
    bool has_strange_letters;         /* a dead letter does not say which record it is about */
    bool is_strange_logged;
};

/* Returns the answer to a record, or NULL if it is not kept. */
static struct attempt_result *find_answer(const struct watch *w, int32_t partition, int64_t offset)
{
    int64_t share = partition < w->part_count ? ANSWERS / w->part_count : 0;
    int64_t at = share > 0 ? offset - w->parts[partition].first : -1;

    return at >= 0 && at < share ? &w->answers[partition * share + offset % share] : NULL;
}

/* ---- the question: an async call ---- */

static void take_letter(void *ctx, struct message *m)
{
    struct watch *w = ctx;
    struct dead_letter_origin o;
    struct attempt_result *r = NULL;

    if (dead_letter_read(m->headers, m->header_count, w->cfg->kafka.topic, w->cfg->watched, &o))
        r = find_answer(w, o.partition, o.offset);
    w->has_strange_letters |= !dead_letter_has_origin(m->headers, m->header_count);
    if (!r || r->kind == ATTEMPT_REJECT)
        return;
    *r = (struct attempt_result){.kind = ATTEMPT_REJECT,
                                 .reason = o.reason,
                                 .dlq_partition = m->partition,
                                 .dlq_offset = m->offset};
    if (o.error && o.error->value_len > 0)
        snprintf(r->text, sizeof(r->text), "%.*s", (int)o.error->value_len, o.error->value);
    utf8_trim(r->text);
}

/* `first` has the first records of partitions, as they were before the commits were asked for: so
 * what is deleted right after its commit is not lost. */
static void note_lost(struct watch *w, const rd_kafka_topic_partition_list_t *first)
{
    for (int i = 0; i < first->cnt; i++) {
        struct part *p = &w->parts[first->elems[i].partition];
        int64_t committed = w->commits->elems[first->elems[i].partition].offset;
        int64_t low = first->elems[i].offset;

        if (low < p->lost_to) /* the topic was created again */
            p->lost_to = p->logged_to = 0;
        if (committed >= 0 && committed < low) {
            p->lost_from = committed;
            p->lost_to = low;
        }
    }
}

static bool has_committed(const struct watch *w)
{
    for (int i = 0; i < w->commits->cnt; i++)
        if (w->commits->elems[i].offset >= 0)
            return true;
    return false;
}

/* True if a group with the protocol of Kafka 4 (KIP-848) has no members. rd_kafka_list_groups only
 * knows that there is one. */
static bool is_new_group_empty(const struct watch *w)
{
    rd_kafka_queue_t *answers = rd_kafka_queue_new(w->scan.rk);
    const rd_kafka_ConsumerGroupListing_t **groups = NULL;
    rd_kafka_event_t *answer;
    bool is_empty = false;
    size_t count = 0;

    rd_kafka_ListConsumerGroups(w->scan.rk, NULL, answers);
    answer = rd_kafka_queue_poll(answers, ASK_MS);
    if (answer && !rd_kafka_event_error(answer))
        groups = rd_kafka_ListConsumerGroups_result_valid(
            rd_kafka_event_ListConsumerGroups_result(answer), &count);
    for (size_t i = 0; i < count; i++) {
        const char *id = rd_kafka_ConsumerGroupListing_group_id(groups[i]);
        rd_kafka_consumer_group_state_t state = rd_kafka_ConsumerGroupListing_state(groups[i]);

        is_empty |=
            strcmp(id, w->cfg->watched) == 0 && state == RD_KAFKA_CONSUMER_GROUP_STATE_EMPTY;
    }
    rd_kafka_event_destroy(answer);
    rd_kafka_queue_destroy(answers);
    return is_empty;
}

/* Asks who is in the group. Returns why it does not work, or NULL. One that never had members has
 * no protocol type: a program commits for it. */
static const char *ask_group(struct watch *w)
{
    const struct rd_kafka_group_list *list =
        kafka_ask_group(w->scan.rk, w->cfg->watched, w->is_silent ? ASK_MS : BRIEF_MS);
    const char *why = has_committed(w) ? NULL : "the group has committed nothing of this topic";
    const struct rd_kafka_group_info *group = list && list->group_cnt > 0 ? list->groups : NULL;

    if (group)
        kafka_name_members(list, NULL, w->members);
    if (list && !group) {
        why = "the group does not exist";
    } else if (group && (strcmp(group->state, "Dead") == 0
                             ? is_new_group_empty(w)
                             : strcmp(group->state, "Empty") == 0 && *group->protocol_type)) {
        why = "the group has no members";
        strcpy(w->members, "nobody");
    }
    if (list)
        rd_kafka_group_list_destroy(list);
    return why;
}

/* A dead letter is acknowledged before its offset is committed: who has read the topic up to an end
 * that was asked for after the commit knows all that the group refused before it. */
static void ask(void *self)
{
    struct watch *w = self;
    const char *topic = w->cfg->kafka.topic;
    LOCAL_LIST *led = NULL;
    bool has_first = false;
    int partitions;
    rd_kafka_resp_err_t err;

    kafka_renew_login(w->scan.rk, w->cfg);
    err = kafka_ask_topic(w->scan.rk, topic, ASK_MS, &partitions, &led);
    kafka_drop_list(&w->commits);
    if (!err) {
        has_first = !kafka_find_offsets(w->scan.rk, led, RD_KAFKA_OFFSET_BEGINNING,
                                        w->is_silent ? ASK_MS : BRIEF_MS);
        w->commits = rd_kafka_topic_partition_list_new(partitions);
        rd_kafka_topic_partition_list_add_range(w->commits, topic, 0, partitions - 1);
        err = kafka_read_commits(w->scan.rk, w->commits, ASK_MS);
    }
    if (!err && w->part_count != w->commits->cnt) {
        w->part_count = w->commits->cnt;
        free(w->parts);
        w->parts = mem_alloc_array((size_t)w->part_count, sizeof(*w->parts));
        w->must_begin = true;
    }
    if (!err && w->must_begin) {
        free(w->answers);
        w->answers = mem_alloc_array(ANSWERS, sizeof(*w->answers));
        kafka_drop_list(&w->scan.position);
        w->must_begin = false;
    }
    if (!err && has_first)
        note_lost(w, led);
    if (!err && w->cfg->dlq.enabled) {
        err = kafka_scan(&w->scan, ASK_MS);
        if (err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
            err = RD_KAFKA_RESP_ERR_NO_ERROR; /* there are no dead letters */
    }
    if (err) {
        w->why = w->is_silent ? rd_kafka_err2str(err) : NULL;
        kafka_drop_list(&w->commits);
    } else if (w->is_silent || clock_now_ms() - w->group_ms >= GROUP_MS) {
        const char *why = ask_group(w);

        w->why = w->is_silent ? why : NULL;
        w->group_ms = clock_now_ms();
    }
}

/* ---- the port ---- */

/* Fills `r` and returns true if the group is done with the record. If its dead letter may not have
 * been kept, they are read again first. */
static bool take_answer(struct watch *w, const struct message *m, struct attempt_result *r)
{
    const rd_kafka_topic_partition_t *commit;
    const struct attempt_result *answer;
    struct part *part;
    struct commit_text here, text;
    bool is_by_tracker, is_lost;

    if (!w->commits || m->partition >= w->commits->cnt)
        return false;
    commit = &w->commits->elems[m->partition];
    part = &w->parts[m->partition];
    answer = find_answer(w, m->partition, m->offset);
    if (!answer)
        part->first = m->offset;
    w->must_begin |= !answer || m->timestamp_ms < w->scan.since_ms;
    if (m->offset < part->next) { /* the topic may be another one */
        w->must_begin = true;
        part->next = 0;
    }
    if (w->must_begin)
        return false;
    /* Only a record shows a loss: a range without one is the end of a transaction. */
    is_lost = m->offset >= part->lost_from && m->offset < part->lost_to;
    if (is_lost && m->offset >= part->logged_to) {
        log_with(w->log, EVENT_OFFSETS_EXPIRED, NULL, LOG_INT("partition", m->partition),
                 LOG_INT("from", MAX(part->lost_from, part->logged_to)),
                 LOG_INT("to", part->lost_to));
        part->logged_to = part->lost_to;
    }
    if (m->offset >= commit->offset)
        return false;
    part->next = m->offset + 1;
    here = (struct commit_text){.offset = commit->offset};
    is_by_tracker = offset_query_read(commit, &here, &text) != COMMIT_BY_OTHERS;
    if (part->was_by_tracker && !is_by_tracker) /* somebody has moved the group forward */
        log_with(w->log, EVENT_OFFSETS_SKIPPED, NULL, LOG_INT("partition", m->partition),
                 LOG_INT("from", m->offset), LOG_INT("to", commit->offset));
    part->was_by_tracker = is_by_tracker;
    *r = *answer;
    if (r->kind == ATTEMPT_OK && is_lost)
        *r = (struct attempt_result){.kind = ATTEMPT_REJECT,
                                     .reason = RECORD_TIMEOUT,
                                     .text = "Kafka deleted it before the group took it",
                                     .dlq_offset = -1};
    r->is_taken = r->kind == ATTEMPT_OK && !is_by_tracker;
    return true;
}

/* A record that waits is offered again in each turn. */
static enum attempt_start start(void *self, const struct attempt *a, int64_t now_ms,
                                struct attempt_result *r)
{
    struct watch *w = self;

    if (w->call)
        return ATTEMPT_FULL;
    if (take_answer(w, a->message, r)) {
        r->tag = a->tag;
        w->waits_ms = 0;
        w->is_silent = false;
        return ATTEMPT_ANSWERED;
    }
    if (w->waits_ms == 0)
        w->waits_ms = now_ms;
    w->oldest_ms = MIN(w->oldest_ms, a->message->timestamp_ms);
    if (!w->why)
        return ATTEMPT_FULL;
    *r = (struct attempt_result){.tag = a->tag, .kind = ATTEMPT_UNAVAILABLE};
    snprintf(r->text, sizeof(r->text), "%s (consumer group %s)", w->why, w->cfg->watched);
    return ATTEMPT_ANSWERED;
}

/* Logs what the last question found. */
static void report(struct watch *w)
{
    if (strcmp(w->members, w->logged) != 0)
        log_with(w->log, EVENT_GROUP_MEMBERS, NULL, LOG_TEXT("others", w->members));
    memcpy(w->logged, w->members, sizeof(w->logged));
    if (w->has_strange_letters && !w->is_strange_logged)
        log_with(w->log, EVENT_DEAD_LETTER_UNKNOWN, NULL, LOG_TEXT("topic", w->cfg->dlq.topic));
    w->is_strange_logged = w->has_strange_letters;
}

/* Between two questions there is a turn in which records are answered. */
static int next_result(void *self, int64_t now_ms, struct attempt_result *r)
{
    struct watch *w = self;

    (void)r;
    if (w->call) {
        if (async_call_is_over(&w->call, 0))
            report(w);
        return 0;
    }
    w->why = NULL; /* it was said in the last turn */
    if (w->oldest_ms == INT64_MAX || now_ms - w->asked_ms < (w->is_silent ? ASK_MS : ROUND_MS))
        return 0;
    if (w->must_begin) /* an order may have a time in the future, but its dead letter has not */
        w->scan.since_ms =
            w->oldest_ms < clock_wall_ms(clock_system()) ? w->oldest_ms - CLOCKS_MS : -1;
    w->oldest_ms = INT64_MAX;
    w->is_silent = w->waits_ms > 0 && now_ms - w->waits_ms >= SILENT_MS;
    w->asked_ms = now_ms;
    w->call = async_call_begin(ask, w, w->wake_fd);
    return 0;
}

/* ---- life ---- */

struct watch *watch_open(const struct config *cfg, int wake_fd, const struct log *log,
                         struct processor *port, struct err *e)
{
    rd_kafka_t *rk = kafka_guest_new(cfg, cfg->watched, e);
    struct watch *w = rk ? mem_alloc(sizeof(*w)) : NULL;

    if (!w)
        return NULL;
    *w = (struct watch){.cfg = cfg,
                        .log = log,
                        .wake_fd = wake_fd,
                        .oldest_ms = INT64_MAX,
                        .must_begin = true,
                        .scan = {.rk = rk, .topic = cfg->dlq.topic, .take = take_letter, .ctx = w}};
    *port = (struct processor){.self = w, .start = start, .next_result = next_result};
    return w;
}

void watch_close(struct watch *w)
{
    if (!w || (w->call && !async_call_end(w->call, CLOSE_MS)))
        return;
    kafka_scan_release(&w->scan);
    kafka_drop_list(&w->commits);
    free(w->parts);
    free(w->answers);
    free(w);
}
