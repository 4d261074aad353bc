#include "record/letters/dialect.h"

#include <limits.h>
#include <string.h>
#include <sys/param.h>

#include "base/json_reader.h"
#include "base/stable_hash.h"
#include "base/strbuf.h"
#include "base/utf8.h"
#include "order/detect/order_detect.h"
#include "record/letters/dead_letter.h"
#include "record/letters/hand_made.h"
#include "record/message.h"

#define READ_MAX_BYTES (DIALECT_TEXT_MAX_BYTES + 4) /* so that the last character is whole */
#define DIGITS_MAX     18
#define JSON_MAX_DEPTH 200
#define SEARCH_DEPTH   3 /* of the objects in a wrapper that may be the order */

/* The names of a framework's headers. A field may have several, separated by spaces: the first one
 * that a record has counts. */
struct dialect {
    const char *name;
    const char *fields[COPY_FIELD_COUNT];
    const char *prefixes;     /* of all headers that it adds */
    const char *needs;        /* without this header, the others may mean something else */
    const char *group_prefix; /* stands before what the header says */
    bool is_newest_first;     /* a record that failed again has its new headers in front */
    bool names_first_origin;  /* but the last origin is the one that is no retry topic */
    bool counts_next_attempt;
    bool passes_origin_on; /* headers of these names that the original has replace its own */
};

/* To add a framework, add a row with the names of its headers. Discovery and the trace need no
 * change. In tests/unit/record/letters/test_dialect.c, add the headers of a record that the
 * framework has really written. Then name the framework in
 * docs/reference/statuses.md#dead-letter-formats. */
static const struct dialect dialects[] = {
    {.name = "kip-1191", /* share groups, and our own tracker */
     .fields = {"__dlq.errors.topic", "__dlq.errors.partition", "__dlq.errors.offset",
                "__dlq.errors.group", "__dlq.errors.message", NULL, "__dlq.errors.delivery.count"},
     .prefixes = "__dlq.errors."},
    {.name = "spring",
     .fields = {"kafka_dlt-original-topic", "kafka_dlt-original-partition",
                "kafka_dlt-original-offset", "kafka_dlt-original-consumer-group",
                "kafka_dlt-exception-message kafka_dlt-key-exception-message",
                "kafka_dlt-exception-cause-fqcn kafka_dlt-exception-fqcn"},
     .prefixes = "kafka_dlt- springDeserializerException"},
    {.name = "spring-retry",
     .fields = {"kafka_original-topic", "kafka_original-partition", "kafka_original-offset",
                "kafka_dlt-original-consumer-group",
                "kafka_exception-message kafka_key-exception-message",
                "kafka_exception-cause-fqcn kafka_exception-fqcn", "retry_topic-attempts"},
     .prefixes = "kafka_original- kafka_exception- kafka_key-exception- retry_topic-",
     .counts_next_attempt = true},
    {.name = "spring-cloud-stream",
     .fields = {"x-original-topic", "x-original-partition", "x-original-offset", NULL,
                "x-exception-message", "x-exception-fqcn"},
     .prefixes = "x-original- x-exception-",
     .needs = "x-exception-message"},
    {.name = DIALECT_CONNECT,
     .fields = {"__connect.errors.topic", "__connect.errors.partition", "__connect.errors.offset",
                "__connect.errors.connector.name", "__connect.errors.exception.message",
                "__connect.errors.exception.class.name"},
     .prefixes = "__connect.errors.",
     .group_prefix = "connect-"},
    {.name = "streams",
     .fields = {"__streams.errors.topic", "__streams.errors.partition", "__streams.errors.offset",
                NULL, "__streams.errors.message", "__streams.errors.exception"},
     .prefixes = "__streams.errors."},
    {.name = "smallrye",
     .fields = {"dead-letter-topic", "dead-letter-partition", "dead-letter-offset", NULL,
                "dead-letter-reason dead-letter-cause",
                "dead-letter-cause-class-name dead-letter-exception-class-name"},
     .prefixes = "dead-letter-",
     .is_newest_first = true},
    {.name = DIALECT_SMALLRYE_RETRY,
     .fields = {"delayed-retry-topic", "delayed-retry-partition", "delayed-retry-offset", NULL,
                "delayed-retry-reason delayed-retry-cause",
                "delayed-retry-cause-class-name delayed-retry-exception-class-name",
                "delayed-retry-count"},
     .prefixes = "delayed-retry-",
     .is_newest_first = true,
     .names_first_origin = true},
    {.name = "karafka",
     .fields = {"source_topic", "source_partition", "source_offset", "source_consumer_group", NULL,
                NULL, "source_attempts"},
     .prefixes = "source_topic source_partition source_offset source_consumer_group source_key "
                 "source_attempts",
     .needs = "source_consumer_group"},
    {.name = "karafka", /* 2.4 */
     .fields = {"original_topic", "original_partition", "original_offset",
                "original_consumer_group", NULL, NULL, "original_attempts"},
     .prefixes = "original_topic original_partition original_offset original_consumer_group "
                 "original_key original_attempts",
     .needs = "original_consumer_group"},
    /* A redrive must remove kafka_*, or Benthos takes them for the place of the new record. */
    {.name = "benthos",
     .fields = {"kafka_topic", "kafka_partition", "kafka_offset", NULL, "fallback_error"},
     .prefixes = "fallback_error kafka_topic kafka_partition kafka_offset",
     .needs = "fallback_error",
     .passes_origin_on = true},
    {.name = "watermill",
     .fields = {"topic_poisoned", NULL, NULL, NULL, "reason_poisoned"},
     .prefixes = "topic_poisoned reason_poisoned handler_poisoned subscriber_poisoned"},
};
#define DIALECT_COUNT (sizeof(dialects) / sizeof(dialects[0]))

