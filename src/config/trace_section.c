#include "config/trace_section.h"

#include <stddef.h>
#include <string.h>

#include "base/json_writer.h"
#include "base/mem.h"
#include "config/config.h"
#include "config/help.h"
#include "config/key.h"
#include "config/suggest.h"
#include "config/value.h"
#include "order/status/status_words.h"

#define NAME_LONGEST 249

/* The keys under `trace`. The first three are in the order of enum topic_role. */
enum {
    PART_IGNORE_TOPICS = TOPIC_ROLE_COUNT,
    PART_EMPTY_TOPICS,
    PART_IGNORE_GROUPS,
    PART_GROUPS,
    PART_SKEW,
    PART_ENDINGS,
    PART_CONFIRMED,
    PART_COUNT
};
static const struct {
    const char *name;
    const char *help;
} parts[PART_COUNT] = {
    {"topics", "The topics with orders, as a map from the name of each topic to its settings. A "
               "trace needs at least one topic. If you change a topic's `done`, `failed`, "
               "`failed_attempts`, `final`, `sets_status` or `follows`, or trace.tolerate_skew, "
               "the change also applies to the records that are already in the journal."},
    {"retry_topics", "The topics to which a service copies a record that it will try again, as a "
                     "map from the name of each topic to its settings."},
    {"dead_letter_topics", "The topics to which a service copies a record that it has refused, as "
                           "a map from the name of each topic to its settings."},
    {"ignore_topics",
     "A running trace automatically adds a topic whose name looks like that of a retry or dead "
     "letter topic, such as `orders-dlq`. The monitor also reports new topics that are not traced. "
     "Topics in this list are neither added nor reported. The wildcards `*` and `?` are allowed."},
    {"empty_topics",
     "The topics that `tracker --discover` has left out because they were empty. The monitor "
     "reports such a topic as new when it has records and a service reads it."},
    {"ignore_groups", "A list of consumer groups that the trace must not treat as services. The "
                      "wildcards `*` and `?` are allowed."},
    {"groups", "A list of consumer groups to follow even if Kafka does not list them or "
               "trace.ignore_groups matches them. The trace finds all other groups automatically."},
    {"tolerate_skew", "Whether to sort the events of an order by their Kafka timestamps instead of "
                      "their event times. With `true`, events of the same partition that are less "
                      "than ten seconds apart are sorted by offset. `tracker --discover` sets this "
                      "to `true`. See docs/reference/statuses.md#when-clocks-disagree."},
    {"endings", "Whether somebody has checked which statuses finish an order. `tracker --discover` "
                "sets this to `guessed`, and the monitor then points out that the final statuses "
                "are only guesses. `monitor --confirm` removes the setting."},
    {TRACE_CONFIRMED,
     "The statuses for which somebody has checked whether they finish an order. The value is a map "
     "from the name of each topic to a list of up to 100 statuses. `monitor --confirm` writes it. "
     "If a status is not listed, the monitor reports it as new. While a status is new, a name that "
     "suggests a success is not enough to finish an order: the status must be listed in a setting "
     "such as `done`. If a topic is missing from the map, a status counts as checked there if any "
     "other topic lists it. `['*']` accepts every status."},
};

enum { ENDINGS_CONFIRMED, ENDINGS_GUESSED };
static const struct key endings_key = {
    .type = KEY_CHOICE, .value = "confirmed", .choices = {"confirmed", "guessed"}};

enum value_type {
    VALUE_FORMAT,
    VALUE_UNITS,
    VALUE_BOOL,
    VALUE_PATH,
    VALUE_TEXT,
    VALUE_NAME,
    VALUE_LIST
};

