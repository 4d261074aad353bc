#include "order/order_format.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/array.h"
#include "base/decimal.h"
#include "base/json_embedded.h"
#include "base/json_reader.h"
#include "base/json_writer.h"
#include "base/utf8.h"
#include "base/uuid.h"
#include "order/formats/order_json.h"
#include "order/formats/protobuf_money.h"
#include "order/order_text.h"
#include "order/status/status_path.h"

/* Deeper than any order, and less than SCAN_MAX_DEPTH, which bounds the lines of the journal. */
#define FOREIGN_MAX_DEPTH 200
#define KEY               "key" /* as a path: the key of the record */
#define HEADER            "header:"

/* ---- JSON ---- */

size_t order_json_begin(const char *value, size_t len)
{
    size_t at = len > SCHEMA_ID_BYTES && value[0] == '\0' ? SCHEMA_ID_BYTES : 0;

    return at + utf8_mark_len(value + at, len - at);
}

uint32_t order_schema_id(const char *value)
{
    uint32_t id = 0;

    for (int i = 1; i < 5; i++)
        id = id << 8 | (unsigned char)value[i];
    return id;
}

/* ---- Avro and Protobuf ---- */

static const char *to_json(const struct order_schema *schema, const char *message_type,
                           const char *bytes, size_t *len, struct arena *arena, struct err *e)
{
    LOCAL_STRBUF json = {0};

    strbuf_reserve(&json, 4 * *len); /* as it is for most orders */
    if (!order_schema_to_json(schema, message_type, bytes, *len, &json, e))
        return NULL;
    *len = json.len;
    return arena_strndup(arena, json.data, json.len);
}

static const char *value_to_json(const struct order_format *f, const struct message *v,
                                 struct arena *arena, size_t *json_len, struct err *e)
{
    const struct order_schema *s = v->schema;

    *json_len = v->value_len;
    if (s && s->is_known && s->kind == f->kind)
        return to_json(s, f->message_type, v->value, json_len, arena, e);
    if (!s && f->kind == ORDER_PROTOBUF && v->value_len > 0 && *v->value == '{')
        err_set(e, ERR_RUNTIME, "the value looks like JSON, not like Protobuf");
    else if (!s)
        err_set(e, ERR_RUNTIME, "the value does not begin with the id of a schema%s",
                f->kind == ORDER_PROTOBUF ? "; without one it needs order.descriptor_file" : "");
    else if (s->is_known)
        err_set(e, ERR_RUNTIME, "the schema is %s, not %s", order_schema_title(s->kind),
                order_schema_title(f->kind));
    else if (s->head > 0)
        err_set(e, s->error.kind, "schema %" PRIu32 ": %s", order_schema_id(v->value),
                s->error.text);
    else
        err_set(e, s->error.kind, "%s", s->error.text);
    return NULL;
}

/* ---- where things are in an order ---- */

/* Returns a copy of the object that also has the headers of the record as members. */
static const struct json_node *with_headers(const struct json_node *root, const struct message *v,
                                            struct arena *arena)
{
    struct json_node *all = arena_alloc(arena, sizeof(*all));

    *all = *root;
    for (size_t i = 0; i < v->header_count; i++) {
        const struct header *h = &v->headers[i];
        struct json_node *n = arena_alloc(arena, sizeof(*n));
        char *name = arena_alloc(arena, strlen(HEADER) + strlen(h->name) + 1);

        stpcpy(stpcpy(name, HEADER), h->name);
        *n = (struct json_node){JSON_STRING,  name, strlen(name), h->value,
                                h->value_len, NULL, all->child};
        if (h->value && utf8_valid(h->value, h->value_len, NULL))
            all->child = n;
    }
    return all;
}

/* Some webhooks send each order as an array of one. As an object it can have headers, too. */
static const struct json_node *array_as_object(const struct json_node *array, struct arena *arena)
{
    struct json_node *object = arena_alloc(arena, sizeof(*object));

    *object = *array;
    object->kind = JSON_OBJECT;
    object->child->name = "0";
    object->child->name_len = 1;
    return object;
}

static const struct json_node *find(const struct json_node *root, const struct json_path *path,
                                    struct arena *arena)
{
    const struct json_node *n = path->count > 0 ? json_embedded_find(root, path, arena) : NULL;

