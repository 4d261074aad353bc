#include <dlfcn.h>
#include <pthread.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "kafka/client/offset_probe.h"
#include "kafka/client/offset_query.h"
#include "kafka/onlooker/watch.h"
#include "record/commits/commit_text.h"
#include "support/fake_log.h"
#include "support/mock_kafka.h"
#include "support/origins.h"
#include "support/test.h"

#define TOPIC      "orders"
#define PARTITIONS 3

struct fixture {
    struct mock_kafka kafka;
    rd_kafka_t *rk;
    struct fake_log log;
    struct log log_port;
    struct log own_port; /* calls note_thread, then `log_port` */
    pthread_t logged_by;
    struct offset_probe *probe;
    struct offset_query *query;
};

static int32_t unsearchable; /* by time: a partition, or -1 if the mock cluster answers */

static void note_thread(void *self, const struct log_entry *entry)
{
    struct fixture *f = self;

    f->logged_by = pthread_self();
    f->log_port.write(f->log_port.self, entry);
}

static int set_up(void **state)
{
    struct fixture *f = mem_alloc(sizeof(*f));
    char *topic = mem_strdup(TOPIC);
    rd_kafka_conf_t *conf = rd_kafka_conf_new();

    unsearchable = -1;
    mock_kafka_open(&f->kafka);
    mock_kafka_create(&f->kafka, TOPIC, PARTITIONS);
    rd_kafka_conf_set(conf, "bootstrap.servers", f->kafka.cfg.kafka.broker, NULL, 0);
    rd_kafka_conf_set(conf, "group.id", "group", NULL, 0);
    f->rk = rd_kafka_new(RD_KAFKA_CONSUMER, conf, NULL, 0);
    assert_non_null(f->rk);
    f->log_port = fake_log_port(&f->log);
    f->own_port = (struct log){.write = note_thread, .self = f};
    f->probe = offset_probe_new(&f->kafka.cfg, -1, &f->own_port);
    f->query = offset_query_new(f->rk, f->probe, topic, NULL, -1);
    /* The caller may free the name before the thread of the query starts. */
    memset(topic, 'x', strlen(topic));
    free(topic);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    assert_true(offset_query_free(f->query));
    offset_probe_free(f->probe);
    fake_log_release(&f->log);
    rd_kafka_destroy(f->rk);
    mock_kafka_close(&f->kafka);
    free(f);
    return 0;
}

static struct offset_answer *ask(struct fixture *f)
{
    struct offset_answer *answer = NULL;

    MOCK_WAIT(answer, answer = offset_query_turn(f->query, NULL));
    return answer;
}

EACH_TEST(set_up, tear_down)

TEST(it_finds_the_offsets_of_all_partitions)
{
    struct fixture *f = *state;
    struct offset_answer *answer;

    mock_kafka_write(&f->kafka, TOPIC, 1, "key", "value", 5, NULL, 0);
    answer = ask(f);
    assert_int_equal(answer->err, 0);
    assert_int_equal(answer->count, PARTITIONS);
    assert_int_equal(answer->unknown_count, 0);
    for (int32_t p = 0; p < PARTITIONS; p++) {
        assert_int_equal(answer->partitions[p].partition, p);
        assert_int_equal(answer->partitions[p].committed, -1);
        assert_int_equal(answer->partitions[p].low, 0);
        assert_int_equal(answer->partitions[p].high, p == 1);
        assert_int_equal(answer->partitions[p].initial, -1);
    }
}

TEST(a_partition_without_a_leader_is_unknown_and_the_others_are_known)
{
    struct fixture *f = *state;
    struct offset_answer *answer;

    mock_kafka_write(&f->kafka, TOPIC, 2, "key", "value", 5, NULL, 0);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, TOPIC, 1, -1);
    answer = ask(f);
    assert_int_equal(answer->err, RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE);
    assert_int_equal(answer->count, PARTITIONS);
    assert_int_equal(answer->unknown_count, 1);
    assert_int_equal(answer->partitions[0].high, 0);
    assert_int_equal(answer->partitions[1].low, -1);
    assert_int_equal(answer->partitions[1].high, -1);
    assert_int_equal(answer->partitions[2].high, 1);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, TOPIC, 1, 1);
    MOCK_WAIT(ask(f)->err == 0, (void)0);
}