/* The keys of one topic. */
static const struct topic_key {
    const char *name;
    bool is_for_orders; /* else for the topics of copies */
    enum value_type type;
    size_t offset;
    const char *help; /* NULL: as the key of that name in the section `order` */
} topic_keys[] = {
#define AT(member) offsetof(struct trace_topic, member)
    {"format", true, VALUE_FORMAT, AT(format),
     "The format of the records in this topic. See order.format."},
    {"id_path", true, VALUE_PATH, AT(paths[ORDER_PATH_ID]), NULL},
    {"time_path", true, VALUE_PATH, AT(paths[ORDER_PATH_TIME]), NULL},
    {"status_path", true, VALUE_PATH, AT(paths[ORDER_PATH_STATUS]), NULL},
    {"customer_path", true, VALUE_PATH, AT(paths[ORDER_PATH_CUSTOMER]), NULL},
    {"total_path", true, VALUE_PATH, AT(paths[ORDER_PATH_TOTAL]), NULL},
    {"currency_path", true, VALUE_PATH, AT(paths[ORDER_PATH_CURRENCY]), NULL},
    {"part_path", true, VALUE_PATH, AT(paths[ORDER_PATH_PART]), NULL},
    {"number_path", true, VALUE_PATH, AT(paths[ORDER_PATH_NUMBER]), NULL},
    {"ignore_leading_zeros", true, VALUE_BOOL, AT(ignore_leading_zeros),
     "Whether this topic pads the order's id with zeros. If so, `0001007` is the order `1007`."},
    {"ignore_key", true, VALUE_BOOL, AT(ignore_key),
     "Whether the keys of this topic are something other than the ids of orders or parts, such as "
     "customer numbers. If so, a record without an id belongs to no order. Otherwise its key is "
     "used as the id."},
    {"total_in_cents", true, VALUE_BOOL, AT(total_in_cents), NULL},
    {"minor_units", true, VALUE_UNITS, AT(minor_units), NULL},
    {"message_type", true, VALUE_TEXT, AT(message_type),
     "The Protobuf message type of the records in this topic. By default, order.message_type is "
     "used."},
    {"status", true, VALUE_TEXT, AT(status),
     "The status for records that have none at `status_path`. By default, the name of the topic "
     "is the status."},
    {"done", true, VALUE_LIST, AT(done),
     "The statuses on this topic that finish an order as a success. They apply in addition to the "
     "topic's `final` list, or to the statuses that the monitor recognizes by default, such as "
     "`delivered`. `monitor --ending` writes this list."},
    {"failed", true, VALUE_LIST, AT(failed),
     "The statuses on this topic that finish an order as a failure. The list works like `done`. A "
     "status that is in both lists counts as a failure."},
    {"failed_attempts", true, VALUE_LIST, AT(failed_attempts),
     "The statuses of failures from which an order can recover, such as a declined card. The order "
     "counts as failed only until it gets a status on a topic that is listed after this one in "
     "trace.topics. `monitor --ending` writes this list. See "
     "docs/reference/statuses.md#failed-attempts."},
    {"final", true, VALUE_LIST, AT(final),
     "The statuses on this topic that finish an order. If you set this list, no other status "
     "finishes an order here, unless it is listed under `done`, `failed` or `failed_attempts`. "
     "Write `[]` for a topic that finishes no orders, such as payments. If you leave this setting "
     "out, order.done, order.failed and order.final_statuses apply. Only the first 1,999 bytes of "
     "the list are used."},
    {"sets_status", true, VALUE_BOOL, AT(sets_status),
     "Whether the records of this topic are steps of an order. Set it to `false` for a topic such "
     "as sent mails: its records then appear in the history of an order, but do not change its "
     "status."},
    {"follows", true, VALUE_NAME, AT(follows),
     "The topic that every order reaches before this one, such as `orders` for a topic of "
     "payments. This keeps the events in sequence if clocks differ by a few seconds. The earlier "
     "topic must also be in trace.topics, or the setting has no effect. See "
     "docs/reference/statuses.md#when-clocks-disagree."},
    {"source", false, VALUE_NAME, AT(source),
     "The topic with orders whose records are copied to this topic. Leave this setting empty if "
     "the copies come from several topics."},
    {"service", false, VALUE_TEXT, AT(service),
     "The consumer group that writes to this topic. The trace assumes this group if a record does "
     "not say which group wrote it."},
#undef AT
};
#define TOPIC_KEY_COUNT (sizeof(topic_keys) / sizeof(topic_keys[0]))

static const char *const *format_names(void)
{
    return key_find("order.format")->choices;
}

static const char *const *unit_names(void)
{
    return key_find("order.minor_units")->choices;
}