/* ---- headers ---- */

static const struct header *find_named(const struct message *m, const char *names, bool is_first)
{
    for (size_t len; names && *names; names += len + (names[len] == ' ')) {
        len = strcspn(names, " ");
        for (size_t i = 0; i < m->header_count; i++) {
            const struct header *h = &m->headers[is_first ? i : m->header_count - 1 - i];

            if (h->value && strncmp(h->name, names, len) == 0 && h->name[len] == '\0')
                return h;
        }
    }
    return NULL;
}

/* A record that was sent again may have the headers of an earlier failure in another dialect. The
 * later headers are those of this failure. */
static const struct dialect *find_dialect(const struct message *m)
{
    const struct dialect *found = NULL;
    const struct header *latest = NULL;

    for (const struct dialect *d = dialects; d < dialects + DIALECT_COUNT; d++) {
        const struct header *topic = find_named(m, d->fields[COPY_TOPIC], false);

        if (topic && (!d->needs || find_named(m, d->needs, false)) && (!latest || topic > latest)) {
            found = d;
            latest = topic;
        }
    }
    return found;
}

/* Reads decimal digits, or 4 or 8 bytes in big-endian order. Digits are never meant as such bytes:
 * the number would be too large. Returns -1 if the header has no number. */
static int64_t read_number(const struct header *h)
{
    uint64_t number = 0;
    bool is_decimal = true;

    if (!h || h->value_len == 0 || h->value_len > DIGITS_MAX)
        return -1;
    for (size_t i = 0; i < h->value_len; i++)
        is_decimal &= h->value[i] >= '0' && h->value[i] <= '9';
    if (!is_decimal &&
        ((h->value_len != 4 && h->value_len != 8) || (unsigned char)*h->value >= ' '))
        return -1;
    for (size_t i = 0; i < h->value_len; i++)
        number = is_decimal ? number * 10 + (uint64_t)(h->value[i] - '0')
                            : number << 8 | (unsigned char)h->value[i];
    return (int64_t)number;
}

