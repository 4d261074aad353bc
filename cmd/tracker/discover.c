#include "discover.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/json_writer.h"
#include "base/standard.h"
#include "base/stop.h"
#include "base/strbuf.h"
#include "base/terminal.h"
#include "base/utf8.h"
#include "config/key.h"
#include "config/secret.h"
#include "tracker/format.h"
#include "found_orders.h"
#include "journal/log_file.h"
#include "kafka/onlooker/kafka_observer.h"
#include "tracker/discover/discover.h"
#include "tracker/discover/report.h"

#define SCHEMA_WAIT_MS 10000
#define SILENT_MS      2000 /* of waiting for Kafka */
#define TERMINAL_MS    200  /* between two counts */
#define FILE_MS        10000

struct discover_context {
    struct format format;
    bool is_unavailable; /* then no further record waits for the registry */
    bool is_terminal;    /* standard error */
    bool shows_count;    /* in a line that has no end yet */
    int64_t counted_ms;
};

static void clear_count(struct discover_context *s)
{
    if (s->shows_count)
        fputs("\r\033[K", terminal_raw_error());
    s->shows_count = false;
}

static void find_schemas(void *ctx, struct message *m)
{
    struct discover_context *s = ctx;

    if (!s->format.registry || schema_registry_is_ready(s->format.registry, m) || s->is_unavailable)
        return;
    s->is_unavailable = !schema_registry_await(s->format.registry, m, SCHEMA_WAIT_MS);
    clear_count(s);
    if (s->is_unavailable)
        fputs("tracker: the schema registry does not answer, so records with a schema cannot be "
              "read; check order.registry_url\n",
              stderr);
}

static void show_progress(void *ctx, const char *text)
{
    struct discover_context *s = ctx;

    clear_count(s);
    fprintf(stderr, "tracker: %s\n", text);
}

/* On a terminal, the count stays in one line. A file gets a line now and then. */
static void show_count(void *ctx, const char *what, size_t done, size_t count)
{
    struct discover_context *s = ctx;
    int64_t now_ms = clock_now_ms();

    if (done == count)
        clear_count(s);
    if (done == count || now_ms - s->counted_ms < (s->is_terminal ? TERMINAL_MS : FILE_MS))
        return;
    clear_count(s);
    fprintf(stderr, "tracker: %s: %zu of %zu partitions%s", what, done, count,
            s->is_terminal ? "" : "\n");
    s->shows_count = s->is_terminal;
    s->counted_ms = now_ms;
}

static bool must_stop(void *)
{
    return stop_count() > 0;
}

static int ask_for_family(const struct discovery *d, struct err *e)
{
    LOCAL_STRBUF names = {0};

    ARRAY_EACH (t, &d->twins)
        strbuf_addf(&names, "%s%s", names.len > 0 ? ", " : "", (*t)->name);
    return err_set(e, ERR_RUNTIME,
                   "cannot tell which orders you mean; name one of these topics with "
                   "KAFKA_TOPIC=NAME: %s",
                   names.data);
}

/* Returns a topic whose name says "order" but whose records lack their schema, or NULL. */
static const struct found_topic *find_unreadable(const struct discovery *d)
{
    for (const struct found_topic *t = d->topics; t < d->topics + d->topic_count; t++)
        if (order_names_has_order_word(t->name) && discovery_schema_advice(d, t))
            return t;
    return NULL;
}

/* The advice never asks for what the user has given. */
static int explain_failure(const struct discovery *d, const struct discover_options *o,
                           struct err *e)
{
    const char *topic = o->start_topic;
    const struct found_topic *t = topic ? discovery_find_topic(d, topic) : find_unreadable(d);
    LOCAL_STRBUF seen = {0};