    return n && (n->kind == JSON_STRING || n->kind == JSON_NUMBER) && n->text_len > 0 ? n : NULL;
}

/* An id is the same whether a program writes 1001, 1001.0 or "1001". */
static const char *id_text(const struct json_node *n, struct arena *arena)
{
    double number;
    char digits[24];

    if (n->kind == JSON_NUMBER && memchr(n->text, '.', n->text_len)) {
        number = strtod(arena_strndup(arena, n->text, n->text_len), NULL);
        if (number == floor(number) && fabs(number) < 1e15)
            return arena_strndup(arena, digits,
                                 (size_t)snprintf(digits, sizeof(digits), "%.0f", number));
    }
    return arena_strndup(arena, n->text, n->text_len);
}

static const char *text_at(const struct order_format *f, const struct json_node *root,
                           enum order_path path, struct arena *arena)
{
    const struct json_node *n = find(root, &f->paths[path], arena);

    if (!n)
        return NULL;
    return path == ORDER_PATH_ID || path == ORDER_PATH_PART || path == ORDER_PATH_NUMBER
               ? id_text(n, arena)
               : arena_strndup(arena, n->text, n->text_len);
}

static bool has_value(const struct json_node *root, const struct json_path *path,
                      enum order_path which, struct arena *arena)
{
    struct protobuf_money money;

    return find(root, path, arena) ||
           (which == ORDER_PATH_TOTAL && path->count > 0 &&
            protobuf_money_read(json_embedded_find(root, path, arena), &money));
}

/* Without a part, "key" is the name of a member like any other. */
static bool may_be_key(const struct order_format *f, enum order_path which)
{
    return f->part_path && (which == ORDER_PATH_ID || which == ORDER_PATH_PART);
}

static bool next_alternative(const struct order_format *f, enum order_path which, const char **rest,
                             struct json_path *path)
{
    if (!json_path_next(rest, path))
        return false;
    if (may_be_key(f, which) && path->count == 1 && strcmp(path->names, KEY) == 0)
        json_path_parse(path, ORDER_PATH_KEY);
    return true;
}

/* Returns the format for one record: `f`, or a copy in `room` that has of each list the first path
 * with a value. The whole list is tried first, since a name may have a comma in it. */
static const struct order_format *choose_paths(const struct order_format *f,
                                               const struct json_node *root, struct arena *arena,
                                               struct order_format *room)
{
    if (!f->has_alternatives)
        return f;
    *room = *f;
    for (enum order_path which = 0; which < ORDER_PATH_COUNT; which++) {
        const char *rest = f->lists[which];

        while (rest && !has_value(root, &room->paths[which], which, arena))
            next_alternative(f, which, &rest, &room->paths[which]);
    }
    return room;
}

/* After a deletion, Debezium's "after" is null, and "before" has what was there. */
static const char *deleted_id(const char *id_path, const struct json_node *root,
                              struct arena *arena)
{
    const char *rest = id_path, *after;
    const struct json_node *n = NULL;
    LOCAL_STRBUF list = {0};
    struct json_path before;

    for (; rest && (after = strstr(rest, "after")); rest += strcspn(rest, ",")) {
        strbuf_addf(&list, "%.*sbefore", (int)(after - rest), rest);
        rest = after + strlen("after");
        strbuf_add(&list, rest, strcspn(rest, ","));
    }
    for (rest = list.data; !n && json_path_next(&rest, &before);)
        n = find(root, &before, arena);
    return n ? id_text(n, arena) : NULL;
}

/* Counts the different ids that the path finds in the elements of a list, from `step` on. */
static int64_t count_ids(const struct json_node *list, const struct json_path *path, size_t step,
                         struct arena *arena)
{
    size_t count = 0;
    int64_t different = 0;
    const char **ids;

    for (const struct json_node *n = list->child; n; n = n->next)
        count++;
    ids = arena_alloc(arena, count * sizeof(*ids));
    count = 0;
    for (const struct json_node *element = list->child; element; element = element->next) {
        const struct json_node *n = element;

        for (size_t i = step; n && i < path->count; i++)
            n = json_tree_step(n, path, i);
        if (n && (n->kind == JSON_STRING || n->kind == JSON_NUMBER))
            ids[count++] = id_text(n, arena);
    }
    qsort(ids, count, sizeof(*ids), array_compare_texts);
    for (size_t i = 0; i < count; i++)
        different += i == 0 || strcmp(ids[i - 1], ids[i]) != 0;
    return different;
}

