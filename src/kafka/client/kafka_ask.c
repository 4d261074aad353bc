#include "kafka/client/kafka_ask.h"

#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <inttypes.h>

#include "kafka/client/kafka_login.h"
#include "kafka/client/known_brokers.h"
#include "kafka/client/kafka_topic_id.h"
#include "base/time_units.h"

/* Questions to Kafka. Each blocks until there is an answer, or its time is over. */

#define CLEANUP_MS 10000

int kafka_left_ms(int64_t deadline)
{
    int64_t left = deadline - clock_now_ms();

    return left > 1 ? (int)left : 1;
}

void kafka_drop_list(rd_kafka_topic_partition_list_t **list)
{
    if (*list)
        rd_kafka_topic_partition_list_destroy(*list);
    *list = NULL;
}

/* ---- who asks ---- */

static void read_log(const rd_kafka_t *, int level, const char *, const char *text)
{
    kafka_topic_id_read(level, text);
}

static rd_kafka_t *helper_new(rd_kafka_type_t type, rd_kafka_conf_t *conf, struct err *e)
{
    if (!conf)
        return NULL;
    rd_kafka_conf_set_log_cb(conf, read_log);
    rd_kafka_conf_set(conf, "log.queue", "false", NULL, 0);
    return kafka_new(type, conf, NULL, e);
}

rd_kafka_t *kafka_helper_new(rd_kafka_conf_t *conf, struct err *e)
{
    return helper_new(RD_KAFKA_CONSUMER, conf, e);
}

rd_kafka_t *kafka_helper_new_producer(rd_kafka_conf_t *conf, struct err *e)
{
    return helper_new(RD_KAFKA_PRODUCER, conf, e);
}

/* Both texts may be NULL. */
static rd_kafka_conf_t *guest_conf(const struct config *cfg, const char *group,
                                   const char *isolation, const char *kbytes_ahead, struct err *e)
{
    const struct kafka_property role[] = {
        {.name = "group.id", .value = group, .is_own = true},
        /* A running tracker may use the user's value. */
        {.name = "group.instance.id", .value = "", .is_own = true},
        {.name = "enable.auto.commit", .value = "false", .is_own = true},
        {.name = "enable.partition.eof", .value = "true", .is_own = true},
        {.name = "auto.offset.reset", .value = "earliest", .is_own = true},
        {.name = "allow.auto.create.topics", .value = "false", .is_own = true},
        {.name = "fetch.wait.max.ms", .value = "100"},
        /* A guest waits only briefly, so it cannot try the dead brokers of a list one by one. */
        {.name = "enable.sparse.connections",
         .value = known_brokers_are_several(cfg) ? "false" : "true"},
        {.name = "queued.max.messages.kbytes", .value = kbytes_ahead ? kbytes_ahead : "65536"},
        {.name = "isolation.level",
         .value = isolation ? isolation : "read_committed",
         .is_own = isolation != NULL},
        /* librdkafka keeps a commit for one session while it looks for the coordinator, and
         * destroying the client waits for that, at full CPU load in 2.0.2. With the new protocol
         * the table ends here. */
        {.name = kafka_has_new_protocol(cfg) ? NULL : "session.timeout.ms",
         .value = "1000",
         .is_own = true},
        {.name = "heartbeat.interval.ms", .value = "300", .is_own = true},
        {0},
    };

    return kafka_conf_new(cfg, role, e);
}

static rd_kafka_t *guest_new(rd_kafka_conf_t *conf, struct err *e)
{
    rd_kafka_t *rk = kafka_helper_new(conf, e);

    if (rk)
        rd_kafka_poll_set_consumer(rk);
    return rk;
}

rd_kafka_t *kafka_guest_new(const struct config *cfg, const char *group, struct err *e)
{
    return guest_new(guest_conf(cfg, group, NULL, NULL, e), e);
}

rd_kafka_t *kafka_guest_new_isolated(const struct config *cfg, const char *group,
                                     const char *isolation, struct err *e)
{
    return guest_new(guest_conf(cfg, group, isolation, NULL, e), e);
}

