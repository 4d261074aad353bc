/* A Protobuf message as JSON. The fields of a message may come in any order, and more than once:
 * the elements of a list need not be neighbours, the last value of a number counts, and the parts
 * of a message are merged. So each message takes two steps:
 *
 *   1. collect: read its bytes, and chain the values of each field;
 *   2. write: go through the fields of its type, and write each chain.
 *
 * Values and chains lie on two stacks, which a nested message extends and then gives back. The
 * stacks move when they grow, so places in them are indexes. */

#include "order/formats/protobuf_value.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/mem.h"
#include "order/formats/protobuf_scalar.h"

/* A message in a list is two levels of JSON, of which order_format.c accepts 200. */
#define DEPTH_MAX 99

/* Defaults make JSON longer than the bytes, and a list of empty messages without any bound. */
#define JSON_MAX_TIMES 100
#define JSON_MIN_LIMIT ((size_t)1 << 20)

#define NONE 0 /* as the index of a value: the first one is never used */

struct value {
    struct wire_field field;
    size_t next;
};

struct chain {
    size_t first, last;
};

struct reader {
    const struct protobuf_schema *schema;
    struct value *values;
    size_t value_count, value_cap;
    struct chain *chains;
    size_t chain_count, chain_cap;
    int depth;
    struct strbuf *out;
    size_t out_max;
    struct err *e;
};

/* A message after the first step. */
struct collected {
    const struct protobuf_type *type;
    size_t chains; /* the index of that of its first field */
    size_t values; /* how many there were before it */
};

static bool write_message(struct reader *r, const struct protobuf_type *t, size_t part,
                          bool is_merged);

/* Returns true if nothing is wrong. */
static bool check(const struct reader *r, const char *what_is_wrong)
{
    if (what_is_wrong)
        err_set(r->e, ERR_RUNTIME, "the value does not fit its Protobuf schema: %s", what_is_wrong);
    return !what_is_wrong;
}

/* ---- collect ---- */

static inline size_t push_value(struct reader *r, const struct wire_field *field)
{
    if (r->value_count >= r->value_cap) {
        r->value_cap = MAX(2 * r->value_cap, 64);
        r->values = mem_realloc_array(r->values, r->value_cap, sizeof(*r->values));
    }
    r->values[r->value_count] = (struct value){*field, NONE};
    return r->value_count++;
}

static struct chain *chain_of(const struct reader *r, const struct collected *m,
                              const struct protobuf_field *f)
{
    return &r->chains[m->chains + (size_t)(f - m->type->fields)];
}

static bool is_known_value(const struct protobuf_field *f, uint64_t bits)
{
    return f->kind != PROTOBUF_ENUM || !f->type->is_closed ||
           protobuf_type_field(f->type, (int32_t)bits);
}

static bool is_packed(const struct protobuf_field *f, const struct wire_field *v)
{
    return f->is_repeated && v->type == WIRE_BYTES && protobuf_wire_type(f->kind) != WIRE_BYTES;
}

/* As in Google's libraries, a value of another type counts as a field that the schema lacks. */
static bool fits(const struct protobuf_field *f, const struct wire_field *v)
{
    if (v->type == protobuf_wire_type(f->kind))
        return is_known_value(f, v->bits);
    return is_packed(f, v) || f->kind == PROTOBUF_UNRESOLVED ||
           (f->kind == PROTOBUF_MESSAGE && v->type == WIRE_GROUP);
}

static void chain_value(struct reader *r, const struct collected *m, const struct protobuf_field *f,
                        const struct wire_field *v)
{
    struct chain *chain = chain_of(r, m, f);
    size_t at = push_value(r, v);

    for (size_t i = 0; f->oneof > 0 && i < m->type->field_count; i++)
        if (m->type->fields[i].oneof == f->oneof && &m->type->fields[i] != f)
            r->chains[m->chains + i] = (struct chain){NONE, NONE};
    if (chain->last == NONE)
        chain->first = at;
    else
        r->values[chain->last].next = at;
    chain->last = at;
}