/* Perhaps only this host cannot reach the broker, and it stays the leader. */
TEST(a_leader_that_does_not_answer_holds_up_its_own_partitions_only)
{
    rd_kafka_t *owner = rd_kafka_new(RD_KAFKA_PRODUCER, rd_kafka_conf_new(), NULL, 0);
    rd_kafka_mock_cluster_t *cluster = rd_kafka_mock_cluster_new(owner, 2);
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    struct offset_answer *answer = NULL;
    struct offset_query *query;
    rd_kafka_t *rk;

    rd_kafka_mock_topic_create(cluster, TOPIC, PARTITIONS, 1);
    for (int32_t p = 0; p < PARTITIONS; p++)
        rd_kafka_mock_partition_set_leader(cluster, TOPIC, p, p == 1 ? 2 : 1);
    rd_kafka_mock_coordinator_set(cluster, "group", "group", 1);
    rd_kafka_conf_set(conf, "bootstrap.servers", rd_kafka_mock_cluster_bootstraps(cluster), NULL,
                      0);
    rd_kafka_conf_set(conf, "group.id", "group", NULL, 0);
    rk = rd_kafka_new(RD_KAFKA_CONSUMER, conf, NULL, 0);
    query = offset_query_new(rk, NULL, TOPIC, NULL, -1);
    MOCK_WAIT(answer, answer = offset_query_turn(query, NULL));
    assert_int_equal(answer->err, 0);
    rd_kafka_mock_broker_set_rtt(cluster, 1, 50); /* far away */
    rd_kafka_mock_broker_set_down(cluster, 2);
    answer = NULL;
    /* A query learns nothing if it asks the broker that has just gone for the leaders, or if this
     * process stalls until its time is over. */
    MOCK_WAIT(answer && answer->unknown_count < answer->count,
              answer = offset_query_turn(query, NULL));
    assert_int_equal(answer->unknown_count, 1);
    for (int32_t p = 0; p < PARTITIONS; p++) {
        assert_int_equal(answer->partitions[p].low, p == 1 ? -1 : 0);
        assert_int_equal(answer->partitions[p].high, p == 1 ? -1 : 0);
    }
    assert_true(offset_query_free(query));
    rd_kafka_destroy(rk);
    rd_kafka_mock_cluster_destroy(cluster);
    rd_kafka_destroy(owner);
}

/* Queries partition 1 with a check at offset `check_at`. */
static const struct assigned_partition *check(struct fixture *f, int64_t check_at)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    struct offset_answer *answer = NULL;

    rd_kafka_topic_partition_list_add(list, TOPIC, 1)->offset = check_at;
    MOCK_WAIT(answer && !answer->err && answer->partitions[0].is_checked,
              answer = offset_query_turn(f->query, list));
    rd_kafka_topic_partition_list_destroy(list);
    return &answer->partitions[0];
}

TEST(a_check_finds_out_which_records_are_there)
{
    struct fixture *f = *state;
    const struct assigned_partition *a;

    for (int i = 0; i < 3; i++)
        mock_kafka_write(&f->kafka, TOPIC, 1, "key", "value", 5, NULL, 0);
    a = check(f, 1);
    assert_int_equal(a->first.offset, 0);
    assert_true(a->first.timestamp_ms > INT64_C(1600000000000));
    assert_int_equal(a->at.offset, 1);
    assert_true(a->at.timestamp_ms >= a->first.timestamp_ms);
    assert_int_equal(a->high, 3);
    a = check(f, 700);
    assert_int_equal(a->first.offset, 0);
    assert_int_equal(a->at.offset, -1);
    assert_int_equal(a->high, 3);
}

TEST(an_empty_partition_is_checked_too)
{
    const struct assigned_partition *a = check(*state, 5);

    assert_int_equal(a->first.offset, -1);
    assert_int_equal(a->at.offset, -1);
    assert_int_equal(a->high, 0);
}