/* A path such as data.0.order_id reads the first element of a list, whose other elements may be
 * other orders. Returns how many orders there are, or 0 unless there are several. The id must have
 * been looked up, which opens the JSON in strings. */
static int64_t count_orders(const struct json_path *id, const struct json_node *n,
                            struct arena *arena)
{
    for (size_t i = 0; n && i < id->count; n = json_tree_step(n, id, i++)) {
        int64_t count;

        if (n->kind == JSON_STRING && n->child)
            n = n->child;
        if (n->kind != JSON_ARRAY || id->steps[i].index != 0)
            continue;
        count = count_ids(n, id, i + 1, arena);
        if (count > 1)
            return count;
    }
    return 0;
}

/* Returns an amount of cents, or of what else the smallest unit of the currency is, in
 * the currency itself. */
static const char *from_cents(const char *cents, const char *currency, enum minor_units units,
                              struct arena *arena)
{
    int decimals = currency_decimals_of(units, currency ? currency : "");
    char digits[JSON_DECIMAL_SIZE];
    int64_t amount;
    const char *text;
    bool exact;

    if (decimals == 0 || !decimal_read(cents, 0, &amount, &exact) || !exact)
        return cents;
    text = json_decimal(amount, decimals, digits);
    return arena_strndup(arena, text, strlen(text));
}

/* Returns the amount as a JSON number, which has no zeros in front. */
static const char *total_at(const struct order_format *f, const struct json_node *root,
                            struct arena *arena)
{
    const struct json_node *n = find(root, &f->paths[ORDER_PATH_TOTAL], arena);
    char *number;
    char *from;

    if (!n || (n->kind == JSON_STRING && !order_amount_is(n->text, n->text_len)))
        return NULL;
    number = arena_strndup(arena, n->text, n->text_len);
    from = number + (*number == '-');
    while (n->kind == JSON_STRING && from[0] == '0' && from[1] >= '0' && from[1] <= '9')
        memmove(from, from + 1, strlen(from));
    return number;
}

/* Google's Money is a total with its currency. */
static void add_money(const struct order_format *f, const struct json_node *root,
                      struct arena *arena, struct order_facts *facts)
{
    struct protobuf_money money;

    if (!protobuf_money_read(json_embedded_find(root, &f->paths[ORDER_PATH_TOTAL], arena), &money))
        return;
    facts->total = arena_strndup(arena, money.amount, strlen(money.amount));
    if (*money.currency)
        facts->currency = arena_strndup(arena, money.currency, strlen(money.currency));
}

/* ---- keys ---- */

/* Returns the text or number that a key consists of, also as the only member of an object, and
 * where Kafka Connect adds the schema; or NULL. */
static const struct json_node *key_node(const struct json_node *root)
{
    struct json_path payload;
    const struct json_node *n;

    json_path_parse(&payload, "payload");
    n = root->kind == JSON_OBJECT ? json_tree_find(root, &payload) : NULL;
    n = n ? n : root;
    if (n->kind == JSON_OBJECT && n->child && !n->child->next)
        n = n->child;
    return (n->kind == JSON_STRING || n->kind == JSON_NUMBER) && n->text_len > 0 ? n : NULL;
}

static const char *integer_text(const char *bytes, size_t len, struct arena *arena)
{
    uint64_t n = 0;
    char text[24];

    for (size_t i = 0; i < len; i++)
        n = n << 8 | (unsigned char)bytes[i];
    return arena_strndup(arena, text, (size_t)snprintf(text, sizeof(text), "%" PRIu64, n));
}

/* A small integer of eight bytes begins with 0, too, but no registry has a schema with the id 0. */
static bool begins_with_schema_id(const char *key, size_t len)
{
    return *key == '\0' && len > SCHEMA_ID_BYTES && (len != 8 || order_schema_id(key) != 0);
}

