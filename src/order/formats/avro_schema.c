#include "order/formats/avro_schema.h"

#include <math.h>
#include <string.h>

#include "base/json_doc.h"
#include "base/utf8.h"

#define DEPTH_MAX 200 /* of nested types in the text of a schema */

struct avro_name {
    const char *full; /* with its namespace */
    struct avro_node *node;
    struct avro_name *next;
};

/* What applies to a part of the schema. */
struct scope {
    struct avro_schema *schema;
    const char *space; /* the namespace for names without one; "" if none */
    int depth;
    struct err *e;
};

static struct avro_node *read_type(const struct scope *s, const cJSON *json);

/* Fills the error. Always returns NULL, for `return refuse(...)`. */
static void *refuse(const struct scope *s, const char *what, const char *name)
{
    err_set(s->e, ERR_RUNTIME, "Avro schema: %s%s%.100s", what, name ? ": " : "", name ? name : "");
    return NULL;
}

/* ---- names ---- */

/* Names become keys and values of JSON as they are. Java allows the letters of all languages. */
static bool is_name(const char *text)
{
    static const char others[] = " !\"#%&'()*+,/:;<=>?@[\\]^`{|}~\x7f";

    for (const char *p = text; p && *p; p++)
        if ((unsigned char)*p < ' ' || strchr(others, *p))
            return false;
    return text && *text && utf8_valid(text, strlen(text), NULL);
}

/* Returns the full name: a name with a dot has its namespace already; before the first dot of
 * ".Order", that is none. */
static const char *full_name(const struct scope *s, const char *name, const char *space)
{
    LOCAL_STRBUF full = {0};

    if (!strchr(name, '.') && *space)
        strbuf_addf(&full, "%s.", space);
    strbuf_adds(&full, name + (*name == '.'));
    return arena_strndup(&s->schema->arena, strbuf_text(&full), full.len);
}

static struct avro_node *find(const struct avro_schema *schema, const char *full)
{
    for (const struct avro_name *n = schema->names; n; n = n->next)
        if (strcmp(n->full, full) == 0)
            return n->node;
    return NULL;
}

/* Returns the namespace for what is in the named type. */
static const char *define(const struct scope *s, const cJSON *json, struct avro_node *node)
{
    struct avro_schema *schema = s->schema;
    struct avro_name *new = arena_alloc(&schema->arena, sizeof(*new));
    const char *name = json_doc_text(json, "name");
    const char *space = json_doc_text(json, "namespace");
    const char *dot;

    if (!is_name(name))
        return refuse(s, "a type without a valid name", name);
    *new = (struct avro_name){full_name(s, name, space ? space : s->space), node, schema->names};
    schema->names = new;
    dot = strrchr(new->full, '.');
    node->name = dot ? dot + 1 : new->full;
    return arena_strndup(&schema->arena, new->full, dot ? (size_t)(dot - new->full) : 0);
}

/* ---- types ---- */

static struct avro_node *new_node(const struct scope *s, enum avro_type type, size_t count)
{
    struct arena *arena = &s->schema->arena;
    struct avro_node *n = arena_alloc(arena, sizeof(*n));

    *n = (struct avro_node){.type = type, .count = count};
    n->children = arena_alloc(arena, (count + 1) * sizeof(*n->children));
    n->texts = arena_alloc(arena, (count + 1) * sizeof(*n->texts));
    memset(n->children, 0, (count + 1) * sizeof(*n->children));
    return n;
}

static struct avro_node *read_named(const struct scope *s, const char *name)
{
    static const char *const primitives[] = {"null",  "boolean", "int",   "long",
                                             "float", "double",  "bytes", "string"};
    struct avro_node *n;

    for (size_t i = 0; i < sizeof(primitives) / sizeof(primitives[0]); i++)
        if (strcmp(name, primitives[i]) == 0)
            return new_node(s, (enum avro_type)i, 0);
    n = find(s->schema, full_name(s, name, s->space));
    if (!n) /* a type without a namespace */
        n = find(s->schema, name);
    return n ? n : refuse(s, "unknown type", name);
}

