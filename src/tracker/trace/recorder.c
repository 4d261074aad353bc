#include "tracker/trace/recorder.h"

#include "record/letters/dead_letter.h"
#include "record/letters/dialect.h"
#include "record/lines/trace_line.h"
#include "tracker/processor/answer/masking.h"
#include "record/letters/cause.h"

static bool is_too_large(const struct recorder *rec, const struct message *m)
{
    return m->value && m->value_len > rec->max_message_bytes;
}

static bool has_schemas(const struct recorder *rec, const struct traced_topic *t, struct message *m)
{
    return !order_kind_has_schema(t->format.kind) || rec->find_schemas(rec->schemas_ctx, m);
}

/* `is_failure`: the record cannot be read, or is a dead letter. */
static void choose_payload(const struct recorder *rec, bool is_failure, struct trace_record *line)
{
    enum lane_payload payload = rec->payload;

    if (is_too_large(rec, &line->message))
        return;
    line->with_order =
        payload == LANE_PAYLOAD_BOTH || (payload == LANE_PAYLOAD_FAILURES && is_failure);
    line->with_raw = line->with_order || payload == LANE_PAYLOAD_RAW;
    line->with_fields = payload == LANE_PAYLOAD_FIELDS;
    line->fields = rec->fields;
}

/* The monitor takes the key of a line without an id for the order's, but not if the id is empty. */
static void disown_key(const struct traced_topic *t, struct order_facts *order)
{
    if (t && t->format.ignores_key && !order->id && !order->part)
        order->id = "";
}

/* ---- Records with orders ---- */

static bool write_record(struct recorder *rec, const struct traced_topic *t,
                         struct trace_record line, struct strbuf *out)
{
    struct message *m = &line.message;
    struct order_facts order = {.kind = t->format.kind, .time_ms = -1};
    bool is_read = false;
    struct err why;

    if (is_too_large(rec, m))
        err_set(&why, ERR_RUNTIME,
                "value of %zu bytes is larger than tracker.max_message_bytes (%zu)", m->value_len,
                rec->max_message_bytes);
    else if (has_schemas(rec, t, m))
        is_read = t->format.read(&t->format, m, &rec->arena, &order, &why) == RECORD_REASON_NONE;
    else
        return false;
    if (!order.id && !order.part)
        order_take_key(&t->format, m, &rec->arena, &order);
    disown_key(t, &order);
    line.order = &order;
    line.step = t->step;
    line.error = is_read || !m->value ? NULL : why.text;
    choose_payload(rec, line.error != NULL, &line);
    trace_line_write_record(&line, out);
    return true;
}

/* ---- Copies ---- */

/* A copy, and the order that was found in it. */
struct copy {
    struct message *message;
    struct copy_facts facts;
    struct message original;
    struct order_facts order;
};

enum search { SEARCH_NOT_FOUND, SEARCH_FOUND, SEARCH_WAITS };

static enum search read_as(struct recorder *rec, const struct traced_topic *source, struct copy *c)
{
    if (!has_schemas(rec, source, c->message))
        return SEARCH_WAITS;
    return dialect_read_order(c->message, &c->facts, &source->format, &rec->arena, &c->original,
                              &c->order)
               ? SEARCH_FOUND
               : SEARCH_NOT_FOUND;
}

/* Tries the format of each topic with orders. Those that take the id from the key come last, as
 * they find one in any record. */
static enum search read_as_any(struct recorder *rec, const struct traced_topics *all,
                               struct copy *c)
{
    enum search result = SEARCH_NOT_FOUND;

    for (int by_key = 0; by_key <= 1; by_key++) {
        for (size_t i = 0; i < all->count && result == SEARCH_NOT_FOUND; i++) {
            const struct traced_topic *t = all->items[i];
            bool has_path =
                t->format.kind == ORDER_BUILTIN || t->format.paths[ORDER_PATH_ID].count > 0;

            if (t->role == TOPIC_ORDERS && has_path != by_key)
                result = read_as(rec, t, c);
        }
    }
    return result;
}

/* The copy names no topic, and does not fit its source. Only the formats without a schema are
 * tried, so that no copy waits for a registry because of a topic that it may not be of. */
static enum search read_as_other(struct recorder *rec, const struct traced_topics *all,
                                 struct copy *c)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct traced_topic *t = all->items[i];
        struct copy other = *c;

        if (t->role != TOPIC_ORDERS || order_kind_has_schema(t->format.kind))
            continue;
        read_as(rec, t, &other);
        if (dialect_order_is_fuller(&other.order, &c->order))
            *c = other;
    }
    return c->order.id ? SEARCH_FOUND : SEARCH_NOT_FOUND;
}