/* Reads the message in the value `part`. With `is_merged`, also the parts chained after it. */
static bool collect(struct reader *r, const struct protobuf_type *t, size_t part, bool is_merged,
                    struct collected *m)
{
    *m = (struct collected){t, r->chain_count, r->value_count};
    r->chain_count += t->field_count;
    if (r->chain_count >= r->chain_cap) {
        r->chain_cap = MAX(2 * r->chain_count, 64);
        r->chains = mem_realloc_array(r->chains, r->chain_cap, sizeof(*r->chains));
    }
    memset(r->chains + m->chains, 0, t->field_count * sizeof(*r->chains));
    for (; part != NONE; part = is_merged ? r->values[part].next : NONE) {
        struct wire rest = r->values[part].field.content;
        struct wire_field v;
        int rc;

        while ((rc = wire_next(&rest, &v)) > 0) {
            const struct protobuf_field *f = protobuf_type_field(t, (int32_t)v.number);

            if (f && fits(f, &v))
                chain_value(r, m, f, &v);
        }
        if (rc < 0)
            return check(r, "it is no Protobuf, or it ends too early");
    }
    return true;
}

static void give_back(struct reader *r, const struct collected *m)
{
    r->chain_count = m->chains;
    r->value_count = m->values;
}

/* Returns the value that counts for a field, or its default. */
static struct wire_field last_value(const struct reader *r, const struct collected *m,
                                    int32_t number)
{
    size_t last = chain_of(r, m, protobuf_type_field(m->type, number))->last;

    if (last == NONE)
        return (struct wire_field){0};
    return r->values[last].field;
}

/* ---- write fields ---- */

/* Puts a comma unless the list or the object has just begun. */
static inline bool begin_element(const struct reader *r)
{
    char last = r->out->data[r->out->len - 1];

    if (last != '[' && last != '{')
        strbuf_addc(r->out, ',');
    return check(r, r->out->len > r->out_max ? "its JSON would be too long" : NULL);
}

static bool write_one(struct reader *r, const struct protobuf_field *f, struct chain chain)
{
    static const struct wire_field zero = {0};

    if (f->kind == PROTOBUF_UNRESOLVED) {
        err_set(r->e, ERR_USAGE, "the Protobuf schema lacks the type %.100s; " PROTOBUF_REMEDY,
                f->type_name);
        return false;
    }
    if (f->kind == PROTOBUF_MESSAGE)
        return write_message(r, f->type, chain.first, chain.first != chain.last);
    return check(r, protobuf_add_scalar(r->out, f,
                                        chain.last == NONE ? &zero : &r->values[chain.last].field,
                                        false));
}

static bool write_packed(const struct reader *r, const struct protobuf_field *f, struct wire rest)
{
    struct wire_field v = {0};

    while (wire_len(&rest) > 0) {
        if (!wire_number(&rest, protobuf_wire_type(f->kind), &v.bits))
            return check(r, "a list of numbers ends too early");
        if (!is_known_value(f, v.bits))
            continue;
        if (!begin_element(r) || !check(r, protobuf_add_scalar(r->out, f, &v, false)))
            return false;
    }
    return true;
}

static bool write_list(struct reader *r, const struct protobuf_field *f, size_t first)
{
    strbuf_addc(r->out, '[');
    for (size_t at = first; at != NONE; at = r->values[at].next) {
        bool is_written = is_packed(f, &r->values[at].field)
                              ? write_packed(r, f, r->values[at].field.content)
                              : begin_element(r) && write_one(r, f, (struct chain){at, at});

        if (!is_written)
            return false;
    }
    strbuf_addc(r->out, ']');
    return true;
}

struct map_entry {
    struct wire_field key;
    size_t at;
};

static int compare_keys(const struct wire_field *a, const struct wire_field *b)
{
    size_t a_len = wire_len(&a->content), b_len = wire_len(&b->content);
    int order = a_len > 0 && b_len > 0 ? memcmp(a->content.p, b->content.p, MIN(a_len, b_len)) : 0;

    if (order != 0 || a_len != b_len)
        return order != 0 ? order : (a_len > b_len) - (a_len < b_len);
    return (a->bits > b->bits) - (a->bits < b->bits);
}

