#include "support/feed_log.h"

#include <string.h>

#include "base/json_writer.h"
#include "base/rfc3339.h"
#include "base/strbuf.h"
#include "support/test.h"

static const char *event_with(const char *message)
{
    for (int i = EVENT_NONE + 1; i < EVENT_COUNT; i++)
        if (strcmp(log_events[i].message, message) == 0)
            return log_events[i].name;
    return NULL;
}

void feed_log(struct flow_summary *d, int64_t at_ms, const char *level, const char *message,
              const char *metadata)
{
    feed_log_error(d, at_ms, level, message, "", metadata);
}

void feed_log_error(struct flow_summary *d, int64_t at_ms, const char *level, const char *message,
                    const char *error, const char *metadata)
{
    char time[RFC3339_SIZE];
    struct strbuf text = {0};
    struct log_line line;
    struct place place = {.tracker = d->number};
    const char *event = event_with(message);

    rfc3339_format(at_ms, time);
    strbuf_addf(&text, "{\"timestamp\":\"%s\",\"level\":\"%s\",", time, level);
    if (event)
        strbuf_addf(&text, "\"event\":\"%s\",", event);
    strbuf_addf(&text, "\"message\":\"%s\",", message);
    if (*error)
        strbuf_addf(&text, "\"error\":\"%s\",", error);
    strbuf_addf(&text, "\"metadata\":%s}", metadata);
    assert_int_equal(log_line_parse(&line, text.data, text.len), 0);
    flow_summary_log_line(d, &line, &place);
    log_line_release(&line);
    strbuf_release(&text);
}

void feed_log_entry(struct flow_summary *d, int64_t at_ms, const struct log_entry *entry)
{
    LOCAL_STRBUF metadata = {0};
    struct json_writer json = json_writer_on(&metadata);

    if (entry->event->level == LOG_DEBUG)
        return;
    json_begin_object(&json, NULL);
    for (const struct log_field *f = entry->fields; f < entry->fields + entry->field_count; f++) {
        if (f->name && f->kind == LOG_FIELD_TEXT)
            json_text(&json, f->name, f->text);
        if (f->name && f->kind == LOG_FIELD_INT)
            json_int(&json, f->name, f->integer);
        if (f->name && f->kind == LOG_FIELD_JSON)
            json_raw(&json, f->name, f->text, strlen(f->text));
        if (!f->name && strlen(f->text) > 2) /* the members of an object */
            json_raw(&json, NULL, f->text + 1, strlen(f->text) - 2);
    }
    json_end_object(&json);
    feed_log_error(d, at_ms, log_level_names[entry->event->level], entry->event->message,
                   entry->error ? entry->error : "", metadata.data);
}

void feed_journal(struct flow_summary *d, const struct fake_journal *j, size_t *followed,
                  int64_t now_ms)
{
    for (; *followed < j->count; ++*followed) {
        const struct fake_batch *b = &j->batches[*followed];

        for (size_t at = 0, len; at < b->len; at += len) {
            struct journal_line line;

            len = strcspn(b->lines + at, "\n") + 1;
            assert_int_equal(journal_line_parse(&line, b->lines + at, len - 1), 0);
            flow_summary_event(d, &line, &(struct place){.tracker = d->number, .len = len}, now_ms);
        }
    }
}