static struct avro_node *read_union(const struct scope *s, const cJSON *json)
{
    struct avro_node *n = new_node(s, AVRO_UNION, (size_t)cJSON_GetArraySize(json));
    const cJSON *branch;
    size_t i = 0;

    cJSON_ArrayForEach(branch, json)
    {
        n->children[i] = read_type(s, branch);
        if (!n->children[i++])
            return NULL;
    }
    return n;
}

static struct avro_node *read_items(const struct scope *s, const cJSON *json, enum avro_type type)
{
    struct avro_node *n = new_node(s, type, 1);

    n->children[0] = read_type(s, json_doc_get(json, type == AVRO_ARRAY ? "items" : "values"));
    return n->children[0] ? n : NULL;
}

/* A valid name needs no escapes. */
static const char *quote(const struct scope *s, const char *before, const char *name,
                         const char *after)
{
    LOCAL_STRBUF text = {0};

    strbuf_addf(&text, "%s\"%s\"%s", before, name, after);
    return arena_strndup(&s->schema->arena, text.data, text.len);
}

/* Reads a record with its fields, or an enum with its symbols. */
static struct avro_node *read_members(const struct scope *s, const cJSON *json, enum avro_type type)
{
    bool is_record = type == AVRO_RECORD;
    const cJSON *members = json_doc_get(json, is_record ? "fields" : "symbols");
    struct avro_node *n = new_node(s, type, (size_t)cJSON_GetArraySize(members));
    struct scope inner = *s;
    const cJSON *member;
    size_t i = 0;

    inner.space = define(s, json, n);
    if (!inner.space)
        return NULL;
    if (is_record && !cJSON_IsArray(members))
        return refuse(s, "a record without fields", json_doc_text(json, "name"));
    cJSON_ArrayForEach(member, members)
    {
        const char *name = is_record ? json_doc_text(member, "name") : cJSON_GetStringValue(member);

        if (!is_name(name))
            return refuse(
                s, is_record ? "a field without a valid name" : "a symbol without a valid name",
                name);
        n->texts[i] = is_record ? quote(s, i ? "," : "{", name, ":") : quote(s, "", name, "");
        if (is_record && !(n->children[i] = read_type(&inner, json_doc_get(member, "type"))))
            return NULL;
        i++;
    }
    return n;
}

static struct avro_node *read_fixed(const struct scope *s, const cJSON *json)
{
    struct avro_node *n = new_node(s, AVRO_FIXED, 0);
    int64_t size = json_doc_integer(json_doc_get(json, "size"), -1);

    if (!define(s, json, n))
        return NULL;
    if (size < 0 || size > INT32_MAX)
        return refuse(s, "a fixed type without a size", json_doc_text(json, "name"));
    n->size = (size_t)size;
    return n;
}

/* A decimal that breaks a rule of the specification is plain bytes for its writer, too. */
static bool is_decimal(const struct avro_node *n, const cJSON *json)
{
    const cJSON *scale = json_doc_get(json, "scale");
    int64_t precision = json_doc_integer(json_doc_get(json, "precision"), 0);
    int64_t decimals = scale ? json_doc_integer(scale, -1) : 0;
    double digits = n->type == AVRO_FIXED ? floor(log10(2) * (8 * (double)n->size - 1)) : INFINITY;

    return decimals >= 0 && decimals <= AVRO_MAX_SCALE && decimals <= precision && precision > 0 &&
           (double)precision <= digits;
}

/* Other logical types are numbers or texts already. */
static struct avro_node *add_logical(struct avro_node *n, const cJSON *json)
{
    static const char *const no_times[] = {"local-timestamp-", "time-", "date"};
    const char *logical = json_doc_text(json, "logicalType");