static int compare_entries(const void *first, const void *second)
{
    const struct map_entry *a = first, *b = second;
    int order = compare_keys(&a->key, &b->key);

    return order != 0 ? order : (a->at > b->at) - (a->at < b->at);
}

static bool read_key(struct reader *r, const struct protobuf_type *t, struct map_entry *entry)
{
    struct collected m;

    if (!collect(r, t, entry->at, false, &m))
        return false;
    entry->key = last_value(r, &m, 1);
    entry->key.bits = protobuf_integer(protobuf_type_field(t, 1)->kind, entry->key.bits);
    give_back(r, &m);
    return true;
}

static bool write_entry(struct reader *r, const struct protobuf_type *t, size_t at)
{
    const struct protobuf_field *value = protobuf_type_field(t, 2);
    struct wire_field key;
    struct collected m;

    if (!begin_element(r) || !collect(r, t, at, false, &m))
        return false;
    key = last_value(r, &m, 1);
    if (!check(r, protobuf_add_scalar(r->out, protobuf_type_field(t, 1), &key, true)))
        return false;
    strbuf_addc(r->out, ':');
    if (!write_one(r, value, *chain_of(r, &m, value)))
        return false;
    give_back(r, &m);
    return true;
}

/* Of several entries with one key, the last counts. Sorting them by key shows which that is. */
static bool write_map(struct reader *r, const struct protobuf_type *t, size_t first)
{
    struct map_entry *entries;
    bool is_good = true;
    size_t count = 0;

    for (size_t at = first; at != NONE; at = r->values[at].next)
        count++;
    entries = mem_alloc_array(count + 1, sizeof(*entries));
    for (size_t i = 0, at = first; is_good && i < count; i++, at = r->values[at].next) {
        entries[i].at = at;
        is_good = read_key(r, t, &entries[i]);
    }
    qsort(entries, count, sizeof(*entries), compare_entries);
    strbuf_addc(r->out, '{');
    for (size_t i = 0; is_good && i < count; i++)
        if (i + 1 == count || compare_keys(&entries[i].key, &entries[i + 1].key) != 0)
            is_good = write_entry(r, t, entries[i].at);
    strbuf_addc(r->out, '}');
    free(entries);
    return is_good;
}

static bool write_field(struct reader *r, const struct collected *m, const struct protobuf_field *f)
{
    struct chain chain = *chain_of(r, m, f);

    if (!f->is_repeated)
        return write_one(r, f, chain);
    if (f->type && f->type->form == PROTOBUF_AS_MAP_ENTRY)
        return write_map(r, f->type, chain.first);
    return write_list(r, f, chain.first);
}

/* Writes the members of an object, without its braces. */
static bool write_members(struct reader *r, const struct collected *m)
{
    const struct protobuf_field *fields = m->type->fields;

    for (const struct protobuf_field *f = fields; f < fields + m->type->field_count; f++) {
        if (f->has_presence && chain_of(r, m, f)->first == NONE)
            continue;
        if (!begin_element(r))
            return false;
        strbuf_add(r->out, f->json, f->json_len);
        if (!write_field(r, m, f))
            return false;
    }
    return true;
}

/* ---- write Google's own types ---- */

static bool write_set_field(struct reader *r, const struct collected *m)
{
    for (size_t i = 0; i < m->type->field_count; i++)
        if (chain_of(r, m, &m->type->fields[i])->first != NONE)
            return write_field(r, m, &m->type->fields[i]);
    strbuf_adds(r->out, "null");
    return true;
}