/* The log is not thread-safe, and may be closed before the thread of the query ends. */
TEST(why_nothing_could_be_checked_is_logged_by_who_asked)
{
    struct fixture *f = *state;
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    struct offset_answer *answer = NULL;

    config_set_property(&f->kafka.cfg, "no.such.property", "1", FROM_TEST);
    rd_kafka_topic_partition_list_add(list, TOPIC, 1)->offset = 5;
    MOCK_WAIT(answer, answer = offset_query_turn(f->query, list));
    rd_kafka_topic_partition_list_destroy(list);
    assert_int_equal(answer->err, 0);
    assert_false(answer->partitions[0].is_checked);
    assert_int_equal(fake_log_count(&f->log, EVENT_OFFSETS_CHECK_FAILED), 1);
    assert_true(pthread_equal(f->logged_by, pthread_self()));
}

/* The leader of a partition may be away for long: the others must go on being read. */
TEST(each_partition_has_its_answer_as_soon_as_it_comes)
{
    struct fixture *f = *state;
    struct probe_answer answers[2] = {{0}};

    mock_kafka_write(&f->kafka, TOPIC, 0, "key", "value", 5, NULL, 0);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, TOPIC, 2, -1);
    MOCK_WAIT(answers[0].result != PROBE_OPEN, {
        answers[1] = offset_probe_ask(f->probe, 2, 0, 0);
        answers[0] = offset_probe_ask(f->probe, 0, 0, 0);
    });
    assert_int_equal(answers[0].result, PROBE_RECORD);
    assert_int_equal(answers[0].found.offset, 0);
    assert_int_equal(answers[1].result, PROBE_OPEN);
    MOCK_WAIT(answers[1].result != PROBE_OPEN, answers[1] = offset_probe_ask(f->probe, 2, 0, 0));
    assert_int_equal(answers[1].result, PROBE_NO_ANSWER);
}

/* Asks for the partitions 1 and 2, this one from `second_ms` on. True if its time is over. */
static bool ask_in_vain(struct fixture *f, int64_t second_ms)
{
    offset_probe_ask(f->probe, 1, 0, 0);
    return clock_now_ms() >= second_ms &&
           offset_probe_ask(f->probe, 2, 0, 0).result == PROBE_NO_ANSWER;
}

/* If each of them ended the client, every new one would live only for the time between them. */
TEST(questions_that_time_out_in_turn_leave_the_client_time_to_connect)
{
    struct fixture *f = *state;
    enum probe_result result = PROBE_OPEN;
    bool is_over = false;
    int unanswered = 0;
    int64_t second_ms;

    mock_kafka_write(&f->kafka, TOPIC, 0, NULL, "a", 1, NULL, 0);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, TOPIC, 1, -1);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, TOPIC, 2, -1);
    rd_kafka_mock_broker_set_rtt(f->kafka.cluster, 1, 150);
    second_ms = clock_now_ms() + 200;
    MOCK_WAIT(is_over, is_over = ask_in_vain(f, second_ms));
    MOCK_WAIT(result == PROBE_RECORD || unanswered == 3, {
        ask_in_vain(f, second_ms);
        result = offset_probe_ask(f->probe, 0, 0, 0).result;
        unanswered += result == PROBE_NO_ANSWER;
    });
    assert_int_equal(result, PROBE_RECORD);
}

/* The log may have been replaced since. */
TEST(an_answer_that_was_asked_for_too_early_does_not_count)
{
    struct fixture *f = *state;
    struct probe_answer answer = {0};
    int64_t until_ms = clock_now_ms() + 500;

    mock_kafka_write(&f->kafka, TOPIC, 0, "key", "value", 5, NULL, 0);
    offset_probe_ask(f->probe, 0, 1, 0);
    MOCK_WAIT(clock_now_ms() > until_ms, );
    mock_kafka_write(&f->kafka, TOPIC, 0, "key", "value", 5, NULL, 0);
    MOCK_WAIT(answer.result != PROBE_OPEN, answer = offset_probe_ask(f->probe, 0, 1, until_ms));
    assert_int_equal(answer.result, PROBE_RECORD);
}

