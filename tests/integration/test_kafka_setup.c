/* Topics that we create, and questions to a broker that lacks the admin requests. */

#include <dlfcn.h>
#include <string.h>

#include "kafka/onlooker/action_topic_setup.h"
#include "kafka/onlooker/group_members.h"
#include "kafka/onlooker/kafka_preflight.h"
#include "support/fake_log.h"
#include "support/mock_kafka.h"
#include "support/test.h"

static struct mock_kafka kafka;

/* It says that each topic exists already, unless it refuses the retention. */
static struct controller {
    rd_kafka_resp_err_t refusal, answer;
    bool has_retention;
    int requests;
} controller;

/* The next three replace librdkafka's functions: its mock cluster creates no topics. */
rd_kafka_resp_err_t rd_kafka_NewTopic_set_config(rd_kafka_NewTopic_t *, const char *name,
                                                 const char *)
{
    controller.has_retention |= strcmp(name, "retention.ms") == 0;
    return RD_KAFKA_RESP_ERR_NO_ERROR;
}

/* A request to delete no groups fails at once, and its event carries our answer. */
void rd_kafka_CreateTopics(rd_kafka_t *rk, rd_kafka_NewTopic_t **, size_t,
                           const rd_kafka_AdminOptions_t *, rd_kafka_queue_t *answers)
{
    controller.answer =
        controller.has_retention ? controller.refusal : RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS;
    controller.has_retention = false;
    controller.requests++;
    rd_kafka_DeleteGroups(rk, NULL, 0, NULL, answers);
}

rd_kafka_resp_err_t rd_kafka_event_error(rd_kafka_event_t *event)
{
    rd_kafka_resp_err_t (*real)(rd_kafka_event_t *);

    if (rd_kafka_event_type(event) == RD_KAFKA_EVENT_DELETEGROUPS_RESULT)
        return controller.answer;
    *(void **)&real = dlsym(RTLD_NEXT, "rd_kafka_event_error");
    return real(event);
}

static int set_up(void **)
{
    controller = (struct controller){0};
    mock_kafka_open(&kafka);
    mock_kafka_set(&kafka, "dlq.enabled", "false");
    return 0;
}

static int tear_down(void **)
{
    mock_kafka_close(&kafka);
    return 0;
}

EACH_TEST(set_up, tear_down)

TEST(a_refused_retention_is_left_to_the_broker)
{
    static const struct {
        rd_kafka_resp_err_t refusal, result;
    } cases[] = {
        {RD_KAFKA_RESP_ERR_POLICY_VIOLATION, RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS},
        {RD_KAFKA_RESP_ERR_INVALID_CONFIG, RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS},
        {RD_KAFKA_RESP_ERR_INVALID_REQUEST, RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS},
        {RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT, RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT},
    };
    rd_kafka_t *rk = kafka_guest_new(&kafka.cfg, "group", NULL);

    mock_kafka_set(&kafka, "tracker.actions_topic", "actions");
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct new_topic topic = action_topic_describe(rk, &kafka.cfg);

        controller.refusal = cases[i].refusal;
        assert_int_equal(topic_create(rk, NULL, &topic), cases[i].result);
    }
    rd_kafka_destroy_flags(rk, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
}

TEST(a_topic_that_only_the_controller_knows_yet_passes_the_preflight)
{
    struct preflight_report report = {.printed = -1}; /* so it prints nothing */
    struct fake_log log = {0};
    const struct log port = fake_log_port(&log);

    mock_kafka_set(&kafka, "kafka.create_topics", "true");
    rd_kafka_mock_topic_set_error(kafka.cluster, kafka.cfg.kafka.topic,
                                  RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
    assert_int_equal(kafka_preflight_run(&kafka.cfg, &port, &report, NULL), 0);
    assert_int_equal(controller.requests, 1);
    assert_false(report.is_wrong);
    fake_log_release(&log);
}

TEST(a_broker_that_cannot_describe_groups_leaves_the_members_unknown)
{
    struct group_members_asker asker = {0};
    struct group_members members = {0};
    struct err e = {0};

    MOCK_WAIT(strstr(e.text, "does not describe groups"),
              assert_int_equal(group_members_list(&asker, &kafka.cfg, "group", &members, &e), -1));
    group_members_release(&asker);
}