rd_kafka_t *kafka_guest_new_small(const struct config *cfg, const char *group, struct err *e)
{
    return guest_new(guest_conf(cfg, group, NULL, "8192", e), e);
}

rd_kafka_t *kafka_guest_new_unguided(const struct config *cfg, const char *group, struct err *e)
{
    rd_kafka_conf_t *conf = guest_conf(cfg, group, NULL, NULL, e);
    LOCAL_STRBUF lookup = {0};

    if (!conf)
        return NULL;
    rd_kafka_conf_set(conf, "bootstrap.servers", cfg->kafka.broker, NULL, 0);
    rd_kafka_conf_set(conf, "enable.sparse.connections", "false", NULL, 0);
    if (config_named_property(cfg, "client.dns.lookup", &lookup, NULL) == 0 && lookup.len > 0)
        rd_kafka_conf_set(conf, "client.dns.lookup", lookup.data, NULL, 0);
    return guest_new(conf, e);
}

/* ---- topics and offsets ---- */

bool kafka_is_denied(rd_kafka_resp_err_t err)
{
    return err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED ||
           err == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED ||
           err == RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED;
}

rd_kafka_topic_partition_list_t *kafka_all_partitions(const char *topic, int count)
{
    rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(count);

    rd_kafka_topic_partition_list_add_range(list, topic, 0, count - 1);
    return list;
}

rd_kafka_topic_partition_list_t *kafka_led_partitions(const struct rd_kafka_metadata_topic *topic)
{
    rd_kafka_topic_partition_list_t *led = rd_kafka_topic_partition_list_new(topic->partition_cnt);

    for (int i = 0; i < topic->partition_cnt; i++)
        if (topic->partitions[i].leader >= 0)
            rd_kafka_topic_partition_list_add(led, topic->topic, topic->partitions[i].id)->opaque =
                (void *)(intptr_t)topic->partitions[i].leader;
    return led;
}

rd_kafka_resp_err_t kafka_ask_topic(rd_kafka_t *rk, const char *name, int timeout_ms,
                                    int *partitions, rd_kafka_topic_partition_list_t **led)
{
    rd_kafka_topic_t *topic = rd_kafka_topic_new(rk, name, NULL);
    const struct rd_kafka_metadata *md;
    rd_kafka_resp_err_t err;

    if (!topic)
        return RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION;
    err = rd_kafka_metadata(rk, 0, topic, &md, timeout_ms);
    rd_kafka_topic_destroy(topic);
    if (err)
        return err;
    err = md->topic_cnt == 1 ? md->topics[0].err : RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
    if (!err)
        *partitions = md->topics[0].partition_cnt;
    if (!err && led)
        *led = kafka_led_partitions(&md->topics[0]);
    rd_kafka_metadata_destroy(md);
    return err;
}

static void set_offsets(rd_kafka_topic_partition_list_t *list, int64_t offset)
{
    for (int i = 0; i < list->cnt; i++)
        list->elems[i].offset = offset;
}

static rd_kafka_resp_err_t ask_times(rd_kafka_t *rk, rd_kafka_topic_partition_list_t *list,
                                     int timeout_ms)
{
    rd_kafka_resp_err_t err = RD_KAFKA_RESP_ERR_NO_ERROR;

    if (list->cnt > 0)
        err = rd_kafka_offsets_for_times(rk, list, timeout_ms);
    for (int i = 0; i < list->cnt && !err; i++)
        err = list->elems[i].err;
    return err;
}

rd_kafka_resp_err_t kafka_find_offsets(rd_kafka_t *rk, rd_kafka_topic_partition_list_t *list,
                                       int64_t ms, int timeout_ms)
{
    set_offsets(list, ms);
    return ask_times(rk, list, timeout_ms);
}

bool kafka_is_unsearchable(rd_kafka_resp_err_t err)
{
    return err == RD_KAFKA_RESP_ERR_UNKNOWN || err == RD_KAFKA_RESP_ERR_INVALID_MSG ||
           err == RD_KAFKA_RESP_ERR_INVALID_RECORD;
}

