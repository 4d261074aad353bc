#include "tracker/format.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/strbuf.h"
#include "config/reference.h"
#include "tracker/processor/http/http.h"

#define DESCRIPTORS_MAX ((size_t)64 << 20) /* bytes */

static bool reads_key(const char *const paths[ORDER_PATH_COUNT])
{
    return !*paths[ORDER_PATH_ID] || order_format_make(ORDER_JSON, paths).reads_key;
}

/* True if the topic, or a topic of the trace, has this format; with `by_key`, if such a topic reads
 * its keys. */
static bool uses(const struct config *cfg, enum order_kind kind, bool by_key)
{
    for (size_t i = 0; i < cfg->trace.topic_count; i++) {
        const struct trace_topic *t = &cfg->trace.topics[i];

        if (t->format == kind && (!by_key || reads_key(t->paths)))
            return true;
    }
    return !config_is_trace(cfg) && cfg->order.format == kind &&
           (!by_key || reads_key(cfg->order.paths));
}

static bool needs_schemas(const struct config *cfg, bool by_key)
{
    return uses(cfg, ORDER_AVRO, by_key) || uses(cfg, ORDER_PROTOBUF, by_key);
}

static bool needs_registry(const struct config *cfg)
{
    return needs_schemas(cfg, false) && *cfg->order.registry_url;
}

static bool needs_descriptors(const struct config *cfg)
{
    return uses(cfg, ORDER_PROTOBUF, false) && *cfg->order.descriptor_file;
}

/* The registry gives Avro schemas to the format Protobuf, too. */
enum order_kind format_for_any(const struct config *cfg)
{
    return *cfg->order.registry_url || *cfg->order.descriptor_file ? ORDER_PROTOBUF : ORDER_JSON;
}

static int check_message_types(const struct config *cfg, const struct order_schema *s,
                               struct err *e)
{
    if (*cfg->order.message_type && !order_schema_message(s, cfg->order.message_type, e))
        return err_wrap(e, "order.message_type");
    for (size_t i = 0; i < cfg->trace.topic_count; i++) {
        const struct trace_topic *t = &cfg->trace.topics[i];

        if (*t->message_type && !order_schema_message(s, t->message_type, e))
            return err_wrap(e, "%s: message_type of %s", t->origin, t->name);
    }
    return 0;
}

static int read_descriptors(const struct config *cfg, struct order_schema *s, struct err *e)
{
    const char *path = cfg->order.descriptor_file;
    LOCAL_STRBUF file = {0};
    struct err why;

    if (strbuf_add_file(&file, path, DESCRIPTORS_MAX, "a descriptor file", e) < 0)
        return err_wrap(e, "order.descriptor_file: %s", path);
    if (order_schema_from_descriptors(s, &file, cfg->order.message_type, &why) < 0)
        return err_set(e, ERR_USAGE,
                       "order.descriptor_file: %s: %s; generate one from your .proto file: protoc "
                       "--include_imports -o orders.desc orders.proto",
                       path, why.text);
    return check_message_types(cfg, s, &why) < 0 ? err_set(e, ERR_USAGE, "%s", why.text) : 0;
}

int format_check(const struct config *cfg, struct err *e)
{
    const char *ca_file = cfg->order.registry_ca_file;
    struct order_schema descriptors = {0};
    LOCAL_STRBUF urls = {0};
    int rc = needs_descriptors(cfg) ? read_descriptors(cfg, &descriptors, e) : 0;

    order_schema_release(&descriptors);
    if (rc < 0 || !needs_registry(cfg))
        return rc;
    if (*ca_file && access(ca_file, R_OK) < 0)
        return err_set(e, ERR_USAGE, "order.registry_ca_file: %s: %s", ca_file, strerror(errno));
    if (!http_library_version())
        return err_set(e, ERR_USAGE,
                       "order.format: %s is not part of this build, which was made without "
                       "libcurl (allowed: builtin, json, bytes)",
                       uses(cfg, ORDER_AVRO, false) ? "avro" : "protobuf with a registry");
    if (reference_expand(cfg->order.registry_url, true, &urls, e) < 0 ||
        schema_fetch_check_urls(strbuf_text(&urls), e) < 0)
        return err_wrap(e, "order.registry_url");
    return 0;
}

static bool needs_key_schemas(const struct config *cfg)
{
    const char *path = cfg->processor.kind == PROCESSOR_HTTP ? cfg->processor.path : "";

    if (strstr(path, "{key}") || strstr(path, ORDER_PATH_KEY))
        return true;
    return needs_schemas(cfg, true) || strstr(cfg->monitor.fields, ORDER_PATH_KEY);
}

int format_open(struct format *f, const struct config *cfg, int wake_fd, const struct log *log,
                struct err *e)
{
    LOCAL_STRBUF urls = {0};

    f->orders = order_format_make(cfg->order.format, cfg->order.paths);
    f->orders.is_in_cents = cfg->order.total_in_cents;
    f->orders.minor_units = cfg->order.minor_units;
    f->orders.skip_statuses = *cfg->order.skip_statuses ? cfg->order.skip_statuses : NULL;
    field_list_parse(&f->fields, cfg->monitor.fields);
    f->orders.reads_headers |= f->fields.reads_outside_value;
    if (!needs_schemas(cfg, false))
        return 0;
    if (needs_descriptors(cfg) && read_descriptors(cfg, &f->descriptors, e) < 0)
        return -1;
    if (reference_expand(cfg->order.registry_url, true, &urls, e) < 0)
        return err_wrap(e, "order.registry_url");
    f->server = (struct schema_server){
        .urls = strbuf_take(&urls),
        .ca_file = cfg->order.registry_ca_file,
        .reads_protobuf = uses(cfg, ORDER_PROTOBUF, false),
        .descriptors = f->descriptors.is_known ? &f->descriptors : NULL,
    };
    f->registry = schema_registry_open(&f->server, needs_key_schemas(cfg), wake_fd, log);
    return 0;
}

bool format_open_checked(struct format *f, const struct config *cfg, struct preflight_report *r)
{
    struct err why = {0};
    bool is_good = format_open(f, cfg, -1, NULL, &why) == 0;

    if (!needs_registry(cfg))
        return is_good;
    is_good = is_good && schema_fetch_check(&f->server, &why) != SCHEMA_UNAVAILABLE;
    preflight_say(r, is_good ? PREFLIGHT_OK : PREFLIGHT_WRONG, "registry", "schema registry", "%s",
                  is_good ? "answers" : why.text);
    return is_good;
}

void format_close(struct format *f)
{
    schema_registry_close(f->registry);
    order_schema_release(&f->descriptors);
    *f = (struct format){0};
}