/* Returns what a serializer has written into the key as JSON or Avro, or NULL. */
static const struct json_node *key_tree(const struct message *v, struct arena *arena)
{
    bool has_schema = v->key_schema && v->key_schema->is_known;
    const char *json = v->key;
    size_t len = v->key_len;
    struct json_tree tree;

    if (!v->key || len == 0)
        return NULL;
    if (has_schema)
        json = to_json(v->key_schema, NULL, v->key, &len, arena, NULL);
    else if (begins_with_schema_id(json, len))
        json += SCHEMA_ID_BYTES, len -= SCHEMA_ID_BYTES;
    if (!json || !(has_schema || *json == '"' || *json == '{'))
        return NULL;
    return json_tree_read(&tree, json, len, JSON_ANY, FOREIGN_MAX_DEPTH, arena, NULL) ? tree.root
                                                                                      : NULL;
}

const char *order_key_id(const struct message *v, struct arena *arena)
{
    const struct json_node *root = key_tree(v, arena), *n = root ? key_node(root) : NULL;

    if (n)
        return id_text(n, arena);
    if (!v->key || v->key_len == 0)
        return NULL;
    if ((unsigned char)*v->key < ' ')
        return v->key_len == 4 || v->key_len == 8 ? integer_text(v->key, v->key_len, arena) : NULL;
    return utf8_valid(v->key, v->key_len, NULL) ? arena_strndup(arena, v->key, v->key_len) : NULL;
}

/* Returns a copy of the object that also has the key as a member: a string, which is open if the
 * key is an object. The detection has a simple key from order_key_id, and must not see it twice. */
static const struct json_node *with_key(const struct order_format *f, const struct json_node *root,
                                        const struct message *v, struct arena *arena)
{
    const struct json_node *inner = key_tree(v, arena);
    struct json_node *all, *key;
    const char *text;

    if (!f->read && (!inner || key_node(inner)))
        return root;
    text = order_key_id(v, arena);
    key = arena_alloc(arena, sizeof(*key));
    *key = (struct json_node){
        .kind = JSON_STRING,
        .name = ORDER_PATH_KEY,
        .name_len = strlen(ORDER_PATH_KEY),
        .text = text ? text : "",
        .text_len = text ? strlen(text) : 0,
        .child = inner && inner->kind == JSON_OBJECT ? (struct json_node *)inner : NULL,
        .next = root->child,
    };
    all = arena_alloc(arena, sizeof(*all));
    *all = *root;
    all->child = key;
    return all;
}

static const char *without_zeros(const char *id, bool ignores_zeros)
{
    if (!ignores_zeros || !id || id[strspn(id, "0123456789")] != '\0')
        return id;
    while (id[0] == '0' && id[1] != '\0')
        id++;
    return id;
}

bool order_is_same_id(const char *a, const char *b, bool ignores_zeros)
{
    if (uuid_is_text(a))
        return strcasecmp(a, b) == 0;
    return strcmp(without_zeros(a, ignores_zeros), without_zeros(b, ignores_zeros)) == 0;
}

/* The spelling with zeros remains a name by which the order is found. */
static void drop_leading_zeros(const struct order_format *f, struct order_facts *facts)
{
    const char *id = facts->id;

    facts->id = without_zeros(id, f->ignores_leading_zeros);
    if (!facts->number && facts->id != id)
        facts->number = id;
}

void order_take_key(const struct order_format *f, const struct message *v, struct arena *arena,
                    struct order_facts *facts)
{
    if (f->reads_key) {
        const struct json_node *root =
            with_key(f, &(struct json_node){.kind = JSON_OBJECT}, v, arena);
        struct order_format room;
        const struct order_format *chosen = choose_paths(f, root, arena, &room);

        facts->id = text_at(chosen, root, ORDER_PATH_ID, arena);
        facts->part = text_at(chosen, root, ORDER_PATH_PART, arena);
    }
    if (!facts->id && !facts->part && !f->ignores_key)
        *(f->part_path && !f->is_key_the_id ? &facts->part : &facts->id) = order_key_id(v, arena);
    drop_leading_zeros(f, facts);
}

const struct order_format *order_format_of(const struct message *v)
{
    static const struct order_format formats[] = {
        [ORDER_JSON] = {.kind = ORDER_JSON, .reads_headers = true, .reads_key = true},
        [ORDER_AVRO] = {.kind = ORDER_AVRO, .reads_headers = true, .reads_key = true},
        [ORDER_PROTOBUF] = {.kind = ORDER_PROTOBUF, .reads_headers = true, .reads_key = true},
    };

    return &formats[v->schema && v->schema->is_known ? v->schema->kind : ORDER_JSON];
}

/* ---- any JSON object ---- */

