#include "record/log/log_event.h"

#include <string.h>

#include "record/stored_words.h"

#define ROW(id, its_name, its_level, ...) \
    [id] = {.name = (its_name), .level = (its_level), .message = __VA_ARGS__},
/* These two are initializers, which cannot have parentheses. */
/* NOLINTBEGIN(bugprone-macro-parentheses) */
#define UNTIL(id) .end = &log_events[id]
#define OWN_WORDS .has_own_words = true
/* NOLINTEND(bugprone-macro-parentheses) */

const struct log_event log_events[EVENT_COUNT] = {LOG_EVENTS(ROW)};

enum log_event_id log_event_find(const char *name, size_t len)
{
    for (int i = EVENT_NONE + 1; i < EVENT_COUNT; i++) {
        const char *known = log_events[i].name;

        if (strlen(known) == len && memcmp(known, name, len) == 0)
            return (enum log_event_id)i;
    }
    return EVENT_NONE;
}

bool log_event_lasts_until(enum log_event_id event, enum log_event_id end)
{
    return log_events[event].end == &log_events[end];
}

bool log_event_is_refusal(const struct log_event *event)
{
    return event == &log_events[EVENT_RECORD_DEAD_LETTERED] ||
           event == &log_events[EVENT_RECORD_DROPPED];
}

static const struct {
    enum log_event_id event; /* EVENT_NONE: all events */
    const char *name;
    const char *earlier;
} earlier_fields[] = {
    {EVENT_TRACKER_STOPPED, "remaining", "left"},
    {EVENT_JOURNAL_OPENED, "after_clean_stop", "clean"},
    {EVENT_PARTITION_ASSIGNED, "journal_offset", "journal"},
    {EVENT_PARTITION_ASSIGNED, "committed_offset", "committed"},
    {EVENT_PARTITION_ASSIGNED, "low_watermark", "low"},
    {EVENT_PARTITION_ASSIGNED, "high_watermark", "high"},
    {EVENT_NONE, "similar_lines_omitted", "repeated"},
};

const char *log_event_earlier_field(const struct log_event *event, const char *name)
{
    for (size_t i = 0; i < sizeof(earlier_fields) / sizeof(earlier_fields[0]); i++)
        if ((earlier_fields[i].event == EVENT_NONE ||
             event == &log_events[earlier_fields[i].event]) &&
            strcmp(earlier_fields[i].name, name) == 0)
            return earlier_fields[i].earlier;
    return NULL;
}

enum log_event_id log_event_find_earlier(const char *message)
{
    static const struct {
        const char *message;
        enum log_event_id event;
    } messages[] = {
        {STORED_METRICS, EVENT_TRACKER_METRICS},
        {STORED_STARTED, EVENT_TRACKER_STARTED},
        {STORED_STOPPED, EVENT_TRACKER_STOPPED},
        {STORED_ASSIGNED, EVENT_PARTITION_ASSIGNED},
        {STORED_KAFKA_UNAVAILABLE, EVENT_KAFKA_UNAVAILABLE},
        {STORED_KAFKA_AVAILABLE, EVENT_KAFKA_AVAILABLE},
    };

    for (size_t i = 0; i < sizeof(messages) / sizeof(messages[0]); i++)
        if (strcmp(messages[i].message, message) == 0)
            return messages[i].event;
    return EVENT_NONE;
}