/* One partition fails the question about all, and librdkafka does not say which one. So both halves
 * are asked again, which takes few round trips even for a large topic. */
static rd_kafka_resp_err_t search_some(rd_kafka_t *rk, rd_kafka_topic_partition_t *some, int count,
                                       int64_t deadline)
{
    LOCAL_LIST *asked = rd_kafka_topic_partition_list_new(count);
    int half = count / 2;
    rd_kafka_resp_err_t err;

    for (int i = 0; i < count; i++)
        rd_kafka_topic_partition_list_add(asked, some[i].topic, some[i].partition)->offset =
            some[i].offset;
    err = ask_times(rk, asked, kafka_left_ms(deadline));
    for (int i = 0; i < count && !err; i++) {
        some[i].offset = asked->elems[i].offset;
        some[i].err = RD_KAFKA_RESP_ERR_NO_ERROR;
    }
    if (!kafka_is_unsearchable(err))
        return err;
    if (count == 1) {
        some->err = err;
        return RD_KAFKA_RESP_ERR_NO_ERROR;
    }
    err = search_some(rk, some, half, deadline);
    return err ? err : search_some(rk, some + half, count - half, deadline);
}

rd_kafka_resp_err_t kafka_search_times(rd_kafka_t *rk, rd_kafka_topic_partition_list_t *list,
                                       int timeout_ms)
{
    return search_some(rk, list->elems, list->cnt, clock_now_ms() + timeout_ms);
}

rd_kafka_resp_err_t kafka_search_times_or_first(rd_kafka_t *rk,
                                                rd_kafka_topic_partition_list_t *list,
                                                int timeout_ms)
{
    int64_t deadline = clock_now_ms() + timeout_ms;
    rd_kafka_resp_err_t err = search_some(rk, list->elems, list->cnt, deadline);

    for (int i = 0; i < list->cnt && !err; i++) {
        rd_kafka_topic_partition_t *p = &list->elems[i];

        if (!p->err)
            continue;
        p->offset = RD_KAFKA_OFFSET_BEGINNING;
        err = search_some(rk, p, 1, deadline);
        err = err ? err : p->err;
    }
    return err;
}

rd_kafka_resp_err_t kafka_find_offsets_or_first(rd_kafka_t *rk,
                                                rd_kafka_topic_partition_list_t *list, int64_t ms,
                                                int timeout_ms)
{
    if (ms < 0)
        return kafka_find_offsets(rk, list, ms, timeout_ms);
    set_offsets(list, ms);
    return kafka_search_times_or_first(rk, list, timeout_ms);
}

rd_kafka_resp_err_t kafka_read_commits(rd_kafka_t *rk, rd_kafka_topic_partition_list_t *list,
                                       int timeout_ms)
{
    rd_kafka_resp_err_t err = rd_kafka_committed(rk, list, timeout_ms);

    for (int i = 0; i < list->cnt && !err; i++) {
        err = list->elems[i].err;
        if (list->elems[i].offset < 0)
            list->elems[i].offset = -1;
    }
    return err;
}

void kafka_cluster_id(rd_kafka_t *rk, char *id, size_t size)
{
    char *found = rd_kafka_clusterid(rk, 0);

    snprintf(id, size, "%s", found ? found : "");
    if (found)
        rd_kafka_mem_free(rk, found);
}

/* ---- groups ---- */

static enum cluster_group_state state_of(rd_kafka_consumer_group_state_t state)
{
    switch (state) {
    case RD_KAFKA_CONSUMER_GROUP_STATE_EMPTY:
    case RD_KAFKA_CONSUMER_GROUP_STATE_DEAD:
        return CLUSTER_GROUP_EMPTY;
    case RD_KAFKA_CONSUMER_GROUP_STATE_PREPARING_REBALANCE:
    case RD_KAFKA_CONSUMER_GROUP_STATE_COMPLETING_REBALANCE:
    case RD_KAFKA_CONSUMER_GROUP_STATE_STABLE:
        return CLUSTER_GROUP_ACTIVE;
    default:
        return CLUSTER_GROUP_UNKNOWN;
    }
}