static const char *read_text(const struct header *h, const char *prefix, struct arena *arena)
{
    LOCAL_STRBUF text = {0};
    char *copy;

    if (!h || h->value_len == 0 || *h->value == '\0')
        return NULL;
    strbuf_adds(&text, prefix ? prefix : "");
    utf8_add_valid(&text, h->value,
                   strnlen(h->value, h->value_len < READ_MAX_BYTES ? h->value_len : READ_MAX_BYTES),
                   UTF8_REPLACEMENT);
    copy = arena_strndup(arena, text.data,
                         text.len < DIALECT_TEXT_MAX_BYTES ? text.len : DIALECT_TEXT_MAX_BYTES);
    utf8_trim(copy);
    return copy;
}

static void read_fields(const struct header *const found[COPY_FIELD_COUNT], const struct dialect *d,
                        struct arena *arena, struct copy_facts *facts)
{
    const char *topic = read_text(found[COPY_TOPIC], NULL, arena);
    int64_t partition = read_number(found[COPY_PARTITION]);
    int64_t offset = read_number(found[COPY_OFFSET]);
    int64_t attempts = read_number(found[COPY_ATTEMPTS]) - d->counts_next_attempt;
    bool has_place = partition >= 0 && partition <= INT32_MAX && offset >= 0;

    facts->topic = topic && message_is_topic_name(topic, strlen(topic)) ? topic : NULL;
    facts->is_topic_certain =
        facts->topic && !d->passes_origin_on &&
        (d->fields[COPY_TOPIC] || has_place || hand_made_names_original(found[COPY_TOPIC]));
    facts->partition = has_place ? (int32_t)partition : -1;
    facts->offset = has_place ? offset : -1;
    facts->group = read_text(found[COPY_GROUP], d->group_prefix, arena);
    facts->error = facts->raw_error = read_text(found[COPY_ERROR], NULL, arena);
    facts->exception = read_text(found[COPY_EXCEPTION], NULL, arena);
    facts->attempts = attempts > 0 && attempts <= INT_MAX ? (int)attempts : 0;
    if (facts->topic || has_place || facts->group || facts->error || facts->exception)
        facts->dialect = d->name;
}

/* Knative adds the service's answer to the event: its body in base64, and its HTTP status. They are
 * headers in the binary mode of CloudEvents, and members in the structured one. */
static void read_knative_error(const struct message *event, struct arena *arena,
                               struct copy_facts *facts)
{
    const struct header *body =
        find_named(event, "ce_knativeerrordata ce-knativeerrordata knativeerrordata", false);
    const struct header *status =
        find_named(event, "ce_knativeerrorcode ce-knativeerrorcode knativeerrorcode", false);
    struct header decoded = {0};
    const char *error;

    if (body)
        decoded.value =
            hand_made_from_base64(body->value, body->value_len, arena, &decoded.value_len);
    error = decoded.value ? read_text(&decoded, NULL, arena) : NULL;
    /* Some versions write plain text, which may look like base64. A long body is cut anywhere. */
    if (!error ||
        !utf8_valid(decoded.value, decoded.value_len - MIN(decoded.value_len / 8, 3), NULL))
        error = read_text(body, NULL, arena);
    if (!error)
        error = read_text(status, "the service answered with HTTP status ", arena);
    if (!error)
        return;
    facts->error = error;
    facts->dialect = DIALECT_HAND_MADE;
}

/* A record that has failed in another program since may still have our header. */
static void read_explanation(const struct message *copy, const struct header *error,
                             struct arena *arena, struct copy_facts *facts)
{
    if (!error || strcmp(error->name, "__dlq.errors.message") != 0)
        return;
    facts->may_be_booked = dead_letter_may_be_booked(copy);
    facts->is_unconfirmed = dead_letter_is_unconfirmed(copy);
    facts->summary = read_text(find_named(copy, EXPLANATION_HEADER, false), NULL, arena);
}

static bool names_stack(const char *name)
{
    static const char *const ends[] = {"stacktrace", "stack-trace", "stack_trace",
                                       "stack",      "traceback",   "backtrace"};

    for (size_t i = 0; i < sizeof(ends) / sizeof(*ends); i++)
        if (strlen(name) >= strlen(ends[i]) &&
            strcasecmp(strchr(name, '\0') - strlen(ends[i]), ends[i]) == 0)
            return true;
    return false;
}

