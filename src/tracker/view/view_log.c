/* The view shows an entry of the log if it is an error, has a remedy, or ends a trouble that the
 * view has shown. */

#include "tracker/view/view.h"

#include <inttypes.h>
#include <string.h>

#include "base/list.h"
#include "record/log/log_event.h"

/* The fields that say where. The others are for programs. */
#define PLACES "file, broker, topic, group, name, partition, offset, from, to, orders"

static bool is(const struct log_entry *entry, enum log_event_id id)
{
    return entry->event == &log_events[id];
}

/* If the partitions of a single broker move away, no event ends its outage. */
static const struct log_event *find_end(const struct log_entry *entry)
{
    return is(entry, EVENT_BROKER_UNAVAILABLE) ? NULL : entry->event->end;
}

static const char *find_remedy(const struct log_entry *entry)
{
    for (size_t i = 0; i < entry->field_count; i++)
        if (entry->fields[i].name && strcmp(entry->fields[i].name, "remedy") == 0)
            return entry->fields[i].text;
    return NULL;
}

/* Appends " (partition 3, offset 17)", without what the text names already. */
static void add_places(const struct log_entry *entry, struct strbuf *text)
{
    size_t count = 0;

    for (size_t i = 0; i < entry->field_count; i++) {
        const struct log_field *f = &entry->fields[i];
        bool is_number = f->kind == LOG_FIELD_INT;

        if (!f->name || !list_has(PLACES, f->name))
            continue;
        if (!is_number && (!f->text || (entry->error && strstr(entry->error, f->text))))
            continue;
        strbuf_addf(text, "%s%s ", count++ > 0 ? ", " : " (", f->name);
        if (is_number)
            strbuf_addf(text, "%" PRId64, f->integer);
        else
            strbuf_adds(text, f->text);
    }
    strbuf_adds(text, count > 0 ? ")" : "");
}

static void report(struct view *v, const struct log_entry *entry)
{
    struct view_report r = {VIEW_OTHERS, entry->level, .one = "time", .many = "times"};
    LOCAL_STRBUF text = {0}, setting = {0};

    r.remedy = find_remedy(entry);
    r.end = find_end(entry);
    if (!r.remedy && !r.end && entry->level < LOG_ERROR)
        return;
    if (is(entry, EVENT_CIRCUIT_BREAKER_OPENED) && entry->error) {
        strbuf_adds(&text, "orders keep failing: ");
        view_add_error(v, entry->error, &text);
        if (view_add_setting(v, v->last_status, &setting))
            r.remedy = setting.data;
    } else {
        strbuf_adds(&text, entry->event->message);
        add_places(entry, &text);
        if (entry->error)
            strbuf_addf(&text, ": %s", entry->error);
    }
    r.headline = r.cause = text.data;
    view_report(v, &r);
}

/* The other files of the view and the end of the session show these with more knowledge. */
static bool is_shown_elsewhere(const struct view *v, const struct log_entry *entry)
{
    if (is(entry, EVENT_PROCESSOR_UNAVAILABLE))
        return v->handler != PROCESSOR_WATCH;
    return is(entry, EVENT_PROCESSOR_ENDED) || is(entry, EVENT_TRACKER_STOPPED);
}

void view_log(void *view, const struct log_entry *entry)
{
    struct view *v = view;

    if (entry->level < LOG_INFO || is_shown_elsewhere(v, entry))
        return;
    if (is(entry, EVENT_TRACKER_PAUSED) || is(entry, EVENT_TRACKER_RESUMED) ||
        is(entry, EVENT_TRACKER_RESTARTING) || is(entry, EVENT_TRACKER_RECONNECTING) ||
        is(entry, EVENT_BROKER_AVAILABLE)) {
        view_say(v, entry->level, entry->event->message);
    } else if (view_has_trouble(v, VIEW_OTHERS, entry->event)) {
        view_end(v, VIEW_OTHERS, entry->event);
        view_say(v, LOG_INFO, entry->event->message);
    } else {
        report(v, entry);
    }
}