static bool has_key(enum topic_role role, const struct topic_key *key)
{
    return key->is_for_orders == (role == TOPIC_ORDERS);
}

static const char *text_of(const struct trace_topic *t, const struct topic_key *key)
{
    return *(char *const *)((const char *)t + key->offset);
}

static bool flag_of(const struct trace_topic *t, const struct topic_key *key)
{
    return *(const bool *)((const char *)t + key->offset);
}

static const struct trace_names *list_of(const struct trace_topic *t, const struct topic_key *key)
{
    return (const void *)((const char *)t + key->offset);
}

/* An empty `final` has a meaning. */
static bool has_list(const struct trace_topic *t, const struct topic_key *key)
{
    return list_of(t, key) == &t->final ? t->has_final : list_of(t, key)->count > 0;
}

/* ---- Reading ---- */

int trace_section_part(struct trace_settings *s, const char *key, struct trace_part *part,
                       struct err *e)
{
    struct trace_names *const lists[PART_COUNT] = {[PART_IGNORE_TOPICS] = &s->ignore_topics,
                                                   [PART_EMPTY_TOPICS] = &s->empty_topics,
                                                   [PART_IGNORE_GROUPS] = &s->ignore_groups,
                                                   [PART_GROUPS] = &s->groups};
    struct suggestion near = {.asked = key};

    for (int i = 0; i < PART_COUNT; i++) {
        suggest_consider(&near, parts[i].name, strlen(parts[i].name));
        if (strcmp(parts[i].name, key) != 0)
            continue;
        *part = (struct trace_part){i < TOPIC_ROLE_COUNT ? (enum topic_role)i : TOPIC_ORDERS,
                                    lists[i], i == PART_SKEW ? &s->tolerates_skew : NULL,
                                    i == PART_ENDINGS, i == PART_CONFIRMED};
        return 0;
    }
    return suggest_refuse(&near, "unknown key", TRACE_SECTION ".", e);
}

int trace_section_set_endings(struct trace_settings *s, const char *text, struct err *e)
{
    unsigned choice;

    if (value_read_choice(text, endings_key.choices, &choice, e) < 0)
        return -1;
    s->has_guessed_endings = choice == ENDINGS_GUESSED;
    return 0;
}

struct trace_names *trace_section_add_confirmed(struct trace_settings *s, const char *topic,
                                                struct err *e)
{
    struct confirmed_statuses *entry;

    if (value_check_topic(topic, e) < 0)
        return NULL;
    if (trace_settings_find_confirmed(s, topic)) {
        err_set(e, ERR_USAGE, "given twice");
        return NULL;
    }
    entry = array_add(&s->confirmed);
    entry->topic = mem_strdup(topic);
    return &entry->names;
}

int trace_section_add_topic(struct trace_settings *s, const char *name, enum topic_role role,
                            const char *origin, struct err *e)
{
    const struct trace_topic *earlier = trace_settings_find(s, name);

    if (value_check_topic(name, e) < 0)
        return -1;
    if (earlier)
        return err_set(e, ERR_USAGE, "%s: given twice, first under %s in %s", name,
                       parts[earlier->role].name, earlier->origin);
    trace_settings_add(s, name, role, origin);
    return 0;
}

static int store(const struct topic_key *key, struct trace_topic *t, const char *text,
                 struct err *e)
{
    void *place = (char *)t + key->offset;
    int rc = 0;

    switch (key->type) {
    case VALUE_FORMAT:
        return value_read_choice(text, format_names(), place, e);
    case VALUE_UNITS:
        return value_read_choice(text, unit_names(), place, e);
    case VALUE_BOOL:
        return value_read_bool(text, place, e);
    case VALUE_PATH:
        rc = place == &t->paths[ORDER_PATH_STATUS] ? value_check_status_path(text, e)
                                                   : value_check_path(text, e);
        break;
    case VALUE_TEXT:
        rc = value_check_text(text, 0, NAME_LONGEST, e);
        break;
    case VALUE_NAME:
        rc = *text ? value_check_topic(text, e) : 0;
        break;
    case VALUE_LIST:
        return err_set(e, ERR_USAGE, "a list is expected here");
    }
    if (rc == 0)
        mem_replace(place, text);
    return rc;
}

