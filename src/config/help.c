#include "config/help.h"

#include <string.h>

#include "base/json_writer.h"
#include "base/list.h"
#include "config/value.h"

#define WIDTH          80
#define SETTING_INDENT 6

/* The sections and single settings that each program uses. */
static const struct {
    const char *program;
    const char *settings;
} users[] = {
    {"tracker", "app, kafka, order.format, order.id_path, order.time_path, order.status_path, "
                "order.customer_path, order.total_path, order.currency_path, order.part_path, "
                "order.number_path, order.skip_statuses, order.total_in_cents, "
                "order.minor_units, order.registry_url, order.registry_ca_file, "
                "order.descriptor_file, order.message_type, tracker, retry, dlq, processor, "
                "simulate, trace, monitor.fields"},
    {"producer", "app, kafka, order.format, order.id_path, order.time_path, producer, "
                 "order.final_statuses, order.overdue_after, order.kind_field, monitor.fields, "
                 "monitor.index_folder, monitor.index_max_mb, "
                 "monitor.log_file, monitor.stale_seconds, "
                 "order.done, order.failed, trace.topics.NAME.done, trace.topics.NAME.failed, "
                 "trace.topics.NAME.failed_attempts, "
                 "trace.topics.NAME.final, trace.topics.NAME.sets_status, "
                 "trace.topics.NAME.follows, trace.tolerate_skew, "
                 "tracker.events_file, dlq.enabled, dlq.topic, "
                 "tracker.actions_topic, monitor.events_file, "
                 "trace.topics, trace.topics.NAME.format, trace.topics.NAME.id_path, "
                 "trace.topics.NAME.time_path, trace.dead_letter_topics, "
                 "trace.dead_letter_topics.NAME.source, trace.dead_letter_topics.NAME.service, "
                 "trace.ignore_groups, trace.groups"},
    {"monitor",
     "kafka.topic, kafka.consumer_group, order.final_statuses, order.overdue_after, "
     "order.kind_field, "
     "order.holidays, tracker.events_file, tracker.log_file, monitor, trace.topics, trace.endings, "
     "order.done, order.failed, trace.topics.NAME.done, trace.topics.NAME.failed, "
     "trace.topics.NAME.failed_attempts, "
     "trace.topics.NAME.final, trace.topics.NAME.sets_status, trace.confirmed_statuses, "
     "trace.topics.NAME.follows, trace.tolerate_skew, "
     "trace.ignore_groups, trace.groups"},
};

static void add_users(const struct key *key, struct strbuf *out)
{
    LOCAL_STRBUF section = {0}, names = {0};

    strbuf_add(&section, key->name, key_section_len(key));
    for (size_t i = 0; i < sizeof(users) / sizeof(users[0]); i++)
        if (list_has(users[i].settings, section.data) || list_has(users[i].settings, key->name))
            strbuf_addf(&names, "%s%s", names.len > 0 ? ", " : "", users[i].program);
    strbuf_addf(out, "%*sUsed by: %s\n", SETTING_INDENT, "", strbuf_text(&names));
}

static int column_of(const struct strbuf *out)
{
    const char *text = strbuf_text(out);
    const char *newline = strrchr(text, '\n');

    return (int)strlen(newline ? newline + 1 : text);
}

/* Returns how much of the first line of `text` fits into `room` without breaking a word. If
 * possible, the next line does not begin with a dash, with which it would look like an option. */
static size_t fitting_len(const char *text, size_t room)
{
    size_t len = strcspn(text, "\n");
    const char *space = len > room ? memrchr(text, ' ', room + 1) : NULL;

    for (const char *p = space; p; p = memrchr(text, ' ', (size_t)(p - text)))
        if (p[1] != '-')
            return (size_t)(p - text);
    return space ? (size_t)(space - text) : len;
}

void help_add_text(const char *text, int indent, struct strbuf *out)
{
    int margin = indent;
    bool is_item = false;

    while (*text) {
        size_t len = fitting_len(text, (size_t)(WIDTH - margin));

        strbuf_addf(out, "%*s%.*s\n", margin - column_of(out), "", (int)len, text);
        text += len;
        is_item |= *text == '\n';
        margin = is_item && *text == ' ' ? indent + (int)strlen("- ") : indent;
        text += *text != '\0';
    }
}

/* Appends "1 to 100" or "group, always, never"; nothing for a text. */
static void add_allowed(const struct key *key, struct strbuf *out)
{
    if (key->type == KEY_INT || key->type == KEY_NUMBER)
        value_add_range(out, key->min, key->max);
    else if (key->type == KEY_BOOL)
        strbuf_adds(out, "true, false");
    for (size_t i = 0; key->choices[i]; i++)
        strbuf_addf(out, "%s%s", i ? ", " : "", key->choices[i]);
}

static void add_variable(const struct key *key, struct strbuf *out)
{
    strbuf_addf(out, "%*sVariable: %s", SETTING_INDENT, "", key_variable(key).name);
    if (key->type == KEY_MAP)
        strbuf_adds(out, "_*");
    if (key->other_variable)
        strbuf_addf(out, " or %s", key->other_variable);
    strbuf_addc(out, '\n');
}

void help_add_setting(const struct key *key, struct strbuf *out)
{
    LOCAL_STRBUF allowed = {0};

    strbuf_addf(out, "  %s = ", key->name);
    if (key->type == KEY_TEXT)
        yaml_string(out, key->value);
    else
        strbuf_adds(out, key->value);
    strbuf_addc(out, '\n');
    help_add_text(key->help, SETTING_INDENT, out);
    add_allowed(key, &allowed);
    if (allowed.len > 0)
        strbuf_addf(out, "%*sAllowed: %s\n", SETTING_INDENT, "", allowed.data);
    if (key_find(key->name)) /* the settings of a trace have no variables */
        add_variable(key, out);
    add_users(key, out);
}