/* One string, with commas between the paths, which are in camel case like the names in JSON. */
static bool write_field_mask(const struct reader *r, const struct collected *m)
{
    size_t first = chain_of(r, m, m->type->fields)->first;
    struct wire_field joined = {0};
    LOCAL_STRBUF text = {0};

    for (size_t at = first; at != NONE; at = r->values[at].next) {
        struct wire path = r->values[at].field.content;

        strbuf_adds(&text, at == first ? "" : ",");
        for (const char *p = path.p; p < path.end; p++)
            if (*p != '_')
                strbuf_addc(&text,
                            (char)(p > path.p && p[-1] == '_' ? toupper((unsigned char)*p) : *p));
    }
    joined.content = (struct wire){strbuf_text(&text), strbuf_text(&text) + text.len};
    return check(r, protobuf_add_scalar(r->out, m->type->fields, &joined, false));
}

static bool write_any_content(struct reader *r, const struct collected *m, struct wire url)
{
    const char *slash = memrchr(url.p, '/', wire_len(&url));
    const char *name = slash ? slash + 1 : url.p;
    const struct protobuf_type *t =
        protobuf_schema_message(r->schema, name, (size_t)(url.end - name));
    size_t content = chain_of(r, m, &m->type->fields[1])->last;
    struct collected inner;

    if (t && t->form == PROTOBUF_AS_OBJECT)
        return collect(r, t, content, false, &inner) && write_members(r, &inner);
    strbuf_adds(r->out, ",\"value\":");
    return t ? write_message(r, t, content, false) : write_field(r, m, &m->type->fields[1]);
}

/* Google's libraries refuse a content whose type they lack. We keep its bytes instead, as base64,
 * so that the rest of the order can be read. */
static bool write_any(struct reader *r, const struct collected *m)
{
    struct wire url = last_value(r, m, 1).content;

    strbuf_addc(r->out, '{');
    if (wire_len(&url) > 0) {
        strbuf_adds(r->out, "\"@type\":");
        if (!write_field(r, m, m->type->fields) || !write_any_content(r, m, url))
            return false;
    }
    strbuf_addc(r->out, '}');
    return true;
}

/* ---- write messages ---- */

static bool write_collected(struct reader *r, const struct collected *m)
{
    switch (m->type->form) {
    case PROTOBUF_AS_ITS_FIELD:
        return write_field(r, m, m->type->fields);
    case PROTOBUF_AS_VALUE:
        return write_set_field(r, m);
    case PROTOBUF_AS_TIMESTAMP:
        return check(r, protobuf_add_timestamp(r->out, (int64_t)last_value(r, m, 1).bits,
                                               (int32_t)last_value(r, m, 2).bits));
    case PROTOBUF_AS_DURATION:
        return check(r, protobuf_add_duration(r->out, (int64_t)last_value(r, m, 1).bits,
                                              (int32_t)last_value(r, m, 2).bits));
    case PROTOBUF_AS_FIELD_MASK:
        return write_field_mask(r, m);
    case PROTOBUF_AS_ANY:
        return write_any(r, m);
    case PROTOBUF_AS_OBJECT:
    case PROTOBUF_AS_MAP_ENTRY:
    case PROTOBUF_AS_ENUM:
    case PROTOBUF_AS_NULL:
        break;
    }
    strbuf_addc(r->out, '{');
    if (!write_members(r, m))
        return false;
    strbuf_addc(r->out, '}');
    return true;
}

static bool write_message(struct reader *r, const struct protobuf_type *t, size_t part,
                          bool is_merged)
{
    struct collected m;

    if (++r->depth > DEPTH_MAX)
        return check(r, "it is nested too deeply");
    if (!collect(r, t, part, is_merged, &m) || !write_collected(r, &m))
        return false;
    give_back(r, &m);
    r->depth--;
    return true;
}

bool protobuf_value_to_json(const struct protobuf_schema *schema, const struct protobuf_type *type,
                            struct wire value, struct strbuf *json, struct err *e)
{
    struct reader r = {
        .schema = schema,
        .value_count = NONE + 1,
        .out = json,
        .out_max = json->len + MAX(JSON_MAX_TIMES * wire_len(&value), JSON_MIN_LIMIT),
        .e = e,
    };
    size_t whole = push_value(&r, &(struct wire_field){.content = value});
    bool is_good = write_message(&r, type, whole, false);

    free(r.values);
    free(r.chains);
    return is_good;
}
