#include "record/earlier/log_lines.h"

#include <string.h>

enum log_event_id earlier_log_event(const char *message)
{
    static const struct {
        const char *message;
        enum log_event_id event;
    } messages[] = {
        {"periodic metrics", EVENT_TRACKER_METRICS},
        {"tracker started", EVENT_TRACKER_STARTED},
        {"tracker stopped", EVENT_TRACKER_STOPPED},
        {"partition assigned", EVENT_PARTITION_ASSIGNED},
        {"Kafka is away, trying until it is back", EVENT_KAFKA_UNAVAILABLE},
        {"Kafka is back", EVENT_KAFKA_AVAILABLE},
    };

    for (size_t i = 0; i < sizeof(messages) / sizeof(messages[0]); i++)
        if (strcmp(messages[i].message, message) == 0)
            return messages[i].event;
    return EVENT_NONE;
}