static int64_t time_of_ten_answers_ms(struct fixture *f)
{
    int64_t began_ms = clock_now_ms();

    for (int i = 0; i < 10; i++)
        MOCK_WAIT(offset_probe_ask(f->probe, 0, 0, 0).result == PROBE_END, );
    return clock_now_ms() - began_ms;
}

/* Meanwhile the partition is not read. A thread that nobody wakes delays each answer by a second,
 * so then no round is fast. A busy machine delays only some rounds. */
TEST(an_answer_does_not_wait_for_a_thread_that_sleeps)
{
    struct fixture *f = *state;

    MOCK_WAIT(time_of_ten_answers_ms(f) <= 5000, );
}

/* ---- searches by time ---- */

#define FOUND_BY_TIME 2

/* Replaces librdkafka's function, which it calls: the mock cluster cannot search by time. As there,
 * one partition fails the whole call, and the list does not say which. */
rd_kafka_resp_err_t rd_kafka_offsets_for_times(rd_kafka_t *rk,
                                               rd_kafka_topic_partition_list_t *list,
                                               int timeout_ms)
{
    rd_kafka_resp_err_t (*real)(rd_kafka_t * rk, rd_kafka_topic_partition_list_t * list, int ms);

    *(void **)&real = dlsym(RTLD_NEXT, "rd_kafka_offsets_for_times");
    if (unsearchable < 0 || list->elems[0].offset < 0)
        return real(rk, list, timeout_ms);
    if (rd_kafka_topic_partition_list_find(list, TOPIC, unsearchable))
        return RD_KAFKA_RESP_ERR_UNKNOWN;
    for (int i = 0; i < list->cnt; i++)
        list->elems[i].offset = FOUND_BY_TIME;
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static void write_to_all(struct fixture *f)
{
    for (int i = 0; i < 3 * PARTITIONS; i++)
        mock_kafka_write(&f->kafka, TOPIC, i % PARTITIONS, NULL, "a", 1, NULL, 0);
}

/* The group has begun just now, with a commit for partition 0. */
static void begin_group(struct fixture *f)
{
    const struct commit_text text = {
        .offset = 3, .last.offset = -1, .run = run_new(clock_wall_ms(clock_system()), 1)};
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
    rd_kafka_topic_partition_t *p = rd_kafka_topic_partition_list_add(list, TOPIC, 0);
    struct strbuf metadata = {0};

    write_to_all(f);
    commit_text_write(&text, &metadata);
    p->offset = text.offset;
    p->metadata = metadata.data; /* the list frees it */
    p->metadata_size = metadata.len;
    assert_int_equal(rd_kafka_commit(f->rk, list, 0), 0);
    rd_kafka_topic_partition_list_destroy(list);
}

/* With auto.offset.reset=latest, its first offset would book what the user has chosen to skip. */
TEST(in_a_new_group_a_partition_that_cannot_be_searched_waits_alone)
{
    struct fixture *f = *state;
    struct offset_answer *answer;

    begin_group(f);
    unsearchable = 1;
    answer = ask(f);
    assert_int_equal(answer->partitions[2].added, FOUND_BY_TIME);
    assert_int_equal(answer->partitions[1].high, -1);
    assert_int_equal(answer->unknown_count, 1);
    assert_int_equal(answer->err, RD_KAFKA_RESP_ERR_UNKNOWN);
    unsearchable = PARTITIONS;
    answer = ask(f);
    assert_int_equal(answer->err, 0);
    assert_int_equal(answer->partitions[1].added, FOUND_BY_TIME);
}

TEST(a_partition_with_a_commit_starts_although_it_cannot_be_searched)
{
    struct fixture *f = *state;
    struct offset_answer *answer;

    begin_group(f);
    unsearchable = 0;
    answer = ask(f);
    assert_int_equal(answer->err, 0);
    assert_int_equal(answer->partitions[0].high, 3);
    assert_int_equal(answer->partitions[1].added, FOUND_BY_TIME);
}

TEST(all_records_count_as_newer_only_in_the_partition_that_cannot_be_searched)
{
    struct fixture *f = *state;
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(PARTITIONS);
    int64_t journaled_ms = clock_wall_ms(clock_system());
    struct offset_answer *answer = NULL;

    write_to_all(f);
    for (int32_t p = 0; p < PARTITIONS; p++) {
        rd_kafka_topic_partition_t *asked = rd_kafka_topic_partition_list_add(list, TOPIC, p);

        asked->offset = 1;
        asked->opaque = &journaled_ms;
    }
    unsearchable = 1;
    MOCK_WAIT(answer && !answer->err, answer = offset_query_turn(f->query, list));
    for (int32_t p = 0; p < PARTITIONS; p++)
        assert_int_equal(answer->partitions[p].newer, p == 1 ? 0 : FOUND_BY_TIME);
    rd_kafka_topic_partition_list_destroy(list);
}

/* ---- the members of the group ---- */

static struct {
    rd_kafka_resp_err_t err;
    const char *const *members; /* up to NULL: "ID CLIENT_ID CLIENT_HOST" */
    int open;                   /* lists that are not destroyed */
} brokers;

/* The next three replace librdkafka's functions: its mock cluster knows no groups. */
char *rd_kafka_memberid(const rd_kafka_t *)
{
    return mem_strdup("us");
}

rd_kafka_resp_err_t rd_kafka_list_groups(rd_kafka_t *, const char *group,
                                         const struct rd_kafka_group_list **list, int)
{
    static struct rd_kafka_group_member_info infos[10];
    static struct rd_kafka_group_info info;
    static const struct rd_kafka_group_list all = {&info, 1};

    assert_string_equal(group, "group");
    if (brokers.err && brokers.err != RD_KAFKA_RESP_ERR__PARTIAL)
        return brokers.err;
    info = (struct rd_kafka_group_info){.members = infos};
    for (const char *const *m = brokers.members; *m; m += 3)
        infos[info.member_cnt++] = (struct rd_kafka_group_member_info){
            .member_id = (char *)m[0], .client_id = (char *)m[1], .client_host = (char *)m[2]};
    *list = &all;
    brokers.open++;
    return brokers.err;
}

void rd_kafka_group_list_destroy(const struct rd_kafka_group_list *)
{
    brokers.open--;
}

TEST(the_other_members_of_the_group_are_named_unless_they_are_not_known)
{
    static const char *const alone[] = {"us", "t", "/10.0.0.1", NULL};
    static const char *const two[] = {"a", "t", "/10.0.0.2", "us", "t", "/10.0.0.1", NULL};
    static const char *const three[] = {"a",  "t", "/10.0.0.2", "us",       "t",
                                        "/1", "b", "u",         "10.0.0.3", NULL};
    static const char *const strangers[] = {"a", "t", "/10.0.0.2", NULL};
    static const char name[] = "a name of more than forty characters, as anybody may choose it";
    static const char *const many[] = {"us", "t", "/1", "a",  name, "/10.0.0.2", "b",         name,
                                       "/3", "c", "t",  "/4", "d",  "t",         "/10.0.0.5", NULL};
    static const struct {
        rd_kafka_resp_err_t err;
        const char *const *members;
        const char *others;
    } cases[] = {
        {0, alone, ""},
        {0, two, "t on 10.0.0.2"},
        {0, three, "t on 10.0.0.2, u on 10.0.0.3"},
        {RD_KAFKA_RESP_ERR__PARTIAL, two, "t on 10.0.0.2"}, /* a broker without our group is down */
        {RD_KAFKA_RESP_ERR__TIMED_OUT, two, NULL},
        {0, strangers, NULL}, /* before we joined, or another kind of group */
        {0, many,
         "a name of more than forty characters, as on 10.0.0.2, "
         "a name of more than forty characters, as on 3, t on 4, ..."},
    };
    struct fixture *f = *state;
    struct offset_query *q = offset_query_new(f->rk, NULL, TOPIC, "group", -1);

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct offset_answer *answer = NULL;

        brokers.err = cases[i].err;
        brokers.members = cases[i].members;
        MOCK_WAIT(answer, answer = offset_query_turn(q, NULL));
        assert_int_equal(answer->err, 0);
        if (cases[i].others)
            assert_string_equal(answer->others, cases[i].others);
        else
            assert_null(answer->others);
        assert_int_equal(brokers.open, answer->group != NULL); /* only this answer's list */
    }
    assert_true(offset_query_free(q));
    assert_int_equal(brokers.open, 0);
}