    if (d->twins.count > 1)
        return ask_for_family(d, e);
    discovery_explain_failure(d, &seen);
    fprintf(stderr, "tracker: %s", seen.data);
    if (o->topics)
        fprintf(stderr, "tracker: the topics that --topics does not match were not searched\n");
    if (t && discovery_schema_advice(d, t))
        return err_set(e, ERR_RUNTIME, "cannot read the topic %s: %s", t->name,
                       discovery_schema_advice(d, t));
    if (!topic)
        return err_set(e, ERR_RUNTIME,
                       "found no topic with orders; if there is one, name it with "
                       "KAFKA_TOPIC=NAME");
    if (!t || t->sample.count == 0)
        return err_set(e, ERR_RUNTIME, "found no orders in the topic %s (kafka.topic): %s", topic,
                       !t           ? "it does not exist, or this user may not DESCRIBE it"
                       : t->problem ? t->problem
                                    : "it is empty");
    if (t->sample.field_count == 0)
        return err_set(e, ERR_RUNTIME,
                       "the records of the topic %s have no keys and are not JSON objects; "
                       "tracker --detect says what they are",
                       topic);
    if (o->id_path)
        return err_set(e, ERR_RUNTIME,
                       "no record of the topic %s has a text or a number at %s (order.id_path); "
                       "tracker --detect lists the paths that may contain the id",
                       topic, o->id_path);
    return err_set(
        e, ERR_RUNTIME,
        "found no id in the records of the topic %s; give its path with ORDER_ID_PATH=PATH", topic);
}

/* True if standard output is a file that no other user may read. */
static bool is_output_private(void)
{
    struct stat output;

    return fstat(STDOUT_FILENO, &output) == 0 && S_ISREG(output.st_mode) &&
           (output.st_mode & (S_IRGRP | S_IROTH)) == 0;
}

/* A secret goes only from a file into a private file. */
static void add_setting(struct strbuf *yaml, int indent, const char *name, const char *value,
                        struct setting_origin origin, bool has_secret)
{
    if (has_secret && !(origin.kind == ORIGIN_FILE && is_output_private())) {
        strbuf_addf(yaml, "%*s# %s is left out because it contains a secret. Copy it from %s.\n",
                    indent, "", name, setting_origin_words(origin).text);
        return;
    }
    strbuf_addf(yaml, "%*s", indent, "");
    yaml_string(yaml, name);
    strbuf_adds(yaml, ": ");
    yaml_string(yaml, value);
    strbuf_addc(yaml, '\n');
}

static void add_key(struct strbuf *yaml, const struct config *cfg, const char *name)
{
    const struct key *key = key_find(name);

    if (*key_text(key, cfg))
        add_setting(yaml, 2, key_leaf(key), key_text(key, cfg), config_origin(cfg, name),
                    secret_is_in_setting(key, key_text(key, cfg)));
}

/* Repeats how Kafka and the registry were reached, so that the settings work by themselves. */
static void add_connection(struct strbuf *yaml, const struct config *cfg, bool has_schemas)
{
    const struct config_property *properties = cfg->kafka.properties;

    strbuf_adds(yaml, "kafka:\n");
    add_key(yaml, cfg, "kafka.broker");
    add_key(yaml, cfg, "kafka.oauth_token_file");
    add_key(yaml, cfg, "kafka.oauth_token_command");
    strbuf_adds(yaml, cfg->kafka.property_count > 0 ? "  properties:\n" : "");
    for (const struct config_property *p = properties; p < properties + cfg->kafka.property_count;
         p++)
        add_setting(yaml, 4, p->name, p->value, p->origin,
                    secret_is_in_property(p->name, p->value));
    if (!has_schemas)
        return;
    strbuf_adds(yaml, "order:\n");
    add_key(yaml, cfg, "order.registry_url");
    add_key(yaml, cfg, "order.registry_ca_file");
    add_key(yaml, cfg, "order.descriptor_file");
    add_key(yaml, cfg, "order.message_type");
}

/* What the user has chosen to keep of the records must also hold for the next start. */
static void add_privacy(struct strbuf *yaml, const struct config *cfg)
{
    static const char *const names[] = {"tracker.events_payload", "monitor.fields"};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        LOCAL_STRBUF value = {0};

        if (!config_is_set(cfg, names[i]))
            continue;
        key_format(key_find(names[i]), cfg, &value);
        add_setting(yaml, 0, names[i], strbuf_text(&value), config_origin(cfg, names[i]), false);
    }
}

static void show_summary(const struct discovery *d)
{
    LOCAL_STRBUF text = {0};

    discovery_summarize(d, &text);
    strbuf_addc(&text, '\n');
    discovery_tell_omissions(d, &text);
    discovery_tell_fields(d, &text);
    found_orders_tell(d, &text);
    fprintf(stderr, "tracker: %s", text.data);
}

static int print_settings(const struct config *cfg, const struct discovery *d, struct err *e)
{
    LOCAL_STRBUF connection = {0}, yaml = {0};

    add_connection(&connection, cfg, discovery_has_schemas(d));
    add_privacy(&connection, cfg);
    discovery_print(d, connection.data, &yaml);
    if (standard_print(&yaml, e) < 0)
        return -1;
    show_summary(d);
    return 0;
}

