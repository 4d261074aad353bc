#include "format.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/strbuf.h"
#include "config/reference.h"
#include "processor/http.h"

/* True if a topic of the trace is Avro; with `by_key`, one that takes the id from the key. */
static bool traces_avro(const struct config *cfg, bool by_key)
{
    for (size_t i = 0; i < cfg->trace.topic_count; i++) {
        const struct trace_topic *t = &cfg->trace.topics[i];

        if (t->format == ORDER_AVRO && (!by_key || !*t->paths[ORDER_PATH_ID]))
            return true;
    }
    return false;
}

static bool needs_registry(const struct config *cfg)
{
    return config_is_trace(cfg) ? traces_avro(cfg, false) : cfg->order.format == ORDER_AVRO;
}

int format_check(const struct config *cfg, struct err *e)
{
    const char *ca_file = cfg->order.registry_ca_file;
    LOCAL_STRBUF urls = {0};

    if (!needs_registry(cfg))
        return 0;
    if (*ca_file && access(ca_file, R_OK) < 0)
        return err_set(e, ERR_USAGE, "order.registry_ca_file: %s: %s", ca_file, strerror(errno));
    if (!http_library_version())
        return err_set(e, ERR_USAGE,
                       "order.format: avro is not part of this build, which was made without "
                       "libcurl (allowed: builtin, json, bytes)");
    if (reference_expand(cfg->order.registry_url, true, &urls, e) < 0 ||
        schema_fetch_check_urls(strbuf_text(&urls), e) < 0)
        return err_wrap(e, "order.registry_url");
    return 0;
}

int format_open(struct format *f, const struct config *cfg, int wake_fd, const struct log *log,
                struct err *e)
{
    bool with_keys =
        config_is_trace(cfg) ? traces_avro(cfg, true) : !*cfg->order.paths[ORDER_PATH_ID];
    LOCAL_STRBUF urls = {0};

    f->orders = order_format_make(cfg->order.format, cfg->order.paths);
    f->orders.is_in_cents = cfg->order.total_in_cents;
    if (!needs_registry(cfg))
        return 0;
    if (reference_expand(cfg->order.registry_url, true, &urls, e) < 0)
        return err_wrap(e, "order.registry_url");
    f->server = (struct schema_server){strbuf_take(&urls), cfg->order.registry_ca_file};
    f->registry = schema_registry_open(&f->server, with_keys, wake_fd, log);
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
    *f = (struct format){0};
}