/* `named` is the traced topic that the copy names as its origin, or NULL. A service that fails on
 * a retry topic may name that. */
static enum search find_order(struct recorder *rec, const struct traced_topics *all,
                              const struct traced_topic *t, const struct traced_topic *named,
                              struct copy *c)
{
    const struct traced_topic *source = t->source;
    enum search result;

    if (named && (named->role == TOPIC_ORDERS || named->source))
        source = named->role == TOPIC_ORDERS ? named : named->source;
    if (!source)
        return read_as_any(rec, all, c);
    result = read_as(rec, source, c);
    if (result == SEARCH_WAITS || named || !dialect_order_is_partial(&c->order, &source->format))
        return result;
    return read_as_other(rec, all, c);
}

static struct trace_copy describe(const struct traced_topic *t, const struct copy_facts *facts)
{
    return (struct trace_copy){
        .role = t->role,
        .source = t->source ? t->source->name : NULL,
        .service = t->service,
        .topic = facts->topic,
        .partition = facts->partition,
        .offset = facts->offset,
        .group = facts->group,
        .error = facts->error,
        .error_class = facts->exception,
        .wrapped = facts->wrapped,
        .wrapped_len = facts->wrapped_len,
    };
}

static struct explanation explain(const struct copy_facts *facts, const struct order_facts *order,
                                  struct arena *arena)
{
    struct explanation x = dialect_explain(facts, arena);
    const char *message;
    size_t len;

    if (x.summary || !facts->error) /* a tracker has masked its summary */
        return x;
    message = cause_message(facts->error, &len);
    x.masked = masking_of_error(arena_strndup(arena, message, len), order, arena);
    return x;
}

static bool write_copy(struct recorder *rec, const struct traced_topics *all,
                       const struct traced_topic *t, struct trace_record line, struct strbuf *out)
{
    struct copy c = {.message = &line.message, .order.time_ms = -1};
    struct message headers_only = line.message;
    const struct traced_topic *named;
    struct trace_copy about;
    enum search result = SEARCH_NOT_FOUND;
    bool is_foreign;

    headers_only.value = NULL;
    dialect_read(is_too_large(rec, c.message) ? &headers_only : c.message, &rec->arena, &c.facts);
    named = c.facts.topic ? traced_topics_find(all, c.facts.topic) : NULL;
    /* A shared dead letter topic has other people's data too, which the journal must not keep. */
    is_foreign = c.facts.topic && !named && dialect_settle_other_topic(&c.facts);
    if (!is_foreign && !is_too_large(rec, c.message))
        result = find_order(rec, all, t, named, &c);
    if (result == SEARCH_WAITS)
        return false;
    about = describe(t, &c.facts);
    about.is_foreign = is_foreign;
    about.is_by_tracker = dead_letter_writer_of(c.message) == WRITER_TRACKER;
    rec->named_group = is_foreign ? NULL : about.group ? about.group : about.service;
    about.written_after_ms = traced_topics_written_after(t, c.message);
    if (result == SEARCH_FOUND) {
        line.message.key = c.original.key;
        line.message.key_len = c.original.key_len;
    }
    if (result == SEARCH_FOUND && c.original.value != line.message.value) {
        about.wrapped = c.original.value;
        about.wrapped_len = c.original.value_len;
    }
    if (!is_foreign)
        choose_payload(rec, t->role == TOPIC_DEAD_LETTER, &line);
    disown_key(named && named->role == TOPIC_ORDERS ? named : t->source, &c.order);
    if (t->role == TOPIC_DEAD_LETTER)
        line.explanation = explain(&c.facts, &c.order, &rec->arena);
    line.order = &c.order;
    trace_line_write_copy(&line, &about, out);
    return true;
}

bool recorder_write(struct recorder *rec, const struct traced_topics *all,
                    const struct traced_topic *t, const struct reading *r, const struct message *m,
                    struct trace_env *env)
{
    const struct trace_record line = {
        .timestamp_ms = env->wall_ms,
        .message = *m,
        .epoch = r->epoch,
        .skipped = m->offset - r->next,
    };

    arena_reset(&rec->arena);
    rec->named_group = NULL;
    return t->role == TOPIC_ORDERS ? write_record(rec, t, line, &env->lines)
                                   : write_copy(rec, all, t, line, &env->lines);
}

void recorder_release(struct recorder *rec)
{
    arena_release(&rec->arena);
}
