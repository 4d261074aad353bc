#include "kafka/client/kafka_topic_id.h"

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "kafka/client/kafka_internal.h"

static atomic_bool has_changed;
static atomic_bool may_concern_orders;
static const char *topic_without_orders;
static atomic_bool has_own_debug; /* the user has asked for no debug messages */

void kafka_topic_id_watch(rd_kafka_conf_t *conf)
{
    char contexts[512];
    char more[sizeof(contexts) + 16];
    int version = rd_kafka_version();

    if (version < 0x02050000 || version >= 0x020a0000)
        return;
    kafka_conf_get(conf, "debug", contexts, sizeof(contexts));
    snprintf(more, sizeof(more), "%s%smetadata", contexts, *contexts ? "," : "");
    rd_kafka_conf_set(conf, "debug", more, NULL, 0);
    atomic_store(&has_own_debug, !*contexts);
}

void kafka_topic_id_set_apart(const char *topic)
{
    topic_without_orders = topic;
}

static bool is_set_apart(const char *text)
{
    char words[TOPIC_SIZE + 32];

    if (!topic_without_orders)
        return false;
    snprintf(words, sizeof(words), "Topic %s changed id ", topic_without_orders);
    return strstr(text, words) != NULL;
}

bool kafka_topic_id_read(int level, const char *text)
{
    /* "Topic orders changed id from P0mY/c6lT1uxHKm7kLJcog to enU5BEHqQ+ClcBiPMm4p1Q". The first id
     * of a topic replaces one of zeros. */
    const char *from = strstr(text, " changed id from ");

    if (from && !strstr(from, " from AAAAAAAAAAAAAAAAAAAAAA ")) {
        if (!is_set_apart(text))
            atomic_store(&may_concern_orders, true);
        atomic_store(&has_changed, true);
    }
    return level >= 7 && atomic_load(&has_own_debug);
}

bool kafka_topic_id_has_changed(void)
{
    return atomic_load(&has_changed);
}

bool kafka_topic_id_may_concern_orders(void)
{
    return atomic_load(&may_concern_orders);
}
