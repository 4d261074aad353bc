#include "kafka/member/topic_guard.h"

#include <inttypes.h>

#include "kafka/client/kafka_ask.h"

int topic_allows_deferring(const struct config *cfg, struct err *e)
{
    int64_t needed_ms = 2 * config_deferring_ms(cfg);
    struct kafka_cleanup cleanup;

    if (needed_ms == 0)
        return 1;
    cleanup = kafka_read_own_cleanup(cfg);
    if (cleanup.compacts)
        return err_set(
            e, ERR_USAGE,
            "retry.keep_trying is set (from %s), but the topic %s is compacted, so Kafka "
            "could delete an order that is still being tried; set cleanup.policy=delete "
            "for the topic, or remove the setting",
            config_origin_words(cfg, "retry.keep_trying").text, cfg->kafka.topic);
    if (cleanup.retention_ms < needed_ms)
        return err_set(
            e, ERR_USAGE,
            "retry.keep_trying is %s (from %s), but the topic %s has retention.ms=%" PRId64
            ", so Kafka could delete an order that is still being tried; raise "
            "retention.ms to at least %" PRId64 ", or lower the setting",
            cfg->retry.keep_trying, config_origin_words(cfg, "retry.keep_trying").text,
            cfg->kafka.topic, cleanup.retention_ms, needed_ms);
    return cleanup.is_known;
}