static int discover_in(const struct config *cfg, const char *topics, struct cluster cluster,
                       struct err *e)
{
    const char *id_path = cfg->order.paths[ORDER_PATH_ID];
    const char *term = getenv("TERM");
    struct discover_context search = {
        .is_terminal = isatty(STDERR_FILENO) && !(term && strcmp(term, "dumb") == 0),
        .counted_ms = clock_now_ms(),
    };
    const struct discover_options options = {
        .cluster = &cluster,
        .clock = clock_system(),
        .start_topic = config_is_set(cfg, "kafka.topic") ? cfg->kafka.topic : NULL,
        .id_path = *id_path ? id_path : NULL,
        .topics = topics,
        .ctx = &search,
        .find_schemas = find_schemas,
        .progress = show_progress,
        .count = show_count,
        .must_stop = must_stop,
    };
    struct config any_format = *cfg;
    struct discovery d = {
        .has_registry = *cfg->order.registry_url != '\0',
        .has_descriptor = *cfg->order.descriptor_file != '\0',
        .has_fields = config_is_set(cfg, "monitor.fields"),
        .keeps_no_values = cfg->tracker.events_payload == LANE_PAYLOAD_NONE ||
                           cfg->tracker.events_payload == LANE_PAYLOAD_FAILURES,
    };
    int rc;

    /* With a registry, every record that names a schema is read by it, and so is its key. */
    any_format.order.format = format_for_any(cfg);
    any_format.order.paths[ORDER_PATH_ID] = "";
    rc = format_check(&any_format, e) < 0 ? -1
                                          : format_open(&search.format, &any_format, -1, NULL, e);
    if (rc == 0)
        rc = discover(&options, &d, e);
    clear_count(&search);
    d.shows_examples = isatty(STDOUT_FILENO);
    if (rc == 0)
        rc = d.start ? print_settings(cfg, &d, e) : explain_failure(&d, &options, e);
    discovery_release(&d);
    format_close(&search.format);
    return rc;
}

/* Kafka may still be starting, but nobody should wait half a minute to learn of a failed login. */
static int reach(struct kafka_observer *observer, int64_t timeout_ms, struct err *e)
{
    struct err why = {0};

    if (timeout_ms > SILENT_MS) {
        if (kafka_observer_reach(observer, SILENT_MS, &why) == 0)
            return 0;
        if (kafka_observer_is_down(observer))
            fprintf(stderr, "tracker: still trying: %s\n", why.text);
        timeout_ms -= SILENT_MS;
    }
    return kafka_observer_reach(observer, timeout_ms, e);
}

int discover_run(const struct config *cfg, const char *topics, struct err *e)
{
    static struct log log; /* librdkafka's threads may outlive this function */
    struct log_file *file = log_file_open(&(struct log_file_options){.service = "order-tracker",
                                                                     .env = cfg->app.env,
                                                                     .level = LOG_ERROR,
                                                                     .clock = clock_system()},
                                          e);
    struct kafka_observer *observer;
    int rc;

    if (!file)
        return -1;
    log = log_file_port(file);
    observer = kafka_observer_open(cfg, &log, e);
    rc = observer ? reach(observer, cfg->kafka.connect_timeout_ms, e) : -1;
    if (rc == 0)
        rc = discover_in(cfg, topics, kafka_observer_port(observer), e);
    if (kafka_observer_close(observer))
        log_file_close(file);
    return rc;
}

int discover_refuse_empty_settings(const struct config *cfg, struct err *e)
{
    const char *path = cfg->named_file;
    const char *slash = path ? strrchr(path, '/') : NULL;
    LOCAL_STRBUF shown = {0};
    struct stat file;

    if (!path || cfg->processor.kind != PROCESSOR_SIMULATE)
        return 0;
    if (!strcasestr(slash ? slash + 1 : path, "trace"))
        return 0;
    if (stat(path, &file) < 0 || !S_ISREG(file.st_mode) || file.st_size > 0)
        return 0;
    printable_adds(&shown, path);
    return err_set(e, ERR_USAGE,
                   "the settings file is empty, perhaps after a failed --discover, so the tracker "
                   "would simulate instead of trace; run tracker --discover >%s again",
                   shown.data);
}