/* A number can be a time, but not if its schema says that it has no zone. */
static bool is_no_time(const struct order_format *f, const struct message *v)
{
    const struct json_path *path = &f->paths[ORDER_PATH_TIME];
    const struct avro_node *n = order_schema_avro(v->schema);

    for (size_t i = 0; n && i < path->count; i++)
        n = avro_schema_field(n, path->names + path->steps[i].at, path->steps[i].len);
    return avro_schema_is_no_time(n);
}

static void add_facts(const struct order_format *f, const struct message *v,
                      const struct json_node *root, struct arena *arena, struct order_facts *facts)
{
    const struct json_node *time = find(root, &f->paths[ORDER_PATH_TIME], arena);

    facts->time_ms = time && !is_no_time(f, v) ? order_time_read(time->text, time->text_len) : -1;
    facts->status = text_at(f, root, ORDER_PATH_STATUS, arena);
    if (!facts->status && f->status_list) /* second, since a name may have a comma in it */
        facts->status = status_path_read(f->status_list, root, arena);
    if (facts->status && f->kind == ORDER_PROTOBUF &&
        protobuf_schema_is_unset(&v->schema->protobuf, facts->status))
        facts->status = NULL;
    facts->customer = text_at(f, root, ORDER_PATH_CUSTOMER, arena);
    facts->currency = text_at(f, root, ORDER_PATH_CURRENCY, arena);
    facts->number = text_at(f, root, ORDER_PATH_NUMBER, arena);
    facts->total = total_at(f, root, arena);
    if (facts->total && (f->is_in_cents || f->minor_units != MINOR_UNITS_ISO))
        facts->total = from_cents(facts->total, facts->currency, f->minor_units, arena);
    if (!facts->total && f->paths[ORDER_PATH_TOTAL].count > 0)
        add_money(f, root, arena, facts);
}

/* An outbox whose payload column is text sends each order as one string. */
static void open_whole_string(struct json_tree *tree, struct arena *arena,
                              struct order_facts *facts)
{
    const struct json_node *string = tree->root;
    struct json_tree inner;

    if (!json_tree_read(&inner, string->text, string->text_len, JSON_ANY, FOREIGN_MAX_DEPTH, arena,
                        NULL) ||
        inner.root->kind != JSON_OBJECT)
        return;
    facts->body = string->text;
    facts->body_len = string->text_len;
    *tree = inner;
}

/* The value is decoded a second time, because handlers must not get these names. */
static const struct json_node *with_type_names(const struct order_format *f,
                                               const struct json_node *root,
                                               const struct message *v, struct arena *arena)
{
    LOCAL_STRBUF json = {0};
    struct json_tree tree;

    if (!order_schema_to_named_json(v->schema, f->message_type, v->value, v->value_len, &json,
                                    NULL) ||
        !json_tree_read(&tree, arena_strndup(arena, json.data, json.len), json.len, JSON_ANY,
                        FOREIGN_MAX_DEPTH, arena, NULL))
        return root;
    return tree.root->kind == JSON_OBJECT ? tree.root : root;
}

const struct json_node *order_object(const struct order_format *f, const struct message *v,
                                     struct arena *arena, struct order_facts *facts, struct err *e)
{
    size_t begin = order_json_begin(v->value, v->value_len);
    struct json_tree tree;

    facts->body = v->value + begin;
    facts->body_len = v->value_len - begin;
    if (order_kind_has_schema(f->kind))
        facts->body = value_to_json(f, v, arena, &facts->body_len, e);
    if (!facts->body ||
        !json_tree_read(&tree, facts->body, facts->body_len, JSON_ANY, FOREIGN_MAX_DEPTH, arena, e))
        return NULL;
    if (tree.root->kind == JSON_STRING)
        open_whole_string(&tree, arena, facts);
    /* A format without `read` serves the detection, which looks for paths into an array. */
    if (tree.root->kind == JSON_ARRAY && tree.root->child && !tree.root->child->next &&
        tree.root->child->kind == JSON_OBJECT && (f->expects_array || !f->read))
        tree.root = array_as_object(tree.root, arena);
    if (tree.root->kind != JSON_OBJECT) {
        err_set(e, ERR_RUNTIME, "expected a JSON object, got %.20s", json_kind_name(tree.root));
        return NULL;
    }
    facts->is_decoded = true;
    facts->is_compact = tree.is_compact;
    if (f->reads_type_names && order_kind_has_schema(f->kind))
        tree.root = with_type_names(f, tree.root, v, arena);
    if (f->reads_key)
        tree.root = with_key(f, tree.root, v, arena);
    return f->reads_headers ? with_headers(tree.root, v, arena) : tree.root;
}

