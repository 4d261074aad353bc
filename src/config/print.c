#include <string.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/json_writer.h"
#include "base/porcelain.h"
#include "config/config.h"
#include "config/key.h"
#include "config/secret.h"
#include "config/trace_section.h"
#include "base/stable_hash.h"

/* ---- Effective settings ---- */

static void add_property_value(struct strbuf *out, const struct config_property *p)
{
    LOCAL_STRBUF shown = {0};

    secret_mask_property(&shown, p->name, p->value);
    yaml_string(out, strbuf_text(&shown));
}

static void add_text(struct strbuf *out, const struct key *key, const struct config *cfg)
{
    LOCAL_STRBUF shown = {0};

    secret_mask_setting(&shown, key, key_text(key, cfg));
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
        add_property_value(out, p);
        strbuf_addf(out, "  # %s\n", setting_origin_words(p->origin).text);
    }
}

static void print_value(const struct config *cfg, const struct key *key, struct strbuf *out)
{
    strbuf_addf(out, "  %s: ", key_leaf(key));
    if (key->type == KEY_TEXT)
        add_text(out, key, cfg);
    else
        key_format(key, cfg, out);
    strbuf_addf(out, "  # %s", config_origin_words(cfg, key->name).text);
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

static void add_row(const char *name, struct setting_origin origin, const char *value,
                    const char *shown, struct strbuf *out)
{
    const struct setting_origin_words from = setting_origin_words(origin);
    bool is_whole = strcmp(shown, value) == 0;
    LOCAL_STRBUF form = {0};

    strbuf_adds(&form, is_whole ? "whole" : "masked");
    /* start.sh compares two starts, in a private file. Elsewhere, a hash would help to guess. */
    if (!is_whole && getenv("ORDER_TRACKER_HASH_SECRETS"))
        strbuf_addf(&form, ":%" PRIx64, stable_hash(0, value, strlen(value)));
    porcelain_add_line(out,
                       (const char *[]){name, from.source, from.place, form.data, shown, NULL});
}

static void add_property_rows(const struct config *cfg, const struct key *key, struct strbuf *out)
{
    for (size_t i = 0; i < cfg->kafka.property_count; i++) {
        const struct config_property *p = &cfg->kafka.properties[i];
        LOCAL_STRBUF name = {0}, shown = {0};

        strbuf_addf(&name, "%s.%s", key->name, p->name);
        secret_mask_property(&shown, p->name, p->value);
        add_row(name.data, p->origin, p->value, strbuf_text(&shown), out);
    }
}

void config_print_porcelain(const struct config *cfg, struct strbuf *out)
{
    for (size_t i = 0; i < key_count; i++) {
        const struct key *key = &key_table[i];
        LOCAL_STRBUF value = {0}, shown = {0};

        key_format(key, cfg, &value);
        secret_mask_setting(&shown, key, strbuf_text(&value));
        if (key->type == KEY_MAP)
            add_property_rows(cfg, key, out);
        else
            add_row(key->name, cfg->origins[i], strbuf_text(&value), strbuf_text(&shown), out);
    }
}