int kafka_compare_groups(const void *a, const void *b)
{
    return strcmp(((const struct cluster_group *)a)->name, ((const struct cluster_group *)b)->name);
}

/* Returns the number of brokers that did not answer. */
static size_t take_list(rd_kafka_event_t *answer, struct arena *arena,
                        struct cluster_group **groups, size_t *count)
{
    const rd_kafka_ListConsumerGroups_result_t *result =
        rd_kafka_event_ListConsumerGroups_result(answer);
    const rd_kafka_ConsumerGroupListing_t **listed =
        rd_kafka_ListConsumerGroups_result_valid(result, count);
    size_t failures = 0;

    *groups = arena_alloc(arena, *count * sizeof(**groups));
    for (size_t i = 0; i < *count; i++) {
        const char *name = rd_kafka_ConsumerGroupListing_group_id(listed[i]);

        (*groups)[i] = (struct cluster_group){
            .name = arena_strndup(arena, name, strlen(name)),
            .state = state_of(rd_kafka_ConsumerGroupListing_state(listed[i])),
        };
    }
    qsort(*groups, *count, sizeof(**groups), kafka_compare_groups);
    rd_kafka_ListConsumerGroups_result_errors(result, &failures);
    return failures;
}

int kafka_list_groups(rd_kafka_t *rk, const rd_kafka_AdminOptions_t *options, int timeout_ms,
                      struct arena *arena, struct cluster_group **groups, size_t *count,
                      struct err *e)
{
    rd_kafka_queue_t *answers = rd_kafka_queue_new(rk);
    rd_kafka_event_t *answer;
    int rc;

    rd_kafka_ListConsumerGroups(rk, options, answers);
    answer = rd_kafka_queue_poll(answers, timeout_ms);
    if (!answer || rd_kafka_event_error(answer))
        rc = err_set(e, ERR_RUNTIME, "Kafka did not list its consumer groups: %s",
                     answer ? rd_kafka_event_error_string(answer) : "no answer");
    else
        rc = take_list(answer, arena, groups, count) > 0;
    rd_kafka_event_destroy(answer);
    rd_kafka_queue_destroy(answers);
    return rc;
}

const struct rd_kafka_group_list *kafka_ask_group(rd_kafka_t *rk, const char *group, int timeout_ms)
{
    const struct rd_kafka_group_list *list;
    rd_kafka_resp_err_t err = rd_kafka_list_groups(rk, group, &list, timeout_ms);

    return err && err != RD_KAFKA_RESP_ERR__PARTIAL ? NULL : list;
}

bool kafka_name_members(const struct rd_kafka_group_list *list, const char *us,
                        char out[KAFKA_MEMBERS_SIZE])
{
    bool is_there = false;
    const char *end = "";
    size_t len = 0;

    for (int i = 0; list->group_cnt > 0 && i < list->groups[0].member_cnt; i++) {
        const struct rd_kafka_group_member_info *m = &list->groups[0].members[i];
        size_t room = KAFKA_MEMBERS_SIZE - sizeof(", ...") - len;
        size_t more = (size_t)snprintf(out + len, room, "%s%.40s on %.45s", len > 0 ? ", " : "",
                                       m->client_id, m->client_host + (*m->client_host == '/'));

        if (us && strcmp(m->member_id, us) == 0)
            is_there = true;
        else if (more < room)
            len += more;
        else
            end = ", ...";
    }
    memcpy(out + len, end, strlen(end) + 1);
    return is_there;
}

/* ---- when records are deleted ---- */

/* A broker has the same time in up to three settings, of which the finest counts. */
static const struct {
    const char *name;
    int64_t unit_ms;
} retentions[] = {{"log.retention.hours", HOUR_MS},
                  {"log.retention.minutes", MINUTE_MS},
                  {"log.retention.ms", 1},
                  {"retention.ms", 1}};