/* ---- a new password ---- */

static char password[16]; /* the last one that a client got */

/* Replaces librdkafka's function, which it calls. */
rd_kafka_error_t *rd_kafka_sasl_set_credentials(rd_kafka_t *rk, const char *user, const char *text)
{
    rd_kafka_error_t *(*real)(rd_kafka_t * rk, const char *user, const char *text);

    *(void **)&real = dlsym(RTLD_NEXT, "rd_kafka_sasl_set_credentials");
    snprintf(password, sizeof(password), "%s", text);
    return real(rk, user, text);
}

TEST(a_new_password_is_used)
{
    struct fixture *f = *state;

    config_set_property(&f->kafka.cfg, "sasl.username", "user", FROM_TEST);
    config_set_property(&f->kafka.cfg, "sasl.password", "old", FROM_TEST);
    MOCK_WAIT(offset_probe_ask(f->probe, 0, 0, 0).result == PROBE_END, );
    config_set_property(&f->kafka.cfg, "sasl.password", "new", FROM_TEST);
    MOCK_WAIT(offset_probe_ask(f->probe, 0, 0, 0).result == PROBE_END, );
    assert_string_equal(password, "new");
}

TEST(a_new_password_is_used_to_watch_a_group)
{
    struct fixture *f = *state;
    const struct message waits = {.topic = TOPIC};
    struct processor port;
    struct attempt_result result;
    struct watch *w;

    brokers.err = RD_KAFKA_RESP_ERR__TIMED_OUT;
    f->kafka.cfg.watched = "group";
    config_set_property(&f->kafka.cfg, "sasl.username", "user", FROM_TEST);
    config_set_property(&f->kafka.cfg, "sasl.password", "old", FROM_TEST);
    w = watch_open(&f->kafka.cfg, -1, &f->log_port, &port, NULL);
    config_set_property(&f->kafka.cfg, "sasl.password", "new", FROM_TEST);
    port.start(port.self, &(struct attempt){.message = &waits}, 1000, &result);
    *password = '\0';
    port.next_result(port.self, 1000, &result);
    MOCK_WAIT(strcmp(password, "new") == 0, );
    watch_close(w);
}