struct trace_names *trace_section_list(struct trace_settings *s, const char *key)
{
    struct trace_topic *t = &s->topics[s->topic_count - 1];

    for (const struct topic_key *k = topic_keys; k < topic_keys + TOPIC_KEY_COUNT; k++) {
        if (k->type != VALUE_LIST || !has_key(t->role, k) || strcmp(k->name, key) != 0)
            continue;
        t->has_final |= list_of(t, k) == &t->final;
        return (void *)((char *)t + k->offset);
    }
    return NULL;
}

int trace_section_set(struct trace_settings *s, const char *key, const char *text, struct err *e)
{
    struct trace_topic *t = &s->topics[s->topic_count - 1];
    struct suggestion near = {.asked = key};

    for (const struct topic_key *k = topic_keys; k < topic_keys + TOPIC_KEY_COUNT; k++) {
        bool is_named = strcmp(k->name, key) == 0;

        if (is_named && has_key(t->role, k))
            return text ? store(k, t, text, e) : 0;
        if (is_named)
            return err_set(e, ERR_USAGE, "only %s has this key",
                           k->is_for_orders ? "a topic with orders (trace.topics)"
                                            : "a retry or dead letter topic");
        if (has_key(t->role, k))
            suggest_consider(&near, k->name, strlen(k->name));
    }
    return suggest_refuse(&near, "unknown key", "", e);
}

/* ---- Checking ---- */

static int check_format(const struct config *cfg, const struct trace_topic *t, struct err *e)
{
    if (t->format == ORDER_AVRO && !*cfg->order.registry_url)
        return err_set(e, ERR_USAGE, "format: avro needs order.registry_url, which is not set");
    if (t->format == ORDER_PROTOBUF && !*cfg->order.registry_url && !*cfg->order.descriptor_file)
        return err_set(e, ERR_USAGE,
                       "format: protobuf needs order.registry_url or order.descriptor_file");
    if (*t->message_type && (t->format != ORDER_PROTOBUF || !*cfg->order.descriptor_file))
        return err_set(e, ERR_USAGE,
                       "message_type needs format: protobuf and order.descriptor_file");
    if (t->ignore_key && !*t->paths[ORDER_PATH_ID] && !*t->paths[ORDER_PATH_PART])
        return err_set(e, ERR_USAGE, "ignore_key needs id_path, since otherwise the key is the id");
    if (order_kind_has_paths(t->format))
        return 0;
    for (const struct topic_key *k = topic_keys; k < topic_keys + TOPIC_KEY_COUNT; k++)
        if (k->type == VALUE_PATH && *text_of(t, k))
            return err_set(e, ERR_USAGE, "%s needs format: json, avro or protobuf, but it is %s",
                           k->name, format_names()[t->format]);
    return 0;
}

static size_t length_of(const struct trace_names *list)
{
    size_t len = 0;

    for (size_t i = 0; i < list->count; i++)
        len += strlen(list->items[i]) + strlen(", ");
    return len;
}

static uint64_t key_of_status(const char *name)
{
    char label[STATUS_SIZE];

    status_label(name, strlen(name), label);
    return status_key(label);
}

static int check_attempts(const struct trace_topic *t, const char *key,
                          const struct trace_names *other, struct err *e)
{
    for (size_t i = 0; i < t->failed_attempts.count; i++)
        for (size_t k = 0; k < other->count; k++)
            if (key_of_status(t->failed_attempts.items[i]) == key_of_status(other->items[k]))
                return err_set(e, ERR_USAGE,
                               "%s is under both failed_attempts and %s; remove one of them",
                               t->failed_attempts.items[i], key);
    return 0;
}

static int check_endings(const struct trace_topic *t, struct err *e)
{
    if (length_of(&t->done) > TRACE_LIST_SIZE || length_of(&t->failed) > TRACE_LIST_SIZE)
        return err_set(e, ERR_USAGE, "done or failed is too long (allowed: up to %d bytes each)",
                       TRACE_LIST_SIZE);
    if (length_of(&t->failed_attempts) > TRACE_LIST_SIZE)
        return err_set(e, ERR_USAGE, "failed_attempts is too long (allowed: up to %d bytes)",
                       TRACE_LIST_SIZE);
    if (check_attempts(t, "done", &t->done, e) < 0)
        return -1;
    return check_attempts(t, "failed", &t->failed, e);
}