    for (size_t i = 0; i < 3 && n && logical && (n->type == AVRO_INT || n->type == AVRO_LONG); i++)
        if (strncmp(logical, no_times[i], strlen(no_times[i])) == 0)
            n->logical = AVRO_NO_TIME;
    if (!n || !logical || (n->type != AVRO_BYTES && n->type != AVRO_FIXED))
        return n;
    if (strcmp(logical, "decimal") == 0 && is_decimal(n, json)) {
        n->logical = AVRO_DECIMAL;
        n->scale = (int)json_doc_integer(json_doc_get(json, "scale"), 0);
    } else if (strcmp(logical, "big-decimal") == 0 && n->type == AVRO_BYTES) {
        n->logical = AVRO_BIG_DECIMAL;
    } else if (strcmp(logical, "uuid") == 0 && n->size == 16) {
        n->logical = AVRO_UUID;
    }
    return n;
}

static struct avro_node *read_object(const struct scope *s, const cJSON *json)
{
    const cJSON *type = json_doc_get(json, "type");
    const char *name = cJSON_GetStringValue(type);
    struct avro_node *n;

    if (!name)
        return read_type(s, type);
    if (strcmp(name, "record") == 0 || strcmp(name, "error") == 0)
        return read_members(s, json, AVRO_RECORD);
    if (strcmp(name, "enum") == 0)
        return read_members(s, json, AVRO_ENUM);
    if (strcmp(name, "fixed") == 0)
        return add_logical(read_fixed(s, json), json);
    if (strcmp(name, "array") == 0)
        return read_items(s, json, AVRO_ARRAY);
    if (strcmp(name, "map") == 0)
        return read_items(s, json, AVRO_MAP);
    n = read_named(s, name);
    return n && n->type == AVRO_FIXED ? n : add_logical(n, json); /* that was defined elsewhere */
}

/* Recursive, at most DEPTH_MAX deep. */
static struct avro_node *read_type(const struct scope *s, const cJSON *json)
{
    struct scope inner = *s;

    if (++inner.depth > DEPTH_MAX)
        return refuse(s, "nested too deep", NULL);
    if (cJSON_IsString(json))
        return read_named(&inner, json->valuestring);
    if (cJSON_IsArray(json))
        return read_union(&inner, json);
    if (cJSON_IsObject(json))
        return read_object(&inner, json);
    return refuse(s, "a type is missing", NULL);
}

int avro_schema_add(struct avro_schema *schema, const char *json, size_t len, struct err *e)
{
    const struct scope s = {.schema = schema, .space = "", .e = e};
    cJSON *doc = json_doc_read(json, len);
    const struct avro_node *root = NULL;

    if (doc)
        root = read_type(&s, doc);
    else if (is_name(json)) /* a primitive type may come without quotes */
        root = read_named(&s, json);
    else
        refuse(&s, "not JSON", NULL);
    cJSON_Delete(doc);
    if (!root)
        return -1;
    schema->root = root;
    return 0;
}

/* Returns the type itself, or that of a union. */
static const struct avro_node *chosen(const struct avro_node *n)
{
    size_t i = 0;

    while (n && n->type == AVRO_UNION && i < n->count && n->children[i]->type == AVRO_NULL)
        i++;
    return n && n->type == AVRO_UNION ? i < n->count ? n->children[i] : NULL : n;
}

const struct avro_node *avro_schema_field(const struct avro_node *n, const char *name, size_t len)
{
    n = chosen(n);
    if (n && n->type == AVRO_MAP)
        return n->children[0];
    for (size_t i = 0; n && n->type == AVRO_RECORD && i < n->count; i++)
        if (strncmp(n->texts[i] + 2, name, len) == 0 && n->texts[i][2 + len] == '"')
            return n->children[i];
    return NULL;
}

bool avro_schema_is_no_time(const struct avro_node *n)
{
    n = chosen(n);
    return n && n->logical == AVRO_NO_TIME;
}

void avro_schema_release(struct avro_schema *s)
{
    arena_release(&s->arena);
    *s = (struct avro_schema){0};
}