static const char *part_of(const struct order_format *f, const struct message *v,
                           const struct json_node *root, struct arena *arena)
{
    const char *part;

    if (f->paths[ORDER_PATH_PART].count == 0)
        return order_key_id(v, arena);
    part = text_at(f, root, ORDER_PATH_PART, arena);
    return part ? part : deleted_id(f->part_path, root, arena);
}

/* The monitor takes the key of a record without any id for the order's, unless it is a part's. */
static enum record_reason refuse(const struct order_format *f, const struct message *v,
                                 struct arena *arena, struct order_facts *facts,
                                 enum record_reason reason)
{
    if (f->part_path)
        order_take_key(f, v, arena, facts);
    return reason;
}

static enum record_reason read_json(const struct order_format *f, const struct message *v,
                                    struct arena *arena, struct order_facts *facts, struct err *e)
{
    const struct json_node *root;
    struct order_format room;

    *facts = (struct order_facts){.kind = f->kind, .is_json = true, .time_ms = -1};
    if (!v->value) {
        facts->is_decoded = facts->is_compact = true;
        facts->body = "null";
        facts->body_len = 4;
        order_take_key(f, v, arena, facts);
        return RECORD_REASON_NONE;
    }
    root = order_object(f, v, arena, facts, e);
    if (!root)
        return refuse(f, v, arena, facts, RECORD_DESERIALIZE);
    f = choose_paths(f, root, arena, &room);
    add_facts(f, v, root, arena, facts);
    facts->id = f->is_key_the_id ? order_key_id(v, arena) : text_at(f, root, ORDER_PATH_ID, arena);
    if (facts->id && f->has_list)
        facts->count = count_orders(&f->paths[ORDER_PATH_ID], root, arena);
    if (!facts->id)
        facts->id = deleted_id(f->id_path, root, arena);
    if (f->part_path)
        facts->part = part_of(f, v, root, arena);
    facts->marks = event_marks_of_value(root, facts->id, facts->part, facts->time_ms);
    drop_leading_zeros(f, facts);
    if (facts->id || facts->part || f->is_key_the_id)
        return RECORD_REASON_NONE;
    if (f->paths[ORDER_PATH_ID].count > 0)
        err_set(e, ERR_RUNTIME, "no text or number at order.id_path (%s)", f->id_path);
    else
        err_set(e, ERR_RUNTIME, "no text or number at order.part_path (%s)", f->part_path);
    return refuse(f, v, arena, facts, RECORD_VALIDATE);
}

/* ---- any bytes ---- */

static enum record_reason read_bytes(const struct order_format *f, const struct message *v,
                                     struct arena *arena, struct order_facts *facts, struct err *)
{
    *facts = (struct order_facts){
        .kind = f->kind,
        .is_decoded = true,
        .body = v->value,
        .body_len = v->value_len,
        .time_ms = -1,
    };
    order_take_key(f, v, arena, facts);
    return RECORD_REASON_NONE;
}

/* ---- the formats ---- */

static bool is_set(const char *path)
{
    return path && *path;
}

/* Notes what a record must provide for this path. */
static void note_needs(struct order_format *f, enum order_path which, const struct json_path *path)
{
    f->reads_headers |= strncmp(path->names, HEADER, strlen(HEADER)) == 0;
    f->reads_key |= strstr(path->names, ORDER_PATH_KEY) != NULL;
    f->expects_array |= path->count > 0 && path->steps[0].index == 0;
    for (size_t i = 0; which == ORDER_PATH_ID && i < path->count; i++)
        f->has_list |= path->steps[i].index == 0;
}

/* status_path.c reads the list of the status, which has more than paths. */
static void set_path(struct order_format *f, enum order_path which, const char *text)
{
    struct json_path one;

    json_path_parse(&f->paths[which], text);
    if (which != ORDER_PATH_STATUS && strchr(text, ',')) {
        const char *rest = text;

        f->lists[which] = text;
        f->has_alternatives = true;
        if (!json_path_parse(&one, text))
            next_alternative(f, which, &rest, &f->paths[which]);
    }
    note_needs(f, which, &f->paths[which]);
    while (next_alternative(f, which, &text, &one))
        note_needs(f, which, &one);
}

