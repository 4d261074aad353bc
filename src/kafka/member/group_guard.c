#include "kafka/member/group_guard.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "base/shell_word.h"
#include "base/stop.h"
#include "config/key.h"
#include "kafka/client/kafka_ask.h"
#include "kafka/client/kafka_internal.h"
#include "kafka/client/offset_query.h"
#include "record/commits/commit_text.h"

#define READ_MS 5000 /* after that the tracker joins; each assignment is checked again */
#define POLL_MS 5

int group_allows(const struct config *cfg, const char *processor, struct err *e)
{
    if (cfg->processor.kind != PROCESSOR_SIMULATE || !processor_is_code(processor))
        return 0;
    return err_set(e, ERR_USAGE,
                   "processor.kind is simulate (from %s), but a handler (%s) has processed the "
                   "orders of the group %s.\n"
                   "To process them, set processor.kind: %s and its settings as before.\n"
                   "To simulate, set another kafka.consumer_group.",
                   config_origin_words(cfg, "processor.kind").text, processor,
                   cfg->kafka.consumer_group, processor);
}

enum log_event_id group_judge(enum processor_kind kind, const struct group_past *past)
{
    bool was_simulated = *past->processor && !processor_is_code(past->processor);

    if (kind == PROCESSOR_SIMULATE)
        return past->has_begun && !*past->processor ? EVENT_GROUP_UNKNOWN : EVENT_NONE;
    return was_simulated && past->records > 0 ? EVENT_GROUP_SIMULATED : EVENT_NONE;
}

/* Code that one tracker of the group has counts for all. */
static void take_answer(struct group_past *past, const struct offset_answer *answer)
{
    for (size_t i = 0; i < answer->count; i++) {
        const struct assigned_partition *p = &answer->partitions[i];
        const struct commit_text here = {.offset = p->committed};
        struct commit_text text;

        offset_query_read(&answer->committed->elems[i], &here, &text);
        if (!*past->processor || processor_is_code(text.processor))
            memcpy(past->processor, text.processor, sizeof(past->processor));
        past->has_begun |= p->committed >= 0;
        past->records += p->committed > p->low ? p->committed - (p->low > 0 ? p->low : 0) : 0;
    }
}

bool group_ask_past(const struct config *cfg, struct group_past *past)
{
    rd_kafka_t *rk = kafka_guest_new(cfg, cfg->kafka.consumer_group, NULL);
    struct offset_query *query = rk ? offset_query_new(rk, NULL, cfg->kafka.topic, NULL, -1) : NULL;
    int64_t deadline = clock_now_ms() + READ_MS;

    bool is_known = false;

    while (rk && !is_known && clock_now_ms() < deadline && stop_count() == 0) {
        const struct offset_answer *answer = offset_query_turn(query, NULL);

        if (answer && answer->count > answer->unknown_count) {
            take_answer(past, answer);
            is_known = true;
        } else if (answer && answer->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART) {
            is_known = true; /* a topic that does not exist has no commits */
        } else {
            poll(NULL, 0, POLL_MS);
        }
    }
    if (offset_query_free(query))
        kafka_close(rk);
    return is_known;
}

bool group_has_placeholder(const struct config *cfg)
{
    return !cfg->watched && strstr(cfg->kafka.consumer_group, "${");
}

int group_check_name(const struct config *cfg, struct err *e)
{
    struct group_past past = {0};

    if (!group_ask_past(cfg, &past))
        return 0;
    if (past.has_begun)
        return 1;
    return err_set(
        e, ERR_USAGE,
        "kafka.consumer_group: %s is not expanded in this setting, and a new group of that name "
        "would process all orders again; write the name itself, or set KAFKA_CONSUMER_GROUP",
        cfg->kafka.consumer_group);
}

/* The monitor repeats the remedy, unless the format is that of the demonstration. */
static void log_simulated(const struct config *cfg, int64_t orders, const struct log *log)
{
    LOCAL_STRBUF remedy = {0};
    LOCAL_STRBUF group = {0};

    shell_word_add(&group, cfg->kafka.consumer_group);
    strbuf_addf(&remedy,
                "to process them, and all later orders again, stop the tracker, run "
                "kafka-consumer-groups --bootstrap-server %s --group %s --topic %s "
                "--reset-offsets --to-earliest --execute, and start it again; without Kafka's "
                "tools, start it with a new kafka.consumer_group instead",
                cfg->kafka.broker, group.data, cfg->kafka.topic);
    log_with(log, EVENT_GROUP_SIMULATED, NULL, LOG_INT("orders", orders),
             LOG_TEXT("group", cfg->kafka.consumer_group),
             LOG_TEXT("format", key_find("order.format")->choices[cfg->order.format]),
             LOG_TEXT("remedy", remedy.data));
}

int group_check(const struct config *cfg, const char *recorded, const struct log *log,
                struct err *e)
{
    struct group_past past = {0};
    enum log_event_id warning;

    snprintf(past.processor, sizeof(past.processor), "%s", recorded);
    if (cfg->processor.kind != PROCESSOR_WATCH && !processor_is_code(recorded))
        group_ask_past(cfg, &past);
    if (group_allows(cfg, past.processor, e) < 0)
        return -1;
    warning = group_judge(cfg->processor.kind, &past);
    if (warning == EVENT_GROUP_SIMULATED)
        log_simulated(cfg, past.records, log);
    else if (warning != EVENT_NONE)
        log_with(log, warning, NULL, LOG_INT("orders", past.records),
                 LOG_TEXT("group", cfg->kafka.consumer_group),
                 LOG_TEXT("remedy", "if your handler has processed this group's orders before, "
                                    "stop this tracker, and set processor.kind; if another "
                                    "program uses this group, stop this tracker, and see "
                                    "troubleshooting.md#simulated-orders"));
    return 0;
}