static const struct header *find_stack(const struct header *all, size_t count, bool is_newest_first)
{
    for (size_t i = 0; i < count; i++) {
        const struct header *h = &all[is_newest_first ? i : count - 1 - i];

        if (h->value && h->value_len > 0 && names_stack(h->name))
            return h;
    }
    return NULL;
}

/* Some services write the whole stack trace as their error, of which only the beginning is kept. */
static void read_stack(const struct message *copy, const struct dialect *d, const struct wrapper *w,
                       const struct header *error, struct copy_facts *facts)
{
    const struct header *stack =
        find_stack(copy->headers, copy->header_count, d && d->is_newest_first);

    if (!stack)
        stack = find_stack(w->members, w->member_count, false);
    if (!stack && error && error->value && error->value_len > DIALECT_TEXT_MAX_BYTES / 2)
        stack = error;
    if (!stack)
        return;
    facts->stack = stack->value;
    facts->stack_len = stack->value_len;
}

struct explanation dialect_explain(const struct copy_facts *facts, struct arena *arena)
{
    LOCAL_STRBUF detail = {0};

    if (facts->stack)
        explanation_add_detail(&detail, facts->stack, facts->stack_len);
    return (struct explanation){.summary = facts->summary,
                                .detail = arena_strdup(arena, detail.data),
                                .may_be_booked = facts->may_be_booked,
                                .is_unconfirmed = facts->is_unconfirmed};
}

void dialect_read(const struct message *copy, struct arena *arena, struct copy_facts *facts)
{
    static const struct dialect hand_made = {.name = DIALECT_HAND_MADE};
    const struct dialect *d = find_dialect(copy);
    const struct header *found[COPY_FIELD_COUNT] = {0};
    struct wrapper w = {0};

    /* No framework wraps a value in an object. */
    if (!d || (copy->value && copy->value_len > 0 && *copy->value == '"'))
        w = hand_made_unwrap(copy, arena);
    for (enum copy_field f = 0; f < COPY_FIELD_COUNT; f++) {
        bool is_origin = f <= COPY_OFFSET;

        if (d)
            found[f] = find_named(copy, d->fields[f],
                                  d->is_newest_first && !(is_origin && d->names_first_origin));
        /* Where a dialect has no header for a field, users add one of their own. */
        if (!d || (!d->fields[f] && !is_origin))
            found[f] = hand_made_find(copy->headers, copy->header_count, f);
        if (!found[f])
            found[f] = hand_made_find(w.members, w.member_count, f);
    }
    *facts =
        (struct copy_facts){.wrapped = w.value, .wrapped_len = w.value_len, .wrapped_key = w.key};
    read_fields(found, d ? d : &hand_made, arena, facts);
    read_explanation(copy, found[COPY_ERROR], arena, facts);
    read_stack(copy, d, &w, found[COPY_ERROR], facts);
    if (d)
        return;
    read_knative_error(&(struct message){.headers = w.members, .header_count = w.member_count},
                       arena, facts);
    read_knative_error(copy, arena, facts);
}

bool dialect_settle_other_topic(struct copy_facts *facts)
{
    if (facts->is_topic_certain)
        return true;
    facts->topic = NULL;
    facts->partition = -1;
    facts->offset = -1;
    return false;
}

bool dialect_is_failure_header(const char *name)
{
    for (const struct dialect *d = dialects; d < dialects + DIALECT_COUNT; d++) {
        size_t len;

        for (const char *p = d->prefixes; *p; p += len + (p[len] == ' ')) {
            len = strcspn(p, " ");
            if (strncmp(name, p, len) == 0)
                return true;
        }
    }
    return dead_letter_writes(name);
}

/* ---- the order in a copy ---- */

/* A service that has read Avro or Protobuf may write its copy as JSON. */
static bool read_order(const struct message *m, const struct order_format *format,
                       struct arena *arena, struct order_facts *order)
{
    struct order_format as_json;

