#include <string.h>

#include "base/json_writer.h"
#include "base/list.h"
#include "base/porcelain.h"
#include "config/config.h"
#include "config/key.h"
#include "config/secret.h"
#include "config/trace_section.h"
#include "config/value.h"

/* ---- Effective settings ---- */

static void add_text(struct strbuf *out, const char *value, bool is_secret)
{
    LOCAL_STRBUF shown = {0};

    secret_mask(&shown, value, is_secret);
    yaml_string(out, strbuf_text(&shown));
}

static void print_properties(const struct config *cfg, const struct key *key, struct strbuf *out)
{
    if (cfg->kafka.property_count == 0) {
        strbuf_addf(out, "  %s: {}  # default\n", key_leaf(key));
        return;
    }
    strbuf_addf(out, "  %s:\n", key_leaf(key));
    for (size_t i = 0; i < cfg->kafka.property_count; i++) {
        const struct config_property *p = &cfg->kafka.properties[i];

        strbuf_adds(out, "    ");
        yaml_string(out, p->name);
        strbuf_adds(out, ": ");
        add_text(out, p->value, secret_is_possible(p->name));
        strbuf_addf(out, "  # %s\n", p->origin);
    }
}

static void print_value(const struct config *cfg, const struct key *key, struct strbuf *out)
{
    strbuf_addf(out, "  %s: ", key_leaf(key));
    if (key->type == KEY_TEXT)
        add_text(out, key_text(key, cfg), key->is_secret);
    else
        key_format(key, cfg, out);
    strbuf_addf(out, "  # %s", cfg->origins[key - key_table]);
    if (cfg->follows[key - key_table])
        strbuf_addf(out, ", as %s", key->follows);
    strbuf_addc(out, '\n');
}

void config_print(const struct config *cfg, struct strbuf *out)
{
    for (size_t i = 0; i < key_count; i++) {
        const struct key *key = &key_table[i];
        int section = (int)key_section_len(key);

        if (i == 0 || strncmp(key[-1].name, key->name, (size_t)section + 1) != 0)
            strbuf_addf(out, "%.*s:\n", section, key->name);
        if (key->type == KEY_MAP)
            print_properties(cfg, key, out);
        else
            print_value(cfg, key, out);
    }
    trace_section_print(&cfg->trace, out);
}

/* ---- Effective settings, for scripts ---- */

/* Takes an element of config.origins apart. Only the origin in a file has a colon. */
static const char *source_of(const char *origin, const char **place)
{
    if (strchr(origin, ':')) {
        *place = origin;
        return "file";
    }
    if (!strchr(origin, ' ')) {
        *place = "-";
        return "default";
    }
    *place = strchr(origin, ' ') + 1;
    return strncmp(origin, "env ", 4) == 0 ? "env" : "flag";
}

static void add_row(const char *name, const char *origin, const char *value, bool is_secret,
                    struct strbuf *out)
{
    LOCAL_STRBUF shown = {0};
    const char *place;
    const char *source = source_of(origin, &place);
    const char *form;

    secret_mask(&shown, value, is_secret);
    form = strcmp(strbuf_text(&shown), value) == 0 ? "whole" : "masked";
    porcelain_add_line(out, (const char *[]){name, source, place, form, strbuf_text(&shown), NULL});
}

static void add_property_rows(const struct config *cfg, const struct key *key, struct strbuf *out)
{
    for (size_t i = 0; i < cfg->kafka.property_count; i++) {
        const struct config_property *p = &cfg->kafka.properties[i];
        LOCAL_STRBUF name = {0};

        strbuf_addf(&name, "%s.%s", key->name, p->name);
        add_row(name.data, p->origin, p->value, secret_is_possible(p->name), out);
    }
}

void config_print_porcelain(const struct config *cfg, struct strbuf *out)
{
    for (size_t i = 0; i < key_count; i++) {
        const struct key *key = &key_table[i];
        LOCAL_STRBUF value = {0};

        key_format(key, cfg, &value);
        if (key->type == KEY_MAP)
            add_property_rows(cfg, key, out);
        else
            add_row(key->name, cfg->origins[i], strbuf_text(&value), key->is_secret, out);
    }
}

/* ---- The table of settings ---- */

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

static void add_setting(const struct key *key, struct strbuf *out)
{
    const char *other = key->other_variable;
    size_t before;

    strbuf_addf(out, "  %s = ", key->name);
    if (key->type == KEY_TEXT)
        yaml_string(out, key->value);
    else
        strbuf_adds(out, key->value);
    strbuf_addf(out, "\n      %s\n      ", key->help);
    before = out->len;
    add_allowed(key, out);
    if (key->type == KEY_MAP)
        strbuf_adds(out, "also -X name=value and -F FILE; KAFKA_PROPERTIES_SASL_PASSWORD sets "
                         "sasl.password\n");
    else
        strbuf_addf(out, "%s%s%s%s\n", out->len > before ? "; " : "", key_variable(key).name,
                    other ? " or " : "", other ? other : "");
}

/* ---- Which program reads what ---- */

/* Sections and single settings. */
static const struct {
    const char *program;
    const char *settings;
} readers[] = {
    {"producer", "app, kafka, order.format, order.id_path, order.time_path, producer, dlq.enabled, "
                 "dlq.topic, monitor.events_file, monitor.max_orders"},
    {"tracker", "app, kafka, order, tracker, retry, dlq, processor, simulate"},
    {"monitor", "kafka.topic, kafka.consumer_group, order.final_statuses, order.overdue_after, "
                "tracker.events_file, tracker.log_file, monitor"},
};

static bool is_read_by(const struct key *key, const char *program)
{
    LOCAL_STRBUF section = {0};

    strbuf_add(&section, key->name, key_section_len(key));
    for (size_t i = 0; i < sizeof(readers) / sizeof(readers[0]); i++)
        if (strcmp(readers[i].program, program) == 0)
            return list_has(readers[i].settings, section.data) ||
                   list_has(readers[i].settings, key->name);
    return false;
}

void key_help(const char *program, struct strbuf *out)
{
    for (size_t i = 0; i < key_count; i++) {
        if (!program || is_read_by(&key_table[i], program))
            add_setting(&key_table[i], out);
    }
}
