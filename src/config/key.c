#include "config/key.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/blank.h"
#include "base/list.h"
#include "base/mem.h"
#include "config/suggest.h"
#include "config/value.h"
#include "settings/header_list.h"

/* ---- Names ---- */

const struct key *key_find(const char *name)
{
    for (size_t i = 0; i < key_count; i++) {
        if (strcmp(key_table[i].name, name) == 0)
            return &key_table[i];
    }
    return NULL;
}

size_t key_section_len(const struct key *key)
{
    return strcspn(key->name, ".");
}

const char *key_leaf(const struct key *key)
{
    return key->name + key_section_len(key) + 1;
}

struct key_variable key_variable(const struct key *key)
{
    struct key_variable v = {0};

    assert(strlen(key->name) < sizeof(v.name));
    for (size_t i = 0; key->name[i]; i++) {
        char c = key->name[i];

        v.name[i] = c == '.' ? '_' : c >= 'a' && c <= 'z' ? (char)(c - 'a' + 'A') : c;
    }
    return v;
}

/* Each start compares every variable of the environment with every key, so a quick test comes
 * first: one edit cannot change both ends of a name. */
static bool may_be_one_edit_away(const char *name, size_t len, const char *key_name)
{
    size_t key_len = strlen(key_name);

    if (len + 1 < key_len || len > key_len + 1)
        return false;
    if (strncasecmp(name, key_name, 1) == 0)
        return true;
    return strcasecmp(name + len - 1, key_name + key_len - 1) == 0;
}

bool key_misspelt_variable(const char *name, struct key_variable *meant)
{
    size_t len = strlen(name);

    for (size_t i = 0; i < key_count; i++) {
        struct suggestion s = {.asked = name};

        if (key_table[i].type == KEY_MAP || !may_be_one_edit_away(name, len, key_table[i].name))
            continue;
        *meant = key_variable(&key_table[i]);
        if (getenv(meant->name))
            continue;
        suggest_consider(&s, meant->name, strlen(meant->name));
        if (s.distance <= 1)
            return true;
    }
    return false;
}

/* Some names look like keys, but belong inside a setting. Returns the right form, or NULL. */
static const char *find_entry(const char *leaf)
{
    if (strcmp(leaf, "no_answer") == 0)
        return "processor.statuses: {no_answer: reject}";
    if (list_has("content_type, content-type", leaf))
        return "processor.headers: {content-type: TYPE}";
    if (list_has("idempotency_key, idempotency-key", leaf))
        return "processor.headers: {idempotency-key: \"\"}";
    return NULL;
}

static const char *leaf_of(const char *name)
{
    const char *dot = strrchr(name, '.');

    return dot ? dot + 1 : name;
}

const struct key *key_meant(const char *name)
{
    const char *entry = find_entry(leaf_of(name));
    const struct key *elsewhere = NULL; /* the first with this name in any section */
    struct suggestion s = {.asked = name};

    for (size_t i = 0; i < key_count; i++) {
        size_t len = strlen(key_table[i].name);

        if (entry && strncmp(entry, key_table[i].name, len) == 0)
            return &key_table[i];
        suggest_consider(&s, key_table[i].name, len);
        if (!elsewhere && strcmp(key_leaf(&key_table[i]), leaf_of(name)) == 0)
            elsewhere = &key_table[i];
    }
    return suggest_is_near(&s) ? key_find(s.word) : elsewhere;
}

int key_unknown(const char *name, struct err *e)
{
    const char *entry = find_entry(leaf_of(name));
    const struct key *meant = key_meant(name);

    if (!meant)
        return err_set(e, ERR_USAGE, "%s: unknown key", value_name(name).text);
    return err_set(e, ERR_USAGE, "%s: unknown key (did you mean %s?)", value_name(name).text,
                   entry ? entry : meant->name);
}

/* ---- Values ---- */

const char *key_text(const struct key *key, const struct config *cfg)
{
    assert(key->type == KEY_TEXT);
    return *(char *const *)((const char *)cfg + key->offset);
}

/* Returns the choice for which `text` is another word, else `text`. */
static const char *usual_word(const struct key *key, const char *text)
{
    for (const char *const *pair = key->synonyms; pair && *pair; pair += 2)
        if (strcasecmp(text, pair[0]) == 0)
            return pair[1];
    return text;
}

/* librdkafka splits this list, and would take a pasted blank for a part of a host's name. */
static int store_brokers(char **place, const char *text, struct err *e)
{
    LOCAL_STRBUF list = {0};
    size_t len = strlen(text);

    for (size_t at = 0; at < len;) {
        size_t pasted = text[at] == ' ' ? 0 : blank_at_start(text + at, len - at);

        if (pasted == 0)
            strbuf_addc(&list, text[at++]);
        at += pasted;
    }
    if (value_check_brokers(strbuf_text(&list), e) < 0)
        return -1;
    mem_replace(place, list.data);
    return 0;
}

int key_store(const struct key *key, struct config *cfg, const char *text, struct err *e)
{
    void *place = (char *)cfg + key->offset;

    switch (key->type) {
    case KEY_INT:
        return value_read_int(text, key->min, key->max, place, e);
    case KEY_NUMBER:
        return value_read_number(text, key->min, key->max, place, e);
    case KEY_BOOL:
        return value_read_bool(text, place, e);
    case KEY_CHOICE:
        return value_read_choice(usual_word(key, text), key->choices, place, e);
    case KEY_TEXT:
        if (key->check == value_check_brokers)
            return store_brokers(place, text, e);
        if ((key->is_secret || key->secrets) && !key->check &&
            value_check_unquoted(text, key->max, e) < 0)
            return -1;
        if ((key->check ? key->check(text, e) : value_check_text(text, key->min, key->max, e)) < 0)
            return -1;
        mem_replace(place, text);
        return 0;
    case KEY_MAP:
        break;
    }
    assert(0 && "a map has no single value");
    return -1;
}

void key_format(const struct key *key, const struct config *cfg, struct strbuf *out)
{
    const void *place = (const char *)cfg + key->offset;

    switch (key->type) {
    case KEY_INT:
        strbuf_addf(out, "%lld", (long long)*(const int64_t *)place);
        break;
    case KEY_NUMBER:
        strbuf_add_number(out, *(const double *)place, false);
        break;
    case KEY_BOOL:
        strbuf_adds(out, *(const bool *)place ? "true" : "false");
        break;
    case KEY_CHOICE:
        strbuf_adds(out, key->choices[*(const unsigned *)place]);
        break;
    case KEY_TEXT:
        strbuf_adds(out, key_text(key, cfg));
        break;
    case KEY_MAP:
        break;
    }
}

bool key_is_path(const struct key *key)
{
    return key->check == value_check_path || key->check == value_check_status_path;
}

bool key_is_headers(const struct key *key)
{
    return key->check == header_list_check;
}