    if (order_kind_has_schema(format->kind) && !m->schema) {
        as_json = *format;
        as_json.kind = ORDER_JSON;
        format = &as_json;
    }
    format->read(format, m, arena, order, NULL);
    return order->id != NULL;
}

/* Looks for the order in the objects of a wrapper whose names say nothing. */
static bool search_order(const struct json_node *object, int depth,
                         const struct order_format *format, struct arena *arena,
                         struct message *inner, struct order_facts *order)
{
    for (const struct json_node *n = object->child; n && depth > 0; n = n->next) {
        inner->value = n->text;
        inner->value_len = n->text_len;
        if ((n->kind == JSON_OBJECT || n->kind == JSON_STRING) && n->text_len > 0 &&
            *n->text == '{' && read_order(inner, format, arena, order))
            return true;
        if (n->kind == JSON_OBJECT && search_order(n, depth - 1, format, arena, inner, order))
            return true;
    }
    return false;
}

static bool has_member_with(const struct json_node *object, int depth, uint64_t hash)
{
    for (const struct json_node *n = object->child; n && depth > 0; n = n->next) {
        if (stable_hash(0, n->text, n->text_len) == hash)
            return true;
        if (n->kind == JSON_OBJECT && has_member_with(n, depth - 1, hash))
            return true;
    }
    return false;
}

bool dialect_wraps(const struct message *copy, uint64_t hash)
{
    struct arena arena = {0};
    struct json_tree tree;
    bool wraps = false;

    if (copy->value &&
        json_tree_read(&tree, copy->value, copy->value_len, JSON_ANY, JSON_MAX_DEPTH, &arena, NULL))
        wraps = tree.root->kind == JSON_OBJECT && has_member_with(tree.root, SEARCH_DEPTH, hash);
    arena_release(&arena);
    return wraps;
}

/* A report such as {"orderId": 7, "error": "..."} has nothing of the original but the id. */
static void note_named_id(void *ctx, const char *pointer, const struct json_node *n,
                          const struct avro_node *)
{
    const struct json_node **id = ctx;

    if (!*id && order_names_has_order_word(pointer) &&
        order_names_score(ORDER_PATH_ID, pointer) > 0)
        *id = n;
}

bool dialect_read_order(const struct message *copy, const struct copy_facts *facts,
                        const struct order_format *format, struct arena *arena,
                        struct message *original, struct order_facts *order)
{
    const struct json_node *id = NULL;
    struct message inner = *copy;
    struct json_tree tree;

    inner.schema = NULL;
    if (facts->wrapped_key) {
        inner.key = facts->wrapped_key;
        inner.key_len = strlen(facts->wrapped_key);
        inner.key_schema = NULL;
    }
    *original = *copy;
    if (facts->wrapped) {
        inner.value = facts->wrapped;
        inner.value_len = facts->wrapped_len;
        *original = inner;
        if (read_order(original, format, arena, order))
            return true;
    }
    if (read_order(copy, format, arena, order)) {
        *original = *copy;
        return true;
    }
    if (copy->value &&
        json_tree_read(&tree, copy->value, copy->value_len, JSON_ANY, JSON_MAX_DEPTH, arena,
                       NULL) &&
        tree.root->kind == JSON_OBJECT) {
        if (search_order(tree.root, SEARCH_DEPTH, format, arena, &inner, order)) {
            *original = inner;
            return true;
        }
        order_walk(tree.root, NULL, note_named_id, &id);
    }
    *order = (struct order_facts){.kind = format->kind,
                                  .time_ms = -1,
                                  .id = id ? arena_strndup(arena, id->text, id->text_len) : NULL};
    return id != NULL;
}

bool dialect_order_is_partial(const struct order_facts *order, const struct order_format *format)
{
    bool has_status = format->status_list || format->paths[ORDER_PATH_STATUS].count > 0;

    return !order->id || (has_status && !order->status);
}

/* An id alone is too little, since many a record has a member "id". */
bool dialect_order_is_fuller(const struct order_facts *other, const struct order_facts *order)
{
    if (!other->id || !other->status || order->status)
        return false;
    return !order->id || strcmp(order->id, other->id) == 0;
}