/* ---- watching a group ---- */

static struct watch *watch(struct fixture *f, struct processor *port)
{
    brokers.err = RD_KAFKA_RESP_ERR__TIMED_OUT;
    f->kafka.cfg.watched = "group";
    f->kafka.cfg.dlq.enabled = false;
    /* The tests commit offset 1, and a commit beyond the end takes nothing. */
    mock_kafka_write(&f->kafka, TOPIC, 0, NULL, "{}", 2, NULL, 0);
    return watch_open(&f->kafka.cfg, -1, &f->log_port, port, NULL);
}

static void commit(const struct fixture *f, int64_t offset)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);

    rd_kafka_topic_partition_list_add(list, TOPIC, 0)->offset = offset;
    assert_int_equal(rd_kafka_commit(f->rk, list, 0), 0);
    rd_kafka_topic_partition_list_destroy(list);
}

/* Returns what the group has made of a record of partition 0. */
static struct attempt_result watched(const struct processor *port, int64_t offset)
{
    const struct message m = {.topic = TOPIC, .offset = offset};
    const struct attempt attempt = {.message = &m};
    struct attempt_result r = {0};

    MOCK_WAIT(port->start(port->self, &attempt, clock_now_ms(), &r) == ATTEMPT_ANSWERED,
              port->next_result(port->self, clock_now_ms(), &r));
    return r;
}