/* The last name needs a NUL instead of ", ". */
bool trace_section_cuts_final(const struct trace_topic *t)
{
    return length_of(&t->final) > TRACE_LIST_SIZE + 1;
}

static int check_source(const struct trace_settings *s, const struct trace_topic *t, struct err *e)
{
    struct suggestion near = {.asked = t->source};

    if (!*t->source)
        return 0;
    for (const struct trace_topic *o = s->topics; o < s->topics + s->topic_count; o++) {
        if (o->role != TOPIC_ORDERS)
            continue;
        if (strcmp(o->name, t->source) == 0)
            return 0;
        suggest_consider(&near, o->name, strlen(o->name));
    }
    suggest_refuse(&near, "is not one of trace.topics", "", e);
    return err_wrap(e, "source: %s", t->source);
}

/* A trace would ignore these settings, and whoever wrote them into its file expects something else.
 * Variables may be meant for other programs on the same machine. */
static int check_other_sections(const struct config *cfg, struct err *e)
{
    for (const struct key *key = key_table; key < key_table + key_count; key++) {
        bool is_of_a_topic = key_is_path(key) || strcmp(key->name, "order.format") == 0 ||
                             strcmp(key->name, "order.minor_units") == 0 ||
                             strcmp(key->name, "order.total_in_cents") == 0;
        LOCAL_STRBUF value = {0};

        key_format(key, cfg, &value);
        if (is_of_a_topic && strcmp(strbuf_text(&value), key->value) != 0 &&
            config_origin(cfg, key->name).kind != ORIGIN_ENV)
            return err_set(e, ERR_USAGE,
                           "%s (from %s): in a trace each topic has its own; write %s under the "
                           "topic's name in trace.topics",
                           key->name, config_origin_words(cfg, key->name).text, key_leaf(key));
    }
    if (cfg->processor.kind != PROCESSOR_SIMULATE)
        return err_set(e, ERR_USAGE,
                       "processor.kind (from %s): a trace only reads and processes nothing; give "
                       "the section trace a settings file of its own",
                       config_origin_words(cfg, "processor.kind").text);
    return 0;
}

int trace_section_check(const struct config *cfg, struct err *e)
{
    const struct trace_settings *s = &cfg->trace;

    for (const struct trace_topic *t = s->topics; t < s->topics + s->topic_count; t++)
        if ((t->role == TOPIC_ORDERS ? check_format(cfg, t, e) : check_source(s, t, e)) < 0 ||
            check_endings(t, e) < 0)
            return err_wrap(e, "%s: trace.%s.%s", t->origin, parts[t->role].name, t->name);
    return check_other_sections(cfg, e);
}

/* ---- Printing ---- */

void trace_section_print_list(const struct trace_names *list, struct strbuf *out)
{
    strbuf_addc(out, '[');
    for (size_t i = 0; i < list->count; i++) {
        strbuf_adds(out, i > 0 ? ", " : "");
        yaml_string(out, list->items[i]);
    }
    strbuf_addc(out, ']');
}

static void print_topic(const struct trace_topic *t, struct strbuf *out)
{
    strbuf_adds(out, "    ");
    yaml_string(out, t->name);
    strbuf_addf(out, ":  # %s\n", t->origin);
    for (const struct topic_key *k = topic_keys; k < topic_keys + TOPIC_KEY_COUNT; k++) {
        if (!has_key(t->role, k) || (k->type == VALUE_LIST && !has_list(t, k)))
            continue;
        strbuf_addf(out, "      %s: ", k->name);
        if (k->type == VALUE_FORMAT)
            strbuf_adds(out, format_names()[t->format]);
        else if (k->type == VALUE_UNITS)
            strbuf_adds(out, unit_names()[t->minor_units]);
        else if (k->type == VALUE_BOOL)
            strbuf_adds(out, flag_of(t, k) ? "true" : "false");
        else if (k->type == VALUE_LIST)
            trace_section_print_list(list_of(t, k), out);
        else
            yaml_string(out, text_of(t, k));
        strbuf_addc(out, '\n');
    }
}