static void set_paths(struct order_format *f, const char *const paths[ORDER_PATH_COUNT])
{
    const char *id = paths[ORDER_PATH_ID], *status = paths[ORDER_PATH_STATUS];

    f->part_path = is_set(paths[ORDER_PATH_PART]) ? paths[ORDER_PATH_PART] : NULL;
    f->is_key_the_id = f->part_path ? is_set(id) && strcmp(id, KEY) == 0 : !is_set(id);
    for (enum order_path which = 0; which < ORDER_PATH_COUNT; which++)
        if (is_set(paths[which]) && !(may_be_key(f, which) && strcmp(paths[which], KEY) == 0))
            set_path(f, which, paths[which]);
    if (status && !status_path_is_plain(status)) {
        f->reads_type_names = strstr(status, STATUS_PATH_WHICH) != NULL;
        f->status_list = status;
        f->reads_headers |= strstr(status, HEADER) != NULL;
        f->reads_key |= strstr(status, ORDER_PATH_KEY) != NULL;
    }
}

/* To add a format:
 * 1. Add a choice to enum order_kind in settings/settings.h, and at the same position to the row
 *    order.format in src/config/key_table.c.
 * 2. Write a function that fills struct order_facts, and choose it here.
 * 3. Test it in tests/unit/order/test_order_format.c, and describe it in docs/guides/orders.md. */
struct order_format order_format_make(enum order_kind kind,
                                      const char *const paths[ORDER_PATH_COUNT])
{
    struct order_format f = {.kind = kind, .id_path = paths ? paths[ORDER_PATH_ID] : NULL};

    switch (kind) {
    case ORDER_BUILTIN:
        f.read = order_read_builtin;
        break;
    case ORDER_JSON:
    case ORDER_AVRO:
    case ORDER_PROTOBUF:
        f.read = read_json;
        f.is_key_the_id = true;
        if (paths)
            set_paths(&f, paths);
        break;
    case ORDER_BYTES:
        f.read = read_bytes;
        break;
    }
    return f;
}

struct order_format order_format_of_topic(const struct trace_topic *t)
{
    struct order_format f = order_format_make(t->format, t->paths);

    f.is_in_cents = t->total_in_cents;
    f.minor_units = t->minor_units;
    f.message_type = t->message_type;
    f.ignores_leading_zeros = t->ignore_leading_zeros;
    f.ignores_key = t->ignore_key;
    return f;
}

static const char *find_name(const struct message *v, size_t len, const char *name)
{
    return memmem(v->value, len, name, strlen(name));
}

/* A broken order of ours has some of these names. Debezium has a "sequence", too, and the order
 * after "before". */
static bool has_our_names(const struct message *v)
{
    const char *id = find_name(v, v->value_len, "\"order_id\"");

    if (find_name(v, id ? (size_t)(id - v->value) : v->value_len, "\"before\""))
        return false;
    return find_name(v, v->value_len, id ? "\"sequence\"" : "\"customer_info\"");
}

/* True for a value that some program has written on purpose: JSON, XML, gzip, or what follows the
 * id of a schema. Noise tells nothing about a topic. */
static bool has_form(const struct message *v)
{
    static const char begins[] = "{[<\x1f"; /* and the NUL at its end, before the id of a schema */
    size_t at = 0;

    while (at < v->value_len && strchr(" \t\r\n", v->value[at]) && v->value[at])
        at++;
    return at < v->value_len && memchr(begins, v->value[at], sizeof(begins));
}

enum order_fit order_format_fit(const struct order_format *f, const struct message *v,
                                enum record_reason reason)
{
    if (reason == RECORD_REASON_NONE)
        return v->value ? ORDER_FITS : ORDER_TELLS_NOTHING;
    if (reason != RECORD_DESERIALIZE && reason != RECORD_VALIDATE)
        return ORDER_TELLS_NOTHING;
    if (f->kind != ORDER_PROTOBUF && !has_form(v)) /* Protobuf may begin with nearly any byte */
        return ORDER_TELLS_NOTHING;
    return f->kind == ORDER_BUILTIN && has_our_names(v) ? ORDER_FITS : ORDER_IS_FOREIGN;
}