TEST(a_partition_without_a_leader_does_not_stop_the_watch_of_the_others)
{
    struct fixture *f = *state;
    struct processor port;
    struct watch *w = watch(f, &port);

    commit(f, 1);
    rd_kafka_mock_partition_set_leader(f->kafka.cluster, TOPIC, 2, -1);
    assert_int_equal(watched(&port, 0).kind, ATTEMPT_OK);
    watch_close(w);
}

/* The cluster keeps 5 MiB. */
static void delete_first_records(struct fixture *f)
{
    static const char value[900000];

    for (int i = 0; i < 9; i++)
        mock_kafka_write(&f->kafka, TOPIC, 0, NULL, value, sizeof(value), NULL, 0);
}

TEST(a_record_is_lost_if_it_is_deleted_before_the_group_has_committed_it)
{
    const struct attempt second = {.message = &(struct message){.topic = TOPIC, .offset = 1}};
    struct attempt_result r;
    struct fixture *f = *state;
    struct processor port;
    struct watch *w = watch(f, &port);

    commit(f, 1);
    assert_int_equal(watched(&port, 0).kind, ATTEMPT_OK);
    delete_first_records(f);
    MOCK_WAIT(fake_log_count(&f->log, EVENT_OFFSETS_EXPIRED) > 0,
              port.start(port.self, &second, clock_now_ms(), &r);
              port.next_result(port.self, clock_now_ms(), &r));
    commit(f, 9);
    assert_int_equal(watched(&port, 1).kind, ATTEMPT_REJECT);
    assert_int_equal(watched(&port, 8).kind, ATTEMPT_OK);
    assert_int_equal(fake_log_count(&f->log, EVENT_OFFSETS_EXPIRED), 1);
    watch_close(w);
}

/* The marker at the end of a transaction has an offset, too. */
TEST(deleted_offsets_are_lost_orders_only_if_they_had_records)
{
    struct fixture *f = *state;
    struct processor port;
    struct watch *w = watch(f, &port);

    commit(f, 1);
    delete_first_records(f);
    assert_int_equal(watched(&port, 0).kind, ATTEMPT_OK);
    commit(f, 9);
    assert_int_equal(watched(&port, 8).kind, ATTEMPT_OK);
    assert_int_equal(fake_log_count(&f->log, EVENT_OFFSETS_EXPIRED), 0);
    assert_int_equal(watched(&port, 1).kind, ATTEMPT_REJECT);
    watch_close(w);
}

TEST(a_record_that_is_deleted_right_after_its_commit_is_not_lost)
{
    struct fixture *f = *state;
    struct processor port;
    struct watch *w = watch(f, &port);

    commit(f, 1);
    assert_int_equal(watched(&port, 0).kind, ATTEMPT_OK);
    commit(f, 9);
    delete_first_records(f);
    assert_int_equal(watched(&port, 1).kind, ATTEMPT_OK);
    assert_int_equal(fake_log_count(&f->log, EVENT_OFFSETS_EXPIRED), 0);
    watch_close(w);
}

static void (*on_throttle)(rd_kafka_t *rk, const char *broker, int32_t id, int ms, void *opaque);

/* Replaces librdkafka's function: the mock cluster has no quotas. */
void rd_kafka_conf_set_throttle_cb(rd_kafka_conf_t *,
                                   void (*callback)(rd_kafka_t *rk, const char *broker, int32_t id,
                                                    int ms, void *opaque))
{
    on_throttle = callback;
}

TEST(a_quota_stops_the_questions_for_ten_times_its_delay)
{
    struct fixture *f = *state;
    int64_t began_ms = clock_now_ms();

    offset_probe_ask(f->probe, 0, 0, 0);
    assert_false(offset_probe_pauses(f->probe, 0));
    on_throttle(NULL, "broker", 1, 30, f->probe);
    assert_true(offset_probe_pauses(f->probe, 0));
    MOCK_WAIT(!offset_probe_pauses(f->probe, 0), );
    assert_true(clock_now_ms() - began_ms >= 300);
}