static void print_names(const char *key, const struct trace_names *names, struct strbuf *out)
{
    strbuf_addf(out, "  %s:%s\n", key, names->count ? "" : " []");
    for (size_t i = 0; i < names->count; i++) {
        strbuf_adds(out, "    - ");
        yaml_string(out, names->items[i]);
        strbuf_addc(out, '\n');
    }
}

static void print_confirmed(const struct trace_settings *s, struct strbuf *out)
{
    strbuf_adds(out, s->confirmed.count > 0 ? "  " TRACE_CONFIRMED ":\n" : "");
    ARRAY_EACH (entry, &s->confirmed) {
        strbuf_adds(out, "    ");
        yaml_string(out, entry->topic);
        strbuf_adds(out, ": ");
        trace_section_print_list(&entry->names, out);
        strbuf_addc(out, '\n');
    }
}

void trace_section_print(const struct trace_settings *s, struct strbuf *out)
{
    if (s->topic_count == 0)
        return;
    strbuf_adds(out, TRACE_SECTION ":\n");
    if (s->has_guessed_endings)
        strbuf_adds(out, "  endings: guessed\n");
    if (s->tolerates_skew)
        strbuf_addf(out, "  %s: true\n", parts[PART_SKEW].name);
    for (enum topic_role role = TOPIC_ORDERS; role <= TOPIC_DEAD_LETTER; role++) {
        strbuf_addf(out, "  %s:\n", parts[role].name);
        for (size_t i = 0; i < s->topic_count; i++)
            if (s->topics[i].role == role)
                print_topic(&s->topics[i], out);
    }
    print_names(parts[PART_IGNORE_TOPICS].name, &s->ignore_topics, out);
    print_names(parts[PART_EMPTY_TOPICS].name, &s->empty_topics, out);
    print_names(parts[PART_IGNORE_GROUPS].name, &s->ignore_groups, out);
    print_names(parts[PART_GROUPS].name, &s->groups, out);
    print_confirmed(s, out);
}

/* ---- Help ---- */

static void add_topic_key_help(const char *part, const struct topic_key *k, struct strbuf *out)
{
    LOCAL_STRBUF name = {0}, help = {0};
    struct key key = {.type = KEY_TEXT, .value = ""};

    if (k->type == VALUE_FORMAT) {
        key = *key_find("order.format");
        key.value = format_names()[ORDER_JSON];
    } else if (k->type == VALUE_UNITS) {
        key = *key_find("order.minor_units");
    } else if (k->type == VALUE_BOOL) {
        key = *key_find("order.total_in_cents");
        key.value = k->offset == offsetof(struct trace_topic, sets_status) ? "true" : "false";
    } else if (k->type == VALUE_LIST) {
        key = (struct key){.type = KEY_MAP, .value = "not set"};
    }
    strbuf_addf(&name, TRACE_SECTION ".%s.NAME.%s", part, k->name);
    strbuf_addf(&help, "The same as order.%s, for this topic.", k->name);
    key.name = name.data;
    key.help = k->help ? k->help : help.data;
    help_add_setting(&key, out);
}

void trace_section_help(struct strbuf *out)
{
    for (int i = 0; i < PART_COUNT; i++) {
        bool has_topics = i < TOPIC_ROLE_COUNT;
        struct key key = {.type = KEY_MAP,
                          .value = has_topics || i == PART_CONFIRMED ? "{}" : "[]"};
        LOCAL_STRBUF name = {0};

        strbuf_addf(&name, TRACE_SECTION ".%s", parts[i].name);
        if (i == PART_ENDINGS)
            key = endings_key;
        if (i == PART_SKEW)
            key = (struct key){.type = KEY_BOOL, .value = "false"};
        key.name = name.data;
        key.help = parts[i].help;
        help_add_setting(&key, out);
        for (const struct topic_key *k = topic_keys; k < topic_keys + TOPIC_KEY_COUNT; k++)
            if (has_topics && has_key((enum topic_role)i, k))
                add_topic_key_help(parts[i].name, k, out);
    }
}