static const char *find_setting(const rd_kafka_ConfigResource_t *resource, const char *name)
{
    size_t count;
    const rd_kafka_ConfigEntry_t **list = rd_kafka_ConfigResource_configs(resource, &count);

    for (size_t i = 0; i < count; i++)
        if (strcmp(rd_kafka_ConfigEntry_name(list[i]), name) == 0)
            return rd_kafka_ConfigEntry_value(list[i]);
    return NULL;
}

/* Only a negative number means "for ever". With 0, Kafka deletes records as soon as it can. */
static void read_retention(struct kafka_cleanup *cleanup, const char *value, int64_t unit_ms)
{
    char *end;
    int64_t count = strtoll(value, &end, 10);

    cleanup->is_known = end != value && *end == '\0';
    if (!cleanup->is_known || count < 0 || ckd_mul(&cleanup->retention_ms, count, unit_ms))
        cleanup->retention_ms = INT64_MAX;
}

static struct kafka_cleanup read_settings(const rd_kafka_ConfigResource_t *resource)
{
    const char *policy = find_setting(resource, "cleanup.policy");
    struct kafka_cleanup cleanup = {.retention_ms = INT64_MAX,
                                    .compacts = policy && strstr(policy, "compact")};

    for (size_t i = 0; i < sizeof(retentions) / sizeof(*retentions); i++) {
        const char *value = find_setting(resource, retentions[i].name);

        if (value)
            read_retention(&cleanup, value, retentions[i].unit_ms);
    }
    if (policy && !strstr(policy, "delete"))
        cleanup.retention_ms = INT64_MAX;
    return cleanup;
}

static struct kafka_cleanup describe(rd_kafka_t *rk, rd_kafka_ResourceType_t type, const char *name)
{
    rd_kafka_ConfigResource_t *resource = rd_kafka_ConfigResource_new(type, name);
    rd_kafka_queue_t *answers = rd_kafka_queue_new(rk);
    struct kafka_cleanup cleanup = {.retention_ms = INT64_MAX};
    const rd_kafka_ConfigResource_t **found;
    rd_kafka_event_t *answer;
    size_t count;

    rd_kafka_DescribeConfigs(rk, &resource, 1, NULL, answers);
    answer = rd_kafka_queue_poll(answers, CLEANUP_MS);
    if (answer && !rd_kafka_event_error(answer)) {
        found = rd_kafka_DescribeConfigs_result_resources(
            rd_kafka_event_DescribeConfigs_result(answer), &count);
        if (count > 0 && !rd_kafka_ConfigResource_error(found[0]))
            cleanup = read_settings(found[0]);
    }
    rd_kafka_event_destroy(answer);
    rd_kafka_queue_destroy(answers);
    rd_kafka_ConfigResource_destroy(resource);
    return cleanup;
}

struct kafka_cleanup kafka_read_cleanup(rd_kafka_t *rk, const char *name)
{
    return describe(rk, RD_KAFKA_RESOURCE_TOPIC, name);
}

struct kafka_cleanup kafka_read_default_cleanup(rd_kafka_t *rk)
{
    int32_t broker = rd_kafka_controllerid(rk, 0);
    char name[16];

    if (broker < 0)
        return (struct kafka_cleanup){.retention_ms = INT64_MAX};
    snprintf(name, sizeof(name), "%" PRId32, broker);
    return describe(rk, RD_KAFKA_RESOURCE_BROKER, name);
}

struct kafka_cleanup kafka_read_own_cleanup(const struct config *cfg)
{
    rd_kafka_t *rk = kafka_guest_new(cfg, cfg->kafka.consumer_group, NULL);
    struct kafka_cleanup cleanup = {.retention_ms = INT64_MAX};

    if (!rk)
        return cleanup;
    cleanup = kafka_read_cleanup(rk, cfg->kafka.topic);
    kafka_close(rk);
    return cleanup;
}
